//! The help for guessed keys: for the hours in which a host is off, and from other places.

use spot_yaml::diagnostic::{Diagnostic, FaultKind};

/// An unknown key with one of these words in it is taken to name hours in which a host is off.
const WORDS_FOR_OFF: [&str; 9] =
    ["off", "poweroff", "sleep", "asleep", "shutdown", "down", "downtime", "suspend", "night"];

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

/// Replaces the help of an error about a key, if the key shows what its writer wanted.
pub(crate) fn improve_help(fault: &mut Diagnostic) {
    let key = fault.path.rsplit('.').next().unwrap_or_default();
    let is_top_level = key == fault.path;
    let belongs_in_config = key == "doors" || (is_top_level && OF_CONFIG.contains(&key));
    let means_holidays = ["holiday", "vacation"].contains(&key.trim_end_matches('s'));
    let means_off = key.split(['_', '-', ' ']).any(|word| WORDS_FOR_OFF.contains(&word));

    fault.help = match fault.kind {
        FaultKind::UnknownKey | FaultKind::MisspeltKey if belongs_in_config => {
            format!("`{key}` belongs in spot.yaml, not in a policy")
        }
        FaultKind::UnknownKey | FaultKind::MisspeltKey if means_holidays => {
            HOLIDAYS_HELP.to_owned()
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
}
