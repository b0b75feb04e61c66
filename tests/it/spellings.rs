//! Spellings that people really use: each is read like the plain one, or refused with the place and
//! a correction. Nothing is ignored silently.
//!
//! The files in `spellings/` are stored as they were saved, with byte order marks, blanks and line
//! ends.

use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use spot::config::Config;
use spot_io::policy_source::read_folder;
use spot_policy::Policy;
use spot_policy::text::{Diagnostic, ParsedPolicy, PolicyFile, Severity, read};

use crate::fixture::Home;

/// The tables below replace parts of this text.
const HOME: &str = r#"timezone: Europe/Berlin
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: "a8:a1:59:00:00:02", lease: 4h30m, enforce: true, reserve: 1.5 GiB }
guests:
  - { match: { tag: gpu, name: "web-*" }, prefer: [host2] }
policies:
  - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }], except: ["12-24"] }
migrations: { bandwidth: 125 MB/s }
"#;

/// A part of [`HOME`], and spellings with the same meaning.
const READ: &[(&str, &[&str])] = &[
    ("Europe/Berlin", &["europe/berlin", "'Europe/Berlin'"]),
    ("tier: medium", &["tier: Medium", "tier: \"medium\""]),
    (
        "\"a8:a1:59:00:00:02\"",
        &[
            "a8a159000002",
            "A8-A1-59-00-00-02",
            "a8a1.5900.0002",
            "a8:a1:59:0:0:2",
            "\"a8 a1 59 00 00 02\"",
            "[a8:a1:59:00:00:02]",
        ],
    ),
    (
        "4h30m",
        &[
            "4h30",
            "4.5h",
            "\"4,5 h\"",
            "4 hrs 30 mins",
            "4H30M",
            "270 minutes",
            "4 hours and 30 minutes",
            "PT4H30M",
        ],
    ),
    ("0 8 * * Mon-Fri", &["Mon-Fri 08:00", "mon..fri 8:00", "Mon..Fri *-*-* 08:00:00"]),
    ("10h", &["10 Hours", "10hrs", "600m", "10.0h"]),
    ("enforce: true", &["enforce: True", "enforce: TRUE", "enforce: yes", "enforce: on"]),
    ("1.5 GiB", &["1.5gib", "1536 MiB", "\"1,5 GiB\"", "1.5G"]),
    ("125 MB/s", &["1 Gbit/s", "1Gbps", "1000 Mbps"]),
    ("[host2], run", &["host2, run", "[ host2 ], run"]),
    ("\n", &["\r\n", " \n", "\n\n", " # said\n"]),
];

/// Spellings that are accepted with a warning about another possible meaning.
const DOUBTED: &[(&str, &str, &str)] = &[
    ("Europe/Berlin", "EST", "America/New_York has"),
    ("Europe/Berlin", "GMT", "Europe/London has"),
    ("Europe/Berlin", "Etc/GMT-1", "1 h east of Greenwich"),
    ("0 8 * * Mon-Fri", "0 0 8 ? * 2-6", "Mon-Fri"),
    ("\"0 8 * * Mon-Fri\",", "0 9 * * Sat #1\n      ,", "write `0 9 * * Sat#1`"),
    ("office,", "office, when: 'price = 0,32',", "write `price = 0.32`"),
    ("office,", "office, rest_when: charge != 100%,", "write `charge != 100`"),
    ("office,", "office, rest_when: mains = 'battery',", "write `mains = battery`"),
    ("tag: gpu", "tag: gpu;lab", "never matches"),
    ("tag: gpu", "tag: \"gpu, lab\"", "never matches"),
    ("tag: gpu", "tag: “gpu”", "typographic quote"),
    ("web-*", "web-?", "never matches"),
    ("web-*", "^web.*$", "never matches"),
];

/// Spellings that are refused: the place of the fault, and a part of its message.
const REFUSED: &[(&str, &str, &str, &str)] = &[
    ("Europe/Berlin", "PST", "timezone", "`America/Los_Angeles`"),
    ("Europe/Berlin", "CST", "timezone", "`America/Chicago`"),
    ("Europe/Berlin", "CEST", "timezone", "`Europe/Berlin`"),
    ("Europe/Berlin", "Z", "timezone", "`UTC`"),
    ("Europe/Berlin", "Berlin", "timezone", "`Europe/Berlin`"),
    ("Europe/Berlin", "UTC+1", "timezone", "an IANA name"),
    (
        "\"0 8 * * Mon-Fri\"",
        "0 8 * * Mon,Wed,Fri",
        FROM,
        "put it in quotes: \"0 8 * * Mon,Wed,Fri\"",
    ),
    (
        "0 8 * * Mon-Fri",
        "0 8 * * 1-5 /usr/sbin/etherwake a8:a1:59:00:00:02",
        FROM,
        "write `0 8 * * 1-5`",
    ),
    ("0 8 * * Mon-Fri", "0 8 * * 1-5 root shutdown -h now", FROM, "write `0 8 * * 1-5`"),
    ("0 8 * * Mon-Fri", "10 12 * * * /sbin/poweroff", FROM, "write `10 12 * * *`"),
    ("0 8 * * Mon-Fri", "first saturday", FROM, "write `Sat#1 09:00`"),
    ("0 8 * * Mon-Fri", "31 Dec 2026 20:00", FROM, "write `2026-12-31 20:00`"),
    ("office,", "office, when: 'sun > 1,500',", WHEN, "write `sun > 1500` or `sun > 1.500`"),
    ("office,", "office, when: charge < 60%,", WHEN, "write `charge < 60`"),
    ("0 8 * * Mon-Fri", "@daily", FROM, "write `0 0 * * *`"),
    ("0 8 * * Mon-Fri", "0 0 8 ? * MON-FRI *", FROM, "write `0 0 8 ? * MON-FRI`"),
    ("0 8 * * Mon-Fri", "58 11", FROM, "minute hour"),
    ("0 8 * * Mon-Fri", "0 8 * * Mo-Fr", FROM, "write `Mon`"),
    ("0 8 * * Mon-Fri", "0 8 * * Mon–Fri", FROM, "type `-`"),
    ("\"0 8 * * Mon-Fri\"", "“0 8 * * Mon-Fri”", FROM, "type `\"`"),
    ("for: 10h", "for:\u{a0}10h", "policies[0].run[0].for:\u{a0}10h", "no-break space"),
    ("for: 10h", "for: 1,5h", "policies[0].run[0].for", "put it in quotes: \"1,5h\""),
    ("for: 10h", "for: 10:30", "policies[0].run[0].for", "`10h30m`"),
    ("for: 10h", "for: 10", "policies[0].run[0].for", "`4h30m`"),
    ("[host2], run", "\"host1, host2\", run", "policies[0].hosts", "`[host1, host2]`"),
    ("12-24", "12/24/2026", "policies[0].except[0]", "write `2026-12-24`"),
    ("12-24", "24.12.", "policies[0].except[0]", "write `12-24`"),
    ("12-24", "24.12.2026", "policies[0].except[0]", "write `2026-12-24`"),
    ("125 MB/s", "100 Mb/s", "migrations.bandwidth", "`100 Mbit/s`"),
    ("1.5 GiB", "\"1,500 MiB\"", "hosts.host2.reserve", "thousands"),
];
const WHEN: &str = "policies[0].when";
const FROM: &str = "policies[0].run[0].from";

fn written(old: &str, new: &str) -> String {
    assert!(HOME.contains(old), "{old}");
    match old {
        "\n" => HOME.replace(old, new),
        _ => HOME.replacen(old, new, 1),
    }
}

fn reading(text: String) -> ParsedPolicy {
    let text = spot_yaml::text::decoded(text.into()).expect("it is UTF-8");
    read(&[PolicyFile { name: "home.yaml".into(), text }])
}

fn policy(text: String) -> Policy {
    let ParsedPolicy { policy, faults, .. } = reading(text.clone());
    assert_eq!(faults, [], "{text}");
    policy.expect("nothing is wrong with it")
}

fn said(fault: &Diagnostic) -> String {
    format!("{}; {}", fault.message, fault.help)
}

#[test]
fn unambiguous_notations_are_accepted() {
    let plain = policy(HOME.to_owned());
    for (old, others) in READ {
        for new in *others {
            assert!(policy(written(old, new)) == plain, "`{new}` is not read as `{old}`");
        }
    }
}

/// Further settings for [`HOME`]: a part of it, and two replacements with the same meaning.
const FURTHER: &[(&str, &str, &str)] = &[
    ("office,", "office, when: presence = alice,", "office, when: presence == Alice,"),
    ("office,", "office, when: presence = alice,", "office, when: presence = Alice's iPhone 15,"),
    ("office,", "office, rest_when: mains = battery,", "office, rest_when: mains = BATTERY,"),
    ("enforce: true", "wake: { proven: true }", "wake: { proven: yes }"),
    ("enforce: true", "watts: 48.5, ahead: auto", "watts: '48,5 W', ahead: Auto"),
    ("enforce: true", "starts_a_day: 3", "starts_a_day: '3'"),
    ("prefer: [host2]", "otherwise: keep-awake", "otherwise: Keep_Awake"),
    ("prefer: [host2]", "needs: alice", "needs: daily"),
    ("timezone", "timezone", "\u{feff}timezone"),
];

#[test]
fn the_bundle_of_every_accepted_spelling_loads_and_names_nobody() {
    let world = "
hosts: [{ name: host1, votes: 2, always_on: true }, { name: host2, mac: 'a8:a1:59:00:00:02' }]
tokens: [{ id: 'spot@pve!spot', secret: '11111111-2222-3333-4444-555555555555' }]";
    let home = Home::of(world, HOME);
    let bundled = |text: &str| {
        home.write("policies/home.yaml", text);
        let file = home.path("bundle.json");
        let (code, output) = home.run(&["history", "--bundle", &file.display().to_string()]);
        assert_eq!(code, 0, "{output}");

        let bundle: serde_json::Value =
            serde_json::from_str(&home.read("bundle.json")).expect("JSON");
        std::fs::remove_file(file).expect("the bundle was written");
        let copy = bundle["policies"][0].to_string();
        for name in ["host2", "gpu", "web", "office", "presence", "alice", "daily", "a8"] {
            assert!(!copy.to_lowercase().contains(name), "{name} is in {copy}");
        }

        let ParsedPolicy { policy, faults, .. } = reading(copy);
        policy.unwrap_or_else(|| panic!("{faults:?} in the bundle of {text}"))
    };

    let plain = bundled(HOME);
    for (old, others) in READ {
        for new in *others {
            assert!(bundled(&written(old, new)) == plain, "`{new}` is not bundled as `{old}`");
        }
    }
    for (old, usual, other) in FURTHER {
        let expected = bundled(&written(old, usual));
        assert!(old == usual || expected != plain, "`{usual}` is dropped");
        assert!(bundled(&written(old, other)) == expected, "`{other}` is not bundled as `{usual}`");
    }
    for (old, new, _) in DOUBTED {
        bundled(&written(old, new));
    }
}

#[test]
fn ambiguous_notations_keep_their_meaning_with_a_warning() {
    for (old, new, says) in DOUBTED {
        let ParsedPolicy { policy, faults, .. } = reading(written(old, new));
        let [fault] = &faults[..] else { panic!("{new}: {faults:?}") };
        assert!(policy.is_some() && fault.severity == Severity::Warning, "{new}: {fault:?}");
        assert!(said(fault).contains(says), "{new}: {}", said(fault));
    }
}

#[test]
fn invalid_notations_are_refused_with_the_right_cause() {
    for (old, new, path, says) in REFUSED {
        let ParsedPolicy { policy, faults, .. } = reading(written(old, new));
        let [fault] = &faults[..] else { panic!("{new}: {faults:?}") };
        assert!(policy.is_none() && fault.path == *path, "{new}: {fault:?}");
        assert!(said(fault).contains(says), "{new}: {}", said(fault));
    }
}

#[test]
fn one_figure_of_watts_is_the_draw_while_on() {
    let with = |watts: &str| policy(written("enforce: true", &format!("watts: {watts}")));
    for short in ["45", "45 W"] {
        assert!(with(short) == with("{ off: 0, idle: 45, busy: 45 }"), "{short}");
    }
}

#[test]
fn exceptions_at_the_top_close_the_windows_of_policies_and_guests_but_not_quiet_hours() {
    let home = policy(
        "timezone: UTC
except: [12-25]
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: a8:a1:59:00:00:02, quiet: [{ from: '1:00', for: 1h }] }
  host3: { tier: high, mac: a8:a1:59:00:00:03 }
guests: [{ match: { tag: kids }, run: [{ from: '8:00', for: 4h }] }]
policies:
  - { name: a, hosts: [host2], run: [{ from: '8:00', for: 4h }], except: [12-24] }
  - { name: b, hosts: [host3], run: [{ from: '8:00', for: 4h }] }
"
        .into(),
    );

    for (day, open) in [(23, [true; 3]), (24, [false, true, true]), (25, [false; 3])] {
        let at = |time: &str| format!("2026-12-{day}T{time}:00Z").parse().expect("a time");
        let host = |name: &str| home.opening(&name.into(), at("09:00"), &[]).is_some();
        let guest = home.guest_rules()[0].window_at(at("09:00")).0.is_some();
        assert_eq!([host("host2"), host("host3"), guest], open, "December {day}");
        assert!(home.quiet_now(&"host2".into(), at("01:30")).is_some(), "December {day}");
    }

    let faults = reading("except: 12-25\nhosts: { host1: { tier: low } }\n".into()).faults;
    assert!(
        matches!(&faults[..], [fault] if fault.message.contains("has no effect")),
        "{faults:?}"
    );
}

fn here(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/spellings").join(path)
}

fn files(folder: &str) -> Vec<PathBuf> {
    let mut paths: Vec<PathBuf> = std::fs::read_dir(here(folder))
        .expect("a folder of this test")
        .map(|entry| entry.expect("an entry").path())
        .collect();
    paths.sort();
    assert!(!paths.is_empty());
    paths
}

/// The exit code and the output of `spot check`.
fn checked(path: &Path) -> (Option<i32>, String) {
    let output = spot(&["check", "--format", "github", &path.display().to_string()]);
    (output.status.code(), String::from_utf8_lossy(&output.stdout).into_owned())
}

fn spot(arguments: &[&str]) -> Output {
    Command::new(env!("CARGO_BIN_EXE_spot")).args(arguments).output().expect("it runs")
}

/// Files from real users: exit code, line number, and message.
#[test]
fn common_files_are_accepted_or_refused_with_the_right_cause() {
    for (name, code, line, says) in [
        ("True.yaml", 0, 0, ""),
        ("commas-in-braces.yaml", 1, 3, "put it in quotes"),
        ("crontab-line.yaml", 1, 3, "write `0 8 * * 1-5`"),
        ("est.yaml", 0, 1, "America/New_York"),
        ("for-1-5h.yaml", 0, 0, ""),
        ("for-4hrs.yaml", 0, 0, ""),
        ("mac-a8a159000002.yaml", 0, 0, ""),
        ("nbsp-value.yaml", 1, 2, "no-break space"),
        ("pve-calendar.yaml", 0, 0, ""),
        ("quartz.yaml", 0, 3, "Mon-Fri"),
        ("tag-list.yaml", 0, 4, "never matches"),
        ("zone-CST.yaml", 1, 1, "America/Chicago"),
        ("zone-PST.yaml", 1, 1, "America/Los_Angeles"),
        ("zone-Z.yaml", 1, 1, "UTC"),
    ] {
        let (exit, output) = checked(&here("policies").join(name));
        assert_eq!(exit, Some(code), "{name}: {output}");
        let place = format!(",line={line},");
        let found = output
            .lines()
            .any(|annotation| annotation.contains(&place) && annotation.contains(says));
        assert!(found || line == 0 && output.is_empty(), "{name}: {output}");
    }

    assert_eq!(files("policies").len(), 14, "each has its row");
}

#[test]
fn a_policy_file_is_read_or_reported() {
    for (folder, names, unread) in [
        ("upper-ending", 2, ""),
        ("txt-ending", 1, "windows.yaml.txt is not read: its name does not end in .yaml"),
        ("subfolder", 1, "windows/office.yaml is not read"),
    ] {
        let found = read_folder(&here("folders").join(folder));
        assert_eq!(found.names().len(), names, "{folder}");
        let (exit, output) = checked(&here("folders").join(folder));
        assert!(exit == Some(0) && output.contains(unread), "{folder}: {output}");
        assert_eq!(output.is_empty(), unread.is_empty(), "{folder}: {output}");
    }
}

#[test]
fn a_corosync_conf_is_read_unchanged() {
    for file in files("corosync") {
        let shown = file.display().to_string();
        let output = spot(&["quorum", "--what-if", &shown, "--json"]);
        let complaint = String::from_utf8_lossy(&output.stderr).into_owned();
        assert!(output.status.success(), "{shown}: {complaint}");

        let steps: serde_json::Value = serde_json::from_slice(&output.stdout).expect("it is JSON");
        let views = steps[0]["views"].as_object().expect("its hosts are up");
        let text = std::fs::read_to_string(&file).expect("a text");
        assert_eq!(views.len(), text.matches("nodeid:").count(), "{shown}");
        assert!(views.values().all(|view| view["quorate"] == true), "{shown}: {views:?}");
    }
}

#[test]
fn a_world_file_may_begin_with_a_byte_order_mark() {
    let mut served = Command::new(env!("CARGO_BIN_EXE_spot"))
        .args(["simulate", "--listen", "127.0.0.1:0", "--magic", "127.0.0.1:0", "--world"])
        .arg(here("world-with-mark.yaml"))
        .stdout(Stdio::piped())
        .spawn()
        .expect("it runs");

    let mut first = String::new();
    let out = served.stdout.take().expect("it is piped");
    BufReader::new(out).read_line(&mut first).expect("it says something");
    served.kill().expect("it serves until it is stopped");
    served.wait().expect("it has ended");
    assert!(!first.is_empty(), "it does not serve");
}

/// `spot.yaml` accepts the same spellings.
#[test]
fn spot_yaml_accepts_the_same_notations() {
    const PLAIN: &str = r#"hosts: { host1: { url: "https://192.168.1.11:8006", pins: ["PIN"] } }
token: { id: "spot@pve!spot", file: token }
mode: act
page: { listen: "127.0.0.1:8010" }
price: { per_kwh: 0.32, currency: EUR }
notices: [{ webhook: "http://127.0.0.1:8011/", quiet: { from: "08:00", to: "18:00" } }]
dead_man: { url: "http://127.0.0.1:8012/", every: 90m }
"#;

    let folder = tempfile::tempdir().expect("a folder");
    let place = folder.path().join("spot.yaml");
    std::fs::write(folder.path().join("token"), "secret\n").expect("written");
    let read = |text: &str| {
        let pin = ["11"; 32].join(":");
        std::fs::write(&place, text.replace("PIN", &pin)).expect("written");
        Config::read_without_secrets(&place)
    };

    let plain = read(PLAIN).expect("nothing is wrong with it");
    for (old, new) in [
        ("https://192.168.1.11:8006", "https://192.168.1.11:8006/#v1:0:18:4:::::::"),
        ("https://192.168.1.11:8006", "192.168.1.11"),
        ("https://192.168.1.11:8006", "https://192.168.1.11:8006/api2/json"),
        ("mode: act", "mode: Act"),
        ("127.0.0.1:8010", "localhost:8010"),
        ("per_kwh: 0.32", "per_kwh: \"0,32\""),
        ("08:00", "8:00"),
        ("18:00", "6 pm"),
        ("every: 90m", "every: 1.5h"),
        ("every: 90m", "every: 90 mins"),
        ("hosts:", "\u{feff}hosts:"),
        ("\n", "\r\n"),
    ] {
        let text = PLAIN.replace(old, new);
        assert_ne!(text, PLAIN);
        assert_eq!(read(&text).as_ref(), Ok(&plain), "{new}");
    }
}
