//! Observes a service from outside: its requests, and its status after every turn.
//!
//! The simulated cluster counts the violations that it can see (`simulated::tally`). This file
//! checks the others. Every request must be on disk before it is sent, and a frozen host must be
//! left alone. Whatever is wanted but not done must have a reason at every turn, not only at the
//! end.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use rusqlite::{Connection, OpenFlags};
use spot_model::request::{Migration, Request};
use spot_model::{HostName, Vmid};
use spot_planner::ledger::Wants;
use spot_planner::status::{HostView, Published, StateCode, Status};
use spot_service::{Command, GuestRef};

/// A turn has far fewer intents than this.
const INTENTS_OF_A_TURN: u32 = 64;

/// What ends this soon may have ended by the next turn.
const A_FEW_TURNS: SignedDuration = SignedDuration::from_mins(2);
/// Blocks that apply to everything, so that no host has its own.
const HOLD_ALL: [&str; 4] = ["unseen", "pool_hidden", "clock_unsure", "another_spot"];

pub struct Watch {
    journal: PathBuf,
    /// Reads committed data, as after a crash.
    reader: RefCell<Option<Connection>>,
    /// The latest intent used for each request; the next request needs a later one.
    left_by: RefCell<BTreeMap<String, i64>>,
    frozen: RefCell<BTreeSet<HostName>>,
    own: RefCell<Own>,
    found: RefCell<Vec<(&'static str, String)>>,
}

/// Checks the two main rules of `spot` with its own count: which hosts were requested, and
/// which guests must run again.
#[derive(Default)]
struct Own {
    /// The ways whose plugs it has switched off.
    cut_plugs: BTreeSet<String>,
    /// Hosts with a valid lease or a manual start by the last status, and the time that is left of it.
    needed: BTreeMap<HostName, Duration>,
    /// Guests that ran when their host went off, that `spot` stopped, or that were requested.
    guests: BTreeSet<Vmid>,
    /// The guests on each host when it was last seen on, and since when it has been on or off.
    ran: BTreeMap<HostName, (Option<Timestamp>, Vec<Vmid>)>,
}

impl Own {
    fn look(&mut self, status: &Status) {
        self.needed.clear();
        for host in &status.hosts {
            let asked =
                |code: &str| matches!(code, "lease_awake" | "by_hand" | "found_on" | "came_back");
            let left = host
                .reasons
                .iter()
                .filter(|reason| asked(reason.code.as_str()))
                .map(|reason| reason.until.unwrap_or(Timestamp::MAX).duration_since(status.at))
                .filter(|left| *left > A_FEW_TURNS)
                .max();
            // A test wake asks for one power-off for each way, and a later `spot up` ends it.
            if let Some(left) = left
                && !host.testing_wake
            {
                self.needed.insert(host.name.clone(), left.unsigned_abs());
            }

            let now = (host.since, Vec::new());
            let (since, ran) = self.ran.entry(host.name.clone()).or_insert(now);
            // The host is off, or was off and is back.
            if *since != host.since {
                self.guests.append(&mut ran.drain(..).collect());
                *since = host.since;
            }
            // An answer without any guest may be an injected fault.
            if !host.guests.is_empty() {
                ran.clone_from(&host.guests);
            }
        }
    }
}

impl Watch {
    pub fn new(journal: &Path) -> Watch {
        Watch {
            journal: journal.to_owned(),
            reader: RefCell::default(),
            left_by: RefCell::default(),
            frozen: RefCell::default(),
            own: RefCell::default(),
            found: RefCell::default(),
        }
    }

    pub fn found(&self) -> Vec<(&'static str, String)> {
        self.found.borrow().clone()
    }

    pub fn found_something(&self) -> bool {
        !self.found.borrow().is_empty()
    }

    fn find(&self, promise: &'static str, what: String) {
        self.found.borrow_mut().push((promise, what));
    }

    /// Time has passed since the last turn. Quiet polls are skipped, so a lease may have ended.
    pub fn waited(&self, length: Duration) {
        self.own.borrow_mut().needed.retain(|_, left| {
            *left = left.saturating_sub(length);
            !left.is_zero()
        });
    }

    /// A request for the coming turn.
    pub fn asked(&self, command: &Command) {
        let mut own = self.own.borrow_mut();
        match command {
            Command::Freeze { host } => drop(self.frozen.borrow_mut().insert(host.clone())),
            Command::Unfreeze { host } => drop(self.frozen.borrow_mut().remove(host)),
            Command::Down { hosts, .. } => own.needed.retain(|host, _| !hosts.contains(host)),
            Command::TestWake { host } | Command::Release { host } | Command::Undo { host } => {
                _ = own.needed.remove(host)
            }
            Command::Up { guest: Some(GuestRef::Number(guest)), .. } => {
                _ = own.guests.insert(*guest)
            }
            Command::Up { .. }
            | Command::Drain { .. }
            | Command::Undrain { .. }
            | Command::UndoDown { .. }
            | Command::EndOnly { .. }
            | Command::ReleaseOwn { .. }
            | Command::AnotherHour { .. }
            | Command::ReleaseGuest { .. }
            | Command::BookOff { .. }
            | Command::Skip { .. }
            | Command::CancelBooking { .. }
            | Command::CancelSharedBooking { .. }
            | Command::StopGuest { .. }
            | Command::Learn { .. }
            | Command::ForgetIdleLoad { .. }
            | Command::MakeLink { .. }
            | Command::UseLink { .. }
            | Command::Job { .. }
            | Command::Preview { .. } => {}
        }
    }

    /// Guests that crashed in a migration.
    pub fn died(&self, guests: impl Iterator<Item = Vmid>) {
        self.own.borrow_mut().guests.extend(guests);
    }

    /// Guests that stopped with their host, also those that `spot` could not see then.
    pub fn went_with_host(&self, guests: impl Iterator<Item = Vmid>) {
        self.own.borrow_mut().guests.extend(guests);
    }

    /// Checks a request before it is sent.
    pub fn leaves(&self, request: &Request) {
        // Giving mains power back needs no intent, and is owed to a frozen host too.
        if let Request::Wake { step: Some(step), .. } = request {
            let cut = &mut self.own.borrow_mut().cut_plugs;
            if step.cut {
                cut.insert(step.way.clone());
            } else if request.restores_power() && cut.contains(&step.way) {
                return;
            }
        }

        if !self.is_meant(request) {
            self.find("intent", format!("{request} left before its intent was on disk"));
        }
        self.spares_the_frozen(request);
        self.undoes_its_own(request);
    }

    /// A requested host must not be switched off, and a manually stopped guest must not be started.
    pub fn undoes_its_own(&self, request: &Request) {
        let mut own = self.own.borrow_mut();
        let strange = match request {
            Request::Wake { .. } | Request::ResumeGuest { .. } => false,
            Request::Hibernate { guest, .. } | Request::ShutDownGuest { guest, .. } => {
                own.guests.insert(*guest);
                false
            }
            Request::PowerOff { host } => own.needed.contains_key(host),
            Request::StartGuest { guest, .. } => {
                !own.guests.contains(guest) && !self.was_called(*guest)
            }
            Request::Migrate { guest, how, .. } => {
                // A restart migration first stops the guest, which may happen even if the migration
                // was given up.
                if *how == Migration::Restart {
                    own.guests.insert(*guest);
                }
                false
            }
        };

        if strange {
            self.find("own", format!("{request} undoes a manual change"));
        }
    }

    /// A frozen host must be left alone.
    pub fn spares_the_frozen(&self, request: &Request) {
        let frozen = self.frozen.borrow();
        if let Some(host) = request.hosts().into_iter().find(|host| frozen.contains(host)) {
            let what = format!("{request} was asked while {host} is frozen");
            drop(frozen);
            self.find("frozen", what);
        }
    }

    /// Whether somebody asked for the guest, by a wake-up packet or at its door.
    fn was_called(&self, guest: Vmid) -> bool {
        let mut reader = self.reader.borrow_mut();
        let reader = reader.get_or_insert_with(|| read_only(&self.journal));
        let query = "SELECT EXISTS (SELECT 1 FROM entries WHERE kind = 'lease_granted'
             AND json_extract(entry, '$.claim') IN ('knock', 'door')
             AND json_extract(entry, '$.guest') = ?1)";
        reader.query_row(query, [guest.0], |row| row.get(0)).expect("the journal can be read")
    }

    fn is_meant(&self, request: &Request) -> bool {
        let mut reader = self.reader.borrow_mut();
        let reader = reader.get_or_insert_with(|| read_only(&self.journal));
        let request = serde_json::to_value(request).expect("a request is plain");
        let mut left_by = self.left_by.borrow_mut();
        let last = left_by.entry(request.to_string()).or_insert(0);

        let query = "SELECT seq, json_extract(entry, '$.event.request') FROM entries
             WHERE kind = 'progress' AND json_extract(entry, '$.event.event') = 'intended'
             AND seq > ?1 ORDER BY seq DESC LIMIT ?2";
        let mut query = reader.prepare_cached(query).expect("a query");
        let intents = query
            .query_map((*last, INTENTS_OF_A_TURN), |row| {
                Ok((row.get(0)?, row.get::<_, String>(1)?))
            })
            .expect("the journal can be read");

        let means = |text: &str| {
            serde_json::from_str::<serde_json::Value>(text).is_ok_and(|meant| meant == request)
        };
        let meant: Vec<i64> = intents
            .map(|row| row.expect("an intent is a number and a text"))
            .filter_map(|(seq, text)| means(&text).then_some(seq))
            .collect();

        // The oldest one, because one turn may contain the same intent twice.
        let Some(intent) = meant.last() else { return false };
        *last = *intent;
        true
    }

    /// Checks the status after a turn.
    pub fn turned(&self, published: &Published) {
        let Published { status, plan, .. } = published;
        *self.frozen.borrow_mut() =
            status.hosts.iter().filter(|host| host.frozen).map(|host| host.name.clone()).collect();
        self.own.borrow_mut().look(status);

        if all_held(status) {
            return;
        }
        for host in &status.hosts {
            if host.tier.is_some() && host.reasons.is_empty() {
                self.find("reasons", format!("{} is {} for no reason", host.name, host.state));
            }

            // Begun, or planned while the safety check still waits for evidence.
            let under_way = status.operations.iter().any(|operation| operation.host == host.name)
                || plan.moves.iter().any(|planned| planned.host == host.name);
            if !under_way && undone(host) {
                let name = &host.name;
                let state = &host.state;
                let what = format!("{name} is {state} without a word why at {}", status.at);
                self.find("reasons", what);
            }
        }
    }
}

fn read_only(journal: &Path) -> Connection {
    let flags = OpenFlags::SQLITE_OPEN_READ_ONLY;
    Connection::open_with_flags(journal, flags).expect("the journal can be read")
}

/// Whether everything wanted is done or permanently blocked, nothing is in progress, and no window,
/// lease or pause will end.
pub fn is_idle(published: &Published) -> bool {
    let Published { status, plan, .. } = published;
    let settled = |host: &HostView| {
        let ends = host.reasons.iter().any(|reason| reason.until.is_some());
        host.leases.is_empty() && !ends && !undone(host) && !host.is_in_transition()
    };

    status.operations.is_empty()
        && plan.moves.is_empty()
        && plan.holds.iter().all(|hold| hold.until.is_none())
        && status.hosts.iter().all(settled)
}

/// Whether the host is not in the wanted state, not on its way there, and has no reason for it.
pub fn undone(host: &HostView) -> bool {
    let done = match host.desired {
        None => true,
        Some(Wants::On) => host.state == StateCode::On,
        Some(Wants::Off) => host.state.is_down(),
    };
    !done && host.holds.is_empty() && !host.is_in_transition()
}

/// A block of all actions is reported once for all hosts.
fn all_held(status: &Status) -> bool {
    status.holds.iter().any(|hold| HOLD_ALL.contains(&hold.code.as_str()))
}

/// At the end: what is wanted but not done, without a reason. The wakes of the `retried` hosts
/// have failed before, and are being tried again.
pub fn left_undone(status: &Status, retried: &[HostName]) -> Vec<String> {
    if all_held(status) {
        return Vec::new();
    }

    // At the end, hosts must have reached the wanted state.
    let late = |host: &HostView| {
        host.desired.is_some() && host.holds.is_empty() && host.is_in_transition()
    };
    status
        .hosts
        .iter()
        .filter(|host| undone(host) || (late(host) && !retried.contains(&host.name)))
        .map(|host| format!("{} is {} without a word why", host.name, host.state))
        .collect()
}

/// At the end: operations that are still open without a reason.
pub fn never_ended(status: &Status, retried: &[HostName]) -> Vec<String> {
    let told = |host: &HostName| {
        all_held(status)
            || retried.contains(host)
            || status.hosts.iter().any(|shown| shown.name == *host && !shown.holds.is_empty())
    };

    status
        .operations
        .iter()
        .filter(|operation| !told(&operation.host))
        .map(|operation| {
            format!("`{}` has not ended since {}", operation.purpose.0, operation.since)
        })
        .collect()
}
