//! Policies as people write them, and the resulting messages.

use std::collections::BTreeSet;
use std::time::Duration;

use spot_model::Tier;

use super::*;
use crate::cases::{DOUBTFUL, EVERY_KEY, SOUND, WRONG};
use crate::{Inhibitor, MemoryReserve, OrElse, Otherwise, Serves, WakeAhead};

fn file(name: &str, text: &str) -> PolicyFile {
    PolicyFile { name: name.into(), text: text.into() }
}

/// A Saturday in November.
fn now() -> Timestamp {
    "2026-11-28T12:00:00Z".parse().unwrap()
}

/// `file:line:column path: message; help`, one line per fault.
fn describe(files: &[PolicyFile]) -> String {
    let reading = read_from(files, now());
    let errors = reading.faults.iter().any(|fault| fault.severity == Severity::Error);
    assert_eq!(reading.refused(), errors, "only errors refuse, and all of them do");
    let line = |fault: &Diagnostic| {
        let Diagnostic { file, line, column, path, message, help, .. } = fault;
        format!("{:?} {file}:{line}:{column} {path}: {message}; {help}\n", fault.severity)
    };
    reading.faults.iter().map(line).collect()
}

#[test]
fn the_reference_policies_have_no_errors() {
    let text = include_str!("../../../policies/homelab.yaml");
    let files = [file("policies/homelab.yaml", text)];
    let ParsedPolicy { policy, faults, .. } = read_from(&files, now());
    assert_eq!(render(&faults, &files), "");

    let policy = policy.unwrap();
    let host3 = policy.host(&"host3".into()).unwrap();
    assert_eq!((host3.tier, host3.lease), (Tier::High, Duration::from_secs(2 * 3600)));
    assert_eq!(host3.macs, ["a8:a1:59:00:00:03".parse().unwrap()]);

    assert_eq!(policy.guest_rules().len(), 5);
    assert!(policy.guest_rules()[0].pinned);
    assert_eq!(policy.guest_rules()[0].otherwise, Otherwise::KeepAwake);
    let hibernate = Otherwise::Hibernate { or: OrElse::KeepAwake };
    assert_eq!(policy.guest_rules()[2].otherwise, hibernate);

    let monday: Timestamp = "2026-11-23T09:00:00Z".parse().unwrap();
    let (name, opening) = policy.opening(&"host2".into(), monday, &[]).unwrap();
    assert_eq!(name, "office-hours");
    assert_eq!(opening.closes, Some("2026-11-23T17:00:00Z".parse().unwrap()));
    let (name, next) = policy.next_opening(&"host3".into(), monday, &[]).unwrap();
    assert_eq!(name, "night-render");
    assert_eq!(next.opens, "2026-11-23T23:00:00Z".parse().unwrap());
    assert_eq!(policy.opening(&"host3".into(), monday, &[]), None);

    let night: Timestamp = "2026-11-23T02:00:00Z".parse().unwrap();
    assert!(policy.quiet_now(&"host2".into(), night).is_some());
    assert!(policy.quiet_now(&"host2".into(), monday).is_none());
}

#[test]
fn every_key_is_parsed() {
    let files = [file("a.yaml", EVERY_KEY)];
    let ParsedPolicy { policy, faults, .. } = read_from(&files, now());
    let policy = policy.unwrap_or_else(|| panic!("{}", render(&faults, &files)));
    assert!(faults.is_empty(), "{}", render(&faults, &files));

    let host3 = policy.host(&"host3".into()).unwrap();
    assert_eq!((host3.node.as_str(), host3.enforce), ("pve3", true));
    assert_eq!(host3.ahead, WakeAhead::By(Duration::from_secs(600)));
    assert_eq!(host3.reserve, MemoryReserve::Bytes(2 << 30));
    assert_eq!(host3.uninhibited, BTreeSet::from([Inhibitor::Backups]));
    assert_eq!(host3.wake.password.as_deref(), Some("wol-host3"));
    assert!(host3.wake.proven);

    let host2 = policy.host(&"host2".into()).unwrap();
    assert_eq!((host2.macs.len(), &host2.serves[1]), (2, &Serves::Qnetd));

    assert_eq!(policy.quorum().spare, Some(1));
    assert_eq!(policy.migrations().bandwidth, Some(110 << 20));
    let friday: Timestamp = "2026-11-27T20:00:00Z".parse().unwrap();
    assert_eq!(policy.opening(&"host3".into(), friday, &[]).unwrap().0, "elsewhere");
}

#[test]
fn omitted_keys_have_defaults() {
    let policy = must_read(SOUND);
    let host = policy.host(&"host3".into()).unwrap();
    let minutes = |n: u64| Duration::from_secs(n * 60);
    assert_eq!(
        (host.boot_within, host.min_on, host.min_off),
        (minutes(10), minutes(15), minutes(10))
    );
    assert_eq!((host.lease, host.enforce, host.ahead), (minutes(240), false, WakeAhead::Auto));
    assert_eq!((policy.quorum().spare, policy.migrations().per_host), (None, 1));
    assert_eq!(policy.migrations().bandwidth, None);
}

#[test]
fn one_mistake_is_one_error_at_its_place() {
    for (old, new, says, place) in WRONG {
        assert!(SOUND.contains(old), "{old}");
        let text = SOUND.replacen(old, new, 1);
        let reading = read(&[file("a.yaml", &text)]);

        let errors: Vec<&Diagnostic> =
            reading.faults.iter().filter(|fault| fault.severity == Severity::Error).collect();
        let [fault] = errors[..] else { panic!("{new}: {}", describe(&[file("a.yaml", &text)])) };
        let said = format!("{}; {}", fault.message, fault.help);
        assert!(said.contains(says), "{new}: {said}");
        assert_eq!(&text[fault.span.clone()], *place, "{new}: {said}");
        assert!(!fault.help.is_empty() && reading.policy.is_none());
    }
}

#[test]
fn a_warning_does_not_reject_the_policy() {
    for (old, new, says) in DOUBTFUL {
        assert!(SOUND.contains(old), "{old}");
        let mut text = SOUND.replacen(old, new, 1);
        if says.contains("ever wakes") {
            text += "guests: [{ match: { any: true }, prefer: [host3] }]\n";
            text = text.replace(
                "  host3:",
                "  host4: { tier: high, mac: \"a8:a1:59:00:00:04\" }\n  host3:",
            );
        }

        let reading = read_from(&[file("a.yaml", &text)], now());
        let said = describe(&[file("a.yaml", &text)]);
        assert_eq!(reading.faults.len(), 1, "{new}: {said}");
        assert!(said.starts_with("Warning") && said.contains(says), "{new}: {said}");
    }
}

#[test]
fn all_errors_of_all_files_are_reported_together() {
    let file_a = SOUND.replace("Mon-Fri", "Mon-Fry").replace("tier: low", "tier: lwo");
    let file_b = r#"hosts:
  host3: { tier: high, mac: "a8:a1:59:00:00:03" }
policies:
  - name: work
    hosts: [host9]
    run: []
quorum: {}
"#;
    let file_c = "quorum: { spare: 1 }\n";
    let files = [file("c.yaml", file_c), file("a.yaml", &file_a), file("b.yaml", file_b)];

    let all = describe(&files);
    let message = |line: &str| line.split_once("; ").unwrap().0.to_owned() + "\n";
    let without_help: String = all.lines().map(message).collect();
    assert_eq!(
        without_help,
        "Error a.yaml:3:18 hosts.host1.tier: `lwo` is not known here\n\
         Error a.yaml:8:19 policies[0].run[0].from: \
         `Fry` does not fit the field for the day of the week\n\
         Error b.yaml:2:3 hosts.host3: host3 is described twice\n\
         Warning b.yaml:4:5 policies[0]: no `timezone` is given, so times are read as UTC\n\
         Error b.yaml:4:11 policies[0].name: there are two policies named `work`\n\
         Error b.yaml:5:13 policies[0].hosts[0]: no host is named `host9`\n\
         Error b.yaml:6:10 policies[0].run: an empty list of windows\n\
         Error c.yaml:1:1 quorum: `quorum` is in two files\n"
    );
}

#[test]
fn errors_are_marked_below_the_line() {
    let files = [file("policies/a.yaml", &SOUND.replace("[host3]", "[hots3]"))];
    assert_eq!(
        render(&read(&files).faults, &files),
        r#"error: no host is named `hots3`
 --> policies/a.yaml:7:13
  |
7 |     hosts: [hots3]
  |             ^^^^^ policies[0].hosts[0]
  |
  = help: did you mean `host3`?

1 error
"#
    );
}

#[test]
fn unusual_notations_are_accepted_or_refused_but_never_misread() {
    let from_windows = SOUND.replace('\n', "\r\n");
    assert_eq!(describe(&[file("a.yaml", &from_windows)]), "");

    let wrong = SOUND.replace("low", "lwo").replace('\n', "\r\n");
    assert!(describe(&[file("a.yaml", &wrong)]).starts_with("Error a.yaml:3:18 "));
    assert!(
        render(&read(&[file("a.yaml", &wrong)]).faults, &[file("a.yaml", &wrong)]).contains("^^^")
    );

    for (text, says) in [
        ("", "this file is empty"),
        ("# nothing\n", "no host is described"),
        ("[]", "expected `key: value` pairs"),
        ("hosts: {}\n", "no host is described"),
        ("hosts:\n", "`hosts` has no value"),
        ("a: b: c\n", "a second colon"),
        ("hosts: [\n", "not closed"),
        ("hosts: \"\n", "not closed"),
        ("\0", "YAML"),
    ] {
        let said = describe(&[file("a.yaml", text)]);
        assert!(said.contains(says), "{text:?}: {said}");
    }

    assert!(describe(&[]).contains("there is no policy file here"));
    let large = "#".repeat(LARGEST_POLICY_BYTES + 1);
    assert!(describe(&[file("a.yaml", &large)]).contains("was not read"));
    let (first, second) = large.split_at(1_000);
    let said = describe(&[file("a.yaml", first), file("b.yaml", second)]);
    assert!(said.starts_with("Error b.yaml:1:1") && said.contains("1048577 bytes"), "{said}");
}

#[test]
fn a_condition_wakes_its_host_if_the_same_condition_pauses_it_only_later() {
    let limited = "policies:\n  - { name: builds, hosts: [host3], when: builds > 0, \
                   rest_when: { is: builds > 0, for: 2h } }\n";
    let text = SOUND.replacen("policies:\n", limited, 1);
    assert_eq!(describe(&[file("a.yaml", &text)]), "");
}

#[test]
fn any_number_of_warnings_leaves_a_policy_valid() {
    let rule = |n| format!("  - {{ match: {{ tag: t{n} }}, prefer: [host3, host3, host1] }}\n");
    let guests: String = (0..300).map(rule).collect();
    let files = [file("a.yaml", &format!("{SOUND}guests:\n{guests}"))];

    let reading = read_from(&files, now());
    assert!(reading.policy.is_some());
    assert_eq!(reading.faults.len(), 201);
    assert_eq!(reading.faults[200].message, "more warnings than are shown");

    // An error after them is still found.
    let wrong = [file("a.yaml", &format!("{SOUND}guests:\n{guests}quorum: {{ spare: many }}\n"))];
    assert!(read_from(&wrong, now()).refused());
}

const WANTS_HOST3: &str =
    "policies:\n- {name: a, hosts: [host3], run: [{from: 0 8 * * *, for: 1h}]}\n";

#[test]
fn a_broken_file_hides_no_error_in_others() {
    let broken = "timezone: UTC\nhosts:\n  host1: { teir: low }\n  host2: { tier: low\n";
    let other = r#"policies:
  - name: a
    hosts: [host3]
    colour: red
    timezone: Nowhere
    run: [{ from: 0 8 * * *, for: 1h }]
quorum: 3
"#;

    let said = describe(&[file("a.yaml", broken), file("b.yaml", other)]);
    for expected in [
        "a.yaml:3:12 hosts.host1.teir: unknown key `teir`",
        "a.yaml:4:10 hosts.host2: this `{` is not closed",
        "b.yaml:3:13 policies[0].hosts[0]: no host is named `host3`",
        "b.yaml:4:5 policies[0].colour: unknown key",
        "b.yaml:5:15 policies[0].timezone: `Nowhere`",
        "b.yaml:7:9 quorum: expected `key",
    ] {
        assert!(said.contains(expected), "{expected}: {said}");
    }
    assert_eq!(said.lines().count(), 6, "{said}");
}

#[test]
fn names_defined_in_a_broken_file_are_not_reported_as_missing() {
    let told_beside =
        |broken: &str| describe(&[file("a.yaml", broken), file("b.yaml", WANTS_HOST3)]);
    // The host is described after the syntax error, or in the same entry.
    for broken in [
        "timezone: UTC\nhosts:\n  host1: { tier: [ }\n  host3: { tier: high }\n",
        "timezone: UTC\nhosts:\n  \"host3\": { tier: high, mac: [ }\n",
    ] {
        let said = told_beside(broken);
        assert_eq!(said.matches("Error").count(), 1, "{said}");
    }

    // A file that was not read may describe any host.
    let large = "#".repeat(LARGEST_POLICY_BYTES + 1);
    assert_eq!(told_beside(&large).matches("Error").count(), 1);

    let missing = [Diagnostic::of_file("c.yaml", "this cannot be read", "look")];
    let reading = read_despite(&[file("b.yaml", WANTS_HOST3)], &missing, None);
    let errors = reading.faults.iter().filter(|fault| fault.severity == Severity::Error);
    assert_eq!(errors.count(), 1, "{:?}", reading.faults);
}

#[test]
fn an_invalid_merge_key_is_one_error() {
    let said = describe(&[file("a.yaml", "hosts:\n  host1: { <<: { tier: low } }\n")]);
    assert_eq!(said.matches("Error").count(), 1, "{said}");
    assert!(said.contains("a.yaml:2:12 hosts.host1.<<: merge keys"), "{said}");
}

#[test]
fn warnings_about_windows_depend_on_the_date_and_reject_nothing() {
    let excepted =
        |dates: &str| SOUND.replace("    run:", &format!("    except: [{dates}]\n    run:"));
    let judged = |text: &str, now: &str| {
        let files = [file("a.yaml", text)];
        assert_eq!(told_at_any_time(&files), "");
        let faults = read_from(&files, now.parse().unwrap()).faults;
        faults.iter().map(|fault| fault.message.clone()).collect::<Vec<_>>().join("; ")
    };

    let years = excepted("2027-01-01..2028-12-31");
    assert_eq!(
        judged(&years, "2027-01-01T12:00:00Z"),
        "this window never opens in the 400 days from 2027-01-01: `except` leaves no date before \
         2029-01-01"
    );
    // The window opens before the exceptions begin, and also once their end is within the horizon.
    assert_eq!(judged(&years, "2026-12-31T06:00:00Z"), "");
    assert_eq!(judged(&years, "2027-12-01T12:00:00Z"), "");
    assert_eq!(judged(&excepted("2028-01-01..2029-03-01"), "2026-11-28T12:00:00Z"), "");
}

fn told_at_any_time(files: &[PolicyFile]) -> String {
    render(&read(files).faults, files)
}

#[test]
fn a_preferred_host_that_never_wakes_is_reported() {
    let text = SOUND
        .replace("  host3:", "  host2: { tier: medium, mac: \"a8:a1:59:00:00:02\" }\n  host3:");
    let prefer = |list: &str, more: &str| {
        let guests = format!("guests: [{{ match: {{ any: true }}, prefer: {list} }}]\n");
        let said = describe(&[file("a.yaml", &format!("{text}{more}{guests}"))]);
        let path = |line: &str| {
            let (before, _) = line.split_once(": no policy ever wakes").unwrap();
            before.rsplit_once(' ').unwrap().1.to_owned()
        };
        said.lines().map(path).collect::<Vec<_>>().join(" ")
    };

    assert_eq!(prefer("[host3, host1]", ""), "");
    assert_eq!(prefer("[host3, host2, host1]", ""), "guests[0].prefer[1]");
    assert_eq!(prefer("host2", ""), "guests[0].prefer");
    let backups = "  - { name: night, hosts: [host2], for_backups: { storage: pbs } }\n";
    assert_eq!(prefer("[host2, host1]", backups), "");
}

#[test]
fn several_files_make_one_policy() {
    let hosts = r#"timezone: Asia/Tokyo
hosts:
  host1: { tier: low }
  host3: { tier: high, mac: "a8:a1:59:00:00:03" }
guests: [{ match: { tag: b } }]
"#;
    let rules = r#"timezone: UTC
guests: [{ match: { tag: a } }]
policies: [{ name: a, hosts: [host3], run: [{ from: 0 8 * * *, for: 1h }] }]
"#;
    let files = [file("b.yaml", hosts), file("a.yaml", rules)];
    assert_eq!(describe(&files), "");

    let policy = read(&files).policy.unwrap();
    let tags: Vec<_> =
        policy.guest_rules().iter().map(|rule| rule.matches.tag.clone().unwrap()).collect();
    assert_eq!(tags, ["a", "b"]);

    let opens = policy.next_opening(&"host3".into(), "2026-11-23T12:00:00Z".parse().unwrap(), &[]);
    assert_eq!(opens.unwrap().1.opens, "2026-11-24T08:00:00Z".parse().unwrap());
}

#[test]
fn hostile_files_are_parsed_within_time_limits() {
    let many = |line: &str, count: usize| line.repeat(count);
    let texts = [
        format!(
            "hosts:\n{}",
            (0..20_000).map(|n| format!("  h{n}: {{ tier: hgh }}\n")).collect::<String>()
        ),
        format!(
            "policies:\n{}",
            many("- { name: a, hosts: [x], run: [{ from: '* * * * * *', for: 1s }] }\n", 10_000)
        ),
        format!("policies:\n- name: a\n  hosts: [{}]\n", many("hostx,", 50_000)),
        format!("? {}\n: x\n", many("k", 500_000)),
        format!("hosts: {{ a: {{ mac: [{}] }} }}\n", many("z,", 90_000)),
        format!("guests:\n{}", many("- { match: { any: true } }\n", 20_000)),
    ];

    for text in texts {
        let files = [file("a.yaml", &text)];
        let reading = read(&files);
        assert!(reading.refused());
        assert!(reading.faults.len() <= MOST_REPORTED, "{}", reading.faults.len());
        assert!(render(&reading.faults, &files).len() < 1 << 20);
    }
}

const MOST_REPORTED: usize = 402;

proptest::proptest! {
    #![proptest_config(proptest::prelude::ProptestConfig::with_cases(200))]
    #[test]
    fn no_text_makes_the_parser_panic(
        cut in 0usize..1000,
        put in "[\\PC\\n\\t:{}\\[\\]*&!#\"']{0,12}",
        drop in 0usize..30,
    ) {
        let text = include_str!("../../../policies/homelab.yaml");
        let mut cut = cut * text.len() / 1000;
        while !text.is_char_boundary(cut) { cut -= 1; }
        let mut rest = (cut + drop).min(text.len());
        while !text.is_char_boundary(rest) { rest -= 1; }
        let rest = rest.max(cut);
        let mutated = format!("{}{put}{}", &text[..cut], &text[rest..]);
        let files = [file("a.yaml", &mutated)];

        let reading = read(&files);
        render(&reading.faults, &files);
        for fault in &reading.faults {
            proptest::prop_assert!(mutated.get(fault.span.clone()).is_some());
        }
    }
}
