//! The advice for a host with several network cards: bonds, and cards without Wake-on-LAN.

use spot_messages::list;
use spot_model::{HostName, Mac, WakeCard, WolState};
use spot_pve::{Bond, Nic};

use crate::check::Diagnosis;

/// A card as `MAC (name)`. In a bond, only the permanent address is the card's own.
pub(super) fn with_mac(nic: &Nic) -> Option<String> {
    Some(format!("{} ({})", nic.own_mac.or(nic.mac)?, nic.name))
}

/// The commands that enable Wake-on-LAN on each of these cards.
pub(super) fn how_to_enable(host: &HostName, cards: &[&WakeCard]) -> String {
    let commands: Vec<_> =
        cards.iter().map(|card| format!("    ethtool -s {} wol g", card.name)).collect();
    format!(
        "enable it now, as root on {host}:\n{}\n\
        To enable it after every boot, add this line below {} in \
        /etc/network/interfaces:\n    post-up /usr/sbin/ethtool -s $IFACE wol g",
        commands.join("\n"),
        list(cards.iter().map(|card| format!("`iface {}`", card.name)))
    )
}

/// What keeps single cards of a bond from waking the host. A packet may arrive at any of them.
pub(super) fn bond_warnings(host: &HostName, bond: &Bond<'_>, macs: &[Mac]) -> Vec<Diagnosis> {
    let mut warnings: Vec<_> = bond
        .cards
        .iter()
        .filter(|card| !card.lacks_wol())
        .filter_map(|card| unnamed_mac_warning(host, card, macs))
        .collect();

    let in_state =
        |wol| -> Vec<_> { bond.cards.iter().copied().filter(|card| card.wol == wol).collect() };
    let disabled = in_state(WolState::Disarmed);
    // Otherwise the card of the policy is disabled itself, and its finding has these commands.
    let policy_card_works =
        in_state(WolState::Armed).iter().any(|card| card.macs.iter().any(|mac| macs.contains(mac)));
    if policy_card_works && !disabled.is_empty() {
        warnings.push(Diagnosis {
            sentence: format!(
                "only some NICs in {} of {host} can wake it: Wake-on-LAN is disabled on {}",
                bond.name,
                list(disabled.iter().map(|card| &card.name))
            ),
            remedy: how_to_enable(host, &disabled),
        });
    }
    warnings
}

pub(super) fn unnamed_mac_warning(
    host: &HostName,
    card: &WakeCard,
    macs: &[Mac],
) -> Option<Diagnosis> {
    let mac = card.unnamed_mac(macs)?;
    Some(Diagnosis {
        sentence: format!(
            "NIC {} of {host} may listen only for its permanent address when the host is off",
            card.name
        ),
        remedy: format!("add {mac} to the list under `mac:` of {host} in its policy"),
    })
}

pub(super) fn lacp_warning(host: &HostName, bond: &Bond<'_>) -> Option<Diagnosis> {
    bond.uses_lacp.then(|| Diagnosis {
        sentence: format!(
            "{} of {host} uses LACP, so the switch may block its ports while {host} is off",
            bond.name
        ),
        remedy: "the switch must fall back to single ports when LACP stops; look for \"LACP \
                 fallback\" in its settings"
            .to_owned(),
    })
}

/// The remedy for a card without Wake-on-LAN, if there are `better` ones.
pub(super) fn use_better_card(host: &HostName, better: &[&WakeCard]) -> Option<String> {
    let choices: Vec<_> = better
        .iter()
        .filter_map(|card| Some(format!("{} ({})", card.permanent_mac()?, card.name)))
        .collect();
    (!choices.is_empty()).then(|| {
        format!(
            "use a NIC that has a link and supports them: write {} as `mac:` of {host} in its \
             policy. Its switch port must be in the network into which spot sends",
            choices.join(" or ")
        )
    })
}

#[cfg(test)]
mod tests {
    use spot_pve::{ReportFacts, nics_behind};

    use super::*;

    const ENO1: &str = "a8:a1:59:00:01:02";
    const ENO2: &str = "a8:a1:59:00:02:02";

    /// A recorded layout, with Wake-on-LAN `enabled` on so many of its cards.
    fn recorded(layout: &str, enabled: usize) -> ReportFacts {
        let directory = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/recorded/linux/network");
        let text = std::fs::read_to_string(format!("{directory}/report-{layout}.txt")).unwrap();
        ReportFacts::read(&text.replacen("Wake-on: d", "Wake-on: g", enabled), "host2", |node| {
            node.into()
        })
    }

    fn remedies(report: &ReportFacts, macs: &[&str]) -> String {
        let macs: Vec<Mac> = macs.iter().map(|mac| mac.parse().unwrap()).collect();
        let host = "host2".into();
        let bond = report.bond_of("eno1").unwrap();
        bond_warnings(&host, &bond, &macs)
            .into_iter()
            .chain(lacp_warning(&host, &bond))
            .map(|warning| warning.remedy)
            .collect()
    }

    #[test]
    fn every_card_of_a_bond_must_be_able_to_wake() {
        assert_eq!(remedies(&recorded("bond-ab", 2), &[ENO1, ENO2]), "");
        assert!(remedies(&recorded("bond-ab", 2), &[ENO2]).contains(ENO1));
        assert!(remedies(&recorded("bond-lacp", 2), &[ENO1, ENO2]).contains("single ports"));

        let partly = remedies(&recorded("bond-ab", 1), &[ENO1, ENO2]);
        assert!(partly.contains("ethtool -s eno2 wol g") && !partly.contains("eno1"), "{partly}");
    }

    #[test]
    fn the_cards_of_a_bond_are_listed_with_their_permanent_addresses() {
        let report = recorded("bond-ab", 0);
        let listed: Vec<_> =
            nics_behind(&report.nics, "192.168.1.12").into_iter().filter_map(with_mac).collect();
        assert_eq!(listed, [format!("{ENO1} (eno1)"), format!("{ENO2} (eno2)")]);
    }

    #[test]
    fn a_cabled_card_is_proposed_for_one_that_cannot_wake() {
        let report = recorded("tengig", 0);
        let better = report.better_cards(&["a8:a1:59:00:03:02".parse().unwrap()]);
        let remedy = use_better_card(&"host2".into(), &better).unwrap();
        assert!(remedy.contains(&format!("{ENO1} (eno1)")), "{remedy}");
    }
}
