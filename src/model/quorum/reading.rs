//! Parses a what-if file. Unknown keys and hosts that are not among the nodes are errors; each
//! error has its line, its path and a correction.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use spot_yaml::reader::{Fields, Located, Reader};
use spot_yaml::scalars::{self, ValueError};

use super::conf::{Algorithm, Conf, DeviceSection, NodeConf, QuorumConf, TieBreaker};
use super::whatif::{Step, StepAction, WhatIf, ids};
use crate::HostName;

/// Twice the size that clusters reach in practice.
const MOST_NODES: usize = 64;
/// The maximum votes of a host: far above real values, and low enough to add up without overflow.
const MOST_VOTES: u32 = 100_000;
const MOST_STEPS: usize = 10_000;
/// Larger files are rejected unread.
const MOST_BYTES: usize = 1 << 20;
/// Corosync's timers expire after seconds, so longer times serve no purpose.
const LONGEST: Duration = Duration::from_hours(24 * 366);
/// corosync stores the switches of the quorum section in eight bits.
const HIGHEST_SWITCH: u32 = 255;

const STEPS: [&str; 10] =
    ["up", "crash", "partition", "heal", "qdevice", "daemon", "expected", "on", "reload", "after"];
const ONE_STEP: &str =
    "write one of up, crash, partition, heal, qdevice, daemon, expected (with on) or reload";
const HOSTS: &str = "write a list of hosts such as [n1, n2]";

pub(super) fn what_if(text: &str) -> Result<WhatIf, String> {
    if text.len() > MOST_BYTES {
        return Err("it is larger than 1 MiB; cut the history into several files".into());
    }

    // JSON may be indented by tabs, which YAML does not allow.
    let untabbed = text.trim_start().starts_with(['{', '[']).then(|| text.replace('\t', " "));
    let mut reader = Reader::new("", untabbed.as_deref().unwrap_or(text));
    let read = read_file(&mut reader);
    match (read, reader.faults.into_iter().min_by_key(|fault| fault.span.start)) {
        (Some(what_if), None) => Ok(what_if),
        (_, Some(fault)) => Err(fault.in_line()),
        (None, None) => Err("it cannot be read".into()),
    }
}

fn read_file(reader: &mut Reader<'_>) -> Option<WhatIf> {
    let root = reader.root("write `nodes: [{name: n1, votes: 1}]` and a `history`")?;
    let root = Located { node: &root, path: String::new(), key: 0..0 };
    let keys = reader.fields(&root, &["nodes", "quorum", "qdevice", "history"])?;

    let nodes = keys.need(reader, "nodes", "write nodes: [{name: n1, votes: 1}, …]")?;
    let nodes = read_nodes(reader, &nodes)?;
    let mut known: BTreeSet<HostName> = nodes.iter().map(|node| node.name.clone()).collect();
    let quorum = keys.given("quorum").map(|at| read_quorum(reader, &at));
    let device = keys.given("qdevice").map(|at| read_device(reader, &at));
    let conf = Conf {
        nodes: ids(nodes),
        quorum: quorum.unwrap_or_else(|| Some(QuorumConf::default()))?,
        device: device.map_or(Some(None), |read| read.map(Some))?,
    };

    let mut history = Vec::new();
    if let Some(at) = keys.given("history") {
        let steps = reader.list(&at, "write [{up: [n1]}, …]")?;
        if steps.len() > MOST_STEPS {
            let message = format!("more than {MOST_STEPS} steps");
            reader.error(&at.key_place(), message, "cut it into several files");
            return None;
        }
        for step in &steps {
            let step = read_step(reader, step, &known, conf.device.is_some())?;
            if let StepAction::Reload { nodes: Some(nodes), .. } = &step.act {
                known.extend(nodes.iter().map(|node| node.name.clone()));
            }
            history.push(step);
        }
    }

    Some(WhatIf { conf, history })
}

fn refuse<T>(reader: &mut Reader<'_>, at: &Located<'_>, message: String, help: &str) -> Option<T> {
    reader.error(&at.place(), message, help);
    None
}

fn number(reader: &mut Reader<'_>, at: &Located<'_>, most: u32) -> Option<u32> {
    reader.value(at, "write a whole number", |text| scalars::whole(text, 0, most))
}

/// Accepts `0` or `1` as in corosync.conf, and YAML's booleans.
fn switch(reader: &mut Reader<'_>, at: &Located<'_>) -> Option<u32> {
    reader.value(at, "write 0 or 1", |text| match scalars::yes_or_no(text) {
        Ok(on) => Ok(u32::from(on)),
        Err(_) => scalars::whole(text, 0, HIGHEST_SWITCH),
    })
}

/// Accepts `2s`, `1m30s`, `500ms`; a bare number means seconds.
fn duration(reader: &mut Reader<'_>, at: &Located<'_>) -> Option<Duration> {
    reader.value(at, "write a duration such as 2s", |text| {
        let seconds = text.parse().ok().and_then(|s| Duration::try_from_secs_f64(s).ok());
        let length = seconds.map_or_else(|| scalars::duration(text), Ok)?;
        if length > LONGEST {
            return Err(ValueError {
                message: format!("`{text}` is too long"),
                help: "write at most 366 days".to_owned(),
            });
        }
        Ok(length)
    })
}

/// Accepts a host in `known`.
fn host(reader: &mut Reader<'_>, at: &Located<'_>, known: &BTreeSet<HostName>) -> Option<HostName> {
    let name = HostName::new(reader.word(at, "write the name of a host")?);
    if !known.contains(&name) {
        let names: Vec<&str> = known.iter().map(HostName::as_str).collect();
        let help = format!("it has {}", names.join(", "));
        return refuse(reader, at, format!("nodes has no host {name}"), &help);
    }
    Some(name)
}

fn hosts(
    reader: &mut Reader<'_>,
    at: &Located<'_>,
    known: &BTreeSet<HostName>,
) -> Option<BTreeSet<HostName>> {
    let mut hosts = BTreeSet::new();
    for at in reader.list_or_one(at, HOSTS)? {
        let host = host(reader, &at, known)?;
        if !hosts.insert(host.clone()) {
            return refuse(reader, &at, format!("{host} is given a second time"), "name it once");
        }
    }
    Some(hosts)
}

fn read_nodes(reader: &mut Reader<'_>, at: &Located<'_>) -> Option<Vec<NodeConf>> {
    const HELP: &str = "write {name: n1, votes: 1}";
    let mut nodes: Vec<NodeConf> = Vec::new();
    for at in reader.list(at, "write [{name: n1, votes: 1}, …]")? {
        let keys = reader.fields(&at, &["name", "votes"])?;
        let name_at = keys.need(reader, "name", HELP)?;
        let name = HostName::new(reader.word(&name_at, "write the name of a host")?);
        if nodes.iter().any(|node| node.name == name) {
            let message = format!("a second host is named {name}");
            return refuse(reader, &name_at, message, "give each its own name");
        }

        let votes = match keys.given("votes") {
            Some(votes) => number(reader, &votes, MOST_VOTES)?,
            None => 1,
        };
        nodes.push(NodeConf { name, votes });
    }

    if nodes.is_empty() || nodes.len() > MOST_NODES {
        let message = format!("there are {} hosts here", nodes.len());
        return refuse(reader, at, message, &format!("name 1 to {MOST_NODES} hosts"));
    }
    Some(nodes)
}

fn read_quorum(reader: &mut Reader<'_>, at: &Located<'_>) -> Option<QuorumConf> {
    const SWITCHES: [&str; 5] =
        ["two_node", "wait_for_all", "last_man_standing", "auto_tie_breaker", "allow_downscale"];
    let others = ["last_man_standing_window", "auto_tie_breaker_node", "expected_votes"];
    let known: Vec<&str> = SWITCHES.into_iter().chain(others).collect();
    let keys = reader.fields(at, &known)?;

    let mut switches = [None; SWITCHES.len()];
    for (key, value) in SWITCHES.into_iter().zip(&mut switches) {
        if let Some(at) = keys.given(key) {
            *value = Some(switch(reader, &at)?);
        }
    }
    let [two_node, wait_for_all, last_man_standing, auto_tie_breaker, allow_downscale] = switches;

    let mut numbered = |key, most| match keys.given(key) {
        Some(at) => number(reader, &at, most).map(Some),
        None => Some(None),
    };
    let last_man_standing_window = numbered("last_man_standing_window", u32::MAX)?;
    let expected_votes = numbered("expected_votes", MOST_VOTES)?;
    let auto_tie_breaker_node = match keys.given("auto_tie_breaker_node") {
        Some(at) => Some(read_tie_breaker(reader, &at)?),
        None => None,
    };

    Some(QuorumConf {
        two_node,
        wait_for_all,
        last_man_standing,
        last_man_standing_window,
        auto_tie_breaker,
        auto_tie_breaker_node,
        expected_votes,
        allow_downscale,
    })
}

fn read_tie_breaker(reader: &mut Reader<'_>, at: &Located<'_>) -> Option<TieBreaker> {
    const HELP: &str = "write lowest, highest or node ids";
    let text = reader.word(at, HELP)?;
    let read = TieBreaker::read(text);
    if read.is_none() {
        return refuse(reader, at, format!("`{text}` was found"), HELP);
    }
    read
}

fn read_device(reader: &mut Reader<'_>, at: &Located<'_>) -> Option<DeviceSection> {
    let keys = reader.fields(at, &["algorithm", "votes"])?;
    let algorithm = keys.need(reader, "algorithm", "write ffsplit or lms")?;
    let words = [("ffsplit", Algorithm::Ffsplit), ("lms", Algorithm::Lms)];
    let algorithm = reader.one_of(&algorithm, &words)?;
    let votes = match keys.given("votes") {
        Some(at) => Some(number(reader, &at, MOST_VOTES)?),
        None => None,
    };
    Some(DeviceSection { algorithm, votes })
}

fn read_step(
    reader: &mut Reader<'_>,
    at: &Located<'_>,
    known: &BTreeSet<HostName>,
    has_device: bool,
) -> Option<Step> {
    let keys = reader.fields(at, &STEPS)?;
    let after = match keys.given("after") {
        Some(at) => Some(duration(reader, &at)?),
        None => None,
    };

    let actions: Vec<(&str, Located<'_>)> = STEPS
        .into_iter()
        .filter(|key| !["after", "on"].contains(key))
        .filter_map(|key| Some((key, keys.given(key)?)))
        .collect();
    let [(key, action)] = &actions[..] else {
        return refuse(reader, at, "a step does one thing".into(), ONE_STEP);
    };
    if *key != "expected"
        && let Some(on) = keys.given("on")
    {
        return refuse(reader, &on, "`on` goes with `expected` only".into(), "remove it");
    }
    if !has_device && ["qdevice", "daemon"].contains(key) {
        let help = "write a `qdevice` section beside `nodes`";
        return refuse(reader, action, "there is no QDevice".into(), help);
    }

    let act = match *key {
        "up" => StepAction::Up(hosts(reader, action, known)?),
        "crash" => StepAction::Crash(hosts(reader, action, known)?),
        "partition" => StepAction::Partition(read_parts(reader, action, known)?),
        "heal" => {
            if reader.yes_or_no(action)? {
                StepAction::Heal
            } else {
                return refuse(reader, action, "`false` does nothing".into(), "write true");
            }
        }
        "qdevice" => StepAction::Server {
            alive: reader.one_of(action, &[("alive", true), ("dead", false)])?,
        },
        "daemon" => StepAction::Daemon(read_daemons(reader, action, known)?),
        "expected" => StepAction::Expected {
            votes: reader
                .value(action, "write votes", |text| scalars::whole(text, 1, MOST_VOTES))?,
            on: read_on(reader, &keys, known)?,
        },
        _ => read_reload(reader, action)?,
    };
    Some(Step { after, act })
}

fn read_reload(reader: &mut Reader<'_>, at: &Located<'_>) -> Option<StepAction> {
    let keys = reader.fields(at, &["nodes", "quorum"])?;
    let nodes = match keys.given("nodes") {
        Some(at) => Some(read_nodes(reader, &at)?),
        None => None,
    };
    let quorum = match keys.given("quorum") {
        Some(at) => read_quorum(reader, &at)?,
        None => QuorumConf::default(),
    };
    Some(StepAction::Reload { nodes, quorum })
}

fn read_on(
    reader: &mut Reader<'_>,
    keys: &Fields<'_>,
    known: &BTreeSet<HostName>,
) -> Option<HostName> {
    let on = keys.need(reader, "on", "write {expected: 2, on: n1}")?;
    host(reader, &on, known)
}

fn read_parts(
    reader: &mut Reader<'_>,
    at: &Located<'_>,
    known: &BTreeSet<HostName>,
) -> Option<Vec<BTreeSet<HostName>>> {
    let mut parts: Vec<BTreeSet<HostName>> = Vec::new();
    for part in reader.list(at, "write [[n1], [n2]]")? {
        let hosts = hosts(reader, &part, known)?;
        if let Some(twice) = hosts.iter().find(|host| parts.iter().any(|p| p.contains(*host))) {
            return refuse(reader, &part, format!("{twice} is in two parts"), "name it in one");
        }
        parts.push(hosts);
    }

    if parts.len() < 2 {
        let help = "name two parts or more, such as [[n1], [n2, n3]]";
        return refuse(reader, at, "this separates no hosts".into(), help);
    }
    Some(parts)
}

fn read_daemons(
    reader: &mut Reader<'_>,
    at: &Located<'_>,
    known: &BTreeSet<HostName>,
) -> Option<BTreeMap<HostName, bool>> {
    let mut daemons = BTreeMap::new();
    for (name, value) in reader.open_fields(at)?.all() {
        let host = HostName::new(name);
        if !known.contains(&host) {
            return refuse(reader, &value, format!("nodes has no host {name}"), HOSTS);
        }
        daemons.insert(host, reader.yes_or_no(&value)?);
    }
    Some(daemons)
}
