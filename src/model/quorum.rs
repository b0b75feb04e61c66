//! Votes as corosync counts them: the types for runtime [`Evidence`], and the conservative
//! calculation that decides whether a power-off is safe.
//!
//! The naive formula (votes alive ≥ half the sum + 1) was wrong in 90 of 589 views measured on real
//! corosync, in both directions. So nothing here is computed from a file. Expected votes, quorum
//! and every member's votes are the values that the *members themselves* report now. No option that
//! lowers the quorum (last_man_standing, auto_tie_breaker, two_node, allow_downscale) is ever
//! relied on. The values and rules come from measurements of corosync 3.1.7's votequorum,
//! `votequorum(5)` and `corosync.conf(5)`.

pub mod disorder;

use std::collections::{BTreeMap, BTreeSet};

pub use self::check::QuorumCheck;
use super::{HostName, RunState, Vmid};

pub mod advise;
mod check;
pub mod conf;
mod device;
pub mod diff;
pub mod foresight;
pub mod member;
pub mod model;
mod reading;
pub mod sets;
#[cfg(test)]
mod tests;
pub mod whatif;

/// One line of the membership table, with the QDevice column if there is one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MemberVotes {
    pub votes: u32,
    /// `A,V,NMW`, `A,NV,NMW`, `NA,NV,NMW`, `NR`; `None` without a QDevice column.
    pub device: Option<String>,
}

/// How a QDevice's server assigns its votes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DeviceAlgorithm {
    /// Half the hosts are enough (for clusters with an even number of hosts).
    Ffsplit,
    /// Last man standing: the server keeps a remaining minority quorate (for odd or uneven
    /// clusters).
    Lms,
    /// Any other algorithm gets no credit.
    Other(String),
}

/// `quorum { device { … } }` of corosync.conf.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeviceConf {
    pub algorithm: DeviceAlgorithm,
    /// `None` if the file does not contain it.
    pub votes: Option<u32>,
    /// `quorum.device.net.host`: the address of its server.
    pub server: Option<String>,
}

/// corosync.conf as shown in a report.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CorosyncConf {
    pub config_version: Option<u64>,
    /// Configured votes by node name; the default is 1 (`corosync.conf(5)`).
    pub votes: BTreeMap<String, u32>,
    /// `nodeid` by node name: determines the order of votequorum's messages, and the nodes that
    /// `auto_tie_breaker_node` refers to.
    pub ids: BTreeMap<String, u32>,
    /// `ring0_addr` and further links by node name.
    pub addresses: BTreeMap<String, Vec<String>>,
    /// Keys of the quorum section other than `device`, as written.
    pub quorum: BTreeMap<String, String>,
    pub device: Option<DeviceConf>,
    /// The file itself, as the base of a diff.
    pub text: String,
}

/// The runtime state of votequorum as reported by one member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Evidence {
    pub expected: u32,
    pub highest_expected: u32,
    pub total: u32,
    pub quorum: u32,
    pub quorate: bool,
    /// `Quorate`, `Qdevice`, `WaitForAll`, `LastManStanding`, `AutoTieBreaker`, `2Node`, …
    pub flags: BTreeSet<String>,
    /// As printed: `1.51`. It is the same for all members of a partition.
    pub ring: String,
    /// Every member with its votes as counted now.
    pub members: BTreeMap<HostName, MemberVotes>,
    /// Votes in the `0 N Qdevice` line, above 0 only if the QDevice votes for *this* host. `None`
    /// without such a line.
    pub device_votes: Option<u32>,
    pub conf: CorosyncConf,
    /// `qm list` and `pct list` of that host: every guest, including those that `spot`'s token
    /// cannot see. `Err` names the list that could not be read.
    pub guests: Result<BTreeMap<Vmid, RunState>, String>,
    /// Addresses of the reporting host, if the report contains them.
    pub addresses: Vec<String>,
    /// Its physical network cards.
    pub cards: Vec<crate::WakeCard>,
}

/// The votes that remain after a set of stops.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VoteTally {
    /// Votes of the remaining members, from the membership table.
    pub remaining: u32,
    /// Votes that the QDevice would still cast for them.
    pub credit: u32,
    /// The highest quorum that any remaining member reports.
    pub needed: u32,
    /// Why the QDevice's votes do not count, if they could have mattered.
    pub no_credit_because: Option<DeviceNotCounted>,
}

/// Why the QDevice's votes do not count.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeviceNotCounted {
    pub sentence: String,
    /// An lms QDevice gets no credit while a host is missing that did not shut down cleanly.
    pub vanished: bool,
}

impl VoteTally {
    /// Whether the remaining hosts keep `spare` votes above the majority.
    pub fn keeps(&self, spare: u32) -> bool {
        // In 64 bits, because 32 hosts of 255 votes and a spare of u32::MAX must not overflow into
        // a yes.
        u64::from(self.remaining) + u64::from(self.credit)
            >= u64::from(self.needed) + u64::from(spare)
    }
}

/// The message and the remedy for a `file` whose version corosync has not loaded.
pub fn conf_not_loaded(file: &str, written: u64, runs: u64) -> (String, String) {
    (
        format!("{file} has version {written}, and corosync still runs version {runs}"),
        "`journalctl -u pve-cluster -u corosync` shows why; `corosync-cfgtool -R` on one host \
         makes all hosts reload it"
            .to_owned(),
    )
}

/// `1 vote`, `2 votes`.
pub fn votes(count: u32) -> String {
    format!("{count} vote{}", if count == 1 { "" } else { "s" })
}

/// The votes that would remain if all of `stops` went off at once.
///
/// `evidence` must contain every member's own view, and the gate has checked that they agree.
/// `others_left_in_order` tells whether all hosts that are not members are known to be off,
/// `server_lost` whether the QDevice's server runs on a stopping host.
pub fn tally(
    evidence: &BTreeMap<HostName, &Evidence>,
    stops: &BTreeSet<HostName>,
    server_lost: bool,
    others_left_in_order: bool,
) -> VoteTally {
    let survivors: BTreeSet<&HostName> =
        evidence.keys().filter(|host| !stops.contains(*host)).collect();
    let views = || survivors.iter().filter_map(|host| evidence.get(*host));

    // Use the lowest count of any remaining member.
    let remaining = views()
        .map(|view| {
            view.members
                .iter()
                .filter(|(host, _)| survivors.contains(*host))
                .map(|(_, member)| member.votes)
                .sum::<u32>()
        })
        .min()
        .unwrap_or(0);

    let quorum_of = |view: &Evidence| view.quorum.max(quorum_despite_options(view));
    // If no host remains, use the quorum that the stopping hosts report, at least 1, so that 0
    // votes never suffice.
    let needed = views()
        .map(|view| quorum_of(view))
        .max()
        .or_else(|| evidence.values().map(|view| quorum_of(view).max(1)).max())
        .unwrap_or(u32::MAX);

    let (credit, no_credit_because) =
        match device_credit(evidence, &survivors, server_lost, others_left_in_order) {
            Ok(votes) => (votes, None),
            Err(why) => (0, why),
        };
    VoteTally { remaining, credit, needed, no_credit_because }
}

/// The quorum to require if an option makes corosync report a lower one, or 0.
///
/// two_node reports 1 of two votes, so both hosts could continue separately; here both are
/// required.
///
/// last_man_standing and allow_downscale set the expected votes to the number of *members*. That
/// exceeds their votes if some have none: with votes 1/0/0 the single vote is a majority, but the
/// quorum is 2.
fn quorum_despite_options(view: &Evidence) -> u32 {
    let both = if view.flags.contains("2Node") { view.expected / 2 + 1 } else { 0 };
    both.max(expected_by_member_count(view).map_or(0, |heads| heads / 2 + 1))
}

/// The value to which last_man_standing and allow_downscale lower the expected votes; `None`
/// without them.
fn expected_by_member_count(view: &Evidence) -> Option<u32> {
    let by_heads = ["LastManStanding", "AllowDownscale"];
    let heads = u32::try_from(view.members.len()).unwrap_or(u32::MAX);
    by_heads.iter().any(|flag| view.flags.contains(*flag)).then_some(heads)
}

fn no_credit(sentence: String) -> Option<DeviceNotCounted> {
    Some(DeviceNotCounted { sentence, vanished: false })
}

/// The QDevice votes that the remaining hosts can rely on, or why there are none (`Err(None)`: no
/// QDevice).
fn device_credit(
    evidence: &BTreeMap<HostName, &Evidence>,
    survivors: &BTreeSet<&HostName>,
    server_lost: bool,
    others_left_in_order: bool,
) -> Result<u32, Option<DeviceNotCounted>> {
    let Some(any) = survivors.iter().find_map(|host| evidence.get(*host)) else {
        return Err(None);
    };
    let Some(device) = &any.conf.device else {
        return Err(None);
    };
    if server_lost {
        return Err(no_credit("the QDevice's server runs on a host that would go off".to_owned()));
    }

    let mut credit = u32::MAX;
    for host in survivors {
        let view = &evidence[*host];
        if view.conf.device.as_ref() != Some(device) {
            return Err(no_credit(format!(
                "{host} has another device section in its corosync.conf"
            )));
        }

        // Only each host's own row is reliable: it must say alive and voting, and the vote must be
        // cast for that host.
        let flags = view.members.get(*host).and_then(|m| m.device.as_deref()).unwrap_or("");
        let mut words = flags.split(',');
        if words.next() != Some("A") || words.next() != Some("V") {
            let shown = if flags.is_empty() { "nothing" } else { flags };
            return Err(no_credit(format!(
                "{host} shows its QDevice as {shown}, not as alive and voting"
            )));
        }
        match view.device_votes {
            Some(votes) if votes > 0 => credit = credit.min(votes),
            Some(_) | None => {
                return Err(no_credit(format!("the QDevice casts no vote for {host}")));
            }
        }
    }

    check_algorithm(device, &any.conf, evidence, survivors, others_left_in_order)?;
    Ok(credit)
}

/// Checks the conditions under which the QDevice's algorithm is sure to vote for the survivors.
fn check_algorithm(
    device: &DeviceConf,
    conf: &CorosyncConf,
    evidence: &BTreeMap<HostName, &Evidence>,
    survivors: &BTreeSet<&HostName>,
    others_left_in_order: bool,
) -> Result<(), Option<DeviceNotCounted>> {
    let configured = &conf.votes;
    let all_one = configured.values().all(|votes| *votes == 1);
    let hosts = configured.len();

    match &device.algorithm {
        // ffsplit works only with one vote per host and an explicit `votes: 1`; then half the hosts
        // are enough.
        DeviceAlgorithm::Ffsplit => {
            if device.votes != Some(1) || !all_one {
                return Err(no_credit("ffsplit needs `votes: 1` and one vote per host".to_owned()));
            }
            if 2 * survivors.len() < hosts {
                return Err(no_credit("ffsplit needs at least half of the hosts".to_owned()));
            }
        }
        // lms votes for the largest partition it can see, so no other host may still be running.
        DeviceAlgorithm::Lms => {
            if !others_left_in_order {
                let sentence =
                    "a lost host may still be connected to the QDevice's server".to_owned();
                return Err(Some(DeviceNotCounted { sentence, vanished: true }));
            }
            if device.votes.is_none() && !all_one {
                return Err(no_credit("lms without `votes` needs one vote per host".to_owned()));
            }

            // With wait_for_all the daemons keep voting after their server has died, and only the
            // next membership change removes the vote (measured; `man corosync-qdevice` does not
            // mention it). So "alive and voting" proves nothing here.
            let waits = |view: &Evidence| view.flags.contains("WaitForAll");
            if survivors.iter().any(|host| waits(evidence[*host])) {
                return Err(no_credit(
                    "with wait_for_all and lms a QDevice still votes after its server died, until \
                     a host leaves"
                        .to_owned(),
                ));
            }
        }
        DeviceAlgorithm::Other(name) => {
            return Err(no_credit(format!("spot does not know the algorithm `{name}`")));
        }
    }
    Ok(())
}

/// Why corosync would not start on a booting host, or the device would never vote, with this device
/// section. With uneven votes `votes` must be explicit (otherwise corosync exits with status 20),
/// and ffsplit works only with one vote per host (measured; `corosync-qdevice(8)`).
pub fn device_fault(conf: &CorosyncConf) -> Option<String> {
    let device = conf.device.as_ref()?;
    let all_one = conf.votes.values().all(|votes| *votes == 1);
    match &device.algorithm {
        DeviceAlgorithm::Ffsplit if !all_one || device.votes != Some(1) => Some(
            "its QDevice section says ffsplit, which needs `votes: 1` and one vote per host"
                .to_owned(),
        ),
        DeviceAlgorithm::Lms if !all_one && device.votes.is_none() => Some(
            "its QDevice section lacks `votes`, which corosync needs to start when votes are \
             uneven"
                .to_owned(),
        ),
        DeviceAlgorithm::Other(name) => Some(format!(
            "its QDevice section names the algorithm `{name}`, which spot does not know"
        )),
        DeviceAlgorithm::Ffsplit | DeviceAlgorithm::Lms => None,
    }
}

/// Why corosync would not start on some host with this file, as far as the model covers it. A
/// contradiction makes corosync exit with status 20, and the booting host does not join.
pub fn start_fault(conf: &CorosyncConf) -> Option<String> {
    let conf = foresight::conf(conf)?;
    conf.nodes.keys().find_map(|id| member::Member::start(*id, &conf).err())
}

#[cfg(test)]
mod tally_tests {
    use super::*;

    /// A cluster of hosts h1, h2, … with these votes, all up and in agreement.
    fn cluster(
        votes: &[u32],
        device: Option<(DeviceAlgorithm, u32, bool)>,
    ) -> BTreeMap<HostName, Evidence> {
        let name = |index: usize| HostName::new(format!("h{}", index + 1));
        let device_votes = device.as_ref().map_or(0, |(_, votes, _)| *votes);
        let expected = votes.iter().sum::<u32>() + device_votes;
        let conf = CorosyncConf {
            config_version: Some(1),
            votes: votes.iter().enumerate().map(|(i, v)| (name(i).to_string(), *v)).collect(),
            device: device.as_ref().map(|(algorithm, votes, _)| DeviceConf {
                algorithm: algorithm.clone(),
                votes: Some(*votes),
                server: None,
            }),
            ..CorosyncConf::default()
        };

        let alive = device.as_ref().is_some_and(|(_, _, alive)| *alive);
        let column = device.as_ref().map(|_| if alive { "A,V,NMW" } else { "A,NV,NMW" }.to_owned());
        let members: BTreeMap<_, _> = (0..votes.len())
            .map(|i| (name(i), MemberVotes { votes: votes[i], device: column.clone() }))
            .collect();

        let view = Evidence {
            expected,
            highest_expected: expected,
            total: expected,
            quorum: expected / 2 + 1,
            quorate: true,
            flags: BTreeSet::new(),
            ring: "1.1".into(),
            members,
            device_votes: device.as_ref().map(|_| if alive { device_votes } else { 0 }),
            conf,
            guests: Ok(BTreeMap::new()),
            addresses: vec![],
            cards: vec![],
        };

        (0..votes.len()).map(|i| (name(i), view.clone())).collect()
    }

    fn safe(cluster: &BTreeMap<HostName, Evidence>, off: &[usize]) -> bool {
        let stops = off.iter().map(|i| HostName::new(format!("h{i}"))).collect();
        let views = cluster.iter().map(|(host, view)| (host.clone(), view)).collect();
        tally(&views, &stops, false, true).keeps(0)
    }

    /// Every set of stops in every cluster of 1 to 4 hosts with 0 to 4 votes each: it is safe
    /// exactly if the remaining votes are a majority of all.
    #[test]
    fn without_a_device_the_majority_of_all_votes_decides() {
        let mut judged = 0;
        for hosts in 1..=4u32 {
            for code in 0..5u32.pow(hosts) {
                let votes: Vec<u32> = (0..hosts).map(|i| code / 5u32.pow(i) % 5).collect();
                let all: u32 = votes.iter().sum();
                let view = cluster(&votes, None);
                for mask in 0..(1u32 << hosts) - 1 {
                    let off: Vec<usize> =
                        (0..hosts).filter(|i| mask >> i & 1 == 1).map(|i| i as usize + 1).collect();
                    let stay: u32 =
                        (0..hosts).filter(|i| mask >> i & 1 == 0).map(|i| votes[i as usize]).sum();
                    assert_eq!(safe(&view, &off), 2 * stay > all, "{votes:?} without {off:?}");
                    judged += 1;
                }
            }
        }

        assert_eq!(judged, 10_330);
    }

    #[test]
    fn only_a_working_device_is_credited_with_its_votes() {
        let ffsplit = |alive| cluster(&[1, 1], Some((DeviceAlgorithm::Ffsplit, 1, alive)));
        assert!(safe(&ffsplit(true), &[2]));
        assert!(!safe(&ffsplit(false), &[2]));

        // Four hosts: half are enough with the QDevice, which never votes for a single one.
        let four = cluster(&[1; 4], Some((DeviceAlgorithm::Ffsplit, 1, true)));
        assert!(safe(&four, &[3, 4]));
        assert!(!safe(&four, &[2, 3, 4]));

        // lms 1/1/1: one host is enough with the server alive, all three are needed with it dead.
        assert!(safe(&cluster(&[1; 3], Some((DeviceAlgorithm::Lms, 2, true))), &[2, 3]));
        assert!(!safe(&cluster(&[1; 3], Some((DeviceAlgorithm::Lms, 2, false))), &[3]));
        // lms 3/1/1 with 4 device votes and a dead server needs all five host votes.
        assert!(!safe(&cluster(&[3, 1, 1], Some((DeviceAlgorithm::Lms, 4, false))), &[3]));
    }

    #[test]
    fn a_device_is_credited_only_if_every_survivor_sees_it() {
        let mut views = cluster(&[1, 1, 1], Some((DeviceAlgorithm::Lms, 2, true)));
        views.get_mut(&HostName::from("h2")).unwrap().device_votes = Some(0);
        assert!(!safe(&views, &[3]), "h2 is not voted for");

        let mut views = cluster(&[1, 1], Some((DeviceAlgorithm::Ffsplit, 1, true)));
        views.get_mut(&HostName::from("h1")).unwrap().conf.device = None;
        assert!(!safe(&views, &[2]), "h1 reads another file");
    }

    #[test]
    fn the_device_is_lost_with_its_server_or_a_vanished_host() {
        let views = cluster(&[1, 1], Some((DeviceAlgorithm::Ffsplit, 1, true)));
        let views: BTreeMap<_, _> = views.iter().map(|(h, v)| (h.clone(), v)).collect();
        let stops = BTreeSet::from([HostName::from("h2")]);
        assert!(tally(&views, &stops, false, false).keeps(0));
        assert!(!tally(&views, &stops, true, true).keeps(0));

        let views = cluster(&[1; 3], Some((DeviceAlgorithm::Lms, 2, true)));
        let views: BTreeMap<_, _> = views.iter().map(|(h, v)| (h.clone(), v)).collect();
        let stops = BTreeSet::from([HostName::from("h2"), HostName::from("h3")]);
        assert!(tally(&views, &stops, false, true).keeps(0));
        assert!(!tally(&views, &stops, false, false).keeps(0));
    }

    /// Measured on 3/1/1 with lms of 4 votes: after the server died, every host still showed `A,V`
    /// and 9 of 9 votes. The clean stop of one host then cost the others the quorum.
    #[test]
    fn with_wait_for_all_a_device_vote_of_lms_proves_nothing() {
        let mut views = cluster(&[3, 1, 1], Some((DeviceAlgorithm::Lms, 4, true)));
        assert!(safe(&views, &[2]));

        for view in views.values_mut() {
            view.flags.insert("WaitForAll".into());
        }
        assert!(!safe(&views, &[2]));
    }

    #[test]
    fn spare_votes_are_added_to_the_majority_without_overflow() {
        let tally = VoteTally { remaining: 3, credit: 0, needed: 3, no_credit_because: None };
        assert!(tally.keeps(0));
        assert!(!tally.keeps(1));
        assert!(!tally.keeps(u32::MAX));
    }
}
