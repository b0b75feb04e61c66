//! What `spot` says about a day is true and current. Stories judge only what happens.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use spot_planner::status::{Agenda, BlockView, Status};
use spot_policy::text::PolicyFile;
use spot_service::{Command, CommandReply};
use spot_story::play::{CompletedTurn, Hooks, Simulation};
use spot_story::{STRIDE, Story, block_on_local, no_bundles, record_beside};

/// The policy is open at its end, so that a day can add to it.
const HOSTS: &str = r#"
home: reference
expect: []
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", enforce: true }"#;

/// Everything that was said.
#[derive(Default)]
struct Said {
    statuses: RefCell<Vec<Status>>,
    /// Of the next two weeks, after the last turn.
    agenda: RefCell<Option<Agenda>>,
    history: RefCell<Vec<String>>,
    replies: RefCell<Vec<String>>,
}

impl Hooks for Said {
    fn turn_interval(&self) -> Option<Duration> {
        Some(STRIDE)
    }

    fn on_reply(
        &self,
        _simulation: &Simulation,
        _by: &str,
        _command: &Command,
        reply: &CommandReply,
    ) {
        if let CommandReply::Accepted { sentences, .. } = reply {
            self.replies.borrow_mut().extend(sentences.iter().map(ToString::to_string));
        }
    }

    fn after_turn(
        &self,
        _simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        let published = &turn.report.published;
        let status = turn.report.status();
        self.statuses.borrow_mut().push(status.clone());
        if turn.at >= lasts
            && let Some(policy) = published.policy.as_ref()
        {
            self.agenda.replace(Some(Agenda::of(policy, &published.backups, None, status.at, 14)));
        }
        lasts
    }
}

impl Said {
    fn of(story: &str) -> Said {
        let file = PolicyFile { name: "day.yaml".into(), text: story.into() };
        let reading = Story::read(&file, &no_bundles);
        assert!(reading.faults.is_empty(), "{:?}", reading.faults);

        let said = Rc::new(Said::default());
        let (record, _) = block_on_local(record_beside(&reading.story.expect("valid"), &said));

        let history = record
            .lines
            .into_iter()
            .filter(|line| line.entry.is_some())
            .map(|line| line.what)
            .collect();
        said.history.replace(history);
        Rc::into_inner(said).expect("the story has ended")
    }

    fn of_story(name: &str) -> Said {
        let path = spot_testkit::files::path(name);
        Said::of(&std::fs::read_to_string(path).expect("the story exists"))
    }

    fn last(&self) -> Status {
        self.statuses.borrow().last().expect("a turn").clone()
    }

    fn blocks(&self, code: &str) -> Vec<BlockView> {
        self.statuses
            .borrow()
            .iter()
            .flat_map(|status| &status.holds)
            .filter(|block| block.code.as_str() == code)
            .cloned()
            .collect()
    }

    /// The lines of the history that contain these words.
    fn lines(&self, words: &str) -> Vec<String> {
        self.history.borrow().iter().filter(|line| line.contains(words)).cloned().collect()
    }
}

#[test]
fn the_reply_to_a_booking_names_what_it_affects_and_nothing_else() {
    let effects = [
        "skips the schedule",
        "anyway, because it was requested by anna",
        "door films is closed",
        "needed by guest 131",
        "miss the backup job morning",
        "needs its vote",
    ];
    for (story, expected) in [
        ("booked-off-interrupts-nobody", &effects[..3]),
        ("booked-off-host-of-a-needed-guest", &[effects[0], effects[3]][..]),
        ("booked-off-skips-a-backup", &effects[4..5]),
        ("booked-off-voter-is-replaced", &effects[5..]),
    ] {
        let replies = Said::of_story(story).replies.take().join("; ");
        let named: Vec<_> = effects.into_iter().filter(|words| replies.contains(words)).collect();
        assert_eq!(named, expected, "{story}: {replies}");
    }
}

#[test]
fn packets_that_cannot_be_sent_are_reported_at_once_and_not_counted() {
    let cause = "the interface vmbr1 has no link";
    let said = Said::of_story("no-sender-does-not-stop-spot-down");
    assert!(said.replies.borrow().iter().any(|reply| reply.contains(cause)));

    let statuses = said.statuses.borrow();
    let waking: Vec<_> = statuses
        .iter()
        .filter_map(|status| {
            Some((status, status.hosts.iter().find_map(|host| host.wake.as_ref())?))
        })
        .collect();
    assert!(waking.iter().all(|(_, wake)| wake.wake_rounds > 0 && wake.sent_rounds() == 0));

    let commands = &waking[0].0.commands;
    assert!(
        commands.iter().flatten().any(|command| command.sentence.contains(cause)),
        "{commands:?}"
    );
    assert!(said.blocks("wake_failing")[0].sentence.contains(cause));
}

#[test]
fn a_wake_that_sent_nothing_blames_the_sender() {
    let blocks = Said::of_story("no-sender-and-a-relay-that-is-down").blocks("wake_failing");

    assert!(!blocks.is_empty());
    assert!(blocks.iter().all(|block| block.sentence.contains("the relay host1 sent none")));
}

#[test]
fn a_guest_is_not_overdue_after_its_update() {
    let said = Said::of_story("an-update-script-does-not-retire-a-guest");

    assert_eq!(said.lines("has not started on"), Vec::<String>::new());
    assert_eq!(said.lines("has not tried to start"), Vec::<String>::new());
}

#[test]
fn a_start_that_was_never_tried_is_not_said_to_have_failed() {
    let said = Said::of(&format!(
        r#"{HOSTS}
  guests: [{{ match: {{ vmid: [130] }}, prefer: [host1], otherwise: shutdown }}]
  policies: [{{ name: day, hosts: [host2], run: [{{ from: "07:00", for: 10h }}] }}]
guests: [{{ vmid: 130, kind: vm, host: host2, disks: [{{ storage: nas }}], hostpci: ["0000:01:00"] }}]
begins: Mon 07:30
events: [{{ at: "Mon 08:00", drain: host2 }}]
ends: Mon 08:30"#
    ));

    let blocks = said.blocks("guest_waits");
    let last = &blocks.last().expect("the guest is missed").sentence;
    assert!(last.contains("is on host2") && last.contains("not tried to start it"), "{last}");
}

#[test]
fn a_reply_names_the_times_and_the_host_of_the_forecast() {
    for (story, expected) in [
        ("min-on-outlasts-a-short-request", &["stays on until 2026-01-05T10:0", "`min_on`"][..]),
        ("quiet-hours-delay-the-wake-after-down", &["on again at 2026-01-05T14:00:00Z (schedule"]),
        ("a-requested-host-stays-on-for-the-quorum", &["40 min, and stays on until 2026-01-05T17"]),
        ("a-running-backup-leaves-the-power-off-open", &["until 2026-01-05T08:45:00Z or later"]),
        (
            "a-restart-does-not-join-two-windows",
            &["on anyway until", "T08:30:00Z (schedule", "--until"],
        ),
        ("a-booking-names-the-host-that-is-woken", &["books host2 to be on", "this overrides"]),
    ] {
        let replies = Said::of_story(story).replies.take().join("; ");
        assert!(expected.iter().all(|words| replies.contains(words)), "{story}: {replies}");
    }
}

#[test]
fn a_waiting_down_is_not_said_to_wait_for_a_guest_in_use() {
    let said = Said::of_story("a-waiting-down-does-not-wait-for-a-use");

    let statuses = said.statuses.take();
    let commands = statuses.iter().flat_map(|status| &status.commands).flatten();
    let mut sentences = said.replies.take();
    sentences.extend(commands.map(|command| command.sentence.to_string()));

    assert!(sentences.iter().any(|line| line.contains("can go off from")), "{sentences:#?}");
    assert!(sentences.iter().all(|line| !line.contains("is in use")), "{sentences:#?}");
}

/// A VM on host3 that is too large for host1.
const BIG_VM: &str = "
hosts: [{ name: host3, state: on }]
guests: [{ vmid: 401, kind: vm, host: host3, memory_mib: 20480, disks: [{ storage: nas }] }]";

#[test]
fn the_outlook_for_the_night_follows_a_moved_guest_a_command_and_a_policy_at_once() {
    let day = "policies: [{ name: day, hosts: [host2, host3], run: [{ from: '08:00', for: 9h }] }]";
    for (event, carrier) in [
        ("noout: true", Some("host2")),
        ("move_guest: { guest: 401, to: host1 }", None),
        ("drain: host2", Some("host3")),
        ("policy: { guests: [{ match: { vmid: [401] }, otherwise: shutdown }] }", None),
    ] {
        // A regular refresh can fall into only one of the two.
        for minute in [11, 13] {
            let said = Said::of(&format!(
                "{HOSTS}\n  {day}{BIG_VM}\nbegins: Mon 09:00\nends: Mon 09:{minute}:45\n\
                 events: [{{ at: 'Mon 09:{minute}', {event} }}]"
            ));

            let night = said.last().night;
            let named: Vec<&str> = night.iter().map(|carrier| carrier.host.as_str()).collect();
            assert_eq!(named, carrier.as_slice(), "{event} at minute {minute}");
        }
    }
}

#[test]
fn the_outlook_for_the_night_names_what_a_guest_would_miss_on_another_host() {
    let night = Said::of_story("a-container-stays-with-its-hook-script").last().night;
    let [carrier] = &night[..] else { panic!("{night:?}") };
    let missing = "guest 201 needs the hook script local:snippets/mount.sh, which host1 does not";
    assert!(carrier.sentence.contains(missing), "{carrier:?}");
    assert!(carrier.remedy.starts_with("copy the script to host1"), "{carrier:?}");
}

#[test]
fn the_outlook_and_the_forecast_know_that_a_needed_guest_keeps_its_host_on() {
    for (story, why) in [
        ("nas-vm-keeps-its-host-on-for-a-running-guest", "which guest 141 uses"),
        ("needs-two-containers-that-move-by-a-restart-stay", "is needed by guest 141"),
        ("a-mount-from-fstab-keeps-its-server-on", "has mounted"),
    ] {
        let said = Said::of_story(story);

        let statuses = said.statuses.borrow();
        let is_open = |status: &&Status| status.hosts[1].reasons_end() > Some(status.at);
        let status =
            statuses.iter().filter(is_open).find(|status| !status.night.is_empty()).expect(story);
        let [carrier] = &status.night[..] else { panic!("{story}: {:?}", status.night) };
        assert!(carrier.host.as_str() == "host2" && carrier.sentence.contains(why), "{carrier:?}");

        let stops = status
            .forecasts
            .iter()
            .find(|forecast| forecast.sentence.contains("will be shut down"));
        assert!(stops.is_none_or(|forecast| !forecast.sentence.contains("140")), "{stops:?}");
    }
}

#[test]
fn a_guest_that_runs_on_for_its_users_is_no_blocked_action() {
    for (story, code) in [
        ("nas-vm-keeps-its-host-on-for-a-running-guest", "guest_needed"),
        ("nas-vm-outlasts-its-own-window-for-a-running-guest", "still_needed"),
    ] {
        let said = Said::of_story(story);
        let statuses = said.statuses.borrow();
        let status = statuses
            .iter()
            .find(|status| status.holds.iter().any(|block| block.code.as_str() == code))
            .expect("the status names the need");
        assert_eq!(status.blocked_actions(), 0, "{:?}", status.holds);
    }
}

#[test]
fn a_missing_bridge_proposes_a_shutdown_only_for_a_rule_that_lacks_it() {
    for (otherwise, is_proposed) in [("migrate", true), ("shutdown", false)] {
        let said = Said::of(&format!(
            "{HOSTS}
  guests: [{{ match: {{ vmid: [130] }}, prefer: [host2, host1], otherwise: {otherwise} }}]
  policies: [{{ name: day, hosts: [host2], run: [{{ from: '08:00', for: 9h }}] }}]
hosts: [{{ name: host1, bridges: [vmbr1] }}]
guests:
  - {{ vmid: 130, kind: vm, host: host1, disks: [{{ storage: nas }}],
      config: {{ net0: 'virtio=BC:24:11:00:01:30,bridge=vmbr1' }} }}
begins: Mon 09:00
ends: Mon 09:12"
        ));

        let remedy = said.blocks("guest_cannot_come").pop().expect("a block").remedy;
        assert!(remedy.starts_with("create and apply vmbr1 on host2"), "{remedy}");
        assert_eq!(remedy.contains("otherwise: shutdown"), is_proposed, "{remedy}");
    }
}

#[test]
fn an_exchange_of_hosts_is_announced_with_its_time() {
    let said = Said::of(&format!(
        "{HOSTS}
  policies:
    - {{ name: early, hosts: [host2], run: [{{ from: '08:00', to: '09:12' }}] }}
    - {{ name: day, hosts: [host3], run: [{{ from: '08:00', to: '11:30' }}] }}{BIG_VM}
begins: Mon 09:00
ends: Mon 11:40"
    ));

    let statuses = said.statuses.borrow();
    let woken = statuses.iter().find(|status| status.hosts[1].wake.is_some()).expect("a wake");
    let announced = |status: &&Status| {
        status
            .holds
            .iter()
            .find(|block| block.code.as_str() == "pool_exchange")
            .and_then(|block| block.until)
            .is_some_and(|at| at.as_second() == woken.at.as_second())
    };

    let first = statuses.iter().find(announced).expect("the time of the wake was announced");
    assert!(woken.at.duration_since(first.at).as_mins() >= 4);
    assert_eq!(said.lines("host3 will hand its guests over").len(), 2, "told, and lifted");
    assert!(first.night[0].sentence.starts_with("host2 is to be woken"), "{:?}", first.night);
}

#[test]
fn a_guest_that_may_be_shut_down_is_not_proposed_for_that_again() {
    let said = Said::of(
        "
home: pair
guests: [{ vmid: 130, kind: vm, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts: { host1: { tier: low }, host2: { tier: medium, mac: 'a8:a1:59:00:00:02' } }
  guests: [{ match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }]
begins: Mon 09:00
ends: Mon 09:12
expect: []",
    );

    let remedy = &said.last().night[0].remedy;
    assert!(remedy.contains("qnetd: outside") && !remedy.contains("otherwise"), "{remedy}");
}

/// The last status of a morning on which host2 runs guest 130, with these keys and this rule.
fn status_with_guest(keys: &str, rule: &str) -> Status {
    let story = format!(
        "{HOSTS}
  guests: [{{ match: {{ vmid: [130] }}, {rule} }}]
  policies: [{{ name: day, hosts: [host2], run: [{{ from: '08:00', to: '09:30' }}] }}]
hosts: [{{ name: host2, bridges: [vmbr1] }}]
storages: [{{ name: local, content: iso }}]
guests: [{{ vmid: 130, kind: vm, host: host2, disks: [{{ storage: nas }}], {keys} }}]
begins: Mon 09:00
ends: Mon 09:12"
    );
    Said::of(&story).last()
}

#[test]
fn the_outlook_for_the_night_proposes_no_shutdown_where_another_remedy_fits() {
    let affinity = "ha: started, ha_likes: { host2: 1 }";
    let image = "config: { ide2: 'local:iso/debian.iso,media=cdrom' }";
    for (keys, rule, expected) in [
        (affinity, "otherwise: migrate", &["ha-manager"][..]),
        (affinity, "otherwise: shutdown", &["ha-manager", "otherwise: migrate"]),
        ("ha: started", "otherwise: shutdown", &["otherwise: migrate"]),
        ("ha: started", "pinned: true", &["stop or migrate guest 130"]),
        (image, "otherwise: migrate", &["eject the image"]),
    ] {
        let night = status_with_guest(keys, rule).night;
        let [carrier] = &night[..] else { panic!("{keys}, {rule}: {night:?}") };
        let remedy = &carrier.remedy;
        assert!(expected.iter().all(|words| remedy.contains(words)), "{keys}, {rule}: {remedy}");
        assert!(!remedy.contains("shutdown"), "{keys}, {rule}: {remedy}");
    }
}

#[test]
fn the_forecast_names_a_missing_bridge_even_if_the_rule_allows_no_other_host() {
    let card = "config: { net0: 'virtio=BC:24:11:00:01:30,bridge=vmbr1' }";
    let forecasts = status_with_guest(card, "prefer: [host2], otherwise: shutdown").forecasts;
    let expected = "vm 130 needs the bridge vmbr1, which host1 does not have";
    assert!(forecasts.iter().any(|found| found.sentence.starts_with(expected)), "{forecasts:?}");
}

#[test]
fn nobody_is_told_to_shut_down_a_guest_that_may_run_the_qdevice() {
    let day = "
home: pair
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts: { host1: { tier: low }, host2: { tier: medium, mac: 'a8:a1:59:00:00:02' } }
  guests: [{ match: { vmid: [101] }, prefer: [host1], run: [{ from: '08:00', to: '09:05' }] }]
begins: Mon 09:00
ends: Mon 09:12
expect: []";

    let block = Said::of(day).blocks("guest_runs_on").pop().expect("a block");
    let line = block.remedy.split('`').nth(1).expect("a line of policy");

    let helped = Said::of(&format!("{day}\nevents: [{{ at: Mon 09:08, policy: {{ {line} }} }}]"));
    assert_eq!(helped.lines("guest 101 shut down").len(), 1, "{block:?}");
}

#[test]
fn what_keeps_a_guest_in_place_is_named_in_full() {
    let said = Said::of(&format!(
        "{HOSTS}
  guests: [{{ match: {{ vmid: [130] }}, prefer: [host2, host1] }}]
storages: [{{ name: zfs, shared: false, kind: zfspool }}]
guests: [{{ vmid: 130, kind: ct, host: host2, disks: [{{ storage: zfs }}] }}]
begins: Mon 09:00
events: [{{ at: Mon 09:10, drain: host2 }}]
ends: Mon 09:12"
    ));

    let sentence = said.blocks("guest_stays").pop().expect("a block").sentence;
    assert!(sentence.contains("container") && sentence.contains("local disk"), "{sentence}");
}

#[test]
fn busy_processors_are_not_called_a_lack_of_room() {
    let said = Said::of(&format!(
        "{HOSTS}
  policies: [{{ name: help, hosts: [host3], when_full: {{ hosts: [host1], cpu: 80% }} }}]
begins: Mon 09:00
events:
  - {{ at: Mon 09:00, load: {{ host: host1, cpu: 95% }} }}
  - {{ at: Mon 09:00, load: {{ guest: 101, cpu: 95% }} }}
ends: Mon 09:12"
    ));

    let why = said.lines("wake host3: ").pop().expect("a wake");
    assert!(why.contains("CPU on host1") && !why.contains("room"), "{why}");
}

#[test]
fn a_storage_that_the_hook_script_of_its_job_enables_is_no_block() {
    let said = Said::of_story("warning-none-for-a-storage-that-a-hook-enables");
    assert_eq!(said.blocks("backup_missed"), []);
}

#[test]
#[ignore = "slow; tests/run sentences runs it"]
fn only_a_client_that_wakes_a_guest_in_vain_three_times_in_a_row_is_named() {
    let path = spot_testkit::files::path("door-woken-in-vain");
    let story = std::fs::read_to_string(path).expect("the story exists");
    let said = Said::of(&story);
    assert!(said.blocks("door_in_vain")[0].remedy.contains("`ignore: [192.168.1.5]`"));
    assert_eq!(said.lines("remark: 192.168.1.5 keeps waking").len(), 1);

    let used = "events:
  - { at: Mon 21:08, load: { guest: 200, cpu: 90% } }
  - { at: Mon 21:18, load: { guest: 200, cpu: 1% } }";
    let story = story.replace("events:", used).replace("ends: Mon 21:40", "ends: Mon 22:00");
    for key in ["", ", in_use: { at_most: 3h }", ", in_use: ignore"] {
        let said = Said::of(&story.replace("shutdown }", &format!("shutdown{key} }}")));
        assert_eq!(said.lines("guest 200 shut down").len(), 3, "{key}");
        assert_eq!(said.blocks("door_in_vain"), [], "{key}");
    }
}

#[test]
fn clients_are_heard_at_the_address_of_a_lost_guest_but_not_on_battery() {
    let calls = |story: &str| Said::of_story(story).lines("at the address of door films").len();
    assert_eq!(calls("door-at-the-own-address-of-a-lost-host"), 2, "once for each client");
    assert_eq!(calls("door-at-the-own-address-on-battery"), 1, "only after the outage");
}

#[test]
fn a_host_that_boots_while_the_token_is_refused_is_not_blamed() {
    let said = Said::of_story("a-token-void-for-two-hours");
    let blocks = said.blocks("wake_failing");
    assert!(!blocks.is_empty());
    for block in blocks {
        assert!(block.sentence.contains("refuses the API token root@pam!full"), "{block:?}");
    }
    assert_eq!(said.lines("did not come up"), [""; 0]);
}

#[test]
fn the_warning_about_an_expiring_token_ends_with_its_renewal() {
    let said = Said::of_story("the-expiry-of-the-token-is-announced");
    assert!(said.last().problems.is_empty(), "{:?}", said.last().problems);
}

#[test]
fn the_end_of_a_game_is_no_block() {
    assert_eq!(Said::of_story("warning-after-every-game").blocks("guest_off"), []);
}

#[test]
fn a_guest_that_was_started_manually_is_not_shown_as_asked_for() {
    let said = Said::of_story("down-while-a-guest-arrives");
    let statuses = said.statuses.borrow();
    let requested =
        statuses.iter().flat_map(|status| &status.guests).find(|guest| guest.asked.is_some());
    assert_eq!(requested, None);
}

#[test]
fn the_history_tells_a_nas_a_bmc_and_a_reboot_as_what_they_are() {
    let said = Said::of(&format!(
        "{HOSTS}
    filer: {{ tier: medium, wake: {{ by: [bmc] }} }}
  policies:
    - {{ name: day, hosts: [host2], run: [{{ from: '08:00', for: 9h }}] }}
    - {{ name: files, hosts: [filer], run: [{{ from: '09:20', for: 1h }}] }}
machines: [{{ name: filer, state: off, bmc: true, boot_seconds: 300 }}]
settings: {{ ways: {{ bmc: {{ redfish: filer }} }} }}
begins: Mon 09:00
events: [{{ at: Mon 09:02, reboot: host2 }}]
ends: Mon 09:30"
    ));

    let filer = said.lines("filer");
    assert_eq!(said.lines("switch filer on by bmc").len(), 1, "{filer:#?}");
    let ready = filer.iter().filter(|line| line.contains(" ready"));
    assert!(ready.clone().any(|line| line.contains("for its window")), "{filer:#?}");
    assert!(ready.into_iter().all(|line| !line.contains("guests") && !line.contains("packet")));

    let left = said.lines("host2 was shut down");
    assert!(!left.is_empty() && left.iter().all(|line| line.contains("rebooted")), "{left:?}");

    let statuses = said.statuses.borrow();
    for block in statuses.iter().flat_map(|status| &status.holds) {
        assert!(!block.sentence.contains("shut down manually"), "{block:?}");
    }
}

#[test]
fn the_agenda_has_every_night_of_a_nightly_backup() {
    let said = Said::of(&format!(
        "{HOSTS}
  policies: [{{ name: backups, hosts: [host3], for_backups: {{ storage: nas }} }}]
backups: [{{ id: nightly, schedule: '02:00', storage: nas, all: 1 }}]
begins: Mon 09:00
ends: Mon 09:02"
    ));
    assert_eq!(said.agenda.take().expect("an agenda").windows.len(), 14);
}

#[test]
fn the_status_names_the_guest_in_use_and_its_limit_and_announces_no_earlier_end() {
    let said = Said::of_story("in-use-music-reaches-its-limit");
    let statuses = said.statuses.borrow();
    let time = |at: jiff::Timestamp| at.strftime("%H:%M").to_string();
    // The window closes at 22:00 UTC.
    let late = |status: &&Status| ("21:35".."22:25").contains(&time(status.at).as_str());

    assert!(statuses.iter().filter(late).count() > 5);
    for status in statuses.iter().filter(late) {
        let music = status.guests.iter().find(|guest| guest.vmid.0 == 103).expect("it runs");
        let limit = music.in_use.and_then(|in_use| in_use.limit).map(time);
        assert_eq!(limit.as_deref(), Some("23:00"), "{}", status.at);
        let host2 = &status.hosts[1];
        let day = status.at.strftime("%F");
        let in_use = format!(
            "guest 103 is in use, and keeps the host on until {day}T23:00:00Z at the latest"
        );
        assert!(host2.reasons.iter().any(|reason| reason.sentence == in_use));
        assert_eq!(host2.reasons_end(), None, "{}", status.at);
    }
}

#[test]
fn the_measures_of_a_use_are_named() {
    for (story, signs) in [
        (
            "in-use-a-film-has-just-begun-on-an-idle-host",
            "at 10 % CPU usage or more, at 1 MB/s or more of network and disk traffic, while it \
             sends 30 kB/s or more and while it receives 200 kB/s or more",
        ),
        ("in-use-by-a-signal", "while streams > 0 is true or its signal cannot be read"),
    ] {
        let statuses = Said::of_story(story).statuses.take();
        let said =
            statuses.iter().flat_map(|status| &status.guests).find_map(|guest| guest.use_signs());
        assert_eq!(said, Some(format!("It counts as in use {signs}.")), "{story}");
    }
}

#[test]
fn an_idle_guest_is_only_checked_after_its_backup() {
    let blocks =
        Said::of_story("an-idle-guest-is-not-called-in-use-after-a-backup").blocks("guest_in_use");

    assert!(!blocks.is_empty());
    for block in blocks {
        assert!(block.sentence.ends_with("while spot checks whether it is in use"), "{block:?}");
    }
}

#[test]
fn the_history_names_no_end_for_a_machine_that_is_left_on() {
    let said = Said::of_story("a-nas-that-a-person-switched-on-is-left-on");

    assert_eq!(said.lines("was switched on manually; it stays on at least until").len(), 1);
    assert_eq!(said.lines("stays on until"), [""; 0]);
}

#[test]
fn a_failed_ha_migration_is_told_with_the_cause_from_the_managers_own_task() {
    let said = Said::of_story("a-failing-ha-migration-is-warned-of-once");
    assert_ne!(said.lines("migration aborted"), [""; 0]);
    assert_eq!(said.lines("ended OK"), [""; 0]);
}

#[test]
fn a_host_is_not_called_idle_while_a_backup_or_a_restart_hides_a_use() {
    let restarted = Said::of_story("a-restart-ends-no-window-of-a-host-that-became-busy");
    let backed_up = Said::of_story("a-backup-hides-a-film-on-a-host-that-sleeps-when-idle");
    assert_eq!([restarted, backed_up].map(|said| said.lines("host3 is idle").len()), [0, 0]);
}

#[test]
fn the_spare_vote_that_the_warning_about_ha_proposes_ends_it() {
    let day = Said::of_story("ha-without-a-spare-vote-is-warned-of");
    let statuses = day.statuses.borrow();
    let warning = statuses
        .iter()
        .flat_map(|status| &status.problems)
        .find(|problem| problem.code.as_str() == "ha_no_spare_vote")
        .unwrap();
    assert!(warning.remedy.contains("`quorum: { spare: 1 }`"), "{}", warning.remedy);
    assert!(day.last().problems.iter().all(|problem| problem.code != warning.code));
}

#[test]
fn the_missing_spare_vote_is_listed_at_once_and_named_by_down() {
    let name = "ha-without-a-spare-vote-is-warned-of";
    let story = std::fs::read_to_string(spot_testkit::files::path(name))
        .expect("the story exists")
        .replace("events:\n", "events:\n  - { at: 'Mon 09:10', down: host3 }\n");
    let day = Said::of(&story);

    let statuses = day.statuses.borrow();
    let listed =
        statuses.iter().find(|status| status.has_problem("ha_no_spare_vote".into())).unwrap();
    assert!(listed.at < statuses[0].at + Duration::from_mins(2), "{}", listed.at);

    let replies = day.replies.borrow().join("; ");
    assert!(replies.contains("while host3 is off, no vote is spare"), "{replies}");
}

#[test]
fn a_drain_that_the_votes_do_not_hold_up_is_not_called_blocked() {
    let day = Said::of(&format!(
        "{HOSTS}
begins: Mon 08:00
events: [{{ at: 'Mon 08:05', up: [host2, host3] }}, {{ at: 'Mon 08:20', drain: host1, yes: true }}]
ends: Mon 08:30
"
    ));

    let short = day.blocks("votes_short").pop().unwrap();
    assert!(short.sentence.starts_with("the drain is not held up"), "{}", short.sentence);
    assert!(short.remedy.starts_with("leave it on"), "{}", short.remedy);
}

#[test]
fn a_guest_that_starts_at_boot_is_not_promised_to_stay_off() {
    for (onboot, is_promised) in [(false, true), (true, false)] {
        let day = Said::of(&format!(
            "{HOSTS}
guests: [{{ vmid: 130, kind: vm, host: host2, state: stopped, onboot: {onboot}, disks: [{{ storage: nas }}] }}]
begins: Mon 08:00
events:
  - {{ at: 'Mon 08:01', up: host2 }}
  - {{ at: 'Mon 08:05', up: 130, for: 1h }}
  - {{ at: 'Mon 08:20', down: 130, yes: true }}
ends: Mon 08:25
"
        ));

        let replies = day.replies.borrow().join("; ");
        assert_eq!(replies.contains("then stays off"), is_promised, "{replies}");
        assert_eq!(replies.contains("Start at boot"), onboot, "{replies}");
    }
}

#[test]
fn the_status_says_that_a_host_stays_on_for_the_spare_vote() {
    let status = Said::of_story("ha-keeps-a-spare-vote-without-a-key").last();

    let reasons = &status.hosts[2].reasons;
    assert!(
        reasons.iter().any(|reason| reason.sentence.contains("to spare for HA")),
        "{reasons:?}"
    );
    assert!(!status.has_problem("ha_no_spare_vote".into()));
}

/// A day on which guest 130 with these keys and this rule keeps host2 on after its window.
fn day_with_staying_guest(keys: &str, rule: &str) -> Said {
    Said::of(&format!(
        "{HOSTS}
  guests: [{{ match: {{ vmid: [130] }}, {rule} }}]
  policies: [{{ name: day, hosts: [host2], run: [{{ from: '07:00', for: 1h }}] }}]
storages: [{{ name: local-lvm, kind: lvmthin }}]
guests: [{{ vmid: 130, kind: vm, host: host2, {keys} }}]
events: [{{ at: 'Mon 08:20', down: host2, yes: true }}]
begins: Mon 07:50
ends: Mon 08:25
"
    ))
}

#[test]
fn a_guest_with_keep_awake_stays_for_its_rule_and_not_for_its_disk() {
    let day = day_with_staying_guest("disks: [{ storage: local-lvm }]", "otherwise: keep-awake");
    let forecast = &day.last().forecasts[0];
    assert_eq!(forecast.why, "has `otherwise: keep-awake` in its rule");
}

#[test]
fn an_ha_guest_with_shutdown_stays_because_spot_does_not_shut_it_down() {
    let cause = "spot never shuts down a guest of the HA manager";
    for rule in ["otherwise: shutdown", "otherwise: shutdown, pinned: true"] {
        let day = day_with_staying_guest("ha: started, disks: [{ storage: nas }]", rule);
        let blocks = day.blocks("guest_stays");
        assert!(blocks[0].sentence.ends_with(cause), "{rule}: {blocks:?}");

        let statuses = day.statuses.borrow();
        let mut nights = statuses.iter().flat_map(|status| &status.night).peekable();
        assert!(nights.peek().is_some(), "{rule}");
        for night in nights {
            assert!(night.sentence.ends_with(cause), "{rule}: {}", night.sentence);
        }
    }
}

#[test]
fn nobody_is_advised_to_map_the_device_of_a_running_vm() {
    for device in ["0000:01:00.0", "mapping=igpu"] {
        let keys = format!("hostpci: ['{device}'], disks: [{{ storage: nas }}]");
        let day = day_with_staying_guest(&keys, "otherwise: migrate");
        let remedy = day.blocks("guest_stays")[0].remedy.to_string();
        assert!(remedy.starts_with("stop guest 130 or remove the device"), "{remedy}");
    }
}

#[test]
fn a_guest_that_was_shut_down_in_its_backup_is_not_called_in_use_afterwards() {
    let day = Said::of_story("the-voter-is-cycled-after-a-backup-in-which-the-game-ended");
    let statuses = day.statuses.borrow();
    let last_backup = statuses.iter().rposition(|status| {
        let mut reasons = status.hosts.iter().flat_map(|host| &host.reasons);
        reasons.any(|reason| reason.sentence.contains("schedule backups"))
    });

    let afterwards: Vec<&str> = statuses[last_backup.expect("a backup") + 1..]
        .iter()
        .flat_map(|status| &status.hosts)
        .flat_map(|host| &host.reasons)
        .map(|reason| reason.sentence.as_str())
        .filter(|sentence| sentence.contains("guest 140"))
        .collect();
    assert!(!afterwards.is_empty());
    assert!(afterwards.iter().all(|sentence| sentence.contains("was in use")), "{afterwards:?}");
}

#[test]
fn a_reset_by_the_watchdog_is_not_called_a_power_outage() {
    for story in ["is-reported", "while-spot-is-down"] {
        let day = Said::of_story(&format!("a-reset-by-the-watchdog-{story}"));
        assert_eq!(day.lines("host2 is back, probably after a reset").len(), 1, "{story}");
        assert_eq!(day.lines("the power"), [""; 0], "{story}");
    }
}

#[test]
fn a_down_that_waits_for_ha_blames_no_other_guest() {
    let day = Said::of_story("an-ha-container-whose-rule-says-shutdown");
    let statuses = day.statuses.borrow();

    let mut blocks: Vec<_> = statuses
        .iter()
        .flat_map(|status| status.commands.iter().flatten())
        .filter_map(|down| Some(down.hold.as_ref()?.as_str()))
        .collect();
    blocks.dedup();
    assert_eq!(blocks, ["guest_stays", "ha"]);
    assert!(day.blocks("guest_stays")[0].remedy.contains("`otherwise: migrate`"));
}

#[test]
fn the_notice_of_a_power_off_names_a_guest_that_will_prevent_it() {
    let text = "home: single\nexpect: []\nbegins: Mon 10:00\nends: Mon 14:00\npolicy:\n  \
        hosts: { host1: { tier: medium, mac: 'a8:a1:59:00:00:01', wake: { proven: true } } }\n  \
        guests: [{ match: { vmid: [100] }, pinned: true }, \
        { match: { any: true }, otherwise: shutdown }]\n";
    let file = PolicyFile { name: "day.yaml".into(), text: text.into() };
    let story = Story::read(&file, &no_bundles).story.expect("valid");
    let lines = block_on_local(spot_story::record(&story)).lines;

    let notice = &lines
        .iter()
        .find(|line| line.what.contains("be powered off at"))
        .expect("the end of the lease is announced")
        .what;
    assert!(notice.contains("but ct 100 is pinned"), "{notice}");
}

#[test]
fn of_two_guests_that_run_apart_the_one_that_stays_is_named() {
    let lines = Said::of_story("key-apart").lines("it is needed for guest");
    assert!(!lines.is_empty() && lines.iter().all(|line| line.contains("guest 211")), "{lines:?}");
}

#[test]
fn the_history_names_a_test_wake_as_the_cause_of_its_wake() {
    let said = Said::of(&format!(
        "{}
begins: Mon 09:00
events: [{{ at: Mon 09:11, test-wake: host2, yes: true }}]
ends: Mon 09:25",
        HOSTS.replace(", enforce: true", "")
    ));

    let lines = said.lines("host2");
    let wake = lines
        .iter()
        .skip_while(|line| !line.contains("test wake"))
        .find(|line| line.contains("wake host2") || line.contains("waking host2"));
    assert!(wake.is_some_and(|line| line.contains("a test wake is running")), "{lines:#?}");
}

#[test]
fn a_shutdown_that_comes_late_is_no_longer_shown_as_failed() {
    let said = Said::of(&format!(
        "{HOSTS}
guests: [{{ vmid: 130, kind: vm, name: games, host: host1, state: stopped, shutdown_seconds: 300 }}]
begins: Mon 09:00
events: [{{ at: Mon 09:01, up: 130 }}, {{ at: Mon 09:05, down: 130, yes: true }}]
ends: Mon 09:13"
    ));

    let stop = |status: &Status| {
        status
            .commands
            .iter()
            .flatten()
            .find(|command| command.id == "stop 130")
            .map(|command| command.sentence.clone())
    };
    let all: Vec<_> = said.statuses.borrow().iter().filter_map(stop).collect();
    assert!(all.iter().any(|sentence| sentence.contains("is still running")), "{all:#?}");
    assert_eq!(stop(&said.last()).as_deref(), Some("guest 130 is shut down"));
}

#[test]
fn a_missing_host_is_named_with_its_real_votes() {
    let said = Said::of_story("a-planned-reboot-beside-ha-guests-is-urgent");
    let blocks = said.blocks("rescue_impossible");
    assert!(blocks.iter().any(|block| block.sentence.contains("host1 has 3 votes")), "{blocks:?}");
}

#[test]
fn a_hibernation_after_a_backup_is_not_called_a_shutdown() {
    let said = Said::of_story("a-hibernated-vm-is-resumed-for-its-backup");
    assert_eq!(said.lines("resumed only for its backup").len(), 1);
    assert_eq!(said.lines("shut down"), [""; 0]);
}
