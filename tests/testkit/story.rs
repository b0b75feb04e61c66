//! Reads stories and shapes of homes for tests.
//!
//! A world file starts from one of the shared `shapes/` and contains only the differences, so that
//! readers see at once what the story is about. Hosts, guests and storages are merged by name.

use std::fs;
use std::path::Path;

use serde_json::Value;
use spot_policy::Policy;
use spot_policy::text::{self, PolicyFile};

fn yaml(path: &Path) -> Value {
    let text = fs::read_to_string(path).unwrap_or_else(|why| panic!("{}: {why}", path.display()));
    serde_yaml::from_str(&text).unwrap_or_else(|why| panic!("{}: {why}", path.display()))
}

/// The policy in a file, or why it is refused.
pub fn policy(path: &Path) -> Result<Policy, String> {
    let text = fs::read_to_string(path).expect("a policy file can be read");
    policy_of(&path.file_name().expect("a file").to_string_lossy(), &text)
}

/// The same for a text without a file.
pub fn policy_of(name: &str, text: &str) -> Result<Policy, String> {
    let reading = text::read(&[PolicyFile { name: name.into(), text: text.into() }]);
    let fault = reading.faults.iter().find(|fault| fault.severity == text::Severity::Error);
    reading.policy.ok_or_else(|| {
        let fault = fault.expect("a policy is refused for a fault");
        let place = format!("{}:{}:{}", fault.file, fault.line, fault.column);
        format!("{place}: {}; {}", fault.message, fault.help)
    })
}

/// Merges a world file into the shape that it names.
pub fn shaped(mut over: Value) -> Value {
    let Some(shape) = over.as_object_mut().and_then(|over| over.remove("shape")) else {
        return over;
    };
    let shape = shape.as_str().expect("a shape has a name");
    let mut world = yaml(&crate::root().join(format!("src/story/shapes/{shape}.yaml")));

    for (key, value) in over.as_object().expect("a world is a map") {
        let name = if key == "guests" { "vmid" } else { "name" };
        match (world.get_mut(key), value) {
            (Some(Value::Array(base)), Value::Array(changes)) => merge(base, changes, name),
            _ => world[key] = value.clone(),
        }
    }
    world
}

fn merge(base: &mut Vec<Value>, changes: &[Value], name: &str) {
    for change in changes {
        match base.iter_mut().find(|entry| entry[name] == change[name]) {
            Some(entry) => {
                for (key, value) in change.as_object().expect("a map") {
                    entry[key] = value.clone();
                }
            }
            None => base.push(change.clone()),
        }
    }
}
