//! `/ok/HOST` and `/ok/GUEST` agree with the simulated cluster, as the table in `docs/monitoring.md`
//! says.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::BlockCode;
use spot_model::{HostName, Vmid};
use spot_planner::ledger::Wants;
use spot_planner::status::{GuestView, HostView, Published, StateCode};
use spot_service::problems::{MonitorAnswer, monitor_answer};
use spot_sim::guests::GuestRunState;
use spot_sim::power::ApiState;
use spot_sim::{Event, Phase, World};

use super::Turn;
use super::starts::GuestStarts;

const AGREES_WITHIN: Duration = Duration::from_mins(2);
/// The API of a host that is on is asked this often.
const API_ASKED_EVERY: Duration = Duration::from_mins(10);
/// A host that is still on this long after its power-off was requested has failed to power off.
const POWERS_OFF_WITHIN: Duration = Duration::from_mins(15);
/// A VM that does not run this long after its resume has lost its saved state.
const RESUMES_WITHIN: Duration = Duration::from_mins(2);
/// A play skips quiet turns, but `spot` needs some to ask a question and to read the answer.
const TURNS_TO_NOTICE: u32 = 3;

/// How a host really is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Health {
    Fine,
    Lost,
    FailsToWake,
    FailsToPowerOff,
    ApiDead,
    /// The table allows either answer, for example while a lost host boots.
    Undecided,
}

#[derive(Default)]
struct HostHistory {
    was_up: bool,
    is_lost: bool,
    woken_since: Option<Timestamp>,
    sent_off_since: Option<Timestamp>,
    api_dead_since: Option<Timestamp>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Route {
    Host(HostName),
    Guest(Vmid),
}

struct Disagreement {
    since: Timestamp,
    turns: u32,
    is_reported: bool,
}

#[derive(Default)]
pub(super) struct Monitors {
    hosts: BTreeMap<HostName, HostHistory>,
    starts: GuestStarts,
    disagreements: BTreeMap<Route, Disagreement>,
}

impl Monitors {
    pub fn note_event(&mut self, event: &Event) {
        self.starts.note_event(event);
        if let Event::Crash(host) | Event::Cut(host) = event {
            let history = self.hosts.entry(host.clone()).or_default();
            // A host that has accepted its power-off ends up off either way.
            let is_off_anyway = matches!(event, Event::Cut(_)) && history.sent_off_since.is_some();
            history.is_lost |= history.was_up && !is_off_anyway;
            // A power cut ends a boot or a shutdown, so its time begins anew with the next request.
            if matches!(event, Event::Cut(_)) {
                history.woken_since = None;
                history.sent_off_since = None;
                // No turn may follow before the next cut, if the service has lost power too.
                history.was_up = false;
            }
        }
    }

    pub fn check(&mut self, turn: &Turn<'_>) -> Vec<String> {
        let Turn { published, world, .. } = *turn;
        let status = &published.status;
        let now = world.now();
        self.starts.follow(turn);

        let mut wrong = Vec::new();
        for host in &status.hosts {
            let history = self.hosts.entry(host.name.clone()).or_default();
            history.follow(host, turn);
            // Without a view of the cluster or a policy, the state of every host is unknown.
            if status.quorate.is_none() || published.policy.is_none() {
                history.api_dead_since = None;
                continue;
            }

            let health = history.health(host, published, world);
            wrong.extend(
                of_host(host, health, published).map(|what| (Route::Host(host.name.clone()), what)),
            );

            let guests = status.guests.iter().chain(&published.stopped);
            for guest in guests.filter(|guest| guest.host == host.name) {
                let cannot_start = self.starts.is_overdue(guest, turn);
                let what = of_guest(guest, health, cannot_start, turn);
                wrong.extend(what.map(|what| (Route::Guest(guest.vmid), what)));
            }
        }

        self.disagreements.retain(|route, _| wrong.iter().any(|(other, _)| other == route));
        wrong
            .into_iter()
            .filter_map(|(route, what)| {
                let new = Disagreement { since: now, turns: 0, is_reported: false };
                let known = self.disagreements.entry(route).or_insert(new);
                known.turns += 1;
                let lasts = known.since + AGREES_WITHIN < now && known.turns >= TURNS_TO_NOTICE;
                (lasts && !std::mem::replace(&mut known.is_reported, true)).then_some(what)
            })
            .collect()
    }
}

impl HostHistory {
    fn follow(&mut self, view: &HostView, turn: &Turn<'_>) {
        let world = turn.world;
        let name = &view.name;
        let now = world.now();
        let is_on = world.phase(name).is_some_and(Phase::in_cluster);
        let is_woken = turn.wakes(name);
        let is_sent_off = turn.powers_off(name);

        self.was_up = world.phase(name) == Some(Phase::Up);
        self.is_lost &= !is_on;
        self.woken_since = if !is_on && view.desired == Some(Wants::On) {
            self.woken_since.or(is_woken.then_some(now))
        } else {
            None
        };
        self.sent_off_since = if is_on && view.desired == Some(Wants::Off) {
            self.sent_off_since.or(is_sent_off.then_some(now))
        } else {
            None
        };

        let is_api_dead =
            self.was_up && world.host(name).is_some() && world.api_state(name) != ApiState::Answers;
        self.api_dead_since = is_api_dead.then(|| self.api_dead_since.unwrap_or(now));
    }

    fn health(&self, view: &HostView, published: &Published, world: &World) -> Health {
        let name = &view.name;
        let after = |limit: Duration, since: Timestamp, health| {
            if since + limit < world.now() { health } else { Health::Undecided }
        };
        let settings = published.policy.as_ref().and_then(|policy| policy.host(name));
        let is_down = matches!(world.phase(name), Some(Phase::Off | Phase::Dead));
        // No other host sees how a standalone host has left. Its shutdown may count as a loss, and
        // its loss on battery counts as a shutdown.
        let is_on_battery = view.holds.iter().any(|block| block.code == BlockCode::OffOnBattery);
        let is_unclear_alone = world.is_standalone()
            && (is_on_battery || (!self.is_lost && view.state == StateCode::Lost));
        // A machine does not tell how it went off either, and `spot` must say so.
        let admits_crash = world.host(name).is_none()
            && view.reasons.iter().any(|reason| reason.sentence.contains("crashed"));

        if is_down && (is_unclear_alone || admits_crash) {
            Health::Undecided
        } else if self.is_lost {
            if is_down { Health::Lost } else { Health::Undecided }
        } else if let Some((since, settings)) = self.woken_since.zip(settings) {
            let ways = u32::try_from(settings.wake.by.len().max(1)).expect("a few ways");
            after(settings.boot_within * ways, since, Health::FailsToWake)
        } else if let Some(since) = self.sent_off_since {
            after(POWERS_OFF_WITHIN, since, Health::FailsToPowerOff)
        } else if let Some(since) = self.api_dead_since {
            after(API_ASKED_EVERY, since, Health::ApiDead)
        } else {
            let serves = self.was_up && (world.host(name).is_none() || world.quorate(name));
            let sleeps = world.phase(name) == Some(Phase::Off) && view.desired == Some(Wants::Off);
            // A wake has succeeded only once the host is ready, and without quorum PVE does not show
            // how a host has left.
            let is_known =
                view.state != StateCode::Starting && published.status.quorate == Some(true);
            if (serves || sleeps) && is_known { Health::Fine } else { Health::Undecided }
        }
    }
}

/// How `/ok/HOST` is wrong, if it is.
fn of_host(host: &HostView, health: Health, published: &Published) -> Option<String> {
    use BlockCode::{ConfigRose, GuestLeftPaused, HookFailed, NotReady, PlugOff, RightMissing};
    let name = &host.name;
    // The host's power and its API do not show these faults.
    let has_other_fault = published.status.problems.iter().any(|problem| {
        problem.host.as_ref() == Some(name)
            && matches!(
                problem.code,
                ConfigRose | GuestLeftPaused | HookFailed | NotReady | RightMissing | PlugOff
            )
    });

    match (health, monitor_answer(name.as_str(), published, None)) {
        (Health::Fine, MonitorAnswer::Faults(faults)) if !has_other_fault => {
            Some(format!("/ok/{name} is 503, but the host is fine: {faults:?}"))
        }
        (Health::Fine | Health::Undecided, _) | (_, MonitorAnswer::Faults(_)) => None,
        _ => Some(format!("/ok/{name} is 200 ({}), but: {health:?}", host.state.word())),
    }
}

/// How `/ok/GUEST` is wrong, if it is.
fn of_guest(
    guest: &GuestView,
    host: Health,
    cannot_start: bool,
    turn: &Turn<'_>,
) -> Option<String> {
    let vmid = guest.vmid;
    let real = turn.world.guest(vmid)?;
    let run = real.run;
    let has_failed_to_resume = run == GuestRunState::Prelaunch
        && real.lock.is_none()
        && real.since + RESUMES_WITHIN < turn.world.now();
    let host_has_failed = matches!(host, Health::Lost | Health::FailsToWake);

    let what = match (monitor_answer(&vmid.to_string(), turn.published, None), run) {
        (MonitorAnswer::Faults(faults), GuestRunState::Running) if host == Health::Fine => {
            format!("is 503, but the guest runs: {faults:?}")
        }
        (MonitorAnswer::Faults(_), _) => return None,
        (MonitorAnswer::NoSuchName, _) => "is 404".into(),
        (MonitorAnswer::GuestIsOffOnPurpose(_), GuestRunState::Running) => {
            "says off, but the guest runs".into()
        }
        (MonitorAnswer::GuestRuns(_), GuestRunState::Stopped | GuestRunState::Prelaunch) => {
            "says that a stopped guest runs".into()
        }
        _ if host_has_failed && guest.left_off.is_none() => {
            format!("says off on purpose, but its host: {host:?}")
        }
        _ if has_failed_to_resume => "is 200, but the guest has failed to resume".into(),
        // A start that a backup has refused follows that backup.
        _ if cannot_start && host == Health::Fine && real.lock.is_none() => {
            "is 200, but the guest cannot start".into()
        }
        _ => return None,
    };
    Some(format!("/ok/{vmid} {what}"))
}
