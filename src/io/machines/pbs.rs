//! The API of a Proxmox Backup Server: its uptime, its running tasks, and its shutdown.
//!
//! Paths and rights are those of `proxmox-backup` (`src/api2/node/status.rs`, `node/tasks.rs`,
//! `node/time.rs`, `access/mod.rs`); the time needs no right. Backups, restores, garbage
//! collection, prune, verify, sync and tape jobs and open shells are all tasks there.

use std::time::Duration;

use serde_json::Value;
use spot_backend::TransportError;
use spot_backend::link::MachineLink;
use spot_model::request::RequestResult;

use super::setup::HttpEndpoint;
use super::web;

/// PBS answers within milliseconds, but refuses a token only after three seconds.
const READ_LIMIT: Duration = Duration::from_secs(4);
/// The scheduler of PBS begins overdue jobs at the first full minute after its start, so a server
/// counts as busy for this long after its boot.
const SCHEDULED_AFTER_SECONDS: u64 = 180;
/// A client's job has one task for each snapshot, and so has the pull of another backup server.
/// Between two of them nothing runs here. A job counts as over after this long without one.
const NEXT_SNAPSHOT_WITHIN_SECONDS: i64 = 180;
/// The tasks that clients begin: to write a snapshot, and to read one.
const CLIENT_TASK_TYPES: [&str; 2] = ["backup", "reader"];
const STATUS: &str = "/api2/json/nodes/localhost/status";

/// The seconds since its boot; `None` if it answers without telling them.
pub async fn uptime(
    link: &impl MachineLink,
    name: &str,
    api: &HttpEndpoint,
) -> Result<Option<u64>, TransportError> {
    let reply = link.fetch(api.at(STATUS).call(name, READ_LIMIT)).await?;
    if (502..=504).contains(&reply.status) {
        return Err(TransportError::Unreached(format!("{name} responds with {}", reply.status)));
    }

    let status: Option<Value> = serde_json::from_str(&reply.body).ok();
    Ok(status.and_then(|status| status["data"]["uptime"].as_u64()))
}

/// The labels of the tasks that run on the backup server, or are about to.
pub async fn tasks(
    link: &impl MachineLink,
    name: &str,
    api: &HttpEndpoint,
) -> Result<Vec<String>, String> {
    let read = |path: &str| web::json(link, api.at(path).call(name, READ_LIMIT));
    let (may_audit_tasks, status, tasks, clock) = tokio::join!(
        has_privilege(link, name, api, "/system/tasks", "Sys.Audit"),
        read(STATUS),
        read("/api2/json/nodes/localhost/tasks?running=1&limit=0"),
        read("/api2/json/nodes/localhost/time"),
    );

    // Without this right the list shows only the token's own tasks, and no error.
    if !may_audit_tasks? {
        return Err(format!(
            "the token of {name} lacks Sys.Audit on /system/tasks (run this there for the token and \
             its user: `proxmox-backup-manager acl update /system/tasks Audit --auth-id ID`)"
        ));
    }
    let status = status?;
    let tasks = tasks?;

    let unknown = || format!("the response of {name} is not that of a Proxmox Backup Server");
    let label = |task: &Value| {
        let kind = task["worker_type"].as_str().unwrap_or("a task").replace('_', " ");
        task["worker_id"].as_str().map_or(kind.clone(), |id| format!("{kind} of {id}"))
    };
    let mut running: Vec<String> =
        tasks["data"].as_array().ok_or_else(unknown)?.iter().map(label).collect();
    if status["data"]["uptime"].as_u64().ok_or_else(unknown)? < SCHEDULED_AFTER_SECONDS {
        running.push("its first look for overdue jobs".into());
    }

    // Read after the running ones, so that a task that ends in between is in one of the lists.
    // `since=` would drop the tasks that began before it.
    let newest = read("/api2/json/nodes/localhost/tasks?limit=50").await?;
    let now = clock?["data"]["time"].as_i64().ok_or_else(unknown)?;
    let is_recent_client_task = |task: &Value| {
        let ago =
            task["endtime"].as_i64().map_or(0, |end| now.saturating_sub(end).saturating_abs());
        let of_client =
            task["worker_type"].as_str().is_some_and(|kind| CLIENT_TASK_TYPES.contains(&kind));
        of_client && ago < NEXT_SNAPSHOT_WITHIN_SECONDS
    };
    if running.is_empty()
        && newest["data"].as_array().ok_or_else(unknown)?.iter().any(is_recent_client_task)
    {
        running.push("a client's job, which may go on with its next snapshot".into());
    }

    Ok(running)
}

/// Whether the token may shut the server down.
pub async fn may_power_off(
    link: &impl MachineLink,
    name: &str,
    api: &HttpEndpoint,
) -> Result<bool, String> {
    has_privilege(link, name, api, "/system/status", "Sys.PowerManagement").await
}

async fn has_privilege(
    link: &impl MachineLink,
    name: &str,
    api: &HttpEndpoint,
    path: &str,
    right: &str,
) -> Result<bool, String> {
    let call = api.at(&format!("/api2/json/access/permissions?path={path}")).call(name, READ_LIMIT);
    // The value says only whether the right holds for deeper paths too.
    Ok(web::json(link, call).await?["data"][path].get(right).is_some())
}

pub async fn shut_down(
    link: &impl MachineLink,
    name: &str,
    api: &HttpEndpoint,
    limit: Duration,
) -> Result<(), RequestResult> {
    web::request(link, api.at(STATUS).post("command=shutdown").call(name, limit)).await
}
