//! The outlook for the night: which hosts stay on for guests when all windows and leases have
//! ended, and what would let one more sleep.
//!
//! It is the pool's own choice, made for the guests as they are now.

use super::choice::Question;
use spot_model::HostName;
use crate::plan::placement::fate::stuck;
use crate::plan::scene::Scene;
use crate::reasons::{Carries, Source};

/// A host that stays on at night.
#[derive(Clone, Debug, PartialEq)]
pub struct Carrier {
    pub host: HostName,
    pub carries: Carries,
}

pub fn carriers(scene: &Scene<'_>) -> Vec<Carrier> {
    let always = |host: &HostName| {
        let mut reasons = scene.reasons(host).iter();
        reasons.any(|one| matches!(one.source, Source::AlwaysOn | Source::Votes))
    };
    let question = Question::new(scene, always, |guest| !guest.clocked());
    let on = question.cheapest(false);
    let mut carriers = question.carriers(&question.exchange(&on).unwrap_or(on));
    let held = question.held.iter().filter_map(|host| {
        let guests = vec![stuck(scene, host)?];
        Some((host.clone(), Carries { guests, full: Vec::new(), bytes: 0 }))
    });
    carriers.extend(held);
    carriers.into_iter().map(|(host, carries)| Carrier { host, carries }).collect()
}
