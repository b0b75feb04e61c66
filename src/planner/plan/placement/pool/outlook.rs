//! What each plan notes about a host, so that the status can work out its later hours on demand:
//! the reasons that it has beside its windows and its vote, and what keeps it on or off.

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{ReasonCode, phrase};
use spot_model::request::Move;
use spot_model::{HostName, Vmid};
use spot_policy::{HostSettings, Inhibitor, Policy, WakeAhead};

use super::stay::{
    LastingObstacle, SHORTEST_VOTE_TURN, is_independent_of_vote, is_manual, lasting_obstacle,
    may_end_early, was_rebooted_in,
};
use crate::ledger::{AttemptKind, Lease, OnKind, Postponement, SHORTEST_SLEEP};
use crate::plan::constraints::inhibit::backups::waits_for_backups;
use crate::plan::constraints::rules::is_backup_running;
use crate::plan::context::PlanContext;
use crate::plan::placement::staying::{kept_for_others, only_always_on, stuck_after_its_start};
use crate::plan::state::HostState;
use crate::reasons::activity::{WATCHES_FOR, use_state};
use crate::reasons::in_use::{self, USUAL_WAIT_AT_MOST};
use crate::reasons::load::{SPIKES_DELAY_AT_MOST, UseState};
use crate::reasons::pause::{ActivePause, pauses};
use crate::reasons::schedule::{boot_time, end_of_min_on, shortest_sleep, sleep_before_backups};
use crate::reasons::storage::keeps_server_on;
use crate::reasons::wake_blocks::may_wake;
use crate::reasons::{
    DesiredState, Guest, Reason, ReasonSource, Wish, backup_needs, early_end, outage,
    pause_against, requests, wake_card,
};

/// Anything whose end is not known is assumed to last for this long at most.
pub const MAX_UNKNOWN_LENGTH: Duration = USUAL_WAIT_AT_MOST;
/// A guest that has a spike, or has not been measured yet, delays a sleep by this much at most
/// unless it turns out to be in use.
pub const USE_KNOWN_WITHIN: Duration = WATCHES_FOR.saturating_add(SPIKES_DELAY_AT_MOST);
/// The migrations before a sleep are assumed to take this long at most.
const ASSUMED_DRAIN: Duration = Duration::from_mins(10);

/// What a forecast assumes of everything whose end nobody knows, such as a film, a backup or a
/// defect: that it ends at once, or that it lasts as long as it may. Hours in which the two
/// forecasts differ are shown as open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    Early,
    Late,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HostOutlook {
    /// It is on or starting, and not on its way off.
    pub is_on: bool,
    /// Why it stays on until a person says otherwise: it is frozen or drained.
    pub set_aside: Option<String>,
    /// Why it cannot go off once it is on.
    pub obstacle: Option<(OnKind, String)>,
    /// Until when `min_on` keeps it on after its present boot.
    pub end_of_min_on: Option<Timestamp>,
    /// Its sleep would wait for a backup that runs now.
    pub has_running_backup: bool,
    /// The times in which its sleep would wait for a backup to start.
    pub waits_for_backups: Vec<Range<Timestamp>>,
    /// Its present reasons and its bookings.
    pub stays: Vec<ForeseenStay>,
    /// The times in which its windows do not count.
    pub pauses: Vec<Range<Timestamp>>,
    /// The parts of the pauses in which not even new demand wakes the host.
    pub pauses_against_demand: Vec<Range<Timestamp>>,
    /// The whole windows whose cheapest hours are not known yet, each with its policy.
    pub unpriced: Vec<(String, Range<Timestamp>)>,
    /// It is lost, or its last wake has failed.
    pub may_be_broken: bool,
    /// Until when a signal may keep it off.
    pub may_be_off_until: Option<Timestamp>,
    /// The hosts that need it for as long as they are on.
    pub users: Vec<HostName>,
    /// The host does not go off if a window opens within this time.
    pub shortest_sleep: Duration,
    /// How long its guests may take to leave it.
    pub drain_time: Duration,
    /// How long before a window it is woken.
    pub lead: Duration,
    /// How long before the backups of each policy the host is woken.
    pub backup_leads: BTreeMap<String, Duration>,
}

/// A time in which a host has a reason to be on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ForeseenStay {
    pub from: Timestamp,
    pub earliest_end: Timestamp,
    pub latest_end: Timestamp,
    pub kind: OnKind,
    pub sentence: String,
    /// Quiet hours and pauses apply to it, as to a window.
    pub is_routine: bool,
    pub trust: Trust,
    /// How long before this stay its host is woken. `None` means as early as for a window.
    pub lead: Option<Duration>,
    pub guest_elsewhere: Option<GuestElsewhere>,
}

/// A guest that is booked on one host and is still on another. If that one goes off first, the
/// guest stays there, and the booking moves to it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GuestElsewhere {
    pub vmid: Vmid,
    pub host: HostName,
    pub runs: bool,
}

/// How a stay counts when the voters are chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trust {
    /// From this time on, the stay may earn its host a turn with the vote.
    From(Timestamp),
    /// The stay does not get its host the vote, but lets it keep a vote that it has.
    KeepsVote,
    /// A person may switch the host off at any moment: it was switched on or rebooted manually.
    PowerButton,
    /// The stay has no bearing on the votes.
    Ignored,
}

impl HostOutlook {
    /// A host of which only the policy is known.
    pub fn by_policy(settings: &HostSettings) -> HostOutlook {
        let lead = match settings.ahead {
            WakeAhead::By(lead) => lead,
            WakeAhead::Auto => Duration::from_mins(1),
        };
        let shortest_sleep = settings.min_off.max(SHORTEST_SLEEP);
        HostOutlook { shortest_sleep, lead, ..HostOutlook::default() }
    }

    pub(super) fn new(
        ctx: &PlanContext<'_>,
        host: &HostName,
        settings: &HostSettings,
    ) -> HostOutlook {
        let record = ctx.ledger.host(host);
        let state = ctx.state(host);
        let is_on = state.serves() || matches!(state, HostState::Waking(_));
        let mut outlook = HostOutlook { is_on, ..HostOutlook::by_policy(settings) };
        let Some(desired) = ctx.desired_state(host) else { return outlook };

        if let Some(cause) = desired.left_alone.as_ref().or(desired.drained.as_ref()) {
            let is_sent_off = desired.left_alone.is_none() && record.is_sent_off_after_drain();
            // The forecast for the reply to `spot up` is made before the wake has begun.
            let is_woken = desired.left_alone.is_none()
                && desired.wanted()
                && may_wake(ctx, host, &desired.reasons).is_ok();
            let is_on = is_on || is_woken;

            outlook.set_aside = (is_on && !is_sent_off).then(|| cause.sentence.clone());
            outlook.pauses.push(beginning(ctx)..Timestamp::MAX);
            outlook.pauses_against_demand.clone_from(&outlook.pauses);
            if !is_on {
                return outlook;
            }
        }

        let present = ctx
            .reasons(host)
            .iter()
            .filter_map(|reason| ForeseenStay::for_reason(ctx, host, reason));
        let booked = record.bookings.iter().map(|booking| ForeseenStay {
            guest_elsewhere: GuestElsewhere::of(ctx, host, booking),
            ..ForeseenStay::booked(booking)
        });

        outlook.add_pauses(ctx, host);
        let may_be_broken = state == HostState::Lost
            || (!record.member && record.failure(AttemptKind::Wake).is_some());
        let signal_ends = ctx.pausing_signal(host).map(|_| ctx.now + MAX_UNKNOWN_LENGTH);

        outlook.lead = ctx.lead(host);
        if matches!(settings.ahead, WakeAhead::Auto) {
            outlook.allow_for_starts(ctx, host);
        }

        HostOutlook {
            obstacle: obstacle(ctx, host),
            end_of_min_on: foreseen_end_of_min_on(ctx, host, settings, desired),
            has_running_backup: is_on
                && !settings.uninhibited.contains(&Inhibitor::Backups)
                && is_backup_running(ctx, host),
            waits_for_backups: waits_for_backups(ctx, host),
            stays: present.chain(booked).chain(ForeseenStay::for_use(ctx, host)).collect(),
            may_be_broken,
            drain_time: if has_migrating_guests(ctx, host) {
                ASSUMED_DRAIN
            } else {
                Duration::ZERO
            },
            may_be_off_until: signal_ends,
            users: users(ctx, host),
            shortest_sleep: shortest_sleep(record, settings)
                .max(sleep_before_backups(ctx, host, settings)),
            ..outlook
        }
    }

    /// Adds the pause that is in force, and the times off that are booked.
    fn add_pauses(&mut self, ctx: &PlanContext<'_>, host: &HostName) {
        let lasts = |pause: &ActivePause| pause.outlasts_wake() || !ctx.request_ends_shutdown(host);

        if let Some(pause) = pauses(ctx, host).into_iter().find(lasts) {
            self.pauses.push(beginning(ctx)..pause.end());
        }

        let later_demand = Wish::demand(Timestamp::MAX);
        if let Some(pause) = pause_against(ctx, host, later_demand).filter(lasts) {
            self.pauses_against_demand.push(beginning(ctx)..pause.end());
        }

        for booking in &ctx.ledger.host(host).off_bookings {
            self.pauses.push(booking.from..booking.until);
            self.pauses_against_demand.push(booking.from..booking.until);
        }
    }

    /// Works out the leads of later wakes. The present lead includes time for guests only while the
    /// host sleeps, and only for its next window. Later wakes must also allow for the startup
    /// delays of the guests that stop with the host.
    fn allow_for_starts(&mut self, ctx: &PlanContext<'_>, host: &HostName) {
        let seconds_for_incoming = ctx.incoming_guests(host).seconds;
        let record = ctx.ledger.host(host);
        // A wake that has begun keeps its whole lead until the window opens.
        let has_begun = record.expected.as_ref().is_some_and(|wake| ctx.now < wake.opens);
        let boot = match record.boot_seconds() {
            Some(measured) if has_begun => Duration::from_secs(measured),
            Some(_) | None => self.lead.saturating_sub(Duration::from_secs(seconds_for_incoming)),
        };

        for (policy, jobs) in ctx.policy.backups(host) {
            let starts = backup_needs::time_after_a_sleep(ctx, host, policy);
            self.backup_leads.insert(policy.to_owned(), boot + starts.saturating_sub(jobs.before));
        }

        if seconds_for_incoming == 0
            || ctx.next_opening(host).is_some_and(|window| window.for_backups)
        {
            let restarted = ctx.guests_on(host).filter(|guest| {
                let will_stop_with_host =
                    guest.record.runs().is_some() && guest.may_sleep_with_host();
                guest.record.should_run() || will_stop_with_host
            });
            let delay_seconds = restarted
                .filter_map(|guest| ctx.seen.guest_facts(guest.vmid)?.startup_seconds)
                .map(u64::from)
                .sum();
            self.lead = boot + Duration::from_secs(delay_seconds);
        }
    }

    /// The times in which the windows of the host do not count, under this assumption about open
    /// ends.
    pub fn pauses_if(&self, ending: Ending) -> impl Iterator<Item = Range<Timestamp>> {
        let possible = match ending {
            Ending::Early => None,
            Ending::Late => self.may_be_off_until,
        };
        self.pauses.iter().cloned().chain(possible.map(|until| Timestamp::MIN..until))
    }

    /// The shortest time between two reasons in which the host goes off. If the second one comes
    /// close while guests are still migrating, the sleep is called off.
    pub fn shortest_gap_if(&self, ending: Ending) -> Duration {
        match ending {
            Ending::Early => self.shortest_sleep,
            Ending::Late => self.shortest_sleep + self.drain_time,
        }
    }

    /// Whether the hours that `policy` has `at` that time may move once there are prices.
    pub fn awaits_prices(&self, policy: &str, at: Timestamp) -> bool {
        self.unpriced.iter().any(|(name, window)| name == policy && window.contains(&at))
    }

    pub fn never_returns_if(&self, ending: Ending) -> bool {
        self.may_be_broken && ending == Ending::Late
    }

    pub fn is_paused_at(&self, at: Timestamp, ending: Ending) -> bool {
        self.pauses_if(ending).any(|pause| pause.contains(&at))
    }

    pub fn is_closed_to_demand_at(&self, at: Timestamp, ending: Ending) -> bool {
        self.pauses_against_demand.iter().any(|pause| pause.contains(&at))
            || (ending == Ending::Late && self.may_be_off_until.is_some_and(|until| at < until))
    }

    /// The end of the quiet hours that keep it from being woken in time for `at`, if any do.
    pub fn quiet_until(
        &self,
        policy: &Policy,
        host: &HostName,
        at: Timestamp,
    ) -> Option<Timestamp> {
        let quiet = policy.quiet_now(host, at).filter(|quiet| quiet.opens + self.lead <= at)?;
        Some(quiet.closes.unwrap_or(Timestamp::MAX))
    }
}

impl ForeseenStay {
    /// A stay that may end at once, and has no bearing on the votes.
    pub fn open(from: Timestamp, kind: OnKind, sentence: String) -> ForeseenStay {
        ForeseenStay {
            from,
            earliest_end: from,
            latest_end: from + MAX_UNKNOWN_LENGTH,
            kind,
            sentence,
            is_routine: false,
            trust: Trust::Ignored,
            lead: None,
            guest_elsewhere: None,
        }
    }

    pub fn end(&self, ending: Ending) -> Timestamp {
        match ending {
            Ending::Early => self.earliest_end,
            Ending::Late => self.latest_end,
        }
    }

    fn ending_at(self, until: Option<Timestamp>) -> ForeseenStay {
        let until = until.unwrap_or(Timestamp::MAX);
        ForeseenStay { earliest_end: until, latest_end: until, ..self }
    }

    /// The stay for a present reason of `host`. `None` for windows, upkeep and votes, which the
    /// forecast works out by itself.
    fn for_reason(ctx: &PlanContext<'_>, host: &HostName, reason: &Reason) -> Option<ForeseenStay> {
        let is_foreseen = matches!(reason.code, ReasonCode::Window | ReasonCode::Ahead)
            || reason.source == ReasonSource::Upkeep
            || reason.kind() == OnKind::Vote;
        // The late forecast lets a signal keep the users of a storage off. It must not also assume
        // that they go on using that storage, or those hours would look certain.
        let follows_users = reason.code == ReasonCode::Storage
            && users(ctx, host).iter().any(|user| ctx.pausing_signal(user).is_some());
        if is_foreseen || follows_users {
            return None;
        }

        let trust = if !is_independent_of_vote(reason) || reason.kind() == OnKind::Guests {
            Trust::Ignored
        } else if is_manual(ctx, host, reason) || was_rebooted_in(ctx, host, reason) {
            Trust::PowerButton
        } else if reason.source == ReasonSource::Postponed {
            Trust::KeepsVote
        } else if reason.until.is_none() || may_end_early(&reason.code) {
            Trust::From(reason.since + SHORTEST_VOTE_TURN)
        } else {
            Trust::From(reason.since)
        };

        let open = ForeseenStay::open(beginning(ctx), reason.kind(), reason.sentence.clone());
        let is_routine = reason.kind() == OnKind::Schedule;
        let stay = ForeseenStay { from: reason.since.min(open.from), trust, is_routine, ..open };

        Some(if stay.kind == OnKind::Person || reason.source == ReasonSource::Notice {
            let stay = stay.ending_at(reason.until);
            let early_end = early_end::of_lease(ctx, host, reason).unwrap_or(Timestamp::MAX);
            let delay = unknown_upkeep(ctx, host);
            ForeseenStay {
                earliest_end: stay.earliest_end.min(early_end),
                latest_end: stay.latest_end.checked_add(delay).unwrap_or(Timestamp::MAX),
                ..stay
            }
        } else if matches!(reason.code, ReasonCode::Knock | ReasonCode::Signal) {
            ForeseenStay { latest_end: reason.until.unwrap_or(stay.latest_end), ..stay }
        } else {
            stay
        })
    }

    fn booked(lease: &Lease) -> ForeseenStay {
        let stay = ForeseenStay::open(
            lease.since,
            OnKind::Person,
            phrase!(REASONS, "booked", by = lease.by),
        );
        ForeseenStay { trust: Trust::From(lease.since), ..stay.ending_at(lease.until) }
    }

    /// The stay for a guest that is in use now, if the next sleep of `host` would wait for it.
    fn for_use(ctx: &PlanContext<'_>, host: &HostName) -> Option<ForeseenStay> {
        let guest =
            awaited_guests(ctx, host).min_by_key(|guest| !use_state(ctx, *guest).is_in_use())?;

        let sentence = phrase!(REASONS, "at_work/guest", guest = guest.vmid);
        let mut stay = ForeseenStay::open(beginning(ctx), OnKind::InUse, sentence);
        if !use_state(ctx, guest).is_in_use() {
            stay.latest_end = ctx.now + USE_KNOWN_WITHIN;
        }
        Some(ForeseenStay { trust: Trust::KeepsVote, ..stay })
    }
}

impl GuestElsewhere {
    fn of(ctx: &PlanContext<'_>, holder: &HostName, booking: &Lease) -> Option<GuestElsewhere> {
        let guest = ctx.guest(booking.guest?)?;
        let runs = guest.status.may_run();
        let is_evacuated = !guest.may_sleep_with_host()
            || guest.preferred_hosts().iter().any(|host| ctx.is_always_on(host));
        if requests::is_host_certain(ctx, holder, booking) || (runs && is_evacuated) {
            return None;
        }

        Some(GuestElsewhere { vmid: guest.vmid, host: guest.host.clone(), runs })
    }
}

/// The guests that are or may be in use, and for which the next sleep of `host` would wait.
pub(in crate::plan) fn awaited_guests<'a>(
    ctx: &PlanContext<'a>,
    host: &HostName,
) -> impl Iterator<Item = Guest<'a>> {
    let sleep = Postponement { due: ctx.now, is_saving: ctx.quorum_hosts.keeps_on(host) };
    ctx.running_on(host).filter(move |guest| {
        in_use::may_be_interrupted(*guest)
            && use_state(ctx, *guest) != UseState::Unused
            && in_use::limit(ctx, *guest, sleep).is_some()
    })
}

/// How long upkeep may delay the sleep of a host that has never told what is due.
fn unknown_upkeep(ctx: &PlanContext<'_>, host: &HostName) -> Duration {
    let has_upkeep = ctx.policy.host(host).is_some_and(|settings| settings.upkeep);
    let is_unread = ctx.ledger.host(host).upkeep.health.zone.is_none();
    if has_upkeep && is_unread { MAX_UNKNOWN_LENGTH } else { Duration::ZERO }
}

/// Whether guests may have to migrate before `host` sleeps.
fn has_migrating_guests(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let is_preferred = ctx.policy.guest_rules().iter().any(|rule| rule.prefer.contains(host));
    is_preferred || !ctx.runs_no_guest(host)
}

/// Until when `min_on` keeps a host on that is on, or is woken now.
fn foreseen_end_of_min_on(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &HostSettings,
    desired: &DesiredState,
) -> Option<Timestamp> {
    let record = ctx.ledger.host(host);
    if record.member && !ctx.ledger.power_off_progress(host).is_requested() {
        let afterwards = DesiredState { reasons: Vec::new(), ..desired.clone() };
        return end_of_min_on(ctx, host, settings, afterwards.commanded_off(record))
            .filter(|end| ctx.now < *end);
    }
    if !desired.wanted() || outage::affecting(ctx, host, None).is_some() {
        return None;
    }

    let woken = ctx.ledger.operation(&Move::Wake(host.clone())).map_or(ctx.now, |wake| wake.since);
    Some(ctx.now.max(woken + boot_time(record)) + settings.min_on)
}

/// A forecast begins at the time of its status, which may be a moment before that of the plan.
fn beginning(ctx: &PlanContext<'_>) -> Timestamp {
    ctx.seen.at.civil.min(ctx.now)
}

fn obstacle(ctx: &PlanContext<'_>, host: &HostName) -> Option<(OnKind, String)> {
    // The wake that brings an untested host up also counts as its test.
    let will_be_tested = !ctx.proven(host) && !ctx.state(host).serves();
    let obstacle = match lasting_obstacle(ctx, host) {
        Some(present) if !will_be_tested => present,
        Some(_) | None => LastingObstacle::StuckGuest(stuck_after_its_start(ctx, host)?),
    };

    Some(match obstacle {
        LastingObstacle::UnreliableWake => {
            (OnKind::Blocked, wake_card::obstacle(ctx, host)?.sentence)
        }
        LastingObstacle::StayTag => (OnKind::Guests, "the tag of a guest keeps it on".into()),
        LastingObstacle::StuckGuest(guest) => {
            (OnKind::Guests, format!("guest {} can be neither migrated nor stopped", guest.vmid))
        }
        LastingObstacle::NeededGuest => {
            (OnKind::Guests, "one of its guests is needed on another host".into())
        }
    })
}

/// The hosts that need a storage or a guest of `server`.
fn users(ctx: &PlanContext<'_>, server: &HostName) -> Vec<HostName> {
    // A guest of `server` is needed if all hosts are on, but not by those that are always on.
    let all_hosts = |_: &HostName| true;
    let has_needed_guest = kept_for_others(ctx, server, &all_hosts).is_some()
        && kept_for_others(ctx, server, &only_always_on).is_none();

    ctx.policy
        .hosts()
        .keys()
        .filter(|user| {
            keeps_server_on(ctx, user, server)
                || (has_needed_guest && needs_guest_of(ctx, user, server))
        })
        .cloned()
        .collect()
}

/// Whether a guest of `server` is needed for as long as the host `user` is on.
fn needs_guest_of(ctx: &PlanContext<'_>, user: &HostName, server: &HostName) -> bool {
    kept_for_others(ctx, server, &|host| host == user).is_some()
}
