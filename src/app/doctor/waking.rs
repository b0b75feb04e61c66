//! Whether every host that may be powered off can be woken: its hardware address, the sending
//! interface, whether Wake-on-LAN is enabled on its card, and earlier successful wakes.
//!
//! Before 9.2.7 PVE does not report the state of a card. Then the command that enables Wake-on-LAN
//! is shown unless the host was seen to wake.

use spot_io::wol;
use spot_messages::{BlockCode, list, phrase};
use spot_model::{HostName, Mac, PACKET, WakeCard, WolState};
use spot_planner::ledger::HostRecord;
use spot_planner::reasons::wake_card::endangers_wake;
use spot_policy::Host;
use spot_pve::{Nic, nics_behind};
use spot_service::journal::Journal;

use super::{DoctorContext, DoctorFindings};
use crate::connect;

pub(super) async fn waking(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    interfaces(visit, checks);
    let ledger =
        Journal::read_only(&connect::journal_path(visit.config)).and_then(|one| one.replay()).ok();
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

/// The interfaces of this machine that send packets.
fn interfaces(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    let mut by = checks.by(told!("wake_interface"));
    if !visit.config.wake_only.is_empty() {
        return by.warning(told!("wake_interface/only", addresses = list(&visit.config.wake_only)));
    }
    match wol::interfaces() {
        Ok(names) if names.is_empty() => by.fault(told!("wake_interface/none")),
        Ok(names) => by.good(told!("wake_interface/good", interfaces = list(names))),
        Err(why) => by.unknown(told!("wake_interface/unknown", why)),
    }
    for name in visit.may_power_off() {
        let Some(host) = visit.policy.and_then(|policy| policy.host(name)) else { continue };
        if let (Some(wanted), Ok(names)) = (&host.wake.interface, wol::interfaces())
            && !names.contains(wanted)
        {
            if wol::takes_frames(wanted) {
                by.warning(told!("wake_interface/frames", host = name, interface = wanted));
                continue;
            }
            by.fault(told!(
                "wake_interface/missing",
                host = name,
                interface = wanted,
                interfaces = names.join(", ")
            ));
        }
    }
}

/// Compares the hardware address with those that PVE and the host itself report.
async fn address(
    visit: &DoctorContext<'_>,
    name: &HostName,
    host: &Host,
    checks: &mut DoctorFindings,
) {
    let mut by = checks.by(told!("wake_mac", host = name));
    if host.macs.is_empty() && host.can_wake() {
        return;
    }
    if host.macs.is_empty() {
        by.fault(told!("wake_mac/none", host = name));
        return by.covers((BlockCode::NoMac, name));
    }
    let Some(node) = visit.awake.get(name) else {
        let macs = list(&host.macs);
        return by.unknown(if visit.is_off(name) {
            told!("wake_mac/off", host = name, macs)
        } else {
            told!("wake_mac/unasked", host = name, macs)
        });
    };
    let nics = visit.reports.get(name).and_then(|one| one.as_ref().ok()).map(|one| &one.nics);
    let nics = nics.filter(|nics| !nics.is_empty());
    let has = |mac: Mac| {
        nics.is_none_or(|nics| nics.iter().any(|nic| [nic.mac, nic.own_mac].contains(&Some(mac))))
    };
    let wrong = host.macs.iter().find(|mac| !has(**mac));
    let property = visit.survey.wake_property(name, node).await;
    if property == Ok(None) && wrong.is_none() && !visit.config.standalone {
        by.warning(told!("wake_mac/not_in_pve", host = name, mac = host.macs[0]));
    }
    let property = property.ok().flatten();
    let theirs = property.map(|property| property.mac).filter(|mac| !host.macs.contains(mac));
    // The policy and PVE each name a MAC address. One that belongs to none of the host's network
    // cards must not be recommended as a replacement for the other.
    match (theirs, nics) {
        (Some(theirs), Some(nics)) if !has(theirs) => {
            by.warning(told!(
                "wake_mac/strange",
                theirs,
                own = own(visit, name, nics),
                host = name
            ));
        }
        (Some(theirs), _) if wrong.is_none() => {
            by.warning(told!("wake_mac/differs", theirs, host = name, macs = list(&host.macs)))
        }
        (Some(_) | None, _) => {}
    }
    match (nics, wrong) {
        (None, _) => by.unknown(told!("wake_mac/unknown", host = name)),
        (Some(_), None) => by.good(told!("wake_mac/good", host = name, macs = list(&host.macs))),
        (Some(nics), Some(mac)) => {
            by.fault(told!("wake_mac/wrong", mac, own = own(visit, name, nics), host = name));
        }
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
    let mut by = checks.by(told!("wake_card", host = name));
    let Some(reported) = reported_card(visit, name, host) else {
        if !host.macs.is_empty() && visit.reports.get(name).is_some_and(Result::is_ok) {
            by.unknown(told!("wake_card/unlisted", host = name));
        }
        return;
    };
    let (card, wol) = (&reported.name, reported.wol);
    if let Some(mac) = reported.unnamed_mac(&host.macs) {
        by.warning(told!("wake_card/bonded", card, host = name, mac));
    }
    let (code, finding, mut remedy) = match wol {
        WolState::Armed => return by.good(told!("wake_card/armed", card, host = name)),
        WolState::Unknown => return by.unknown(told!("wake_card/unknown", card, host = name)),
        WolState::Disarmed => told!("wake_card/disarmed", card, host = name),
        WolState::Unplugged => told!("wake_card/unplugged", card, host = name),
        WolState::Unshown | WolState::Unsupported => {
            told!("wake_card/unsupported", card, host = name)
        }
        WolState::Missing => {
            let report = visit.reports.get(name).and_then(|report| report.as_ref().ok());
            let own = own(visit, name, report.map_or(&[], |report| &report.nics));
            told!("wake_card/missing", host = name, own)
        }
    };
    // A card that nothing brings up has no link, and its `post-up` line never runs.
    if !reported.is_port && matches!(wol, WolState::Disarmed | WolState::Unplugged) {
        remedy = format!("{remedy}\n{}", phrase!(DOCTOR, "wake_card/auto", card));
    }
    if record.is_some_and(|record| endangers_wake(record, wol, &host.wake.by)) {
        by.fault((code, phrase!(DOCTOR, "wake_card/no_longer", finding, host = name), remedy));
    } else {
        by.warning((code, finding, remedy));
    }
}

fn own(visit: &DoctorContext<'_>, name: &HostName, nics: &[Nic]) -> String {
    let evidence =
        visit.reports.get(name).and_then(|one| one.as_ref().ok()?.evidence.as_ref().ok());
    let addresses = evidence.map_or(&[][..], |one| &one.addresses);
    let behind = addresses.iter().flat_map(|address| nics_behind(nics, address));
    let mut told: Vec<String> =
        behind.filter_map(|nic| Some(format!("{} ({})", nic.mac?, nic.name))).collect();
    told.sort();
    told.dedup();
    if told.is_empty() { "not seen".into() } else { told.join(", ") }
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
    let mut by = checks.by(told!("wake_proven", host = name));
    let proven = record.and_then(|record| record.proof.as_ref());
    // A failed wake or a new address invalidates `proven: true`.
    let revoked = record.is_some_and(|record| record.unproven_because.is_some());
    let vouched = host.wake.proven
        && match proven {
            Some(print) => *print == host.wake_fingerprint(),
            None => !revoked,
        };
    match (proven, record) {
        // It is not recorded whether a test wake or `proven: true` counts, so the weaker statement
        // is shown.
        (_, _) if vouched => by.good(told!("wake_proven/vouched", host = name)),
        (Some(print), _) if *print == host.wake_fingerprint() => {
            by.good(told!("wake_proven/seen", host = name))
        }
        (Some(_), _) => by.warning(told!("wake_proven/changed", host = name)),
        (None, Some(HostRecord { unproven_because: Some(why), .. })) => {
            by.warning(told!("wake_proven/lost", why, host = name, interface));
        }
        (None, _) if is_card_known => by.warning(told!("wake_proven/untested", host = name)),
        (None, Some(_) | None) => by.warning(told!("wake_proven/never", host = name, interface)),
    }
}
