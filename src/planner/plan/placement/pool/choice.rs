//! Which hosts carry the guests that have no room on those that stay on anyway.
//!
//! Hosts that are on are chosen first. One that is off replaces them only if that is clearly
//! cheaper and will last.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use spot_messages::BlockCode;
use spot_model::{HostName, Vmid};
use spot_policy::{HostSettings, Inhibitor};

use super::cheapest::{cheapest, cost};
use super::hysteresis::{is_on_for_pool, may_start};
use super::overflow::{is_helper, margin_without};
use crate::facts::hosts::cost::{costs, saves_enough};
use crate::facts::hosts::sender::is_long_unreachable;
use crate::facts::hosts::wake_card::is_expected_to_wake;
use crate::facts::priority::pause::kept_off;
use crate::facts::{Blocker, Guest};
use crate::ledger::{AttemptKind, SAVING_LASTS};
use crate::plan::constraints::inhibit::{DrainPhase, inhibitors, no_stay_tag};
use crate::plan::context::PlanContext;
use crate::plan::placement::capacity::{Candidate, Reservations, demand};
use crate::plan::placement::demand::Demand;
use crate::plan::placement::evacuation::{candidate_among, stays_because_of_ha};
use crate::plan::placement::postponement::{SleepWatches, defers_replacement};
use crate::plan::placement::staying::{must_run, stuck_guest};
use crate::reasons::CarriedGuests;
use crate::reasons::schedule::openings;

/// A block that has stood for this long is not expected to end soon.
const LASTING_BLOCK: Duration = Duration::from_mins(30);
/// Added to the cost of a host that is going off, or was told to, so that it is chosen only if no
/// other set is enough.
const COST_OF_GOING_OFF: u64 = 1 << 40;
/// Hosts are exchanged at most once in this time.
const MIN_EXCHANGE_INTERVAL: Duration = Duration::from_hours(12);

#[derive(Clone, Debug, Default, PartialEq)]
pub struct PoolChoice {
    /// The hosts that were on without a reason when this choice was made.
    pub without_reason: BTreeSet<HostName>,
    /// Hosts that stay on whatever the pool chooses, and so may take guests.
    pub kept_on_anyway: BTreeSet<HostName>,
    /// The hosts that are on to carry guests, each with the guests that need it.
    pub carriers: BTreeMap<HostName, CarriedGuests>,
    /// The carriers that go off as soon as the cheaper hosts that replace them are ready.
    pub replaced: Vec<HostName>,
    /// Whether an exchange depends on answers about inhibitors, which are valid only briefly.
    pub needs_recent_answers: bool,
    /// Whether the configurations of all guests in question were known.
    pub certain: bool,
}

/// Chooses the hosts that carry guests from now on. `stays_on` says whether a host is on for long
/// by its own reasons.
pub fn choose_carriers(
    ctx: &PlanContext<'_>,
    sleep_watches: &mut SleepWatches,
    stays_on: impl Fn(&HostName) -> bool,
) -> PoolChoice {
    let problem = PoolProblem::new(ctx, stays_on, |_| true);
    let on = problem.cheapest_without_wakes();
    let mut carriers = problem.carriers(&on);

    let mut replaced = Vec::new();
    let exchange = problem.exchange(&on).filter(|cheaper| problem.exchange_lasts(&on, cheaper));
    let needs_recent_answers = exchange.is_some();
    if let Some(cheaper) = exchange
        && problem.can_exchange_now(&on, &cheaper, sleep_watches)
    {
        let next = problem.carriers(&cheaper);
        replaced.extend(carriers.keys().filter(|host| !next.contains_key(*host)).cloned());
        // The hosts that are on carry their guests until the others are ready.
        carriers.extend(next);
    }

    let PoolProblem { kept_on_anyway, certain, .. } = problem;
    let without_reason = BTreeSet::new();
    PoolChoice { without_reason, kept_on_anyway, carriers, replaced, needs_recent_answers, certain }
}

/// For each of the options of a [`PoolProblem`], whether it is chosen.
type OptionSet = Vec<bool>;

/// A guest that needs room elsewhere unless its host is chosen.
struct GuestOnOption {
    vmid: Vmid,
    /// The index of its host among the options.
    option: usize,
}

/// The hosts to choose from, called *options*, and the guests that need room.
pub struct PoolProblem<'s, 'a> {
    ctx: &'s PlanContext<'a>,
    /// Hosts that take guests in any case.
    base: BTreeSet<&'a HostName>,
    pub kept_on_anyway: BTreeSet<HostName>,
    /// The cheapest first.
    options: Vec<&'a HostName>,
    costs: Vec<u64>,
    /// In the order of the workloads of `demand`.
    guests: Vec<GuestOnOption>,
    demand: Demand,
    /// Whether the configurations of all guests in question are known.
    pub certain: bool,
}

impl<'s, 'a> PoolProblem<'s, 'a> {
    /// Collects the hosts and guests to choose for. `runs` says whether a guest that runs now will
    /// still run.
    pub fn new(
        ctx: &'s PlanContext<'a>,
        stays_on: impl Fn(&HostName) -> bool,
        runs: impl Fn(Guest<'_>) -> bool,
    ) -> PoolProblem<'s, 'a> {
        // A host whose drain has been stuck for a while stays on, even if the pool sees room for
        // its guests elsewhere. So the problem is solved once, and set up again with those stuck
        // hosts kept on that the solution would have let sleep.
        let problem = PoolProblem::keeping(ctx, &stays_on, &runs, &BTreeSet::new());
        let is_drain_stuck =
            |host: &HostName| has_lasted(ctx, host, |code| *code == BlockCode::GuestStays);
        if !problem.options.iter().any(|host| is_drain_stuck(host)) {
            return problem;
        }

        let chosen = problem.cheapest_without_wakes();
        let kept = problem
            .options
            .iter()
            .zip(chosen)
            .filter(|(_, is_chosen)| !is_chosen)
            .map(|(host, _)| *host)
            .filter(|host| is_drain_stuck(host))
            .collect();
        PoolProblem::keeping(ctx, &stays_on, &runs, &kept)
    }

    /// The problem in which the hosts of `kept` stay on in any case.
    fn keeping(
        ctx: &'s PlanContext<'a>,
        stays_on: &impl Fn(&HostName) -> bool,
        runs: &impl Fn(Guest<'_>) -> bool,
        kept: &BTreeSet<&HostName>,
    ) -> PoolProblem<'s, 'a> {
        let (on, off): (Vec<&HostName>, Vec<&HostName>) = ctx
            .policy
            .hosts()
            .keys()
            .filter(|host| !ctx.left_alone(host) && !ctx.seen.is_machine(host))
            .partition(|host| ctx.state(host).serves());

        let mut base = BTreeSet::new();
        let mut kept_on_anyway = BTreeSet::new();
        let mut options = Vec::new();
        for host in on {
            if stays_on(host) && ctx.open_to_guests(host) {
                base.insert(host);
            } else if !kept.contains(host) && !is_kept_on_by_obstacle(ctx, host) {
                options.push(host);
            } else if may_take_guests(ctx, host) {
                base.insert(host);
                kept_on_anyway.insert(host.clone());
            }
        }
        options.extend(off.into_iter().filter(|host| may_wake(ctx, host)));

        PoolProblem { kept_on_anyway, ..PoolProblem::among(ctx, base, options, runs) }
    }

    /// The choice among `options`, beside the hosts in `base` that take guests in any case.
    pub fn among(
        ctx: &'s PlanContext<'a>,
        base: BTreeSet<&'a HostName>,
        options: Vec<&'a HostName>,
        runs: &impl Fn(Guest<'_>) -> bool,
    ) -> PoolProblem<'s, 'a> {
        let (options, costs) = by_cost(ctx, options);
        let open = base.iter().chain(&options).copied().collect();

        let mut candidates: Vec<Candidate<'a>> = Vec::new();
        let mut guests = Vec::new();
        let mut certain = true;
        for (option, host) in options.iter().enumerate() {
            if !ctx.seen.is_member(host) {
                continue;
            }
            for guest in ctx.guests_on(host).filter(|guest| runs(*guest) && must_run(ctx, *guest)) {
                certain &= guest.facts(ctx.seen).is_some();
                guests.push(GuestOnOption { vmid: guest.vmid, option });
                candidates.push(candidate_among(ctx, guest, &open));
            }
        }

        // Hosts are filled only to a margin below their limits. Otherwise they would be full at
        // once and wake their helper again.
        let margins = options
            .iter()
            .filter(|host| ctx.seen.is_member(host))
            .filter_map(|host| margin_without(ctx, host));
        let reservations = Reservations::in_flight(ctx).within_limits(margins.max());
        let demand = demand(ctx, &reservations, &candidates);

        PoolProblem {
            ctx,
            base,
            kept_on_anyway: BTreeSet::new(),
            options,
            costs,
            guests,
            demand,
            certain,
        }
    }

    /// Whether all guests have room if of the options only `hosts` are on.
    pub fn has_room(&self, hosts: &BTreeSet<&HostName>) -> bool {
        let set: OptionSet = self.options.iter().map(|host| hosts.contains(*host)).collect();
        self.fits(&set)
    }

    fn fits(&self, set: &[bool]) -> bool {
        self.demand.fits(|guest| !set[self.guests[guest].option], &self.open_hosts(set))
    }

    /// The cheapest set of the options that are on.
    pub fn cheapest_without_wakes(&self) -> OptionSet {
        self.cheapest_among(|host| self.ctx.seen.is_member(host))
    }

    fn cheapest_among(&self, admits: impl Fn(&HostName) -> bool) -> OptionSet {
        let admitted: Vec<usize> =
            (0..self.options.len()).filter(|option| admits(self.options[*option])).collect();
        // The search numbers only the admitted options, but a set has an entry for each option.
        let to_option_set = |chosen: &[bool]| {
            let mut set = vec![false; self.options.len()];
            for (option, is_chosen) in admitted.iter().zip(chosen) {
                set[*option] = *is_chosen;
            }
            set
        };

        let costs: Vec<u64> = admitted.iter().map(|option| self.costs[*option]).collect();
        to_option_set(&cheapest(&costs, |chosen| self.fits(&to_option_set(chosen))))
    }

    /// A set with hosts that are off, if it is clearly cheaper than `on`.
    pub fn exchange(&self, on: &[bool]) -> Option<OptionSet> {
        let chosen = self.hosts_in(on);
        // If a person or a signal keeps one of these hosts off, no other host is woken in exchange.
        if chosen.is_empty() || chosen.iter().any(|host| !may_take_guests(self.ctx, host)) {
            return None;
        }

        let best = self.cheapest_among(|_| true);
        saves_enough(cost(&self.costs, &best), cost(&self.costs, on)).then_some(best)
    }

    /// Whether the hosts that an exchange replaces would stay off for long enough, and those that it
    /// wakes may be woken for that.
    fn exchange_lasts(&self, before: &[bool], after: &[bool]) -> bool {
        let ctx = self.ctx;
        let mut woken = self.hosts_only_in(after, before).into_iter();
        self.certain
            && self.hosts_only_in(before, after).iter().all(|host| could_sleep_for_long(ctx, host))
            && !woken.any(|host| !ctx.seen.is_member(host) && was_started_lately(ctx, host))
    }

    /// Whether the hosts that an exchange replaces could go off now.
    fn can_exchange_now(
        &self,
        before: &[bool],
        after: &[bool],
        sleep_watches: &mut SleepWatches,
    ) -> bool {
        let replaced = self.hosts_only_in(before, after);
        replaced.iter().all(|host| is_uninhibited(self.ctx, host))
            && !replaced.iter().any(|host| defers_replacement(self.ctx, host, sleep_watches))
    }

    /// The hosts of a set that the pool keeps on, with what each of them carries.
    pub fn carriers(&self, set: &[bool]) -> BTreeMap<HostName, CarriedGuests> {
        (0..set.len())
            .filter(|option| set[*option] && may_take_guests(self.ctx, self.options[*option]))
            .map(|option| (self.options[option].clone(), self.guests_relying_on(set, option)))
            .collect()
    }

    /// The guests that would have no room without one host of a set.
    fn guests_relying_on(&self, set: &[bool], option: usize) -> CarriedGuests {
        let mut without = set.to_vec();
        without[option] = false;
        let open = self.open_hosts(&without);
        let leaves = |guest: usize| !without[self.guests[guest].option];
        let lack = self.demand.lack(leaves, &open);

        let apart_group = |guest: usize| self.demand.workloads[guest].workload.apart.as_ref();
        let mut guests = BTreeSet::new();
        for left_over in lack.guests {
            // Either of two guests that must stay apart may be left over. The one on this host is
            // named, if all others have room once it stays.
            let group = apart_group(left_over);
            let group_member = (0..self.guests.len()).find(|guest| {
                self.guests[*guest].option == option
                    && group.is_some()
                    && apart_group(*guest) == group
            });
            let staying = group_member
                .filter(|member| self.demand.fits(|guest| leaves(guest) && guest != *member, &open))
                .unwrap_or(left_over);
            guests.insert(self.guests[staying].vmid);
        }

        let is_kept_by_ha = |vmid: &Vmid| {
            self.ctx.guest(*vmid).is_some_and(|guest| stays_because_of_ha(self.ctx, guest))
        };
        CarriedGuests {
            stay_because_of_ha: !guests.is_empty() && guests.iter().all(is_kept_by_ha),
            guests: guests.into_iter().collect(),
            full: lack.hosts,
            bytes: lack.bytes,
        }
    }

    /// The hosts that take guests if this set stays on.
    fn open_hosts(&self, set: &[bool]) -> BTreeSet<&'a HostName> {
        let chosen = self.hosts_in(set).into_iter().filter(|host| may_take_guests(self.ctx, host));
        self.base.iter().copied().chain(chosen).collect()
    }

    fn hosts_in(&self, set: &[bool]) -> Vec<&'a HostName> {
        self.options
            .iter()
            .zip(set)
            .filter(|(_, is_chosen)| **is_chosen)
            .map(|(host, _)| *host)
            .collect()
    }

    fn hosts_only_in(&self, set: &[bool], other: &[bool]) -> Vec<&'a HostName> {
        (0..self.options.len())
            .filter(|option| set[*option] && !other[*option])
            .map(|option| self.options[option])
            .collect()
    }
}

/// Whether a host that is replaced would stay off long enough for a saving.
fn could_sleep_for_long(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let opens_soon = openings(ctx, host).any(|opens| opens < ctx.now + SAVING_LASTS);
    !ctx.wanted(host) && !opens_soon
}

/// Whether the pool has started a host too recently to wake it for an exchange.
fn was_started_lately(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let since = ctx.now.checked_sub(MIN_EXCHANGE_INTERVAL).unwrap_or(ctx.now);
    ctx.ledger.host(host).on_periods.starts_since(since) > 0
}

/// Whether no inhibitor would keep a host on.
pub fn is_uninhibited(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let Some(settings) = ctx.policy.host(host) else { return false };
    // The cached answers are checked first, so that a known inhibitor is not read again every time.
    let cached = inhibitors(&ctx.cached(), host, settings, DrainPhase::Pending);
    if cached.iter().any(|blocker| *blocker != Blocker::AwaitingData) {
        return false;
    }
    inhibitors(&ctx.fresh(), host, settings, DrainPhase::Pending).is_empty()
}

/// Whether the pool may give guests to a host: nobody has sent it off or drained it.
fn may_take_guests(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let off_for_test_wake = ctx.desired_state(host).is_none_or(|desired| desired.off_for_test_wake);
    !kept_off(ctx, host) && ctx.ledger.host(host).hold.is_none() && !off_for_test_wake
}

/// Whether `host` has had a block of this `kind` for at least [`LASTING_BLOCK`].
fn has_lasted(ctx: &PlanContext<'_>, host: &HostName, kind: impl Fn(&BlockCode) -> bool) -> bool {
    ctx.ledger
        .blocked
        .iter()
        .filter(|(key, _)| key.host.as_ref() == Some(host))
        .any(|(key, standing)| kind(&key.code) && standing.since + LASTING_BLOCK <= ctx.now)
}

/// Whether something other than room keeps a host on.
fn is_kept_on_by_obstacle(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let Some(settings) = ctx.policy.host(host) else { return false };
    let keeps_host_on = |code: &BlockCode| {
        !matches!(code, BlockCode::GuestStays | BlockCode::CephRecovery | BlockCode::ZfsScan)
            && (code.keeps_on() || code.is_lasting())
    };
    let might_not_wake_again = || !is_expected_to_wake(ctx, host) && may_take_guests(ctx, host);
    has_lasted(ctx, host, keeps_host_on)
        || might_not_wake_again()
        || is_kept_by_tag(ctx, host, settings)
        || stuck_guest(ctx, host).is_some()
}

/// Whether the stay tag keeps a host on.
pub fn is_kept_by_tag(ctx: &PlanContext<'_>, host: &HostName, settings: &HostSettings) -> bool {
    !settings.uninhibited.contains(&Inhibitor::StayTag) && no_stay_tag(ctx, host).is_err()
}

/// Whether a host that is off may be woken to carry guests.
fn may_wake(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let record = ctx.ledger.host(host);
    let has_no_failure = record.failures.iter().all(|(attempt, failure)| {
        *attempt == AttemptKind::Arrival && ctx.now >= failure.until(*attempt)
    });
    let asleep = record.off.is_some_and(|off| !off.is_unwanted()) && !ctx.seen.is_member(host);

    asleep
        && !ctx.is_always_on(host)
        && record.memory_bytes.is_some()
        && has_no_failure
        && ctx.proven(host)
        && !is_long_unreachable(ctx, host)
        && ctx.policy.quiet_now(host, ctx.now).is_none()
        && may_take_guests(ctx, host)
        && may_start(ctx, host)
}

/// Sorts hosts by what they cost while on, and returns them with their costs: by `watts:` if all of
/// them have it, else by tier. Among equals, a host that is already on comes first, and in the end
/// the name decides.
fn by_cost<'a>(
    ctx: &PlanContext<'_>,
    mut hosts: Vec<&'a HostName>,
) -> (Vec<&'a HostName>, Vec<u64>) {
    let running_costs = costs(ctx, &hosts);
    let cost = |host: &HostName| {
        let is_going_off = ctx.ledger.has_begun_power_off(host) || !may_take_guests(ctx, host);
        running_costs[host] + if is_going_off { COST_OF_GOING_OFF } else { 0 }
    };

    hosts.sort_by_cached_key(|host| {
        let is_off = !ctx.seen.is_member(host);
        (
            cost(host),
            is_off,
            !is_on_for_pool(ctx, host),
            !is_helper(ctx, host),
            ctx.tier(host),
            *host,
        )
    });

    let costs = hosts.iter().map(|host| cost(host)).collect();
    (hosts, costs)
}
