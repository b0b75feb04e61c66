//! Whole screens in typical situations, compared with the transcripts in `tests/screens`.
//!
//! `SNAPSHOTS=overwrite cargo test --test it screens` rewrites the transcripts. Read the difference
//! as a user would before you commit it.

mod alarms;
mod backup_wakes;
mod dialogs;
mod drains;
mod everyday;
mod guesses;
mod history;
mod idle_load;
mod manual;
mod mounts;
mod preferred_hosts;
mod pve_messages;
mod requests;
mod scene;
mod staying_guests;
mod terminal;
mod time_off;
mod times;
mod web;

pub use scene::assert_snapshot;
use scene::{Scene, screen, three_tiers};

use crate::fixture::{Home, SECRET};

/// A cluster as PVE's installer leaves it, with one vote for each host.
const STOCK: &str = "
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: 'a8:a1:59:00:00:02', wake: { proven: true } }
    host3: { tier: high, mac: 'a8:a1:59:00:00:03', wake: { proven: true } }
  guests: [{ match: { name: build }, otherwise: shutdown }]
  policies:
    - { name: office-hours, hosts: [host2], run: [{ from: 'Mon-Fri 08:00', to: '18:00' }] }
    - { name: render, hosts: [host3], run: [{ from: 'Tue 00:00', for: 6h }] }";

#[test]
fn a_quiet_day() {
    let mut scene = Scene::start("home: three-tiers\nbegins: Mon 02:30\nends: Tue 12:00");
    scene.at("Mon 19:00", "host2 is on for the evening");
    scene.spot("status");
    scene.spot("why host2");
    scene.spot("why jellyfin");
    scene.spot("plan");
    scene.spot("agenda --days 2");

    scene.at("Mon 23:30", "host2 has gone off");
    scene.spot("status --verbose");
    scene.spot("why host2");
    scene.spot("history --last 8");
    scene.spot("history --week --host host2");
    scene.matches("quiet-day");
}

#[test]
fn up_down_and_undo() {
    let mut scene = Scene::start("home: three-tiers\nbegins: Mon 09:00\nends: Mon 16:00");
    scene.at("Mon 10:00", "anna needs her desktop until noon");
    scene.spot("up host3 --until noon");

    scene.at("Mon 11:00", "she has finished early");
    scene.spot("down host3");
    scene.spot("undo host3");
    scene.matches("up-down-undo");
}

#[test]
fn a_host_without_its_guests() {
    let mut scene = Scene::start("home: three-tiers\nbegins: Mon 09:00\nends: Mon 11:00");
    scene.at("Mon 10:00", "anna wants only host3, but PVE starts her desktop at boot");
    scene.spot("up host3 --alone");
    scene.matches("up-alone");
}

#[test]
fn the_first_start() {
    let untested = STOCK.replace("proven: true", "proven: false");
    let rest = "hosts: [{ name: host3, state: on }]\nsettings: { mode: dry-run }";
    let mut scene =
        Scene::start(&format!("{untested}\n{rest}\nbegins: Mon 19:00\nends: Mon 20:00"));

    scene.at("Mon 19:15", "a dry run, with all hosts on and no wake tested");
    scene.spot("status");
    scene.spot("why host3");
    scene.spot("plan");
    scene.spot("agenda --days 2");
    scene.matches("first-start");
}

#[test]
fn an_untested_host_that_was_sent_off_turns_off_after_a_later_request() {
    let untested = STOCK.replace("proven: true", "proven: false");
    let rest = "hosts: [{ name: host3, state: on }]\nbegins: Mon 19:00\nends: Mon 20:00";
    let mut scene = Scene::start(&format!("{untested}\n{rest}"));

    scene.at("Mon 19:01", "the safety check still watches corosync.conf");
    scene.spot("down host3 --yes --no-wait");
    scene.spot("why host3");

    scene.at("Mon 19:02", "anna needs it after all");
    scene.spot("up host3 --for 20m --no-wait");
    scene.spot("why host3");

    scene.at("Mon 19:30", "her lease has ended");
    scene.spot("why host3");
    scene.matches("down-then-up");
}

#[test]
fn a_host_stays_on_for_its_vote() {
    let mut scene = Scene::start(&format!("{STOCK}\nbegins: Mon 12:30\nends: Mon 22:00"));
    scene.at("Mon 17:00", "host3 is off, so the cluster needs the vote of host2");
    scene.spot("status");
    scene.spot("why host2");
    scene.spot("agenda --days 2");

    scene.at("Mon 19:00", "anna wants host2 off anyway");
    scene.spot("down host2");
    scene.spot("status");
    scene.spot("undo host2");
    scene.matches("vote");
}

#[test]
fn a_host_that_has_booted_since_it_gave_up_its_vote_is_not_on_for_that_vote() {
    let render = "{ name: render, hosts: [host3], run: [{ from: '13:00', to: '20:00' }] }";
    let (stock, _) = STOCK.split_once("  policies:").expect("it has policies");
    let stock = stock.replace("tier: medium,", "tier: medium, min_off: 5m,");
    let mut scene = Scene::start(&format!(
        "{stock}  policies:
    - {render}
    - {{ name: office, hosts: [host2], run: [{{ from: '13:20', to: '18:00' }}] }}
begins: Mon 07:30
events:
  - {{ at: 'Mon 13:01', down: host2, for: 10m, by: anna }}
  - {{ at: 'Mon 13:25', policy: {{ policies: [{render}] }} }}
ends: Mon 15:00"
    ));

    scene.at("Mon 13:30", "host2 was woken for a window, which has been removed");
    let published = scene.published();
    let host2 = published.status.hosts.iter().find(|host| host.name.as_str() == "host2");
    let reason = host2.and_then(|host| host.why()).expect("host2 is on");
    assert_eq!(reason.code.as_str(), "notice");
}

#[test]
fn a_window_that_is_pushed_right_after_a_down_is_shown_as_skipped() {
    let window = "{ name: test, hosts: [host3], run: [{ from: '13:20', to: '14:00' }] }";
    let events = format!(
        "events:
  - {{ at: 'Mon 13:00', down: host3, by: anna }}
  - {{ at: 'Mon 13:05', policy: {{ policies: [{window}] }} }}"
    );
    let mut scene = Scene::start(&format!("{STOCK}\nbegins: Mon 12:30\n{events}\nends: Mon 15:00"));

    scene.at("Mon 13:10", "anna has turned host3 off, and then given it a window at 13:20");
    scene.spot("status");
    scene.spot("why host3");

    scene.at("Mon 14:05", "that window has closed");
    scene.spot("status");
    scene.matches("skipped-window");
}

#[test]
fn a_blocked_power_off() {
    let mut scene = Scene::start(
        "home: three-tiers\nbegins: Mon 22:00\nends: Tue 02:00
events: [{ at: Mon 22:50, backup: { host: host2, guests: [201], for: 2h } }]",
    );

    scene.at("Mon 23:10", "a backup runs past the end of the evening");
    scene.spot("status");
    scene.spot("why host2");
    scene.spot("plan");
    scene.spot("down host2");
    scene.spot("status");
    scene.matches("blocked-power-off");
}

#[test]
fn a_booking() {
    let mut scene = Scene::start("home: three-tiers\nbegins: Mon 02:30\nends: Mon 12:00");
    scene.at("Mon 09:10", "anna books host3 for this evening, and host2 to be off tomorrow");
    scene.spot("up host3 --from 18:00 --until 22:00");
    scene.spot("down host2 --from tomorrow --for 24h");
    scene.spot("status");
    scene.spot("agenda --days 2");
    scene.spot("undo host3 --from 18:00");
    scene.matches("booking");
}

#[test]
fn a_failed_wake() {
    let mut scene = Scene::start(
        "home: three-tiers\nbegins: Mon 16:30\nends: Mon 20:00
events: [{ at: Mon 16:35, cut: host2 }]",
    );

    scene.at("Mon 17:01", "host2 is unplugged, and its evening begins");
    scene.spot("status");

    scene.at("Mon 17:25", "it has not come up");
    scene.notifications();
    scene.spot("status");
    scene.spot("why host2");
    scene.matches("failed-wake");
}

/// `spot doctor` contacts the cluster itself, so it needs one on loopback.
#[test]
fn doctor_before_the_first_start() {
    let [world, policy] = three_tiers();
    let world = format!("{world}\ntokens: [{{ id: 'root@pam!full', secret: '{SECRET}' }}]\n");
    // The simulated clock is always behind the real one, by a time that is left out below.
    let world = world.replace("start: 2026-", "start: 2020-");
    let policy = policy.replacen("proven: true", "proven: false", 1);
    let home = Home::of(&world, &policy).with_env("COLUMNS", "100");

    let (code, out, _) = home.spot(&["doctor"]);
    let out =
        out.replace(" --config spot.yaml", "").replace(&home.cluster.wake_address(), "ADDRESS");
    let (before, rest) = out.split_once("the clock of host1 is ").expect(&out);
    let after = rest.trim_start_matches(|sign: char| sign.is_ascii_digit());
    let out = format!("{before}the clock of host1 is N{after}");
    assert_snapshot("doctor", &screen("doctor", &out, code));
}

#[test]
fn a_window_is_skipped_while_its_host_boots_for_it() {
    let mut scene = Scene::start("home: three-tiers\nbegins: Mon 16:30\nends: Mon 18:00");
    scene.at("Mon 16:56", "host2 has been woken for the evening");
    scene.spot("skip host2");

    scene.at("Mon 17:45", "it is off again");
    scene.spot("history --host host2");
    scene.matches("skip-while-booting");
}
