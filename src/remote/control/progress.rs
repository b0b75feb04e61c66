//! The progress of commands, in lines: what the service says of them, and the entries of its
//! journal that belong to them.
//!
//! **Does not know:** sockets, terminals, when a command is done. The service judges that.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{EntryKind, about, phrase, text};
use spot_model::HostName;
use spot_planner::status::{CommandState, CommandView, CommandWant, EntryView, Status};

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
    /// For each host, the steps and other sentences that have had their line.
    told: BTreeMap<HostName, BTreeSet<String>>,
    /// Whether steps that go as usual are left to [`CommandTracker::status_lines`].
    hides_steps: bool,
}

impl CommandTracker {
    /// `follow` has the IDs of the commands, from the reply of the service.
    pub fn new(follow: Vec<String>) -> CommandTracker {
        CommandTracker {
            follow,
            known: BTreeMap::new(),
            last_entry: None,
            told: BTreeMap::new(),
            hides_steps: false,
        }
    }

    /// A tracker whose lines have only results, waits and failures, for a terminal that shows the
    /// status lines below them.
    pub fn without_steps(follow: Vec<String>) -> CommandTracker {
        CommandTracker { hides_steps: true, ..CommandTracker::new(follow) }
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

            let has_changed = before.is_none_or(|before| subject(before) != subject(&command));
            let is_hidden = command.step.is_some() && self.hides_steps_of(&command);
            let repeats_entry =
                self.last_entry.as_ref().is_some_and(|line| line.starts_with(&command.sentence));
            let goes_well = matches!(command.state, CommandState::UnderWay | CommandState::Done);
            let is_new = goes_well && has_changed && self.note_as_told(&command);
            if is_new && !is_hidden && !repeats_entry {
                lines.push(with_remedy(&command));
            }

            self.known.insert(id.clone(), command);
            self.follow.push(id);
        }

        lines
    }

    /// Notes what a command says, and returns whether that is new for its host. A test wake may go
    /// through its steps several times, once for each wake method.
    fn note_as_told(&mut self, command: &CommandView) -> bool {
        let told = self.told.entry(command.host.clone()).or_default();
        told.insert(subject(command).to_owned()) || command.want == CommandWant::TestWake
    }

    /// The steps of a test wake stay, because they show how far the host has come.
    fn hides_steps_of(&self, command: &CommandView) -> bool {
        self.hides_steps && command.want != CommandWant::TestWake
    }

    /// The line for a journal entry, if the entry concerns one of the followed commands.
    pub fn entry(&mut self, entry: &EntryView) -> Option<String> {
        // The result of the command says again that its host is ready.
        let is_step = entry.kind == EntryKind::HostReady;
        let is_shown_for = |command: &CommandView| {
            concerns(entry, command) && !(is_step && self.hides_steps_of(command))
        };
        if !EntryKind::OF_COMMANDS.contains(&entry.kind) || !self.known.values().any(is_shown_for) {
            return None;
        }

        let line = entry.describe();
        self.last_entry = Some(line.clone());
        Some(line)
    }

    /// What is going on, in one line for each host, which a terminal overwrites.
    pub fn status_lines(&self, now: Timestamp) -> Vec<String> {
        let by_host: BTreeMap<_, _> = self
            .known
            .values()
            .filter(|command| command.state == CommandState::UnderWay)
            .map(|command| (&command.host, command))
            .collect();
        by_host.into_values().map(|command| status_line(command, now)).collect()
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

/// What a command says, apart from the times of a step, which keep changing.
fn subject(command: &CommandView) -> &str {
    command.step.as_ref().unwrap_or(&command.sentence)
}

/// The time comes first, because a narrow terminal cuts off the end.
fn status_line(command: &CommandView, now: Timestamp) -> String {
    let elapsed = about(Duration::try_from(now.duration_since(command.since)).unwrap_or_default());
    match command.step {
        Some(_) => format!("[{elapsed}] {}", command.sentence),
        // The cause has a line of its own, which stays.
        None => format!("[{elapsed}] waiting for {}", command.host),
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
    use spot_model::Vmid;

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
            step: None,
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

        // The service has just started again, and then goes on.
        assert!(progress.update(&status(None)).is_empty());
        assert!(progress.update(&status(Some(vec![waking()]))).is_empty());
        assert!(progress.unfulfilled().is_none());

        let done = command(CommandState::Done, "host3 is on and ready");
        assert_eq!(progress.update(&status(Some(vec![done]))), ["host3 is on and ready"]);
        assert_eq!(progress.unfulfilled(), Some(vec![]));
    }

    fn down(host: &str) -> CommandView {
        CommandView {
            id: format!("down {host}"),
            want: CommandWant::Down,
            host: host.into(),
            ..command(CommandState::UnderWay, "")
        }
    }

    /// The lines for a power-off whose drain changes its expected end, and has to wait in between.
    fn lines_of_a_slow_drain(mut progress: CommandTracker) -> Vec<String> {
        let drains = |times| down("host2").at_step(at(0), "draining".into(), times);
        let says = |state, sentence: &str| down("host2").with_state(at(0), state, sentence.into());
        [
            drains(""),
            drains(", until about 19:01"),
            says(CommandState::UnderWay, "a backup runs"),
            drains(", until about 19:05"),
            says(CommandState::UnderWay, "a backup runs"),
            says(CommandState::Done, "host2 is off"),
        ]
        .into_iter()
        .flat_map(|command| progress.update(&status(Some(vec![command]))))
        .collect()
    }

    #[test]
    fn a_step_gets_one_line_however_its_times_change() {
        let lines = lines_of_a_slow_drain(CommandTracker::new(vec!["down host2".into()]));
        assert_eq!(lines, ["draining", "a backup runs", "host2 is off"]);
    }

    #[test]
    fn waits_and_results_stay_when_steps_are_hidden() {
        let lines = lines_of_a_slow_drain(CommandTracker::without_steps(vec!["down host2".into()]));
        assert_eq!(lines, ["a backup runs", "host2 is off"]);
    }

    #[test]
    fn a_test_wake_shows_its_steps_for_each_wake_method() {
        let test = CommandView { want: CommandWant::TestWake, ..down("host2") };
        let mut progress = CommandTracker::without_steps(vec![test.id.clone()]);
        for step in ["shutting down", "waking", "shutting down", "waking"] {
            let now = status(Some(vec![test.clone().at_step(at(0), step.into(), "")]));
            assert_eq!(progress.update(&now), [step]);
        }
    }

    #[test]
    fn each_host_has_one_status_line() {
        let draining = down("host2").at_step(at(0), "draining host2".into(), "");
        let second = CommandView { id: "second".into(), ..draining.clone() };
        let commands = vec![draining, second, down("host3")];
        let mut progress = CommandTracker::new(commands.iter().map(|one| one.id.clone()).collect());

        progress.update(&status(Some(commands)));

        let lines = progress.status_lines(at(40));
        assert_eq!(lines, ["[40 s] draining host2", "[40 s] waiting for host3"]);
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
                source: None,
            };
            assert_eq!(progress.entry(&entry).is_some(), reported, "{entry:?}");
        }
    }
}
