//! Which hosts an event concerns, so that the times announced for them need no longer hold.

use spot_model::{HostName, Vmid};
use spot_planner::ledger::QUICK_RESTART;
use spot_sim::script::{Load, Subject};
use spot_sim::{Event, World};
use spot_story::play::ScenarioEvent;

/// The hosts that an event in the home concerns.
pub(super) fn concerned_by(event: &Event, world: &World) -> Vec<HostName> {
    let mut hosts = Vec::from_iter(event.hosts().into_iter().cloned());
    hosts.extend(guest_of(event).and_then(|vmid| Some(world.guest(vmid)?.host.clone())));
    if hosts.is_empty() || reaches_other_hosts(event) { all_hosts(world) } else { hosts }
}

/// The hosts that an input of the service concerns. A command, a door, a signal or a policy can
/// switch a host, and so concerns the votes. A restart changes no announced time.
pub(super) fn concerned_by_input(event: &ScenarioEvent, world: &World) -> Vec<HostName> {
    match event {
        ScenarioEvent::Down { lasting } if *lasting <= QUICK_RESTART => Vec::new(),
        _ => all_hosts(world),
    }
}

/// Whether the event prepares a fault that occurs only when `spot` next moves or stops something.
pub(super) fn is_latent(event: &Event) -> bool {
    use Event::*;
    matches!(
        event,
        Answers(_)
            | ComesBack(_)
            | DiesOnArrival(_)
            | HibernationFails(_)
            | MigrationAborted(_)
            | MigrationProblems(_)
            | PausedOnArrival(_)
            | StorageFull(_)
            | TaskIdle { .. }
            | TaskVanishes { .. }
    )
}

/// Whether it changes the votes or their evidence, or may use a guest or storage of another host.
fn reaches_other_hosts(event: &Event) -> bool {
    use Event::*;
    matches!(
        event,
        ApiDown { .. }
            | ApiHang { .. }
            | Crash(_)
            | Cut(_)
            | DeleteNode(_)
            | EditVotes { .. }
            | Knock(_)
            | MainsBack(_)
            | MoveGuest { .. }
            | Press(_)
            | QdeviceDaemon { .. }
            | Reboot(_)
            | SwitchOn(_)
            | Backup { .. }
            | Task { .. }
    )
}

fn guest_of(event: &Event) -> Option<Vmid> {
    match event {
        Event::Configure { guest, .. }
        | Event::DiesOnArrival(guest)
        | Event::HaState { guest, .. }
        | Event::HibernationFails(guest)
        | Event::Knock(Subject::Guest(guest))
        | Event::LockGuest { guest, .. }
        | Event::Migrate { guest, .. }
        | Event::MigrationAborted(guest)
        | Event::MigrationProblems(guest)
        | Event::PauseGuest(guest)
        | Event::PausedOnArrival(guest)
        | Event::Relocate { guest, .. }
        | Event::Replicate { guest, .. }
        | Event::StartGuest(guest)
        | Event::StopGuest(guest)
        | Event::StorageFull(guest)
        | Event::SuspendGuest(guest)
        | Event::TokenStartsGuest(guest)
        | Event::UnlockGuest(guest) => Some(*guest),
        Event::Load(Load { guest, .. })
        | Event::TaskIdle { guest, .. }
        | Event::TaskVanishes { guest, .. } => *guest,
        _ => None,
    }
}

fn all_hosts(world: &World) -> Vec<HostName> {
    let machines = world.machines().map(|machine| machine.name.clone());
    world.hosts().map(|host| host.name.clone()).chain(machines).collect()
}
