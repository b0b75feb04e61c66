//! Finds problems with the votes in the members' own views, and names them.
//!
//! Two sources are compared: what corosync counts now, and what corosync.conf contains. A
//! difference means that a change is incomplete: `pvecm expected` is in force, an edited file is
//! not active yet, a QDevice does not vote, or the cluster waits for all hosts. Each such state has
//! a code, a sentence and a command that fixes it, so that a refused power-off, `spot doctor` and
//! `spot quorum` report the same thing. The symptoms were measured on corosync 3.1.7.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use spot_messages::{list, row};

use super::{
    CorosyncConf, DeviceConf, Evidence, device_fault, expected_by_member_count, start_fault,
};
use crate::HostName;

/// One problem with the votes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum VoteProblem {
    /// Two members report different rings or members, so they are not in one cluster now.
    RingsDiffer {
        host: HostName,
        ring: String,
        other: HostName,
        other_ring: String,
    },
    /// Two members count different votes for a third.
    VotesDisagree {
        of: HostName,
        host: HostName,
        votes: u32,
        other: HostName,
        other_votes: u32,
    },
    /// Two members expect different numbers of votes; this happens after `pvecm expected`.
    ExpectedDisagrees {
        low: HostName,
        expected: u32,
        high: HostName,
        highest: u32,
        written: u32,
    },
    /// Two members have different versions of corosync.conf.
    ConfDiffers {
        host: HostName,
        other: HostName,
    },
    /// wait_for_all is still active: no host is quorate until every host has been seen once.
    WaitingForAll {
        host: HostName,
        total: u32,
        expected: u32,
    },
    NotQuorate {
        host: HostName,
        total: u32,
        quorum: u32,
    },
    /// corosync.conf no longer lists a member.
    NotInNodelist {
        member: HostName,
    },
    /// A member's active votes differ from those in corosync.conf.
    VotesNotReloaded {
        member: HostName,
        counted: u32,
        written: u32,
    },
    /// corosync.conf has a QDevice that the running corosync has not loaded.
    DeviceNotReloaded {
        server: String,
    },
    /// The running corosync counts a QDevice that corosync.conf no longer has.
    DeviceStillCounted {
        by: HostName,
    },
    /// The QDevice casts a number of votes other than that in corosync.conf.
    DeviceVotesNotReloaded {
        cast: u32,
        written: u32,
    },
    /// `pvecm expected` is in force: fewer votes are expected than exist.
    ExpectedLowered {
        host: HostName,
        expected: u32,
        written: u32,
    },
    /// More votes are expected than corosync.conf has.
    ExpectedRaised {
        host: HostName,
        expected: u32,
        written: u32,
    },
    /// With this device section corosync cannot start on a booting host, or the QDevice never
    /// votes.
    DeviceFaulty {
        why: String,
    },
    /// With this quorum section corosync would not start on a booting host.
    CannotStart {
        why: String,
    },
    /// corosync-qdevice is not running on these members.
    DeviceDaemonOff {
        hosts: Vec<HostName>,
    },
    /// The daemons are running, but no member gets a vote: the server is dead or unreachable.
    DeviceServerDead {
        server: String,
    },
    /// The server votes for some members, but not for these.
    DeviceNoVote {
        hosts: Vec<HostName>,
    },
    /// corosync.conf sets a flag that takes effect only after a restart of corosync.
    FlagNotInForce {
        flag: &'static str,
        hosts: Vec<HostName>,
    },
    /// `two_node` is set for more hosts than two.
    TwoNodeAmongMore {
        hosts: usize,
    },
}

/// The question about the votes that a problem leaves open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OpenQuestion {
    /// Do the members see the same cluster?
    Views,
    Quorate,
    /// Is the configuration in corosync.conf active?
    File,
    /// Could a stopped host rejoin?
    Return,
    /// Does the QDevice vote? This prevents a power-off only if the vote is needed.
    Device,
    /// Informational; it prevents nothing.
    Remark,
}

impl VoteProblem {
    pub fn about(&self) -> OpenQuestion {
        match self {
            VoteProblem::RingsDiffer { .. }
            | VoteProblem::VotesDisagree { .. }
            | VoteProblem::ExpectedDisagrees { .. }
            | VoteProblem::ConfDiffers { .. } => OpenQuestion::Views,
            VoteProblem::WaitingForAll { .. } | VoteProblem::NotQuorate { .. } => {
                OpenQuestion::Quorate
            }
            VoteProblem::NotInNodelist { .. }
            | VoteProblem::VotesNotReloaded { .. }
            | VoteProblem::DeviceNotReloaded { .. }
            | VoteProblem::DeviceStillCounted { .. }
            | VoteProblem::DeviceVotesNotReloaded { .. }
            | VoteProblem::ExpectedLowered { .. }
            | VoteProblem::ExpectedRaised { .. } => OpenQuestion::File,
            VoteProblem::DeviceFaulty { .. } | VoteProblem::CannotStart { .. } => {
                OpenQuestion::Return
            }
            VoteProblem::DeviceDaemonOff { .. }
            | VoteProblem::DeviceServerDead { .. }
            | VoteProblem::DeviceNoVote { .. } => OpenQuestion::Device,
            VoteProblem::FlagNotInForce { .. } | VoteProblem::TwoNodeAmongMore { .. } => {
                OpenQuestion::Remark
            }
        }
    }

    /// Its code, for blocked actions and JSON.
    pub fn code(&self) -> &'static str {
        let (code, _, _) = self.wording();
        code
    }

    /// The command that fixes it, or what to wait for.
    pub fn remedy(&self) -> String {
        let (_, _, remedy) = self.wording();
        remedy
    }

    /// The code, the sentence and the remedy.
    fn wording(&self) -> (&'static str, String, String) {
        let votes = |count: &u32| super::votes(*count);
        match self {
            VoteProblem::RingsDiffer { host, ring, other, other_ring } => {
                row!(QUORUM, "rings_differ", host, ring, other, other_ring)
            }
            VoteProblem::VotesDisagree { of, host, votes: counted, other, other_votes } => {
                let votes = votes(counted);
                row!(QUORUM, "votes_disagree", of, host, votes, other, other_votes)
            }
            VoteProblem::ExpectedDisagrees { low, expected, high, highest, written } => {
                let expected = votes(expected);
                row!(QUORUM, "expected_disagrees", low, expected, high, highest, written)
            }
            VoteProblem::ConfDiffers { host, other } => {
                row!(QUORUM, "corosync_conf_differs", host, other)
            }
            VoteProblem::WaitingForAll { host, total, expected } => {
                row!(QUORUM, "waiting_for_all", host, total, expected)
            }
            VoteProblem::NotQuorate { host, total, quorum } => {
                row!(QUORUM, "not_quorate", host, votes = votes(total), quorum)
            }
            VoteProblem::NotInNodelist { member } => row!(QUORUM, "not_in_nodelist", member),
            VoteProblem::VotesNotReloaded { member, counted, written } => {
                row!(QUORUM, "votes_not_reloaded", member, counted = votes(counted), written)
            }
            VoteProblem::DeviceNotReloaded { server } => {
                row!(QUORUM, "qdevice_not_reloaded", server)
            }
            VoteProblem::DeviceStillCounted { by } => row!(QUORUM, "qdevice_still_counted", by),
            VoteProblem::DeviceVotesNotReloaded { cast, written } => {
                row!(QUORUM, "qdevice_votes_not_reloaded", cast = votes(cast), written)
            }
            VoteProblem::ExpectedLowered { host, expected, written } => {
                row!(QUORUM, "expected_lowered", host, expected = votes(expected), written)
            }
            VoteProblem::ExpectedRaised { host, expected, written } => {
                row!(QUORUM, "expected_raised", host, expected = votes(expected), written)
            }
            VoteProblem::DeviceFaulty { why } => row!(QUORUM, "qdevice_faulty", why),
            VoteProblem::CannotStart { why } => row!(QUORUM, "corosync_cannot_start", why),
            VoteProblem::DeviceDaemonOff { hosts } => {
                row!(QUORUM, "qdevice_daemon_off", hosts = list(hosts))
            }
            VoteProblem::DeviceServerDead { server } => row!(QUORUM, "qdevice_dead", server),
            VoteProblem::DeviceNoVote { hosts } => {
                row!(QUORUM, "qdevice_no_vote", hosts = list(hosts))
            }
            VoteProblem::FlagNotInForce { flag, hosts } => {
                row!(QUORUM, "flag_not_in_force", flag, hosts = list(hosts))
            }
            VoteProblem::TwoNodeAmongMore { hosts } => row!(QUORUM, "two_node_among_more", hosts),
        }
    }
}

impl fmt::Display for VoteProblem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (_, sentence, _) = self.wording();
        f.write_str(&sentence)
    }
}

/// All problems in `views`, the most serious first; `node` returns a host's name in corosync.conf.
pub fn recognise(
    views: &BTreeMap<HostName, &Evidence>,
    node: &dyn Fn(&HostName) -> String,
) -> Vec<VoteProblem> {
    let mut found = Vec::new();
    found.extend(differing(views));
    found.extend(views.iter().find_map(|(host, view)| not_quorate(host, view)));

    // The file is the same for the whole cluster; a difference is reported above.
    if let Some(conf) = views.values().next().map(|view| &view.conf) {
        found.extend(members_unlike_the_file(views, conf, node));
        found.extend(device_unlike_the_file(views, conf));
        found.extend(expected_unlike_the_file(views, conf));
        let of_device = device_fault(conf).map(|why| VoteProblem::DeviceFaulty { why });
        let of_all = || start_fault(conf).map(|why| VoteProblem::CannotStart { why });
        found.extend(of_device.or_else(of_all));
        found.extend(device_silent(views, conf));
        found.extend(flags_pending(views, conf));

        let hosts = conf.votes.len();
        if hosts > 2 && is_enabled(conf, "two_node") {
            found.push(VoteProblem::TwoNodeAmongMore { hosts });
        }
    }

    found
}

/// The first difference between members; each is compared with the first one.
fn differing(views: &BTreeMap<HostName, &Evidence>) -> Option<VoteProblem> {
    let (first_host, first) = views.iter().next()?;
    let names: BTreeSet<_> = first.members.keys().collect();
    for (other, view) in views.iter().skip(1) {
        if view.ring != first.ring || view.members.keys().collect::<BTreeSet<_>>() != names {
            return Some(VoteProblem::RingsDiffer {
                host: first_host.clone(),
                ring: first.ring.clone(),
                other: other.clone(),
                other_ring: view.ring.clone(),
            });
        }

        for (of, member) in &view.members {
            let votes = first.members.get(of)?.votes;
            if votes != member.votes {
                return Some(VoteProblem::VotesDisagree {
                    of: of.clone(),
                    host: first_host.clone(),
                    votes,
                    other: other.clone(),
                    other_votes: member.votes,
                });
            }
        }
    }

    let by_expected = |(_, view): &(&HostName, &&Evidence)| view.expected;
    let (low, least) = views.iter().min_by_key(by_expected)?;
    let (high, most) = views.iter().rev().max_by_key(by_expected)?;
    if least.expected != most.expected {
        let (at_least, at_most) = expected_by_file(&first.conf);
        return Some(VoteProblem::ExpectedDisagrees {
            low: low.clone(),
            expected: least.expected,
            high: high.clone(),
            highest: most.expected,
            written: most.expected.clamp(at_least, at_most),
        });
    }

    let (other, _) = views.iter().find(|(_, view)| view.conf != first.conf)?;
    Some(VoteProblem::ConfDiffers { host: first_host.clone(), other: other.clone() })
}

fn not_quorate(host: &HostName, view: &Evidence) -> Option<VoteProblem> {
    if view.quorate {
        return None;
    }

    let host = host.clone();
    let &Evidence { total, quorum, expected, .. } = view;
    let waits = view.flags.contains("WaitForAll") || is_enabled(&view.conf, "wait_for_all");
    if waits && total >= quorum {
        Some(VoteProblem::WaitingForAll { host, total, expected })
    } else {
        Some(VoteProblem::NotQuorate { host, total, quorum })
    }
}

fn members_unlike_the_file(
    views: &BTreeMap<HostName, &Evidence>,
    conf: &CorosyncConf,
    node: &dyn Fn(&HostName) -> String,
) -> Option<VoteProblem> {
    views.values().flat_map(|view| &view.members).find_map(|(member, counted)| {
        let member = member.clone();
        let counted = counted.votes;
        match conf.votes.get(&node(&member)) {
            None => Some(VoteProblem::NotInNodelist { member }),
            Some(&written) => (written != counted).then_some(VoteProblem::VotesNotReloaded {
                member,
                counted,
                written,
            }),
        }
    })
}

/// The votes that the file gives its QDevice, 0 without one. The default is one fewer than there
/// are hosts (measured).
pub fn written_device_votes(conf: &CorosyncConf) -> u32 {
    let hosts = u32::try_from(conf.votes.len()).unwrap_or(u32::MAX);
    conf.device.as_ref().map_or(0, |device| device.votes.unwrap_or(hosts.saturating_sub(1)))
}

fn server(device: &DeviceConf) -> String {
    device.server.clone().unwrap_or_else(|| "an unnamed place".into())
}

fn device_unlike_the_file(
    views: &BTreeMap<HostName, &Evidence>,
    conf: &CorosyncConf,
) -> Option<VoteProblem> {
    // If the running corosync has loaded a QDevice, it shows a column for it, even if it does not
    // vote.
    let shows = |view: &Evidence| {
        view.device_votes.is_some() || view.members.values().any(|member| member.device.is_some())
    };
    let shown_by = views.iter().find(|(_, view)| shows(view)).map(|(host, _)| host.clone());
    let Some(device) = &conf.device else {
        return shown_by.map(|by| VoteProblem::DeviceStillCounted { by });
    };
    if shown_by.is_none() {
        let server = server(device);
        return (!counts_device(views, conf)).then_some(VoteProblem::DeviceNotReloaded { server });
    }

    let written = written_device_votes(conf);
    views
        .values()
        .filter_map(|view| view.device_votes)
        .find(|cast| *cast > 0 && *cast != written)
        .map(|cast| VoteProblem::DeviceVotesNotReloaded { cast, written })
}

/// Whether more votes are expected than the hosts have. Corosync then counts the QDevice, even if
/// no column appears because no daemon is running.
fn counts_device(views: &BTreeMap<HostName, &Evidence>, conf: &CorosyncConf) -> bool {
    !views.is_empty() && views.values().all(|view| view.expected > hosts_votes(conf))
}

fn hosts_votes(conf: &CorosyncConf) -> u32 {
    conf.votes.values().fold(0, |sum, votes| sum.saturating_add(*votes))
}

/// The lowest and highest number of votes that corosync expects with its file.
///
/// Explicit device votes are learned only when the device is seen, and a smaller explicit
/// `expected_votes` is a starting value that grows.
fn expected_by_file(conf: &CorosyncConf) -> (u32, u32) {
    let hosts = hosts_votes(conf);
    let explicit = conf.quorum.get("expected_votes").and_then(|text| text.parse::<u32>().ok());
    let least = explicit.map_or(hosts, |explicit| explicit.min(hosts));
    let most = explicit.unwrap_or(0).max(hosts).saturating_add(written_device_votes(conf));
    (least, most)
}

fn expected_unlike_the_file(
    views: &BTreeMap<HostName, &Evidence>,
    conf: &CorosyncConf,
) -> Option<VoteProblem> {
    let (least, most) = expected_by_file(conf);
    views.iter().find_map(|(host, view)| {
        let host = host.clone();
        let expected = view.expected;
        // Some options lower the value automatically when a host leaves.
        let least = expected_by_member_count(view).map_or(least, |heads| least.min(heads));
        if expected < least {
            return Some(VoteProblem::ExpectedLowered { host, expected, written: least });
        }
        (expected > most).then_some(VoteProblem::ExpectedRaised { host, expected, written: most })
    })
}

/// Checks the QDevice in each member's own row, because a member's information about others may be
/// stale.
fn device_silent(views: &BTreeMap<HostName, &Evidence>, conf: &CorosyncConf) -> Vec<VoteProblem> {
    let Some(device) = &conf.device else { return Vec::new() };

    let mut found = Vec::new();
    let mut daemon_off = Vec::new();
    let mut without_vote = Vec::new();
    let mut voting = 0;
    for (host, view) in views {
        let flags = view.members.get(host).and_then(|member| member.device.as_deref());
        let Some(flags) = flags else {
            if counts_device(views, conf) {
                daemon_off.push(host.clone());
            }
            continue;
        };
        match flags.split(',').next() {
            Some("A") if view.device_votes.is_some_and(|votes| votes > 0) => voting += 1,
            Some("A") => without_vote.push(host.clone()),
            Some(_) | None => daemon_off.push(host.clone()),
        }
    }

    if !daemon_off.is_empty() {
        found.push(VoteProblem::DeviceDaemonOff { hosts: daemon_off });
    }
    match (without_vote.is_empty(), voting) {
        (true, _) => {}
        (false, 0) => found.push(VoteProblem::DeviceServerDead { server: server(device) }),
        (false, _) => found.push(VoteProblem::DeviceNoVote { hosts: without_vote }),
    }
    found
}

/// Flags that `corosync-cfgtool -R` does not apply (measured). Corosync drops other flags by itself
/// if they make no sense, so their absence means nothing.
fn flags_pending(
    views: &BTreeMap<HostName, &Evidence>,
    conf: &CorosyncConf,
) -> Option<VoteProblem> {
    if !is_enabled(conf, "wait_for_all") {
        return None;
    }

    let hosts: Vec<HostName> = views
        .iter()
        .filter(|(_, view)| !view.flags.contains("WaitForAll"))
        .map(|(host, _)| host.clone())
        .collect();
    (!hosts.is_empty()).then_some(VoteProblem::FlagNotInForce { flag: "wait_for_all", hosts })
}

fn is_enabled(conf: &CorosyncConf, key: &str) -> bool {
    conf.quorum.get(key).is_some_and(|value| matches!(value.as_str(), "1" | "yes" | "on"))
}
