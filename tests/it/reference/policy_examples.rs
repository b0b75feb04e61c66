//! Each example of the policy reference does what the text below it says.

use std::collections::BTreeMap;
use std::fs;

use serde_json::{Value, json};
use spot_testkit::root;

use crate::manual::assert_story_passes;

/// The heading whose example all others build on.
const COMPLETE: &str = "A complete policy";

/// The examples, by their headings.
fn examples() -> BTreeMap<String, Value> {
    let page = fs::read_to_string(root().join("docs/reference/policy.md")).expect("a page");

    page.split("\n#")
        .filter_map(|section| {
            let heading = section.lines().next()?.trim_start_matches(['#', ' ']);
            let mut blocks = section.split("```").filter_map(|block| block.strip_prefix("yaml\n"));
            let example = serde_yaml::from_str(blocks.next()?).expect(heading);
            assert_eq!(blocks.next(), None, "only the first example of \"{heading}\" is checked");
            Some((heading.to_owned(), example))
        })
        .collect()
}

/// The story for each example, by its heading.
fn stories() -> BTreeMap<String, Value> {
    let file = root().join("tests/it/reference/policy-examples.yaml");
    serde_yaml::from_str(&fs::read_to_string(file).expect("a file")).expect("it is YAML")
}

/// The complete policy with the lines of `example`, after both hosts have passed their test wake.
fn policy_with(complete: &Value, example: &Value) -> Value {
    let mut policy = complete.clone();
    for (key, value) in example.as_object().expect("a policy is a mapping") {
        if key == "hosts" {
            let hosts = policy["hosts"].as_object_mut().expect("a mapping");
            hosts.extend(value.as_object().expect("a mapping").clone());
        } else {
            policy[key] = value.clone();
        }
    }

    for host in ["host2", "host3"] {
        policy["hosts"][host]["wake"] = json!({ "proven": true });
    }
    policy
}

#[test]
fn every_example_has_a_story() {
    assert_eq!(examples().keys().collect::<Vec<_>>(), stories().keys().collect::<Vec<_>>());
}

#[test]
#[ignore = "slow; tests/run reference runs it"]
fn every_example_does_what_its_text_says() {
    let examples = examples();

    for (heading, mut story) in stories() {
        println!("{heading}");
        story["home"] = json!("reference");
        story["policy"] = policy_with(&examples[COMPLETE], &examples[&heading]);

        assert_story_passes(&serde_yaml::to_string(&story).expect("it is YAML"));
    }
}
