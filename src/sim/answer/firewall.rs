//! The options and rules of PVE's firewall, as the world file gives them. It filters nothing.

use serde_json::json;

use super::{Answer, RequestContext};

/// Answers a `GET` of options, of rules or of a security group, for the owner at `acl_path`.
pub(super) fn read(asking: &RequestContext, acl_path: &str, privilege: &'static str) -> Answer {
    asking.need(acl_path, privilege)?;
    asking.takes_only(&[], &[])?;
    let unset = if asking.path.ends_with("/options") { json!({}) } else { json!([]) };
    Ok(asking.world.firewall.get(&asking.path).cloned().unwrap_or(unset).into())
}
