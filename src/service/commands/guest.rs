//! `spot up --guest 201`: on which host the guest will run, and what happens to it.
//!
//! That is the first host of its rule's `prefer` that is not drained; without a rule, its present
//! host. A guest that cannot migrate in its present state also runs on its present host: a
//! hibernated guest resumes where its memory is, a guest on a host that is off cannot leave it, and
//! a guest that uses a device of its host stays there. The reply says which applies, and why.
//! If that changes later, the request moves to another host (`planner/facts/leases/requests.rs`).

use spot_messages::{Text, list, text};
use spot_model::request::Request;
use spot_model::{GuestConfiguration, HostName, ObservedGuest, RunState, TaskKind, Vmid};
use spot_planner::facts::guests::obstacle::migration_method;
use spot_planner::facts::{Blocker, Guest, GuestPhase};
use spot_planner::ledger::LeaseOrigin;
use spot_planner::plan::outlasts_lease;
use spot_policy::GuestRule;

use super::instructions::describe_lease;
use super::{Accepted, CommandContext, LeaseRequest};
use crate::{CommandReply, GuestRef};

/// The host on which a guest will run and, if that is not the preferred one, the reason.
struct TargetHost {
    host: HostName,
    because: Option<Text>,
}

impl CommandContext<'_> {
    /// `spot up --guest` as a person gives it: like [`Self::up_guest`], but the reply also says
    /// what happens to the guest after the lease.
    pub(super) fn ask_for_guest(
        &self,
        vmid: Vmid,
        lease_request: &LeaseRequest<'_>,
    ) -> Result<Accepted, CommandReply> {
        let mut accepted = self.up_guest(vmid, lease_request)?;
        let host = match self.host_of_booking(Some(vmid), lease_request.from) {
            Some(host) => host.clone(),
            None => self.host_for_guest(vmid)?,
        };
        let afterwards = self
            .facts()
            .and_then(|facts| outlasts_lease(&facts, vmid, &host))
            .or_else(|| self.usual_hours(vmid, &host, lease_request));
        accepted.sentences.extend(afterwards.map(Text::from));
        Ok(accepted)
    }

    /// The sentence that says whether the guest will run in its host's later windows once this
    /// lease has ended. `None` unless the lease has an explicit end and the guest simply runs
    /// whenever its host is on.
    fn usual_hours(
        &self,
        vmid: Vmid,
        host: &HostName,
        lease_request: &LeaseRequest<'_>,
    ) -> Option<String> {
        let facts = self.facts()?;
        let guest = facts.guest(vmid)?;
        let follows_host =
            !facts.is_always_on(host) && !guest.has_schedule() && !guest.preemptible();
        if lease_request.origin != LeaseOrigin::Requested || !follows_host {
            return None;
        }

        let is_command =
            |origin| matches!(origin, LeaseOrigin::Requested | LeaseOrigin::RequestedWithoutLength);
        let is_started_otherwise = self
            .ledger
            .leases()
            .any(|(_, lease)| lease.guest == Some(vmid) && !is_command(lease.origin));
        let starts_at_boot = guest.facts(self.seen).is_some_and(|config| config.onboot);
        let is_in_service = guest.record.is_in_service();
        if is_started_otherwise
            || starts_at_boot
            || (is_in_service && !guest.record.is_only_requested())
        {
            return Some(format!("guest {vmid} keeps its usual hours after that"));
        }
        Some(format!(
            "if spot then stops guest {vmid} because {host} sleeps, it stays off, as it was before"
        ))
    }

    pub(super) fn up_guest(
        &self,
        vmid: Vmid,
        lease_request: &LeaseRequest<'_>,
    ) -> Result<Accepted, CommandReply> {
        let guest = self.seen_guest(vmid)?;
        let target = self.target_host(vmid, guest)?;
        let host = &target.host;
        let settings = self.known_host(host)?;
        self.ensure_can_run_on(vmid, guest, host)?;
        if lease_request.from.is_none() {
            self.ensure_not_being_shut_down(vmid, guest)?;
        }

        let mut accepted = self.lease(host, settings, lease_request, Some(vmid))?;
        let is_stopping = self.ledger.is_stopping(vmid) && lease_request.from.is_none();
        let runs = self.phase_of(vmid, guest).is_running() && !is_stopping;

        if is_stopping {
            accepted
                .sentences
                .push(format!("guest {vmid} first has to finish its shutdown").into());
        }
        accepted.sentences.push(match self.host_of_booking(Some(vmid), lease_request.from) {
            Some(to) if to != host => {
                text!(REPLIES, "guest/stays_behind", guest = vmid, to, preferred = host)
            }
            Some(_) | None => {
                let is_ready = lease_request.from.is_none()
                    && self.ledger.host(host).ready.is_some()
                    && !self.ledger.is_powering_off(host);
                describe(vmid, guest, runs, &target, is_ready)
            }
        });

        if !runs && let Some(facts) = self.facts() {
            let needed = list(facts.graph.needs_of(vmid));
            if !needed.is_empty() {
                accepted.sentences.push(text!(REPLIES, "guest/needs", guest = vmid, needed));
            }
        }
        let must_start_or_move = !runs || guest.host != *host;
        if must_start_or_move && let Some(lock) = guest.busy_lock() {
            accepted.sentences.push(text!(REPLIES, "guest/locked", guest = vmid, lock));
        }
        Ok(accepted)
    }

    /// Ends the leases that `by` has for this guest, and no others.
    pub(super) fn release_guest(&self, guest: Vmid, by: &str) -> Result<Accepted, CommandReply> {
        let mut accepted = Accepted::default();
        for (host, record) in self.ledger.hosts.iter() {
            for lease in
                record.leases.iter().filter(|lease| lease.by == by && lease.guest == Some(guest))
            {
                let sentence =
                    text!(REPLIES, "others/end", leases = describe_lease(host, lease, by));
                accepted.add(Accepted::recording(self.end_lease(host, lease, by), sentence));
            }
        }
        if accepted.entries.is_empty() {
            return Err(CommandReply::refused(
                format!("you have no request for guest {guest}"),
                "it may have ended already, or it was made under another name",
            ));
        }

        accepted.sentences.dedup();
        accepted
            .sentences
            .push(Text::from("the guest then follows its rule again, which may move or stop it"));
        accepted.sentences.extend(self.pauses_in_force_again(&accepted.entries));
        Ok(accepted)
    }

    /// The number of the guest that was named.
    pub(crate) fn guest_number(&self, guest: &GuestRef) -> Result<Vmid, CommandReply> {
        let name = match guest {
            GuestRef::Number(vmid) => return Ok(*vmid),
            GuestRef::Name(name) => name,
        };
        let has_name = |(vmid, guest): &(&Vmid, &ObservedGuest)| {
            let last_known_name = self.ledger.guest(**vmid).name.as_ref();
            guest.name.as_ref().or(last_known_name) == Some(name)
        };
        let found: Vec<Vmid> =
            self.seen.guests.iter().filter(has_name).map(|(vmid, _)| *vmid).collect();
        match found[..] {
            [vmid] => Ok(vmid),
            [] => Err(CommandReply::refused(
                format!("no guest is called {name}, or spot's API token cannot see it"),
                "spot status lists the guests; for one on a host that is off, give its number",
            )),
            _ => Err(CommandReply::refused(
                format!("guests {} are all called {name}", list(&found)),
                "give its number in place of its name",
            )),
        }
    }

    /// The guest as last observed. An unknown guest or a template is refused.
    fn seen_guest(&self, vmid: Vmid) -> Result<&ObservedGuest, CommandReply> {
        let Some(guest) = self.seen.guests.get(&vmid) else {
            return Err(refused!("no_guest", guest = vmid));
        };
        if guest.template {
            return Err(CommandReply::refused(
                format!("guest {vmid} is a template, which never runs"),
                "name a guest that was made from it",
            ));
        }
        // A locked guest is not refused: the lease waits until the lock is gone, as a window does.
        Ok(guest)
    }

    /// The host that gets a new request for this guest.
    pub(super) fn host_for_guest(&self, vmid: Vmid) -> Result<HostName, CommandReply> {
        Ok(self.target_host(vmid, self.seen_guest(vmid)?)?.host)
    }

    /// The host of a guest, or that to which `spot` is migrating it.
    fn next_host(&self, vmid: Vmid, guest: &ObservedGuest) -> HostName {
        self.ledger
            .requested()
            .filter_map(Request::guest_and_destination)
            .find(|(moved, _)| *moved == vmid)
            .map_or(&guest.host, |(_, to)| to)
            .clone()
    }

    /// Chooses the host on which the guest will run, as the top of this file describes.
    fn target_host(&self, vmid: Vmid, guest: &ObservedGuest) -> Result<TargetHost, CommandReply> {
        let facts = self.facts();
        self.target_host_by(facts.as_ref().and_then(|facts| facts.guest(vmid)?.rule), vmid, guest)
    }

    /// Refuses as a request for this guest would, because of the hosts that it is on or needs.
    pub(super) fn ensure_may_start(&self, guest: Guest<'_>) -> Result<(), CommandReply> {
        let target = self.target_host_by(guest.rule, guest.vmid, guest.seen)?;
        self.ensure_can_run_on(guest.vmid, guest.seen, &target.host)?;
        self.ensure_not_frozen(&target.host)
    }

    fn target_host_by(
        &self,
        rule: Option<&GuestRule>,
        vmid: Vmid,
        guest: &ObservedGuest,
    ) -> Result<TargetHost, CommandReply> {
        let stays = |because| Ok(TargetHost { host: self.next_host(vmid, guest), because });
        let Some(rule) = rule else { return stays(None) };
        let undrained = rule.prefer.iter().find(|host| self.ledger.host(host).drained().is_none());
        let Some(preferred) = undrained.or(rule.prefer.first()) else { return stays(None) };

        let host = &guest.host;
        if preferred == host {
            return Ok(TargetHost { host: preferred.clone(), because: None });
        }
        if rule.pinned {
            return stays(Some(Text::from("its rule pins it there")));
        }
        let is_hibernated = guest.lock.is_some() && guest.busy_lock().is_none();
        if is_hibernated {
            return stays(Some(Text::from("it is hibernated there and has to run first")));
        }

        let rule_names_its_host = rule.prefer.contains(host);
        if !self.seen.is_member(host) {
            if !rule_names_its_host {
                return Err(refused!("lies_off", guest = vmid, host));
            }
            return stays(Some(Text::from(format!(
                "it is stopped on {host}, and guests cannot migrate from a host that is off"
            ))));
        }
        if self.ledger.host(host).is_frozen() {
            return Err(refused!("lies_frozen", guest = vmid, host));
        }

        let phase = self.phase_of(vmid, guest);
        if phase.needs_owner() {
            return Err(odd_state(vmid, guest));
        }

        let runs = !phase.is_stopped();
        // Whether a container may restart depends only on its rule, everything else on its
        // configuration. If that is unknown, the plan reads it and reports the result.
        let unknown = GuestConfiguration::default();
        let record = self.ledger.guest(vmid);
        let guest =
            Guest { rule: Some(rule), ..Guest::without_rule(vmid, guest, record, self.seen) };
        match migration_method(self.seen, guest, runs, guest.facts(self.seen).unwrap_or(&unknown)) {
            Err(why) if runs || rule_names_its_host => stays(Some(why.to_string().into())),
            Err(Blocker::Intrinsic(why)) => Err(refused!(
                "cannot_move",
                guest = vmid,
                host,
                to = preferred,
                why = why.sentence,
                remedy = why.remedy
            )),
            Ok(_) | Err(_) => Ok(TargetHost { host: preferred.clone(), because: None }),
        }
    }

    /// Refuses while somebody shuts the guest down in PVE: the end of that shutdown ends all
    /// earlier leases of the guest, so the new one would be lost. A backup that stops the guest is
    /// no reason to refuse, because it locks the guest and the lease waits for the lock.
    fn ensure_not_being_shut_down(
        &self,
        vmid: Vmid,
        guest: &ObservedGuest,
    ) -> Result<(), CommandReply> {
        let is_shut_down_in_pve = self.seen.tasks.iter().any(|task| {
            let stops_it = task.guest == Some(vmid) && task.kind == TaskKind::Stop;
            stops_it && task.running() && task.by_others()
        });
        if is_shut_down_in_pve
            && guest.status == RunState::Running
            && self.seen.is_member(&guest.host)
            && guest.busy_lock().is_none()
            && !self.ledger.is_stopping(vmid)
        {
            return Err(CommandReply::refused(
                format!("guest {vmid} is being shut down in PVE"),
                "ask again when it has stopped",
            ));
        }
        Ok(())
    }

    pub(super) fn phase_of(&self, vmid: Vmid, guest: &ObservedGuest) -> GuestPhase {
        GuestPhase::of(vmid, guest, self.ledger.guest(vmid), self.seen)
    }

    /// Whether the guest can run on that host at all.
    fn ensure_can_run_on(
        &self,
        vmid: Vmid,
        guest: &ObservedGuest,
        host: &HostName,
    ) -> Result<(), CommandReply> {
        if let Some(drain) = self.ledger.host(host).drained() {
            return Err(refused!("drained", host, by = drain.by, guest = vmid));
        }
        if self.phase_of(vmid, guest).needs_owner() && guest.host == *host {
            return Err(odd_state(vmid, guest));
        }
        Ok(())
    }
}

fn odd_state(vmid: Vmid, guest: &ObservedGuest) -> CommandReply {
    let state = guest.status.word();
    refused!("odd_state", guest = vmid, state, host = guest.host)
}

/// What happens to the guest: at once if its `target` is ready, and otherwise after that.
fn describe(
    vmid: Vmid,
    guest: &ObservedGuest,
    runs: bool,
    target: &TargetHost,
    is_ready: bool,
) -> Text {
    let when = if is_ready { "" } else { " when the host is ready" };
    let is_suspended = guest.status.is_suspended();
    let from = &guest.host;
    let to = &target.host;
    let what = if from != to {
        if runs || is_suspended {
            text!(REPLIES, "guest/moves", guest = vmid, from, to, when)
        } else {
            text!(REPLIES, "guest/moves_and_starts", guest = vmid, from, to, when)
        }
    } else if is_suspended {
        text!(REPLIES, "guest/resumes", guest = vmid, to)
    } else if runs {
        text!(REPLIES, "guest/runs", guest = vmid, to)
    } else {
        text!(REPLIES, "guest/starts", guest = vmid, to, when)
    };
    match &target.because {
        Some(because) => format!("{what} ({because})").into(),
        None => what,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::time::Duration;

    use spot_model::{GuestKind, Here, Mode, Moment, Observation, ObservedHost, ReportedStatus};
    use spot_planner::ledger::{Entry, Ledger};
    use spot_policy::Policy;
    use spot_policy::text::{PolicyFile, read};

    use super::*;
    use crate::Command;
    use crate::commands::Requester;

    const POLICY: &str = r#"
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
  host3: { tier: high, mac: "a8:a1:59:00:00:03" }
guests:
  - { match: { vmid: [208] }, pinned: true }
  - { match: { tag: desktop }, prefer: [host3, host2, host1] }
  - { match: { tag: gpu }, prefer: [host3] }
  - { match: { tag: core }, prefer: [host1] }
"#;

    fn policy() -> Policy {
        read(&[PolicyFile { name: "home.yaml".into(), text: POLICY.into() }]).policy.unwrap()
    }

    /// host1 is on, the others are off.
    fn seen() -> Observation {
        let civil = "2026-11-23T06:00:00Z".parse().unwrap();
        let mut seen = Observation::blank(Moment { civil, monotonic: Duration::ZERO });
        seen.quorate = Some(true);
        for (host, member) in [("host1", true), ("host2", false), ("host3", false)] {
            let observed = ObservedHost {
                reported: ReportedStatus::Unknown,
                ..ObservedHost::plain(host, Some(member))
            };
            seen.hosts.insert(host.into(), observed);
        }

        for (vmid, kind, host, status, tag, lock) in [
            (101, GuestKind::Vm, "host1", "running", "desktop", None),
            (201, GuestKind::Vm, "host3", "stopped", "gpu", None),
            (202, GuestKind::Vm, "host1", "stopped", "gpu", None),
            (203, GuestKind::Vm, "host1", "stopped", "desktop", Some("backup")),
            (204, GuestKind::Vm, "host2", "unknown", "gpu", None),
            (205, GuestKind::Vm, "host2", "stopped", "desktop", Some("suspended")),
            (206, GuestKind::Ct, "host1", "running", "gpu", None),
            (207, GuestKind::Vm, "host1", "paused", "gpu", None),
            (208, GuestKind::Vm, "host2", "stopped", "gpu", None),
            (209, GuestKind::Vm, "host1", "stopped", "core", None),
            (210, GuestKind::Vm, "host1", "stopped", "other", None),
            (211, GuestKind::Vm, "host1", "stopped", "template", None),
        ] {
            let observed = ObservedGuest {
                template: tag == "template",
                tags: BTreeSet::from([tag.to_owned()]).into(),
                lock: lock.map(str::to_owned),
                ..ObservedGuest::plain(kind, host.into(), RunState::parse(status))
            };
            seen.guests.insert(Vmid(vmid), observed);
        }
        seen
    }

    /// The host on which the guest's lease is taken; `None` if it is refused.
    fn leased(ledger: &Ledger, guest: u32) -> Option<String> {
        let policy = policy();
        let seen = seen();
        let context = CommandContext {
            policy: Some(&policy),
            ledger,
            seen: &seen,
            mode: Mode::Act,
            here: &Here::Host("host1".into()),
            now: seen.at,
            forecast: None,
        };
        let guest = Some(Vmid(guest));
        let command = Command::Up {
            from: None,
            hosts: vec![],
            guest: guest.map(Into::into),
            until: None,
            for_seconds: None,
            because: None,
            alone: false,
        };

        match context.evaluate(&command, Requester { by: "anna", confirmed: false }) {
            Ok(granted) => granted.entries.iter().find_map(|entry| match entry {
                Entry::LeaseOrPause { host, guest: of, .. } if *of == guest => {
                    Some(host.to_string())
                }
                _ => None,
            }),
            Err(_) => None,
        }
    }

    #[test]
    fn a_guest_gets_a_lease_on_a_host_that_can_run_it() {
        let table = [
            (101, Some("host3")),
            (201, Some("host3")),
            (202, Some("host3")),
            // A backup of it is running, for which the lease waits.
            (203, Some("host3")),
            // Its host is off, and its rule does not name that host.
            (204, None),
            // Its memory is there.
            (205, Some("host2")),
            // A container that must not be restarted.
            (206, Some("host1")),
            (207, None),
            (208, Some("host2")),
            (209, Some("host1")),
            // No rule matches it.
            (210, Some("host1")),
            (211, None),
            (999, None),
        ];
        for (guest, host) in table {
            assert_eq!(leased(&Ledger::default(), guest).as_deref(), host, "guest {guest}");
        }
    }

    #[test]
    fn guests_neither_leave_frozen_hosts_nor_enter_excluded_ones() {
        let by = "eva".to_owned();
        let now = seen().at.civil;
        let ledger_with = |entry: Entry| {
            let mut ledger = Ledger::default();
            ledger.write(now, &entry, &[]).unwrap();
            ledger
        };
        let frozen = |host: &str| Entry::Frozen { host: host.into(), by: by.clone() };
        let drained = Entry::DrainRequested { host: "host3".into(), by: by.clone(), command: None };

        assert_eq!(leased(&ledger_with(frozen("host3")), 201), None);
        assert_eq!(leased(&ledger_with(frozen("host1")), 101), None);
        assert_eq!(leased(&ledger_with(drained), 201), None);
    }
}
