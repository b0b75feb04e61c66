//! Describes in sentences what a new policy would change. The description is added to the journal
//! with every commit, so that the owner notices a mistake before it takes effect.
//!
//! Windows are compared by when they open in the coming week. So another notation for the same
//! times changes nothing, while an exception next Thursday does. Later changes are only mentioned
//! briefly. Everything else is compared by value.

mod guests;
mod losses;
mod schedules;
mod windows;

use std::collections::BTreeMap;

use guests::guests;
pub use guests::guests_matching;
use jiff::Timestamp;
use jiff::tz::TimeZone;
pub use losses::WindowLoss;
pub use spot_messages::NOTHING;
use spot_messages::{POLICIES, fill};
use spot_model::{HostName, PACKET};
use windows::{dated, later, windows};

use super::describe::bracketed;
use super::keys::{KeyChange, Section};
use super::{HostSettings, Policy};

/// Longer lists are cut off, because they would not be read.
const SENTENCES_AT_MOST: usize = 20;

/// What changes when one policy replaces another.
pub struct Changes {
    /// The hosts that lose the window which is open now. They are not among the `sentences`, because
    /// what that means depends on the state of each host.
    pub losses: BTreeMap<HostName, WindowLoss>,
    pub sentences: Vec<String>,
}

impl Changes {
    pub fn between(before: &Policy, after: &Policy, now: Timestamp) -> Changes {
        Changes {
            losses: losses::find(before, after, now),
            sentences: sentences(before, after, now),
        }
    }

    /// All changes, the losses first, in the words of `describe_loss`; never empty.
    pub fn listed(
        self,
        describe_loss: impl Fn(&HostName, &WindowLoss) -> Option<String>,
    ) -> Vec<String> {
        let losses = self.losses.iter().filter_map(|(host, loss)| describe_loss(host, loss));
        let changes: Vec<String> = losses.chain(self.sentences).collect();
        if changes.is_empty() { vec![NOTHING.into()] } else { changes }
    }
}

/// A short list of what changes when `after` replaces `before` at `now`; never empty.
pub fn preview(before: &Policy, after: &Policy, now: Timestamp) -> Vec<String> {
    let mut changes = Changes::between(before, after, now).listed(|host, loss| match loss {
        WindowLoss::Certain { .. } => Some(format!(
            "{host} has no open window now; without another reason it goes off in half an hour"
        )),
        WindowLoss::Possible => None,
    });

    if changes.len() > SENTENCES_AT_MOST {
        let more = changes.len() - SENTENCES_AT_MOST;
        changes.truncate(SENTENCES_AT_MOST);
        changes.push(format!("and {more} more"));
    }
    changes
}

fn sentences(before: &Policy, after: &Policy, now: Timestamp) -> Vec<String> {
    let local = now.to_zoned(after.zone().cloned().unwrap_or(TimeZone::UTC));

    let mut changes = Vec::new();
    changes.extend(schedules::time_zone(before, after));
    hosts(before, after, &mut changes);
    windows(before, after, now, &mut changes);
    schedules::describe(before, after, &local, &mut changes);
    dated(before, after, now, &mut changes);
    later(before, after, now, &mut changes);
    guests(before.guest_rules(), after.guest_rules(), local.date(), &mut changes);
    changes.extend(described("quorum", "", before.quorum().changes(after.quorum())));
    changes.extend(described("migrations", "", before.migrations().changes(after.migrations())));

    let accepted = after.accepted.iter().filter(|item| !before.accepted.contains(item));
    changes.extend(accepted.map(|item| format!("no notification is sent any more for {item}")));
    let withdrawn = before.accepted.iter().filter(|item| !after.accepted.contains(item));
    changes.extend(withdrawn.map(|item| format!("notifications are sent again for {item}")));
    changes
}

/// Sentences about the changed keys of a section: the row for the key's new value, else the one for
/// the key, else the one for the section. `of` is the host or policy that they belong to.
fn described(section: &str, of: &str, changes: Vec<KeyChange>) -> impl Iterator<Item = String> {
    changes.into_iter().map(move |KeyChange { key, from, to }| {
        let rows = [format!("{section}/{key}/{to}"), format!("{section}/{key}"), section.into()];
        let known = |row: &String| POLICIES.iter().find(|(name, ..)| name == row);
        let row = rows.iter().find_map(known).expect("each section has a row");
        fill(*row, &[("of", &of), ("key", &key), ("from", &from), ("to", &to)]).1
    })
}

fn hosts(before: &Policy, after: &Policy, changes: &mut Vec<String>) {
    for (name, host) in before.hosts() {
        match after.host(name) {
            Some(now) => settings(name, host, now, changes),
            None => {
                changes.push(format!("{name} is no longer in the policy; spot leaves it alone"))
            }
        }
    }

    let new = after.hosts().iter().filter(|(name, _)| before.host(name).is_none());
    changes.extend(new.map(|(name, host)| format!("{name} is new, tier {}", host.tier)));
}

fn settings(
    name: &HostName,
    before: &HostSettings,
    after: &HostSettings,
    changes: &mut Vec<String>,
) {
    let (macs, others): (Vec<_>, Vec<_>) = before
        .changes(after)
        .into_iter()
        .filter(|change| change.key != "wake")
        .partition(|change| change.key == "mac");
    changes.extend(described("host", name.as_str(), others));

    let (proven, hints): (Vec<_>, Vec<_>) =
        before.wake.changes(&after.wake).into_iter().partition(|change| change.key == "proven");
    let hints = hints.into_iter().map(|change| match change.key {
        "by" => KeyChange { from: wake_methods(before), to: wake_methods(after), ..change },
        _ => change,
    });
    let values: Vec<String> = macs
        .iter()
        .map(KeyChange::to_string)
        .chain(hints.map(|change| format!("wake.{change}")))
        .collect();
    if !values.is_empty() {
        let needs_test = before.wake_fingerprint() != after.wake_fingerprint();
        let consequence = if needs_test { "; test its wake again" } else { "" };
        changes.push(format!("{name}: {}{consequence}", values.join(", ")));
    }
    changes.extend(described("host", name.as_str(), proven));
}

/// `wake.by`, with its default.
fn wake_methods(host: &HostSettings) -> String {
    if host.wake.by.is_empty() { bracketed([PACKET]) } else { bracketed(&host.wake.by) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::must_read;

    const HOME: &str = r#"timezone: Europe/Berlin
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
  host3: { tier: high, mac: "a8:a1:59:00:00:03" }
guests:
  - match: { tag: gpu }
    prefer: [host3]
    otherwise: shutdown
policies:
  - name: office
    hosts: [host2]
    run: [{ from: "0 8 * * Mon-Fri", for: 10h }]
  - name: weekend
    hosts: [host3]
    run: [{ from: "0 9 * * Sat,Sun", to: "0 23 * * *" }]
quorum: { spare: 0 }
"#;

    /// Monday, 10:00 in Berlin.
    fn monday() -> Timestamp {
        "2026-11-23T09:00:00Z".parse().unwrap()
    }

    fn changed(from: &str, to: &str) -> Vec<String> {
        assert!(HOME.contains(from), "{from}");
        preview(&must_read(HOME), &must_read(&HOME.replace(from, to)), monday())
    }

    #[test]
    fn a_commit_without_effects_says_so() {
        assert_eq!(
            changed(
                "quorum",
                "# A comment.
quorum"
            ),
            [NOTHING]
        );
        assert_eq!(
            changed("0 8 * * Mon-Fri", "0 8 * * 1,2,3,4,5"),
            [NOTHING],
            "the same windows, written another way"
        );
        assert_eq!(changed("for: 10h", "to: \"0 18 * * *\""), [NOTHING], "they end as before");
    }

    #[test]
    fn a_date_is_told_however_far_ahead_unless_it_is_over() {
        let with = |window: &str| HOME.replace("for: 10h }", &format!("for: 10h }}, {window}"));
        let party = with(r#"{ from: "2026-12-24 19:00", for: 5h }"#);
        let described = |was: &str, is: &str| preview(&must_read(was), &must_read(is), monday());

        assert_eq!(
            described(HOME, &party),
            ["the schedule office starts once, at 2026-12-24T18:00:00Z, for 5 h"]
        );
        assert_eq!(
            described(&party, HOME),
            ["policy office no longer has its window of 2026-12-24T18:00:00Z"]
        );
        assert_eq!(described(&party.replace("2026-12", "2025-12"), HOME), [NOTHING]);

        // One Saturday of a month is no new day of the week.
        let monthly = described(HOME, &with(r#"{ from: "0 9 * * Sat#L", for: 2h }"#));
        assert_eq!(monthly[0], "host2 has an additional window on 2026-11-28");
    }

    #[test]
    fn windows_are_compared_by_their_openings() {
        for (from, to, described) in [
            (
                "Sat,Sun",
                "Sat",
                "host3 no longer runs on Sundays; \
                 host3 is scheduled for 14 h of the next 7 days, not 28 h",
            ),
            (
                "Mon-Fri\", for: 10h",
                "Mon-Fri\", for: 8h",
                "host2 is scheduled for 40 h of the next 7 days, not 50 h; \
                 the next window of host2 closes 2 h earlier, at 2026-11-23T15:00:00Z",
            ),
            (
                "0 8 * * Mon-Fri\", for: 10h",
                "0 12 * * Mon-Fri\", for: 10h",
                "host2 has no open window now; without another reason it goes off in half an hour",
            ),
            (
                "0 9 * * Sat,Sun",
                "30 10 * * Sat,Sun",
                "host3 is scheduled for 25 h of the next 7 days, not 28 h; \
                 the next window of host3 opens 1 h 30 min later, at 2026-11-28T09:30:00Z",
            ),
            (
                "hosts: [host3]",
                "hosts: [host3]\n    except: [\"2026-11-28\", \"2026-11-29\"]",
                "host3 has no window in the next 7 days any more; \
                 policy weekend: `except` now has 28 Nov 2026 and 29 Nov 2026",
            ),
        ] {
            assert_eq!(changed(from, to).join("; "), described, "{to}");
        }
    }

    #[test]
    fn a_day_keeps_a_window_that_was_shortened_and_has_closed() {
        let changes = changed("for: 10h", "for: 1h").join("; ");
        assert!(changes.contains("no open window now"), "{changes}");
        assert!(!changes.contains("has no window on"), "{changes}");
    }

    #[test]
    fn holidays_do_not_change_the_days_of_the_week() {
        let with = |except: &str| format!("hosts: [host2]\n    except: [{except}]");
        assert_eq!(
            changed("hosts: [host2]", &with("2026-11-26..2026-12-04")).join("; "),
            "host2 has no window on 2026-11-26, 2026-11-27 and 2026-11-30; \
             host2 is scheduled for 28 h of the next 7 days, not 50 h; \
             policy office: `except` now has 26 Nov 2026 to 4 Dec 2026"
        );

        let opens = "0 8 * * Mon-Fri\", for: 10h }, { from: \"0 9 28 11 *\", for: 2h }";
        assert_eq!(
            changed("0 8 * * Mon-Fri\", for: 10h }", opens).join("; "),
            "host2 has an additional window on 2026-11-28; \
             host2 is scheduled for 52 h of the next 7 days, not 50 h"
        );
    }

    #[test]
    fn changes_after_the_coming_week_are_reported() {
        let later = "policy office: its windows change, but not in the next 7 days";
        let holidays = "hosts: [host2]\n    except: [\"2026-12-24..2027-01-01\"]";
        assert_eq!(
            changed("hosts: [host2]", holidays),
            ["policy office: `except` now has 24 Dec 2026 to 1 Jan 2027"]
        );
        assert_eq!(
            changed(
                "0 8 * * Mon-Fri\", for: 10h }",
                "0 8 * * Mon-Fri\", for: 10h }, { from: \"0 9 24 12 *\", for: 12h }"
            ),
            [later]
        );
    }

    #[test]
    fn exceptions_are_listed_even_if_they_are_over() {
        let with = |except: &str| {
            must_read(&HOME.replace("[host2]", &format!("[host2]\n    except: [{except}]")))
        };
        assert_eq!(
            preview(&with("05-01, 12-24"), &with("12-24, 2025-12-01..2025-12-06"), monday()),
            [
                "policy office: `except` now has 1 Dec 2025 to 6 Dec 2025 (in the past)",
                "policy office: `except` no longer has 1 May",
            ]
        );
    }

    #[test]
    fn a_changed_time_zone_is_listed_once() {
        // Both zones have the same clock.
        assert_eq!(
            changed("Europe/Berlin", "Europe/Paris"),
            ["the time zone is Europe/Paris, not Europe/Berlin"]
        );
        assert_eq!(
            changed("hosts: [host2]", "hosts: [host2]\n    timezone: Europe/Paris"),
            ["policy office: its time zone is Europe/Paris, not Europe/Berlin"]
        );
    }

    #[test]
    fn the_hours_of_a_schedule_with_a_condition_or_prices_are_compared() {
        let with = |keys: &str| {
            let rule = format!("  - {{ name: batch, hosts: [host3], {keys} }}\nquorum");
            must_read(&HOME.replace("quorum", &rule))
        };
        let hours =
            "policy batch: its hours are every day 01:00 to 07:00, not every day 01:00 to 06:00";

        for keys in [
            "run: [{ from: '01:00', to: '06:00' }], when: builds > 0",
            "run: [{ from: '01:00', to: '06:00', for: 2h }], cheapest: price",
        ] {
            let changes = |from, to| preview(&with(keys), &with(&keys.replace(from, to)), monday());
            assert_eq!(changes("06:00", "07:00"), [hours], "{keys}");
            assert_eq!(changes("06:00", "0 6 * * *"), [NOTHING], "{keys}");
        }
    }

    #[test]
    fn a_new_rule_is_listed_with_every_key() {
        let rule = "guests:\n  - { match: { name: win11 }, in_use: wait, restart: false, needs: [nas], \
                    run: [{ from: 'Sat 14:00', to: '20:00' }] }";
        assert_eq!(
            changed("guests:", rule),
            ["guests named win11: a new rule, otherwise migrate, in_use wait, restart false (a \
              container is not restarted to move it), needs nas, run Sat 14:00 to 20:00 (no host is \
              woken for these hours)"]
        );

        let schedule = "  - { name: batch, hosts: [host3], run: [{ from: '01:00', for: 2h }], \
                        when: builds > 0, except: [05-01, 2025-01-01] }\nquorum";
        assert_eq!(
            changed("quorum", schedule),
            ["policy batch is new, for host3: every day 01:00 to 03:00; except 1 May; only while \
              `builds > 0`; except 1 Jan 2025 (in the past)"]
        );
    }

    #[test]
    fn a_window_that_is_open_now_takes_effect_at_once() {
        let described = changed("hosts: [host2]", "hosts: [host2, host3]");
        assert!(
            described
                .contains(&"host3 has an open window now, until 2026-11-23T17:00:00Z".to_owned()),
            "{described:?}"
        );
        assert!(described.contains(&"policy office: hosts [host2] → [host2, host3]".to_owned()));
        assert!(
            described[0].starts_with("host3 also runs on Mondays, Tuesdays, "),
            "{described:?}"
        );
    }

    #[test]
    fn all_other_settings_are_compared_directly() {
        for (from, to, described) in [
            (
                "spare: 0",
                "spare: 1, rescue: tell",
                "spare votes 0 → 1; hosts are no longer woken when the quorum is in danger",
            ),
            ("tier: high,", "tier: high, min_on: 30m,", "host3: min_on 15 min → 30 min"),
            (
                "otherwise: shutdown",
                "otherwise: keep-awake",
                "guests with tag gpu: otherwise keep-awake, not shutdown",
            ),
            (
                "prefer: [host3]",
                "prefer: [host3, host2]",
                "guests with tag gpu: prefer host3, host2, not host3",
            ),
            (
                "  - match: { tag: gpu }",
                "  - match: { vmid: [100, 101] }\n    pinned: true\n  - match: { tag: gpu }",
                "guests 100 and 101: a new rule, pinned (a guest is never moved, and its host stays on \
                 while it runs)",
            ),
            (
                "guests:",
                "guests:\n  - { match: { vmid: [100] }, pinned: true, otherwise: shutdown }",
                "guest 100: a new rule, otherwise shutdown, pinned (a guest is never moved)",
            ),
            (
                "tier: high,",
                "tier: high, quiet: [{ from: '01:00', to: '07:00' }],",
                "host3: its quiet hours are now every day 01:00 to 07:00",
            ),
            (
                "quorum:",
                "migrations: { per_host: 2 }\nquorum:",
                "migrations at once per host 1 → 2",
            ),
        ] {
            assert_eq!(changed(from, to).join("; "), described, "{to}");
        }
    }

    #[test]
    fn the_settings_of_a_host_are_shown_with_both_values() {
        let with =
            |keys: &str| {
                must_read(&HOME.replace(
                    r#"tier: high, mac: "a8:a1:59:00:00:03""#,
                    &format!("tier: high, {keys}"),
                ))
            };
        for (before, after, described) in [
            ("watts: 85", "watts: 850", "watts 85 → 850"),
            ("watts: 8.5", "watts: { from: plug }", "watts 8.5 → { from: plug }"),
            (
                "",
                "watts: { off: 2, idle: 48, busy: 210 }",
                "watts none → { off: 2, idle: 48, busy: 210 }",
            ),
            (
                "serves: [{ qnetd: true }]",
                "serves: [{ storage: pbs, busy_when: backups }]",
                "serves [{ qnetd: true }] → [{ storage: pbs, busy_when: backups }]",
            ),
            (
                "mac: a8:a1:59:00:00:03",
                "mac: a8:a1:59:00:00:30, wake: { relay: host1 }",
                "mac a8:a1:59:00:00:03 → a8:a1:59:00:00:30, wake.relay none → host1; test its wake again",
            ),
            ("", "wake: { by: bmc3 }", "wake.by [packet] → [bmc3]; test its wake again"),
        ] {
            let changes = preview(&with(before), &with(after), monday());
            assert_eq!(changes, [format!("host3: {described}")]);
        }
    }

    #[test]
    fn only_the_changed_key_of_for_backups_is_named() {
        let with = |keys: &str| {
            let rule = format!("  - {{ name: backups, hosts: [host3], {keys} }}\nquorum");
            must_read(&HOME.replace("quorum", &rule))
        };
        let local = with("for_backups: { storage: local }");

        assert_eq!(
            preview(&local, &with("for_backups: { storage: local-lvm }"), monday()),
            ["policy backups: for_backups.storage local → local-lvm"]
        );
        let changes = preview(&with("when: builds > 0"), &local, monday());
        assert_eq!(changes[0], "policy backups now keeps hosts on for backups to local");
    }

    #[test]
    fn lists_of_vmids_are_compared_guest_by_guest() {
        let with = |[stopped, kept]: [&str; 2]| {
            let rules = format!(
                "guests:\n  - {{ match: {{ vmid: [{stopped}] }}, otherwise: shutdown }}\n  \
                 - {{ match: {{ vmid: [{kept}] }}, otherwise: keep-awake }}\n"
            );
            must_read(&HOME.replace("guests:\n", &rules))
        };
        let before = with(["201, 301", "401, 402"]);

        for (after, described) in [
            (["201, 202, 301", "401, 402"], "guest 202: a new rule, otherwise shutdown"),
            (["201", "401, 402"], "guest 301: its rule is removed"),
            (["201, 301, 402", "401"], "guest 402: otherwise shutdown, not keep-awake"),
            (
                ["201, 401", "301, 402"],
                "guest 301: otherwise keep-awake, not shutdown; \
                 guest 401: otherwise shutdown, not keep-awake",
            ),
        ] {
            assert_eq!(preview(&before, &with(after), monday()).join("; "), described);
        }
    }

    #[test]
    fn added_and_removed_hosts_and_policies_are_reported() {
        let small = "hosts: { host1: { tier: low } }\n";
        let described = preview(&must_read(HOME), &must_read(small), monday());
        assert_eq!(
            described,
            [
                "the time zone is unset, not Europe/Berlin",
                "host2 is no longer in the policy; spot leaves it alone",
                "host3 is no longer in the policy; spot leaves it alone",
                "policy office is removed",
                "policy weekend is removed",
                "guests with tag gpu: their rule is removed",
                "spare votes 0 → default",
            ]
        );

        let described = preview(&must_read(small), &must_read(HOME), monday());
        assert!(described.contains(&"host3 is new, tier high".to_owned()), "{described:?}");
    }
}
