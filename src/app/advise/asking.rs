//! The questions of `spot advise` at a terminal: the few that come before the proposal, and those
//! that change one of its lines.

use std::net::Ipv4Addr;

use jiff::civil::Time;
use spot_advise::answers::{
    Answers, ChoiceKind, DoorAnswer, HostHours, HourRange, Mover, QnetdPlace, TypedHours,
};
use spot_advise::choices::{StopRisk, StuckGuest};
use spot_advise::dependencies::{self, DeclaredNeeds};
use spot_advise::roles::{EssentialRole, usual_port};
use spot_advise::sleep_offer::SleepOffer;
use spot_advise::{Home, doors, needs, prices, votes};
use spot_messages::{list, phrase};
use spot_model::{HostName, Vmid};
use spot_policy::Policy;

use super::options::{self, or_none};
use super::quorum_line;
use super::review::Review;
use super::screen::ScreenLine;
use crate::terminal::output::{self, Console};
use crate::terminal::questions::{Prompt, Prompter};

/// What the owner says to the screen.
pub enum ScreenReply {
    Accept,
    Change(ScreenLine),
    Details,
    Quit,
}

/// The questions about one home, whose answers go to `answers`.
pub struct Interview<'a> {
    pub prompter: &'a mut Prompter,
    pub home: &'a Home,
    pub answers: &'a mut Answers,
    /// The present policy, if the proposal cannot replace it.
    pub unchangeable_policy: Option<&'a Policy>,
}

fn says_on_or_off(hours: &str) -> bool {
    TypedHours::read(hours).is_ok_and(|typed| typed.state.is_some())
}

/// Whether these hours include 04:00, when hardly anybody wants a host to be on.
fn includes_night(from: Time, until: Time) -> bool {
    let night = Time::constant(4, 0, 0, 0);
    if from < until { (from..until).contains(&night) } else { !(until..from).contains(&night) }
}

/// Whether the owner reads these hours as those in which a host is on.
fn are_hours_on(hours: &HostHours) -> bool {
    matches!(hours, HostHours::History | HostHours::Unchanged) || hours.is_given_as_hours_on()
}

/// Whether hours without `on` or `off` probably mean off. They were typed in place of `proposal`,
/// for a host that has the `current` hours.
fn likely_mean_off(from: Time, until: Time, proposal: &HostHours, current: &HostHours) -> bool {
    let is_all_day = from == until;
    if is_all_day {
        !are_hours_on(current)
    } else {
        includes_night(from, until) && !are_hours_on(proposal)
    }
}

impl Interview<'_> {
    /// Asks for what the cluster cannot tell: where its QDevice runs, hours without a history, and
    /// the server of a storage.
    pub fn before_the_proposal(&mut self) -> anyhow::Result<()> {
        let home = self.home;
        if home.lacks_qnetd() && self.answers.qnetd.is_none() {
            self.change_qnetd()?;
        }

        let may_sleep = votes::of(self.home).may_sleep;
        let mut hosts = Vec::new();
        for host in needs::of(home, self.answers, &Default::default()) {
            if host.enough_history || !may_sleep.contains(&host.name) {
                continue;
            }
            let has_hours = self.answers.hours.contains_key(&host.name)
                || needs::has_fixed_hours(home, &host.name);
            if !has_hours {
                hosts.push(host.name);
            }
        }

        if !hosts.is_empty() {
            let text = format!(
                "PVE has less than a week of history. You can change each host's hours on the next \
                 screen. In which hours may {} be off? Type `always` for only on demand",
                list(&hosts)
            );
            let at_night = HostHours::AT_NIGHT;
            let hours = self.hours(&text, &list(&hosts), &at_night, &at_night)?;
            self.answers.hours.extend(hosts.into_iter().map(|host| (host, hours.clone())));
        }

        if home.was_advised {
            return Ok(());
        }
        for storage in dependencies::storages(home) {
            let is_known = self.answers.servers.contains_key(&storage.name)
                || dependencies::certain_server(home, storage).is_some();
            if !is_known && !may_sleep.is_empty() {
                self.change_server(&storage.name)?;
            }
        }
        Ok(())
    }

    /// Asks what to do with the screen, whose changeable `lines` are chosen by number. Enter
    /// accepts.
    pub fn reply(&mut self, question: &str, lines: &[ScreenLine]) -> anyhow::Result<ScreenReply> {
        let reply = self.prompter.optional(question, |text| match text.to_lowercase().as_str() {
            "y" | "yes" => Ok(ScreenReply::Accept),
            "d" | "details" => Ok(ScreenReply::Details),
            "q" | "quit" | "n" | "no" => Ok(ScreenReply::Quit),
            number => {
                let line = number
                    .parse::<usize>()
                    .ok()
                    .and_then(|number| lines.get(number.checked_sub(1)?));
                line.cloned()
                    .map(ScreenReply::Change)
                    .ok_or_else(|| format!("type a number from 1 to {}, d or q", lines.len()))
            }
        });
        Ok(reply?.unwrap_or(ScreenReply::Accept))
    }

    pub fn change(
        &mut self,
        console: &Console,
        line: &ScreenLine,
        review: &Review,
    ) -> anyhow::Result<()> {
        match line {
            ScreenLine::Host(host) => self.change_host(host, review),
            ScreenLine::Guest(vmid) => self.change_guest(*vmid, review),
            ScreenLine::Storage(name) => self.change_server(name),
            ScreenLine::Offer(offer) => self.take_offer(console, offer, review),
            ScreenLine::Quorum => self.change_quorum(console, review),
            ScreenLine::Qnetd => self.change_qnetd(),
            ScreenLine::Electricity => self.change_electricity(),
        }
    }

    fn text<T>(
        &mut self,
        text: &str,
        proposal: &str,
        read: impl Fn(&str) -> Result<T, String>,
    ) -> anyhow::Result<T> {
        let question = Prompt { flag: "", text, given: None, proposal: Some(proposal) };
        Ok(self.prompter.text(question, read)?.expect("a terminal gives an answer"))
    }

    /// Asks for the hours of `hosts`, and what they mean if neither `on` nor `off` was typed.
    fn hours(
        &mut self,
        text: &str,
        hosts: &str,
        proposal: &HostHours,
        current: &HostHours,
    ) -> anyhow::Result<HostHours> {
        let read = |typed: &str| Ok((typed.parse::<HostHours>()?, says_on_or_off(typed)));
        let (hours, is_clear) = self.text(text, &proposal.with_on_or_off(), read)?;
        let HostHours::Off { days, from, until } = hours else { return Ok(hours) };
        if is_clear {
            return Ok(hours);
        }

        let question = format!("Should {hosts} be on or off in these hours?");
        let items =
            [format!("On {hours}, and otherwise off"), format!("Off {hours}, and otherwise on")];
        let meanings = [HostHours::on(vec![HourRange { days, from, until }]), hours];
        let likely = usize::from(likely_mean_off(from, until, proposal, current));
        Ok(meanings[self.prompter.menu(&question, &items, likely)?].clone())
    }

    fn change_host(&mut self, host: &HostName, review: &Review) -> anyhow::Result<()> {
        let needs = review.advice.needs.iter().find(|needs| needs.name == *host);
        let current = needs.map_or(HostHours::AlwaysOn, |needs| needs.hours.clone());
        let typed = match current {
            HostHours::Off { .. } | HostHours::On(_) => current.clone(),
            _ => self.home.saved_hours(host).unwrap_or(HostHours::AT_NIGHT),
        };

        let mut choices = Vec::new();
        if needs.is_none_or(|needs| needs.enough_history) {
            choices.push((HostHours::History, "History: on in its usual hours of use".into()));
        }
        choices.push((typed.clone(), "Hours that you type".to_owned()));
        choices.push((HostHours::OnDemand, format!("On demand: off until `spot up {host}`")));
        choices.push((HostHours::AlwaysOn, "Always on".to_owned()));
        if current == HostHours::Unchanged || self.home.has_windows(host) {
            choices.push((HostHours::Unchanged, "Unchanged: as in your present policy".to_owned()));
        }

        let (hours, items): (Vec<_>, Vec<_>) = choices.into_iter().unzip();
        let proposal = hours.iter().position(|hours| *hours == current).unwrap_or_default();
        let mut chosen = hours
            [self.prompter.menu(&format!("Which hours should {host} have?"), &items, proposal)?]
        .clone();
        if chosen == typed {
            let text = format!(
                "When is {host} off or on? Type for example `off 01:00-07:00`, `on 17:00-23:00` \
                 or `on Mon-Fri 19:00-01:00, Sat,Sun 09:00-24:00`"
            );
            chosen = self.hours(&text, host.as_str(), &typed, &current)?;
        }

        if chosen == HostHours::AlwaysOn {
            // Nothing is left to choose for its guests.
            let guests = &self.home.findings.seen.guests;
            self.answers.choices.retain(|vmid, _| guests[vmid].host != *host);
        }
        self.answers.hours.insert(host.clone(), chosen);
        Ok(())
    }

    /// Nothing changes if the owner declines the risk of other votes that the offer needs.
    fn take_offer(
        &mut self,
        console: &Console,
        offer: &SleepOffer,
        review: &Review,
    ) -> anyhow::Result<()> {
        if offer.vote_change.is_some() && self.answers.vote_change.is_none() {
            // The menu proposes this change.
            self.answers.vote_change = offer.vote_change;
            self.change_quorum(console, review)?;
            if self.answers.vote_change.is_none() {
                return Ok(());
            }
        }

        offer.apply(self.answers);
        Ok(())
    }

    fn change_quorum(&mut self, console: &Console, review: &Review) -> anyhow::Result<()> {
        let policy = self.unchangeable_policy;
        quorum_line::choose(self.prompter, console, self.home, review, self.answers, policy)
    }

    fn change_electricity(&mut self) -> anyhow::Result<()> {
        let tariff = &mut self.answers.tariff;
        let current = tariff.price_text();
        let text = format!("What does a kWh cost, such as 0.32 EUR? Enter keeps {current}");
        if let Some(price) = self.prompter.optional(&text, options::price)? {
            // The question showed a currency, so it applies even if it was only assumed.
            tariff.price = Some(tariff.price());
            tariff.set_price(price);
        }

        for host in self.home.sleepers() {
            let current = tariff.saved_watts(&self.home.policy, host);
            let text = format!("How many watts does {host} draw when idle? Enter keeps {current}");
            if let Some(watts) = self.prompter.optional(&text, options::watts)? {
                tariff.watts.insert(host.clone(), watts);
            }
        }
        Ok(())
    }

    fn change_qnetd(&mut self) -> anyhow::Result<()> {
        let home = self.home;
        let address = home.qnetd_address();
        let known = self.answers.qnetd.clone().or_else(|| home.at_address(address?));
        let at = address.map(|address| format!(" at {address}")).unwrap_or_default();
        let text = format!(
            "Where does the QDevice{at} run? Type `outside` for a separate machine, or the name of \
             its guest or host"
        );
        let proposal = known.unwrap_or(QnetdPlace::Outside).to_string();

        self.answers.qnetd = Some(self.text(&text, &proposal, |text| options::qnetd(home, text))?);
        Ok(())
    }

    fn change_server(&mut self, storage: &str) -> anyhow::Result<()> {
        let home = self.home;
        let server = dependencies::storages(home)
            .into_iter()
            .find(|remote| remote.name == storage)
            .map(|remote| remote.server.as_str())
            .unwrap_or_default();
        let current = DeclaredNeeds::of(home, self.answers).server_of(storage);

        let text = format!(
            "Which guest serves the storage {storage} at {server}? Type its name or number, or \
             `none`"
        );
        let current = or_none(current.map(|vmid| home.short_name(vmid)));
        let guest = self.text(&text, &current, |text| options::guest_or_none(home, text))?;
        self.answers.servers.insert(storage.into(), guest);
        Ok(())
    }

    fn change_guest(&mut self, vmid: Vmid, review: &Review) -> anyhow::Result<()> {
        let Some(guest) = review.advice.guest(vmid) else {
            return Ok(());
        };
        let group = prices::groups(
            self.home,
            &review.advice.needs,
            &self.answers.tariff,
            std::slice::from_ref(guest),
        )
        .remove(0);

        let label = self.home.label(vmid);
        let host = &guest.host;
        let about = phrase!(ADVISE, "guest", guest = label, host, why = group.guests[0].why);
        output::remark(&output::escaped(&format!("{about} {}", group.usage)));

        let items: Vec<_> = group
            .choices
            .iter()
            .map(|choice| format!("{}: {}", choice.kind, choice.sentence))
            .collect();
        let current =
            group.choices.iter().position(|choice| choice.kind == guest.chosen).unwrap_or_default();
        let choice =
            group.choices[self.prompter.menu("What should happen to it?", &items, current)?].kind;

        self.answers.choices.insert(vmid, choice);
        if choice != ChoiceKind::Stop {
            self.answers.doors.remove(&vmid);
        }

        match choice {
            ChoiceKind::MoveOnce if guest.present != ChoiceKind::MoveOnce => self.choose_mover(),
            ChoiceKind::Stop => self.details_of_a_stop(guest, review),
            _ => Ok(()),
        }
    }

    fn choose_mover(&mut self) -> anyhow::Result<()> {
        let by_spot = self.prompter.accept(
            "--move-by",
            "spot can move these guests to their new host itself. It checks the target first, and \
             undoes a move that fails. Let spot move them?",
        )? == Some(true);
        self.answers.mover = if by_spot { Mover::Spot } else { Mover::Hand };
        Ok(())
    }

    /// Asks who uses a NAS, and whether the guest gets a door.
    fn details_of_a_stop(&mut self, guest: &StuckGuest, review: &Review) -> anyhow::Result<()> {
        let home = self.home;
        let vmid = guest.vmid;
        if guest.care.and_then(StopRisk::role) == Some(EssentialRole::Nas) {
            let advice = spot_advise::WholeAdvice::proposing(home, self.answers)
                .map_err(anyhow::Error::msg)?;
            let users =
                advice.dependencies.named_users(vmid).into_iter().map(|user| home.short_name(user));
            let text = format!(
                "spot keeps {} running while guests use its shares. Which guests mount these \
                 shares in their own system",
                home.label(vmid)
            );
            let users = self.text(&text, &or_none(users), |text| options::guests(home, text))?;
            self.answers.users.insert(vmid, users);
        }

        if doors::has_door_or_knock(home, vmid) {
            return Ok(());
        }

        let text = format!("Should {} start when somebody connects to it?", home.label(vmid));
        let is_proposed = review.advice.doors.iter().any(|door| door.guest == vmid)
            || review.summary.guests.iter().any(|guest| guest.vmid == vmid && guest.lacks_door);
        let wanted = if is_proposed {
            self.prompter.accept("", &text)?
        } else {
            self.prompter.decide("", &text, None)?
        };

        let door = if wanted == Some(true) { Some(self.ask_for_door(vmid)?) } else { None };
        self.answers.doors.insert(vmid, door);
        Ok(())
    }

    fn ask_for_door(&mut self, vmid: Vmid) -> anyhow::Result<DoorAnswer> {
        let home = self.home;
        let current = doors::possible(home, self.answers, vmid);
        let address = current
            .as_ref()
            .map(|door| door.address)
            .or_else(|| doors::known_address(home, vmid))
            .map(|at| at.to_string());
        let ports = current.map(|door| door.ports.join(","));
        let ports = ports.as_deref().or_else(|| usual_port(&home.findings.seen.guests[&vmid]));

        let read_address = |text: &str| {
            let address: Ipv4Addr = text.parse().map_err(|_| {
                format!("`{text}` is not an IPv4 address; write it like 192.168.1.60")
            })?;
            match home.at_address(text) {
                Some(QnetdPlace::Host(host)) => Err(format!("{text} is the address of {host}")),
                Some(QnetdPlace::Guest(other)) if other != vmid => {
                    Err(format!("{text} is the address of {}", home.label(other)))
                }
                Some(_) | None => Ok(address),
            }
        };
        let read_ports = |text: &str| {
            text.parse::<DoorAnswer>()
                .ok()
                .filter(|door| door.address.is_none())
                .ok_or_else(|| format!("`{text}` names no ports; write them like 8096,27015/udp"))
        };

        let question = |text, proposal| Prompt { flag: "", text, given: None, proposal };
        let address =
            self.prompter.text(question("Its IP address", address.as_deref()), read_address)?;
        let text = "The ports to which clients connect, such as 8096 or 22,27015/udp";
        let door = self.prompter.text(question(text, ports), read_ports)?;
        Ok(DoorAnswer { address, ..door.expect("a terminal gives an answer") })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bare_hours_that_replace_hours_on_are_proposed_as_hours_on() {
        let hours = |text: &str| text.parse::<HostHours>().unwrap();

        for (typed, proposal, current, means_off) in [
            ("Sat,Sun all day", "on Mon-Fri 19-1", "on Mon-Fri 19-1", false),
            ("Sat,Sun all day", "on 17-23", "on 17-23", false),
            ("Sat,Sun all day", "off 01-07", "history", false),
            ("Sat,Sun all day", "off Sun all day", "off Sun all day", true),
            ("20:00-05:00", "on 17-23", "on 17-23", false),
            ("23:00-06:00", "off 01-07", "history", true),
            ("17:00-23:00", "off 01-07", "off 01-07", false),
        ] {
            let HostHours::Off { from, until, .. } = hours(typed) else { panic!("{typed}") };
            let is_off = likely_mean_off(from, until, &hours(proposal), &hours(current));
            assert_eq!(is_off, means_off, "{typed} in place of {proposal}, now {current}");
        }
    }
}
