//! Carries out the remedies of blocks on the simulated cluster, and sees that the blocks go away.
//!
//! Each case of `cases.yaml` brings about the block of one row of the message tables. Left alone,
//! the block must stay until the end. Then each command of `spot` and each line of policy in the
//! remedy, as the status showed it, is applied in a run of its own, and the block must be gone.

mod never_idle;
mod reading;
mod storages;

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use libtest_mimic::{Failed, Trial};
use reading::{commands, merge, policy_lines};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use spot_messages::{BlockCode, Row, TABLES};
use spot_model::Moment;
use spot_planner::ledger::Entry;
use spot_planner::status::BlockView;
use spot_policy::text::{PolicyFile, render};
use spot_service::journal::{Journal, JournalStore};
use spot_story::play::{CompletedTurn, Hooks, Simulation};
use spot_story::{STRIDE, Story, block_on_local, judge, no_bundles, record_beside};
use spot_testkit::files;

/// The tables whose rows appear in blocks.
const OF_BLOCKS: [&str; 4] = ["blocked", "causes", "machines", "refusals"];

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct CaseFile {
    /// The story that every case changes.
    base: Value,
    /// By table and row, such as `blocked quiet`.
    cases: BTreeMap<String, Case>,
    /// The rows without a case, each with the reason.
    not_played: BTreeMap<String, String>,
}

#[derive(Clone, Deserialize)]
#[serde(deny_unknown_fields)]
struct Case {
    /// When the remedy is read and carried out.
    at: String,
    /// What every remedy must have achieved at the end, as an expectation of a story.
    then: Map<String, Value>,
    /// What a command that is offered for another purpose must achieve instead.
    #[serde(default)]
    except_after: BTreeMap<String, Map<String, Value>>,
    /// Other commands in the remedy, each with the event that it is.
    #[serde(default)]
    commands: BTreeMap<String, Value>,
    /// What the journal holds before the story begins.
    #[serde(default)]
    journal: Value,
    story: Value,
}

pub fn trials() -> Vec<Trial> {
    let path = spot_testkit::root().join("tests/remedies/cases.yaml");
    let text = std::fs::read_to_string(path).expect("the cases can be read");
    let file: CaseFile = serde_yaml::from_str(&text).expect("the cases are valid");

    let trial = |(name, case): (&String, &Case)| {
        let name = name.clone();
        let mut case = case.clone();
        let mut story = file.base.clone();
        merge(&mut story, &case.story);
        case.story = story;
        Trial::test(format!("remedy of {name}"), move || helps(&name, &case))
    };
    let mut trials: Vec<Trial> = file.cases.iter().map(trial).collect();
    trials.push(Trial::test("remedy of every row has a case", move || is_complete(&file)));
    trials.extend(never_idle::trials());
    trials.extend(storages::trials());
    trials
}

fn rows() -> impl Iterator<Item = (String, Row)> {
    TABLES
        .into_iter()
        .filter(|(table, _)| OF_BLOCKS.contains(table))
        .flat_map(|(table, rows)| rows.iter().map(move |row| (format!("{table} {}", row.0), *row)))
}

fn is_complete(file: &CaseFile) -> Result<(), Failed> {
    let mut faults = Vec::new();
    for (name, (code, sentence, remedy)) in rows() {
        // A remedy that several blocks share is a row of its own.
        let remedy = if code.starts_with("remedy/") { sentence } else { remedy };
        let acts = !commands(remedy).is_empty() || !policy_lines(remedy).is_empty();
        if acts && !file.cases.contains_key(&name) && !file.not_played.contains_key(&name) {
            faults.push(format!("add `{name}` to tests/remedies/cases.yaml: {remedy}"));
        }
    }

    let unknown = file.not_played.keys().filter(|name| rows().all(|(row, _)| row != **name));
    faults.extend(unknown.map(|name| format!("no table has the row `{name}`")));
    if faults.is_empty() { Ok(()) } else { Err(faults.join("\n").into()) }
}

fn helps(name: &str, case: &Case) -> Result<(), Failed> {
    let (_, row) = rows().find(|(row, _)| row == name).ok_or("no table has this row")?;
    let alone = play(case, None)?;
    let block = alone
        .shown
        .iter()
        .find(|block| is_of(block, row))
        .ok_or_else(|| format!("the block is not among {:#?}", alone.shown))?;

    let stands = |blocks: &[BlockView]| {
        // The warning before a backup becomes the report after it.
        let same = |code: &BlockCode| {
            *code == block.code
                || block.code == BlockCode::BackupHeldOff && *code == BlockCode::BackupFailed
        };
        blocks
            .iter()
            .filter(|other| other.host == block.host && other.guest == block.guest)
            .any(|other| same(&other.code))
    };
    if !stands(&alone.last) {
        return Err("the block ends by itself, so the case shows nothing".into());
    }

    let mut events = commands(&format!("{} {}", block.sentence, block.remedy));
    // Where the owner chooses the host, the case does.
    events.retain(|event| event["up"] != "HOST" || !case.commands.contains_key("spot up HOST"));
    for line in policy_lines(&block.remedy) {
        events.push(json!({ "policy": with_line(&case.story["policy"], block, line) }));
    }
    for (command, event) in &case.commands {
        if !block.remedy.contains(command.as_str()) {
            return Err(format!("`{command}` is not in the remedy: {}", block.remedy).into());
        }
        events.push(event.clone());
    }
    if events.is_empty() {
        return Err(format!("there is nothing to carry out in: {}", block.remedy).into());
    }

    for event in events {
        let outcome = play(case, Some(event.clone()))?;
        if stands(&outcome.last) || !outcome.failed.is_empty() {
            let Outcome { last, failed, .. } = outcome;
            let remedy = &block.remedy;
            return Err(format!("{remedy}\ndid not help: {event}\n{failed:?}\n{last:#?}").into());
        }
    }
    Ok(())
}

/// Whether a block contains all fixed words of a row. A shared remedy takes the place of the row's.
fn is_of(block: &BlockView, (_, sentence, remedy): Row) -> bool {
    let remedy = if block.code == BlockCode::BackupMissed { "" } else { remedy };
    let shown = format!("{} {}", block.sentence, block.remedy);
    let row = format!("{sentence}{{}}{remedy}").replace("[spot", "spot").replace(']', "{}");
    let is_placeholder = |piece: &&str| piece.bytes().all(|b| b.is_ascii_lowercase() || b == b'_');
    row.split(['{', '}']).filter(|piece| !is_placeholder(piece)).all(|piece| shown.contains(piece))
}

/// The policy with this line in the place to which its key belongs.
fn with_line(policy: &Value, block: &BlockView, line: Value) -> Value {
    let mut policy = policy.clone();
    let has = |keys: &[&str]| keys.iter().any(|key| line.get(key).is_some());
    if has(&["name"]) {
        policy["policies"].as_array_mut().expect("the base has policies").push(line);
    } else if has(&["quorum"]) {
        merge(&mut policy, &line);
    } else if has(&["wake", "inhibit", "tier", "upkeep"]) {
        let host = block.host.as_ref().expect("the line is for a host");
        merge(&mut policy["hosts"][host.as_str()], &line);
    } else {
        merge(&mut policy["guests"][0], &line);
    }
    policy
}

struct Outcome {
    /// The blocks at the case's `at`, and at the end.
    shown: Vec<BlockView>,
    last: Vec<BlockView>,
    /// The expectations that are not met.
    failed: Vec<String>,
}

struct BlockLog {
    begins: Moment,
    journal: Vec<Entry>,
    /// The blocks after each turn.
    turns: RefCell<Vec<(Duration, Vec<BlockView>)>>,
}

impl Hooks for BlockLog {
    fn journal(&self, before: Option<JournalStore>) -> JournalStore {
        let new = || {
            let mut store = Journal::in_memory("home", "story")?;
            store.record(self.begins, &self.journal).map(|()| store)
        };
        before.map_or_else(new, JournalStore::reopened).expect("memory takes a journal")
    }

    fn turn_interval(&self) -> Option<Duration> {
        Some(STRIDE)
    }

    fn after_turn(
        &self,
        _simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        self.turns.borrow_mut().push((turn.at, turn.report.status().holds.clone()));
        lasts
    }
}

fn play(case: &Case, remedy: Option<Value>) -> Result<Outcome, Failed> {
    let mut story = case.story.clone();
    let mut then = case.then.clone();
    if let Some(mut event) = remedy {
        then = case
            .except_after
            .iter()
            .find(|(command, _)| event.get(command.as_str()).is_some())
            .map_or(then, |(_, expected)| expected.clone());
        event["at"] = case.at.as_str().into();
        story["events"].as_array_mut().expect("the base has events").push(event);
    }
    then.insert("at".into(), story["ends"].clone());
    // The first expectation only gives the time of `at`.
    story["expect"] = json!([{ "at": case.at, "at_most": { "moves": u32::MAX } }, then]);

    let file = PolicyFile { name: "case.yaml".into(), text: story.to_string() };
    let reading = Story::read(&file, &no_bundles);
    // A policy that `spot` refuses is only a warning in a story.
    let story = if reading.faults.is_empty() { reading.story } else { None };
    let story = story.ok_or_else(|| render(&reading.faults, &[file]))?;

    let log = Rc::new(BlockLog {
        begins: Moment { civil: story.times.begins, monotonic: Duration::ZERO },
        journal: serde_json::from_value::<Option<_>>(case.journal.clone())?.unwrap_or_default(),
        turns: RefCell::default(),
    });
    let (record, _) = block_on_local(record_beside(&story, &log));

    let turns = log.turns.take();
    let blocks_at = |at: Duration| {
        turns.iter().rfind(|(began, _)| *began <= at).map(|(_, blocks)| blocks.clone())
    };
    Ok(Outcome {
        shown: blocks_at(story.expects[0].from).unwrap_or_default(),
        last: blocks_at(Duration::MAX).unwrap_or_default(),
        failed: files::failed(&judge(&story, &record)),
    })
}
