//! Whether the time zone rules of this machine agree with those of `spot`.
//!
//! `spot` uses its bundled rules (see `policy::zones`), so that a policy means the same on every
//! machine. If the system's rules differ, the owner would see a window open at the wrong time by
//! the wall clock, so this is reported in advance.

use jiff::Timestamp;
use jiff::tz::TimeZoneDatabase;
use spot_policy::text::{Diagnostic, SourceMarks};
use spot_policy::zones::first_difference;

/// How far ahead the rules are compared: as far as the windows of policies are searched.
const AHEAD_HOURS: i64 = 400 * 24;

/// A warning for each zone in use that differs in the system's database.
pub fn differences(marks: &SourceMarks, now: Timestamp) -> Vec<Diagnostic> {
    differences_from(marks, now, &TimeZoneDatabase::from_env())
}

fn differences_from(
    marks: &SourceMarks,
    now: Timestamp,
    system: &TimeZoneDatabase,
) -> Vec<Diagnostic> {
    let mut reported: Vec<&str> = Vec::new();
    let mut faults = Vec::new();
    let until = now + jiff::SignedDuration::from_hours(AHEAD_HOURS);

    for (zone, mark) in &marks.zones {
        let Some(name) = zone.iana_name().filter(|name| !reported.contains(name)) else { continue };
        // A zone that the system does not know cannot differ.
        let Ok(other) = system.get(name) else { continue };
        if let Some(at) = first_difference(zone, &other, now, until) {
            reported.push(name);
            let shown = |zone: &jiff::tz::TimeZone| {
                at.to_zoned(zone.clone()).strftime("%Y-%m-%d %H:%M").to_string()
            };
            let why = format!("this machine reads {name} with different time zone rules than spot");
            let help = format!(
                "from {at:.0} on spot reads {} and this machine {}; update the system's tzdata, or \
                 spot",
                shown(zone),
                shown(&other)
            );
            faults.push(mark.warning(why, help));
        }
    }
    faults
}

#[cfg(test)]
mod tests {
    use spot_policy::text::{PolicyFile, read};

    use super::*;

    const POLICY: &str = r#"timezone: Europe/Berlin
hosts: { host1: { tier: low }, host3: { tier: high, mac: "a8:a1:59:00:00:03" } }
policies: [{ name: a, hosts: [host3], run: [{ from: 0 8 * * *, for: 1h }] }]
"#;

    #[test]
    fn a_zone_that_the_system_defines_differently_is_reported() {
        let marks = read(&[PolicyFile { name: "a.yaml".into(), text: POLICY.into() }]).marks;
        let now = "2026-11-23T12:00:00Z".parse().unwrap();

        // A system whose file for Berlin has the rules of a zone without summer time.
        let folder = tempfile::tempdir().unwrap();
        std::fs::create_dir(folder.path().join("Europe")).unwrap();
        // A version 2 file with a single type, one hour east of UTC, and no transitions.
        let block: Vec<u8> = [&b"TZif2"[..], &[0; 15], &[0, 0, 0, 0].repeat(4), &[0, 0, 0, 1]]
            .concat()
            .into_iter()
            .chain([0, 0, 0, 4, 0, 0, 0x0e, 0x10, 0, 0])
            .chain(*b"CET\0")
            .collect();
        let file = [&block[..], &block[..], b"\nCET-1\n"].concat();
        std::fs::write(folder.path().join("Europe/Berlin"), file).unwrap();
        let odd = TimeZoneDatabase::from_dir(folder.path()).unwrap();

        let faults = differences_from(&marks, now, &odd);
        let [fault] = &faults[..] else { panic!("{faults:?}") };
        assert_eq!((fault.line, fault.path.as_str()), (1, "timezone"));
        assert!(fault.help.contains("2027-03-28T01:00:00Z"), "{}", fault.help);
        assert_eq!(differences_from(&marks, now, &TimeZoneDatabase::bundled()), []);
        assert_eq!(differences_from(&marks, now, &TimeZoneDatabase::none()), []);
    }
}
