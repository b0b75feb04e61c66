//! `GET /access/users?full=1`: the users with their API tokens.

use jiff::Timestamp;
use serde::Deserialize;
use spot_model::outside_time::from_seconds;

use super::{data, number, text};

#[derive(Deserialize)]
struct User {
    #[serde(default, deserialize_with = "text")]
    userid: Option<String>,
    #[serde(default, deserialize_with = "number")]
    expire: Option<u64>,
    #[serde(default)]
    tokens: Option<Vec<Token>>,
}

#[derive(Deserialize)]
struct Token {
    #[serde(default, deserialize_with = "text")]
    tokenid: Option<String>,
    #[serde(default, deserialize_with = "number")]
    expire: Option<u64>,
}

/// The earlier of the expiry dates of `token` (`user@realm!name`) and its user. PVE writes 0 for
/// "never".
pub fn token_expiry(body: &[u8], token: &str) -> Result<Option<Timestamp>, String> {
    let (user_id, name) = token.split_once('!').unwrap_or((token, ""));
    let users: Vec<User> = data(body)?;
    let Some(user) = users.iter().find(|user| user.userid.as_deref() == Some(user_id)) else {
        return Ok(None);
    };
    let token = user.tokens.iter().flatten().find(|token| token.tokenid.as_deref() == Some(name));

    Ok([user.expire, token.and_then(|token| token.expire)]
        .into_iter()
        .flatten()
        .filter(|seconds| *seconds != 0)
        .min()
        .and_then(from_seconds))
}
