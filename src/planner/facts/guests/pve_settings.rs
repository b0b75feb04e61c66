//! The commands of PVE that make its own settings fit the guests that need each other.

use std::collections::BTreeMap;

use spot_model::{GuestConfiguration, GuestKind, HostName, Observation, Vmid};

use crate::facts::input::graph::Graph;

/// The proposed `up=` of a needed guest that has none: a NAS takes about this long to boot.
const PROPOSED_DELAY_SECONDS: u32 = 60;

/// A change of one guest's "Start at boot" and start order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StartupChange {
    pub guest: Vmid,
    /// Where the command is run.
    pub host: HostName,
    pub order: u32,
    pub up_seconds: Option<u32>,
    pub command: String,
}

/// What must be set so that PVE, as a host boots, starts each guest after those that it needs on
/// that host. Guests in a circle, and those whose configuration is unknown, are left out.
pub fn startup_changes(graph: &Graph, seen: &Observation) -> Vec<StartupChange> {
    let depends_on_a_circle =
        |user: Vmid| graph.all_needs_of(user).any(|needed| graph.is_in_circle(needed));
    let at_boot = graph.all_users().filter(|user| {
        seen.guest_facts(*user).is_some_and(|config| config.onboot) && !depends_on_a_circle(*user)
    });

    let mut proposal = StartupProposal { graph, seen, orders: BTreeMap::new() };
    for user in at_boot {
        let earliest = proposal.earliest_order(user);
        let order = seen.guest_facts(user).and_then(|config| config.startup_order);
        // A guest without an order starts last.
        if order.is_some_and(|order| order < earliest) {
            proposal.orders.insert(user, earliest);
        }
    }

    proposal.orders.iter().filter_map(|(guest, order)| proposal.change(*guest, *order)).collect()
}

struct StartupProposal<'a> {
    graph: &'a Graph,
    seen: &'a Observation,
    /// The order of each guest that needs one.
    orders: BTreeMap<Vmid, u32>,
}

impl StartupProposal<'_> {
    /// The lowest order that lets `user` start after all that it needs, which get theirs too.
    fn earliest_order(&mut self, user: Vmid) -> u32 {
        let StartupProposal { graph, seen, .. } = *self;
        let host = seen.guests.get(&user).map(|guest| &guest.host);

        let mut earliest = 0;
        for needed in graph.needs_of(user) {
            if seen.guests.get(&needed).map(|guest| &guest.host) != host {
                continue;
            }
            let Some(config) = seen.guest_facts(needed) else { continue };

            let order = match self.orders.get(&needed) {
                Some(order) => *order,
                None => config.startup_order.unwrap_or(1).max(self.earliest_order(needed)),
            };
            self.orders.insert(needed, order);
            earliest = earliest.max(order.saturating_add(1));
        }
        earliest
    }

    fn change(&self, guest: Vmid, order: u32) -> Option<StartupChange> {
        let observed = self.seen.guests.get(&guest)?;
        let config = self.seen.guest_facts(guest)?;
        if config.onboot && config.startup_order == Some(order) {
            return None;
        }

        let is_needed = self.graph.users_of(guest).next().is_some();
        let up_seconds = config.startup_seconds.or(is_needed.then_some(PROPOSED_DELAY_SECONDS));
        let command = set_startup(guest, observed.kind, config, order, up_seconds);
        Some(StartupChange { guest, host: observed.host.clone(), order, up_seconds, command })
    }
}

fn set_startup(
    guest: Vmid,
    kind: GuestKind,
    config: &GuestConfiguration,
    order: u32,
    up_seconds: Option<u32>,
) -> String {
    let program = match kind {
        GuestKind::Vm => "qm",
        GuestKind::Ct => "pct",
    };
    let onboot = if config.onboot { "" } else { " --onboot 1" };
    let up = up_seconds.map_or(String::new(), |seconds| format!(",up={seconds}"));
    let down = config.shutdown_seconds.map_or(String::new(), |seconds| format!(",down={seconds}"));
    format!("{program} set {guest}{onboot} --startup order={order}{up}{down}")
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use spot_model::{Answer, Moment, ObservedGuest, Question, RunState, StampedAnswer};
    use spot_policy::text::must_read;

    use super::*;
    use crate::ledger::Ledger;

    /// The commands for VMs 100 to 102, each of which needs the one before it, by their host,
    /// "Start at boot" and order.
    fn commands(guests: [(&str, bool, Option<u32>); 3]) -> Vec<String> {
        let policy = must_read(
            "hosts: { a: { tier: low } }
guests: [{ match: { vmid: 101 }, needs: 100 }, { match: { vmid: 102 }, needs: 101 }]",
        );

        let asked = Moment { civil: jiff::Timestamp::UNIX_EPOCH, monotonic: Duration::ZERO };
        let mut seen = Observation::blank(asked);
        for ((host, onboot, startup_order), vmid) in guests.into_iter().zip((100..).map(Vmid)) {
            let guest = ObservedGuest::plain(GuestKind::Vm, host.into(), RunState::Running);
            seen.guests.insert(vmid, guest);
            let config =
                GuestConfiguration { onboot, startup_order, ..GuestConfiguration::default() };
            let answer = Ok(Answer::Guest(config.into()));
            seen.answers.insert(Question::Guest(vmid), StampedAnswer { asked, answer });
        }

        let graph = Graph::of(&policy, &seen, &Ledger::default());
        startup_changes(&graph, &seen).into_iter().map(|change| change.command).collect()
    }

    #[test]
    fn needed_guests_get_an_earlier_order_than_those_that_start_at_boot() {
        assert_eq!(
            commands([("a", false, None), ("a", true, None), ("a", true, None)]),
            ["qm set 100 --onboot 1 --startup order=1,up=60", "qm set 101 --startup order=2,up=60"]
        );
        assert_eq!(
            commands([("a", true, Some(3)), ("a", true, Some(5)), ("a", true, Some(5))]),
            ["qm set 102 --startup order=6"]
        );
    }

    #[test]
    fn a_fitting_order_another_host_and_a_guest_that_does_not_start_at_boot_need_no_command() {
        for guests in [
            [("a", true, Some(0)), ("a", true, Some(1)), ("a", true, None)],
            [("a", false, None), ("b", true, None), ("a", true, None)],
            [("a", false, None), ("a", false, None), ("a", false, None)],
        ] {
            assert_eq!(commands(guests), [""; 0], "{guests:?}");
        }
    }
}
