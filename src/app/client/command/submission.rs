//! Sends one command to the service.

use anyhow::Context;
use spot_service::{Command, CommandReply};

use crate::client;
use crate::client::target::Target;

/// The values of `confirmed` when a command is submitted. To an unconfirmed command the service may
/// reply with a question.
pub const CONFIRMED: bool = true;
pub const UNCONFIRMED: bool = false;

/// Sends one command over a connection of its own.
pub async fn submit(
    service: Target<'_>,
    command: Command,
    confirmed: bool,
) -> anyhow::Result<CommandReply> {
    let mut client =
        client::connect_service(service).await?.context("the service has stopped meanwhile")?;
    client.submit(command, confirmed).await.map_err(client::with_remedy)
}
