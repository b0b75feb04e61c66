//! The progress of commands, in lines: what the service says of them, and the entries of its
//! journal that belong to them.
//!
//! **Does not know:** sockets, terminals, when a command is done. The service judges that.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{EntryKind, about, phrase, text};
use spot_planner::status::{CommandState, CommandView, EntryView, Status};

/// Follows commands until each has ended or been refused.
#[derive(Debug)]
pub struct CommandTracker {
    /// The IDs of the followed commands.
    follow: Vec<String>,
    /// The followed commands by their IDs, as the service last reported them.
    known: BTreeMap<String, CommandView>,
    /// The line that was printed for the last journal entry. The sentence of a command often
    /// repeats the beginning of that line, and is then not printed again.
    last_entry: Option<String>,
}

impl CommandTracker {
    /// `follow` has the IDs of the commands, from the reply of the service.
    pub fn new(follow: Vec<String>) -> CommandTracker {
        CommandTracker { follow, known: BTreeMap::new(), last_entry: None }
    }

    /// Reads the next status, and returns a line for each followed command that has news.
    pub fn update(&mut self, status: &Status) -> Vec<String> {
        let mut lines = Vec::new();
        // A service that has just started does not list the commands yet.
        let Some(listed) = &status.commands else { return lines };

        for id in std::mem::take(&mut self.follow) {
            let before = self.known.get(&id);
            let command = match (listed.iter().find(|command| command.id == id), before) {
                (Some(command), _) => command.clone(),
                // A command that the service no longer lists has ended.
                (None, Some(before)) => as_ended(before.clone(), status.at),
                // If it was never listed, it ended at once and there is nothing to print.
                (None, None) => continue,
            };

            let has_changed = before.is_none_or(|before| before.sentence != command.sentence);
            let repeats_entry =
                self.last_entry.as_ref().is_some_and(|line| line.starts_with(&command.sentence));
            let goes_well = matches!(command.state, CommandState::UnderWay | CommandState::Done);
            if has_changed && !repeats_entry && goes_well {
                lines.push(with_remedy(&command));
            }

            self.known.insert(id.clone(), command);
            self.follow.push(id);
        }

        lines
    }

    /// The line for a journal entry, if the entry concerns one of the followed commands.
    pub fn entry(&mut self, entry: &EntryView) -> Option<String> {
        let is_followed = EntryKind::OF_COMMANDS.contains(&entry.kind)
            && self.known.values().any(|command| concerns(entry, command));
        if !is_followed {
            return None;
        }

        let line = entry.describe();
        self.last_entry = Some(line.clone());
        Some(line)
    }

    /// One short line with the present step, which a terminal overwrites.
    pub fn status_line(&self, now: Timestamp) -> String {
        self.known
            .values()
            .filter(|command| command.state == CommandState::UnderWay)
            .map(|command| {
                let elapsed =
                    Duration::try_from(now.duration_since(command.since)).unwrap_or_default();
                format!("{} ({} so far)", command.sentence, about(elapsed))
            })
            .collect::<Vec<_>>()
            .join(" · ")
    }

    /// The commands that were not carried out; `None` while any command is still under way.
    pub fn unfulfilled(&self) -> Option<Vec<&CommandView>> {
        let mut unfulfilled = Vec::new();
        for id in &self.follow {
            let command = self.known.get(id)?;
            if command.state == CommandState::UnderWay {
                return None;
            }
            if command.state != CommandState::Done {
                unfulfilled.push(command);
            }
        }
        Some(unfulfilled)
    }

    /// The followed commands, as the service last reported them.
    pub fn commands(&self) -> impl Iterator<Item = &CommandView> {
        self.known.values()
    }
}

/// Whether the entry names the command's host, and no other guest than the command's.
fn concerns(entry: &EntryView, command: &CommandView) -> bool {
    let guest_matches =
        command.guest.is_none() || entry.guest.is_none() || command.guest == entry.guest;
    let mut named_hosts = entry.host.iter().chain(entry.moved.iter().flatten());
    guest_matches && named_hosts.any(|host| *host == command.host)
}

/// The sentence of a command, with its remedy if it has one.
fn with_remedy(command: &CommandView) -> String {
    if command.remedy.is_empty() {
        command.sentence.clone()
    } else {
        format!("{} → {}", command.sentence, command.remedy)
    }
}

/// Marks a command that the service no longer lists as cancelled, unless it was seen to end.
fn as_ended(command: CommandView, at: Timestamp) -> CommandView {
    if command.has_ended() {
        return command;
    }
    let remedy = text!(COMMANDS, "ended/see", host = command.host);
    CommandView {
        remedy,
        ..command.with_state(at, CommandState::Cancelled, phrase!(COMMANDS, "ended"))
    }
}

#[cfg(test)]
mod tests {
    use spot_model::{HostName, Vmid};
    use spot_planner::status::CommandWant;

    use super::*;

    fn at(seconds: i64) -> Timestamp {
        Timestamp::from_second(1_800_000_000 + seconds).unwrap()
    }

    fn command(state: CommandState, sentence: &str) -> CommandView {
        CommandView {
            id: "up host3 anna".into(),
            want: CommandWant::Up,
            by: Some("anna".into()),
            host: "host3".into(),
            guest: None,
            since: at(0),
            state,
            at: at(0),
            sentence: sentence.into(),
            remedy: "".into(),
            until: None,
            hold: None,
            undoable: false,
        }
    }

    fn status(commands: Option<Vec<CommandView>>) -> Status {
        Status { commands, ..Status::blank(at(40)) }
    }

    #[test]
    fn each_sentence_of_the_service_is_told_once_across_a_restart() {
        let mut progress = CommandTracker::new(vec!["up host3 anna".into()]);
        let waking = || command(CommandState::UnderWay, "waking host3");
        let others = CommandView { id: "down host2".into(), ..waking() };
        assert_eq!(progress.update(&status(Some(vec![others, waking()]))), ["waking host3"]);

        assert_eq!(progress.status_line(at(40)), "waking host3 (40 s so far)");

        // The service has just started again, and then goes on.
        assert!(progress.update(&status(None)).is_empty());
        assert!(progress.update(&status(Some(vec![waking()]))).is_empty());
        assert!(progress.unfulfilled().is_none());

        let done = command(CommandState::Done, "host3 is on and ready");
        assert_eq!(progress.update(&status(Some(vec![done]))), ["host3 is on and ready"]);
        assert_eq!(progress.unfulfilled(), Some(vec![]));
    }

    #[test]
    fn a_command_that_the_service_no_longer_knows_is_over() {
        let mut progress = CommandTracker::new(vec!["up host3 anna".into()]);
        progress.update(&status(Some(vec![command(CommandState::UnderWay, "waking host3")])));

        progress.update(&status(Some(vec![])));

        let undone = progress.unfulfilled().expect("nothing is under way");
        assert_eq!(undone[0].state, CommandState::Cancelled);
    }

    #[test]
    fn only_entries_of_its_host_and_guest_are_told() {
        let mut progress = CommandTracker::new(vec!["up host3 anna".into()]);
        let guest = Some(Vmid(201));
        let desktop = CommandView { guest, ..command(CommandState::UnderWay, "waking host3") };
        progress.update(&status(Some(vec![desktop])));

        let moved = |from: &str, to: &str| Some([from.into(), to.into()]);
        for (kind, host, guest, moved, reported) in [
            ("host_ready", Some("host3"), None, None, true),
            ("host_ready", Some("host2"), None, None, false),
            ("guest_moved", None, Some(Vmid(201)), moved("host1", "host3"), true),
            ("guest_moved", None, Some(Vmid(201)), moved("host3", "host1"), true),
            ("guest_moved", None, Some(Vmid(202)), moved("host1", "host3"), false),
            ("progress", Some("host3"), None, None, false),
        ] {
            let entry = EntryView {
                seq: 1,
                at: at(1),
                who: "spot".into(),
                kind: kind.into(),
                sentence: "it may name host3 in passing".into(),
                host: host.map(HostName::from),
                guest,
                moved,
                operation: None,
                is_receipt: false,
                restates_purpose: false,
                source: None,
            };
            assert_eq!(progress.entry(&entry).is_some(), reported, "{entry:?}");
        }
    }
}
