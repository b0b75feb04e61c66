//! A home in which a power-off is safe, for the tests of this crate and of the code that sends
//! cleared requests.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_model::operation::Operation;
use spot_model::quorum::MemberVotes;
use spot_model::request::{Move, Request};
use spot_model::{
    Answer, CorosyncConf, DeviceLink, Evidence, EvidenceKind, GuestKind, Here, HostName, LiveGuest,
    Membership, Mode, Moment, Observation, ObservedGuest, ObservedHost, Permissions, Question,
    RunState, StampedAnswer, Vmid,
};

use crate::{Bounds, Cleared, QnetdIn, Ruling, check_by};

/// Everything by which a case is judged; each test changes one thing.
#[derive(Clone)]
pub(crate) struct World {
    pub(crate) seen: Observation,
    pub(crate) bounds: Bounds,
    pub(crate) under_way: Vec<Operation>,
    pub(crate) request: Request,
}

pub(crate) fn host(name: &str) -> HostName {
    HostName::from(name)
}

pub(crate) fn at(seconds: u64) -> Moment {
    let civil = Timestamp::from_second(1_800_000_000).unwrap() + Duration::from_secs(seconds);
    Moment { civil, monotonic: Duration::from_secs(seconds) }
}

pub(crate) const NOW: u64 = 5000;

/// host1 has 3 votes, host2 and host3 one each; all are up. Guest 201 runs on host2, 203 is stopped
/// on host3.
pub(crate) fn home(request: Request) -> World {
    let names = ["host1", "host2", "host3"];
    let mut seen = Observation::blank(at(NOW));
    seen.quorate = Some(true);
    seen.config_version = Some(4);
    seen.seen_from = Some(host("host1"));
    for name in names {
        let observed =
            ObservedHost { uptime_seconds: Some(4000), ..ObservedHost::plain(name, Some(true)) };
        seen.hosts.insert(host(name), observed);
    }

    let guest = |on: &str, status| ObservedGuest::plain(GuestKind::Vm, host(on), status);
    seen.guests.insert(Vmid(201), guest("host2", RunState::Running));
    seen.guests.insert(Vmid(203), guest("host3", RunState::Stopped));

    let stamp = |answer| StampedAnswer { asked: at(NOW), answer: Ok(answer) };
    for name in names {
        let question = Question::Evidence(host(name));
        seen.answers.insert(question, stamp(Answer::Evidence(evidence().into())));
        let members = names.iter().map(|name| (host(name), true)).collect();
        let view = Membership { quorate: Ok(true), config_version: Some(4), members };
        seen.answers.insert(Question::Membership(host(name)), stamp(Answer::Membership(view)));
        let link = Answer::Device(DeviceLink::Connected);
        seen.answers.insert(Question::Device(host(name)), stamp(link));
    }

    let everything = BTreeMap::from([("VM.Audit".to_owned(), true)]);
    let permissions = Permissions {
        token: "spot@pve!spot".into(),
        by_path: BTreeMap::from([("/vms".to_owned(), everything)]),
        expires: None,
    };
    seen.answers.insert(Question::Permissions, stamp(Answer::Permissions(permissions)));

    let stopped = LiveGuest {
        kind: GuestKind::Vm,
        status: RunState::Stopped,
        memory_bytes: None,
        lock: None,
        template: false,
    };
    let live = BTreeMap::from([(Vmid(203), stopped)]);
    seen.answers.insert(Question::LiveGuests(host("host3")), stamp(Answer::LiveGuests(live)));

    let all = || BTreeSet::from([host("host2"), host("host3")]);
    let bounds = Bounds {
        mode: Mode::Act,
        spare: 0,
        spare_waived: BTreeSet::new(),
        evidence: EvidenceKind::Runtime,
        may_power_off: all(),
        may_stop_guests: BTreeSet::from([Vmid(201)]),
        may_hibernate_guests: BTreeSet::from([Vmid(201)]),
        may_restart_guests: BTreeSet::from([Vmid(201)]),
        may_start_guests: BTreeSet::from([Vmid(203)]),
        never: BTreeSet::from([host("host1")]),
        frozen: BTreeSet::new(),
        hooks_open: BTreeSet::new(),
        drained: BTreeSet::new(),
        tasks_ignored: BTreeSet::new(),
        backups_ignored: BTreeSet::new(),
        locks_ignored: BTreeSet::new(),
        commanded: BTreeSet::new(),
        commanded_guests: BTreeSet::new(),
        left_for_test: Default::default(),
        here: Here::Host(host("host1")),
        qnetd_on: BTreeSet::new(),
        qnetd_in: QnetdIn::None,
        known_off: BTreeSet::new(),
        last_left: BTreeMap::new(),
        device_votes: Some(0),
        config_changed_at: None,
        clock_sound: true,
        machines: Default::default(),
    };

    World { seen, bounds, under_way: vec![], request }
}

pub(crate) fn evidence() -> Evidence {
    let votes = [("host1", 3), ("host2", 1), ("host3", 1)];
    Evidence {
        expected: 5,
        highest_expected: 5,
        total: 5,
        quorum: 3,
        quorate: true,
        flags: BTreeSet::from(["Quorate".to_owned()]),
        ring: "1.51".into(),
        members: votes
            .map(|(name, votes)| (host(name), MemberVotes { votes, device: None }))
            .into(),
        device_votes: None,
        conf: CorosyncConf {
            config_version: Some(4),
            votes: votes.map(|(name, votes)| (name.to_owned(), votes)).into(),
            ..CorosyncConf::default()
        },
        guests: Ok(BTreeMap::from([(Vmid(203), RunState::Stopped)])),
        addresses: vec![],
        cards: vec![],
    }
}

pub(crate) fn power_off() -> World {
    home(Request::PowerOff { host: host("host3") })
}

pub(crate) fn wake() -> World {
    let mut world = home(Request::Wake { host: host("host3"), targets: vec![], step: None });
    world.look("host3").member = Some(false);
    world
}

/// Cleared requests, and the time of the observation they are based on, for tests of the sender.
pub fn cleared() -> (Moment, Vec<Cleared>) {
    let rulings = [power_off(), wake()].map(|world| world.ruling(&|_| true));
    (at(NOW), rulings.into_iter().flat_map(|ruling| ruling.cleared).collect())
}

impl World {
    /// The observation of a host, for a test to change.
    pub(crate) fn look(&mut self, name: &str) -> &mut ObservedHost {
        self.seen.hosts.get_mut(&host(name)).unwrap()
    }

    pub(crate) fn ruling(&self, applies: &dyn Fn(&str) -> bool) -> Ruling {
        let requests = [(Move::PowerOff(host("host3")), self.request.clone())];
        let under_way: Vec<&Operation> = self.under_way.iter().collect();
        check_by(&|clause| applies(clause.name), &requests, &under_way, &self.seen, &self.bounds)
    }
}
