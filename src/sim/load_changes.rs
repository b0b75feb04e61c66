//! Lets the load of guests follow their bursts and spikes as time passes.

use jiff::Timestamp;
use spot_model::Vmid;

use super::world::{QueuedEvent, World};

impl World {
    /// Gives a guest the load of this moment, and queues its next change.
    pub(crate) fn follow_rhythm(&mut self, vmid: Vmid) {
        let now = self.now.as_second();
        let Some(rhythm) = self.guests.get_mut(&vmid).map(|guest| &mut guest.rhythm) else {
            return;
        };

        rhythm.between_bursts = rhythm.bursts.is_some_and(|bursts| !bursts.has_load(now));
        let spike = rhythm.spikes.filter(|spikes| spikes.cycle().has_load(now));
        rhythm.spike_cpu = spike.map_or(0.0, |spikes| spikes.cpu.0);

        let next = rhythm
            .bursts
            .into_iter()
            .chain(rhythm.spikes.map(|spikes| spikes.cycle()))
            .map(|cycle| cycle.next_edge(now))
            .min()
            .and_then(|second| Timestamp::from_second(second).ok());
        let queued = std::mem::replace(&mut rhythm.next_edge, next);
        if let Some(next) = next.filter(|next| Some(*next) != queued) {
            self.queue_at(next, QueuedEvent::Rhythm(vmid));
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    const WORLD: &str = "
start: 2026-01-05T05:00:00Z
hosts: [{ name: a }]
guests:
  - { vmid: 100, kind: ct, host: a,
      habits: [{ from: '08:00', for: 1h, bursts: { every: 4m, for: 20s } }] }
  - { vmid: 101, kind: ct, host: a, spikes: { every: 1h, offset: 17m } }
  - { vmid: 102, kind: ct, host: a }
script:
  - { at: 2026-01-05T06:00:00Z, load: { guest: 102, cpu: 50%, bursts: { every: 5m, for: 1m } } }
  - { at: 2026-01-05T07:00:00Z, load: { guest: 102, cpu: 1% } }
";

    #[test]
    fn bursts_and_spikes_load_a_guest_for_their_share_of_the_time() {
        let mut world = World::read(WORLD).unwrap();

        let mut loaded_seconds = [0; 3];
        for _ in 0..6 * 360 {
            world.advance_to(world.now() + Duration::from_secs(10));
            for (guest, seconds) in world.guests().zip(&mut loaded_seconds) {
                *seconds += if guest.cpu_share() > 0.1 { 10 } else { 0 };
            }
        }

        assert_eq!(loaded_seconds, [15 * 20, 6 * 60, 12 * 60]);
    }

    #[test]
    fn a_burst_that_fills_its_cycle_is_refused() {
        let error = World::read(&WORLD.replace("for: 20s", "for: 4m")).err().unwrap();
        assert!(error.contains("guest 100") && error.contains("shorter than"), "{error}");
    }
}
