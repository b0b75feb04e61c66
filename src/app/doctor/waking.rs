//! Whether every host that may be powered off can be woken: its hardware address, the sending
//! interface, whether Wake-on-LAN is enabled on its card, and earlier successful wakes.
//!
//! Before 9.2.7 PVE does not report the state of a card. Then the command that enables Wake-on-LAN
//! is shown unless the host was seen to wake.

use spot_io::wol;
use spot_messages::{BlockCode, list};
use spot_model::{HostName, Mac, PACKET, WakeCard, WolState};
use spot_planner::ledger::HostRecord;
use spot_planner::reasons::wake_card::endangers_wake;
use spot_policy::Host;
use spot_pve::{Nic, nics_behind};
use spot_service::journal::Journal;

use super::{
    CheckRecorder, CodedMessage, DoctorContext, DoctorFindings, FIX_EARLIER_PROBLEM, FindingState,
};
use crate::check::warnings::false_broadcasts;
use crate::connect;

pub(super) async fn waking(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    interfaces(visit, checks);
    broadcasts(visit, checks);
    let ledger = Journal::read_only(&connect::journal_path(visit.config))
        .and_then(|journal| journal.replay())
        .ok();
    for name in visit.may_power_off() {
        let Some(host) = visit.policy.and_then(|policy| policy.host(name)) else { continue };
        if !visit.seen.hosts.get(name).is_none_or(|look| look.listed) {
            continue;
        }
        address(visit, name, host, checks).await;
        let record = ledger.as_ref().and_then(|ledger| ledger.hosts.get(name));
        card(visit, name, host, record, checks);
        proof(visit, name, host, record, checks);
    }
}

fn broadcasts(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    let Some(policy) = visit.policy else { return };
    for warning in false_broadcasts(policy, &visit.seen) {
        let how = "`wake.broadcast` of the policies, against the addresses in GET /cluster/status";
        checks.start("wake_interface", how).warning(
            "wake_interface",
            warning.sentence,
            warning.remedy,
        );
    }
}

/// The interfaces of this machine that send packets.
fn interfaces(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    let mut results = checks.start("wake_interface", "the network interfaces of this machine");
    if !visit.config.wake_only.is_empty() {
        return results.warning(
            "wake_interface",
            format!("wake-up packets go to {} and nowhere else", list(&visit.config.wake_only)),
            "remove `wake_only` from spot.yaml to wake real hosts",
        );
    }
    let names_interface = |name: &HostName| {
        let host = visit.policy.and_then(|policy| policy.host(name));
        host.is_some_and(|host| host.wake.interface.is_some())
    };
    let sleepers = visit.may_power_off();
    let all_are_named = !sleepers.is_empty() && sleepers.into_iter().all(names_interface);
    match wol::interfaces() {
        Ok(names) => report_senders(&mut results, &names, all_are_named),
        Err(why) => results.unknown("wake_interface", why, "ip address"),
    }
    for name in visit.may_power_off() {
        let Some(host) = visit.policy.and_then(|policy| policy.host(name)) else { continue };
        if let (Some(wanted), Ok(names)) = (&host.wake.interface, wol::interfaces())
            && !names.contains(wanted)
        {
            if wol::takes_frames(wanted) {
                results.warning(
                    "wake_interface",
                    format!("{name} is woken through {wanted}, which has no IPv4 address here"),
                    "only raw frames leave through it; they need CAP_NET_RAW: see \
                     deploy/raw-frames.conf",
                );
                continue;
            }
            results.fault(
                "wake_interface",
                format!("{name} is woken through {wanted}, which does not exist or is not up"),
                format!("correct `wake.interface` of {name} in its policy: {}", names.join(", ")),
            );
        }
    }
}

/// `names` are the interfaces with an IPv4 address. Hosts that name their interface need none of
/// them, because raw frames can wake these.
fn report_senders(results: &mut CheckRecorder<'_>, names: &[String], all_are_named: bool) {
    if !names.is_empty() {
        results.good("wake_interface", format!("wake-up packets are sent through {}", list(names)));
    } else if !all_are_named {
        results.fault(
            "wake_interface",
            "no network interface is up and has an IPv4 address, so no wake-up packet can be sent",
            "run spot in the same network segment as the hosts (in a container: host networking); \
             with IPv6 only, name the interface in each host's `wake.interface`",
        );
    }
}

/// Compares the hardware address with those that PVE and the host itself report.
async fn address(
    visit: &DoctorContext<'_>,
    name: &HostName,
    host: &Host,
    checks: &mut DoctorFindings,
) {
    let mut results =
        checks.start("wake_mac", format!("`mac` of {name}, its node config and its report"));
    if host.macs.is_empty() && host.can_wake() {
        return;
    }
    if host.macs.is_empty() {
        results.fault(
            "wake_mac",
            format!("{name} has no `mac` in its policy, so it can never be woken"),
            format!("add `mac:` to {name}; while it is on: ssh root@{name} ip -br link"),
        );
        return results.covers((BlockCode::NoMac, name));
    }
    let Some(node) = visit.awake.get(name) else {
        return results.record(FindingState::Unknown, unchecked_address(visit, name, host));
    };
    let report = visit.reports.get(name).and_then(|report| report.as_ref().ok());
    let nics = report.map(|report| report.nics.as_slice()).filter(|nics| !nics.is_empty());
    compare_with_pve(visit, name, node, host, nics, &mut results).await;
    let wrong = host.macs.iter().find(|mac| !may_have(nics, **mac));
    match (nics, wrong) {
        (None, _) => results.unknown(
            "wake_mac",
            format!("the network cards of {name} are not known"),
            "try again",
        ),
        (Some(_), None) => results.good(
            "wake_mac",
            format!("{name} has the MAC address {} that its policy names", list(&host.macs)),
        ),
        (Some(nics), Some(mac)) => {
            results.fault(
                "wake_mac",
                format!("{name} has no network card {mac}"),
                format!(
                    "correct `mac:` of {name} in its policy; its network cards: {}",
                    own_cards(visit, name, nics)
                ),
            );
        }
    }
}

/// Why the address of a host that does not answer cannot be checked.
fn unchecked_address(visit: &DoctorContext<'_>, name: &HostName, host: &Host) -> CodedMessage {
    let macs = list(&host.macs);
    if visit.is_off(name) {
        (
            "wake_mac",
            format!("{name} is off, so its MAC address {macs} cannot be checked"),
            "try again while it is on".to_owned(),
        )
    } else {
        (
            "wake_mac",
            format!("{name} could not be asked, so its MAC address {macs} cannot be checked"),
            FIX_EARLIER_PROBLEM.to_owned(),
        )
    }
}

/// Whether one of these cards has the address `mac`, or the cards are not known.
fn may_have(nics: Option<&[Nic]>, mac: Mac) -> bool {
    nics.is_none_or(|nics| nics.iter().any(|nic| [nic.mac, nic.own_mac].contains(&Some(mac))))
}

/// Compares the addresses in the policy of a host with the one at which PVE would wake it.
async fn compare_with_pve(
    visit: &DoctorContext<'_>,
    name: &HostName,
    node: &str,
    host: &Host,
    nics: Option<&[Nic]>,
    results: &mut CheckRecorder<'_>,
) {
    let is_policy_plausible = host.macs.iter().all(|mac| may_have(nics, *mac));
    let property = visit.survey.wake_property(name, node).await;
    if property == Ok(None) && is_policy_plausible && !visit.config.standalone {
        results.warning(
            "wake_mac",
            format!(
                "PVE has no MAC address for {name}, so `pvenode wakeonlan` cannot wake it without \
                 spot"
            ),
            format!("run this on {name}: pvenode config set --wakeonlan {}", host.macs[0]),
        );
    }
    let property = property.ok().flatten();
    let theirs = property.map(|property| property.mac).filter(|mac| !host.macs.contains(mac));
    // The policy and PVE each name a MAC address. One that belongs to none of the host's network
    // cards must not be recommended as a replacement for the other.
    match (theirs, nics) {
        (Some(theirs), Some(nics)) if !may_have(Some(nics), theirs) => {
            results.warning(
                "wake_mac",
                format!("PVE would wake {name} at {theirs}, which is not one of its network cards"),
                format!(
                    "`pvenode config set --wakeonlan MAC` on {name}, with one of its own: {}",
                    own_cards(visit, name, nics)
                ),
            );
        }
        (Some(theirs), _) if is_policy_plausible => results.warning(
            "wake_mac",
            format!("PVE would wake {name} at {theirs}, and the policy at {}", list(&host.macs)),
            format!(
                "`ip -br link` on {name} shows which is right; then correct the policy, or there: \
                 pvenode config set --wakeonlan {}",
                list(&host.macs)
            ),
        ),
        (Some(_) | None, _) => {}
    }
}

/// The hosts that only a packet can wake, and whose card is not set to do so.
pub(super) fn disarmed(visit: &DoctorContext<'_>) -> Vec<HostName> {
    let is_disarmed = |name: &&HostName| {
        let host = visit.policy.and_then(|policy| policy.host(name));
        let host = host.filter(|host| host.wake.by.iter().all(|way| way == PACKET));
        let card = host.and_then(|host| reported_card(visit, name, host));
        card.is_some_and(|card| card.wol < WolState::Unknown)
    };
    visit.may_power_off().into_iter().filter(is_disarmed).cloned().collect()
}

fn reported_card(visit: &DoctorContext<'_>, name: &HostName, host: &Host) -> Option<WakeCard> {
    WakeCard::best_for(&visit.reports.get(name)?.as_ref().ok()?.cards, &host.macs)
}

/// What `ethtool` shows in the host's report. A finding is a fault only if it is new since the
/// last wake, because some firmware wakes a host whatever Linux shows.
fn card(
    visit: &DoctorContext<'_>,
    name: &HostName,
    host: &Host,
    record: Option<&HostRecord>,
    checks: &mut DoctorFindings,
) {
    let mut results =
        checks.start("wake_card", format!("the output of `ethtool` in the report of {name}"));
    let Some(reported) = reported_card(visit, name, host) else {
        if !host.macs.is_empty() && visit.reports.get(name).is_some_and(Result::is_ok) {
            results.unknown(
                "wake_card",
                format!(
                    "the report of {name} has no physical card with its MAC address, so none was \
                     checked"
                ),
                format!("`ethtool IFACE` on {name} should show `Wake-on: g`"),
            );
        }
        return;
    };
    let card = &reported.name;
    if let Some(mac) = reported.unnamed_mac(&host.macs) {
        results.warning(
            "wake_card",
            format!(
                "card {card} of {name} is in a bond, and may listen only for its own address when \
                 off"
            ),
            format!("add {mac} to the list under `mac:` of {name} in its policy"),
        );
    }
    let Some((finding, remedy)) = card_fault(visit, name, &reported) else {
        return report_faultless_card(name, &reported, &mut results);
    };
    if record.is_some_and(|record| endangers_wake(record, reported.wol, &host.wake.by)) {
        let finding =
            format!("{finding}. This has changed since its last wake, so {name} stays on");
        results.record(FindingState::Fault, ("wake_card", finding, remedy));
    } else {
        results.record(FindingState::Warning, ("wake_card", finding, remedy));
    }
}

/// Reports a card that is armed, or whose state PVE does not show.
fn report_faultless_card(name: &HostName, reported: &WakeCard, results: &mut CheckRecorder<'_>) {
    let card = &reported.name;
    if reported.wol == WolState::Unknown {
        results.unknown(
            "wake_card",
            format!(
                "the report of {name} does not say whether Wake-on-LAN is enabled on its card \
                 {card}"
            ),
            format!(
                "PVE reports that since 9.2.7; `ethtool {card}` on {name} should show `Wake-on: g`"
            ),
        );
    } else if reported.wakes_on_traffic {
        results.warning(
            "wake_card",
            format!(
                "card {card} also wakes {name} on ordinary network activity, so {name} may not \
                 stay off"
            ),
            format!(
                "run `ethtool -s {card} wol g` on {name}, and use the same letter in \
                 /etc/network/interfaces"
            ),
        );
    } else {
        results.good("wake_card", format!("Wake-on-LAN is enabled on card {card} of {name}"));
    }
}

/// Why a card would not wake its host, and the remedy.
fn card_fault(
    visit: &DoctorContext<'_>,
    name: &HostName,
    reported: &WakeCard,
) -> Option<(String, String)> {
    let card = &reported.name;
    let (finding, mut remedy) = match reported.wol {
        WolState::Armed | WolState::Unknown => return None,
        WolState::Disarmed => (
            format!("Wake-on-LAN is disabled on card {card} of {name}"),
            format!(
                "enable it now, as root on {name}:\n    ethtool -s {card} wol g\n\
                To enable it after every boot, add this line below `iface {card}` in \
                /etc/network/interfaces:\n    post-up /usr/sbin/ethtool -s $IFACE wol g"
            ),
        ),
        WolState::Unplugged => (
            format!("card {card} of {name} has no link, so no wake-up packet reaches it"),
            format!(
                "check its cable, or write the address of a connected card as `mac:` of {name}."
            ),
        ),
        WolState::Unshown | WolState::Unsupported => (
            format!(
                "card {card} of {name} does not support magic packets, according to its driver"
            ),
            "turn on Wake-on-LAN in the firmware; or use another card, a BMC or a smart plug"
                .to_owned(),
        ),
        WolState::Missing => {
            let report = visit.reports.get(name).and_then(|report| report.as_ref().ok());
            let own = own_cards(visit, name, report.map_or(&[], |report| &report.nics));
            (
                format!("no physical card of {name} has the MAC address of its policy"),
                format!(
                    "write a card's address as `mac:` of {name}, not that of a bridge; its cards: \
                     {own}"
                ),
            )
        }
    };
    // A card that nothing brings up has no link, and its `post-up` line never runs.
    if !reported.is_port && matches!(reported.wol, WolState::Disarmed | WolState::Unplugged) {
        remedy = format!(
            "{remedy}\n\
            {card} is in no bridge, so it also needs the line `auto {card}` in \
            /etc/network/interfaces."
        );
    }
    Some((finding, remedy))
}

fn own_cards(visit: &DoctorContext<'_>, name: &HostName, nics: &[Nic]) -> String {
    let evidence =
        visit.reports.get(name).and_then(|report| report.as_ref().ok()?.evidence.as_ref().ok());
    let addresses = evidence.map_or(&[][..], |evidence| &evidence.addresses);
    let behind = addresses.iter().flat_map(|address| nics_behind(nics, address));
    let mut descriptions: Vec<String> =
        behind.filter_map(|nic| Some(format!("{} ({})", nic.mac?, nic.name))).collect();
    descriptions.sort();
    descriptions.dedup();
    if descriptions.is_empty() { "not seen".into() } else { descriptions.join(", ") }
}

fn proof(
    visit: &DoctorContext<'_>,
    name: &HostName,
    host: &Host,
    record: Option<&HostRecord>,
    checks: &mut DoctorFindings,
) {
    if host.macs.is_empty() {
        return;
    }
    let card = reported_card(visit, name, host);
    let card = card.as_ref().filter(|card| card.wol != WolState::Missing);
    let interface = card.map_or("IFACE", |card| card.name.as_str());
    let is_card_known = card.is_some_and(|card| card.wol != WolState::Unknown);
    let mut results =
        checks.start("wake_proven", format!("the entries about {name} in spot's history"));
    let proven = record.and_then(|record| record.proof.as_ref());
    // A failed wake or a new address invalidates `proven: true`.
    let revoked = record.is_some_and(|record| record.unproven_because.is_some());
    let vouched = host.wake.proven
        && match proven {
            Some(print) => *print == host.wake_fingerprint(),
            None => !revoked,
        };
    let test = format!("spot test-wake {name}");
    let enable_and_test = how_to_enable_and_test(name, interface, &test);
    match (proven, record) {
        // It is not recorded whether a test wake or `proven: true` counts, so the weaker statement
        // is shown.
        (_, _) if vouched => results.good(
            "wake_proven",
            format!("{name} can be woken, according to its policy (`wake: {{ proven: true }}`)"),
        ),
        (Some(print), _) if *print == host.wake_fingerprint() => {
            results.good("wake_proven", format!("spot has woken {name} by Wake-on-LAN before"))
        }
        (Some(_), _) => results.warning(
            "wake_proven",
            format!("{name} has woken by packet, but `mac:` or `wake:` has changed since"),
            test,
        ),
        (None, Some(HostRecord { unproven_because: Some(why), .. })) => {
            results.warning(
                "wake_proven",
                format!("{name} may no longer wake by packet: {why}"),
                enable_and_test,
            );
        }
        (None, _) => results.warning(
            "wake_proven",
            format!("{name} has not passed a test wake, so spot does not power it off by itself"),
            if is_card_known { test } else { enable_and_test },
        ),
    }
}

fn how_to_enable_and_test(name: &HostName, interface: &str, test: &str) -> String {
    format!(
        "enable Wake-on-LAN on its card, now and after every boot, then test it:\n    \
        ssh root@{name} ethtool -s {interface} wol g\n    {test}\n\
        In /etc/network/interfaces it belongs under `iface {interface}` as `post-up \
        /usr/sbin/ethtool -s $IFACE wol g`. A card outside any bridge also needs the line \
        `auto {interface}`. The firmware must allow waking by network, too."
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_machine_without_ipv4_is_at_fault_only_until_each_host_names_its_interface() {
        let findings = |all_are_named| {
            let mut checks = DoctorFindings::default();
            report_senders(&mut checks.start("wake_interface", ""), &[], all_are_named);
            checks.0
        };
        let finding = findings(false).remove(0);
        assert_eq!(finding.state, FindingState::Fault);
        assert!(finding.remedy.unwrap().contains("`wake.interface`"));
        assert!(findings(true).is_empty());
    }
}
