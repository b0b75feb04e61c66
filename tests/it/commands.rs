//! What a command, its preview and a new policy are judged by: the cluster as it is at that moment.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::time::Duration;

use spot_backend::{Call, Clock};
use spot_policy::text::PolicyFile;
use spot_service::{Command, CommandReply, Submission};
use spot_story::play::{CompletedTurn, Hooks, ScenarioEvent, Simulation, play};
use spot_story::{Story, block_on_local, no_bundles};

const HOME: &str = r#"
home: reference
machines: [{ name: backup, kind: pbs, state: off, mac: "a8:a1:59:00:00:07" }]
storages: [{ name: pbs, kind: pbs, content: backup, shared: true, served_by: backup }]
backups: [{ id: nightly, schedule: "02:00", storage: pbs, all: 1, lasts: 20m }]
guests: [{ vmid: 130, kind: vm, host: host2, state: stopped, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    backup: { tier: medium, mac: "a8:a1:59:00:00:07", wake: { proven: true } }
  guests: [{ match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }]
  policies: [{ name: nightly, hosts: [backup], for_backups: { storage: pbs } }]
begins: Mon 09:00
ends: Mon 09:10
expect: []
"#;

/// The replies of a run, and the paths that were read with their times.
#[derive(Default)]
struct Heard {
    replies: RefCell<Vec<CommandReply>>,
    now: Cell<Duration>,
    reads: RefCell<Vec<(Duration, String)>>,
    /// The warnings of the last turn.
    warnings: RefCell<Vec<String>>,
}

impl Hooks for Heard {
    fn after_turn(
        &self,
        _simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        let warnings = turn.report.status().warnings();
        self.warnings.replace(warnings.map(|warning| warning.sentence.clone()).collect());
        lasts
    }

    fn before_turn(&self, simulation: &Simulation, _submissions: &[Submission]) {
        self.now.set(simulation.clock.now().monotonic);
    }

    fn before_call(&self, call: &Call) {
        self.reads.borrow_mut().push((self.now.get(), call.path.clone()));
    }

    fn on_reply(
        &self,
        _simulation: &Simulation,
        _by: &str,
        _command: &Command,
        reply: &CommandReply,
    ) {
        self.replies.borrow_mut().push(reply.clone());
    }
}

/// Plays the home with these events. With `previews`, the commands are only shown.
fn played(events: &str, previews: bool) -> Rc<Heard> {
    played_with(&format!("events: [{events}]"), previews)
}

/// The same with any further lines of a story.
fn played_with(lines: &str, previews: bool) -> Rc<Heard> {
    played_story(format!("{HOME}{lines}"), previews)
}

fn played_story(text: String, previews: bool) -> Rc<Heard> {
    let file = PolicyFile { name: "home.yaml".into(), text };
    let reading = Story::read(&file, &no_bundles);
    let mut home = reading.story.unwrap_or_else(|| panic!("{:?}", reading.faults)).home();

    for (_, event) in &mut home.events {
        if let ScenarioEvent::Command { ask, .. } = event
            && previews
        {
            *ask = Command::Preview { of: Box::new(ask.clone()) };
        }
    }

    let heard = Rc::new(Heard::default());
    block_on_local(play(home, &heard));
    heard
}

#[test]
fn a_preview_knows_a_guest_that_was_started_seconds_ago() {
    let events = "{ at: 'Mon 09:05:11', start_guest: 130 }, \
        { at: 'Mon 09:05:14', drain: host2 }, { at: 'Mon 09:05:15', drain: host2 }";
    let replies = played(events, true).replies.take();
    let [CommandReply::Preview { effects: first, .. }, CommandReply::Preview { effects, .. }] =
        &replies[..]
    else {
        panic!("{replies:?}")
    };

    // The command line and the page ask again while a guest's configuration is being read.
    assert!(first[0].unknown() || first[0].interrupts(), "{first:?}");
    assert!(effects[0].interrupts(), "{effects:?}");
}

#[test]
fn down_and_its_preview_name_the_backup_that_will_fail() {
    for (length, previews, named) in [("2d", true, 2), ("2d", false, 2), ("2h", false, 0)] {
        let down = format!("{{ at: 'Mon 09:05', down: backup, for: {length} }}");
        let replies = played(&down, previews).replies.take();
        let [CommandReply::Preview { sentences, .. } | CommandReply::Accepted { sentences, .. }] =
            &replies[..]
        else {
            panic!("{replies:?}")
        };
        let mentions =
            sentences.iter().filter(|sentence| sentence.contains("backup job nightly")).count();
        assert_eq!(mentions, named, "{sentences:?}");

        // The always-on host loses both runs, although the command does not name it.
        let of_host1 = "the guests of host1 will miss 2 runs of the backup job nightly";
        assert_eq!(sentences.iter().any(|sentence| sentence.contains(of_host1)), named > 0);
    }
}

#[test]
fn down_does_not_call_a_backup_missed_that_it_waits_for() {
    for (schedule, is_missed) in [("09:20", false), ("09:50", true)] {
        let home = HOME.replace("02:00", schedule).replace("[backup]", "[backup, host2]");
        let story = format!("{home}events: [{{ at: 'Mon 09:05', down: host2, for: 2h }}]");
        let replies = format!("{:?}", played_story(story, false).replies.take());
        assert_eq!(replies.contains("backup job nightly"), is_missed, "{replies}");
    }
}

#[test]
fn the_warning_about_a_vm_that_ignores_its_shutdown_names_the_guest_agent() {
    let home = HOME.replace("state: stopped", "deaf: true").replace("Mon 09:10", "Mon 15:45");
    let story = format!("{home}events: [{{ at: 'Mon 09:05', down: host2, yes: true }}]");
    let warnings = played_story(story, false).warnings.take();
    assert!(warnings.iter().any(|warning| warning.contains("guest agent")), "{warnings:?}");
}

#[test]
fn a_command_and_a_new_policy_read_rights_and_backup_jobs_again() {
    for event in ["up: host2", "policy: { migrations: { per_host: 1 } }"] {
        let reads = played(&format!("{{ at: 'Mon 09:04', {event} }}"), false).reads.take();
        for path in ["/access/permissions", "/cluster/backup"] {
            let read = (Duration::from_mins(4), path.to_owned());
            assert!(reads.contains(&read), "{path} after {event}");
        }
    }
}

#[test]
fn a_new_backup_job_is_noticed_within_three_minutes_while_its_server_is_off() {
    let reads = played("", false).reads.take();
    let times: Vec<u64> = reads
        .iter()
        .filter(|(_, path)| path == "/cluster/backup")
        .map(|(at, _)| at.as_secs())
        .chain([600])
        .collect();
    assert!(times.len() > 3 && times.windows(2).all(|two| two[1] - two[0] <= 180), "{times:?}");
}

#[test]
fn the_host_that_a_drain_asks_to_wake_first_keeps_the_quorum() {
    let equal = "hosts: [{ name: host1, votes: 1 }]\nevents: [EVENTS]";
    let drained = |events: &str| {
        let replies = played_with(&equal.replace("EVENTS", events), false).replies.take();
        format!("{:?}", replies.last().expect("a reply"))
    };
    let drain = "{ at: 'Mon 09:08', drain: host2 }";

    let alone = drained(drain);
    assert!(alone.contains("quorum") && alone.contains("host3"), "{alone}");
    let helped = drained(&format!("{{ at: 'Mon 09:01', up: host3 }}, {drain}"));
    assert!(helped.starts_with("Accepted") && !helped.contains("quorum"), "{helped}");
}

#[test]
fn a_lease_that_begins_soon_is_booked_with_a_warning_in_an_outage() {
    let lines = "settings: { signals: { mains: battery } }\nevents: [\
        { at: 'Mon 09:00:30', up: host2, for: 20m }, \
        { at: 'Mon 09:01', policy: { policies: [{ name: ups, hosts: [host2, host3], \
            rest_when: mains = battery }] } }, \
        { at: 'Mon 09:08', up: [host2, host3], from: 'Mon 09:30', for: 1h, yes: true }]";
    let replies = format!("{:?}", played_with(lines, false).replies.take().pop());
    for said in ["Accepted", "host2 will use the battery", "host3 is woken for a booking only"] {
        assert!(replies.contains(said), "{replies}");
    }
}
