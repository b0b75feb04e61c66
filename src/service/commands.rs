//! Turns a command ([`Command`]) into the entries that carry it out, or into a refusal with its
//! cause.
//!
//! Everything that can be judged at once is judged here: unknown, `low` and frozen hosts,
//! impossible times. The plan and the gate decide whether it *works*, and report that turn by turn.
//! A command for several hosts is accepted for all of them or for none.

/// The answer to a command that cannot be carried out: `refused!("own_host", host)`.
macro_rules! refused {
    ($($row:tt)*) => {{
        let (_, sentence, remedy) = spot_messages::remedied!(REPLIES, $($row)*);
        $crate::CommandReply::Refused { sentence, remedy }
    }};
}

mod another_hour;
mod booking;
mod door;
mod drain_freeze;
mod failed_hooks;
mod guest;
mod job;
mod knock;
mod lease;
mod progress;
mod stop_guest;
mod undo;

use std::collections::BTreeSet;

use jiff::Timestamp;
use progress::host_id;
pub(super) use progress::{ProgressTracker, TurnSnapshot, confirmations};
use spot_messages::{Text, text};
use spot_model::request::Request;
use spot_model::{
    Here, HostName, Mode, Moment, Observation, Question, Tier, Vmid, WakeCard, WolState,
};
use spot_planner::ledger::{BY_HAND, Entry, Lease, LeaseOrigin, Ledger};
use spot_planner::reasons::pause::window_after;
use spot_planner::reasons::votes::stand_in;
use spot_planner::reasons::{Facts, active};
use spot_planner::status::CommandWant;
use spot_policy::{Host, Policy};
pub(super) use undo::UndoLog;
use undo::Undoable;

use super::{Command, CommandReply, GuestRef};

/// The maximum number of hosts in one command: corosync supports no more than 32 anyway.
const HOSTS: usize = 32;
/// The maximum length of a `because`, which is shown on one line.
const BECAUSE_CHARACTERS: usize = 200;

/// The data by which a command is judged.
pub(super) struct CommandContext<'a> {
    pub policy: Option<&'a Policy>,
    pub ledger: &'a Ledger,
    /// The last observation.
    pub seen: &'a Observation,
    pub mode: Mode,
    pub here: &'a Here,
    pub now: Moment,
    pub downs: &'a UndoLog,
}

/// The user, and whether they confirmed the effect on others.
#[derive(Clone, Copy)]
pub(super) struct Requester<'a> {
    pub by: &'a str,
    pub confirmed: bool,
}

/// Whose drain, pause and test wake a `release` ends.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ReleaseScope {
    All,
    Own {
        repeatable: bool,
    },
    /// `spot undo`: only this one thing, if there is any. It cancels no booking.
    Undo(Option<Undoable>),
}

/// The entries to journal, and the sentences of the reply.
#[derive(Debug, Default)]
pub(super) struct Accepted {
    pub entries: Vec<Entry>,
    pub sentences: Vec<Text>,
    /// The sentences that name other users who need the host.
    pub others: Vec<Text>,
    /// How to take the command back. A preview leaves this out.
    pub afterwards: Vec<Text>,
    /// The commands whose end can be waited for.
    pub follow: Vec<String>,
    /// What can be undone once the entries are journaled.
    pub downs: UndoLog,
}

impl Accepted {
    fn one(entry: Entry, sentence: Text) -> Accepted {
        Accepted { entries: vec![entry], ..Accepted::said(sentence) }
    }

    fn said(sentence: Text) -> Accepted {
        Accepted { sentences: vec![sentence], ..Accepted::default() }
    }

    fn names(&mut self, others: Text) {
        self.sentences.push(others.clone());
        self.others.push(others);
    }

    fn followed(mut self, id: String) -> Accepted {
        self.follow.push(id);
        self
    }

    fn add(&mut self, more: Accepted) {
        self.follow.extend(more.follow);
        self.entries.extend(more.entries);
        self.sentences.extend(more.sentences);
        self.others.extend(more.others);
        self.afterwards.extend(more.afterwards);
        self.downs.extend(more.downs);
    }
}

/// The lease that a command asks for.
struct LeaseRequest<'a> {
    end: Option<Timestamp>,
    because: Option<String>,
    alone: bool,
    by: &'a str,
    origin: LeaseOrigin,
    /// When it begins, if that is later.
    from: Option<Timestamp>,
    /// The user has accepted that the host runs on battery during a power outage.
    confirmed: bool,
}

impl CommandContext<'_> {
    pub(super) fn evaluate(
        &self,
        ask: &Command,
        asker: Requester<'_>,
    ) -> Result<Accepted, CommandReply> {
        let by = asker.by;
        let granted = match ask {
            Command::Up { hosts, guest, from, until, for_seconds, because, alone } => {
                let from = from.filter(|from| *from > self.now.civil);
                let end = self.end(from, *until, *for_seconds)?;
                let origin = if end.is_some() {
                    LeaseOrigin::Requested
                } else {
                    LeaseOrigin::RequestedWithoutLength
                };
                let because = one_line(because.as_deref())?;
                let lease_request = LeaseRequest {
                    end,
                    because,
                    alone: *alone,
                    by,
                    origin,
                    from,
                    confirmed: asker.confirmed,
                };
                let mut granted = Accepted::default();
                if let Some(guest) = guest {
                    granted.add(self.ask_for_guest(self.number(guest)?, &lease_request)?);
                }
                if !hosts.is_empty() || guest.is_none() {
                    granted.add(self.each(hosts, |name, host| {
                        let granted = self.up_with_hooks(name, host, &lease_request);
                        // A host that is on anyway does not keep the others from being woken.
                        if hosts.len() > 1 && host.tier == Tier::Low && self.seen.is_member(name) {
                            return granted
                                .or(Ok(Accepted::said(format!("{name} is always on").into())));
                        }
                        granted
                    })?);
                }
                granted
            }
            Command::Down { hosts, until, for_seconds, leave_others } => {
                let end = self.end(None, *until, *for_seconds)?;
                self.each(hosts, |name, host| self.down(name, host, end, asker, *leave_others))?
            }
            Command::Drain { host, leave_others } => self.drain(host, asker, *leave_others)?,
            Command::BookOff { hosts, from, until, for_seconds } => {
                self.book_off(hosts, *from, (*until, *for_seconds), by)?
            }
            Command::CancelBooking { host, from, key } => {
                self.cancel_booking(host, *from, key.as_deref(), asker)?
            }
            Command::StopGuest { guest } => self.stop_guest(self.number(guest)?, asker)?,
            Command::Undo { host } => self.undo(host, asker)?,
            Command::Undrain { host } => self.undrain(host, by, |_| true)?,
            Command::Release { host } => self.release(host, asker, ReleaseScope::All)?,
            Command::ReleaseOwn { host, repeatable } => {
                self.release(host, asker, ReleaseScope::Own { repeatable: *repeatable })?
            }
            Command::ReleaseGuest { guest } => self.release_guest(*guest, by)?,
            Command::Freeze { host } => self.freeze(host, by)?,
            Command::Unfreeze { host } => self.unfreeze(host, by)?,
            Command::TestWake { host } => self.test_wake(host, asker)?,
            Command::AnotherHour { host, goes_off } => self.another_hour(host, *goes_off, by)?,
            Command::MakeLink { host, goes_off, digest } => {
                self.make_link(host, *goes_off, digest)?
            }
            Command::UseLink { digest } => self.use_link(digest, by)?,
            Command::Job { number, step } => self.job(*number, step, asker)?,
            // A preview is shown but never carried out.
            Command::Preview { of } => return self.evaluate(of, Requester { by, confirmed: true }),
        };
        let read_only = self.seen.permissions().is_some_and(|ours| ours.read_only());
        let members = self.seen.members();
        if let Some(host) =
            ask.hosts_to_drain().iter().find(|host| read_only && members.contains(*host))
        {
            return Err(CommandReply::refused(
                format!("spot's API token can only read, so {host} stays as it is"),
                format!("spot rights {host}"),
            ));
        }
        let acts = matches!(
            ask,
            Command::Up { .. }
                | Command::Down { .. }
                | Command::StopGuest { .. }
                | Command::Drain { .. }
                | Command::TestWake { .. }
        );
        let restores_leases = matches!(ask, Command::Undo { host } if self.downs.undoable(host, self.ledger).is_some());
        if self.mode == Mode::DryRun && (acts || restores_leases) && !asker.confirmed {
            let what = granted.sentences.join("; ");
            return Err(CommandReply::Confirm { sentence: text!(REPLIES, "dry", what).into() });
        }
        Ok(granted)
    }

    fn each(
        &self,
        hosts: &[HostName],
        one: impl Fn(&HostName, &Host) -> Result<Accepted, CommandReply>,
    ) -> Result<Accepted, CommandReply> {
        if hosts.is_empty() {
            return Err(CommandReply::refused(
                "no host was named",
                format!("{known}", known = self.known_hosts()),
            ));
        }
        if hosts.len() > HOSTS {
            return Err(CommandReply::refused(
                format!("{count} hosts at once are too many", count = hosts.len()),
                format!("name at most {HOSTS}"),
            ));
        }
        let mut all = Accepted::default();
        for (place, name) in hosts.iter().enumerate() {
            if !hosts[..place].contains(name) {
                all.add(one(name, self.known_host(name)?)?);
            }
        }
        Ok(all)
    }

    /// The settings of a host, if both the policy and the cluster know it.
    fn known_host(&self, name: &HostName) -> Result<&Host, CommandReply> {
        let Some(policy) = self.policy else { return Err(refused!("no_policy")) };
        let Some(host) = policy.host(name) else {
            return Err(match self.number(&GuestRef::Name(name.to_string())) {
                Ok(_) => CommandReply::refused(
                    format!("{name} is a guest, not a host"),
                    format!("spot up --guest {name}, or spot down --guest {name}"),
                ),
                Err(_) => CommandReply::refused(
                    format!("no policy names a host {name}"),
                    format!("{known}", known = self.known_hosts()),
                ),
            });
        };
        if self.seen.quorate.is_some() && !self.seen.knows(name) {
            return Err(CommandReply::refused(
                format!("the policy names {name}, but the cluster has no such host"),
                "use the host's node name in PVE, or set `node:` for it in its policy; spot check \
                 --live compares the names",
            ));
        }
        Ok(host)
    }

    fn known_hosts(&self) -> Text {
        let hosts = self.policy.into_iter().flat_map(|policy| policy.hosts().keys());
        let names: Vec<&str> = hosts.map(HostName::as_str).collect();
        if names.is_empty() {
            return Text::from(
                "write a policy first; policies/homelab.yaml is an example to start from",
            );
        }
        Text::from(format!(
            "known hosts: {hosts}; spot status shows them",
            hosts = names.join(", ")
        ))
    }

    fn unfrozen(&self, name: &HostName) -> Result<(), CommandReply> {
        match self.ledger.host(name).frozen() {
            Some(mark) => Err(refused!("is_frozen", host = name, by = mark.by)),
            None => Ok(()),
        }
    }

    fn not_low(&self, name: &HostName, host: &Host) -> Result<(), CommandReply> {
        match host.tier {
            Tier::Low => Err(refused!("is_low", host = name)),
            Tier::Medium | Tier::High => Ok(()),
        }
    }

    fn not_here(&self, name: &HostName) -> Result<(), CommandReply> {
        let lives_on = match self.here {
            Here::Host(host) => Some(host),
            Here::Guest(vmid) => self.seen.guests.get(vmid).map(|guest| &guest.host),
            Here::Outside | Here::Unknown => None,
        };
        if lives_on == Some(name) {
            return Err(refused!("own_host", host = name));
        }
        Ok(())
    }

    fn facts(&self) -> Option<Facts<'_>> {
        Some(Facts::new(self.policy?, self.seen, self.ledger, self.now.civil))
    }

    /// The leases of a host that are in force, or arrive with a guest.
    fn active_leases(&self, name: &HostName) -> Vec<Lease> {
        let Some(facts) = self.facts() else { return Vec::new() };
        let arriving = self.arriving_leases(name).map(|(_, lease)| lease);
        let arriving = arriving.filter(|lease| lease.until.is_none_or(|end| facts.now < end));
        active(&facts, name).chain(arriving).cloned().collect()
    }

    /// The leases of manually started guests that are migrating to `name`, each with the host that
    /// holds it until the guest has arrived.
    fn arriving_leases(&self, name: &HostName) -> impl Iterator<Item = (&HostName, &Lease)> {
        let coming = self.ledger.requested().filter_map(move |request| {
            let Request::Migrate { guest, from, to, .. } = request else { return None };
            (to == name).then_some((*guest, from))
        });
        coming.flat_map(move |(guest, from)| {
            let its =
                move |one: &&Lease| one.origin == LeaseOrigin::Start && one.guest == Some(guest);
            self.ledger.host(from).leases.iter().filter(its).map(move |lease| (from, lease))
        })
    }

    /// The entry by which the user `by` ends a lease of `name`.
    fn end_lease(&self, name: &HostName, lease: &Lease, by: &str) -> Entry {
        let arriving = self.arriving_leases(name).find(|(_, one)| *one == lease);
        let other = Some(by.to_owned()).filter(|by| *by != lease.by);
        lease.ended(arriving.map_or(name, |(from, _)| from), format!("{by} ended it"), other)
    }

    /// The leases of users other than `by`, and the text that names them; with `starts`, also those
    /// of guests that were started manually.
    fn others(&self, name: &HostName, by: &str, starts: bool) -> (Vec<Lease>, String) {
        let counts = |origin: LeaseOrigin| {
            origin.asked() || origin == LeaseOrigin::Door || starts && origin == LeaseOrigin::Start
        };
        let theirs = |lease: &Lease| lease.by != by && counts(lease.origin);
        let leases: Vec<Lease> = self.active_leases(name).into_iter().filter(theirs).collect();
        let (started, asked): (Vec<&Lease>, Vec<&Lease>) =
            leases.iter().partition(|lease| lease.origin == LeaseOrigin::Start);
        let mut descriptions =
            Vec::from_iter(asked.into_iter().map(|lease| described(name, lease)));
        let guests = BTreeSet::from_iter(started.iter().filter_map(|lease| lease.guest));
        if guests.len() > 1 {
            let guests = spot_messages::list(guests.iter().map(|guest| format!("guest {guest}")));
            descriptions
                .push(Text::from(format!("the leases of {guests}, which were started manually")));
        } else {
            descriptions.extend(started.first().map(|lease| described(name, lease)));
        }
        (leases, descriptions.join(" and "))
    }

    fn down(
        &self,
        name: &HostName,
        host: &Host,
        until: Option<Timestamp>,
        asker: Requester<'_>,
        leave_others: bool,
    ) -> Result<Accepted, CommandReply> {
        self.not_low(name, host)?;
        self.unfrozen(name)?;
        self.not_here(name)?;
        let by = asker.by;
        let (others, descriptions) = self.others(name, by, true);
        let mut granted = Accepted::default();
        if !others.is_empty() && !asker.confirmed && !leave_others {
            return Err(CommandReply::Confirm {
                sentence: text!(REPLIES, "others/end", leases = descriptions).into(),
            });
        }
        let ends_others = asker.confirmed && !leave_others;
        let spared = |lease: &Lease| !ends_others && others.contains(lease);
        let arriving = self.arriving_leases(name).map(|(_, lease)| lease);
        let leases = self.ledger.host(name).leases.iter().chain(arriving);
        let leases = leases.filter(|lease| !spared(lease));
        granted.entries.extend(leases.map(|lease| self.end_lease(name, lease, by)));
        let taken = self.active_leases(name).into_iter().filter(|lease| !spared(lease));
        granted.downs = self.undo_record(name, taken.collect(), by);
        let next = self.facts().and_then(|facts| window_after(&facts, name, self.now.civil));
        // No window wakes a drained host.
        let is_drained = self.ledger.host(name).drained().is_some();
        let opens = if is_drained { None } else { next.as_ref().map(|(_, opening)| opening.opens) };
        granted.entries.push(Entry::pause(name, by, until, opens));
        let off = match (until, next) {
            _ if is_drained => text!(REPLIES, "down/drained", host = name),
            (Some(until), _) => text!(REPLIES, "down", host = name, until = format!("{until:.0}")),
            (None, Some((policy, opening))) => {
                let until = format!("{:.0}", opening.opens);
                text!(REPLIES, "down/window", host = name, policy, until)
            }
            (None, None) => text!(REPLIES, "down/open", host = name),
        };
        if others.is_empty() || ends_others {
            granted.sentences.push(off);
        } else {
            granted.names(text!(REPLIES, "others/stand", host = name, leases = descriptions));
            granted.sentences.push(text!(REPLIES, "down/then", off));
        }
        granted.sentences.extend(self.interrupted_scans(name));
        let bookings = &self.ledger.host(name).bookings;
        let off_until = until.or(opens).or(bookings.iter().map(|booked| booked.since).min());
        for booked in bookings.iter().filter(|booked| Some(booked.since) <= off_until) {
            let from = format!("{:.0}", booked.since);
            granted.sentences.push(text!(
                REPLIES,
                "down/booked",
                by = booked.by,
                from,
                host = name
            ));
        }
        if ends_others && !others.is_empty() {
            granted.names(text!(REPLIES, "others/end", leases = descriptions));
        }
        if self.seen.is_member(name) && !self.seen.clock_is_trusted() {
            granted
                .sentences
                .push(format!("{name} stays on for as long as spot's clock may be wrong").into());
        }
        if let Some(other) = self.facts().and_then(|facts| stand_in(&facts, name)) {
            granted.sentences.push(text!(REPLIES, "down/voter", voter = name, host = other));
        }
        if !self.facts().is_some_and(|facts| facts.proven(name)) {
            granted.sentences.push(Text::from(format!(
                "{name} has not passed a test wake; you may have to switch it on manually"
            )));
        }
        Ok(granted.followed(host_id(CommandWant::Down, name)))
    }

    /// Ends a drain; if there is none, a `down`, a test wake and the user's own leases. Leases of
    /// others end only after a confirmation.
    fn release(
        &self,
        name: &HostName,
        asker: Requester<'_>,
        scope: ReleaseScope,
    ) -> Result<Accepted, CommandReply> {
        let (record, by) = (self.ledger.host(name), asker.by);
        let host = || name.clone();
        let is_undo = matches!(scope, ReleaseScope::Undo(_));
        let is_meant = |what| !is_undo || scope == ReleaseScope::Undo(Some(what));
        let ends_all = scope == ReleaseScope::All || (is_undo && asker.confirmed);
        let may_end = |what, began: &str| is_meant(what) && (ends_all || began == by);
        if record.drained().is_some_and(|drain| may_end(Undoable::Drain, &drain.by)) {
            return self.undrain(name, by, |began| may_end(Undoable::Pause, began));
        }
        let why = format!("{by} ended it");
        let mut granted = Accepted::default();
        if record
            .pause
            .as_ref()
            .is_some_and(|pause| may_end(Undoable::Pause, &String::from(pause.by.clone())))
        {
            let ended = Entry::ScheduleResumed { host: host(), why: why.clone() };
            let stays_off =
                record.drained().is_some() || (is_undo && record.manual_shutdown().is_some());
            let sentence = if stays_off {
                format!("the pause of {name} is over").into()
            } else {
                text!(REPLIES, "release/pause", host = name)
            };
            granted.add(Accepted::one(ended, sentence));
        }
        if record.manual_shutdown().is_some() && may_end(Undoable::ManualShutdown, BY_HAND) {
            granted.entries.push(Entry::ShutdownEnded { host: host(), why: why.clone() });
            if granted.sentences.is_empty() {
                granted.sentences.push(text!(REPLIES, "release/pause", host = name));
            }
        }
        let tester = record.tested_by.as_deref().unwrap_or_default();
        if self.ledger.test_wakes.contains_key(name) && may_end(Undoable::TestWake, tester) {
            let ended = Entry::TestWakeEnded { host: host(), why };
            granted.add(Accepted::one(
                ended,
                Text::from(format!("the test wake of {name} is cancelled")),
            ));
        }
        let (others, descriptions) = self.others(name, by, true);
        let own: Vec<&Lease> = record.leases.iter().filter(|lease| lease.by == by).collect();
        if !own.is_empty() && is_meant(Undoable::Leases) {
            granted.entries.extend(own.iter().map(|lease| self.end_lease(name, lease, by)));
            granted.sentences.push(text!(REPLIES, "release/lease", host = name));
        }
        if granted.entries.is_empty() && scope == (ReleaseScope::Own { repeatable: true }) {
            self.known_host(name)?;
            return Ok(Accepted::said(Text::from(format!(
                "{by} has no lease of {name} now, and has neither paused nor drained it"
            ))));
        }
        if granted.entries.is_empty() && !record.bookings.is_empty() && !is_undo {
            let own = record.bookings.iter().any(|one| one.by == by);
            if own || others.is_empty() {
                return self.cancel_later_leases(name, asker, own);
            }
        }
        granted.sentences.extend(self.standing_bookings(name));
        if !others.is_empty() && asker.confirmed && is_meant(Undoable::Leases) {
            granted.entries.extend(others.iter().map(|lease| self.end_lease(name, lease, by)));
            granted.names(text!(REPLIES, "others/end", leases = descriptions));
        } else if !others.is_empty() && granted.entries.is_empty() {
            return Err(refused!("only_others", host = name, leases = descriptions));
        } else if !others.is_empty() {
            granted.names(text!(REPLIES, "others/stand", host = name, leases = descriptions));
        }
        if granted.entries.is_empty() {
            self.known_host(name)?;
            self.unfrozen(name)?;
            let is_testing = self.ledger.test_wakes.contains_key(name);
            if record.drained().is_some() || record.is_paused() || is_testing {
                return Err(refused!("not_yours", by, host = name));
            }
            if let Some(remedy) = self.standing_bookings(name).into_iter().next() {
                let sentence = format!(
                    "{name} has only bookings, which are cancelled one by one; spot status \
                     lists them"
                );
                return Err(CommandReply::Refused { sentence, remedy });
            }
            return Err(CommandReply::refused(
                format!(
                    "{name} has no lease of yours, its schedule is not paused, and it is not \
                     drained"
                ),
                format!("spot why {name} shows what keeps it on or off"),
            ));
        }
        Ok(granted)
    }

    /// Ends the leases that begin later: the user's `own`, or after a confirmation those of others.
    fn cancel_later_leases(
        &self,
        name: &HostName,
        asker: Requester<'_>,
        own: bool,
    ) -> Result<Accepted, CommandReply> {
        let mut granted = Accepted::default();
        for booked in
            self.ledger.host(name).bookings.iter().filter(|one| !own || one.by == asker.by)
        {
            let (host, by, from) = (name, &booked.by, format!("{:.0}", booked.since));
            if !own && !asker.confirmed {
                return Err(refused!(
                    "only_others",
                    host,
                    leases = text!(REPLIES, "others/later", by, host, from)
                ));
            }
            let ended = booked.unbooked(name, format!("{by} ended it", by = asker.by));
            let said = text!(REPLIES, "release/booking", by, host, from);
            granted.others.extend((!own).then(|| said.clone()));
            granted.add(Accepted::one(ended, said));
        }
        Ok(granted)
    }

    /// The scrubs and resilvers that run on `host`. A command does not wait for them.
    fn interrupted_scans(&self, host: &HostName) -> Vec<Text> {
        let health = self.ledger.host(host).upkeep.health.updated_by(self.seen, host);
        let running = health.running_scans().filter(|_| self.seen.is_member(host));
        running.map(|(pool, kind, _)| text!(REPLIES, "interrupts_scan", kind, pool, host)).collect()
    }

    fn test_wake(&self, name: &HostName, asker: Requester<'_>) -> Result<Accepted, CommandReply> {
        let (host, by) = (self.known_host(name)?, asker.by);
        self.not_low(name, host)?;
        self.unfrozen(name)?;
        self.not_here(name)?;
        if !host.can_wake() {
            return Err(refused!("no_address", host = name));
        }
        if self.ledger.host(name).drained().is_some() {
            return Err(refused!("in_use/drained", host = name));
        }
        let asked = |lease: &Lease| !lease.origin.is_manual();
        if self.active_leases(name).iter().any(asked) {
            // `release` without a confirmation ends only the leases of the same user.
            let (others, _) = self.others(name, by, true);
            let (_, descriptions) = self.others(name, "", true);
            return Err(match others.as_slice() {
                [] => refused!("in_use", host = name, leases = descriptions),
                _ => refused!("in_use/others", host = name, leases = descriptions),
            });
        }
        let id = host_id(CommandWant::TestWake, name);
        if self.ledger.test_wakes.contains_key(name) {
            return Ok(Accepted::said(Text::from(format!(
                "the test wake of {name} is already running"
            )))
            .followed(id));
        }
        let proof = Entry::TestWakeRequested { host: name.clone(), by: by.to_owned() };
        let mut granted = Accepted::one(proof, text!(REPLIES, "prove", host = name));
        granted.sentences.extend(self.despite_outage(name, None, asker.confirmed)?);
        granted.sentences.extend(self.interrupted_scans(name));
        let card = self.seen.wake_card(name, &host.macs);
        granted.sentences.extend(card.and_then(|card| card_warning(name, &card)));
        Ok(granted.followed(id))
    }
}

fn card_warning(host: &HostName, WakeCard { name: card, wol, .. }: &WakeCard) -> Option<Text> {
    match wol {
        WolState::Disarmed => Some(text!(REPLIES, "prove/disarmed", host, card)),
        WolState::Missing => Some(Text::from(format!(
            "no card of {host} has the MAC address of its policy, so the test will probably fail"
        ))),
        WolState::Unplugged => Some(text!(REPLIES, "prove/unplugged", host, card)),
        WolState::Unshown | WolState::Unsupported => {
            Some(text!(REPLIES, "prove/unsupported", host, card))
        }
        WolState::Armed | WolState::Unknown => None,
    }
}

/// The questions to ask again for a command, because the user may just have granted a right,
/// created a backup job, or removed what kept a guest from leaving.
pub(super) fn questions_to_refresh(ask: &Command, seen: &Observation) -> BTreeSet<Question> {
    let hosts = ask.hosts_to_drain();
    let on = |guest: &Vmid| seen.guests.get(guest).is_some_and(|one| hosts.contains(&one.host));
    let may_have_changed = |question: &&Question| match question {
        Question::Guest(guest) => on(guest),
        Question::Permissions | Question::BackupJobs => true,
        Question::QemuMachines(_)
        | Question::HaStatus
        | Question::Replications
        | Question::Storages => !hosts.is_empty(),
        Question::Ceph(host) | Question::Check { host, .. } | Question::MachineTasks(host) => {
            hosts.contains(host)
        }
        _ => false,
    };
    let mut questions = BTreeSet::from_iter(seen.answers.keys().filter(may_have_changed).cloned());
    if matches!(ask, Command::Drain { .. }) {
        // Its last sentence names what remains on the host.
        questions.extend([Question::Replications, Question::Storages]);
    }
    questions
}

/// A lease as the object of a sentence: `anna's lease of host3 until 18:00`.
fn described(host: &HostName, lease: &Lease) -> Text {
    let by = &lease.by;
    let guest = lease.guest.map_or(String::new(), |guest| guest.to_string());
    let until = lease.until.map_or(String::new(), |until| format!(" until {until:.0}"));
    let because = lease.because.as_ref().map_or(String::new(), |why| format!(" ({why})"));
    match lease.origin {
        LeaseOrigin::Start => {
            Text::from(format!("the lease of guest {guest} on {host}, which was started manually"))
        }
        LeaseOrigin::Door => Text::from(format!("the use of {by} on {host}")),
        LeaseOrigin::Requested | LeaseOrigin::RequestedWithoutLength | LeaseOrigin::Knock => {
            text!(REPLIES, "others/lease", by, host, until, because)
        }
        LeaseOrigin::Button => text!(REPLIES, "others/button", until),
        LeaseOrigin::Found | LeaseOrigin::CameBack => text!(REPLIES, "others/found", until),
    }
}

/// A reason on one line, without control characters, which could corrupt a terminal.
fn one_line(because: Option<&str>) -> Result<Option<String>, CommandReply> {
    let Some(because) = because else { return Ok(None) };
    let clean: String = because.chars().map(|c| if c.is_control() { ' ' } else { c }).collect();
    let clean = clean.trim();
    if clean.chars().count() > BECAUSE_CHARACTERS {
        return Err(CommandReply::refused(
            format!("the reason is longer than {BECAUSE_CHARACTERS} characters"),
            "give a shorter --because",
        ));
    }
    Ok((!clean.is_empty()).then(|| clean.to_owned()))
}
