//! The events of a day in the order of time: the journal of `spot`, and what happened in the
//! cluster. The full log has one line for each; by default only outcomes are printed.
//!
//! Wake-up packets are reported once for each wake, because repeated ones contain no news.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use jiff::civil::Date;
use serde::Serialize;
use spot_messages::list;
use spot_model::operation::OperationEvent;
use spot_model::request::{Migration, Move, Request};
use spot_model::{HostName, Vmid};
use spot_planner::ledger::Entry;
use spot_planner::status::{EntryKind, EntryView, Who, guest_names};
use spot_policy::Policy;
use spot_sim::{LoggedEvent, SharedWorld};
use tokio::sync::broadcast::error::RecvError;
use tokio::sync::broadcast::{self};
use tokio::sync::{Notify, mpsc};

use super::home::Origin;
use super::wording::Wording;
use crate::terminal::output::{self, Console, Style, escaped};

/// After this much real time without a journal entry, a line shows the simulated time. The delay
/// doubles with each further such line.
const PROGRESS_LINE_DELAY: Duration = Duration::from_secs(5);
/// The user who acts in the simulated cluster.
const OWNER: &str = "owner";
/// In this time after its start, the service records which hosts it found on or off. The brief
/// output skips those entries, because the introduction has said the same.
const FIRST_OBSERVATION: Duration = Duration::from_secs(20);

const README_HOME: &str =
    "the README's policy. host1 is always on, and has three of the five votes";

/// One event in the output of `--json`.
#[derive(Serialize)]
pub struct DemoEvent<'a> {
    at: Timestamp,
    /// `spot` for journal entries, `world` for events in the cluster.
    from: &'static str,
    who: &'a str,
    what: &'a str,
    /// The name of the journal entry; null for events in the cluster.
    kind: Option<&'a EntryKind>,
}

impl<'a> DemoEvent<'a> {
    /// Events without a journal `entry` happened in the cluster.
    pub fn new(
        at: Timestamp,
        who: &'a str,
        what: &'a str,
        entry: Option<&'a EntryView>,
    ) -> DemoEvent<'a> {
        let from = if entry.is_some() { "spot" } else { "world" };
        DemoEvent { at, from, who, what, kind: entry.map(|entry| &entry.kind) }
    }
}

/// An event that is printed between the journal's entries, except with `--json`.
pub enum Annotation {
    /// A command line of the simulated user.
    Typed(String),
    /// Why a command is not carried out.
    Refused(String),
    /// Something else that the user does.
    Activity(String),
}

pub struct Narrator {
    printer: EventPrinter,
    wording: Wording,
    world: SharedWorld,
    /// The number of cluster events already printed.
    narrated: usize,
    annotations: mpsc::UnboundedReceiver<(Timestamp, Annotation)>,
    /// Annotations that have arrived, but are printed only after the journal entries before them.
    waiting: VecDeque<(Timestamp, Annotation)>,
    /// A command was just printed, so the entry of its lease or pause would only repeat it.
    has_typed: bool,
    first_observation_ends: Timestamp,
    refusals: u32,
    /// Notified when standard output is closed.
    output_closed: Arc<Notify>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Format {
    /// A line of JSON for every event.
    Json,
    /// A line of text for every event.
    FullLog,
    /// A line of text for outcomes only.
    Outcomes,
}

/// The output, line by line.
pub struct EventPrinter {
    pub console: Console,
    format: Format,
    date: Option<Date>,
    /// Hosts whose packets have been reported since the last reason to wake them.
    reported_packets: BTreeSet<(Who, String)>,
    /// The kind of each migration that has been requested and is not reported yet.
    migrations: BTreeMap<Vmid, Migration>,
    moves: Option<Moves>,
}

/// Guests that went the same way one after the other. They share a line, which is not printed yet.
struct Moves {
    last_at: Timestamp,
    /// The source and the target.
    route: [HostName; 2],
    /// `None` if `spot` did not request the migration.
    how: Option<Migration>,
    guests: Vec<Vmid>,
}

impl Narrator {
    pub fn new(
        printer: EventPrinter,
        world: SharedWorld,
        annotations: mpsc::UnboundedReceiver<(Timestamp, Annotation)>,
        output_closed: Arc<Notify>,
    ) -> Narrator {
        let first_observation_ends = printer.console.now + FIRST_OBSERVATION;
        Narrator {
            printer,
            wording: Wording::default(),
            world,
            narrated: 0,
            annotations,
            waiting: VecDeque::new(),
            has_typed: false,
            first_observation_ends,
            refusals: 0,
            output_closed,
        }
    }

    pub fn print_introduction(
        &self,
        days: u16,
        policy: &Policy,
        origin: &Origin,
    ) -> anyhow::Result<()> {
        if self.printer.format == Format::Json {
            return Ok(());
        }

        let days = if days == 1 { "One day".to_owned() } else { format!("{days} days") };
        let rules: Vec<_> = policy.rules().iter().map(|rule| escaped(&rule.name)).collect();
        let policies = match rules.as_slice() {
            _ if matches!(origin, Origin::Readme) => README_HOME.to_owned(),
            [] => "no policies".to_owned(),
            [rule] => format!("the policy {rule}"),
            rules => format!("the policies {}", list(rules)),
        };

        let text = format!(
            "{days} of the real service on a simulated cluster, with {policies}. {}",
            self.first_state()
        );
        let text = match origin.bundle() {
            Some(bundle) => format!("{text} {}", bundle.describe()),
            None => text,
        };
        Ok(output::line(&self.printer.console.wrapped("", "", &text))?)
    }

    fn first_state(&self) -> String {
        let world = self.world.lock().expect("no code panics while it holds the world");
        let off: Vec<_> = world
            .hosts()
            .filter(|host| !host.phase.in_cluster())
            .map(|host| escaped(host.name.as_str()))
            .collect();

        let off = match off.as_slice() {
            [] => "all hosts are on".to_owned(),
            [host] => format!("{host} is off"),
            hosts => format!("{} are off", list(hosts)),
        };
        format!("At first, {off}.")
    }

    /// Prints all events until the service has ended; returns the number of refusals.
    pub async fn narrate(
        mut self,
        mut entries: broadcast::Receiver<EntryView>,
    ) -> anyhow::Result<u32> {
        let narrated = self.listen(&mut entries).await;
        if narrated.is_err() {
            self.output_closed.notify_one();
        }
        narrated?;
        Ok(self.refusals)
    }

    async fn listen(&mut self, entries: &mut broadcast::Receiver<EntryView>) -> anyhow::Result<()> {
        self.refresh_guest_names();

        let mut delay = PROGRESS_LINE_DELAY;
        loop {
            let Ok(received) = tokio::time::timeout(delay, entries.recv()).await else {
                self.printer.print_moves()?;
                self.print_simulated_time();
                delay *= 2;
                continue;
            };

            delay = PROGRESS_LINE_DELAY;
            match received {
                Ok(entry) => {
                    self.print_cluster_events_until(Some(entry.at))?;
                    self.print_entry(&entry)?;
                }
                Err(RecvError::Lagged(missed)) => {
                    output::remark(&format!("({missed} lines were skipped)"));
                }
                Err(RecvError::Closed) => {
                    self.print_annotations_until(self.now())?;
                    self.print_cluster_events_until(None)?;
                    return self.printer.print_moves();
                }
            }
        }
    }

    fn now(&self) -> Timestamp {
        self.world.lock().expect("no code panics while it holds the world").now()
    }

    /// Shows that the demo still runs: a quiet night has no lines, and takes a while on a slow
    /// machine.
    fn print_simulated_time(&self) {
        let now = self.printer.console.local(self.now()).strftime("%A, %H:%M").to_string();
        output::remark(&format!("(it is {now} in the simulated cluster)"));
    }

    fn refresh_guest_names(&mut self) {
        let names = {
            let world = self.world.lock().expect("no code panics while it holds the world");
            guest_names(world.guests().map(|guest| (guest.vmid, Some(guest.name.as_str()))))
        };
        self.printer.console = self.printer.console.clone().with_guest_names(names);
    }

    /// Prints the events in the cluster before `until`.
    fn print_cluster_events_until(&mut self, until: Option<Timestamp>) -> anyhow::Result<()> {
        let events: Vec<LoggedEvent> = {
            let world = self.world.lock().expect("no code panics while it holds the world");
            // At the same time, a command comes before its effects.
            let is_due = |event: &&LoggedEvent| until.is_none_or(|until| event.at < until);
            world.log()[self.narrated..].iter().take_while(is_due).cloned().collect()
        };

        // Only the simulated owner creates and removes guests, so their names are refreshed after
        // the owner's events. JSON output does not use the names.
        if self.printer.format != Format::Json && events.iter().any(|event| event.who == OWNER) {
            self.refresh_guest_names();
        }

        for LoggedEvent { at, who, what } in &events {
            self.narrated += 1;
            self.printer.event(*at, who, what, None)?;
        }
        Ok(())
    }

    fn print_annotations_until(&mut self, until: Timestamp) -> anyhow::Result<()> {
        while let Ok(event) = self.annotations.try_recv() {
            let place = self.waiting.partition_point(|(at, _)| *at <= event.0);
            self.waiting.insert(place, event);
        }

        while let Some((at, event)) = self.waiting.pop_front_if(|(at, _)| *at <= until) {
            match event {
                Annotation::Typed(_) => self.has_typed = true,
                Annotation::Refused(_) => {
                    self.has_typed = false;
                    self.refusals += 1;
                }
                Annotation::Activity(_) => {}
            }
            self.printer.annotation(at, &event)?;
        }
        Ok(())
    }

    fn print_entry(&mut self, entry: &EntryView) -> anyhow::Result<()> {
        if entry.kind == EntryKind::Refused {
            self.refusals += 1;
        }
        self.print_annotations_until(entry.at)?;

        let repeats_command =
            entry.kind == EntryKind::LeaseGranted && std::mem::take(&mut self.has_typed);
        let is_first_observation = entry.at < self.first_observation_ends
            && matches!(entry.kind, EntryKind::HostReady | EntryKind::HostLeft);
        if (is_first_observation || repeats_command) && self.printer.is_brief() {
            return Ok(());
        }

        let mut shown = entry.clone();
        if let Some(source) = &entry.source
            && self.printer.is_brief()
        {
            let Some(sentence) = self.wording.sentence(source) else { return Ok(()) };
            shown.sentence = sentence;
        }
        self.printer.event(shown.at, shown.who.as_str(), &shown.sentence, Some(&shown))
    }
}

/// Whether `entry` is about a policy after the first one, which has no changes.
fn is_policy_edit(entry: &EntryView) -> bool {
    match entry.source.as_deref() {
        Some(Entry::PolicyApplied { changes, .. }) => !changes.is_empty(),
        Some(Entry::PolicyRefused { .. }) => true,
        _ => false,
    }
}

impl EventPrinter {
    pub fn new(console: Console, format: Format) -> EventPrinter {
        EventPrinter {
            console,
            format,
            date: None,
            reported_packets: BTreeSet::new(),
            migrations: BTreeMap::new(),
            moves: None,
        }
    }

    /// A printer that prints no heading for the day of `at`.
    pub fn within_day(self, at: Timestamp) -> EventPrinter {
        EventPrinter { date: Some(self.console.local(at).date()), ..self }
    }

    fn is_brief(&self) -> bool {
        self.format == Format::Outcomes
    }

    fn is_shown(&self, who: &str, entry: Option<&EntryView>) -> bool {
        if self.format == Format::FullLog {
            return true;
        }
        let Some(entry) = entry else { return who == OWNER };

        // The start of a wake or a drain is printed, because it says why. Of other operations
        // only the outcome is printed.
        if matches!(entry.begun_move(), Some(Move::Wake(_) | Move::Drain(_))) {
            return true;
        }
        is_policy_edit(entry) || (EntryKind::OUTCOMES.contains(&entry.kind) && !entry.is_limit())
    }

    /// Whether `entry` reports packets that were reported before in the same wake. It also notes
    /// what was reported, and forgets that when an operation begins or a wake ends.
    fn repeats_packets(&mut self, entry: &EntryView) -> bool {
        if matches!(entry.kind, EntryKind::HostReady | EntryKind::WakeFailed | EntryKind::Begun) {
            self.reported_packets.retain(|(who, _)| *who != entry.who);
        }
        entry.is_about_packets()
            && !self.reported_packets.insert((entry.who.clone(), entry.sentence.clone()))
    }

    pub fn event(
        &mut self,
        at: Timestamp,
        who: &str,
        what: &str,
        entry: Option<&EntryView>,
    ) -> anyhow::Result<()> {
        if self.format == Format::Json {
            return output::json_line(&DemoEvent::new(at, who, what, entry));
        }

        if let Some(Entry::Progress { event: OperationEvent::Intended { request, .. }, .. }) =
            entry.and_then(|entry| entry.source.as_deref())
            && let Request::Migrate { guest, how, .. } = request
        {
            self.migrations.insert(*guest, *how);
        }

        if !self.is_shown(who, entry) || entry.is_some_and(|entry| self.repeats_packets(entry)) {
            return Ok(());
        }
        if let Some(EntryView { kind: EntryKind::GuestMoved, guest, moved, .. }) = entry
            && let Some((guest, route)) = guest.zip(moved.as_ref())
            && self.is_brief()
        {
            return self.note_move(at, guest, route);
        }

        self.print_moves()?;
        let style = match entry.map(|entry| &entry.kind) {
            None => Some(Style::Dim),
            Some(EntryKind::Refused) => Some(Style::Red),
            Some(EntryKind::Held) => Some(Style::Yellow),
            Some(EntryKind::HostReady) => Some(Style::Green),
            Some(_) => None,
        };
        let mark = if entry.is_none() { '·' } else { ' ' };
        let what = entry.map_or_else(|| format!("{who} {what}"), EntryView::describe);
        self.print(at, mark, &what, style)
    }

    pub fn annotation(&mut self, at: Timestamp, event: &Annotation) -> anyhow::Result<()> {
        if self.format == Format::Json {
            return Ok(());
        }
        self.print_moves()?;
        match event {
            Annotation::Typed(line) => self.print(at, '·', line, Some(Style::Bold)),
            Annotation::Refused(why) => {
                self.print(at, ' ', &format!("refused: {why}"), Some(Style::Red))
            }
            Annotation::Activity(line) => self.print(at, '·', line, Some(Style::Dim)),
        }
    }

    fn note_move(
        &mut self,
        at: Timestamp,
        guest: Vmid,
        route: &[HostName; 2],
    ) -> anyhow::Result<()> {
        let how = self.migrations.remove(&guest);
        if let Some(moves) = &mut self.moves
            && moves.route == *route
            && moves.how == how
        {
            moves.last_at = at;
            moves.guests.push(guest);
            return Ok(());
        }

        self.print_moves()?;
        self.moves = Some(Moves { last_at: at, route: route.clone(), how, guests: vec![guest] });
        Ok(())
    }

    fn print_moves(&mut self) -> anyhow::Result<()> {
        let Some(Moves { last_at, route: [from, to], how, guests }) = self.moves.take() else {
            return Ok(());
        };

        let noun = if guests.len() == 1 { "guest" } else { "guests" };
        let names = list(guests.into_iter().map(|guest| self.console.guest(guest)));
        let how = match how {
            Some(Migration::Live) => " by live migration",
            Some(Migration::Restart) => " with a restart",
            Some(Migration::Offline) => " while stopped",
            None => "",
        };
        self.print(last_at, ' ', &format!("{noun} {names} moved {from} → {to}{how}"), None)
    }

    fn print(
        &mut self,
        at: Timestamp,
        mark: char,
        what: &str,
        style: Option<Style>,
    ) -> anyhow::Result<()> {
        self.console.now = at;
        let local = self.console.local(at);
        if self.date != Some(local.date()) {
            self.date = Some(local.date());
            let date = local.strftime("%A, %-d %B %Y").to_string();
            output::line(&format!("\n{}", self.console.style(Style::Bold, &date)))?;
        }

        let time = local
            .strftime(if self.format == Format::FullLog { "%H:%M:%S" } else { "%H:%M" })
            .to_string();
        let start = format!("{} {mark} ", self.console.style(Style::Dim, &time));
        let indent = " ".repeat(output::display_width(&start) + 2);
        let what = self.console.localised(&escaped(what));
        let text = style.map_or_else(|| what.clone(), |style| self.console.style(style, &what));
        Ok(output::line(&self.console.wrapped(&start, &indent, &text))?)
    }
}
