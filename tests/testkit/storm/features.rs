//! What a storm has beside its faults. Each feature is drawn by itself, so that all of them meet.

use std::collections::BTreeSet;

use fastrand::Rng;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Feature {
    /// `spot` is in a dry run.
    DryRun,
    /// The journal waits for a real disk.
    JournalOnDisk,
    /// The storm does not end as soon as the home has settled, so that it finds actions that start
    /// again after a long pause.
    LongCalm,
    /// Visitors use a guest or a host through a door.
    Visits,
    /// Policies depend on signals.
    Signals,
    /// The outage has stages, a window follows prices, a guest has windows, and leases begin later.
    Staged,
    /// Hosts are on only while they are used.
    OnDemand,
    /// Batch work fills what is left, a guest is hibernated, and host2 helps when host1 is full.
    Batch,
    /// The home has a backup server and a NAS, and BMCs and smart plugs to wake by.
    Machines,
    /// The service is restarted at quiet moments.
    Restarts,
    /// A media server has `in_use`, and guests have load that is steady, in bursts or a spike.
    InUse,
    /// A NAS in a VM serves a storage and a share to other guests.
    Needs,
    /// In a cluster, the moves of one guest go wrong, or it is a stopped HA guest.
    Fragile,
}

/// Each feature is in one of this many storms. A new one goes to the end, so that a seed keeps the
/// others.
const ONE_IN: &[(Feature, u32)] = &[
    (Feature::DryRun, 16),
    (Feature::JournalOnDisk, 50),
    (Feature::LongCalm, 8),
    (Feature::Visits, 3),
    (Feature::Signals, 3),
    (Feature::Staged, 6),
    (Feature::OnDemand, 3),
    (Feature::Batch, 3),
    (Feature::Machines, 5),
    (Feature::Restarts, 2),
    (Feature::InUse, 3),
    (Feature::Needs, 4),
    (Feature::Fragile, 4),
];

/// The features of one storm.
#[derive(Clone, Debug)]
pub struct Features(BTreeSet<Feature>);

impl Features {
    pub fn of(seed: u64) -> Features {
        // Random numbers of their own, so that a new feature does not change the faults.
        let mut random = Rng::with_seed(seed ^ 0xfea7_0000_0000);
        let drawn = ONE_IN
            .iter()
            .filter(|(_, one_in)| random.u32(..*one_in) == 0)
            .map(|(feature, _)| *feature)
            .collect();
        Features(drawn)
    }

    pub fn has(&self, feature: Feature) -> bool {
        self.0.contains(&feature)
    }

    /// The features that are common enough to meet each other in a run of the usual length.
    pub fn common() -> impl Iterator<Item = Feature> {
        ONE_IN.iter().filter(|(_, one_in)| *one_in <= 6).map(|(feature, _)| *feature)
    }
}
