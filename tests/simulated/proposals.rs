//! Accepts the proposal on each built-in home, and plays three days. The hosts must be off in the
//! hours that the screen gives in words, and the service must send no other warning.

#[path = "proposals/typical_homes.rs"]
mod typical_homes;

use std::collections::BTreeMap;

use serde_json::{Value, json};
use spot_advise::answers::{Answers, ChoiceKind, HostHours, Mover, Reach, VoteChange};
use spot_advise::proposal::Proposal;
use spot_advise::summary::AdviceSummary;
use spot_advise::{Home, Setting, WholeAdvice, reading};
use spot_model::{Here, HostName, Vmid};
use spot_policy::text::PolicyFile;
use spot_sim::World;
use spot_story::{BundledHome, Story, block_on_local, judge, record, unexpected_warnings};

const STOCK: &str = include_str!("../../src/story/shapes/stock.yaml");
const REFERENCE: &str = include_str!("../../src/story/shapes/reference.yaml");
const HOMES: [&str; 8] = [
    STOCK,
    REFERENCE,
    include_str!("../../src/story/shapes/equals.yaml"),
    include_str!("../../src/story/shapes/pair.yaml"),
    include_str!("../../src/story/shapes/single.yaml"),
    include_str!("../../src/app/cli/demo/stock.yaml"),
    include_str!("../../src/app/cli/demo/habits.yaml"),
    include_str!("../../policies/worlds/homelab.yaml"),
];
const DAYS: [&str; 7] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];
/// Times are minutes since Monday 00:00.
const DAY: usize = 24 * 60;
const WEEK: usize = 7 * DAY;
/// The three days are from Wednesday noon on, so that they have working days and a Friday night.
const BEGINS: usize = 2 * DAY + 12 * 60;
const ENDS: usize = BEGINS + 3 * DAY;
/// After its first start the service leaves all hosts on for four hours, and guests move then.
const SETTLED: usize = BEGINS + 5 * 60;
const TOLERANCE: usize = 15;

/// A home whose owner has accepted the screen, and whose hosts have passed their test wakes.
struct AcceptedHome {
    world: Value,
    here: Here,
    screen: AdviceSummary,
    /// The policy as it is saved, and as it is after the test wakes.
    text: String,
    policy: Value,
    notes: Vec<String>,
}

impl AcceptedHome {
    fn of(world: &str, answer: impl Fn(&Home, &mut Answers)) -> AcceptedHome {
        AcceptedHome::with_files(world, &[], answer)
    }

    /// A later advice, which starts from the policy of this one.
    fn again(&self, world: &str, answer: impl Fn(&Home, &mut Answers)) -> AcceptedHome {
        AcceptedHome::with_policy(world, &self.text, answer)
    }

    fn with_policy(world: &str, text: &str, answer: impl Fn(&Home, &mut Answers)) -> AcceptedHome {
        let files = [PolicyFile { name: "home.yaml".into(), text: text.into() }];
        AcceptedHome::with_files(world, &files, answer)
    }

    fn with_files(
        world: &str,
        files: &[PolicyFile],
        answer: impl Fn(&Home, &mut Answers),
    ) -> AcceptedHome {
        let mut world: Value = serde_yaml::from_str(world).unwrap();
        world["start"] = json!("2026-01-14T20:00:00Z");
        world["timezone"] = json!("America/Los_Angeles");
        world.as_object_mut().unwrap().remove("tokens");
        // The setup has the owner switch all hosts on, and enable Wake-on-LAN.
        for host in world["hosts"].as_array_mut().unwrap() {
            host["state"] = json!("on");
            host.as_object_mut().unwrap().remove("wol");
        }

        let cluster = World::read(&world.to_string()).unwrap();
        let here = here_in(&cluster);
        let home = read_home(cluster, files);

        let mut answers =
            Answers { takes_proposal: true, mover: Mover::Spot, ..Answers::default() };
        answer(&home, &mut answers);
        let (home, advice) = WholeAdvice::proposing(&home, &answers).unwrap();
        let screen = AdviceSummary::of(&home, &advice, answers.mover);

        let Proposal { text, notes, .. } = advice.proposal.unwrap();
        let mut policy: Value = serde_yaml::from_str(&text).unwrap();
        for host in screen.hosts.iter().filter(|host| host.can_sleep) {
            policy["hosts"][host.name.as_str()]["wake"] = json!({ "proven": true });
        }

        // Use prolongs the hours, as the screen says, so nobody uses a guest in the three days.
        world["guests"]
            .as_array_mut()
            .unwrap()
            .iter_mut()
            .for_each(|guest| guest["habits"] = json!([]));
        AcceptedHome { world, here, screen, text, policy, notes }
    }

    /// What contradicts the screen from the minute `since` on, and all warnings.
    fn surprises(&self, events: Value, since: usize) -> Vec<String> {
        let expect: Vec<_> = self
            .screen
            .hosts
            .iter()
            .flat_map(|host| expectations(&host.name, &host.hours, since))
            .collect();
        let story = json!({
            "home": "accepted", "policy": self.policy, "begins": moment(BEGINS),
            "events": events, "ends": moment(ENDS), "expect": expect,
        });
        let home = |_: &str| {
            Ok(BundledHome {
                world: self.world.clone(),
                policy: Default::default(),
                here: self.here.clone(),
                doors: Default::default(),
                at: self.world["start"].as_str().unwrap().parse().unwrap(),
                initial_entries: Box::new(|_, _| Vec::new()),
            })
        };
        let read =
            Story::read(&PolicyFile { name: "a.yaml".into(), text: story.to_string() }, &home);
        let story = read.story.unwrap_or_else(|| panic!("{:?}", read.faults));

        let record = block_on_local(record(&story));
        let mut found = unexpected_warnings(&story, &record);
        // The screen says that the end of the first four hours may be announced.
        found.retain(|surprise| {
            !(surprise.starts_with("Wed 15:3") && surprise.contains("warned: [goes_off]"))
        });
        found.extend(judge(&story, &record).into_iter().flat_map(|verdict| verdict.mismatches));
        if !found.is_empty() {
            found.push(format!("with {:?} and {}", self.screen.hosts, self.policy));
        }
        found
    }

    fn line(&self, vmid: u32) -> &str {
        &self.screen.guests.iter().find(|guest| guest.vmid == Vmid(vmid)).expect("a line").sentence
    }
}

fn here_in(world: &World) -> Here {
    if world.is_standalone() { Here::Outside } else { Here::Host("host1".into()) }
}

fn read_home(world: World, files: &[PolicyFile]) -> Home {
    let here = here_in(&world);
    let findings = block_on_local(reading::read_simulated(world, None, &|_| ())).unwrap();
    let zone = findings.zone.clone().unwrap();
    let setting = Setting { here, doors: BTreeMap::new(), ledger: Default::default(), zone };
    Home::new(findings, files, setting).unwrap()
}

fn moment(minute: usize) -> String {
    format!("{} {:02}:{:02}", DAYS[minute / DAY], minute % DAY / 60, minute % 60)
}

fn expectations(host: &HostName, hours: &str, since: usize) -> Vec<Value> {
    let off = minutes_off(hours);
    let minutes: Vec<_> = (since..ENDS).collect();

    minutes
        .chunk_by(|minute, next| off[*minute] == off[*next])
        .filter(|period| period.len() > 2 * TOLERANCE)
        .map(|period| {
            let from = period[0] + TOLERANCE;
            let until = period[0] + period.len() - TOLERANCE;
            let state = if off[from] { "off" } else { "on" };
            json!({ "from": moment(from), "until": moment(until), state: [host] })
        })
        .collect()
}

/// Reads the words of the screen: whether the host is off in each minute of the week.
fn minutes_off(hours: &str) -> Vec<bool> {
    let hours = hours.split(", because").next().unwrap().split(", and otherwise").next().unwrap();
    let words: Vec<_> = hours.splitn(3, ' ').collect();
    let (periods, are_off) = match words[..] {
        ["always" | "kept", "on", ..] | ["never", "off"] => return vec![false; WEEK],
        ["off", "unless", _] => return vec![true; WEEK],
        ["off", "from" | "only", periods] => (periods, true),
        ["off", "except", periods] => (periods, false),
        _ => panic!("these hours are not understood: {hours}"),
    };

    let day = |name: &str| DAYS.iter().position(|day| *day == name).expect(hours);
    let time = |text: &str| {
        let (hour, minute) = text.split_once(':').expect(hours);
        hour.parse::<usize>().unwrap() * 60 + minute.parse::<usize>().unwrap()
    };

    let mut off = vec![!are_off; WEEK];
    for period in periods.replace(" and ", ", ").split(", ") {
        let (begins, ends) = period.split_once(" to ").expect(hours);
        let (days, begins) = begins.split_once(' ').unwrap_or(("Mon-Sun", begins));
        let ranges = days.split(',').map(|range| range.split_once('-').unwrap_or((range, range)));
        for first_day in ranges.flat_map(|(first, last)| day(first)..=day(last)) {
            let from = first_day * DAY + time(begins);
            let length = match ends.split_once(' ') {
                Some((last_day, ends)) => (WEEK + day(last_day) * DAY + time(ends) - from) % WEEK,
                None => (WEEK + time(ends) - from) % DAY,
            };
            (from..from + length).for_each(|minute| off[minute % WEEK] = are_off);
        }
    }
    off
}

fn off_at_night(home: &Home, answers: &mut Answers) {
    let hours: HostHours = "01:00-07:00".parse().unwrap();
    answers.hours.extend(home.sleepers().into_iter().map(|host| (host.clone(), hours.clone())));
}

fn assert_none(surprises: impl IntoIterator<Item = String>) {
    let surprises: Vec<_> = surprises.into_iter().collect();
    assert!(surprises.is_empty(), "{}", surprises.join("\n"));
}

#[test]
#[ignore = "slow; tests/run proposals runs it"]
fn each_built_in_home_does_what_the_proposal_says() {
    let homes = HOMES.iter().map(|world| AcceptedHome::of(world, |_, _| ()));
    assert_none(homes.flat_map(|home| home.surprises(json!([]), SETTLED)));
}

#[test]
#[ignore = "slow; tests/run proposals runs it"]
fn each_built_in_home_does_what_the_screen_says_of_typed_hours() {
    let homes = HOMES.iter().map(|world| AcceptedHome::of(world, off_at_night));
    assert_none(homes.flat_map(|home| home.surprises(json!([]), SETTLED)));
}

#[test]
fn a_gaming_vm_that_was_stopped_during_the_setup_does_not_keep_its_host_on_for_good() {
    let games = "  - { vmid: 300, kind: vm, name: games, host: host3, state: stopped, hostpci: ['0000:01:00.0'] }";
    let home = AcceptedHome::of(&format!("{REFERENCE}{games}"), |_, _| ());
    assert!(home.line(300).contains("it shuts down with host3"), "{}", home.line(300));

    let start = json!([{ "at": "Wed 19:00", "up": 300, "for": "2h" }]);
    let surprises = home.surprises(start, BEGINS + 10 * 60);
    assert!(surprises.is_empty(), "{surprises:#?}");
}

#[test]
fn a_stopped_vm_that_can_migrate_gets_the_rule_that_its_line_describes() {
    let lab = "  - { vmid: 300, kind: vm, name: lab, host: host3, state: stopped, disks: [{ storage: nas }] }";
    let last = json!({ "match": { "type": "ct" }, "otherwise": "shutdown" });
    for (choice, line, rule) in [
        (None, "it shuts down with", json!({ "otherwise": "shutdown" })),
        (Some(ChoiceKind::Move), "it moves to another host", json!({ "prefer": ["host3"] })),
    ] {
        let home = AcceptedHome::of(&format!("{REFERENCE}{lab}"), |_, answers| {
            answers.choices.extend(choice.map(|choice| (Vmid(300), choice)));
        });

        assert!(home.line(300).contains(line), "{}", home.line(300));
        let mut expected = rule;
        expected["match"] = json!({ "vmid": [300] });
        assert_eq!(home.policy["guests"], json!([expected, last]));
    }
}

#[test]
#[ignore = "slow; tests/run proposals runs it"]
fn a_guest_that_keeps_its_host_on_as_accepted_causes_no_warning() {
    let guests = "  - { vmid: 200, kind: vm, name: router, host: host2, hostpci: ['0000:01:00.0'] }
  - { vmid: 201, kind: ct, name: wiki, host: host2, disks: [{ storage: nas }] }";
    let home = AcceptedHome::of(&format!("{REFERENCE}{guests}"), off_at_night);
    assert!(home.line(200).contains("Keeps host2 on"), "{}", home.line(200));
    assert_none(home.surprises(json!([]), SETTLED));
}

#[test]
#[ignore = "slow; tests/run proposals runs it"]
fn hosts_take_turns_only_if_their_hours_differ() {
    let home = AcceptedHome::of(STOCK, off_at_night);
    assert!(home.screen.hosts[1].is_on_for_vote, "{}", home.screen.hosts[1].sentence);

    let in_turns = AcceptedHome::of(STOCK, |home, answers| {
        off_at_night(home, answers);
        answers.hours.insert("host3".into(), "09:00-17:00".parse().unwrap());
    });
    assert_eq!(in_turns.screen.obstacles, [""; 0]);
    assert_eq!(in_turns.screen.hosts[1].hours, "off from 01:00 to 07:00");
    assert_none(in_turns.surprises(json!([]), SETTLED));
}

/// Default votes. The guests of host2 and host3 are used at regular hours, except for the DNS
/// server.
const HABITS: &str = "
hosts:
  - { name: host1, version: '9.2.11', always_on: true, memory_gib: 32 }
  - { name: host2, version: '9.2.11', mac: 'a8:a1:59:00:00:02' }
  - { name: host3, version: '9.2.11', mac: 'a8:a1:59:00:00:03' }
storages: [{ name: local-lvm, kind: lvmthin }]
backups: [{ id: nightly, schedule: '03:00', storage: local-lvm, all: 1 }]
guests:
  - { vmid: 201, kind: ct, name: dns, host: host2, disks: [{ storage: local-lvm, gib: 2 }] }
  - { vmid: 202, kind: vm, name: desktop, host: host2, hostpci: ['0000:01:00.0'], habits: [{ days: Mon-Fri, from: '09:00', for: 8h }] }
  - { vmid: 301, kind: vm, name: games, host: host3, hostpci: ['0000:01:00.0'], habits: [{ from: '19:00', for: 3h }] }
";

fn off(host: &'static str, hours: &'static str) -> impl Fn(&Home, &mut Answers) {
    move |_, answers| _ = answers.hours.insert(host.into(), hours.parse().unwrap())
}

#[test]
fn a_host_on_demand_gets_no_window_and_a_later_advice_keeps_that() {
    let quiet =
        "  - { vmid: 302, kind: ct, name: lab, host: host3, disks: [{ storage: local-lvm }] }
  - { vmid: 303, kind: ct, name: pihole, host: host3, disks: [{ storage: local-lvm }] }";
    let world = format!("{HABITS}{quiet}");
    let by_history = AcceptedHome::of(&world, |_, _| ());
    assert!(by_history.text.contains("host3-hours"), "{}", by_history.text);

    for hours in ["always", "00:00-23:59"] {
        let home = AcceptedHome::of(&world, off("host3", hours));
        assert_eq!(home.screen.hosts[2].sentence, "Off until you request it (`spot up host3`).");
        for vmid in [301, 302] {
            assert!(home.line(vmid).contains("`spot up host3` starts it"), "{}", home.line(vmid));
        }
        assert_eq!(home.line(303), "Moves to host1 permanently. It looks like a DNS server.");
        let watts = ["host2", "host3"].map(|host| home.policy["hosts"][host]["watts"].as_u64());
        assert_eq!(watts, [Some(40), Some(40)], "the hours do not change the assumed watts");

        assert_eq!(home.again(&world, |_, _| ()).text, home.text);
        let back = home.again(&world, off("host3", "history"));
        assert!(back.text.contains("host3-in-use"), "{}", back.text);
    }

    let changed = by_history.again(&world, off("host3", "always"));
    assert!(!changed.text.contains("host3-hours"), "{}", changed.text);
}

/// A policy for [`HABITS`] that its owner has written.
const OWN_POLICY: &str = "timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02', knock: true }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03' }
guests: [{ match: { name: games }, otherwise: keep-awake }]
policies:
  - { name: day, hosts: [host2, host3], run: [{ from: '08:00', for: 9h }], rest_when: 'mains = battery' }
  - { name: sun, hosts: [host3], run: [{ from: '18:00', for: 1h }], when: 'solar > 5' }
";

#[test]
fn on_demand_removes_every_window_of_an_own_policy() {
    let home = AcceptedHome::with_policy(HABITS, OWN_POLICY, |home, answers| {
        answers.takes_proposal = false;
        off("host3", "always")(home, answers);
    });

    let of_host3: Vec<_> = home.policy["policies"]
        .as_array()
        .unwrap()
        .iter()
        .filter(|rule| rule["hosts"].to_string().contains("host3"))
        .collect();
    assert!(of_host3.iter().all(|rule| rule["run"].is_null()), "{}", home.text);
    assert!(of_host3.iter().any(|rule| rule["rest_when"] == "mains = battery"), "{}", home.text);

    let later = home.again(HABITS, |_, _| ());
    assert!(later.text.contains("host3 is off until it is requested"), "{}", later.text);
}

#[test]
fn typed_hours_leave_a_keep_rule_alone_and_always_on_names_what_it_removes() {
    let home = AcceptedHome::with_policy(HABITS, OWN_POLICY, |home, answers| {
        off("host2", "never")(home, answers);
        off("host3", "00:00-23:59")(home, answers);
    });
    assert_eq!(home.line(301), "Keeps host3 on.");
    assert!(home.notes.concat().contains("no longer has `knock: true`"), "{:?}", home.notes);
}

#[test]
fn a_planned_qdevice_does_not_replace_the_place_of_one_that_runs() {
    let planned = |_: &Home, answers: &mut Answers| answers.vote_change = Some(VoteChange::Qdevice);
    let policy = format!("{OWN_POLICY}quorum: {{ qnetd: 201 }}");
    let with_device = format!("{HABITS}qdevice: {{ algorithm: lms }}");
    for (world, place) in [(HABITS, json!("outside")), (with_device.as_str(), json!(201))] {
        let home = AcceptedHome::with_policy(world, &policy, planned);
        assert_eq!(home.policy["quorum"]["qnetd"], place, "{}", home.text);
    }
}

#[test]
fn an_essential_guest_is_shut_down_only_if_its_owner_deselects_it() {
    let router =
        "  - { vmid: 302, kind: vm, name: router, host: host3, hostpci: ['0000:02:00.0'] }";
    let world = format!("{HABITS}{router}");
    let home = AcceptedHome::of(&world, off("host3", "always"));
    assert_eq!(home.line(302), "Keeps host3 on. It looks like a router.");

    let deselected = home.again(&world, |_, answers| {
        answers.reachable.insert(Vmid(302), Reach::WithItsHost);
    });
    assert!(deselected.line(302).starts_with("Shuts down with host3"), "{}", deselected.text);
}

#[test]
fn the_last_rule_does_not_catch_an_essential_guest_when_its_host_first_gets_hours() {
    let world = HABITS.replace("always_on: true", "always_on: true, votes: 3");
    let first = AcceptedHome::of(&world, off("host2", "never"));
    assert!(!first.text.contains("201"), "{}", first.text);

    let later = first.again(&world, off("host2", "01:00-07:00"));
    assert!(later.line(201).starts_with("Moves to host1"), "{}", later.text);
}

#[test]
fn a_later_run_adds_the_last_rule_only_on_request_and_changes_no_present_guest() {
    let enter = AcceptedHome::with_policy(HABITS, OWN_POLICY, |_, _| ());
    assert_eq!(enter.text, OWN_POLICY);

    let with_rule =
        AcceptedHome::with_policy(HABITS, OWN_POLICY, |_, answers| answers.last_rule = Some(true));
    assert!(with_rule.text.contains("{ any: true }, otherwise: shutdown"), "{}", with_rule.text);
    for vmid in [201, 202, 301] {
        assert_eq!(with_rule.line(vmid), enter.line(vmid), "{}", with_rule.text);
    }
}

#[test]
#[ignore = "slow; tests/run proposals runs it"]
fn vms_migrate_only_as_far_as_they_fit_on_the_always_on_host_together() {
    let vm = |vmid| {
        format!(
            "  - {{ vmid: {vmid}, kind: vm, host: host2, memory_mib: 12288, \
             disks: [{{ storage: nas }}] }}\n"
        )
    };
    let world = format!(
        "hosts:
  - {{ name: host1, votes: 2, always_on: true, memory_gib: 16 }}
  - {{ name: host2, mac: 'a8:a1:59:00:00:02', memory_gib: 128 }}
storages: [{{ name: nas, kind: nfs, shared: true }}]
guests:
{}",
        (201..=206).map(vm).collect::<String>()
    );

    let home = AcceptedHome::of(&world, off_at_night);
    assert!(home.line(201).starts_with("Migrates live to host1"), "{}", home.line(201));
    assert!(home.line(206).starts_with("Shuts down with host2"), "{}", home.line(206));
    assert_none(home.surprises(json!([]), SETTLED));
}

#[test]
fn typed_hours_leave_no_window_shorter_than_min_on() {
    let home = AcceptedHome::of(HABITS, off("host3", "Mon-Fri 00:00-23:50"));
    let policies = home.policy["policies"].as_array().unwrap();
    let hours = policies.iter().find(|policy| policy["name"] == "host3-hours").unwrap();
    assert_eq!(hours["run"], json!([{ "from": "Fri 23:50", "for": "48h10m" }]));
}

#[test]
fn a_host_that_is_always_on_supplies_the_vote_and_can_sleep_again_later() {
    let first = AcceptedHome::of(HABITS, |_, _| ());
    let home = first.again(HABITS, off("host2", "never"));
    assert_eq!(home.policy["hosts"]["host2"]["tier"], "low");
    assert_eq!(home.screen.hosts[2].sentence, "On daily from 18:30 to 22:00.");
    assert_eq!(home.again(HABITS, |_, _| ()).text, home.text);

    let back = home.again(HABITS, off("host2", "history"));
    assert!(back.text.contains("host2-in-use"), "{}", back.text);
}

#[test]
fn a_guest_that_stays_only_because_of_the_votes_moves_once_they_change() {
    let home = AcceptedHome::of(HABITS, off("host3", "always"));
    assert_eq!(home.line(201), "Keeps host2 on. It looks like a DNS server.");
    assert!(home.screen.hosts[1].sentence.ends_with("17:00, but always on for the quorum."));
    assert_eq!(home.screen.obstacles, [""; 0], "no choice for the guest would help");
    assert_eq!(home.again(HABITS, |_, _| ()).text, home.text);

    let more_votes = HABITS.replace("always_on: true", "always_on: true, votes: 3");
    let planned = |_: &Home, answers: &mut Answers| answers.vote_change = Some(VoteChange::Votes);
    assert_eq!(home.again(HABITS, planned).text, home.text, "the change may never be made");
    let changed = home.again(&more_votes, |present, _| {
        // This is how a later `spot setup` finds the new saving.
        let judged = WholeAdvice::judging(present);
        let host2 = &AdviceSummary::of(present, &judged, Mover::Spot).hosts[1];
        assert_eq!(host2.sentence, "Stays on for dns (201).");
    });
    assert!(changed.line(201).starts_with("Moves to host1"), "{}", changed.line(201));
    assert!(changed.line(202).starts_with("Shuts down with host2"), "{}", changed.line(202));

    // The owner's own choice is final.
    let kept =
        home.again(HABITS, |_, answers| _ = answers.choices.insert(Vmid(201), ChoiceKind::Keep));
    assert!(kept.again(&more_votes, |_, _| ()).line(201).starts_with("Keeps host2 on"));
}

/// A mini PC, a tower with a NAS, and a gaming host. Each has one vote.
const TOWER: &str = include_str!("../it/advise/tower.yaml");

#[test]
fn a_dns_server_moves_only_if_it_fits() {
    let tower = TOWER.replace("always_on: true", "always_on: true, votes: 3");
    for (memory, line) in [(512, "Moves to host1"), (16384, "Keeps host2 on")] {
        let dns = format!(
            "  - {{ vmid: 213, kind: ct, name: dns, host: host2, memory_mib: {memory}, \
             disks: [{{ storage: local-lvm }}] }}"
        );
        let home = AcceptedHome::of(&format!("{tower}{dns}"), off_at_night);
        assert!(home.line(213).starts_with(line), "{}", home.line(213));
    }
}

#[test]
fn without_regular_use_a_host_is_always_on_unless_its_guests_are_usually_stopped() {
    let quiet: Vec<_> = TOWER.lines().filter(|line| !line.contains("habits")).collect();
    let lab = "\n  - { vmid: 301, kind: vm, name: lab, host: host3, state: stopped }";
    let home = AcceptedHome::of(&(quiet.join("\n") + lab), |_, _| ());

    assert_eq!(home.screen.hosts[1].sentence, "Always on.");
    assert_eq!(home.screen.hosts[2].sentence, "Off until you request it (`spot up host3`).");
}

#[test]
fn the_rules_for_one_of_two_hosts_are_saved_before_the_qdevice_exists() {
    let pair: Vec<_> = TOWER.lines().filter(|line| !line.contains("host3")).collect();
    let home = AcceptedHome::of(&pair.join("\n"), off_at_night);
    assert!(home.line(210).starts_with("Shuts down with host2"), "{}", home.line(210));
}

#[test]
fn a_server_that_only_a_connection_reveals_is_found() {
    // Its name does not give it away.
    let home = AcceptedHome::of(&TOWER.replace("truenas", "vault"), |_, _| ());
    assert_eq!(home.screen.storages[0].guest, Some(Vmid(210)));
}
