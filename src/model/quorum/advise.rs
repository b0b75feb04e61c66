//! Recommends the smallest change to corosync.conf with which every set of hosts that policies
//! leave on stays quorate. If the cluster survives more failures when hosts that are sometimes off
//! have no vote, that is recommended.
//!
//! A QDevice is preferred where its failure costs nothing: in even clusters of one vote per host,
//! with ffsplit and one vote. Otherwise votes are changed, for as few hosts as possible and with
//! the smallest sum. In an odd cluster a QDevice uses `lms`, whose votes are expected even while it
//! is dead, so it is offered only as an alternative, with its cost. Every recommendation is checked
//! with the model first.
//!
//! Uneven votes are never recommended with shared storage or HA, where one host that has quorum
//! alone can harm the guests of the others. Such a cluster is shown the way back to even votes.

use std::collections::{BTreeMap, BTreeSet};

use spot_messages::{list, row};

use super::conf::{Algorithm, Conf, DeviceSection, NodeId};
use super::model::Model;
use super::votes;
use crate::HostName;

#[cfg(test)]
mod tests;

/// Up to this number of hosts the search is wider: it changes the votes of pairs of hosts, and
/// takes the vote from each host alone.
const SMALL_CLUSTER: usize = 8;

/// The cluster that the recommendation is for.
#[derive(Clone, Debug)]
pub struct AdviceInput {
    pub conf: Conf,
    /// Sets of hosts that the policies leave on together.
    pub awake: BTreeSet<BTreeSet<HostName>>,
    /// Votes to keep above the bare majority.
    pub spare: u32,
    /// Whether a shared storage can hold the disks of guests.
    pub shared_storage: bool,
    /// Whether the HA manager has guests.
    pub has_ha: bool,
    /// The host or guest of this cluster on which the QDevice's server runs.
    pub server_inside: Option<String>,
    /// The address of its server, from corosync.conf.
    pub server: Option<String>,
}

impl AdviceInput {
    fn needs_even_votes(&self) -> bool {
        self.shared_storage || self.has_ha
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    /// The changed votes.
    pub votes: BTreeMap<HostName, u32>,
    /// The device section, if it changes.
    pub device: Option<DeviceSection>,
    pub sentence: String,
    /// The cost of a dead QDevice.
    pub cost: Option<String>,
    pub conf: Conf,
}

/// One step of a change, with the resulting corosync.conf.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChangeStep {
    pub how: ConfEdit,
    pub conf: Conf,
}

/// How a step changes corosync.conf.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConfEdit {
    ByHand,
    /// `pvecm qdevice remove`
    Remove,
    /// `pvecm qdevice setup`. PVE does not support a QDevice with an odd number of hosts and
    /// requires `--force` for it.
    SetUp {
        forced: bool,
    },
}

/// The steps from one corosync.conf to another, in an order that keeps the cluster quorate while
/// every host is up.
///
/// PVE sets up a QDevice with its own command, which creates the certificates and writes the device
/// section, and refuses if there is one already. So that section is never written by hand, and only
/// what PVE omits is corrected afterwards. An old device is removed first, because while it is dead
/// its votes would outweigh hosts of one vote each.
pub fn change_steps(from: &Conf, to: &Conf) -> Vec<ChangeStep> {
    let manually = |conf: &Conf| ChangeStep { how: ConfEdit::ByHand, conf: conf.clone() };
    if from.device == to.device || to.device.is_none() {
        return vec![manually(to)];
    }

    let mut change_steps = Vec::new();
    let mut now = from.clone();
    if now.device.take().is_some() {
        change_steps.push(ChangeStep { how: ConfEdit::Remove, conf: now.clone() });
    }

    let without = Conf { device: None, ..to.clone() };
    if now != without {
        change_steps.push(manually(&without));
    }

    let forced = !to.nodes.len().is_multiple_of(2);
    let written = if forced {
        DeviceSection { algorithm: Algorithm::Lms, votes: None }
    } else {
        DeviceSection { algorithm: Algorithm::Ffsplit, votes: Some(1) }
    };
    let set_up = Conf { device: Some(written), ..without };
    let complete = set_up == *to;
    change_steps.push(ChangeStep { how: ConfEdit::SetUp { forced }, conf: set_up });
    if !complete {
        change_steps.push(manually(to));
    }

    change_steps
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Remedy {
    Nothing,
    Change(Box<Change>),
    Impossible(String),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Warning {
    pub code: &'static str,
    pub sentence: String,
}

impl Warning {
    fn new((code, sentence, remedy): FilledRow) -> Warning {
        Warning { code, sentence: format!("{sentence}; {remedy}") }
    }
}

/// The code, the sentence and the remedy of a message.
pub type FilledRow = (&'static str, String, String);

#[derive(Clone, Debug)]
pub struct Advice {
    /// The smallest sets of hosts left on.
    pub awake: Vec<BTreeSet<HostName>>,
    /// Those of them that lose the quorum today; with `spare`, those that would not keep it.
    pub failing: Vec<BTreeSet<HostName>>,
    pub failing_with_spare: Vec<BTreeSet<HostName>>,
    pub without_spare: Remedy,
    pub with_spare: Remedy,
    /// An alternative, if there is one worth mentioning.
    pub other: Option<Change>,
    /// The change that makes the present file safe for shared storage or HA, whichever hosts must
    /// then stay on.
    pub repair: Option<Change>,
    /// With HA guests, a lost quorum resets hosts. The remedies are then only what would keep the
    /// quorum, and none is recommended as a way to save power.
    pub discourages_remedies: bool,
    /// The risks of the present file.
    pub risks: Vec<Warning>,
    /// Those risks first, then the risks of `with_spare`, and why some remedies are ruled out.
    pub warnings: Vec<Warning>,
}

/// The cluster as it is judged: without `two_node`, with which both parts of a split go on. The
/// gate never relies on it either, and no recommended file has it.
fn without_two_node(input: &AdviceInput) -> AdviceInput {
    let mut sound = input.clone();
    sound.conf.quorum.two_node = None;
    sound
}

/// Whether `two_node` must go even if the votes are good: among more than two hosts, or beside a
/// QDevice, with which corosync does not start.
fn stray_two_node(conf: &Conf) -> bool {
    conf.quorum.two_node() && (conf.nodes.len() != 2 || conf.device.is_some())
}

pub fn advise(given: &AdviceInput) -> Advice {
    let input = &without_two_node(given);
    let smallest = |set: &&BTreeSet<HostName>| {
        !input.awake.iter().any(|other| other.is_subset(set) && other != *set)
    };
    let awake: Vec<BTreeSet<HostName>> = input.awake.iter().filter(smallest).cloned().collect();
    let failing = |spare| -> Vec<_> {
        awake.iter().filter(|set| !keeps_quorum(&input.conf, set, spare)).cloned().collect()
    };

    let remedy = |spare| match more_robust(input, &awake, spare, remedy(input, &awake, spare)) {
        Remedy::Nothing if stray_two_node(&given.conf) => {
            Remedy::Change(removal_of_two_node(input.conf.clone()).into())
        }
        found => found,
    };
    let without_spare = remedy(0);
    let with_spare = match input.spare {
        0 => without_spare.clone(),
        spare => remedy(spare),
    };
    let other = other_way(input, &awake, &with_spare);
    let repair = repair(given);

    let risks = warnings(&given.conf, input);
    let mut warnings = risks.clone();
    if let Remedy::Change(change) = &with_spare {
        for warning in self::warnings(&change.conf, input) {
            if !warnings.contains(&warning) {
                warnings.push(warning);
            }
        }
    }

    if input.needs_even_votes() && input.conf.device.is_none() && !failing(input.spare).is_empty() {
        let needed = u32::try_from(input.conf.nodes.len() / 2 + 1)
            .unwrap_or(u32::MAX)
            .saturating_add(input.spare);
        warnings.push(Warning::new(if input.has_ha {
            row!(QUORUM, "even-votes-only/ha", needed)
        } else {
            row!(QUORUM, "even-votes-only", needed)
        }));
    }

    let has_advice = with_spare != Remedy::Nothing || other.is_some() || repair.is_some();
    let discourages_remedies = input.has_ha && has_advice;
    if discourages_remedies {
        warnings.push(Warning::new(row!(QUORUM, "ha-watchdog")));
    }

    Advice {
        failing: failing(0),
        failing_with_spare: failing(input.spare),
        awake,
        without_spare,
        with_spare,
        other,
        repair,
        discourages_remedies,
        risks,
        warnings,
    }
}

/// Why it is unsafe that one of these hosts outweighs the others, if it is. `spot doctor` reports
/// the same.
pub fn risk_of_uneven_votes(
    votes: &BTreeMap<HostName, u32>,
    shared_storage: bool,
    has_ha: bool,
) -> Option<FilledRow> {
    let (host, most) = votes.iter().max_by_key(|(_, votes)| **votes)?;
    // A host without a vote never continues alone, so 1/1/1/0 is safe.
    let outweighs_others = *most > 1 || votes.values().sum::<u32>() == 1;
    if votes.len() == 1 || !outweighs_others {
        None
    } else if shared_storage {
        Some(row!(QUORUM, "uneven-votes-shared-storage"))
    } else if has_ha {
        Some(row!(QUORUM, "uneven-votes-shared-storage/ha", host))
    } else {
        None
    }
}

fn risk_of_votes_in(conf: &Conf, input: &AdviceInput) -> Option<FilledRow> {
    let votes = conf.nodes.values().map(|node| (node.name.clone(), node.votes)).collect();
    risk_of_uneven_votes(&votes, input.shared_storage, input.has_ha)
}

/// One vote for every host, if uneven votes are a risk. With HA no remedy is shown, so the removal
/// of a stray `two_node`, which is otherwise part of each remedy, is a repair too.
fn repair(given: &AdviceInput) -> Option<Change> {
    let mut conf = without_two_node(given).conf;
    if risk_of_votes_in(&conf, given).is_none() {
        return (given.has_ha && stray_two_node(&given.conf)).then(|| removal_of_two_node(conf));
    }

    let sentence = "one vote for every host".to_owned();
    if let Some(device) = conf.device {
        return Some(Change { sentence, ..with_device(&conf, device.algorithm) });
    }

    conf.quorum.expected_votes = None;
    for node in conf.nodes.values_mut() {
        node.votes = 1;
    }

    let hosts = conf.nodes.len();
    let cost = format!("The quorum then needs {} of the {hosts} hosts.", hosts / 2 + 1);
    let votes = differing(&given.conf, &conf);
    Some(Change { votes, device: None, sentence, cost: Some(cost), conf })
}

/// The change to `conf`, which differs from the present file only in having no `two_node`.
fn removal_of_two_node(conf: Conf) -> Change {
    let sentence = "no `two_node`, which is for two hosts; the votes stay as they are".to_owned();
    Change { votes: BTreeMap::new(), device: None, sentence, cost: None, conf }
}

/// Whether these hosts stay quorate, with `spare`, when all the others go off.
fn keeps_quorum(conf: &Conf, awake: &BTreeSet<HostName>, spare: u32) -> bool {
    let ids = |hosts: &dyn Fn(&HostName) -> bool| -> BTreeSet<NodeId> {
        conf.nodes.iter().filter(|(_, node)| hosts(&node.name)).map(|(id, _)| *id).collect()
    };

    let mut model = Model::new(conf.clone());
    model.set_up(&ids(&|_| true));
    model.set_up(&ids(&|host| awake.contains(host)));

    let views = model.views();
    !views.is_empty()
        && views.values().all(|view| {
            view.quorate && u64::from(view.total) >= u64::from(view.quorum) + u64::from(spare)
        })
}

fn remedy(input: &AdviceInput, awake: &[BTreeSet<HostName>], spare: u32) -> Remedy {
    let conf = &input.conf;
    let is_enough = |conf: &Conf| awake.iter().all(|set| keeps_quorum(conf, set, spare));
    if is_enough(conf) {
        return Remedy::Nothing;
    }
    if awake.iter().any(BTreeSet::is_empty) {
        return Remedy::Impossible(
            "the policies turn all hosts off at some time, which ends the quorum; make one host \
             `tier: low`"
                .to_owned(),
        );
    }

    let ffsplit = with_device(conf, Algorithm::Ffsplit);
    if conf.nodes.len().is_multiple_of(2) && is_enough(&ffsplit.conf) {
        return Remedy::Change(ffsplit.into());
    }

    if let Some(change) = by_votes(input, awake, spare).filter(|change| is_enough(&change.conf)) {
        return Remedy::Change(change.into());
    }

    let lms = with_device(conf, Algorithm::Lms);
    if is_enough(&lms.conf) {
        return Remedy::Change(lms.into());
    }

    Remedy::Impossible(format!(
        "no choice of votes or QDevice always leaves {} to spare. Keep more hosts on, or \
         lower `quorum.spare`",
        votes(spare)
    ))
}

/// The remedy found, unless it is better to give hosts that are sometimes off no vote. That is the
/// case if the cluster then survives more failures and none becomes critical that was not before.
fn more_robust(
    input: &AdviceInput,
    awake: &[BTreeSet<HostName>],
    spare: u32,
    found: Remedy,
) -> Remedy {
    let conf = &input.conf;
    let fatal = match &found {
        Remedy::Nothing => fatal_failures(conf, input),
        Remedy::Change(change) => fatal_failures(&change.conf, input),
        Remedy::Impossible(_) => return found,
    };
    if conf.device.is_some() || input.needs_even_votes() || fatal.is_empty() {
        return found;
    }

    let sleeps = |id: &&NodeId| !awake.iter().all(|set| set.contains(&conf.nodes[*id].name));
    let sleepers: Vec<NodeId> = conf.nodes.keys().filter(sleeps).copied().collect();
    let singly = if conf.nodes.len() <= SMALL_CLUSTER { sleepers.as_slice() } else { &[] };
    let candidates = singly.iter().map(|id| vec![*id]).chain([sleepers.clone()]);
    let tried = candidates.filter_map(|voteless| {
        let mut changed = ready_for_uneven_votes(conf);
        for (id, node) in &mut changed.nodes {
            if voteless.contains(id) {
                node.votes = 0;
            }
        }

        let left = fatal_failures(&changed, input);
        let better = left.is_subset(&fatal) && left != fatal;
        let keeps = better && awake.iter().all(|set| keeps_quorum(&changed, set, spare));
        keeps.then_some((left.len(), changed))
    });
    let Some((left, changed)) = tried.min_by_key(|(left, _)| *left) else { return found };

    let votes = differing(conf, &changed);
    let hosts = list(votes.keys());
    let counts: Vec<String> = changed.nodes.values().map(|node| node.votes.to_string()).collect();
    let shape = counts.join("/");
    let survived = if left == 0 { "any one host" } else { "one more host" };
    let sentence = format!(
        "0 votes for {hosts}, so that the votes are {shape}. The quorum then survives \
         the loss of {survived}"
    );
    Remedy::Change(Box::new(Change { sentence, votes, device: None, cost: None, conf: changed }))
}

/// `conf` without the options that no longer apply once the votes of its hosts differ.
fn ready_for_uneven_votes(conf: &Conf) -> Conf {
    let mut changed = conf.clone();
    changed.quorum.expected_votes = None;
    changed.quorum.last_man_standing = None;
    changed.quorum.last_man_standing_window = None;
    changed
}

/// Hosts whose failure would end the quorum of the others, each with the set of hosts that were on.
fn fatal_failures(conf: &Conf, input: &AdviceInput) -> BTreeSet<(BTreeSet<HostName>, NodeId)> {
    let all: BTreeSet<HostName> = conf.nodes.values().map(|node| node.name.clone()).collect();
    let ids = |set: &BTreeSet<HostName>| -> BTreeSet<NodeId> {
        conf.nodes.iter().filter(|(_, node)| set.contains(&node.name)).map(|(id, _)| *id).collect()
    };

    let mut fatal = BTreeSet::new();
    for set in input.awake.iter().chain([&all]) {
        for id in ids(set) {
            let mut model = Model::new(conf.clone());
            model.set_up(&ids(&all));
            model.set_up(&ids(set));
            model.crash(&BTreeSet::from([id]));
            if model.views().values().any(|view| !view.quorate) {
                fatal.insert((set.clone(), id));
            }
        }
    }

    fatal
}

/// One vote per host and a QDevice.
fn with_device(conf: &Conf, algorithm: Algorithm) -> Change {
    let hosts = u32::try_from(conf.nodes.len()).unwrap_or(u32::MAX);
    let votes_of_device = match algorithm {
        Algorithm::Ffsplit => 1,
        Algorithm::Lms => hosts.saturating_sub(1).max(1),
    };

    let mut changed = conf.clone();
    for node in changed.nodes.values_mut() {
        node.votes = 1;
    }
    let device = DeviceSection { algorithm, votes: Some(votes_of_device) };
    changed.device = Some(device);
    changed.quorum.expected_votes = None;
    // Options that corosync rejects or ignores with a QDevice.
    changed.quorum.two_node = None;
    changed.quorum.last_man_standing = None;
    changed.quorum.auto_tie_breaker = None;
    changed.quorum.allow_downscale = None;

    let name = match algorithm {
        Algorithm::Ffsplit => "ffsplit",
        Algorithm::Lms => "lms",
    };
    let expected = hosts + votes_of_device;
    let needed = expected / 2 + 1;
    let cost = match algorithm {
        Algorithm::Ffsplit => {
            let on = if hosts == 2 { "both hosts".into() } else { format!("{needed} hosts") };
            format!("If the QDevice fails, the cluster has its quorum only while {on} are on.")
        }
        Algorithm::Lms => {
            let discouraged = if hosts.is_multiple_of(2) {
                ""
            } else {
                "Proxmox discourages a QDevice for an odd number of hosts. "
            };
            format!(
                "{discouraged}While the QDevice is down, all {hosts} hosts must be on. If it \
                 reboots while a host is off, the quorum is lost until the QDevice is back or all \
                 hosts are on."
            )
        }
    };

    let votes = votes(votes_of_device);
    Change {
        votes: differing(conf, &changed),
        device: (conf.device != Some(device)).then_some(device),
        sentence: format!(
            "a QDevice with `algorithm: {name}` and {votes}, and one vote for every host"
        ),
        cost: Some(cost),
        conf: changed,
    }
}

fn differing(from: &Conf, to: &Conf) -> BTreeMap<HostName, u32> {
    to.nodes
        .iter()
        .filter(|(id, node)| from.votes_of(**id) != Some(node.votes))
        .map(|(_, node)| (node.name.clone(), node.votes))
        .collect()
}

/// The votes of each host, in the order of `conf.nodes`, with which every set of `awake` keeps the
/// quorum: changed for as few hosts as possible, and with the smallest sum.
fn search_votes(conf: &Conf, awake: &[BTreeSet<HostName>], spare: u32) -> Option<Vec<u32>> {
    let base: Vec<u32> = conf.nodes.values().map(|node| node.votes).collect();
    let masks: Vec<Vec<bool>> = awake
        .iter()
        .map(|set| conf.nodes.values().map(|node| set.contains(&node.name)).collect())
        .collect();
    let enough = |votes: &[u32]| {
        let all: u32 = votes.iter().sum();
        masks.iter().all(|mask| {
            let awake_votes: u32 =
                votes.iter().zip(mask).filter(|(_, on)| **on).map(|(v, _)| v).sum();
            u64::from(awake_votes) >= u64::from(all / 2 + 1) + u64::from(spare)
        })
    };
    let most = base
        .iter()
        .sum::<u32>()
        .saturating_add(2)
        .saturating_add(spare.saturating_mul(2))
        .min(MOST_TRIED);

    let mut best: Option<(u32, Vec<u32>)> = None;
    let consider = |votes: &[u32], best: &mut Option<(u32, Vec<u32>)>| {
        let sum: u32 = votes.iter().sum();
        if best.as_ref().is_none_or(|(least, _)| sum < *least) && enough(votes) {
            *best = Some((sum, votes.to_vec()));
        }
    };

    for at in 0..base.len() {
        let mut tried = base.clone();
        for votes in 1..=most {
            tried[at] = votes;
            consider(&tried, &mut best);
        }
    }

    if best.is_none() && base.len() <= SMALL_CLUSTER {
        for first in 0..base.len() {
            for second in first + 1..base.len() {
                let mut tried = base.clone();
                for a in 1..=most.min(MOST_TRIED_PAIRED) {
                    for b in 1..=most.min(MOST_TRIED_PAIRED) {
                        tried[first] = a;
                        tried[second] = b;
                        consider(&tried, &mut best);
                    }
                }
            }
        }
    }

    // Otherwise start over: one vote for each host, and as many as needed for one of them.
    if best.is_none() {
        for at in 0..base.len() {
            let mut tried = vec![1; base.len()];
            for votes in 1..=most {
                tried[at] = votes;
                consider(&tried, &mut best);
            }
        }
    }

    best.map(|(_, votes)| votes)
}

/// Changes the votes of as few hosts as possible, with the smallest sum; without a QDevice.
fn by_votes(input: &AdviceInput, awake: &[BTreeSet<HostName>], spare: u32) -> Option<Change> {
    let conf = &input.conf;
    if conf.device.is_some() || input.needs_even_votes() {
        return None;
    }

    let found = search_votes(conf, awake, spare)?;
    let mut changed = ready_for_uneven_votes(conf);
    for (node, votes) in changed.nodes.values_mut().zip(&found) {
        node.votes = *votes;
    }

    let differing = differing(conf, &changed);
    let descriptions: Vec<String> =
        differing.iter().map(|(host, count)| format!("{} for {host}", votes(*count))).collect();
    let shape: Vec<String> = found.iter().map(ToString::to_string).collect();
    Some(Change {
        votes: differing,
        device: None,
        sentence: format!("{} (votes {})", descriptions.join(", "), shape.join("/")),
        cost: None,
        conf: changed,
    })
}

/// The maximum votes tried for one host; corosync stores the quorum in eight bits.
const MOST_TRIED: u32 = 120;
const MOST_TRIED_PAIRED: u32 = 24;

/// The alternative: a QDevice instead of uneven votes, with its cost, or votes instead of a
/// QDevice.
fn other_way(input: &AdviceInput, awake: &[BTreeSet<HostName>], chosen: &Remedy) -> Option<Change> {
    let conf = &input.conf;
    let spare = input.spare;
    let uneven = |conf: &Conf| conf.nodes.values().any(|node| node.votes != 1);
    let is_enough =
        |change: &Change| awake.iter().all(|set| keeps_quorum(&change.conf, set, spare));
    let device = || {
        let algorithm =
            if conf.nodes.len().is_multiple_of(2) { Algorithm::Ffsplit } else { Algorithm::Lms };
        Some(with_device(conf, algorithm)).filter(is_enough)
    };

    match chosen {
        Remedy::Nothing if conf.device.is_none() && uneven(conf) => device(),
        Remedy::Change(change) if change.device.is_none() => device(),
        Remedy::Change(_) => by_votes(input, awake, spare).filter(is_enough),
        Remedy::Nothing | Remedy::Impossible(_) => None,
    }
}

/// Risks of this file.
fn warnings(conf: &Conf, input: &AdviceInput) -> Vec<Warning> {
    let mut found = Vec::new();
    let mut warn = |row: FilledRow| found.push(Warning::new(row));
    let uneven = conf.nodes.values().any(|node| node.votes != 1);
    let hosts = conf.nodes.len();

    if let Some(risk) = risk_of_votes_in(conf, input) {
        warn(risk);
    }

    if let Some(device) = &conf.device {
        match device.algorithm {
            Algorithm::Lms if hosts % 2 == 1 || uneven => warn(row!(QUORUM, "odd-lms")),
            Algorithm::Ffsplit if uneven => warn(row!(QUORUM, "uneven-ffsplit")),
            Algorithm::Ffsplit | Algorithm::Lms => {}
        }
        // PVE writes no `votes` for lms. With one vote per host, corosync's default is right.
        match (device.votes, device.algorithm) {
            (None, Algorithm::Ffsplit) => warn(row!(QUORUM, "device-votes-unset")),
            (None, Algorithm::Lms) if uneven => warn(row!(QUORUM, "device-votes-unset/lms")),
            (None, Algorithm::Lms) | (Some(_), _) => {}
        }
        if let Some(place) = &input.server_inside {
            warn(row!(QUORUM, "qnetd-inside", place));
        } else if let Some(server) = &input.server {
            warn(row!(QUORUM, "qnetd-unseen", server));
        }
    }

    let quorum = &conf.quorum;
    if quorum.two_node() {
        warn(if hosts == 2 {
            row!(QUORUM, "two-node")
        } else {
            row!(QUORUM, "two-node/among", hosts)
        });
    }
    if quorum.wait_for_all.is_some_and(|on| on > 0) {
        warn(row!(QUORUM, "wait-for-all"));
    }
    if quorum.allow_downscale() {
        warn(row!(QUORUM, "allow-downscale"));
    }
    if quorum.last_man_standing() && uneven {
        warn(row!(QUORUM, "last-man-standing"));
    }

    found
}
