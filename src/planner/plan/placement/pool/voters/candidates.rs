//! The hosts from which the voters are chosen, and whether hosts may take turns with the vote.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use spot_model::{HostName, Question};
use spot_policy::Rescue;

use super::cost::{Instruction, ReadyHost, Role, VoteCost, vote_cost};
use crate::detect::qdevice_witness;
use crate::facts::hosts::cost::{costs, saves_enough};
use crate::facts::hosts::sender::is_long_unreachable;
use crate::facts::priority::pause::kept_off;
use crate::ledger::AttemptKind;
use crate::plan::context::PlanContext;
use crate::plan::placement::pool::hysteresis::may_start;
use crate::plan::placement::pool::stay::{SHORTEST_VOTE_TURN, Stay};
use crate::reasons::schedule::openings;
use crate::reasons::votes::{sent_off, votes_of};

/// A handover is given the slowest boot, but no less than this …
const SHORTEST_BOOT: Duration = Duration::from_mins(5);
/// … and this much more.
pub const HANDOVER_MARGIN: Duration = Duration::from_mins(3);
pub const SHORTEST_HANDOVER: Duration = SHORTEST_BOOT.saturating_add(HANDOVER_MARGIN);
/// The options of corosync.conf are asked for at this interval while they are unknown.
const OPTIONS_READ_EVERY: Duration = Duration::from_hours(1);

pub type Hosts<'a> = BTreeSet<&'a HostName>;

pub struct Candidates<'a> {
    /// The present voters that are ready.
    pub voters: Hosts<'a>,
    /// The voters that only stood in for a usual voter, which is back.
    pub stand_ins: Hosts<'a>,
    /// The hosts that are ready and may have the vote.
    pub ready: BTreeMap<&'a HostName, Stay>,
    /// The ready hosts whose vote costs nothing, because they stay on anyway.
    pub free: Hosts<'a>,
    /// The hosts that are ready or may be woken, the cheapest first.
    pub by_cost: Vec<&'a HostName>,
    /// What it costs to keep each host on: its watts, or an estimate by its tier.
    pub costs: BTreeMap<&'a HostName, u64>,
    /// How long a handover takes. A voter begins one this long before its own reasons end.
    pub handover_time: Duration,
}

impl<'a> Candidates<'a> {
    /// Collects the candidates. `None` means that no choice is made now: the present voters do not
    /// suffice, a test wake switches a host off and on, or the QDevice has not been read yet.
    pub fn collect(ctx: &PlanContext<'a>) -> Option<Candidates<'a>> {
        // Until it is known whether a QDevice votes, it is not known how many voters are needed.
        ctx.ledger.device?;

        let by_cost: Vec<&'a HostName> = ctx
            .quorum_hosts
            .candidates
            .iter()
            .filter_map(|host| Some(ctx.policy.hosts().get_key_value(host)?.0))
            .collect();
        let on: Vec<&'a HostName> =
            by_cost.iter().copied().filter(|host| is_up_and_ready(ctx, host)).collect();
        let voters: Hosts<'a> =
            on.iter().copied().filter(|host| ctx.quorum_hosts.keeps_on(host)).collect();
        if !have_enough_votes(ctx, &voters) || !ctx.ledger.test_wakes.is_empty() {
            return None;
        }

        let mut candidates = Candidates {
            stand_ins: Hosts::new(),
            ready: BTreeMap::new(),
            free: Hosts::new(),
            costs: costs(ctx, &by_cost),
            handover_time: handover_time(ctx, &by_cost),
            voters,
            by_cost,
        };
        if candidates.voters.is_empty() || candidates.voters.len() == candidates.by_cost.len() {
            candidates.keep_only_voters();
        } else {
            candidates.weigh(ctx, &on);
        }
        Some(candidates)
    }

    /// Drops all candidates but the present voters. This is for when there is nothing to choose,
    /// because no host is needed for its vote, or all are.
    fn keep_only_voters(&mut self) {
        self.by_cost.retain(|host| self.voters.contains(host));
        self.ready = self.voters.iter().map(|host| (*host, Stay::default())).collect();
        self.free = self.voters.clone();
    }

    /// Asks [`vote_cost`] which of the hosts that are `on` may have the vote, and which of those
    /// are free. The other hosts remain candidates only if they may be called.
    fn weigh(&mut self, ctx: &PlanContext<'a>, on: &[&'a HostName]) {
        let turns_allowed = turns_are_safe(ctx);
        let stays: Vec<_> =
            on.iter().map(|&host| (host, Stay::foresee(ctx, host, self.handover_time))).collect();
        self.stand_ins = self.find_stand_ins(ctx, &stays);

        for (host, stay) in stays {
            match vote_cost(&self.describe(ctx, host, stay), turns_allowed) {
                VoteCost::Unsuitable => continue,
                VoteCost::Free => {
                    self.free.insert(host);
                }
                VoteCost::KeepsItOn => {}
            }
            self.ready.insert(host, stay);
        }

        self.by_cost.retain(|host| {
            self.ready.contains_key(host) || (!on.contains(host) && may_be_called(ctx, host))
        });
    }

    /// The more expensive voters that only stand in for a usual voter which is `on` again. One that
    /// was given a regular turn with the vote does not count. Only as many are returned as the
    /// usual voters that are back can replace with their votes.
    fn find_stand_ins(&self, ctx: &PlanContext<'_>, on: &[(&'a HostName, Stay)]) -> Hosts<'a> {
        let quorum = &ctx.quorum_hosts;
        let returned: Vec<_> = on
            .iter()
            .map(|(host, _)| *host)
            .filter(|host| {
                let stays_in_service =
                    !kept_off(ctx, host) && !ctx.ledger.has_begun_power_off(host);
                quorum.is_usual(host) && !self.voters.contains(host) && stays_in_service
            })
            .collect();

        let mut expensive_voters = on.to_vec();
        expensive_voters.retain(|(host, _)| self.voters.contains(host) && !quorum.is_usual(host));
        // The most expensive host that could soon go off is relieved first. Of equally expensive
        // hosts that is the last, because the search and the outlook keep the first.
        expensive_voters.reverse();
        expensive_voters
            .sort_by_key(|(host, stay)| (stay.expected.is_long(), Reverse(self.costs[host])));

        let mut stand_ins = Hosts::new();
        let mut votes_given_back = 0;
        for (host, stay) in expensive_voters {
            let replaced =
                returned.iter().filter(|usual| !was_relieved_for_a_turn(ctx, usual, stay));
            if votes_given_back < replaced.map(|usual| votes_of(ctx, usual)).sum() {
                votes_given_back += votes_of(ctx, host);
                stand_ins.insert(host);
            }
        }
        stand_ins
    }

    /// The facts about a host by which [`vote_cost`] decides.
    fn describe(&self, ctx: &PlanContext<'_>, host: &HostName, stay: Stay) -> ReadyHost {
        let role = if self.stand_ins.contains(host) {
            Role::StandIn
        } else if self.voters.contains(host) {
            Role::Voter
        } else if is_called(ctx, host) {
            Role::Called
        } else {
            Role::Bystander
        };
        let instruction = if ctx.left_alone(host) {
            Some(Instruction::LeaveAlone)
        } else if sent_off(ctx, host) || self.would_stay_on_in_its_pause(ctx, host) {
            Some(Instruction::GoOff)
        } else {
            None
        };

        ReadyHost {
            role,
            is_usual_voter: ctx.quorum_hosts.is_usual(host),
            stay: stay.expected,
            instruction,
            window_opens_soon: !kept_off(ctx, host)
                && openings(ctx, host).any(|opens| opens < ctx.now + SHORTEST_VOTE_TURN),
        }
    }

    /// Whether the vote would keep a host on through a pause with a named end. Say it was woken
    /// during `spot down --for`: after that lease it could pass the vote on only if a cheaper host
    /// were woken, and none of the present voters is cheaper.
    fn would_stay_on_in_its_pause(&self, ctx: &PlanContext<'_>, host: &HostName) -> bool {
        let record = ctx.ledger.host(host);
        (record.pause_has_named_end() || record.booked_off_until(ctx.now).is_some())
            && !self.voters.iter().any(|voter| saves_enough(self.costs[*voter], self.costs[host]))
    }

    /// Whether a host is ready and may have the vote.
    pub fn is_ready(&self, host: &HostName) -> bool {
        self.ready.contains_key(host)
    }
}

/// Whether a `usual` voter was relieved by a host that takes a regular turn with the vote: it has
/// passed the vote on since it came up, and that host's `stay` then had two hours or more to go.
pub(in crate::plan) fn was_relieved_for_a_turn(
    ctx: &PlanContext<'_>,
    usual: &HostName,
    stay: Stay,
) -> bool {
    let Some(&passed) = ctx.ledger.voters.passed.get(usual) else { return false };
    ctx.ledger.host(usual).since.is_none_or(|since| since <= passed)
        && stay.until.is_some_and(|until| until >= passed + SHORTEST_VOTE_TURN)
}

/// Whether hosts may take turns with the vote. If somebody shuts such a voter down manually, the
/// cluster has no quorum until a stand-in has booted. That must be harmless: no watchdog of the HA
/// manager runs, a stand-in is woken, and its vote restores the quorum.
pub fn turns_are_safe(ctx: &PlanContext<'_>) -> bool {
    if ctx.ledger.plain_majority.is_none()
        && let Some(host) = qdevice_witness(ctx.ledger, ctx.seen)
    {
        ctx.ask_every(Question::Evidence(host.clone()), OPTIONS_READ_EVERY);
    }

    ctx.ledger.plain_majority == Some(true)
        && !ctx.seen.has_ha_guests()
        && ctx.policy.quorum().rescue == Rescue::Wake
}

fn is_up_and_ready(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let record = ctx.ledger.host(host);
    ctx.state(host).serves() && record.ready.is_some() && !record.is_boot_undecided()
}

fn handover_time(ctx: &PlanContext<'_>, hosts: &[&HostName]) -> Duration {
    let slowest = hosts.iter().filter_map(|host| ctx.ledger.host(host).boot_seconds()).max();
    Duration::from_secs(slowest.unwrap_or(0)).max(SHORTEST_BOOT) + HANDOVER_MARGIN
}

/// Whether these hosts give the cluster its quorum, together with those that are always on.
pub fn have_enough_votes(ctx: &PlanContext<'_>, hosts: &Hosts<'_>) -> bool {
    hosts.iter().map(|host| votes_of(ctx, host)).sum::<u32>() >= ctx.quorum_hosts.open_votes
}

/// Whether the journal says that a host is woken to take a vote over.
pub fn is_called(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    ctx.ledger.voters.called.contains_key(host)
}

/// Whether a host that is not ready may be called. One that is missing as a voter is woken anyway.
fn may_be_called(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let is_coming = is_called(ctx, host) && !ctx.ledger.is_powering_off(host);
    let may_be_woken =
        ctx.policy.quorum().rescue == Rescue::Wake && !ctx.left_alone(host) && !kept_off(ctx, host);
    (ctx.seen.is_absent(host) || is_coming) && may_be_woken && !ctx.quorum_hosts.keeps_on(host)
}

/// Whether a host that is off might not come up soon if it is called: it has no start left today,
/// may be broken, or is in its quiet hours.
pub fn may_not_come(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let record = ctx.ledger.host(host);
    let has_no_start_left = !is_called(ctx, host) && !may_start(ctx, host);
    let may_be_broken = record.failure(AttemptKind::Wake).is_some()
        || record.off.is_some_and(|off| off.is_unwanted())
        || is_long_unreachable(ctx, host);
    let is_quiet = ctx.policy.quiet_now(host, ctx.now).is_some();
    !record.member && (has_no_start_left || may_be_broken || is_quiet)
}
