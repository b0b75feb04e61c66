//! `spot schema`: the JSON Schema with which an editor completes and checks policy files.

use super::{Exit, output};
use spot_policy::schema;

pub fn schema() -> anyhow::Result<Exit> {
    output::json(&schema::schema())?;
    Ok(Exit::Yes)
}
