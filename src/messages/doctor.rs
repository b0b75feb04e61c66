//! `spot doctor`: how each thing is checked, what was found, and what helps.
//!
//! The row `CODE` says how something is checked, the rows `CODE/…` what may come of it.

use super::Row;

/// What enables Wake-on-LAN on a card whose state is unknown.
const ENABLE_AND_TEST: &str = "enable Wake-on-LAN on its card, now and after every boot, then test it:
    ssh root@{host} ethtool -s {interface} wol g
    spot test-wake {host}
In /etc/network/interfaces it belongs under `iface {interface}` as `post-up /usr/sbin/ethtool -s $IFACE wol g`. A card outside any bridge also needs the line `auto {interface}`. The firmware must allow waking by network, too.";

/// What enables it on a card where it is disabled. `$IFACE` stays right when PVE renames the card.
const ENABLE_FOR_GOOD: &str = "enable it now, as root on {host}:
    ethtool -s {card} wol g
To enable it after every boot, add this line below `iface {card}` in /etc/network/interfaces:
    post-up /usr/sbin/ethtool -s $IFACE wol g";

/// What renews an expired certificate.
const RENEW: &str = "renew it, as root on {host}:
    pvecm updatecerts --force && systemctl restart pveproxy
For a certificate from ACME, run `pvenode acme cert renew` instead.";

pub const ROWS: &[Row] = &[
    // This machine.
    ("config", "reading spot.yaml", ""),
    ("config/valid", "spot.yaml is valid", ""),
    ("mode", "`mode` in spot.yaml", ""),
    ("mode/act", "mode act: spot carries out its plans", ""),
    (
        "mode/dry",
        "dry run: spot only reports what it would do",
        "write `mode: act` into spot.yaml when you are satisfied with its plans",
    ),
    ("policies", "reading {place}, as `spot check` does", ""),
    ("policies/valid", "the policies in {place} are valid", ""),
    ("policies/invalid", "{why}", "spot check {place}"),
    ("policies/unfetched", "{why}", "systemctl start spot, which fetches the policies"),
    ("repository", "git ls-remote, for {place}", ""),
    ("repository/reached", "{place} can be reached", ""),
    ("repository/unreached", "{place} cannot be reached: {why}", "{remedy}"),
    (
        "repository/unreached/untold",
        "{place} cannot be reached: {why}",
        "check `policies` in spot.yaml, and the network",
    ),
    (
        "repository/open",
        "policies come over a connection that others can tamper with",
        "use https or ssh, or `verify: signed` with your signers",
    ),
    (
        "repository/key",
        "the ssh key {key} is not there",
        "ssh-keygen -t ed25519 -N '' -f {key}, and add {key}.pub to the repository's deploy keys",
    ),
    (
        "repository/service",
        "the service itself cannot reach the repository: {why}",
        "it runs as another user: {command}",
    ),
    ("repository/fetched", "the service fetched the policies {age} ago", ""),
    (
        "repository/refused",
        "the newest commit was refused: {why}",
        "correct it and push; spot check shows every fault in the commit that was fetched last",
    ),
    (
        "zones",
        "comparing spot's time zone rules with this machine's, for every window of the policies",
        "",
    ),
    ("zones/same", "time zones use the rules bundled with spot (tzdata {edition})", ""),
    ("service", "asking at {socket}", ""),
    ("service/runs", "the service runs and answers at its socket", ""),
    ("service/off", "the service does not run", "start it: systemctl start spot"),
    (
        "service/off/armed",
        "the service does not run, so nothing will wake {hosts}",
        "start it: systemctl start spot; `journalctl -u spot` shows why it ended",
    ),
    ("service/unasked", "{why}", "journalctl -u spot"),
    ("service/trouble", "the service: {why}", "{remedy}"),
    ("service/gap", "the service {why}", "it tries again at every poll"),
    ("service/sight", "comparing what the service sees with what this command sees", ""),
    (
        "service/blind",
        "the service {why}",
        "this command sees the cluster; the service runs as another user ({command}), or needs a restart (systemctl restart spot)",
    ),
    (
        "service/blind/too",
        "the service does not see the cluster either, and does nothing until it does",
        "fix the problem above first",
    ),
    ("alarms", "looking for `notices` and `dead_man` in spot.yaml", ""),
    (
        "alarms/none",
        "spot cannot tell you when something fails, because it has no notification channel and no monitor",
        "add `notices` to spot.yaml, and `dead_man` for the case that spot itself stops",
    ),
    ("journal", "opening {place} for reading", ""),
    ("journal/read", "the journal {place} can be read", ""),
    ("clock", "timedatectl show --property=NTPSynchronized", ""),
    ("clock/trust", "`clock: trust` in spot.yaml", ""),
    ("clock/trusted", "this machine's clock is trusted", ""),
    (
        "clock/earlier",
        "this machine's clock has lost its time server; spot trusts it until the next reboot",
        "check the time service and its connection: timedatectl",
    ),
    ("clock/right", "this machine's clock is synchronised", ""),
    (
        "clock/unsynchronised",
        "this machine's clock is not synchronised, so nothing is powered off",
        "systemctl enable --now chrony",
    ),
    (
        "clock/unknown",
        "it is unknown whether this machine's clock is synchronised, so nothing is powered off",
        "install systemd's timedatectl, or write `clock: trust` into spot.yaml",
    ),
    ("here", "`here` in spot.yaml, and this machine's addresses and network cards", ""),
    ("here/host", "spot runs on {place}{seen}", ""),
    ("here/guest", "spot runs in guest {place}{seen}", ""),
    ("here/outside", "spot runs outside the cluster", ""),
    (
        "here/unknown",
        "spot does not know where it runs, so it powers nothing off",
        "write `here: HOST`, `here: { vmid: N }` or `here: outside` into spot.yaml",
    ),
    (
        "here/wrong",
        "{why}, so spot runs there, and spot.yaml does not say so",
        "write `{written}` into spot.yaml, or spot may power off the host that it runs on",
    ),
    ("here/address", "this machine has {host}'s address {address}", ""),
    ("here/card", "this machine has {host}'s network card {mac}", ""),
    ("here/guest_card", "this machine has the network card {mac} of guest {guest}", ""),
    // The API of each host.
    ("endpoint", "GET /cluster/status at {url}", ""),
    ("endpoint/valid", "{host} answers at {url}; its certificate and the API token are valid", ""),
    (
        "endpoint/off",
        "{host} is off, so its address cannot be checked ({why})",
        "try again while it is on",
    ),
    (
        "endpoint/late",
        "{host} at {url} did not answer in time",
        "ssh root@{host} systemctl status pveproxy",
    ),
    (
        "endpoint/refused",
        "{host} does not accept the API token either, like {first}",
        "fix the problem above first",
    ),
    (
        "endpoint/failed",
        "{why}",
        "check `url`, the token's name and its secret, and whether {host} is on",
    ),
    (
        "endpoint/expired",
        "the certificate of {host} expired on {date}, so spot cannot connect to it",
        RENEW,
    ),
    (
        "endpoint/renewed",
        "{host} at {url} has a new certificate, which the cluster knows and spot.yaml does not",
        "add this line under `pins` of {host} in spot.yaml, then systemctl reload spot:\n          - \"{new}\"",
    ),
    (
        "endpoint/stranger",
        "{host} at {url} shows a certificate that the cluster does not know as its own",
        "another machine answers at that address: check which one has {url}",
    ),
    (
        "endpoint/strange",
        "{host} at {url} shows a certificate that is not pinned in spot.yaml: {new}",
        "compare it with `pvenode cert info` on {host} itself; if they match, add this line under `pins` of {host} in spot.yaml, then systemctl reload spot:\n          - \"{new}\"",
    ),
    (
        "endpoint/public",
        "{host} at {url} shows a public certificate for {name}, which spot.yaml does not accept",
        "if that is its name, write this line for {host} in spot.yaml; then systemctl reload spot:\n    certificate_name: {name}",
    ),
    (
        "endpoint/not_public",
        "the certificate of {host} is not signed for {name} by a CA that this system trusts",
        "if it is one that `pvenode cert info` shows there, add this line for {host} in spot.yaml:\n    pins: [\"{new}\"]",
    ),
    ("certificate", "the certificate shown at {url}", ""),
    ("certificate/unread", "{why}", "try again"),
    (
        "certificate/undated",
        "the dates of {host}'s certificate cannot be read",
        "pvenode cert info",
    ),
    (
        "certificate/expired",
        "the certificate of {host} expired on {date}; it is {pinned}",
        RENEW,
    ),
    (
        "certificate/expires",
        "PVE renews {host}'s certificate before {date}; the new one has no pin, so spot rejects it",
        "use the cluster's CA instead of pins: copy `/etc/pve/pve-root-ca.pem` beside spot.yaml and write `ca: pve-root-ca.pem`",
    ),
    (
        "certificate/public",
        "the public certificate of {host} is pinned, so spot rejects it after its next renewal",
        "replace `pins` of {host} in spot.yaml by this line, then systemctl reload spot:\n    certificate_name: {name}",
    ),
    ("certificate/valid", "the certificate of {host} is valid until {date}; it is {pinned}", ""),
    ("version", "GET /version of {host}", ""),
    ("version/good", "{host} runs PVE {version}", ""),
    (
        "version/old",
        "{host} runs PVE {version}; spot is made for 8.4 and later",
        "ssh root@{host} 'apt update && apt full-upgrade'",
    ),
    (
        "version/too_old",
        "{host} runs PVE {version}, which is too old",
        "upgrade it to 8.4 or later",
    ),
    ("version/unknown", "the version of {host} is not known: {why}", "try again"),
    ("host_clock", "GET /nodes/{node}/time, against this machine's clock", ""),
    ("host_clock/right", "the clock of {host} agrees with this machine's", ""),
    (
        "host_clock/apart",
        "the clock of {host} is {apart} this machine's",
        "ssh root@{host} chronyc makestep",
    ),
    ("host_clock/unknown", "the clock of {host} is not known: {why}", "try again"),
    ("host_time_service", "GET /nodes/{node}/services", ""),
    ("host_time_service/runs", "{keeper} synchronises the clock of {host}", ""),
    (
        "host_time_service/none",
        "no known service synchronises the clock of {host}",
        "ssh root@{host} 'apt install chrony'",
    ),
    ("host_time_service/unknown", "the services of {host} are not known: {why}", "try again"),
    ("names", "comparing policies and spot.yaml with GET /cluster/status", ""),
    ("names/same", "policies, spot.yaml and the cluster name the same hosts", ""),
    ("names/unseen", "the cluster's hosts could not be seen", "fix the problem above first"),
    (
        "names/policy",
        "the policy names {host}, but the cluster has {known}",
        "use the host's node name in PVE, or set `node:` for it in its policy",
    ),
    (
        "names/config",
        "spot.yaml names {host}, which is not a node of the cluster; it has {known}",
        "take {host} out of `hosts:` in spot.yaml, or set its `node:` to its node name in PVE",
    ),
    (
        "names/no_address",
        "{host} has no address in spot.yaml, so nothing is powered off",
        "add these lines under `hosts:` in spot.yaml, then systemctl reload spot:\n    {host}:\n      url: \"https://{address}:8006\"\n      pins: [\"{pin}\"]",
    ),
    (
        "names/unmanaged",
        "no policy names {host}, so spot leaves it alone",
        "add `{host}: { tier: … }` under `hosts:` of a policy",
    ),
    // The API token.
    ("rights", "GET /access/permissions, against what the policies need", ""),
    ("rights/all", "the API token has all rights that spot needs", ""),
    (
        "rights/kept_on",
        "the API token may not power off {hosts}, which cannot sleep at present anyway",
        "`spot advise` says why; when that has changed, `spot setup` grants the right",
    ),
    (
        "rights/unknown",
        "the rights of the API token are not known{why}",
        "fix the problem above first",
    ),
    (
        "rights/missing",
        "the API token lacks {rights} on {path} ({uses})",
        "on any host (`spot rights {hosts}` prints the commands for all rights):{lines}",
    ),
    (
        "rights/inherited",
        "the user {user} lacks these rights too, and a new ACL on {path} would replace its others",
        "add them to the role that {user} has (`pveum acl list` shows which):",
    ),
    ("rights_unused", "GET /access/permissions, against all that spot ever uses", ""),
    ("rights_unused/none", "the API token has no right that spot does not use", ""),
    (
        "rights_unused/some",
        "the API token has rights that spot never uses: {rights}",
        "`spot rights` prints the commands that create a user with only the rights that spot needs; the present user is {user}",
    ),
    (
        "rights_unused/power",
        "the API token may power off {hosts}, which spot never does",
        "make the token read-only on those hosts:{lines}",
    ),
    // The votes.
    ("standalone", "GET /cluster/config/join of {host}", ""),
    ("standalone/alone", "{host} is in no cluster, so it has no quorum to keep", ""),
    (
        "standalone/member",
        "{host} is standalone according to spot.yaml, but is in a cluster with {others}",
        "remove `standalone: true` from spot.yaml, and name every host of the cluster there",
    ),
    (
        "standalone/unread",
        "it is not known whether {host} is in a cluster, so it stays on: {why}",
        "`pvesh get /cluster/config/join` on {host} shows what PVE answers",
    ),
    (
        "standalone/inside",
        "spot does not run outside {host}, so it never powers {host} off",
        "run spot on another machine, with `here: outside` in spot.yaml",
    ),
    ("evidence", "GET /nodes/{node}/report of {host}", ""),
    (
        "evidence/none",
        "{host} does not report its votes, so nothing is powered off: {why}",
        "ssh root@{host} pvecm status",
    ),
    ("quorum", "pvecm status and corosync.conf in every member's own report", ""),
    (
        "quorum/good",
        "{total} of {expected} votes are present and {needed} are needed, as every member shows",
        "",
    ),
    ("qdevice/votes", "the QDevice votes for every member", ""),
    (
        "qdevice/unlocated",
        "no policy says where the QDevice runs, so no guest is stopped while its vote is needed",
        "write `quorum: { qnetd: outside }` in a policy, or the VMID of the guest that runs corosync-qnetd",
    ),
    (
        "wait_for_all/guest",
        "spot runs in a guest, which wait_for_all lets start only once all hosts are on. So spot cannot wake them after a power cut",
        "run spot on the always-on host itself, or do without wait_for_all (`two_node` turns it on)",
    ),
    (
        "here_without_quorum/guest",
        "spot runs in a guest, which starts after a power cut only when enough other hosts are on",
        "run spot on a host or outside the cluster, or let every host start when power returns",
    ),
    ("votes", "GET /cluster/config/nodes, against the windows of the policies", ""),
    ("votes/enough", "the votes allow every power-off that the policies plan", ""),
    (
        "votes/unknown",
        "the configured votes are not known{why}",
        "fix the problem above first, and try again",
    ),
    ("votes/old_file", "{why}, so no host is powered off", "{remedy}"),
    ("votes/shared", "{why}, so spot keeps one of them on", ""),
    ("votes/short", "{why}", "spot quorum --advise"),
    ("uneven_votes", "GET /cluster/config/nodes and GET /cluster/resources", ""),
    (
        "uneven_votes/alone",
        "{host} alone has the majority of votes, so the cluster stops when {host} fails",
        "spot quorum --advise (a QDevice is the real solution)",
    ),
    (
        "uneven_votes/shared",
        "{host} alone has most votes; cut off from the others, it still writes to shared {storages}",
        "spot quorum --advise (a QDevice is the real solution); never add high availability to it",
    ),
    // Waking.
    ("wake_interface", "the network interfaces of this machine", ""),
    (
        "wake_interface/only",
        "wake-up packets go to {addresses} and nowhere else",
        "remove `wake_only` from spot.yaml to wake real hosts",
    ),
    (
        "wake_interface/none",
        "no network interface is up, so no wake-up packet can be sent",
        "run spot in the same network segment as the hosts (in a container: host networking)",
    ),
    ("wake_interface/good", "wake-up packets are sent through {interfaces}", ""),
    ("wake_interface/unknown", "{why}", "ip address"),
    (
        "wake_interface/frames",
        "{host} is woken through {interface}, which has no IPv4 address here",
        "only raw frames leave through it; they need CAP_NET_RAW: see deploy/raw-frames.conf",
    ),
    (
        "wake_interface/missing",
        "{host} is woken through {interface}, which does not exist or is not up",
        "correct `wake.interface` of {host} in its policy: {interfaces}",
    ),
    ("wake_mac", "`mac` of {host}, its node config and its report", ""),
    ("wake_mac/good", "{host} has the MAC address {macs} that its policy names", ""),
    (
        "wake_mac/none",
        "{host} has no `mac` in its policy, so it can never be woken",
        "add `mac:` to {host}; while it is on: ssh root@{host} ip -br link",
    ),
    (
        "wake_mac/off",
        "{host} is off, so its MAC address {macs} cannot be checked",
        "try again while it is on",
    ),
    (
        "wake_mac/unasked",
        "{host} could not be asked, so its MAC address {macs} cannot be checked",
        "fix the problem above first",
    ),
    ("wake_mac/not_in_pve", "PVE has no MAC address for {host}, so `pvenode wakeonlan` cannot wake it without spot", "run this on {host}: pvenode config set --wakeonlan {mac}"),
    (
        "wake_mac/differs",
        "PVE would wake {host} at {theirs}, and the policy at {macs}",
        "`ip -br link` on {host} shows which is right; then correct the policy, or there: pvenode config set --wakeonlan {macs}",
    ),
    (
        "wake_mac/strange",
        "PVE would wake {host} at {theirs}, which is not one of its network cards",
        "`pvenode config set --wakeonlan MAC` on {host}, with one of its own: {own}",
    ),
    ("wake_mac/unknown", "the network cards of {host} are not known", "try again"),
    (
        "wake_mac/wrong",
        "{host} has no network card {mac}",
        "correct `mac:` of {host} in its policy; its network cards: {own}",
    ),
    (
        "upkeep",
        "the ZFS pools and certificates of {host}, or spot's last reading while it is off",
        "",
    ),
    (
        "upkeep/good",
        "no scrub of the ZFS pools of {host} is overdue: {pools}",
        "",
    ),
    (
        "upkeep/forbidden",
        "the API token may not read the ZFS pools of {host}, so no scrub or resilver keeps it on",
        "if {host} uses ZFS, grant the token `Sys.Audit` on `/`",
    ),
    (
        "upkeep/unread",
        "{host} stays on as long as its ZFS pools cannot be read: {why}",
        "check `zpool status` on {host}, or set `inhibit: {zfs: false}` for it",
    ),
    ("wake_card", "the output of `ethtool` in the report of {host}", ""),
    (
        "wake_card/armed",
        "Wake-on-LAN is enabled on card {card} of {host}",
        "",
    ),
    (
        "wake_card/disarmed",
        "Wake-on-LAN is disabled on card {card} of {host}",
        ENABLE_FOR_GOOD,
    ),
    (
        "wake_card/auto",
        "{card} is in no bridge, so it also needs the line `auto {card}` in /etc/network/interfaces.",
        "",
    ),
    (
        "wake_card/no_longer",
        "{finding}. This has changed since its last wake, so {host} stays on",
        "",
    ),
    (
        "wake_card/unplugged",
        "card {card} of {host} has no link, so no wake-up packet reaches it",
        "check its cable, or write the address of a connected card as `mac:` of {host}.",
    ),
    (
        "wake_card/bonded",
        "card {card} of {host} is in a bond, and may listen only for its own address when off",
        "add {mac} to the list under `mac:` of {host} in its policy",
    ),
    (
        "wake_card/missing",
        "no physical card of {host} has the MAC address of its policy",
        "write a card's address as `mac:` of {host}, not that of a bridge; its cards: {own}",
    ),
    (
        "wake_card/unsupported",
        "card {card} of {host} does not support magic packets, according to its driver",
        "turn on Wake-on-LAN in the firmware; or use another card, a BMC or a smart plug",
    ),
    (
        "wake_card/unlisted",
        "the report of {host} has no physical card with its MAC address, so none was checked",
        "`ethtool IFACE` on {host} should show `Wake-on: g`",
    ),
    (
        "wake_card/unknown",
        "the report of {host} does not say whether Wake-on-LAN is enabled on its card {card}",
        "PVE reports that since 9.2.7; `ethtool {card}` on {host} should show `Wake-on: g`",
    ),
    (
        "wake_proven/untested",
        "{host} has not passed a test wake, so spot does not power it off by itself",
        "spot test-wake {host}",
    ),
    ("wake_proven", "the entries about {host} in spot's history", ""),
    (
        "wake_proven/vouched",
        "{host} can be woken, according to its policy (`wake: { proven: true }`)",
        "",
    ),
    ("wake_proven/seen", "spot has woken {host} by Wake-on-LAN before", ""),
    (
        "wake_proven/changed",
        "{host} has woken by packet, but `mac:` or `wake:` has changed since",
        "spot test-wake {host}",
    ),
    ("wake_proven/lost", "{host} may no longer wake by packet: {why}", ENABLE_AND_TEST),
    (
        "wake_proven/never",
        "{host} has not passed a test wake, so spot does not power it off by itself",
        ENABLE_AND_TEST,
    ),
    // What else needs a host.
    ("busy_while", "asking check `{check}` of spot.yaml about {host}", ""),
    (
        "busy_while/undefined",
        "the policy of {host} names the check `{check}`, but spot.yaml has no such check",
        "add `{check}` under `checks:` in spot.yaml, or {host} is never powered off",
    ),
    (
        "busy_while/off",
        "{host} is off, so `{check}` was not run for it",
        "try again while it is on",
    ),
    (
        "busy_while/unasked",
        "{host} could not be asked, so `{check}` was not run for it",
        "fix the problem above first",
    ),
    (
        "busy_while/no_service",
        "no service runs, so `{check}` is tried as your user, without the service's sandbox",
        "run spot doctor again while the service runs",
    ),
    ("busy_while/untried", "the service could not try `{check}`: {why}", "{remedy}"),
    (
        "busy_while/privileged",
        "`{check}` runs {program}, which fails in the service's sandbox; that counts as not in use",
        "use a command that the user spot may run itself, such as ssh with a key of its own",
    ),
    ("busy_while/busy", "`{check}` reports {host} as in use", ""),
    ("busy_while/idle", "`{check}` reports {host} as idle", ""),
    (
        "busy_while/unclear",
        "`{check}` gives no clear answer, so {host} is never powered off: {why}",
        "a command exits with 0 for in use and with 1 for idle; a URL answers 200, or 204 for idle",
    ),
    ("hook", "hook `{hook}` of spot.yaml, without running it", ""),
    (
        "hook/undefined",
        "the policy gives {host} the hook `{hook}`, but spot.yaml has no such hook",
        "add `{hook}` under `hooks:` in spot.yaml",
    ),
    (
        "hook/no_program",
        "{program} of hook `{hook}` is not a program that can be run",
        "correct its path under `hooks:` in spot.yaml, or `chmod +x {program}`",
    ),
    (
        "hook/hidden",
        "the service cannot run {program} of hook `{hook}`, although you can",
        "let the user spot run it; the service does not see /root, /home and /tmp",
    ),
    ("hook/defined", "the hook `{hook}` of {host} is defined", ""),
    ("door_capability", "the status of the running service", ""),
    ("door_capability/granted", "the service may listen at the addresses of guests", ""),
    (
        "door_capability/unknown",
        "doors with `ports` need the capability CAP_NET_RAW; start the service to check for it",
        "",
    ),
    (
        "door_capability/missing",
        "the service lacks the capability CAP_NET_RAW, so doors with `ports` wake nothing",
        "in a container, add NET_RAW to `cap_add` and run it as root, as compose.yaml shows; else:\n    \
         mkdir -p /etc/systemd/system/spot.service.d\n    \
         cp /usr/share/doc/spot/examples/raw-frames.conf /etc/systemd/system/spot.service.d/\n    \
         systemctl daemon-reload && systemctl restart spot",
    ),
    ("door_address", "door `{door}` of spot.yaml, this machine's interfaces, and ARP requests", ""),
    ("door_address/good", "door {door} can listen for {address} on {interface}", ""),
    ("door_address/unseen", "the network cards of the guest or machine of door {door} could not be read", ""),
    (
        "door_address/unasked",
        "only root can check whether another device has {address}",
        "run spot doctor as root",
    ),
    (
        "door_address/wireless",
        "door {door} would listen on {interface}, and Wi-Fi passes on no frames for other devices",
        "connect the machine of spot by cable",
    ),
    (
        "door_address/silent",
        "the guest or machine of door {door} is on, but nothing answers at {address}",
        "correct the `address` of door {door}, and make it fixed or reserve it in your DHCP server",
    ),
("door_address/plain_bridge", "door {door} listens on {bridge}.{vlan}, but {bridge} is not VLAN-aware", "move that address to the bridge {bridge}v{vlan}, or make {bridge} VLAN-aware"),
("door_mac_filter", "`here` and the doors of spot.yaml", ""),
("door_mac_filter/unknown", "if PVE's firewall is on for guest {guest}, its MAC filter blocks doors with `ports`", "set Firewall > Options > MAC filter to No for guest {guest}, in which spot runs"),
("guest_use", "the rules and configurations of guests with a door or with `in_use`", ""),
("guest_use/maybe_uncounted", "if the PCI device of guest {guest} is a network card, PVE does not count its traffic", "in that case, let a signal say when it is in use: `in_use.when` in its rule"),
("guest_use/outside_hours", "a door starts guest {guest} outside its `run` hours too", ""),
    ("door", "door `{door}` of spot.yaml, and the cluster", ""),
    ("door/guest", "door {door} starts guest {guest}", ""),
    ("door/unseen", "door {door} is for guest {guest}, but no guest could be seen", "spot status"),
    (
        "door/nameless",
        "door {door} is for guest {guest}, but no guest that can be seen now has that name",
        "correct the name, or write its number: PVE shows no guest names for a host that is off",
    ),
    (
        "door/ambiguous",
        "door {door} is for guest {guest}, but several guests have that name",
        "write the number of one as `guest:` of door {door} in spot.yaml",
    ),
    ("door/host", "door {door} wakes {host}", ""),
    ("signal", "reading signal `{signal}` of spot.yaml once", ""),
    ("signal/guest_off", "{signal} is not read now, because no guest that provides it runs", ""),
    ("signal/read", "signal {signal} is {value}", ""),
    ("signal/listed", "signal {signal} is {value}; {list}", ""),
    ("signal/later", "signal {signal} has no value yet; {list}", ""),
    (
        "signal/list",
        "its list has {count} values until {until}. The lowest is {lowest} from {lowest_from}, the highest {highest} from {highest_from}",
        "",
    ),
    (
        "signal/odd",
        "signal {signal} is {value}, which cannot be compared by `{condition}`",
        "correct the policy, or `{signal}` under `signals:` in spot.yaml",
    ),
    (
        "signal/unread",
        "signal {signal} cannot be read: {why}",
        "correct `{signal}` under `signals:` in spot.yaml, or start its source",
    ),
    ("signal/condition", "`{condition}` of the policies, and spot.yaml", ""),
    // PVE's own jobs.
    ("backup_jobs", "GET /cluster/backup, against `for_backups`", ""),
    ("backup_jobs/seen", "the API token can see PVE's backup jobs ({count})", ""),
    (
        "backup_jobs/unread",
        "PVE's backup jobs cannot be read, so hosts with `for_backups` stay on: {why}",
        "remove that cause, and try again",
    ),
    ("backup_jobs/late", "no host listed PVE's backup jobs in time", "try again"),
    ("ha", "GET /cluster/ha/resources and GET /cluster/options", ""),
    ("ha/unknown", "whether the HA manager runs guests is not known: {why}", "try again"),
    ("ha/none", "the HA manager runs no guest", ""),
    (
        "ha/one_by_one",
        "spot moves HA guests one by one, because PVE's API offers no maintenance mode",
        "",
    ),
    (
        "ha/balances",
        "the HA manager balances guests by itself, and may fill a host that spot has just emptied",
        "`ha-manager set SID --auto-rebalance 0` for each guest of hosts that sleep; or Datacenter → Options → Cluster Resource Scheduling",
    ),
    ("ha/migrates", "the HA manager runs {guests} and migrates them when a host shuts down", ""),
    (
        "ha/stops",
        "the HA manager runs {guests}; its shutdown policy `{policy}` stops them with their host",
        "in Datacenter → Options → HA Settings, or `pvesh set /cluster/options --ha shutdown_policy=migrate`",
    ),
    ("ha/policy_unknown", "the shutdown policy of the HA manager is not known: {why}", "try again"),
    ("moves", "the configuration of each guest that may be moved, against its rule and hosts", ""),
    ("moves/none", "spot found nothing on the target hosts that would prevent a guest's migration", ""),
    ("moves/unread", "{count} guests could not be checked: {why}", "try again"),
    ("moves/target", "guest {guest} prefers a host that it cannot move to: {why}", "{remedy}"),
    (
        "moves/optional",
        "container {guest} mounts {mounts} as optional, so it may move to a host that lacks it",
        "if it needs that, remove `optional` from its `lxc.mount.entry` in /etc/pve/lxc/{guest}.conf, and it stays on its host; if not, delete the line",
    ),
    (
        "moves/hook_unseen",
        "spot cannot see which hosts have {volume}, the hook script of guest {guest}",
        "keep the script on a shared storage, or on every host. PVE lists scripts only to a token that may also delete the volumes of {storage}; to allow that:
    pveum role add SpotSnippets --privs Datastore.Audit,Datastore.Allocate
    pveum acl modify /storage/{storage} --roles SpotSnippets --tokens '{token}'
    pveum acl modify /storage/{storage} --roles SpotSnippets --users '{user}'",
    ),
    (
        "moves/ha_bandwidth",
        "the HA manager ignores the `bandwidth` of your policy when it migrates {guests}",
        "set a limit for migrations in Datacenter → Options → Bandwidth Limits",
    ),
    (
        "moves/ha_timeout",
        "the HA manager stops container {guest} hard if it takes over 60 s to shut down for a move",
        "if it needs longer: `ha-manager set ct:{guest} --state ignored`",
    ),
    ("replication", "GET /cluster/replication, against the policies", ""),
    ("replication/unknown", "replication jobs are not known: {why}", "try again"),
    ("replication/none", "no replication runs while its target may be off", ""),
    (
        "replication/fails",
        "guest {guest} is replicated to {host} (`{schedule}`); while {host} is off, PVE mails each failure",
        "let it run inside a window of {host}{windows}: pvesr update {job} --schedule '…'",
    ),
    ("backups", "GET /cluster/backup, against the windows of the policies", ""),
    ("backups/unknown", "backup jobs are not known: {why}", "try again"),
    ("backups/fit", "every host that a backup needs is on for it", ""),
    (
        "backups/off",
        "backup {job} (`{schedule}`) needs {host}, which no window keeps on then{after}",
        "add a policy: `{ name: backups-{host}, hosts: [{host}], for_backups: { storage: {storage} } }`",
    ),
    (
        "serves",
        "GET /storage and the addresses in the hosts' reports, against `serves` of the policies",
        "",
    ),
    ("needs", "the guests' configurations, against `needs` and `serves` of their rules", ""),
    ("problems", "the service's list of problems, or its journal if it does not run", ""),
    ("problems/none", "the service knows of no open problem", ""),
    ("problems/open", "open since {since}: {sentence}", "{remedy}"),
    ("problems/accepted", "the policy accepts this problem: {sentence}", ""),
    (
        "needs/ambiguous",
        "guest {guest} needs {name}, but guests {guests} have that name",
        "write the VMID of the right guest in the policy instead of its name, or rename the others",
    ),
    ("needs/fit", "PVE's start order and storages agree with `needs` and `serves` in the guest rules", ""),
    ("serves/named", "every storage on a host that may be off is named in its policy", ""),
    ("serves/unknown", "the storages of PVE could not be read", "try again"),
];
