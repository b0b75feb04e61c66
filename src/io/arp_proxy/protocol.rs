//! Decides what the ARP proxy sends for a guest that is off, and when. It has no socket and no
//! clock.
//!
//! The proxy answers only while nobody else does. It sends ARP requests for the address before it
//! begins, regularly afterwards, and before it answers a client. The first ARP packet from that
//! address silences it.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::time::Duration;

use spot_model::Mac;
use spot_model::door::{ArpProxyOrder, ArpProxyReport, Caller, Duty, Gateway};

use super::frames::{self, Arp, Frame, Request};
use super::network::Interface;

/// The address is free after this many questions without an answer …
pub const PROBES_UNTIL_FREE: u8 = 3;
/// … which are this far apart. No question follows another sooner.
pub const ANSWERS_WITHIN: Duration = Duration::from_secs(1);
const PROBE_INTERVAL: Duration = Duration::from_secs(30);
/// The interval of the requests while the guest is starting or stopping.
const TRANSITION_PROBE_INTERVAL: Duration = Duration::from_secs(2);
/// A guest that answers this many times although it counts as off is not going down.
const ANSWERS_WHILE_STOPPING: u32 = 300;
/// A client gets its answer only when a device that has the address had this long to speak up.
const HEAD_START: Duration = Duration::from_millis(100);
/// How many clients may wait for the end of the head start. Further ones get no answer, and ask
/// again.
const WAITING_AT_MOST: usize = 64;
/// A guest that has run for this long without a sign of life has another address.
const GUEST_BOOT_TIMEOUT: Duration = Duration::from_mins(10);

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    Send(Vec<u8>),
    Call(Caller),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    /// It is not known yet whether the address is free.
    Asking,
    Proxying,
    /// The guest itself has answered, this many times.
    SleeperAnswers(u32),
    /// Another device has the address.
    Taken(Mac),
}

pub struct ArpProxy {
    interface: Interface,
    order: ArpProxyOrder,
    stage: Stage,
    /// The time of the last question, or of the beginning.
    asked: Duration,
    next_question: Duration,
    /// The questions in a row without an answer.
    unanswered: u8,
    /// The clients that get their answer when the head start is over.
    waiting: BTreeMap<Ipv4Addr, Mac>,
    /// The last time at which the guest counted as off.
    last_off: Duration,
}

impl ArpProxy {
    pub fn new(interface: Interface, order: ArpProxyOrder, now: Duration) -> ArpProxy {
        ArpProxy {
            interface,
            order,
            stage: Stage::Asking,
            asked: now,
            next_question: now,
            unanswered: 0,
            waiting: BTreeMap::new(),
            last_off: now,
        }
    }

    /// Whether this proxy can continue under `order`; if not, a new one must be made.
    pub fn is_for(&self, interface: &Interface, order: &ArpProxyOrder) -> bool {
        let old = &self.order.sleeper;
        let new = &order.sleeper;
        let is_same_card = (old.address, old.mac) == (new.address, new.mac);
        let is_same_link =
            (&interface.name, interface.mac) == (&self.interface.name, self.interface.mac);
        is_same_card && is_same_link && order.ports == self.order.ports
    }

    pub fn follow(&mut self, interface: Interface, order: ArpProxyOrder) {
        self.interface = interface;
        self.order = order;
        self.next_question = self.next_question.min(self.asked + self.interval());
    }

    /// Whether there is nothing left to do under the present order.
    pub fn is_over(&self) -> bool {
        match self.order.duty {
            Duty::Silent => true,
            Duty::Proxy | Duty::ProxyWhileStarting => false,
            Duty::Finish => {
                self.stage != Stage::Proxying || self.asked > self.last_off + GUEST_BOOT_TIMEOUT
            }
        }
    }

    pub fn report(&self) -> ArpProxyReport {
        match self.stage {
            Stage::Asking => ArpProxyReport::Silent,
            Stage::Proxying => ArpProxyReport::Proxying,
            Stage::SleeperAnswers(_) => ArpProxyReport::SleeperAnswers,
            Stage::Taken(mac) => ArpProxyReport::Taken(mac),
        }
    }

    /// When [`ArpProxy::tick`] has something to do.
    pub fn next_due(&self) -> Duration {
        if self.waiting.is_empty() {
            return self.next_question;
        }
        self.next_question.min(self.asked + HEAD_START)
    }

    pub fn tick(&mut self, now: Duration) -> Vec<Action> {
        let mut actions = Vec::new();
        if self.order.duty != Duty::Finish {
            self.last_off = now;
        }
        if self.is_over() {
            return actions;
        }

        if now >= self.next_question {
            if self.stage != Stage::Proxying && self.unanswered >= PROBES_UNTIL_FREE {
                self.stage = Stage::Proxying;
                actions.push(Action::Send(frames::rarp(self.order.sleeper.mac)));
            }
            // The request follows the RARP frame on purpose: if the guest has just come up, its
            // answer moves its MAC address back to its own port in the switches.
            actions.push(self.ask(now));
        }

        if now >= self.asked + HEAD_START {
            let sleeper = (self.order.sleeper.mac, self.order.sleeper.address);
            for (client, mac) in std::mem::take(&mut self.waiting) {
                let reply = frames::arp_reply(self.interface.mac, sleeper, (mac, client));
                actions.push(Action::Send(reply));
            }
        }

        actions
    }

    pub fn hear(&mut self, frame: &Frame, now: Duration) -> Vec<Action> {
        if self.is_over() {
            return Vec::new();
        }

        let call = match frame {
            // Some switches send a frame back to its sender.
            Frame::Arp(arp) if arp.source == self.interface.mac => return Vec::new(),
            Frame::Arp(arp) if arp.sender == self.order.sleeper.address => {
                self.fall_silent(arp.sender_mac);
                return Vec::new();
            }
            _ if self.stage != Stage::Proxying => return Vec::new(),
            Frame::Arp(arp) if self.gets_answer(arp) => {
                if self.waiting.len() < WAITING_AT_MOST {
                    self.waiting.insert(arp.sender, arp.sender_mac);
                }
                None
            }
            Frame::Request(request) if self.is_call(request) => {
                Some(Action::Call(Caller { client: request.from.into(), port: Some(request.port) }))
            }
            Frame::Arp(_) | Frame::Request(_) => return Vec::new(),
        };

        // Ask again, because the guest may have started or another device may have taken the
        // address without announcing it.
        let question = (now >= self.asked + ANSWERS_WITHIN).then(|| self.ask(now));
        call.into_iter().chain(question).collect()
    }

    fn ask(&mut self, now: Duration) -> Action {
        self.unanswered = self.unanswered.saturating_add(1);
        self.asked = now;
        self.next_question = now + self.interval();
        let Interface { mac, address, .. } = self.interface;
        Action::Send(frames::arp_request(mac, address, self.order.sleeper.address))
    }

    fn interval(&self) -> Duration {
        match self.stage {
            Stage::Proxying if self.order.duty == Duty::Proxy => PROBE_INTERVAL,
            Stage::Proxying => TRANSITION_PROBE_INTERVAL,
            Stage::Asking => ANSWERS_WITHIN,
            Stage::SleeperAnswers(_) | Stage::Taken(_) if self.unanswered > 0 => ANSWERS_WITHIN,
            Stage::SleeperAnswers(times) if times < ANSWERS_WHILE_STOPPING => {
                TRANSITION_PROBE_INTERVAL
            }
            Stage::SleeperAnswers(_) | Stage::Taken(_) => PROBE_INTERVAL,
        }
    }

    fn fall_silent(&mut self, holder: Mac) {
        self.stage = match self.stage {
            // The first holder is kept until the address is free, so that a flood of packets from
            // changing senders changes nothing.
            Stage::Taken(first) => Stage::Taken(first),
            _ if !self.order.sleeper.cards.contains(&holder) => Stage::Taken(holder),
            Stage::SleeperAnswers(times) => Stage::SleeperAnswers(times.saturating_add(1)),
            Stage::Asking | Stage::Proxying => Stage::SleeperAnswers(1),
        };

        self.waiting.clear();
        self.unanswered = 0;
        self.next_question = self.asked + self.interval();
    }

    /// Whether the proxy answers this packet. It never answers a probe (RFC 5227), whose sender
    /// would give the address up and may be the guest itself.
    fn gets_answer(&self, arp: &Arp) -> bool {
        let is_question = arp.is_request && arp.target == self.order.sleeper.address;
        let is_probe = arp.sender.is_unspecified();
        let is_from_sleeper = self.order.sleeper.cards.contains(&arp.sender_mac);
        let is_client = self.is_gateway(arp.sender) || !self.is_ignored(arp.sender);
        is_question && is_client && !is_probe && !is_from_sleeper
    }

    fn is_call(&self, request: &Request) -> bool {
        let ArpProxyOrder { sleeper, ports, gateway, .. } = &self.order;
        let is_for_sleeper = (request.to, request.to_mac) == (sleeper.address, sleeper.mac);
        let is_its_port = ports.iter().any(|range| range.contains(request.port));
        let is_ignored_gateway = self.is_gateway(request.from) && *gateway != Gateway::Wakes;
        is_for_sleeper && is_its_port && !is_ignored_gateway && !self.is_ignored(request.from)
    }

    fn is_gateway(&self, address: Ipv4Addr) -> bool {
        self.interface.gateways.contains(&address)
            || self.order.gateway == Gateway::IgnoredAt(address)
    }

    fn is_ignored(&self, address: Ipv4Addr) -> bool {
        self.interface.own_addresses.contains(&address)
            || self.order.ignored.has_client(address.into())
    }
}

#[cfg(test)]
mod tests;
