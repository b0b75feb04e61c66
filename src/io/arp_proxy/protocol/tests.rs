//! The protocol in a network of frames, with a clock that leaps.

use spot_model::door::{AddressRange, Ignored, PortRange, Sleeper};

use super::*;

const OWN: Mac = Mac([2, 0, 0, 0, 0, 11]);
const GUEST: Mac = Mac([2, 0, 0, 0, 0, 60]);
const ROUTER: u8 = 1;
const MONITOR: u8 = 5;
const SPOT: u8 = 11;
const TV: u8 = 40;
const ADDRESS: u8 = 60;

fn ip(last: u8) -> Ipv4Addr {
    if last == 0 { Ipv4Addr::UNSPECIFIED } else { Ipv4Addr::new(192, 0, 2, last) }
}

fn card(last: u8) -> Mac {
    Mac([2, 0, 0, 0, 0, last])
}

fn question(sender_mac: Mac, sender: u8) -> Frame {
    let sender = ip(sender);
    let target = ip(ADDRESS);
    Frame::Arp(Arp { source: sender_mac, is_request: true, sender_mac, sender, target })
}

fn request(from: u8, port: &str) -> Frame {
    let port = PortRange::parse(port).unwrap().first_port();
    Frame::Request(Request { to_mac: GUEST, from: ip(from), to: ip(ADDRESS), port })
}

struct Network {
    door: ArpProxy,
    now: Duration,
    /// The card that answers for the address.
    holder: Option<Mac>,
    /// What the door did, each with its second.
    log: Vec<String>,
}

impl Network {
    fn new() -> Network {
        let interface = Interface {
            name: "vmbr0".into(),
            mac: OWN,
            address: ip(SPOT),
            own_addresses: [ip(SPOT)].into(),
            gateways: [ip(ROUTER)].into(),
        };
        let clients = vec![AddressRange::parse("192.0.2.4/30").unwrap()];
        let order = ArpProxyOrder {
            duty: Duty::Proxy,
            sleeper: Sleeper { address: ip(ADDRESS), mac: GUEST, cards: [GUEST, card(61)].into() },
            ports: ["8096", "27015/udp"].map(|ports| PortRange::parse(ports).unwrap()).into(),
            gateway: Gateway::Ignored,
            ignored: Ignored { clients, ..Ignored::default() },
            reconnecting: Default::default(),
        };

        let door = ArpProxy::new(interface, order, Duration::ZERO);
        Network { door, now: Duration::ZERO, holder: None, log: Vec::new() }
    }

    /// At second 10.
    fn standing_in() -> Network {
        let mut network = Network::new();
        network.until(10);
        network
    }

    fn order(&mut self, change: impl Fn(&mut ArpProxyOrder)) {
        let mut order = self.door.order.clone();
        change(&mut order);
        self.door.follow(self.door.interface.clone(), order);
    }

    fn carry_out(&mut self, actions: Vec<Action>) {
        let own_question = Action::Send(frames::arp_request(OWN, ip(SPOT), ip(ADDRESS)));
        for action in actions {
            let what = match &action {
                _ if action == own_question => "asks".to_owned(),
                Action::Send(frame) if *frame == frames::rarp(GUEST) => "rarp".to_owned(),
                Action::Send(frame) => {
                    let Some(Frame::Arp(arp)) = frames::parse(frame) else { panic!("{frame:?}") };
                    assert_eq!((arp.source, arp.sender_mac, arp.is_request), (OWN, GUEST, false));
                    format!("answers {}", arp.target.octets()[3])
                }
                Action::Call(caller) => format!("call {}", caller.port.unwrap()),
            };
            self.log.push(format!("{} {what}", self.now.as_secs_f32()));

            if action == own_question
                && let Some(holder) = self.holder
            {
                self.hear(question(holder, ADDRESS));
            }
        }
    }

    fn hear(&mut self, frame: Frame) {
        let actions = self.door.hear(&frame, self.now);
        self.carry_out(actions);
    }

    /// Lets time pass; returns what the door has done since the last call.
    fn until(&mut self, second: u64) -> String {
        while !self.door.is_over() && self.door.next_due() <= Duration::from_secs(second) {
            self.now = self.now.max(self.door.next_due());
            let actions = self.door.tick(self.now);
            self.carry_out(actions);
        }

        self.now = Duration::from_secs(second);
        std::mem::take(&mut self.log).join(", ")
    }
}

#[test]
fn it_asks_three_times_before_it_answers_anybody() {
    let mut network = Network::new();
    network.hear(question(card(TV), TV));
    network.hear(request(TV, "8096"));
    assert_eq!(network.until(65), "0 asks, 1 asks, 2 asks, 3 rarp, 3 asks, 33 asks, 63 asks");
}

#[test]
fn a_question_is_answered_and_only_a_request_to_a_port_of_the_door_is_a_call() {
    let mut network = Network::standing_in();
    network.hear(question(card(TV), TV));
    assert_eq!(network.until(11), "10 asks, 10.1 answers 40");

    for port in ["8096", "8096/udp", "27015", "27015/udp", "80"] {
        network.hear(request(TV, port));
    }
    assert_eq!(network.until(12), "11 call 8096, 11 asks, 11 call 27015/udp");
}

#[test]
fn probes_and_ignored_clients_get_nothing_and_the_router_only_an_answer() {
    let mut network = Network::standing_in();
    for frame in [
        question(card(TV), 0),
        question(GUEST, 0),
        question(card(61), 61),
        question(card(MONITOR), MONITOR),
        question(OWN, ADDRESS),
        request(MONITOR, "8096"),
        request(SPOT, "8096"),
        request(ROUTER, "8096"),
    ] {
        network.hear(frame);
    }
    assert_eq!(network.until(11), "");

    network.hear(question(card(ROUTER), ROUTER));
    assert_eq!(network.until(12), "11 asks, 11.1 answers 1");

    network.order(|order| order.gateway = Gateway::Wakes);
    network.hear(request(ROUTER, "8096"));
    assert_eq!(network.until(13), "12 call 8096, 12 asks");

    network.order(|order| order.gateway = Gateway::IgnoredAt(ip(MONITOR)));
    network.hear(question(card(MONITOR), MONITOR));
    network.hear(request(MONITOR, "8096"));
    assert_eq!(network.until(14), "13 asks, 13.1 answers 5");
}

#[test]
fn it_answers_until_the_guest_does_and_not_only_until_it_runs() {
    let mut network = Network::standing_in();
    network.order(|order| order.duty = Duty::ProxyWhileStarting);
    assert_eq!(network.until(13), "10 asks, 12 asks");

    network.order(|order| order.duty = Duty::Finish);
    network.hear(question(card(TV), TV));
    assert_eq!(network.until(14), "13 asks, 13.1 answers 40");

    network.holder = Some(card(61));
    assert_eq!(network.until(100), "15 asks");
    assert!(network.door.is_over());
}

#[test]
fn it_gives_up_on_a_guest_that_runs_at_another_address() {
    let mut network = Network::standing_in();
    network.order(|order| order.duty = Duty::Finish);
    network.until(590);
    assert!(!network.door.is_over());

    network.until(620);
    assert!(network.door.is_over());
}

#[test]
fn it_never_begins_for_a_guest_that_may_run_and_stops_at_once_when_told() {
    let mut network = Network::new();
    network.until(2);
    network.order(|order| order.duty = Duty::Finish);
    assert_eq!(network.until(60), "");

    let mut network = Network::standing_in();
    network.hear(question(card(TV), TV));
    network.order(|order| order.duty = Duty::Silent);
    assert_eq!(network.door.tick(Duration::from_secs(11)), []);
}

#[test]
fn a_device_that_has_come_silently_loses_no_client_and_is_reported_until_it_leaves() {
    let mut network = Network::standing_in();
    network.holder = Some(card(99));
    network.hear(question(card(TV), TV));
    network.hear(request(TV, "8096"));
    network.hear(question(card(98), ADDRESS));
    assert_eq!(network.until(45), "10 asks, 40 asks");
    assert_eq!(network.door.report(), ArpProxyReport::Taken(card(99)));

    network.holder = None;
    assert_eq!(network.until(75), "70 asks, 71 asks, 72 asks, 73 rarp, 73 asks");
}

#[test]
fn it_waits_until_a_machine_that_shuts_down_no_longer_answers() {
    let mut network = Network::new();
    network.holder = Some(GUEST);
    assert_eq!(network.until(5), "0 asks, 2 asks, 4 asks");
    assert_eq!(network.door.report(), ArpProxyReport::SleeperAnswers);

    network.holder = None;
    assert_eq!(network.until(10), "6 asks, 7 asks, 8 asks, 9 rarp, 9 asks");
}

#[test]
fn a_flood_of_questions_gets_few_answers() {
    let mut network = Network::standing_in();
    (100..=250).for_each(|client| network.hear(question(card(client), client)));
    let done = network.until(11);
    assert_eq!((done.matches("asks").count(), done.matches("answers").count()), (1, 64));
}
