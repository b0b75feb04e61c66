//! Words the cause of missed sleeps and its remedy. For a guest in use, that is a rule to paste.

use spot_messages::Text;
use spot_model::HostName;
use spot_planner::ledger::OnCause;
use spot_planner::plan::rate_in_words;
use spot_planner::reasons::{Facts, Guest};
use spot_policy::{BytesPerSecond, GuestRule, Match, WrittenRule};

use super::loads::{LoadPattern, SteadyLoad};
use super::nights::is_use;
use crate::alerts::Alert;

const UNLESS_REAL: &str = "if that is real work, nothing needs changing";
const ALREADY_CHANGED: &str = "the policy has been changed; this ends when the host sleeps on time";
/// The tags of the rules that the setup writes, for the guests that are added later.
const TAGS_OF_SPOT: &str = "spot-";

pub(super) struct Explanation {
    /// It continues the sentence about the missed sleeps.
    pub cause: String,
    pub remedy: Text,
}

pub(super) fn explain(
    facts: &Facts<'_>,
    host: &HostName,
    cause: &OnCause,
    load: Option<&LoadPattern>,
) -> Explanation {
    let (because, remedy) = match (is_use(cause), cause.guest.map(|vmid| facts.guest(vmid))) {
        (true, Some(Some(guest))) => of_guest(facts, guest, load),
        (true, None) => of_own_load(facts, host, load),
        (true, Some(None)) | (false, _) => {
            let remedy = cause.remedy.clone();
            return Explanation { cause: format!("; {}", cause.sentence), remedy };
        }
    };
    Explanation { cause: format!(", because {because}"), remedy: remedy.into() }
}

/// Completes the `finding` that a guest always sends. Its sending no longer counts as use, so its
/// host does sleep, but also during a film.
pub(super) fn advise_sender(
    finding: &mut Alert,
    facts: &Facts<'_>,
    guest: Guest<'_>,
    load: &LoadPattern,
) {
    let otherwise = match load {
        LoadPattern::Steady(steady) => {
            finding.sentence += &format!(". Its lowest load is {}", lowest_load(steady));
            paste_thresholds(facts, guest, steady)
        }
        LoadPattern::FullCpu { .. } | LoadPattern::Bursts | LoadPattern::Varying => {
            without_thresholds(facts, guest)
        }
        LoadPattern::Signal => return,
    };
    finding.remedy =
        format!("if that is one long use, nothing needs changing. Otherwise, {otherwise}").into();
}

fn of_guest(facts: &Facts<'_>, guest: Guest<'_>, load: Option<&LoadPattern>) -> (String, String) {
    let vmid = guest.vmid;
    let no_thresholds =
        || format!("{UNLESS_REAL}. Otherwise, {}", without_thresholds(facts, guest));

    let (because, remedy) = match load {
        Some(LoadPattern::Steady(steady)) => (
            format!(
                "guest {vmid} is never idle. Its lowest load is {}, and it counts as busy from {}",
                lowest_load(steady),
                steady.busy_from
            ),
            format!("{UNLESS_REAL}. Otherwise {}", paste_thresholds(facts, guest, steady)),
        ),
        Some(LoadPattern::FullCpu { cpu_percent }) => (
            format!("guest {vmid} is never idle. Its lowest load is {cpu_percent} % CPU"),
            no_thresholds(),
        ),
        Some(LoadPattern::Bursts) => (
            format!("guest {vmid} is never idle for long. Its load returns in short bursts"),
            no_thresholds(),
        ),
        Some(LoadPattern::Varying) => (
            format!("guest {vmid} is busy for hours each time, although it is idle at other times"),
            no_thresholds(),
        ),
        Some(LoadPattern::Signal) => (
            format!("guest {vmid} stays in use by the signal in its `in_use.when`"),
            format!("{UNLESS_REAL}. Otherwise check that signal; `spot status` shows its value"),
        ),
        None => (
            format!("guest {vmid} stays in use"),
            format!(
                "{UNLESS_REAL}. Otherwise give it a rule with both `in_use.cpu` and \
                 `in_use.traffic` above its idle load, which `spot why {vmid}` shows"
            ),
        ),
    };

    let is_followed = guest.rule.is_some_and(|rule| follows_advice(rule, load));
    (because, if is_followed { ALREADY_CHANGED.to_owned() } else { remedy })
}

fn of_own_load(facts: &Facts<'_>, host: &HostName, load: Option<&LoadPattern>) -> (String, String) {
    let Some(LoadPattern::Steady(steady)) = load else {
        let remedy = format!("{UNLESS_REAL}. Otherwise raise `idle.below` of {host}");
        return ("its own load does not stay below its `idle.below`".to_owned(), remedy);
    };

    let SteadyLoad { cpu_percent, busy_from, advised_cpu_percent, .. } = steady;
    let because = format!(
        "it is never idle itself. Its lowest load is {cpu_percent} % CPU, and it counts as busy \
         from {busy_from}"
    );
    let idle = facts.policy.host(host).and_then(|settings| settings.idle);
    let remedy = if idle.is_some_and(|idle| idle.below_percent < *advised_cpu_percent) {
        format!(
            "{UNLESS_REAL}. Otherwise run `spot edit`, and write `below: {advised_cpu_percent}%` \
             under `idle` of {host}"
        )
    } else {
        ALREADY_CHANGED.to_owned()
    };
    (because, remedy)
}

fn lowest_load(steady: &SteadyLoad) -> String {
    format!("{} % CPU and {}", steady.cpu_percent, rate_in_words(steady.bytes_per_second))
}

fn follows_advice(rule: &GuestRule, load: Option<&LoadPattern>) -> bool {
    let (Some(settings), Some(LoadPattern::Steady(steady))) = (rule.use_settings(), load) else {
        return rule.ignores_load();
    };
    let traffic = BytesPerSecond(steady.advised_kilobytes_per_second * 1_000);
    settings.cpu_percent == Some(steady.advised_cpu_percent) && settings.traffic == Some(traffic)
}

fn paste_thresholds(facts: &Facts<'_>, guest: Guest<'_>, steady: &SteadyLoad) -> String {
    paste(facts, guest, |rule| {
        rule.with_thresholds(steady.advised_cpu_percent, steady.advised_kilobytes_per_second)
    })
}

fn without_thresholds(facts: &Facts<'_>, guest: Guest<'_>) -> String {
    format!(
        "since no threshold can tell this load from real work, name a signal for its use in \
         `in_use.when`. Or, to stop the guest even while it is in use, {}",
        paste(facts, guest, WrittenRule::ignoring_load)
    )
}

/// Says where the guest's rule goes once it is `changed`. A rule that other guests share is left as
/// it is, because the new thresholds would cut their uses off.
fn paste(facts: &Facts<'_>, guest: Guest<'_>, changed: impl Fn(&WrittenRule) -> String) -> String {
    let (step, rule) = match guest.rule {
        Some(rule) if is_only_for(facts, guest, &rule.matches) => (
            format!("replace the rule at {} with this one", rule.written.place),
            rule.written.clone(),
        ),
        Some(rule) => (
            format!("add this rule above the one at {}", rule.written.place),
            rule.written.only_for(guest.vmid),
        ),
        None => (
            "add this rule under `guests:`".to_owned(),
            WrittenRule::default().only_for(guest.vmid),
        ),
    };
    format!("run `spot edit`, and {step}: `{}`", changed(&rule))
}

/// Whether `matches` applies to no other guest, and is not meant for all that may be added.
fn is_only_for(facts: &Facts<'_>, guest: Guest<'_>, matches: &Match) -> bool {
    let names_guests = matches.vmids.is_some()
        || matches.name.is_some()
        || matches.pool.is_some()
        || matches.tag.as_ref().is_some_and(|tag| !tag.starts_with(TAGS_OF_SPOT));
    names_guests
        && facts.guests().all(|other| other.vmid == guest.vmid || !matches.applies(&other.traits()))
}
