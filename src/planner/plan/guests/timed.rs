//! Shuts down the guests that a policy wants down now, in PVE's reverse start order.

use std::collections::BTreeSet;

use crate::plan::constraints::migratable::{facts, unread};
use crate::plan::scene::{Scene, StageOutput};
use crate::plan::constraints::shutdown::may_shut_down;
use super::stopping::{shutdown, startup_order};
use spot_model::{RunState, Vmid};
use crate::reasons::{Guest, Not, timed};
use spot_model::request::Move;

/// The shutdowns, and the guests that no other stage touches meanwhile.
pub fn stop(scene: &Scene<'_>) -> (StageOutput, BTreeSet<Vmid>) {
    timed::edges(scene).for_each(|at| _ = scene.before(at));
    let mut part = StageOutput::default();
    let mut going: Vec<(Guest<'_>, String)> = Vec::new();
    for guest in scene.guests().filter(|guest| guest.status == RunState::Running) {
        let Some(why) = timed::down(scene, guest) else { continue };
        if !scene.state(&guest.host).serves() || scene.left_alone(&guest.host) {
            continue;
        }
        match may_shut_down(scene, guest) {
            Ok(()) => going.push((guest, why)),
            Err(not) => part.add(StageOutput::objections([&not])),
        }
    }
    // The configurations are needed first: they have the shutdown order and the timeouts.
    let asked = |(guest, _): &&(Guest<'_>, String)| {
        facts(scene, *guest).is_none() && unread(scene, *guest) == Not::Asked
    };
    let read = going.iter().filter(asked).count() == 0;
    // A guest whose shutdown the safety check has refused does not delay the others.
    let refused: BTreeSet<Vmid> = scene.ledger.refused().filter_map(|key| key.guest).collect();
    let next = going.iter().filter(|(guest, _)| !refused.contains(&guest.vmid));
    let turn = next.map(|(guest, _)| startup_order(scene, guest.vmid)).max();
    for (guest, why) in &going {
        let begins = read && turn <= Some(startup_order(scene, guest.vmid));
        let request =
            (begins && !scene.ledger.at_work_on(guest.vmid)).then(|| shutdown(scene, *guest));
        let purpose = Move::Stop(guest.vmid, guest.host.clone());
        part.add(StageOutput::moving(purpose, why, request.into_iter().collect()));
    }
    (part, going.into_iter().map(|(guest, _)| guest.vmid).collect())
}
