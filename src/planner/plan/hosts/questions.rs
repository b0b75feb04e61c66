//! Questions asked regardless of the plan: votes, PVE's backup jobs, the progress of hosts that are
//! coming up, and the reports that a drain will begin with.

use std::collections::BTreeMap;
use std::time::Duration;

use spot_model::{Answer, BackupJob, DeviceLink, HostName, Question};
use spot_policy::{EvidencePolicy, Host};

use crate::detect::READY_TWICE_APART;
use crate::ledger::Presence;
use crate::plan::constraints::rights;
use crate::plan::context::{Freshness, PlanContext, StageOutput};
use crate::plan::placement::pool::VoteOutlook;
use crate::plan::placement::staying::{possible_disk_users, stuck};
use crate::plan::reports::missed_backups::missed;
use crate::plan::state::is_outside;
use crate::reasons::{Blocked, GuestScope, blocked, cheapest, knock, wake_card};

/// How often a quorum report is read again if it shows no active QDevice, or nothing: each runs
/// dozens of commands on the host that writes it.
const QUORUM_REPORT_INTERVAL: Duration = Duration::from_secs(300);
/// How often a host is asked whether it still reaches the QDevice's server. The server's failure
/// changes neither members nor quorum until a host leaves.
const DEVICE_AFTER: Duration = Duration::from_secs(240);
/// The same while the QDevice does not vote: hosts may be on only to replace its vote.
const DEVICE_AWAITED: Duration = Duration::from_secs(30);
/// How often the report is read again while the QDevice is connected but does not vote.
const REPORT_AWAITED: Duration = Duration::from_secs(60);
/// How often a host is asked about its progress if it was not ready in time.
const STUCK_AGAIN: Duration = Duration::from_secs(300);
/// A host that is being woken is first asked after this time whether it is up outside the cluster …
const FIRST_PROBE_DELAY: Duration = Duration::from_secs(60);
/// … and then at this interval.
const UP_AGAIN: Duration = Duration::from_secs(30);
/// How often PVE's backup jobs are read if there are any, or a policy waits for some …
const BACKUPS_AGAIN: Duration = Duration::from_secs(540);
/// … and if not …
const BACKUPS_SELDOM: Duration = Duration::from_secs(6 * 3600);
/// … or once a backup was due …
const SCHEDULED_WITHIN: Duration = Duration::from_secs(60);
/// … and sooner after a failure to read them.
const BACKUPS_AFTER_A_GAP: Duration = Duration::from_secs(120);
/// While a host that is woken for backups is off, a new job is noticed within this time.
const NEW_JOB_WITHIN: Duration = Duration::from_secs(120);
/// The reports that a drain begins with are asked for this long before it: they take up to 11 s.
const REPORTS_AHEAD: Duration = Duration::from_secs(20);
/// How often the report of a host is read while its network card keeps it on.
const UNRELIABLE_CARD_AGAIN: Duration = Duration::from_secs(540);

pub fn ask(ctx: &PlanContext<'_>, voters: &VoteOutlook) -> StageOutput {
    votes(ctx);
    readiness(ctx);
    outside(ctx);
    before_a_drain(ctx);
    unreliable_cards(ctx);
    crate::plan::constraints::machines::ask(ctx);
    knock::unread(ctx).into_iter().for_each(|guest| ctx.ask_facts(guest));
    ctx.with_freshness(Freshness::Cached, || {
        possible_disk_users(ctx).into_iter().for_each(|guest| ctx.ask_facts(guest));
    });
    let unknown =
        |(guest, host): (spot_model::Vmid, &HostName)| blocked!("knock_unread", host, guest);
    let mut blocked = rights::missing(ctx, |host| {
        ctx.quorum_hosts.keeps_on(host)
            || ctx.with_freshness(Freshness::Cached, || stuck(ctx, host)).is_some()
    });
    super::ways::measure(ctx);
    blocked.extend(super::ways::unknown_ways(ctx.policy, ctx.seen).into_iter().map(|(_, it)| it));
    blocked.extend(knock::unknown(ctx).map(unknown));
    blocked.extend(ctx.policy.hosts().keys().flat_map(|host| cheapest::lost(ctx, host)));
    StageOutput { blocked, ..StageOutput::default() }.and(backups(ctx, voters))
}

/// The configured votes are read again only when corosync.conf has changed.
fn votes(ctx: &PlanContext<'_>) {
    let Some(version) = ctx.seen.config_version else { return };
    if ctx.ledger.votes.as_ref().is_none_or(|(at, _)| *at != version) {
        ctx.ask(Question::ConfiguredVotes);
    }
    // A QDevice that did not vote may have recovered, so it is asked about again.
    let device_known = match ctx.ledger.device {
        Some((at, votes, cast)) => at == version && (votes == 0 || cast),
        None => false,
    };
    let Some(host) = &ctx.seen.seen_from else { return };
    let link = Question::Device(host.clone());
    if let Some((_, 1.., cast)) = ctx.ledger.device {
        // Without quorum the HA watchdog may reset the host within a minute.
        let is_uncertain = !cast || ctx.seen.quorate == Some(false);
        let again = if is_uncertain { DEVICE_AWAITED } else { DEVICE_AFTER };
        ctx.ask_every(link.clone(), again);
    }
    let report = Question::Evidence(host.clone());
    // This includes a failed or empty report: an immediate retry would not help.
    let lately = ctx.seen.answers.get(&report).is_some_and(|known| {
        let of_this_version = ctx.ledger.config_changed.is_none_or(|at| known.asked.civil >= at);
        of_this_version && ctx.seen.turn_began.since(known.asked) <= QUORUM_REPORT_INTERVAL
    });
    let connected = ctx.seen.last_answer(&link) == Some(&Answer::Device(DeviceLink::Connected));
    let again = ctx.seen.age(&report).is_some_and(|age| age > REPORT_AWAITED);
    let back = connected && again && ctx.seen.age(&link) < ctx.seen.age(&report);
    if !device_known && (!lately || back) {
        ctx.ask(report);
    }
}

/// The safety check wants the members' reports before the first guest leaves a host. They are read
/// shortly before the host's last reason ends, so that its drain does not wait for them.
fn before_a_drain(ctx: &PlanContext<'_>) {
    for (host, desired) in &ctx.desired {
        let Some(from) = desired.until().and_then(|end| end.checked_sub(REPORTS_AHEAD).ok()) else {
            continue;
        };
        if !ctx.open_to_guests(host) || ctx.runs_no_guest(host) || ctx.replan_if_future(from) {
            continue;
        }
        let all = ctx.policy.quorum().evidence == EvidencePolicy::Runtime;
        for member in ctx.seen.members().into_iter().filter(|member| all || member == host) {
            ctx.ask_every(Question::Evidence(member), REPORTS_AHEAD);
        }
        // A question is sent with the next look.
        ctx.replan_if_future(from + Duration::from_secs(1));
    }
}

/// Only its report shows that a card can wake its host again.
fn unreliable_cards(ctx: &PlanContext<'_>) {
    for host in ctx.policy.hosts().keys().filter(|host| ctx.seen.is_member(host)) {
        if !ctx.is_always_on(host) && wake_card::setback(ctx, host).is_some() {
            ctx.ask_every(ctx.seen.report_question(host), UNRELIABLE_CARD_AGAIN);
        }
    }
}

/// Hosts that are coming up are asked about their progress.
fn readiness(ctx: &PlanContext<'_>) {
    for host in ctx.seen.hosts.keys() {
        let record = ctx.ledger.host(host);
        let settings = ctx.policy.host(host);
        let coming = record.member && (record.ready.is_none() || record.undecided());
        if coming && due(ctx, host, settings) {
            ctx.ask(Question::Readiness(host.clone()));
            // PVE lists the guests of a host without their state until its first report.
            if record.answering.is_some() && !ctx.seen.is_machine(host) {
                ctx.ask(Question::LiveGuests(host.clone()));
            }
        }
        // A guest with a lease of its own starts as soon as its host is ready, so its configuration
        // is read beforehand.
        for reason in ctx.reasons(host).iter().filter(|_| coming && record.answering.is_some()) {
            if let GuestScope::Only(guest) = reason.guests
                && ctx.seen.last_answer(&Question::Guest(guest)).is_none()
            {
                ctx.ask_facts(guest);
            }
        }
    }
}

/// A host that is not a member may still be up, because its network was late. A sleeping host is
/// not contacted, because some network cards wake on any packet.
fn outside(ctx: &PlanContext<'_>) {
    for (host, observed) in &ctx.seen.hosts {
        if observed.member != Some(false) || !observed.has_url {
            continue;
        }
        let record = ctx.ledger.host(host);
        let called = ctx.ledger.waking(host);
        let again = match called {
            Some(wake) if !ctx.replan_if_future(wake.since + FIRST_PROBE_DELAY) => UP_AGAIN,
            None if is_outside(ctx.seen, host) => UP_AGAIN,
            None if record.presence() == Presence::Lost => STUCK_AGAIN,
            Some(_) | None => continue,
        };
        ctx.ask_every(Question::Up(host.clone()), again);
    }
}

/// Whether a host that is up is asked again about its progress: always while it is coming up, once
/// more when it has answered, and occasionally once it is overdue.
fn due(ctx: &PlanContext<'_>, host: &HostName, settings: Option<&Host>) -> bool {
    let record = ctx.ledger.host(host);
    if let (Some(answering), None) = (record.answering, record.ready) {
        return !ctx.replan_if_future(answering + READY_TWICE_APART);
    }
    let overdue = settings.is_none_or(|settings| overdue(ctx, host, settings));
    if !overdue {
        return true;
    }
    // No host gets ready in a cluster without quorum.
    let asked = ctx.seen.age(&Question::Readiness(host.clone()));
    ctx.seen.quorate != Some(false) && asked.is_none_or(|age| age >= STUCK_AGAIN)
}

/// Whether a host has been up longer than it may take to get ready.
pub fn overdue(ctx: &PlanContext<'_>, host: &HostName, settings: &Host) -> bool {
    let since = ctx.ledger.host(host).since;
    since.is_some_and(|since| ctx.now >= since + settings.boot_within)
}

/// Once a backup job is due PVE names only its next run, so the job must have been read before. It
/// is read again afterwards, because the owner may have moved it meanwhile.
fn backups(ctx: &PlanContext<'_>, voters: &VoteOutlook) -> StageOutput {
    let by_policy = ctx.policy.rules().iter().any(|rule| rule.for_backups.is_some());
    let jobs = &ctx.ledger.backups.jobs;
    let is_due = |job: &BackupJob| job.enabled && job.next_run.is_some_and(|at| at < ctx.now);
    if jobs.iter().any(is_due) && ctx.seen.gap(&Question::BackupJobs).is_none() {
        ctx.ask_every(Question::BackupJobs, SCHEDULED_WITHIN);
    }
    let again = match ctx.seen.last_answer(&Question::BackupJobs) {
        Some(_) if by_policy || !jobs.is_empty() => BACKUPS_AGAIN,
        Some(_) => BACKUPS_SELDOM,
        None if by_policy => BACKUPS_AFTER_A_GAP,
        None => BACKUPS_AGAIN,
    };
    // Jobs are also read for other reasons, so the age of either answer counts.
    let both = [Question::BackupJobs, Question::Storages];
    if both.iter().any(|question| ctx.seen.age(question).is_none_or(|age| age >= again)) {
        both.into_iter().for_each(|question| ctx.ask(question));
    }
    let sleeps = |host| ctx.seen.is_absent(host) && ctx.policy.backups(host).next().is_some();
    if ctx.policy.hosts().keys().any(sleeps) {
        ctx.ask_every(Question::BackupJobs, NEW_JOB_WITHIN);
    }
    // A cluster that does not answer at all has a block of its own.
    let gap = ctx.seen.gap(&Question::BackupJobs).filter(|_| ctx.seen.quorate.is_some());
    let blocks = gap.into_iter().flat_map(|gap| {
        ctx.policy.hosts().keys().filter_map(move |host| backups_unseen(ctx, host, &gap.why))
    });
    let mut blocks: Vec<Blocked> = blocks.collect();
    // The jobs of a standalone host that is off are remembered, but not which storage is disabled.
    let unknown = ctx.seen.standalone_is_off().then(|| Answer::Storages(BTreeMap::new()));
    let storages = ctx.seen.last_answer(&Question::Storages).or(unknown.as_ref());
    if let (Some(Answer::BackupJobs(jobs)), Some(Answer::Storages(storages))) =
        (ctx.seen.last_answer(&Question::BackupJobs), storages)
    {
        let missed = missed(ctx, voters, jobs, storages);
        // The usual voters are on at that time too, unless another host has the vote.
        let quorum = &ctx.quorum_hosts;
        let kept_on = |host: &HostName| quorum.keeps_on(host) && quorum.is_usual(host);
        blocks.extend(
            missed
                .into_iter()
                .filter(|block| block.guest.is_some() || !block.host.as_ref().is_some_and(kept_on)),
        );
    }
    StageOutput { blocked: blocks, ..StageOutput::default() }
}

/// The block of a host that a policy keeps on for backups whose schedule is unknown.
pub fn backups_unseen(ctx: &PlanContext<'_>, host: &HostName, why: &str) -> Option<Blocked> {
    let (policy, _) = ctx.policy.backups(host).next()?;
    Some(if ctx.seen.is_member(host) {
        blocked!("backups_unseen", host, policy, why)
    } else {
        blocked!("backups_unseen/off", host, policy, why)
    })
}
