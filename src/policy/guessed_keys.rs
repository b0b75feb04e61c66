//! The help for guessed keys: for the hours in which a host is off, and from `spot.yaml`.

use spot_yaml::diagnostic::Diagnostic;

/// An unknown key with one of these words in it is taken to name hours in which a host is off.
const WORDS_FOR_OFF: [&str; 9] =
    ["off", "poweroff", "sleep", "asleep", "shutdown", "down", "downtime", "suspend", "night"];

/// Sections of `spot.yaml` that people look for in a policy.
const OF_CONFIG: [&str; 10] =
    ["doors", "signals", "hooks", "checks", "machines", "ways", "notices", "page", "price", "mode"];

/// Says in the error for a key of `spot.yaml` that it belongs there.
pub(crate) fn explain_key_of_config(fault: &mut Diagnostic) {
    let key = fault.path.rsplit('.').next().unwrap_or_default();
    let unknown = format!("unknown key `{key}`");
    let help = format!("`{key}` belongs in spot.yaml, not in a policy");
    let is_top_level = key == fault.path;
    let belongs_in_config = key == "doors" || (is_top_level && OF_CONFIG.contains(&key));
    if belongs_in_config && fault.message == unknown {
        fault.help = help;
    }
}

/// Says in the error for a second `accept` how two problems are accepted. `spot` suggests a whole
/// `accept:` line for each problem, so people paste two.
pub(crate) fn explain_second_accept(fault: &mut Diagnostic) {
    if fault.message == "the key `accept` is given twice" {
        fault.help =
            "write both in one list: `accept: [{ problem: … }, { problem: … }]`".to_owned();
    }
}

/// Says in the error for a key like `holidays` how days without windows are written.
pub(crate) fn explain_holidays(fault: &mut Diagnostic) {
    let key = fault.path.rsplit('.').next().unwrap_or_default();
    let means_holidays = ["holiday", "vacation"].contains(&key.trim_end_matches('s'));
    if means_holidays && fault.message == format!("unknown key `{key}`") {
        fault.help =
            "write `except: [\"12-24..01-02\"]` at the top of the file or in a policy; for \
                      a single holiday, run `spot down HOST --from DATE --until DATE`"
                .to_owned();
    }
}

/// Says in the error for a key like `off` how those hours are written.
pub(crate) fn explain_hours_off(fault: &mut Diagnostic) {
    let key = fault.path.rsplit('.').next().unwrap_or_default();
    let means_off = key.split(['_', '-', ' ']).any(|word| WORDS_FOR_OFF.contains(&word));
    let unknown = format!("unknown key `{key}`");
    let help = "a policy names the hours in which its hosts are on; for off from 01:00 to 07:00, \
                give it `run: [{ from: \"07:00\", to: \"01:00\" }]`"
        .to_owned();
    // A misspelt `min_off` has its own help, and a guest's rule names no hours of a host.
    let is_misspelt = fault.help.ends_with('?');
    if means_off && fault.message == unknown && !is_misspelt && !fault.path.starts_with("guests") {
        fault.help = help;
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
