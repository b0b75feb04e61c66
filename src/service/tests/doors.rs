//! What the listener at the address of a guest is told.

use spot_model::door::{Duty, OwnAddress};
use spot_model::{DoorTarget, GuestKind, ObservedGuest, RunState, Vmid};

use super::*;

#[tokio::test]
async fn a_door_answers_no_client_while_the_journal_cannot_be_written() {
    let mut home = Fixture::started(Mode::Act).await;
    let guest = ObservedGuest::plain(GuestKind::Vm, "host3".into(), RunState::Stopped);
    home.service.backend.guests.push((Vmid(200), guest));
    let address = "192.0.2.60".parse().ok();
    let mac = "bc:24:11:00:00:c8".parse().ok();
    let mut door = Door::new(DoorTarget::Guest(Vmid(200)), Door::USUAL_IDLE);
    door.own_address = Some(OwnAddress { address, mac, ..OwnAddress::default() });
    home.service.set_doors(&[("films".to_owned(), door)].into());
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
