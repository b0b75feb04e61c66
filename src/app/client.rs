//! Talks to the running service, for the command line, `doctor` and `setup`.

pub mod command;
pub mod service_view;
pub mod target;

use serde::de::DeserializeOwned;
use spot_planner::status::{GuestView, Status};
use spot_remote::control::{ControlClient, ControlError, Query};
use spot_service::journal::{self, JournalError};
use target::Target;
pub use target::with_remedy;

use crate::connect;

/// Connects to the service; `None` if there is no socket, which is no error for commands that work
/// without a service.
pub async fn connect_service(
    service: impl Into<Target<'_>>,
) -> anyhow::Result<Option<ControlClient>> {
    match service.into().connect().await {
        Ok(client) => Ok(Some(client)),
        Err(ControlError::NotRunning { .. }) => Ok(None),
        Err(error) => Err(with_remedy(error)),
    }
}

/// The error and its remedy if a process has the journal open but does not answer at the socket.
pub fn unresponsive_service<'a>(service: impl Into<Target<'a>>) -> Option<(String, &'static str)> {
    let config = service.into().config()?;
    let JournalError::Locked { by, .. } = journal::lock_conflict(&connect::journal_path(config))?
    else {
        return None;
    };

    let by = by.map(|by| format!(" (process {by})")).unwrap_or_default();
    let socket = config.socket.display();
    Some((
        format!("spot runs{by} but does not answer at {socket}"),
        "a service opens its socket again within a minute, and `up` without a service ends by itself; \
         if neither happens: systemctl restart spot",
    ))
}

/// Adds the guests that the status leaves out, because they were never seen running.
pub async fn add_stopped_guests(service: Target<'_>, status: &mut Status) -> anyhow::Result<()> {
    let stopped = query_service::<Vec<GuestView>>(service, Query::StoppedGuests).await?;
    for guest in stopped.unwrap_or_default() {
        // A guest that was stopped between the two queries is in both responses.
        if status.guests.iter().all(|listed| listed.vmid != guest.vmid) {
            status.guests.push(guest);
        }
    }
    Ok(())
}

/// The status with all guests; `None` if no service answers. It is for callers that can do without.
pub async fn status_with_all_guests(service: Target<'_>) -> Option<Status> {
    let mut status = query_service(service, Query::Status).await.ok()??;
    add_stopped_guests(service, &mut status).await.ok()?;
    Some(status)
}

/// One document from the service; `None` if none runs.
pub async fn query_service<D: DeserializeOwned>(
    service: impl Into<Target<'_>>,
    query: Query,
) -> anyhow::Result<Option<D>> {
    let Some(mut client) = connect_service(service).await? else { return Ok(None) };
    let document = client.query(query).await.map_err(with_remedy)?;
    Ok(Some(serde_json::from_value(document)?))
}
