//! The server of the control socket.

use std::collections::BTreeMap;
use std::io;
use std::os::unix::fs::{FileTypeExt, MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use spot_messages::advice;
use spot_model::outside_time;
use spot_planner::status::week::Week;
use spot_planner::status::{
    Agenda, ClusterHistory, EntryView, History, Published, ServiceTrouble, Status,
};
use spot_service::{HistoryRequest, Submission};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::unix::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{UnixListener, UnixStream};
use tokio::sync::{Semaphore, broadcast, mpsc, oneshot, watch};

use super::{
    Admin, AdminRequest, ClientEnvelope, ClientMessage, LINE_BYTES, MAX_CONNECTIONS, Query,
    ServerEnvelope, ServerMessage, Versioned,
};

/// A peer that sends nothing for this long is disconnected.
const IDLE_TIMEOUT: Duration = Duration::from_secs(60);
/// A peer that does not read for this long is disconnected.
const WRITE_WITHIN: Duration = Duration::from_secs(10);
/// Longer than a request may wait for its turn.
const TURN_WITHIN: Duration = Duration::from_secs(40);

/// Reads past entries.
pub type HistoryReader =
    Arc<dyn Fn(&HistoryRequest) -> Result<Vec<EntryView>, ServiceTrouble> + Send + Sync>;

/// How long backups took since an instant, if any did.
pub type BackupDurationReader = Arc<dyn Fn(jiff::Timestamp) -> Option<Duration> + Send + Sync>;

/// Reads what happened since an instant.
pub type PastReader =
    Arc<dyn Fn(jiff::Timestamp) -> Result<ClusterHistory, ServiceTrouble> + Send + Sync>;

/// Returns why the service does not run with the current spot.yaml.
pub type RestartCheck = Arc<dyn Fn() -> Option<ServiceTrouble> + Send + Sync>;

/// The parts of the service that the socket uses.
#[derive(Clone)]
pub struct ControlServer {
    pub mailbox: mpsc::Sender<Submission>,
    pub published: watch::Receiver<Arc<Published>>,
    pub entries: broadcast::Sender<EntryView>,
    pub read_history: HistoryReader,
    pub read_past: PastReader,
    pub backup_took: BackupDurationReader,
    pub restart_check: RestartCheck,
    pub admin: mpsc::Sender<AdminRequest>,
}

/// Opens the socket with mode 0660. Replaces a stale socket of a crashed service, but never an
/// active one or another kind of file.
pub fn bind(path: &Path) -> Result<UnixListener, ServiceTrouble> {
    if let Ok(existing) = std::fs::symlink_metadata(path) {
        if !existing.file_type().is_socket() {
            return Err(trouble((
                format!("{} exists and is not a socket", path.display()),
                "give another path as `socket:` in spot.yaml, or move that file away".to_owned(),
            )));
        }
        if std::os::unix::net::UnixStream::connect(path).is_ok() {
            return Err(trouble((
                format!("another service is listening at {}", path.display()),
                "stop it first: systemctl stop spot".to_owned(),
            )));
        }
        std::fs::remove_file(path).map_err(|fault| cannot_open(path, &fault))?;
    }

    let listener = UnixListener::bind(path).map_err(|fault| cannot_open(path, &fault))?;
    std::fs::set_permissions(path, std::fs::Permissions::from_mode(0o660))
        .map_err(|fault| cannot_open(path, &fault))?;
    Ok(listener)
}

fn cannot_open(path: &Path, fault: &io::Error) -> ServiceTrouble {
    let folder = path.parent().map(Path::to_path_buf).unwrap_or_else(|| PathBuf::from("/"));
    trouble((
        format!("cannot open the socket {}: {fault}", path.display()),
        format!("make sure that {} exists and spot may write there", folder.display()),
    ))
}

fn trouble((sentence, remedy): (String, String)) -> ServiceTrouble {
    ServiceTrouble { sentence, remedy }
}

/// The socket, and the identity of its file.
struct SocketFile {
    listener: UnixListener,
    path: Option<PathBuf>,
    file: Option<FileId>,
    /// Why the socket cannot be created again, logged once.
    trouble: Option<String>,
}

impl SocketFile {
    fn new(listener: UnixListener) -> SocketFile {
        let address = listener.local_addr().ok();
        let path = address.and_then(|address| address.as_pathname().map(Path::to_path_buf));
        let file = path.as_deref().and_then(file_id);
        SocketFile { listener, path, file, trouble: None }
    }

    /// Creates the socket again if it is missing or replaced.
    fn recreate_if_gone(&mut self) {
        let Some(path) = &self.path else { return };
        if self.file.is_some() && file_id(path) == self.file {
            return;
        }

        match bind(path) {
            Ok(listener) => {
                tracing::warn!("the socket {} was gone, and was made again", path.display());
                *self = SocketFile::new(listener);
            }
            Err(trouble) if self.trouble.as_ref() == Some(&trouble.sentence) => {}
            Err(trouble) => {
                tracing::error!("spot cannot be asked: {}; {}", trouble.sentence, trouble.remedy);
                self.trouble = Some(trouble.sentence);
            }
        }
    }
}

/// Identifies a file even if its path is later given to another one.
#[derive(Clone, Copy, PartialEq, Eq)]
struct FileId {
    device: u64,
    inode: u64,
}

fn file_id(path: &Path) -> Option<FileId> {
    let file = std::fs::symlink_metadata(path).ok()?;
    Some(FileId { device: file.dev(), inode: file.ino() })
}

/// Connections that wait for their peer's next request, the longest waiting first. When all slots
/// are taken, the first one is closed, so that idle peers cannot keep others out.
#[derive(Clone, Default)]
struct IdleConnections(Arc<Mutex<IdleQueue>>);

/// The number of the newest connection and, for each idle connection, the channel that tells it to
/// close.
#[derive(Default)]
struct IdleQueue {
    last: u64,
    waiting: BTreeMap<u64, oneshot::Sender<()>>,
}

impl IdleConnections {
    fn queue(&self) -> MutexGuard<'_, IdleQueue> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The next line of a peer; `None` if it hung up, was idle for too long, or lost its slot.
    async fn next_line(&self, read: &mut BufReader<OwnedReadHalf>) -> Option<ReadLine> {
        let (close, closed) = oneshot::channel();
        let number = {
            let mut queue = self.queue();
            queue.last += 1;
            let number = queue.last;
            queue.waiting.insert(number, close);
            number
        };

        let line = tokio::select! {
            biased;
            line = tokio::time::timeout(IDLE_TIMEOUT, next_line(read)) => line.ok().and_then(Result::ok),
            _ = closed => None,
        };

        self.queue().waiting.remove(&number);
        line
    }

    /// Closes the connection that has been idle longest, and returns whether there was one.
    fn close_longest_idle(&self) -> bool {
        // Dropping the sender wakes the connection.
        self.queue().waiting.pop_first().is_some()
    }
}

impl ControlServer {
    /// Serves peers until dropped. Each peer has its own task and cannot delay a turn.
    ///
    /// After each turn it checks that its socket still exists: a cleanup of `/run` would otherwise
    /// leave the service unreachable.
    pub async fn serve(self, listener: UnixListener) {
        let slots = Arc::new(Semaphore::new(MAX_CONNECTIONS));
        let idle = IdleConnections::default();
        let mut socket = SocketFile::new(listener);
        let mut turns = self.published.clone();

        loop {
            let accepted = tokio::select! {
                accepted = socket.listener.accept() => accepted,
                Ok(()) = turns.changed() => {
                    socket.recreate_if_gone();
                    continue;
                }
            };
            let stream = match accepted {
                Ok((stream, _)) => stream,
                // No file descriptors are left, for example; closed connections free some.
                Err(_) => {
                    pause().await;
                    continue;
                }
            };

            let slot = slots.clone().try_acquire_owned().ok();
            if slot.is_none() && !idle.close_longest_idle() {
                tokio::spawn(refuse_connection(stream));
                continue;
            }

            let control = self.clone();
            let idle = idle.clone();
            let slots = slots.clone();
            tokio::spawn(async move {
                let slot = match slot {
                    Some(slot) => Ok(slot),
                    // The idle connection that was just told to close frees its slot.
                    None => slots.acquire_owned().await,
                };
                control.serve_connection(stream, &idle).await;
                drop(slot);
            });
        }
    }

    /// Serves one peer until it disconnects, sends an invalid line or stays silent.
    async fn serve_connection(&self, stream: UnixStream, idle: &IdleConnections) {
        let by = peer_user(&stream);
        let (read, mut write) = stream.into_split();
        let mut read = BufReader::new(read);

        loop {
            let line = match idle.next_line(&mut read).await {
                Some(ReadLine::Whole(line)) => line,
                Some(ReadLine::TooLong) => {
                    let reply = error((
                        format!("the request is longer than {} KiB", LINE_BYTES / 1024),
                        "send one short JSON line per request".to_owned(),
                    ));
                    // The rest of a line that is too long cannot be told from a new one, so the
                    // connection ends.
                    let _ = send_message(&mut write, reply).await;
                    return;
                }
                Some(ReadLine::End) | None => return,
            };

            let request = match parse_request(&line) {
                Ok(request) => request,
                Err(trouble) => match send_message(&mut write, ServerMessage::Error(trouble)).await
                {
                    Ok(()) => continue,
                    Err(_) => return,
                },
            };
            if request.what == ClientMessage::Follow(true) {
                return self.stream_events(&mut read, &mut write).await;
            }

            // The user has been told that this command failed, as when the service was stopped.
            if matches!(request.what, ClientMessage::Command(_)) && has_gone(&write).await {
                return;
            }

            let reply = self.answer(request.what, &by, request.confirmed).await;
            if send_message(&mut write, reply).await.is_err() {
                return;
            }
        }
    }

    /// The one answer to a message of the user `by`. A follower reads [`Self::feed`] instead.
    pub async fn answer(&self, what: ClientMessage, by: &str, confirmed: bool) -> ServerMessage {
        match what {
            ClientMessage::Follow(_) => error((
                "`follow` can only be true".to_owned(),
                "close the connection to stop following".to_owned(),
            )),
            ClientMessage::Command(command) => self.submit(command, by, confirmed).await,
            ClientMessage::Query(query) => self.query(query),
            ClientMessage::Admin(what) => self.forward_to_admin(what).await,
        }
    }

    async fn forward_to_admin(&self, what: Admin) -> ServerMessage {
        let (reply_to, reply) = oneshot::channel();
        let answered = async {
            self.admin.send(AdminRequest { what, reply_to }).await.ok()?;
            reply.await.ok()
        };

        match tokio::time::timeout(TURN_WITHIN, answered).await {
            Ok(Some(Ok(document))) => ServerMessage::QueryResult(document),
            Ok(Some(Err(trouble))) => ServerMessage::Error(trouble),
            Ok(None) => stopping(),
            Err(_late) => error(advice!(SERVICE, "busy")),
        }
    }

    async fn submit(
        &self,
        command: spot_service::Command,
        by: &str,
        confirmed: bool,
    ) -> ServerMessage {
        let (reply_to, answered) = oneshot::channel();
        let submission =
            Submission { command, by: by.to_owned(), confirmed, reply_to: Some(reply_to) };
        if let Err(unsent) = self.mailbox.try_send(submission) {
            return match unsent {
                mpsc::error::TrySendError::Full(_) => error((
                    "too many requests at once".to_owned(),
                    "wait a few seconds and ask again".to_owned(),
                )),
                mpsc::error::TrySendError::Closed(_) => stopping(),
            };
        }

        match tokio::time::timeout(TURN_WITHIN, answered).await {
            Ok(Ok(reply)) => ServerMessage::CommandReply(reply),
            Ok(Err(_dropped)) => stopping(),
            Err(_late) => error(advice!(SERVICE, "busy")),
        }
    }

    pub fn query(&self, query: Query) -> ServerMessage {
        let published = self.published.borrow().clone();
        let status = &published.status;

        let document = match query {
            Query::Status => {
                let status = published.status_with_forecast();
                serde_json::to_value(with_config_change(status, &self.restart_check))
            }
            Query::Plan => serde_json::to_value(&published.plan),
            Query::Settings => serde_json::to_value((self.restart_check)()),
            Query::Templates => serde_json::to_value(&published.templates),
            Query::WakeOrder => serde_json::to_value(&published.wake_order),
            Query::StoppedGuests => serde_json::to_value(&published.stopped),
            Query::Zone => {
                let zone = published.policy.as_ref().and_then(|policy| policy.zone());
                serde_json::to_value(zone.and_then(|zone| zone.iana_name()))
            }
            Query::Why { host } => match published.why(&host) {
                Some(mut why) => {
                    published.add_forecast(std::slice::from_mut(&mut why.host));
                    serde_json::to_value(why)
                }
                None => return unknown_host(status, &host),
            },
            Query::Week { host: Some(host) } if published.why(&host).is_none() => {
                return unknown_host(status, &host);
            }
            Query::Week { host } => match (self.read_past)(Week::journal_since(status.at)) {
                Ok(past) => {
                    serde_json::to_value(Week::of(&published, &past.on_times, host.as_ref()))
                }
                Err(trouble) => return ServerMessage::Error(trouble),
            },
            Query::Agenda { days, from } => match self.agenda(&published, days, from) {
                Ok(agenda) => serde_json::to_value(agenda),
                Err(trouble) => return ServerMessage::Error(trouble),
            },
            Query::History { host, since, limit, only_events } => {
                match (self.read_history)(&HistoryRequest { host, since, limit, only_events }) {
                    Ok(entries) => serde_json::to_value(History {
                        version: spot_planner::status::VERSION,
                        cluster: status.cluster.clone(),
                        entries,
                    }),
                    Err(trouble) => return ServerMessage::Error(trouble),
                }
            }
        };
        ServerMessage::QueryResult(document.expect("our documents are always JSON"))
    }

    /// The agenda of `days` days, by default from the time of the last observation.
    fn agenda(
        &self,
        published: &Published,
        days: u32,
        from: Option<jiff::Timestamp>,
    ) -> Result<Agenda, ServiceTrouble> {
        let status = &published.status;
        let Some(policy) = &published.policy else {
            // The cause may also be a journal that cannot be written.
            if let Some(trouble) = &status.trouble {
                return Err(trouble.clone());
            }
            return Err(trouble((
                "there is no valid policy yet, so there is no agenda".to_owned(),
                "spot check shows what is wrong with the policy files".to_owned(),
            )));
        };

        let from = from.unwrap_or(status.at);
        Ok(Agenda {
            doors: status.doors.clone(),
            night: status.night.clone(),
            voters: spot_planner::status::VoterView::all(&status.hosts),
            backup_seconds: (self.backup_took)(status.at).map(|took| took.as_secs()),
            ..Agenda::of(policy, &published.backups, status.cluster.clone(), from, days)
                .with_booked(&status.booked_windows())
                .with_booked(&published.upkeep)
                .with_hours(published)
        })
    }

    /// The current status, then every new entry and status.
    pub fn feed(&self) -> EventFeed {
        // Subscribes before it reads the first status, so that no entry is missed.
        let entries = self.entries.subscribe();
        let mut published = self.published.clone();
        published.mark_changed();
        EventFeed { entries, published, restart_check: self.restart_check.clone() }
    }

    /// Sends the feed until the peer disconnects.
    async fn stream_events(&self, read: &mut BufReader<OwnedReadHalf>, write: &mut OwnedWriteHalf) {
        let mut feed = self.feed();
        let mut ignored = [0u8; 1];

        loop {
            let event = tokio::select! {
                biased;
                event = feed.next() => event,
                // A follower sends no further requests, so any input ends the connection.
                _ = read.read(&mut ignored) => None,
            };
            let Some(event) = event else { return };
            if send_message(write, event).await.is_err() {
                return;
            }
        }
    }
}

/// What one follower has not yet read.
pub struct EventFeed {
    entries: broadcast::Receiver<EntryView>,
    published: watch::Receiver<Arc<Published>>,
    restart_check: RestartCheck,
}

impl EventFeed {
    /// `None` when the service has ended.
    pub async fn next(&mut self) -> Option<ServerMessage> {
        loop {
            tokio::select! {
                biased;
                // Entries come first: a status follows the entries that led to it.
                entry = self.entries.recv() => match entry {
                    Ok(entry) => return Some(ServerMessage::Entry(entry)),
                    // A slow follower misses old entries, which the history contains.
                    Err(broadcast::error::RecvError::Lagged(_)) => {}
                    Err(broadcast::error::RecvError::Closed) => return None,
                },
                changed = self.published.changed() => {
                    changed.ok()?;
                    let published = self.published.borrow_and_update().clone();
                    let status = with_config_change(published.status.clone(), &self.restart_check);
                    return Some(ServerMessage::Status(Box::new(status)));
                }
            }
        }
    }
}

/// Adds whether spot.yaml has changed. That is checked for each request, because the file may have
/// been saved since the last turn.
fn with_config_change(status: Status, restart_check: &RestartCheck) -> Status {
    Status { config_change: restart_check(), ..status }
}

fn unknown_host(status: &Status, host: &spot_model::HostName) -> ServerMessage {
    let known: Vec<&str> = status.hosts.iter().map(|shown| shown.name.as_str()).collect();
    error(advice!(SERVICE, "no_host", host, known = known.join(", ")))
}

fn stopping() -> ServerMessage {
    error((
        "the service is stopping".to_owned(),
        "ask again when it runs: systemctl status spot".to_owned(),
    ))
}

enum ReadLine {
    Whole(Vec<u8>),
    TooLong,
    End,
}

async fn next_line(read: &mut BufReader<OwnedReadHalf>) -> io::Result<ReadLine> {
    let mut line = Vec::new();
    let limit = u64::try_from(LINE_BYTES).expect("a small constant");
    read.take(limit + 1).read_until(b'\n', &mut line).await?;
    Ok(match line.last() {
        None => ReadLine::End,
        Some(b'\n') => ReadLine::Whole(line),
        Some(_) if line.len() > LINE_BYTES => ReadLine::TooLong,
        // The connection was closed in the middle of a line, so the request is incomplete.
        Some(_) => ReadLine::End,
    })
}

/// Reads one request of a peer.
pub fn parse_request(line: &[u8]) -> Result<ClientEnvelope, ServiceTrouble> {
    let not_understood = |why: serde_json::Error| trouble(advice!(SERVICE, "not_understood", why));
    let versioned: Versioned = serde_json::from_slice(line).map_err(not_understood)?;
    versioned.ensure_same_version()?;

    let request: ClientEnvelope = serde_json::from_slice(line).map_err(not_understood)?;
    // A command has limits of its own, which the service judges with the command.
    if let ClientMessage::Query(Query::Agenda { from: Some(time), .. }) = &request.what
        && !outside_time::is_plausible(time)
    {
        return Err(trouble((
            format!("there is no agenda for {time}"),
            "name a time in the years 1970 to 8999".to_owned(),
        )));
    }

    Ok(request)
}

async fn send_message(write: &mut OwnedWriteHalf, what: ServerMessage) -> io::Result<()> {
    let mut line = serde_json::to_vec(&ServerEnvelope::from(what)).expect("always JSON");
    line.push(b'\n');
    match tokio::time::timeout(WRITE_WITHIN, write.write_all(&line)).await {
        Ok(written) => written,
        Err(_) => Err(io::ErrorKind::TimedOut.into()),
    }
}

async fn refuse_connection(stream: UnixStream) {
    let (_read, mut write) = stream.into_split();
    let _ = send_message(
        &mut write,
        error((
            format!("{MAX_CONNECTIONS} connections to the service are open already"),
            "close one, or try again in a moment".to_owned(),
        )),
    )
    .await;
}

/// Waits briefly after `accept` has failed, so that the loop does not spin.
#[expect(
    clippy::disallowed_methods,
    reason = "real sockets ran out; no clock of a site is waited for"
)]
async fn pause() {
    tokio::time::sleep(Duration::from_millis(200)).await;
}

fn error((sentence, remedy): (String, String)) -> ServerMessage {
    ServerMessage::Error(ServiceTrouble { sentence, remedy })
}

/// The peer's user as reported by the kernel: the name, or the number if it has none.
fn peer_user(stream: &UnixStream) -> String {
    let Ok(credentials) = stream.peer_cred() else {
        return "unknown user".into();
    };
    let uid = nix::unistd::Uid::from_raw(credentials.uid());
    match nix::unistd::User::from_uid(uid) {
        Ok(Some(user)) => user.name,
        Ok(None) | Err(_) => format!("user {uid}"),
    }
}

/// Whether the peer can no longer read an answer. One that has only stopped writing still can.
async fn has_gone(peer: &OwnedWriteHalf) -> bool {
    // An empty write sends nothing, but fails like any other.
    let probe = peer.writable().await.and_then(|()| peer.try_write(&[]));
    probe.is_err_and(|why| why.kind() == io::ErrorKind::BrokenPipe)
}
