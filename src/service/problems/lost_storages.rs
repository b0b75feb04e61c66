//! Warns of each storage that became inactive after `spot` had stopped what may be its server.

use std::collections::BTreeSet;

use spot_messages::problems::AT_ONCE;
use spot_messages::{list, phrase};
use spot_planner::detect::inactive_storages::{
    InactiveStorages, Suspicion, running_user, stopped_at,
};
use spot_planner::facts::guests::own_rule::place_of_rule;
use spot_planner::facts::input::storage_servers::Server;
use spot_planner::facts::{Blocked, Facts, blocked};
use spot_planner::ledger::Ledger;
use spot_policy::Serves;

use super::outcomes::Outcomes;
use crate::alerts::{Alert, finding_alert};

/// These have had their delay already, and a guest may be without its disk.
pub(super) fn find(storages: &InactiveStorages, outcomes: &Outcomes<'_>) -> Vec<Alert> {
    storages
        .suspicions()
        .iter()
        .map(|(storage, suspicion)| finding(suspicion, outcomes.facts(), storage))
        .filter_map(|finding| finding_alert(&finding, outcomes.status))
        .map(|alert| Alert { after: AT_ONCE, ..alert })
        .collect()
}

fn finding(suspicion: &Suspicion, facts: &Facts<'_>, storage: &String) -> Blocked {
    let on = &suspicion.host;
    let stopped = list(&suspicion.suspects);
    let only = if suspicion.suspects.len() == 1 { suspicion.suspects.first() } else { None };
    let fix = match only.and_then(|server| declaration(facts, storage, server)) {
        Some(line) => format!("if {stopped} serves it, {line}"),
        None => phrase!(CAUSES, "remedy/name_server", storage),
    };

    let first = bring_back(suspicion, facts, storage);
    let finding = if suspicion.is_undone {
        blocked!("storage_lost/undone", storage, on, stopped, fix)
    } else if only.is_some() {
        blocked!("storage_lost", storage, on, stopped, first, fix)
    } else {
        blocked!("storage_lost/several", storage, on, stopped, first, fix)
    };
    finding.part(storage)
}

/// The beginning of the fix, while a running guest has lost its disk.
fn bring_back(suspicion: &Suspicion, facts: &Facts<'_>, storage: &str) -> String {
    let commands: BTreeSet<String> = suspicion
        .suspects
        .iter()
        .filter(|suspect| stopped_at(facts.ledger, suspect, facts.now).is_some())
        .map(|suspect| format!("`{}`", command_to_start(facts.ledger, suspect)))
        .collect();

    match running_user(facts, storage) {
        Some(user) if !commands.is_empty() => {
            phrase!(CAUSES, "remedy/bring_back", commands = list(commands), user = user.vmid)
        }
        Some(_) | None => String::new(),
    }
}

/// How to write in the policy that `server` serves `storage`.
fn declaration(facts: &Facts<'_>, storage: &str, server: &Server) -> Option<String> {
    match server {
        Server::Host(host) => {
            let declared = &facts.policy.host(host)?.serves;
            let line = Serves::line(declared.iter().cloned().chain(Serves::for_any_use(storage)));
            Some(if declared.is_empty() {
                format!("add `{line}` to {host} in its policy")
            } else {
                format!("replace `serves` of {host} in its policy with `{line}`")
            })
        }
        Server::Guest(vmid) => {
            let guest = facts.guest(*vmid)?;
            let declared = guest.rule.into_iter().flat_map(|rule| &rule.serves);
            let storages: Vec<&str> = declared.map(String::as_str).chain([storage]).collect();
            let (place, written) = place_of_rule(facts, guest);
            Some(format!("{place}: `{}`", written.serving(&storages)))
        }
    }
}

/// A guest that was stopped for the sleep of its host comes back with that host.
fn command_to_start(ledger: &Ledger, server: &Server) -> String {
    match server {
        Server::Host(host) => phrase!(CAUSES, "remedy/up", host),
        Server::Guest(vmid) => match ledger.guest(*vmid).stopped() {
            Some((last, how)) if how.is_for_drain() => {
                phrase!(CAUSES, "remedy/up", host = last.host)
            }
            Some(_) | None => phrase!(CAUSES, "remedy/up_guest", vmid),
        },
    }
}
