//! `spot.yaml` is either valid, or rejected as a whole with every fault at its line.

use std::fs;
use std::os::unix::fs::PermissionsExt;

use spot_io::policy_source::Signers;
use spot_model::{DoorTarget, Vmid};

use super::*;

const PIN: &str = "3A:41:0E:6D:52:9C:77:18:B0:F3:2D:64:AE:95:01:CC:\
                   8B:1F:E0:36:5A:D9:47:82:6E:13:FB:C4:90:2B:75:D8";

/// Creates a folder with a token file and the given `spot.yaml`, and reads it.
fn read(yaml: &str) -> Result<Config, Vec<String>> {
    let folder = tempfile::tempdir().unwrap();
    write(folder.path(), "token", "11111111-2222-3333-4444-555555555555\n", 0o600);
    write(folder.path(), "open", "secret\n", 0o644);
    write(folder.path(), "words", "the secret\n", 0o600);
    write(folder.path(), "whole", "spot@pve!spot=abc-def\n", 0o600);
    write(folder.path(), "empty", "\n", 0o600);
    write(folder.path(), "hook-secret", "0123456789abcdef\n", 0o600);
    fs::create_dir(folder.path().join("credentials")).unwrap();
    write(folder.path(), "credentials/policies-key", "a key\n", 0o600);
    write(folder.path(), "ci-token", "a token\n", 0o600);
    write(folder.path(), "pbs-token", "a token\n", 0o600);
    write(folder.path(), "bmc-password", "a password\n", 0o600);
    write(folder.path(), "door-llm", "0123456789abcdef\n", 0o600);
    write(folder.path(), "credentials/door-render", "fedcba9876543210\n", 0o600);
    write(folder.path(), "credentials/pve-token", "11111111-2222-3333\n", 0o600);
    write(folder.path(), "ca.pem", "-----BEGIN CERTIFICATE-----\n", 0o644);
    write(folder.path(), "spot.yaml", yaml, 0o644);

    let shown = format!("{}/", folder.path().display());
    Config::read(folder.path().join("spot.yaml"))
        .map_err(|faults| faults.iter().map(|fault| fault.replace(&shown, "")).collect())
}

fn write(folder: &Path, name: &str, text: &str, mode: u32) {
    fs::write(folder.join(name), text).unwrap();
    fs::set_permissions(folder.join(name), fs::Permissions::from_mode(mode)).unwrap();
}

/// The smallest valid file, with more lines at its end.
fn smallest(more: &str) -> String {
    format!(
        "hosts:\n  host1: {{ url: \"https://192.168.1.11:8006\", pins: [\"{PIN}\"] }}\n\
         token: {{ id: \"spot@pve!spot\", file: token }}\n{more}"
    )
}

#[test]
fn standalone_and_hooks_have_limits() {
    let second =
        format!("hosts:\n  host2: {{ url: 'https://192.168.1.12:8006', pins: ['{PIN}'] }}\n");
    assert!(read(&smallest("standalone: true\n")).unwrap().standalone);
    for (text, said) in [
        (smallest("standalone: true\n").replacen("hosts:\n", &second, 1), "for a single host"),
        (smallest("hooks: { a: { run: [/bin/true], within: 31m } }\n"), "at most 30m"),
        (smallest("hooks: { a: { run: [kubectl] } }\n"), "full path of a program"),
    ] {
        let faults = read(&text).unwrap_err();
        assert!(matches!(&faults[..], [fault] if fault.contains(said)), "{faults:?}");
    }
}

#[test]
fn quiet_hours_from_00_00_to_24_00_last_all_day() {
    let channel = "notices: [{ ntfy: 'https://x/y', quiet: { from: '00:00', to: '24:00' } }]\n";
    let quiet = read(&smallest(channel)).unwrap().notices[0].quiet.unwrap();
    assert_eq!((quiet.from, quiet.to), (jiff::civil::Time::MIN, jiff::civil::Time::MAX));
}

#[test]
fn every_documented_key_is_valid() {
    let example =
        fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/deploy/spot.yaml")).unwrap();
    let config = read(&example).unwrap();
    assert_eq!((config.mode, &config.here), (Mode::DryRun, &Here::Host("host1".into())));
    assert_eq!(config.hosts.len(), 3);

    // The example must also be valid with all commented keys enabled, except the alternative places
    // of the secret.
    let all: String = without_git(&example)
        .lines()
        .map(|line| {
            let bare = line.trim_start_matches("# ");
            let key = bare.split([':', ' ']).next().unwrap_or("");
            let more = [
                "wake_only",
                "page",
                "doors",
                "signals",
                "price",
                "checks",
                "hooks",
                "machines",
                "ways",
                "home_assistant",
                "notices",
                "dead_man",
            ]
            .contains(&key)
                || bare.starts_with("  ssh-sessions:")
                || bare.starts_with("  - { url")
                || line.starts_with("#   ");
            let line = if more && line.starts_with("# ") { &line[2..] } else { line };
            format!("{line}\n")
        })
        .collect();

    let config = read(&all).unwrap();
    assert_eq!(config.wake_only, ["127.0.0.1:18009".parse().unwrap()]);
    assert_eq!(config.page.map(|page| page.listen), Some("127.0.0.1:8010".parse().unwrap()));
    assert_eq!(config.checks["ssh-sessions"].timeout, Duration::from_secs(10));
    let limits: Vec<u64> = config.host_hooks.values().map(|hook| hook.limit.as_secs()).collect();
    assert_eq!(limits, [600, 120]);

    let doors: Vec<_> =
        config.doors.values().map(|entry| (&entry.door.behind, entry.door.idle)).collect();
    let guest = DoorTarget::Guest(Vmid(200));
    let host = DoorTarget::Host("host3".into());
    let minutes = |minutes: u64| Duration::from_secs(60 * minutes);
    let chat = (&DoorTarget::Guest(Vmid(201)), minutes(20));
    let ssh = (&host, minutes(20));
    let tv = (&DoorTarget::Guest(Vmid(202)), minutes(20));
    assert_eq!(doors, [chat, (&guest, minutes(20)), (&host, minutes(60)), ssh, tv]);

    let signals: Vec<&str> = config.signals.keys().map(String::as_str).collect();
    assert_eq!(signals, ["builds", "charge", "mains", "price"]);
    let assistant = config.home_assistant.expect("Home Assistant");
    assert_eq!((assistant.port, assistant.switches), (1883, false));
    let providers: Vec<&str> =
        config.notices.iter().map(|channel| channel.provider.name()).collect();
    assert_eq!(providers, ["ntfy", "webhook", "mail"]);
    let price = Price { per_kwh_millionths: 320_000, currency: "EUR".into() };
    assert_eq!(config.price, Some(price));
    assert_eq!(config.dead_man.unwrap().every, Some(Duration::from_secs(60)));

    // Every key is named in the example.
    for key in keys::FILE.names() {
        assert!(example.contains(&format!("{key}:")), "{key}");
    }
}

/// The example without its block `policies: {git: …}`, which is an alternative to the line above
/// it.
fn without_git(example: &str) -> String {
    example.replace(&git_block(example), "")
}

fn git_block(example: &str) -> String {
    let block: Vec<&str> = example
        .lines()
        .skip_while(|line| *line != "# policies:")
        .take_while(|line| !line.is_empty())
        .collect();
    assert!(block.len() > 5, "{block:?}");
    block.join("\n") + "\n"
}

#[test]
fn the_example_of_policies_from_git_is_valid() {
    let example =
        fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/deploy/spot.yaml")).unwrap();
    let block = git_block(&example);
    for key in keys::POLICIES.names().iter().filter(|key| !["folder", "keyring"].contains(key)) {
        assert!(block.contains(&format!(" {key}:")), "{key}");
    }

    let text: String = block.lines().map(|line| format!("{}\n", &line[2..])).collect();
    let config = read(&smallest(&text)).unwrap();
    let PolicyOrigin::Branch(branch) = &config.policies else { panic!("{:?}", config.policies) };
    assert_eq!(branch.to_string(), "branch main of git@git.example.org:ada/home.git, policies");
    assert_eq!((branch.every.as_secs(), branch.path()), (120, "policies"));
    assert!(
        matches!(&branch.signers, Some(Signers::Ssh(file)) if file.ends_with("allowed_signers"))
    );
    assert!(branch.key.as_ref().unwrap().ends_with("credentials/policies-key"));
    assert_eq!(config.hook.as_ref().unwrap().reveal(), "0123456789abcdef");
    assert!(!format!("{config:?}").contains("0123456789abcdef"));

    let short = read(&smallest("policies: { git: /srv/git/home.git }\n")).unwrap();
    assert_eq!(short.policies.to_string(), "branch main of /srv/git/home.git, policies");
    let folder = read(&smallest("policies: { folder: /srv/policies }\n")).unwrap();
    assert_eq!(folder.policies, PolicyOrigin::Folder("/srv/policies".into()));
}

#[test]
fn policies_from_git_are_recognised() {
    for (policies, expected) in [
        ("{}", "`policies` needs a `folder` or `git`"),
        ("{ git: /x, folder: /y }", "`policies` has both `folder` and `git`; keep one"),
        ("{ folder: /y, branch: main }", "`policies.branch` is for a `git` repository, not a"),
        ("{ git: 'ext::sh -c id' }", "is not a repository address: use https://…, ssh://…"),
        ("{ git: 'https://a:b@h/x' }", "the address contains a password; remove it"),
        ("{ git: 'https://token@h/x' }", "the address contains a password; remove it"),
        ("{ git: 'https://h/x?private_token=t' }", "the address contains a password; remove it"),
        ("{ git: 'ssh://git:b@h/x' }", "the address contains a password; remove it"),
        ("{ git: /x, branch: --all }", "`--all` is not a valid branch name"),
        ("{ git: /x, every: 1s }", "`policies.every` must be at least 10s"),
        ("{ git: /x, path: ../y }", "`../y` is not a path inside the repository"),
        ("{ git: /x, verify: signed }", "needs a list of trusted signers"),
        ("{ git: /x, signers: s }", "are not checked: add `verify: signed`"),
        ("{ git: /x, verify: signed, signers: s, keyring: k }", "keep one"),
        ("{ git: /x, verify: yes }", "write `signed` or `none`"),
        ("{ git: /x, hook: { file: words } }", "has fewer than 16 characters"),
        ("{ git: /x, hook: { file: open } }", "others may read it"),
        ("{ git: /x, hook: {} }", "must say where its secret is"),
        ("{ git: /x, key: { credential: nothing } }", "there is no credential `nothing`"),
    ] {
        let faults = read(&smallest(&format!("policies: {policies}\n"))).unwrap_err();
        assert_eq!(faults.len(), 1, "{policies}: {faults:?}");
        assert!(faults[0].starts_with("spot.yaml:4: "), "{faults:?}");
        assert!(faults[0].contains(expected), "{policies}: {faults:?}");
    }
}

#[test]
fn an_error_in_the_hosts_does_not_make_here_an_error_too() {
    let hosts = "ca: nowhere\nhosts: { host1: { url: 192.168.1.11 } }\nhere: host1\n";
    let faults =
        read(&format!("{hosts}token: {{ id: 'spot@pve!spot', file: token }}\n")).unwrap_err();
    assert!(faults.len() == 1 && faults[0].starts_with("spot.yaml:1: "), "{faults:?}");
}

#[test]
fn omitted_settings_have_safe_defaults() {
    let config = read(&smallest("")).unwrap();
    assert_eq!(config.mode, Mode::DryRun);
    assert_eq!(config.here, Here::Unknown);
    assert!(!config.clock_trusted && config.wake_only.is_empty());
    assert_eq!(config.state, Path::new("/var/lib/spot"));
    assert_eq!(config.socket, Path::new("/run/spot/spot.sock"));
}

#[test]
fn no_output_contains_the_secret() {
    let config = read(&smallest("")).unwrap();
    assert_eq!(config.access.secret.reveal(), "11111111-2222-3333-4444-555555555555");
    assert!(!format!("{config:?}").contains("11111111"));

    let whole = read(&smallest("").replace("file: token", "file: whole")).unwrap();
    assert_eq!(whole.access.secret.reveal(), "abc-def");
}

#[test]
fn every_fault_has_its_line_and_its_remedy() {
    let mut wrong = String::new();
    for (yaml, expected) in [
        (smallest("mode: on\n"), "spot.yaml:4: mode: `on` is not known here; write `dry-run`"),
        (smallest("moed: act\n"), "spot.yaml:4: moed: unknown key `moed`; did you mean `mode`?"),
        (smallest("here: hots1\n"), "did you mean `host1`?"),
        (smallest("here: { vmid: x }\n"), "spot.yaml:4: here.vmid: `x` is not a whole number"),
        (smallest("wake_only: [localhost]\n"), "ADDRESS:PORT"),
        (smallest("wake_only: []\n"), "leave it out"),
        (smallest("state:\n"), "spot.yaml:4: state: `state` has no value"),
        (smallest("clock: yes\n"), "`check` or `trust`"),
        (smallest("policies: { git: x }\n"), "is not a repository address"),
        (smallest("checks: { a: { run: [ls] } }\n"), "full path"),
        (smallest("signals: { a b: { url: x } }\n"), "`a b` is not a valid signal name"),
        (smallest("signals: { a: {} }\n"), "needs a `url`, a `port`, or a UPS"),
        (smallest("signals: { a: { url: \"ftp://x\" } }\n"), "https:// or http://"),
        (smallest("signals: { a: { url: \"http://x\", json: state } }\n"), "must begin with `/`"),
        (smallest("signals: { a: { url: \"http://x\", every: 1s } }\n"), "between 5s and 1h"),
        (smallest("signals: { a: { url: \"http://x\", nut: a@b } }\n"), "keep one"),
        (smallest("signals: { a: { url: \"http://x\", count: /a } }\n"), "not a valid JSONPath"),
        (smallest("signals: { a: { url: \"http://x\", count: $.a, json: /a } }\n"), "keep one"),
        (smallest("signals: { a: { port: 445 } }\n"), "ADDRESS:PORT"),
        (smallest("signals: { a: { port: nas } }\n"), "ADDRESS:PORT"),
        (smallest("signals: { a: { port: 'nas:445', json: /a } }\n"), "cannot be used with `port`"),
        (smallest("signals: { a: { nut: ups@b, port: 'b:1' } }\n"), "cannot be used with `nut`"),
        (smallest("signals: { a: { nut: ups } }\n"), "UPS@SERVER"),
        (smallest("signals: { a: { nut: ups@b, json: /a } }\n"), "cannot be used with `nut`"),
        (smallest("dead_man: { url: \"ftp://x\" }\n"), "https://"),
        (smallest("dead_man: { url: \"https://x\", every: soon }\n"), "`soon` is not a duration"),
        (smallest("home_assistant: {}\n"), "has no `broker`"),
        (smallest("home_assistant: { broker: mqtt }\n"), "NAME:PORT"),
        (smallest("home_assistant: { broker: \"m:1\", user: a }\n"), "or neither"),
        (smallest("home_assistant: { broker: \"m:1\", discovery: \"#\" }\n"), "write a topic"),
        (smallest("home_assistant: { broker: \"m:1\", switches: maybe }\n"), "write true or false"),
        (smallest("notices: [{}]\n"), "exactly one of"),
        (smallest("notices: [{ ntfy: \"https://x/y\", mail: {} }]\n"), "exactly one of"),
        (smallest("notices: [{ ntfy: \"https://ntfy.sh/\" }]\n"), "the URL of a topic"),
        (smallest("notices: [{ gotify: \"https://g\" }]\n"), "`gotify` needs the `token`"),
        (smallest("notices: [{ webhook: x }]\n"), "`webhook` must be a URL"),
        (smallest("notices: [{ webhook: \"https://x\", template: \"{title}\" }]\n"), "JSON"),
        (
            smallest("notices: [{ ntfy: \"https://x/y\", template: x }]\n"),
            "`template` of a channel cannot be used with `ntfy`",
        ),
        (
            smallest("notices: [{ ntfy: \"https://x/y\", user: me }]\n"),
            "`user` of a channel cannot be used with `ntfy`",
        ),
        (smallest("notices: [{ ntfy: \"https://x/y\", only: [host] }]\n"), "`hosts`"),
        (smallest("notices: [{ ntfy: \"https://x/y\", severity: loud }]\n"), "`warning`"),
        (smallest("notices: [{ ntfy: \"https://x/y\", quiet: { from: \"22:00\" } }]\n"), "both"),
        (smallest("notices: [{ mail: { server: mx, from: a@b, to: a@b } }]\n"), "NAME:PORT"),
        (
            smallest("notices: [{ mail: { server: \"mx:25\", from: a, to: a@b } }]\n"),
            "a mail address",
        ),
        (
            smallest(
                "notices: [{ mail: { server: \"mx:25\", tls: none, from: a@b, to: a@b }, user: u, \
                 password: { file: token } }]\n",
            ),
            "would be sent unencrypted",
        ),
        (smallest("price: { per_kwh: 0.32 }\n"), "`price` needs both"),
        (smallest("price: { per_kwh: dear, currency: EUR }\n"), "a number such as 0.32"),
        (smallest("price: { per_kwh: -1, currency: EUR }\n"), "a number such as 0.32"),
        (smallest("price: { per_kwh: 0.32, currency: 12 }\n"), "a short word such as EUR"),
        (smallest("ca: nowhere.pem\n"), "nowhere.pem does not exist; copy PVE's"),
        (smallest("ca: token\n"), "contains no certificate"),
        (smallest("mode: act\nmode: act\n"), "spot.yaml:5: mode: the key `mode` is given twice"),
        (
            smallest("").replace("pins", "pinz"),
            "hosts.host1.pinz: unknown key `pinz`; did you mean `pins`?",
        ),
        (smallest("").replace(PIN, "AB:CD"), "is not a SHA-256 fingerprint"),
        (smallest("").replace(&format!(", pins: [\"{PIN}\"]"), ""), "cannot be verified"),
        (smallest("").replace("https://", "http://"), "must be https://ADDRESS:8006"),
        (smallest("").replace(":8006\"", ":8006/pve\""), "without a path"),
        (smallest("").replace("https://192", "https://root@192"), "must be https://ADDRESS:8006"),
        (smallest("").replace("host1:", "host_1:"), "not a valid host name"),
        (
            smallest("").replace("pins:", "node: localhost, pins:"),
            "not a valid name for a PVE node",
        ),
        (smallest("").replace("spot@pve!spot", "spot@pve"), "USER@REALM!NAME"),
        (smallest("").replace("file: token", "file: nowhere"), "nowhere does not exist"),
        (smallest("").replace("file: token", "file: open"), "chmod 600 open"),
        (smallest("").replace("file: token", "file: empty"), "is empty"),
        (smallest("").replace("file: token", "file: words"), "more than one word"),
        (
            smallest("").replace("file: token", "env: SPOT_NO_SUCH"),
            "variable SPOT_NO_SUCH is not set",
        ),
        (
            smallest("").replace("file: token", "credential: \"../x\""),
            "not a valid credential name",
        ),
        (smallest("").replace("file: token", "credential: none"), "there is no credential `none`"),
        (smallest("").replace(", file: token", ""), "must say where its secret is"),
        (
            smallest("").replace("file: token", "file: token, env: X"),
            "must say where its secret is",
        ),
        ("hosts: {}\n".into(), "`hosts` is empty"),
        ("- a\n".into(), "expected `key: value` pairs"),
        ("a: [\n".into(), "is not closed"),
        ("mode: act\n".into(), "the key `token` is missing"),
    ] {
        let faults = read(&yaml).err().unwrap_or_default();
        if !faults.iter().any(|fault| fault.contains(expected)) {
            wrong += &format!("{expected}: {faults:#?}\n");
        }
        assert!(!faults.concat().contains("the secret\n"), "{faults:#?}");
    }

    assert!(wrong.is_empty(), "{wrong}");
}

/// Covers secrets pasted in wrong places, and the `Debug` output of a whole configuration.
#[test]
fn a_misplaced_secret_is_not_repeated_in_errors() {
    const SECRET: &str = "5ec2e7a1-0b5e-4c1d-9f3a-d0e5a1c7b2f9";
    for (place, instead) in [
        ("spot@pve!spot\"", format!("spot@pve!spot={SECRET}\"")),
        ("spot@pve!spot\"", "spot@pve!spot=hunter2-5ec2e7a1\"".to_owned()),
        ("spot@pve!spot\"", format!("spot@pve {SECRET}\"")),
        ("file: token", format!("file: {SECRET}")),
        ("file: token", format!("env: {SECRET}")),
        ("file: token", "env: hunter2-5ec2e7a1".to_owned()),
        ("file: token", format!("credential: {SECRET}")),
        ("file: token", format!("secret: {SECRET}")),
        ("file: token", format!("{SECRET}: file")),
        ("{ id: \"spot@pve!spot\", file: token }", SECRET.to_owned()),
        ("{ id: \"spot@pve!spot\", file: token }", format!("[ {SECRET}")),
        ("https://192", "https://root:hunter2-5ec2e7a1@192".to_owned()),
    ] {
        let faults = read(&smallest("").replace(place, &instead)).unwrap_err().join("\n");
        assert!(!faults.contains("5ec2e7a1"), "{instead}: {faults}");
        assert!(faults.contains("spot.yaml:"), "{instead}: {faults}");
    }

    let faults = read(&smallest("dead_man: { url: \"https://x/ping/5ec2e7a1\" }\nmode: z\n"));
    assert!(!faults.unwrap_err().concat().contains("5ec2e7a1"));

    let config = read(&smallest(
        "page: { listen: \"127.0.0.1:8010\", password: { file: token } }\n\
         dead_man: { url: \"https://hc.example.org/ping/5ec2e7a1\" }\n",
    ));
    let printed = format!("{:#?}", config.unwrap());
    assert!(printed.contains("not shown") && !printed.contains("5ec2e7a1"), "{printed}");
    assert!(!printed.contains("11111111-2222-3333"), "{printed}");
}

#[test]
fn all_faults_are_reported_in_the_order_of_the_file() {
    let faults =
        read("hosts:\n  host1: { url: \"http://x\" }\ntoken: { id: y }\nmode: z\n").unwrap_err();
    let lines: Vec<&str> = faults.iter().map(|f| f.split(": ").next().unwrap()).collect();
    assert_eq!(lines, ["spot.yaml:2", "spot.yaml:2", "spot.yaml:3", "spot.yaml:3", "spot.yaml:4"]);
}

#[test]
fn two_names_for_one_host_are_refused() {
    let twice = smallest("").replace(
        "token:",
        &format!("  host2: {{ url: \"https://192.168.1.11\", node: host1, pins: {PIN} }}\ntoken:"),
    );

    let faults = read(&twice).unwrap_err().join("\n");
    assert!(faults.contains("host2 and host1 have the same URL"), "{faults}");
    assert!(faults.contains("host2 and host1 are the same node of PVE"), "{faults}");
}

#[test]
fn hosts_are_contacted_in_the_order_of_the_file_and_here_first() {
    let yaml = format!(
        "hosts:\n  zeus: {{ url: \"https://10.0.0.9\" }}\n  host1: {{ url: \"https://10.0.0.1:8007\" }}\n\
         \x20 host2: {{ url: \"https://[fd00::2]:8006\", node: pve2, pins: \"{PIN}\" }}\n\
         ca: ca.pem\nhere: host2\ntoken: {{ id: \"spot@pve!spot\", file: token }}\n"
    );
    let config = read(&yaml).unwrap();
    let of_policy = BTreeMap::from([
        (HostName::from("host1"), "pve1".to_owned()),
        (HostName::from("host4"), "pve4".to_owned()),
    ]);

    let endpoints = config.endpoints(&of_policy);
    let prefer: Vec<&str> = endpoints.prefer.iter().map(HostName::as_str).collect();
    assert_eq!(prefer, ["host2", "zeus", "host1"]);

    let shown: Vec<String> =
        endpoints.hosts.iter().map(|(h, e)| format!("{h}={} {}", e.node, e.has_url)).collect();
    assert_eq!(shown, ["host1=pve1 true", "host2=pve2 true", "host4=pve4 false", "zeus=zeus true"]);

    let urls: Vec<&str> = config.access.addresses.values().map(|api| api.url.as_str()).collect();
    assert_eq!(urls, ["https://10.0.0.1:8007", "https://[fd00::2]:8006", "https://10.0.0.9:8006"]);
}

#[test]
fn a_systemd_credential_may_have_an_acl_and_other_secret_files_may_not() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("pve-token");
    std::fs::write(&path, "the-secret").unwrap();
    for (mode, ours, systemds) in
        [(0o600, true, true), (0o440, false, true), (0o640, false, true), (0o604, false, false)]
    {
        std::fs::set_permissions(&path, std::fs::Permissions::from_mode(mode)).unwrap();
        assert_eq!(secret_of(&path).is_ok(), ours, "{mode:o}");
        assert_eq!(read_secret(&path, OTHERS).is_ok(), systemds, "{mode:o}");
    }
}

#[test]
fn the_page_is_off_by_default_and_a_private_one_needs_a_password() {
    assert_eq!(read(&smallest("")).unwrap().page, None);

    let config = read(&smallest("page: { listen: \"127.0.0.1:8010\", password: { file: token } }"));
    let page = config.unwrap().page.expect("a page");
    assert_eq!(page.password.map(|secret| secret.reveal().len()), Some(36));

    for (text, expected) in [("127.0.0.1", 1), ("[127.0.0.1, \"fd00::2\"]", 2)] {
        let config = read(&smallest(&format!("page: {{ listen: \"[::]:80\", proxies: {text} }}")));
        assert_eq!(config.unwrap().page.expect("a page").proxies.len(), expected);
    }

    for (text, why) in [
        ("{ listen: 8010 }", "page.listen: `8010` is not valid here; it must be ADDRESS:PORT"),
        ("{ listen: \"[::]:80\", password: { file: open } }", "others may read it"),
        (
            "{ listen: \"[::]:80\", password: { file: words, env: X } }",
            "must say where its secret is",
        ),
        ("{ listen: \"[::]:80\", names: [\"https://x\"] }", "write only a name"),
        ("{ listen: \"[::]:80\", proxies: [proxy.lan] }", "write an address such as 127.0.0.1"),
        ("{ password: { file: token } }", "`page` has no `listen`"),
    ] {
        let faults = read(&smallest(&format!("page: {text}"))).unwrap_err();
        assert!(faults.iter().any(|fault| fault.contains(why)), "{text}: {faults:?}");
    }

    // This password is too short to be safe.
    let folder = tempfile::tempdir().unwrap();
    write(folder.path(), "token", "abc-def\n", 0o600);
    let yaml = smallest("page: { listen: \"[::1]:80\", password: { file: token } }");
    write(folder.path(), "spot.yaml", &yaml, 0o644);
    let faults = Config::read(folder.path().join("spot.yaml")).unwrap_err();
    assert!(faults[0].contains("too short"), "{faults:?}");
}

#[test]
fn a_secret_owned_by_root_with_one_group_is_accepted() {
    let [spot, root] = [990, 0];
    assert_eq!(open_to((root, spot), 0o640) & GROUP_AND_OTHERS, 0);
    for (owner, mode) in [((root, spot), 0o644), ((root, spot), 0o660), ((root, root), 0o640)] {
        assert_ne!(open_to(owner, mode) & GROUP_AND_OTHERS, 0, "{owner:?} {mode:o}");
    }
    assert_ne!(open_to((spot, spot), 0o640) & GROUP_AND_OTHERS, 0, "a user's own group is wide");
}

#[test]
fn a_door_starts_one_guest_or_host_for_requests_with_its_token() {
    let page = "page: { listen: \"127.0.0.1:8010\" }\n";
    let door = |text: &str| read(&smallest(&format!("{page}doors: {{ llm: {text} }}\n")));
    let config = door("{ guest: 200, token: 0123456789abcdef }").unwrap();
    let llm = &config.doors["llm"];
    assert_eq!((llm.door.idle.as_secs(), llm.token.reveal().len()), (1200, 16));
    assert!(!format!("{config:?}").contains("0123456789abcdef"));

    for (text, why) in [
        ("{ guest: 200 }", "has no `token`"),
        ("{ guest: 200, token: short-secret }", "fewer than 16 characters"),
        ("{ guest: 200, token: { file: open } }", "others may read it"),
        ("{ token: { file: hook-secret } }", "needs a `guest`"),
        (
            "{ guest: 200, host: host1, token: { file: hook-secret } }",
            "has both `guest` and `host`",
        ),
        ("{ guest: 2.5, token: { file: hook-secret } }", "is not a whole number"),
        ("{ host: host9, token: { file: hook-secret } }", "not a host in this file"),
        ("{ guest: 200, idle: 5s, token: { file: hook-secret } }", "between 1m and 24h"),
        ("{ guest: 200, idel: 5m, token: { file: hook-secret } }", "did you mean `idle`"),
    ] {
        let faults = door(text).unwrap_err().join("\n");
        assert!(faults.contains(why) && !faults.contains("short-secret"), "{text}: {faults}");
    }

    let faults = read(&smallest("doors: { llm: { guest: 200, token: 0123456789abcdef } }\n"));
    assert!(faults.unwrap_err()[0].contains("add `page:"));
}

#[test]
fn a_secret_in_a_file_that_others_may_read_gets_a_warning() {
    let folder = tempfile::tempdir().unwrap();
    let warnings = |line: &str, mode: u32| {
        write(folder.path(), "spot.yaml", &smallest(line), mode);
        Config::check(&folder.path().join("spot.yaml")).unwrap()
    };

    for line in [
        "notices: [{ webhook: 'https://api.telegram.org/bot1:hunter2/sendMessage' }]",
        "notices: [{ ntfy: 'https://ntfy.sh/hunter2' }]",
        "dead_man: { url: 'https://hc.example.org/ping/hunter2' }",
        "checks: { a: { url: 'http://me:hunter2@nas/' } }",
        "signals: { a: { url: 'http://nas/', headers: { X-Api-Key: hunter2 } } }",
    ] {
        let said = format!("{:?}", warnings(line, 0o644));
        assert!(said.contains("others may read spot.yaml") && !said.contains("hunter2"), "{said}");
        assert_eq!(warnings(line, 0o600), [], "{line}");
    }

    for line in [
        "notices: [{ webhook: { credential: telegram } }]",
        "notices: [{ ntfy: 'https://ntfy.sh/home', token: { file: token } }]",
        "signals: { a: { url: 'http://nas/state', headers: { Accept: text/plain } } }",
    ] {
        assert_eq!(warnings(line, 0o644), [], "{line}");
    }
}

#[test]
fn a_tilde_means_the_home_directory() {
    let folder = tempfile::tempdir().unwrap();
    write(folder.path(), "token", "abc-def\n", 0o600);
    write(folder.path(), "spot.yaml", &smallest("state: ~/no-such-journal\n"), 0o644);

    let config = Config::read(folder.path().join("spot.yaml")).unwrap();
    assert!(config.state.is_absolute() && !config.state.starts_with(folder.path()));
}

#[test]
fn machines_and_ways_that_cannot_work_are_refused_with_their_cause() {
    for (line, says) in [
        ("machines: { nas: { off: 'http://nas/off' } }", "needs one of these keys: pbs, tcp, url"),
        ("machines: { nas: { tcp: nas } }", "ADDRESS:PORT"),
        ("machines: { nas: { tcp: 'nas:22', url: 'http://nas' } }", "cannot be used with"),
        ("machines: { nas: { tcp: 'nas:22', off: { run: [ssh, nas] } } }", "full path"),
        ("machines: { host1: { tcp: 'nas:22' } }", "a host of the cluster"),
        ("machines: { pbs: { pbs: 10.0.0.7 } }", "needs an API token"),
        (
            "machines: { pbs: { pbs: 'http://10.0.0.7', token: { id: 'a@pbs!b', file: token } } }",
            "https://",
        ),
        ("ways: { packet: { on: 'http://kvm/on' } }", "is taken"),
        ("ways: { bmc: { redfish: 'https://bmc' } }", "needs `user` and `password"),
        ("ways: { bmc: { ipmi: '-x', user: a, password: { file: token } } }", "address of the BMC"),
        ("ways: { bmc: { ipmi: bmc, user: a, password: hunter2 } }", "where its secret is"),
        (
            "ways: { plug: { on: 'http://p/on', off: 'http://p/off', off_below: 3 } }",
            "needs a meter",
        ),
        ("ways: { plug: { tasmota: 'http://p/cm?user=a&password=hunter2' } }", "`user` and `pass"),
        ("ways: { plug: { shelly: 'http://p/rpc/Switch.Set?id=1' } }", "an outlet as `outlet`"),
        ("ways: { plug: { shelly: 'http://p/#/switch/1' } }", "a part after `#`"),
        ("ways: { plug: { shelly: 'http://p/relay/1' } }", "a path that spot would not use"),
        ("ways: { plug: { shelly: 'http://p', password: { file: token } } }", "cannot log in"),
        ("ways: { plug: { tasmota: 'http://p', outlet: 0 } }", "counts from 1"),
        ("ways: { plug: { tasmota: 'http://p;8080' } }", "is not a URL"),
        (
            "ways: { a: { shelly: 'http://p', outlet: 1 }, b: { shelly: 'http://p/', outlet: 1 } }",
            "`a` and `b` switch the same outlet",
        ),
        ("ways: { plug: { on: 'http://p/on', state: 'http://p/is' } }", "only a switched socket"),
        (
            "ways: { b: { redfish: 'https://b/node2', user: a, password: { file: token } } }",
            "a path that spot would not use",
        ),
        (
            "ways: { b: { ipmi: b, user: a, password: { file: token }, options: [power, cycle] } }",
            "a word without an option",
        ),
        ("machines: { pbs: { pbs: 'https://10.0.0.7/two' } }", "write https://ADDRESS:8007"),
        (
            "signals: { a: { url: 'http://x', headers: { 'X Key': hunter2 } } }",
            "not a valid header name",
        ),
        (
            "signals: { a: { url: 'http://x', token: { file: token }, headers: { Authorization: hunter2 } } }",
            "would replace its `token`",
        ),
        ("ways: { plug: { tasmota: 'http://p', off_below: 200 } }", "at most 30"),
        ("ways: { plug: { tasmota: 'http://p', bmc: plug } }", "`redfish` or `ipmi`"),
    ] {
        let faults = read(&smallest(&format!("{line}\n"))).expect_err(line).join("\n");
        assert!(faults.contains(says) && !faults.contains("hunter2"), "{line}: {faults}");
    }
}

#[test]
fn a_public_certificate_is_named_in_place_of_a_pin() {
    let named = |name: &str| {
        read(
            &smallest("")
                .replace(&format!("pins: [\"{PIN}\"]"), &format!("certificate_name: {name}")),
        )
    };

    let config = named("PVE1.example.org").unwrap();
    let public = spot_pve::Trust::Public { name: "pve1.example.org".into(), pins: Vec::new() };
    assert_eq!(config.access.addresses[&HostName::from("host1")].trust, public);
    for wrong in ["192.168.1.11", "'https://pve1.example.org'", "'*.example.org'"] {
        assert!(named(wrong).unwrap_err()[0].contains("such as pve1.example.org"), "{wrong}");
    }
}
