//! Words the causes of missed sleeps and their remedies. Only a guest that is never idle gets
//! `spot learn` or a rule to paste.

use spot_messages::{Text, about, list};
use spot_model::{HostName, Vmid};
use spot_planner::facts::usage::settings::cores;
use spot_planner::facts::usage::thresholds::Sign;
use spot_planner::facts::{Facts, Guest};
use spot_planner::ledger::OnCause;
use spot_planner::plan::reports::never_idle::{self, UNLESS_REAL, idle_load};
use spot_planner::status::ProblemDetail;

use super::loads::JudgedLoad;
use super::nights::{MissedBy, is_use};
use super::pattern::LoadPattern;

const ALREADY_CHANGED: &str =
    "what counts as use has changed since; this ends when the host sleeps on time";

pub(super) struct Explanation<'a> {
    /// The cause that stands for all that are named. It must not change from night to night while
    /// those stay the same, or the warning would be sent again.
    pub cause: &'a OnCause,
    /// It continues the sentence about the missed sleeps.
    pub because: String,
    pub remedy: Text,
    pub details: Vec<ProblemDetail>,
}

/// What is known about one use: that of a guest, or the own load of the host.
struct Diagnosis<'a> {
    cause: &'a OnCause,
    sentence: String,
    /// `None` if what counts as use has changed already.
    remedy: Option<Text>,
}

/// `causes` must not be empty, and begins with the one that has cost the most. A host
/// `is_overdue` if one use has kept it on for a day.
pub(super) fn explain<'a>(
    facts: &Facts<'_>,
    host: &HostName,
    causes: &[MissedBy<'a>],
    is_overdue: bool,
) -> Explanation<'a> {
    let largest = causes[0].cause;
    if !is_use(largest) {
        let because = format!("; {}", largest.sentence);
        let remedy = largest.remedy.clone();
        return Explanation { cause: largest, because, remedy, details: Vec::new() };
    }

    // A signal that is the only cause is worth a look, even if its guest is idle at times.
    let is_only_signal = |by: &MissedBy<'_>| {
        causes.len() == 1 && by.load.is_some_and(|load| load.pattern == LoadPattern::Signal)
    };
    let mut noisy: Vec<_> = causes
        .iter()
        .filter(|by| by.is_lasting || is_only_signal(by))
        .filter_map(|by| diagnose(facts, host, by))
        .collect();
    noisy.sort_by_key(|diagnosis| diagnosis.cause.guest);

    match &noisy[..] {
        [] => name_causes(host, causes, is_overdue),
        [only] => Explanation {
            cause: only.cause,
            because: format!(", because {}", only.sentence),
            remedy: only.remedy.clone().unwrap_or_else(|| ALREADY_CHANGED.into()),
            details: Vec::new(),
        },
        [first, ..] => name_noisy(host, first.cause, &noisy),
    }
}

/// `None` if the load looks like real work, or too little of it is known.
fn diagnose<'a>(facts: &Facts<'_>, host: &HostName, by: &MissedBy<'a>) -> Option<Diagnosis<'a>> {
    let load = by.load?;
    let (sentence, remedy) = match by.cause.guest {
        Some(vmid) => of_guest(facts, facts.guest(vmid)?, load)?,
        None => of_own_load(host, load)?,
    };

    let is_outdated = load.is_outdated(facts, host, by.cause.guest);
    Some(Diagnosis { cause: by.cause, sentence, remedy: (!is_outdated).then_some(remedy) })
}

fn of_guest(facts: &Facts<'_>, guest: Guest<'_>, load: &JudgedLoad) -> Option<(String, Text)> {
    let vmid = guest.vmid;
    match &load.pattern {
        LoadPattern::NeverIdle(advice) => Some((
            format!("guest {vmid} is never idle. {}", idle_load(&load.thresholds, advice)),
            never_idle::remedy(facts, guest, cores(guest), advice),
        )),
        LoadPattern::Signal => Some((
            format!("guest {vmid} stays in use by the signal in its `in_use.when`"),
            unless_real("check that signal; `spot status` shows its value"),
        )),
        LoadPattern::Varying => None,
    }
}

fn of_own_load(host: &HostName, load: &JudgedLoad) -> Option<(String, Text)> {
    let LoadPattern::NeverIdle(advice) = &load.pattern else { return None };
    let percent = advice.get(&Sign::Cpu)?.threshold?;
    Some((
        format!("{host} is never idle itself. {}", idle_load(&load.thresholds, advice)),
        unless_real(&format!(
            "run `spot edit`, and write `below: {percent}%` under `idle` of {host}"
        )),
    ))
}

fn unless_real(step: &str) -> Text {
    format!("{UNLESS_REAL}. Otherwise {step}").into()
}

/// Several remedies are too long for a notification, so they are the details of the problem.
fn name_noisy<'a>(host: &HostName, cause: &'a OnCause, noisy: &[Diagnosis<'_>]) -> Explanation<'a> {
    let subjects = list(noisy.iter().map(|diagnosis| match diagnosis.cause.guest {
        Some(vmid) => format!("guest {vmid}"),
        None => format!("{host} itself"),
    }));
    let remedy = if noisy.iter().all(|diagnosis| diagnosis.remedy.is_none()) {
        ALREADY_CHANGED.into()
    } else {
        format!(
            "spot waits for about a week for a light load that stays as it is, and for any other \
             load as long as it lasts. `spot why {host}` shows what you can do for each of them"
        )
        .into()
    };
    let detail = |Diagnosis { cause, sentence, remedy }: &Diagnosis<'_>| ProblemDetail {
        guest: cause.guest,
        sentence: sentence.clone(),
        remedy: remedy.clone().unwrap_or_else(|| "what counts as its use has changed since".into()),
    };

    Explanation {
        cause,
        because: format!(", because {subjects} are never idle"),
        remedy,
        details: noisy.iter().map(detail).collect(),
    }
}

/// Says what each cause has cost, if none of them is a load that is never idle.
fn name_causes<'a>(host: &HostName, causes: &[MissedBy<'a>], is_overdue: bool) -> Explanation<'a> {
    let (uses, others): (Vec<_>, Vec<_>) = causes.iter().partition(|by| is_use(by.cause));
    let subject = |guest: Option<Vmid>| {
        guest.map_or("the host's own load".to_owned(), |vmid| format!("guest {vmid}"))
    };
    let waits =
        list(uses.iter().map(|by| format!("{} for {}", about(by.time), subject(by.cause.guest))));
    let of_uses = if is_overdue {
        format!(", because {} kept it busy", list(uses.iter().map(|by| subject(by.cause.guest))))
    } else {
        format!(". In those nights spot waited {waits}")
    };
    let because = [of_uses]
        .into_iter()
        .chain(others.iter().map(|by| by.cause.sentence.clone()))
        .collect::<Vec<_>>()
        .join("; ");

    let step = if uses[0].cause.guest.is_some() {
        format!(
            "run such jobs while {host} is on anyway, or change what counts as use under `in_use`. \
             `spot why {host}` shows the load of each guest in use"
        )
    } else {
        format!("raise `idle.below` of {host}")
    };

    let cause = uses.iter().map(|by| by.cause).min_by_key(|cause| cause.guest);
    Explanation {
        cause: cause.unwrap_or(causes[0].cause),
        because,
        remedy: unless_real(&step),
        details: Vec::new(),
    }
}
