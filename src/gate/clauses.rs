//! The functions of the gate's clauses, in the order of the table in [`super`]. This file has those
//! about hosts; those about guests and quorum have their own.
//!
//! Each one looks at a single danger, so that it can be read and tested alone.
//!
//! **Does not know:** the results of the others. If evidence is missing, only the clause that asks
//! for it objects; those that would use it do not.

/// Refuses the request: `refuse!("frozen", host)`.
macro_rules! refuse {
    ($($row:tt)*) => {{
        let (_, sentence, remedy) = spot_messages::remedied!(REFUSALS, $($row)*);
        $crate::ClauseResult::Refuse { code: None, until: None, sentence, remedy }
    }};
}

mod fence;
mod guest;
mod machine;
mod quorum;
mod standalone;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use spot_messages::advice;
use spot_model::request::Request;
use spot_model::{
    Answer, CLOCK_SKEW, GuestKind, Here, HostName, Mode, Observation, ObservationPart,
    ObservedGuest, ObservedStorage, Question, RunState, StampedAnswer, TaskKind, Vmid,
};

pub(super) use self::fence::no_fence;
pub(super) use self::guest::{
    device_guest, guest_as_said, guest_free, hosts_up, live_only_for_vms, may_start_guest,
    may_stop_guest, no_ha_stop, own_guest,
};
pub(super) use self::machine::{
    machine_answers, no_backup_to_it, no_device_server, no_own_task, nobody_uses_it, proven_off,
    storage_unused,
};
use self::quorum::{EvidenceState, fresh_answer, fresh_evidence};
pub(super) use self::quorum::{
    can_return, configured_agrees, counted, device_still_votes, every_member_quorate, evidence,
    quorum_check, same_view, survivors_agree, votes, what_would_stay,
};
pub(super) use self::standalone::{in_no_cluster, still_in_no_cluster};
use super::{ClauseInput, ClauseResult};

/// For this long after a change of corosync.conf, a host that goes off may be unable to rejoin.
const CONFIG_SETTLES_IN: Duration = Duration::from_secs(600);

fn refuse_if(danger: bool, finding: impl FnOnce() -> ClauseResult) -> ClauseResult {
    if danger { finding() } else { ClauseResult::Pass }
}

fn ask(questions: impl IntoIterator<Item = Question>) -> ClauseResult {
    ClauseResult::NeedsAnswers { questions: questions.into_iter().collect(), sentence: None }
}

fn ask_again(question: Question, sentence: String) -> ClauseResult {
    ClauseResult::NeedsAnswers { questions: BTreeSet::from([question]), sentence: Some(sentence) }
}

fn unlock_remedy(kind: GuestKind, guest: Vmid, host: &HostName) -> String {
    let unlock = kind.unlock(guest, host);
    format!("wait until the lock is gone; if no task of guest {guest} runs any more: {unlock}")
}

impl ClauseInput<'_> {
    /// The host a request concerns; for a migration, the source.
    fn host(&self) -> &HostName {
        self.request.hosts()[0]
    }

    /// The votes that must remain above the majority without this host.
    fn spare(&self) -> u32 {
        if self.bounds.spare_waived.contains(self.host()) { 0 } else { self.bounds.spare }
    }

    fn guest(&self) -> Option<&ObservedGuest> {
        self.request.guest().and_then(|guest| self.seen.guests.get(&guest))
    }

    /// Every other request that is in flight or was cleared in this turn.
    fn others(&self) -> impl Iterator<Item = &Request> {
        let in_flight = self.under_way.iter().flat_map(|operation| operation.in_flight.values());
        let cleared = self.cleared.iter().map(|cleared| &cleared.request);
        in_flight.map(|asked| &asked.request).chain(cleared)
    }

    /// Hosts with a power-off by `spot` in progress. Machines beside the cluster are left out,
    /// unless the request is about that machine: they have no votes.
    fn stopping(&self) -> BTreeSet<&HostName> {
        let counts = |host: &&HostName| *host == self.host() || !self.seen.is_machine(host);
        self.others().filter_map(stopped_by).filter(counts).collect()
    }

    /// The hosts whose votes count as gone: this host, and every host that is being shut down or
    /// may be soon.
    fn leaving_hosts(&self) -> BTreeSet<HostName> {
        let mut leaving: BTreeSet<HostName> = self.stopping().into_iter().cloned().collect();
        leaving.insert(self.host().clone());

        let stopping_all_guests = self
            .seen
            .tasks
            .iter()
            .filter(|task| task.kind == TaskKind::StopAll && task.running())
            .map(|task| task.host.clone());
        leaving.extend(stopping_all_guests);
        leaving.extend(
            self.seen.hosts.keys().filter(|host| self.seen.is_shutting_down(host)).cloned(),
        );

        // The owner may be about to switch off a host that is drained or in HA maintenance.
        leaving.extend(self.seen.in_maintenance.iter().cloned());
        leaving.extend(self.bounds.drained.iter().cloned());
        leaving
    }
}

/// The host that a request powers off.
fn stopped_by(request: &Request) -> Option<&HostName> {
    match request {
        Request::PowerOff { host } => Some(host),
        Request::Wake { .. }
        | Request::Migrate { .. }
        | Request::Hibernate { .. }
        | Request::ShutDownGuest { .. }
        | Request::ResumeGuest { .. }
        | Request::StartGuest { .. } => None,
    }
}

// ---- Is any request allowed here? ---------------------------------------------------------------

/// `localhost` would power off the host that gets the request; a name unknown to PVE could reach
/// any host.
pub(super) fn known_host(input: &ClauseInput<'_>) -> ClauseResult {
    for host in input.request.hosts() {
        let Some(observed) = input.seen.hosts.get(host) else {
            return refuse!("known_host", host);
        };
        if observed.node.eq_ignore_ascii_case("localhost") || observed.node.is_empty() {
            return refuse!("known_host/localhost", node = observed.node, host);
        }

        // PVE lists a sleeping host too. A host that is not in corosync.conf must not be touched.
        // (Rescue wakes hosts even while the listing is missing.)
        let is_machine = input.seen.is_machine(host) && input.request.guest().is_none();
        let listing_was_read = input.seen.quorate.is_some();
        let is_known = observed.listed || is_machine;
        if listing_was_read && !is_known {
            return refuse!("known_host/unlisted", host);
        }
    }
    ClauseResult::Pass
}

pub(super) fn frozen(input: &ClauseInput<'_>) -> ClauseResult {
    match input.request.hosts().into_iter().find(|host| input.bounds.frozen.contains(*host)) {
        Some(host) => refuse!("frozen", host),
        None => ClauseResult::Pass,
    }
}

pub(super) fn rehearsal(input: &ClauseInput<'_>) -> ClauseResult {
    let rehearse = match input.bounds.mode {
        Mode::DryRun => !is_commanded(input),
        Mode::Act => false,
    };
    refuse_if(rehearse, || refuse!("rehearsal", request = input.request))
}

/// Whether a request serves a person's command, and so is sent in a dry run too.
fn is_commanded(input: &ClauseInput<'_>) -> bool {
    // A machine is woken for the host that a command names, but is not switched off for it.
    if matches!(input.request, Request::Wake { .. })
        && let Some(uses) = input.bounds.machines.get(input.host())
    {
        let serves_commanded_host = |storage: &ObservedStorage| {
            uses.storages.contains(&storage.name) && input.bounds.commanded.contains(&storage.host)
        };
        // PVE does not list a storage that is disabled until the hooks of its machine have run.
        let configs = input.seen.storage_configs().into_iter().flatten();
        let will_serve_commanded_host = configs
            .filter(|(name, config)| config.disabled && uses.storages.contains(*name))
            .any(|(_, config)| {
                let mut commanded = input.bounds.commanded.iter();
                commanded.any(|host| !input.seen.is_machine(host) && config.is_for(host))
            });
        if input.seen.storages.iter().any(serves_commanded_host) || will_serve_commanded_host {
            return true;
        }
    }

    // The host that the purpose names, not every host involved: otherwise the drain of one host
    // would pass because it supports the command for another.
    let guest = input.request.guest();
    input.bounds.commanded.contains(input.purpose.host())
        || guest.is_some_and(|guest| input.bounds.commanded_guests.contains(&guest))
        || matches!(input.request, Request::Migrate { guest, to, .. }
            if input.bounds.left_for_test.get(guest) == Some(to))
}

pub(super) fn whole_look(input: &ClauseInput<'_>) -> ClauseResult {
    let lacks_live_quorum = matches!(input.request, Request::PowerOff { .. })
        && !input.seen.has_part(ObservationPart::LiveQuorum);
    refuse_if(!input.seen.is_complete() || lacks_live_quorum, || {
        let gap = input.seen.gaps.first().map(ToString::to_string);
        refuse!(
            "whole_look",
            why = gap.unwrap_or_else(|| "the cluster could not be seen as a whole".into())
        )
    })
}

pub(super) fn quorate_now(input: &ClauseInput<'_>) -> ClauseResult {
    refuse_if(input.seen.quorate == Some(false), || refuse!("quorate_now"))
}

pub(super) fn clock(input: &ClauseInput<'_>) -> ClauseResult {
    refuse_if(!input.bounds.clock_sound, || refuse!("clock"))
}

// ---- Wakes --------------------------------------------------------------------------------------

/// A member is not woken. If it is shutting down, the packet is lost; if it is simply up, the wake
/// would count as a success that it was not.
pub(super) fn absent(input: &ClauseInput<'_>) -> ClauseResult {
    let host = input.host();
    refuse_if(input.seen.is_member(host), || refuse!("member", host))
}

// ---- Power-offs: may this host be powered off? --------------------------------------------------

pub(super) fn never_low(input: &ClauseInput<'_>) -> ClauseResult {
    let host = input.host();
    refuse_if(input.bounds.never.contains(host), || refuse!("tier_low", host))
}

pub(super) fn not_here(input: &ClauseInput<'_>) -> ClauseResult {
    let host = input.host();
    match &input.bounds.here {
        Here::Outside => ClauseResult::Pass,
        Here::Host(here) => refuse_if(here == host, || refuse!("not_here", host)),
        // That guest must be seen on another host. If it is not seen, it may be on this one.
        Here::Guest(here) => match input.seen.guests.get(here) {
            Some(guest) if guest.host != *host => ClauseResult::Pass,
            Some(_) => refuse!("not_here/guest", here, host),
            None => refuse!("not_here/guest_unseen", here),
        },
        Here::Unknown => refuse!("not_here/unknown"),
    }
}

pub(super) fn may_rest(input: &ClauseInput<'_>) -> ClauseResult {
    let host = input.host();
    refuse_if(!input.bounds.may_power_off.contains(host), || refuse!("may_rest", host))
}

/// Evidence comes from every member directly; a host without an address could not be asked when it
/// is up.
pub(super) fn every_address(input: &ClauseInput<'_>) -> ClauseResult {
    let missing =
        input.seen.hosts.iter().find(|(_, observed)| observed.listed && !observed.has_url);
    match missing {
        Some((host, _)) => refuse!("no_address", host),
        None => ClauseResult::Pass,
    }
}

/// After a power-off, the membership must settle before the next one is judged: two clean
/// power-offs at the same moment can cost a full token timeout (8.6 s measured).
pub(super) fn one_at_a_time(input: &ClauseInput<'_>) -> ClauseResult {
    match input.stopping().into_iter().next() {
        Some(other) => refuse!("one_at_a_time", other),
        None => ClauseResult::Pass,
    }
}

// ---- Is the host in use? ------------------------------------------------------------------------

pub(super) fn nothing_in_flight(input: &ClauseInput<'_>) -> ClauseResult {
    let host = input.host();
    let touches = |other: &&Request| match other {
        Request::PowerOff { .. } | Request::Wake { .. } => false,
        Request::Migrate { .. }
        | Request::Hibernate { .. }
        | Request::ShutDownGuest { .. }
        | Request::ResumeGuest { .. }
        | Request::StartGuest { .. } => other.hosts().contains(&host),
    };
    match input.others().find(touches) {
        Some(other) => refuse!("under_way", other),
        None => ClauseResult::Pass,
    }
}

/// A host's shutdown kills a running backup or migration, so every running task is waited for.
pub(super) fn no_task(input: &ClauseInput<'_>) -> ClauseResult {
    let host = input.host();
    let blocking = input
        .seen
        .tasks
        .iter()
        .filter(|task| task.host == *host && task.running())
        .find(|task| !is_ignored(input, task));
    match blocking {
        Some(task) => refuse!("no_task", host, label = task.label),
        None => ClauseResult::Pass,
    }
}

/// Whether [`no_task`] lets the host go off although this task runs on it.
fn is_ignored(input: &ClauseInput<'_>, task: &spot_model::ObservedTask) -> bool {
    let host = input.host();
    if task.forgotten_at().is_some_and(|at| at <= input.seen.at.civil) {
        return true;
    }

    // `nothing_in_flight` reports what `spot` itself does for a guest on this host.
    if let Some(guest) = task.guest
        && input
            .others()
            .filter(|other| other.hosts().contains(&host))
            .any(|other| other.guest() == Some(guest))
    {
        return true;
    }

    if task.kind == TaskKind::Backup {
        input.bounds.backups_ignored.contains(host)
    } else {
        input.bounds.tasks_ignored.contains(host)
    }
}

pub(super) fn no_lock(input: &ClauseInput<'_>) -> ClauseResult {
    let host = input.host();
    if input.bounds.locks_ignored.contains(host) {
        return ClauseResult::Pass;
    }

    let locked = input
        .seen
        .guests_on(host)
        .find_map(|(vmid, guest)| Some((*vmid, guest.kind, guest.busy_lock()?)));
    match locked {
        Some((vmid, kind, lock)) => {
            refuse!("no_lock", vmid, host, lock, remedy = unlock_remedy(kind, vmid, host))
        }
        None => ClauseResult::Pass,
    }
}

/// A guest that migrates to this host belongs to its source until the last second, as do its lock
/// and its task. So any migrating guest may be coming here, unless `spot` moves it elsewhere.
pub(super) fn nobody_arrives(input: &ClauseInput<'_>) -> ClauseResult {
    let host = input.host();
    let goes_elsewhere = |vmid: &Vmid| {
        input.others().any(|other| match other {
            Request::Migrate { guest, to, .. } => guest == vmid && to != host,
            Request::Wake { .. }
            | Request::Hibernate { .. }
            | Request::ShutDownGuest { .. }
            | Request::ResumeGuest { .. }
            | Request::StartGuest { .. }
            | Request::PowerOff { .. } => false,
        })
    };

    // A guest that the HA manager was told to move gets its lock only when the migration begins,
    // some 10 s later.
    let is_moved_by_ha =
        |guest: &ObservedGuest| matches!(guest.ha.as_deref(), Some("migrate" | "relocate"));
    let is_migrating =
        |guest: &ObservedGuest| guest.lock.as_deref() == Some("migrate") || is_moved_by_ha(guest);
    let arriving = input.seen.guests.iter().find(|(vmid, guest)| {
        is_migrating(guest) && input.seen.is_member(&guest.host) && !goes_elsewhere(vmid)
    });

    match arriving {
        Some((vmid, guest)) => {
            let there = &guest.host;
            let is_its_task = |task: &spot_model::ObservedTask| {
                task.running() && task.host == *there && task.guest == Some(*vmid)
            };
            let running = is_moved_by_ha(guest) || input.seen.tasks.iter().any(is_its_task);
            let unlock = guest.kind.unlock(*vmid, there);
            if running {
                refuse!("arriving", vmid, there, host)
            } else {
                refuse!("arriving/died", vmid, there, host, unlock)
            }
        }
        None => no_migration_task(input, goes_elsewhere),
    }
}

/// A container is locked only once it has stopped, up to three minutes after its migration began,
/// and a guest hidden from the API token never shows its lock. In both cases only the task shows
/// the migration.
fn no_migration_task(
    input: &ClauseInput<'_>,
    goes_elsewhere: impl Fn(&Vmid) -> bool,
) -> ClauseResult {
    let host = input.host();
    let may_come = |task: &&spot_model::ObservedTask| {
        let elsewhere = task.guest.is_some_and(|guest| goes_elsewhere(&guest));
        let moves = task.running() && task.moves();
        // The task list of a host that is gone no longer changes; `no_task` checks the tasks of
        // this host.
        moves && !elsewhere && task.host != *host && input.seen.is_member(&task.host)
    };

    match input.seen.tasks.iter().find(may_come) {
        Some(task) => {
            let guest = task.guest.map_or("a guest".into(), |guest| format!("guest {guest}"));
            refuse!("arriving/task", guest, from = task.host, host)
        }
        None => ClauseResult::Pass,
    }
}

pub(super) fn no_guest_runs(input: &ClauseInput<'_>) -> ClauseResult {
    let host = input.host();
    match input.seen.guests_on(host).find(|(_, guest)| guest.status.may_run() && !guest.template) {
        Some((vmid, guest)) => {
            refuse!("no_guest", vmid, host, status = guest.status)
        }
        None => ClauseResult::Pass,
    }
}

/// A host that is off during a change of corosync.conf is rejected when it returns.
pub(super) fn config_settled(input: &ClauseInput<'_>) -> ClauseResult {
    let settled = input.bounds.config_changed_at.map(|changed| changed + CONFIG_SETTLES_IN);
    let Some(settled) = settled.filter(|settled| input.seen.at.civil < *settled) else {
        return ClauseResult::Pass;
    };

    let (sentence, remedy) =
        advice!(REFUSALS, "config_settles", host = input.host(), at = format!("{settled:.0}"));
    ClauseResult::Refuse { code: None, until: Some(settled), sentence, remedy: remedy.into() }
}

/// A host that seems to have no guests may have some that are hidden from the API token.
pub(super) fn sees_every_guest(input: &ClauseInput<'_>) -> ClauseResult {
    let question = Question::Permissions;
    let Some(stamped) = fresh_answer(input.seen, &question) else { return ask([question]) };
    let permissions = match &stamped.answer {
        Ok(Answer::Permissions(permissions)) => permissions,
        Ok(_) => return ask([question]),
        Err(gap) => return ask_again(question, gap.to_string()),
    };

    match permissions.blind_spots().first() {
        Some(path) => refuse!(
            "sees_every_guest",
            path,
            remedy = spot_model::rights::grant(&permissions.token, path, "VM.Audit")
        ),
        None => ClauseResult::Pass,
    }
}

/// The question whose answer has the host's own report.
fn report_question(input: &ClauseInput<'_>) -> Question {
    match input.seen.standalone {
        Some(_) => Question::ReportedGuests(input.host().clone()),
        None => Question::Evidence(input.host().clone()),
    }
}

/// Every guest on a host by its own report, including those hidden from the API token.
fn guests_in_report<'a>(
    input: &ClauseInput<'a>,
) -> Result<&'a BTreeMap<Vmid, RunState>, ClauseResult> {
    let host = input.host();
    if input.seen.standalone.is_some() {
        return standalone::reported_guests(input);
    }

    // This host is always asked, whatever evidence the policy chose for the votes: only its report
    // lists every guest.
    let view = match fresh_evidence(input.seen, host) {
        EvidenceState::Fresh(view) => view,
        EvidenceState::Missing => return Err(ask([Question::Evidence(host.clone())])),
        EvidenceState::Gap(why) => return Err(ask_again(Question::Evidence(host.clone()), why)),
        EvidenceState::ConfNotLoaded { why, remedy } => {
            return Err(refuse!("evidence", why, remedy));
        }
    };
    view.guests.as_ref().map_err(|why| refuse!("guest_list", host, why))
}

/// A hidden guest always prevents the power-off.
pub(super) fn no_hidden_guest(input: &ClauseInput<'_>) -> ClauseResult {
    let host = input.host();
    let listed = match guests_in_report(input) {
        Ok(listed) => listed,
        Err(finding) => return finding,
    };

    match listed.keys().find(|vmid| !input.seen.guests.contains_key(vmid)) {
        Some(vmid) if report_predates_removal(input, *vmid) => ask([report_question(input)]),
        Some(vmid) => refuse!("hidden_guest", vmid, host),
        None => ClauseResult::Pass,
    }
}

/// Whether a task has deleted, stopped or moved a guest since the host's report was requested. The
/// times of tasks are in whole seconds, and come from the host's clock.
fn report_predates_removal(input: &ClauseInput<'_>, vmid: Vmid) -> bool {
    use TaskKind::{Delete, Hibernate, Migrate, Stop};
    let Some(report) = input.seen.answers.get(&report_question(input)) else { return false };

    input
        .seen
        .tasks
        .iter()
        .filter(|task| task.guest == Some(vmid) && task.host == *input.host())
        .filter(|task| matches!(task.kind, Delete | Stop | Hibernate | Migrate))
        .filter(|task| task.succeeded() != Some(false))
        .any(|task| report.asked.civil <= task.ended_at.unwrap_or(task.started) + CLOCK_SKEW)
}

fn report_predates_last_departure(input: &ClauseInput<'_>) -> bool {
    let host = input.host();
    let asked = input.seen.answers.get(&report_question(input)).map(|stamped| stamped.asked.civil);
    asked.zip(input.bounds.last_left.get(host)).is_some_and(|(asked, left)| asked <= *left)
}

/// A guest that runs according to the host's own report prevents the power-off, whatever the rest
/// of the cluster shows.
pub(super) fn no_running_guest(input: &ClauseInput<'_>) -> ClauseResult {
    let host = input.host();
    // A list that cannot be read is refused by the previous clause.
    let Ok(listed) = guests_in_report(input) else { return ClauseResult::Pass };

    let is_template = |vmid: &Vmid| input.seen.guests.get(vmid).is_some_and(|guest| guest.template);
    match listed.iter().find(|(vmid, state)| state.may_run() && !is_template(vmid)) {
        // The report is older than the departure of the last guest; only a newer one shows which
        // guests still run.
        Some((vmid, _))
            if report_predates_last_departure(input) || report_predates_removal(input, *vmid) =>
        {
            ask([report_question(input)])
        }
        Some((vmid, _)) => refuse!("no_guest/reported", vmid, host),
        None => ClauseResult::Pass,
    }
}

// ---- The last check, in the turn of the request -------------------------------------------------

/// The answer to a question asked in this turn, by the monotonic clock, so that a change of the
/// wall clock has no effect.
fn this_turn<'a>(seen: &'a Observation, question: &Question) -> Option<&'a StampedAnswer> {
    let began = seen.turn_began.monotonic;
    seen.answers.get(question).filter(|stamped| stamped.asked.monotonic >= began)
}

/// The host's own live list shows no running and no locked guest.
pub(super) fn empty_itself(input: &ClauseInput<'_>) -> ClauseResult {
    let host = input.host();
    let question = Question::LiveGuests(host.clone());
    let Some(stamped) = this_turn(input.seen, &question) else { return ask([question]) };
    let guests = match &stamped.answer {
        Ok(Answer::LiveGuests(guests)) => guests,
        Ok(_) => return ask([question]),
        Err(gap) => return ask_again(question, gap.to_string()),
    };

    let locked =
        guests.iter().find_map(|(vmid, guest)| Some((*vmid, guest.kind, guest.busy_lock()?)));
    if let Some((vmid, kind, lock)) = locked
        && !input.bounds.locks_ignored.contains(host)
    {
        return refuse!(
            "no_lock/reported",
            vmid,
            host,
            lock,
            remedy = unlock_remedy(kind, vmid, host)
        );
    }

    match guests.iter().find(|(_, guest)| guest.status.may_run() && !guest.template) {
        Some((vmid, guest)) => refuse!("no_guest/listed", vmid, host, status = guest.status),
        None => ClauseResult::Pass,
    }
}
