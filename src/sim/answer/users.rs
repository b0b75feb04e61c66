//! The users that own the API tokens.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::{Answer, RequestContext};

/// `GET /access/users`. Every token may ask, but PVE lists the users only for one that may audit
/// them (`pve-access-control`, `API2/User.pm`).
pub(super) fn list(context: &RequestContext) -> Answer {
    context.check_parameters(&["enabled", "full"], &[])?;
    if !context.has_privilege("/access/groups", "Sys.Audit") {
        return Ok(json!([]).into());
    }

    let mut users: BTreeMap<&str, Vec<Value>> = BTreeMap::new();
    for token in context.world.tokens.values() {
        let Some((user, name)) = token.id.split_once('!') else { continue };
        let expire = context.world.expiry_of(token).map_or(0, |expiry| expiry.as_second());
        users.entry(user).or_default().push(json!({ "tokenid": name, "expire": expire }));
    }

    let is_full = context.params.get("full").is_some_and(|full| full == "1");
    let entry = |(user, tokens): (&str, Vec<Value>)| {
        let mut entry = json!({ "userid": user, "enable": 1, "expire": 0 });
        if is_full {
            entry["tokens"] = tokens.into();
        }
        entry
    };
    Ok(users.into_iter().map(entry).collect::<Value>().into())
}
