//! The server of the control socket.

use std::collections::BTreeMap;
use std::io;
use std::os::unix::fs::{FileTypeExt, MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::unix::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{UnixListener, UnixStream};
use tokio::sync::{Semaphore, broadcast, mpsc, oneshot, watch};

use super::{LINE_BYTES, Look, Operation, PEERS, Reply, Said, Sent, VERSION};
use crate::service::Asking;
use spot_planner::status::{Agenda, EntryShown, History, Picture, Trouble};
use spot_messages::advice;

/// A peer that sends nothing for this long is disconnected.
const IDLE: Duration = Duration::from_secs(60);
/// A peer that does not read for this long is disconnected.
const WRITE_WITHIN: Duration = Duration::from_secs(10);
/// Longer than a request may wait for its turn.
const TURN_WITHIN: Duration = Duration::from_secs(40);

/// Reads past entries: host, since, limit.
pub type Recall = Arc<
    dyn Fn(
            Option<&spot_model::HostName>,
            Option<jiff::Timestamp>,
            Option<u32>,
        ) -> Result<Vec<EntryShown>, Trouble>
        + Send
        + Sync,
>;

/// How long backups took since an instant, if any did.
pub type BackupTook = Arc<dyn Fn(jiff::Timestamp) -> Option<Duration> + Send + Sync>;

/// Returns why a restart is needed to use the current spot.yaml.
pub type Outdated = Arc<dyn Fn() -> Option<Trouble> + Send + Sync>;

/// The parts of the service that the socket uses.
#[derive(Clone)]
pub struct Control {
    pub mailbox: mpsc::Sender<Asking>,
    pub pictures: watch::Receiver<Arc<Picture>>,
    pub entries: broadcast::Sender<EntryShown>,
    pub recall: Recall,
    pub backup_took: BackupTook,
    pub outdated: Outdated,
}

/// Opens the socket with mode 0660. Replaces a stale socket of a crashed service, but never an
/// active one or another kind of file.
pub fn bind(path: &Path) -> Result<UnixListener, Trouble> {
    if let Ok(there) = std::fs::symlink_metadata(path) {
        if !there.file_type().is_socket() {
            return Err(trouble(advice!(SERVICE, "socket/no_socket", path = path.display())));
        }
        if std::os::unix::net::UnixStream::connect(path).is_ok() {
            return Err(trouble(advice!(SERVICE, "socket/taken", path = path.display())));
        }
        std::fs::remove_file(path).map_err(|fault| cannot_open(path, &fault))?;
    }
    let listener = UnixListener::bind(path).map_err(|fault| cannot_open(path, &fault))?;
    std::fs::set_permissions(path, std::fs::Permissions::from_mode(0o660))
        .map_err(|fault| cannot_open(path, &fault))?;
    Ok(listener)
}

fn cannot_open(path: &Path, fault: &io::Error) -> Trouble {
    let folder = path.parent().map(Path::to_path_buf).unwrap_or_else(|| PathBuf::from("/"));
    let (path, folder) = (path.display(), folder.display());
    trouble(advice!(SERVICE, "socket/unopened", path, folder, why = fault))
}

fn trouble((sentence, remedy): (String, String)) -> Trouble {
    Trouble { sentence, remedy }
}

/// The socket, and the identity of its file.
struct SocketFile {
    listener: UnixListener,
    path: Option<PathBuf>,
    file: Option<(u64, u64)>,
    /// Why the socket cannot be created again, logged once.
    trouble: Option<String>,
}

impl SocketFile {
    fn new(listener: UnixListener) -> SocketFile {
        let address = listener.local_addr().ok();
        let path = address.and_then(|address| address.as_pathname().map(Path::to_path_buf));
        let file = path.as_deref().and_then(file_of);
        SocketFile { listener, path, file, trouble: None }
    }

    /// Creates the socket again if it is missing or replaced.
    fn keep_open(&mut self) {
        let Some(path) = &self.path else { return };
        if self.file.is_some() && file_of(path) == self.file {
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

/// Device and inode: a path may lead to another file later.
fn file_of(path: &Path) -> Option<(u64, u64)> {
    std::fs::symlink_metadata(path).ok().map(|file| (file.dev(), file.ino()))
}

/// Connections that wait for their peer's next request, the longest waiting first. When all places
/// are taken, the first one gives way, so that silent peers hold up nobody.
#[derive(Clone, Default)]
struct Silent(Arc<Mutex<Queue>>);

/// The number of the newest connection and, for each idle connection, the channel that tells it to
/// close.
#[derive(Default)]
struct Queue {
    last: u64,
    waiting: BTreeMap<u64, oneshot::Sender<()>>,
}

impl Silent {
    fn queue(&self) -> MutexGuard<'_, Queue> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The next line of a peer; `None` if it hung up, was silent for too long, or gave way.
    async fn next_line(&self, read: &mut BufReader<OwnedReadHalf>) -> Option<Line> {
        let (leave, left) = oneshot::channel();
        let number = {
            let mut queue = self.queue();
            queue.last += 1;
            let number = queue.last;
            queue.waiting.insert(number, leave);
            number
        };
        let line = tokio::select! {
            biased;
            line = tokio::time::timeout(IDLE, next_line(read)) => line.ok().and_then(Result::ok),
            _ = left => None,
        };
        self.queue().waiting.remove(&number);
        line
    }

    /// Closes the connection that has been idle longest, and returns whether there was one.
    fn give_way(&self) -> bool {
        // Dropping the sender wakes the connection.
        self.queue().waiting.pop_first().is_some()
    }
}

impl Control {
    /// Serves peers until dropped. Each peer has its own task and cannot delay a turn.
    ///
    /// After each turn it checks that its socket still exists: a cleanup of `/run` would otherwise
    /// leave the service unreachable.
    pub async fn serve(self, listener: UnixListener) {
        let places = Arc::new(Semaphore::new(PEERS));
        let silent = Silent::default();
        let mut door = SocketFile::new(listener);
        let mut turns = self.pictures.clone();
        loop {
            let accepted = tokio::select! {
                accepted = door.listener.accept() => accepted,
                Ok(()) = turns.changed() => {
                    door.keep_open();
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
            let place = places.clone().try_acquire_owned().ok();
            if place.is_none() && !silent.give_way() {
                tokio::spawn(turn_away(stream));
                continue;
            }
            let (control, silent, places) = (self.clone(), silent.clone(), places.clone());
            tokio::spawn(async move {
                let place = match place {
                    Some(place) => Ok(place),
                    None => places.acquire_owned().await,
                };
                control.serve_connection(stream, &silent).await;
                drop(place);
            });
        }
    }

    /// Serves one peer until it disconnects, sends an invalid line or stays silent.
    async fn serve_connection(&self, stream: UnixStream, silent: &Silent) {
        let by = peer(&stream);
        let (read, mut write) = stream.into_split();
        let mut read = BufReader::new(read);
        loop {
            let line = match silent.next_line(&mut read).await {
                Some(Line::Whole(line)) => line,
                Some(Line::TooLong) => {
                    let said = error(advice!(SERVICE, "too_long", most = LINE_BYTES / 1024));
                    // The rest of a line that is too long cannot be told from a new one, so the
                    // connection ends.
                    let _gone_anyway = say(&mut write, said).await;
                    return;
                }
                Some(Line::End) | None => return,
            };
            let sent = match parse(&line) {
                Ok(sent) => sent,
                Err(said) => match say(&mut write, *said).await {
                    Ok(()) => continue,
                    Err(_) => return,
                },
            };
            let said = match sent.what {
                Operation::Follow(true) => return self.tell(&mut read, &mut write).await,
                Operation::Follow(false) => error(advice!(SERVICE, "follow")),
                Operation::Ask(ask) => self.ask(ask, &by, sent.confirmed).await,
                Operation::Look(look) => self.look(look),
            };
            if say(&mut write, said).await.is_err() {
                return;
            }
        }
    }

    async fn ask(&self, ask: crate::service::Ask, by: &str, confirmed: bool) -> Said {
        let (answer, answered) = oneshot::channel();
        let asking = Asking { ask, by: by.to_owned(), confirmed, answer: Some(answer) };
        if let Err(full) = self.mailbox.try_send(asking) {
            return match full {
                mpsc::error::TrySendError::Full(_) => error(advice!(SERVICE, "too_many")),
                mpsc::error::TrySendError::Closed(_) => stopping(),
            };
        }
        match tokio::time::timeout(TURN_WITHIN, answered).await {
            Ok(Ok(asked)) => Said::Answered(asked),
            Ok(Err(_dropped)) => stopping(),
            Err(_late) => error(advice!(SERVICE, "busy")),
        }
    }

    fn look(&self, look: Look) -> Said {
        let picture = self.pictures.borrow().clone();
        let status = &picture.status;
        let document = match look {
            Look::Status => serde_json::to_value(status),
            Look::Plan => serde_json::to_value(&picture.plan),
            Look::Settings => serde_json::to_value((self.outdated)()),
            Look::Why { host } => match picture.why(&host) {
                Some(why) => serde_json::to_value(why),
                None => {
                    let known: Vec<&str> =
                        status.hosts.iter().map(|shown| shown.name.as_str()).collect();
                    return error(advice!(SERVICE, "no_host", host, known = known.join(", ")));
                }
            },
            Look::Agenda { days, from } => match &picture.policy {
                Some(policy) => serde_json::to_value(Agenda {
                    doors: status.doors.clone(),
                    night: status.night.clone(),
                    backup_seconds: (self.backup_took)(status.at).map(|took| took.as_secs()),
                    ..Agenda::of(
                        policy,
                        &picture.backups,
                        status.cluster.clone(),
                        from.unwrap_or(status.at),
                        days,
                    )
                    .with_booked(&status.booked)
                }),
                None => return error(advice!(SERVICE, "no_agenda")),
            },
            Look::History { host, since, limit } => {
                match (self.recall)(host.as_ref(), since, limit) {
                    Ok(entries) => serde_json::to_value(History {
                        version: spot_planner::status::VERSION,
                        cluster: status.cluster.clone(),
                        entries,
                    }),
                    Err(trouble) => return Said::Error(trouble),
                }
            }
        };
        Said::Seen(document.expect("our documents are always JSON"))
    }

    /// Sends the current status, then every new entry and status, until the peer disconnects.
    async fn tell(&self, read: &mut BufReader<OwnedReadHalf>, write: &mut OwnedWriteHalf) {
        // Subscribes before it reads the first status, so that no entry is missed.
        let mut entries = self.entries.subscribe();
        let mut pictures = self.pictures.clone();
        pictures.mark_changed();
        let mut ignored = [0u8; 1];
        loop {
            let said = tokio::select! {
                biased;
                // Entries come first: a status follows the entries that led to it.
                entry = entries.recv() => match entry {
                    Ok(entry) => Said::Entry(entry),
                    // A slow follower misses old entries, which the history contains.
                    Err(broadcast::error::RecvError::Lagged(_)) => continue,
                    Err(broadcast::error::RecvError::Closed) => return,
                },
                changed = pictures.changed() => match changed {
                    Ok(()) => {
                        let picture = pictures.borrow_and_update().clone();
                        Said::Status(Box::new(picture.status.clone()))
                    }
                    Err(_ended) => return,
                },
                // A follower sends no further requests, so any input ends the connection.
                _ = read.read(&mut ignored) => return,
            };
            if say(write, said).await.is_err() {
                return;
            }
        }
    }
}

fn stopping() -> Said {
    error(advice!(SERVICE, "stopping"))
}

enum Line {
    Whole(Vec<u8>),
    TooLong,
    End,
}

async fn next_line(read: &mut BufReader<OwnedReadHalf>) -> io::Result<Line> {
    let mut line = Vec::new();
    let limit = u64::try_from(LINE_BYTES).expect("a small constant");
    read.take(limit + 1).read_until(b'\n', &mut line).await?;
    Ok(match line.last() {
        None => Line::End,
        Some(b'\n') => Line::Whole(line),
        Some(_) if line.len() > LINE_BYTES => Line::TooLong,
        // The connection was closed in the middle of a line, so the request is incomplete.
        Some(_) => Line::End,
    })
}

fn parse(line: &[u8]) -> Result<Sent, Box<Said>> {
    #[derive(serde::Deserialize)]
    struct Versioned {
        v: u32,
    }
    let strange = |why: serde_json::Error| Box::new(error(advice!(SERVICE, "not_understood", why)));
    let versioned: Versioned = serde_json::from_slice(line).map_err(strange)?;
    if versioned.v != VERSION {
        return Err(Box::new(error(advice!(
            SERVICE,
            "version",
            ours = VERSION,
            theirs = versioned.v
        ))));
    }
    serde_json::from_slice(line).map_err(strange)
}

async fn say(write: &mut OwnedWriteHalf, what: Said) -> io::Result<()> {
    let mut line = serde_json::to_vec(&Reply { v: VERSION, what }).expect("always JSON");
    line.push(b'\n');
    match tokio::time::timeout(WRITE_WITHIN, write.write_all(&line)).await {
        Ok(written) => written,
        Err(_) => Err(io::ErrorKind::TimedOut.into()),
    }
}

async fn turn_away(stream: UnixStream) {
    let (_read, mut write) = stream.into_split();
    let _gone_anyway = say(&mut write, error(advice!(SERVICE, "full", peers = PEERS))).await;
}

/// The shortest pause before the next attempt to accept a peer.
#[expect(
    clippy::disallowed_methods,
    reason = "real sockets ran out; no clock of a site is waited for"
)]
async fn pause() {
    tokio::time::sleep(Duration::from_millis(200)).await;
}

fn error(said: (String, String)) -> Said {
    Said::Error(trouble(said))
}

/// The peer's user as reported by the kernel: the name, or the number if it has none.
fn peer(stream: &UnixStream) -> String {
    let Ok(credentials) = stream.peer_cred() else {
        return "unknown user".into();
    };
    let uid = nix::unistd::Uid::from_raw(credentials.uid());
    match nix::unistd::User::from_uid(uid) {
        Ok(Some(user)) => user.name,
        Ok(None) | Err(_) => format!("user {uid}"),
    }
}
