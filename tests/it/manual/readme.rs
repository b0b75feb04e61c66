//! The README's policy does what its comments say.

use serde_json::{Value, json};

use super::assert_story_passes;

/// A day under the README's policy, after both hosts have passed their test wake.
pub fn story() -> Value {
    let readme = include_str!("../../../README.md");
    let policy = readme.split("```").find_map(|block| block.strip_prefix("yaml\n"));

    let mut story: Value = serde_yaml::from_str(include_str!("readme-home.yaml")).expect("YAML");
    story["policy"] = serde_yaml::from_str(policy.expect("a policy")).expect("YAML");
    for host in ["host2", "host3"] {
        story["policy"]["hosts"][host]["wake"] = json!({ "proven": true });
    }
    story
}

fn story_expecting(expectation: Value) -> Value {
    let mut story = story();
    story["expect"].as_array_mut().expect("a list").push(expectation);
    story
}

#[test]
fn with_replication_minecraft_migrates_and_both_hosts_sleep() {
    let at_night =
        json!({ "from": "Tue 00:45", "until": "Tue 16:30", "running": { "202": "host1" } });
    let mut story = story_expecting(at_night);
    story["guests"][0]["replicated_to"] = json!(["host1"]);

    assert_story_passes(&serde_yaml::to_string(&story).expect("YAML"));
}

#[test]
fn without_replication_minecraft_is_shut_down_and_both_hosts_sleep() {
    let story = story_expecting(json!({ "at": "Tue 12:00", "stopped": [202] }));

    assert_story_passes(&serde_yaml::to_string(&story).expect("YAML"));
}
