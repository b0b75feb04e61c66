//! Settings and commands with which a host is not switched when a request begins or ends. They
//! test the times in replies and dialogs.

use std::time::Duration;

use fastrand::Rng;
use serde_json::{Value, json};
use spot_model::Vmid;
use spot_service::Command;
use spot_story::play::ScenarioEvent;

use crate::family;
use crate::home::Pastime::Film;
use crate::home::{Home, chance, guest, list, pick};
use crate::house::{House, story_with, written};
use crate::life::{Episode, Kind, kinds};
use crate::owner::OWNER;
use crate::periods::{hours, minutes, seconds};

/// A VM that prefers host3, and is stopped on host2.
const RENDERER: Vmid = Vmid(165);

const KINDS: &[Kind] = kinds! {
    1, 0..24, self::ask_briefly;
    1, 0..24, self::turn_off;
    1, 0..24, self::turn_all_off_and_ask;
    1, 0..24, self::book_guest;
    1, 0..24, family::enjoy(Film);
};

/// Adds settings to `home`, and perhaps returns a last episode before it is `left_alone`. It has a
/// generator of its own, so that the rest of a seed's home does not depend on it.
pub fn add(home: &mut Home, left_alone: Duration, seed: u64) -> Option<Episode> {
    let random = &mut Rng::with_seed(!seed);
    for host in home.sleepers.clone() {
        let policy = &mut home.story["policy"];
        if chance(random, 35) {
            policy["hosts"][host]["min_on"] = json!("1h");
        }
        if chance(random, 30) {
            let run = json!({ "from": "06:00", "to": "09:30" });
            let rule = json!({ "name": format!("{host}-early"), "hosts": [host], "run": [run] });
            list(&mut policy["policies"]).push(rule);
        }
    }

    let kind = &KINDS[random.usize(..KINDS.len())];
    if kind.name == "book_guest" {
        add_renderer(home)?;
    }
    let time = left_alone - minutes(random.u64(25..60));
    chance(random, 70).then(|| Episode { kind, day: 0, time, seed: random.u64(..) })
}

/// `None` if the home has too few hosts for it.
fn add_renderer(home: &mut Home) -> Option<()> {
    let [second, first] = home.sleepers[..] else { return None };

    let mut renderer = guest(RENDERER, "vm", "renderer", second);
    renderer["state"] = json!("stopped");
    list(&mut home.story["guests"]).push(renderer);

    let rule = json!({
        "match": { "vmid": [RENDERER] }, "prefer": [first, second],
        "local_disks": "move", "otherwise": "shutdown",
    });
    list(&mut home.story["policy"]["guests"]).insert(0, rule);
    Some(())
}

async fn ask_briefly(house: &House, random: &mut Rng) -> Option<()> {
    let _owner = house.take(OWNER)?;
    confirm(house, json!({ "up": pick(random, &house.home.sleepers), "for": "10m" })).await;
    Some(())
}

async fn turn_off(house: &House, random: &mut Rng) -> Option<()> {
    let _owner = house.take(OWNER)?;
    confirm(house, json!({ "down": pick(random, &house.home.sleepers), "yes": true })).await;
    Some(())
}

/// With equal votes, the host that is asked for then has to stay on for the quorum.
async fn turn_all_off_and_ask(house: &House, random: &mut Rng) -> Option<()> {
    let _owner = house.take(OWNER)?;
    let length = written(hours(random.u64(2..12)));
    for command in [
        json!({ "down": house.home.game_host(), "yes": true }),
        json!({ "down": house.home.media_host(), "for": length, "yes": true }),
        json!({ "up": house.home.game_host(), "for": "40m" }),
    ] {
        confirm(house, command).await;
        house.wait(minutes(10)).await;
    }
    Some(())
}

async fn book_guest(house: &House, random: &mut Rng) -> Option<()> {
    let _owner = house.take(OWNER)?;
    let begins = house.now() + hours(random.u64(2..20));
    let from = story_with(&house.home.story, &[]).times.shown(begins);
    confirm(house, json!({ "up": RENDERER, "from": from, "for": "90m" })).await;
    Some(())
}

/// Opens the dialog of a command, and then gives it.
async fn confirm(house: &House, command: Value) {
    let mut timed = command.clone();
    timed["at"] = json!("Mon 00:00");
    for (_, mut event) in story_with(&house.home.story, &[timed]).home().events {
        if let ScenarioEvent::Command { ask, .. } = &mut event {
            *ask = Command::Preview { of: Box::new(ask.clone()) };
            house.for_spot.borrow_mut().push(event);
        }
    }

    house.wait(seconds(5)).await;
    house.tell_spot(command);
}
