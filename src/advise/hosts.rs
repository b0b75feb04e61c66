//! What a first policy says of a host, as far as the cluster shows it: its tier and its MAC
//! address.

use spot_messages::list;
use spot_model::{HostName, Mac, Tier};
use spot_pve::{Nic, ReportFacts, Survey, SurveyedCluster, SurveyedNode, nics_behind};

/// The tier for a host, and the reason for it. Always on are a host whose votes alone are a
/// majority and the node that `spot` runs on (`spot_host`), or else the smallest host.
/// `is_standalone` means that the one host is in no cluster, and `spot` runs elsewhere.
pub fn proposed_tier(
    cluster: &SurveyedCluster,
    node: &SurveyedNode,
    spot_host: Option<&str>,
    is_standalone: bool,
) -> (Tier, String) {
    let total_votes: u64 = cluster.nodes.iter().filter_map(|node| node.votes).sum();
    let is_quorate_alone =
        |node: &SurveyedNode| node.votes.is_some_and(|votes| votes * 2 > total_votes);

    if is_standalone {
        return (Tier::Medium, "it is the only one, and spot runs elsewhere".into());
    }
    if cluster.nodes.len() == 1 {
        return (Tier::Low, "it is the only one".into());
    }
    if is_quorate_alone(node) {
        return (Tier::Low, "it is quorate alone".into());
    }
    if spot_host == Some(&node.node) {
        return (Tier::Low, "spot runs here".into());
    }

    let another_is_always_on = spot_host.is_some() || cluster.nodes.iter().any(is_quorate_alone);
    let smallest = cluster
        .nodes
        .iter()
        .filter(|node| node.online)
        .min_by_key(|node| (node.memory_bytes, node.cores, node.number));
    if !another_is_always_on && smallest.is_some_and(|small| small.node == node.node) {
        return (Tier::Low, "it is the smallest that is on".into());
    }

    if node.online {
        (Tier::Medium, "it is on now".into())
    } else {
        (Tier::High, "it is off now".into())
    }
}

/// The hardware addresses that wake `node`, and how they were found.
pub async fn wake_addresses(
    survey: &Survey,
    to: &HostName,
    node: &SurveyedNode,
    progress: &dyn Fn(&str),
) -> (Vec<Mac>, String) {
    wake_addresses_with_report(survey, to, node, None, progress).await
}

/// [`wake_addresses`] for a caller that may have the `report` of that host already.
pub(super) async fn wake_addresses_with_report(
    survey: &Survey,
    to: &HostName,
    node: &SurveyedNode,
    report: Option<Result<ReportFacts, String>>,
    progress: &dyn Fn(&str),
) -> (Vec<Mac>, String) {
    if !node.online {
        return (Vec::new(), "it is off, and PVE shows this only for running hosts".into());
    }

    let why = match survey.wake_property(to, &node.node).await {
        Ok(Some(property)) => {
            return (vec![property.mac], "from its Wake-on-LAN setting in PVE".into());
        }
        Ok(None) => "PVE keeps none".to_owned(),
        Err(why) => why,
    };

    let Some(address) = &node.address else { return (Vec::new(), why) };
    let report = match report {
        Some(report) => report,
        None => {
            progress(&format!(
                "Asking {} for its network cards; that can take a while.",
                node.node
            ));
            survey.report(to, &node.node, |node| HostName::from(node)).await
        }
    };

    match report {
        Ok(report) => addresses_in_report(&report, address).unwrap_or_else(|| {
            (Vec::new(), format!("{why}, and no card is seen to carry {address}"))
        }),
        Err(why) => (Vec::new(), why),
    }
}

/// The hardware addresses that wake the host with this IP `address`, and how they were found.
fn addresses_in_report(report: &ReportFacts, address: &str) -> Option<(Vec<Mac>, String)> {
    let nics = nics_behind(&report.nics, address);
    let names: Vec<&str> = nics.iter().map(|nic| nic.name.as_str()).collect();
    let macs = macs_that_wake(&nics);

    let better = report.better_cards(&macs);
    if !better.is_empty() {
        let how = format!(
            "also of {}, because Linux shows no Wake-on-LAN for {}",
            list(better.iter().map(|card| &card.name)),
            list(names)
        );
        // The usual cards stay on the list, because some firmware wakes whatever Linux shows.
        let all = better.iter().filter_map(|card| card.permanent_mac()).chain(macs).collect();
        return Some((all, how));
    }

    let how = match names.as_slice() {
        [] => return None,
        [nic] => format!("of its card {nic}, which carries {address}"),
        many => format!("of its cards {}, which carry {address} together", many.join(", ")),
    };
    Some((macs, how))
}

/// The addresses that wake these cards. A card of a bond has the bond's address while its host is
/// on. When the host is off, most cards listen for their own address, and some still for the
/// bond's.
fn macs_that_wake(nics: &[&Nic]) -> Vec<Mac> {
    let mut macs: Vec<Mac> = nics.iter().filter_map(|nic| nic.own_mac.or(nic.mac)).collect();
    for mac in nics.iter().filter_map(|nic| nic.mac) {
        if !macs.contains(&mac) {
            macs.push(mac);
        }
    }
    macs
}

#[cfg(test)]
mod tests {
    use super::*;

    fn recorded(layout: &str) -> ReportFacts {
        let directory = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/recorded/linux/network");
        let text = std::fs::read_to_string(format!("{directory}/report-{layout}.txt")).unwrap();
        ReportFacts::read(&text, "host2", |node| node.into())
    }

    #[test]
    fn the_proposal_begins_with_permanent_addresses_of_cards_that_can_wake() {
        // In the recordings, the fifth byte tells the cards apart. The third card cannot wake.
        for (layout, expected) in
            [("plain", &[1][..]), ("bond-ab", &[1, 2]), ("tengig", &[1, 2, 3])]
        {
            let (macs, how) = addresses_in_report(&recorded(layout), "192.168.1.12").unwrap();
            let cards: Vec<u8> = macs.iter().map(|mac| mac.0[4]).collect();
            assert_eq!(cards, expected, "{layout}");
            assert!(how.contains("eno1"), "{how}");
        }
    }

    #[test]
    fn the_nics_of_a_bond_are_woken_at_their_own_and_its_address() {
        let nic = |mac: &str, own: Option<&str>| Nic {
            mac: mac.parse().ok(),
            own_mac: own.and_then(|own| own.parse().ok()),
            ..Nic::default()
        };
        let woken = |nics: &[&Nic]| -> Vec<String> {
            macs_that_wake(nics).iter().map(ToString::to_string).collect()
        };
        let bond = "ea:00:00:00:00:8f";
        let first = "a8:a1:59:00:00:45";
        let nics = [nic(bond, Some(first)), nic(bond, Some("a8:a1:59:00:00:46"))];

        assert_eq!(woken(&[&nics[0], &nics[1]]), [first, "a8:a1:59:00:00:46", bond]);
        assert_eq!(woken(&[&nic(first, None)]), [first]);
    }
}
