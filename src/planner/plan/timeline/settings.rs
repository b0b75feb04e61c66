//! How the forecast treats each key of the policy.
//!
//! A time is certain only if the forecast models everything that it depends on. So the settings are
//! destructured here without `..`: a new key does not compile until it is modelled, makes hours
//! uncertain, or is known not to matter. Add it to the pairs of `tests/run forecast` too.

use std::time::Duration;

use spot_model::HostName;
use spot_policy::{
    ForBackups, GuestRule, HostSettings, QuorumPolicy, Rescue, Rule, Serves, WakeAhead,
};

/// A hook may run for this long. A check of `busy_while` is assumed to object for no longer.
const ASSUMED_HOOK: Duration = Duration::from_mins(30);

/// What the settings of a host mean for its hours.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct HostTerms {
    pub min_on: Duration,
    pub min_off: Duration,
    /// `None` if the lead is measured.
    pub fixed_lead: Option<Duration>,
    /// A window may end this soon after it has opened.
    pub idle_after: Option<Duration>,
    pub starts_a_day: u32,
    /// For how long hooks may keep the host on after its boot.
    pub hooks_after_boot: Duration,
    pub overrun: Option<Overrun>,
}

/// Something that may delay every power-off of a host, and shows only when that is due.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Overrun {
    pub at_most: Duration,
    pub sentence: &'static str,
}

impl HostTerms {
    pub fn of(settings: &HostSettings) -> HostTerms {
        let HostSettings {
            // These are modelled. The forecast asks the policy itself for `tier` and `quiet`.
            tier: _,
            quiet: _,
            min_on,
            ahead,
            // This is modelled between two windows. A wake that it may delay is uncertain.
            min_off,
            // The hours that depend on these are uncertain.
            idle,
            starts_a_day,
            busy_while,
            before_off,
            after_on,
            serves,
            // The plan turns these into stays, waits, obstacles, carriers and the costs of voters.
            upkeep: _,
            boot_within: _,
            uninhibited: _,
            macs: _,
            wake: _,
            reserve: _,
            watts: _,
            // These matter only once somebody has done something, and then show as a lease.
            lease: _,
            enforce: _,
            knock: _,
            // This is only a name.
            node: _,
        } = settings;

        let time_for = |hooks: &[String]| hooks.iter().map(|_| ASSUMED_HOOK).sum::<Duration>();
        let overrun = if serves.contains(&Serves::Qnetd) {
            Some(Overrun { at_most: Duration::MAX, sentence: "it runs the server of the QDevice" })
        } else if !busy_while.is_empty() {
            let at_most = ASSUMED_HOOK + time_for(before_off);
            Some(Overrun { at_most, sentence: "its `busy_while` may keep it on" })
        } else if !before_off.is_empty() {
            Some(Overrun { at_most: time_for(before_off), sentence: "its `before_off` hooks run" })
        } else {
            None
        };

        HostTerms {
            min_on: *min_on,
            min_off: *min_off,
            fixed_lead: match ahead {
                WakeAhead::By(lead) => Some(*lead),
                WakeAhead::Auto => None,
            },
            idle_after: idle.map(|idle| idle.lasts),
            starts_a_day: *starts_a_day,
            hooks_after_boot: time_for(after_on),
            overrun,
        }
    }
}

/// What a schedule means for the hours of its hosts.
pub struct ScheduleTerms<'p> {
    pub windows: WindowCertainty,
    /// The wake for a backup is certain, and its end is not.
    pub backups: Option<&'p ForBackups>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum WindowCertainty {
    Certain,
    /// The hours within a window are certain once their prices are known.
    OncePriced,
    DependsOnSignal,
}

impl ScheduleTerms<'_> {
    pub fn of(rule: &Rule) -> ScheduleTerms<'_> {
        let Rule {
            // These make up the windows, which are modelled.
            name: _,
            hosts: _,
            run: _,
            edges: _,
            hours: _,
            // The hours that depend on these are uncertain.
            cheapest,
            when,
            for_backups,
            // While one of these applies, all later hours of the host are uncertain. Its beginning
            // is a new event, like a command.
            rest_when: _,
            when_full: _,
        } = rule;

        let windows = match (when, cheapest) {
            (Some(_), _) => WindowCertainty::DependsOnSignal,
            (None, Some(_)) => WindowCertainty::OncePriced,
            (None, None) => WindowCertainty::Certain,
        };
        ScheduleTerms { windows, backups: for_backups.as_ref() }
    }
}

/// What the rule of a guest means for the hours of hosts.
pub struct GuestTerms<'p> {
    /// Guests may have to migrate before one of these hosts sleeps.
    pub preferred_hosts: &'p [HostName],
    /// A guest that may not be stopped keeps its host on in its own windows.
    pub has_windows: bool,
}

impl GuestTerms<'_> {
    pub fn of(rule: &GuestRule) -> GuestTerms<'_> {
        let GuestRule {
            // These are modelled.
            prefer,
            run,
            edges: _,
            // The hours after a use that goes on now are uncertain. A later use is a new event.
            in_use: _,
            // The plan turns these into obstacles, carriers and the needs of hosts for each other.
            otherwise: _,
            pinned: _,
            restart: _,
            local_disks: _,
            apart: _,
            preemptible: _,
            needs: _,
            serves: _,
            // This only delays the start of other guests.
            ready_when: _,
            // These matter only once somebody has done something, and then show as a lease.
            knock: _,
            idle: _,
            // These only say which guests are meant, and where the rule stands.
            matches: _,
            written: _,
        } = rule;

        GuestTerms { preferred_hosts: prefer, has_windows: !run.is_empty() }
    }
}

/// Whether hosts are woken for their votes at all.
pub fn wakes_for_votes(quorum: &QuorumPolicy) -> bool {
    let QuorumPolicy {
        rescue,
        // The plan turns these into the votes that are needed, and the hosts that may give them.
        spare: _,
        voters: _,
        // These concern the safety check, whose refusal shows as a block.
        qnetd: _,
        evidence: _,
    } = quorum;
    *rescue == Rescue::Wake
}
