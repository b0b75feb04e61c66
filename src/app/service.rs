//! The service runs one turn after another. Each turn takes the inbox, observes the cluster,
//! detects changes, plans, runs the safety check, sends requests and publishes the status.
//!
//! A turn does not depend on *what changed*. It looks at everything and plans afresh, so a restart
//! or a missed message needs no code of its own. Commands enter only here, and each becomes a
//! journal entry before it has any effect.
//!
//! While the journal cannot be written, nothing is requested: `spot` reports that, keeps observing
//! and tries again.
//!
//! The service must not use PVE, sockets or the system clock directly. It is generic over [`Site`],
//! which also provides the time, so that it runs unchanged against a simulated cluster.

mod block_log;
mod bounds;
mod commands;
mod doors;
mod energy;
mod execute;
mod history;
mod inbox;
mod intake;
mod pace;
mod policies;
mod running;
mod signals;
mod sleeps;
mod timekeeping;
mod turn;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use jiff::Timestamp;
use tokio::sync::{broadcast, oneshot, watch};

use spot_model::{Door, Mac, Moment, Observation, Question};
use spot_model::{Here, Mode};
use crate::journal::{JournalStore, Kept};
use spot_planner::plan::PreviousTurn;
use spot_policy::Policy;
use spot_policy::votes::Votes;

pub use spot_planner::reasons::knock::Called;
use spot_backend::Site;
use crate::io::policy_source::Reach;
use spot_planner::status::{EntryShown, Picture, PlanShown, PolicyShown, Price, ServiceState, Status, Tally, Trouble, plain};
use spot_messages::cause;

pub use bounds::bounds;
pub use doors::Visits;
pub use history::{Found, Search, backup_took, history, past, search, shown_entry};
pub use inbox::{Ask, Asked, Asking, GuestRef, Inbox, PolicyNews};
pub use running::{Channels, hangups, terminated};
pub use signals::Signals;

/// Subscribers that fall this far behind miss entries (the history has them).
const FOLLOWERS_KEEP: usize = 1_024;

/// Settings from `spot.yaml`.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The cluster's name, part of every entry and document.
    pub cluster: String,
    pub mode: Mode,
    pub here: Here,
    /// The price of a kilowatt-hour.
    pub price: Option<Price>,
}

/// What a turn journaled, published and requested.
#[derive(Clone, Debug)]
pub struct TurnReport {
    /// The entries journaled in this turn, in order.
    pub entries: Vec<Kept>,
    pub picture: Arc<Picture>,
    /// The number of requests sent.
    pub asked: usize,
    /// When the next turn is due at the latest.
    pub revisit: Moment,
}

impl TurnReport {
    pub fn status(&self) -> &Status {
        &self.picture.status
    }
}

struct InForce {
    policy: Arc<Policy>,
    commit: String,
    since: Moment,
}

/// The service: a site, the journal, a policy, and the state that one turn passes to the next.
pub struct Service<S: Site> {
    site: S,
    store: JournalStore,
    settings: Settings,
    policy: Option<InForce>,
    /// Policy updates that could not be journaled yet, the oldest first.
    news: VecDeque<PolicyNews>,
    /// The state of the source of policies, if it can be unreachable.
    source: Option<watch::Receiver<Reach>>,
    /// How often the source of policies has been reached, and when it was last reached.
    reached: (u64, Option<Timestamp>),
    before: PreviousTurn,
    /// Doors of `spot.yaml`, by the holders of their leases.
    doors: BTreeMap<String, Door>,
    signals: Signals,
    /// What the last plan and safety check still need to know; the next observation reads it.
    questions: BTreeSet<Question>,
    /// The last observation, by which commands are judged.
    seen: Option<Observation>,
    sleeps: sleeps::Sleeps,
    energy: energy::Counter,
    commands: commands::Progress,
    /// The hosts that the quorum never allows to be off together, cached with the policy and the
    /// votes for which they were computed.
    never_off_together: Option<(Arc<Policy>, Votes, Vec<String>)>,
    /// Replies sent only after this turn is published, so that the status read next already
    /// contains the command's effect and no outdated block.
    answers: Vec<(oneshot::Sender<Asked>, Asked)>,
    /// The addresses that magic packets are listened for.
    watched_macs: watch::Sender<BTreeMap<Mac, Called>>,
    /// Why magic packets cannot be received, if so.
    listen_error: watch::Sender<Option<String>>,
    started: bool,
    trouble: Option<Trouble>,
    halting: Arc<AtomicBool>,
    tally: Tally,
    pictures: watch::Sender<Arc<Picture>>,
    entries: broadcast::Sender<EntryShown>,
}

impl<S: Site> Service<S> {
    /// Nothing is observed or requested before the first turn.
    pub fn new(site: S, store: JournalStore, settings: Settings) -> Service<S> {
        let service_state = ServiceState {
            price: settings.price.clone(),
            ..ServiceState::new(&settings.cluster, settings.mode, settings.here.clone())
        };
        let picture = Picture::unplanned(service_state.blank_status(site.now()));
        Service {
            site,
            store,
            settings,
            policy: None,
            news: VecDeque::new(),
            source: None,
            reached: (0, None),
            before: PreviousTurn::default(),
            doors: BTreeMap::new(),
            signals: Signals::default(),
            questions: BTreeSet::new(),
            seen: None,
            sleeps: sleeps::Sleeps::default(),
            energy: energy::Counter::default(),
            commands: commands::Progress::default(),
            never_off_together: None,
            answers: Vec::new(),
            watched_macs: watch::Sender::default(),
            listen_error: watch::Sender::default(),
            started: false,
            trouble: None,
            halting: Arc::new(AtomicBool::new(false)),
            tally: Tally::default(),
            pictures: watch::Sender::new(Arc::new(picture)),
            entries: broadcast::Sender::new(FOLLOWERS_KEEP),
        }
    }

    /// Follows the state of the source of policies, and reports its changes.
    pub fn hear_of_source(&mut self, reach: watch::Receiver<Reach>) {
        self.source = Some(reach);
    }

    /// Takes the price of a kilowatt-hour from this signal.
    pub fn set_price_signal(&mut self, signal: Option<String>) {
        self.energy.price_signal = signal;
    }

    pub fn site(&self) -> &S {
        &self.site
    }

    pub fn store(&self) -> &JournalStore {
        &self.store
    }

    /// The addresses that magic packets are listened for.
    pub fn watched_macs(&self) -> watch::Receiver<BTreeMap<Mac, Called>> {
        self.watched_macs.subscribe()
    }

    /// Where readings of signals are noted.
    pub fn signals(&self) -> Signals {
        self.signals.clone()
    }

    /// Where the listener reports that it cannot receive magic packets, and why.
    pub fn listen_error(&self) -> watch::Sender<Option<String>> {
        self.listen_error.clone()
    }

    /// Subscribes to the state that is published after each turn.
    pub fn pictures(&self) -> watch::Receiver<Arc<Picture>> {
        self.pictures.subscribe()
    }

    /// Every entry as it is journaled, for subscribers.
    pub fn entries(&self) -> broadcast::Sender<EntryShown> {
        self.entries.clone()
    }

    /// Stops without cleaning up, as a crash would; returns the site and the journal.
    pub fn into_parts(self) -> (S, JournalStore) {
        (self.site, self.store)
    }

    /// Runs one turn. It never fails: problems are part of the published picture.
    pub async fn turn(&mut self, inbox: Inbox) -> TurnReport {
        let began = self.site.now();
        let taken = self.take_in(inbox);
        let questions: Vec<Question> = self.questions.iter().cloned().collect();
        let mut seen = self.site.observe(&questions).await;
        seen.doors.clone_from(&self.doors);
        seen.signals = self.signals.seen(self.policy(), seen.at.civil);
        let concluded = match taken {
            // While stopping, the state is published but nothing new is requested.
            Ok(()) if self.halting.load(Ordering::Relaxed) => Ok(self.display_only(&seen)),
            Ok(()) => self.conclude(&seen).await,
            Err(fault) => Err(fault),
        };
        let concluded = match concluded {
            Ok(concluded) => {
                self.trouble = self.without_policy();
                concluded
            }
            Err(fault) => {
                let sentence = cause!("unwritten", sentence = fault.sentence());
                // Logged once, not every turn.
                if self.trouble.as_ref().is_none_or(|trouble| trouble.sentence != sentence) {
                    tracing::error!("{sentence}: {}", fault.remedy());
                }
                self.trouble = Some(Trouble { sentence, remedy: fault.remedy() });
                self.display_only(&seen)
            }
        };
        self.tally.turned(self.site.now().since(began));
        self.publish(seen, concluded)
    }

    fn without_policy(&self) -> Option<Trouble> {
        self.policy.is_none().then(|| Trouble {
            sentence: match &self.store.ledger().policy_refused {
                Some(sentence) => cause!("no_policy/why", sentence),
                None => cause!("no_policy"),
            },
            remedy: cause!("remedy/check"),
        })
    }

    fn service_state(&self) -> ServiceState {
        let now = self.site.now();
        let in_force = self.policy.as_ref();
        ServiceState {
            cluster: self.settings.cluster.clone(),
            mode: self.settings.mode,
            here: self.settings.here.clone(),
            policy: PolicyShown {
                commit: in_force.map(|in_force| in_force.commit.clone()),
                age: in_force.map(|in_force| now.since(in_force.since).as_secs()),
                refused: self.store.ledger().policy_refused.clone(),
                reached: self.reached.1,
                unreached: self.source.as_ref().and_then(|source| source.borrow().trouble.clone()),
                ..in_force.map(|_| PolicyShown::remembered(self.store.ledger())).unwrap_or_default()
            },
            price: self.energy.price(self.settings.price.as_ref()),
            trouble: self.trouble.clone(),
        }
    }

    fn publish(&mut self, seen: Observation, concluded: turn::TurnResult) -> TurnReport {
        let turn::TurnResult { plan, asked, pace } = concluded;
        let now = self.site.now();
        let ledger = self.store.ledger();
        let service_state = self.service_state();
        let policy = self.policy.as_ref().map(|in_force| in_force.policy.clone());
        let mut status = Status::of(policy.as_deref(), &seen, ledger, &plan, &service_state);
        status.energy = self.energy.shown(ledger, self.settings.price.as_ref());
        let shown = PlanShown::of(&plan, &status);
        let backups = ledger.backups.runs(now.civil);
        let entries = self.store.fresh();
        status.commands = self.commands.judge(&commands::Turn {
            plan: &plan,
            ledger: self.store.ledger(),
            seen: &seen,
            hosts: &status.hosts,
            entries: &entries,
            now: now.civil,
        });
        for kept in &entries {
            self.tally.take(&kept.entry);
        }
        let tally = self.tally.clone();
        let picture = Arc::new(Picture { status, plan: shown, policy, backups, tally });
        for kept in &entries {
            let shown = shown_entry(kept);
            tracing::info!("{}", plain(&shown.describe()));
            // An error only means that there are no subscribers.
            let _followers = self.entries.send(shown);
        }
        self.pictures.send_replace(picture.clone());
        for (answer, said) in self.answers.drain(..) {
            // A client that has disconnected does not cancel its command.
            let _gone = answer.send(said);
        }
        self.seen = Some(seen);
        let revisit = now.plus(self.until_next(&plan, pace, now.civil));
        TurnReport { entries, picture, asked, revisit }
    }
}

#[cfg(test)]
mod tests;
