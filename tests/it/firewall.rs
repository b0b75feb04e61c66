//! `spot doctor` prints the rules that PVE's firewall lacks, with the token that `spot rights` makes.

use serde_json::Value;

use crate::fixture::Home;

const WORLD: &str = "
cluster: homelab
hosts:
  - { name: host1, votes: 3 }
  - { name: host2, mac: 'a8:a1:59:00:00:02' }
guests:
  - { vmid: 105, kind: ct, host: host1, config: { net0: 'name=eth0,bridge=vmbr0,firewall=1' } }
  - { vmid: 106, kind: ct, host: host1, config: { net0: 'name=eth0,bridge=vmbr0' } }
tokens:
  - { id: 'spot@pve!spot', secret: '11111111-2222-3333-4444-555555555555', rights: suffices }
firewall:
";
const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: high, mac: 'a8:a1:59:00:00:02', knock: true }
";
const LISTENERS: &str = "
page: { listen: '0.0.0.0:8010' }
doors:
  ssh: { host: host2, listen: '0.0.0.0:2222', to: '127.0.0.1:22' }
  local: { host: host2, listen: '127.0.0.1:2223', to: '127.0.0.1:22' }
";
const ON: &str = "  /cluster/firewall/options: { enable: 1 }\n";

/// What `doctor` finds about the firewall if `spot` runs `here`.
fn finding(here: &str, firewall: &str) -> Value {
    let home = Home::at_speed(&format!("{WORLD}{firewall}"), POLICY, 1);
    home.configure(|config| config.replace("here: outside", &format!("here: {here}")) + LISTENERS);

    let (_, out, errors) = home.spot(&["doctor", "--json"]);
    let document: Value = serde_json::from_str(&out).unwrap_or_else(|_| panic!("{out}{errors}"));

    let requests = home.read("requests.jsonl");
    assert!(["POST", "PUT"].iter().all(|method| !requests.contains(method)), "{requests}");

    let checks = document["checks"].as_array().expect("checks");
    checks.iter().find(|check| check["code"] == "firewall").cloned().unwrap_or_default()
}

fn commands(finding: &Value) -> Vec<&str> {
    assert_eq!(finding["state"], "warning", "{finding:#}");
    finding["remedy"].as_str().expect("a remedy").lines().skip(1).map(str::trim).collect()
}

#[test]
fn each_listener_gets_a_rule_for_the_local_subnet() {
    let rule = |rest: &str| {
        format!(
            "pvesh create /nodes/host1/firewall/rules --type in --action ACCEPT --enable 1 \
             --source 127.0.0.0/8 {rest}"
        )
    };
    let expected = [
        rule("--proto tcp --dport 8010 --comment 'the web UI (spot)'"),
        rule("--proto tcp --dport 2222 --comment 'door ssh (spot)'"),
        rule("--proto udp --dport 9,7,40000 --comment 'knocks (spot)'"),
    ];
    assert_eq!(commands(&finding("host1", ON)), expected);
}

#[test]
fn only_missing_rules_are_printed() {
    let rules = "
  /nodes/host1/firewall/rules:
    - { type: in, action: ACCEPT, enable: 0, proto: tcp, dport: '2222' }
    - { type: in, action: ACCEPT, enable: 1, proto: udp, dport: '2222' }
    - { type: out, action: ACCEPT, enable: 1 }
    - { type: in, action: ACCEPT, enable: 1, macro: SSH }
    - { type: in, action: ACCEPT, enable: 1, source: 127.0.0.9 }
    - { type: in, action: ACCEPT, enable: 1, proto: tcp, dport: '8000:8100', source: +admins }
  /cluster/firewall/rules:
    - { type: group, action: wake, enable: 1 }
    - { type: in, action: DROP, enable: 1 }
    - { type: in, action: ACCEPT, enable: 1, proto: tcp, dport: '2222' }
  /cluster/firewall/groups/wake:
    - { type: in, action: ACCEPT, enable: 1, proto: udp, source: 127.0.0.0/8 }
";

    let found = finding("host1", &format!("{ON}{rules}"));
    assert!(matches!(commands(&found)[..], [only] if only.contains("--dport 2222")), "{found:#}");
}

#[test]
fn a_rule_that_pve_skips_does_not_count() {
    let rules = "
  /nodes/host1/firewall/rules:
    - { type: in, action: DROP, enable: 1, errors: { sport: invalid port } }
    - { type: in, action: ACCEPT, enable: 1, proto: tcp, dport: '2222', source: gone, errors: { source: no such alias } }
    - { type: in, action: ACCEPT, enable: 1, proto: tcp, dport: '2222', source: 'fd00::/8', ipversion: 6 }
    - { type: group, action: all, enable: 1, errors: { log: invalid level } }
    - { type: in, action: ACCEPT, enable: 1, proto: tcp, dport: '8010', source: 127.0.0.0/8, ipversion: 4 }
    - { type: in, action: ACCEPT, enable: 1, proto: udp }
  /cluster/firewall/groups/all: [{ type: in, action: ACCEPT, enable: 1 }]
";

    let found = finding("host1", &format!("{ON}{rules}"));
    assert!(matches!(commands(&found)[..], [only] if only.contains("--dport 2222")), "{found:#}");
}

#[test]
fn a_guest_gets_the_rules_in_its_own_firewall() {
    let own = "  /nodes/host1/lxc/105/firewall/options: { enable: 1 }\n";
    let found = finding("{ vmid: 105 }", &format!("{ON}{own}"));
    let commands = commands(&found);
    let is_for_guest = |command: &&str| command.contains(" /nodes/host1/lxc/105/firewall/rules ");
    assert!(commands.len() == 3 && commands.iter().all(is_for_guest), "{found:#}");
}

#[test]
fn a_firewall_that_drops_nothing_needs_no_rule() {
    for (here, firewall) in [
        ("host1", "  /cluster/firewall/options: { enable: 0 }\n".to_owned()),
        ("host1", "  /cluster/firewall/options: { enable: 1, policy_in: ACCEPT }\n".to_owned()),
        ("host1", format!("{ON}  /nodes/host1/firewall/options: {{ enable: 0 }}\n")),
        ("{ vmid: 105 }", ON.to_owned()),
        (
            "{ vmid: 106 }",
            format!("{ON}  /nodes/host1/lxc/106/firewall/options: {{ enable: 1 }}\n"),
        ),
    ] {
        let found = finding(here, &firewall);
        assert_eq!(found["state"], "good", "{here}\n{firewall}{found:#}");
    }
}

#[test]
fn a_rule_counts_only_at_its_interface() {
    // The hosts of a simulated cluster are reached through `lo`.
    let rules = "
  /nodes/host1/firewall/rules:
    - { type: in, action: DROP, enable: 1, iface: vmbr1 }
    - { type: in, action: ACCEPT, enable: 1, proto: tcp, dport: '8010', iface: lo }
    - { type: in, action: ACCEPT, enable: 1, proto: tcp, dport: '2222', iface: vmbr1 }
    - { type: group, action: all, enable: 1, iface: vmbr1 }
    - { type: group, action: wake, enable: 1, iface: lo }
  /cluster/firewall/groups/all: [{ type: in, action: ACCEPT, enable: 1 }]
  /cluster/firewall/groups/wake: [{ type: in, action: ACCEPT, enable: 1, proto: udp }]
";

    let found = finding("host1", &format!("{ON}{rules}"));
    assert!(matches!(commands(&found)[..], [only] if only.contains("--dport 2222")), "{found:#}");
}

#[test]
fn aliases_and_ip_sets_stand_for_their_addresses() {
    let names = "
  /cluster/firewall/aliases:
    - { name: LAN, cidr: 127.0.0.0/8 }
    - { name: pve, cidr: 127.0.0.1 }
    - { name: vpn, cidr: 10.8.0.0/24 }
  /cluster/firewall/ipset: [{ name: home }, { name: abroad }]
  /cluster/firewall/ipset/home: [{ cidr: dc/lan }, { cidr: 127.0.0.9, nomatch: 1 }]
  /cluster/firewall/ipset/abroad: [{ cidr: 0.0.0.0/1 }, { cidr: lan, nomatch: 1 }]
  /nodes/host1/lxc/105/firewall/options: { enable: 1 }
  /nodes/host1/lxc/105/firewall/aliases: [{ name: vpn, cidr: 127.0.0.0/8 }]
  /nodes/host1/lxc/105/firewall/ipset: [{ name: own }]
  /nodes/host1/lxc/105/firewall/ipset/own: [{ cidr: vpn }]
";
    let host = ("host1", "/nodes/host1");
    let guest = ("{ vmid: 105 }", "/nodes/host1/lxc/105");

    for ((here, path), fields, missing) in [
        (host, "source: dc/lan", 0),
        (host, "source: +home", 0),
        (host, "source: +management", 0),
        (host, "source: vpn", 3),
        (host, "source: +dc/abroad", 3),
        (host, "source: +sdn/vnet0-all", 3),
        // Wake-up packets do not go to the host's own address.
        (host, "source: lan, dest: pve", 1),
        (guest, "source: +guest/own", 0),
        (guest, "source: dc/vpn", 3),
    ] {
        let rule = format!("{{ type: in, action: ACCEPT, enable: 1, {fields} }}");
        let found = finding(here, &format!("{ON}{names}  {path}/firewall/rules: [{rule}]\n"));
        let printed = if found["state"] == "good" { 0 } else { commands(&found).len() };
        assert_eq!(printed, missing, "{here}, {fields}: {found:#}");
    }
}
