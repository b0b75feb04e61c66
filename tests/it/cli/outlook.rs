//! What `status` says about things that will not happen.

use super::{Home, POLICY, WORLD};

#[test]
fn no_wake_is_announced_for_a_window_that_is_paused() {
    let policy = POLICY.replace(":02' }", ":02', wake: { proven: true } }");
    let home = Home::of(WORLD, &policy);
    let _service = home.service();
    let announced = || {
        let (_, status, _) = home.spot(&["status", "host2"]);
        let (_, plan, _) = home.spot(&["plan"]);
        [status.contains("on at 20:00"), plan.contains("on at 20:00")]
    };

    assert_eq!(announced(), [true; 2]);
    let (code, out, err) = home.spot(&["down", "host2", "--for", "20h"]);
    assert_eq!(code, 0, "{out}{err}");
    assert_eq!(announced(), [false; 2]);
}

#[test]
fn each_instruction_shows_its_end() {
    let home = Home::of(WORLD, POLICY);
    let _service = home.service();
    for command in [&["down", "host2", "--for", "20h"][..], &["freeze", "host2"]] {
        let (code, out, err) = home.spot(command);
        assert_eq!(code, 0, "{out}{err}");
    }

    let out = home.spot(&["status"]).1.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(out.contains("CAN DO host2 spot --config spot.yaml unfreeze host2"), "{out}");
    assert!(out.contains("kept off until ") && out.contains("asked to turn it off"), "{out}");
}

#[test]
fn equal_votes_are_a_limit_and_no_fault() {
    let world = WORLD.replace("votes: 3", "votes: 1").replacen(", state: off", "", 1);
    let home = Home::of(&world, POLICY);
    let mut service = home.service();
    service.says("can never be off together");

    let (_, out, _) = home.spot(&["status"]);
    assert!(out.contains("host2") && !out.contains("can never be off"), "{out}");

    let (_, out, _) = home.spot(&["plan"]);
    let (before, limits) = out.split_once("LIMITS").unwrap_or_else(|| panic!("{out}"));
    assert!(limits.contains("can never be off") && !before.contains("can never be off"), "{out}");

    let (_, out, _) = home.spot(&["doctor"]);
    assert!(!out.contains("can never be off"), "{out}");
}
