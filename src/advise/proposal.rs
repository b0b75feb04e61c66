//! The proposed policy: the owner's own, with the hours and the rules of their answers.

use serde_yaml::{Mapping, Value};
use spot_messages::phrase;
use spot_model::{HostName, Observation, Tier};

use super::answers::{Answers, HostHours, HourRange, Tariff};
use super::choices::{self, StuckGuest};
use super::dependencies::DeclaredNeeds;
use super::draft::{Draft, DraftEntry, Windows};
use super::home::Home;
use super::hours::{clock, end_clock};
use super::last_rule::LastRule;
use super::needs::{HostNeeds, WindowText, short_windows_note};
use super::rules;
use super::suggestion::usual_hours_on;
use super::weekdays::Weekdays;

pub struct Proposal {
    pub text: String,
    pub(super) draft: Draft,
    /// What differs from the owner's policy beyond what was added, one sentence each.
    pub notes: Vec<String>,
}

pub(super) fn of(
    home: &Home,
    answers: &Answers,
    needs: &[HostNeeds],
    stuck: &[StuckGuest],
    dependencies: &DeclaredNeeds,
) -> Result<Proposal, String> {
    let mut draft = home.draft.clone();
    let mut notes = home.notes.clone();
    notes.extend(needs.iter().filter_map(|host| short_windows_note(home, answers, &host.name)));

    for (host, settings) in home.policy.hosts() {
        let Some(entry) = draft.host(host) else { continue };
        let is_settled = home.settled_hosts.contains(host);
        if !is_settled && remove_proven(&mut entry.keys) {
            notes.push(format!(
                "`proven: true` of {host} is not carried over, so it needs a test wake."
            ));
        }
        if !is_settled || answers.tariff.watts.contains_key(host) || entry.has_assumed_watts {
            write_watts(entry, home, &answers.tariff, host);
        }

        let has_got_mac =
            entry.comment == phrase!(ADVISE, "host/no_mac", host) && settings.can_wake();
        if is_settled && !home.has_new_hours(host) && !has_got_mac {
            continue;
        }
        let hours = needs.iter().find(|needs| needs.name == *host).map(|needs| &needs.hours);
        entry.comment = match settings.tier {
            Tier::Low => phrase!(ADVISE, "host/always_on", host),
            _ if hours == Some(&HostHours::OnDemand) => phrase!(ADVISE, "host/by_request", host),
            _ if !settings.can_wake() => phrase!(ADVISE, "host/no_mac", host),
            Tier::Medium | Tier::High => String::new(),
        };
    }

    notes.extend(needs.iter().filter_map(|host| cron_reminder(home, &host.name)));
    notes.extend(choices::overfull(home, stuck));
    let last_rule = LastRule::added(home, answers);
    let (guests, lost_values) =
        rules::proposed(home, stuck, dependencies, answers.mover, last_rule);
    draft.guests = guests;
    notes.extend(lost_values);

    let renewed: Vec<_> = needs
        .iter()
        .filter(|host| host.renewed)
        .map(|host| {
            let windows = if host.is_on_demand() { Windows::All } else { Windows::Fixed };
            (host, draft.remove_windows(&host.name, windows))
        })
        .collect();
    for (needs, replaced) in renewed {
        add_windows(&mut draft, needs, &replaced, &mut notes);
    }

    if let [only] = home.files.as_slice()
        && !home.is_first_run
        && draft.text() == home.unchanged_text
    {
        return Ok(Proposal { text: only.text.clone(), draft, notes });
    }

    if home.files.len() > 1 {
        notes.push(format!("Your {} policy files are merged into one.", home.files.len()));
    }
    let date = home.now().to_zoned(home.zone.clone()).date();
    let text = format!("# {}\n\n{}", phrase!(ADVISE, "policy/title", date), draft.text());
    notes.extend(home.draft.notes_on_comments_missing_in(&text));
    Ok(Proposal { text, draft, notes })
}

/// Something else has switched a host that was regularly off before `spot` let it sleep.
fn cron_reminder(home: &Home, host: &HostName) -> Option<String> {
    let was_switched = !home.settled_hosts.contains(host) && usual_hours_on(home, host).is_some();
    was_switched.then(|| {
        format!(
            "{host} has been off regularly. If cron jobs turn it off and on, delete them once spot \
             is active."
        )
    })
}

/// The cluster on an ordinary day, after the owner has run the commands of their choices.
pub(super) fn after_choices(home: &Home, stuck: &[StuckGuest]) -> Observation {
    let mut seen = home.awake();
    choices::carry_out(home, stuck, &mut seen);
    seen
}

/// Gives a host the watts of the forecast, so that the service counts its saving in kWh too.
fn write_watts(entry: &mut DraftEntry, home: &Home, tariff: &Tariff, host: &HostName) {
    // A mapping has several values or names a meter, and stays as the owner wrote it.
    if entry.keys.get("watts").is_some_and(Value::is_mapping) {
        return;
    }

    let is_assumed = tariff.assumes_watts(home, host);
    entry.has_assumed_watts = false;
    match tariff.watts_to_write(home, host) {
        Some(watts) => {
            let value = if watts.fract() == 0.0 { (watts as u64).into() } else { watts.into() };
            entry.keys.insert("watts".into(), value);
            entry.has_assumed_watts = is_assumed;
        }
        None if is_assumed => {
            entry.keys.shift_remove("watts");
        }
        None => {}
    }
}

/// Removes `wake.proven` from a host, and returns whether it was set. A proposal never claims that
/// a host wakes: only a test wake or the owner may.
fn remove_proven(host: &mut Mapping) -> bool {
    let Some(wake) = host.get_mut("wake").and_then(Value::as_mapping_mut) else { return false };
    let was_proven = wake.shift_remove("proven").is_some_and(|proven| proven != false);
    if wake.is_empty() {
        host.shift_remove("wake");
    }
    was_proven
}

/// Gives a host its windows in place of those of the `replaced` policies.
fn add_windows(
    draft: &mut Draft,
    needs: &HostNeeds,
    replaced: &[DraftEntry],
    notes: &mut Vec<String>,
) {
    let host = &needs.name;
    let mut entry = windows_entry(draft, needs);
    let run = entry.as_ref().and_then(|entry| entry.keys.get("run"));
    for old in replaced
        .iter()
        .filter(|old| old.keys.get("run") != run || old.keys.contains_key("timezone"))
    {
        notes.push(format!(
            "This replaces the hours that your present policy `{}` gives {host}.",
            old.name()
        ));
    }

    let Some(entry) = entry.as_mut() else { return };

    let mut holidays: Vec<_> = replaced.iter().map(|old| old.keys.get("except")).collect();
    holidays.dedup();
    match holidays.as_slice() {
        [] | [None] => {}
        [Some(same)] => {
            entry.keys.insert("except".into(), (*same).clone());
        }
        _ => notes.push(format!(
            "The old policies of {host} had different `except:` dates; add those that you still \
             want."
        )),
    }

    if let Some(old) = replaced.iter().find(|old| old.name() == entry.name()) {
        entry.inherit_comments(old);
    }

    draft.policies.push(entry.clone());
}

fn windows_entry(draft: &Draft, needs: &HostNeeds) -> Option<DraftEntry> {
    let host = &needs.name;
    let run = needs.windows.iter().map(|WindowText { from, length }| window(from, ("for", length)));
    let own_hours = format!("{host}-hours");
    let (name, comment, run) = match needs.hours {
        HostHours::Off { days, from, until } if days != Weekdays::ALL => {
            let from = days.prefix() + &clock(from);
            let until = end_clock(until);
            let comment = phrase!(ADVISE, "policy/own_hours", host, from, until);
            (own_hours, comment, run.collect())
        }
        HostHours::Off { from, until, .. } => {
            let (from, until) = (clock(until), end_clock(from));
            let comment = phrase!(ADVISE, "policy/own_hours_on", host, from, until);
            (own_hours, comment, vec![window(&from, ("to", &until))])
        }
        HostHours::On(ref ranges) => {
            let ends = |range: &HourRange| {
                (range.days.prefix() + &clock(range.from), end_clock(range.until))
            };
            let comment = match ranges.as_slice() {
                [only] => {
                    let (from, until) = ends(only);
                    phrase!(ADVISE, "policy/own_hours_on", host, from, until)
                }
                _ => phrase!(ADVISE, "policy/own_windows", host),
            };
            let run = ranges.iter().map(ends).map(|(from, until)| window(&from, ("to", &until)));
            (own_hours, comment, run.collect())
        }
        HostHours::OnDemand | HostHours::AlwaysOn => return None,
        HostHours::History | HostHours::Unchanged => {
            let comment = phrase!(ADVISE, "policy/windows", host, hours = needs.hours_a_week);
            (format!("{host}-in-use"), comment, run.collect())
        }
    };

    let name = draft.free_name(&name);
    let hosts = vec![host.as_str()];
    let keys = [("name", name.into()), ("hosts", hosts.into()), ("run", run.into())];
    (!needs.windows.is_empty()).then(|| DraftEntry::new(comment, keys))
}

fn window(from: &str, (key, end): (&str, &str)) -> Value {
    DraftEntry::new(String::new(), [("from", from.into()), (key, end.into())]).keys.into()
}
