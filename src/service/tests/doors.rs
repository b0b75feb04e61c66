//! What the listener at the address of a guest is told.

use spot_model::door::{ArpProxyReport, Duty, OwnAddress};
use spot_model::{DoorTarget, GuestKind, ObservedGuest, RunState, Vmid};

use super::*;

/// A service with the door `films` at the address of a stopped guest.
async fn with_door() -> Fixture {
    let mut home = Fixture::started(Mode::Act).await;
    let guest = ObservedGuest::plain(GuestKind::Vm, "host3".into(), RunState::Stopped);
    home.service.backend.guests.push((Vmid(200), guest));
    let address = "192.0.2.60".parse().ok();
    let mac = "bc:24:11:00:00:c8".parse().ok();
    let mut door = Door::new(DoorTarget::Guest(Vmid(200)), Door::USUAL_IDLE);
    door.own_address = Some(OwnAddress { address, mac, ..OwnAddress::default() });
    home.service.set_doors(&[("films".to_owned(), door)].into());
    home
}

#[tokio::test]
async fn a_door_that_cannot_stand_in_is_a_warning_until_it_does() {
    let taken = ArpProxyReport::Taken("02:00:00:00:00:63".parse().unwrap());
    let cases =
        [("door_address_taken", taken), ("door_not_permitted", ArpProxyReport::NotPermitted)];

    for (code, fault) in cases {
        let mut home = with_door().await;
        let published = home.service.published();
        let reports = home.service.arp_proxy_reports();

        // A listener that is silent has not shown that it could answer.
        for (report, is_open) in
            [(fault, true), (ArpProxyReport::Silent, true), (ArpProxyReport::Proxying, false)]
        {
            reports.send_replace([("films".to_owned(), report.clone())].into());
            home.turn().await;
            home.later(600).await;

            let status = &published.borrow().status;
            let is_listed = status.warnings().any(|problem| problem.code.as_str() == code);
            assert_eq!(is_listed, is_open, "{code} after {report:?}");
        }
    }
}

#[tokio::test]
async fn a_door_answers_no_client_while_the_journal_cannot_be_written() {
    let mut home = with_door().await;
    let orders = home.service.arp_proxy_orders();
    home.turn().await;

    // The wake of this host cannot be journaled, after the doors have been decided.
    home.happened(&[lease(&"host2".into(), "anna")]);
    for (is_writable, duty) in [(false, None), (true, Some(Duty::Proxy))] {
        home.service.store.journal().writable(is_writable);
        home.turn().await;
        assert_eq!(orders.borrow().get("films").map(|order| order.duty), duty);
    }

    // A refused command leaves the following turns nothing to write.
    home.service.store.journal().writable(false);
    home.ask(up("host3")).await;
    home.turn().await;
    assert!(orders.borrow().is_empty());
}
