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
mod guest_refusals;
mod instructions;
mod job;
mod knock;
mod learn;
mod lease;
mod moved_requests;
mod numbering;
mod progress;
mod release;
mod skip;
mod stop_guest;
mod times;
mod undo;

use std::collections::BTreeSet;

use instructions::describe_leases;
use jiff::Timestamp;
use progress::host_id;
pub(super) use progress::{ProgressTracker, TurnSnapshot, confirmations};
use release::ReleaseScope;
use spot_messages::{Text, text};
use spot_model::operation::OutOfOrder;
use spot_model::request::Request;
use spot_model::{
    Here, HostName, Mode, Moment, Observation, Question, Tier, Vmid, WakeCard, WolState,
};
use spot_planner::detect;
use spot_planner::facts::Facts;
use spot_planner::facts::hosts::pools::suspension_warning;
use spot_planner::facts::hosts::sender;
use spot_planner::facts::input::graph::Kind;
use spot_planner::facts::leases::{active, requests};
use spot_planner::ledger::{Entry, Lease, LeaseOrigin, Ledger};
use spot_planner::status::CommandWant;
use spot_policy::{HostSettings, Policy};
pub(super) use times::CommandForecast;
use times::TimeOff;

use super::{Command, CommandReply, GuestRef};

/// The maximum number of hosts in one command: corosync supports no more than 32 anyway.
const HOSTS_AT_MOST: usize = 32;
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
    /// What follows from the command's entries. It changes only the sentences of the reply.
    pub forecast: Option<&'a CommandForecast<'a>>,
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
    /// The warnings that a user must have seen before confirming.
    pub caution: Vec<Text>,
    /// How to take the command back or to change it. A preview leaves this out.
    pub afterwards: Vec<Text>,
    /// The commands whose end can be waited for.
    pub follow: Vec<String>,
}

impl Accepted {
    fn recording(entry: Entry, sentence: Text) -> Accepted {
        Accepted { entries: vec![entry], ..Accepted::saying(sentence) }
    }

    fn saying(sentence: Text) -> Accepted {
        Accepted { sentences: vec![sentence], ..Accepted::default() }
    }

    /// Adds a sentence that names other users who need the host.
    fn mention_others(&mut self, sentence: Text) {
        self.sentences.push(sentence.clone());
        self.others.push(sentence);
    }

    /// Adds sentences about harm that the command may do.
    fn warn(&mut self, warnings: impl IntoIterator<Item = Text>) {
        for warning in warnings {
            self.sentences.push(warning.clone());
            self.caution.push(warning);
        }
    }

    /// Lets the client wait for the end of the command with this id.
    fn with_follow_id(mut self, id: String) -> Accepted {
        self.follow.push(id);
        self
    }

    /// The hosts or bookings of one command often have an effect in common.
    pub(super) fn drop_repeated_sentences(&mut self) {
        for sentences in [&mut self.sentences, &mut self.afterwards] {
            let mut said = BTreeSet::new();
            sentences.retain(|sentence| said.insert(sentence.to_string()));
        }
    }

    fn add(&mut self, more: Accepted) {
        self.follow.extend(more.follow);
        self.entries.extend(more.entries);
        self.sentences.extend(more.sentences);
        self.others.extend(more.others);
        self.caution.extend(more.caution);
        self.afterwards.extend(more.afterwards);
    }
}

/// The lease that a command asks for.
struct LeaseRequest<'a> {
    end: Option<Timestamp>,
    /// A person has asked for a length of time, and may mean that much longer than now planned.
    is_for_length: bool,
    because: Option<String>,
    /// The host is wanted without the guests that prefer it.
    alone: bool,
    by: &'a str,
    origin: LeaseOrigin,
    /// When the lease begins, if it is booked for later.
    from: Option<Timestamp>,
    /// The user has accepted that the host runs on battery during a power outage.
    confirmed: bool,
}

impl CommandContext<'_> {
    /// Turns a command into the entries that carry it out, or refuses it. Nothing is journaled
    /// here.
    pub(super) fn evaluate(
        &self,
        command: &Command,
        requester: Requester<'_>,
    ) -> Result<Accepted, CommandReply> {
        let by = requester.by;
        let accepted = match command {
            Command::Up { hosts, guest, from, until, for_seconds, because, alone } => {
                let from = from.filter(|from| *from > self.now.civil);
                let end = self.requested_end(from, *until, *for_seconds)?;
                let origin = match end {
                    Some(_) => LeaseOrigin::Requested,
                    None => LeaseOrigin::RequestedWithoutLength,
                };
                let lease_request = LeaseRequest {
                    end,
                    is_for_length: until.is_none(),
                    because: one_line(because.as_deref())?,
                    alone: *alone,
                    by,
                    origin,
                    from,
                    confirmed: requester.confirmed,
                };
                self.up_command(hosts, guest.as_ref(), &lease_request)?
            }
            Command::Down { hosts, until, for_seconds, leave_others } => {
                let end = self.requested_end(None, *until, *for_seconds)?;
                self.for_each_host(hosts, |name, host| {
                    let mut accepted = self.down(name, host, end, requester, *leave_others)?;
                    accepted.warn(self.mount_warnings(name, hosts));
                    Ok(accepted)
                })?
            }
            Command::Drain { host, leave_others } => self.drain(host, requester, *leave_others)?,
            Command::BookOff { hosts, from, until, for_seconds } => {
                self.as_one_booking(self.book_off(hosts, *from, *until, *for_seconds, by)?)
            }
            Command::Skip { host, day } => self.skip(host, day.as_ref(), by)?,
            Command::CancelBooking { host, from, key } => {
                self.cancel_booking(host, *from, key.as_deref(), requester)?
            }
            Command::CancelSharedBooking { hosts, from, key } => {
                self.cancel_shared_booking(hosts, *from, key, requester)?
            }
            Command::StopGuest { guest } => {
                self.stop_guest(self.guest_number(guest)?, requester)?
            }
            Command::Learn { guest } => self.learn(self.guest_number(guest)?, by)?,
            Command::ForgetIdleLoad { guest } => {
                self.forget_idle_load(self.guest_number(guest)?, by)?
            }
            Command::Undo { host } => self.undo(host, requester)?,
            Command::UndoDown { host } => self.undo_down(host, requester)?,
            Command::EndOnly { command, shown } => {
                self.end_only_shown(command, shown, requester)?
            }
            Command::Undrain { host } => self.undrain(host, by, |_pause| true)?,
            Command::Release { host } => self.release(host, requester, ReleaseScope::All)?,
            Command::ReleaseOwn { host, repeatable } => {
                self.release(host, requester, ReleaseScope::Own { repeatable: *repeatable })?
            }
            Command::ReleaseGuest { guest } => self.release_guest(*guest, by)?,
            Command::Freeze { host } => self.freeze(host, by)?,
            Command::Unfreeze { host } => self.unfreeze(host, by)?,
            Command::TestWake { host } => self.test_wake(host, requester)?,
            Command::AnotherHour { host, goes_off } => self.another_hour(host, *goes_off, by)?,
            Command::MakeLink { host, goes_off, digest } => {
                self.make_link(host, *goes_off, digest)?
            }
            Command::UseLink { digest } => self.use_link(digest, by)?,
            Command::Job { number, step } => self.job(*number, step, requester)?,
            // A preview is shown but never carried out.
            Command::Preview { of } => return self.evaluate(of, Requester { by, confirmed: true }),
        };

        self.ensure_token_may_write(command)?;
        self.ensure_confirmed_in_dry_run(command, &accepted, requester)?;
        Ok(accepted)
    }

    /// Some commands switch hosts or guests even in a dry run, which the user must confirm first.
    fn ensure_confirmed_in_dry_run(
        &self,
        command: &Command,
        accepted: &Accepted,
        requester: Requester<'_>,
    ) -> Result<(), CommandReply> {
        if self.mode == Mode::DryRun && !requester.confirmed && acts_in_dry_run(command, accepted) {
            let what = accepted.sentences.join("; ");
            let sentence = format!("this command is real, even in dry-run mode: {what}");
            return Err(CommandReply::Confirm { sentence });
        }
        Ok(())
    }

    /// A token that can only read cannot drain or power off a host that is on.
    fn ensure_token_may_write(&self, command: &Command) -> Result<(), CommandReply> {
        if !self.seen.permissions().is_some_and(|permissions| permissions.read_only()) {
            return Ok(());
        }

        let members = self.seen.members();
        match command.hosts_to_drain().iter().find(|host| members.contains(*host)) {
            Some(host) => Err(CommandReply::refused(
                format!("spot's API token can only read, so {host} stays as it is"),
                format!("spot rights {host}"),
            )),
            None => Ok(()),
        }
    }

    /// The ledger as it would be if `entries` were journaled.
    pub(super) fn ledger_after<'e>(
        &self,
        entries: impl IntoIterator<Item = &'e Entry>,
    ) -> Result<Ledger, OutOfOrder> {
        let mut ledger = self.ledger.clone();
        for entry in entries {
            detect::apply(&mut ledger, self.now.civil, entry)?;
        }
        Ok(ledger)
    }

    /// Judges a command for each of `hosts`, and joins the results.
    fn for_each_host(
        &self,
        hosts: &[HostName],
        judge: impl Fn(&HostName, &HostSettings) -> Result<Accepted, CommandReply>,
    ) -> Result<Accepted, CommandReply> {
        if hosts.is_empty() {
            return Err(CommandReply::refused("no host was named", self.known_hosts()));
        }
        if hosts.len() > HOSTS_AT_MOST {
            return Err(CommandReply::refused(
                format!("{} hosts at once are too many", hosts.len()),
                format!("name at most {HOSTS_AT_MOST}"),
            ));
        }

        let mut accepted = Accepted::default();
        for (index, name) in hosts.iter().enumerate() {
            let is_repeated = hosts[..index].contains(name);
            if !is_repeated {
                accepted.add(judge(name, self.known_host(name)?)?);
            }
        }
        Ok(accepted)
    }

    /// The settings of a host, if both the policy and the cluster know it.
    fn known_host(&self, name: &HostName) -> Result<&HostSettings, CommandReply> {
        let Some(policy) = self.policy else { return Err(refused!("no_policy")) };
        let Some(host) = policy.host(name) else {
            return Err(match self.guest_number(&GuestRef::Name(name.to_string())) {
                Ok(_) => CommandReply::refused(
                    format!("{name} is a guest, not a host"),
                    format!("spot up --guest {name}, or spot down --guest {name}"),
                ),
                Err(_) => CommandReply::refused(
                    format!("no policy names a host {name}"),
                    self.known_hosts(),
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

    /// Refuses while an incomplete observation shows no guests at all, because it is then unknown
    /// which host must be woken for a guest.
    fn ensure_guests_are_seen(&self) -> Result<(), CommandReply> {
        let is_blind = self.seen.guests.is_empty() && !self.seen.is_complete();
        match self.seen.gaps.first() {
            Some(gap) if is_blind => Err(CommandReply::refused(
                format!("spot does not know where this guest is, because it {gap}"),
                "if its host is off, turn that on first",
            )),
            Some(_) | None => Ok(()),
        }
    }

    /// The remedy for a missing or unknown name of a host.
    fn known_hosts(&self) -> String {
        let names: Vec<&str> = self
            .policy
            .into_iter()
            .flat_map(|policy| policy.hosts().keys())
            .map(HostName::as_str)
            .collect();
        if names.is_empty() {
            "write a policy first; policies/homelab.yaml is an example to start from".to_owned()
        } else {
            format!("known hosts: {}; spot status shows them", names.join(", "))
        }
    }

    fn ensure_not_frozen(&self, name: &HostName) -> Result<(), CommandReply> {
        match self.ledger.host(name).frozen() {
            Some(freeze) => Err(refused!("is_frozen", host = name, by = freeze.by)),
            None => Ok(()),
        }
    }

    fn ensure_not_low(&self, name: &HostName, host: &HostSettings) -> Result<(), CommandReply> {
        match host.tier {
            Tier::Low => Err(refused!("is_low", host = name)),
            Tier::Medium | Tier::High => Ok(()),
        }
    }

    fn ensure_not_own_host(&self, name: &HostName) -> Result<(), CommandReply> {
        let own_host = match self.here {
            Here::Host(host) => Some(host),
            Here::Guest(vmid) => self.seen.guests.get(vmid).map(|guest| &guest.host),
            Here::Outside | Here::Unknown => None,
        };
        if own_host == Some(name) {
            return Err(refused!("own_host", host = name));
        }
        Ok(())
    }

    fn facts(&self) -> Option<Facts<'_>> {
        Some(Facts::new(self.policy?, self.seen, self.ledger, self.now.civil))
    }

    /// The leases of a host that are in force, including those that depend on it.
    fn active_leases(&self, name: &HostName) -> Vec<Lease> {
        let dependent = self.dependent_leases(name).into_iter().map(|(_, lease)| lease);
        self.active_leases_held_by(name).into_iter().chain(dependent).collect()
    }

    fn active_leases_held_by(&self, name: &HostName) -> Vec<Lease> {
        self.facts().map_or_else(Vec::new, |facts| active(&facts, name).cloned().collect())
    }

    /// The leases in force that other hosts hold, but that need `name`: their guests are migrating
    /// to it, or cannot leave it yet. Each comes with the host that holds it.
    fn dependent_leases(&self, name: &HostName) -> Vec<(HostName, Lease)> {
        let Some(facts) = self.facts() else { return Vec::new() };
        let mut leases = requests::stranded_by_power_off(&facts, name);
        for request in self.ledger.requested() {
            let Request::Migrate { guest, from, to, .. } = request else { continue };
            let arrives = |lease: &&Lease| {
                to == name && lease.guest == Some(*guest) && lease.origin != LeaseOrigin::Door
            };
            let arriving = active(&facts, from).filter(arrives);
            leases.extend(arriving.map(|lease| (from.clone(), lease.clone())));
        }
        leases
    }

    /// The entry by which the user `by` ends a lease of `name`.
    fn end_lease(&self, name: &HostName, lease: &Lease, by: &str) -> Entry {
        let dependent = self.dependent_leases(name);
        let elsewhere = dependent.iter().find(|(_, other)| other == lease);
        let holding_host = elsewhere.map_or(name, |(holder, _)| holder);
        // The holder is notified, unless that is only the address that sent a wake-up packet.
        let notifies_holder = by != lease.by && lease.origin != LeaseOrigin::Knock;
        let other_user = if notifies_holder { Some(by.to_owned()) } else { None };
        lease.ended(holding_host, format!("{by} ended it"), other_user)
    }

    /// The leases of users other than `by`, of doors, and of guests that were started manually.
    fn leases_of_others(&self, name: &HostName, by: &str) -> Vec<Lease> {
        let mut leases = self.active_leases(name);
        leases.retain(|lease| {
            let counts = lease.origin.is_requested()
                || matches!(lease.origin, LeaseOrigin::Door | LeaseOrigin::Start);
            counts && lease.by != by
        });
        leases
    }

    /// What a power-off means for the ZFS pools of `host`. A command does not wait for them.
    fn zfs_warnings(&self, host: &HostName) -> Vec<Text> {
        if !self.seen.is_member(host) {
            return Vec::new();
        }

        let health = self.ledger.host(host).upkeep.health.updated_by(self.seen, host);
        let mut sentences = Vec::new();
        for (pool, kind, _) in health.running_scans() {
            sentences.push(Text::from(format!(
                "this interrupts the {kind} of the ZFS pool {pool} on {host} until its next boot"
            )));
        }
        sentences.extend(suspension_warning(host, &health).map(|warning| warning.sentence.into()));
        sentences
    }

    /// The mounts outside PVE that lose their `server`, because a command does not wait for them.
    /// A host that is sent off `together` with it loses none, unless it has to stay on.
    fn mount_warnings(&self, server: &HostName, together: &[HostName]) -> Vec<Text> {
        if !self.seen.is_member(server) {
            return Vec::new();
        }
        let Some(facts) = self.facts() else { return Vec::new() };

        let goes_first = |host: &HostName| {
            let time_off = self.forecast.and_then(|after| after.time_off(host, self.now.civil));
            together.contains(host)
                && matches!(time_off, None | Some(TimeOff::Planned { begins: None, .. }))
        };
        facts
            .graph
            .edges_into(server)
            .filter(|edge| edge.kind == Kind::Mount)
            .map(|mount| (mount.storage_name(), &mount.from))
            .filter(|(_, by)| self.seen.is_member(by) && !goes_first(by))
            .map(|(storage, by)| text!(REPLIES, "down/mount", host = server, storage, by))
            .collect()
    }

    fn test_wake(
        &self,
        name: &HostName,
        requester: Requester<'_>,
    ) -> Result<Accepted, CommandReply> {
        let host = self.known_host(name)?;
        let by = requester.by;
        self.ensure_not_low(name, host)?;
        self.ensure_not_frozen(name)?;
        self.ensure_not_own_host(name)?;
        if !host.can_wake() {
            return Err(refused!("no_address", host = name));
        }
        if let Some(obstacle) = self.facts().and_then(|facts| sender::against_test(&facts, name)) {
            return Err(CommandReply::blocked_by(&obstacle));
        }

        if self.ledger.host(name).drained().is_some() {
            return Err(refused!("in_use/drained", host = name));
        }
        if self.active_leases(name).iter().any(|lease| !lease.origin.is_manual()) {
            // From the view of nobody, the user's own leases are listed too, under the user's name.
            const NOBODY: &str = "";
            let leases = describe_leases(name, &self.leases_of_others(name, NOBODY), NOBODY);
            // `release` without a confirmation ends only the leases of the same user.
            return Err(if self.leases_of_others(name, by).is_empty() {
                refused!("in_use", host = name, leases)
            } else {
                refused!("in_use/others", host = name, leases)
            });
        }

        let id = host_id(CommandWant::TestWake, name);
        if self.ledger.test_wakes.contains_key(name) {
            let sentence = format!("the test wake of {name} is already running");
            return Ok(Accepted::saying(sentence.into()).with_follow_id(id));
        }

        let entry = Entry::TestWakeRequested { host: name.clone(), by: by.to_owned() };
        let sentence = if self.seen.is_absent(name) {
            text!(REPLIES, "prove/off", host = name)
        } else {
            text!(REPLIES, "prove", host = name)
        };
        let mut accepted = Accepted::recording(entry, sentence);
        accepted.warn(self.outage_warning(name, None, requester.confirmed)?);
        accepted.warn(self.zfs_warnings(name));
        accepted.warn(self.mount_warnings(name, &[]));
        let card = self.seen.wake_card(name, &host.macs);
        accepted.warn(card.and_then(|card| card_warning(name, &card)));
        Ok(accepted.with_follow_id(id))
    }
}

/// Whether a command switches hosts or guests even in a dry run.
fn acts_in_dry_run(command: &Command, accepted: &Accepted) -> bool {
    let acts = matches!(
        command,
        Command::Up { .. }
            | Command::Down { .. }
            | Command::StopGuest { .. }
            | Command::Drain { .. }
            | Command::TestWake { .. }
    );
    let restores_lease =
        |entry: &Entry| matches!(entry, Entry::LeaseOrPause { tag, .. } if tag.is_restored);
    acts || accepted.entries.iter().any(restores_lease)
}

fn card_warning(host: &HostName, WakeCard { name: card, wol, .. }: &WakeCard) -> Option<Text> {
    let warning = match wol {
        WolState::Disarmed => format!(
            "Wake-on-LAN is disabled on NIC {card} of {host}, so the test will probably fail. To \
             enable it, run `ethtool -s {card} wol g` on {host}"
        ),
        WolState::Missing => format!(
            "no NIC of {host} has the MAC address of its policy, so the test will probably fail"
        ),
        WolState::Unplugged => {
            format!("NIC {card} of {host} has no link, so the test will probably fail")
        }
        WolState::Unshown | WolState::Unsupported => format!(
            "NIC {card} of {host} does not support Wake-on-LAN, so the test will probably fail"
        ),
        WolState::Armed | WolState::Unknown => return None,
    };
    Some(warning.into())
}

/// The questions to ask again for a command, because the user may just have granted a right,
/// created a backup job, or removed what kept a guest from leaving.
pub(super) fn questions_to_refresh(command: &Command, seen: &Observation) -> BTreeSet<Question> {
    let hosts = command.hosts_to_drain();
    let must_leave =
        |vmid: &Vmid| seen.guests.get(vmid).is_some_and(|guest| hosts.contains(&guest.host));
    let may_have_changed = |question: &&Question| match question {
        // A guest elsewhere whose configuration is unreadable may use a storage of these hosts.
        Question::Guest(guest) => {
            must_leave(guest) || (!hosts.is_empty() && seen.gap(question).is_some())
        }
        Question::Permissions | Question::BackupJobs => true,
        Question::QemuMachines(_)
        | Question::HaStatus
        | Question::LiveQuorum
        | Question::Replications
        | Question::Storages => !hosts.is_empty(),
        Question::Ceph(host)
        | Question::Check { host, .. }
        | Question::MachineTasks(host)
        | Question::Pools(host)
        | Question::WakeAddress(host) => hosts.contains(host),
        _ => false,
    };

    let mut questions: BTreeSet<_> =
        seen.answers.keys().filter(may_have_changed).cloned().collect();
    if matches!(command, Command::Drain { .. }) {
        // The last sentence of a drain names the replication jobs and storages that remain on the
        // host.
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

#[cfg(test)]
mod tests {
    use spot_model::{Gap, GuestKind, Moment, ObservedGuest, RunState, StampedAnswer};

    use super::*;

    /// The token of a new setup could not read this guest, which may use a storage of host2.
    #[test]
    fn a_test_wake_reads_a_guest_of_another_host_again_that_pve_has_refused() {
        let asked = Moment { civil: jiff::Timestamp::UNIX_EPOCH, monotonic: Default::default() };
        let mut seen = Observation::blank(asked);
        let guest = ObservedGuest::plain(GuestKind::Vm, "host3".into(), RunState::Running);
        seen.guests.insert(Vmid(300), guest);

        let question = Question::Guest(Vmid(300));
        let refusal = Gap { what: "guest 300".into(), why: "the token lacks VM.Migrate".into() };
        seen.answers.insert(question.clone(), StampedAnswer { asked, answer: Err(refusal) });

        let test = Command::Preview { of: Box::new(Command::TestWake { host: "host2".into() }) };
        assert!(questions_to_refresh(&test, &seen).contains(&question));
    }
}
