//! What needs a person, derived from the status: the states that feed the list of problems, and the
//! events that are only sent. Each alert has a key, so that it is sent only once.
//!
//! A blocked action becomes an alert only if waiting does not solve it. Blocks that end by
//! themselves or are intended (quiet hours, `min_on`, a frozen host) are never sent; other blocks
//! are sent after a day. What the owner asked for is a remark at most, so that an ordinary week
//! sends no warning.

mod power_off;

use std::time::Duration;

use jiff::Timestamp;
pub use power_off::announced_power_off;
pub(crate) use power_off::announces_present_wait;
use power_off::{power_off_alert, use_limit_alert};
use serde::{Deserialize, Serialize};
use spot_messages::problems::{AT_ONCE, AlertRule, Flag, TRANSIENT_FAULT_GRACE, WASTES_POWER_FOR};
use spot_messages::{BlockCode, ReasonCode, StageCode, StateCode, Text, Verb, list};
use spot_model::HostName;
use spot_planner::facts::Blocked;
use spot_planner::ledger::{BY_HAND, EndedLease, StopCause, Wants};
pub use spot_planner::status::{AlertKind, Severity};
use spot_planner::status::{
    BlockView, HostView, NOTHING, Problem, ProblemDetail, ReasonView, Status,
};

/// How often the warnings that are still open are named.
pub const REMINDER_INTERVAL: Duration = Duration::from_hours(7 * 24);
/// The name of each kind.
pub const KINDS: [(&str, AlertKind); 6] = [
    ("quorum", AlertKind::Quorum),
    ("hosts", AlertKind::Hosts),
    ("guests", AlertKind::Guests),
    ("policies", AlertKind::Policies),
    ("service", AlertKind::Service),
    ("holds", AlertKind::Holds),
];

/// The name of each severity.
pub const SEVERITIES: [(&str, Severity); 3] =
    [("remark", Severity::Remark), ("warning", Severity::Warning), ("urgent", Severity::Urgent)];

/// A problem that needs a person.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Alert {
    pub key: AlertKey,
    pub kind: AlertKind,
    pub severity: Severity,
    pub sentence: String,
    pub remedy: Text,
    /// See [`Problem::details`].
    pub details: Vec<ProblemDetail>,
    /// The alert is sent once it has lasted for this long.
    pub after: Duration,
    /// The alert reports an event and not a lasting state. Once due, it is sent however late, and
    /// no all-clear follows.
    pub is_event: bool,
    /// The event is still to come, so it is not sent once it is no longer expected.
    pub is_forecast: bool,
    /// The block that its sentence names as the cause.
    pub cause: Option<AlertKey>,
}

impl Alert {
    /// The alert as its code defines it; `None` if that code is never sent.
    fn defined(key: AlertKey, sentence: String, remedy: impl Into<Text>) -> Option<Alert> {
        let code = BlockCode::from(key.topic.code());
        let AlertRule { kind, severity, after } = code.definition().alert?;
        Some(Alert {
            key,
            kind,
            severity,
            sentence,
            remedy: remedy.into(),
            details: Vec::new(),
            after,
            is_event: code.has(Flag::Event),
            is_forecast: code.has(Flag::Forecast),
            cause: None,
        })
    }
}

/// What an alert is about. An alert is sent once for each key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct AlertKey {
    pub topic: AlertTopic,
    pub host: Option<String>,
    pub guest: Option<String>,
    /// A door or a backup job.
    pub part: Option<String>,
}

impl From<&Problem> for AlertKey {
    fn from(problem: &Problem) -> AlertKey {
        use AlertTopic::*;
        let topic = [Lost, NoQuorum, Rescue, Trouble, PolicyRefused, PolicyUnreached]
            .into_iter()
            .find(|topic| topic.code() == problem.code.as_str());
        AlertKey {
            topic: topic.unwrap_or_else(|| AlertTopic::Blocked(problem.code.clone())),
            host: problem.host.as_ref().map(ToString::to_string),
            guest: problem.guest.map(|guest| guest.to_string()),
            part: problem.part.clone(),
        }
    }
}

impl From<&BlockView> for AlertKey {
    fn from(block: &BlockView) -> AlertKey {
        // A guest that was left off is the same news on whichever host it lies.
        let host = if block.code == BlockCode::GuestOff { None } else { block.host.as_ref() };
        // A guest's wait is one problem, whatever it waits for.
        let part = if waits_for_ordinary_start(block) { None } else { block.part.clone() };
        AlertKey {
            topic: AlertTopic::Blocked(block.code.clone()),
            host: host.map(ToString::to_string),
            guest: block.guest.map(|guest| guest.to_string()),
            part,
        }
    }
}

/// The alert is due at once, because the list of problems has already waited out its delay.
impl From<&Problem> for Alert {
    fn from(problem: &Problem) -> Alert {
        let Problem { kind, severity, sentence, remedy, details, .. } = problem.clone();
        Alert {
            key: problem.into(),
            kind,
            severity,
            sentence,
            remedy,
            details,
            after: AT_ONCE,
            is_event: false,
            is_forecast: false,
            cause: None,
        }
    }
}

/// Alerts of the same severity stand in this order in a notice.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum AlertTopic {
    Blocked(BlockCode),
    Lost,
    NoQuorum,
    Rescue,
    Trouble,
    /// This alert is sent again if the policy is then refused for another fault.
    PolicyRefused,
    PolicyUnreached,
    PolicyTaken {
        commit: String,
    },
    FoundOn,
    CameBack,
    Sleeps,
    LeaseEnded {
        holder: String,
    },
    PowerCut,
}

impl AlertTopic {
    fn cluster_key(self) -> AlertKey {
        AlertKey { topic: self, host: None, guest: None, part: None }
    }

    fn host_key(self, host: &HostView) -> AlertKey {
        AlertKey { host: Some(host.name.to_string()), ..self.cluster_key() }
    }

    /// The topic's code in the list of problems and in simulated stories.
    pub fn code(&self) -> &str {
        match self {
            AlertTopic::Blocked(code) => code.as_str(),
            AlertTopic::Lost => "host_lost",
            AlertTopic::NoQuorum => "no_quorum",
            AlertTopic::Rescue => "rescue",
            AlertTopic::Trouble => "trouble",
            AlertTopic::PolicyRefused => "policy_refused",
            AlertTopic::PolicyUnreached => "policy_unreached",
            AlertTopic::PolicyTaken { .. } => "policy_taken",
            AlertTopic::FoundOn => "found_on",
            AlertTopic::CameBack => "came_back",
            AlertTopic::Sleeps => "goes_off",
            AlertTopic::LeaseEnded { .. } => "lease_ended",
            AlertTopic::PowerCut => "power_cut",
        }
    }

    /// Whether it is an event, and not a state that the list of problems follows.
    pub fn is_event(&self) -> bool {
        use AlertTopic::*;
        match self {
            Blocked(code) => code.has(Flag::Event),
            Lost | NoQuorum | Rescue | Trouble | PolicyRefused | PolicyUnreached => false,
            PolicyTaken { .. } | FoundOn | CameBack | Sleeps | LeaseEnded { .. } | PowerCut => true,
        }
    }

    /// Whether only an observation of the cluster can show that it is over.
    pub fn needs_observation(&self) -> bool {
        !BlockCode::from(self.code()).has(Flag::Local)
    }
}

/// A command that is undone within this time causes no notification.
pub(crate) const UNDONE_WITHIN: Duration = Duration::from_mins(1);
/// A move that waits for a backup is reported only after this time, when that backup may hang.
const BACKUP_DELAYS_MOVE_FOR: Duration = Duration::from_hours(24);
/// An older event is no news.
const MAX_EVENT_AGE: Duration = Duration::from_mins(10);

/// The events in this status. `began` is the first turn of the running service.
pub fn events(status: &Status, began: Timestamp) -> Vec<Alert> {
    let mut found: Vec<_> = status
        .holds
        .iter()
        .filter(|block| block.code.has(Flag::Event))
        .filter_map(|block| block_alert(block, status))
        .collect();
    found.extend(status.hosts.iter().flat_map(|host| host_events(host, began, status)));
    found.extend(status.hosts.iter().filter_map(|host| power_off_alert(host, status)));
    found.extend(status.guests.iter().filter_map(|guest| use_limit_alert(guest, status)));
    found.extend(commit_alert(status));
    found.extend(power_cut_alert(status));
    found
}

pub(crate) fn is_news(at: Timestamp, status: &Status) -> bool {
    status.at.duration_since(at).unsigned_abs() < MAX_EVENT_AGE
}

/// Says that a newer policy was refused. The command line shows the same sentence.
pub fn refused_policy_sentence(why: &str) -> String {
    format!("a newer policy was refused, the last valid one stays: {why}")
}

/// What to do about a policy that was refused.
pub const REFUSED_POLICY_REMEDY: &str =
    "fix that, and run spot reload; spot check shows each error in the text with its line";

/// Says that the policies cannot be fetched. The command line shows the same sentence.
pub fn unreached_policy_sentence(why: &str, status: &Status) -> String {
    match status.policy.commit {
        Some(_) => format!("{why}; the policy in force stays"),
        None => why.to_owned(),
    }
}

/// What this status shows to be wrong now, as far as its cause is known.
pub fn states(status: &Status) -> Vec<Alert> {
    let mut found = Vec::new();
    if status.quorate == Some(false) {
        found.extend(no_quorum_alert(status));
    }
    if let Some(trouble) = &status.trouble {
        let key = AlertTopic::Trouble.cluster_key();
        found.extend(Alert::defined(key, trouble.sentence.clone(), trouble.remedy.clone()));
    }
    if let Some(why) = &status.policy.refused {
        let sentence = refused_policy_sentence(why);
        let remedy = REFUSED_POLICY_REMEDY;
        found.extend(Alert::defined(AlertTopic::PolicyRefused.cluster_key(), sentence, remedy));
    }
    if let Some(why) = &status.policy.unreached {
        let sentence = unreached_policy_sentence(why, status);
        let remedy = "spot doctor tries to fetch the policies and shows the error";
        found.extend(Alert::defined(AlertTopic::PolicyUnreached.cluster_key(), sentence, remedy));
    }

    for host in &status.hosts {
        if has_stopped_responding(host) {
            found.extend(lost_host_alert(host));
        }
        if is_being_woken(host, status) {
            let rescues = host.reasons.iter().filter(|reason| reason.code == ReasonCode::Rescue);
            found.extend(rescues.filter_map(|reason| rescue_alert(host, reason, status)));
        }
    }

    let blocks = status.holds.iter().filter(|block| !block.code.has(Flag::Event));
    found.extend(blocks.filter_map(|block| block_alert(block, status)));
    found
}

/// Whether the plan reports that a host has left without a shutdown.
fn is_missing(host: &HostView) -> bool {
    host.holds.iter().any(|block| block.code == BlockCode::HostMissing)
}

fn has_just_changed_state(host: &HostView, status: &Status) -> bool {
    host.since.is_some_and(|since| is_news(since, status))
}

fn has_stopped_responding(host: &HostView) -> bool {
    // The guests of a node have crashed even if it is woken at once. A machine beside the cluster
    // may only be rebooting.
    let is_lost_node = host.node.is_some() && is_missing(host);
    // A voter that is shut down in order counts as lost until the quorum is back. The plan knows
    // the difference for every host of the policy.
    let left_in_order = host.tier.is_some() && !is_missing(host);
    (host.state == StateCode::Lost && !host.is_in_transition() && !left_in_order) || is_lost_node
}

fn lost_host_alert(host: &HostView) -> Option<Alert> {
    let name = &host.name;
    let remedy = if host.frozen {
        format!("spot wakes no frozen host; switch {name} on, or spot unfreeze {name}")
    } else if host.draining {
        format!(
            "if you have cut its power, nothing is wrong; when your work is done: spot undrain {name}"
        )
    } else if host.always_on() {
        format!("check {name}, and switch it on")
    } else {
        format!("check {name}; press its power button, or wake it from here: spot up {name}")
    };

    Alert::defined(AlertTopic::Lost.host_key(host), format!("{name} stopped responding"), remedy)
}

/// The alert about a host that was on before a power cut, while no host responds.
pub(crate) fn silent_host_alert(host: &HostName) -> Option<Alert> {
    let key = AlertKey { host: Some(host.to_string()), ..AlertTopic::Lost.cluster_key() };
    let sentence = format!(
        "{host} has not responded since a power cut; either it is still off, or the network is down"
    );
    let remedy = format!("check {host}, and switch it on; if it is on, check the network");
    Alert::defined(key, sentence, remedy)
}

/// Whether `spot` is waking a host, so that a rescue of the quorum is worth an alert. A host that
/// is needed for a rescue may also be frozen, or have no MAC address.
fn is_being_woken(host: &HostView, status: &Status) -> bool {
    // During its test wake a voter still has the rescue of the quorum as a reason, although the
    // other hosts are quorate without it.
    let is_tested = host.testing_wake && status.quorate == Some(true);
    // A lost host has its own warning, and is still woken when another one has replaced it.
    // So has a host that is on outside the cluster.
    let is_outside = host.holds.iter().any(|block| block.code == BlockCode::Outside);
    host.wake.is_some() && !is_tested && !is_missing(host) && !is_outside
}

fn rescue_alert(host: &HostView, reason: &ReasonView, status: &Status) -> Option<Alert> {
    let sentence = format!("spot is waking {}, because {}", host.name, reason.sentence);
    let mut alert = Alert::defined(AlertTopic::Rescue.host_key(host), sentence, "")?;
    if is_rescue_asked_for(status) {
        alert.severity = Severity::Remark;
    }
    Some(alert)
}

/// Whether a rescue only replaces the vote of a host that the owner has drained, is testing or is
/// shutting down.
fn is_rescue_asked_for(status: &Status) -> bool {
    let is_set_aside = |host: &HostView| {
        let is_shut_down = host.stage == StageCode::ShutByOthers;
        (host.draining || host.testing_wake || is_shut_down) && !host.state.is_down()
    };
    status.quorate == Some(true)
        && status.hosts.iter().any(is_set_aside)
        && status.hosts.iter().all(|host| host.state != StateCode::Lost)
}

/// The loss of the quorum, with the hosts that have just left the cluster.
fn no_quorum_alert(status: &Status) -> Option<Alert> {
    let just_lost = status.hosts.iter().filter(|host| {
        host.node.is_some() && host.state == StateCode::Lost && has_just_changed_state(host, status)
    });
    let just_lost = list(just_lost.map(|host| &host.name));
    let mut sentence =
        "the cluster has lost its quorum, so no guest can be started or changed".to_owned();
    if !just_lost.is_empty() {
        sentence += &format!("; {just_lost} went down just before");
    }

    let remedy = "spot quorum shows whose votes are missing";
    Alert::defined(AlertTopic::NoQuorum.cluster_key(), sentence, remedy)
}

pub(crate) fn block_alert(block: &BlockView, status: &Status) -> Option<Alert> {
    let mut alert = Alert::defined(block.into(), block.sentence.clone(), block.remedy.clone())?;
    // A guest that only waits for the end of a drain gets no alert of its own: the reminder that
    // its host is still drained covers it.
    if waits_for_undrain(block) && !is_interrupted(block, status) {
        return None;
    }
    // After the journal was restored or deleted, such a task is most likely this service's own.
    if block.code == BlockCode::AnotherSpot && block.part.as_deref() == Some(Blocked::BEFORE_START)
    {
        return None;
    }

    if waits_for_backup(block) {
        alert.after = BACKUP_DELAYS_MOVE_FOR;
    }
    // A host that wastes power is reported sooner than after a day, because a daily window ends
    // its block before that. A machine that a person has switched on is probably in use.
    if block.code != BlockCode::Unwatched && concerns_unneeded_host(block, status, &StateCode::On) {
        alert.after = alert.after.min(WASTES_POWER_FOR);
    }

    // If no host is the cause, the backup may still work: a hook script may enable the job's
    // storage, which the API does not always show. PVE itself reports a job that fails.
    let is_uncertain = block.code == BlockCode::BackupMissed && block.host.is_none();
    if is_uncertain || is_intended(block, status) {
        alert.severity = Severity::Remark;
    }
    Some(alert)
}

/// The alert for a problem that blocks nothing yet. A new doubt about a wake is told soon, because
/// the owner has probably just updated or opened that host, and still knows what has changed.
pub(crate) fn finding_alert(finding: &Blocked, status: &Status) -> Option<Alert> {
    let alert = block_alert(&finding.into(), status)?;
    let after =
        if finding.code == BlockCode::Unproven { TRANSIENT_FAULT_GRACE } else { alert.after };
    Some(Alert { after, ..alert })
}

/// What an event says.
struct Wording {
    sentence: String,
    remedy: String,
}

/// An event that is sent once.
fn event_alert(key: AlertKey, kind: AlertKind, severity: Severity, wording: Wording) -> Alert {
    Alert {
        key,
        kind,
        severity,
        sentence: wording.sentence,
        remedy: wording.remedy.into(),
        details: Vec::new(),
        after: AT_ONCE,
        is_event: true,
        is_forecast: false,
        cause: None,
    }
}

/// Events that may need a reaction: a host was found on, started by itself, or lost a lease that
/// another person or program ended.
fn host_events(host: &HostView, began: Timestamp, status: &Status) -> Vec<Alert> {
    let is_new = |reason: &&ReasonView| reason.since.is_some_and(|since| is_news(since, status));
    let new_reasons = host.reasons.iter().filter(is_new);
    let arrivals = new_reasons.filter_map(|reason| arrival_alert(host, reason, began));
    let ended = host.ended.iter().filter(|ended| is_news(ended.at, status));
    arrivals.chain(ended.map(|ended| ended_lease_alert(host, ended))).collect()
}

fn arrival_alert(host: &HostView, reason: &ReasonView, began: Timestamp) -> Option<Alert> {
    let name = &host.name;
    let until = reason.until?;
    let (topic, remedy) = match &reason.code {
        // Only a host that this run of the service found on is reported. Otherwise every restart
        // during setup would repeat the alert.
        ReasonCode::FoundOn if reason.since >= Some(began) => (
            AlertTopic::FoundOn,
            format!(
                "to keep it on longer, run spot up {name}; to stop spot from switching it, run \
                 spot freeze {name}"
            ),
        ),
        ReasonCode::CameBack if host.may_be_in_use_unnoticed => {
            let sentence = format!(
                "{name} came up again right after its power-off. spot cannot tell whether it is in \
                 use, so it stays on until you run spot down {name}"
            );
            let remedy = "with `busy_while` in its policy, it goes off when it is unused; if it was \
                          not switched on manually, check its firmware's wake-up and power-loss \
                          settings";
            let wording = Wording { sentence, remedy: remedy.to_owned() };
            let key = AlertTopic::CameBack.host_key(host);
            return Some(event_alert(key, AlertKind::Hosts, Severity::Warning, wording));
        }
        ReasonCode::CameBack => (
            AlertTopic::CameBack,
            "if it was not switched on manually, check its firmware's wake-up and power-loss \
             settings"
                .to_owned(),
        ),
        _ => return None,
    };

    let sentence =
        format!("{name} stays on at least until {until:.0}, because {}", reason.sentence);
    let wording = Wording { sentence, remedy };
    Some(event_alert(topic.host_key(host), AlertKind::Hosts, Severity::Warning, wording))
}

fn ended_lease_alert(host: &HostView, ended: &EndedLease) -> Alert {
    let name = &host.name;
    let EndedLease { by, ended_by, .. } = ended;
    let (severity, sentence) = if ended_by == BY_HAND {
        (
            Severity::Remark,
            format!("{name} was shut down manually, which ended the request by {by}"),
        )
    } else {
        (Severity::Warning, format!("{ended_by} ended the request by {by} for {name}"))
    };

    let remedy = format!("if it is still needed, run spot up {name}");
    let key = AlertTopic::LeaseEnded { holder: by.clone() }.host_key(host);
    let alert = event_alert(key, AlertKind::Hosts, severity, Wording { sentence, remedy });
    Alert { after: UNDONE_WITHIN, ..alert }
}

/// A commit that changes when hosts run or where guests go, sent while it can still be reverted.
fn commit_alert(status: &Status) -> Option<Alert> {
    let policy = &status.policy;
    let commit = policy.commit.clone()?;
    let author = policy.author.as_ref()?;
    let changes: Vec<&str> =
        policy.changes.iter().map(String::as_str).filter(|change| *change != NOTHING).collect();
    if !is_news(policy.taken?, status) || changes.is_empty() {
        return None;
    }

    let subject = policy.subject.as_deref().unwrap_or("a commit");
    let sentence =
        format!("the commit \"{subject}\" by {author} is in force: {}", changes.join("; "));
    let wording = Wording { sentence, remedy: String::new() };
    let key = AlertTopic::PolicyTaken { commit }.cluster_key();
    Some(event_alert(key, AlertKind::Policies, Severity::Remark, wording))
}

/// A power cut after which nobody needs to do anything. It is only probable, because the crash of
/// the only host that was on looks the same.
fn power_cut_alert(status: &Status) -> Option<Alert> {
    let back = status.hosts.iter().find_map(|host| host.power_back)?;
    let sentence = format!(
        "there was probably a power cut until {back:.0}; every host that is needed is on again"
    );
    let wording = Wording { sentence, remedy: String::new() };
    let key = AlertTopic::PowerCut.cluster_key();
    Some(event_alert(key, AlertKind::Hosts, Severity::Remark, wording))
}

/// Whether a block concerns a host that should be off, and is in this state.
fn concerns_unneeded_host(block: &BlockView, status: &Status, state: &StateCode) -> bool {
    status.hosts.iter().any(|host| {
        block.host.as_ref() == Some(&host.name)
            && host.state == *state
            && host.desired == Some(Wants::Off)
    })
}

/// Whether a guest waits only because its host is off as the policy says, for example on a date in
/// `except`.
fn is_intended(block: &BlockView, status: &Status) -> bool {
    block.code == BlockCode::GuestWaits
        && concerns_unneeded_host(block, status, &StateCode::Off)
        && !is_interrupted(block, status)
}

/// Whether a guest waits only for what an ordinary start takes, such as PVE's startup delays.
pub(crate) fn waits_for_ordinary_start(block: &BlockView) -> bool {
    block.code == BlockCode::GuestWaits && block.part.as_deref() == Some(Blocked::IN_TURN)
}

/// Whether a guest runs, and its move waits only for a backup.
pub(crate) fn waits_for_backup(block: &BlockView) -> bool {
    block.code == BlockCode::GuestWaits && block.part.as_deref() == Some(Blocked::AFTER_BACKUP)
}

/// Whether a guest waits for nothing but the end of a drain.
fn waits_for_undrain(block: &BlockView) -> bool {
    let mut commands = block.remedy.pieces().into_iter().filter_map(|(_, command)| command);
    block.code == BlockCode::GuestWaits && commands.any(|command| command.verb == Verb::Undrain)
}

/// Whether the guest of a block went down with its host or died, and so was not meant to stop.
fn is_interrupted(block: &BlockView, status: &Status) -> bool {
    status.guests.iter().any(|guest| {
        let how = guest.stop_record.as_ref().map(|stopped| stopped.how);
        block.guest == Some(guest.vmid)
            && matches!(how, Some(StopCause::WithHost | StopCause::Died))
    })
}
