//! `/nodes/{n}/tasks`: the list of a host's tasks, and the status, log and stop of one task.

use std::borrow::Cow;
use std::time::Duration;

use serde::Serialize;
use serde_json::{Value, json};

use super::cluster::is_own;
use super::node::forwarded;
use super::{Answer, ApiRefusal, RequestContext, ResponseData, bad_parameter};
use crate::task::{Step, Task};

/// How many entries a task list has without `limit`.
const TASK_LIMIT: u64 = 50;

pub(super) fn route(context: RequestContext, method: &str, node: &str, subpath: &[&str]) -> Answer {
    match (method, subpath) {
        ("GET", []) => {
            let known = [
                "source",
                "typefilter",
                "statusfilter",
                "vmid",
                "since",
                "until",
                "userfilter",
                "limit",
                "start",
                "errors",
            ];
            forwarded(context, node, &known, tasks)
        }
        ("GET", [upid, "status"]) => {
            let upid = unescaped(upid);
            forwarded(context, node, &[], move |context| task_status(context, &upid))
        }
        ("GET", [upid, "log"]) => {
            let upid = unescaped(upid);
            forwarded(context, node, &["start", "limit"], move |context| task_log(context, &upid))
        }
        ("DELETE", [upid]) => {
            let upid = unescaped(upid);
            forwarded(context, node, &[], move |context| stop_task(context, &upid))
        }
        _ => Err(ApiRefusal::NotThere),
    }
}

/// Decodes `%21` and similar escapes in a UPID.
fn unescaped(text: &str) -> String {
    percent_encoding::percent_decode_str(text).decode_utf8_lossy().into_owned()
}

/// One task as the lists show it.
#[derive(Serialize)]
pub(super) struct TaskEntry<'a> {
    id: &'a str,
    node: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pid: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pstart: Option<u64>,
    starttime: i64,
    #[serde(rename = "type")]
    kind: &'a str,
    upid: &'a str,
    /// PVE shows the user of a running task together with the token (recorded).
    user: Cow<'a, str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    tokenid: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    endtime: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status: Option<&'a str>,
    /// Whether its log is complete, as `0` or `1`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub saved: Option<&'static str>,
}

impl<'a> TaskEntry<'a> {
    pub fn new(node: &'a str, task: &'a Task) -> TaskEntry<'a> {
        let ended = task.ended.as_ref();
        let caller = &task.caller;
        TaskEntry {
            id: &task.subject,
            node,
            pid: Some(task.pid),
            pstart: Some(task.pstart),
            starttime: task.started.as_second(),
            kind: &task.kind,
            upid: &task.upid,
            user: if ended.is_some() { Cow::from(&caller.user) } else { Cow::from(caller.id()) },
            tokenid: if ended.is_some() { caller.token.as_deref() } else { None },
            endtime: ended.map(|(at, _)| at.as_second()),
            status: Some(ended.map_or("RUNNING", |(_, text)| text)),
            saved: Some(if ended.is_some() { "1" } else { "0" }),
        }
    }
}

fn tasks(context: &mut RequestContext) -> Answer {
    let source = context.choice("source", &["archive", "active", "all"])?;
    let source = source.as_deref().unwrap_or("archive");
    let limit = context.number("limit")?;
    let start = context.number("start")?.unwrap_or(0);
    let since = context.number("since")?;
    let until = context.number("until")?;
    let errors_only = context.flag("errors")?;

    let world = &context.world;
    let node = world.hosts[&context.executing_host].node.clone();
    let sees_all = context.has_privilege(&format!("/nodes/{node}"), "Sys.Audit");
    let second = |task: &Task| u64::try_from(task.started.as_second()).unwrap_or(0);
    let matches = |task: &&Task| {
        let listed = match source {
            "active" => task.running(),
            "all" => true,
            _ => !task.running(),
        };
        let failed = task.ended.as_ref().is_some_and(|(_, text)| text != "OK");
        let is_visible =
            task.host == context.executing_host && (sees_all || is_own(context, &task.caller));
        let is_in_period = since.is_none_or(|since| second(task) >= since)
            && until.is_none_or(|until| second(task) <= until);
        let passes_filters = context.params.get("typefilter").is_none_or(|kind| *kind == task.kind)
            && context.params.get("vmid").is_none_or(|vmid| *vmid == task.subject)
            && (failed || !errors_only);
        listed && is_visible && is_in_period && passes_filters
    };
    let found: Vec<&Task> = world.listed_tasks().rev().filter(matches).collect();
    let total = found.len();

    let data: Vec<_> = found
        .into_iter()
        .skip(usize::try_from(start).unwrap_or(usize::MAX))
        .take(usize::try_from(limit.unwrap_or(TASK_LIMIT)).unwrap_or(usize::MAX))
        .map(|task| {
            let entry = TaskEntry::new(&node, task);
            TaskEntry { saved: if task.running() { entry.saved } else { None }, ..entry }
        })
        .collect();

    // PVE omits the total if the list is empty.
    Ok(ResponseData { total: (total > 0).then_some(total), ..ResponseData::new(&data) })
}

/// The task with this UPID, if the executing host has it. The error is PVE's for a malformed UPID,
/// or for a task that the token may not see.
fn find_task<'a>(context: &'a RequestContext, upid: &str) -> Result<Option<&'a Task>, ApiRefusal> {
    if upid.split(':').count() != 9 || !upid.starts_with("UPID:") {
        return Err(bad_parameter("upid", "unable to parse worker upid"));
    }

    let task = context.world.task(upid).filter(|task| task.host == context.executing_host);
    if task.is_some_and(|task| !is_own(context, &task.caller)) {
        let node = &context.world.hosts[&context.executing_host].node;
        context.require_privilege(&format!("/nodes/{node}"), "Sys.Audit")?;
    }
    Ok(task)
}

fn require_task<'a>(context: &'a RequestContext, upid: &str) -> Result<&'a Task, ApiRefusal> {
    find_task(context, upid)?.ok_or_else(|| bad_parameter("upid", "no such task"))
}

fn task_status(context: &mut RequestContext, upid: &str) -> Answer {
    let task = require_task(context, upid)?;
    let node = &context.world.hosts[&context.executing_host].node;
    let mut entry = json!({
        "upid": task.upid, "node": node, "pid": task.pid, "pstart": task.pstart,
        "starttime": task.started.as_second(), "type": task.kind, "id": task.subject,
        "user": task.caller.user, "status": if task.running() { "running" } else { "stopped" },
    });
    if let Some(token) = &task.caller.token {
        entry["tokenid"] = json!(token);
    }
    if let Some((_, text)) = &task.ended {
        entry["exitstatus"] = json!(text);
    }
    Ok(entry.into())
}

fn task_log(context: &mut RequestContext, upid: &str) -> Answer {
    let start = context.number("start")?.unwrap_or(0);
    let limit = context.number("limit")?;
    let now = context.world.now;
    let Some(task) = find_task(context, upid)? else {
        // Recorded: status 200, and version 8 returns an object in place of the list.
        let line = json!({ "n": 1, "t": "unable to open file - No such file or directory" });
        let data = if context.is_pve_9() { json!([line]) } else { line };
        return Ok(ResponseData { total: Some(1), ..ResponseData::new(&data) });
    };

    let limit = match limit.unwrap_or(TASK_LIMIT) {
        0 => usize::MAX,
        limit => usize::try_from(limit).unwrap_or(usize::MAX),
    };
    let log: Vec<String> = task.log.iter().cloned().chain(task.progress(now)).collect();
    let data: Value = log
        .iter()
        .zip(1..)
        .skip(usize::try_from(start).unwrap_or(usize::MAX))
        .take(limit)
        .map(|(line, n)| json!({ "n": n, "t": line }))
        .collect();
    Ok(ResponseData { total: Some(log.len()), ..ResponseData::new(&data) })
}

fn stop_task(context: &mut RequestContext, upid: &str) -> Answer {
    let task = require_task(context, upid)?;
    let id = task.id;
    let running = task.running();
    let is_pve_9 = context.is_pve_9();
    let is_callers = is_own(context, &task.caller);

    if !is_callers {
        let node = &context.world.hosts[&context.executing_host].node;
        context.require_privilege(&format!("/nodes/{node}"), "Sys.Modify")?;
    }
    if !running {
        return Ok(Value::Null.into());
    }

    let text = if is_pve_9 { "migration problems" } else { "unexpected status" };
    context.world.task_step(id, Step::Fail(text.into()));
    Ok(ResponseData { takes: Duration::from_secs(5), ..ResponseData::new(&Value::Null) })
}
