//! Doors that listen themselves: a TCP connection wakes the host, is held while it boots, and is
//! then passed on byte by byte. The door is in use while any connection is open.
//!
//! **Does not know:** the protocol, or who connects: the service behind the door checks that.

use std::net::IpAddr;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use socket2::{SockRef, TcpKeepalive};
use spot_model::door::DoorForward;
use spot_planner::status::{DoorState, ServiceTrouble, about, escaped};
use tokio::io::{AsyncReadExt, AsyncWriteExt, Interest};
use tokio::net::tcp::{ReadHalf, WriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Notify, OwnedSemaphorePermit, Semaphore};
use tokio::task::JoinSet;
use tokio::time::timeout;

use super::doors::{DoorOutcome, Doors, WAITS_AT_MOST};
use super::{probe, real_time, socket};

/// The number of connection slots that all doors share. As many again are divided among the doors
/// and reserved, so that a busy door cannot lock out another. Each connection takes two of the 1024
/// files that systemd allows.
const SHARED_PLACES: usize = 128;
/// How long a new connection waits for the slot of a client that has closed; then it is refused.
const SLOT_WITHIN: Duration = Duration::from_millis(100);
/// A held client that has sent something and closed its side may wait for the answer, or may have
/// gone; TCP does not tell which. It keeps its slot for this long.
const HALF_CLOSED_PATIENCE: Duration = Duration::from_secs(30);
/// What a client may send while it is held; the rest waits in the kernel.
const EARLY_BYTES: usize = 16 * 1024;
/// TCP keepalive, so that a peer that has vanished, like a laptop that was closed, does not keep a
/// host on: the silence before the first probe, the time between probes, and their number.
const KEEPALIVE_IDLE_TIME: Duration = Duration::from_secs(60);
const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(10);
const KEEPALIVE_PROBES: u32 = 12;

/// Serves each door at its address, in tasks of the current `LocalSet`. Ending the returned tasks
/// closes the addresses, but no connection.
pub fn listen(doors: &Doors, all: impl Iterator<Item = (String, DoorForward)>) -> JoinSet<()> {
    let mut listeners = JoinSet::new();
    let all: Vec<(String, DoorForward)> = all.collect();
    let reserved_count = (SHARED_PLACES / all.len().max(1)).max(1);
    let shared = Arc::new(Semaphore::new(SHARED_PLACES));
    let crowded = Arc::new(Notify::new());

    for (name, forward) in all {
        let slots = Slots {
            reserved: Arc::new(Semaphore::new(reserved_count)),
            reserved_count,
            shared: shared.clone(),
            crowded: crowded.clone(),
        };
        listeners.spawn_local(serve(doors.clone(), name, forward, slots));
    }
    listeners
}

/// The slots for the connections of one door.
struct Slots {
    /// The slots that no other door may take.
    reserved: Arc<Semaphore>,
    reserved_count: usize,
    shared: Arc<Semaphore>,
    /// Tells held clients that have closed their side to give their slots up.
    crowded: Arc<Notify>,
}

impl Slots {
    async fn acquire(&self) -> Option<OwnedSemaphorePermit> {
        let free = |slots: &Arc<Semaphore>| slots.clone().try_acquire_owned().ok();
        if let Some(slot) = free(&self.reserved).or_else(|| free(&self.shared)) {
            return Some(slot);
        }

        self.crowded.notify_waiters();
        let freed = async {
            tokio::select! {
                slot = self.reserved.clone().acquire_owned() => slot,
                slot = self.shared.clone().acquire_owned() => slot,
            }
        };
        timeout(SLOT_WITHIN, freed).await.ok()?.ok()
    }
}

async fn serve(doors: Doors, door: String, forward: DoorForward, slots: Slots) {
    let listener = bind_door(&doors, &door, &forward).await;

    // Only the first of several refusals in a row is logged.
    let mut was_full = false;
    loop {
        let Ok((client, from)) = listener.accept().await else {
            socket::pause().await;
            continue;
        };
        let Some(slot) = slots.acquire().await else {
            if !std::mem::replace(&mut was_full, true) {
                tracing::warn!(
                    "door {door} refuses connections: its own {} and the {SHARED_PLACES} shared \
                     ones are all in use",
                    slots.reserved_count
                );
            }
            continue;
        };
        was_full = false;

        let doors = doors.clone();
        let door = door.clone();
        let to = forward.to.clone();
        let crowded = slots.crowded.clone();
        tokio::task::spawn_local(async move {
            let from = from.ip();
            if doors.ignored.get(&door).is_some_and(|ignored| ignored.has_client(from)) {
                pass_if_open(&doors, &door, client, &to).await;
            } else if let Err(why) = pass(&doors, &door, (client, from), &to, &crowded).await {
                tracing::warn!(
                    "{}",
                    escaped(&format!("door {door} closed a connection of {from}: {why}"))
                );
            }
            drop(slot);
        });
    }
}

/// Binds the address of a door, and retries until that works.
async fn bind_door(
    doors: &Doors,
    door: &str,
    DoorForward { listen, to }: &DoorForward,
) -> TcpListener {
    let refused = |fault: std::io::Error| {
        let sentence = format!("door {door} cannot listen at {listen}: {fault}");
        let remedy = "give it another `listen` in spot.yaml, or stop what listens there".to_owned();
        doors.faults.report(Some(door), ServiceTrouble { sentence, remedy })
    };

    let listener = socket::once_available(*listen, refused).await;
    let listen = listener.local_addr().unwrap_or(*listen);
    tracing::info!("door {door} listens at {listen} and leads to {to}");
    listener
}

/// One connection, from its beginning to its end; an error says why it was not passed on.
async fn pass(
    doors: &Doors,
    door: &str,
    (mut client, from): (TcpStream, IpAddr),
    to: &str,
    crowded: &Notify,
) -> Result<(), String> {
    doors.note_client(door, from);
    let _in_use = doors.visits.open_connection(door);
    set_socket_options(&client);

    let mut early = Vec::new();
    let mut service = tokio::select! {
        // The door is asked first, so that even a client that disconnects at once wakes the host.
        biased;
        service = connect_when_open(doors, door, to) => service?,
        () = buffer_until_gone(&mut client, &mut early, HALF_CLOSED_PATIENCE, crowded) => {
            return if early.is_empty() { Ok(()) } else { Err("the client had closed its side, and \
                the service behind the door did not respond in time".to_owned()) };
        }
    };
    set_socket_options(&service);

    // An error from here on means that one of the two has gone.
    if service.write_all(&early).await.is_ok() {
        let _ = copy(&mut client, &mut service).await;
    }
    Ok(())
}

/// The connection of an ignored client is not held, and does not count as use.
async fn pass_if_open(doors: &Doors, door: &str, mut client: TcpStream, to: &str) {
    let is_open =
        doors.current_state(door).await.view.is_some_and(|view| view.state == DoorState::Open);
    if is_open && let Ok(mut service) = probe::connect(to).await {
        set_socket_options(&client);
        set_socket_options(&service);
        let _ = copy(&mut client, &mut service).await;
    }
}

/// Passes bytes both ways. A client may wait long for its answer; but one that leaves its side open
/// after the service has closed must not keep the host on.
async fn copy(client: &mut TcpStream, service: &mut TcpStream) -> std::io::Result<()> {
    async fn one_way<'a>(
        mut from: ReadHalf<'a>,
        mut to: WriteHalf<'_>,
    ) -> std::io::Result<ReadHalf<'a>> {
        tokio::io::copy(&mut from, &mut to).await?;
        to.shutdown().await.map(|()| from)
    }

    let (from_client, to_client) = client.split();
    let (from_service, to_service) = service.split();
    let mut up = pin!(one_way(from_client, to_service));
    let mut down = pin!(one_way(from_service, to_client));

    tokio::select! {
        sent = &mut up => {
            let from_client = sent?;
            tokio::select! {
                answered = down => answered.map(drop),
                // The keepalive has found that the client is gone, while its service is silent.
                gone = from_client.ready(Interest::ERROR) => gone.map(drop),
            }
        }
        answered = &mut down => {
            answered?;
            timeout(KEEPALIVE_IDLE_TIME, up).await?.map(drop)
        }
    }
}

/// Waits until the door is open and its service takes a connection.
async fn connect_when_open(doors: &Doors, door: &str, to: &str) -> Result<TcpStream, String> {
    let until = real_time::now() + WAITS_AT_MOST;
    loop {
        let DoorOutcome { view, probe_failure } = doors.wait_for(door, until, || true).await;
        let why = view.as_ref().and_then(|view| view.why.clone()).or(probe_failure);
        let why = match (view.map(|view| view.state), why) {
            (Some(DoorState::Refused), why) => return Err(why.unwrap_or_default()),
            (Some(DoorState::Open), None) => match probe::connect(to).await {
                Ok(service) => return Ok(service),
                Err(why) => format!("{to}: {why}"),
            },
            (_, Some(why)) => why,
            (_, None) => {
                return Err(format!(
                    "its guest or host was not ready within {}; `spot status` says why",
                    about(WAITS_AT_MOST)
                ));
            }
        };

        if real_time::now() >= until {
            return Err(why);
        }
        socket::pause().await;
    }
}

/// Buffers what a waiting client sends, and returns when it has gone. One that has sent something
/// and then closes its side counts as gone after `patience`, or as soon as its slot is needed.
async fn buffer_until_gone(
    client: &mut TcpStream,
    early: &mut Vec<u8>,
    patience: Duration,
    crowded: &Notify,
) {
    loop {
        if early.len() < EARLY_BYTES {
            match client.read_buf(early).await {
                Ok(1..) => {}
                Ok(0) if !early.is_empty() => break,
                Ok(0) | Err(_) => return,
            }
            continue;
        }

        // The rest stays unread, so its end is known only from the socket's state.
        match client.ready(Interest::READABLE).await {
            Ok(state) if state.is_read_closed() => break,
            Ok(_) => socket::pause().await,
            Err(_) => return,
        }
    }

    let _ = timeout(patience, crowded.notified()).await;
}

fn set_socket_options(stream: &TcpStream) {
    let alive = TcpKeepalive::new()
        .with_time(KEEPALIVE_IDLE_TIME)
        .with_interval(KEEPALIVE_INTERVAL)
        .with_retries(KEEPALIVE_PROBES);
    // These fail only on a connection that has ended.
    let _ = SockRef::from(stream).set_tcp_keepalive(&alive);
    let _ = stream.set_nodelay(true);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_client_that_has_closed_keeps_its_place_only_briefly() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        for bytes in [5, 2 * EARLY_BYTES] {
            let mut client = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
            let (mut held, _) = listener.accept().await.unwrap();
            client.write_all(&vec![b'x'; bytes]).await.unwrap();
            drop(client);

            let mut early = Vec::new();
            let never = Notify::new();
            let left = buffer_until_gone(&mut held, &mut early, Duration::from_millis(1), &never);
            timeout(Duration::from_secs(20), left).await.expect("it has gone");
        }
    }
}
