//! Doors at the address of their guest or machine: whether `spot` can answer at that address while
//! its owner is off. The check sends an ordinary ARP request for each address, to see who has it.

use spot_io::arp_proxy::network::Interface;
use spot_io::arp_proxy::{is_permitted, who_answers};
use spot_messages::BlockCode;
use spot_model::door::Sleeper;
use spot_model::{Door, DoorTarget, Here, Observation, Question, Vmid};
use spot_planner::facts::doors::door_address::{self, Sleep};
use spot_planner::facts::input::identity::guest_named;
use spot_planner::facts::{Blocked, blocked};
use spot_planner::ledger::Ledger;
use spot_planner::status::Status;
use spot_remote::control::Query;
use spot_service::journal::Journal;

use super::{ANSWER_TIMEOUT, CheckRecorder, DoctorContext, DoctorFindings, FindingState};
use crate::{client, connect};

pub(super) async fn door_addresses(
    doctor: &DoctorContext<'_>,
    findings: &mut DoctorFindings,
) -> anyhow::Result<()> {
    let doors: Vec<(&String, Door)> = doctor
        .config
        .doors
        .iter()
        .filter(|(_, config)| config.door.own_address.is_some())
        .map(|(name, config)| (name, with_resolved_guest(&config.door, &doctor.seen)))
        .collect();
    if doors.is_empty() {
        return Ok(());
    }
    let Some(policy) = doctor.policy else { return Ok(()) };

    let mut seen =
        observe_guest_configs(doctor, doors.iter().filter_map(|(_, door)| door.guest())).await?;
    seen.doors = doors.iter().map(|(name, door)| (Door::holder(name), door.clone())).collect();
    let journal = Journal::read_only(&connect::journal_path(doctor.config));
    let ledger = journal.and_then(|journal| journal.replay()).unwrap_or_default();

    let status = client::query_service(doctor.config, Query::Status).await.ok().flatten();
    check_capability(status.as_ref(), findings);
    if let Here::Guest(guest) = doctor.config.here {
        findings.start("door_mac_filter", "`here` and the doors of spot.yaml").unknown(
            format!(
                "if PVE's firewall is on for guest {guest}, its MAC filter blocks doors with \
                 `ports`"
            ),
            format!(
                "set Firewall > Options > MAC filter to No for guest {guest}, in which spot runs"
            ),
        );
    }

    for (name, door) in &doors {
        let Some(own_address) = &door.own_address else { continue };
        let mut results = findings.start(
            "door_address",
            format!("door `{name}` of spot.yaml, this machine's interfaces, and ARP requests"),
        );
        match door_address::sleeper(name, (door, own_address), policy, &seen, &ledger) {
            Ok(Some(sleeper)) => {
                check_network(name, door, &sleeper, &seen, &ledger, &mut results).await
            }
            Ok(None) => results.unknown(
                format!(
                    "the network cards of the guest or machine of door {name} could not be read"
                ),
                "",
            ),
            Err(unusable) => fault(&mut results, unusable),
        }
    }
    Ok(())
}

/// The door with its guest's name replaced by the VMID, if the name can be resolved.
pub(super) fn with_resolved_guest(door: &Door, seen: &Observation) -> Door {
    let DoorTarget::GuestNamed(name) = &door.behind else { return door.clone() };
    let behind =
        guest_named(seen, &Default::default(), name).map_or(door.behind.clone(), DoorTarget::Guest);
    Door { behind, ..door.clone() }
}

/// The observation with the configurations of those guests whose hosts are on.
pub(super) async fn observe_guest_configs(
    doctor: &DoctorContext<'_>,
    guests: impl Iterator<Item = Vmid>,
) -> anyhow::Result<Observation> {
    let is_readable = |guest: &Vmid| {
        doctor.seen.guests.get(guest).is_some_and(|observed| doctor.seen.is_member(&observed.host))
    };
    observe_more(doctor, guests.filter(is_readable).map(Question::Guest).collect()).await
}

/// What the doctor has observed, with the answers to further `questions`.
pub(super) async fn observe_more(
    doctor: &DoctorContext<'_>,
    questions: Vec<Question>,
) -> anyhow::Result<Observation> {
    let mut seen = doctor.seen.clone();
    if !questions.is_empty() {
        let clock = spot_backend::RealClock::trusted();
        let mut backend = connect::backend(doctor.config, doctor.policy, clock)?;
        let mut read = backend.observe_once(&questions, ANSWER_TIMEOUT).await;
        for question in &questions {
            seen.answers.extend(read.answers.remove_entry(question));
        }
    }
    Ok(seen)
}

/// Only the service itself knows what it may do, because this command may run as another user.
fn check_capability(status: Option<&Status>, findings: &mut DoctorFindings) {
    let mut results = findings.start("door_capability", "the status of the running service");
    let Some(status) = status else {
        results.unknown(
            "doors with `ports` need the capability CAP_NET_RAW; start the service to check for it",
            "",
        );
        return;
    };

    let has_block = |code: BlockCode| status.holds.iter().any(|block| block.code == code);
    if has_block(BlockCode::DoorNotPermitted) {
        results.fault(
            "the service lacks the capability CAP_NET_RAW, so doors with `ports` wake nothing",
            "in a container, add NET_RAW to `cap_add` and run it as root, as compose.yaml shows; \
             else:\n    mkdir -p /etc/systemd/system/spot.service.d\n    cp \
             /usr/share/doc/spot/examples/raw-frames.conf \
             /etc/systemd/system/spot.service.d/\n    systemctl daemon-reload && systemctl \
             restart spot",
        );
        results.covers(BlockCode::DoorNotPermitted);
    } else if !has_block(BlockCode::DoorUnusable) {
        results.good("the service may listen at the addresses of guests");
    }
}

async fn check_network(
    name: &str,
    door: &Door,
    sleeper: &Sleeper,
    seen: &Observation,
    ledger: &Ledger,
    results: &mut CheckRecorder<'_>,
) {
    let address = sleeper.address;
    if let Some(wrong) = door_address::wrong_address(name, door, sleeper, seen, ledger) {
        return fault(results, wrong);
    }

    let interface = match Interface::in_subnet_of(address) {
        Ok(Some(interface)) => interface,
        Ok(None) => {
            return fault(results, blocked!("door_unusable/interface", door = name, address));
        }
        Err(why) => return fault(results, blocked!("door_unusable/failed", door = name, why)),
    };
    if interface.is_wireless() {
        results.fault(
            format!(
                "door {name} would listen on {}, and Wi-Fi passes on no frames for other devices",
                interface.name
            ),
            "connect the machine of spot by cable",
        );
        return;
    }
    if let Some((bridge, vlan)) = interface.vlan_on_plain_bridge() {
        results.warning(
            format!("door {name} listens on {bridge}.{vlan}, but {bridge} is not VLAN-aware"),
            format!("move that address to the bridge {bridge}v{vlan}, or make {bridge} VLAN-aware"),
        );
        return;
    }

    if !is_permitted() {
        results.unknown(
            format!("only root can check whether another device has {address}"),
            "run spot doctor as root",
        );
        return;
    }
    let may_run = door_address::sleep(door, seen, ledger) == Sleep::MayRun;
    check_owner_of_address(name, sleeper, &interface, may_run, results).await;
}

/// Asks by ARP who has the address of door `name`. Its guest or machine must answer if it
/// `may_run`.
async fn check_owner_of_address(
    name: &str,
    sleeper: &Sleeper,
    interface: &Interface,
    may_run: bool,
    results: &mut CheckRecorder<'_>,
) {
    let address = sleeper.address;
    match who_answers(interface, sleeper).await {
        Err(why) => fault(results, blocked!("door_unusable/failed", door = name, why)),
        Ok(Some(mac)) if !sleeper.cards.contains(&mac) => {
            fault(results, blocked!("door_address_taken", door = name, address, mac));
        }
        Ok(None) if may_run => results.fault(
            format!("the guest or machine of door {name} is on, but nothing answers at {address}"),
            format!(
                "correct the `address` of door {name}, and make it fixed or reserve it in your \
                 DHCP server"
            ),
        ),
        Ok(Some(_) | None) => {
            results.good(format!("door {name} can listen for {address} on {}", interface.name));
        }
    }
}

/// Reports a fault in the same words as `spot status`.
fn fault(results: &mut CheckRecorder<'_>, blocked: Blocked) {
    results.add_block(FindingState::Fault, blocked);
}
