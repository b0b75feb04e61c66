//! The sources of reasons, and the table of how the planner treats each of them.
//!
//! A rule that concerns a class of reasons asks this table instead of listing sources, so that a new
//! source cannot get a property by default.

use spot_model::HostName;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReasonSource {
    AlwaysOn,
    Window,
    /// A window that opens soon.
    Ahead,
    /// A signal's condition holds, or held until a moment ago.
    Signal {
        holds: bool,
    },
    /// A person or program asked for it, by a command or a wake-up packet.
    Lease {
        by: String,
    },
    /// The host takes over guests from these hosts, which are full.
    Pressure {
        hosts: Vec<HostName>,
    },
    /// The host runs guests that have no room elsewhere.
    Pool,
    /// A guest is to run that lies on this host, or needs a storage that this host serves.
    Fetch,
    /// Another guest needs a stopped guest that lies on this host.
    NeededGuest,
    /// It is used or about to be: by a door, the power button, a later lease, its storage.
    Use,
    /// Its sleep is due or close, and would interrupt a guest that is in use.
    Postponed,
    /// PVE's timer for a scrub or a renewal is due.
    Upkeep,
    /// Ceph got into trouble while it was off.
    Ceph,
    /// Without its votes there is no quorum.
    Rescue,
    Votes,
    /// It is to take the vote over from a more expensive host.
    NextVoter,
    /// The host stays on for half an hour, because its power-off was not announced.
    Notice,
    TestWake,
}

/// How urgently a host is woken for a reason. Each level overrides more than the one before.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Urgency {
    /// The wake waits for the end of the host's `min_off` and of its quiet hours.
    Early,
    /// The wake waits for the end of quiet hours.
    Scheduled,
    /// The host is woken in quiet hours too.
    Needed,
    /// The host is woken even in a dry run, and while it is drained.
    Commanded,
    /// The wake does not wait for the machines that serve the host's storages. Such a reason never
    /// counts as new, so it does not cut short the wait after a failed wake.
    Vital,
}

/// How the planner treats the reasons of one source.
#[derive(Clone, Copy, Debug)]
pub struct Properties {
    pub urgency: Urgency,
    /// It is a window of a policy, open or about to open.
    pub is_window: bool,
    /// It is a request or a use, which may be meant to last only minutes.
    pub is_lease: bool,
    /// Somebody wants the host on, so a power-off that it cancels was not in vain.
    pub is_demand: bool,
    /// It is a reason of the host itself, rather than of the pool, the quorum or a sleep that
    /// is due. Such a reason ends a postponed sleep.
    pub is_own: bool,
    /// If it applies at a later time as things stand, the host can be counted on then.
    pub is_foreseeable: bool,
    /// Unless it names an end, it keeps the host on for good.
    pub is_permanent: bool,
    /// Unless it names an end, it lasts for as long as a signal or the load stays as it is.
    pub follows_measurement: bool,
    /// Unless it names an end, it is over as soon as `spot` has done what the host is needed for.
    pub is_brief: bool,
    /// If it lasts long enough, it is worth a migration or a start.
    pub invites_guests: bool,
    /// The power-off at its end must have been announced.
    pub announces_end: bool,
    /// It holds whichever host has the vote, and may earn its host a turn with it.
    pub earns_vote: bool,
    /// It can arise merely because a host has fallen silent, so it is no new demand for it.
    pub follows_from_loss: bool,
}

impl ReasonSource {
    pub fn urgency(&self) -> Urgency {
        self.properties().urgency
    }

    pub fn properties(&self) -> Properties {
        match self {
            ReasonSource::AlwaysOn => Properties {
                urgency: Urgency::Vital,
                is_window: false,
                is_lease: false,
                is_demand: true,
                is_own: true,
                is_foreseeable: false,
                is_permanent: true,
                follows_measurement: false,
                is_brief: false,
                invites_guests: true,
                announces_end: true,
                earns_vote: true,
                follows_from_loss: true,
            },
            ReasonSource::Window => Properties {
                urgency: Urgency::Scheduled,
                is_window: true,
                is_lease: false,
                is_demand: true,
                is_own: true,
                is_foreseeable: true,
                is_permanent: false,
                follows_measurement: false,
                is_brief: false,
                invites_guests: true,
                announces_end: true,
                earns_vote: true,
                follows_from_loss: false,
            },
            ReasonSource::Ahead => Properties {
                urgency: Urgency::Early,
                is_window: true,
                is_lease: false,
                is_demand: true,
                is_own: true,
                is_foreseeable: true,
                is_permanent: false,
                follows_measurement: false,
                is_brief: false,
                invites_guests: true,
                announces_end: true,
                earns_vote: true,
                follows_from_loss: false,
            },
            ReasonSource::Signal { holds } => Properties {
                urgency: Urgency::Early,
                is_window: false,
                is_lease: false,
                is_demand: true,
                is_own: true,
                is_foreseeable: *holds,
                is_permanent: false,
                follows_measurement: *holds,
                is_brief: false,
                invites_guests: true,
                announces_end: *holds,
                earns_vote: true,
                follows_from_loss: false,
            },
            ReasonSource::Lease { .. } => Properties {
                urgency: Urgency::Commanded,
                is_window: false,
                is_lease: true,
                is_demand: true,
                is_own: true,
                is_foreseeable: false,
                is_permanent: false,
                follows_measurement: false,
                is_brief: false,
                invites_guests: true,
                announces_end: true,
                earns_vote: true,
                follows_from_loss: false,
            },
            ReasonSource::Pressure { .. } => Properties {
                urgency: Urgency::Scheduled,
                is_window: false,
                is_lease: false,
                is_demand: false,
                is_own: false,
                is_foreseeable: false,
                is_permanent: false,
                follows_measurement: true,
                is_brief: false,
                invites_guests: true,
                announces_end: true,
                earns_vote: true,
                follows_from_loss: false,
            },
            ReasonSource::Pool => Properties {
                urgency: Urgency::Scheduled,
                is_window: false,
                is_lease: false,
                is_demand: false,
                is_own: false,
                is_foreseeable: false,
                is_permanent: false,
                follows_measurement: false,
                is_brief: false,
                invites_guests: true,
                announces_end: true,
                earns_vote: true,
                follows_from_loss: false,
            },
            ReasonSource::Fetch => Properties {
                urgency: Urgency::Scheduled,
                is_window: false,
                is_lease: false,
                is_demand: false,
                is_own: true,
                is_foreseeable: false,
                is_permanent: false,
                follows_measurement: false,
                is_brief: false,
                invites_guests: false,
                announces_end: true,
                earns_vote: true,
                follows_from_loss: false,
            },
            ReasonSource::NeededGuest => Properties {
                urgency: Urgency::Needed,
                is_window: false,
                is_lease: false,
                is_demand: false,
                is_own: true,
                is_foreseeable: false,
                is_permanent: false,
                follows_measurement: false,
                is_brief: true,
                invites_guests: false,
                announces_end: true,
                earns_vote: true,
                follows_from_loss: false,
            },
            ReasonSource::Use => Properties {
                urgency: Urgency::Needed,
                is_window: false,
                is_lease: true,
                is_demand: false,
                is_own: true,
                is_foreseeable: false,
                is_permanent: false,
                follows_measurement: false,
                is_brief: false,
                invites_guests: true,
                announces_end: true,
                earns_vote: true,
                follows_from_loss: false,
            },
            ReasonSource::Postponed => Properties {
                urgency: Urgency::Needed,
                is_window: false,
                is_lease: false,
                is_demand: false,
                is_own: false,
                is_foreseeable: false,
                is_permanent: false,
                follows_measurement: false,
                is_brief: false,
                invites_guests: false,
                announces_end: true,
                earns_vote: true,
                follows_from_loss: true,
            },
            ReasonSource::Upkeep => Properties {
                urgency: Urgency::Scheduled,
                is_window: false,
                is_lease: false,
                is_demand: false,
                is_own: true,
                is_foreseeable: true,
                is_permanent: false,
                follows_measurement: false,
                is_brief: false,
                invites_guests: false,
                announces_end: false,
                earns_vote: false,
                follows_from_loss: false,
            },
            ReasonSource::Ceph => Properties {
                urgency: Urgency::Vital,
                is_window: false,
                is_lease: false,
                is_demand: false,
                is_own: true,
                is_foreseeable: false,
                is_permanent: false,
                follows_measurement: false,
                is_brief: false,
                invites_guests: false,
                announces_end: true,
                earns_vote: false,
                follows_from_loss: true,
            },
            ReasonSource::Rescue => Properties {
                urgency: Urgency::Vital,
                is_window: false,
                is_lease: false,
                is_demand: false,
                is_own: false,
                is_foreseeable: false,
                is_permanent: false,
                follows_measurement: false,
                is_brief: false,
                invites_guests: true,
                announces_end: true,
                earns_vote: false,
                follows_from_loss: true,
            },
            ReasonSource::Votes => Properties {
                urgency: Urgency::Vital,
                is_window: false,
                is_lease: false,
                is_demand: false,
                is_own: false,
                is_foreseeable: false,
                is_permanent: true,
                follows_measurement: false,
                is_brief: false,
                invites_guests: true,
                announces_end: true,
                earns_vote: false,
                follows_from_loss: true,
            },
            ReasonSource::NextVoter => Properties {
                urgency: Urgency::Early,
                is_window: false,
                is_lease: false,
                is_demand: false,
                is_own: false,
                is_foreseeable: false,
                is_permanent: false,
                follows_measurement: false,
                is_brief: true,
                invites_guests: true,
                announces_end: true,
                earns_vote: false,
                follows_from_loss: false,
            },
            ReasonSource::Notice => Properties {
                urgency: Urgency::Needed,
                is_window: false,
                is_lease: false,
                is_demand: false,
                is_own: false,
                is_foreseeable: false,
                is_permanent: false,
                follows_measurement: false,
                is_brief: false,
                invites_guests: false,
                announces_end: true,
                earns_vote: false,
                follows_from_loss: true,
            },
            ReasonSource::TestWake => Properties {
                urgency: Urgency::Commanded,
                is_window: false,
                is_lease: false,
                is_demand: true,
                is_own: true,
                is_foreseeable: false,
                is_permanent: false,
                follows_measurement: false,
                is_brief: false,
                invites_guests: false,
                announces_end: false,
                earns_vote: true,
                follows_from_loss: false,
            },
        }
    }
}
