//! `spot init` with a simulated cluster: with flags as in a script, and at a terminal like a
//! person.
//!
//! `script` creates the terminal.

use std::fs;
use std::os::unix::fs::PermissionsExt;

pub use crate::fixture::Talking;
use crate::fixture::{Home, PROGRAM, SECRET};

/// host3 is off, so only its owner knows its MAC address.
const WORLD: &str = "
cluster: homelab
hosts:
  - { name: host1, votes: 3, mac: 'a8:a1:59:00:00:01', always_on: true, memory_gib: 16 }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02' }
  - { name: host3, votes: 1, mac: 'a8:a1:59:00:00:03', state: off }
storages: [{ name: shared, shared: true, kind: nfs }]
guests:
  - { vmid: 100, kind: vm, name: router, host: host1, disks: [{ storage: shared }] }
tokens:
  - { id: 'spot@pve!spot', secret: '11111111-2222-3333-4444-555555555555' }
";

fn empty_home(world: &str) -> Home {
    Home::before_setup(world, 20, "here/spot.yaml")
}

/// Every answer as a flag.
fn all_flags(home: &Home) -> Vec<String> {
    home.write_with_mode("secret", SECRET, 0o600);
    [
        format!("--url={}", home.cluster.url("host1")),
        format!("--fingerprint={}", home.cluster.fingerprint("host1")),
        "--token-id=spot@pve!spot".into(),
        "--token-file=secret".into(),
        format!("--host=host2={}", home.cluster.url("host2")),
        format!("--host=host3={}", home.cluster.url("host3")),
        "--tier=host1=low".into(),
        "--tier=host2=medium".into(),
        "--tier=host3=high".into(),
        "--mac=host2=a8:a1:59:00:00:02".into(),
        "--mac=host3=a8:a1:59:00:00:03".into(),
        "--here=outside".into(),
        "--rest-now=yes".into(),
        format!("--wake-only={}", home.cluster.wake_address()),
    ]
    .to_vec()
}

fn init(home: &Home, flags: &[String]) -> (i32, String) {
    let mut args = vec!["init"];
    args.extend(flags.iter().map(String::as_str));
    home.run(&args)
}

/// Checks the written files with `spot check` and `spot doctor`.
fn assert_sound(home: &Home) {
    let (code, said) = home.run(&["check", "here/policies"]);
    assert_eq!(code, 0, "{said}");
    let (code, said) = home.run(&["doctor"]);
    assert!(code == 0 && said.contains("No errors"), "{said}");

    let secret = home.path("here/credentials/pve-token");
    assert_eq!(fs::read_to_string(&secret).expect("there").trim(), SECRET);
    let mode = fs::metadata(&secret).expect("there").permissions().mode();
    assert_eq!(mode & 0o777, 0o600, "only its owner reads the secret");

    for file in ["here/spot.yaml", "here/policies/home.yaml"] {
        let text = home.read(file);
        assert!(!text.contains(SECRET), "{file} holds the secret");
    }
}

#[test]
fn a_script_answers_every_question_with_options() {
    let home = empty_home(WORLD);
    let flags = all_flags(&home);

    let (code, said) = init(&home, &flags);
    assert_eq!(code, 0, "{said}");
    assert!(said.contains("doctor reports") && !said.contains(SECRET), "{said}");
    assert!(said.lines().count() < 25, "its next step is not buried: {said}");

    let config = home.read("here/spot.yaml");
    assert!(config.contains("mode: dry-run") && config.contains("here: outside"), "{config}");

    // The cluster's own CA stays valid when certificates are renewed. host3 is off, so it could not
    // confirm its certificate.
    assert!(config.contains("\nca: pve-root-ca.pem\n"), "{config}");
    let authority = home.read("here/pve-root-ca.pem");
    assert!(authority.starts_with("-----BEGIN CERTIFICATE-----"), "{authority}");
    let pinned: Vec<&str> =
        config.split("\n  host").filter(|section| section.contains("pins:")).collect();
    assert!(matches!(pinned[..], [section] if section.starts_with('3')), "{config}");

    let policy = home.read("here/policies/home.yaml");
    assert!(policy.contains("enforce: true") && policy.contains("hosts: [host2]"), "{policy}");
    assert_sound(&home);

    // No file is overwritten without a question, and the owner's policies are always kept. `--yes`
    // does not confirm that.
    let edited = config + "# edited\n";
    home.write("here/spot.yaml", &edited);
    for more in [None, Some("--yes".to_owned())] {
        let (code, said) = init(&home, &flags.iter().cloned().chain(more).collect::<Vec<_>>());
        assert!(code == 2 && said.contains("--overwrite"), "{code}: {said}");
        assert_eq!(home.read("here/spot.yaml"), edited);
    }

    home.write("here/policies/own.yaml", "timezone: UTC\n");
    let before = home.read("here/policies/home.yaml");
    let (_, said) = init(&home, &[flags.clone(), vec!["--overwrite".into()]].concat());
    assert!(said.contains("no starter policy is written"), "{said}");
    assert!(said.contains("kept the old here/spot.yaml as here/spot.yaml.old"), "{said}");
    assert_eq!(home.read("here/spot.yaml.old"), edited);
    assert_eq!(home.read("here/policies/home.yaml"), before);
}

/// One host that shows no cluster, with `more` keys, and the flags that `init` needs for it.
fn standalone(more: &str) -> (Home, Vec<String>) {
    let home = empty_home(&format!(
        "standalone: true\n{more}\nhosts: [{{ name: host1, mac: 'a8:a1:59:00:00:01' }}]\n\
         storages: [{{ name: local-lvm, kind: lvmthin }}]\n\
         guests: [{{ vmid: 100, kind: ct, host: host1, disks: [{{ storage: local-lvm }}] }}]\n\
         tokens: [{{ id: 'spot@pve!spot', secret: '{SECRET}' }}]\n"
    ));
    home.write_with_mode("secret", SECRET, 0o600);

    let flags = vec![
        format!("--url={}", home.cluster.url("host1")),
        format!("--fingerprint={}", home.cluster.fingerprint("host1")),
        format!("--wake-only={}", home.cluster.wake_address()),
        "--token-file=secret".into(),
        "--yes".into(),
    ];
    (home, flags)
}

#[test]
fn a_standalone_host_is_set_up_and_powered_off() {
    let (home, flags) = standalone("");
    let inside = [flags.clone(), vec!["--here=host1".into(), "--tier=host1=high".into()]].concat();
    let (code, said) = init(&home, &inside);
    assert!(code == 2 && said.contains("run it on another machine"), "{code}: {said}");

    let (code, said) = init(&home, &flags);
    assert_eq!(code, 0, "{said}");
    let (_, said) = home.run(&["doctor", "-v"]);
    assert!(said.contains("it has no quorum to keep"), "{said}");
    assert_sound(&home);

    let (code, said) = home.run(&["down", "host1", "--yes"]);
    assert!(code == 0 && said.contains("host1 is off"), "{code}: {said}");
    // That it does not answer now is no fault.
    assert_sound(&home);
}

#[test]
fn a_member_whose_corosync_never_started_is_not_taken_for_standalone() {
    let (home, flags) = standalone("unseen_nodes: [pve2, pve3]");
    let (code, said) = init(&home, &flags);
    assert!(code == 2 && said.contains("also names pve2 and pve3"), "{code}: {said}");
    assert!(!home.path("here/spot.yaml").exists());
}

#[test]
fn without_a_terminal_a_missing_answer_names_its_option() {
    let home = empty_home(WORLD);
    let flags = all_flags(&home);
    for flag in &flags {
        let rest: Vec<String> = flags.iter().filter(|other| *other != flag).cloned().collect();
        let (code, said) = init(&home, &rest);
        let name = flag.split('=').next().expect("a name");
        // If host2 is on, its port differs here from the default, so `init` asks for it too.
        assert_eq!(code, 2, "{flag}: {said}");
        assert!(said.contains(name), "{flag}: {said}");
        assert!(!home.path("here/spot.yaml").exists(), "{flag}: nothing is written");
    }

    // --yes accepts the proposed values, but confirms no certificate.
    let without = |names: &[&str]| -> Vec<String> {
        flags
            .iter()
            .filter(|flag| !names.iter().any(|name| flag.starts_with(name)))
            .cloned()
            .chain(["--yes".into()])
            .collect()
    };
    let (code, said) = init(&home, &without(&["--fingerprint"]));
    assert!(code == 2 && said.contains("--fingerprint"), "{code}: {said}");

    let (code, said) =
        init(&home, &without(&["--tier", "--here", "--rest-now", "--token-id", "--mac=host2"]));
    assert_eq!(code, 0, "{said}");
    assert_sound(&home);
}

#[test]
fn a_wrong_answer_is_refused_before_the_token_is_sent() {
    let home = empty_home(WORLD);
    let flags = all_flags(&home);
    let with = |old: &str, new: &str| -> Vec<String> {
        flags
            .iter()
            .map(|flag| if flag.starts_with(old) { new.into() } else { flag.clone() })
            .collect()
    };
    let other = "--fingerprint=".to_owned() + &"AB:".repeat(31) + "AB";

    for (flags, expected) in [
        (with("--fingerprint", &other), "does not match --fingerprint"),
        (with("--url", "--url=http://127.0.0.1:1"), "PVE uses only https"),
        (with("--url", "--url=https://127.0.0.1:1"), "cannot be reached"),
        (with("--token-id", "--token-id=spot"), "USER@REALM!NAME"),
        (with("--token-file", "--token-file=nowhere"), "nowhere does not exist"),
        (with("--token-file", "--token-env=SPOT_NO_SUCH"), "holds no secret"),
        (with("--tier=host3", "--tier=host3=dear"), "`dear` is not a tier"),
        (with("--tier=host3", "--tier=host9=high"), "the cluster has host1, host2, host3"),
        (with("--mac=host3", "--mac=host3=ff:ff:ff:ff:ff:ff"), "group (multicast)"),
        (with("--here", "--here=moon"), "is not a host"),
        (
            with("--host=host2", &format!("--host=host2={}", home.cluster.url("host1"))),
            "is not host2",
        ),
    ] {
        let (code, said) = init(&home, &flags);
        assert!(code == 2 && said.contains(expected), "{expected}: {code}: {said}");
        assert!(!home.path("here/spot.yaml").exists(), "{expected}: nothing is written");
        assert!(!said.contains(SECRET), "{said}");
    }

    home.write("secret", "another");
    let (code, said) = init(&home, &flags);
    assert!(code == 2 && said.contains("refuses this token"), "{code}: {said}");

    fs::set_permissions(home.path("secret"), fs::Permissions::from_mode(0o644)).expect("set");
    let (code, said) = init(&home, &flags);
    // Other users could read the secret now.
    assert!(code == 2 && said.contains("chmod 600"), "{code}: {said}");
}

#[test]
fn a_person_answers_at_a_terminal() {
    let home = empty_home(WORLD);
    let line = format!("'{PROGRAM}' --config here/spot.yaml init");
    let mut talk = Talking::start(home.program("script").env("TERM", "xterm").args([
        "-qefc",
        &line,
        "/dev/null",
    ]));

    for (question, answer) in [
        ("host's API, such as", "https://127.0.0.1:1"),
        ("cannot be reached … host's API, such as", home.cluster.url("host1").as_str()),
        ("the same fingerprint? [y/n]", ""),
        ("An answer is needed … the same fingerprint? [y/n]", "y"),
        ("The token's name [spot@pve!spot]", ""),
        ("The token's secret (not shown):", "another"),
        ("refuses this token … The token's name", ""),
        ("The token's secret (not shown):", SECRET),
        ("The address of host2's API", &home.cluster.url("host1")),
        ("is not host2 … The address of host2's API", &home.cluster.url("host2")),
        ("The address of host3's API", &home.cluster.url("host3")),
        ("Where does spot itself run", ""),
        ("Tier of host1 (it is quorate alone)", ""),
        ("Tier of host2 (it is on now)", ""),
        ("Tier of host3 (it is off now)", "dear"),
        ("`dear` is not a tier … Tier of host3", ""),
        (
            "host2 for Wake-on-LAN (from its Wake-on-LAN setting in PVE), or none [a8:a1:59:00:00:02]",
            "",
        ),
        ("host3 for Wake-on-LAN (it is off, and", "a8:a1:59:00:00:03"),
        ("whenever it is outside its schedule", "n"),
        ("Where does it receive wake-up packets", &home.cluster.wake_address()),
        ("what that would save? [y/N]", "y"),
        ("When should host2 be on?", ""),
        ("When should host3 be on?", ""),
        ("Enter saves this as", "1"),
        ("When should host2 be on?", "17:00-23:00"),
        ("Enter saves this as", "4"),
        ("What does a kWh cost", "0.35"),
        ("How many watts does host2 draw", ""),
        ("How many watts does host3 draw", ""),
        ("Enter saves this as", "4"),
        ("What does a kWh cost … Enter keeps 0.35 EUR", "0.25 CHF"),
        ("How many watts does host2 draw", "many"),
        ("is not a power in watts … How many watts does host2 draw", "35"),
        ("How many watts does host3 draw", ""),
        ("Enter saves this as here/policies/home.yaml", ""),
    ] {
        question.split(" … ").for_each(|part| talk.says(part));
        talk.answer(answer);
    }

    let (code, said) = talk.ends();
    assert_eq!(code, 0, "{said}");
    assert!(said.contains("No errors"), "{said}");
    assert!(said.contains(&home.cluster.fingerprint("host1")), "the fingerprint was shown: {said}");
    assert!(!said.contains(SECRET), "the secret was not: {said}");

    let policy = home.read("here/policies/home.yaml");
    assert!(!policy.contains("enforce") && policy.contains("watts: 35"), "{policy}");
    assert!(said.contains("CHF") && home.path("here/policies/home.yaml.old").exists(), "{said}");
    assert_sound(&home);
}

/// The MAC address of a network card of this machine, in the notation of PVE's guests.
fn own_nic() -> Option<String> {
    fs::read_dir("/sys/class/net")
        .ok()?
        .flatten()
        .filter_map(|card| fs::read_to_string(card.path().join("address")).ok())
        .map(|text| text.trim().to_owned())
        .find(|mac| mac.len() == 17 && mac != "00:00:00:00:00:00")
}

/// PVE has no MAC address for host2, host2 serves a storage, and this machine is guest 105.
#[test]
fn missing_settings_are_found_on_the_cluster() {
    let own = own_nic();
    let card = own.clone().unwrap_or_else(|| "bc:24:11:00:01:05".into());
    let world = WORLD
        .replace("mac: 'a8:a1:59:00:00:02' }", "mac: 'a8:a1:59:00:00:02', wakeonlan: '' }")
        .replace("kind: nfs }", "kind: nfs, served_by: host2 }")
        .replace(
            "tokens:",
            &format!(
                "  - {{ vmid: 105, kind: vm, name: spot, host: host1, disks: [{{ storage: shared }}], \
                 config: {{ net0: 'virtio={card},bridge=vmbr0' }} }}\ntokens:"
            ),
        );
    let home = empty_home(&world);

    let asked = ["--here", "--tier", "--rest-now", "--token-id", "--mac=host2"];
    let flags: Vec<_> = all_flags(&home)
        .into_iter()
        .filter(|flag| !asked.iter().any(|name| flag.starts_with(name)))
        .chain(["--yes".into()])
        .collect();
    let (code, said) = init(&home, &flags);
    assert_eq!(code, 0, "{said}");
    assert!(
        said.contains("host1 (3 votes), host2 (1 vote), host3 (1 vote, not a member"),
        "{said}"
    );

    let policy = home.read("here/policies/home.yaml");
    assert!(policy.contains("mac: \"a8:a1:59:00:00:02\""), "of the report: {policy}");
    assert!(!policy.contains("serves"), "the service finds that itself: {policy}");

    if own.is_some() {
        let config = home.read("here/spot.yaml");
        assert!(config.contains("here: { vmid: 105 }"), "{config}");
        let (_, said) = home.run(&["doctor", "-v"]);
        assert!(said.contains("spot runs in guest 105, as its network shows"), "{said}");

        // A wrong value is reported.
        let wrong = config.replace("here: { vmid: 105 }", "here: outside");
        fs::write(home.path("here/spot.yaml"), wrong).expect("written");
        let (code, said) = home.run(&["doctor"]);
        assert!(code == 1 && said.contains("write `here: { vmid: 105 }` into spot.yaml"), "{said}");
    }
}

#[test]
fn with_a_qdevice_nothing_is_said_about_the_limit_of_default_votes() {
    let home =
        empty_home(&(WORLD.replace("votes: 3", "votes: 1") + "qdevice: { algorithm: lms }\n"));
    let (code, said) = init(&home, &all_flags(&home));
    assert!(code == 0 && !said.contains("gives each host one vote"), "{code}: {said}");
}

#[test]
fn a_first_dry_run_has_a_read_only_token_and_default_votes() {
    let (world, _) = WORLD.split_once("tokens:").expect("it has a token");
    let looks = "{ '/': [Sys.Audit, Datastore.Audit, Pool.Audit], /vms: [VM.Audit] }";
    let token = format!(
        "tokens: [{{ id: 'spot@pve!spot', secret: '{SECRET}', rights: {{ by: {looks} }} }}]"
    );
    let home = empty_home(&(world.replace("votes: 3", "votes: 1") + &token));

    let (code, said) = init(&home, &[all_flags(&home), vec!["--advise".into()]].concat());
    assert!(!said.contains("warning  "), "only errors are listed: {said}");
    let said = said + &home.run(&["doctor", "-v"]).1;
    let said = said.split_whitespace().collect::<Vec<_>>().join(" ");
    assert_eq!(code, 0, "{said}");
    for part in
        ["can only read", "only 1 of these 3 hosts", "pvecm qdevice setup", "advise` finds out"]
    {
        assert!(said.contains(part), "{part}: {said}");
    }

    let path = home.path("here/spot.yaml");
    let armed =
        fs::read_to_string(&path).expect("written").replace("\nmode: dry-run", "\nmode: act");
    fs::write(&path, armed).expect("written");
    let (code, said) = home.run(&["doctor"]);
    assert!(code == 1 && said.contains("Sys.PowerMgmt"), "{said}");
}

#[test]
fn uneven_votes_are_advised_only_with_their_risk() {
    let world = WORLD.replace("votes: 3", "votes: 1");
    let home = empty_home(&world.replace("shared: true, kind: nfs", "shared: false, kind: dir"));
    let (code, said) = init(&home, &all_flags(&home));
    assert_eq!(code, 0, "{said}");

    let (_, said) = home.run(&["quorum", "--advise"]);
    assert!(said.contains("The risk: if host1 fails"), "{said}");
}
