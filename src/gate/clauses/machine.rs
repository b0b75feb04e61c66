//! The clauses about machines beside the cluster, and about plugs.
//!
//! A machine has no votes and no guests, so its check is small: nobody uses it, nothing that it
//! serves is in use, and no task of its own runs. What cannot be read keeps it on.

use std::time::Duration;

use spot_messages::advice;
use spot_model::machine::OFF_AT_MOST_MILLIWATTS;
use spot_model::request::{Move, Request};
use spot_model::{Answer, GuestConfiguration, HostName, PowerDeviceKind, Question, TaskKind, Vmid};

use super::quorum::{EvidenceState, fresh_evidence};
use super::{ask, ask_again, refuse_if, this_turn};
use crate::{ClauseInput, ClauseResult, MachineUses, QnetdIn};

/// A plug is switched off only on the basis of a power reading that is at most this old.
const READING_AGE: Duration = Duration::from_secs(20);
/// The maximum age of a `busy_while` result. Such a check runs in the background for up to 30 s.
const CHECK_AGE: Duration = Duration::from_secs(35);
/// The maximum age of the configurations of storages and guests, which are read in batches.
const CONFIGURATION_AGE: Duration = Duration::from_secs(60);
/// The maximum age of a host's own list of its guests. It must outlast the turn of the last check.
const GUEST_LIST_AGE: Duration = Duration::from_secs(10);
const GUESTS_AT_ONCE: usize = 32;

fn refusal((sentence, remedy): (String, String)) -> ClauseResult {
    ClauseResult::Refuse { code: None, until: None, sentence, remedy: remedy.into() }
}

fn uses<'a>(input: &ClauseInput<'a>) -> Option<&'a MachineUses> {
    input.bounds.machines.get(input.request.hosts()[0])
}

/// The answer to `question` if it is at most `age` old; otherwise the result that asks for it.
fn answer<'a>(
    input: &ClauseInput<'a>,
    question: Question,
    age: Duration,
) -> Result<&'a Answer, ClauseResult> {
    let fresh = input
        .seen
        .answers
        .get(&question)
        .filter(|stamped| input.seen.turn_began.since(stamped.asked) <= age);
    match fresh.map(|stamped| &stamped.answer) {
        Some(Ok(answer)) => Ok(answer),
        Some(Err(gap)) => Err(ask_again(question, gap.to_string())),
        None => Err(ask([question])),
    }
}

/// A plug is cut only if a BMC or a meter shows that its machine is off. A machine that does not
/// answer may still be running.
pub(crate) fn proven_off(input: &ClauseInput<'_>) -> ClauseResult {
    let Request::Wake { host, step: Some(step), .. } = input.request else {
        return ClauseResult::Pass;
    };

    let way = &step.way;
    let is_plug =
        input.seen.ways.get(way).is_some_and(|device| device.kind == PowerDeviceKind::Plug);
    let power = input.seen.power(way, READING_AGE);
    // A BMC that reports "off" may belong to another machine, so the watts must be low as well.
    let is_off = power.is_some_and(|power| {
        power.proves_off() && power.milliwatts <= Some(OFF_AT_MOST_MILLIWATTS)
    });

    refuse_if(!is_plug || !is_off, || refusal(advice!(MACHINES, "proven_off", host, way)))
}

pub(crate) fn machine_answers(input: &ClauseInput<'_>) -> ClauseResult {
    let host = input.host();
    let known = input.seen.is_member(host) && uses(input).is_some();
    refuse_if(!known, || refusal(advice!(MACHINES, "machine_answers", host)))
}

/// PVE does not list the storage of a running backup, so any backup may be writing to this machine.
/// The machine's own task list does not help: it is empty between the backups of two guests.
pub(crate) fn no_backup_to_it(input: &ClauseInput<'_>) -> ClauseResult {
    let host = input.host();
    let storage = uses(input).and_then(|uses| uses.backups.first());
    let running_backup = input
        .seen
        .tasks
        .iter()
        .filter(|task| input.seen.is_member(&task.host))
        .find(|task| task.kind == TaskKind::Backup && task.running());

    match storage.zip(running_backup) {
        Some((storage, task)) => {
            refusal(advice!(MACHINES, "no_backup_to_it", host, storage, on = task.host))
        }
        None => ClauseResult::Pass,
    }
}

/// The server of a QDevice often runs on a machine beside the cluster, which must then stay on.
pub(crate) fn no_device_server(input: &ClauseInput<'_>) -> ClauseResult {
    let host = input.host();
    if input.bounds.device_votes == Some(0) || input.seen.standalone.is_some() {
        return ClauseResult::Pass;
    }

    let Some(member) = &input.seen.seen_from else { return refuse!("device_unknown") };
    let question = Question::Evidence(member.clone());
    let device = match fresh_evidence(input.seen, member) {
        EvidenceState::Fresh(view) => view.conf.device.as_ref(),
        EvidenceState::Missing => return ask([question]),
        EvidenceState::Gap(why) => return ask_again(question, why),
        EvidenceState::ConfNotLoaded { why, remedy } => return refuse!("evidence", why, remedy),
    };
    let Some(device) = device else { return ClauseResult::Pass };

    let address = input.seen.machines.get(host).map(|machine| machine.address.as_str());
    let named = device
        .server
        .as_deref()
        .is_some_and(|server| Some(server) == address || server == host.as_str());
    if named || input.bounds.qnetd_on.contains(host) {
        return refusal(advice!(MACHINES, "no_device_server", host));
    }

    let undeclared = matches!(input.bounds.qnetd_in, QnetdIn::Any | QnetdIn::Undeclared);
    refuse_if(undeclared, || refusal(advice!(MACHINES, "no_device_server/unknown", host)))
}

/// No guest that runs or starts uses one of the machine's storages.
pub(crate) fn storage_unused(input: &ClauseInput<'_>) -> ClauseResult {
    let Some(uses) = uses(input).filter(|uses| !uses.storages.is_empty()) else {
        return ClauseResult::Pass;
    };
    check_storages(input, uses).err().unwrap_or(ClauseResult::Pass)
}

fn check_storages(input: &ClauseInput<'_>, uses: &MachineUses) -> Result<(), ClauseResult> {
    let host = input.host();
    let members = input.seen.members();

    // No host is left that could use the storage, or say how it is configured.
    if members.is_empty()
        && let Some(standalone) = &input.seen.standalone
    {
        let user = &standalone.host;
        if let Some(storage) = uses.storages.first()
            && may_be_on(input, user)
        {
            return Err(refusal(advice!(MACHINES, "storage_unused/absent", host, storage, user)));
        }
        return Ok(());
    }

    let Answer::Storages(all) = answer(input, Question::Storages, CONFIGURATION_AGE)? else {
        return Err(ask([Question::Storages]));
    };

    let mut unread = Vec::new();
    for storage in &uses.storages {
        let Some(config) = all.get(storage) else {
            return Err(refusal(advice!(MACHINES, "storage_unused/unseen", host, storage)));
        };

        let is_configured_on =
            |member: &&_| config.hosts.as_ref().is_none_or(|hosts| hosts.contains(*member));
        let absent_user = input
            .seen
            .hosts
            .iter()
            .filter(|(_, observed)| observed.listed)
            .map(|(user, _)| user)
            .find(|user| is_configured_on(user) && may_be_on(input, user));
        if let Some(user) = absent_user {
            return Err(refusal(advice!(MACHINES, "storage_unused/absent", host, storage, user)));
        }

        for user in members.iter().filter(is_configured_on) {
            sees_every_guest(input)?;
            unread.extend(check_guests(input, user, storage)?);
        }
    }

    if unread.is_empty() { Ok(()) } else { Err(ask(unread.into_iter().take(GUESTS_AT_ONCE))) }
}

/// Refuses if an active guest on `member` uses `storage`. Otherwise returns the questions for the
/// active guests whose configuration must still be read.
fn check_guests(
    input: &ClauseInput<'_>,
    member: &HostName,
    storage: &str,
) -> Result<Vec<Question>, ClauseResult> {
    let host = input.host();
    let mut unread = Vec::new();
    for (guest, observed) in input.seen.guests_on(member) {
        let has_request = input.others().any(|other| other.guest() == Some(*guest));
        // A backup or a clone holds a lock, also while the guest is stopped.
        let is_locked = observed.busy_lock().is_some();
        let runs = !observed.template
            && (observed.status.may_run() || has_started_unreported(input, member, *guest)?);
        let is_active = has_request || is_locked || runs;
        if !is_active {
            continue;
        }

        // A CD-ROM image matters only for a start.
        let is_busy = has_request || is_locked;
        let uses_it = |facts: &GuestConfiguration| {
            facts.attached.contains(storage) || (is_busy && facts.storages.contains(storage))
        };
        match input.seen.answer(&Question::Guest(*guest), CONFIGURATION_AGE) {
            Some(Answer::Guest(facts)) if uses_it(facts) => {
                let message = advice!(MACHINES, "storage_unused/guest", host, storage, guest);
                return Err(refusal(message));
            }
            Some(Answer::Guest(_)) => {}
            Some(_) | None => unread.push(Question::Guest(*guest)),
        }
    }
    Ok(unread)
}

/// Whether a guest that the cluster shows as stopped runs according to its own host. The cluster's
/// view is up to five minutes old if pvestatd hangs.
fn has_started_unreported(
    input: &ClauseInput<'_>,
    member: &HostName,
    guest: Vmid,
) -> Result<bool, ClauseResult> {
    if !input.seen.hosts.get(member).is_some_and(|observed| observed.has_url) {
        return Ok(false);
    }

    let question = Question::LiveGuests(member.clone());
    let Answer::LiveGuests(guests) = answer(input, question.clone(), GUEST_LIST_AGE)? else {
        return Err(ask([question]));
    };
    Ok(guests.get(&guest).is_some_and(|live| live.status.may_run()))
}

/// Whether a host outside the cluster may be running guests, or is about to.
fn may_be_on(input: &ClauseInput<'_>, host: &HostName) -> bool {
    let woken =
        input.under_way.iter().any(|operation| operation.purpose == Move::Wake(host.clone()));
    let absent = !input.seen.is_member(host) && !input.seen.is_machine(host);
    absent && (woken || !input.bounds.known_off.contains(host))
}

fn sees_every_guest(input: &ClauseInput<'_>) -> Result<(), ClauseResult> {
    let finding = super::sees_every_guest(input);
    if finding == ClauseResult::Pass { Ok(()) } else { Err(finding) }
}

pub(crate) fn nobody_uses_it(input: &ClauseInput<'_>) -> ClauseResult {
    let host = input.host();
    for check in uses(input).into_iter().flat_map(|uses| &uses.checks) {
        let question = Question::Check { host: host.clone(), check: check.clone() };
        match answer(input, question, CHECK_AGE) {
            Ok(Answer::Check(false)) => {}
            Ok(_) => return refusal(advice!(MACHINES, "nobody_uses_it", host, check)),
            Err(finding) => return finding,
        }
    }
    ClauseResult::Pass
}

/// The machine's own task list, read in the turn of the request, is empty.
pub(crate) fn no_own_task(input: &ClauseInput<'_>) -> ClauseResult {
    let host = input.host();
    let lists = input.seen.machines.get(host).is_some_and(|machine| machine.lists_tasks);
    if !lists || input.bounds.tasks_ignored.contains(host) {
        return ClauseResult::Pass;
    }

    let question = Question::MachineTasks(host.clone());
    match this_turn(input.seen, &question).map(|stamped| &stamped.answer) {
        Some(Ok(Answer::MachineTasks(tasks))) => match tasks.first() {
            Some(task) => refusal(advice!(MACHINES, "task_running", host, task)),
            None => ClauseResult::Pass,
        },
        Some(Err(gap)) => ask_again(question, gap.to_string()),
        Some(Ok(_)) | None => ask([question]),
    }
}
