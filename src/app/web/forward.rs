//! Doors that listen themselves: a TCP connection wakes the host, is held while it boots, and is
//! then passed on byte by byte. The door is in use while any connection is open.
//!
//! **Does not know:** the protocol, or who connects: the service behind the door checks that.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use socket2::{SockRef, TcpKeepalive};
use spot_messages::phrase;
use spot_model::door::DoorForward;
use spot_planner::status::{DoorState, about, plain};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{ReadHalf, WriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Semaphore;

use super::doors::{DoorOutcome, Doors, WAITS_AT_MOST};
use super::{auth, probe, socket};

/// The connections of all doors together; further ones are closed at once. Each takes two of the
/// 1024 files that systemd allows.
const CONNECTIONS: usize = 256;
/// What a client may send while it is held; the rest waits in the kernel.
const EARLY_BYTES: usize = 16 * 1024;
/// A peer that has vanished, like a laptop that was closed, must not keep a host on. It is asked
/// after this silence …
const ASKED_AFTER: Duration = Duration::from_secs(60);
const ASKED_EVERY: Duration = Duration::from_secs(10);
/// … and this is how often.
const ASKED_TIMES: u32 = 12;

/// Serves each door at its address, in tasks of the current `LocalSet`.
pub fn listen(doors: &Doors, all: impl Iterator<Item = (String, DoorForward)>) {
    let places = Arc::new(Semaphore::new(CONNECTIONS));
    for (name, forward) in all {
        let _served = tokio::task::spawn_local(serve(doors.clone(), name, forward, places.clone()));
    }
}

async fn serve(doors: Doors, door: String, forward: DoorForward, places: Arc<Semaphore>) {
    let listener = bound(&door, &forward).await;
    let mut full = false;
    loop {
        let Ok((client, from)) = listener.accept().await else {
            socket::pause().await;
            continue;
        };
        let Ok(place) = places.clone().try_acquire_owned() else {
            if !std::mem::replace(&mut full, true) {
                tracing::warn!("{}", phrase!(PAGE, "door/full", door, most = CONNECTIONS));
            }
            continue;
        };
        full = false;
        let (doors, door, to) = (doors.clone(), door.clone(), forward.to.clone());
        tokio::task::spawn_local(async move {
            if let Err(why) = pass(&doors, &door, client, &to).await {
                let from = from.ip();
                tracing::warn!("{}", plain(&phrase!(PAGE, "door/dropped", door, from, why)));
            }
            drop(place);
        });
    }
}

async fn bound(door: &str, DoorForward { listen, to }: &DoorForward) -> TcpListener {
    let refused = |fault: std::io::Error| {
        let (why, so) = spot_messages::advice!(PAGE, "door/unbound", door, listen, fault);
        format!("{why}; {so}")
    };
    let listener = socket::once_available(*listen, refused).await;
    let listen = listener.local_addr().unwrap_or(*listen);
    tracing::info!("{}", phrase!(PAGE, "door/listens", door, listen, to));
    listener
}

/// One connection, from its beginning to its end; an error says why it was not passed on.
async fn pass(doors: &Doors, door: &str, mut client: TcpStream, to: &str) -> Result<(), String> {
    let _in_use = doors.visits.open_connection(door);
    tune(&client);
    let mut early = Vec::new();
    let mut service = tokio::select! {
        // The door is asked first, so that even a client that disconnects at once wakes the host.
        biased;
        service = reach(doors, door, to) => service?,
        () = leaves(&mut client, &mut early) => return Ok(()),
    };
    tune(&service);
    // An error from here on means that one of the two has gone.
    if service.write_all(&early).await.is_ok() {
        let _gone = copy(&mut client, &mut service).await;
    }
    Ok(())
}

/// Passes bytes both ways. A client may wait long for its answer; but one that leaves its side open
/// after the service has closed must not keep the host on.
async fn copy(client: &mut TcpStream, service: &mut TcpStream) -> std::io::Result<()> {
    let ((asks, hears), (answers, listens)) = (client.split(), service.split());
    let one_way = async |mut from: ReadHalf<'_>, mut to: WriteHalf<'_>| {
        tokio::io::copy(&mut from, &mut to).await?;
        to.shutdown().await
    };
    let (mut up, mut down) = (pin!(one_way(asks, listens)), pin!(one_way(answers, hears)));
    tokio::select! {
        sent = &mut up => {
            sent?;
            down.await
        }
        answered = &mut down => {
            answered?;
            tokio::time::timeout(ASKED_AFTER, up).await?
        }
    }
}

/// Waits until the door is open and its service takes a connection.
async fn reach(doors: &Doors, door: &str, to: &str) -> Result<TcpStream, String> {
    let until = auth::now() + WAITS_AT_MOST;
    loop {
        let DoorOutcome { view: shown, probe_failure: silence } =
            doors.wait_for(door, until, || true).await;
        let why = shown.as_ref().and_then(|shown| shown.why.clone()).or(silence);
        let why = match (shown.map(|shown| shown.state), why) {
            (Some(DoorState::Refused), why) => return Err(why.unwrap_or_default()),
            (Some(DoorState::Open), None) => match probe::connect(to).await {
                Ok(service) => return Ok(service),
                Err(why) => format!("{to}: {why}"),
            },
            (_, Some(why)) => why,
            (_, None) => return Err(phrase!(PAGE, "door/late", time = about(WAITS_AT_MOST))),
        };
        if auth::now() >= until {
            return Err(why);
        }
        socket::pause().await;
    }
}

/// Keeps what a held client sends, and ends when it has gone. One that has sent something and then
/// closes its side may still wait for the answer.
async fn leaves(client: &mut TcpStream, early: &mut Vec<u8>) {
    while early.len() < EARLY_BYTES {
        match client.read_buf(early).await {
            Ok(1..) => {}
            Ok(0) if !early.is_empty() => break,
            Ok(0) | Err(_) => return,
        }
    }
    std::future::pending().await
}

fn tune(stream: &TcpStream) {
    let alive = TcpKeepalive::new()
        .with_time(ASKED_AFTER)
        .with_interval(ASKED_EVERY)
        .with_retries(ASKED_TIMES);
    // These fail only on a connection that has ended.
    let _ended = (SockRef::from(stream).set_tcp_keepalive(&alive), stream.set_nodelay(true));
}
