//! The options that answer the questions of `spot advise`, and how each answer is read.

use std::collections::BTreeSet;
use std::str::FromStr;

use anyhow::anyhow;
use clap::Args;
use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use spot_advise::answers::{Answers, ChoiceKind, DoorAnswer, HostHours, Mover, QnetdPlace, Tariff};
use spot_advise::{Home, WholeAdvice, dependencies};
use spot_messages::{list, phrase};
use spot_model::{HostName, Vmid};
use spot_planner::status::Price;
use spot_policy::scalars;

use crate::config::LONGEST_CURRENCY;
use crate::terminal::{hints, parse};

/// The answer that there is no such guest, or no door.
const NONE: &str = "none";

#[derive(Clone, Debug, Default, Args)]
pub struct AdviseAnswers {
    /// What happens to guests that keep a host on: move, replicate, restart, shutdown, move-once or
    /// keep. Without GUESTS, the choice applies to every guest for which it is possible and
    /// harmless. If several --choose match a guest, the first one counts
    #[arg(long, value_name = "[GUESTS=]CHOICE")]
    pub choose: Vec<Preference>,
    /// When hosts are off: 01:00-07:00, "Mon-Fri 18:00-08:00", always (on only on demand), never,
    /// history (derived from past usage) or unchanged. After the word on, when they are on instead:
    /// "on Mon-Fri 19:00-01:00, Sat,Sun 09:00-24:00". Without HOST, the hours apply to all hosts
    /// that may sleep. With --yes, a NAS or backup server is shut down only on such a host
    #[arg(long, value_name = "[HOST=]HOURS", value_parser = host_hours)]
    pub off: Vec<(Option<HostName>, HostHours)>,
    /// Whether spot or you migrate the guests that move to another host for good (move-once). By
    /// default, spot does so only for moves that it has proposed and you have accepted
    #[arg(long, value_name = "WHO", value_parser = movers())]
    pub move_by: Option<Mover>,
    /// The guest that serves an NFS, SMB or PBS storage, or none
    #[arg(long, value_name = "STORAGE=GUEST", value_parser = pair)]
    pub serves: Vec<(String, String)>,
    /// The guests that mount network shares of this guest in their own system, or none
    #[arg(long, value_name = "GUEST=GUESTS", value_parser = pair)]
    pub needed_by: Vec<(String, String)>,
    /// Start this guest when a client connects to these ports (a door), such as
    /// jellyfin=192.168.1.60:8096, or none
    #[arg(long, value_name = "GUEST=[ADDRESS:]PORTS", value_parser = pair)]
    pub door: Vec<(String, String)>,
    /// What a host draws when it is idle; once for each host
    #[arg(long, value_name = "HOST=WATTS", value_parser = host_watts)]
    pub watts: Vec<(HostName, f64)>,
    /// The price of a kWh, such as "0.32 EUR" [default: that of spot.yaml]
    #[arg(long, value_name = "PRICE", value_parser = price)]
    pub price: Option<Price>,
    /// Votes to keep above the quorum while hosts sleep. With 0, one more host going down can cost
    /// the quorum, and HA then resets hosts [default: with HA, those of the largest host]
    #[arg(long, value_name = "VOTES")]
    pub spare: Option<u32>,
    /// Where the QDevice's server runs: outside (on a separate machine), or in this guest or on
    /// this host
    #[arg(long, value_name = "outside|GUEST|HOST")]
    pub qnetd: Option<String>,
}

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
        let (guests, choice) =
            text.rsplit_once('=').map_or((None, text), |(guests, choice)| (Some(guests), choice));
        let guests = guests
            .into_iter()
            .flat_map(|list| list.split(','))
            .map(|guest| guest.trim().to_owned())
            .collect();
        Ok(Preference { guests, choice: choice.trim().parse()? })
    }
}

impl AdviseAnswers {
    /// The answers for this home. `price` is that of `spot.yaml`.
    pub fn resolve(
        &self,
        home: &Home,
        takes_proposal: bool,
        price: Option<&Price>,
    ) -> anyhow::Result<Answers> {
        // With an explicit `--choose move-once`, the owner runs the migration by default. `spot`
        // does so only for moves that it has proposed itself.
        let names_a_move =
            self.choose.iter().any(|preference| preference.choice == ChoiceKind::MoveOnce);
        let usual_mover = if takes_proposal && !names_a_move { Mover::Spot } else { Mover::Hand };
        let mut answers = Answers {
            takes_proposal,
            spare: self.spare,
            mover: self.move_by.unwrap_or(usual_mover),
            ..Answers::default()
        };

        for Preference { guests: names, choice } in &self.choose {
            if names.is_empty() {
                answers.choices_for_all.push(*choice);
            }
            let named = guests(home, &names.join(",")).map_err(error_of_option("--choose"))?;
            answers.choices.extend(named.into_iter().map(|vmid| (vmid, *choice)));
        }

        // Hours for all hosts come first, so that those for a named host replace them.
        for (_, hours) in self.off.iter().filter(|(host, _)| host.is_none()) {
            answers
                .hours
                .extend(home.sleepers().into_iter().map(|host| (host.clone(), hours.clone())));
        }
        for (host, hours) in
            self.off.iter().filter_map(|(host, hours)| Some((host.as_ref()?, hours)))
        {
            answers.hours.insert(sleeper(home, "--off", host)?, hours.clone());
        }

        self.resolve_dependencies(home, &mut answers)?;
        answers.qnetd = self
            .qnetd
            .as_deref()
            .map(|text| qnetd(home, text))
            .transpose()
            .map_err(error_of_option("--qnetd"))?;

        let watts = self
            .watts
            .iter()
            .map(|(host, watts)| Ok((sleeper(home, "--watts", host)?, *watts)))
            .collect::<anyhow::Result<_>>()?;
        answers.tariff = Tariff { watts, price: price.cloned() };
        if let Some(price) = &self.price {
            answers.tariff.set_price(price.clone());
        }

        Ok(answers)
    }

    /// Adds the answers of `--serves`, `--needed-by` and `--door`.
    fn resolve_dependencies(&self, home: &Home, answers: &mut Answers) -> anyhow::Result<()> {
        let storages: Vec<_> =
            dependencies::storages(home).into_iter().map(|storage| &storage.name).collect();
        for (storage, server) in &self.serves {
            anyhow::ensure!(
                storages.contains(&storage),
                "--serves: `{storage}` is not an NFS, SMB or PBS storage whose server is unknown"
            );
            answers.servers.insert(
                storage.clone(),
                guest_or_none(home, server).map_err(error_of_option("--serves"))?,
            );
        }

        for (server, users) in &self.needed_by {
            let server = guest(home, server).map_err(error_of_option("--needed-by"))?;
            let users = guests(home, users).map_err(error_of_option("--needed-by"))?;
            answers.users.insert(server, users);
        }

        for (name, text) in &self.door {
            let vmid = guest(home, name).map_err(error_of_option("--door"))?;
            let door = door(text).map_err(error_of_option("--door"))?;
            answers.doors.insert(vmid, door);
        }
        Ok(())
    }
}

/// The options that give these answers again.
pub fn as_options(answers: &Answers, advice: &WholeAdvice) -> String {
    let mut options = Vec::new();
    if answers.takes_proposal {
        options.push("--yes".to_owned());
    }
    let answered: BTreeSet<_> = answers.choices.keys().chain(answers.reachable.keys()).collect();
    let guests = answered.into_iter().filter_map(|vmid| advice.guest(*vmid));
    options.extend(guests.map(|guest| format!("--choose {}={}", guest.vmid, guest.chosen)));
    options.extend(answers.choices_for_all.iter().map(|choice| format!("--choose {choice}")));
    options.extend(
        answers
            .hours
            .iter()
            .map(|(host, hours)| format!("--off {host}={}", hints::quoted(&hours.to_string()))),
    );
    match answers.mover {
        Mover::Spot => options.push("--move-by spot".into()),
        Mover::Hand => options.extend(answers.takes_proposal.then(|| "--move-by hand".into())),
    }

    options.extend(
        answers
            .servers
            .iter()
            .map(|(storage, server)| format!("--serves {storage}={}", or_none(server))),
    );
    options.extend(
        answers.users.iter().map(|(vmid, users)| format!("--needed-by {vmid}={}", or_none(users))),
    );
    options.extend(
        answers.doors.iter().map(|(vmid, door)| format!("--door {vmid}={}", or_none(door))),
    );
    options.extend(answers.spare.map(|votes| format!("--spare {votes}")));
    options.extend(answers.qnetd.as_ref().map(|place| format!("--qnetd {place}")));

    let tariff = &answers.tariff;
    options.extend(tariff.watts.iter().map(|(host, watts)| format!("--watts {host}={watts}")));
    if tariff.price.is_some() {
        options.push(format!("--price '{}'", tariff.price_text()));
    }

    options.iter().map(|option| format!(" {option}")).collect()
}

/// The items with commas between them, or `none`.
pub fn or_none(items: impl IntoIterator<Item = impl ToString>) -> String {
    let items: Vec<_> = items.into_iter().map(|item| item.to_string()).collect();
    if items.is_empty() { NONE.into() } else { items.join(",") }
}

fn error_of_option(option: &str) -> impl Fn(String) -> anyhow::Error {
    move |why| anyhow!("{option}: {why}")
}

fn sleeper(home: &Home, option: &str, host: &HostName) -> anyhow::Result<HostName> {
    let known = home.adjustable_hosts();
    anyhow::ensure!(
        known.contains(&host),
        "{option} names {host}, but the hosts that may sleep are {}",
        list(&known)
    );
    Ok(host.clone())
}

/// Guests by their numbers or names, or none.
pub fn guests(home: &Home, text: &str) -> Result<BTreeSet<Vmid>, String> {
    let mut found = BTreeSet::new();
    for guest in
        text.split([',', ' ']).filter(|name| !name.is_empty() && !name.eq_ignore_ascii_case(NONE))
    {
        let called = home.guests_called(guest);
        if called.is_empty() {
            let why = format!("no guest is called `{guest}`");
            let remedy = "write its name or its number as PVE shows it".to_owned();
            return Err(format!("{why}; {remedy}"));
        }
        found.extend(called);
    }
    Ok(found)
}

pub fn guest_or_none(home: &Home, text: &str) -> Result<Option<Vmid>, String> {
    let found = guests(home, text)?;
    if found.len() > 1 {
        Err(phrase!(ADVISE, "option/one_guest", text))
    } else {
        Ok(found.first().copied())
    }
}

fn guest(home: &Home, text: &str) -> Result<Vmid, String> {
    guest_or_none(home, text)?.ok_or_else(|| phrase!(ADVISE, "option/one_guest", text))
}

pub fn qnetd(home: &Home, text: &str) -> Result<QnetdPlace, String> {
    if text.eq_ignore_ascii_case("outside") {
        return Ok(QnetdPlace::Outside);
    }
    if let Some(host) = home.policy.hosts().keys().find(|host| host.as_str() == text) {
        return Ok(QnetdPlace::Host(host.clone()));
    }
    match home.guests_called(text)[..] {
        [vmid] => Ok(QnetdPlace::Guest(vmid)),
        _ => Err(format!(
            "`{text}` is neither a host nor exactly one guest; write `outside` for a separate \
             machine, or the number of the guest"
        )),
    }
}

fn door(text: &str) -> Result<Option<DoorAnswer>, String> {
    (text != NONE).then(|| text.parse()).transpose()
}

fn movers() -> impl TypedValueParser<Value = Mover> {
    PossibleValuesParser::new([
        PossibleValue::new("spot")
            .help("The service, which checks the target first and undoes a move that fails"),
        PossibleValue::new("hand").help("You, with a command that is printed"),
    ])
    .map(|word| if word == "spot" { Mover::Spot } else { Mover::Hand })
}

fn pair(text: &str) -> Result<(String, String), String> {
    text.split_once('=')
        .map(|(name, value)| (name.trim(), value.trim()))
        .filter(|(name, value)| !name.is_empty() && !value.is_empty())
        .map(|(name, value)| (name.into(), value.into()))
        .ok_or_else(|| "it must be a name, `=` and a value".to_owned())
}

/// `host2=01:00-07:00`, or the hours alone
pub fn host_hours(text: &str) -> Result<(Option<HostName>, HostHours), String> {
    match text.split_once('=') {
        Some((host, hours)) => Ok((Some(parse::host(host)?), hours.parse()?)),
        None => Ok((None, text.parse()?)),
    }
}

/// `host2=45`
fn host_watts(text: &str) -> Result<(HostName, f64), String> {
    let (host, amount) = text.split_once('=').ok_or("it must be HOST=WATTS")?;
    Ok((parse::host(host)?, watts(amount)?))
}

pub fn watts(text: &str) -> Result<f64, String> {
    scalars::watts(text).map_err(|fault| format!("{}; {}", fault.message, fault.help))
}

/// `0.32`, `0,32 EUR`, `€0,32/kWh`, `32 ct`
pub fn price(text: &str) -> Result<Price, String> {
    let trimmed = text.trim().trim_end_matches("/kWh").trim_end_matches("/kwh");
    let is_in_amount = |c: char| c.is_ascii_digit() || ".,-".contains(c);
    let (before, rest) = trimmed.split_at(trimmed.find(is_in_amount).unwrap_or(trimmed.len()));
    let (amount, after) = rest.split_at(rest.find(|c| !is_in_amount(c)).unwrap_or(rest.len()));
    let currency = format!("{}{}", before.trim(), after.trim());
    let is_currency =
        currency.chars().count() <= LONGEST_CURRENCY && !currency.contains(char::is_numeric);

    let amount = scalars::decimal(amount)
        .and_then(|number| number.parse::<f64>().ok())
        .filter(|amount| (0.0..1e6).contains(amount) && is_currency)
        .ok_or_else(|| format!("`{text}` is not a price; write it like 0.32 or \"0.32 EUR\""))?;

    let (millionths, currency) = match currency.to_lowercase().as_str() {
        "ct" | "cent" | "cents" => (amount * 1e4, String::new()),
        _ => (amount * 1e6, currency),
    };
    Ok(Price { per_kwh_millionths: millionths.round() as u64, currency })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_price_is_understood_as_it_stands_on_a_bill() {
        for (text, millionths, currency) in [
            ("0,35", 350_000, ""),
            ("0,35€", 350_000, "€"),
            ("$0.125/kWh", 125_000, "$"),
            ("0.35 EUR", 350_000, "EUR"),
            ("35,4ct", 354_000, ""),
        ] {
            let meant = Price { per_kwh_millionths: millionths, currency: currency.into() };
            assert_eq!(price(text), Ok(meant), "{text}");
        }

        for odd in ["", "cheap", "-0.3", "0.3 0.4", "1,2,3", "1e3"] {
            assert!(price(odd).is_err(), "{odd}");
        }
    }
}
