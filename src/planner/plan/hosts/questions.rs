//! Questions asked regardless of the plan: votes, PVE's backup jobs, the progress of hosts that are
//! coming up, and the reports that a drain will begin with.

use std::collections::BTreeMap;
use std::time::Duration;

use spot_model::{Answer, BackupJob, DeviceLink, HostName, ObservationPart, Question};
use spot_policy::{EvidencePolicy, HostSettings};

use super::ways;
use crate::detect::{READY_TWICE_APART, qdevice_witness, reboots};
use crate::facts::doors::knock;
use crate::facts::guests::{pci_mappings, state_storage};
use crate::facts::hosts::{logins, readiness, traffic, wake_card};
use crate::facts::usage::idle_watch;
use crate::facts::windows::cheapest;
use crate::facts::{Blocked, blocked};
use crate::ledger::{CountQDevice, Presence, QDevice};
use crate::plan::constraints::inhibit::in_use::read_traffic;
use crate::plan::constraints::{known, machines, rights};
use crate::plan::context::{PlanContext, StageOutput};
use crate::plan::placement::staying::{possible_disk_users, stuck_guest};
use crate::plan::reports::missed_backups::missed;
use crate::plan::state::is_outside;
use crate::plan::timeline::Outlook;
use crate::reasons::GuestScope;

/// How often a quorum report is read again if it shows no active QDevice, or nothing: each runs
/// dozens of commands on the host that writes it.
const QUORUM_REPORT_INTERVAL: Duration = Duration::from_secs(300);
/// How often a host is asked whether it still reaches the QDevice's server. The server's failure
/// changes neither members nor quorum until a host leaves.
const DEVICE_READ_EVERY: Duration = Duration::from_secs(240);
/// How often a host is asked about the QDevice's server while the QDevice does not vote. Hosts may
/// then be on only to replace its vote.
const SILENT_DEVICE_READ_EVERY: Duration = Duration::from_secs(30);
/// After an unexplained loss of the quorum, an older response about the QDevice is renewed at once.
const SUSPECT_DEVICE_READ_AFTER: Duration = Duration::from_secs(15);
/// How often the report is read again while the QDevice is connected but does not vote.
const AWAITED_REPORT_READ_EVERY: Duration = Duration::from_secs(60);
/// How often a host is asked about its progress if it was not ready in time.
const STUCK_HOST_ASKED_EVERY: Duration = Duration::from_secs(300);
/// How soon a starting host is asked again while one of its requests keeps failing.
const FAILING_HOST_ASKED_AFTER: Duration = Duration::from_secs(10);
/// How often a host is asked for its uptime while it is unclear whether it has booted again.
const UPTIME_READ_EVERY: Duration = Duration::from_secs(10);
/// A host that is being woken is first asked after this time whether it is up outside the cluster.
const FIRST_PROBE_DELAY: Duration = Duration::from_secs(60);
/// How often a host that is not a member is asked whether it is up, after the first time.
const PROBE_INTERVAL: Duration = Duration::from_secs(30);
/// How often PVE's backup jobs are read if there are any, or a policy waits for some.
const BACKUPS_READ_EVERY: Duration = Duration::from_secs(540);
/// How often the backup jobs are read if there are none, and no policy waits for any.
const NO_BACKUPS_READ_EVERY: Duration = Duration::from_secs(6 * 3600);
/// How often the backup jobs are read once a backup was due.
const DUE_BACKUPS_READ_EVERY: Duration = Duration::from_secs(60);
/// How soon the backup jobs are read again after a failure, if a policy waits for backups.
const BACKUPS_RETRIED_AFTER: Duration = Duration::from_secs(120);
/// How often `/etc/vzdump.conf` of a host is read while it is on. The file rarely changes.
const BACKUP_DEFAULTS_READ_EVERY: Duration = Duration::from_hours(1);
/// While a host that is woken for backups is off, a new job is noticed within this time.
const NEW_JOB_WITHIN: Duration = Duration::from_secs(120);
/// The reports that a drain begins with are asked for this long before it: they take up to 11 s.
const REPORTS_AHEAD: Duration = Duration::from_secs(20);
/// How often the report of a host is read while its network card keeps it on.
const UNRELIABLE_CARD_READ_EVERY: Duration = Duration::from_secs(540);
/// No more histories of guests are read at once, so that they do not hold up other requests.
const HISTORIES_PER_TURN: usize = 2;

pub fn ask(ctx: &PlanContext<'_>, voters: &Outlook) -> StageOutput {
    ask_about_votes(ctx);
    ask_about_readiness(ctx);
    ask_for_uptimes(ctx);
    probe_absent_hosts(ctx);
    read_reports_before_drains(ctx);
    read_unreliable_cards(ctx);
    read_logins_and_traffic(ctx);
    machines::ask(ctx);

    for guest in pci_mappings::unread(ctx) {
        ctx.ask_for_configuration(guest);
    }
    for question in idle_watch::due_questions(ctx).take(HISTORIES_PER_TURN) {
        ctx.ask(question);
    }
    for guest in knock::unread(ctx) {
        ctx.ask_for_configuration(guest);
    }

    let cached = &ctx.cached();
    for guest in state_storage::hibernating_vms(cached) {
        if cached.open_to_guests(&guest.host) {
            cached.ask_for_configuration(guest.vmid);
        }
    }
    for guest in possible_disk_users(cached) {
        cached.ask_for_configuration(guest);
    }

    let mut blocked = rights::missing(ctx, |host| {
        ctx.quorum_hosts.keeps_on(host) || stuck_guest(cached, host).is_some()
    });
    ways::read_meters(ctx);
    blocked.extend(ways::unknown_ways(ctx.policy, ctx.seen).into_iter().map(|(_, block)| block));
    blocked.extend(knock::unknown(ctx).map(|(guest, host)| blocked!("knock_unread", host, guest)));
    blocked.extend(ctx.policy.hosts().keys().flat_map(|host| cheapest::lost(ctx, host)));

    read_backup_jobs(ctx);
    read_backup_defaults(ctx);
    StageOutput { blocked, ..StageOutput::default() }.and(report_backups(ctx, voters))
}

/// The configured votes are read again only when corosync.conf has changed.
fn ask_about_votes(ctx: &PlanContext<'_>) {
    let Some(version) = ctx.seen.config_version else { return };
    if ctx.ledger.votes.as_ref().is_none_or(|(read_at_version, _)| *read_at_version != version) {
        ctx.ask(Question::ConfiguredVotes);
    }
    if let Some(host) = qdevice_witness(ctx.ledger, ctx.seen) {
        ask_about_qdevice(ctx, host, version);
    }
}

/// Asks `host` whether it reaches the QDevice's server. Its quorum report is read too, until it is
/// known for this `version` of corosync.conf that the QDevice votes, or that there is none.
fn ask_about_qdevice(ctx: &PlanContext<'_>, host: &HostName, version: u64) {
    let link = Question::Device(host.clone());
    if let Some(QDevice { votes, is_voting, .. }) = ctx.ledger.device
        && votes > 0
    {
        // Without quorum the HA watchdog may reset the host within a minute.
        let is_uncertain = !is_voting
            || ctx.seen.quorate == Some(false)
            || !ctx.seen.has_part(ObservationPart::LiveQuorum);
        let every = if is_uncertain { SILENT_DEVICE_READ_EVERY } else { DEVICE_READ_EVERY };
        ctx.ask_every(link.clone(), every);
        if is_voting {
            ask_why_quorum_is_lost(ctx, host);
        }
    }

    // A QDevice that did not vote may have recovered, so it is asked about again.
    let is_device_known = ctx
        .ledger
        .device
        .is_some_and(|device| device.version == version && (device.votes == 0 || device.is_voting));
    if is_device_known {
        return;
    }

    let report = Question::Evidence(host.clone());
    // A failed or empty report counts as read too, because an immediate retry would not help.
    let was_read_lately = ctx.seen.answers.get(&report).is_some_and(|read| {
        let is_for_this_version = ctx.ledger.config_changed.is_none_or(|at| read.asked.civil >= at);
        is_for_this_version && ctx.seen.turn_began.since(read.asked) <= QUORUM_REPORT_INTERVAL
    });

    let is_connected = ctx.seen.last_answer(&link) == Some(&Answer::Device(DeviceLink::Connected));
    let report_age = ctx.seen.age(&report);
    let may_vote_again = is_connected
        && report_age.is_some_and(|age| age > AWAITED_REPORT_READ_EVERY)
        && ctx.seen.age(&link) < report_age;
    if !was_read_lately || may_vote_again {
        ctx.ask(report);
    }
}

/// If the quorum is lost although the known votes suffice, the QDevice has probably stopped voting.
/// The rescue waits for `host` to confirm that, so it is asked without waiting for the next poll.
fn ask_why_quorum_is_lost(ctx: &PlanContext<'_>, host: &HostName) {
    if ctx.seen.quorate != Some(false) {
        return;
    }
    let count = ctx.ledger.vote_count(&ctx.seen.members(), CountQDevice::IfVoting);
    if count.is_none_or(|count| count.present < count.needed) {
        return;
    }

    // A server that has restarted may be connected and still withhold its vote.
    ctx.ask_every(Question::Evidence(host.clone()), AWAITED_REPORT_READ_EVERY);

    let link = Question::Device(host.clone());
    if ctx.seen.age(&link).is_none_or(|age| age >= SUSPECT_DEVICE_READ_AFTER) {
        ctx.ask(link);
        ctx.set_timer(ctx.now + Duration::from_secs(1));
    }
}

/// The safety check wants the members' reports before the first guest leaves a host. They are read
/// shortly before the host's last reason ends, so that its drain does not wait for them.
fn read_reports_before_drains(ctx: &PlanContext<'_>) {
    for (host, desired) in &ctx.desired {
        let Some(from) = desired.until().and_then(|end| end.checked_sub(REPORTS_AHEAD).ok()) else {
            continue;
        };
        if !ctx.open_to_guests(host) || ctx.runs_no_guest(host) || ctx.set_timer(from).is_running()
        {
            continue;
        }

        let needs_all_reports = ctx.policy.quorum().evidence == EvidencePolicy::Runtime;
        for member in
            ctx.seen.members().into_iter().filter(|member| needs_all_reports || member == host)
        {
            // A booting member would fail, and the safety check would still see that failure later.
            if ctx.ledger.host(&member).answering.is_some() {
                ctx.ask_every(Question::Evidence(member), REPORTS_AHEAD);
            }
        }
        // A question is sent with the next observation, so one is scheduled right away.
        ctx.set_timer(from + Duration::from_secs(1));
    }
}

/// Reads the reports of hosts whose network card may not wake them: only a new report can show that
/// the card works again.
fn read_unreliable_cards(ctx: &PlanContext<'_>) {
    for host in ctx.policy.hosts().keys().filter(|host| ctx.seen.is_member(host)) {
        if !ctx.is_always_on(host) && wake_card::setback(ctx, host).is_some() {
            ctx.ask_every(ctx.seen.report_question(host), UNRELIABLE_CARD_READ_EVERY);
        }
    }
}

/// Only a new report shows that a login has ended. That is also looked for while the host is needed,
/// so that the next login gets a day of its own. The same holds for the traffic of a host.
fn read_logins_and_traffic(ctx: &PlanContext<'_>) {
    const READ_EVERY: Duration = Duration::from_mins(10);

    for host in ctx.policy.hosts().keys().filter(|host| ctx.seen.is_member(host)) {
        if logins::since(ctx, host).is_some() {
            ctx.ask_every(ctx.seen.report_question(host), READ_EVERY);
        }
        if traffic::since(ctx, host).is_some() {
            read_traffic(ctx, host);
        }
    }
}

/// Hosts that are coming up are asked about their progress.
fn ask_about_readiness(ctx: &PlanContext<'_>) {
    for host in ctx.seen.hosts.keys() {
        let record = ctx.ledger.host(host);
        let is_coming_up = record.member && (record.ready.is_none() || record.is_boot_undecided());
        if !is_coming_up {
            continue;
        }

        if is_readiness_due(ctx, host, ctx.policy.host(host)) {
            ctx.ask(Question::Readiness(host.clone()));
            // PVE lists the guests of a host without their state until its first report.
            if record.answering.is_some() && !ctx.seen.is_machine(host) {
                ctx.ask(Question::LiveGuests(host.clone()));
            }
        }

        if record.answering.is_none() {
            continue;
        }
        // A guest with a lease of its own starts as soon as its host is ready, so its configuration
        // is read beforehand.
        for reason in ctx.reasons(host) {
            if let GuestScope::Only(guest) = reason.guests
                && (ctx.seen.last_answer(&Question::Guest(guest)).is_none()
                    || known::may_have_changed_at_stop(ctx, guest))
            {
                ctx.ask_for_configuration(guest);
            }
        }
    }
}

/// Only its own uptime shows whether a host has booted again soon after its last boot.
fn ask_for_uptimes(ctx: &PlanContext<'_>) {
    for host in ctx.seen.hosts.keys() {
        if !reboots::is_suspected(ctx.ledger, ctx.seen, host) {
            continue;
        }

        let question = Question::Readiness(host.clone());
        if ctx.seen.age(&question).is_none_or(|age| age >= UPTIME_READ_EVERY) {
            ctx.ask(question);
            // A question is sent with the next observation, so one is scheduled right away.
            ctx.set_timer(ctx.now + Duration::from_secs(1));
        } else {
            ctx.set_timer(ctx.now + UPTIME_READ_EVERY);
        }
    }
}

/// A host that is not a member may still be up, because its network was late. A sleeping host is
/// not contacted, because some network cards wake on any packet.
fn probe_absent_hosts(ctx: &PlanContext<'_>) {
    for (host, observed) in &ctx.seen.hosts {
        if observed.member != Some(false) || !observed.has_url {
            continue;
        }

        let record = ctx.ledger.host(host);
        let every = match ctx.ledger.waking(host) {
            Some(wake) if ctx.set_timer(wake.since + FIRST_PROBE_DELAY).has_expired() => {
                PROBE_INTERVAL
            }
            None if is_outside(ctx.seen, ctx.ledger, host) => PROBE_INTERVAL,
            None if record.presence() == Presence::Lost => STUCK_HOST_ASKED_EVERY,
            Some(_) | None => continue,
        };
        ctx.ask_every(Question::Up(host.clone()), every);
    }
}

/// Whether a host that is up is asked again about its progress: always while it is coming up, once
/// more when it has answered, less often while it fails, and occasionally once it is overdue.
fn is_readiness_due(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: Option<&HostSettings>,
) -> bool {
    let age = ctx.seen.age(&Question::Readiness(host.clone()));
    if readiness::keeps_failing(ctx.seen, ctx.ledger, host) && age < Some(FAILING_HOST_ASKED_AFTER)
    {
        return false;
    }

    let record = ctx.ledger.host(host);
    if let (Some(answering), None) = (record.answering, record.ready) {
        return ctx.set_timer(answering + READY_TWICE_APART).has_expired();
    }
    let is_overdue = settings.is_none_or(|settings| is_overdue(ctx, host, settings));
    if !is_overdue {
        return true;
    }
    // No host gets ready in a cluster without quorum.
    ctx.seen.quorate != Some(false) && age.is_none_or(|age| age >= STUCK_HOST_ASKED_EVERY)
}

/// Whether a host has been up longer than it may take to get ready.
pub fn is_overdue(ctx: &PlanContext<'_>, host: &HostName, settings: &HostSettings) -> bool {
    let since = ctx.ledger.host(host).since;
    since.is_some_and(|since| ctx.now >= since + settings.boot_within)
}

/// Reads PVE's backup jobs regularly. Once a job is due, PVE names only its next run, so the job
/// must have been read before that. It is read again afterwards, because the owner may have
/// rescheduled it meanwhile.
fn read_backup_jobs(ctx: &PlanContext<'_>) {
    let policy_awaits_backups =
        ctx.policy.rules_with_upkeep().any(|rule| rule.for_backups.is_some());
    let jobs = &ctx.ledger.backups.jobs;
    let is_due = |job: &BackupJob| job.enabled && job.next_run.is_some_and(|at| at < ctx.now);
    if jobs.iter().any(is_due) && ctx.seen.gap(&Question::BackupJobs).is_none() {
        ctx.ask_every(Question::BackupJobs, DUE_BACKUPS_READ_EVERY);
    }

    let every = match ctx.seen.last_answer(&Question::BackupJobs) {
        Some(_) if policy_awaits_backups || !jobs.is_empty() => BACKUPS_READ_EVERY,
        Some(_) => NO_BACKUPS_READ_EVERY,
        None if policy_awaits_backups => BACKUPS_RETRIED_AFTER,
        None => BACKUPS_READ_EVERY,
    };
    // Jobs are also read for other reasons, so the age of either answer counts.
    let both = [Question::BackupJobs, Question::Storages];
    if both.iter().any(|question| ctx.seen.age(question).is_none_or(|age| age >= every)) {
        for question in both {
            ctx.ask(question);
        }
    }

    let is_off_between_backups =
        |host| ctx.seen.is_absent(host) && ctx.policy.backups(host).next().is_some();
    if ctx.policy.hosts().keys().any(is_off_between_backups) {
        ctx.ask_every(Question::BackupJobs, NEW_JOB_WITHIN);
    }
}

/// Nothing waits for these responses, and after a failure the last one still counts.
fn read_backup_defaults(ctx: &PlanContext<'_>) {
    let Some(Answer::BackupJobs(jobs)) = ctx.seen.last_answer(&Question::BackupJobs) else {
        return;
    };
    if !jobs.iter().any(|job| job.enabled) {
        return;
    }

    for host in ctx.seen.members() {
        if ctx.ledger.host(&host).answering.is_some() && !ctx.ledger.is_powering_off(&host) {
            ctx.ask_every(Question::BackupDefaults(host), BACKUP_DEFAULTS_READ_EVERY);
        }
    }
}

/// Reports backup jobs that cannot be read, and backups that will be missed.
fn report_backups(ctx: &PlanContext<'_>, voters: &Outlook) -> StageOutput {
    let mut blocked = Vec::new();
    // A cluster that does not answer at all has a block of its own.
    if ctx.seen.quorate.is_some()
        && let Some(gap) = ctx.seen.gap(&Question::BackupJobs)
    {
        for host in ctx.policy.hosts().keys() {
            blocked.extend(backups_unseen(ctx, host, &gap.why));
        }
    }

    // The jobs of a standalone host that is off are remembered, but not which storage is disabled.
    let no_storages = ctx.seen.standalone_is_off().then(|| Answer::Storages(BTreeMap::new()));
    let storages = ctx.seen.last_answer(&Question::Storages).or(no_storages.as_ref());
    if let Some(Answer::BackupJobs(jobs)) = ctx.seen.last_answer(&Question::BackupJobs)
        && let Some(Answer::Storages(storages)) = storages
    {
        // A usual voter that is kept on for the quorum will normally be on at backup time too, so a
        // block for such a host is dropped. A block that names a guest is always kept.
        let quorum = &ctx.quorum_hosts;
        let is_kept_on = |host: &HostName| quorum.keeps_on(host) && quorum.is_usual(host);
        for block in missed(ctx, voters, jobs, storages) {
            if block.guest.is_some() || !block.host.as_ref().is_some_and(is_kept_on) {
                blocked.push(block);
            }
        }
    }

    StageOutput { blocked, ..StageOutput::default() }
}

/// The block of a host that a policy keeps on for backups whose schedule is unknown.
pub fn backups_unseen(ctx: &PlanContext<'_>, host: &HostName, why: &str) -> Option<Blocked> {
    let (policy, _) = ctx.policy.backups(host).next()?;
    let schedule = ctx.policy.title_of(policy);
    Some(if ctx.seen.is_member(host) {
        blocked!("backups_unseen", host, schedule, why)
    } else {
        blocked!("backups_unseen/off", host, schedule, why)
    })
}
