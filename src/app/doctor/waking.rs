//! Whether every host that may be powered off can be woken: its hardware address, whether
//! Wake-on-LAN is enabled on its card, and earlier successful wakes.
//!
//! Before 9.2.7 PVE does not report the state of a card. Then the command that enables Wake-on-LAN
//! is shown unless the host was seen to wake.

use spot_messages::{BlockCode, list};
use spot_model::{HostName, Mac, PACKET, WakeCard, WolState};
use spot_planner::ledger::HostRecord;
use spot_planner::reasons::wake_card::endangers_wake;
use spot_policy::Host;
use spot_pve::{Nic, ReportFacts, nics_behind};
use spot_service::journal::Journal;

use super::wake_cards::{
    bond_warnings, how_to_enable, lacp_warning, unnamed_mac_warning, use_better_card, with_mac,
};
use super::{CheckRecorder, DoctorContext, DoctorFindings, FIX_EARLIER_PROBLEM, FindingState};
use crate::check::Diagnosis;
use crate::check::warnings::false_broadcasts;
use crate::connect;

pub(super) async fn waking(doctor: &DoctorContext<'_>, findings: &mut DoctorFindings) {
    broadcasts(doctor, findings);
    let ledger = Journal::read_only(&connect::journal_path(doctor.config))
        .and_then(|journal| journal.replay())
        .ok();
    for name in doctor.hosts_that_may_sleep() {
        let Some(host) = doctor.policy.and_then(|policy| policy.host(name)) else { continue };
        if doctor.seen.hosts.get(name).is_some_and(|observed| !observed.listed) {
            continue;
        }

        check_mac(doctor, name, host, findings).await;
        let record = ledger.as_ref().and_then(|ledger| ledger.hosts.get(name));
        check_card(doctor, name, host, record, findings);
        check_test_wake(doctor, name, host, record, findings);
    }
}

fn broadcasts(doctor: &DoctorContext<'_>, findings: &mut DoctorFindings) {
    let Some(policy) = doctor.policy else { return };
    for warning in false_broadcasts(policy, &doctor.seen) {
        let how = "`wake.broadcast` of the policies, against the addresses in GET /cluster/status";
        findings.start("wake_interface", how).warning(warning.sentence, warning.remedy);
    }
}

/// Compares the hardware address with those that PVE and the host itself report.
async fn check_mac(
    doctor: &DoctorContext<'_>,
    name: &HostName,
    host: &Host,
    findings: &mut DoctorFindings,
) {
    let mut results =
        findings.start("wake_mac", format!("`mac` of {name}, its node config and its report"));

    if host.macs.is_empty() && host.can_wake() {
        return;
    }
    if host.macs.is_empty() {
        results.fault(
            format!("{name} has no `mac` in its policy, so it can never be woken"),
            format!("add `mac:` to {name}; while it is on: ssh root@{name} ip -br link"),
        );
        return results.covers((BlockCode::NoMac, name));
    }

    let Some(node) = doctor.awake.get(name) else {
        return results.add(FindingState::Unknown, unchecked_address(doctor, name, host));
    };
    let report = doctor.reports.get(name).and_then(|report| report.as_ref().ok());
    let nics = report.map(|report| report.nics.as_slice()).filter(|nics| !nics.is_empty());
    compare_with_pve(doctor, name, node, host, nics, &mut results).await;

    let wrong = host.macs.iter().find(|mac| !may_have(nics, **mac));
    match (nics, wrong) {
        (None, _) => {
            results.unknown(format!("the network cards of {name} are not known"), "try again")
        }
        (Some(_), None) => results
            .good(format!("{name} has the MAC address {} that its policy names", list(&host.macs))),
        (Some(nics), Some(mac)) => {
            results.fault(
                format!("{name} has no network card {mac}"),
                format!(
                    "correct `mac:` of {name} in its policy; its network cards: {}",
                    list_cards(doctor, name, nics)
                ),
            );
        }
    }
}

/// Why the address of a host that does not answer cannot be checked.
fn unchecked_address(doctor: &DoctorContext<'_>, name: &HostName, host: &Host) -> Diagnosis {
    let macs = list(&host.macs);
    if doctor.is_off(name) {
        Diagnosis {
            sentence: format!("{name} is off, so its MAC address {macs} cannot be checked"),
            remedy: "try again while it is on".to_owned(),
        }
    } else {
        Diagnosis {
            sentence: format!(
                "{name} could not be asked, so its MAC address {macs} cannot be checked"
            ),
            remedy: FIX_EARLIER_PROBLEM.to_owned(),
        }
    }
}

/// Whether one of these cards has the address `mac`, or the cards are not known.
fn may_have(nics: Option<&[Nic]>, mac: Mac) -> bool {
    nics.is_none_or(|nics| nics.iter().any(|nic| [nic.mac, nic.own_mac].contains(&Some(mac))))
}

/// Compares the addresses in the policy of a host with the one at which PVE would wake it.
async fn compare_with_pve(
    doctor: &DoctorContext<'_>,
    name: &HostName,
    node: &str,
    host: &Host,
    nics: Option<&[Nic]>,
    results: &mut CheckRecorder<'_>,
) {
    let is_policy_plausible = host.macs.iter().all(|mac| may_have(nics, *mac));
    let property = doctor.survey.wake_property(name, node).await;
    if property == Ok(None) && is_policy_plausible && !doctor.config.standalone {
        results.warning(
            format!(
                "PVE has no MAC address for {name}, so `pvenode wakeonlan` cannot wake it without \
                 spot"
            ),
            format!("run this on {name}: pvenode config set --wakeonlan {}", host.macs[0]),
        );
    }

    let pve_mac =
        property.ok().flatten().map(|property| property.mac).filter(|mac| !host.macs.contains(mac));
    // The policy and PVE each name a MAC address. One that belongs to none of the host's network
    // cards must not be recommended as a replacement for the other.
    match (pve_mac, nics) {
        (Some(pve_mac), Some(nics)) if !may_have(Some(nics), pve_mac) => {
            results.warning(
                format!(
                    "PVE would wake {name} at {pve_mac}, which is not one of its network cards"
                ),
                format!(
                    "`pvenode config set --wakeonlan MAC` on {name}, with one of its own: {}",
                    list_cards(doctor, name, nics)
                ),
            );
        }
        (Some(pve_mac), _) if is_policy_plausible => results.warning(
            format!("PVE would wake {name} at {pve_mac}, and the policy at {}", list(&host.macs)),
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
pub(super) fn disarmed(doctor: &DoctorContext<'_>) -> Vec<HostName> {
    doctor
        .hosts_that_may_sleep()
        .into_iter()
        .filter(|name| is_disarmed(doctor, name))
        .cloned()
        .collect()
}

fn is_disarmed(doctor: &DoctorContext<'_>, name: &HostName) -> bool {
    let Some(host) = doctor.policy.and_then(|policy| policy.host(name)) else { return false };
    if host.wake.by.iter().any(|way| way != PACKET) {
        return false;
    }
    // The states in which a card would not wake its host sort before `Unknown`.
    reported_card(doctor, name, host).is_some_and(|card| card.wol < WolState::Unknown)
}

fn reported_card(doctor: &DoctorContext<'_>, name: &HostName, host: &Host) -> Option<WakeCard> {
    WakeCard::best_for(&doctor.reports.get(name)?.as_ref().ok()?.cards, &host.macs)
}

/// What `ethtool` shows in the host's report. A finding is a fault only if it is new since the
/// last wake, because some firmware wakes a host whatever Linux shows.
fn check_card(
    doctor: &DoctorContext<'_>,
    name: &HostName,
    host: &Host,
    record: Option<&HostRecord>,
    findings: &mut DoctorFindings,
) {
    let mut results =
        findings.start("wake_card", format!("the output of `ethtool` in the report of {name}"));
    let Some(reported) = reported_card(doctor, name, host) else {
        if !host.macs.is_empty() && doctor.reports.get(name).is_some_and(Result::is_ok) {
            results.unknown(
                format!(
                    "the report of {name} has no physical NIC with its MAC address, so none was \
                     checked"
                ),
                format!("on {name}, `ethtool` should show `Wake-on: g` for that NIC"),
            );
        }
        return;
    };

    let Some(Ok(report)) = doctor.reports.get(name) else { return };
    if let Some(bond) = report.bond_of(&reported.name) {
        let is_tested = record.is_some_and(|record| has_woken(host, record));
        let lacp = if is_tested { None } else { lacp_warning(name, &bond) };
        for warning in bond_warnings(name, &bond, &host.macs).into_iter().chain(lacp) {
            results.add(FindingState::Warning, warning);
        }
    } else if let Some(warning) = unnamed_mac_warning(name, &reported, &host.macs) {
        results.add(FindingState::Warning, warning);
    }

    let Some(Diagnosis { sentence, remedy }) = card_fault(doctor, name, report, &reported) else {
        return report_faultless_card(name, &reported, &mut results);
    };
    if record.is_some_and(|record| endangers_wake(record, reported.wol, &host.wake.by)) {
        let sentence =
            format!("{sentence}. This has changed since its last wake, so {name} stays on");
        results.fault(sentence, remedy);
    } else {
        results.warning(sentence, remedy);
    }
}

/// Reports a card that is armed, or whose state PVE does not show.
fn report_faultless_card(name: &HostName, reported: &WakeCard, results: &mut CheckRecorder<'_>) {
    let card = &reported.name;
    if reported.wol == WolState::Unknown {
        results.unknown(
            format!(
                "the report of {name} does not say whether Wake-on-LAN is enabled on its NIC \
                 {card}"
            ),
            format!(
                "PVE reports that since 9.2.7; `ethtool {card}` on {name} should show `Wake-on: g`"
            ),
        );
    } else if reported.wakes_on_traffic {
        results.warning(
            format!(
                "NIC {card} also wakes {name} on ordinary network activity, so {name} may not \
                 stay off"
            ),
            format!(
                "run `ethtool -s {card} wol g` on {name}, and use the same letter in \
                 /etc/network/interfaces"
            ),
        );
    } else {
        results.good(format!("Wake-on-LAN is enabled on NIC {card} of {name}"));
    }
}

/// Why a card would not wake its host, and the remedy.
fn card_fault(
    doctor: &DoctorContext<'_>,
    name: &HostName,
    report: &ReportFacts,
    reported: &WakeCard,
) -> Option<Diagnosis> {
    let card = &reported.name;
    let (sentence, mut remedy) = match reported.wol {
        WolState::Armed | WolState::Unknown => return None,
        WolState::Disarmed => {
            let mut cards = report.bond_of(card).map_or_else(|| vec![reported], |bond| bond.cards);
            cards.retain(|card| card.wol == WolState::Disarmed);
            let names = list(cards.iter().map(|card| format!("NIC {}", card.name)));
            (format!("Wake-on-LAN is disabled on {names} of {name}"), how_to_enable(name, &cards))
        }
        WolState::Unplugged => (
            format!("NIC {card} of {name} has no link, so no wake-up packet reaches it"),
            format!(
                "check its cable, or write the address of a connected NIC as `mac:` of {name}."
            ),
        ),
        WolState::Unshown | WolState::Unsupported => (
            format!("NIC {card} of {name} does not support magic packets, according to its driver"),
            use_better_card(name, &report.better_cards(&reported.macs)).unwrap_or_else(|| {
                "turn on Wake-on-LAN in the firmware; or use another NIC, a BMC or a smart plug"
                    .to_owned()
            }),
        ),
        WolState::Missing => {
            let cards = list_cards(doctor, name, &report.nics);
            (
                format!("no physical NIC of {name} has the MAC address of its policy"),
                format!(
                    "write a NIC's address as `mac:` of {name}, not that of a bridge; its NICs: \
                     {cards}"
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
    Some(Diagnosis { sentence, remedy })
}

/// The network cards behind the addresses of a host, each as `MAC (name)`.
fn list_cards(doctor: &DoctorContext<'_>, name: &HostName, nics: &[Nic]) -> String {
    let evidence =
        doctor.reports.get(name).and_then(|report| report.as_ref().ok()?.evidence.as_ref().ok());
    let addresses = evidence.map_or(&[][..], |evidence| &evidence.addresses);
    let mut descriptions: Vec<String> = addresses
        .iter()
        .flat_map(|address| nics_behind(nics, address))
        .filter_map(with_mac)
        .collect();
    descriptions.sort();
    descriptions.dedup();
    if descriptions.is_empty() { "not seen".into() } else { descriptions.join(", ") }
}

/// Whether `spot` has seen the host wake with its present settings. `proven: true` does not count.
pub(super) fn has_woken(host: &Host, record: &HostRecord) -> bool {
    record.proven_at.is_some() && record.proof == Some(host.wake_fingerprint())
}

/// Reports whether the host has passed a test wake with its present wake settings.
fn check_test_wake(
    doctor: &DoctorContext<'_>,
    name: &HostName,
    host: &Host,
    record: Option<&HostRecord>,
    findings: &mut DoctorFindings,
) {
    if host.macs.is_empty() {
        return;
    }

    let card = reported_card(doctor, name, host);
    let card = card.as_ref().filter(|card| card.wol != WolState::Missing);
    let interface = card.map(|card| card.name.as_str());
    let is_card_known = card.is_some_and(|card| card.wol != WolState::Unknown);
    let mut results =
        findings.start("wake_proven", format!("the entries about {name} in spot's history"));

    let tested_settings = record.and_then(|record| record.proof.as_ref());
    // A failed wake or a new address invalidates `proven: true`.
    let revoked = record.is_some_and(|record| record.unproven_because.is_some());
    let is_declared_proven = host.wake.proven
        && match tested_settings {
            Some(fingerprint) => *fingerprint == host.wake_fingerprint(),
            None => !revoked,
        };

    let test = format!("spot test-wake {name}");
    let enable_and_test = how_to_enable_and_test(name, interface, &test);
    match (tested_settings, record) {
        // The journal does not say whether its record comes from a test wake or from `proven: true`
        // in the policy, so only the latter is claimed.
        (_, _) if is_declared_proven => results.good(format!(
            "{name} can be woken, according to its policy (`wake: {{ proven: true }}`)"
        )),
        (Some(fingerprint), _) if *fingerprint == host.wake_fingerprint() => {
            results.good(format!("spot has woken {name} by Wake-on-LAN before"))
        }
        (Some(_), _) => results.warning(
            format!("{name} has woken by packet, but `mac:` or `wake:` has changed since"),
            test,
        ),
        (None, Some(record)) if revoked && record.came_up_late_in_wake() => results.warning(
            format!("{name} came up late, so spot cannot tell whether its packet woke it"),
            enable_and_test,
        ),
        (None, Some(HostRecord { unproven_because: Some(why), .. })) => {
            results.warning(format!("{name} may no longer wake by packet: {why}"), enable_and_test);
        }
        (None, _) => results.warning(
            format!("{name} has not passed a test wake, so spot does not power it off by itself"),
            if is_card_known { test } else { enable_and_test },
        ),
    }
}

fn how_to_enable_and_test(name: &HostName, interface: Option<&str>, test: &str) -> String {
    let Some(interface) = interface else {
        return format!(
            "enable Wake-on-LAN for its NIC and in its firmware, then test it:\n    {test}\n\
            Once {name} is on and reports that NIC, `spot doctor` shows the commands to enable it."
        );
    };
    format!(
        "enable Wake-on-LAN on its NIC, now and after every boot, then test it:\n    \
        ssh root@{name} ethtool -s {interface} wol g\n    {test}\n\
        In /etc/network/interfaces, add under `iface {interface}` the line `post-up \
        /usr/sbin/ethtool -s $IFACE wol g`. A NIC outside any bridge also needs the line \
        `auto {interface}`. The firmware must allow waking by network, too."
    )
}
