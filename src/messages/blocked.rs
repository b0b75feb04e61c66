//! Why a wanted action is blocked, and the remedy.

use super::Row;

pub const ROWS: &[Row] = &[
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
        "always_sends",
        "guest {guest} sends data all the time, so spot cannot tell from that whether it is in use",
        "set `in_use.traffic` in its rule above its idle traffic, or name a signal in `in_use.when`",
    ),
    (
        "door_in_vain",
        "{client} keeps waking guest {number} at door {door}, and the guest is then not used",
        "if that is a monitor, add `ignore: [{client}]` to door {door} in spot.yaml",
    ),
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
        "door_not_permitted",
        "door {door} wakes nothing, because the service lacks the capability CAP_NET_RAW",
        "`spot doctor` shows how to grant it",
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
        "unseen",
        "{what}; nothing is moved or powered off",
        "spot continues when everything answers again; `spot doctor` shows what is missing",
    ),
    (
        "pool_hidden",
        "spot's API token cannot see the guests of pool {pool}; nothing is moved or powered off",
        "`spot doctor` names the missing permission",
    ),
    (
        "pool_hidden/unread",
        "spot could not check which guests are in pool {pool}; nothing is moved or powered off",
        "spot asks again; `spot doctor` checks the connection and the API token",
    ),
    (
        "clock_unsure",
        "the clock may be wrong; spot starts hosts and guests, but stops nothing, even on battery",
        "start time synchronisation (chrony) where spot runs; `timedatectl` shows whether it works",
    ),
    (
        "another_spot",
        "another spot seems to manage the same hosts ({what}); nothing is moved or powered off",
        "stop the other spot, or give it its own API token; this one continues 30 min after the last sign of it",
    ),
    (
        "another_spot/earlier",
        "spot's API token was used just before this service started ({what}). The journal has no record of that, so nothing is moved or powered off for 30 min",
        "this is normal with a restored or new journal; if another spot uses the token, stop that one",
    ),
    (
        "signal_unread",
        "signal {signal} cannot be read, so its last value still applies to {host}: {why}",
        "spot doctor reads each signal of spot.yaml and shows the error; if this is normal, as for an inverter at night, add `accept: [{ problem: signal_unread, of: {host} }]` to the policy",
    ),
    (
        "signal_asleep",
        "{signals} cannot be read since a host went off, so the last value still applies to {host}",
        "this is normal if the source runs on that host; otherwise spot doctor shows the error",
    ),
    (
        "signal_unread/guest",
        "signal {signal} cannot be read, so guest {guest} counts as in use on {host}: {why}",
        "spot doctor reads each signal of spot.yaml and shows the error",
    ),
    (
        "signal_unread/odd",
        "signal {signal} is {reading}, which does not fit the condition `{condition}` for {host}",
        "correct the policy, or the signal in spot.yaml",
    ),
    ("right_missing", "spot's API token lacks {privilege} on {path}, needed {what}", "{grant}"),
    (
        "rescue_impossible",
        "the cluster has too few votes, and spot cannot wake any host that has a vote",
        "switch on a host that has votes; `spot quorum` lists them",
    ),
    (
        "rescue_impossible/by_hand",
        "the cluster has too few votes; {host} has {votes}, and was shut down manually",
        "[spot up {host}]",
    ),
    (
        "rescue_impossible/frozen",
        "the cluster has too few votes; {host} has {votes}, but is frozen and stays off",
        "switch it on, or [spot unfreeze {host}]",
    ),
    (
        "rescue_told",
        "the cluster has too few votes; waking {host} would add some",
        "[spot up {host}], or set `quorum: {rescue: wake}`",
    ),
    (
        "ha_no_spare_vote",
        "the cluster has HA guests, and no vote to spare while a host sleeps. If {voter} reboots or fails then, the quorum is lost. After a minute, the HA watchdog resets the remaining hosts with all their guests",
        "keep more hosts on with `quorum: { spare: {spare} }` in a policy; or run `spot up --all` before every reboot",
    ),
    (
        "watchdog_reset",
        "{host} was probably reset by its HA watchdog at {at}. Another host or the QDevice had gone down, which left the cluster without quorum",
        "check the guests of {host}, which were not shut down; `spot quorum` shows which hosts must be on before one of them reboots",
    ),
    (
        "device_silent",
        "{host} reports that the QDevice does not vote; fewer hosts may be off",
        "check corosync-qnetd on the QDevice's machine; `spot quorum` shows the votes",
    ),
    (
        "knock_deaf",
        "magic packets for guests and hosts with `knock` cannot be received: {why}",
        "free the port, or give spot the capability CAP_NET_BIND_SERVICE as its systemd unit does",
    ),
    (
        "knock_unread",
        "magic packets cannot start guest {guest} until spot has read its MAC address on {host}",
        "[spot up {host}] once, or `spot up --guest {guest}`",
    ),
    (
        "never_together",
        "{sentence}",
        "spot keeps enough hosts on by itself; `spot quorum --advise` shows whether more can sleep",
    ),
    (
        "frozen_unknown",
        "no host is named {host} any more; its freeze has no effect",
        "freeze it under its new name, then [spot unfreeze {host}]",
    ),
    (
        "unknown_host",
        "the policy names {host}, but the cluster has no such host",
        "use the host's node name in PVE, or set `node:` for it; a machine goes under `machines:` in spot.yaml",
    ),
    (
        "no_url",
        "{host} is in the cluster and missing in spot.yaml, so nothing is powered off",
        "add `{host}: { url: \"https://{address}:8006\" }` under `hosts:` of spot.yaml, with the `pins` that `spot doctor` shows, and reload spot",
    ),
    (
        "host_frozen",
        "nothing needs {host}, but it is frozen and stays on",
        "[spot unfreeze {host}]",
    ),
    (
        "host_frozen/off",
        "{host} is needed, but it is frozen and stays off",
        "[spot unfreeze {host}]",
    ),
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
        "drained_long",
        "{host} has been drained for {length}",
        "to let guests return: [spot undrain {host}]",
    ),
    (
        "started_in_drain",
        "guest {guest} was started on {host}, but spot stops it again, because {host} is drained",
        "to let guests run there again: [spot undrain {host}]",
    ),
    (
        "not_silent_yet",
        "{host} went off less than a minute ago; the test wakes it when that minute is over",
        "",
    ),
    (
        "not_silent_yet/found_off",
        "{host} was already off when spot started; the test wakes it once spot has seen it off for a minute",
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
        "{host} was shut down or rebooted manually; {ends}",
        "to wake it now: [spot up {host}]; to keep it off for a longer repair: [spot drain {host}]",
    ),
    (
        "off_while_emptied",
        "{host} is drained and off; it stays off until you wake it or end the drain",
        "to wake it: [spot up {host}]; to end the drain: [spot undrain {host}]",
    ),
    (
        "min_on",
        "{host} came up a moment ago and stays on for its minimum time (`min_on`)",
        "wait, or [spot down {host}]",
    ),
    (
        "backups_unseen",
        "{host} stays on for schedule {policy}, because the backup jobs cannot be read ({why})",
        "spot asks again; `spot doctor` checks the connection and the API token",
    ),
    (
        "backups_unseen/off",
        "schedule {policy} may not wake {host} in time: the backup jobs cannot be read ({why})",
        "spot asks again; `spot doctor` checks the connection and the API token",
    ),
    (
        "backups_unseen/untimed",
        "{host} stays on for schedule {policy}, because PVE shows no next run for job {id}",
        "open {id} under Datacenter → Backup, check its schedule, and save it",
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
        "token_expires",
        "the API token {token} expires on {date}. After that, spot has no access to PVE",
        "`spot setup` renews it",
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
        "wake_failing/not_sent",
        "{host} was not woken, because no wake-up packet can be sent to it: {why}",
        "check the network of the machine that spot runs on, and `wake:` of {host} in its policy; `spot doctor` shows what would work",
    ),
    (
        "not_sent",
        "no wake-up packet can be sent to {host}: {why}",
        "check the network of the machine that spot runs on, and `wake:` of {host} in its policy; `spot doctor` shows what would work",
    ),
    (
        "outside",
        "{host} is on, but outside the cluster: its API answers, and the other hosts do not see it",
        "at its console: `systemctl restart corosync pve-cluster`, then `pvecm status`; else check its network",
    ),
    ("low_absent", "{host} is off, although it should always be on (tier low)", "switch {host} on"),
    (
        "not_ready",
        "{host} is on but not ready: {why}",
        "check the API of {host}, its quorum (`pvecm status`) and its storages (`pvesm status`)",
    ),
    (
        "not_ready/standalone",
        "{host} is on but not ready: {why}",
        "check the API of {host} and its storages (`pvesm status`)",
    ),
    (
        "not_ready/api",
        "{host} is on, but its API does not answer: {why}",
        "`spot doctor` checks the connection to {host} and its certificate, and says what to fix",
    ),
    (
        "socket_off",
        "smart plug {way} was switched off to wake {host}, and did not switch on again: {why}",
        "switch {way} on by its button or its app; spot keeps trying until {host} has power",
    ),
    (
        "power_offs_an_hour",
        "{host} stays on for now, because it was powered off {most} times within an hour",
        "`spot history` shows what wakes it; wait, or [spot down {host}]",
    ),
    (
        "stop_failing",
        "{host} did not power off when asked; spot tries again",
        "check the console of {host}",
    ),
    (
        "rest_in_vain",
        "the last power-off of {host} was abandoned: {why}",
        "remove the cause; to try again at once: [spot down {host}]",
    ),
    (
        "host_not_ready",
        "{host} should be on, but is not ready{cause}",
        "check {host}; `spot why {host}` shows what spot waits for",
    ),
    (
        "reboot_loop",
        "{host} has rebooted at least {times} times within an hour",
        "`journalctl -b -1 -e` on {host} shows how its previous boot ended; also check its power supply and its watchdog",
    ),
    (
        "reboot_stuck",
        "{host} has not come back since it shut down for the program of `spot drain`",
        "check the console of {host}; if it has powered off, [spot up {host}]",
    ),
    (
        "stays_on",
        "{host} stayed on for more than 6 hours although it should have been off{cause}",
        "`spot why {host}` shows what keeps it on",
    ),
    (
        "stays_on_daily",
        "{host} stayed on for more than an hour too long on three days in a row{cause}",
        "`spot history --week` shows what kept it on",
    ),
    (
        "stays_on_daily/guest",
        "{host} has not slept for three days: guest {guest} keeps being started, and is then idle",
        "let whatever starts that guest also shut it down, or give the guest `run` hours in its rule",
    ),
    (
        "sleep_undone",
        "spot stops moving guests off {host} for a day: guest {guest} came back three times",
        "find out what moves or starts guest {guest}, such as the HA manager or a script; to try again at once: [spot down {host}]",
    ),
    (
        "backup_lost",
        "backup job {job} failed on {host}, where it covers {guests} ({time}): {status}",
        "read the log of that task in PVE, then repeat the backup",
    ),
    (
        "backup_lost/sleeper",
        "backup job {job} failed on {host}, where it covers {guests} ({time}): {status}",
        "PVE shows the log of that task only while {host} is on, so wake it if it sleeps; then repeat the backup",
    ),
    (
        "backup_lost/server",
        "backup job {job}, whose storage needs {host}, failed on {on} ({time}): {status}",
        "if {host} was not ready, let a policy with `for_backups` wake it, or raise its `before`; then repeat the backup in PVE",
    ),
    (
        "backup_lost/guest",
        "backup job {job}, whose storage needs guest {guest}, failed on {on} ({time}): {status}",
        "start that guest if it is stopped, or raise `before` under `for_backups` if it was still booting; then repeat the backup in PVE",
    ),
    (
        "backup_lost/deleted",
        "backup job {job} failed on {host} ({time}). It lists {guests}, which spot does not find in PVE",
        "remove deleted guests from the job under Datacenter → Backup",
    ),
    (
        "backup_lost/unfinished",
        "backup job {job} did not begin on {host}, or was interrupted there ({time})",
        "repeat the backup in PVE; if {host} was still starting at that time, raise `before` under `for_backups`",
    ),
    (
        "backup_lost/skipped",
        "backup job {job} left out the guests of {host}, which was off at that time ({time})",
        "let a policy with `for_backups` wake {host}, or raise its `before`; then repeat the backup in PVE",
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
    (
        "storage_undeclared",
        "{host} serves storage {storage}, but its policy does not say so. spot may power it off while other hosts use that storage",
        "add `serves: [{ storage: {storage}, busy_when: {users} }]` to {host} in its policy",
    ),
    (
        "traffic_uncounted",
        "guest {guest} has only passed-through cards, so spot cannot see its network traffic",
        "set `in_use.when` in its rule to a signal that says when the guest is in use",
    ),
    (
        "needs_mismatch/startup",
        "when {host} boots, PVE does not start guest {guest} in the order that `needs` asks for",
        "on {host}: `{command}`",
    ),
    (
        "needs_mismatch/mounted",
        "guest {guest} is not stopped while its storage {storage} is mounted on {hosts}",
        "if it is not used there: `{command}`, then `umount /mnt/pve/{storage}` on {hosts}",
    ),
    (
        "needs_mismatch/no_storage",
        "guest {guest} serves storage {storage} by its rule, but PVE has no such storage enabled",
        "correct `serves` in its rule; `pvesm status` lists the storages",
    ),
    (
        "no_backup_job",
        "no backup job writes to `{storage}`, so policy {policy} wakes no host for one",
        "PVE's backup jobs write to {storages}",
    ),
    (
        "no_backup_job/none",
        "no backup job writes to `{storage}`, so policy {policy} wakes no host for one",
        "no backup job is enabled: add one under Datacenter → Backup",
    ),
    ("votes_in_disorder", "no host can be powered off: {why}", ""),
    (
        "channel_failing",
        "notifications cannot be sent via {channel}: {why}",
        "check its server, and its settings under `notices` in spot.yaml; `spot notify` sends a test",
    ),
    (
        "dead_man_failing",
        "the URL of `dead_man` cannot be reached: {why}",
        "check the monitor, and `dead_man` in spot.yaml",
    ),
    (
        "service_crashing",
        "the service has crashed or was killed {times} times in a row",
        "`journalctl -u spot` shows why; this is over when the service has run for an hour",
    ),
    ("not_listening", "{why}", ""),
    (
        "slow_stop",
        "{host} has been shutting down since {since}",
        "check the console of {host} to see what delays the shutdown",
    ),
    (
        "votes_short",
        "without {hosts} the cluster would have {remaining}, but it needs {needed}",
        "wake another host first; `spot quorum` shows which hosts may be off together",
    ),
    ("busy", "{host} stays on for now: {with}", "spot continues when that is over"),
    ("busy/shut", "{host} is being shut down or rebooted manually", ""),
    ("busy/leaving", "{host} is needed, but {with}", "spot continues when it is off"),
    (
        "host_missing",
        "{host} stopped responding; spot does not start its guests elsewhere",
        "check {host}; switch it on, or [spot up {host}]",
    ),
    (
        "host_missing/standalone",
        "{host} does not answer: it was shut down manually, has crashed or lost its network",
        "check {host}; switch it on, or [spot up {host}]",
    ),
    (
        "config_rose",
        "corosync.conf changed while {host} was off ({then} → {now}); {host} needs a copy to rejoin",
        "when {host} is on, at its console: `scp MEMBER:/etc/pve/corosync.conf /etc/corosync/corosync.conf && systemctl restart corosync`, where MEMBER is a host that stayed on",
    ),
    (
        "pool_exchange",
        "{host} will hand its guests over and go off: spot is about to wake the cheaper {others}",
        "to keep the guests where they are: [spot up {host}]",
    ),
    (
        "starts_a_day",
        "{host} stays off: it has reached its limit of {starts} starts a day for capacity or quorum",
        "[spot up {host}], or raise its `starts_a_day`",
    ),
    (
        "guest_runs_on",
        "guest {guest} should be stopped but is still running: {why}",
        "shut it down yourself",
    ),
    (
        "lease_suspended",
        "the request by {by} for {host} is suspended while {condition}",
        "the request continues afterwards, unless it has expired by then",
    ),
    (
        "hours_lost",
        "{host} misses the cheapest hours of schedule {policy} while {condition}",
        "the missed hours are not repeated; request {host} later to let it do its work",
    ),
    (
        "hours_lost/down",
        "{host} has missed the cheapest hours of schedule {policy}, because spot was not running",
        "the missed hours are not repeated; request {host} later to let it do its work",
    ),
    (
        "hours_lost/quiet",
        "the quiet hours of {host} leave no time for the cheapest hours of schedule {policy}",
        "shorten the quiet hours of {host}, or lengthen the window of {policy}",
    ),
    (
        "off_on_battery/waits",
        "{host} is not woken while its UPS reports an outage",
        "wait, or [spot up {host}]",
    ),
    (
        "off_on_battery",
        "{host} was shut down on battery, and stays off until the outage is over",
        "[spot up {host}]",
    ),
    ("outage_held", "{host} stays on although {condition}: {why}", ""),
    (
        "no_prices",
        "signal {signal} has no prices for schedule {policy}, so its hosts are on from {from}",
        "spot doctor reads the signal and shows its list",
    ),
    (
        "right_missing/read_only",
        "spot's API token can only read",
        "before `mode: act`: `spot rights {hosts}`",
    ),
    ("guest_stays", "guest {guest} keeps {host} on: {why}", ""),
    (
        "guest_waits",
        "guest {guest} waits: {why}",
        "spot tries again; remove the cause, or move or start guest {guest} yourself",
    ),
    (
        "guest_waits/down",
        "guest {guest} should run on {host}, but does not{cause}",
        "`spot why {guest}` shows what it waits for; you can also start guest {guest} yourself",
    ),
    (
        "guest_waits/harmed",
        "the move of guest {guest} to {to} failed: {why}",
        "spot tries once more from {at} on; if you have removed the cause: {command}",
    ),
    (
        "guest_waits/harmed_twice",
        "spot no longer moves guest {guest} to {to}, because that failed twice: {why}",
        "remove the cause, then {command}; a change of the guest's configuration or an update of PVE allows another try too",
    ),
    ("guest_needed", "guest {guest} keeps {host} on, because it {why}", ""),
    ("still_needed", "guest {guest} is not shut down yet, because it {why}", ""),
    ("obstacle/needed", "{why}", ""),
    ("runs_without", "guest {guest} runs, but {why}", ""),
    (
        "needed_not_ready",
        "guest {guest} waits for guest {needed}, which is not ready after 10 min: {missing}",
        "check guest {needed} and the `ready_when` of its rule; spot goes on waiting",
    ),
    (
        "needs_circle",
        "guests {guests} need each other, so spot neither starts nor stops them",
        "remove one of them from `needs`, or move its disks off the storage that another one serves",
    ),
    (
        "needs_unknown",
        "guest {guest} needs guest {needed}, which spot does not know, so it is not started",
        "correct `needs` in its rule; PVE shows the name of a guest only while its host is on",
    ),
    (
        "needs_unknown/ambiguous",
        "guest {guest} is not started: it needs {needed}, but guests {guests} have that name",
        "write the VMID of the right guest in the policy instead of its name, or rename the others",
    ),
    (
        "guest_copy",
        "guest {guest} stays off, because it has the name of guest {other} and may be a copy",
        "if you want it to run, start it yourself once",
    ),
    (
        "guest_copy/mac",
        "guest {guest} stays off, because it has the same MAC address as guest {other}",
        "give one of them another MAC address in PVE, or start guest {guest} yourself",
    ),
    (
        "guest_waits/mac",
        "guest {guest} is not started, because guest {other} runs with the same MAC address",
        "stop guest {other}, or give one of them another MAC address in PVE",
    ),
    (
        "host_fenced",
        "the HA manager fenced {fenced} while it slept, and moved guest {guest} to {to}",
        "check the guest's disks, because local ones stay behind; wake a host before you add its guests to HA",
    ),
    ("guest_cannot_come", "guest {guest} cannot move to {host}: it {why}", ""),
    (
        "guest_in_use/stays",
        "guest {guest} keeps running on {host} while it is in use",
        "spot stops or moves it once it is idle",
    ),
    (
        "guest_in_use",
        "guest {guest} is not restarted on {host} while it is or may be in use",
        "it moves once it is idle; `in_use` in its rule says what counts as use",
    ),
    (
        "guest_cannot_come/short",
        "guest {guest} does not move to {host}, which stays on for less than half an hour",
        "run `spot up {host} --for 2h`, or write a longer window",
    ),
    (
        "guest_locked",
        "guest {guest} on {host} is locked ({lock})",
        "wait until the lock is released; if no task of guest {guest} runs any more: {unlock}",
    ),
    (
        "guest_locked/backup",
        "guest {guest} on {host} is being backed up",
        "wait until the backup has finished",
    ),
    (
        "guest_off",
        "guest {guest} was shut down or has crashed; spot does not start it again",
        "start it in PVE, or run spot up --guest {guest}",
    ),
    (
        "guest_left_paused",
        "guest {guest} has been {state} on {host} since its migration",
        "`qm resume {guest}` resumes it; the log of its migration shows what went wrong",
    ),
    (
        "backup_running",
        "a backup runs on {host}",
        "wait until it has finished, or set `inhibit: {backups: false}` for {host}",
    ),
    (
        "backup_stuck",
        "a backup on {host} has been running since {since}, for more than 24 hours",
        "read the log of that task in PVE and check its storage; if it hangs, stop the task",
    ),
    (
        "backup_soon",
        "a backup of guests on {host} starts soon ({job}, at {at})",
        "wait until it has finished, or set `inhibit: {backups: false}` for {host}",
    ),
    (
        "backup_missed",
        "{host} is off when backup job {job} runs ({at}), so PVE does not back up {guests}",
        "write a policy: `{ name: backups-{host}, hosts: [{host}], for_backups: { storage: {storage} } }`",
    ),
    (
        "backup_held_off/paused",
        "backup job {job} ({time}) needs {host}, which was told to stay off at that time",
        "to let it be woken for the backup: [spot undo {host}]",
    ),
    (
        "backup_held_off/booked",
        "backup job {job} ({time}) needs {host}, which is booked to be off at that time",
        "if you need this backup, cancel that booking",
    ),
    (
        "backup_held_off/rested",
        "backup job {job} ({time}) needs {host}, which stays off while {condition}",
        "to wake it anyway: [spot up {host}]",
    ),
    (
        "backup_held_off/outage",
        "backup job {job} ({time}) needs {host}, which stays off during the outage",
        "if the outage lasts until then, repeat the backup in PVE afterwards",
    ),
    (
        "backup_held_off/frozen",
        "backup job {job} ({time}) needs {host}, which is frozen and off",
        "[spot unfreeze {host}]",
    ),
    (
        "backup_held_off/drained",
        "backup job {job} ({time}) needs {host}, which is drained and off",
        "[spot undrain {host}]",
    ),
    (
        "backup_held_off/stopped",
        "backup job {job} ({time}) needs guest {guest}, which was stopped manually or has crashed",
        "start it before then, in PVE or with `spot up --guest {guest}`",
    ),
    (
        "backup_held_off/server",
        "backup job {job} ({time}) needs guest {guest}, which is stopped while {host} is drained",
        "[spot undrain {host}]",
    ),
    (
        "backup_failed",
        "backup job {job} did not back up all its guests, because {host} was off ({time})",
        "[spot up {host}]{server}, then in PVE: Datacenter → Backup → Run now",
    ),
    (
        "backup_failed/drained",
        "backup job {job} did not back up all its guests, because {host} was off ({time})",
        "when your work on {host} is done: [spot undrain {host}]; [spot up {host}]{server}, then in PVE: Datacenter → Backup → Run now",
    ),
    (
        "backup_failed/frozen",
        "backup job {job} did not back up all its guests, because {host} was off ({time})",
        "[spot unfreeze {host}] first; [spot up {host}]{server}, then in PVE: Datacenter → Backup → Run now",
    ),
    (
        "backup_hibernated/manually",
        "backup job {job} ({time}) cannot back up guest {guest}. It was hibernated manually on {host}",
        "resume that guest in PVE before the job, or shut it down instead of hibernating it",
    ),
    (
        "backup_hibernated/stop_mode",
        "backup job {job} ({time}) cannot back up guest {guest}, which is hibernated on {host}. It is not resumed, because job {stopper} has mode stop and would close its open work",
        "under Datacenter → Backup, give {stopper} the mode Snapshot; or schedule it for a time when that guest runs",
    ),
    (
        "backup_stops_guest",
        "backup job {job} ({time}) will close the open work of hibernated guest {guest}. It has mode stop, and PVE resumes that guest when {host} boots",
        "under Datacenter → Backup, give {job} the mode Snapshot; or turn off \"Start at boot\" for that guest",
    ),
    (
        "backup_hibernated/catch_up",
        "backup job {job} ({time}) cannot back up guest {guest}, which is hibernated on {host}. PVE repeats the job right after the next boot, before spot can resume the guest",
        "let a policy with `for_backups` wake {host} for this job",
    ),
    (
        "backup_hibernated/hours",
        "backup job {job} ({time}) cannot back up guest {guest}, which is hibernated on {host}. It is outside its own `run` hours",
        "give that guest a window for the job, or run the job at another time",
    ),
    (
        "backup_hibernated",
        "backup job {job} ({time}) cannot back up guest {guest}, which is hibernated on {host}. It is not resumed, because {why}",
        "resume that guest in PVE before the job, or repeat the backup once it runs again",
    ),
    (
        "backup_hibernated/failed",
        "backup job {job} did not back up guest {guest} ({time}), which was hibernated on {host}",
        "repeat the backup in PVE once that guest runs again",
    ),
    (
        "backup_wake",
        "{host} was shut down manually, but spot wakes it at {at} for a backup (schedule {policy})",
        "to keep it off, for example while you work on it: [spot drain {host}]",
    ),
    (
        "backup_missed/disks",
        "{host} serves {served} and is off when backup job {job} runs ({time}). PVE then cannot read the disks of guest {stopped}",
        "write a policy: `{ name: backups-{host}, hosts: [{host}], for_backups: { storage: {storage} } }`",
    ),
    (
        "backup_missed/node",
        "backup job {job} runs only on {host}. It skips {guests} after a migration to another host ({time})",
        "under Datacenter → Backup, set the node of {job} to All",
    ),
    (
        "backup_missed/disabled",
        "storage {storage} is disabled, so backup job {job} fails unless a hook script enables it",
        "run `pvesm set {storage} --disable 0`, or give {job} another storage",
    ),
    (
        "backup_missed/hours",
        "guest {guest} on {host} serves {storage}, and is off when backup job {job} runs ({time})",
        "give that guest a window for the job, or run the job at another time",
    ),
    (
        "backup_missed/untimed",
        "PVE shows no next run for backup job {job}, so no host is kept on or woken for it",
        "open {job} under Datacenter → Backup and save it once; that converts a job from before PVE 7.1",
    ),
    (
        "replication_running",
        "guest {guest} is being replicated from {from} to {to}",
        "wait until it has finished, or set `inhibit: {replication: false}` for {host}",
    ),
    (
        "task_running",
        "a task runs on {host}: {task}",
        "wait until it has finished, or set `inhibit: {tasks: false}` for {host}",
    ),
    (
        "task_running/console",
        "a console of PVE's web interface is open on {host} ({task})",
        "close that console if nothing runs in it, or stop its task in PVE",
    ),
    (
        "serves_guests",
        "{host} serves storage {storage}, which guest {guest} on {on} uses",
        "stop guest {guest}, or move its disks to another storage",
    ),
    (
        "serves_backups",
        "{host} serves storage {storage}, and a backup on {on} may use it",
        "wait until the backup has finished",
    ),
    (
        "serves_backups/restore",
        "{host} serves storage {storage}, and a restore on {on} may use it",
        "wait until the restore has finished",
    ),
    (
        "serves_backups/due",
        "{host} serves storage {storage}, and a backup to it starts soon ({job}, at {at})",
        "wait until the backup has finished",
    ),
    (
        "storage_mounted",
        "{host} serves storage {storage}, and {by} has it mounted ({kind})",
        "before {host} goes off, `pvesm set {storage} --disable 1` and then `umount /mnt/pve/{storage}` on every other host (PVE does not unmount it); `--disable 0` when it is back",
    ),
    (
        "serves_qnetd",
        "{host} runs the QDevice's server, which is always needed",
        "move corosync-qnetd to a machine that is always on",
    ),
    (
        "zfs_scan",
        "{host} stays on until the {kind} of its ZFS pool {pool} ends, for {limit} at most",
        "wait, or [spot down {host}]; ZFS continues after the next boot",
    ),
    (
        "zfs_suspended",
        "ZFS has suspended {pools} on {host} after I/O errors, so a shutdown may hang or lose data",
        "check the disks with `zpool status` on {host}, then run `zpool clear` for the pool",
    ),
    (
        "scrub_overdue",
        "spot has seen no ZFS scrub of {pools} on {host} since {date}",
        "run `zpool scrub {names}` on {host}{prevention}",
    ),
    (
        "scrub_overdue/in_vain",
        "spot no longer wakes {host} for the ZFS scrub, because no scrub ran after three such wakes",
        "check /etc/cron.d/zfsutils-linux on {host}, and run `zpool scrub {names}` there",
    ),
    ("certificate_ends", "the certificate of {host} expires on {date}", "{renewal}{prevention}"),
    (
        "certificate_ends/pinned",
        "PVE renews the certificate of {host} on {date} or soon after. spot would then refuse {host}",
        "replace `pins` of {host} in spot.yaml by `{key}`",
    ),
    (
        "certificate_ends/expired",
        "the certificate of {host} expired on {date}",
        "{renewal}{prevention}",
    ),
    (
        "certificate_ends/in_vain",
        "the certificate of {host} is valid until {date}, and PVE did not renew it in three wakes. spot no longer wakes {host} for the renewal",
        "`journalctl -u pve-daily-update` on {host} shows why; {renewal}",
    ),
    (
        "ceph",
        "Ceph needs {daemon} on {host}: {words}",
        "wait until Ceph is healthy (`ceph -s`), move its daemons off {host}, or set `inhibit: {ceph: false}` for {host}",
    ),
    (
        "ceph/flag",
        "{host} runs {daemons} of Ceph, and the flag noout is not set",
        "`ceph osd set noout` on any host, and `ceph osd unset noout` when {host} is back; spot sets no flags",
    ),
    (
        "ha",
        "the HA manager still counts {sids} as active on {host}; at a shutdown ({policy}) {what}",
        "`ha-manager status` shows their state; migrate them, or `ha-manager set {sid} --state ignored`",
    ),
    (
        "ha/armed",
        "the HA watchdog of {host} stays armed for 10 min after its last service has left",
        "wait, or set `inhibit: {ha: false}` for {host}",
    ),
    (
        "ha/stopped",
        "stopped HA guest {guest} cannot leave {host}, which PVE would fence once it is off",
        "migrate it to another host, or `ha-manager set {sid} --state ignored`",
    ),
    (
        "ha/kept_armed",
        "the HA watchdog of {host} stays armed as long as HA guest {guest} is configured there",
        "migrate it to another host, or `ha-manager set {sid} --state ignored`",
    ),
    (
        "ha/disarmed",
        "the HA manager is disarmed ({mode}) and moves none of its guests off {host}: {sids}",
        "`ha-manager crm-command arm-ha` arms it again; with `inhibit: {ha: false}` for {host}, spot skips this check",
    ),
    (
        "maintenance",
        "{host} is in PVE's maintenance mode; spot changes nothing there",
        "`ha-manager crm-command node-maintenance disable {host}`",
    ),
    (
        "spot_stay",
        "guest {guest} on {host} has the tag `spot-stay`",
        "remove the tag from guest {guest}, or set `inhibit: {stay_tag: false}` for {host}",
    ),
    (
        "hook_failed",
        "{host} stays on, because its hook {hook} failed: {why}",
        "remove the cause; to try again at once: [spot down {host}]",
    ),
    (
        "hook_failed/after_on",
        "hook {hook} of {host} failed {times}: {why}",
        "remove the cause; to run the hook again: [spot up {host}]",
    ),
    (
        "busy_while",
        "{host} is in use, according to check {check}",
        "spot continues when check {check} of spot.yaml reports {host} as idle",
    ),
    (
        "unread",
        "{host} stays on, because spot cannot read {what}: {why}",
        "spot asks again; `spot doctor` shows what does not answer",
    ),
    (
        "obstacle/no_restart",
        "is a container, which moves only by a restart, and no rule allows that",
        "set `restart: true` in a rule for guest {guest}",
    ),
    (
        "obstacle/no_restart_ha",
        "is an HA container, which spot does not shut down, and no rule lets it move",
        "set both `restart: true` and `otherwise: migrate` in the rule for guest {guest}",
    ),
    (
        "obstacle/qnetd",
        "runs the QDevice's server, which must not be interrupted",
        "move corosync-qnetd to a machine outside the cluster",
    ),
    (
        "obstacle/qnetd_maybe",
        "may run the QDevice's server, whose votes are needed now",
        "say in a policy where corosync-qnetd runs: `quorum: { qnetd: outside }`, or the VMID of its guest",
    ),
    (
        "obstacle/device",
        "has {device}",
        "map the device on every host that guest {guest} may run on",
    ),
    (
        "obstacle/processor",
        "{processor}",
        "`qm set {guest} --cpu x86-64-v2-AES` (or any type that all its hosts support), then stop and start it once",
    ),
    (
        "obstacle/vlan",
        "has a VLAN tag on {bridge}, which on {target} is not VLAN-aware and has no physical port",
        "make {bridge} VLAN-aware on {target}",
    ),
    (
        "obstacle/machine",
        "runs with the machine version {machine}, which the QEMU of {target} does not have",
        "install the updates of PVE on {target}",
    ),
    (
        "obstacle/bridge",
        "needs the bridge {bridge}, which {target} does not have",
        "create and apply {bridge} on {target}",
    ),
    (
        "obstacle/hook_script",
        "needs the hook script {volume}, which {target} does not have",
        "copy the script to {target}, or let guest {guest} use one on a shared storage",
    ),
    (
        "obstacle/architecture",
        "is made for {own} processors, and {target} has {other}",
        "keep a host with {own} processors on",
    ),
    (
        "obstacle/ha_timeout",
        "may take {seconds} s to shut down, but the HA manager waits only 60 s. Its migration would fail",
        "`ha-manager set ct:{guest} --state ignored` lets spot move it with its own timeout",
    ),
    (
        "obstacle/taken_back",
        "would be moved from {not_to} back to {to} at once by the HA manager ({by} {name})",
        "{mend}; spot moves it back when its host is on again",
    ),
    ("obstacle/kept_away", "may not run on {not_to}, by {by} {name} of the HA manager", "{mend}"),
    (
        "obstacle/disarmed",
        "cannot be moved while the HA manager is disarmed ({mode})",
        "`ha-manager crm-command arm-ha` arms it again",
    ),
    (
        "obstacle/unknown_rule",
        "is under rule {name} of the HA manager, and spot does not know `{word}`",
        "move guest {guest} by hand, or switch the rule off: `ha-manager rules set … --disable 1`",
    ),
    (
        "obstacle/disk",
        "has a local disk without replication ({volume})",
        "move its disks to a shared storage, or set `local_disks: move` in its rule; each move then copies the disks, and a container is down for that time; on ZFS, `pvesr create-local-job {guest}-0 HOST` replicates it",
    ),
    (
        "obstacle/disk_file",
        "has a local disk ({volume})",
        "move its disks to a shared storage, or give its rule `local_disks: move`; each move then copies the disks, and a container is down for that time",
    ),
    (
        "obstacle/disk_stays",
        "has a local disk ({volume}), and its rule says `local_disks: stay`",
        "set `local_disks: move` in the rule of guest {guest}; each move then copies the disks, and a container is down for that time",
    ),
    (
        "obstacle/unused",
        "has an unused local volume ({volume})",
        "move that volume to a shared storage, remove it, or set `local_disks: move` in the rule of guest {guest}; each move then copies the disks, and a container is down for that time",
    ),
    (
        "obstacle/iso",
        "has a local ISO image in its drive ({volume})",
        "eject the image from guest {guest}, or keep it on a shared storage",
    ),
    (
        "obstacle/mount",
        "uses {volume} of its host",
        "if every host has that path, set `shared=1` on the mount point (make it an `mp0` if it is a `lxc.mount.entry`)",
    ),
    (
        "obstacle/linked_clone",
        "is a linked clone on a local storage ({volume})",
        "make guest {guest} a full clone, or keep it on a shared storage",
    ),
    (
        "obstacle/snapshots",
        "has snapshots on a local disk ({volume})",
        "remove the snapshots of guest {guest}, or keep it on a shared storage",
    ),
    (
        "obstacle/storage",
        "has a local disk ({volume}) on a storage of type {kind}, which PVE does not copy",
        "move the disks of guest {guest} to a shared storage",
    ),
];
