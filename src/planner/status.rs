//! The status published after each turn, which the command line, the web page and the metrics show.
//!
//! All of them read one document, so they show the same sentences. Scripts read its JSON: `version` is
//! 1, instants are RFC 3339 in UTC, durations are whole seconds, and unknown values are `null`,
//! never 0. The changelog lists each field that is renamed or removed.

mod agenda;
mod backup_costs;
mod booking_preview;
mod bookings;
pub mod cluster_history;
mod command_preview;
mod commands;
mod counters;
mod doors;
mod energy;
mod escaping;
mod guest_refusals;
mod guests;
mod history;
mod hosts;
mod idle_load;
mod local;
mod next_switch;
mod night;
mod plan_view;
mod problems;
mod relevance;
mod savings;
mod sleepers;
mod under_way;
mod usage;
mod votes;
pub mod week;
mod why;

use std::collections::{BTreeMap, BTreeSet};

pub use agenda::{Agenda, QuietView, WindowPart, WindowView};
pub use backup_costs::lost_backups;
pub use booking_preview::{booking_effects, settled_end};
pub use bookings::{BookingView, typed_time};
pub use cluster_history::ClusterHistory;
pub use command_preview::{CommandPreview, GuestPreview, OutcomeCode};
pub use commands::{CommandState, CommandView, CommandWant};
pub use counters::{Counters, DurationHistogram, PowerCounters};
use doors::doors;
pub use doors::{DoorState, DoorView, Reopening, door_is_open};
pub use energy::{EnergyView, MonthView};
pub use escaping::{escaped, needs_escape};
pub use guest_refusals::{GuestRefusal, GuestRefusals};
use guests::guests;
pub use guests::{
    GuestLeaseView, GuestRuleView, GuestView, ImmobileGuestView, OtherwiseCode, RunCode,
    StoppedBySpotView, stopped_guests, templates,
};
pub use history::{EntryView, History};
use hosts::StatusInputs;
pub use hosts::{BlockPlace, HostView, LeaseView, WakeAheadView, WakeView, state_and_since};
pub use idle_load::LearnedLoadView;
use jiff::Timestamp;
pub use local::{GuestNames, LocalClock, guest_names, whole_day};
pub use next_switch::NextSwitch;
pub use night::CarrierView;
pub use plan_view::{MoveView, PlanView};
pub use problems::{AlertKind, Phase, Problem, ProblemDetail, ProblemKey, Severity};
pub use savings::{OffPeriods, PeriodSavings, Price, Savings, Thousandths};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
pub use sleepers::Sleepers;
use spot_messages::{BlockCode, ReasonCode, Text, codes, phrase, text};
pub use spot_messages::{EntryKind, ModeCode, Purpose, PurposeCode, StageCode, StateCode, about};
use spot_model::{BackupRun, Here, HostName, Mode, Moment, Observation, ObservationPart, Vmid};
use spot_policy::Policy;
pub use spot_policy::preview::NOTHING;
use under_way::operations;
pub use under_way::{MigrationProgressView, OperationView};
pub use usage::{PowerDraw, Usage, power_draw};
pub use votes::{EvidenceCode, VoterView, VotesView};
use votes::{evidence_weakness, evidence_word, votes};
pub use why::WhyView;

use crate::facts::{Blocked, Nuance};
use crate::ledger::Ledger;
use crate::plan::{Outlook, Plan, Timeline};
use crate::reasons::ReasonText;

/// The version of every document in this module.
pub const VERSION: u32 = 1;

codes! {
    /// Where `spot` runs; `Other` is a host's name or `guest 105`.
    HereCode { Outside "outside" }
}

codes! {
    /// The subject of a journal entry; `Other` is a host's name or `guest 201`.
    Who { Spot "spot" }
}

/// The state after a turn.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Status {
    pub version: u32,
    pub cluster: Option<String>,
    pub at: Timestamp,
    pub mode: ModeCode,
    pub policy: PolicyView,
    pub quorate: Option<bool>,
    /// Present if the one host is in no cluster; `quorate` is then true while its state is known.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub standalone: bool,
    pub votes: VotesView,
    /// How the safety check counts votes.
    pub evidence: Option<EvidenceCode>,
    /// The weakness of this evidence; null with `runtime`.
    pub evidence_weaker: Option<String>,
    /// Null if unknown.
    pub here: Option<HereCode>,
    pub hosts: Vec<HostView>,
    /// Guests that run, and those that `spot` stopped or was asked to start; all others are left
    /// out.
    pub guests: Vec<GuestView>,
    /// Doors of `spot.yaml`; absent where there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub doors: Vec<DoorView>,
    /// The times in which hosts are booked to be on or off; absent where there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub bookings: Vec<BookingView>,
    #[serde(rename = "undertakings")]
    pub operations: Vec<OperationView>,
    /// What people and programs asked for: commands that still count, and those that ended in the
    /// last ten minutes. Null until the service has made its first plan.
    pub commands: Option<Vec<CommandView>>,
    /// Everything that is wrong, the most severe first.
    pub problems: Vec<Problem>,
    /// Problems that were seen to be over in the last two minutes; absent if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub solved: Vec<Problem>,
    /// All problems and events that the service follows, for its notifications.
    #[serde(skip)]
    pub tracked: Vec<(Problem, Phase)>,
    pub holds: Vec<BlockView>,
    /// Guests that cannot migrate when a window opens or closes, and what will happen to them.
    pub forecasts: Vec<ImmobileGuestView>,
    /// The hosts that stay on for guests when all windows and leases have ended.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub night: Vec<CarrierView>,
    /// Whether the hosts that are due to sleep can. It is known only in the service's process.
    #[serde(skip)]
    pub coming_sleeps: crate::plan::ComingSleeps,
    /// What all hosts together have saved by being off.
    pub savings: Savings,
    /// What the hosts have used, by month; absent if no host has `watts`.
    #[serde(default, skip_serializing_if = "EnergyView::is_empty")]
    pub energy: EnergyView,
    /// What could not be observed, one sentence each.
    pub gaps: Vec<String>,
    /// Whether PVE's resources or tasks are among the gaps. It is known only in the service's
    /// process.
    #[serde(skip)]
    pub poll_has_gap: bool,
    /// Why the running service does not act (its disk is full, …).
    pub trouble: Option<ServiceTrouble>,
    /// Why the service does not run with `spot.yaml` as it is now; absent if it does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub config_change: Option<ServiceTrouble>,
    /// Present if the service has no notification channel.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub no_channel: bool,
}

/// A fault of the service itself, and its remedy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ServiceTrouble {
    pub sentence: String,
    pub remedy: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PolicyView {
    pub commit: Option<String>,
    /// Seconds since it came into force, if that was after the service started.
    pub age: Option<u64>,
    /// Why a newer one was refused.
    pub refused: Option<String>,
    /// The author of its commit; null for a folder.
    pub author: Option<String>,
    pub subject: Option<String>,
    pub committed: Option<Timestamp>,
    /// Since when it has been in force, including earlier runs of the service.
    pub taken: Option<Timestamp>,
    /// What it changed when it came into force, one sentence each.
    pub changes: Vec<String>,
    /// When its repository was last reached since the service started; null for a folder.
    pub reached: Option<Timestamp>,
    /// Why its repository cannot be reached now.
    pub unreached: Option<String>,
}

impl PolicyView {
    /// The policy in force, as the journal recorded it.
    pub fn remembered(ledger: &Ledger) -> PolicyView {
        let record = ledger.policy_record.as_ref();
        PolicyView {
            commit: ledger.policy.clone(),
            age: None,
            refused: ledger.policy_refused.clone(),
            author: record.and_then(|record| record.author.clone()),
            subject: record.and_then(|record| record.subject.clone()),
            committed: record.and_then(|record| record.committed),
            taken: record.map(|record| record.taken),
            changes: record.map(|record| record.changes.clone()).unwrap_or_default(),
            reached: None,
            unreached: None,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ReasonView {
    pub code: ReasonCode,
    pub sentence: String,
    pub since: Option<Timestamp>,
    pub until: Option<Timestamp>,
    /// The schedule whose window it is; absent for any other reason.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schedule: Option<String>,
    /// What ends it, mostly a command.
    pub remedy: Text,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BlockView {
    pub code: BlockCode,
    pub host: Option<HostName>,
    pub guest: Option<Vmid>,
    /// Its door or backup job. It is known only in the service's process.
    #[serde(skip)]
    pub part: Option<String>,
    #[serde(skip)]
    pub nuance: Option<Nuance>,
    pub sentence: String,
    pub remedy: Text,
    pub until: Option<Timestamp>,
}

/// The service's own state, which observation, ledger and plan do not contain.
#[derive(Clone, Debug, PartialEq)]
pub struct ServiceState {
    pub cluster: String,
    pub mode: Mode,
    pub here: Here,
    pub policy: PolicyView,
    pub price: Option<Price>,
    pub trouble: Option<ServiceTrouble>,
}

impl Status {
    /// How many actions are blocked. Limits of the cluster and needed guests do not count.
    pub fn blocked_actions(&self) -> usize {
        self.holds.iter().filter(|hold| !hold.code.is_limit() && !hold.code.is_need()).count()
    }

    /// Whether the service has only just started, and has neither read its policy nor polled PVE.
    pub fn is_before_first_poll(&self) -> bool {
        self.policy.commit.is_none()
            && self.trouble.is_none()
            && self.hosts.is_empty()
            && self.holds.is_empty()
            && self.gaps.is_empty()
    }

    /// Whether a problem with this code is listed, so that it need not be shown elsewhere.
    pub fn has_problem(&self, code: BlockCode) -> bool {
        self.problems.iter().any(|problem| problem.code == code)
    }

    /// Says that the open warnings have reached nobody, if there is no channel for them.
    pub fn unsent_warnings_note(&self) -> Option<String> {
        (self.no_channel && self.problems.iter().any(Problem::needs_attention))
            .then(|| phrase!(PAGE, "no_channel"))
    }

    /// The blocks to show beside the problems: all except permanent limits of the cluster, and
    /// those that are already listed as a problem.
    pub fn current_blocks(&self) -> impl Iterator<Item = &BlockView> {
        let problems: Vec<_> = self.problems.iter().collect();
        self.holds.iter().filter(move |hold| hold.place(None, &problems) == BlockPlace::Blocks)
    }

    /// The status after a turn. `plan` already contains the requests that the safety check refused.
    pub fn of(
        policy: Option<&Policy>,
        seen: &Observation,
        ledger: &Ledger,
        plan: &Plan,
        service_state: &ServiceState,
    ) -> Status {
        let names: BTreeSet<&HostName> = seen
            .hosts
            .keys()
            .chain(plan.desired.keys())
            .chain(policy.into_iter().flat_map(|policy| policy.hosts().keys()))
            .collect();

        let price = service_state.price.as_ref();
        let inputs = StatusInputs { policy, seen, ledger, plan, price };
        let mut hosts: Vec<HostView> =
            names.into_iter().map(|name| inputs.host(name, service_state.mode)).collect();
        // The sort is stable, so the hosts of one tier stay in the order of their names.
        hosts.sort_by_key(|host| (host.tier.is_none(), host.tier));
        let savings = Savings::together(hosts.iter().map(|host| &host.savings));

        Status {
            version: VERSION,
            cluster: seen.cluster.clone().or_else(|| Some(service_state.cluster.clone())),
            at: seen.at.civil,
            mode: mode_word(service_state.mode),
            policy: service_state.policy.clone(),
            quorate: seen.quorate,
            standalone: seen.standalone.is_some(),
            votes: votes(seen, ledger),
            evidence: policy.map(|policy| evidence_word(policy.quorum().evidence)),
            evidence_weaker: policy.and_then(|policy| evidence_weakness(policy.quorum().evidence)),
            here: here_word(&service_state.here),
            hosts,
            guests: guests(policy, seen, ledger, plan),
            doors: doors(policy, seen, ledger, plan),
            bookings: BookingView::all(ledger),
            operations: operations(ledger, seen),
            commands: None,
            coming_sleeps: plan.carried_over.coming_sleeps.clone(),
            problems: Vec::new(),
            solved: Vec::new(),
            tracked: Vec::new(),
            holds: plan.blocked.iter().map(|block| inputs.block(block)).collect(),
            forecasts: plan.reports.forecasts.iter().map(ImmobileGuestView::from).collect(),
            night: plan
                .carried_over
                .pool
                .night
                .iter()
                .map(|carrier| CarrierView::of(carrier, &inputs))
                .collect(),
            savings,
            energy: EnergyView::of(ledger, None, price.map(|price| price.currency.clone())),
            gaps: seen.gaps.iter().map(ToString::to_string).collect(),
            poll_has_gap: !seen.has_part(ObservationPart::Resources)
                || !seen.has_part(ObservationPart::Tasks),
            trouble: service_state.trouble.clone(),
            config_change: None,
            no_channel: false,
        }
    }

    /// Energy and money as a table, for the newest month and so many `before` it.
    pub fn energy_rows(&self, before: usize) -> Vec<[String; 5]> {
        let host = |name: &HostName| self.hosts.iter().find(|host| host.name == *name);
        self.energy.rows(|name| host(name).map(|host| &host.usage), before)
    }
}

impl ReasonView {
    fn of(host: &HostName, text: ReasonText) -> ReasonView {
        let remedy = text.remedy(host);
        let ReasonText { code, sentence, since, until, schedule, .. } = text;
        ReasonView { code, sentence, remedy, since, until, schedule }
    }

    /// Whether this is a reason for the host to be off, such as `spot down`.
    pub fn keeps_off(&self) -> bool {
        self.code.keeps_off()
    }

    /// The sentence that says when this reason ends by itself, and what would end it sooner.
    fn end(&self) -> Option<Text> {
        let ReasonView { sentence: why, remedy, .. } = self;
        match (self.until, remedy.is_empty()) {
            (Some(until), true) => Some(text!(COMMANDS, "ends/at", until, why)),
            (Some(until), false) => Some(text!(COMMANDS, "ends/sooner", until, why, remedy)),
            (None, false) => Some(text!(COMMANDS, "ends", why, remedy)),
            (None, true) => None,
        }
    }
}

impl From<&Blocked> for BlockView {
    fn from(blocked: &Blocked) -> BlockView {
        BlockView {
            code: blocked.code.clone(),
            host: blocked.host.clone(),
            guest: blocked.guest,
            part: blocked.part.as_deref().map(str::to_owned),
            nuance: blocked.nuance,
            sentence: blocked.sentence.clone(),
            remedy: blocked.remedy.clone(),
            until: blocked.until,
        }
    }
}

pub fn mode_word(mode: Mode) -> ModeCode {
    match mode {
        Mode::DryRun => ModeCode::DryRun,
        Mode::Act => ModeCode::Act,
    }
}

pub fn here_word(here: &Here) -> Option<HereCode> {
    match here {
        Here::Host(host) => Some(host.as_str().into()),
        Here::Guest(guest) => Some(format!("guest {guest}").into()),
        Here::Outside => Some(HereCode::Outside),
        Here::Unknown => None,
    }
}

/// The state before the first observation.
impl ServiceState {
    pub fn new(cluster: &str, mode: Mode, here: Here) -> ServiceState {
        let policy = PolicyView::default();
        ServiceState { cluster: cluster.into(), mode, here, policy, price: None, trouble: None }
    }

    pub fn blank_status(&self, at: Moment) -> Status {
        let plan = Plan::default();
        Status::of(None, &Observation::blank(at), &Ledger::default(), &plan, self)
    }
}

/// Everything published after a turn.
#[derive(Clone, Debug, PartialEq)]
pub struct Published {
    pub status: Status,
    pub plan: PlanView,
    /// The policy in force and PVE's backup runs, for the agenda.
    pub policy: Option<std::sync::Arc<Policy>>,
    pub backups: Vec<BackupRun>,
    /// The guests that the status leaves out, because they were never seen running.
    pub stopped: Vec<GuestView>,
    pub templates: Vec<GuestView>,
    pub guest_refusals: GuestRefusals,
    /// Counts since the service started.
    pub tally: Counters,
    /// The valid notification links that keep a host on for another hour. With them, the web server
    /// can refuse a wrong link without waiting for a turn. They appear in no document.
    pub links: crate::ledger::HourLinks,
    /// What the timeline is worked out from.
    pub outlook: Outlook,
    /// When hosts are next on for a scrub or a renewal.
    pub upkeep: Vec<WindowView>,
    pub off_periods: BTreeMap<HostName, OffPeriods>,
    /// All hosts, each after the servers that it needs at its boot.
    pub wake_order: Vec<HostName>,
}

impl Published {
    /// When the hosts are on in the next so many `days`; `None` while there is no policy.
    pub fn timeline(&self, days: u32) -> Option<Timeline> {
        let policy = self.policy.as_deref()?;
        Some(Timeline::new(policy, &self.backups, &self.outlook, self.status.at, days))
    }

    /// What is published before the first plan exists.
    pub fn unplanned(status: Status) -> Published {
        let plan = PlanView::of(&Plan::default(), &status);
        Published {
            status,
            plan,
            policy: None,
            backups: Vec::new(),
            stopped: Vec::new(),
            templates: Vec::new(),
            guest_refusals: GuestRefusals::default(),
            tally: Counters::default(),
            links: Default::default(),
            outlook: Default::default(),
            upkeep: Vec::new(),
            off_periods: BTreeMap::new(),
            wake_order: Vec::new(),
        }
    }
}

#[cfg(any(test, feature = "test-support"))]
impl Status {
    /// The status of an armed service outside the cluster `home`, before its first observation.
    pub fn blank(civil: Timestamp) -> Status {
        let at = Moment { civil, monotonic: std::time::Duration::ZERO };
        ServiceState::new("home", Mode::Act, Here::Outside).blank_status(at)
    }
}
