//! Finds guests that flap: started or stopped again, or moved to and fro, without a new reason.
//!
//! Every request of an API token for a guest is kept until something happens that may justify
//! another one: an event in the home, a host that comes or goes, quorum lost or regained, a failed
//! task. The same request twice without any of that breaks a safety rule. A failure that repeats
//! itself within minutes is no new reason.
//!
//! The simulated cluster cannot see commands, windows and signals. A caller that can reports them
//! (`World::has_news`); without such a caller only requests within a minute are compared.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::{HostName, Vmid};

/// Requests further apart than this have nothing to do with each other …
const COMPARED_WITHIN: Duration = Duration::from_secs(3600);
/// … or than this, if nobody reports commands and windows.
const COMPARED_WITHIN_UNINFORMED: Duration = Duration::from_secs(60);
/// The same failure within this time is no new reason.
const SAME_FAILURE: Duration = Duration::from_secs(600);
/// A migration that has failed may be tried again after this time.
const RETRY_DELAY: Duration = Duration::from_secs(30);

/// What a token requested for a guest.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum GuestAction {
    Start,
    Stop,
    Move { from: HostName, to: HostName },
}

impl fmt::Display for GuestAction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            GuestAction::Start => f.write_str("to start"),
            GuestAction::Stop => f.write_str("to stop"),
            GuestAction::Move { from, to } => write!(f, "to move from {from} to {to}"),
        }
    }
}

/// The requests since the last new reason.
#[derive(Clone, Debug, Default)]
pub(crate) struct Flapping {
    requests: BTreeMap<Vmid, Vec<(Timestamp, GuestAction)>>,
    /// Guests already reported.
    reported: BTreeSet<Vmid>,
    /// When each kind of task last failed for a guest.
    failures: BTreeMap<(String, Option<Vmid>), Timestamp>,
    /// From when each guest's failed migration may be tried again.
    retries: BTreeMap<Vmid, Timestamp>,
    /// Guests whose last shutdown or hibernation has left them running.
    unstopped: BTreeSet<Vmid>,
    /// A caller reports what the simulated cluster cannot see.
    pub informed: bool,
}

impl Flapping {
    /// Something has happened that may justify new requests.
    pub fn new_reason(&mut self) {
        // A request that has a new reason may fail anew.
        self.failures.clear();
        self.forget_requests();
    }

    fn forget_requests(&mut self) {
        self.requests.clear();
        self.reported.clear();
    }

    /// A task of this kind has failed. A failed start interrupts nobody, so it may be repeated. So
    /// may a VM's migration, after a pause.
    pub fn failed(&mut self, now: Timestamp, kind: String, guest: Option<Vmid>) {
        if kind.ends_with("start")
            && let Some(requests) = guest.and_then(|guest| self.requests.get_mut(&guest))
        {
            requests.retain(|(_, action)| *action != GuestAction::Start);
        }
        if kind == "qmigrate"
            && let Some(guest) = guest
        {
            self.may_retry(now, guest);
        }

        let last = self.failures.insert((kind, guest), now);
        if last.is_none_or(|last| last + SAME_FAILURE < now) {
            self.forget_requests();
        }
    }

    /// A migration has failed without interrupting its guest.
    pub fn may_retry(&mut self, now: Timestamp, guest: Vmid) {
        self.retries.insert(guest, now + RETRY_DELAY);
    }

    /// A task of this kind has ended, and has `worked` or not. If a guest stops whose last shutdown
    /// failed, it no longer keeps its host on. That is a new reason to stop the other guests of
    /// that host.
    pub fn ended(&mut self, kind: &str, guest: Option<Vmid>, worked: bool) {
        let stops = kind.ends_with("shutdown") || kind.ends_with("suspend");
        if !stops {
            return;
        }
        let Some(guest) = guest else { return };

        if !worked {
            self.unstopped.insert(guest);
        } else if self.unstopped.remove(&guest) {
            self.new_reason();
        }
    }

    /// Adds a request. Returns a sentence if the guest flaps, once for each guest.
    pub fn count(&mut self, now: Timestamp, guest: Vmid, action: GuestAction) -> Option<String> {
        let span = if self.informed { COMPARED_WITHIN } else { COMPARED_WITHIN_UNINFORMED };
        let requests = self.requests.entry(guest).or_default();
        requests.retain(|(at, _)| *at + span > now);

        let retried = self.retries.remove(&guest).is_some_and(|from| from <= now);
        if retried && matches!(action, GuestAction::Move { .. }) {
            requests.pop_if(|(_, last)| *last == action);
        }

        let before = requests.iter().rfind(|(_, earlier)| *earlier == action).map(|(at, _)| *at);
        requests.push((now, action.clone()));

        let before = before?.strftime("%H:%M:%S");
        let again = now.strftime("%H:%M:%S");
        self.reported.insert(guest).then(|| {
            format!("guest {guest} was asked {action} at {before} and at {again} for no new reason")
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::answer::{ApiRequest, answer};
    use crate::rights::{DEFAULT_SECRET, DEFAULT_TOKEN};
    use crate::{Event, SafetyRule, Scripted, World};

    const WORLD: &str = "
hosts: [{ name: a, votes: 3 }, { name: b }]
storages: [{ name: s, shared: true }]
guests:
  - { vmid: 100, kind: vm, host: b, disks: [{ storage: s }] }
  - { vmid: 101, kind: vm, host: b, ha: started, disks: [{ storage: s }] }
  - { vmid: 102, kind: ct, host: b, disks: [{ storage: s }] }
";

    /// A request for a guest, and its parameters.
    type Call = (&'static str, &'static [(&'static str, &'static str)]);

    const STOP: Call = ("b/qemu/100/status/shutdown", &[]);
    const START: Call = ("b/qemu/100/status/start", &[]);
    const GO: Call = ("b/qemu/100/migrate", &[("target", "a"), ("online", "1")]);
    const BACK: Call = ("a/qemu/100/migrate", &[("target", "b"), ("online", "1")]);
    const RESTART_ELSEWHERE: Call = ("b/lxc/102/migrate", &[("target", "a"), ("restart", "1")]);
    const STOP_MANAGED: Call = ("b/qemu/101/status/shutdown", &[]);
    const START_MANAGED: Call = ("b/qemu/101/status/start", &[]);
    const HIBERNATE: Call = ("b/qemu/100/status/suspend", &[("todisk", "1")]);
    /// Not a request: something happens in the home.
    const EVENT: Call = ("", &[]);

    /// Sends the requests 90 s apart, and returns whether a guest flapped after each.
    fn flaps(world: &mut World, calls: &[Call]) -> Vec<bool> {
        let mut found = Vec::new();
        for (path, form) in calls {
            if path.is_empty() {
                world.add_script(vec![Scripted::after(Duration::ZERO, Event::Noout(true))]);
            } else {
                let request = ApiRequest {
                    method: "POST".into(),
                    path: format!("/nodes/{path}"),
                    query: vec![],
                    form: form
                        .iter()
                        .map(|(name, value)| ((*name).into(), (*value).into()))
                        .collect(),
                    authorization: Some(format!("PVEAPIToken={DEFAULT_TOKEN}={DEFAULT_SECRET}")),
                };
                let response = answer(world, &"a".into(), &request);
                assert_eq!(response.status, 200, "{path}: {response:?}");
            }

            world.advance_to(world.now() + Duration::from_secs(90));
            found.push(world.tally().broken.contains_key(&SafetyRule::Flapping));
        }
        found
    }

    #[test]
    fn the_same_request_again_needs_a_new_reason() {
        for (calls, expected) in [
            (&[STOP, START, STOP, START][..], &[false, false, true, true][..]),
            (&[STOP, STOP], &[false, true]),
            (&[GO, BACK, GO], &[false, false, true]),
            (&[STOP_MANAGED, START_MANAGED, STOP_MANAGED], &[false, false, true]),
            (&[STOP, START, EVENT, STOP, START], &[false; 5]),
        ] {
            let mut world = World::read(WORLD).unwrap();
            world.has_news();

            assert_eq!(flaps(&mut world, calls), expected, "{calls:?}");
            let reported = &world.tally().promises_broken;
            assert!(reported.len() < 2, "each guest is reported once: {reported:?}");
        }

        let mut world = World::read(WORLD).unwrap();
        assert_eq!(flaps(&mut world, &[STOP, START, STOP]), [false; 3], "commands are not seen");
    }

    /// A failure explains one more try, not one after the other.
    #[test]
    fn a_failure_that_repeats_itself_is_no_new_reason() {
        let mut world = World::read(WORLD).unwrap();
        world.has_news();

        for expected in [false, false, true] {
            world.apply_event(&Event::HibernationFails(Vmid(100)));
            assert_eq!(flaps(&mut world, &[HIBERNATE]), [expected]);
        }
    }

    #[test]
    fn a_migration_that_died_before_it_stopped_its_container_may_be_repeated() {
        let mut world = World::read(WORLD).unwrap();
        world.has_news();

        for _ in 0..3 {
            world.apply_event(&Event::TaskVanishes { kind: "vzmigrate".into(), guest: None });
            assert_eq!(flaps(&mut world, &[RESTART_ELSEWHERE]), [false]);
        }
    }

    #[test]
    fn a_guest_that_stops_at_last_is_a_reason_to_stop_the_others_again() {
        let mut world = World::read(WORLD).unwrap();
        world.has_news();
        world.apply_event(&Event::TaskIdle { kind: "qmsuspend".into(), guest: None });

        let calls = [HIBERNATE, STOP_MANAGED, START_MANAGED, HIBERNATE, STOP_MANAGED];
        assert_eq!(flaps(&mut world, &calls), [false; 5]);
    }

    #[test]
    fn after_a_new_reason_the_same_failure_explains_one_more_try() {
        let mut world = World::read(WORLD).unwrap();
        world.has_news();

        for _ in 0..2 {
            world.apply_event(&Event::HibernationFails(Vmid(100)));
            assert_eq!(flaps(&mut world, &[EVENT, HIBERNATE]), [false; 2]);
        }
        assert_eq!(flaps(&mut world, &[STOP]), [false]);
    }
}
