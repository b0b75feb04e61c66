//! The line of the screen that offers the sleep of a host as one choice.

use std::collections::BTreeMap;

use spot_advise::answers::{Answers, ChoiceKind, Mover};
use spot_advise::sleep_offer::SleepOffer;

use super::review::{ReplayedOffer, Review};
use crate::terminal::hints;

/// `number` is what the owner types to choose the line. Without one, it names the options.
pub fn sentence(
    ReplayedOffer { offer, saving }: &ReplayedOffer,
    review: &Review,
    answers: &Answers,
    number: Option<usize>,
) -> String {
    let SleepOffer { host, result, conditions, .. } = offer;
    let another = if review.lets_a_host_sleep() { "another" } else { "about" };
    let how = match number {
        Some(number) => format!("Type {number} for that."),
        None if offer.vote_change.is_some() => format!(
            "For that, add `{}`. `spot quorum --advise` shows the steps for the votes.",
            options(offer, answers.mover)
        ),
        None => format!("For that, add `{}`.", options(offer, answers.mover)),
    };
    format!("{host} could be {result}, and save {another} {saving} a year, if {conditions}. {how}")
}

fn options(offer: &SleepOffer, mover: Mover) -> String {
    let mut guests: BTreeMap<ChoiceKind, Vec<String>> = BTreeMap::new();
    for (vmid, choice) in &offer.choices {
        guests.entry(*choice).or_default().push(vmid.to_string());
    }

    let mut options: Vec<_> = guests
        .iter()
        .map(|(choice, guests)| format!("--choose {}={choice}", guests.join(",")))
        .collect();
    // A `move-once` that an option names is otherwise left to the owner.
    if guests.contains_key(&ChoiceKind::MoveOnce) && mover == Mover::Spot {
        options.push("--move-by spot".to_owned());
    }
    if let Some(hours) = &offer.hours {
        options.push(format!("--off {}={}", offer.host, hints::quoted(&hours.to_string())));
    }
    options.join(" ")
}
