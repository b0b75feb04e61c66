//! Every pair of the keys that affect a host's hours, and every pair of everyday commands, against
//! two days of the real service.
//!
//! `SPOT_PAIRS_EVERY` takes a sample, and `SPOT_PAIRS_NAMED` the homes with one of these words,
//! separated by commas, in their names.

use libtest_mimic::Failed;
use serde_json::{Value, json};
use spot_testkit::sample;

use super::quiet_home::{self, readme_home, yaml};
use super::{Verdict, figures};
use crate::home::list;
use crate::seeds;

const KEYS: &str = include_str!("keys.yaml");

const COMMANDS: &[(&str, &str)] = &[
    ("up", "{ up: host2 }"),
    ("up_briefly", "{ up: host2, for: 10m }"),
    ("up_late", "{ up: host2, until: Tue 01:00 }"),
    ("up_other", "{ up: host3, for: 2h }"),
    ("up_guest", "{ up: 201, for: 1h }"),
    ("book_on", "{ up: host2, from: Tue 15:00, for: 100m }"),
    ("down", "{ down: host2 }"),
    ("down_for", "{ down: host2, for: 8h }"),
    ("day_off", "{ down: host2, from: Tue 00:00, for: 1d }"),
    ("book_off", "{ down: host2, from: Mon 21:00, for: 1h }"),
    ("skip", "{ skip: host2 }"),
    ("undo", "{ undo: host2 }"),
    ("release", "{ release: host2 }"),
    ("drain", "{ drain: host2 }"),
    ("freeze", "{ freeze: host2 }"),
];

/// These pairs depend on fine points of the forecast, so CI's sample always has them.
const DELICATE: &[&str] = &[
    "at12+drain+book_on",
    "at19+down_for+up_other",
    "votes1+host2.hooks+host2.min_off",
    "votes1+host2.idle+host2.when",
    "votes1+host2.min_on+host3.cheapest",
    "votes1+host2.quiet+host3.watts",
    "votes1+host2.starts_a_day+host3.cheapest",
    "votes1+host2.watts+host3.run",
    "votes1+host3.min_on+host3.run",
    "votes1+host3.min_on+host3.upkeep",
    "votes1+host3.run+host3.watts",
    "votes1+host3.upkeep+host3.watts",
];

type NamedHome = (String, Value);

pub fn of_keys(threads: usize) -> Result<(), Failed> {
    let [on_host2, on_host3] =
        [("host2", "host3", "220"), ("host3", "host2", "230")].map(|(host, other, vmid)| {
            let file =
                yaml(&KEYS.replace("HOST", host).replace("OTHER", other).replace("VMID", vmid));
            let keys = file["keys"].as_object().expect("a map");
            keys.iter()
                .map(|(key, adds)| (format!("{host}.{key}"), adds.clone()))
                .collect::<Vec<_>>()
        });
    let keys = [on_host2, on_host3].concat();
    let plain = &yaml(KEYS)["home"];

    let mut homes = Vec::new();
    for votes in [1, 3] {
        for (position, (first, of_first)) in keys.iter().enumerate() {
            for (second, of_second) in &keys[position + 1..] {
                let mut story = plain.clone();
                story["hosts"] = json!([{ "name": "host1", "votes": votes }]);
                add(&mut story, of_first);
                add(&mut story, of_second);
                homes.push((format!("votes{votes}+{first}+{second}"), story));
            }
        }
    }
    check("keys", homes, threads)
}

/// The commands are given while host2 is off, and again in its window.
pub fn of_commands(threads: usize) -> Result<(), Failed> {
    let plain = readme_home();

    let mut homes = Vec::new();
    for hour in [12, 19] {
        let event = |command: &str, minute: u32| {
            let mut event = yaml(command);
            add(&mut event, &json!({ "at": format!("Mon {hour}:{minute}"), "yes": true }));
            event
        };
        for (first, first_command) in COMMANDS {
            for (second, second_command) in COMMANDS {
                let mut story = plain.clone();
                story["begins"] = json!("Mon 12:00");
                story["events"] = json!([event(first_command, 10), event(second_command, 18)]);
                story["ends"] = json!(format!("Wed {hour}:20"));
                homes.push((format!("at{hour}+{first}+{second}"), story));
            }
        }
    }
    check("commands", homes, threads)
}

/// Merges maps, and the items of lists that have the same name. Other items are appended.
pub fn add(to: &mut Value, more: &Value) {
    match more {
        Value::Object(keys) => {
            for (key, value) in keys {
                add(&mut to[key], value);
            }
        }
        Value::Array(items) if to.is_array() => {
            for item in items {
                let is_same =
                    |known: &&mut Value| item["name"].is_string() && known["name"] == item["name"];
                match list(to).iter_mut().find(is_same) {
                    Some(known) => add(known, item),
                    None => list(to).push(item.clone()),
                }
            }
        }
        _ => *to = more.clone(),
    }
}

fn check(pairs: &str, mut homes: Vec<NamedHome>, threads: usize) -> Result<(), Failed> {
    if let Some(words) = std::env::var_os("SPOT_PAIRS_NAMED") {
        let words = words.to_string_lossy();
        homes.retain(|(name, _)| words.split(',').any(|word| name.contains(word)));
    }
    // With a prime number, the sample does not keep hitting the same key.
    let every = sample::size("SPOT_PAIRS_EVERY", 997, 41).max(1);
    let homes: Vec<_> = homes
        .into_iter()
        .zip(0..)
        .filter(|((name, _), position)| {
            position % every == 0 || (sample::is_full() && DELICATE.contains(&name.as_str()))
        })
        .map(|(home, _)| home)
        .collect();

    let check_one = |number: u64| {
        let (name, story) = &homes[number as usize];
        quiet_home::check(name, story)
    };
    let verdicts = seeds::play_each(0..homes.len() as u64, threads, check_one, Verdict::panicked);

    let mut figures = figures(&verdicts);
    figures["pairs"] = pairs.into();
    println!("\n{figures}");

    match verdicts.iter().filter(|verdict| !verdict.has_passed()).count() {
        0 => Ok(()),
        wrong => Err(format!("{wrong} of {} homes did not keep their times", homes.len()).into()),
    }
}
