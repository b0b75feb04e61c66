//! Compares the signals of the policies with those of `spot.yaml`: a missing name, or a comparison
//! that no value of its source can fulfil.

use std::collections::BTreeMap;

use spot_io::signals::{SignalProtocol, SignalSource};
use spot_policy::text::{Diagnostic, SourceMarks};
use spot_policy::{Condition, Policy, Rule};
use spot_yaml::reader::nearest;

/// A warning for each condition that can never hold, at its policy.
pub fn warnings_of(
    policy: &Policy,
    marks: &SourceMarks,
    signals: &BTreeMap<String, SignalSource>,
) -> Vec<Diagnostic> {
    let of_rule = |rule: &Rule| {
        let mark = marks.rules.get(&rule.name)?;
        let warnings_of = rule.conditions().filter_map(|condition| mismatch(condition, signals));
        let warnings_of = warnings_of.chain(no_list(rule, signals));
        Some(warnings_of.map(|(why, help)| mark.warning(why, help)).collect::<Vec<_>>())
    };
    let of_guests = policy.guest_rules().iter().zip(&marks.guests).flat_map(|(rule, mark)| {
        let mismatches = rule.conditions().filter_map(|condition| mismatch(condition, signals));
        mismatches.map(|(why, help)| mark.warning(why, help))
    });
    policy.rules().iter().filter_map(of_rule).flatten().chain(of_guests).collect()
}

/// Why `cheapest` of a policy will find no prices.
pub fn no_list(rule: &Rule, signals: &BTreeMap<String, SignalSource>) -> Option<(String, String)> {
    let policy = &rule.name;
    let signal = rule.cheapest.as_ref()?;
    let lists = signals
        .get(signal)
        .is_some_and(|source| matches!(source.protocol, SignalProtocol::List(..)));
    (!lists).then(|| {
        (
            format!(
                "spot.yaml has no signal {signal} with a `list`, so policy {policy} finds no \
                 prices"
            ),
            "copy the lines for your tariff from docs/prices.md".to_owned(),
        )
    })
}

pub fn mismatch(
    condition: &Condition,
    signals: &BTreeMap<String, SignalSource>,
) -> Option<(String, String)> {
    let name = &condition.signal;
    let Some(source) = signals.get(name) else {
        let remedy = match nearest(name, signals.keys().map(String::as_str)) {
            Some(near) => format!("did you mean `{near}`?"),
            None => format!("add `{name}` under `signals:` in spot.yaml"),
        };
        let sentence =
            format!("spot.yaml names no signal `{name}`, so `{condition}` is never true");
        return Some((sentence, remedy));
    };
    let values = source.values()?;
    let never = !values.iter().any(|value| condition.holds(value) == Some(true));
    let first = values.first()?;
    let last = values.last()?;
    never.then(|| {
        let range = if values.len() > 2 { "from" } else { "either" };
        let and = if values.len() > 2 { "to" } else { "or" };
        let values = format!("{range} {first} {and} {last}");
        (format!("`{condition}` is never true"), format!("{name} is {values}"))
    })
}

#[cfg(test)]
mod tests {
    use spot_policy::text::{PolicyFile, read};

    use super::*;
    use spot_io::signals::{EVERY, SignalProtocol};

    #[test]
    fn a_condition_that_never_holds_is_reported_at_its_policy() {
        let nut = |variable: &str| SignalSource {
            protocol: SignalProtocol::Nut {
                server: "127.0.0.1".into(),
                port: 3493,
                ups: "ups".into(),
                variable: variable.into(),
            },
            every: EVERY,
        };
        let signals = BTreeMap::from([
            ("mains".to_owned(), nut("ups.status")),
            ("charge".to_owned(), nut("battery.charge")),
        ]);
        for (condition, said, help) in [
            ("mains = battery", "", ""),
            (
                "mains = batery",
                "`mains = batery` is never true",
                "mains is either online or battery",
            ),
            ("charge < 40", "", ""),
            ("charge > 100", "`charge > 100` is never true", "charge is from 0 to 100"),
            ("mians = battery", "names no signal `mians`", "did you mean `mains`?"),
            ("price < 1", "names no signal `price`", "add `price` under `signals:`"),
        ] {
            let text = format!(
                "hosts: {{ host1: {{ tier: low }}, host3: {{ tier: high }} }}\n\
                 policies: [{{ name: battery, hosts: [host3], rest_when: \"{condition}\" }}]\n"
            );
            let reading = read(&[PolicyFile { name: "a.yaml".into(), text }]);
            let warnings_of = warnings_of(&reading.policy.unwrap(), &reading.marks, &signals);
            match &warnings_of[..] {
                [] => assert_eq!(said, "", "{condition}"),
                [fault] => {
                    assert!(!said.is_empty() && fault.message.contains(said), "{fault:?}");
                    assert!(fault.help.contains(help), "{fault:?}");
                    assert_eq!(fault.line, 2);
                }
                _ => panic!("{warnings_of:?}"),
            }
        }
    }
}
