//! Follows the remedy for a load that keeps a host on, as the warning prints it.
//!
//! Each case runs until its warning is raised. Then the same home runs with the changed policy, or
//! with `spot learn` in its first night. In that night nobody uses it, in the following ones the noisy guest has one real use each, and
//! in the last a second guest plays quiet music.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use libtest_mimic::{Failed, Trial};
use serde::Deserialize;
use serde_json::{Value, json};
use spot_planner::status::Problem;
use spot_policy::text::{PolicyFile, render};
use spot_story::play::{CompletedTurn, Hooks, Simulation};
use spot_story::{STRIDE, Story, block_on_local, judge, no_bundles, record_beside};
use spot_testkit::files;

use super::reading::{commands, merge, policy_lines};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct CaseFile {
    base: Value,
    cases: Vec<Case>,
}

#[derive(Clone, Deserialize)]
#[serde(deny_unknown_fields)]
struct Case {
    name: String,
    /// What it changes in the base.
    story: Value,
    /// The code of the warning, and what that must say.
    warning: String,
    says: Vec<String>,
    /// What it must not say.
    #[serde(default)]
    never_says: Vec<String>,
    /// How many things there are to paste.
    #[serde(default)]
    pastes: usize,
    /// For how many guests it offers `spot learn`.
    #[serde(default)]
    learns: usize,
    /// The uses of guest 200 for which the remedy promises to wait.
    #[serde(default)]
    real_uses: Vec<Value>,
}

/// What a phone shows of a notification without scrolling, in characters.
const FITS_A_PHONE: usize = 650;
const DAYS: [&str; 7] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];

pub fn trials() -> Vec<Trial> {
    let path = spot_testkit::root().join("tests/remedies/never_idle.yaml");
    let text = std::fs::read_to_string(path).expect("the cases can be read");
    let CaseFile { base, cases } = serde_yaml::from_str(&text).expect("the cases are valid");

    let trial = |mut case: Case| {
        let mut story = base.clone();
        merge(&mut story, &case.story);
        case.story = story;
        Trial::test(format!("remedy for the load of {}", case.name), move || helps(&case))
    };
    cases.into_iter().map(trial).collect()
}

fn helps(case: &Case) -> Result<(), Failed> {
    let problems = play(&case.story)?;
    let warning = problems
        .iter()
        .find(|problem| problem.code.as_str() == case.warning)
        .ok_or_else(|| format!("there is no {} among {problems:#?}", case.warning))?;

    let notified = format!("{}\n{}", warning.sentence, warning.remedy);
    if notified.len() > FITS_A_PHONE {
        return Err(format!("this is too long for a notification:\n{notified}").into());
    }

    let details =
        warning.details.iter().map(|detail| format!("{}\n{}", detail.sentence, detail.remedy));
    let printed = [notified].into_iter().chain(details).collect::<Vec<_>>().join("\n");
    if let Some(missing) = case.says.iter().find(|words| !printed.contains(words.as_str())) {
        return Err(format!("`{missing}` is missing in:\n{printed}").into());
    }
    if let Some(wrong) = case.never_says.iter().find(|words| printed.contains(words.as_str())) {
        return Err(format!("`{wrong}` is wrong in:\n{printed}").into());
    }

    let remedies: Vec<_> = [&warning.remedy]
        .into_iter()
        .chain(warning.details.iter().map(|detail| &detail.remedy))
        .filter(|remedy| !policy_lines(remedy).is_empty())
        .collect();
    if remedies.len() != case.pastes {
        return Err(format!("there are not {} things to paste in:\n{printed}", case.pastes).into());
    }
    let mut learns = commands(&printed.replace('\n', " "));
    learns.retain(|command| command.get("learn").is_some());
    if learns.len() != case.learns {
        return Err(
            format!("`spot learn` is not offered {} times in:\n{printed}", case.learns).into()
        );
    }
    if remedies.is_empty() && learns.is_empty() {
        return Ok(());
    }

    let mut story = nights_with_uses(case, learns);
    for remedy in remedies {
        follow(remedy, &mut story["policy"])?;
    }
    let problems = play(&story).map_err(|why| format!("{printed}\ndid not help: {why}"))?;
    if problems.is_empty() { Ok(()) } else { Err(format!("{printed}\n{problems:#?}").into()) }
}

/// Changes `policy` as `remedy` says. In every case, the present rule of guest 200 is the first.
fn follow(remedy: &str, policy: &mut Value) -> Result<(), Failed> {
    let [line] = &policy_lines(remedy)[..] else {
        return Err(format!("there is not exactly one thing to paste in: {remedy}").into());
    };

    if remedy.contains("under `idle` of host2") {
        merge(&mut policy["hosts"]["host2"]["idle"], line);
        return Ok(());
    }

    let rules = policy["guests"].as_array_mut().expect("the base has rules");
    if remedy.contains("replace the rule at") {
        rules[0] = line[0].clone();
    } else if remedy.contains("add this rule above") {
        rules.insert(0, line[0].clone());
    } else {
        return Err(format!("it does not say where the rule goes: {remedy}").into());
    }
    Ok(())
}

/// The story of the case with its idle load, the commands `learns`, its real uses, and what is expected
/// of the nights.
fn nights_with_uses(case: &Case, learns: Vec<Value>) -> Value {
    let mut story = case.story.clone();
    let second_use = if story["policy"]["hosts"]["host2"].get("idle").is_some() {
        json!({ "guest": 201, "cpu": "60%", "network": "0 kB/s" })
    } else {
        json!({ "guest": 201, "cpu": "1%", "network": "40 kB/s" })
    };
    let second_idle = json!({ "guest": 201, "cpu": "1%", "network": "0 kB/s" });

    let events = story["events"].as_array_mut().expect("the base has events");
    events.truncate(1);
    let idle_load = events[0]["load"].clone();
    let first_sleep = if learns.is_empty() { "Mon 23:15" } else { "Tue 01:00" };
    let mut expect = vec![json!({ "at": first_sleep, "off": ["host2"] })];
    let mut ends = String::new();
    for mut learn in learns {
        learn["at"] = "Tue 00:30".into();
        events.push(learn);
    }

    let real_uses = case.real_uses.iter().map(|real_use| (real_use, &idle_load));
    let uses = real_uses.chain([(&second_use, &second_idle)]);
    for (night, (load, idle)) in uses.enumerate() {
        let (evening, morning) = (DAYS[night + 1], DAYS[night + 2]);
        let (from, until) = (format!("{evening} 22:50"), format!("{morning} 00:30"));

        events.push(json!({ "at": from, "load": load }));
        events.push(json!({ "at": until, "load": idle }));
        expect.push(json!({ "from": from, "until": until, "running": [load["guest"]] }));
        expect.push(json!({ "at": format!("{morning} 01:10"), "off": ["host2"] }));
        ends = format!("{morning} 01:15");
    }

    story["ends"] = ends.into();
    story["expect"] = expect.into();
    story
}

/// The problems that are listed after the last turn.
#[derive(Default)]
struct LastProblems(RefCell<Vec<Problem>>);

impl Hooks for LastProblems {
    fn turn_interval(&self) -> Option<Duration> {
        Some(STRIDE)
    }

    fn after_turn(&self, _: &Simulation, turn: &CompletedTurn<'_>, lasts: Duration) -> Duration {
        self.0.replace(turn.report.status().problems.clone());
        lasts
    }
}

/// Runs a story, checks its expectations, and returns the warnings at its end.
fn play(story: &Value) -> Result<Vec<Problem>, String> {
    Ok(problems_after(story)?.into_iter().filter(Problem::needs_attention).collect())
}

/// The same, but with the remarks too.
pub fn problems_after(story: &Value) -> Result<Vec<Problem>, String> {
    let file = PolicyFile { name: "case.yaml".into(), text: story.to_string() };
    let reading = Story::read(&file, &no_bundles);
    // A policy that `spot` refuses is only a warning in a story.
    let story = if reading.faults.is_empty() { reading.story } else { None };
    let story = story.ok_or_else(|| render(&reading.faults, &[file]))?;

    let problems = Rc::new(LastProblems::default());
    let (record, _) = block_on_local(record_beside(&story, &problems));

    let failed = files::failed(&judge(&story, &record));
    if failed.is_empty() { Ok(problems.0.take()) } else { Err(failed.join("\n")) }
}
