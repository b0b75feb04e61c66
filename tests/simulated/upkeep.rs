//! A host that is used for two hours a week gets every monthly scrub, and its certificate never
//! expires. Prints one line of JSON with the hours that this costs.
//!
//! `SPOT_UPKEEP_DAYS` is the number of days: a week by default, and a year in a full run.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::rc::Rc;
use std::time::Duration;

use jiff::ToSpan;
use jiff::civil::{Weekday, date};
use serde_json::json;
use spot_model::HostName;
use spot_policy::text::PolicyFile;
use spot_service::{Command, CommandReply};
use spot_story::play::{CompletedTurn, Hooks, Scenario, ScenarioEvent, Simulation, play};
use spot_story::{Story, block_on_local, no_bundles};
use spot_testkit::sample;

/// It begins on 5 January 2026, and a scrub takes two hours.
const HOME: &str = r#"
home: reference
hosts:
  - { name: host2, state: off }
  - name: host3
    pools: [{ name: tank, scrubbed_days_ago: 22 }]
    certificate: { acme: true, ends_in_days: 33 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, upkeep: true }
  policies: [{ name: weekly, hosts: [host3], run: [{ from: "0 18 * * Mon", for: 2h }] }]
begins: Mon 17:00
ends: Mon 18:30
expect: [{ at: "Mon 18:10", on: [host3] }]
"#;

fn host3() -> HostName {
    "host3".into()
}

fn scenario(text: String) -> Scenario {
    let read = Story::read(&PolicyFile { name: "upkeep.yaml".into(), text }, &no_bundles);
    read.story.unwrap_or_else(|| panic!("{:?}", read.faults)).home()
}

#[derive(Default)]
struct Owner {
    /// The next windows that `spot why` has named.
    announced: RefCell<BTreeSet<String>>,
    is_on: Cell<bool>,
    replies: RefCell<Vec<String>>,
}

impl Hooks for Owner {
    fn turn_interval(&self) -> Option<Duration> {
        // While host3 is on, the service must notice the end of a chore as soon as in real use.
        Some(if self.is_on.get() { Duration::from_mins(5) } else { Duration::from_hours(6) })
    }

    fn on_reply(
        &self,
        _simulation: &Simulation,
        _by: &str,
        _command: &Command,
        reply: &CommandReply,
    ) {
        self.replies.borrow_mut().push(format!("{reply:?}"));
    }

    fn after_turn(
        &self,
        simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        let world = simulation.world();
        let ends = world.host(&host3()).unwrap().upkeep.certificate_ends();
        assert!(ends > Some(world.now()), "the certificate has expired");
        let problems = &turn.report.status().problems;
        assert!(!problems.iter().any(|problem| problem.needs_attention()), "{problems:?}");

        self.is_on.set(turn.store.ledger().host(&host3()).member);
        let next = turn.report.published.why(&host3()).and_then(|why| why.next_window);
        self.announced
            .borrow_mut()
            .extend(next.map(|next| format!("{} {}", next.opens, next.policy)));
        lasts
    }
}

#[test]
fn a_host_that_is_seldom_used_gets_its_scrubs_and_certificates() {
    let days = sample::size("SPOT_UPKEEP_DAYS", 7, 364);
    let home = Scenario { lasts: Duration::from_hours(24 * days), ..scenario(HOME.into()) };
    let owner = Rc::new(Owner::default());

    let simulation = block_on_local(play(home, &owner));

    let world = simulation.world();
    let tally = world.tally();
    let upkeep = &world.host(&host3()).unwrap().upkeep;
    let scrubs = u64::from(upkeep.scrubs);
    let renewals = u64::from(upkeep.renewals);
    let weeks = days.div_ceil(7);
    let minutes = tally.awake[&host3()].as_secs() / 60 - weeks * 120;
    let figures = json!({
        "days": days, "scrubs": scrubs, "renewals": renewals,
        "hours_in_windows": weeks * 2, "further_hours": minutes as f64 / 60.0,
    });
    println!("{figures}");

    let second_sundays = date(2026, 1, 6)
        .series(1.day())
        .take(days as usize)
        .filter(|day| day.weekday() == Weekday::Sunday && (8..=14).contains(&day.day()))
        .count();
    assert_eq!(scrubs, second_sundays as u64);
    assert_eq!(u64::from(tally.wakes), weeks + scrubs + renewals, "no wake is in vain");
    assert!(minutes <= weeks * 10 + scrubs * 150 + renewals * 330, "{figures}");
    assert_eq!(tally.promises_broken, Vec::<String>::new());
    assert!(owner.announced.borrow().contains("2026-01-10T23:14:00Z ZFS scrub"));
}

#[test]
fn the_preview_of_spot_down_names_the_resilver_that_it_interrupts() {
    let events = "events:
  - { at: Mon 18:10, zpool: { host: host3, does: resilver } }
  - { at: Mon 18:19, down: host3 }
  - { at: Mon 18:20, down: host3, yes: true }";
    let owner = Rc::new(Owner::default());
    let mut home = scenario(format!("{HOME}{events}"));
    let first_command = home.events.iter_mut().find_map(|(_, event)| match event {
        ScenarioEvent::Command { ask, .. } => Some(ask),
        _ => None,
    });
    let down = first_command.unwrap();
    *down = Command::Preview { of: Box::new(down.clone()) };

    let simulation = block_on_local(play(home, &owner));

    let replies = owner.replies.take();
    assert!(replies[0].contains("interrupts the resilver of the ZFS pool tank"), "{replies:?}");
    assert_eq!(simulation.world().tally().power_offs, 1);
}
