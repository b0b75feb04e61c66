//! PVE's tasks: lists, the status of one task, its log.

use std::borrow::Cow;

use serde::Deserialize;

use super::{data, number, text};

/// One task, from a list or from its own status.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TaskEntry {
    pub upid: String,
    /// Includes `!token` if an API token started it.
    pub user: String,
    pub id: String,
    /// The exit status; `None` while the task runs.
    pub ended: Option<String>,
    /// Seconds since 1970, by the host's clock.
    pub ended_at: Option<u64>,
}

#[derive(Deserialize)]
struct TaskWire<'a> {
    #[serde(default, deserialize_with = "text")]
    upid: Option<String>,
    #[serde(borrow, default, deserialize_with = "text")]
    user: Option<Cow<'a, str>>,
    #[serde(borrow, default, deserialize_with = "text")]
    tokenid: Option<Cow<'a, str>>,
    #[serde(default, deserialize_with = "text")]
    id: Option<String>,
    #[serde(borrow, default, deserialize_with = "text")]
    status: Option<Cow<'a, str>>,
    #[serde(borrow, default, deserialize_with = "text")]
    exitstatus: Option<Cow<'a, str>>,
    #[serde(default, deserialize_with = "number")]
    endtime: Option<u64>,
}

impl<'a> TaskWire<'a> {
    fn entry(self, ended: Option<Cow<'a, str>>) -> Result<TaskEntry, String> {
        let upid = self.upid.ok_or("a task without a UPID")?;
        let user = self.user.unwrap_or_default();
        let user = match self.tokenid {
            Some(token) if !user.contains('!') => format!("{user}!{token}"),
            Some(_) | None => user.into_owned(),
        };
        let ended_at = if ended.is_some() { self.endtime } else { None };
        let ended = ended.map(Cow::into_owned);
        Ok(TaskEntry { upid, user, id: self.id.unwrap_or_default(), ended, ended_at })
    }
}

/// `GET /cluster/tasks` and `GET /nodes/{n}/tasks`: running tasks have no `endtime`, or the status
/// `RUNNING`.
pub fn tasks(body: &[u8]) -> Result<Vec<TaskEntry>, String> {
    let parse = |task: TaskWire| {
        let running = task.status.as_deref() == Some("RUNNING") || task.endtime.is_none();
        let ended = (!running).then(|| task.status.clone().unwrap_or_default());
        task.entry(ended)
    };
    data::<Vec<TaskWire>>(body)?.into_iter().map(parse).collect()
}

/// `GET /nodes/{n}/tasks/{upid}/status`.
pub fn task_status(body: &[u8]) -> Result<TaskEntry, String> {
    let task = data::<TaskWire>(body)?;
    let ended = match task.status.as_deref() {
        Some("running") => None,
        Some("stopped") => Some(task.exitstatus.clone().unwrap_or_default()),
        Some(other) => {
            return Err(format!("a task that is neither running nor stopped: `{other}`"));
        }
        None => return Err("the task's status is missing".into()),
    };
    task.entry(ended)
}

/// A part of a task's log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TaskLog {
    /// The requested lines.
    pub lines: Vec<String>,
    /// The length of the whole log.
    pub total_lines: usize,
}

/// `GET /nodes/{n}/tasks/{upid}/log`.
pub fn task_log(body: &[u8]) -> Result<TaskLog, String> {
    #[derive(Deserialize)]
    struct Line {
        #[serde(default, deserialize_with = "text")]
        t: Option<String>,
    }

    // PVE 8 returns a single line instead of a list if the task has no log (recorded).
    #[derive(Deserialize)]
    #[serde(untagged)]
    enum Lines {
        Many(Vec<Line>),
        One(Line),
    }

    #[derive(Deserialize)]
    struct Total {
        #[serde(default, deserialize_with = "number")]
        total: Option<u64>,
    }

    let lines = match data::<Lines>(body)? {
        Lines::Many(lines) => lines,
        Lines::One(line) => vec![line],
    };
    let lines: Vec<String> = lines.into_iter().filter_map(|line| line.t).collect();

    let total_lines = serde_json::from_slice::<Total>(body)
        .ok()
        .and_then(|reply| reply.total)
        .and_then(|total| usize::try_from(total).ok())
        .unwrap_or(lines.len());
    Ok(TaskLog { lines, total_lines })
}
