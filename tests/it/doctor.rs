//! `spot doctor` on a simulated home with many faults: it finds each one, with the evidence and the
//! line that fixes it.

use std::fs;
use std::io::ErrorKind;
use std::net::{TcpListener, TcpStream};
use std::os::unix::fs::{PermissionsExt, chown};
use std::process::Command;

use nix::sys::socket::{Backlog, listen};
use serde_json::Value;

use crate::fixture::{Home, Shape, exit_and_output, run};

/// Faults: HA that stops its guests, a backup while its host is
/// off, votes that keep every host on, an old version, an invalid MAC address.
const WORLD: &str = "
cluster: homelab
hosts:
  - { name: host1, votes: 1, mac: 'a8:a1:59:00:00:01', version: '8.1.4' }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02', wakeonlan: 'a8:a1:59:00:00:22',
      pools: [{ name: tank, scrubbed_days_ago: 80 }], certificate: { ends_in_days: 5, acme: true } }
storages:
  - { name: nas, shared: true, kind: nfs, served_by: host2 }
guests:
  - { vmid: 100, kind: vm, name: router, host: host1, disks: [{ storage: nas }], ha: started }
backups:
  - { id: nightly, schedule: '02:30', storage: nas, node: host2, enabled: 1, next-run: 1798770600 }
tokens:
  - { id: 'spot@pve!spot', secret: '11111111-2222-3333-4444-555555555555', rights: suffices }
  - id: 'own@pve!spot'
    secret: '11111111-2222-3333-4444-555555555555'
    rights: { by: { '/': [Sys.Audit, Datastore.Audit, Pool.Audit, VM.Audit, VM.PowerMgmt, VM.Config.Disk] } }
  - id: 'ada@pve!spot'
    secret: '11111111-2222-3333-4444-555555555555'
    rights: { by: { '/': [Sys.Audit, Datastore.Audit, Pool.Audit, VM.Audit, VM.PowerMgmt] } }
    user_rights: full
  - id: 'bob@pve!spot'
    secret: '11111111-2222-3333-4444-555555555555'
    rights: { by: { '/': [Sys.Audit, Datastore.Audit, Pool.Audit, VM.Audit, VM.PowerMgmt] } }
    user_rights: { by: { '/': [Sys.Audit, Datastore.Audit, Pool.Audit, VM.Audit, VM.PowerMgmt, VM.Allocate] } }
";
const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: high, mac: 'a8:a1:59:00:00:0f', busy_while: [users, sessions] }
guests:
  - match: { any: true }
    prefer: [host2]
    otherwise: { hibernate: { else: keep-awake } }
";

/// A home with the policy above and its two checks, of which one cannot run.
fn faulty_home(world: &str) -> Home {
    let mut home = Home::at_speed(world, POLICY, 1);
    // The printed configuration contains the first token; this home uses that of `spot`.
    home.config = home.config.replace("ada@pve!spot", "spot@pve!spot");
    home.add_config(
        "checks:\n  users: { run: [/bin/sh, -c, exit 1] }\n  sessions: { run: [/bin/false-y] }\n",
    );
    home
}

#[test]
fn every_problem_is_reported_with_evidence_and_remedy() {
    let home = faulty_home(WORLD);
    let (code, out, _) = home.spot(&["doctor", "--json"]);
    assert_eq!(code, 1, "{out}");
    let document: Value = serde_json::from_str(&out).expect("JSON");
    Shape::named("doctor").holds(&document);

    let checks = document["checks"].as_array().expect("checks");
    let users = checks.iter().find(|check| check["sentence"] == "`users` reports host2 as idle");
    assert!(users.is_some_and(|check| check["state"] == "good"), "{document:#}");
    // Whether PVE's API has a maintenance mode depends on its version, which this check ignores.
    assert!(out.contains("HA guests one by one") && !out.contains("maintenance mode"), "{out}");

    for (code, state, sentence, remedy) in [
        ("version", "warning", "host1 runs PVE 8.1.4", "full-upgrade"),
        ("rights", "fault", "lacks VM.Config.Disk on /vms", "pveum acl modify /vms"),
        ("rights_unused", "warning", "may power off host1", "pveum acl modify /nodes/host1"),
        ("votes", "warning", "host2 can never be off", "spot quorum --advise"),
        ("wake_mac", "warning", "PVE would wake host2 at a8:a1:59:00:00:22", "--wakeonlan"),
        ("wake_mac", "fault", "host2 has no network card a8:a1:59:00:00:0f", "a8:a1:59:00:00:02"),
        ("wake_card", "warning", "no physical NIC of host2 has", "a8:a1:59:00:00:02 (eno1)"),
        ("upkeep", "warning", "no ZFS scrub of tank on host2", "`zpool scrub tank`"),
        ("upkeep", "warning", "the certificate of host2 expired", "pvenode acme cert renew"),
        ("wake_proven", "warning", "has not passed a test wake", "enable Wake-on-LAN for its NIC"),
        ("busy_while", "fault", "`sessions` gives no clear response, so host2", "exits with 0"),
        ("ha", "warning", "runs vm:100", "shutdown_policy=migrate"),
    ] {
        let found = checks
            .iter()
            .find(|check| {
                let holds = |key: &str, text: &str| {
                    check[key].as_str().is_some_and(|found| found.contains(text))
                };
                check["code"] == code && holds("sentence", sentence) && holds("remedy", remedy)
            })
            .unwrap_or_else(|| panic!("{code}: {sentence}\n{document:#}"));
        assert_eq!(found["state"], state, "{found:#}");
        assert_ne!(found["how"], "", "{found:#}");
    }
}

#[test]
fn printed_commands_have_the_name_of_the_node() {
    let world = WORLD.replace("name: host2,", "name: host2, version: '8.1.4',");
    let policy = "
timezone: UTC
hosts:
  cellar: { tier: low, node: host1 }
  attic: { tier: high, node: host2, mac: 'a8:a1:59:00:00:02' }
";
    let mut home = Home::at_speed(&world, policy, 1);
    home.config = home.config.replace("ada@pve!spot", "spot@pve!spot");

    let (_, out, errors) = home.spot(&["doctor", "--json"]);

    for expected in ["attic serves storage nas", "ssh root@host2 'apt"] {
        assert!(out.contains(expected), "{expected}: {out}{errors}");
    }
    for wrong in ["root@attic", "root@cellar", "/nodes/attic", "/nodes/cellar"] {
        assert!(!out.contains(wrong), "{wrong}: {out}");
    }
}

#[test]
fn the_running_service_is_asked_whether_it_can_send() {
    let policy = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: high, mac: 'a8:a1:59:00:00:02', wake: { password: { credential: wol } } }
";
    let home = Home::of(WORLD, policy);
    // Only the command has this credential, and the service does not.
    home.write_with_mode("wol", "aa:bb:cc:dd:ee:ff", 0o600);
    let has_error = || {
        let output = home
            .command(&["doctor", "--json"])
            .env("CREDENTIALS_DIRECTORY", home.path(""))
            .output()
            .unwrap();
        let report: Value = serde_json::from_slice(&output.stdout).unwrap();
        let checks = report["checks"].as_array().unwrap();
        checks.iter().any(|check| check["code"] == "wake_interface" && check["state"] == "fault")
    };
    assert!(!has_error());

    let _service = home.service();
    assert!(has_error());
    let (code, out) = home.run(&["test-wake", "host2", "--yes"]);
    assert!(code == 1 && out.contains("no wake-up packet can be sent"), "{out}");

    let (code, out) = home.run(&["down", "host2", "--from", "03:00", "--for", "2h"]);
    assert!(code == 0 && out.contains("host2 stays on, because no wake-up packet"), "{out}");
}

#[test]
#[ignore = "slow; tests/run doctor runs it"]
fn pveproxy_is_suspected_only_if_the_connection_is_refused() {
    let home = Home::at_speed(WORLD, "hosts: { host1: { tier: low } }", 1);
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    home.configure(|config| {
        config.replace(&home.cluster.url("host2"), &format!("https://{address}"))
    });
    let remedy = || {
        let (_, out, err) = home.spot(&["doctor", "--json"]);
        let report: Value = serde_json::from_str(&out).expect(&err);
        let mut checks = report["checks"].as_array().unwrap().iter();
        let error = checks.find(|check| check["code"] == "endpoint" && check["state"] == "fault");
        error.expect(&out)["remedy"].to_string()
    };

    // With a full queue, the kernel drops further attempts as a firewall would.
    listen(&listener, Backlog::new(0).unwrap()).unwrap();
    let _queued = TcpStream::connect(address).unwrap();
    let dropped = remedy();
    assert!(dropped.contains("firewall") && !dropped.contains("pveproxy"), "{dropped}");

    drop(listener);
    let refused = remedy();
    assert!(refused.contains("pveproxy") && !refused.contains("token"), "{refused}");
}

#[test]
fn a_guest_with_knock_in_another_vlan_is_reported() {
    let guests = "guests:
  - { vmid: 201, kind: vm, name: a, host: host1, config: { net0: 'virtio,bridge=vmbr0,tag=3020' } }
  - { vmid: 202, kind: vm, name: b, host: host1, config: { net0: 'virtio,bridge=vmbr0' } }
  - { vmid: 203, kind: vm, name: c, host: host1, config: { net0: 'virtio,bridge=vmbr0,tag=3030' } }
";
    let home = faulty_home(&WORLD.replace("guests:\n", guests));
    let rule = "guests:\n  - { match: { vmid: [201, 202] }, knock: true }\n";
    home.write("policies/home.yaml", &POLICY.replace("guests:\n", rule));

    let (_, out, _) = home.spot(&["doctor", "--json"]);
    assert_eq!(out.matches("knock_vlan").count(), 1, "{out}");
    assert!(out.contains("guest 201 is in VLAN 3020"), "{out}");
}

#[test]
fn what_a_guest_would_miss_on_another_host_is_reported() {
    let guests = "guests:
  - { vmid: 201, kind: ct, name: a, host: host1, disks: [{ storage: nas }], ha: started }
  - vmid: 203
    kind: ct
    name: c
    host: host1
    disks: [{ storage: nas }]
    config: { lxc.mount.entry: '/dev/dri dev/dri none bind,optional,create=dir' }
  - vmid: 202
    kind: vm
    name: b
    host: host1
    disks: [{ storage: nas }]
    config: { net0: 'virtio,bridge=vmbr1', hookscript: 'local:snippets/b.sh' }
";
    let equipped = "bridges: [vmbr1], snippets: ['local:snippets/b.sh']";
    let home =
        faulty_home(&WORLD.replace("guests:\n", guests).replace("version: '8.1.4'", equipped));
    let policy = POLICY.replace("prefer: [host2]", "prefer: [host2]\n    restart: true")
        + "\nmigrations: { bandwidth: 50 MiB/s }\n";
    home.write("policies/home.yaml", &policy);

    let (_, out, _) = home.spot(&["doctor"]);
    for expected in [
        "needs the bridge vmbr1, which host2 does not have",
        "cannot see which hosts have local:snippets/b.sh",
        "pveum acl modify /storage/local --roles SpotSnippets",
        "the HA manager cannot move container 201 if",
        "the HA manager ignores the `bandwidth`",
        "container 203 mounts /dev/dri",
    ] {
        assert!(out.contains(expected), "{expected}\n{out}");
    }
}

#[test]
fn a_host_missing_in_the_cluster_is_reported() {
    let home = faulty_home(WORLD);
    let host1 = home.config.lines().find(|line| line.starts_with("  host1:")).expect("there");
    let host9 = host1.replace("host1:", "host9:").replace("127.0.0.1:", "127.0.0.2:");
    home.configure(|config| config.replace(host1, &format!("{host1}\n{host9}")));

    let (code, said, _) = home.spot(&["doctor"]);
    assert!(code == 1 && said.contains("spot.yaml names host9, which is not a node"), "{said}");
    assert!(said.contains("take host9 out of `hosts:`"), "{said}");
}

/// PVE renews certificates about every two years. The pinned one is then outdated, but the cluster
/// knows the new one.
#[test]
fn a_renewed_certificate_is_reported_with_the_line_to_add() {
    let home = faulty_home(WORLD);
    let [first, second] = ["host1", "host2"].map(|host| home.cluster.fingerprint(host));
    let old = ["AB"; 32].join(":");
    home.configure(|config| config.replace(&second, &old));

    let (code, said, _) = home.spot(&["doctor"]);
    assert_eq!(code, 1, "{said}");
    assert!(said.contains("host2 at https://127.0.0.1"), "{said}");
    assert!(said.contains("has a new certificate, which the cluster knows"), "{said}");
    assert!(said.contains("add this line under `pins` of host2"), "{said}");
    assert!(said.lines().any(|line| line.trim() == format!("- \"{second}\"")), "{said}");

    // No trusted host is left to confirm the certificate, so a person must compare it.
    home.configure(|config| config.replace(&second, &old).replace(&first, &old));
    let (code, said, _) = home.spot(&["doctor"]);
    assert!(code == 1 && said.contains("`pvenode cert info` on host1"), "{said}");
    assert!(said.lines().any(|line| line.trim() == format!("- \"{first}\"")), "{said}");
}

#[test]
#[ignore = "slow; tests/run doctor runs it"]
fn a_refused_token_is_reported_once_for_all_hosts() {
    let home = faulty_home(WORLD);
    let wrong = [("SPOT_TOKEN", "11111111-2222-3333-4444-000000000000")];
    let output = home.command(&["doctor", "--json"]).envs(wrong).output();
    let (_, out, _) = exit_and_output(&output.expect("it runs"));
    let document: Value = serde_json::from_str(&out).expect("JSON");
    let checks = document["checks"].as_array().expect("checks");

    let is_refusal = |check: &&Value| {
        let sentence = check["sentence"].as_str().unwrap_or_default();
        sentence.contains("does not accept the token")
    };
    assert_eq!(checks.iter().filter(is_refusal).count(), 1, "{document:#}");
}

/// An entry on a path replaces the inherited ones, so the lines must include every right needed
/// there. They must not change an account that can do more than `spot`.
#[test]
#[ignore = "slow; tests/run doctor runs it"]
fn the_commands_that_grant_rights_fit_the_existing_roles() {
    let home = faulty_home(WORLD);
    let on_guests = |token: &str| -> (String, String) {
        home.configure(|config| config.replace("spot@pve!spot", token));
        let (_, out, _) = home.spot(&["doctor", "--json"]);
        let document: Value = serde_json::from_str(&out).expect("JSON");
        let checks = document["checks"].as_array().expect("checks").clone();
        let text = |check: &Value, key: &str| check[key].as_str().unwrap_or_default().to_owned();
        let found = checks
            .iter()
            .find(|check| {
                check["code"] == "rights" && text(check, "sentence").contains("VM.Migrate on /vms")
            })
            .unwrap_or_else(|| panic!("{document:#}"));
        (text(found, "sentence"), text(found, "remedy"))
    };

    // An entry on /vms would replace the owner's role on `/`, so the new role must be complete.
    let (_, remedy) = on_guests("own@pve!spot");
    let whole = "role add SpotGuest --privs VM.Audit,VM.Migrate,VM.PowerMgmt";
    assert!(remedy.contains(whole), "{remedy}");
    for subject in ["--tokens 'own@pve!spot'", "--users 'own@pve'"] {
        assert!(
            remedy.contains(&format!("acl modify /vms --roles SpotGuest {subject}")),
            "{remedy}"
        );
    }

    // An account of another person that already has the right, and one that does not.
    let (sentence, remedy) = on_guests("ada@pve!spot");
    assert!(sentence.contains("VM.Config.Disk"), "{sentence}");
    assert!(remedy.contains("--roles SpotHibernate --tokens 'ada@pve!spot'"), "{remedy}");
    assert!(!remedy.contains("--users"), "the user would lose the rest: {remedy}");

    let (_, remedy) = on_guests("bob@pve!spot");
    assert!(!remedy.contains("--users"), "the user would lose the rest: {remedy}");
    assert!(remedy.contains("--append --privs VM.Config.Disk,VM.Migrate"), "{remedy}");
}

/// The cluster is only contacted directly: a proxy would see the token, or could not reach hosts
/// that are right beside `spot`.
#[test]
fn proxy_variables_are_ignored() {
    let home = faulty_home(WORLD);
    let proxy = TcpListener::bind("127.0.0.1:0").expect("a port");
    let place = format!("http://{}", proxy.local_addr().expect("bound"));
    let names =
        ["HTTPS_PROXY", "https_proxy", "ALL_PROXY", "all_proxy", "HTTP_PROXY", "http_proxy"];
    let environment: Vec<(&str, &str)> = names.iter().map(|name| (*name, place.as_str())).collect();

    let (_, said) = run(home.command(&["doctor", "-v"]).envs(environment));
    assert!(said.contains("host1 answers at https://127.0.0.1"), "{said}");

    proxy.set_nonblocking(true).expect("set");
    let called = proxy.accept().map(|_| ()).map_err(|why| why.kind());
    assert_eq!(called, Err(ErrorKind::WouldBlock), "the proxy was contacted");
}

/// The output about the policies' repository: every line with that code, its sentence and its
/// remedy.
fn repository_checks(home: &Home, policies: &str) -> String {
    home.configure(|config| {
        config.replace("policies: policies\n", &format!("policies: {policies}\n"))
    });

    let (_, out, _) = home.spot(&["doctor", "--json"]);
    let document: Value = serde_json::from_str(&out).expect("JSON");
    let checks = document["checks"].as_array().expect("checks");

    checks
        .iter()
        .filter(|check| check["code"] == "repository")
        .map(|check| {
            let text = |key: &str| check[key].as_str().unwrap_or("nothing").to_owned();
            assert!(text("how").starts_with("git ls-remote"), "{check:#}");
            format!("{}: {} → {}", text("state"), text("sentence"), text("remedy"))
        })
        .collect::<Vec<String>>()
        .join("\n")
}

#[test]
#[ignore = "slow; tests/run doctor runs it"]
fn a_repository_that_cannot_be_fetched_is_reported_with_a_remedy() {
    let home = faulty_home(WORLD);
    assert!(home.config.contains("policies: policies\n"), "{}", home.config);
    let place = home.path("home.git");
    let git = |arguments: &[&str]| {
        let output = Command::new("git")
            .env("GIT_CONFIG_GLOBAL", "/dev/null")
            .env_remove("GIT_DIR")
            .current_dir(&place)
            .args(["-c", "user.name=Ada", "-c", "user.email=ada@example.org"])
            .args(arguments)
            .output()
            .expect("git runs");
        assert!(output.status.success(), "{arguments:?}: {output:?}");
    };

    fs::create_dir(&place).expect("made");
    git(&["init", "--quiet", "--initial-branch=main"]);
    git(&["commit", "--quiet", "--allow-empty", "-m", "empty"]);
    let place = place.display();

    let found = repository_checks(&home, &format!("{{ git: \"{place}\" }}"));
    assert_eq!(found, format!("good: branch main of {place}, policies can be reached → nothing"));

    let found = repository_checks(&home, &format!("{{ git: \"{place}\", branch: trunk }}"));
    assert!(found.starts_with("fault: ") && found.contains("no branch `trunk`"), "{found}");
    assert!(found.ends_with("→ look at `branch` in spot.yaml, or push it"), "{found}");

    // No process listens there, and HTTP can be read and changed on the way.
    let found = repository_checks(&home, "{ git: \"http://127.0.0.1:1/home.git\" }");
    assert!(
        found.contains("fault: branch main of http://127.0.0.1:1/home.git, policies cannot be"),
        "{found}"
    );
    assert!(
        found.contains("warning: policies come over a connection that others can tamper with"),
        "{found}"
    );

    let found =
        repository_checks(&home, "{ git: \"ssh://git@127.0.0.1:1/home.git\", key: deploy-key }");
    assert!(found.contains("deploy-key is not there → ssh-keygen -t ed25519"), "{found}");
}

#[test]
fn a_qdevice_whose_server_may_be_any_guest_is_reported_until_a_policy_names_its_place() {
    let home = faulty_home(&format!("{WORLD}qdevice: {{ algorithm: ffsplit, votes: 1 }}"));
    let line = "quorum: { qnetd: outside }";
    let (_, said, _) = home.spot(&["doctor"]);
    assert!(said.contains(line), "{said}");

    home.write("policies/home.yaml", &format!("{POLICY}{line}"));
    let (_, said, _) = home.spot(&["doctor"]);
    assert!(!said.contains(line), "{said}");
}

/// Like `ssh`, it runs its local command after a login, and ends with 255 after a refusal. It fails
/// if it is asked to open a session.
const SSH: &str = r#"#!/bin/sh
case "$*" in
*poweroff*) exit 1 ;;
-N*stranger*) echo "uid $(id -u): Host key verification failed." >&2; exit 255 ;;
-N*) for word; do case $word in -oLocalCommand=*) sh -c "${word#*=}" ;; esac; done ;;
esac
"#;

#[test]
fn the_ssh_login_of_a_machine_is_tried_as_the_user_of_the_service() {
    let home = faulty_home(WORLD);
    let port = TcpListener::bind("127.0.0.1:0").expect("a port");
    let ssh = home.path("ssh");
    let state = home.path("state");
    fs::write(&ssh, SSH).expect("written");
    fs::create_dir(&state).expect("made");
    for path in [home.folder.path(), &ssh] {
        fs::set_permissions(path, fs::Permissions::from_mode(0o755)).expect("it is ours");
    }

    // Only root can give the folder to another user.
    let user = match chown(&state, Some(65_534), None) {
        Ok(()) => 65_534,
        Err(_) => nix::unistd::getuid().as_raw(),
    };

    let address = port.local_addr().expect("its address");
    let ssh = ssh.display();
    let machine =
        |login| format!("{{ tcp: '{address}', off: {{ run: [{ssh}, {login}, poweroff] }} }}");
    let lines: Vec<_> = home.config.lines().filter(|line| !line.starts_with("state:")).collect();
    home.write(
        "spot.yaml",
        &format!(
            "{}\nstate: state\nmachines: {{ nas: {}, pc: {} }}\n",
            lines.join("\n"),
            machine("owner"),
            machine("stranger")
        ),
    );

    let (_, said, _) = home.spot(&["doctor", "-v"]);
    assert!(said.contains("can log in to nas by ssh"), "{said}");
    let refused = format!("{ssh} ended with 255: uid {user}: Host key verification failed");
    assert!(said.contains(&format!("cannot log in to pc by ssh: {refused}")), "{said}");
    assert!(said.contains(&format!("{ssh} stranger -N")), "{said}");
}

#[test]
fn a_machine_is_known_as_the_server_of_a_storage_by_its_address() {
    // A simulated machine has its name as its address.
    let world = "
hosts: [{ name: host1 }, { name: host2 }]
machines: [{ name: localhost, mac: 'a8:a1:59:00:00:08' }]
storages: [{ name: tank, shared: true, kind: nfs, served_by: localhost }]
tokens: [{ id: 'spot@pve!spot', secret: '11111111-2222-3333-4444-555555555555', rights: full }]
";
    let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let port = listener.local_addr().expect("its address").port();
    let filer = format!("filer: {{ tcp: 'localhost:{port}', off: {{ run: [/bin/true] }} }}");

    for (keys, expected) in [
        ("tier: medium", "filer serves storage tank: it has the address localhost"),
        ("tier: medium, serves: [{ storage: tank }]", "filer serves storage tank: its policy says"),
        ("tier: medium, serves: []", "no host, machine or guest was found to serve storage tank"),
    ] {
        let policy = format!(
            "hosts:\n  host1: {{ tier: low }}\n  host2: {{ tier: low }}\n  \
             filer: {{ {keys}, mac: 'a8:a1:59:00:00:08' }}\n"
        );
        let home = Home::at_speed(world, &policy, 1);
        home.configure(|config| config.replace("machines:\n", &format!("machines:\n  {filer}\n")));

        let (_, out, _) = home.spot(&["doctor", "-v"]);
        assert!(out.contains(expected), "{keys}\n{out}");
    }
}

#[test]
fn guests_that_need_each_other_get_the_commands_that_make_pve_fit() {
    let world = WORLD.replace("served_by: host2", "served_by_guest: 140").replace(
        "backups:",
        "  - { vmid: 140, kind: vm, name: truenas, host: host2 }
  - { vmid: 141, kind: ct, name: photos, host: host2, onboot: true, disks: [{ storage: nas }] }
backups:",
    );
    let home = faulty_home(&world);
    let rules = "guests:
  - { match: { name: truenas }, otherwise: shutdown, serves: [nas, tnak] }
  - { match: { name: photos }, needs: databse }";
    let policy = POLICY.replace("guests:", rules);
    home.write("policies/home.yaml", &policy);

    let (_, out, _) = home.spot(&["doctor"]);
    let out = out.split_whitespace().collect::<Vec<_>>().join(" ");
    for expected in [
        "qm set 140 --onboot 1 --startup order=1,up=60",
        "serves storage tnak by its rule",
        "guest 141 needs guest databse, which spot does not know",
    ] {
        assert!(out.contains(expected), "{expected}\n{out}");
    }
}

#[test]
fn quorum_says_that_the_host_of_the_qdevice_must_not_fail() {
    let by_policy = POLICY.replace("tier: low", "tier: low, serves: [{ qnetd: true }]");
    for (policy, server, expected) in [
        (by_policy.as_str(), "10.0.0.99", "loses its quorum if it loses host1."),
        (POLICY, "10.0.0.12", "loses its quorum if it loses host2."),
        (POLICY, "10.0.0.99", "keeps its quorum through any single failure"),
    ] {
        let device = format!("qdevice: {{ algorithm: ffsplit, votes: 1, server: {server} }}");
        let home = faulty_home(&format!("{device}{WORLD}"));
        home.write("policies/home.yaml", policy);

        let (_, out, err) = home.spot(&["quorum"]);

        assert!(out.contains(expected), "{expected}\n{out}{err}");
    }
}

#[test]
fn doctor_and_quorum_say_that_two_node_lets_no_host_sleep() {
    let home = faulty_home(&format!("two_node: true{WORLD}"));
    let (_, quorum, _) = home.spot(&["quorum"]);
    assert!(
        quorum.contains("2 needed by spot") && !quorum.contains("any single failure"),
        "{quorum}"
    );

    for said in [quorum, home.spot(&["doctor", "-v"]).1] {
        assert!(
            said.contains("does not rely on two_node") && said.contains("split brain"),
            "{said}"
        );
        assert!(!said.contains("1 needed"), "{said}");
    }
}

#[test]
fn backups_that_will_fail_or_skip_a_guest_are_reported() {
    let world = "
hosts: [{ name: host1, votes: 3 }, { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02' }]
storages: [{ name: nas, shared: true, kind: nfs }, { name: dump, kind: dir, content: backup }]
guests:
  - { vmid: 100, kind: vm, host: host1, disks: [{ storage: nas }], state: hibernated }
  - { vmid: 130, kind: vm, host: host2, disks: [{ storage: nas }] }
  - { vmid: 131, kind: vm, host: host2, disks: [{ storage: nas }] }
backups:
  - { id: first, schedule: '02:00', storage: dump, node: host1, vmid: '100,999' }
  - { id: cold, schedule: '03:00', storage: dump, node: host2, vmid: '130', mode: stop }
  - { id: warm, schedule: '12:00', storage: dump, vmid: '131' }
tokens: [{ id: 'spot@pve!spot', secret: '11111111-2222-3333-4444-555555555555', rights: suffices }]
";
    let policy = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02' }
guests:
  - { match: { vmid: [130, 131] }, prefer: [host2], otherwise: { hibernate: { else: shutdown } } }
policies:
  - { name: backups, hosts: [host2], for_backups: { storage: dump } }
";

    let (_, out, _) = Home::at_speed(world, policy, 1).spot(&["doctor"]);
    let out = out.split_whitespace().collect::<Vec<_>>().join(" ");
    for expected in [
        "cannot back up guest 100. It was hibernated manually on host1",
        "job cold has mode stop",
        "backup job first lists guest 999",
        "backup job first does not wake host2",
        "`serves: [{ storage: dump, busy_when: backups }]`",
    ] {
        assert!(out.contains(expected), "{expected}\n{out}");
    }
    assert!(!out.contains("cannot back up guest 131"), "spot resumes that one\n{out}");
}

#[test]
fn doctor_and_check_name_the_quiet_hours_that_cost_a_backup() {
    let world = "
hosts:
  - { name: host1, votes: 3, always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02', state: off }
storages: [{ name: dump, content: 'images,backup' }]
guests: [{ vmid: 130, kind: vm, host: host2, state: stopped, disks: [{ storage: dump }] }]
backups: [{ id: nightly, schedule: '03:00', storage: dump, all: 1 }]
tokens: [{ id: 'spot@pve!spot', secret: '11111111-2222-3333-4444-555555555555', rights: suffices }]
";
    let policy = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02', quiet: [{ from: '22:00', to: '07:00' }] }
policies:
  - { name: backups, hosts: [host2], for_backups: { storage: dump } }
";

    let home = Home::at_speed(world, policy, 1);
    for command in [&["doctor"][..], &["check", "--live"]] {
        let (_, out, err) = home.spot(command);
        let said = format!("{out} {err}").split_whitespace().collect::<Vec<_>>().join(" ");
        for expected in ["its `quiet` hours prevent the wake", "shorten `quiet` of host2"] {
            assert!(said.contains(expected), "{command:?}: {expected}\n{said}");
        }
    }
}

#[test]
fn the_command_for_all_permissions_includes_those_for_hibernation() {
    let world = WORLD.replace(
        "host: host1, disks: [{ storage: nas }], ha: started",
        "host: host2, disks: [{ storage: nas }]",
    );

    let (_, out, _) = faulty_home(&world).spot(&["doctor", "--json"]);
    assert!(out.contains("`spot rights --hibernate nas"), "{out}");
}

#[test]
fn doctor_and_quorum_warn_of_the_missing_spare_vote_without_a_service() {
    let world = "
hosts: [{ name: host1 }, { name: host2 }, { name: host3, mac: 'a8:a1:59:00:00:03' }]
storages: [{ name: nas, shared: true, kind: nfs }]
guests: [{ vmid: 100, kind: vm, host: host1, disks: [{ storage: nas }], ha: started }]
tokens: [{ id: 'spot@pve!spot', secret: '11111111-2222-3333-4444-555555555555', rights: suffices }]
";
    let hosts = "
hosts:
  host1: { tier: low }
  host2: { tier: low }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03' }
";

    for (more, is_warned) in [
        ("", false),
        ("quorum: { spare: 0 }", true),
        ("quorum: { spare: 0 }\naccept: [ha_no_spare_vote]", false),
    ] {
        let home = Home::of(world, &format!("{hosts}{more}\n"));
        for command in ["doctor", "quorum"] {
            let (_, out, _) = home.spot(&[command]);
            assert_eq!(out.contains("the cluster has HA guests"), is_warned, "{more}: {out}");
        }
    }
}

#[test]
fn doctor_finds_a_nas_in_a_guest_and_does_not_offer_it_as_a_machine() {
    let world = "
hosts:
  - { name: host1, votes: 3, always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02' }
storages:
  - { name: local-lvm, kind: lvmthin }
  - { name: tank, kind: nfs, shared: true, served_by_guest: 210, server: 198.51.100.3 }
  - { name: films, kind: nfs, shared: true, served_by: host2, server: host2.home.arpa }
  - { name: attic, kind: nfs, shared: true, server: 198.51.100.4 }
guests:
  - { vmid: 100, kind: vm, host: host1, disks: [{ storage: films }] }
  - vmid: 210
    kind: ct
    host: host2
    disks: [{ storage: local-lvm }]
    config: { net0: 'name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:09:03,ip=198.51.100.3/24' }
tokens: [{ id: 'spot@pve!spot', secret: '11111111-2222-3333-4444-555555555555', rights: suffices }]
";
    let policy = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02' }
guests: [{ match: { any: true }, otherwise: shutdown, in_use: { cpu: 5% } }]
";

    let (_, out, _) = Home::at_speed(world, policy, 1).spot(&["doctor", "-v"]);
    let said = out.split_whitespace().collect::<Vec<_>>().join(" ");
    for expected in [
        "guest 210 serves storage tank: it has the address 198.51.100.3",
        "host2 serves storage films: it is named like the server host2.home.arpa",
        "was found to serve storage attic",
    ] {
        assert!(said.contains(expected), "{expected}\n{said}");
    }

    let offered = ["tank", "films", "attic"]
        .map(|storage| said.contains(&format!("serves {storage}, and could be off")));
    assert_eq!(offered, [false, false, true], "{said}");
}
