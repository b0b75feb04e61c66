//! The README's home with the life of one seed, as a story.

use std::fs;
use std::time::Duration;

use fastrand::Rng;
use serde_json::{Value, json};
use spot_policy::text::{PolicyFile, render};
use spot_story::{Story, no_bundles};

use crate::life::{Event, FilmEnd, JELLYFIN, MINECRAFT, Use, time, uses_of};

#[derive(Clone)]
pub struct Home {
    pub nights: u64,
    is_replicated: bool,
    pub backup_lasts: &'static str,
    pub uses: Vec<Use>,
    /// Whether `spot` runs on a machine of its own, and not on host1.
    pub spot_is_outside: bool,
    /// Whether host2 and host3 boot when the power returns. host1 always does.
    pub starts_with_power: [bool; 2],
}

impl Home {
    /// A home that is used on so many days. Even seeds have replication.
    pub fn generate(seed: u64, days: u64) -> Home {
        let mut rng = Rng::with_seed(seed);
        let backup_lasts = ["4m", "20m", "60m"][rng.usize(..3)];
        let uses =
            (0..days).flat_map(|day| uses_of(day, FilmEnd::of(seed, day), &mut rng)).collect();
        Home {
            nights: days,
            is_replicated: seed.is_multiple_of(2),
            backup_lasts,
            uses,
            spot_is_outside: false,
            starts_with_power: [false; 2],
        }
    }

    /// The text of a story with these further events. It ends in the window after the last night.
    pub fn story(&self, further: &[Event]) -> String {
        let nights = self.nights;
        let mut story = yaml(&read("tests/simulated/disturbances/home.yaml"));
        story["policy"] = policy_of_readme();
        story["backups"][0]["lasts"] = self.backup_lasts.into();
        for (index, starts) in self.starts_with_power.into_iter().enumerate() {
            story["hosts"][index + 1]["starts_with_power"] = starts.into();
        }
        if self.spot_is_outside {
            story["settings"] = json!({ "here": "outside" });
        }
        let times = parse(&story.to_string()).times;

        // Guests that run at the first start get 24 hours, so host2 sleeps once before its window.
        let mut events = vec![(time(0, 15, 10), json!({ "down": "host2", "yes": true }))];
        // These come first, because the player drops a command that precedes a kill in its second.
        events.extend_from_slice(further);
        events.extend(self.uses.iter().flat_map(Use::events));
        if self.is_replicated {
            story["guests"][0]["replicated_to"] = json!(["host1"]);
            events.extend((0..nights).flat_map(replications));
        }
        events.sort_by_key(|(at, _)| *at);

        let with_time = |(at, mut line): Event| {
            line["at"] = times.shown(at).into();
            line
        };
        story["events"] = events.into_iter().map(with_time).collect();
        story["expect"] = (1..=nights).flat_map(|day| self.states_on(day)).map(with_time).collect();
        story["ends"] = times.shown(time(nights, 18, 0)).into();
        serde_yaml::to_string(&story).expect("JSON is YAML")
    }

    /// What the README promises for the noon and the window of a day.
    fn states_on(&self, day: u64) -> [(Duration, Value); 2] {
        let mut at_noon = json!({ "off": ["host2", "host3"] });
        if self.is_replicated {
            at_noon["running"] = json!({ MINECRAFT.to_string(): "host1" });
        }

        let running = json!({ "103": "host2", JELLYFIN.to_string(): "host2", MINECRAFT.to_string(): "host2" });
        let [noon, window] = checkpoints(day);
        [(noon, at_noon), (window, json!({ "off": ["host3"], "running": running }))]
    }
}

/// The noon of a day, and a moment in its window.
pub fn checkpoints(day: u64) -> [Duration; 2] {
    [time(day, 12, 0), time(day, 17, 30)]
}

/// A job that runs every quarter of an hour in the evening, for the last time as the window closes.
fn replications(day: u64) -> impl Iterator<Item = Event> {
    let event = json!({ "replicate": { "guest": MINECRAFT, "to": "host1", "for": "20s" } });
    (0..=20).map(move |quarter| (time(day, 18, 15 * quarter), event.clone()))
}

fn policy_of_readme() -> Value {
    let readme = read("README.md");
    let policy = readme
        .split("```")
        .filter_map(|block| block.strip_prefix("yaml\n"))
        .find(|block| block.contains("policies:"));
    yaml(policy.expect("the README shows a policy"))
}

fn read(path: &str) -> String {
    fs::read_to_string(spot_testkit::root().join(path)).expect(path)
}

fn yaml(text: &str) -> Value {
    serde_yaml::from_str(text).expect(text)
}

pub fn parse(story: &str) -> Story {
    let file = PolicyFile { name: "home.yaml".into(), text: story.into() };
    let parsed = Story::read(&file, &no_bundles);
    parsed.story.unwrap_or_else(|| panic!("{}", render(&parsed.faults, &[file])))
}
