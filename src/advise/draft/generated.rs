//! Recognises the comments that an earlier advice wrote. They are replaced without a note, so a
//! comment counts only if the advice could have written exactly these words at that place.

use jiff::civil::{Date, Time};
use spot_messages::ADVISE;

use crate::week::DAYS;

const TITLE: &str = "policy/title";

/// What a comment stands above.
pub enum Place {
    /// A section, or the end of the file.
    TopLevel,
    Host(String),
    GuestRule,
    Policy {
        hosts: Vec<String>,
    },
}

impl Place {
    pub fn is_generated(&self, comment: &str) -> bool {
        ADVISE.iter().any(|(row, template, _)| self.gets(row) && self.fits(comment, template))
    }

    /// Whether the advice writes this row of [`ADVISE`] here.
    fn gets(&self, row: &str) -> bool {
        match self {
            Place::TopLevel => row == TITLE,
            Place::Host(_) => row.starts_with("host/"),
            Place::GuestRule => row.starts_with("rule/"),
            Place::Policy { .. } => row.starts_with("policy/") && row != TITLE,
        }
    }

    /// Whether `text` is `template` with a possible value for each `{placeholder}`.
    fn fits(&self, text: &str, template: &str) -> bool {
        let Some((fixed, rest)) = template.split_once('{') else { return text == template };
        let Some(text) = text.strip_prefix(fixed) else { return false };
        let (placeholder, rest) = rest.split_once('}').expect("each placeholder is closed");

        (1..=text.len())
            .filter_map(|length| text.split_at_checked(length))
            .any(|(value, after)| self.fits(after, rest) && self.is_value_of(placeholder, value))
    }

    fn is_value_of(&self, placeholder: &str, value: &str) -> bool {
        match (placeholder, self) {
            ("host", Place::Host(host)) => value == host,
            ("host", Place::Policy { hosts }) => hosts.iter().any(|host| host == value),
            ("host", Place::GuestRule) => value == "its host",
            ("names", _) => value.split(", ").flat_map(|part| part.split(" and ")).all(is_guest),
            ("date", _) => value.parse::<Date>().is_ok(),
            ("hours", _) => value.parse::<f64>().is_ok(),
            ("from" | "until", _) => is_time(value),
            _ => false,
        }
    }
}

/// `jellyfin (201)` or `guest 201`.
fn is_guest(label: &str) -> bool {
    label.split_once(' ').is_some_and(|(name, vmid)| {
        let in_brackets = vmid.strip_prefix('(').and_then(|vmid| vmid.strip_suffix(')'));
        (in_brackets.is_some() || name == "guest")
            && in_brackets.unwrap_or(vmid).parse::<u32>().is_ok()
    })
}

/// `18:00` or `Mon-Fri 18:00`.
fn is_time(text: &str) -> bool {
    let (days, time) = text.split_once(' ').unwrap_or(("", text));
    days.split_terminator([',', '-']).all(|day| DAYS.contains(&day))
        && (time == "24:00" || Time::strptime("%H:%M", time).is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_comment_of_the_advice_is_recognised_at_one_place() {
        let places = [
            Place::TopLevel,
            Place::Host("b".into()),
            Place::GuestRule,
            Place::Policy { hosts: vec!["b".into()] },
        ];

        for (row, template, _) in ADVISE {
            let host = match row.split_once('/') {
                Some(("rule", _)) => "its host",
                Some(("host" | "policy", _)) => "b",
                _ => continue,
            };
            let comment = template
                .replace("{host}", host)
                .replace("{names}", "nas.lan (104), guest 105 and films (201)")
                .replace("{date}", "2026-11-23")
                .replace("{hours}", "37.5")
                .replace("{from}", "Mon-Wed,Fri 18:00")
                .replace("{until}", "24:00");

            let found = places.iter().filter(|place| place.is_generated(&comment)).count();
            assert_eq!(found, 1, "{comment}");
        }
    }
}
