//! The owner's answers to `spot advise`: from its options, or from questions at a terminal.

use std::collections::BTreeSet;
use std::str::FromStr;

use spot_messages::{advice, phrase};
use spot_model::{HostName, Vmid};
use spot_planner::status::Price;
use spot_policy::scalars;

use super::drawing;
use crate::advise::Home;
use crate::advise::choices::{ChoiceKind, GuestGroup, StuckGuest};
use crate::advise::savings::Tariff;
use crate::cli::output::{self, Console};
use crate::cli::parse;
use crate::cli::questions::{Prompt, Prompter};

/// The answer that takes a group apart.
const EACH: &str = "each";

/// One `--choose`.
#[derive(Clone, Debug)]
pub struct Preference {
    /// By number or name; none means all.
    guests: Vec<String>,
    choice: ChoiceKind,
}

impl FromStr for Preference {
    type Err = String;

    fn from_str(text: &str) -> Result<Preference, String> {
        let (guests, choice) = text.rsplit_once('=').map_or((None, text), |(a, b)| (Some(a), b));
        let guests = guests.into_iter().flat_map(|it| it.split(',')).map(|it| it.trim().to_owned());
        Ok(Preference { guests: guests.collect(), choice: choice.trim().parse()? })
    }
}

/// `host2=45`
pub fn host_watts(text: &str) -> Result<(HostName, f64), String> {
    let (host, figure) = text.split_once('=').ok_or("it must be HOST=WATTS")?;
    Ok((parse::host(host)?, watts(figure)?))
}

fn watts(text: &str) -> Result<f64, String> {
    scalars::watts(text).map_err(|fault| format!("{}; {}", fault.message, fault.help))
}

/// `0.32`, `0,32 EUR`, `32 ct`
pub fn price(text: &str) -> Result<Price, String> {
    let (amount, currency) = text.trim().split_once(' ').unwrap_or((text.trim(), ""));
    let amount = scalars::decimal(amount).and_then(|it| it.parse::<f64>().ok());
    let amount =
        amount.filter(|it| (0.0..1e6).contains(it) && !currency.contains(char::is_numeric));
    let amount = amount.ok_or_else(|| phrase!(ADVISE, "price/odd", text))?;
    let (millionths, currency) = match currency.trim() {
        "ct" | "cent" | "cents" => (amount * 1e4, ""),
        currency => (amount * 1e6, currency),
    };
    Ok(Price { per_kwh_millionths: millionths.round() as u64, currency: currency.into() })
}

/// Applies the options, those that name guests first. Returns the guests that have their answer.
pub fn apply(
    home: &Home,
    preferences: &[Preference],
    stuck: &mut [StuckGuest],
) -> anyhow::Result<BTreeSet<Vmid>> {
    let mut answered = BTreeSet::new();
    for Preference { guests, choice } in preferences {
        for guest in guests {
            let is_meant = |one: &&mut StuckGuest| {
                let name = home.findings.seen.guests[&one.vmid].name.as_ref();
                one.vmid.to_string() == *guest || name == Some(guest)
            };
            let meant: Vec<&mut StuckGuest> = stuck.iter_mut().filter(is_meant).collect();
            let (why, remedy) = advice!(ADVISE, "choice/no_guest", guest);
            anyhow::ensure!(!meant.is_empty(), "{why}; {remedy}");
            for one in meant {
                let (guest, possible) = (home.label(one.vmid), words(&one.possible));
                let (why, remedy) = advice!(ADVISE, "choice/impossible", choice, guest, possible);
                anyhow::ensure!(one.possible.contains(choice), "{why}; {remedy}");
                one.chosen = *choice;
                answered.insert(one.vmid);
            }
        }
    }
    for Preference { choice, .. } in preferences.iter().filter(|it| it.guests.is_empty()) {
        for one in stuck
            .iter_mut()
            .filter(|one| one.possible.contains(choice) && !one.delicate.contains(choice))
        {
            if answered.insert(one.vmid) {
                one.chosen = *choice;
            }
        }
    }
    Ok(answered)
}

fn words(choices: &[ChoiceKind]) -> String {
    Vec::from_iter(choices.iter().map(ToString::to_string)).join(", ")
}

/// Asks for the watts and the price that are not known. An empty answer leaves them assumed.
pub fn tariff(
    ask: &mut Prompter,
    home: &Home,
    hosts: &[HostName],
    tariff: &mut Tariff,
) -> anyhow::Result<()> {
    for host in hosts {
        if tariff.known_watts(&home.policy, host).is_none() {
            let assumed = tariff.saved_watts(&home.policy, host);
            let answer =
                ask.optional(&phrase!(ADVISE, "ask/watts", host, watts = assumed), watts)?;
            tariff.watts.extend(answer.map(|watts| (host.clone(), watts)));
        }
    }
    if tariff.price.is_none() {
        tariff.price =
            ask.optional(&phrase!(ADVISE, "ask/price", price = tariff.price_text()), price)?;
    }
    Ok(())
}

/// Asks what happens to each group of like guests that has no answer yet.
pub fn choices(
    ask: &mut Prompter,
    console: &Console,
    groups: &dyn Fn(&[StuckGuest]) -> Vec<GuestGroup>,
    answered: &BTreeSet<Vmid>,
    stuck: &mut [StuckGuest],
) -> anyhow::Result<()> {
    let open: Vec<StuckGuest> =
        stuck.iter().filter(|it| !answered.contains(&it.vmid)).cloned().collect();
    let mut waiting: Vec<GuestGroup> = groups(&open).into_iter().rev().collect();
    while let Some(group) = waiting.pop() {
        output::raw(drawing::group(console, &group).as_bytes())?;
        let is_member = |one: &StuckGuest| group.guests.iter().any(|it| it.vmid == one.vmid);
        match choice(ask, &group)? {
            Some(chosen) => {
                stuck.iter_mut().filter(|it| is_member(it)).for_each(|it| it.chosen = chosen);
            }
            None => {
                let members = open.iter().filter(|it| is_member(it)).rev();
                waiting.extend(members.flat_map(|one| groups(std::slice::from_ref(one))));
            }
        }
    }
    Ok(())
}

/// `None`: the guests are to be asked about one by one.
fn choice(ask: &mut Prompter, group: &GuestGroup) -> anyhow::Result<Option<ChoiceKind>> {
    let possible = Vec::from_iter(group.choices.iter().map(|it| it.kind));
    let several = group.guests.len() > 1;
    let read = |text: &str| match text.parse() {
        Ok(kind) if possible.contains(&kind) => Ok(Some(kind)),
        _ if several && text == EACH => Ok(None),
        _ => Err(phrase!(ADVISE, "choice/unknown", text, known = words(&possible))),
    };
    let text =
        if several { phrase!(ADVISE, "ask/choice/each") } else { phrase!(ADVISE, "ask/choice") };
    let keep = ChoiceKind::Keep.to_string();
    let question = Prompt { flag: "--choose", text: &text, given: None, proposal: Some(&keep) };
    Ok(ask.text(question, read)?.unwrap_or(Some(ChoiceKind::Keep)))
}
