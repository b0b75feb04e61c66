//! Notifications about what needs a person, by ntfy, Gotify, a webhook or mail.
//!
//! They depend only on the current state. After each turn the current alerts ([`Alert`]) are
//! compared with those already sent ([`Outbox`]), so a missed turn or a restart loses nothing.
//! Alerts that begin together form one notice, and another one reports their end. Notices that wait
//! outlast a restart, and a channel that fails is a problem of its own ([`Backlog`]).
//!
//! No channel delays another: each has a queue of [`QUEUE`] notices and its own task. A notice that
//! cannot be sent is retried for about four hours ([`RETRY_PAUSES`]) and then dropped. Notices that
//! no longer fit into a queue are lost, and the next one says how many. Urgent notices go first,
//! and end the pause between retries.
//!
//! URLs and tokens never appear in the log: the name of an ntfy topic is often its only protection.

mod backlog;
mod links;
mod providers;
mod receipts;

use std::collections::{BTreeMap, VecDeque};
use std::path::Path;
use std::rc::Rc;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use backlog::Backlog;
use jiff::Timestamp;
use jiff::tz::TimeZone;
pub use links::{ExtraHourOffer, LinkMaker};
use providers::SendError;
pub use providers::{Mail, MailTls, Provider, ProviderKind, send_test};
use receipts::Receipts;
use serde::{Deserialize, Serialize};
use spot_planner::status::{GuestNames, LocalClock, Published, Status, escaped};
use spot_service::TaskFaults;
pub use spot_service::alerts::{AlertKind, KINDS, SEVERITIES, Severity};
use spot_service::outbox::SentProblems;
pub use spot_service::outbox::{NoticeContent, Outbox, QuietHours};
use tokio::sync::{mpsc, watch};

/// The length of a channel's queue. As many notices again may wait while one is retried.
const QUEUE: usize = 64;
/// A channel that has not answered within this time is retried later.
const SEND_TIMEOUT: Duration = Duration::from_secs(20);
/// The seconds to wait after each failed attempt; after the last one the notice is dropped.
const RETRY_PAUSES: [u64; 8] = [5, 30, 120, 600, 1_800, 3_600, 3_600, 3_600];

/// How often a notice is retried after a refusal that may come from a proxy whose server is still
/// starting. After as many retries for any error, the channel is listed as a problem.
const GRACE_RETRIES: usize = 3;

/// A channel that has failed, and has nothing to send, is tried again this often.
const PROBE_INTERVAL: Duration = Duration::from_mins(10);

/// One channel, and the notices that it gets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Channel {
    pub provider: Provider,
    /// Less severe alerts are not sent.
    pub severity: Severity,
    /// Only alerts of these kinds; all, if empty.
    pub only: Vec<AlertKind>,
    /// During these hours only urgent alerts are sent, the others afterwards.
    pub quiet: Option<QuietHours>,
}

impl Channel {
    fn outbox(&self, zone: TimeZone) -> Outbox {
        Outbox::new(self.severity, self.only.clone(), self.quiet, zone)
    }
}

/// A message to the owner about one or more alerts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Notice {
    pub cluster: String,
    pub at: Timestamp,
    pub severity: Severity,
    /// Whether it reports the end of an earlier notice.
    pub over: bool,
    pub title: String,
    /// One sentence per alert, each followed by its remedy.
    pub text: String,
    /// The offers of another hour. They are not saved, because their links are secrets.
    #[serde(skip)]
    pub offers: Vec<ExtraHourOffer>,
}

impl Notice {
    /// The label and the address of each link.
    fn links(&self) -> impl Iterator<Item = (String, &str)> {
        self.offers.iter().filter_map(|offer| Some((offer.label(), offer.link.as_ref()?.reveal())))
    }

    /// The text, followed by every link, for a channel without buttons.
    fn text_with_all_links(&self) -> String {
        self.text_with_links_after(0)
    }

    /// The text, followed by the links. The first `buttons` links are left out, because the channel
    /// shows them as buttons.
    fn text_with_links_after(&self, buttons: usize) -> String {
        self.links()
            .skip(buttons)
            .map(|(label, link)| format!("\n\n{label}: {link}"))
            .fold(self.text.clone(), |text, line| text + &line)
    }
}

/// Per channel, how many notices were sent, retried, refused, dropped or lost.
#[derive(Clone, Debug, Default)]
pub struct NoticeCounts(Arc<Mutex<BTreeMap<(&'static str, &'static str), u64>>>);

impl NoticeCounts {
    pub fn counts(&self) -> BTreeMap<(&'static str, &'static str), u64> {
        self.0.lock().expect("nothing panics while it holds this").clone()
    }

    fn count(&self, channel: &'static str, outcome: &'static str) {
        let mut counts = self.0.lock().expect("nothing panics while it holds this");
        *counts.entry((channel, outcome)).or_default() += 1;
    }
}

/// Sends notices after each turn until the service ends. The current status is skipped, because it
/// precedes the first turn and contains no observation.
pub fn send_notices(
    channel: Channel,
    default_zone: TimeZone,
    mut publications: watch::Receiver<Arc<Published>>,
    counters: NoticeCounts,
    links: LinkMaker,
    state_folder: &Path,
    faults: TaskFaults,
) -> impl Future<Output = ()> + use<> {
    publications.mark_unchanged();
    let name = channel.provider.name();
    let mut outbox = channel.outbox(default_zone.clone());
    let mut receipts = Receipts::resume(state_folder, &channel, &mut outbox);
    let backlog = Rc::new(Backlog::open(receipts.backlog_file(), name, faults));

    async move {
        let (queue, arriving) = mpsc::channel(QUEUE);
        let waiting = backlog.waiting();
        let delivery = deliver(
            channel.provider,
            waiting,
            arriving,
            counters.clone(),
            backlog.clone(),
            &RETRY_PAUSES,
        );
        tokio::task::spawn_local(delivery);

        while publications.changed().await.is_ok() {
            let published = publications.borrow_and_update().clone();
            let zone = published.policy.as_ref().and_then(|policy| policy.zone());
            outbox.set_zone(zone.unwrap_or(&default_zone));

            let page_url = links.page_url.borrow().clone();
            let status = backlog.without_own_fault(&published.status);
            for mut notice in due_notices(&mut outbox, &status, page_url.as_deref()) {
                for offer in &mut notice.offers {
                    offer.link = links.make(offer).await;
                }
                backlog.add(&notice, outbox.zone());
                if let Err(full) = queue.try_send(notice) {
                    backlog.give_up(&full.into_inner());
                    counters.count(name, "lost");
                    tracing::warn!(
                        "a notification via {name} was dropped: {QUEUE} are already queued"
                    );
                }
            }

            // If a notice was lost, no problem is saved as sent, so that a restart sends them
            // again.
            receipts.save(if backlog.has_lost_any() {
                SentProblems::default()
            } else {
                outbox.sent()
            });
        }
    }
}

fn mention_losses(notice: &mut Notice, lost: usize) {
    match lost {
        0 => {}
        1 => notice.text += "\n\nAn earlier notification could not be sent.",
        _ => notice.text += &format!("\n\n{lost} earlier notifications could not be sent."),
    }
}

/// A notice, and its number of failed attempts.
struct QueuedNotice {
    notice: Notice,
    failures: usize,
}

impl QueuedNotice {
    fn new(notice: Notice) -> QueuedNotice {
        QueuedNotice { notice, failures: 0 }
    }

    fn is_urgent(&self) -> bool {
        self.notice.severity == Severity::Urgent
    }
}

/// A failed attempt, and what follows from it.
struct Failure {
    why: String,
    /// The most retries that a notice gets for this kind of error.
    retries: usize,
    /// The name under which the notice is counted if it is dropped.
    outcome: &'static str,
}

impl Failure {
    fn of(error: SendError) -> Failure {
        let (why, retries, outcome) = match error {
            SendError::Permanent(why) => (why, 0, "refused"),
            SendError::Doubtful(why) => (why, GRACE_RETRIES, "refused"),
            SendError::Temporary(why) => (why, usize::MAX, "given_up"),
        };
        Failure { why: escaped(&why), retries, outcome }
    }
}

/// Sends notices one at a time, urgent ones first, each until it is delivered or dropped.
async fn deliver(
    provider: Provider,
    waiting: Vec<Notice>,
    mut arriving: mpsc::Receiver<Notice>,
    counters: NoticeCounts,
    backlog: Rc<Backlog>,
    retry_pauses: &[u64],
) {
    let name = provider.name();
    let mut is_failing = false;
    let mut waiting: VecDeque<_> = waiting.into_iter().map(QueuedNotice::new).collect();

    loop {
        let index = waiting.iter().position(QueuedNotice::is_urgent).unwrap_or(0);
        let Some(queued) = waiting.get_mut(index) else {
            let next = match tokio::time::timeout(PROBE_INTERVAL, arriving.recv()).await {
                Ok(None) => return,
                Ok(arrived) => arrived,
                Err(_elapsed) => backlog.retry_last_dropped(),
            };
            waiting.extend(next.map(QueuedNotice::new));
            continue;
        };

        let mut notice = queued.notice.clone();
        mention_losses(&mut notice, backlog.losses());
        let Err(error) = send_in_time(&provider, &notice).await else {
            if is_failing {
                tracing::info!("notifications via {name} work again");
            }
            is_failing = false;
            counters.count(name, "told");
            waiting.remove(index);
            backlog.delivered(&notice);
            continue;
        };

        let Failure { why, retries, outcome } = Failure::of(error);
        // `None` if the notice has used up its retries.
        let pause = retry_pauses.iter().take(retries).nth(queued.failures);
        if pause.is_none() || queued.failures >= GRACE_RETRIES {
            backlog.mark_failing(why.clone());
        }
        queued.failures += 1;

        if let Some(seconds) = pause {
            if !is_failing {
                tracing::warn!("notifications by {name} fail: {why}");
            }
            is_failing = true;
            counters.count(name, "tried_again");
            back_off(Duration::from_secs(*seconds), &mut arriving, &mut waiting).await;
        } else {
            tracing::error!("a notification via {name} could not be sent: {why}");
            counters.count(name, outcome);
            backlog.give_up(&notice);
            waiting.remove(index);
        }
    }
}

async fn send_in_time(provider: &Provider, notice: &Notice) -> Result<(), SendError> {
    match tokio::time::timeout(SEND_TIMEOUT, provider.send(notice)).await {
        Ok(sent) => sent,
        Err(_elapsed) => Err(SendError::Temporary("it does not respond".into())),
    }
}

/// Waits, and accepts new notices meanwhile. An urgent one ends the pause and resets the attempts
/// of all urgent notices, so that it does not inherit the long pause of an older one.
async fn back_off(
    length: Duration,
    arriving: &mut mpsc::Receiver<Notice>,
    waiting: &mut VecDeque<QueuedNotice>,
) {
    let urgent_arrives = async {
        while waiting.len() < QUEUE {
            let Some(notice) = arriving.recv().await else { break };
            let arrived = QueuedNotice::new(notice);
            let is_urgent = arrived.is_urgent();
            waiting.push_back(arrived);
            if is_urgent {
                for queued in waiting.iter_mut().filter(|queued| queued.is_urgent()) {
                    queued.failures = 0;
                }
                return;
            }
        }
        std::future::pending::<()>().await;
    };
    let _ = tokio::time::timeout(length, urgent_arrives).await;
}

/// The notices to send after this turn. `page_url` is the address of the web UI.
pub fn due_notices(outbox: &mut Outbox, status: &Status, page_url: Option<&str>) -> Vec<Notice> {
    let cluster = status.cluster.as_deref().unwrap_or("cluster");
    let clock = LocalClock { now: status.at, zone: outbox.zone().clone() };
    let contents = outbox.contents(status);
    let names = status.guest_names();

    let mut notices = Vec::new();
    for content in &contents {
        let mut notice = notice(cluster, &clock, &names, content);
        if let Some(page_url) = page_url.filter(|_| !notice.over) {
            notice.text += &links::pages_for_learning(&content.alerts, page_url);
        }

        let offers = ExtraHourOffer::all(&content.alerts, status);
        notices.push(Notice { offers, ..notice });
    }
    notices
}

/// Formats a notice.
fn notice(
    cluster: &str,
    clock: &LocalClock,
    names: &GuestNames,
    content: &NoticeContent,
) -> Notice {
    let first = content.sentences.first().map_or("", |(sentence, _)| sentence.as_str());
    let more = match content.sentences.len() {
        0 | 1 => String::new(),
        many => format!(" (and {} more)", many - 1),
    };
    let over = if content.over { "over: " } else { "" };
    let title = format!("{cluster}: {over}{first}{more}");

    let line = |(sentence, remedy): &(String, String)| {
        // The text may be read without the title, and must not look like a new alarm.
        if content.over {
            format!("This is over: {sentence}")
        } else if remedy.is_empty() {
            sentence.clone()
        } else {
            format!("{sentence}\n→ {remedy}")
        }
    };
    let lines: Vec<String> = content.sentences.iter().map(line).collect();

    // Times are shown in the reader's time zone, and guests by their names.
    let localised = |text: &str| escaped(&clock.with_names(&text.into(), names));
    Notice {
        cluster: escaped(cluster),
        at: clock.now,
        severity: content.severity,
        over: content.over,
        title: shortened(&localised(&title)),
        text: lines
            .iter()
            .flat_map(|text| text.lines())
            .map(localised)
            .collect::<Vec<_>>()
            .join("\n"),
        offers: Vec::new(),
    }
}

/// Shortens a title to one line on a phone.
fn shortened(title: &str) -> String {
    const LONGEST: usize = 120;
    match title.char_indices().nth(LONGEST) {
        Some((end, _)) => format!("{}…", &title[..end]),
        None => title.to_owned(),
    }
}

#[cfg(test)]
mod tests;
