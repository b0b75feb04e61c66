//! Reads the policies of a story with the reader of policy files.

use serde_json::{Map, Value, json};
use spot_model::HostName;
use spot_policy::text::{self, PolicyFile, Severity};
use spot_service::PolicyUpdate;
use spot_yaml::reader::{Fields, Located, Position, Reader};
use spot_yaml::yaml;

use super::{StoryDraft, to_json};
use crate::BundledHome;

impl StoryDraft {
    /// The policy at the start of the story.
    pub(super) fn first_policy(
        &mut self,
        reader: &mut Reader<'_>,
        fields: &Fields<'_>,
        bundled: Option<&BundledHome>,
    ) -> Option<PolicyUpdate> {
        let located = match (bundled, fields.has("policy")) {
            (Some(bundled), false) => {
                self.policy.clone_from(&bundled.policy);
                fields.get(reader, "home")?
            }
            (Some(_) | None, _) => {
                let located =
                    fields.need(reader, "policy", "write a policy, as policy files have it")?;
                self.policy = to_json(located.node).as_object().cloned().unwrap_or_default();
                located
            }
        };
        Some(self.current_policy(reader, &located))
    }

    /// The current policy, as its source would deliver it. A refused policy may be part of the
    /// story or a mistake, so the story is played and the refusal reported as a warning.
    pub(super) fn current_policy(
        &mut self,
        reader: &mut Reader<'_>,
        located: &Located<'_>,
    ) -> PolicyUpdate {
        self.policies += 1;
        let name = format!("policy-{}", self.policies);
        let text = Value::Object(with_proven_wakes(self.policy.clone())).to_string();
        let reading = text::read(&[PolicyFile { name: name.clone(), text }]);

        let refused = reading.faults.into_iter().find(|fault| fault.severity == Severity::Error);
        match (reading.policy, refused) {
            (Some(policy), _) => {
                self.named.extend(policy.hosts().keys().map(HostName::to_string));
                PolicyUpdate::Valid { policy: Box::new(policy), commit: name.into() }
            }
            (None, fault) => {
                let fault = fault.expect("a policy is refused for a fault");
                let message = format!("spot refuses this policy: {}", fault.message);
                reader.warning(&place_of(located, &fault.path), message, fault.help);
                PolicyUpdate::Refused { sentence: fault.message }
            }
        }
    }
}

/// The place in the story to which a path leads from `located`, or the last part of the path that
/// exists.
fn place_of(located: &Located<'_>, path: &str) -> Position {
    let path = path.trim_start_matches('.');
    let next = match &located.node.value {
        yaml::Value::Map(entries) => entries.iter().find_map(|entry| {
            let rest = path.strip_prefix(entry.key.as_str())?;
            let whole = rest.is_empty() || rest.starts_with(['.', '[']);
            whole.then_some((&entry.node, format!(".{}", entry.key), entry.key_span.clone(), rest))
        }),
        yaml::Value::List(nodes) => path.strip_prefix('[').and_then(|rest| {
            let (index, rest) = rest.split_once(']')?;
            let node = nodes.get(index.parse::<usize>().ok()?)?;
            Some((node, format!("[{index}]"), node.span.clone(), rest))
        }),
        yaml::Value::Scalar { .. } | yaml::Value::Refused => None,
    };

    match next {
        Some((node, step, key, rest)) => {
            place_of(&Located { node, path: format!("{}{step}", located.path), key }, rest)
        }
        None => located.place(),
    }
}

/// Marks each host that can be woken as `proven`, so that a story needs no test wake, unless the
/// policy says `proven: false`.
fn with_proven_wakes(mut policy: Map<String, Value>) -> Map<String, Value> {
    let hosts = policy.get_mut("hosts").and_then(Value::as_object_mut);
    for host in hosts.into_iter().flat_map(Map::values_mut).filter_map(Value::as_object_mut) {
        let has_way = host.get("wake").is_some_and(|wake| wake.get("by").is_some());
        if !has_way && !host.contains_key("mac") {
            continue;
        }
        if let Some(wake) = host.entry("wake").or_insert(json!({})).as_object_mut() {
            wake.entry("proven").or_insert(true.into());
        }
    }
    policy
}
