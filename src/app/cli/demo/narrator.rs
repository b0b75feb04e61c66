//! The events of a day in the order of time: the journal of `spot`, and what happened in the
//! cluster. The full log has one line for each; by default only outcomes are printed.
//!
//! Wake-up packets are reported once for each wake, because repeated ones contain no news.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use jiff::civil::Date;
use serde::Serialize;
use spot_model::request::Move;
use spot_planner::status::{EntryKind, EntryView, Who, guest_names};
use spot_policy::Policy;
use spot_sim::{LoggedEvent, SharedWorld};
use tokio::sync::Notify;
use tokio::sync::broadcast::error::RecvError;
use tokio::sync::broadcast::{self};

use crate::cli::bundle::Bundle;
use crate::terminal::output::{self, Console, Style, plain};

/// After this time without news, by the clock of the person who watches, a line says how far it is;
/// the next one comes after twice that time.
const PROGRESS_LINE_DELAY: Duration = Duration::from_secs(5);
/// The user who acts in the simulated cluster.
const OWNER: &str = "owner";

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

pub struct Narrator {
    lines: EventPrinter,
    world: SharedWorld,
    /// The number of cluster events already printed.
    narrated: usize,
    refusals: u32,
    /// Notified when standard output is closed.
    broken: Arc<Notify>,
}

/// The output, line by line.
pub struct EventPrinter {
    pub console: Console,
    json: bool,
    whole: bool,
    date: Option<Date>,
    /// Hosts whose packets have been reported since the last reason to wake them.
    called: BTreeSet<(Who, String)>,
}

impl Narrator {
    pub fn new(lines: EventPrinter, world: SharedWorld, broken: Arc<Notify>) -> Narrator {
        Narrator { lines, world, narrated: 0, refusals: 0, broken }
    }

    pub fn begin(&self, days: u16, policy: &Policy, bundle: Option<&Bundle>) -> anyhow::Result<()> {
        if self.lines.json {
            return Ok(());
        }
        let (cluster, hosts, guests) = {
            let world = self.world.lock().expect("no code panics while it holds the world");
            (world.cluster().to_owned(), world.hosts().count(), world.guests().count())
        };
        let days = if days == 1 { "One day".to_owned() } else { format!("{days} days") };
        let rules: Vec<&str> = policy.rules().iter().map(|rule| rule.name.as_str()).collect();
        let policies = match rules.as_slice() {
            [] => "no policies".to_owned(),
            rules => format!("the policies {}", plain(&rules.join(", "))),
        };
        let text = format!(
            "{days} of the simulated cluster {}: {hosts} hosts and {guests} guests, with \
             {policies}. The service is the real one; only the cluster is simulated. Lines marked \
             · are events in the cluster, all others are from the journal of spot.",
            plain(&cluster),
        );
        let text = match bundle {
            Some(bundle) => format!("{text} {}", bundle.describe()),
            None => text,
        };
        Ok(output::line(&self.lines.console.wrapped("", "", &text))?)
    }

    /// Prints all events until the service has ended; returns the number of refusals.
    pub async fn tell(
        mut self,
        mut entries: broadcast::Receiver<EntryView>,
    ) -> anyhow::Result<u32> {
        let narrated = self.listen(&mut entries).await;
        if narrated.is_err() {
            self.broken.notify_one();
        }
        narrated?;
        Ok(self.refusals)
    }

    async fn listen(&mut self, entries: &mut broadcast::Receiver<EntryView>) -> anyhow::Result<()> {
        self.name_guests();
        let mut patience = PROGRESS_LINE_DELAY;
        loop {
            let Ok(news) = tokio::time::timeout(patience, entries.recv()).await else {
                self.still_runs();
                patience *= 2;
                continue;
            };
            patience = PROGRESS_LINE_DELAY;
            match news {
                Ok(entry) => {
                    self.world_until(Some(entry.at))?;
                    self.entry(&entry)?;
                }
                Err(RecvError::Lagged(missed)) => {
                    output::remark(&format!("({missed} lines were skipped)"));
                }
                Err(RecvError::Closed) => return self.world_until(None),
            }
        }
    }

    /// A quiet night has no lines, and takes a while on a slow machine.
    fn still_runs(&self) {
        let now = self.world.lock().expect("no code panics while it holds the world").now();
        let now = self.lines.console.local(now).strftime("%A, %H:%M").to_string();
        output::remark(&format!("(it is {now} in the simulated cluster)"));
    }

    fn name_guests(&mut self) {
        let names = {
            let world = self.world.lock().expect("no code panics while it holds the world");
            guest_names(world.guests().map(|guest| (guest.vmid, Some(guest.name.as_str()))))
        };
        self.lines.console = self.lines.console.clone().with_guest_names(names);
    }

    /// Prints the events in the cluster before `until`.
    fn world_until(&mut self, until: Option<Timestamp>) -> anyhow::Result<()> {
        let news: Vec<LoggedEvent> = {
            let world = self.world.lock().expect("no code panics while it holds the world");
            // At the same time, a command comes before its effects.
            let before = |one: &&LoggedEvent| until.is_none_or(|until| one.at < until);
            world.story()[self.narrated..].iter().take_while(before).cloned().collect()
        };
        // Only the simulated owner creates and removes guests, so their names are refreshed after
        // the owner's events. JSON output does not use the names.
        if !self.lines.json && news.iter().any(|one| one.who == OWNER) {
            self.name_guests();
        }
        for LoggedEvent { at, who, what } in &news {
            self.narrated += 1;
            self.lines.line(*at, who, what, None)?;
        }
        Ok(())
    }

    fn entry(&mut self, entry: &EntryView) -> anyhow::Result<()> {
        self.refusals += u32::from(entry.kind == EntryKind::Refused);
        self.lines.line(entry.at, entry.who.as_str(), &entry.sentence, Some(entry))
    }
}

impl EventPrinter {
    /// With `whole` every event gets a line, otherwise only outcomes do.
    pub fn new(console: Console, json: bool, whole: bool) -> EventPrinter {
        EventPrinter { console, json, whole, date: None, called: BTreeSet::new() }
    }

    fn matters(&self, who: &str, entry: Option<&EntryView>) -> bool {
        // The start of a wake or a drain is printed, because it says why. Of other operations
        // only the outcome is printed.
        let matters = |entry: &EntryView| {
            matches!(entry.begins, Some(Move::Wake(_) | Move::Drain(_)))
                || EntryKind::OUTCOMES.contains(&entry.kind)
        };
        self.whole || entry.map_or(who == OWNER, matters)
    }

    /// Whether these are further packets to a host that is already being woken.
    fn repeats(&mut self, entry: &EntryView) -> bool {
        if matches!(entry.kind, EntryKind::HostReady | EntryKind::WakeFailed | EntryKind::Begun) {
            self.called.retain(|(who, _)| *who != entry.who);
        }
        entry.packets && !self.called.insert((entry.who.clone(), entry.sentence.clone()))
    }

    pub fn line(
        &mut self,
        at: Timestamp,
        who: &str,
        what: &str,
        entry: Option<&EntryView>,
    ) -> anyhow::Result<()> {
        if self.json {
            return output::json_line(&DemoEvent::new(at, who, what, entry));
        }
        if !self.matters(who, entry) || entry.is_some_and(|entry| self.repeats(entry)) {
            return Ok(());
        }
        self.console.now = at;
        let local = self.console.local(at);
        if self.date != Some(local.date()) {
            self.date = Some(local.date());
            let date = local.strftime("%A, %-d %B %Y").to_string();
            output::line(&format!("\n{}", self.console.style(Style::Bold, &date)))?;
        }
        let time = self.console.style(Style::Dim, &local.strftime("%H:%M:%S").to_string());
        let mark = if entry.is_none() { "·" } else { " " };
        let start = format!("{time} {mark} ");
        let indent = " ".repeat(output::display_width(&start) + 2);
        let what = entry.map_or_else(|| format!("{who} {what}"), EntryView::describe);
        let what = &self.console.localised(&plain(&what));
        let text = match entry.map(|entry| &entry.kind) {
            None => self.console.style(Style::Dim, what),
            Some(EntryKind::Refused) => self.console.style(Style::Red, what),
            Some(EntryKind::LeaseGranted) => self.console.style(Style::Bold, what),
            Some(EntryKind::Held) => self.console.style(Style::Yellow, what),
            Some(EntryKind::HostReady) => self.console.style(Style::Green, what),
            Some(_) => what.clone(),
        };
        Ok(output::line(&self.console.wrapped(&start, &indent, &text))?)
    }
}
