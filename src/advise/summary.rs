//! The advice in few lines: the hours of each host, what happens to each guest, and what keeps a
//! host on. The fate of a guest is the planner's forecast under the advised policy.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Serialize;
use spot_messages::list;
use spot_model::{GuestKind, HostName, Vmid};
use spot_planner::facts::input::graph::Graph;
use spot_planner::plan::ImmobileGuest;
use spot_planner::plan::{Outlook, voters_of_proposal};
use spot_policy::{GuestRule, GuestTraits, Policy};

use super::answers::{ChoiceKind, Mover};
use super::choices::{self, StopRisk, StuckGuest};
use super::doors::{self, ProposedDoor};
use super::home::{Home, forecasts};
use super::hours::WeekHours;
use super::proposal::after_choices;
use super::replication::{ReplicationCheck, ReplicationConflict};
use super::usage::RunPattern;
use super::whole::WholeAdvice;
use super::{dependencies, votes};

#[derive(Debug, Serialize, JsonSchema)]
pub struct AdviceSummary {
    pub hosts: Vec<HostSummary>,
    pub guests: Vec<GuestSummary>,
    pub storages: Vec<StorageSummary>,
    pub doors: Vec<ProposedDoor>,
    /// The replication jobs that would fail while a host sleeps.
    pub replications: Vec<ReplicationConflict>,
    /// What keeps a host on when it should be off, each with the change that would help.
    pub obstacles: Vec<String>,
    /// Several hosts are on for their votes in turn, and their hours are those of a later week.
    #[serde(skip)]
    pub voters_rotate: bool,
}

#[derive(Debug, Serialize, JsonSchema)]
pub struct HostSummary {
    pub name: HostName,
    /// Its votes can be missed, and neither a guest nor Ceph keeps it on.
    pub can_sleep: bool,
    /// `off from 01:00 to 07:00`
    pub hours: String,
    /// The same as a line of the screen: `On Mon-Fri 07:30-17:00.`
    pub sentence: String,
    /// Whether the quorum keeps it on when it would otherwise be off.
    #[serde(skip)]
    pub is_on_for_vote: bool,
    /// The guests that keep it on, each with a choice that would change that.
    #[serde(skip)]
    pub holders: Vec<(Vmid, ChoiceKind)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum GuestFate {
    /// Its host stays on for another reason.
    RunsOn,
    KeepsHostOn,
    Off,
    Migrates,
    MovedOnce,
    /// It runs only when its owner starts it.
    OnDemand,
}

#[derive(Debug, Serialize, JsonSchema)]
pub struct GuestSummary {
    pub vmid: Vmid,
    pub label: String,
    pub host: HostName,
    pub fate: GuestFate,
    pub sentence: String,
    /// It was often used at times when it will be off, and nothing starts it then.
    #[serde(skip)]
    pub lacks_door: bool,
}

#[derive(Debug, Serialize, JsonSchema)]
pub struct StorageSummary {
    pub name: String,
    /// The address or name that PVE has for its server.
    pub server: String,
    pub guest: Option<Vmid>,
}

/// Words the lines of the summary.
struct Summariser<'a> {
    home: &'a Home,
    advice: &'a WholeAdvice,
    mover: Mover,
    forecasts: BTreeMap<Vmid, ImmobileGuest>,
    needs: Graph,
    hours: BTreeMap<&'a HostName, WeekHours>,
}

impl AdviceSummary {
    pub fn of(home: &Home, advice: &WholeAdvice, mover: Mover) -> AdviceSummary {
        let forecasts = forecasts(&advice.policy, &after_choices(home, &advice.guests));
        let mut summariser = Summariser {
            home,
            advice,
            mover,
            forecasts,
            needs: advice.needs_of_guests(home),
            hours: hours_of_sleepers(home, advice, &[]),
        };

        let listed = home.uses.iter().filter(|(vmid, usage)| {
            usage.runs != RunPattern::Never || advice.guest(**vmid).is_some()
        });
        // The guests are judged twice. The first pass finds the hosts that a guest keeps on. Those
        // then cast the votes, which changes the hours that the second pass words for the others.
        let fates: Vec<_> = listed.clone().map(|(vmid, _)| summariser.guest(*vmid)).collect();
        let kept_on: Vec<_> = fates
            .iter()
            .filter(|guest| guest.fate == GuestFate::KeepsHostOn)
            .map(|guest| &guest.host)
            .chain(
                advice
                    .votes
                    .may_sleep
                    .iter()
                    .filter(|host| advice.ceph_obstacle(home, host).is_some()),
            )
            .collect();
        summariser.hours = hours_of_sleepers(home, advice, &kept_on);
        let replications = replication_conflicts(home, advice, &kept_on);
        let mut guests: Vec<_> = listed.map(|(vmid, _)| summariser.guest(*vmid)).collect();
        guests.sort_by(|left, right| left.host.cmp(&right.host));

        let hosts = home.findings.seen.hosts.iter().filter(|(_, observed)| observed.listed);
        let storages = dependencies::storages(home).into_iter().map(|storage| StorageSummary {
            name: storage.name.clone(),
            server: storage.server.clone(),
            guest: advice.dependencies.server_of(&storage.name),
        });
        let voters = summariser.hours.values().filter(|hours| hours.is_on_for_vote()).count();

        AdviceSummary {
            voters_rotate: voters + advice.votes.off_together > advice.votes.may_sleep.len(),
            hosts: hosts.map(|(host, _)| summariser.host(host, &guests)).collect(),
            storages: storages.collect(),
            doors: advice.doors.clone(),
            replications,
            obstacles: summariser.obstacles(&guests),
            guests,
        }
    }
}

/// The hours of each host that may sleep, if the `kept_on` hosts never do.
fn hours_of_sleepers<'a>(
    home: &Home,
    advice: &'a WholeAdvice,
    kept_on: &[&HostName],
) -> BTreeMap<&'a HostName, WeekHours> {
    let policy = without_holidays(home, advice);
    let no_voters = Outlook::default();
    let voters = expected_voters(home, &policy, kept_on);

    let mut all = BTreeMap::new();
    for host in &advice.votes.may_sleep {
        let voters = match &voters {
            Some(voters) if !kept_on.contains(&host) => voters,
            Some(_) | None => &no_voters,
        };
        all.insert(host, WeekHours::of(&policy, voters, host, home.now(), &home.zone));
    }
    all
}

/// The hosts that will be on for their votes, if the votes are known.
fn expected_voters(home: &Home, policy: &Policy, kept_on: &[&HostName]) -> Option<Outlook> {
    let evidence = home.findings.evidence()?;
    let voters =
        voters_of_proposal(policy, &home.findings.seen, votes::counted(home).hosts, evidence);
    Some(voters.with_hosts_kept_on(kept_on))
}

/// Checks the present replication jobs, and those that the owner has chosen to create.
fn replication_conflicts(
    home: &Home,
    advice: &WholeAdvice,
    kept_on: &[&HostName],
) -> Vec<ReplicationConflict> {
    let new_jobs = advice
        .guests
        .iter()
        .filter(|guest| guest.chosen == ChoiceKind::Replicate && guest.chosen != guest.present)
        .map(|guest| choices::new_replication(home, guest.vmid));
    let jobs: Vec<_> = home.findings.replications.iter().cloned().chain(new_jobs).collect();
    if jobs.is_empty() {
        return Vec::new();
    }

    let policy = without_holidays(home, advice);
    let check = ReplicationCheck {
        policy: &policy,
        seen: &after_choices(home, &advice.guests),
        voters: &expected_voters(home, &policy, kept_on).unwrap_or_default(),
        zone: home.findings.zone.as_ref().unwrap_or(&home.zone),
    };
    let sleeps =
        |host: &HostName| advice.votes.may_sleep.contains(host) && !kept_on.contains(&host);
    jobs.iter()
        .filter_map(|job| check.conflict(job))
        .filter(|conflict| sleeps(&conflict.host))
        .collect()
}

/// The advised policy as it is in a week without holidays.
fn without_holidays(home: &Home, advice: &WholeAdvice) -> Policy {
    let mut draft =
        advice.proposal.as_ref().map_or(&home.draft, |proposal| &proposal.draft).clone();
    draft.settings.shift_remove("except");
    for policy in &mut draft.policies {
        policy.keys.shift_remove("except");
    }
    draft.policy().unwrap_or_else(|_| advice.policy.clone())
}

impl Summariser<'_> {
    fn host(&self, host: &HostName, guests: &[GuestSummary]) -> HostSummary {
        let all_holders = guests.iter().filter(|guest| guest.fate == GuestFate::KeepsHostOn);
        let kept_on: Vec<_> = all_holders.clone().map(|guest| &guest.host).collect();
        let holders = all_holders.filter(|guest| guest.host == *host);
        let is_only_for_vote = holders.clone().all(|guest| {
            self.advice.guest(guest.vmid).is_some_and(|guest| self.stays_for_vote(guest))
        });
        let choices = holders
            .clone()
            .filter(|_| !is_only_for_vote)
            .filter_map(|guest| Some((guest.vmid, self.helpful_choice(guest.vmid)?)))
            .collect();
        let holders = list(holders.map(|guest| &guest.label));
        let stays_for_ceph = self.advice.ceph_obstacle(self.home, host).is_some();
        let can_sleep = self.hours.contains_key(host) && holders.is_empty() && !stays_for_ceph;

        let (hours, sentence, is_on_for_vote) = match self.hours.get(host) {
            _ if !is_only_for_vote && !stays_for_ceph => {
                (format!("kept on by {holders}"), format!("Stays on for {holders}."), false)
            }
            None if self.home.sleepers().contains(&host) => (
                "always on, because the quorum needs its vote".to_owned(),
                "Always on for the quorum.".to_owned(),
                true,
            ),
            None => ("always on".to_owned(), "Always on.".to_owned(), false),
            Some(_) if stays_for_ceph => {
                ("kept on by Ceph".to_owned(), "Stays on for Ceph.".to_owned(), false)
            }
            Some(week) if !can_sleep => {
                (format!("kept on by {holders}"), week.sentence_of_constant_voter(), true)
            }
            // Without the report of a host, it is unknown whether hosts may take turns.
            Some(week)
                if self.home.findings.evidence().is_none()
                    && votes::is_on_for_vote(self.home, host, &kept_on) =>
            {
                (
                    format!("{}, as long as the quorum does not need it", week.described()),
                    format!("{} It is also on while the quorum needs it.", week.sentence(host)),
                    true,
                )
            }
            Some(week) => (week.described(), week.sentence(host), week.is_on_for_vote()),
        };

        HostSummary {
            name: host.clone(),
            can_sleep,
            hours,
            sentence,
            is_on_for_vote,
            holders: choices,
        }
    }

    /// Whether a guest was left in place for the votes, and those have not changed since.
    fn stays_for_vote(&self, guest: &StuckGuest) -> bool {
        guest.is_kept_for_vote && self.advice.votes.off_together < self.home.sleepers().len()
    }

    fn rule(&self, vmid: Vmid) -> Option<&GuestRule> {
        let traits = GuestTraits::of(vmid, &self.home.findings.seen.guests[&vmid]);
        self.advice.policy.guest_rule(&traits)
    }

    fn guest(&self, vmid: Vmid) -> GuestSummary {
        let host = &self.home.findings.seen.guests[&vmid].host;
        let (fate, sentence) = match self.advice.guest(vmid) {
            _ if self.home.is_usually_stopped(vmid) => {
                (GuestFate::OnDemand, self.on_demand_sentence(vmid, host))
            }
            Some(guest) => self.fate(guest),
            None => (GuestFate::RunsOn, format!("Keeps running on {host}.")),
        };

        let mut sentences = vec![sentence];
        if matches!(fate, GuestFate::Migrates | GuestFate::MovedOnce) {
            sentences.extend(self.home.devices_left_behind(vmid));
        }

        let starts_on_use = self.door_sentence(vmid);
        let is_irregular = self.advice.needs.iter().any(|host| host.irregular.contains(&vmid));
        let mut lacks_door = false;
        if fate == GuestFate::Off && self.hours.get(host).is_some_and(|week| !week.has_windows()) {
            sentences.push(format!("`spot up {host}` starts it again."));
        } else if fate == GuestFate::Off && is_irregular && starts_on_use.is_none() {
            sentences.push("It was also used at other hours.".to_owned());
            lacks_door = true;
        }
        if matches!(fate, GuestFate::Off | GuestFate::OnDemand) {
            sentences.extend(starts_on_use);
        }

        let users = list(self.needs.users_of(vmid).map(|user| self.home.label(user)));
        if !users.is_empty() {
            sentences.push(format!("It keeps running as long as it is needed by {users}."));
        }

        let label = self.home.label(vmid);
        let sentence = sentences.join(" ");
        GuestSummary { vmid, label, host: host.clone(), fate, sentence, lacks_door }
    }

    /// The line of a guest that is usually stopped.
    fn on_demand_sentence(&self, vmid: Vmid, host: &HostName) -> String {
        if self.advice.guest(vmid).is_none() {
            return "Runs when you start it.".into();
        }

        let then = match self.forecasts.get(&vmid) {
            Some(forecast) if forecast.stops => format!("shuts down with {host}"),
            Some(_) => format!("keeps {host} on"),
            None => format!("moves to another host when {host} sleeps"),
        };
        format!(
            "Runs when you start it (`spot up --guest {}`), and {host} stays on while you use it. \
             If you leave it running, it {then}.",
            self.home.short_name(vmid)
        )
    }

    /// What happens to a guest that usually runs. If it stops, stays or moves for good, the
    /// sentence also says why the guest needs care.
    fn fate(&self, guest: &StuckGuest) -> (GuestFate, String) {
        let host = &guest.host;
        let is_container = self.home.findings.seen.guests[&guest.vmid].kind == GuestKind::Ct;
        let target = choices::target(self.home).unwrap_or(host);
        let ignores_load = self.rule(guest.vmid).is_some_and(|rule| rule.ignores_load());
        let when = if ignores_load { ", even if it is in use" } else { ", once it is idle" };

        let (fate, sentence) = match self.forecasts.get(&guest.vmid) {
            _ if guest.is_moved_by_spot(self.mover) => {
                (GuestFate::MovedOnce, format!("Moves to {target} permanently."))
            }
            _ if guest.chosen == ChoiceKind::MoveOnce => {
                (GuestFate::MovedOnce, format!("You move it to {target} permanently."))
            }
            Some(forecast) if forecast.stops => {
                (GuestFate::Off, format!("Shuts down with {host}{when}."))
            }
            Some(_) => (GuestFate::KeepsHostOn, format!("Keeps {host} on.")),
            None => {
                let target = guest.live_target.as_ref().map_or("another host", HostName::as_str);
                let sentence = if is_container {
                    format!("Restarts on another host before {host} sleeps{when}.")
                } else {
                    format!("Migrates live to {target} before {host} sleeps, and returns.")
                };
                return (GuestFate::Migrates, sentence);
            }
        };

        let risk = guest.care.map(StopRisk::sentence);
        (fate, [sentence].into_iter().chain(risk).collect::<Vec<_>>().join(" "))
    }

    /// What starts a guest when somebody wants to use it, if anything does.
    fn door_sentence(&self, vmid: Vmid) -> Option<String> {
        match self.advice.doors.iter().find(|door| door.guest == vmid) {
            Some(ProposedDoor { address, ports, .. }) => Some(format!(
                "It starts when somebody connects to {address} at port {}.",
                list(ports)
            )),
            None => doors::has_door_or_knock(self.home, vmid).then(|| {
                "It starts when somebody connects to it or sends it a wake-up packet.".to_owned()
            }),
        }
    }

    /// What keeps a host on, and is not changed by a choice.
    fn obstacles(&self, guests: &[GuestSummary]) -> Vec<String> {
        let mut found = Vec::new();
        for host in &self.advice.votes.may_sleep {
            if let Some(block) = self.advice.ceph_obstacle(self.home, host) {
                found.push(format!("{}. To let {host} sleep, {}.", block.sentence, block.remedy));
            }

            found.extend(
                guests
                    .iter()
                    .filter(|guest| guest.host == *host && guest.fate == GuestFate::KeepsHostOn)
                    .filter_map(|guest| self.why_no_choice_helps(self.advice.guest(guest.vmid)?)),
            );
        }

        for server in guests.iter().filter(|guest| guest.fate == GuestFate::Off) {
            let users: Vec<_> = self.needs.users_of(server.vmid).collect();
            let running = guests.iter().filter(|guest| {
                users.contains(&guest.vmid)
                    && ![GuestFate::Off, GuestFate::OnDemand].contains(&guest.fate)
            });
            let users = list(running.map(|user| &user.label));
            if !users.is_empty() {
                let guest = &server.label;
                found.push(format!(
                    "{guest} keeps {} on for {users}. It stops only when no running guest needs it, \
                     so shut those down too, or move their data.",
                    server.host
                ));
            }
        }

        found
    }

    /// A guest on a host that never sleeps that needs this one.
    fn constant_user(&self, vmid: Vmid) -> Option<Vmid> {
        self.needs.users_of(vmid).find(|user| {
            self.home.findings.seen.guests.get(user).is_some_and(|guest| {
                guest.status.may_run() && !self.advice.votes.may_sleep.contains(&guest.host)
            })
        })
    }

    /// The first choice with which a guest would no longer keep its host on.
    fn helpful_choice(&self, vmid: Vmid) -> Option<ChoiceKind> {
        use ChoiceKind::{Move, MoveOnce, Replicate, Restart, Stop};
        let guest = self.advice.guest(vmid)?;
        // A guest is not stopped under one that needs it, whatever its rule says.
        let is_needed = self.constant_user(vmid).is_some();
        [Stop, MoveOnce, Move, Replicate, Restart].into_iter().find(|kind| {
            guest.frees_host_by(*kind) && !(is_needed && matches!(kind, Stop | Restart))
        })
    }

    /// Why a guest keeps its host on whatever is chosen for it, if it does.
    fn why_no_choice_helps(&self, guest: &StuckGuest) -> Option<String> {
        let vmid = guest.vmid;
        if self.helpful_choice(vmid).is_some() {
            return None;
        }

        let observed = &self.home.findings.seen.guests[&vmid];
        let stays = format!("{} stays on for {}", guest.host, self.home.label(vmid));
        Some(match self.constant_user(vmid) {
            Some(user) => format!(
                "{stays}, because {} needs it all the time. To change that, move the data of that \
                 guest to another storage.",
                self.home.label(user)
            ),
            None if observed.ha.is_some() => format!(
                "{stays}, which HA would start again. `ha-manager remove {}:{vmid}` lets spot shut \
                 it down.",
                observed.kind
            ),
            None => format!("{stays}, which spot can neither shut down nor take elsewhere."),
        })
    }
}
