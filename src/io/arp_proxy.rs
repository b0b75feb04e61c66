//! Stands in for a guest or machine that is off: answers ARP requests for its address with its true
//! MAC address, and hears the connections that clients then try to open. No byte is passed on, and
//! no client learns anything that has to be undone after a crash.
//!
//! `protocol` decides what is sent and when, `frames` has the bytes, `socket` the kernel's filter,
//! and `network` finds the interface. This file joins them with the real time.

mod frames;
pub mod network;
mod protocol;
mod socket;

use std::io;
use std::time::Duration;

use frames::Frame;
use network::Interface;
use protocol::{Action, ArpProxy};
pub use socket::is_permitted;
use socket::{FilteredSocket, Hearing};
use spot_model::Mac;
use spot_model::door::{ArpProxyOrder, ArpProxyReport, Caller, Duty, Sleeper};
use tokio::sync::watch;
use tokio::time::{Instant, timeout_at};

/// The interface, its address and the permission are checked again after this time.
const INTERFACE_CHECK_INTERVAL: Duration = Duration::from_secs(30);
/// At most this many frames are read …
const FRAMES_AT_ONCE: usize = 32;
/// … in this time, so that a flood delays no turn. The kernel drops the others.
const FRAME_BATCH_INTERVAL: Duration = Duration::from_millis(20);
/// The shortest time between two turns that the listener asks for.
const MIN_TURN_INTERVAL: Duration = Duration::from_secs(1);

/// What a listener needs of the service.
pub trait Doorbell {
    /// Notes a request, and returns whether its sender is new since the last turn.
    fn call(&self, caller: Caller) -> bool;
    /// Notes what the listener has found, and returns whether that is new.
    fn report(&self, report: ArpProxyReport) -> bool;
    /// Begins the next turn at once.
    fn ring(&self);
}

/// Follows the orders for one door until their sender is dropped.
pub async fn listen(mut orders: watch::Receiver<ArpProxyOrder>, bell: impl Doorbell) {
    let mut listener = Listener { bell, session: None, began: now(), rung: None, ring_due: None };
    loop {
        let order = orders.borrow_and_update().clone();
        listener.apply_order(&order);
        tokio::select! {
            changed = orders.changed() => if changed.is_err() { return },
            () = listener.work(&order, now() + INTERFACE_CHECK_INTERVAL) => {}
        }
    }
}

/// The MAC address that answers for the address of `sleeper`, if any does.
pub async fn who_answers(interface: &Interface, sleeper: &Sleeper) -> io::Result<Option<Mac>> {
    let socket = FilteredSocket::open(interface, sleeper.address)?;
    for _ in 0..protocol::PROBES_UNTIL_FREE {
        socket.send(&frames::arp_request(interface.mac, interface.address, sleeper.address))?;

        let until = now() + protocol::ANSWERS_WITHIN;
        while let Ok(frame) = timeout_at(until, socket.receive()).await {
            match frame? {
                Some(Frame::Arp(arp)) if arp.sender == sleeper.address => {
                    return Ok(Some(arp.sender_mac));
                }
                Some(_) | None => {}
            }
        }
    }
    Ok(None)
}

struct Listener<B> {
    bell: B,
    /// `None` while there is nothing to do at the address.
    session: Option<Session>,
    /// The zero of the protocol's time.
    began: Instant,
    /// When the listener last asked for a turn.
    rung: Option<Instant>,
    /// When it will ask for the next one.
    ring_due: Option<Instant>,
}

struct Session {
    socket: FilteredSocket,
    protocol: ArpProxy,
}

impl<B: Doorbell> Listener<B> {
    /// Begins, continues or ends the session, as `order` and the network of this machine demand.
    fn apply_order(&mut self, order: &ArpProxyOrder) {
        let former = self.session.take();
        match self.session_for(order, former) {
            Ok(session) => self.session = session,
            Err(report) => return self.report(report),
        }

        // Even without actions, this sets the socket's filter and reports the state.
        self.act(Vec::new(), order);
    }

    fn session_for(
        &self,
        order: &ArpProxyOrder,
        former: Option<Session>,
    ) -> Result<Option<Session>, ArpProxyReport> {
        let interface = Interface::in_subnet_of(order.sleeper.address)
            .map_err(failure)?
            .ok_or(ArpProxyReport::NoInterface)?;
        if let Some(mut session) =
            former.filter(|session| session.protocol.is_for(&interface, order))
        {
            session.protocol.follow(interface, order.clone());
            return Ok(Some(session));
        }

        if !matches!(order.duty, Duty::Proxy | Duty::ProxyWhileStarting) {
            // No socket is needed yet, but a missing permission is reported now, before the door is
            // needed.
            return if is_permitted() { Ok(None) } else { Err(ArpProxyReport::NotPermitted) };
        }

        let socket = FilteredSocket::open(&interface, order.sleeper.address).map_err(failure)?;
        let protocol = ArpProxy::new(interface, order.clone(), now() - self.began);
        Ok(Some(Session { socket, protocol }))
    }

    /// Handles frames and timers for some time.
    async fn work(&mut self, order: &ArpProxyOrder, until: Instant) {
        let mut frames = 0;
        let mut counted_since = now();
        while now() < until {
            if now() >= counted_since + FRAME_BATCH_INTERVAL {
                frames = 0;
                counted_since = now();
            }

            let protocol_due =
                self.session.as_ref().map(|session| self.began + session.protocol.next_due());
            let due = protocol_due.into_iter().chain(self.ring_due).fold(until, Instant::min);
            let received = match &self.session {
                Some(session) if frames < FRAMES_AT_ONCE => {
                    timeout_at(due, session.socket.receive()).await.ok()
                }
                Some(_) => sleep_until(counted_since + FRAME_BATCH_INTERVAL).await,
                None => sleep_until(due).await,
            };

            frames += usize::from(received.is_some());
            match received.transpose() {
                Ok(frame) => self.step(frame.flatten(), order),
                Err(why) => self.fail(why),
            }

            if self.ring_due.take_if(|due| *due <= now()).is_some() {
                self.rung = Some(now());
                self.bell.ring();
            }
        }
    }

    fn step(&mut self, frame: Option<Frame>, order: &ArpProxyOrder) {
        let Some(Session { protocol, .. }) = &mut self.session else { return };
        let time = now() - self.began;
        let mut actions = frame.map(|frame| protocol.hear(&frame, time)).unwrap_or_default();
        actions.extend(protocol.tick(time));
        self.act(actions, order);
    }

    fn act(&mut self, actions: Vec<Action>, order: &ArpProxyOrder) {
        self.session.take_if(|session| session.protocol.is_over());
        let Some(session) = &mut self.session else { return self.report(ArpProxyReport::Silent) };

        let report = session.protocol.report();
        let hearing = match report {
            ArpProxyReport::Proxying => Hearing::Requests(&order.ports),
            _ => Hearing::ArpOnly,
        };
        let mut outcome = session.socket.hear(hearing);

        let mut needs_turn = false;
        for action in actions {
            match action {
                Action::Send(frame) => outcome = outcome.and_then(|()| session.socket.send(&frame)),
                Action::Call(caller) => {
                    let wakes =
                        order.duty == Duty::Proxy && !order.reconnecting.contains(&caller.client);
                    needs_turn |= self.bell.call(caller) && wakes;
                }
            }
        }
        if needs_turn {
            self.ring_soon();
        }

        match outcome {
            Ok(()) => self.report(report),
            Err(why) => self.fail(why),
        }
    }

    fn fail(&mut self, why: io::Error) {
        self.session = None;
        self.report(failure(why));
    }

    fn report(&mut self, report: ArpProxyReport) {
        if self.bell.report(report) {
            self.ring_soon();
        }
    }

    fn ring_soon(&mut self) {
        self.ring_due = Some(self.rung.map_or_else(now, |rung| rung + MIN_TURN_INTERVAL));
    }
}

fn failure(why: io::Error) -> ArpProxyReport {
    if socket::is_refusal(&why) {
        ArpProxyReport::NotPermitted
    } else {
        ArpProxyReport::Failed(why.to_string())
    }
}

async fn sleep_until<T>(until: Instant) -> Option<T> {
    timeout_at(until, std::future::pending()).await.ok()
}

#[expect(clippy::disallowed_methods, reason = "the network is real, whatever the cluster's clock")]
fn now() -> Instant {
    Instant::now()
}
