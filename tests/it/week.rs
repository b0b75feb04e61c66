//! The week says where the hours of played homes went, and what is planned.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use jiff::Timestamp;
use spot_planner::ledger::OnKind;
use spot_planner::status::Published;
use spot_planner::status::week::{HostWeek, OnTimes, Week, WeekPeriod};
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

    fn turned(&self, _stage: &Simulation, turn: &CompletedTurn<'_>, lasts: Duration) -> Duration {
        for kept in &turn.report.entries {
            self.times.borrow_mut().take(kept.at, &kept.entry);
        }
        *self.last.borrow_mut() = Some(Published::clone(&turn.report.published));
        lasts
    }
}

/// The week at the end of a story.
fn week_after(story: &str) -> Week {
    let file = PolicyFile { name: "week.yaml".into(), text: story.into() };
    let reading = Story::read(&file, &no_bundles);
    let story = reading.story.unwrap_or_else(|| panic!("{}", render(&reading.faults, &[file])));
    let reader = Rc::new(Reader::default());
    drop(block_on_local(play::play(story.home(), &reader)));
    Week::of(&reader.last.take().expect("a turn"), &reader.times.take(), None)
}

fn host<'w>(week: &'w Week, name: &str) -> &'w HostWeek {
    week.hosts.iter().find(|one| one.host.as_str() == name).expect("the home has this host")
}

fn minutes(host: &HostWeek, kind: OnKind) -> u64 {
    host.causes.iter().filter(|total| total.kind == kind).map(|total| total.seconds).sum::<u64>()
        / 60
}

fn kind_at(periods: &[WeekPeriod], at: &str) -> Option<OnKind> {
    let at: Timestamp = at.parse().expect("an instant");
    periods.iter().find(|period| (period.from..period.until).contains(&at)).map(|it| it.kind)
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
    let (host2, host3) = (host(&week, "host2"), host(&week, "host3"));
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
