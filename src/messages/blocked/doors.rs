//! Problems with wake on connection (doors) and Wake-on-LAN for guests (`knock`).

use crate::Row;

pub(super) const ROWS: &[Row] = &[
    ("door", "requests at {door} wake nothing: {why}", ""),
    (
        "door_address_taken",
        "door {door} is closed, because the device {mac} has its address {address}",
        "give that device another address, and reserve {address} in your DHCP server",
    ),
    (
        "door_address_wrong",
        "door {door} listens at {address}, but PVE gives its guest the address {configured}",
        "correct or remove the `address` of door {door} in spot.yaml",
    ),
    (
        "door_address_wrong/unanswered",
        "door {door} listens at {address}, but its guest or machine did not answer there while on",
        "correct the `address` of door {door} in spot.yaml, and reserve it in your DHCP server",
    ),
    (
        "door_unusable/wrong_mac",
        "door {door} wakes nothing, because its `mac` is {mac}, but PVE gives its guest {cards}",
        "correct or remove the `mac` of door {door} in spot.yaml",
    ),
    ("door_unusable/cannot_start", "door {door} wakes nothing: {why}", ""),
    (
        "door_unusable/address",
        "door {door} wakes nothing, because spot cannot tell at which address to listen",
        "add the IPv4 `address` of its guest or machine to door {door} in spot.yaml",
    ),
    (
        "door_unusable/mac",
        "door {door} wakes nothing, because spot cannot tell which network card has {address}",
        "add the `mac` of that NIC to door {door} in spot.yaml",
    ),
    (
        "door_unusable/unread",
        "door {door} wakes nothing until spot has read the MAC address of guest {number} on {on}",
        "run `spot up --guest {number}` once, or add `mac` and `address` to the door in spot.yaml",
    ),
    (
        "door_unusable/use_unseen",
        "door {door} wakes nothing, because spot could not see whether {machine} is still in use",
        "give {machine} a `busy_while` check in the policy",
    ),
    (
        "door_unusable/interface",
        "door {door} wakes nothing, because spot has no interface in the subnet of {address}",
        "give the machine of spot an address in that subnet; docs/doors.md shows how for a VLAN",
    ),
    (
        "door_unusable/answers",
        "door {door} wakes nothing, because {address} answers while its guest or machine is off",
        "check that it is really off, and switch off the ARP offload of its network card",
    ),
    (
        "door_unusable/failed",
        "door {door} wakes nothing, because spot cannot use the network: {why}",
        "spot tries again every 30 s; `ip link` shows whether the interface is up",
    ),
    (
        "door_in_vain",
        "{client} keeps waking guest {number} at door {door}, and the guest is then not used",
        "if that is a monitor, add `ignore: [{client}]` to door {door} in spot.yaml",
    ),
    (
        "door_not_permitted",
        "door {door} wakes nothing, because the service lacks the capability CAP_NET_RAW",
        "`spot doctor` shows how to grant it",
    ),
    (
        "knock_deaf",
        "wake-up packets for guests and hosts with `knock` cannot be received: {why}",
        "free the port, or give spot the capability CAP_NET_BIND_SERVICE as its systemd unit does",
    ),
    (
        "knock_unread",
        "wake-up packets cannot start guest {guest} until spot has read its MAC address on {host}",
        "[spot up {host}] once, or `spot up --guest {guest}`",
    ),
    (
        "door_unused",
        "door {door} woke guest {guest} six times within a day, and nobody used the guest",
        "`spot history` shows which clients connected; add monitors and scanners to `ignore` of door {door} in spot.yaml",
    ),
    (
        "door_without_target",
        "door {door} wakes nothing, because guest {name} does not exist or is hidden from spot",
        "correct `guest` of door {door} in spot.yaml, or remove the door; if the guest exists, check that the API token may see it",
    ),
    (
        "door_without_target/template",
        "door {door} wakes nothing, because guest {name} is a template",
        "set `guest` of door {door} in spot.yaml to a guest that was made from the template",
    ),
    (
        "door_without_target/ambiguous",
        "door {door} wakes nothing, because several guests have the name {name}",
        "set `guest` of door {door} in spot.yaml to the VMID of the right one",
    ),
    (
        "door_without_target/host",
        "door {door} wakes nothing, because no policy names {name}",
        "add {name} under `hosts` in a policy, or correct `host` of door {door} in spot.yaml",
    ),
];
