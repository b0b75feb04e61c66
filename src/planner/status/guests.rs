//! Guests as all interfaces show them: where they run, where their rule places them, what `spot`
//! did to them, and which cannot migrate.

use std::collections::BTreeSet;

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_messages::{codes, list};
use spot_model::request::{Migration, Request};
use spot_model::{GuestKind, HostName, Observation, ObservedGuest, RunState, Tier, Vmid};
use spot_policy::{BytesPerSecond, GuestRule, GuestTraits, Matcher, Otherwise, Policy};

use super::idle_load::{LearnedLoadView, is_idle_by_risen_level};
use super::night::CarrierView;
use crate::detect::really_runs;
use crate::facts::GuestPhase;
use crate::facts::guests::obstacle::tag_or_rule_for_shutdown;
use crate::facts::input::graph::Graph;
use crate::facts::input::storage_servers::StorageServers;
use crate::facts::usage::idle_watch::why_unreadable;
use crate::ledger::{GuestRecord, GuestState, Lease, Ledger, StopCause};
use crate::plan::reports::never_idle::NeverIdle;
use crate::plan::{GuestUse, ImmobileGuest, Plan};

codes! {
    /// PVE's status of a guest; `Other` is `stopped`, `paused`, …
    RunCode { Running "running" }
}

codes! {
    /// What becomes of a guest while none of its preferred hosts is on.
    OtherwiseCode {
        Migrate "migrate"
        Hibernate "hibernate"
        ShutDown "shutdown"
        KeepAwake "keep-awake"
    }
}

/// A guest that runs, or that `spot` stopped.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GuestView {
    pub vmid: Vmid,
    pub kind: GuestKind,
    /// The name in PVE, or the last known one.
    pub name: Option<String>,
    pub host: HostName,
    pub status: RunCode,
    // How it was stopped: by `spot`, with its host, or in a migration that it did not survive.
    #[serde(rename = "put_away")]
    pub stop_record: Option<StoppedBySpotView>,
    /// When a person, a program or the guest itself stopped it: it stays off.
    pub left_off: Option<Timestamp>,
    /// Requested by its owner, and not yet seen running there.
    pub asked: Option<GuestLeaseView>,
    /// Where its rule places it; `null` without a rule or policy.
    pub rule: Option<GuestRuleView>,
    /// For a guest without a rule on a host that may sleep: the tag or rule that has it shut down with
    /// that host. Absent for a guest of the HA manager, which `spot` never shuts down.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rule_advice: Option<String>,
    /// Why it does not move to a host that it prefers, although that is on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub why_here: Option<String>,
    /// Set while it is in use, if `spot` might stop it or its host has `idle:`.
    pub in_use: Option<GuestUse>,
    /// Set while it is in use, if even its idle load counts as use.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub never_idle: Option<NeverIdle>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub learned: Option<LearnedLoadView>,
    /// Why PVE's history of its load could not be read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub history_unreadable: Option<String>,
    /// Its load has counted as use for days, until its idle level rose. Only the service reads this.
    #[serde(skip)]
    pub is_idle_by_risen_level: bool,
    /// It runs because somebody asked `spot` for it, so `spot down --guest` may stop it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub started_on_request: bool,
    /// The guests that it needs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub needs: Vec<Vmid>,
    /// The hosts and machines that it needs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub needs_hosts: Vec<HostName>,
    /// The running guests that need it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub needed_by: Vec<Vmid>,
}

/// `spot up --guest`: where the guest should run, until when, and who asked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GuestLeaseView {
    pub host: HostName,
    pub until: Timestamp,
    pub by: String,
}

/// The placement rule that matches a guest.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GuestRuleView {
    /// The guest runs on the first of these that is on, has a reason to be on, and is ready.
    pub prefer: Vec<HostName>,
    pub otherwise: OtherwiseCode,
    pub pinned: bool,
    /// The condition of `in_use.when`.
    pub in_use_when: Option<String>,
}

impl From<&GuestRule> for GuestRuleView {
    fn from(rule: &GuestRule) -> GuestRuleView {
        let otherwise = match rule.otherwise {
            Otherwise::Migrate => OtherwiseCode::Migrate,
            Otherwise::Hibernate { .. } => OtherwiseCode::Hibernate,
            Otherwise::ShutDown => OtherwiseCode::ShutDown,
            Otherwise::KeepAwake => OtherwiseCode::KeepAwake,
        };
        let when = rule.use_settings().and_then(|settings| settings.when.as_ref());

        GuestRuleView {
            prefer: rule.prefer.clone(),
            otherwise,
            pinned: rule.pinned,
            in_use_when: when.map(ToString::to_string),
        }
    }
}

/// What `spot` did to a guest to power its host off; it is undone when the host is back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StoppedBySpotView {
    pub how: StopCause,
    pub since: Timestamp,
    /// A sentence that says why it was not migrated, or that its migration is under way.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub why: Option<String>,
    /// Its host is lost, so the guest may still be running. It is started again if it has stopped.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub out_of_reach: bool,
}

impl StoppedBySpotView {
    pub fn of(ledger: &Ledger, vmid: Vmid) -> Option<StoppedBySpotView> {
        let record = ledger.guest(vmid);
        let (last, how) = record.stopped()?;
        let why =
            record.not_moved.as_ref().map(|why| format!("It was not migrated, because it {why}."));
        Some(StoppedBySpotView {
            how,
            since: last.at,
            why,
            out_of_reach: ledger.may_still_run(vmid),
        })
    }

    /// The stop of a guest by a request that is still in flight. The ledger records a stop only
    /// when the request has ended, and a migration may hang for hours.
    fn by_request(ledger: &Ledger, vmid: Vmid) -> Option<StoppedBySpotView> {
        let (_, _, sent) =
            ledger.in_flight().find(|(.., sent)| sent.request.guest() == Some(vmid))?;
        let (how, why) = match &sent.request {
            Request::Migrate { to, how: Migration::Restart, .. } => (
                StopCause::ShutDown,
                Some(format!(
                    "It was shut down for its migration to {to}, which has not finished."
                )),
            ),
            Request::ShutDownGuest { .. } => (StopCause::ShutDown, None),
            Request::Hibernate { .. } => (StopCause::Hibernated, None),
            Request::Migrate { .. }
            | Request::StartGuest { .. }
            | Request::ResumeGuest { .. }
            | Request::Wake { .. }
            | Request::PowerOff { .. } => return None,
        };

        Some(StoppedBySpotView { how, since: sent.requested_at, why, out_of_reach: false })
    }
}

impl GuestLeaseView {
    /// The last lease to end that a person or program took for `guest`.
    pub fn of<'a>(
        leases: impl Iterator<Item = (&'a HostName, &'a Lease)>,
        guest: Vmid,
    ) -> Option<GuestLeaseView> {
        let (until, host, by) = leases
            .filter(|(_, lease)| lease.guest == Some(guest) && lease.origin.is_requested())
            .filter_map(|(host, lease)| Some((lease.until?, host, &lease.by)))
            .max_by_key(|(until, ..)| *until)?;
        Some(GuestLeaseView { host: host.clone(), until, by: by.clone() })
    }
}

/// A guest that cannot migrate, and what will happen to it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ImmobileGuestView {
    pub guest: Vmid,
    pub host: HostName,
    /// `has a PCI device (hostpci0)`
    pub why: String,
    /// `will be shut down when host3 turns off`
    pub then: String,
    /// Both in one sentence.
    pub sentence: String,
    /// The shortest fix; absent unless it keeps its host on because it has no rule.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub remedy: Option<String>,
    /// Set if it keeps its host on for another cause than a missing rule.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub keeps_on: Option<CarrierView>,
    /// Whether it goes on running where it is. Only the service itself reads this.
    #[serde(skip)]
    pub stays: bool,
}

impl From<&ImmobileGuest> for ImmobileGuestView {
    fn from(forecast: &ImmobileGuest) -> ImmobileGuestView {
        ImmobileGuestView {
            guest: forecast.guest,
            host: forecast.host.clone(),
            why: forecast.why.to_string(),
            then: forecast.consequence.clone(),
            sentence: forecast.sentence(),
            remedy: forecast.remedy.clone(),
            keeps_on: forecast.other_cause.as_ref().map(|cause| {
                CarrierView::of_guest(&forecast.host, forecast.guest, &cause.why, &cause.remedy)
            }),
            stays: !forecast.stops,
        }
    }
}

pub(super) fn guests(
    policy: Option<&Policy>,
    seen: &Observation,
    ledger: &Ledger,
    plan: &Plan,
) -> Vec<GuestView> {
    let mut leases: Vec<(&HostName, &Lease)> = Vec::new();
    for (host, desired) in &plan.desired {
        let for_guests = desired.leases.iter().filter(|lease| lease.guest.is_some());
        leases.extend(for_guests.map(|lease| (host, lease)));
    }

    let matcher = policy.map(Policy::matcher);
    let mut views = Vec::new();
    for (&vmid, guest) in &seen.guests {
        let record = ledger.guests.get(&vmid);
        let phase = GuestPhase::of(vmid, guest, ledger.guest(vmid), seen);
        let runs = !guest.template && !phase.is_stopped();
        let mut stop_record = StoppedBySpotView::of(ledger, vmid);
        // The ledger records a start only when the cause of the host's boot is known.
        stop_record.take_if(|stop| {
            let has_started_since = guest.up_since(seen.at.civil) > Some(stop.since);
            (stop.how == StopCause::WithHost || has_started_since)
                && really_runs(ledger, seen, vmid, guest)
        });
        if stop_record.is_none() && !runs {
            stop_record = StoppedBySpotView::by_request(ledger, vmid);
        }
        let left_off = match record.and_then(|record| record.last.as_ref()) {
            Some(last) if last.what == GuestState::Off && !runs => Some(last.at),
            Some(_) | None => None,
        };
        // A guest on a host that is off or starting is not known to be stopped, but it is awaited.
        let is_unseen = matches!(phase, GuestPhase::OutOfReach | GuestPhase::Unreported)
            && !ledger.may_still_run(vmid)
            && ledger.guest(vmid).runs().is_none();
        let asked = lease_to_start(&leases, ledger, vmid)
            .filter(|lease| !runs || is_unseen || lease.host != guest.host);

        let is_shown = runs || stop_record.is_some() || asked.is_some() || left_off.is_some();
        if !is_shown {
            continue;
        }

        // For some minutes, PVE goes on listing the guests of a host that has left as running, even
        // after its next boot.
        let may_be_from_before_stop = stop_record.is_some()
            && (guest.status == RunState::Running || ledger.host(&guest.host).ready.is_none());
        let is_stale = runs && (seen.is_absent(&guest.host) || may_be_from_before_stop);
        let status = if phase.is_stopped() {
            &RunState::Stopped
        } else if is_stale || phase == GuestPhase::Unconfirmed {
            &RunState::Unknown
        } else {
            &guest.status
        };
        views.push(GuestView {
            status: status.word().into(),
            stop_record,
            left_off,
            asked,
            why_here: plan.reports.uninvited.get(&vmid).cloned(),
            in_use: plan.reports.in_use.get(&vmid).copied(),
            never_idle: plan.reports.never_idle.get(&vmid).cloned(),
            learned: LearnedLoadView::of(policy, seen, ledger, vmid),
            history_unreadable: why_unreadable(seen, vmid).map(str::to_owned),
            is_idle_by_risen_level: is_idle_by_risen_level(ledger, vmid),
            ..GuestView::of(vmid, guest, record, policy.zip(matcher.as_ref()))
        });
    }

    with_needs(views, policy, seen, ledger)
}

/// The lease that asks for a guest to run. A lease does not count if a person has stopped the guest
/// since it began.
fn lease_to_start(
    leases: &[(&HostName, &Lease)],
    ledger: &Ledger,
    vmid: Vmid,
) -> Option<GuestLeaseView> {
    let still_asking = leases.iter().copied().filter(|(_, lease)| {
        lease.guest == Some(vmid) && ledger.guest(vmid).manual_stop_since(lease.since).is_none()
    });
    GuestLeaseView::of(still_asking, vmid)
}

/// The guests that `listed` leaves out, except templates. `spot` has never seen them running.
pub fn stopped_guests(
    policy: Option<&Policy>,
    seen: &Observation,
    ledger: &Ledger,
    listed: &[GuestView],
) -> Vec<GuestView> {
    let listed: BTreeSet<Vmid> = listed.iter().map(|guest| guest.vmid).collect();
    let matcher = policy.map(Policy::matcher);
    let views = seen
        .guests
        .iter()
        .filter(|(vmid, guest)| !guest.template && !listed.contains(vmid))
        .map(|(vmid, guest)| {
            let rules = policy.zip(matcher.as_ref());
            let mut view = GuestView::of(*vmid, guest, ledger.guests.get(vmid), rules);
            if GuestPhase::of(*vmid, guest, ledger.guest(*vmid), seen).is_stopped() {
                view.status = RunState::Stopped.word().into();
            }
            view
        })
        .collect();

    with_needs(views, policy, seen, ledger)
}

/// The templates, which no other list includes.
pub fn templates(seen: &Observation) -> Vec<GuestView> {
    seen.guests
        .iter()
        .filter(|(_, guest)| guest.template)
        .map(|(vmid, guest)| GuestView::of(*vmid, guest, None, None))
        .collect()
}

fn with_needs(
    mut guests: Vec<GuestView>,
    policy: Option<&Policy>,
    seen: &Observation,
    ledger: &Ledger,
) -> Vec<GuestView> {
    let Some(policy) = policy else { return guests };
    let servers = StorageServers::find(Some(policy), seen, ledger);
    let graph = Graph::with(policy, seen, ledger, &servers);

    for guest in &mut guests {
        guest.needs = graph.needs_of(guest.vmid).collect();
        guest.needs_hosts = graph.hosts_needed_by(guest.vmid).cloned().collect();
        guest.needed_by = graph
            .users_of(guest.vmid)
            .filter(|user| ledger.guest(*user).runs().is_some())
            .collect();
    }
    guests
}

impl GuestView {
    /// The sentence that names the thresholds and the condition by which this guest counts as in
    /// use. `None` if it is not in use.
    pub fn use_signs(&self) -> Option<String> {
        let in_use = self.in_use?;
        let when = self.rule.as_ref().and_then(|rule| rule.in_use_when.as_ref());
        let rate = in_use.bytes_per_second.map(BytesPerSecond);
        let sent = in_use.sent_bytes_per_second.map(BytesPerSecond);
        let received = in_use.received_bytes_per_second.map(BytesPerSecond);
        let signs = [
            in_use.cpu_percent.map(|percent| format!("at {percent} % CPU usage or more")),
            rate.map(|rate| format!("at {rate} or more of network and disk traffic")),
            sent.map(|rate| format!("while it sends {rate} or more")),
            received.map(|rate| format!("while it receives {rate} or more")),
            when.map(|condition| format!("while {condition} is true or its signal cannot be read")),
        ];

        let signs = list(signs.into_iter().flatten());
        (!signs.is_empty()).then(|| format!("It counts as in use {signs}."))
    }

    /// What shows that this guest is in use: `is in use: 18 % CPU (busy from 10 %)`. `None` if it is
    /// not, or if no load has been measured.
    pub fn use_evidence(&self) -> Option<String> {
        let in_use = self.in_use?;
        let state = if in_use.over_at.is_some() { "was in use a moment ago" } else { "is in use" };
        Some(format!("{state}: {}", in_use.evidence()?))
    }

    /// Whether it ran when its host was lost, and nobody knows whether it still does.
    pub fn is_out_of_reach(&self) -> bool {
        self.stop_record.as_ref().is_some_and(|stop| stop.out_of_reach)
    }

    pub fn is_stopped(&self) -> bool {
        self.status.as_str() == RunState::Stopped.word()
    }

    /// What PVE and the rules say about a guest.
    fn of(
        vmid: Vmid,
        guest: &ObservedGuest,
        record: Option<&GuestRecord>,
        rules: Option<(&Policy, &Matcher<'_>)>,
    ) -> GuestView {
        let traits = GuestTraits::of(vmid, guest).or_known_name(|| record?.name.as_deref());
        let rule = rules.and_then(|(_, matcher)| matcher.rule(&traits));
        let rule_advice = rules.and_then(|(policy, _)| {
            let may_sleep = policy.host(&guest.host)?.tier != Tier::Low;
            (may_sleep && rule.is_none() && guest.ha.is_none())
                .then(|| tag_or_rule_for_shutdown(policy, vmid))
        });

        GuestView {
            vmid,
            kind: guest.kind,
            host: guest.host.clone(),
            status: guest.status.word().into(),
            stop_record: None,
            left_off: None,
            asked: None,
            started_on_request: record
                .is_some_and(|record| record.started_on_request && record.runs().is_some()),
            in_use: None,
            never_idle: None,
            learned: None,
            history_unreadable: None,
            is_idle_by_risen_level: false,
            rule: rule.map(GuestRuleView::from),
            rule_advice,
            why_here: None,
            needs: Vec::new(),
            needs_hosts: Vec::new(),
            needed_by: Vec::new(),
            name: traits.name.map(str::to_owned),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use spot_model::operation::OperationEvent;
    use spot_model::request::{Move, RequestResult};
    use spot_model::{Answer, Moment, ObservedHost, Question, StampedAnswer};

    use super::*;
    use crate::detect::notice;
    use crate::ledger::Entry;

    const GUEST: Vmid = Vmid(201);

    fn seen_at(minute: u64, status: RunState) -> Observation {
        let start: Timestamp = "2026-11-23T20:00:00Z".parse().unwrap();
        let monotonic = Duration::from_mins(minute);
        let mut seen = Observation::blank(Moment { civil: start + monotonic, monotonic });
        seen.quorate = Some(true);
        for host in ["host1", "host2"] {
            let uptime_seconds = Some(86_400 + monotonic.as_secs());
            let observed = ObservedHost { uptime_seconds, ..ObservedHost::plain(host, Some(true)) };
            seen.hosts.insert(host.into(), observed);
        }
        seen.guests.insert(GUEST, ObservedGuest::plain(GuestKind::Ct, "host2".into(), status));
        seen
    }

    /// Takes `seen` into the ledger, and returns how the guest is shown then.
    fn poll(ledger: &mut Ledger, seen: &Observation) -> GuestView {
        *ledger = notice(None, ledger, seen).1.into_owned();
        guests(None, seen, ledger, &Plan::default()).remove(0)
    }

    #[test]
    fn a_container_whose_migration_hangs_and_vanishes_was_stopped_by_spot() {
        let mut ledger = Ledger::default();
        let seen = seen_at(0, RunState::Running);
        poll(&mut ledger, &seen);

        let id = 1;
        let request_id = 1;
        let at = seen.at.civil;
        let upid = "UPID:host2".to_owned();
        let request = Request::Migrate {
            guest: GUEST,
            kind: GuestKind::Ct,
            from: "host2".into(),
            to: "host1".into(),
            how: Migration::Restart,
            local_disks: false,
            bandwidth: None,
            timeout_seconds: None,
        };
        let intended =
            OperationEvent::Intended { request_id, request, at, by_configured_votes: false };
        let answer = RequestResult::Accepted { task: Some(upid.clone()) };
        let host = Some("host2".into());
        for entry in [
            Entry::GuestRunning { guest: GUEST, why: String::new(), by_others: false, host },
            Entry::Begun { id, purpose: Move::Drain("host2".into()), because: String::new() },
            Entry::Progress { id, event: intended },
            Entry::Progress { id, event: OperationEvent::Answered { request_id, answer } },
        ] {
            ledger.write(at, &entry, &[]).unwrap();
        }

        let hanging = poll(&mut ledger, &seen_at(5, RunState::Stopped)).stop_record.unwrap();
        assert!(hanging.why.unwrap().contains("for its migration to host1"));

        let mut seen = seen_at(20, RunState::Stopped);
        let no_such_task = StampedAnswer { asked: seen.at, answer: Ok(Answer::Task(None)) };
        seen.answers.insert(Question::Task(upid), no_such_task);
        poll(&mut ledger, &seen);
        let afterwards = poll(&mut ledger, &seen_at(25, RunState::Stopped));

        assert!(!ledger.has_request_for(GUEST));
        assert_eq!(afterwards.stop_record.map(|stopped| stopped.how), Some(StopCause::ShutDown));
    }

    #[test]
    fn a_guest_that_runs_again_is_not_shown_as_stopped_with_its_host() {
        let mut ledger = Ledger::default();
        let seen = seen_at(0, RunState::Running);
        poll(&mut ledger, &seen);
        let host = Some("host2".into());
        let runs = Entry::GuestRunning { guest: GUEST, why: String::new(), by_others: false, host };
        ledger.write(seen.at.civil, &runs, &[]).unwrap();

        let mut lost = seen_at(5, RunState::Unknown);
        lost.hosts.insert("host2".into(), ObservedHost::plain("host2", Some(false)));
        assert!(poll(&mut ledger, &lost).stop_record.is_some());

        // The API of host2 does not respond yet, so the cause of its boot is still unknown.
        let booting = |minute| {
            let mut seen = seen_at(minute, RunState::Running);
            seen.hosts.insert("host2".into(), ObservedHost::plain("host2", Some(true)));
            seen
        };
        let may_be_outdated = poll(&mut ledger, &booting(10));
        assert!(may_be_outdated.stop_record.is_some());

        let started = poll(&mut ledger, &booting(11));
        assert!(ledger.guest(GUEST).runs().is_none());
        assert_eq!((started.status, started.stop_record), (RunCode::Running, None));
    }
}
