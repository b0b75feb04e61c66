//! The help for guessed keys: for hours, days and `always`, and for keys from other places.

use std::time::Duration;

use jiff::tz::TimeZone;
use spot_messages::with_capital;
use spot_yaml::diagnostic::{Diagnostic, FaultKind};
use spot_yaml::reader::{Fields, Located, Reader};
use spot_yaml::yaml::{Node, Value};

use super::calendar::{Until, Window, WindowSpec};
use super::scalars::time_of_day;

/// An unknown key with one of these words in it is taken to name hours in which a host is off.
const WORDS_FOR_OFF: [&str; 9] =
    ["off", "poweroff", "sleep", "asleep", "shutdown", "down", "downtime", "suspend", "night"];

const KEYS_FOR_DAYS: [&str; 3] = ["days", "day", "weekdays"];

/// Sections of `spot.yaml` that people look for in a policy.
const OF_CONFIG: [&str; 10] =
    ["doors", "signals", "hooks", "checks", "machines", "ways", "notices", "page", "price", "mode"];

const HOURS_OFF_HELP: &str = "a policy names the hours in which its hosts are on; for off from \
    01:00 to 07:00, give it `run: [{ from: \"07:00\", to: \"01:00\" }]`";
const HOLIDAYS_HELP: &str = "write `except: [\"12-24..01-02\"]` at the top of the file or in a \
    policy; for a single holiday, run `spot down HOST --from DATE --until DATE`";
const GUEST_RULE_HELP: &str =
    "this is a rule for guests; move it under `guests:`, and add that line if it is missing";
const SECOND_ACCEPT_HELP: &str =
    "write both in one list: `accept: [{ problem: … }, { problem: … }]`";
const DAYS_HELP: &str = "the days are part of a window's `from`";
const GUEST_ALWAYS_HELP: &str = "to keep a guest running, leave out `run`, and put it on the \
    always-on host, let it move there with `prefer: [ITS_HOST, ALWAYS_ON_HOST]`, or keep its own \
    host on with `pinned: true`";
const HOST_ALWAYS_HELP: &str = "a host that is always on has `tier: low` and needs no schedule; a \
    guest keeps its own host on with `pinned: true` in its rule";

/// Replaces the help of an error about a key, if the key shows what its writer wanted.
pub(crate) fn improve_help(fault: &mut Diagnostic) {
    let key = fault.path.rsplit('.').next().unwrap_or_default();
    let is_top_level = key == fault.path;
    let belongs_in_config = key == "doors" || (is_top_level && OF_CONFIG.contains(&key));
    let means_holidays = ["holiday", "vacation"].contains(&key.trim_end_matches('s'));
    let means_off = key.split(['_', '-', ' ']).any(|word| WORDS_FOR_OFF.contains(&word));
    let means_always = key.split(['_', '-', ' ']).any(|word| word == "always");

    fault.help = match fault.kind {
        FaultKind::UnknownKey | FaultKind::MisspeltKey if belongs_in_config => {
            format!("`{key}` belongs in spot.yaml, not in a policy")
        }
        FaultKind::UnknownKey | FaultKind::MisspeltKey if means_holidays => {
            HOLIDAYS_HELP.to_owned()
        }
        FaultKind::UnknownKey if KEYS_FOR_DAYS.contains(&key) => {
            format!("{DAYS_HELP}, as in `run: [{{ from: \"Sat,Sun 09:00\", to: \"23:00\" }}]`")
        }
        FaultKind::UnknownKey if means_always && !means_off => {
            help_for_always(&fault.path).to_owned()
        }
        // `spot` suggests such rules, and people append them to the last section of the file.
        FaultKind::UnknownKey if key == "match" && fault.path.starts_with("policies") => {
            GUEST_RULE_HELP.to_owned()
        }
        // A misspelt `min_off` has its own help, and a guest's rule names no hours of a host.
        FaultKind::UnknownKey if means_off && !fault.path.starts_with("guests") => {
            HOURS_OFF_HELP.to_owned()
        }
        // `spot` suggests a whole `accept:` line for each problem, so people paste two.
        FaultKind::DuplicateKey if key == "accept" => SECOND_ACCEPT_HELP.to_owned(),
        FaultKind::UnknownKey
        | FaultKind::MisspeltKey
        | FaultKind::DuplicateKey
        | FaultKind::Other => return,
    };
}

fn help_for_always(path: &str) -> &'static str {
    if path.starts_with("guests") { GUEST_ALWAYS_HELP } else { HOST_ALWAYS_HELP }
}

/// Reports `run: always`, and returns whether `windows` is that.
pub(crate) fn refuse_run_always(reader: &mut Reader<'_>, windows: &Located<'_>) -> bool {
    let is_always = windows.path.ends_with(".run") && words(windows.node) == ["always"];
    if is_always {
        reader.error(&windows.place(), "`always` is not a window", help_for_always(&windows.path));
    }
    is_always
}

/// Gives the error for `days: [sat, sun]` in a `window` the `from` that means those days.
pub(crate) fn suggest_from_with_days(reader: &mut Reader<'_>, window: &Fields<'_>) {
    let Some(days) = KEYS_FOR_DAYS.iter().find_map(|key| window.given(key)) else { return };
    let time = window.given("from").map(|from| words(from.node).concat());
    let Some(time) = time.filter(|time| time_of_day(time).is_some()) else { return };

    let names: Vec<String> = words(days.node).into_iter().map(with_capital).collect();
    let from = format!("{} {time}", names.join(","));
    let until = Until::For(Duration::from_mins(1));
    let spec = WindowSpec { from: &from, until, except: Vec::new(), zone: TimeZone::UTC };
    if !names.is_empty()
        && Window::new(spec).is_ok()
        && let Some(fault) = reader.faults.iter_mut().rfind(|fault| fault.path == days.path)
    {
        fault.help = format!("{DAYS_HELP}; write `from: \"{from}\"`");
        // No general help may replace this one.
        fault.kind = FaultKind::Other;
    }
}

/// A single value, or those of a list.
fn words(node: &Node) -> Vec<&str> {
    match &node.value {
        Value::Scalar { text, .. } => vec![text],
        Value::List(items) => items.iter().flat_map(words).collect(),
        Value::Map(_) | Value::Refused => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use crate::cases::SOUND;
    use crate::text::{PolicyFile, must_read, read};

    #[test]
    fn the_help_for_holidays_is_a_line_that_skips_them() {
        let text = format!("{SOUND}holidays: [12-24]\n");
        let faults = read(&[PolicyFile { name: "a.yaml".into(), text }]).faults;
        let line = faults[0].help.split('`').nth(1).unwrap();

        let policy = must_read(&format!("{SOUND}{line}\n"));
        let is_on = |day: u8| {
            let at = format!("2026-12-{day}T12:00:00Z").parse().unwrap();
            policy.opening(&"host3".into(), at, &[]).is_some()
        };
        assert_eq!([23, 24].map(is_on), [true, false]);
    }

    #[test]
    fn a_guest_rule_among_the_schedules_is_sent_to_its_section() {
        let text = "policies:\n  - { match: { name: wiki }, otherwise: shutdown }\n".to_owned();
        let faults = read(&[PolicyFile { name: "a.yaml".into(), text }]).faults;
        assert!(faults.iter().any(|fault| fault.help.contains("under `guests:`")), "{faults:?}");
    }

    #[test]
    fn the_help_for_a_second_accept_keeps_both_problems() {
        let text = format!("{SOUND}{}", "accept: [{ problem: unseen }]\n".repeat(2));
        let faults = read(&[PolicyFile { name: "a.yaml".into(), text }]).faults;
        assert!(faults.iter().any(|fault| fault.help.contains("both in one list")), "{faults:?}");
    }

    #[test]
    fn the_help_for_a_guessed_key_is_a_window_that_leaves_those_hours_off() {
        let window = r#"run: [{ from: "0 8 * * Mon-Fri", for: 10h }]"#;
        for (right, guessed) in [
            (window, "off: 01:00-07:00"),
            (window, "sleep: [{ from: '01:00', to: '07:00' }]"),
            ("tier: high", "tier: high, off_hours: 01:00-07:00"),
        ] {
            let text = SOUND.replace(right, guessed);
            let faults = read(&[PolicyFile { name: "a.yaml".into(), text }]).faults;
            let fault = faults.iter().find(|fault| fault.help.contains("off from 01:00 to 07:00"));
            let line = fault.expect(guessed).help.split('`').nth(1).unwrap();

            let policy = must_read(&SOUND.replace(window, line));
            let is_on = |time: &str| {
                let at = format!("2026-11-24T{time}:00+01:00").parse().unwrap();
                policy.opening(&"host3".into(), at, &[]).is_some()
            };
            assert_eq!(["00:59", "01:00", "06:59", "07:00"].map(is_on), [true, false, false, true]);
        }
    }

    fn helps(text: String) -> Vec<String> {
        let faults = read(&[PolicyFile { name: "a.yaml".into(), text }]).faults;
        faults.into_iter().map(|fault| fault.help).collect()
    }

    #[test]
    fn days_in_a_window_are_told_their_from() {
        for (keys, meant) in [
            ("from: '09:00', days: [sat, sun]", r#"write `from: "Sat,Sun 09:00"`"#),
            ("days: Mon-Fri, from: '17:30'", r#"write `from: "Mon-Fri 17:30"`"#),
            ("from: '10:00', days: [someday]", r#"as in `run: [{ from: "Sat,Sun 09:00""#),
        ] {
            let helps = helps(SOUND.replace(r#"from: "0 8 * * Mon-Fri""#, keys));
            assert!(matches!(&helps[..], [only] if only.contains(meant)), "{helps:?}");
        }
    }

    #[test]
    fn always_is_told_how_a_guest_or_a_host_keeps_running() {
        for guess in ["always: true", "always_on: true", "run: always", "run: [always]"] {
            let rule = format!("guests: [{{ match: {{ name: wiki }}, {guess} }}]\n");
            assert_eq!(helps(format!("{SOUND}{rule}")), [super::GUEST_ALWAYS_HELP], "{guess}");

            let schedule = format!("  - {{ name: wiki, hosts: [host3], {guess} }}\n");
            let helps = helps(format!("{SOUND}{schedule}"));
            assert!(helps.iter().any(|help| help == super::HOST_ALWAYS_HELP), "{helps:?}");
        }
    }
}
