//! PVE's tasks: parses UPIDs, and converts list entries into the tasks that decisions use.
//!
//! A UPID contains the node that runs the task, its start time and its type. So a task can be dated
//! and looked up at the right host without a search.

use jiff::Timestamp;
use spot_model::task::names_failed_command;
use spot_model::{
    CowArc, HostName, MigrationProgress, ObservedTask, SHUTDOWN_AT_MOST, TaskKind, TaskStarter,
    Vmid, outside_time,
};

use super::Endpoints;
use super::failed_commands::explained;
use super::wire::{TaskEntry, tasks};

/// The relevant parts of `UPID:node:pid:pstart:starttime:type:id:user:`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Upid<'a> {
    pub node: &'a str,
    pub started: Timestamp,
    pub kind: &'a str,
    pub id: &'a str,
    pub user: &'a str,
}

impl<'a> Upid<'a> {
    pub fn parse(text: &'a str) -> Result<Upid<'a>, String> {
        let garbled = || format!("`{text}` is not a task's UPID");
        let mut parts = text.split(':');
        let parts: [Option<&str>; 10] = std::array::from_fn(|_| parts.next());
        let [
            Some("UPID"),
            Some(node),
            Some(_pid),
            Some(_pstart),
            Some(started),
            Some(kind),
            Some(id),
            Some(user),
            Some(""),
            None,
        ] = parts
        else {
            return Err(garbled());
        };

        let seconds = i64::from_str_radix(started, 16).map_err(|_| garbled())?;
        let started = outside_time::from_seconds(seconds).ok_or_else(garbled)?;

        // The node becomes part of a path, so only characters that PVE allows in names are
        // accepted. The other parts may contain anything but `/` and spaces (`pve-common`,
        // `UPID.pm`), such as the `#` of an Entra user. The transport percent-encodes them.
        let is_allowed = |b: u8| b.is_ascii_alphanumeric() || b == b'-';
        if node.is_empty() || !node.bytes().all(is_allowed) || text.contains(['/', ' ']) {
            return Err(garbled());
        }

        Ok(Upid { node, started, kind, id, user })
    }
}

/// The cluster's list of tasks, with the reply that it came from. Most polls get the same reply,
/// which is then not parsed again.
#[derive(Clone)]
pub struct TaskList {
    body: CowArc<Vec<u8>>,
    pub tasks: CowArc<Vec<ObservedTask>>,
}

impl TaskList {
    pub fn read(
        body: &[u8],
        last: Option<TaskList>,
        endpoints: &Endpoints,
    ) -> Result<TaskList, String> {
        if let Some(last) = last.filter(|last| *last.body == body) {
            return Ok(last);
        }

        let mut listed = tasks(body)?
            .into_iter()
            .map(|entry| listed_task(entry, |node| endpoints.host(node), &endpoints.token))
            .collect::<Result<Vec<_>, _>>()?;
        attribute_to_hosts(&mut listed);
        attribute_to_backups(&mut listed);

        let tasks: Vec<ObservedTask> = listed.into_iter().map(|listed| listed.task).collect();
        Ok(TaskList { body: body.to_vec().into(), tasks: tasks.into() })
    }
}

/// Converts a task of PVE's lists; `host` translates node names, and `token` is `spot`'s own.
pub fn seen(
    entry: TaskEntry,
    host: impl Fn(&str) -> HostName,
    token: &str,
) -> Result<ObservedTask, String> {
    Ok(listed_task(entry, host, token)?.task)
}

/// A task, with what is needed to recognise it as a step of another task.
struct ListedTask {
    task: ObservedTask,
    /// Its user is `root@pam`, as which PVE runs its own steps.
    is_by_root: bool,
    is_vm_shutdown: bool,
}

fn listed_task(
    entry: TaskEntry,
    host: impl Fn(&str) -> HostName,
    token: &str,
) -> Result<ListedTask, String> {
    let upid = Upid::parse(&entry.upid)?;
    let user = if entry.user.is_empty() { upid.user } else { &entry.user };
    let id = if entry.id.is_empty() { upid.id } else { &entry.id };
    let kind = task_kind(upid.kind);
    let whole_host = matches!(kind, TaskKind::StartAll | TaskKind::StopAll);
    let is_daily_update = matches!(upid.kind, "aptupdate" | "acmerenew");
    let is_by_root = user == "root@pam";
    let is_vm_shutdown = upid.kind == "qmshutdown";

    let task = ObservedTask {
        host: host(upid.node),
        starter: match user {
            user if user == token => TaskStarter::Us,
            user if user.contains('!') => TaskStarter::Program,
            "root@pam" if whole_host || is_daily_update => TaskStarter::System,
            _ => TaskStarter::Person,
        },
        kind,
        guest: id.parse().ok().map(Vmid),
        ha: upid.kind.starts_with("ha"),
        label: format!("{} of {user}", upid.kind),
        started: upid.started,
        exit_status: entry.ended,
        ended_at: entry.ended_at.and_then(outside_time::from_seconds),
        upid: entry.upid,
    };
    Ok(ListedTask { task, is_by_root, is_vm_shutdown })
}

/// Maps PVE's task types.
fn task_kind(kind: &str) -> TaskKind {
    match kind {
        "qmstart" | "qmresume" | "vzstart" | "hastart" => TaskKind::Start,
        "qmshutdown" | "qmstop" | "vzshutdown" | "vzstop" | "hastop" => TaskKind::Stop,
        "qmreboot" | "vzreboot" | "qmrollback" | "vzrollback" => TaskKind::Restart,
        "qmsuspend" => TaskKind::Hibernate,
        "qmigrate" | "vzmigrate" | "hamigrate" => TaskKind::Migrate,
        "qmdestroy" | "vzdestroy" => TaskKind::Delete,
        "vzdump" => TaskKind::Backup,
        "qmrestore" | "vzrestore" => TaskKind::Restore,
        "qmsnapshot" | "qmdelsnapshot" | "vzsnapshot" | "vzdelsnapshot" => TaskKind::Snapshot,
        "startall" => TaskKind::StartAll,
        "stopall" => TaskKind::StopAll,
        "vncshell" | "vncproxy" | "spiceshell" | "spiceproxy" => TaskKind::Console,
        _ => TaskKind::Other,
    }
}

/// Guest tasks that a host runs while it boots or shuts down belong to `root@pam`, like those of a
/// person. They are attributed to the host-wide task that they are part of. Here every `startall`
/// and `stopall` of root counts as PVE's own; `bulk_actions` knows the exceptions.
fn attribute_to_hosts(listed: &mut [ListedTask]) {
    let host_tasks = boots_and_shutdowns(listed.iter().map(|listed| &listed.task));
    for ListedTask { task, is_by_root, .. } in listed {
        if task.starter == TaskStarter::Person
            && *is_by_root
            && is_step_of_boot_or_shutdown(task, &host_tasks)
        {
            task.starter = TaskStarter::System;
        }
    }
}

/// The `startall` and `stopall` tasks that count as PVE's own.
pub(crate) fn boots_and_shutdowns<'a>(
    tasks: impl Iterator<Item = &'a ObservedTask>,
) -> Vec<ObservedTask> {
    tasks.filter(|task| task.is_host_boot() || task.is_host_shutdown()).cloned().collect()
}

/// Whether a task of root for a guest belongs to one of `host_tasks`.
pub(crate) fn is_step_of_boot_or_shutdown(
    task: &ObservedTask,
    host_tasks: &[ObservedTask],
) -> bool {
    let is_step = |host_task: &ObservedTask| match host_task.kind {
        TaskKind::StartAll => task.kind == TaskKind::Start && began_during(task, host_task),
        _ => {
            matches!(task.kind, TaskKind::Stop | TaskKind::Hibernate)
                && began_during(task, host_task)
        }
    };
    host_tasks.iter().any(is_step) || is_stop_after_stopall(task, host_tasks)
}

/// The `stopall` of a shutdown skips the guests of the HA manager, which stops them afterwards.
fn is_stop_after_stopall(task: &ObservedTask, host_tasks: &[ObservedTask]) -> bool {
    if task.kind != TaskKind::Stop || task.ha {
        return false;
    }

    host_tasks
        .iter()
        .filter(|other| other.host == task.host && other.started <= task.started)
        .max_by_key(|other| other.started)
        .is_some_and(|last| {
            last.is_host_shutdown()
                && last
                    .ended_at
                    .is_some_and(|at| task.started.duration_since(at) <= SHUTDOWN_AT_MOST)
        })
}

/// A backup in mode `stop` shuts a VM down as `root@pam`, whoever has started that backup. It stops
/// a container without a task.
fn attribute_to_backups(listed: &mut [ListedTask]) {
    let backups: Vec<_> = listed
        .iter()
        .map(|listed| &listed.task)
        .filter(|task| task.kind == TaskKind::Backup)
        .cloned()
        .collect();

    for ListedTask { task, is_by_root, is_vm_shutdown } in listed {
        if task.starter == TaskStarter::Person
            && *is_by_root
            && *is_vm_shutdown
            && backups.iter().any(|backup| is_step_of_backup(task, backup))
        {
            task.starter = TaskStarter::Backup;
        }
    }
}

fn is_step_of_backup(task: &ObservedTask, backup: &ObservedTask) -> bool {
    task.guest.is_some_and(|guest| backup.may_back_up(guest)) && began_during(task, backup)
}

/// Whether `task` began while `outer` ran on the same host.
fn began_during(task: &ObservedTask, outer: &ObservedTask) -> bool {
    outer.host == task.host
        && outer.started <= task.started
        && outer.ended_at.is_none_or(|ended| task.started <= ended)
}

/// The reason is shown in one line.
const REASON_CHARACTERS: usize = 240;

/// Why a task failed, from the last lines of its log. The first error is the cause; later ones come
/// from the cleanup.
pub fn reason(lines: &[String]) -> Option<String> {
    lines.iter().enumerate().find_map(|(index, line)| {
        let (before, error) = line.split_once("ERROR: ")?;
        // `TASK ERROR: …` repeats the task's exit status, which helps only if it is a command whose
        // output stands above it.
        if before.ends_with("TASK ") && !names_failed_command(error) {
            return None;
        }

        let error = match error.strip_prefix("migration ") {
            // The reason follows `migration aborted (duration 00:00:03): `.
            Some(rest) => rest.split_once("): ").map(|(_, reason)| reason)?,
            None => error,
        };

        let earlier = &lines[..index];
        let mut reason = explained(error.trim(), earlier);
        if earlier.iter().any(|line| line.contains("end replication job with error")) {
            reason.insert_str(0, "its replication failed: ");
        }

        let short: String = reason.chars().take(REASON_CHARACTERS).collect();
        (!short.is_empty()).then_some(short)
    })
}

/// The progress of a migration, from the newest log line that shows it. PVE writes one line a
/// second: with the speed for a VM's memory, with the elapsed time for a disk.
pub fn progress(lines: &[String]) -> Option<MigrationProgress> {
    lines.iter().rev().find_map(|line| progress_in(line))
}

/// Parses a line like `transferred 357.9 MiB of 2.0 GiB`, with the speed or the time after it.
fn progress_in(line: &str) -> Option<MigrationProgress> {
    let (_, amounts) = line.split_once("transferred ")?;
    let words: Vec<&str> =
        amounts.split_whitespace().map(|word| word.trim_end_matches(',')).collect();
    let [transferred, unit, "of", whole, whole_unit, more @ ..] = words.as_slice() else {
        return None;
    };
    let bytes = size(transferred, unit)?;
    let of_bytes = size(whole, whole_unit)?;

    let speed = more.windows(2).find_map(|pair| size(pair[0], pair[1].strip_suffix("/s")?));
    let average_speed = || {
        let begins = more.iter().position(|word| *word == "in")?;
        let seconds: u64 = more[begins + 1..].iter().map_while(|word| duration_seconds(word)).sum();
        bytes.checked_div(seconds)
    };
    Some(MigrationProgress { bytes, of_bytes, bytes_a_second: speed.or_else(average_speed) })
}

/// Converts `357.9` and `MiB` to bytes.
fn size(number: &str, unit: &str) -> Option<u64> {
    let power = ["B", "KiB", "MiB", "GiB", "TiB"].iter().position(|known| *known == unit)?;
    let (whole, tenths) = number.split_once('.').unwrap_or((number, "0"));
    let tenths: u64 = tenths.get(..1)?.parse().ok()?;
    let tenths = whole.parse::<u64>().ok()?.checked_mul(10)?.checked_add(tenths)?;
    Some(tenths.checked_mul(1 << (10 * power))? / 10)
}

/// Converts `9s`, `3m` or `1h` to seconds.
fn duration_seconds(word: &str) -> Option<u64> {
    let (number, unit) = word.split_at_checked(word.len().checked_sub(1)?)?;
    let seconds = match unit {
        "s" => 1,
        "m" => 60,
        "h" => 3_600,
        _ => return None,
    };
    number.parse::<u64>().ok()?.checked_mul(seconds)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_upid_contains_node_start_and_guest() {
        let upid = Upid::parse("UPID:pve1:00000600:0008360B:6B03C034:qmigrate:100:root@pam!full:")
            .unwrap();
        assert_eq!((upid.node, upid.kind, upid.id), ("pve1", "qmigrate", "100"));
        assert_eq!(upid.started.as_second(), 0x6B03_C034);
        assert_eq!(upid.user, "root@pam!full");
    }

    #[test]
    fn a_user_name_may_contain_characters_with_a_meaning_in_urls() {
        for user in ["ann_example.org#EXT#@oidc", "50%@pve", "who?@pve"] {
            let text = format!("UPID:pve1:00000600:0008360B:6B03C034:qmstart:100:{user}:");
            assert_eq!(Upid::parse(&text).map(|upid| upid.user), Ok(user));
        }
    }

    fn lines(text: &[&str]) -> Vec<String> {
        text.iter().map(|line| (*line).to_owned()).collect()
    }

    /// Recorded from PVE 8.4 (`8.4-migration-failed`).
    #[test]
    fn the_first_error_in_a_task_log_is_the_cause() {
        let log = lines(&[
            "2026-11-23 04:26:08 copying local disk images",
            "2026-11-23 04:26:08 ERROR: storage migration for 'local:101/vm-101-disk-0.raw' to \
             storage 'local' failed - volume 'local:101/vm-101-disk-0.raw' does not exist",
            "2026-11-23 04:26:08 aborting phase 1 - cleanup resources",
            "2026-11-23 04:26:08 ERROR: migration aborted (duration 00:00:00): storage migration \
             failed",
            "TASK ERROR: migration aborted",
        ]);
        let told = reason(&log).unwrap();
        assert!(told.starts_with("storage migration for 'local:101/vm-101-disk-0.raw'"), "{told}");

        let log = lines(&[
            "2026-11-23 04:26:06 ERROR: migration aborted (duration 00:00:00): can't migrate VM \
             which uses local devices: hostpci0",
            "TASK ERROR: migration aborted",
        ]);
        let expected = "can't migrate VM which uses local devices: hostpci0";
        assert_eq!(reason(&log).as_deref(), Some(expected));
    }

    #[test]
    fn a_failed_connection_for_the_migration_network_is_explained_by_ssh() {
        let cause = "ssh: connect to host 10.77.0.12 port 22: No route to host";
        let log = lines(&[
            cause,
            "TASK ERROR: command '/usr/bin/ssh -e none -o 'BatchMode=yes' root@10.77.0.12 pvecm \
             mtunnel -migration_network 10.78.0.0/24 -get_migration_ip' failed: exit code 255",
        ]);

        assert_eq!(reason(&log).as_deref(), Some(cause));
    }

    #[test]
    fn the_latest_figures_in_a_task_log_show_the_progress() {
        let started =
            "2026-11-23 04:25:36 start migrate command to unix:/run/qemu-server/100.migrate";
        assert_eq!(progress(&lines(&[started])), None);

        let memory = lines(&[
            started,
            "2026-11-23 04:25:37 migration active, transferred 357.9 MiB of 4.0 GiB VM-state, \
             586.6 MiB/s",
            "2026-11-23 04:25:38 migration active, transferred 1.1 GiB of 4.0 GiB VM-state, 399.1 \
             MiB/s, VM dirties lots of memory: 1.0 GiB/s",
            "2026-11-23 04:25:38 xbzrle: send updates to 12 pages in 1.0 KiB encoded memory",
        ]);
        let expected = MigrationProgress {
            bytes: 1_181_116_006,
            of_bytes: 4 << 30,
            bytes_a_second: Some(418_486_681),
        };
        assert_eq!(progress(&memory), Some(expected));

        let disk = lines(&["drive-scsi0: transferred 1.5 GiB of 32.0 GiB (4.69%) in 1m 30s"]);
        let told = progress(&disk).expect("figures");
        assert_eq!((told.of_bytes, told.bytes_a_second), (32 << 30, Some((3 << 29) / 90)));

        for odd in [
            "transferred",
            "transferred 1 GiB",
            "transferred x GiB of y GiB",
            "transferred 99999999999999 TiB of 1 B",
            "transferred 1 parsec of 2 parsecs",
            "migration completed, transferred 3.6 MiB VM-state",
        ] {
            assert_eq!(progress(&lines(&[odd])), None, "{odd}");
        }

        let at_once = progress(&lines(&["transferred 1 B of 2 B (50%) in 0s"])).expect("figures");
        assert_eq!(at_once.bytes_a_second, None);
    }

    #[test]
    fn a_task_log_without_an_error_has_no_cause() {
        for log in [
            lines(&[]),
            lines(&["TASK ERROR: migration aborted"]),
            lines(&["2026 ERROR: migration finished with problems (duration 00:00:25)"]),
            lines(&["unable to open file - No such file or directory"]),
        ] {
            assert_eq!(reason(&log), None, "{log:?}");
        }

        let long = format!("2026 ERROR: {}", "x".repeat(5_000));
        assert_eq!(reason(&[long]).map(|text| text.len()), Some(REASON_CHARACTERS));
    }

    #[test]
    fn an_invalid_upid_is_refused() {
        for text in [
            "",
            "UPID:pve1",
            "UPID:../x:0:0:0:a::u:",
            "UPID:pve1:0:0:zz:a::u:",
            "UPID:pve1:0:0:6B03C034:a:1/2:u:",
            "UPID:pve1:0:0:FFFFFFFFFFFFFFFFFF:a::u:",
        ] {
            assert!(Upid::parse(text).is_err(), "{text}");
        }
    }
}
