//! Copies a simulated cluster and writes its state as text, so that a search over many branches can
//! recognise states that it has already seen.
//!
//! Two clusters with the same text have the same future. The text leaves out pure counters (boots,
//! tasks, rings, order of arrival) and the log and counts so far.

use std::collections::BTreeMap;

use super::hardware::Hardware;
use super::power::Host;
use super::task::{Task, TaskId};
use super::world::{QueuedEvent, World};

impl Clone for Box<dyn Hardware> {
    fn clone(&self) -> Box<dyn Hardware> {
        self.fork().expect("a cluster with real daemons is never copied").0
    }
}

impl World {
    /// All state that its future depends on.
    pub fn state(&self) -> String {
        let (_, hardware) =
            self.hardware.fork().expect("clusters with real daemons are never compared");
        let hosts: Vec<Host> =
            self.hosts.values().map(|host| Host { boot: 0, next_pid: 0, ..host.clone() }).collect();

        // Task ids depend on the order of arrival, so their positions stand for them.
        let positions: BTreeMap<TaskId, usize> = self.tasks.keys().copied().zip(0..).collect();
        let task = |task: &Task| {
            let while_running =
                task.running().then(|| (task.log.clone(), task.action.clone(), task.failure));
            (task.upid.clone(), task.ended.clone(), task.forgotten, while_running)
        };
        let tasks: Vec<_> = self.tasks.values().map(task).collect();

        let due = |((at, _), due): (&(jiff::Timestamp, u64), &QueuedEvent)| {
            let what = match due {
                // Steps queued for an earlier boot never run.
                QueuedEvent::Host(host, boot, _) if self.hosts[host].boot != *boot => return None,
                QueuedEvent::Host(host, _, stage) => format!("{host} {stage:?}"),
                QueuedEvent::Task(task, step) => format!("{:?} {step:?}", positions.get(task)),
                QueuedEvent::Ends(task) => format!("{:?} ends", positions.get(task)),
                QueuedEvent::Machine(..)
                | QueuedEvent::Script(_)
                | QueuedEvent::HaRound(_)
                | QueuedEvent::HaFence(_)
                | QueuedEvent::Stranded(..)
                | QueuedEvent::Habits(_)
                | QueuedEvent::Rhythm(_)
                | QueuedEvent::Backup(_)
                | QueuedEvent::Replicated(_) => {
                    format!("{due:?}")
                }
            };
            Some((*at, what))
        };
        let due: Vec<_> = self.due.iter().filter_map(due).collect();

        let history = (&self.tasks_frozen, &self.wall, &self.last_crash);
        let faults = (&self.answer_faults, &self.task_faults, &self.ha_blind);
        let settings = (&self.storages, &self.tokens, &self.in_maintenance);
        let others = (
            &self.devices,
            &self.replicating,
            &self.ceph,
            &self.interfaces_down,
            settings,
            faults,
            history,
        );
        format!("{hardware}\n{hosts:?}\n{:?}\n{tasks:?}\n{due:?}\n{others:?}", self.guests)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::Event;

    #[test]
    fn a_fork_behaves_the_same_until_an_event_hits_one_copy() {
        let mut original = World::reference();
        original.apply_event(&Event::Press("host3".into()));
        let mut fork = original.clone();

        for world in [&mut original, &mut fork] {
            world.advance_to(world.now() + Duration::from_secs(600));
        }
        assert_eq!(original.state(), fork.state());

        fork.apply_event(&Event::Crash("host3".into()));
        assert_ne!(original.state(), fork.state());
    }

    #[test]
    fn events_without_effect_change_nothing() {
        let mut world = World::reference();
        let before = world.state();
        world.apply_event(&Event::Crash("host3".into()));
        assert_eq!(world.state(), before, "it was off");
    }
}
