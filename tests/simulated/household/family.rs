//! Episodes of the people and devices that use the home, and know nothing of `spot`.

use std::time::Duration;

use fastrand::Rng;
use serde_json::{Value, json};

use crate::diary::{Cause, Subject, Use};
use crate::exceptions::{
    BELOW_THE_THRESHOLDS, COMMAND_COMES_FIRST, JUST_SHUT_DOWN, ONE_WAKE_OF_A_SHARE, SCANNER,
    SENT_OFF_MEANWHILE, STILL_RECONNECTING, STOPPED_BY_OWNER,
};
use crate::home::{Access, App, MONITOR, Measure, PHOTOS, Pastime, Shape, chance, pick};
use crate::house::House;
use crate::owner::{self, HOLIDAY, OWNER};
use crate::periods::{Period, hours, instant, minutes, seconds};

/// From this many kB/s on, the manual calls a stream a use.
const THRESHOLD: u32 = 30;
/// How long people go on trying after one boot should have served them, or after an interruption.
const PATIENCE: Duration = minutes(15);

/// Somebody opens an app, tries until it answers, and then uses it.
pub async fn enjoy(house: &House, random: &mut Rng, pastime: Pastime) -> Option<()> {
    let app = house.home.apps.iter().find(|app| app.pastime == pastime)?;
    let is_offered = app.access != Access::Window || house.is_in_window(app.host, minutes(20));
    let _device = house.take(app.name)?;
    if !is_offered || house.is_taken(HOLIDAY) {
        return None;
    }

    // No program answers while its guest shuts down.
    house.until(minutes(5), || !house.is_stopping(app.guest)).await;

    let visit = Visit::new(house, app, random);
    let subject = Subject::Guest(app.guest);
    let asked = house.now();
    let last_run = house.diary().times_up(subject).next_back();
    let just_stopped = last_run.is_some_and(|run| (run.end..run.end + minutes(2)).contains(&asked));
    if just_stopped && app.access == Access::OwnAddress {
        house.excuse(JUST_SHUT_DOWN, subject, house.next(minutes(5) + visit.tries_every));
    }

    let is_served = visit.keep_trying(house.home.boot[app.host] + PATIENCE).await;
    let waited = asked..house.now();
    if continues_retries(house, app, asked) {
        house.excuse(STILL_RECONNECTING, subject, waited.clone());
    }
    if is_sent_off_during(house, app, &waited) {
        house.excuse(SENT_OFF_MEANWHILE, subject, waited.clone());
    }

    let cut_off = if is_served { visit.stay(random).await } else { None };
    house.diary().held_by_policy.push((app.host, house.next(app.idle)));
    let needs = app.needs_nas.then(|| house.nas.get());
    house.diary().uses.push(Use { subject, host: app.host, needs, waited, cut_off });

    if cut_off.is_some() {
        visit.try_to_go_on().await;
    }
    if app.access == Access::Knock && house.runs(app.guest) {
        house.happen(json!({ "stop_guest": app.guest }));
    }
    Some(())
}

/// Whether a command has cut off the last use of `app`, and its door has not been left alone for
/// its `idle` since the retries that followed.
fn continues_retries(house: &House, app: &App, asked: Duration) -> bool {
    let diary = house.diary();
    let last_use = diary.uses.iter().rfind(|used| used.subject == Subject::Guest(app.guest));
    let Some(cut_off) = last_use.and_then(|used| used.cut_off) else { return false };

    let by_command = diary.is_excused(COMMAND_COMES_FIRST, Subject::Host(app.host), cut_off);
    let has_door = matches!(app.access, Access::OwnAddress | Access::Proxy);
    has_door && by_command && asked < cut_off + PATIENCE + app.idle
}

/// Whether a command has taken the host of `app` away while its client waited.
fn is_sent_off_during(house: &House, app: &App, waited: &Period) -> bool {
    let diary = house.diary();
    let mut commands = diary.times_excused(COMMAND_COMES_FIRST, Subject::Host(app.host));
    commands.any(|command| waited.contains(&command.start))
}

struct Visit<'h> {
    house: &'h House,
    app: &'h App,
    request: Box<dyn Fn() + 'h>,
    tries_every: Duration,
}

impl<'h> Visit<'h> {
    fn new(house: &'h House, app: &'h App, random: &mut Rng) -> Visit<'h> {
        let client = pick(random, &["192.168.1.40", "192.168.1.41"]);
        let request: Box<dyn Fn() + 'h> = match app.access {
            Access::OwnAddress | Access::Proxy => Box::new(house.prepare(call(app, client))),
            Access::Knock => Box::new(|| {
                house.diary().guest_starts.push((app.host, house.now()));
                house.happen(json!({ "knock": app.guest }));
            }),
            Access::Window => Box::new(|| ()),
        };
        Visit { house, app, request, tries_every: seconds(random.u64(60..240)) }
    }

    fn works(&self) -> bool {
        let Visit { house, app, .. } = self;
        house.runs(app.guest) && (!app.needs_nas || house.runs(house.nas.get()))
    }

    async fn keep_trying(&self, patience: Duration) -> bool {
        let Visit { house, app, .. } = self;
        let gives_up = house.now() + patience;
        while !self.works() && house.now() < gives_up {
            house.want(app.host, self.tries_every);
            if app.access == Access::Proxy || !house.runs(app.guest) {
                (self.request)();
            }
            house.until(self.tries_every, || self.works()).await;
        }
        self.works()
    }

    /// Uses the app. Returns when that was cut off, if it was.
    async fn stay(&self, random: &mut Rng) -> Option<Duration> {
        let Visit { house, app, .. } = self;
        let (length, cpu, kilobytes) = match app.pastime {
            Pastime::Film => (25..160, 3, 125 * pick(random, &[2, 3, 5, 8, 12, 20, 40])),
            Pastime::Music => (20..120, 1, pick(random, &[16, 40, 40, 120])),
            Pastime::Game => (30..200, random.u32(20..70), 50),
        };
        let length = minutes(random.u64(length));
        let ends = house.now() + length;

        house.want(app.host, length);
        self.set_load(cpu, kilobytes);
        while self.works() && house.now() < ends {
            let mut left = ends - house.now();
            if app.access == Access::Proxy {
                (self.request)();
                left = left.min(minutes(10));
            }
            house.until(left, || !self.works()).await;
        }
        self.set_load(1, 0);

        if kilobytes < THRESHOLD && app.measure == Measure::Default && app.access != Access::Proxy {
            house.excuse(BELOW_THE_THRESHOLDS, Subject::Guest(app.guest), instant(house.now()));
        }
        (house.now() < ends).then(|| house.now())
    }

    fn set_load(&self, cpu: u32, kilobytes: u32) {
        let cpu = format!("{cpu}%");
        let network = format!("{kilobytes} kB/s");
        let load = json!({ "guest": self.app.guest, "cpu": cpu, "network": network });
        self.house.happen(json!({ "load": load }));
        if self.app.measure == Measure::Signal {
            self.house.tell_spot(json!({ "signal": { "streams": kilobytes.min(1) } }));
        }
    }

    /// The device asks again after an interruption, which must not undo a stop by the owner.
    async fn try_to_go_on(&self) {
        let Visit { house, app, .. } = self;
        let cut_off = house.now();
        let was_owner = house.diary().excused.iter().any(|(exception, subject, period)| {
            exception.words == STOPPED_BY_OWNER.words
                && *subject == Subject::Guest(app.guest)
                && period.start + minutes(1) > cut_off
        });

        if app.access != Access::Knock {
            house.wait(self.tries_every).await;
            self.keep_trying(PATIENCE).await;
        }
        if was_owner {
            house.diary().unwanted.push((app.guest, cut_off..house.now()));
        }
    }
}

fn call(app: &App, client: &str) -> Value {
    json!({ "door": { "name": app.name, "from": client } })
}

fn set_mounted(house: &House, app: &App, client: &str, mounted: bool) {
    house.tell_spot(json!({ "door": { "name": app.name, "from": client, "mounted": mounted } }));
}

fn app_behind<'h>(house: &'h House, doors: &[Access], random: &mut Rng) -> Option<&'h App> {
    let apps: Vec<_> = house.home.apps.iter().filter(|app| doors.contains(&app.access)).collect();
    random.choice(apps)
}

/// A laptop mounts a share of a running guest, and reconnects for days whenever that is off.
pub async fn mount_share(house: &House, random: &mut Rng) -> Option<()> {
    let app = app_behind(house, &[Access::OwnAddress], random)?;
    let client = "192.168.1.7";
    let _laptop = house.take("laptop")?;
    house.until(hours(24), || house.runs(app.guest)).await.then_some(())?;

    let ends = house.now() + hours(random.u64(12..96));
    let left = || ends.saturating_sub(house.now());
    let mut has_woken = false;
    while house.until(left(), || !house.runs(app.guest)).await && house.now() < ends {
        set_mounted(house, app, client, true);
        let wake = house.home.boot[app.host] + minutes(20);
        if !has_woken {
            // The door is closed for as long as the owner keeps its host off.
            house.until(left(), || !house.is_paused(app.host) || house.runs(app.guest)).await;
            house.excuse(ONE_WAKE_OF_A_SHARE, Subject::Host(app.host), house.next(wake + hours(1)));
            let is_back = house.until(wake, || house.runs(app.guest)).await;
            // A guest that is back for somebody else was not woken in vain.
            let wanted = house.is_taken(app.name) || house.is_taken(OWNER);
            has_woken = is_back && !wanted && !house.is_in_window(app.host, Duration::ZERO);
        }
        house.until(left(), || house.runs(app.guest)).await;
        set_mounted(house, app, client, false);
    }
    Some(())
}

/// A monitor that the door is told to ignore asks for days.
pub async fn monitor(house: &House, random: &mut Rng) -> Option<()> {
    let app = app_behind(house, &[Access::OwnAddress, Access::Proxy], random)?;
    let _monitor = house.take("monitor")?;
    set_mounted(house, app, MONITOR, true);
    house.wait(hours(random.u64(24..96))).await;
    set_mounted(house, app, MONITOR, false);
    Some(())
}

/// Port scanners find a door.
pub async fn scan(house: &House, random: &mut Rng) -> Option<()> {
    let app = app_behind(house, &[Access::OwnAddress, Access::Proxy], random)?;
    let _scanned = house.trouble(Cause::Harmless, Subject::Guest(app.guest));
    for _ in 0..random.u32(1..10) {
        if app.access == Access::Proxy || !house.runs(app.guest) {
            house.tell_spot(call(app, &format!("203.0.113.{}", random.u8(1..250))));
            house.excuse(SCANNER, Subject::Host(app.host), house.next(hours(1)));
        }
        house.wait(minutes(random.u64(50..150))).await;
    }
    Some(())
}

/// The photo library indexes an import all night, under a rule that says nothing about its use.
pub async fn long_job(house: &House, random: &mut Rng) -> Option<()> {
    let host = house.home.media_host();
    let _library = house.take("library")?;
    if !house.runs(PHOTOS) || !house.is_in_window(host, minutes(20)) || house.is_taken(HOLIDAY) {
        return None;
    }

    let set_cpu = |cpu: &str| house.happen(json!({ "load": { "guest": PHOTOS, "cpu": cpu } }));
    let began = house.now();
    let length = minutes(random.u64(10 * 60..17 * 60));

    house.want(host, length);
    set_cpu("85%");
    let is_cut_off = house.until(length, || !house.runs(PHOTOS)).await;
    set_cpu("1%");

    let subject = Subject::Guest(PHOTOS);
    let cut_off = is_cut_off.then(|| house.now());
    house.diary().uses.push(Use { subject, host, needs: None, waited: began..began, cut_off });
    Some(())
}

/// Jobs wait for the CI runner.
pub async fn build(house: &House, random: &mut Rng) -> Option<()> {
    let host = house.home.game_host();
    let _runner = house.take("runner")?;
    if !house.home.has_runner {
        return None;
    }

    house.tell_spot(json!({ "signal": { "builds": 2 } }));
    let length = minutes(random.u64(5..60));
    house.want(host, house.home.boot[host] + length);
    owner::wait_for(house, host).await;
    house.wait(length).await;
    house.tell_spot(json!({ "signal": { "builds": 0 } }));
    Some(())
}

/// Somebody switches a host on by its button, and perhaps off again.
pub async fn press_button(house: &House, random: &mut Rng) -> Option<()> {
    let host = pick(random, &house.home.sleepers);
    let hands = house.take(OWNER)?;
    if house.is_up(host) || !owner::is_usable(house, host) {
        return None;
    }

    owner::switch_on(house, host);
    house.wait(minutes(random.u64(10..50))).await;

    // The manual asks for a command instead if the host is standalone, or may have the vote.
    let may_shut_down = matches!(house.home.shape, Shape::Reference | Shape::Pair);
    if may_shut_down && house.is_up(host) && chance(random, 40) {
        owner::shut_down(house, host, hands).await;
    }
    Some(())
}
