//! `spot down --from`, `spot down --guest`, and `spot undo` as the one word that takes things back.

use super::{Home, POLICY, Shape, WORLD};
use crate::init::Talking;

#[test]
fn a_booking_is_shown_and_cancelled_by_the_command_in_its_reply() {
    let home = Home::new();
    let _service = home.service();
    let book = |from| home.spot(&["down", "host2", "--from", from, "--for", "2h"]);

    let (code, reply, err) = book("tomorrow 19:30");
    assert!(code == 0 && reply.contains("the schedule office-hours"), "{reply}{err}");
    assert_eq!(book("tomorrow 6:00").0, 0);

    for (arguments, why) in [
        (&["--from", "2020-01-01", "--for", "2h"][..], "give a later time"),
        (&["--from", "tomorrow 9:00", "--until", "tomorrow 8:00"], "give a later time"),
        (&["--from", "tomorrow 9:00"], "--until"),
    ] {
        let (code, _, err) = home.spot(&[&["down", "host2"], arguments].concat());
        assert!(code == 2 && err.contains(why), "{arguments:?}: {err}");
    }

    for command in ["undo", "release"] {
        let (code, _, err) = home.spot(&[command, "host2"]);
        assert!(code == 1 && err.contains("undo host2 --from"), "{err}");
    }

    for command in ["status", "agenda"] {
        assert_eq!(home.spot(&[command]).1.matches("host2 off from").count(), 2, "{command}");
        Shape::named(command).holds(&home.json(&[command, "--json"]));
    }
    let (_, later, _) = home.spot(&["agenda", "--from", "2026-11-24"]);
    assert!(later.contains("19:30 until") && !later.contains("off from 19:30"), "{later}");

    let cancel_tomorrow = || home.spot(&["undo", "host2", "--from", "2026-11-24"]).0;
    assert_eq!(cancel_tomorrow(), 1, "two bookings begin on that day");
    let (_, beginning) = reply.trim().rsplit_once("undo host2 --from ").expect(&reply);
    assert_eq!(home.spot(&["undo", "host2", "--from", beginning]).0, 0);
    let left = home.json(&["status", "--json"])["bookings"].to_string();
    assert!(left.contains("2026-11-24T06:00") && !left.contains("T19:30"), "{left}");
    assert_eq!(cancel_tomorrow(), 0);
}

#[test]
fn down_all_works_without_a_service_and_takes_no_names() {
    let home = Home::new();
    let (code, said) = home.run(&["down", "--all", "--for", "2h", "--yes"]);
    assert_eq!(code, 0, "{said}");
    let stays_off =
        ["host1", "host2", "host3"].map(|host| said.contains(&format!("{host} will stay off")));
    assert_eq!(stays_off, [false, true, true], "{said}");

    assert_eq!(home.run(&["down", "--all", "host2"]).0, 2);
    assert_eq!(home.run(&["down"]).0, 2);
}

#[test]
fn a_booking_that_has_moved_is_cancelled_by_its_first_host_and_its_date() {
    let home = Home::new();
    let mut service = home.service();
    let bookings = || home.json(&["status", "--json"])["bookings"].clone();

    let (code, said) =
        home.run(&["up", "--guest", "201", "--from", "tomorrow 9:00", "--for", "2h", "--yes"]);
    assert!(code == 0 && bookings()[0]["host"] == "host3", "{said}");

    home.write("policies/home.yaml", &POLICY.replace("vmid: [100]", "vmid: [100, 201]"));
    service.says("now wakes host1 instead of host3");
    assert_eq!(bookings()[0]["host"], "host1");

    let (code, said) = home.run(&["undo", "host3", "--from", "2026-11-24"]);
    assert!(code == 0 && bookings()[0].is_null(), "{said}");
}

#[test]
fn release_asks_at_a_terminal_before_it_cancels_a_booking() {
    let home = Home::new();
    let _service = home.service();
    let book = || home.spot(&["up", "host3", "--from", "tomorrow 9:00", "--for", "2h", "--yes"]).0;
    let is_booked = || home.json(&["status", "--json"])["bookings"].to_string().contains("host3");
    let release = home.command(&["release", "host3"]);
    let line = std::iter::once(release.get_program())
        .chain(release.get_args())
        .map(|word| format!("'{}'", word.display()))
        .collect::<Vec<_>>()
        .join(" ");

    assert_eq!(book(), 0);
    for (answer, code, stays) in [("n", 1, true), ("y", 0, false)] {
        let mut talk = Talking::start(home.program("script").args(["-qefc", &line, "/dev/null"]));
        talk.says("cancels your booking for host3");
        talk.says("Go on?");
        talk.answer(answer);
        assert_eq!((talk.ends().0, is_booked()), (code, stays), "{answer}");
    }

    // A script is not asked.
    assert_eq!(book(), 0);
    assert_eq!((home.spot(&["release", "host3"]).0, is_booked()), (0, false));
}

#[test]
fn one_undo_takes_back_different_commands_for_two_hosts() {
    let home = Home::new();
    let _service = home.service();
    assert_eq!(home.spot(&["down", "host2", "--for", "48h", "--yes"]).0, 0);
    assert_eq!(home.spot(&["up", "host3", "--no-wait", "--yes"]).0, 0);

    let (code, out, err) = home.spot(&["undo", "host2", "host3"]);
    assert!(code == 0 && out.contains("host2 will follow its schedule"), "{out}{err}");
    let status = home.json(&["status", "--json"]);
    assert!(
        status["hosts"][1]["leases"] == serde_json::json!([])
            && status["hosts"][2]["leases"] == serde_json::json!([])
    );
}

#[test]
fn a_requested_guest_is_stopped_and_the_router_is_not() {
    let games = "guests:\n  - { vmid: 203, kind: vm, name: games, host: host1, state: stopped }";
    let home = Home::of(&WORLD.replace("guests:", games), &POLICY.replace("[100]", "[100, 203]"));
    let _service = home.service();

    let (code, out, err) = home.spot(&["up", "--guest", "games", "--yes"]);
    assert!(code == 0 && out.contains("guest games starts"), "{out}{err}");

    let (code, out, err) = home.spot(&["down", "--guest", "games", "--yes"]);
    assert_eq!(code, 0, "{out}{err}");
    assert_eq!(home.json(&["why", "games", "--json"])["guest"]["status"], "stopped");
    Shape::named("status").holds(&home.json(&["status", "--json"]));

    let (code, _, err) = home.spot(&["down", "--guest", "router", "--yes"]);
    assert!(code == 1 && err.contains("did not start it on request"), "{err}");
}

#[test]
fn yes_does_not_stop_the_guest_of_spot_of_the_qdevice_or_of_a_storage() {
    let more = "guests:
  - { vmid: 104, kind: ct, name: spot, host: host1 }
  - { vmid: 105, kind: ct, name: qnetd, host: host1 }
  - { vmid: 106, kind: vm, name: nas, host: host1 }";
    let rules = "quorum: { qnetd: 105 }\nguests:\n  - { match: { name: nas }, serves: shared }";
    let home = Home::of(&WORLD.replace("guests:", more), &POLICY.replace("guests:", rules));
    home.configure(|config| config.replace("here: outside", "here: { vmid: 104 }"));
    let _service = home.service();

    for (guest, why) in [
        ("spot", "spot itself runs in it"),
        ("qnetd", "the server of the QDevice runs in it"),
        ("nas", "it serves the storage shared"),
    ] {
        let (code, _, err) = home.spot(&["down", "--guest", guest, "--yes"]);
        assert!(code == 1 && err.contains(why), "{code}: {err}");
    }
}

#[test]
fn down_names_the_running_guest_that_needs_this_one() {
    let more = "guests:
  - { vmid: 104, kind: ct, name: database, host: host1 }
  - { vmid: 105, kind: ct, name: wiki, host: host1 }";
    let rules = "guests:\n  - { match: { name: wiki }, needs: [104] }";
    let home = Home::of(&WORLD.replace("guests:", more), &POLICY.replace("guests:", rules));
    let _service = home.service();

    let (code, _, err) = home.spot(&["down", "--guest", "database", "--yes"]);
    assert!(code == 1 && err.contains("it is needed by") && !err.contains("in PVE"), "{err}");
}

#[test]
fn a_booking_names_its_length_the_guests_that_stop_and_the_host_that_votes_instead() {
    let wiki = "guests:\n  - { vmid: 203, kind: ct, name: wiki, host: host2 }";
    let world = WORLD.replace("votes: 3", "votes: 1").replace(", state: off", "");
    let policy = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02', wake: { proven: true } }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03', wake: { proven: true } }
guests: [{ match: { name: wiki }, pinned: true, otherwise: shutdown }]
policies:
  - { name: day, hosts: [host2], run: [{ from: '08:00', for: 10h }] }
  - { name: night, hosts: [host3], run: [{ from: '00:00', for: 8h }] }";
    let home = Home::of(&world.replace("guests:", wiki), policy);
    let _service = home.service();

    let (_, out, err) = home.spot(&["down", "host2", "--from", "Wed 08:00", "--until", "18:00"]);
    for words in [
        "off from Wed 08:00 until Wed 18:00 (10 h)",
        "host3 will be on for the quorum in place of host2, for 10 h",
        "guest wiki will not run",
    ] {
        assert!(out.contains(words), "{words}: {out}{err}");
    }
}

#[test]
fn a_booking_states_only_its_own_times_beyond_the_forecast() {
    let world = WORLD.replace("votes: 3", "votes: 1").replace(", state: off", "");
    let policy = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02', wake: { proven: true } }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03', wake: { proven: true } }
policies: [{ name: monthly, hosts: [host3], run: [{ from: '0 10 5 * *', for: 8h }] }]";
    let home = Home::of(&world, policy);
    let _service = home.service();

    // host2 keeps the vote until the window of host3 opens, in twelve days.
    let (_, reply) = home.run(&["down", "host2", "--from", "Wed 08:00", "--for", "14d"]);

    assert!(reply.contains("host2 must stay on from Wed 08:00 anyway"), "{reply}");
}

#[test]
fn a_request_names_the_booking_that_it_overrides() {
    let home = Home::new();
    let _service = home.service();
    assert_eq!(home.spot(&["down", "host2", "--from", "Tue 17:00", "--for", "6h"]).0, 0);
    let request = |end| home.run(&["up", "host2", "--until", end, "--no-wait"]).1;

    let reply = request("Tue 16:00");
    assert!(!reply.contains("overrides"), "{reply}");

    let reply = request("Tue 20:00");
    assert!(reply.contains("for that time, this overrides the booking"), "{reply}");
}

#[test]
fn undo_does_not_guess_between_two_bookings_with_the_same_beginning() {
    let home = Home::new();
    let _service = home.service();
    for (command, length) in [("up", "1h"), ("down", "8h")] {
        assert_eq!(home.spot(&[command, "host3", "--from", "10:00", "--for", length]).0, 0);
    }

    let (code, _, err) = home.spot(&["undo", "host3", "--from", "10:00"]);
    assert!(code != 0 && err.contains("host3 on from") && err.contains("host3 off from"), "{err}");

    assert_eq!(home.spot(&["undo", "host3", "--from", "10:00", "--yes"]).0, 0);
    assert!(home.json(&["status", "--json"])["bookings"][0].is_null());
}
