//! `spot schema`: the JSON Schema with which an editor completes and checks policy files.

use spot_policy::schema;

use super::{Exit, output};

pub fn schema() -> anyhow::Result<Exit> {
    output::json(&schema::schema())?;
    Ok(Exit::Yes)
}
