//! The physical cards in a host's report, with what `ethtool` says of their Wake-on-LAN.
//!
//! Since PVE 9.2.7 the section on the network ends with `# ethtool eno1` for each physical card.

use spot_model::{WakeCard, WolState};

use super::interfaces::nics;

pub(crate) fn read(report: &str) -> Vec<WakeCard> {
    // The description of a guest, which comes earlier, may imitate any line but a section's title.
    let Some((_, network)) = report.split_once("==== info about network ====\n") else {
        return Vec::new();
    };
    let network = network.split("\n==== ").next().unwrap_or_default();

    nics(network)
        .iter()
        .filter(|nic| !nic.made && nic.mac.is_some())
        .map(|nic| WakeCard {
            name: nic.name.clone(),
            macs: nic.mac.into_iter().chain(nic.own_mac).collect(),
            is_port: nic.master.is_some(),
            wol: wol_state(network, &nic.name),
            wakes_on_traffic: letters(network, &nic.name, "Wake-on:")
                .is_some_and(|letters| letters.contains(['p', 'u', 'm', 'b', 'a'])),
        })
        .collect()
}

/// What `ethtool` has printed for a card.
fn ethtool_lines<'a>(network: &'a str, card: &'a str) -> impl Iterator<Item = &'a str> {
    let is_heading = move |line: &str| {
        line.strip_prefix("# ethtool ").is_some_and(|name| name.trim().trim_matches('\'') == card)
    };
    network
        .lines()
        .skip_while(move |line| !is_heading(line))
        .skip(1)
        .take_while(|line| !line.starts_with("# "))
}

/// The letters of `Supports Wake-on: pumbg` or `Wake-on: d`, of which `g` is the magic packet.
fn letters<'a>(network: &'a str, card: &'a str, key: &str) -> Option<&'a str> {
    let letters =
        ethtool_lines(network, card).find_map(|line| line.trim().strip_prefix(key))?.trim();
    let is_readable = !letters.is_empty() && letters.chars().all(|c| "pumbagsfd".contains(c));
    is_readable.then_some(letters)
}

fn wol_state(network: &str, card: &str) -> WolState {
    let has_line = |text: &str| ethtool_lines(network, card).any(|line| line.contains(text));
    if has_line("Link detected: no") {
        return WolState::Unplugged;
    }
    if (has_line("Settings for ") || has_line("No data available")) && !has_line("Wake-on:") {
        return WolState::Unshown;
    }

    let has_magic = |key| letters(network, card, key).map(|letters| letters.contains('g'));
    match (has_magic("Supports Wake-on:"), has_magic("Wake-on:")) {
        (_, Some(true)) => WolState::Armed,
        (Some(false), _) => WolState::Unsupported,
        (Some(true), Some(false)) => WolState::Disarmed,
        (None, _) | (_, None) => WolState::Unknown,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FIRST: &str = "a8:a1:59:00:00:02";

    /// Two cards in a bridge with the address `bridge`; the second one is armed.
    fn card_for(bridge: &str, ethtool: &str, mac: &str) -> Option<(String, WolState)> {
        let report = format!(
            "==== info about virtual guests ====\n# ethtool eno1\n\tWake-on: g\n\
             ==== info about network ====\n\n# ip -details -statistics address\n\
             2: eno1: <UP> mtu 1500 master vmbr0 state UP\n    link/ether {FIRST} brd ff\n\
             3: eno10: <UP> master vmbr0\n    link/ether a8:a1:59:00:00:12 brd ff\n\
             4: vmbr0: <UP> mtu 1500 state UP\n    link/ether {bridge} brd ff\n    bridge stp 0\n\n\
             {ethtool}\n# ethtool eno10\n\tSupports Wake-on: g\n\tWake-on: g\n\n\
             ==== info about firewall ====\n"
        );
        let cards = read(&report);
        WakeCard::best_for(&cards, &[mac.parse().unwrap()]).map(|card| (card.name, card.wol))
    }

    #[test]
    fn only_clear_lines_of_the_card_itself_say_whether_it_is_armed() {
        for (lines, expected) in [
            ("\tSupports Wake-on: pumbg\n\tWake-on: g\n", WolState::Armed),
            ("\tSupports Wake-on: pumbg\n\tWake-on: ug\n", WolState::Armed),
            ("\tSupports Wake-on: pumbg\n\tWake-on: d\n", WolState::Disarmed),
            ("\tSupports Wake-on: pumbg\n\tWake-on: u\n", WolState::Disarmed),
            ("\tSupports Wake-on: d\n\tWake-on: d\n", WolState::Unsupported),
            ("\tSupports Wake-on: pumbg\n", WolState::Unknown),
            ("\tSupports Wake-on: pumbg\n\tWake-on: nothing\n", WolState::Unknown),
            ("\tLink detected: yes\n", WolState::Unshown),
            ("\tSupports Wake-on: g\n\tWake-on: g\n\tLink detected: no\n", WolState::Unplugged),
        ] {
            let ethtool = format!("# ethtool eno1\nSettings for eno1:\n{lines}");
            let found = card_for(FIRST, &ethtool, FIRST);
            assert_eq!(found, Some(("eno1".into(), expected)), "{lines}");
        }
        assert_eq!(card_for(FIRST, "", FIRST), Some(("eno1".into(), WolState::Unknown)));
    }

    #[test]
    fn a_card_may_also_wake_on_ordinary_traffic() {
        for (letters, expected) in [("g", false), ("gs", false), ("ug", true), ("bg", true)] {
            let report = format!(
                "==== info about network ====\n# ip -details -statistics address\n\
                 2: eno1: <UP>\n    link/ether {FIRST} brd ff\n\
                 # ethtool eno1\n\tSupports Wake-on: pumbg\n\tWake-on: {letters}\n"
            );
            assert_eq!(read(&report)[0].wakes_on_traffic, expected, "{letters}");
        }
    }

    #[test]
    fn an_address_of_the_bridge_alone_is_that_of_no_card() {
        let own = "ea:00:00:00:00:8f";
        assert_eq!(card_for(own, "", own), Some((String::new(), WolState::Missing)));
    }

    #[test]
    fn in_a_bond_the_card_with_the_cable_is_judged() {
        let second = "a8:a1:59:00:00:12";
        let report = format!(
            "==== info about network ====\n\n# ip -details -statistics address\n\
             2: eno1: <UP> master bond0\n    link/ether {FIRST} brd ff\n\
             3: eno2: <UP> master bond0\n    link/ether {FIRST} brd ff permaddr {second}\n\
             # ethtool eno1\n\tSupports Wake-on: g\n\tWake-on: g\n\tLink detected: no\n\
             # ethtool eno2\n\tSupports Wake-on: g\n\tWake-on: d\n\tLink detected: yes\n"
        );
        let macs = [FIRST.parse().unwrap()];

        let card = WakeCard::best_for(&read(&report), &macs).unwrap();
        assert_eq!((card.name.as_str(), card.wol), ("eno2", WolState::Disarmed));
        assert_eq!(card.unnamed_mac(&macs), second.parse().ok());
    }
}
