//! `spot setup` repairs and renews the API token, and `spot rights` follows PVE's token policy.

use std::fs;
use std::process::Command;

use super::{Host, SYSTEMCTL, now};
use crate::fixture::{PROGRAM, SECRET, run};

const SECOND_SECRET: &str = "22222222-2222-3333-4444-555555555555";
const WRONG_SECRET: &str = "99999999-2222-3333-4444-555555555555";
const CREDENTIAL: &str = "etc/credentials/pve-token";
/// The simulated cluster accepts the tokens that `pveum` is going to create.
const WORLD: &str = "
cluster: homelab
hosts:
  - { name: host1, votes: 3, mac: 'a8:a1:59:00:00:01', always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02' }
tokens:
  - { id: 'spot@pve!spot', secret: '11111111-2222-3333-4444-555555555555' }
  - { id: 'spot@pve!spot2', secret: '22222222-2222-3333-4444-555555555555' }
  - { id: 'spot@pve!spot3', secret: '33333333-2222-3333-4444-555555555555', rights: { by: {} } }
";
const USER: &str = "user:spot@pve:1:0::::::\nacl:1:/storage/nas:spot@pve:SpotStore:\n";
const DAY: i64 = 86_400;
const RESTART: &str = "systemctl restart spot\n";

/// A host after step 1. As under systemd, the service gets a copy of the credentials at its start.
fn connected(world: &str) -> Host {
    let host = Host::of(world);
    let copy =
        "rm -rf copies; cp -a etc/credentials copies\nCREDENTIALS_DIRECTORY=copies flock --no";
    host.home.write_with_mode("bin/systemctl", &SYSTEMCTL.replace("flock --no", copy), 0o755);
    let (_, said, ran) = host.setup(&["--connect=yes", "--accept=no"]);
    assert!(ran.ends_with("systemctl enable --now spot\n"), "{said}");
    host
}

/// The output and the commands of a run that ends after the token, at the advice.
fn repair(host: &Host) -> (String, String) {
    let (code, said, ran) = host.setup(&["--connect=yes", "--accept=no"]);
    assert!(code == 1 && said.contains("Step 2 of 5"), "{code}: {said}");
    assert!(!ran.contains("remove") && !ran.contains("regenerate"), "{ran}");
    assert!(!said.contains(SECOND_SECRET), "{said}");
    (said, ran)
}

/// The days from now until the `--expire` in `commands`.
fn days_until_expiry(commands: &str) -> i64 {
    let rest = commands.split_once("--expire ").unwrap_or_else(|| panic!("{commands}")).1;
    let expiry: i64 = rest.split_whitespace().next().and_then(|at| at.parse().ok()).expect(rest);
    (expiry - now().as_second() + DAY - 1) / DAY
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn a_token_with_a_wrong_secret_is_left_alone_and_a_numbered_one_takes_over() {
    let host = connected(WORLD);
    let token = "token:spot@pve!spot:0:1::\nacl:0:/vms:spot@pve!spot:SpotGuest,SpotHibernate:\n";
    host.home.write("pve/user.cfg", &format!("{USER}{token}"));
    host.home.write("pve/datacenter.cfg", &format!("token-policy: max-lifetime={}\n", 30 * DAY));
    host.home.write(CREDENTIAL, WRONG_SECRET);
    host.home.write("secret", SECOND_SECRET);

    let (code, said, ran) = host.setup(&[]);
    assert!(code == 2 && said.contains("--connect yes") && ran.is_empty(), "{code}: {said}");
    assert!(said.contains("token spot@pve!spot, because its secret is wrong"), "{said}");

    host.home.write("broken", "");
    let (code, said, ran) = host.setup(&["--connect=yes"]);
    assert!(code == 2 && ran.contains("token add spot@pve spot2 "), "{code}: {said}");
    assert_eq!(days_until_expiry(&ran), 30);
    fs::remove_file(host.home.path("broken")).expect("removed");

    let acl = "/vms --roles SpotGuest,SpotHibernate --tokens spot@pve!spot2 --propagate 0";
    assert_eq!(repair(&host).1, format!("pveum acl modify {acl}\n{RESTART}"));
    assert!(host.text("etc/spot.yaml").contains("id: \"spot@pve!spot2\""));
    assert_eq!(host.text("copies/pve-token").trim(), SECOND_SECRET);
    assert_eq!(repair(&host).1, "");
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn a_removed_token_and_its_acls_are_restored() {
    let host = connected(WORLD);
    let acl = "pveum acl modify /storage/nas --roles SpotStore --tokens spot@pve!spot";
    let add = "pveum user token add spot@pve spot --privsep 1 --output-format json";

    for (secret, cause) in [(Some(WRONG_SECRET), "it does not exist"), (None, "is missing")] {
        host.home.write("pve/user.cfg", USER);
        match secret {
            Some(secret) => host.home.write(CREDENTIAL, secret),
            None => fs::remove_file(host.home.path(CREDENTIAL)).expect("removed"),
        }

        let (said, ran) = repair(&host);
        assert!(said.contains(cause), "{said}");
        assert_eq!(ran, format!("{add}\n{acl}\n{RESTART}"));
        assert_eq!(host.text(CREDENTIAL).trim(), SECRET);
    }

    // The owner has created a token and saved its secret, but has granted it nothing.
    host.home.write("pve/user.cfg", &format!("{USER}token:spot@pve!spot3:0:1::\n"));
    host.home.write(CREDENTIAL, "33333333-2222-3333-4444-555555555555");
    host.home.write("etc/spot.yaml", &host.text("etc/spot.yaml").replace("!spot", "!spot3"));
    let (_, said, ran) = host.setup(&["--connect=yes", "--accept=no"]);
    assert_eq!(ran, format!("{acl}3\n{RESTART}"), "{said}");
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn an_expired_token_is_replaced_if_pve_refuses_it_after_an_extension() {
    let host = connected(WORLD);
    host.home.write("pve/user.cfg", &format!("{USER}token:spot@pve!spot:{DAY}:1::\n"));
    host.home.write(CREDENTIAL, WRONG_SECRET);
    host.home.write("secret", SECOND_SECRET);

    let (said, ran) = repair(&host);
    assert!(said.contains("because it expired on 1970-01-02"), "{said}");
    assert!(ran.starts_with("pveum user token modify spot@pve spot --expire "), "{ran}");
    assert!(said.contains("spot now uses the API token spot@pve!spot2."), "{said}");
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn a_token_that_expires_soon_is_renewed_but_stops_no_script() {
    let host = connected(&WORLD.replacen("555' }", "555', expires_in_days: 9 }", 1));
    let expiry = now().as_second() + 9 * DAY;
    host.home.write("pve/user.cfg", &format!("{USER}token:spot@pve!spot:{expiry}:1::\n"));

    let (_, said) = host.home.run(&["doctor"]);
    assert!(said.contains("the API token spot@pve!spot expires on"), "{said}");
    let (_, said, ran) = host.setup(&["--accept=no"]);
    assert!(said.contains("Step 2 of 5") && ran.is_empty(), "{said}");

    let (_, ran) = repair(&host);
    assert!(ran.contains("token modify") && !ran.contains(RESTART), "{ran}");
    assert_eq!(days_until_expiry(&ran), 365);

    host.home.write("pve/datacenter.cfg", "token-policy: disallow-expiry-extension=1\n");
    host.home.write("secret", SECOND_SECRET);
    let (_, ran) = repair(&host);
    assert!(ran.starts_with("pveum user token add spot@pve spot2") && ran.ends_with(RESTART));
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn on_another_machine_the_steps_are_printed_and_a_new_secret_gets_its_restart() {
    let host = connected(WORLD);
    fs::remove_dir_all(host.home.path("pve")).expect("removed");
    host.home.write("etc/policies/home.yaml", "hosts: { host1: { tier: low } }");
    host.home.write(CREDENTIAL, WRONG_SECRET);
    Command::new(host.home.path("bin/systemctl"))
        .current_dir(host.home.path(""))
        .arg("restart")
        .status()
        .expect("it runs");

    let (code, said, ran) = host.setup(&["--yes"]);
    assert!(code == 2 && ran.is_empty(), "{code}: {said}");
    for part in ["spot@pve!spot", "ACLs", CREDENTIAL, "restart the service"] {
        assert!(said.contains(part), "{part}: {said}");
    }

    let mut log =
        super::Talking::start(Command::new("tail").args(["-fn", "+1"]).arg(host.home.path("log")));
    log.says("does not accept the token");
    host.home.write(CREDENTIAL, SECRET);
    let (_, said, ran) = host.setup(&["--connect=yes", "--grant=no"]);
    assert_eq!(ran, RESTART, "{said}");
}

#[test]
fn spot_rights_follows_the_token_policy() {
    use std::os::unix::fs::PermissionsExt;
    let folder = tempfile::tempdir().expect("a folder");
    let pvesh = folder.path().join("pvesh");
    let printed = |policy: &str| {
        fs::write(&pvesh, format!("#!/bin/sh\necho '{{\"token-policy\":{policy}}}'\n"))
            .expect("written");
        fs::set_permissions(&pvesh, fs::Permissions::from_mode(0o755)).expect("set");
        let path = format!("{}:/usr/bin:/bin", folder.path().display());
        run(Command::new(PROGRAM).env("PATH", path).args(["rights", "--read-only"])).1
    };

    for (policy, days) in [
        (r#"{"max-lifetime":"604800","default-to-max-lifetime":1}"#, 7),
        (r#""default-to-max-lifetime=1,max-lifetime=604800""#, 7),
        (r#"{"require-expiry":1}"#, 365),
    ] {
        assert_eq!(days_until_expiry(&printed(policy)), days, "{policy}");
    }
    assert!(printed(r#"{"require-expiry":0}"#).contains("spot --privsep 1\n"));
}
