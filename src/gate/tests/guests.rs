//! Requests for guests that differ from a dangerous or a safe one in a single fact.

use super::*;

#[test]
fn a_request_for_another_guest_is_no_obstacle() {
    let mut world = shut_down();
    world.under_way(Move::Place(Vmid(203), host("host3")), start().request);
    assert_eq!(world.verdict(), "cleared");
}

#[test]
fn a_hibernated_guest_is_not_moved() {
    let mut world = migrate(Migration::Offline);
    world.guest(201).status = RunState::Stopped;
    assert_eq!(world.verdict(), "cleared");

    world.guest(201).lock = Some("suspended".into());
    assert_eq!(world.verdict(), "guest_as_said");
}

#[test]
fn a_paused_vm_may_move_live() {
    let mut world = migrate(Migration::Live);
    world.guest(201).status = RunState::parse("paused");
    assert_eq!(world.verdict(), "cleared");
}

#[test]
fn a_guest_that_must_not_be_interrupted_may_move_live() {
    let mut world = migrate(Migration::Live);
    world.bounds.here = Here::Guest(Vmid(201));
    world.bounds.qnetd_in = QnetdIn::Guest(Vmid(201));
    world.guest(201).ha = Some("started".into());
    assert_eq!(world.verdict(), "cleared");
}

#[test]
fn a_guest_may_stop_if_the_qdevice_is_elsewhere_or_not_needed() {
    for qnetd_in in [QnetdIn::Guest(Vmid(202)), QnetdIn::Undeclared] {
        let world = changed(shut_down(), |w| w.bounds.qnetd_in = qnetd_in);
        assert_eq!(world.verdict(), "cleared", "{qnetd_in:?}");
    }
}

#[test]
fn the_permission_to_stop_a_guest_lets_it_be_resumed_but_not_started() {
    let mut world = home(Request::ResumeGuest { guest: Vmid(201), host: host("host2") });
    world.guest(201).status = RunState::parse("suspended");
    world.bounds.may_hibernate_guests.clear();
    assert_eq!(world.verdict(), "cleared");

    let mut world = start();
    world.bounds.may_start_guests.clear();
    world.bounds.may_stop_guests.insert(Vmid(203));
    assert_eq!(world.verdict(), "may_start_guest");
}
