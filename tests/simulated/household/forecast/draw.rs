//! Draws the home of a forecast, and the hours of life before it.

use std::rc::Rc;
use std::time::Duration;

use fastrand::Rng;
use serde_json::json;
use spot_model::Vmid;

use super::stated_times;
use crate::home::Pastime::{Film, Game, Music};
use crate::home::{Home, Host, Shape, chance, guest, list, pick};
use crate::house::{House, story_with, written};
use crate::life::{Episode, Kind, kinds};
use crate::owner::OWNER;
use crate::periods::{hours, minutes};
use crate::run::Household;
use crate::{chores, family, hardware};

/// The episodes begin within so many minutes before people leave the home alone.
const MINUTES_OF_LIFE: u64 = 240;

/// Only the proportions of the rates count here. There are no defects, which nobody could foresee.
const KINDS: &[Kind] = kinds! {
    3, 0..24, family::enjoy(Film);
    1, 0..24, family::enjoy(Music);
    2, 0..24, family::enjoy(Game);
    2, 0..24, family::build;
    2, 0..24, family::press_button;
    1, 0..24, chores::restart_guest;
    1, 0..24, chores::stop_guest;
    1, 0..24, chores::create_guest;
    1, 0..24, chores::change_hours;
    2, 0..24, chores::lease;
    1, 0..24, chores::holiday;
    1, 0..24, hardware::restart_spot;
    5, 0..24, self::instruct;
};

/// A household, and the time from which nobody does anything in it.
pub fn household(seed: u64) -> (Household, Duration) {
    let random = &mut Rng::with_seed(seed);
    let mut home = home(&mut random.fork());
    let left_alone = minutes(random.u64(5 * 60..24 * 60));

    let kinds: Vec<_> =
        KINDS.iter().flat_map(|kind| (0..kind.times_a_year).map(move |_| kind)).collect();
    let mut episodes = Vec::new();
    for _ in 0..random.u32(..5) {
        let time = left_alone - minutes(random.u64(10..MINUTES_OF_LIFE));
        episodes.push(Episode { kind: pick(random, &kinds), day: 0, time, seed: random.u64(..) });
    }
    episodes.extend(stated_times::add(&mut home, left_alone, seed));
    episodes.sort_by_key(Episode::begins);

    (Household { home: Rc::new(home), episodes, days: 1 }, left_alone)
}

/// Equal votes are drawn twice as often as in other households, because hosts then take turns.
fn home(random: &mut Rng) -> Home {
    let shapes = [Shape::Stock, Shape::Stock, Shape::Reference, Shape::Pair, Shape::Single];
    let mut home = Home::of_shape(pick(random, &shapes), random);

    let has_equal_watts = chance(random, 40);
    for host in home.sleepers.clone() {
        if has_equal_watts {
            home.story["policy"]["hosts"][host]["watts"] = json!(40);
        }
        add_odd_hours(&mut home, host, random);
    }

    if home.shape != Shape::Single && chance(random, 35) {
        add_guest_without_rule(&mut home, random);
    }
    home
}

/// Quiet hours, a long `min_off`, and a second window shortly after the first.
fn add_odd_hours(home: &mut Home, host: Host, random: &mut Rng) {
    let policy = &mut home.story["policy"];
    if chance(random, 20) {
        let (from, to) =
            pick(random, &[("22:00", "09:00"), ("23:00", "06:00"), ("13:00", "19:00")]);
        policy["hosts"][host]["quiet"] = json!([{ "from": from, "to": to }]);
    }
    if chance(random, 15) {
        policy["hosts"][host]["min_off"] = json!("90m");
    }
    if let Some(window) = home.windows.get(host)
        && chance(random, 25)
    {
        let from = format!("{:02}:{}", window.to_hour % 24, pick(random, &[20, 55]));
        let run = json!({ "from": from, "for": "1h" });
        list(&mut policy["policies"])
            .push(json!({ "name": format!("{host}-late"), "hosts": [host], "run": [run] }));
    }
}

/// Its disk is local, so it can neither leave its host nor be stopped.
fn add_guest_without_rule(home: &mut Home, random: &mut Rng) {
    let kind = pick(random, &["vm", "ct"]);
    let host = pick(random, &home.sleepers);
    let mut unruled = guest(Vmid(150), kind, "unruled", host);
    unruled["onboot"] = json!(random.bool());
    list(&mut home.story["guests"]).push(unruled);
    list(&mut home.story["policy"]["guests"]).retain(|rule| rule["match"]["any"] != true);
    home.has_rule_for_all = false;
}

/// The owner leaves an instruction behind that lasts into the forecast.
async fn instruct(house: &House, random: &mut Rng) -> Option<()> {
    let host = pick(random, &house.home.sleepers);
    let _owner = house.take(OWNER)?;
    let length = hours(random.u64(1..30));
    match random.u8(..10) {
        0 | 1 => house.tell_spot(json!({ "down": host, "yes": true })),
        2 => house.tell_spot(json!({ "down": host, "for": written(length), "yes": true })),
        3 | 4 => {
            let from = story_with(&house.home.story, &[]).times.shown(house.now() + length);
            let (command, lasts) = pick(random, &[("up", "3h"), ("down", "20h")]);
            house.tell_spot(json!({ command: host, "from": from, "for": lasts, "yes": true }));
        }
        5 => house.tell_spot(json!({ "drain": host, "yes": true })),
        6 => house.tell_spot(json!({ "freeze": host })),
        7 | 8 => house.tell_spot(json!({ "skip": host })),
        _ => house.happen(json!({ "press": host })),
    }
    Some(())
}
