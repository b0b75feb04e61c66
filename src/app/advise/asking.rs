//! The questions that change a line of the screen. Some of them also come before the proposal.

use std::net::Ipv4Addr;

use spot_advise::answers::{Answers, ChoiceKind, DoorAnswer, Mover, QnetdPlace};
use spot_advise::choices::StuckGuest;
use spot_advise::dependencies::{self, DeclaredNeeds};
use spot_advise::roles::{EssentialRole, usual_port};
use spot_advise::{Home, WholeAdvice, doors, prices};
use spot_messages::phrase;
use spot_model::Vmid;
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
    pub console: &'a Console,
    /// The home before any answer has changed it.
    pub home: &'a Home,
    pub answers: &'a mut Answers,
    /// The present policy, if the proposal cannot replace it.
    pub unchangeable_policy: Option<&'a Policy>,
}

impl Interview<'_> {
    /// What the answers so far lead to.
    pub fn proposal(&self) -> anyhow::Result<(Home, WholeAdvice)> {
        WholeAdvice::proposing(self.home, self.answers).map_err(anyhow::Error::msg)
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

    /// `home` and `review` are what the screen shows.
    pub fn change(
        &mut self,
        line: &ScreenLine,
        home: &Home,
        review: &Review,
    ) -> anyhow::Result<()> {
        match line {
            ScreenLine::Host(host) => self.change_host(host, home),
            ScreenLine::Guest(vmid) => self.change_guest(*vmid, home, review),
            ScreenLine::LastRule => self.offer_last_rule(home),
            ScreenLine::Storage(name) => self.change_server(name),
            ScreenLine::Quorum => self.change_quorum(home, &review.advice),
            ScreenLine::Qnetd => self.change_qnetd(),
            ScreenLine::Electricity => self.change_electricity(home),
        }
    }

    pub fn text<T>(
        &mut self,
        text: &str,
        proposal: &str,
        read: impl Fn(&str) -> Result<T, String>,
    ) -> anyhow::Result<T> {
        let question = Prompt { flag: "", text, given: None, proposal: Some(proposal) };
        Ok(self.prompter.text(question, read)?.expect("a terminal gives an answer"))
    }

    pub fn yes_or_no(&mut self, question: &str, proposal: bool) -> anyhow::Result<bool> {
        let answer = if proposal {
            self.prompter.accept("", question)?
        } else {
            self.prompter.decide("", question, None)?
        };
        Ok(answer == Some(true))
    }

    pub fn change_quorum(&mut self, home: &Home, advice: &WholeAdvice) -> anyhow::Result<()> {
        let policy = self.unchangeable_policy;
        quorum_line::choose(self.prompter, self.console, home, advice, self.answers, policy)
    }

    fn change_electricity(&mut self, home: &Home) -> anyhow::Result<()> {
        let tariff = &mut self.answers.tariff;
        let current = tariff.price_text();
        let text = format!("What does a kWh cost, such as 0.32 EUR? Enter keeps {current}");
        if let Some(price) = self.prompter.optional(&text, options::price)? {
            // The question showed a currency, so it applies even if it was only assumed.
            tariff.price = Some(tariff.price());
            tariff.set_price(price);
        }

        for host in home.sleepers() {
            let current = tariff.saved_watts(&home.policy, host);
            let text = format!("How many watts does {host} draw when idle? Enter keeps {current}");
            if let Some(watts) = self.prompter.optional(&text, options::watts)? {
                tariff.watts.insert(host.clone(), watts);
            }
        }
        Ok(())
    }

    pub fn change_qnetd(&mut self) -> anyhow::Result<()> {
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

    pub fn change_server(&mut self, storage: &str) -> anyhow::Result<()> {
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

    fn change_guest(&mut self, vmid: Vmid, home: &Home, review: &Review) -> anyhow::Result<()> {
        let Some(guest) = review.advice.guest(vmid) else {
            return Ok(());
        };
        let group = prices::groups(
            home,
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
        let vmid = guest.vmid;
        if guest.role() == Some(EssentialRole::Nas) {
            self.ask_for_users(vmid)?;
        }
        if doors::has_door_or_knock(self.home, vmid) {
            return Ok(());
        }

        let is_proposed = review.advice.doors.iter().any(|door| door.guest == vmid)
            || review.summary.guests.iter().any(|guest| guest.vmid == vmid && guest.lacks_door);
        self.ask_about_door(vmid, is_proposed)
    }

    pub fn ask_for_users(&mut self, nas: Vmid) -> anyhow::Result<()> {
        let home = self.home;
        let users = DeclaredNeeds::of(home, self.answers).named_users(nas);
        let users = or_none(users.into_iter().map(|user| home.short_name(user)));
        let text = format!(
            "Which guests mount the shares of {}? spot starts it before them, and stops it after \
             them",
            home.label(nas)
        );

        let users = self.text(&text, &users, |text| options::guests(home, text))?;
        self.answers.users.insert(nas, users);
        Ok(())
    }

    pub fn ask_about_door(&mut self, vmid: Vmid, is_proposed: bool) -> anyhow::Result<()> {
        let text = format!("Should {} start when somebody connects to it?", self.home.label(vmid));
        let is_wanted = self.yes_or_no(&text, is_proposed)?;

        let door = if is_wanted { Some(self.ask_for_door(vmid)?) } else { None };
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
