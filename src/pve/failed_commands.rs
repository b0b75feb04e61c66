//! Why a program that PVE ran has failed.
//!
//! The error of a replication or of a disk's migration is only a long command line with its exit
//! code. What that command has complained of stands in an earlier line of the log.

use jiff::civil::DateTime;

/// Words by which an error message of ZFS, LVM, `dd` or ssh differs from a line of progress.
const COMPLAINTS: &[&str] = &[
    "already exists",
    "can't ",
    "cannot ",
    "could not ",
    "denied",
    "does not exist",
    "no space",
    "no such ",
    "not found",
    "out of space",
    "ssh: ",
    "unable to ",
    "verification failed",
];
/// The length of `2027-01-03 11:36:00`.
const TIME_CHARACTERS: usize = 19;

/// `error` with its cause from the `earlier` lines of the log in place of a failed command. Without
/// such a line the command is shortened, so that its exit code is not cut off.
pub(crate) fn explained(error: &str, earlier: &[String]) -> String {
    let Some((context, rest)) = error.split_once("command '") else { return error.to_owned() };
    let Some((command, how)) = rest.rsplit_once("' failed") else { return error.to_owned() };

    match complaint(earlier) {
        Some(cause) => format!("{context}{cause}"),
        None => format!("{context}command '{}' failed{how}", shortened(command)),
    }
}

/// The first complaint since the transfer of the last disk began.
fn complaint(lines: &[String]) -> Option<&str> {
    let last_transfer = lines.iter().rposition(|line| line.contains(" sync '")).unwrap_or(0);
    let is_complaint = |message: &&str| {
        let message = message.to_lowercase();
        !message.contains("command '") && COMPLAINTS.iter().any(|words| message.contains(words))
    };

    // `zfs send` also complains when the receiving side has given up, and may be the first to do so.
    lines[last_transfer..]
        .iter()
        .map(|line| message(line))
        .filter(is_complaint)
        .min_by_key(|message| message.contains("cannot send"))
}

/// A line without the time, the ID of a job and the name of a step, which PVE puts in front of it.
fn message(line: &str) -> &str {
    let mut message = match line.split_at_checked(TIME_CHARACTERS) {
        Some((time, rest)) if time.parse::<DateTime>().is_ok() => rest.trim(),
        Some(_) | None => line.trim(),
    };

    if let Some((id, rest)) = message.split_once(": ")
        && id.bytes().all(|byte| byte.is_ascii_digit() || byte == b'-')
    {
        message = rest;
    }
    let step = message.strip_prefix('(').and_then(|rest| rest.split_once(") "));
    step.map_or(message, |(_, rest)| rest)
}

/// A short command as it is; of a long one only the program and its first argument.
fn shortened(command: &str) -> String {
    const SHOWN_WHOLE: usize = 80;
    if command.len() <= SHOWN_WHOLE {
        return command.to_owned();
    }

    let words: Vec<_> =
        command.trim_start_matches("set -o pipefail && ").split(' ').take(2).collect();
    format!("{} …", words.join(" "))
}

#[cfg(test)]
mod tests {
    use super::*;

    const EXPORT: &str = "command 'set -o pipefail && pvesm export tank:vm-202-disk-0 zfs - | \
                          /usr/bin/ssh -o 'BatchMode=yes' root@10.77.0.11' failed: exit code 255";

    fn explained_by(error: &str, log: &str) -> String {
        explained(error, &log.lines().map(str::to_owned).collect::<Vec<_>>())
    }

    #[test]
    fn the_complaint_of_the_receiving_side_replaces_the_command() {
        let log = "\
2027-01-03 11:35:57 202-0: could not freeze the file systems
2027-01-03 11:35:58 202-0: incremental sync 'tank:vm-202-disk-0' (a => b)
2027-01-03 11:36:00 202-0: warning: cannot send 'tank/vm-202-disk-0@b': signal received
2027-01-03 11:36:00 202-0: cannot receive incremental stream: out of space
2027-01-03 11:36:00 202-0: command 'zfs recv -F -- tank/vm-202-disk-0' failed: exit code 1";
        assert_eq!(explained_by(EXPORT, log), "cannot receive incremental stream: out of space");

        let no_route = "ssh: connect to host 10.77.0.12 port 22: No route to host";
        let log = format!("2027-01-03 11:00:03 202-0: (remote_prepare_local_job) {no_route}");
        assert_eq!(explained_by(EXPORT, &log), no_route);
    }

    #[test]
    fn the_words_before_the_command_are_kept() {
        let error = format!("storage migration for 'a' failed - {EXPORT}");
        assert_eq!(
            explained_by(&error, "2027-01-03 11:36:00 volume pve/vm-202-disk-0 already exists"),
            "storage migration for 'a' failed - volume pve/vm-202-disk-0 already exists"
        );
        assert_eq!(explained_by("no common base", "cannot open 'x'"), "no common base");
    }

    #[test]
    fn without_a_complaint_the_command_is_shortened() {
        assert_eq!(
            explained_by(EXPORT, "total estimated size is 65536"),
            "command 'pvesm export …' failed: exit code 255"
        );
    }
}
