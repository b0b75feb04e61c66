//! The web page of a demo: the real one, with the data of the demo's service, at a speed that can
//! be watched.
//!
//! Viewers may also send commands, because nothing real can break. So the password is printed, and
//! it is the token of the API too.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::net::SocketAddr;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use jiff::Zoned;
use spot_backend::Backend;
use spot_planner::status::{EntryView, Price, ServiceTrouble};
use spot_pve::Secret;
use spot_remote::control::ControlServer;
use spot_remote::web::{self, ProcessCounters, ServiceFeed, Web};
use spot_service::{Service, Submission};
use tokio::sync::broadcast::error::RecvError;
use tokio::sync::{broadcast, mpsc, watch};

use super::past_week::{self, PastWeek};
use crate::terminal::{hints, output, parse};

const PASSWORD: &str = "demo";
/// Turns are at most this far apart while something is in progress.
const BUSY_INTERVAL: Duration = Duration::from_secs(5);
/// How much faster than real time the clock runs then: a host boots in ten seconds.
const BUSY_SPEED: u32 = 10;
/// While nothing happens, time runs faster, but the times in a dialog must still hold when it has
/// been read.
const QUIET_SPEED: u32 = 30;

/// The beginning of the name of a [`JournalFolder`], and the name of the policy in it.
pub const FOLDER_PREFIX: &str = "spot-demo-";
pub const POLICIES: &str = "policies";
/// The number of folder names that are tried.
const FOLDER_ATTEMPTS: u32 = 100;

/// How long a jump of the clock takes in real time.
pub fn pause(leap: Duration) -> Duration {
    if leap <= BUSY_INTERVAL { leap / BUSY_SPEED } else { leap / QUIET_SPEED }
}

/// The price of a kilowatt-hour in the simulated home, in millionths of a euro.
pub const PRICE_MILLIONTHS: u32 = 320_000;

pub fn price() -> Price {
    Price { per_kwh_millionths: PRICE_MILLIONTHS.into(), currency: "EUR".into() }
}

/// A folder for the journal, which the page reads from disk, and for the policy. It is removed at
/// the end of the demo.
pub struct JournalFolder(PathBuf);

impl JournalFolder {
    pub fn new() -> anyhow::Result<JournalFolder> {
        let temp_dir = std::env::temp_dir();
        let name = format!("{FOLDER_PREFIX}{}", std::process::id());

        let mut folder = temp_dir.join(&name);
        for attempt in 1.. {
            match std::fs::DirBuilder::new().mode(0o700).create(&folder) {
                Ok(()) => break,
                // The folder belongs to another program, or to a killed demo with the same process
                // id.
                Err(error)
                    if error.kind() == ErrorKind::AlreadyExists && attempt < FOLDER_ATTEMPTS =>
                {
                    folder = temp_dir.join(format!("{name}-{attempt}"));
                }
                Err(error) => {
                    let place = folder.display();
                    anyhow::bail!("cannot make {place} for the journal: {error}");
                }
            }
        }
        Ok(JournalFolder(folder))
    }

    pub fn path(&self) -> &Path {
        &self.0
    }

    pub fn journal(&self) -> PathBuf {
        self.0.join("journal.db")
    }

    /// The policy directory, or with `--policies` a link to it.
    pub fn policies(&self) -> PathBuf {
        self.0.join(POLICIES)
    }
}

impl Drop for JournalFolder {
    fn drop(&mut self) {
        const ATTEMPTS: usize = 3;

        // A page that still reads the journal can create SQLite's side files during the removal. If
        // all attempts fail, a few hundred KiB remain in a directory that the system cleans up.
        for _ in 0..ATTEMPTS {
            if std::fs::remove_dir_all(&self.0).is_ok() {
                break;
            }
        }
    }
}

/// Opens the page and prints its address; the returned future serves it.
pub async fn open<S: Backend>(
    listen: SocketAddr,
    folder: &JournalFolder,
    policies: &Path,
    service: &Service<S>,
    mailbox: mpsc::Sender<Submission>,
    start: &Zoned,
    past_week: watch::Receiver<PastWeek>,
) -> anyhow::Result<impl Future<Output = ()> + use<S>> {
    let listener = web::bind(listen)
        .await
        .map_err(|trouble| anyhow::anyhow!("{}; give another --page", trouble.sentence))?;

    let journal_for_search = folder.journal();
    let journal_for_past = folder.journal();
    let published = past_week::added_to(service.published(), past_week.clone());
    let past = move |from| {
        past_week
            .borrow()
            .history(&journal_for_past, from)
            .map_err(|error| ServiceTrouble { sentence: error.sentence(), remedy: error.remedy() })
    };
    let feed = ServiceFeed {
        mailbox,
        published,
        search: Arc::new(move |wanted| spot_service::search(&journal_for_search, wanted)),
        past: Arc::new(past),
        process_counters: Arc::new(ProcessCounters::default),
    };

    let api = api(folder, service, &feed);
    let settings = web::WebSettings {
        password: Some(Secret::new(PASSWORD)),
        names: Vec::new(),
        private: false,
        proxies: Vec::new(),
        zone: start.time_zone().clone(),
    };

    let place = web::url_of(listener.local_addr()?);
    output::remark(&format!(
        "The page is at {place} (log in with the password `{PASSWORD}` to use its buttons). \
         Unlike a real installation, it can be read without a login. Its clock runs up to \
         {QUIET_SPEED} times as fast as yours. Ctrl-C ends the demo."
    ));
    let program = super::program();
    output::remark(&format!(
        "Most commands work too, in another terminal:\n    SPOT_URL={place} SPOT_API_TOKEN={PASSWORD} \
         {program} history --week"
    ));

    let command = edit_command(policies);
    output::remark(&format!(
        "To change the hours or the rules, run this. The demo follows within seconds:\n    {}",
        output::escaped(&command)
    ));

    let editing = web::PolicyEditing::Demo { command };
    let web = Web::new(feed, settings)
        .with_api(api)
        .with_policy_editing(editing)
        .with_demo_start(start.timestamp());
    Ok(web.serve(listener))
}

/// `spot edit DIR`. The path is absolute, because the command is typed in another terminal.
fn edit_command(policies: &Path) -> String {
    let policies = std::path::absolute(policies).unwrap_or_else(|_| policies.to_owned());
    format!("{} edit {}", super::program(), hints::quoted(&policies.to_string_lossy()))
}

/// The API, through which the command line reaches the demo's service.
fn api<S: Backend>(folder: &JournalFolder, service: &Service<S>, feed: &ServiceFeed) -> web::Api {
    let journal = folder.journal();
    let control = ControlServer {
        mailbox: feed.mailbox.clone(),
        published: feed.published.clone(),
        entries: relayed(service.entries().subscribe()),
        read_history: Arc::new(move |wanted| spot_service::history(&journal, wanted)),
        read_past: feed.past.clone(),
        backup_took: Arc::new(|_| None),
        // A demo has no spot.yaml that could change or be reloaded.
        restart_check: Arc::new(|| None),
        admin: mpsc::channel(1).0,
    };

    let token = web::ApiToken { secret: Secret::new(PASSWORD), read_only: false };
    let tokens = web::ApiTokens::default();
    tokens.replace(BTreeMap::from([("demo".to_owned(), token)]));

    let parsers = web::ValueParsers {
        time: parse::time,
        booking: parse::booking,
        duration: parse::duration,
        guest: parse::guest,
    };
    web::Api { control, tokens, parsers }
}

/// Copies the journal entries into a second channel for the API. The API outlives the service, so a
/// sender of the service's channel in its hands would keep that open, and the demo would never end.
fn relayed(mut incoming: broadcast::Receiver<EntryView>) -> broadcast::Sender<EntryView> {
    const ENTRIES_AT_MOST: usize = 1024;

    let relay = broadcast::Sender::new(ENTRIES_AT_MOST);
    let outgoing = relay.clone();
    tokio::task::spawn_local(async move {
        loop {
            match incoming.recv().await {
                // Sending fails while no command follows the entries.
                Ok(entry) => drop(outgoing.send(entry)),
                Err(RecvError::Lagged(_)) => {}
                Err(RecvError::Closed) => return,
            }
        }
    });
    relay
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_boot_can_be_watched_and_a_dialog_can_be_read() {
        let turns = |length: u64, every: u64| {
            pause(Duration::from_secs(every)) * u32::try_from(length / every).unwrap()
        };
        assert_eq!(turns(100, 2).as_secs(), 10);
        assert!(turns(10 * 60, 30) >= Duration::from_secs(20), "ten quiet minutes");
    }
}
