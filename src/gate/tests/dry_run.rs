//! What a dry run still carries out.

use super::*;

#[test]
fn in_a_dry_run_only_manual_commands_are_carried_out() {
    let mut world = power_off();
    world.bounds.mode = Mode::DryRun;
    assert_eq!(world.verdict(), "rehearsal");
    world.bounds.commanded = [host("host3")].into();
    assert_eq!(world.verdict(), "cleared");
}

/// All requests in these tests have a purpose of host3.
#[test]
fn in_a_dry_run_indirect_requests_for_a_commanded_host_wait() {
    let mut world = migrate(Migration::Live);
    world.bounds.mode = Mode::DryRun;
    world.bounds.commanded = [host("host2")].into();
    assert_eq!(world.verdict(), "rehearsal");
    world.bounds.commanded = [host("host3")].into();
    assert_eq!(world.verdict(), "cleared");
}

#[test]
fn in_a_dry_run_only_a_requested_guest_is_started() {
    let mut world = start();
    world.bounds.mode = Mode::DryRun;
    assert_eq!(world.verdict(), "rehearsal");
    world.bounds.commanded_guests = [Vmid(201)].into();
    assert_eq!(world.verdict(), "rehearsal", "another guest was asked for");
    world.bounds.commanded_guests = [Vmid(203)].into();
    assert_eq!(world.verdict(), "cleared");
}
