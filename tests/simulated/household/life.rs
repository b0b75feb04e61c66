//! Draws ordinary life: each kind of episode has its own rate and hours, whatever else happens.

use std::ops::Range;
use std::pin::Pin;
use std::time::Duration;

use fastrand::Rng;

use crate::home::Pastime::{Film, Game, Music};
use crate::house::House;
use crate::periods::{local, seconds};
use crate::{chores, family, hardware, hibernation, members};

/// An episode under way. It ends with `None` if it does not fit the home or the moment.
pub type Running<'h> = Pin<Box<dyn Future<Output = Option<()>> + 'h>>;

pub struct Kind {
    pub name: &'static str,
    pub begin: for<'h> fn(&'h House, &'h mut Rng) -> Running<'h>,
    pub times_a_year: u32,
    pub hours: Range<u64>,
}

impl Kind {
    /// Whether it comes to its end even if nobody does anything more, as a film does.
    pub fn runs_out(&self) -> bool {
        self.name.starts_with("enjoy") || ["build", "long_job"].contains(&self.name)
    }
}

macro_rules! kinds {
    ($($times:literal, $hours:expr, $module:ident::$episode:ident $(($with:ident))?;)*) => {
        &[$(Kind {
            name: stringify!($episode $($with)?),
            begin: |house, random| Box::pin($module::$episode(house, random $(, $with)?)),
            times_a_year: $times,
            hours: $hours,
        }),*]
    };
}
pub(crate) use kinds;

/// How often in a year, and in which hours of the day. Mishaps are far more frequent than in a real
/// home, so that two weeks have some.
const KINDS: &[Kind] = kinds! {
    330, 14..24, family::enjoy(Film);
    180, 7..23, family::enjoy(Music);
    200, 13..23, family::enjoy(Game);
    300, 8..20, family::build;
    15, 8..23, family::mount_share;
    12, 0..24, family::monitor;
    10, 0..24, family::scan;
    35, 7..23, family::press_button;
    30, 15..23, chores::restart_guest;
    20, 15..23, chores::stop_guest;
    20, 9..23, chores::copy_guest;
    8, 9..23, chores::replace_nas;
    12, 9..23, chores::create_guest;
    8, 9..23, chores::rename_guest;
    15, 9..23, chores::change_hours;
    25, 7..23, chores::lease;
    8, 9..23, chores::test_wake;
    12, 7..22, chores::holiday;
    35, 9..23, hardware::update;
    7, 9..21, hardware::replace_part;
    6, 0..24, hardware::die;
    12, 8..23, hardware::pull_plug;
    6, 0..24, hardware::lose_api;
    15, 0..24, hardware::power_cut;
    35, 7..24, hardware::restart_spot;
    20, 0..24, hardware::balance;
    12, 9..20, members::add_host;
    25, 9..20, members::retire_host;
    90, 21..24, chores::early_night;
    8, 9..21, hardware::long_repair;
    12, 0..24, hardware::lose_internet;
    150, 0..24, hibernation::restart_while_hibernated;
    60, 17..20, family::long_job;
};

#[derive(Clone)]
pub struct Episode {
    pub kind: &'static Kind,
    pub day: u32,
    pub time: Duration,
    /// Its own choices come from this, so that they stay when other episodes are taken away.
    pub seed: u64,
}

impl Episode {
    pub fn begins(&self) -> Duration {
        local(self.day, self.time)
    }
}

/// The episodes of these days, in order of time. More days, or a further kind at the end of the
/// table, change none of them.
pub fn draw(random: &mut Rng, days: u32) -> Vec<Episode> {
    const TRIES_A_DAY: u32 = 3;

    let mut episodes = Vec::new();
    for kind in KINDS {
        let mut random = random.fork();
        for day in (0..days * TRIES_A_DAY).map(|tries| tries / TRIES_A_DAY) {
            if random.u32(..365 * TRIES_A_DAY) < kind.times_a_year {
                let time = seconds(random.u64(kind.hours.start * 3600..kind.hours.end * 3600));
                episodes.push(Episode { kind, day, time, seed: random.u64(..) });
            }
        }
    }

    episodes.sort_by_key(|episode| (episode.day, episode.time));
    episodes
}
