//! Compares the signals of the policies with those of `spot.yaml`: a missing name, or a comparison
//! that no value of its source can fulfil.

use std::collections::BTreeMap;

use spot_io::signals::{SignalProtocol, SignalSource};
use spot_policy::text::{Diagnostic, SourceMarks};
use spot_policy::{Condition, Policy, Rule};
use spot_yaml::reader::nearest;

use super::Diagnosis;

/// A warning for each condition that can never hold, at its policy.
pub fn warnings_of(
    policy: &Policy,
    marks: &SourceMarks,
    signals: &BTreeMap<String, SignalSource>,
) -> Vec<Diagnostic> {
    let mut warnings = Vec::new();
    for rule in policy.rules() {
        let Some(mark) = marks.rules.get(&rule.name) else { continue };
        let mismatches = rule.conditions().filter_map(|condition| mismatch(condition, signals));
        for Diagnosis { sentence, remedy } in mismatches.chain(missing_price_list(rule, signals)) {
            warnings.push(mark.warning(sentence, remedy));
        }
    }
    for (rule, mark) in policy.guest_rules().iter().zip(&marks.guests) {
        let mismatches = rule.conditions().filter_map(|condition| mismatch(condition, signals));
        for Diagnosis { sentence, remedy } in mismatches {
            warnings.push(mark.warning(sentence, remedy));
        }
    }
    warnings
}

/// Why `cheapest` of a policy will find no prices.
pub fn missing_price_list(
    rule: &Rule,
    signals: &BTreeMap<String, SignalSource>,
) -> Option<Diagnosis> {
    let policy = &rule.name;
    let signal = rule.cheapest.as_ref()?;
    let has_list = signals
        .get(signal)
        .is_some_and(|source| matches!(source.protocol, SignalProtocol::List(..)));
    (!has_list).then(|| Diagnosis {
        sentence: format!(
            "spot.yaml has no signal {signal} with a `list`, so policy {policy} finds no \
                 prices"
        ),
        remedy: "copy the lines for your tariff from docs/prices.md".to_owned(),
    })
}

/// Why `condition` can never be true: its signal is not defined, or has no value that fulfils it.
pub fn mismatch(
    condition: &Condition,
    signals: &BTreeMap<String, SignalSource>,
) -> Option<Diagnosis> {
    let name = &condition.signal;
    let Some(source) = signals.get(name) else {
        let remedy = match nearest(name, signals.keys().map(String::as_str)) {
            Some(near) => format!("did you mean `{near}`?"),
            None => format!("add `{name}` under `signals:` in spot.yaml"),
        };
        let sentence =
            format!("spot.yaml names no signal `{name}`, so `{condition}` is never true");
        return Some(Diagnosis { sentence, remedy });
    };

    let values = source.values()?;
    if values.iter().any(|value| condition.holds(value) == Some(true)) {
        return None;
    }

    let first = values.first()?;
    let last = values.last()?;
    let remedy = if values.len() > 2 {
        format!("{name} is from {first} to {last}")
    } else {
        format!("{name} is either {first} or {last}")
    };
    Some(Diagnosis { sentence: format!("`{condition}` is never true"), remedy })
}

#[cfg(test)]
mod tests {
    use spot_policy::text::{PolicyFile, read};

    use super::*;
    use spot_io::signals::SignalProtocol;

    #[test]
    fn a_condition_that_never_holds_is_reported_at_its_policy() {
        let nut = |variable: &str| SignalSource {
            protocol: SignalProtocol::Nut {
                server: "127.0.0.1".into(),
                port: 3493,
                ups: "ups".into(),
                variable: variable.into(),
            },
            every: None,
        };
        let signals = BTreeMap::from([
            ("mains".to_owned(), nut("ups.status")),
            ("charge".to_owned(), nut("battery.charge")),
        ]);

        for (condition, message, help) in [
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

            let warnings = warnings_of(&reading.policy.unwrap(), &reading.marks, &signals);
            match &warnings[..] {
                [] => assert_eq!(message, "", "{condition}"),
                [fault] => {
                    assert!(!message.is_empty() && fault.message.contains(message), "{fault:?}");
                    assert!(fault.help.contains(help), "{fault:?}");
                    assert_eq!(fault.line, 2);
                }
                _ => panic!("{warnings:?}"),
            }
        }
    }
}
