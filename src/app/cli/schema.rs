//! `spot schema`: the JSON Schemas with which an editor completes and checks policy files and
//! `spot.yaml`.

use crate::terminal::{Exit, output};

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum FileKind {
    Policy,
    Config,
}

pub fn schema(kind: FileKind) -> anyhow::Result<Exit> {
    output::json(&match kind {
        FileKind::Policy => spot_policy::schema::schema(),
        FileKind::Config => crate::config::schema::schema(),
    })?;
    Ok(Exit::Success)
}
