//! The options and rules of PVE's firewall, as the world file gives them. It filters nothing.

use serde_json::json;

use super::{Answer, RequestContext};

/// Answers a `GET` of options, rules, a security group, aliases or IP sets, for the owner at `acl_path`.
pub(super) fn read(context: &RequestContext, acl_path: &str, privilege: &'static str) -> Answer {
    context.require_privilege(acl_path, privilege)?;
    context.check_parameters(&[], &[])?;
    let unset = if context.path.ends_with("/options") { json!({}) } else { json!([]) };
    Ok(context.world.firewall.get(&context.path).cloned().unwrap_or(unset).into())
}
