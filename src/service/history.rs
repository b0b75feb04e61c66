//! Past entries: the history, the search in it, and the timeline, read from the journal on disk
//! without the service and without its lock.

mod action;
mod folding;
mod steps;

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use spot_model::HostName;
use spot_model::operation::OperationId;
use spot_model::request::Move;
use spot_planner::ledger::{BootCause, Entry, LeaveCause};
use spot_planner::status::{ClusterHistory, EntryKind, EntryView, GuestNames, ServiceTrouble, Who};

pub use self::action::action_rows;
pub use self::folding::events;
pub use self::steps::is_failure;
use crate::journal::{ENTRIES_AT_MOST, HistoryFilter, Journal, JournalError, StoredEntry};

/// An entry as shown in the history, to subscribers and in the log.
pub fn entry_view(stored: &StoredEntry) -> EntryView {
    let named_by_entry = Who::from(stored.entry.who());
    let who = match (&named_by_entry, &stored.entry, &stored.guest, &stored.host) {
        // The answer to a request names no host itself; the journal knows which one it concerns.
        (Who::Spot, Entry::Progress { .. }, Some(guest), _) => format!("guest {guest}").into(),
        (Who::Spot, Entry::Progress { .. }, None, Some(host)) => host.as_str().into(),
        _ => named_by_entry,
    };
    EntryView {
        seq: stored.seq,
        at: stored.at,
        who,
        kind: stored.kind.as_str().into(),
        sentence: stored.entry.to_string(),
        host: stored.host.clone(),
        guest: stored.guest,
        moved: match &stored.entry {
            Entry::GuestMoved { from, to, .. } | Entry::GuestMovedAway { from, to, .. } => {
                Some([from.clone(), to.clone()])
            }
            _ => None,
        },
        operation: match stored.entry {
            Entry::Begun { id, .. }
            | Entry::Progress { id, .. }
            | Entry::QuorumChecked { id, .. } => Some(id),
            _ => None,
        },
        source: Some(Box::new(stored.entry.clone())),
    }
}

/// Which part of the history is wanted.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HistoryRequest {
    pub host: Option<HostName>,
    pub since: Option<Timestamp>,
    /// The maximum number, counted from the newest.
    pub limit: Option<u32>,
    /// Whether the entries are folded into [`events`].
    pub only_events: bool,
}

impl HistoryRequest {
    /// The wanted entries, the oldest first.
    pub fn read(&self, journal: &Journal) -> Result<Vec<EntryView>, JournalError> {
        let HistoryRequest { host, since, limit, only_events } = self.clone();
        let filter = HistoryFilter { host, since, limit, ..HistoryFilter::default() };
        if only_events {
            newest_events(journal, filter)
        } else {
            Ok(journal.history(&filter)?.iter().map(entry_view).collect())
        }
    }
}

pub fn history(journal: &Path, wanted: &HistoryRequest) -> Result<Vec<EntryView>, ServiceTrouble> {
    wanted.read(&open(journal)?).map_err(|fault| as_trouble(&fault))
}

/// Reads the journal backwards until it has as many events as the limit of `filter`.
fn newest_events(journal: &Journal, filter: HistoryFilter) -> Result<Vec<EntryView>, JournalError> {
    let limit = filter.limit.unwrap_or(ENTRIES_AT_MOST).min(ENTRIES_AT_MOST) as usize;
    let mut filter =
        HistoryFilter { limit: Some(ENTRIES_PER_PAGE), with_departures: true, ..filter };

    let mut rows = Vec::new();
    while rows.len() < limit {
        let page = journal.history(&filter)?;
        let is_last = page.len() < ENTRIES_PER_PAGE as usize;
        let page = if is_last { &page[..] } else { from_longest_pause(&page) };

        let entries: Vec<_> = page.iter().map(entry_view).collect();
        rows.extend(events(&entries).into_iter().rev());
        if is_last {
            break;
        }
        filter.before = page.first().map(|oldest| oldest.seq);
    }

    rows.truncate(limit);
    rows.reverse();
    Ok(rows)
}

/// The entries after the longest pause in the older half of `page`. A page that is cut there keeps
/// the entries of each event together.
fn from_longest_pause(page: &[StoredEntry]) -> &[StoredEntry] {
    let pause_before = |index: &usize| page[*index].at.duration_since(page[index - 1].at);
    &page[(1..page.len() / 2).rev().max_by_key(pause_before).unwrap_or(0)..]
}

fn open(journal: &Path) -> Result<Journal, ServiceTrouble> {
    Journal::read_only(journal).map_err(|fault| as_trouble(&fault))
}

fn read(journal: &Journal, filter: &HistoryFilter) -> Result<Vec<StoredEntry>, ServiceTrouble> {
    journal.history(filter).map_err(|fault| as_trouble(&fault))
}

fn as_trouble(fault: &JournalError) -> ServiceTrouble {
    ServiceTrouble { sentence: fault.sentence(), remedy: fault.remedy() }
}

/// The criteria of a search in past entries.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HistorySearch {
    pub host: Option<HostName>,
    pub operation: Option<OperationId>,
    /// All must occur in a row as it is shown, or in its subject, regardless of case.
    pub words: Vec<String>,
    /// The names by which the rows show guests. Their numbers are found too.
    pub guest_names: GuestNames,
    /// The zone in which the rows show times; UTC by default.
    pub zone: Option<TimeZone>,
    /// Only entries older than this one.
    pub before: Option<u64>,
    /// The maximum number of results.
    pub limit: usize,
}

impl HistorySearch {
    fn matches(&self, row: &EntryView) -> bool {
        if self.words.is_empty() {
            return true;
        }

        let zone = self.zone.clone().unwrap_or(TimeZone::UTC);
        let with_names = row.shown(&zone, &self.guest_names);
        let with_numbers = row.shown(&zone, &GuestNames::new());
        let switch = row.source.as_deref().and_then(words_of_buttons).unwrap_or_default();
        let text = format!("{} {with_names} {with_numbers} {switch}", row.who).to_lowercase();

        // By itself, the `on` of `turned on` would be found in many other words.
        self.words
            .chunk_by(|word, _| word.eq_ignore_ascii_case("turned"))
            .all(|term| text.contains(&term.join(" ").to_lowercase()))
    }
}

/// What the buttons of the web UI call the switch that an entry is about.
fn words_of_buttons(entry: &Entry) -> Option<&'static str> {
    match entry {
        Entry::Begun { purpose: Move::Wake(_), .. }
        | Entry::HostUp { how: BootCause::ByHand, .. } => Some("turned on"),
        Entry::Begun { purpose: Move::PowerOff(_), .. }
        | Entry::HostLeft { leaving: LeaveCause::ByOthers, .. } => Some("turned off"),
        _ => None,
    }
}

/// The results of a search, the newest first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SearchResults {
    pub entries: Vec<EntryView>,
    /// Where to continue, if there may be more.
    pub before: Option<u64>,
    /// How far back the search looked, if not through the whole journal.
    pub looked_to: Option<Timestamp>,
}

/// The journal is read in pages of this many entries.
const ENTRIES_PER_PAGE: u32 = 1_000;
/// One search stops after this many entries. The caller can go on from [`SearchResults::before`].
const ENTRIES_PER_SEARCH: usize = 10_000;

/// Searches past entries, the newest first. An event has other words in the history than the entry
/// with which it begins, so words are looked for in both.
pub fn search(journal: &Path, criteria: &HistorySearch) -> Result<SearchResults, ServiceTrouble> {
    let journal = open(journal)?;

    let mut found = SearchResults { before: criteria.before, ..SearchResults::default() };
    let mut searched = 0;
    while searched < ENTRIES_PER_SEARCH {
        let filter = HistoryFilter {
            host: criteria.host.clone(),
            with_departures: true,
            operation: criteria.operation,
            before: found.before,
            limit: Some(ENTRIES_PER_PAGE),
            ..HistoryFilter::default()
        };
        let page = read(&journal, &filter)?;
        let is_last = page.len() < ENTRIES_PER_PAGE as usize;
        let page = if is_last { &page[..] } else { from_longest_pause(&page) };
        searched += page.len();

        let entries: Vec<_> = page.iter().map(entry_view).collect();
        let rows = if criteria.words.is_empty() { Vec::new() } else { events(&entries) };
        let mut rows: BTreeMap<_, _> = rows.into_iter().map(|row| (row.seq, row)).collect();

        for entry in entries.into_iter().rev() {
            if found.entries.len() == criteria.limit {
                return Ok(found);
            }
            found.before = Some(entry.seq);
            found.looked_to = Some(entry.at);
            let mut wordings = rows.remove(&entry.seq).into_iter().chain([entry]);
            found.entries.extend(wordings.find(|row| criteria.matches(row)));
        }

        if is_last {
            found.before = None;
            found.looked_to = None;
            return Ok(found);
        }
    }
    Ok(found)
}

/// What happened to every host since `from`, for the timeline.
pub fn timeline(journal: &Path, from: Timestamp) -> Result<ClusterHistory, ServiceTrouble> {
    cluster_history(EntryKind::OF_TIMELINE, journal, from)
}

/// How long the longest backup since `from` took, if there was one.
pub fn backup_took(journal: &Path, from: Timestamp) -> Option<Duration> {
    cluster_history(EntryKind::OF_BACKUPS, journal, from).ok()?.backup
}

fn cluster_history(
    kinds: &'static [EntryKind],
    journal: &Path,
    from: Timestamp,
) -> Result<ClusterHistory, ServiceTrouble> {
    let filter = HistoryFilter { since: Some(from), kinds, ..HistoryFilter::default() };
    let entries = read(&open(journal)?, &filter)?;
    Ok(ClusterHistory::of(from, entries.iter().map(|stored| (stored.at, &stored.entry))))
}
