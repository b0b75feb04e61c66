//! Problems that no story of their own shows: each appears with its cause, and ends with it.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;
use std::time::Duration;

use serde_json::Value;
use spot_policy::text::PolicyFile;
use spot_story::play::{CompletedTurn, Hooks, Simulation, play};
use spot_story::{Story, block_on_local, no_bundles};

/// The codes of the blocks and problems in the status.
#[derive(Default)]
struct Codes {
    ever: RefCell<BTreeSet<String>>,
    at_the_end: RefCell<BTreeSet<String>>,
}

impl Hooks for Codes {
    fn after_turn(&self, _: &Simulation, turn: &CompletedTurn<'_>, lasts: Duration) -> Duration {
        let status = turn.report.status();
        let blocks = status.holds.iter().map(|block| &block.code);
        let codes = blocks.chain(status.problems.iter().map(|problem| &problem.code));
        let codes: BTreeSet<_> = codes.map(|code| code.as_str().to_owned()).collect();

        self.ever.borrow_mut().extend(codes.iter().cloned());
        self.at_the_end.replace(codes);
        lasts
    }
}

/// Adds the keys of `more` to those of `story`. A key without a value is removed.
fn add(story: &mut Value, more: &Value) {
    for (key, value) in more.as_object().expect("a map") {
        match value {
            Value::Null => drop(story.as_object_mut().expect("a map").remove(key)),
            Value::Object(_) if story[key].is_object() => add(&mut story[key], value),
            _ => story[key] = value.clone(),
        }
    }
}

#[test]
fn each_problem_appears_and_ends_with_its_cause() {
    let file: Value = serde_yaml::from_str(include_str!("causes.yaml")).expect("it is YAML");

    let mut wrong = Vec::new();
    for (code, cause) in file["codes"].as_object().expect("a map") {
        let mut story = file["home"].clone();
        add(&mut story, cause);
        let file = PolicyFile { name: format!("{code}.yaml"), text: story.to_string() };
        let reading = Story::read(&file, &no_bundles);
        let home = reading.story.unwrap_or_else(|| panic!("{:?}", reading.faults)).home();

        let codes = Rc::new(Codes::default());
        block_on_local(play(home, &codes));
        if !codes.ever.borrow().contains(code) {
            wrong.push(format!("{code} never appears"));
        } else if codes.at_the_end.borrow().contains(code) {
            wrong.push(format!("{code} outlasts its cause"));
        }
    }

    assert!(wrong.is_empty(), "{wrong:#?}");
}
