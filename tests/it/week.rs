//! The week says where the hours of played homes went, and what is planned.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use jiff::Timestamp;
use spot_planner::ledger::upkeep::HostHealth;
use spot_planner::ledger::{Entry, OnKind};
use spot_planner::status::week::{HostWeek, OnTimes, Week, WeekPeriod, kind_name};
use spot_planner::status::{Agenda, Published};
use spot_policy::text::{PolicyFile, render};
use spot_story::play::{self, CompletedTurn, Hooks, Simulation};
use spot_story::{STRIDE, Story, block_on_local, no_bundles};

#[derive(Default)]
struct Reader {
    times: RefCell<OnTimes>,
    last: RefCell<Option<Published>>,
}

impl Hooks for Reader {
    fn turn_interval(&self) -> Option<Duration> {
        Some(STRIDE)
    }

    fn after_turn(
        &self,
        _simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        for stored in &turn.report.entries {
            self.times.borrow_mut().take(stored.at, &stored.entry);
        }
        *self.last.borrow_mut() = Some(Published::clone(&turn.report.published));
        lasts
    }
}

/// The week at the end of a story.
fn week_after(story: &str) -> Week {
    let (published, times) = play(story);
    Week::of(&published, &times, None)
}

fn play(story: &str) -> (Published, OnTimes) {
    let file = PolicyFile { name: "week.yaml".into(), text: story.into() };
    let reading = Story::read(&file, &no_bundles);
    let story = reading.story.unwrap_or_else(|| panic!("{}", render(&reading.faults, &[file])));

    // The hosts have been read before, so the plan need not allow for upkeep in every night.
    let mut home = story.home();
    let health = HostHealth { zone: Some("UTC".into()), ..HostHealth::default() };
    let read = |host: &str| Entry::HealthSeen { host: host.into(), health: health.clone() };
    home.initial_entries.extend(["host2", "host3"].map(read));

    let reader = Rc::new(Reader::default());
    drop(block_on_local(play::play(home, &reader)));
    (reader.last.take().expect("a turn"), reader.times.take())
}

fn host<'w>(week: &'w Week, name: &str) -> &'w HostWeek {
    week.hosts.iter().find(|row| row.host.as_str() == name).expect("the home has this host")
}

fn minutes(host: &HostWeek, kind: OnKind) -> u64 {
    host.causes.iter().filter(|total| total.kind == kind).map(|total| total.seconds).sum::<u64>()
        / 60
}

fn kind_at(periods: &[WeekPeriod], at: &str) -> Option<OnKind> {
    let at: Timestamp = at.parse().expect("an instant");
    periods
        .iter()
        .find(|period| (period.from..period.until).contains(&at))
        .map(|period| period.kind)
}

const TURNS: &str = r#"
home: stock
policy:
  timezone: UTC
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 10m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, watts: { off: 1, idle: 100, busy: 200 } }
  guests:
    - { match: { tag: build }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: render, hosts: [host3], run: [{ from: "0 9 * * *", for: 4h }] }
begins: Mon 08:00
ends: Mon 15:00
expect:
  - { at: "Mon 11:00", on: [host3], off: [host2] }
"#;

#[test]
fn hours_are_attributed_to_the_window_and_to_the_vote_in_the_past_and_in_the_plan() {
    let week = week_after(TURNS);
    let host2 = host(&week, "host2");
    let host3 = host(&week, "host3");

    assert!(minutes(host3, OnKind::Schedule).abs_diff(240) <= 2, "{:#?}", host3.causes);
    assert_eq!(host3.causes[0].energy().as_deref(), Some("0.4 kWh"));
    assert_eq!(host2.causes[0].energy(), None, "its policy has no watts");

    for (periods, day) in [(&host2.past, "05"), (&host2.planned, "06"), (&host2.planned, "11")] {
        assert_eq!(kind_at(periods, &format!("2026-01-{day}T11:00:00Z")), None, "on the {day}");
        assert_eq!(kind_at(periods, &format!("2026-01-{day}T14:00:00Z")), Some(OnKind::Vote));
    }
    assert_eq!(kind_at(&host3.planned, "2026-01-06T11:00:00Z"), Some(OnKind::Schedule));
    assert_eq!(kind_at(&host3.planned, "2026-01-06T14:00:00Z"), None);
}

#[test]
fn time_in_which_the_service_was_down_is_not_counted() {
    let down =
        TURNS.replace("ends:", "events:\n  - { at: \"Mon 10:00\", service_down: 1h }\nends:");
    let week = week_after(&down);
    let host3 = host(&week, "host3");
    assert!(minutes(host3, OnKind::Schedule).abs_diff(180) <= 5, "{:#?}", host3.causes);
}

#[test]
fn a_guest_that_cannot_move_is_the_change_that_would_save_most() {
    let week = week_after(
        r#"
home: reference
guests:
  - { vmid: 103, kind: vm, name: build, host: host2, tags: [build] }
policy:
  timezone: UTC
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 10m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: build }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * *", for: 4h }] }
begins: Mon 07:30
ends: Mon 15:00
expect:
  - { at: "Mon 14:00", on: [host2] }
"#,
    );

    let change = week.saves_most.as_ref().expect("a change");
    assert!(change.sentence.starts_with("host2 was on for 3."), "{}", change.sentence);
    assert!(change.sentence.contains("103") && !change.remedy.is_empty(), "{change:?}");
}

/// When a host is planned to be on until Wednesday. Open periods are in brackets.
fn planned(week: &Week, name: &str) -> Vec<String> {
    let end: Timestamp = "2026-01-07T00:00:00Z".parse().expect("an instant");
    let describe = |periods: &[WeekPeriod]| {
        let [from, until] = [periods[0].from, periods[periods.len() - 1].until.min(end)]
            .map(|at| at.strftime("%a %H:%M").to_string());
        if periods[0].open { format!("({from} to {until})") } else { format!("{from} to {until}") }
    };

    host(week, name)
        .planned
        .chunk_by(|period, next| (period.until, period.open) == (next.from, next.open))
        .filter(|periods| periods[0].from < end)
        .map(describe)
        .collect()
}

#[test]
fn a_voter_with_a_guest_that_cannot_leave_is_planned_to_stay_on_and_the_other_host_to_sleep() {
    let week = week_after(
        r#"
home: stock
guests:
  - { vmid: 103, state: stopped }
  - { vmid: 130, kind: vm, name: lab, host: host2, disks: [{ storage: local-lvm }] }
policy:
  timezone: UTC
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: 40 }
    host3: { tier: medium, mac: "a8:a1:59:00:00:03", wake: { proven: true }, watts: 40 }
  policies:
    - { name: evening, hosts: [host3], run: [{ from: "17:00", to: "23:30" }] }
begins: Mon 08:00
ends: Mon 08:05
expect: []
"#,
    );

    assert_eq!(planned(&week, "host2"), ["Mon 08:05 to Wed 00:00"]);
    assert_eq!(planned(&week, "host3"), ["Mon 17:00 to Mon 23:30", "Tue 17:00 to Tue 23:30"]);
}

const MORNINGS: &str = r#"
home: reference
settings: { signals: { sun: 0 } }
policy:
  timezone: UTC
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3:
      tier: high
      mac: "a8:a1:59:00:00:03"
      wake: { proven: true }
      quiet: [{ from: "Mon 22:00", for: 12h }]
  policies:
    - { name: morning, hosts: [host3], run: [{ from: "09:00", to: "12:00" }] }
    - { name: noon, hosts: [host3], run: [{ from: "12:20", to: "13:00" }] }
    - { name: solar, hosts: [host3], when: "sun > 0", run: [{ from: "Tue 15:00", for: 2h }] }
begins: Mon 08:00
events: []
ends: Mon 08:05
expect: []
"#;

#[test]
fn the_plan_has_the_shortest_sleep_and_the_quiet_hours_and_leaves_a_signal_open() {
    assert_eq!(
        planned(&week_after(MORNINGS), "host3"),
        ["Mon 09:00 to Mon 13:00", "Tue 10:00 to Tue 13:00", "(Tue 15:00 to Tue 17:00)"]
    );
}

#[test]
fn no_window_and_no_wake_is_announced_for_a_host_that_is_kept_off() {
    for (command, paused) in
        [("down: host3, for: 12h", 2), ("drain: host3", 4), ("freeze: host3", 4)]
    {
        let events = format!("events: [{{ at: Mon 08:02, {command}, yes: true }}]");
        let (published, _) = play(&MORNINGS.replace("events: []", &events));

        let policy = published.policy.as_deref().expect("a policy");
        let agenda = Agenda::of(policy, &[], None, published.status.at, 2).with_hours(&published);
        let marks: Vec<_> = agenda.windows.iter().map(|window| window.paused).collect();
        assert_eq!(marks, [0, 1, 2, 3].map(|nth| nth < paused), "{command}");
        let last_paused = agenda.windows[paused - 1].opens;
        assert!(
            agenda.hours[0].periods.iter().all(|period| last_paused < period.from),
            "{command}"
        );
        assert!(published.status.hosts.iter().all(|host| host.ahead.is_none()), "{command}");
    }
}

#[test]
fn the_hours_of_a_host_that_does_not_wake_are_open() {
    let events = "events: [{ at: Mon 08:01, cut: host3 }, { at: Mon 08:02, up: host3 }]";
    let week = week_after(&MORNINGS.replace("events: []", events).replace("08:05", "08:30"));
    let planned = &host(&week, "host3").planned;
    assert!(!planned.is_empty() && planned.iter().all(|period| period.open), "{planned:#?}");
}

#[test]
fn the_whole_window_is_open_until_its_cheapest_hours_are_known() {
    let week = week_after(
        r#"
home: reference
settings: { signals: { price: { "Mon 08:00": 0.20, "Mon 12:00": 0.10 } } }
policy:
  timezone: UTC
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: cheap, hosts: [host3], run: [{ from: "10:00", to: "16:00", for: 2h }], cheapest: price }
begins: Mon 08:00
ends: Mon 08:05
expect: []
"#,
    );

    assert_eq!(planned(&week, "host3"), ["Mon 12:00 to Mon 14:00", "(Tue 10:00 to Tue 16:00)"]);
}

#[test]
fn a_startup_delay_is_planned_before_backups_and_windows_while_the_host_is_still_on() {
    let week = week_after(
        r#"
home: reference
guests:
  - { vmid: 201, kind: vm, host: host2, onboot: true, startup: { order: 1, up: 1200 }, disks: [{ storage: nas }] }
backups: [{ id: nightly, schedule: "02:00", storage: nas, vmid: "201", lasts: 10m }]
policy:
  timezone: UTC
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }
    - { name: backups, hosts: [host2], for_backups: { storage: nas } }
begins: Mon 17:50
ends: Mon 17:55
expect: []
"#,
    );

    let periods = &host(&week, "host2").planned;
    assert_eq!(kind_at(periods, "2026-01-06T01:40:00Z"), Some(OnKind::Switching));
    assert_eq!(kind_at(periods, "2026-01-06T07:40:00Z"), Some(OnKind::Switching));
    assert_eq!(kind_at(periods, "2026-01-06T07:30:00Z"), None);
}

#[test]
fn no_host_is_planned_to_replace_a_voter_that_was_sent_off_and_cannot_go() {
    let week = week_after(
        r#"
home: stock
hosts: [{ name: host2, state: off }, { name: host3, state: on }]
guests:
  - { vmid: 103, state: stopped }
  - { vmid: 130, kind: ct, name: lab, host: host3, disks: [{ storage: local-lvm }] }
policy:
  timezone: UTC
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 10m }
  policies:
    - { name: day, hosts: [host3], run: [{ from: "07:00", for: 12h }] }
begins: Mon 08:00
events: [{ at: Mon 08:02, down: host3, from: Mon 08:20, for: 20h, yes: true }]
ends: Mon 08:30
expect: []
"#,
    );

    assert_eq!(planned(&week, "host2"), [""; 0]);
    assert_eq!(host(&week, "host3").planned[0].kind, OnKind::Guests, "its window is paused");
}

#[test]
fn a_stand_in_gets_no_notice_just_after_its_window() {
    let week = week_after(
        r#"
home: stock
guests: [{ vmid: 103, state: stopped }]
policy:
  timezone: UTC
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 10m }
    host3: { tier: medium, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: morning, hosts: [host3], run: [{ from: "09:00", to: "13:00" }] }
    - { name: afternoon, hosts: [host2], run: [{ from: "13:20", to: "18:00" }] }
begins: Mon 08:00
ends: Mon 08:05
expect: []
"#,
    );

    assert_eq!(planned(&week, "host3"), ["Mon 09:00 to Mon 13:19", "Tue 09:00 to Tue 13:19"]);
}

#[test]
fn an_untested_host_that_is_off_is_planned_to_sleep_again_after_its_first_wake() {
    let week = week_after(&MORNINGS.replace("      wake: { proven: true }\n", ""));
    assert_eq!(planned(&week, "host3")[0], "Mon 09:00 to Mon 13:00");
}

#[test]
fn a_storage_server_is_planned_to_wake_for_its_user_after_a_down_without_an_end() {
    let story = r#"
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: filer, state: off, mac: "a8:a1:59:00:00:08" }]
storages: [{ name: tank, kind: nfs, shared: true, served_by: filer, hosts: [host3] }]
policy:
  timezone: UTC
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    filer: { tier: medium, mac: "a8:a1:59:00:00:08", serves: [{ storage: tank, busy_when: guests }] }
  policies:
    - { name: morning, hosts: [host3], run: [{ from: "09:00", to: "12:00" }] }
begins: Mon 08:00
events: [{ at: Mon 08:02, down: filer, yes: true }]
ends: Mon 08:05
expect: []
"#;

    assert_eq!(planned(&week_after(story), "filer")[0], "Mon 09:00 to Mon 12:00");

    let timed = story.replace("down: filer", "down: filer, for: 12h");
    assert_eq!(planned(&week_after(&timed), "filer"), ["Tue 09:00 to Tue 12:00"]);
}

#[test]
fn the_hours_for_ceph_are_not_blamed_on_guests() {
    let story = "tests/stories/ha-and-ceph/ceph-wakes-a-host-after-a-disk-has-failed.yaml";
    let week = week_after(&std::fs::read_to_string(spot_testkit::root().join(story)).expect(story));

    let mut causes = week.hosts.iter().flat_map(|host| &host.causes);
    let rescue = causes.find(|total| total.code == "ceph_rescue").expect("a host was woken");
    assert_eq!(rescue.kind, OnKind::Guests, "the JSON keeps its value");
    assert_eq!(kind_name(rescue.kind), "for guests or storage");
}
