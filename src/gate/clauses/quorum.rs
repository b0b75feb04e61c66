//! The clauses that protect the cluster's quorum.
//!
//! Every vote count comes from the members themselves, is no older than a minute, and still matches
//! the observation; or it comes from corosync.conf, if the policy says so. The votes that remain
//! after the power-off must be a majority plus the policy's `spare`, and every remaining member is
//! asked once more in the turn of the request.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use spot_messages::{Text, text};
use spot_model::quorum::disorder::{OpenQuestion, VoteProblem, recognise, written_device_votes};
use spot_model::quorum::{DeviceAlgorithm, QuorumCheck, VoteTally, conf_not_loaded, tally};
use spot_model::request::Request;
use spot_model::{
    Answer, DeviceLink, Evidence, EvidenceKind, HostName, Observation, Question, StampedAnswer,
};

use super::guest::interrupts;
use super::{ask, ask_again, refuse_if, this_turn};
use crate::{ClauseInput, ClauseResult, QnetdIn};

/// Evidence older than this is void.
const EVIDENCE_AGE: Duration = Duration::from_secs(60);
/// Older evidence may be void before a slow report arrives, which takes up to 30 seconds.
const EVIDENCE_RENEWED_AFTER: Duration = Duration::from_secs(30);
/// Reported uptimes lag by one broadcast.
const REPORT_LAG: Duration = Duration::from_secs(15);

impl ClauseInput<'_> {
    fn evidence(&self) -> Option<BTreeMap<HostName, &Evidence>> {
        counted(self.seen)
    }
}

/// The evidence of every member, if it is complete and fresh.
pub(crate) fn counted(seen: &Observation) -> Option<BTreeMap<HostName, &Evidence>> {
    let members = seen.members();
    let evidence: BTreeMap<_, _> = members
        .iter()
        .filter_map(|host| match fresh_evidence(seen, host) {
            EvidenceState::Fresh(evidence) => Some((host.clone(), evidence)),
            EvidenceState::Missing
            | EvidenceState::Gap(_)
            | EvidenceState::ConfNotLoaded { .. } => None,
        })
        .collect();

    (evidence.len() == members.len() && !members.is_empty()).then_some(evidence)
}

pub(super) enum EvidenceState<'a> {
    Fresh(&'a Evidence),
    /// Not read yet, too old, or outdated by a change in the cluster.
    Missing,
    /// The report could not be read, for this reason.
    Gap(String),
    /// Corosync runs with an older corosync.conf, and asking again changes nothing.
    ConfNotLoaded {
        why: String,
        remedy: String,
    },
}

/// The answer to `question`, unless it is older than evidence may be.
pub(super) fn fresh_answer<'a>(
    seen: &'a Observation,
    question: &Question,
) -> Option<&'a StampedAnswer> {
    seen.answers
        .get(question)
        .filter(|stamped| seen.turn_began.since(stamped.asked) <= EVIDENCE_AGE)
}

/// A member's evidence, unless it is too old or no longer matches the observation. It is void if
/// any member has booted since it was requested.
pub(super) fn fresh_evidence<'a>(seen: &'a Observation, host: &HostName) -> EvidenceState<'a> {
    let Some(stamped) = fresh_answer(seen, &Question::Evidence(host.clone())) else {
        return EvidenceState::Missing;
    };
    let evidence = match &stamped.answer {
        Ok(Answer::Evidence(evidence)) => evidence,
        Ok(_) => return EvidenceState::Missing,
        Err(gap) => return EvidenceState::Gap(gap.to_string()),
    };

    // The file was read before this observation began, so corosync has had time to apply it.
    if let (Some(file), Some(runs)) = (evidence.conf.config_version, seen.config_version)
        && file > runs
    {
        let (why, remedy) = conf_not_loaded(&format!("corosync.conf on {host}"), file, runs);
        return EvidenceState::ConfNotLoaded { why, remedy };
    }

    let age = seen.turn_began.since(stamped.asked);
    let booted_since = |member: &HostName| {
        let uptime = seen.hosts.get(member).and_then(|observed| observed.uptime_seconds);
        uptime.is_some_and(|uptime| Duration::from_secs(uptime).saturating_add(REPORT_LAG) < age)
    };
    let members = seen.members();
    let is_outdated = !evidence.members.keys().eq(&members)
        || evidence.conf.config_version != seen.config_version
        || members.iter().any(booted_since);
    if is_outdated { EvidenceState::Missing } else { EvidenceState::Fresh(evidence) }
}

/// Evidence from every member, or configured votes if the policy chose these.
pub(crate) fn evidence(input: &ClauseInput<'_>) -> ClauseResult {
    match input.bounds.evidence {
        EvidenceKind::Configured => {
            configured_votes(input).map_or_else(|finding| finding, |_| ClauseResult::Pass)
        }
        EvidenceKind::Runtime => {
            let mut questions = BTreeSet::new();
            let mut objection = None;
            for host in input.seen.members() {
                match fresh_evidence(input.seen, &host) {
                    EvidenceState::Fresh(_) => {}
                    EvidenceState::Missing => {
                        questions.insert(Question::Evidence(host));
                    }
                    EvidenceState::ConfNotLoaded { why, remedy } => {
                        return refuse!("evidence", why, remedy);
                    }
                    EvidenceState::Gap(why) => {
                        objection.get_or_insert(why);
                        questions.insert(Question::Evidence(host));
                    }
                }
            }

            refuse_if(!questions.is_empty(), || {
                questions.extend(aging_evidence(input.seen));
                ClauseResult::NeedsAnswers { questions, sentence: objection }
            })
        }
    }
}

/// The reports to read again while another one is awaited. Slow reports that are only read when
/// they have expired may never be valid all at once.
fn aging_evidence(seen: &Observation) -> impl Iterator<Item = Question> {
    let reports = seen.members().into_iter().map(Question::Evidence);
    reports.filter(|report| seen.age(report) > Some(EVIDENCE_RENEWED_AFTER))
}

/// The votes in corosync.conf, if that file is the version in use.
fn configured_votes<'a>(
    input: &ClauseInput<'a>,
) -> Result<&'a BTreeMap<HostName, u32>, ClauseResult> {
    let question = Question::ConfiguredVotes;
    let Some(stamped) = fresh_answer(input.seen, &question) else { return Err(ask([question])) };
    match &stamped.answer {
        Ok(Answer::ConfiguredVotes(file)) => match input.seen.config_version {
            Some(runs) if runs == file.config_version => Ok(&file.hosts),
            Some(runs) if runs < file.config_version => {
                let (why, remedy) = conf_not_loaded("corosync.conf", file.config_version, runs);
                Err(refuse!("evidence", why, remedy))
            }
            Some(_) | None => Err(ask([question])),
        },
        Ok(_) => Err(ask([question])),
        Err(gap) => Err(ask_again(question, gap.to_string())),
    }
}

/// The most serious problem with the votes that concerns `about`.
fn vote_problem(
    input: &ClauseInput<'_>,
    evidence: &BTreeMap<HostName, &Evidence>,
    about: OpenQuestion,
) -> Option<VoteProblem> {
    let node = |host: &HostName| input.seen.node(host).to_owned();
    recognise(evidence, &node).into_iter().find(|problem| problem.about() == about)
}

/// Refuses with the code of that problem, if there is one.
fn refuse_vote_problem(input: &ClauseInput<'_>, about: OpenQuestion) -> ClauseResult {
    let Some(evidence) = input.evidence() else { return ClauseResult::Pass };
    match vote_problem(input, &evidence, about) {
        Some(problem) => refuse_as(&problem, problem.to_string()),
        None => ClauseResult::Pass,
    }
}

/// A refusal with the code and the remedy of a problem with the votes.
fn refuse_as(problem: &VoteProblem, sentence: String) -> ClauseResult {
    ClauseResult::Refuse {
        code: Some(problem.code()),
        until: None,
        sentence,
        remedy: problem.remedy().into(),
    }
}

/// All members see the same ring, the same members and the same number of votes. Reading only one
/// node gives wrong results (measured).
pub(crate) fn same_view(input: &ClauseInput<'_>) -> ClauseResult {
    refuse_vote_problem(input, OpenQuestion::Views)
}

pub(crate) fn every_member_quorate(input: &ClauseInput<'_>) -> ClauseResult {
    refuse_vote_problem(input, OpenQuestion::Quorate)
}

/// The file is a second source: if it disagrees with the votes counted now, a change is in
/// progress.
pub(crate) fn configured_agrees(input: &ClauseInput<'_>) -> ClauseResult {
    refuse_vote_problem(input, OpenQuestion::File)
}

/// The central clause: when this host and all others that are shutting down are gone, the remaining
/// votes must be a majority plus the policy's `spare`.
pub(crate) fn votes(input: &ClauseInput<'_>) -> ClauseResult {
    match input.bounds.evidence {
        EvidenceKind::Runtime => votes_as_counted(input),
        EvidenceKind::Configured => votes_as_configured(input),
    }
}

fn votes_as_counted(input: &ClauseInput<'_>) -> ClauseResult {
    let Some(evidence) = input.evidence() else { return ClauseResult::Pass };

    let tally = what_stays(input, &evidence);
    refuse_if(!tally.keeps(input.spare()), || {
        let sentence = too_few_votes(input, &tally);
        if let Some(problem) = why_device_is_silent(input, &evidence, &tally) {
            return refuse_as(&problem, format!("{sentence}; {problem}"));
        }

        let remedy = remedy_for_votes(input, &tally);
        let because = tally.no_credit_because.map(|why| format!("; {}", why.sentence));
        refuse!("votes", why = sentence + &because.unwrap_or_default(), remedy)
    })
}

fn what_stays(input: &ClauseInput<'_>, evidence: &BTreeMap<HostName, &Evidence>) -> VoteTally {
    let stops = input.leaving_hosts();
    tally(evidence, &stops, server_lost(input, evidence, &stops), others_left_in_order(input))
}

/// The votes that would remain without this host and all other power-offs. The evidence is the
/// result of [`counted`], passed in because thousands of sets may be checked against one
/// observation.
pub(crate) fn what_would_stay(
    input: &ClauseInput<'_>,
    counted: Option<&BTreeMap<HostName, &Evidence>>,
) -> Option<VoteTally> {
    match input.bounds.evidence {
        EvidenceKind::Runtime => counted.map(|evidence| what_stays(input, evidence)),
        EvidenceKind::Configured => configured_votes(input)
            .ok()
            .zip(input.bounds.device_votes)
            .map(|(votes, device)| what_stays_as_configured(input, votes, device)),
    }
}

/// The figures that [`votes`] compares, for the record of a power-off.
pub(crate) fn quorum_check(input: &ClauseInput<'_>) -> Option<QuorumCheck> {
    let evidence = input.evidence();
    let tally = what_would_stay(input, evidence.as_ref())?;
    let expected = match input.bounds.evidence {
        EvidenceKind::Runtime => evidence?.values().map(|view| view.expected).max()?,
        EvidenceKind::Configured => {
            expected_as_configured(configured_votes(input).ok()?, input.bounds.device_votes?)
        }
    };

    Some(QuorumCheck {
        remaining: tally.remaining.saturating_add(tally.credit),
        from_qdevice: tally.credit,
        expected,
        needed: tally.needed,
        spare: input.spare(),
        by_configured_votes: input.bounds.evidence == EvidenceKind::Configured,
    })
}

fn expected_as_configured(votes: &BTreeMap<HostName, u32>, device: u32) -> u32 {
    votes.values().sum::<u32>().saturating_add(device)
}

/// Members by `/cluster/status`, votes by corosync.conf. The QDevice counts towards the expected
/// votes, but never towards the remaining ones.
fn what_stays_as_configured(
    input: &ClauseInput<'_>,
    votes: &BTreeMap<HostName, u32>,
    device: u32,
) -> VoteTally {
    let members = input.seen.members();
    let stops = input.leaving_hosts();
    let stays = |host: &HostName| members.contains(host) && !stops.contains(host);

    VoteTally {
        remaining: votes.iter().filter(|(host, _)| stays(host)).map(|(_, votes)| votes).sum(),
        credit: 0,
        needed: expected_as_configured(votes, device) / 2 + 1,
        no_credit_because: None,
    }
}

/// The weaker check, used only if the policy says so.
fn votes_as_configured(input: &ClauseInput<'_>) -> ClauseResult {
    let Ok(votes) = configured_votes(input) else { return ClauseResult::Pass };
    let Some(device) = input.bounds.device_votes else {
        return refuse!("device_unknown");
    };

    let tally = what_stays_as_configured(input, votes, device);
    refuse_if(!tally.keeps(input.spare()), || {
        refuse!(
            "votes",
            why = too_few_votes(input, &tally),
            remedy = remedy_for_votes(input, &tally)
        )
    })
}

/// What would restore the missing votes.
fn remedy_for_votes(input: &ClauseInput<'_>, tally: &VoteTally) -> Text {
    let vanished = tally.no_credit_because.as_ref().is_some_and(|why| why.vanished);
    let wake = match absent(input).next() {
        Some(_) => "wake another host first; `spot quorum` shows who may be off together",
        None => "leave it on; `spot quorum --advise` shows how the quorum could do without it",
    };
    let missing = absent(input).find(|host| !input.bounds.known_off.contains(*host));
    if vanished && let Some(host) = missing {
        return format!(
            "{host} vanished, and stands against the QDevice's votes until it has been up once and \
             was shut down in order, or `pvecm delnode {}` removed it; or {wake}",
            input.seen.node(host)
        )
        .into();
    }

    if let Some(host) = input.bounds.drained.iter().find(|host| *host != input.host()) {
        return text!(CAUSES, "remedy/undrain/other", host, other = wake);
    }

    match input.seen.in_maintenance.iter().find(|host| *host != input.host()) {
        // A host in HA maintenance is up, but its votes count as gone.
        Some(host) => format!(
            "`ha-manager crm-command node-maintenance disable {}` lets {host} count again; or {wake}",
            input.seen.node(host)
        ).into(),
        None => wake.into(),
    }
}

fn too_few_votes(input: &ClauseInput<'_>, tally: &VoteTally) -> String {
    let stops = input.leaving_hosts();
    let names: Vec<&str> = stops.iter().map(HostName::as_str).collect();
    let spare = match input.spare() {
        0 => String::new(),
        votes => format!(" and {votes} to spare"),
    };

    format!(
        "without {} the cluster would have {}, but it needs {}{spare}",
        names.join(" and "),
        spot_model::quorum::votes(tally.remaining + tally.credit),
        tally.needed
    )
}

/// Why the QDevice does not vote, if its votes would have been sufficient.
fn why_device_is_silent(
    input: &ClauseInput<'_>,
    evidence: &BTreeMap<HostName, &Evidence>,
    tally: &VoteTally,
) -> Option<VoteProblem> {
    let conf = &evidence.values().next()?.conf;
    let with_device = VoteTally { credit: written_device_votes(conf), ..tally.clone() };
    let missed = tally.credit == 0 && with_device.keeps(input.spare());
    if missed { vote_problem(input, evidence, OpenQuestion::Device) } else { None }
}

/// Whether the power-offs would stop the QDevice's server, according to the policy or its address.
fn server_lost(
    input: &ClauseInput<'_>,
    evidence: &BTreeMap<HostName, &Evidence>,
    stops: &BTreeSet<HostName>,
) -> bool {
    if input.bounds.qnetd_on.iter().any(|host| stops.contains(host)) {
        return true;
    }

    stops.iter().any(|host| {
        let node = input.seen.node(host);
        evidence.values().any(|view| {
            let Some(server) = view.conf.device.as_ref().and_then(|device| device.server.as_ref())
            else {
                return false;
            };
            let by_file = view.conf.addresses.get(node).is_some_and(|all| all.contains(server));
            let by_report = evidence.get(host).is_some_and(|view| view.addresses.contains(server));
            by_file || by_report || server == node
        })
    })
}

/// Whether all absent hosts left in order: a lost host may still be connected to the QDevice's
/// server.
fn others_left_in_order(input: &ClauseInput<'_>) -> bool {
    absent(input).all(|host| input.bounds.known_off.contains(host))
}

/// Hosts of the cluster that are not members now.
fn absent<'a>(input: &ClauseInput<'a>) -> impl Iterator<Item = &'a HostName> {
    input
        .seen
        .hosts
        .iter()
        .filter(|(_, observed)| observed.listed && observed.member != Some(true))
        .map(|(host, _)| host)
}

/// A host is powered off only if it can rejoin: corosync must be able to start with its device
/// section.
pub(crate) fn can_return(input: &ClauseInput<'_>) -> ClauseResult {
    refuse_vote_problem(input, OpenQuestion::Return)
}

/// Every remaining member, asked now, sees the same members as this check, and is quorate.
pub(crate) fn survivors_agree(input: &ClauseInput<'_>) -> ClauseResult {
    let members = input.seen.members();
    let stops = input.leaving_hosts();

    let mut questions = BTreeSet::new();
    let mut objection = None;
    for host in members.iter().filter(|host| !stops.contains(*host)) {
        let question = Question::Membership(host.clone());
        let Some(stamped) = this_turn(input.seen, &question) else {
            questions.insert(question);
            continue;
        };
        let view = match &stamped.answer {
            Ok(Answer::Membership(view)) => view,
            Ok(_) => {
                questions.insert(question);
                continue;
            }
            Err(gap) => {
                objection.get_or_insert(gap.to_string());
                questions.insert(question);
                continue;
            }
        };

        let online: BTreeSet<_> = view
            .members
            .iter()
            .filter(|(_, online)| **online)
            .map(|(host, _)| host.clone())
            .collect();
        if let (Some(here), Some(there)) = (input.seen.config_version, view.config_version)
            && here != there
        {
            let from = input.seen.seen_from.as_ref().map_or("another", HostName::as_str);
            return refuse!("config_differs", host, there, from, here);
        }
        if view.quorate == Ok(false) || online != members {
            return refuse!("view_changed", host);
        }
        if let Err(why) = &view.quorate {
            objection.get_or_insert(format!("the current quorum of {host} cannot be read: {why}"));
            questions.insert(question);
        }
    }

    refuse_if(!questions.is_empty(), || ClauseResult::NeedsAnswers {
        questions,
        sentence: objection,
    })
}

fn undeclared(qnetd_in: QnetdIn) -> bool {
    match qnetd_in {
        QnetdIn::Any | QnetdIn::Undeclared => true,
        QnetdIn::None | QnetdIn::Guest(_) => false,
    }
}

/// The members' evidence, if the remaining hosts have too few votes without those of the QDevice.
fn evidence_if_device_is_needed<'c>(
    input: &'c ClauseInput<'_>,
) -> Option<BTreeMap<HostName, &'c Evidence>> {
    let evidence = match input.bounds.evidence {
        EvidenceKind::Runtime => input.evidence()?,
        // Configured votes never include the QDevice's.
        EvidenceKind::Configured => return None,
    };

    let without_device = VoteTally { credit: 0, ..what_stays(input, &evidence) };
    if without_device.keeps(input.spare()) { None } else { Some(evidence) }
}

fn uses_lms(view: &Evidence) -> bool {
    view.conf.device.as_ref().is_some_and(|device| device.algorithm == DeviceAlgorithm::Lms)
}

/// If the power-off is safe only because of the QDevice's vote, the daemon of every remaining
/// member is asked now: the loss of the server changes neither members nor quorum until a host
/// leaves.
pub(crate) fn device_still_votes(input: &ClauseInput<'_>) -> ClauseResult {
    let Some(evidence) = evidence_if_device_is_needed(input) else { return ClauseResult::Pass };

    // The daemons report a connection until the guest with the server is down.
    let interrupted = input.others().filter(|other| interrupts(other)).find_map(Request::guest);
    if undeclared(input.bounds.qnetd_in)
        && let Some(guest) = interrupted
    {
        return refuse!("qnetd/interrupted", host = input.host(), guest);
    }

    let stops = input.leaving_hosts();
    let mut questions = BTreeSet::new();
    let mut objection = None;
    for (host, view) in evidence.iter().filter(|(host, _)| !stops.contains(*host)) {
        let question = Question::Device(host.clone());
        match this_turn(input.seen, &question).map(|stamped| &stamped.answer) {
            Some(Ok(Answer::Device(DeviceLink::Connected))) => {}
            Some(Ok(Answer::Device(DeviceLink::NotConnected(state)))) => {
                let server = view
                    .conf
                    .device
                    .as_ref()
                    .and_then(|device| device.server.clone())
                    .unwrap_or_else(|| "an unnamed place".into());
                let why = format!("{host} has just lost the QDevice's server ({state})");
                return refuse_as(&VoteProblem::DeviceServerDead { server }, why);
            }
            Some(Ok(Answer::Device(DeviceLink::NoDaemon))) => {
                let stopped = VoteProblem::DeviceDaemonOff { hosts: vec![host.clone()] };
                return refuse_as(&stopped, stopped.to_string());
            }
            Some(Err(gap)) => {
                objection.get_or_insert(gap.to_string());
                questions.insert(question);
            }
            Some(Ok(_)) | None => {
                questions.insert(question);
            }
        }
    }

    // With lms the device votes for the part with the most hosts. A host that is up but not a
    // member may form such a part, and take the vote.
    if evidence.values().any(|view| uses_lms(view)) {
        for host in absent(input) {
            let question = Question::Up(host.clone());
            match fresh_answer(input.seen, &question).map(|stamped| &stamped.answer) {
                Some(Ok(Answer::Up(true))) => return refuse!("qnetd/outside", host),
                // A host that cannot be asked is not known to be up.
                Some(Ok(_) | Err(_)) => {}
                None => _ = questions.insert(question),
            }
        }
    }

    refuse_if(!questions.is_empty(), || ClauseResult::NeedsAnswers {
        questions,
        sentence: objection,
    })
}
