//! Small graphs, and the table of the kinds in the manual.

use std::time::Duration;

use spot_model::{
    Answer, GuestConfiguration, GuestKind, Moment, ObservedGuest, ObservedHost, ObservedStorage,
    Question, RunState, StampedAnswer, StorageContent,
};
use spot_policy::NeededGuest;
use spot_policy::text::must_read;

use super::*;

/// A running guest with "Start at boot": its name, its host, the keys of its rule and its storage.
type GuestSetup<'a> = (&'a str, &'a str, &'a str, &'a str);

/// The hosts a, b and c serve the storages of their own names. The guests are numbered from 100.
fn graph(guests: &[GuestSetup<'_>]) -> Graph {
    let rule = |((_, _, keys, _), tag): (&GuestSetup<'_>, u32)| {
        format!("{{ match: {{ tag: t{tag} }}, {keys} }}")
    };
    let host = |name| {
        format!("{name}: {{ tier: low, serves: [{{ storage: {name}, busy_when: guests }}] }}")
    };
    let rules: Vec<_> = guests.iter().zip(100..).map(rule).collect();
    let hosts = ["a", "b", "c"];
    let policy = must_read(&format!(
        "hosts: {{ {} }}\nguests: [{}]",
        hosts.map(host).join(", "),
        rules.join(", ")
    ));

    let asked = Moment { civil: jiff::Timestamp::UNIX_EPOCH, monotonic: Duration::ZERO };
    let mut seen = Observation::blank(asked);
    for host in hosts {
        seen.hosts.insert(host.into(), ObservedHost::plain(host, Some(true)));
        seen.storages.extend(hosts.map(|name| ObservedStorage {
            host: host.into(),
            name: name.to_owned(),
            kind: None,
            shared: true,
            content: StorageContent::ANY,
            available: true,
            free_bytes: None,
        }));
    }
    for ((name, host, _, storage), vmid) in guests.iter().zip((100..).map(Vmid)) {
        let mut guest = ObservedGuest::plain(GuestKind::Vm, (*host).into(), RunState::Running);
        guest.name = Some((*name).to_owned());
        guest.tags = BTreeSet::from([format!("t{vmid}")]).into();
        seen.guests.insert(vmid, guest);

        let disks = BTreeSet::from([(*storage).to_owned()]);
        let config = GuestConfiguration {
            onboot: true,
            needed: disks.clone(),
            attached: disks,
            ..GuestConfiguration::default()
        };
        let answer = Ok(Answer::Guest(config.into()));
        seen.answers.insert(Question::Guest(vmid), StampedAnswer { asked, answer });
    }
    Graph::of(&policy, &seen, &Ledger::default())
}

fn numbers(guests: impl IntoIterator<Item = Vmid>) -> Vec<u32> {
    guests.into_iter().map(|guest| guest.0).collect()
}

fn awaited(graph: &Graph, host: &str) -> Vec<String> {
    graph.awaited_by(&host.into()).map(Server::to_string).collect()
}

#[test]
fn a_guest_needs_what_it_names_and_the_servers_of_its_disks_but_not_itself() {
    let graph = graph(&[
        ("nas", "a", "serves: [tank, iso], needs: nas", "tank"),
        ("db", "a", "restart: true", "tank"),
        ("web", "a", "needs: [db, cache, 100]", "local"),
        ("blog", "a", "needs: 102", "local"),
    ]);

    assert_eq!(numbers(graph.needs_of(Vmid(100))), [0; 0]);
    assert_eq!(numbers(graph.users_of(Vmid(100))), [101, 102]);
    assert_eq!(numbers(graph.all_needs_of(Vmid(103))), [100, 101, 102]);
    let cache = UnknownNeed { needed: NeededGuest::Name("cache".into()), candidates: vec![] };
    assert_eq!(graph.unknown_needs(), &[(Vmid(102), cache)].into());
    assert!((100..104).all(|vmid| !graph.is_in_circle(Vmid(vmid))));
}

#[test]
fn of_two_running_guests_with_one_name_none_is_chosen_and_both_are_protected() {
    let graph = graph(&[
        ("nas", "a", "serves: tank", "local"),
        ("nas", "a", "serves: tank", "local"),
        ("db", "a", "restart: true", "tank"),
        ("web", "a", "needs: nas", "local"),
    ]);

    for (server, user) in [(Vmid(100), Vmid(102)), (Vmid(101), Vmid(103))] {
        assert_eq!(graph.needs_of(user).count(), 0);
        assert_eq!(graph.unknown_needs()[&user].candidates, [Vmid(100), Vmid(101)]);
        assert_eq!(numbers(graph.users_of(server)), [102, 103]);
    }
}

#[test]
fn a_circle_has_only_the_guests_that_need_each_other() {
    let graph = graph(&[
        ("nas", "a", "serves: tank, needs: [dns, router]", "local"),
        ("dns", "a", "restart: true", "tank"),
        ("router", "a", "restart: true", "local"),
        ("web", "a", "needs: dns", "local"),
    ]);

    assert_eq!(numbers(graph.circle_of(Vmid(101))), [100, 101]);
    assert_eq!(numbers((100..104).map(Vmid).filter(|vmid| graph.is_in_circle(*vmid))), [100, 101]);
}

#[test]
fn a_host_boots_after_all_that_its_guests_need_through_others() {
    let graph = graph(&[("web", "a", "needs: nas", "local"), ("nas", "b", "pinned: true", "c")]);

    assert_eq!(awaited(&graph, "a"), ["c", "guest 101"]);
    assert_eq!(["a", "b", "c"].map(|host| graph.rank_at_boot(&host.into())), [2, 1, 0]);
    assert!(graph.goes_off_before(&"a".into(), &"c".into()));
    assert!(!graph.goes_off_before(&"c".into(), &"a".into()));
}

#[test]
fn hosts_in_a_circle_have_no_order() {
    let on = |host, storage| ("guest", host, "pinned: true", storage);
    let graph = graph(&[on("a", "b"), on("b", "c"), on("c", "a")]);

    for (user, server) in [("a", "b"), ("b", "c"), ("c", "a")] {
        assert_eq!(awaited(&graph, user), [""; 0]);
        assert!(!graph.goes_off_before(&user.into(), &server.into()));
        assert!(graph.uses_now(&server.into(), &user.into()));
    }
}

#[test]
fn the_manual_has_the_table_of_the_kinds() {
    let when = |when| match when {
        When::Never => "no",
        When::UntilItRuns => "until it runs",
        When::WhileItRuns => "while it runs",
        When::Always => "yes",
    };
    let word = |is_so| if is_so { "yes" } else { "no" };
    let page = include_str!("../../../../../docs/needs.md");

    for (kind, beginning) in [
        (Kind::Declared, "a guest, host or machine in `needs`"),
        (Kind::Disk, "a disk"),
        (Kind::Start, "a CD-ROM image"),
        (Kind::Optional, "an optional mount point"),
        (Kind::Mount, "a host's own mount"),
        (Kind::Share, "an `nfs` or `cifs` storage"),
        (Kind::Boot, "any other storage"),
        (Kind::Backup, "a backup job"),
        (Kind::Repeat, "the same, at the boot"),
    ] {
        let Effects { wakes, keeps_on, orders_start, orders_stop, yields } = kind.effects();
        let cells =
            [when(wakes), when(keeps_on), word(orders_start), word(orders_stop), word(yields)];
        let row = page.lines().find(|line| line.starts_with(&format!("| {beginning}")));

        assert!(
            row.is_some_and(|row| row.ends_with(&format!("| {} |", cells.join(" | ")))),
            "{kind:?}"
        );
    }
}
