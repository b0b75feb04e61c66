//! Reads the times in a reply, a dialog or a warning, as its reader would understand them.

use jiff::Timestamp;
use spot_model::HostName;

/// What is said to happen to a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Switch {
    /// It stays on until then, and goes off.
    Off,
    /// It is not woken before then, and comes on.
    On,
    /// It is on then, whatever happens before.
    Booked,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct StatedTime {
    pub host: HostName,
    pub switch: Switch,
    pub time: Timestamp,
    /// The switch may come later, but not earlier.
    pub is_earliest: bool,
}

/// The times that `sentence` states for the first of `hosts` that it names.
pub(super) fn read(sentence: &str, hosts: &[&HostName]) -> Vec<StatedTime> {
    let named = |word| hosts.iter().find(|host| host.as_str() == word);
    let Some(&host) = sentence.split(' ').find_map(named) else { return Vec::new() };

    let mut phrases = vec![
        ("turn off at ", Switch::Off),
        ("will be powered off at ", Switch::Off),
        ("will be on anyway until ", Switch::Off),
        ("stay off until ", Switch::On),
        ("stays off until ", Switch::On),
        ("be on again at ", Switch::On),
    ];
    if sentence.contains(" will be on for ") {
        phrases.push((" until ", Switch::Off));
    }
    if sentence.starts_with("this books ") && !sentence.contains("but does not wake it") {
        phrases.push((" to be on from ", Switch::Booked));
    }

    let stated = |(phrase, switch): (&str, Switch)| {
        let (before, rest) = sentence.split_once(phrase)?;
        let (time, after) = rest.split_at(rest.find('Z')? + 1);
        // A time in brackets belongs to a reason, and a time off without a reason for its end
        // promises no wake.
        let is_earliest = after.starts_with(" or later")
            || before.matches('(').count() > before.matches(')').count()
            || (switch == Switch::On && !after.starts_with(" ("));
        Some(StatedTime { host: host.clone(), switch, time: time.parse().ok()?, is_earliest })
    };
    phrases.into_iter().filter_map(stated).collect()
}
