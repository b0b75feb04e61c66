//! Why a host is not woken, or may not wake again.

use crate::Row;

pub(super) const ROWS: &[Row] = &[
    (
        "quiet",
        "{host} is in its quiet hours, so its schedule does not wake it",
        "wait, or [spot up {host}]",
    ),
    (
        "no_mac",
        "{host} cannot be woken, because its MAC address is not configured",
        "add `mac:` for {host} to its policy",
    ),
    (
        "min_off",
        "{host} went off a moment ago and stays off for its minimum time (`min_off`)",
        "wait, or [spot up {host}]",
    ),
    (
        "not_silent_yet",
        "{host} went off less than a minute ago; the test wakes it when that minute is over",
        "",
    ),
    (
        "not_silent_yet/found_off",
        "{host} was already off; the test wakes it once spot has seen it off for a minute",
        "",
    ),
    (
        "not_silent_yet/button",
        "{host} may still be shutting down; spot switches it on a minute after it went silent",
        "",
    ),
    (
        "shut_by_hand",
        "{host} was shut down manually; {ends}",
        "to wake it now: [spot up {host}]; to keep it off for a longer repair: [spot drain {host}]",
    ),
    (
        "shut_by_hand/lately",
        "{host} was shut down or rebooted manually; if it stays off, {ends}",
        "to wake it now: [spot up {host}]; to keep it off for a longer repair: [spot drain {host}]",
    ),
    (
        "off_while_emptied",
        "{host} is drained, so spot does not wake it by itself",
        "to wake it: [spot up {host}]; to end the drain: [spot undrain {host}]",
    ),
    (
        "unproven",
        "{host} stays on, because waking it has not been tested yet",
        "[spot test-wake {host}], or `wake: {proven: true}` in its policy",
    ),
    (
        "unproven/lost",
        "{host} stays on, because spot may no longer be able to wake it ({why})",
        "[spot test-wake {host}]",
    ),
    (
        "unproven/late",
        "{host} stays on until a test wake ({why}). It came up late in a wake attempt, so spot cannot tell whether its {method} woke it",
        "[spot test-wake {host}]; if it is slow to start, raise its `boot_within` first",
    ),
    (
        "unproven/no_card",
        "{host} stays on, because none of its network cards has the MAC address of its policy",
        "if a NIC was replaced, correct the address in the policy; `spot doctor` lists the NICs",
    ),
    (
        "unproven/unplugged",
        "{host} stays on, because its NIC {card} has no link, so no wake-up packet would reach it",
        "check the cable of {card} and its port on the switch",
    ),
    (
        "unproven/unsupported",
        "{host} stays on, because the driver of its NIC {card} no longer offers Wake-on-LAN",
        "boot the previous kernel, or find out whether it still wakes: [spot test-wake {host}]",
    ),
    (
        "unproven/disarmed",
        "{host} stays on, because Wake-on-LAN is no longer enabled on its NIC {card}",
        "run `ethtool -s {card} wol g` on {host}; `spot doctor` shows how to keep that after a boot",
    ),
    (
        "wake_failing",
        "{host} did not come up after {times}; spot keeps trying while the host is needed",
        "check its power, its `mac:`, and Wake-on-LAN in its firmware, or reset it. To try again now: [spot up {host}]",
    ),
    (
        "wake_failing/no_packet",
        "{host} did not come up after {times}; spot keeps trying while the host is needed",
        "check that {methods} can switch it on, and look at its console to see whether it boots. To try again now: [spot up {host}]",
    ),
    (
        "wake_failing/unseen",
        "{host} still does not answer after {times} to wake it. spot keeps trying while the host is needed",
        "check its power and its network; `spot doctor` shows why it does not answer",
    ),
    (
        "wake_failing/token",
        "spot cannot see whether {host} came up, because PVE refuses the API token {token}",
        "`spot setup` repairs the token",
    ),
    (
        "wake_failing/not_sent",
        "{host} was not woken, because no wake-up packet can be sent to it: {why}",
        "check the network of the machine that spot runs on, and `wake:` of {host} in its policy; `spot doctor` shows what would work",
    ),
    (
        "no_sender",
        "{host} stays on, because no wake-up packet can be sent to it: {why}",
        "check the network of the machine that spot runs on, and `wake:` of {host} in its policy; `spot doctor` shows what would work",
    ),
    (
        "no_sender/off",
        "no wake-up packet can be sent to {host}: {why}",
        "check the network of the machine that spot runs on, and `wake:` of {host} in its policy; `spot doctor` shows what would work",
    ),
    (
        "not_sent",
        "no wake-up packet can be sent to {host}: {why}",
        "check the network of the machine that spot runs on, and `wake:` of {host} in its policy; `spot doctor` shows what would work",
    ),
    (
        "socket_off",
        "smart plug {way} was switched off to wake {host}, and did not switch on again: {why}",
        "switch {way} on by its button or its app; spot keeps trying until {host} has power",
    ),
    (
        "starts_a_day",
        "{host} stays off: it has reached its limit of {starts} starts a day for capacity or quorum",
        "[spot up {host}], or raise its `starts_a_day`",
    ),
];
