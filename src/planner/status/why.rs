//! The document of `spot why HOST`: the parts of the status that concern one host.

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_messages::{ModeCode, ReasonCode, StateCode, Text, remedy_for_reason};
use spot_model::HostName;

use super::{
    BlockView, BookingView, CarrierView, HostView, LeaseView, NextSwitch, OperationView, Problem,
    Published, ReasonView, Status, VERSION, WindowView, week,
};
use crate::ledger::Wants;

/// `spot why HOST`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Why")]
pub struct WhyView {
    pub version: u32,
    pub cluster: Option<String>,
    pub at: Timestamp,
    pub mode: ModeCode,
    pub host: HostView,
    /// What is in progress for it.
    #[serde(rename = "undertakings")]
    pub operations: Vec<OperationView>,
    /// What is blocked in the whole cluster, which affects this host too.
    pub holds: Vec<BlockView>,
    /// Its problems, and those of the whole cluster.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub problems: Vec<Problem>,
    /// The times in which it is booked to be on or off.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub bookings: Vec<BookingView>,
    /// What would change its state, one sentence each.
    pub changes: Vec<Text>,
    /// The next window for it; `null` if there is none or no policy is known.
    pub next_window: Option<WindowView>,
    /// Set if it stays on for guests when all windows and leases have ended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub night: Option<CarrierView>,
}

impl Status {
    /// The details of one host; `None` if it is unknown.
    pub fn why(&self, host: &HostName) -> Option<WhyView> {
        let mut shown = self.hosts.iter().find(|shown| shown.name == *host)?.clone();
        for reason in shown.reasons.iter_mut().chain(&mut shown.main_reason) {
            if reason.code == ReasonCode::Votes {
                reason.remedy = self.vote_remedy(host);
            }
        }

        let concerns_host = |operation: &&OperationView| operation.host == *host;
        let is_cluster_wide = |hold: &&BlockView| hold.host.is_none() && hold.guest.is_none();
        let remedies = shown.holds.iter().map(|hold| hold.remedy.clone());

        Some(WhyView {
            version: VERSION,
            cluster: self.cluster.clone(),
            at: self.at,
            mode: self.mode.clone(),
            host: shown.clone(),
            operations: self.operations.iter().filter(concerns_host).cloned().collect(),
            holds: self.holds.iter().filter(is_cluster_wide).cloned().collect(),
            problems: self.problems_of(host),
            bookings: self
                .bookings
                .iter()
                .filter(|booking| booking.host == *host)
                .cloned()
                .collect(),
            changes: remedies.chain(shown.ends()).collect(),
            next_window: None,
            night: self.night.iter().find(|carrier| carrier.host == *host).cloned(),
        })
    }

    /// What would let the quorum do without the vote of `host`.
    pub fn vote_remedy(&self, host: &HostName) -> Text {
        let others: Vec<&HostView> =
            self.hosts.iter().filter(|other| other.name != *host && other.node.is_some()).collect();
        if others.iter().any(|other| other.state != StateCode::On) {
            return remedy_for_reason(&ReasonCode::Votes, host);
        }

        if self.votes.spare > Some(0) && others.iter().any(|other| other.switchable()) {
            "keep another host on in its place with `spot up HOST`; `spot quorum --advise` shows \
             other ways"
                .into()
        } else {
            "`spot quorum --advise` shows how the quorum could do without it".into()
        }
    }
}

impl HostView {
    /// Whether `reason` is a request of somebody who has asked for the same until later.
    pub fn has_longer_request(&self, reason: &ReasonView) -> bool {
        let requests = || self.leases.iter().filter(|lease| lease.wants == Wants::On);
        let is_outlasted = |lease: &LeaseView| {
            requests().any(|other| {
                (&other.by, other.guest) == (&lease.by, lease.guest) && lease.until < other.until
            })
        };

        // A reason does not say whose it is, so all requests with its end must be outlasted.
        let mut with_its_end = requests().filter(|lease| lease.until == reason.until).peekable();
        reason.code == ReasonCode::LeaseAwake
            && with_its_end.peek().is_some()
            && with_its_end.all(is_outlasted)
    }

    /// Whether it is off, and only its drain decides for how long. No window wakes a drained host, and
    /// `spot undrain` also ends a `spot down`, so the end of that changes nothing.
    pub fn is_off_until_undrained(&self) -> bool {
        self.draining
            && self.state == StateCode::Off
            && self.next_switch == Some(NextSwitch::StaysOff)
            && self
                .reasons
                .iter()
                .all(|reason| matches!(reason.code, ReasonCode::Emptying | ReasonCode::LeaseRest))
    }
}

impl Published {
    /// The details of one host, including its next window; `None` if it is unknown.
    pub fn why(&self, host: &HostName) -> Option<WhyView> {
        let now = self.status.at;
        let policy = self.policy.as_deref();
        let scheduled = policy.and_then(|policy| {
            let mut written = self.backups.clone();
            written.retain(|run| policy.is_on_for_backups(host, &run.storage));
            WindowView::next(policy, host, now, &written)
        });
        let backup = self.timeline(week::DAYS).and_then(|timeline| {
            week::backup_wakes(self, &timeline)
                .into_iter()
                .find(|wake| wake.host == *host && now < wake.opens)
        });
        let booked = self.status.booked_windows().into_iter().find(|window| window.host == *host);
        let upkeep = self.upkeep.iter().filter(|window| window.host == *host && window.opens > now);

        let next_window = scheduled
            .into_iter()
            .chain(booked)
            .chain(upkeep.cloned())
            .map(|window| week::with_pauses(window, self))
            .chain(backup)
            .min_by_key(|window| window.opens);
        Some(WhyView { next_window, ..self.status.why(host)? })
    }
}
