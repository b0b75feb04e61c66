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
mod button;
mod door;
mod down;
mod drain_freeze;
mod failed_hooks;
mod guest;
mod instructions;
mod job;
mod knock;
mod lease;
mod numbering;
mod progress;
mod release;
mod stop_guest;
mod undo;

use std::collections::BTreeSet;

use instructions::describe_lease;
use jiff::Timestamp;
use progress::host_id;
pub(super) use progress::{ProgressTracker, TurnSnapshot, confirmations};
use release::ReleaseScope;
use spot_messages::{Text, text};
use spot_model::request::Request;
use spot_model::{
    Here, HostName, Mode, Moment, Observation, Question, Tier, Vmid, WakeCard, WolState,
};
use spot_planner::ledger::{Entry, Lease, LeaseOrigin, Ledger};
use spot_planner::reasons::{Facts, active};
use spot_planner::status::CommandWant;
use spot_policy::{Host, Policy};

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
}

/// The user, and whether they confirmed the effect on others.
#[derive(Clone, Copy)]
pub(super) struct Requester<'a> {
    pub by: &'a str,
    pub confirmed: bool,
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
                    self.guests_are_seen()?;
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
                self.with_command_number(granted)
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
            Command::UndoDown { host } => self.undo_down(host, asker)?,
            Command::EndOnly { command, shown } => self.end_only_shown(command, shown, asker)?,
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
        let restores_leases = granted
            .entries
            .iter()
            .any(|entry| matches!(entry, Entry::LeaseOrPause { tag, .. } if tag.is_restored));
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

    /// While no guest is seen, nothing tells which host a guest needs.
    fn guests_are_seen(&self) -> Result<(), CommandReply> {
        let is_blind = self.seen.guests.is_empty() && !self.seen.is_complete();
        match self.seen.gaps.first() {
            Some(gap) if is_blind => Err(CommandReply::refused(
                format!("spot does not know where this guest is, because it {gap}"),
                "if its host is off, wake that first with spot up HOST",
            )),
            Some(_) | None => Ok(()),
        }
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
            Vec::from_iter(asked.into_iter().map(|lease| describe_lease(name, lease, by)));
        let guests = BTreeSet::from_iter(started.iter().filter_map(|lease| lease.guest));
        if guests.len() > 1 {
            let guests = spot_messages::list(guests.iter().map(|guest| format!("guest {guest}")));
            descriptions
                .push(Text::from(format!("the leases of {guests}, which were started manually")));
        } else {
            descriptions.extend(started.first().map(|lease| describe_lease(name, lease, by)));
        }
        (leases, descriptions.join(" and "))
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
