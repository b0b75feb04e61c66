//! The text of the web UI's pages and confirmations, and typical notifications.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;

use jiff::tz::TimeZone;
use spot_backend::Secret;
use spot_planner::status::Published;
use spot_remote::web::{Doors, ProcessCounters, ServiceFeed, Web, WebSettings};
use spot_service::Submission;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, watch};

use super::STOCK;
use super::scene::Scene;

const PASSWORD: &str = "correct-horse-battery";

#[test]
fn confirmations_in_the_three_tier_home() {
    let mut scene = Scene::start("home: three-tiers\nbegins: Mon 16:30\nends: Mon 22:00");
    scene.at("Mon 19:00", "host2 is on for the evening");
    confirmation(&mut scene, "/ask/down/host2");
    confirmation(&mut scene, "/ask/up/host3");
    confirmation(&mut scene, "/ask/book-off/host2?from=2026-01-06T00:00&until=2026-01-07T00:00");
    scene.matches("web-confirmations");
}

#[test]
fn an_end_at_24_00_is_the_next_midnight() {
    let mut scene = Scene::start("home: three-tiers\nbegins: Mon 18:00\nends: Mon 22:00");
    scene.at("Mon 19:00", "anna books host3 for Tuesday evening");
    let mut form = |path| {
        let page = load(&mut scene, path);
        text_of(&page[page.find("<h1").expect(&page)..page.rfind("</form>").expect(&page)])
    };

    let midnight = form("/ask/book-on/host3?from=2026-01-06T18:00&until=2026-01-07T00:00");
    assert!(midnight.contains("Wed 00:00"), "{midnight}");
    for path in [
        "/ask/book-on/host3?from=2026-01-06T18:00&until=24:00",
        "/ask/book-on/host3?from=2026-01-06T18:00&until=24:00&until_day=2026-01-06",
        "/ask/book-on/host3?from=2026-01-06T18:00&until=2026-01-06T24:00",
    ] {
        assert_eq!(form(path), midnight, "{path}");
    }
}

#[test]
fn the_confirmation_for_a_host_whose_vote_is_needed() {
    let mut scene = Scene::start(&format!("{STOCK}\nbegins: Mon 16:00\nends: Mon 22:00"));
    scene.at("Mon 17:00", "host3 is off, so the cluster needs the vote of host2");
    confirmation(&mut scene, "/ask/down/host2");
    scene.matches("web-confirmation-vote");
}

#[test]
fn a_drain_that_is_carried_out_at_once_is_not_called_blocked() {
    let mut scene = Scene::start("home: demo\nbegins: Mon 16:30\nends: Mon 22:00");
    scene.at("Mon 19:00", "host1 has most of the votes");

    let page = load(&mut scene, "/ask/drain/host1");
    assert!(page.contains("host1 will be drained") && !page.contains("Blocked for now"), "{page}");
}

#[test]
fn the_details_of_a_running_guest_say_why_it_has_no_stop_button() {
    let mut scene = Scene::start("home: demo\nbegins: Mon 16:30\nends: Mon 22:00");
    scene.at("Mon 19:00", "the guests of host2 have come up with it");

    let page = load(&mut scene, "/host/host2");
    assert!(page.contains("No Stop button") && !page.contains("/ask/stop-guest/"), "{page}");
}

#[test]
fn nothing_is_said_to_have_happened_before_it_has() {
    let mut scene = Scene::start("home: demo\nbegins: Mon 16:30\nends: Mon 22:00");
    scene.at("Mon 19:00", "host2 is on for the evening");
    confirmation(&mut scene, "/ask/drain/host2");
    scene.spot("drain host2 --no-wait");
    scene.spot("drain host2 --no-wait");

    scene.at("Mon 19:30", "its guests have left");
    confirmation(&mut scene, "/ask/down/host2");
    confirmation(&mut scene, "/ask/undrain/host2");
    scene.spot("freeze host2");
    confirmation(&mut scene, "/ask/unfreeze/host2");
    scene.matches("web-future-tense");
}

#[test]
fn a_card_shows_a_drain_or_a_freeze_and_no_button_that_is_refused() {
    let mut scene = Scene::start("home: demo\nbegins: Mon 16:30\nends: Mon 22:00");
    scene.at("Mon 19:00", "host2 is on for the evening");
    scene.spot("drain host2 --no-wait");
    cards(&mut scene, "/");

    scene.at("Mon 19:30", "its guests have left");
    scene.spot("freeze host3");
    cards(&mut scene, "/");
    section(&mut scene, "/host/host2", "actions");
    section(&mut scene, "/host/host2", "guests");
    scene.spot("freeze host2");
    cards(&mut scene, "/host/host2");
    scene.matches("web-drained-and-frozen");
}

#[test]
fn a_host_that_is_drained_and_off_says_so_once() {
    let mut scene = Scene::start(
        "home: demo\nbegins: Mon 16:30\nends: Tue 18:00
events:
  - { at: Mon 18:00, drain: host2, by: anna }
  - { at: Mon 18:30, down: host2, by: anna }",
    );
    for (time, heading) in [
        ("Mon 19:00", "anna has drained host2, and then turned it off"),
        ("Tue 17:30", "its window has not woken it"),
    ] {
        scene.at(time, heading);
        card(&mut scene, "host2");
        cards(&mut scene, "/host/host2");
        section(&mut scene, "/host/host2", "guests");
    }
    scene.matches("web-drained-and-off");
}

#[test]
fn a_turn_off_that_is_cancelled_too_late_offers_to_resume_the_schedule() {
    let mut scene = Scene::start(
        "home: demo\nbegins: Mon 16:30\nends: Mon 22:00
events: [{ at: Mon 18:30, down: host2, by: anna }]",
    );
    scene.at("Mon 19:00", "anna has turned host2 off");
    confirmation(&mut scene, "/ask/undo/host2");
    card(&mut scene, "host2");
    scene.matches("web-cancelled-too-late");
}

#[test]
fn a_guest_that_was_started_waits_for_its_host_and_has_no_start_button() {
    let mut scene = Scene::start("home: demo\nbegins: Mon 16:30\nends: Mon 22:00");
    scene.at("Mon 19:00", "anna starts a guest whose host has been off all the time");
    scene.spot("up --guest 301 --no-wait");
    card(&mut scene, "host3");

    for time in ["Mon 19:01", "Mon 19:02", "Mon 19:05"] {
        scene.at(time, "its host boots");
        assert!(!load(&mut scene, "/").contains("/ask/guest/301"), "{time}");
    }
    card(&mut scene, "host3");
    scene.matches("web-started-guest");
}

#[test]
fn a_request_for_a_guest_on_an_always_on_host_neither_awaits_that_nor_keeps_it_on() {
    let mut scene = Scene::start(
        "home: demo\nbegins: Mon 09:00\nends: Mon 12:00
guests: [{ vmid: 150, kind: vm, name: lab, host: host1, state: stopped }]",
    );
    scene.at("Mon 10:00", "anna starts a guest on host1");
    scene.spot("up --guest 150 --no-wait");

    scene.at("Mon 10:10", "she is done");
    confirmation(&mut scene, "/ask/release-guest/150");
    scene.spot("down --guest 150 --no-wait");
    scene.matches("guest-on-always-on-host");
}

#[test]
fn the_headline_names_blocked_hosts_but_no_wait_that_ends_by_itself() {
    let mut scene = Scene::start(
        "home: demo\nbegins: Mon 16:30\nends: Mon 22:00
events:
  - { at: Mon 19:06, lock_guest: { guest: 202, lock: snapshot } }
  - { at: Mon 19:10, unlock_guest: 202 }",
    );
    scene.at("Mon 19:00", "anna starts a guest");
    scene.spot("up --guest 301 --no-wait");
    scene.at("Mon 19:05", "she stops it again, and `min_on` keeps its host on");
    scene.spot("down --guest 301 --no-wait");

    scene.at("Mon 19:07", "it has stopped");
    assert_ne!(scene.published().status.blocked_actions(), 0);
    assert!(!load(&mut scene, "/").contains("blocked for"));

    scene.spot("drain host2 --no-wait");
    scene.at("Mon 19:09", "a locked guest holds up the drain");
    let page = load(&mut scene, "/");
    assert!(page.contains(r#"1 action is blocked for <a href="/host/host2">host2</a>."#), "{page}");

    scene.at("Mon 19:30", "a guest is stopped until the end of the drain");
    assert!(!load(&mut scene, "/").contains("blocked for"));
}

#[test]
fn a_host_whose_guests_leave_at_the_end_of_its_window_is_turning_off() {
    let mut scene = Scene::start("home: demo\nbegins: Mon 21:30\nends: Tue 00:00");
    scene.at("Mon 23:01", "minecraft is migrating");
    overview(&mut scene);
    scene.matches("web-scheduled-power-off");
}

#[test]
fn no_switch_is_announced_without_data_from_pve() {
    let mut scene = Scene::start(
        "home: demo\nbegins: Mon 09:00\nends: Mon 12:00
events: [{ at: Mon 10:00, api_down: { host: host1, for: 1h } }]",
    );
    scene.at("Mon 09:50", "all is well");
    assert!(load(&mut scene, "/").contains("Next: host2 on at"));

    scene.at("Mon 10:20", "the only host that is on does not respond");
    let page = load(&mut scene, "/");
    assert!(page.contains("gets no data from PVE") && !page.contains("Next: "), "{page}");
}

#[test]
fn a_host_whose_wake_has_failed_is_not_called_on() {
    let mut scene = Scene::start(
        "home: demo\nbegins: Mon 07:00\nends: Mon 09:00
events:
  - { at: Mon 07:10, cut: host3 }
  - { at: Mon 07:18, up: host3, by: anna }",
    );
    for (time, heading) in [
        ("Mon 07:19", "host3 is unplugged, and anna has requested it"),
        ("Mon 07:34", "the first attempt has failed, and spot tries again"),
    ] {
        scene.at(time, heading);
        scene.spot("status host3");
        card(&mut scene, "host3");
        cards(&mut scene, "/host/host3");
    }
    scene.matches("web-failed-wake");
}

#[test]
fn monitors_call_a_host_lost_that_the_screens_call_lost() {
    let mut scene = Scene::start(
        "home: demo\nbegins: Mon 16:30\nends: Mon 22:00\nevents: [{ at: Mon 19:00, crash: host2 }]",
    );
    scene.at("Mon 19:03", "host2 has crashed in its window, and spot tries to wake it");
    let status = scene.published().status.clone();
    assert!(status.hosts[1].wake.is_some(), "{:#?}", status.hosts[1]);

    assert!(load(&mut scene, "/").contains(r#"<span class="state">lost</span>"#));
    let summary = load(&mut scene, "/summary");
    assert!(summary.contains(r#""host_host2":"lost""#), "{summary}");
    assert!(summary.contains(r#""hosts_lost":1"#), "{summary}");
    let metrics = load(&mut scene, "/metrics");
    assert!(metrics.contains(r#"spot_host_state{host="host2",state="missing"} 1"#), "{metrics}");
}

#[test]
fn a_holiday_is_one_row_and_a_host_can_be_taken_out_of_it() {
    let mut scene = Scene::start("home: demo\nbegins: Mon 16:30\nends: Mon 22:00");
    scene.at("Mon 19:00", "anna books a holiday, and one more day for host3");
    scene.spot("down --all --from Fri --for 14d");
    scene.spot("down host3 --from Wed --for 24h");
    section(&mut scene, "/week", "bookings");

    for path in ["/week", "/host/host3"] {
        cancel_last_booking(&mut scene, path);
    }
    scene.matches("web-holiday");
}

#[test]
fn a_holiday_is_one_row_although_a_window_crosses_its_last_midnight() {
    let home = STOCK.replace("from: 'Mon-Fri 08:00', to: '18:00'", "from: '17:00', to: '01:00'");
    let mut scene = Scene::start(&format!("{home}\nbegins: Mon 16:30\nends: Mon 22:00"));
    scene.at("Mon 19:00", "anna books a holiday, and the windows of host2 end at 01:00");
    scene.spot("down --all --from Fri --for 14d");
    section(&mut scene, "/week", "bookings");
    cancel_last_booking(&mut scene, "/week");
    scene.matches("web-holiday-past-midnight");
}

#[test]
fn a_booking_to_be_on_stays_in_the_list_once_it_has_begun() {
    let mut scene = Scene::start("home: demo\nbegins: Mon 09:00\nends: Mon 12:00");
    scene.at("Mon 09:30", "anna books host3");
    scene.spot("up host3 --from 10:00 --for 4h");

    scene.at("Mon 10:30", "the booking has begun");
    section(&mut scene, "/week", "bookings");
    cancel_last_booking(&mut scene, "/week");
    scene.matches("web-begun-booking");
}

#[test]
fn a_booking_names_what_keeps_its_host_on_although_nobody_has_requested_it() {
    let mut scene = Scene::start(
        "home: demo\nbegins: Mon 09:00\nends: Mon 12:00\nevents: [{ at: Mon 09:30, press: host3 }]",
    );
    scene.at("Mon 10:00", "host3 was switched on by its button");
    confirmation(&mut scene, "/ask/book-off/host3?from=2026-01-05T11:00&until=2026-01-05T20:00");
    scene.matches("web-booking-after-button");
}

#[test]
fn a_host_that_was_found_on_is_not_said_to_have_run_through_its_test_wake() {
    let mut scene = Scene::start(&format!(
        "{STOCK}\nhosts: [{{ name: host3, state: on }}]\nbegins: Sat 10:00\nends: Sat 12:00
events: [{{ at: Sat 10:20, test-wake: host3 }}]"
    ));
    scene.at("Sat 10:45", "host3 has passed a test wake");
    scene.spot("status");
    cards(&mut scene, "/");
    scene.matches("after-test-wake");
}

#[test]
fn a_card_names_the_real_cause_of_a_week_without_sleep() {
    for (votes, proven, cause) in
        [(1, true, " for the quorum."), (3, false, ", because waking it has not been tested yet.")]
    {
        let mut scene = Scene::start(&format!(
            "home: stock\nbegins: Mon 08:00\nends: Mon 12:00
hosts: [{{ name: host1, votes: {votes} }}, {{ name: host2, state: on }}, {{ name: host3, state: off }}]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: {{ tier: low }}
    host2: {{ tier: medium, mac: 'a8:a1:59:00:00:02', wake: {{ proven: {proven} }}, upkeep: false }}
    host3: {{ tier: high, mac: 'a8:a1:59:00:00:03', wake: {{ proven: true }}, upkeep: false }}
  guests: [{{ match: {{ name: build }}, otherwise: shutdown }}]
  policies:
    - {{ name: mornings, hosts: [host2], run: [{{ from: '08:00', to: '13:00' }}] }}
    - {{ name: afternoons, hosts: [host2], run: [{{ from: '12:30', to: '18:00' }}] }}"
        ));
        scene.at("Mon 09:00", "another window follows the present one");

        let page = text_of(&load(&mut scene, "/"));
        assert!(page.contains(&format!("Stays on all week{cause}")), "{page}");
    }
}

#[test]
fn the_hours_of_a_host_and_the_week() {
    let mut scene = Scene::start("home: demo\nbegins: Mon 16:30\nends: Tue 13:00");
    scene.at("Tue 12:00", "an evening and a backup are over");
    for path in ["/host/host1", "/host/host2"] {
        section(&mut scene, path, "schedules");
    }
    for id in ["ahead", "coming", "past"] {
        section(&mut scene, "/week", id);
    }
    section(&mut scene, "/", "summary");

    let page = load(&mut scene, "/week");
    let (before, _) = page.split_once("\">Skip<").expect(&page);
    let (_, address) = before.rsplit_once('"').expect(&page);
    confirmation(&mut scene, &address.replace("&amp;", "&"));
    scene.matches("web-week");
}

#[test]
fn a_holiday_names_the_host_that_stays_on_for_the_quorum() {
    let mut scene = Scene::start(&format!("{STOCK}\nbegins: Mon 16:30\nends: Mon 22:00"));
    scene.at("Mon 19:00", "anna books a holiday, and each host has one vote");
    scene.spot("down --all --from Fri --for 14d");
    section(&mut scene, "/week", "bookings");
    scene.matches("web-holiday-with-voter");
}

#[test]
fn week_shows_a_key_of_the_policy_as_code() {
    let mut scene = Scene::start(
        "home: demo\nbegins: Mon 09:00\nends: Mon 12:00
events: [{ at: Mon 09:10, up: host3, for: 5m, by: anna }]",
    );
    scene.at("Mon 09:17", "only `min_on` keeps host3 on");
    let page = load(&mut scene, "/week");
    assert!(page.contains("<code>min_on</code>") && !page.contains('`'), "{page}");
}

#[test]
fn the_history_and_the_pages_of_its_actions() {
    let mut scene = Scene::start(
        "home: demo\nbegins: Mon 16:30\nends: Tue 02:00
events:
  - { at: Mon 18:00, up: host3, for: 8h, by: anna }
  - { at: Mon 23:30, down: host2, by: anna }
  - { at: Mon 23:40, crash: host3 }",
    );
    scene.at("Mon 23:45", "host2 was on for the evening, and host3 has crashed");
    section(&mut scene, "/history", "entries");

    // The actions that took host2 off are the last ones before the crash.
    let steps = load(&mut scene, "/history?host=host2&steps=on");
    let mut actions: Vec<&str> =
        steps.split("href=\"/action/").skip(1).filter_map(|rest| rest.split('"').next()).collect();
    actions.dedup();
    for id in actions[..2].iter().rev() {
        let page = load(&mut scene, &format!("/action/{id}"));
        let main = &page[page.find("<h1").expect(&page)..page.rfind("</main>").expect(&page)];
        scene.write(&format!("GET /action/{id}\n{}", text_of(main)));
    }
    scene.matches("web-history");
}

#[test]
fn the_history_says_that_a_booking_begins_and_that_a_skip_costs_a_backup() {
    let mut scene = Scene::start(
        "home: demo\nbegins: Mon 16:30\nends: Mon 20:00
events:
  - { at: Mon 18:00, down: host3, from: Tue 02:00, for: 3h, by: anna }
  - { at: Mon 18:05, up: host3, from: Mon 18:30, for: 1h, by: anna }",
    );
    scene.at("Mon 18:40", "anna has skipped the backup of host3, and booked it for now");
    let page = load(&mut scene, "/history?host=host3&steps=on");
    assert!(page.contains("The booking by anna for host3 begins."), "{page}");
    assert!(
        page.contains("A backup will be missed: ") && !page.contains("Blocked: backup"),
        "{page}"
    );
}

#[test]
fn a_wait_names_its_command_and_gives_its_end_once() {
    let mut scene = Scene::start(
        "home: demo\nbegins: Mon 21:30\nends: Tue 00:00
guests: [{ vmid: 201, deaf: true }]",
    );
    scene.at("Mon 22:30", "anna turns host2 off, but jellyfin ignores its shutdown");
    scene.spot("down host2 --no-wait");

    scene.at("Mon 22:40", "that has timed out");
    cards(&mut scene, "/host/host2");
    scene.matches("web-slow-shutdown");
}

#[test]
fn the_search_of_the_history_finds_what_its_rows_show() {
    let mut scene = Scene::start(
        "home: demo\nbegins: Mon 16:30\nends: Tue 13:00
events: [{ at: Mon 18:00, down: host2, by: anna }]",
    );
    scene.at("Mon 19:00", "anna has turned host2 off, and books host3");
    scene.spot("up host3 --from 09:00 --for 2h");

    scene.at("Tue 08:00", "she searches on the next day");
    for words in ["Powered+off+host2", "migrated", "Tue+09:00", "08:00"] {
        section(&mut scene, &format!("/history?words={words}"), "entries");
    }
    scene.matches("web-history-search");
}

#[test]
fn notifications_of_a_bad_day() {
    let mut scene = Scene::start(
        "home: three-tiers\nbegins: Mon 08:00\nends: Tue 05:00
events:
  - { at: Mon 09:00, press: host3 }
  - { at: Mon 18:00, stop_guest: 202 }
  - { at: Mon 19:00, crash: host2 }
  - { at: Mon 22:00, cut: host3 }
  - { at: Tue 03:30, cut: host2 }
  - { at: Tue 03:31, mains_back: host2 }
  - { at: Tue 03:32, switch_on: host2 }",
    );
    scene.at("Tue 04:30", "host3 was switched on and later unplugged, and host2 hung all night");
    scene.notifications();
    scene.matches("notifications");
}

#[test]
fn a_guest_that_is_requested_is_no_longer_said_to_stay_off() {
    let mut scene = Scene::start(
        "home: demo\nbegins: Mon 21:30\nends: Tue 01:00
events: [{ at: Mon 22:00, stop_guest: 201 }]",
    );
    let is_listed =
        |scene: &Scene| scene.published().status.has_problem(spot_messages::BlockCode::GuestOff);

    scene.at("Mon 23:30", "jellyfin was shut down, and its host has gone off");
    assert!(is_listed(&scene));

    scene.spot("up --guest 201 --no-wait");
    scene.at("Mon 23:31", "its host is being woken for it");
    assert!(!is_listed(&scene));
}

#[test]
fn notifications_after_the_first_start() {
    let rest = "hosts: [{ name: host3, state: on }]\nbegins: Sat 10:00\nends: Sat 14:00";
    let mut scene = Scene::start(&format!("{STOCK}\n{rest}"));
    scene.at("Sat 13:45", "spot started this morning, while all hosts were on");
    scene.notifications();
    scene.matches("notifications-first-start");
}

/// Writes the text of the page at `path`, as a user sees it who has logged in.
pub fn confirmation(scene: &mut Scene, path: &str) {
    let page = load(scene, path);
    let form = &page[page.find("<h1").expect(&page)..page.rfind("</form>").expect(&page)];
    scene.write(&format!("GET {path}\n{}", text_of(form)));
}

/// Writes the confirmation of the last Cancel button on the page at `path`.
fn cancel_last_booking(scene: &mut Scene, path: &str) {
    let page = load(scene, path);
    let (_, last_button) = page.rsplit_once("href=\"/ask/cancel/").expect(&page);
    let (address, _) = last_button.split_once('"').expect(&page);
    confirmation(scene, &format!("/ask/cancel/{}", address.replace("&amp;", "&")));
}

/// Writes the text of the hosts' cards on the page at `path`, and of a host's details.
pub fn cards(scene: &mut Scene, path: &'static str) {
    let page = load(scene, path);
    let cards = &page[page.find("<article").expect(&page)..page.rfind("</article>").expect(&page)];
    let details = page
        .split_once("id=\"facts\"")
        .and_then(|(_, rest)| rest.split("</section>").next())
        .unwrap_or_default();
    let details = details.find('<').map_or("", |start| &details[start..]);
    scene.write(&format!("GET {path}\n{}", text_of(&format!("{cards}{details}"))));
}

/// Writes the text of the card of one host on the overview.
pub fn card(scene: &mut Scene, host: &str) {
    let page = load(scene, "/");
    let (_, rest) = page.split_once(&format!("data-host=\"{host}\"")).expect(&page);
    let (card, _) = rest.split_once("</article>").expect(&page);
    scene.write(&format!("GET /\n{}", text_of(card)));
}

/// Writes the text of the section with this `id` on the page at `path`.
pub fn section(scene: &mut Scene, path: &str, id: &str) {
    let page = load(scene, path);
    let (_, rest) = page.split_once(&format!("id=\"{id}\"")).expect(&page);
    let (section, _) = rest.split_once("</section>").expect(&page);
    scene.write(&format!("GET {path}#{id}\n{}", text_of(section)));
}

/// Writes the text of the overview, from its headline to its last card.
pub fn overview(scene: &mut Scene) {
    let page = load(scene, "/");
    let top = &page[page.find("<h1").expect(&page)..page.rfind("</article>").expect(&page)];
    scene.write(&format!("GET /\n{}", text_of(top)));
}

/// Writes the status and the text of the page that a visitor gets at the door `films`.
pub fn family_link(scene: &mut Scene) {
    let page = load(scene, "/door/films?token=family");
    let status = page.split(' ').nth(1).expect(&page);
    let text = text_of(&page[page.find("<h1").expect(&page)..]);
    scene.write(&format!("GET /door/films ({status})\n{text}"));
}

pub fn load(scene: &mut Scene, path: &str) -> String {
    let path = path.to_owned();
    let (mailbox, mut submissions) = mpsc::channel(1);
    let published = scene.published();
    let journal = scene.journal();
    let browser = std::thread::spawn(move || {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let page = visit(published, journal, mailbox, &path);
        tokio::task::LocalSet::new().block_on(&runtime.expect("a runtime"), page)
    });

    // The mailbox closes when the web UI ends with its thread.
    while let Some(Submission { command, reply_to, .. }) = submissions.blocking_recv() {
        let reply = scene.submit(command, true);
        reply_to.expect("the page waits").send(reply).expect("it still waits");
    }
    browser.join().expect("the page was loaded")
}

async fn visit(
    published: Arc<Published>,
    journal: PathBuf,
    mailbox: mpsc::Sender<Submission>,
    path: &str,
) -> String {
    let (_service, published) = watch::channel(published);
    let mut doors = Doors::new(Default::default(), Default::default(), published.clone(), None);
    doors.add("films", Some(Secret::new("family")), None, &Default::default());
    let searched = journal.clone();
    let feed = ServiceFeed {
        mailbox,
        published,
        search: Arc::new(move |wanted| spot_service::search(&searched, wanted)),
        past: Arc::new(move |from| spot_service::timeline(&journal, from)),
        process_counters: Arc::new(ProcessCounters::default),
    };
    let settings = WebSettings {
        password: Some(Secret::new(PASSWORD)),
        names: Vec::new(),
        private: false,
        proxies: Vec::new(),
        zone: TimeZone::UTC,
    };

    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let address = listener.local_addr().expect("its address");
    tokio::task::spawn_local(Web::new(feed, settings).with_doors(doors).serve(listener));

    let login = "POST /login HTTP/1.0\r\nOrigin: http://spot\r\n\
                 Content-Type: application/x-www-form-urlencoded";
    let response = request(address, login, &format!("name=anna&password={PASSWORD}")).await;
    let cookie = response
        .lines()
        .find_map(|line| line.strip_prefix("set-cookie: "))
        .and_then(|line| line.split(';').next())
        .expect(&response);

    let head = format!("GET {path} HTTP/1.0\r\nAccept: text/html\r\nCookie: {cookie}");
    request(address, &head, "").await
}

async fn request(address: SocketAddr, head: &str, body: &str) -> String {
    let mut stream = TcpStream::connect(address).await.expect("it listens");
    let request = format!("{head}\r\nHost: spot\r\nContent-Length: {}\r\n\r\n{body}", body.len());
    stream.write_all(request.as_bytes()).await.expect("sent");
    let mut response = String::new();
    stream.read_to_string(&mut response).await.expect("a response");
    response
}

/// The text of a part of a page, with a line for each block and brackets around each button.
pub fn text_of(html: &str) -> String {
    let mut text = String::new();
    for part in html.split('<').skip(1) {
        let (tag, words) = part.split_once('>').expect("the end of a tag");
        let mark = match tag.split(' ').next() {
            Some("p" | "li" | "h2" | "dt" | "label" | "summary") => "\n",
            // A chart is written as a screen reader reads it.
            Some("svg") => {
                text.extend(label_of(tag).map(|label| format!("\n{label}")));
                continue;
            }
            Some("span") if tag.contains("data-icon") => {
                text.extend(label_of(tag).map(|label| format!(" ({label})")));
                continue;
            }
            Some("span") if tag.contains("\"what\"") => " ",
            Some("title" | "text") => continue,
            Some("div") => "\n",
            Some("h3") => "\n# ",
            Some("dd") if !text.ends_with(' ') => ": ",
            Some("a" | "button") => "[",
            Some("/a" | "/button") => "] ",
            _ => "",
        };
        text += mark;
        text += words;
    }

    text.replace("] \n[", "] [")
        .lines()
        .map(str::trim)
        .filter(|line| !line.is_empty())
        .collect::<Vec<_>>()
        .join("\n  ")
}

fn label_of(tag: &str) -> Option<&str> {
    tag.split("aria-label=\"").nth(1)?.split('"').next()
}
