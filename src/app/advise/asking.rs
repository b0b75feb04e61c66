//! The questions of `spot advise` at a terminal: the few that come before the proposal, and those
//! that change one of its lines.

use spot_advise::answers::{Answers, ChoiceKind, HostHours, Mover};
use spot_advise::choices::{StopRisk, StuckGuest};
use spot_advise::dependencies::{self, DeclaredNeeds};
use spot_advise::roles::EssentialRole;
use spot_advise::{Home, doors, needs, prices, votes};
use spot_messages::{list, phrase};
use spot_model::{HostName, Vmid};

use super::options::{self, NONE, or_none};
use super::review::Review;
use super::screen::ScreenLine;
use crate::terminal::output;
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
    pub ask: &'a mut Prompter,
    pub home: &'a Home,
    pub answers: &'a mut Answers,
}

impl Interview<'_> {
    /// Asks for what the cluster cannot tell: hours without a history, and the server of a storage.
    pub fn before_the_proposal(&mut self) -> anyhow::Result<()> {
        let home = self.home;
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
                "PVE has less than a week of history. In which hours may {} be off?",
                list(&hosts)
            );
            let hours = self.text(&text, &HostHours::AT_NIGHT.to_string(), str::parse)?;
            self.answers.hours.extend(hosts.into_iter().map(|host| (host, hours)));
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
        let reply = self.ask.optional(question, |text| match text.to_lowercase().as_str() {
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

    pub fn change(&mut self, line: &ScreenLine, review: &Review) -> anyhow::Result<()> {
        match line {
            ScreenLine::Host(host) => self.change_host(host, review),
            ScreenLine::Guest(vmid) => self.change_guest(*vmid, review),
            ScreenLine::Storage(name) => self.change_server(name),
            ScreenLine::Upkeep => {
                self.answers.upkeep = self.ask.accept(
                    "",
                    "Wake hosts at night when a ZFS scrub or the renewal of a certificate is due?",
                )?;
                Ok(())
            }
            ScreenLine::Price => {
                let current = self.answers.tariff.price_text();
                let price = self.ask.optional(
                    &format!("What does a kWh cost, such as 0.32 EUR? Enter assumes {current}"),
                    options::price,
                )?;
                if let Some(price) = price {
                    self.answers.tariff.set_price(price);
                }
                Ok(())
            }
        }
    }

    fn text<T>(
        &mut self,
        text: &str,
        proposal: &str,
        read: impl Fn(&str) -> Result<T, String>,
    ) -> anyhow::Result<T> {
        let question = Prompt { flag: "", text, given: None, proposal: Some(proposal) };
        Ok(self.ask.text(question, read)?.expect("a terminal gives an answer"))
    }

    fn change_host(&mut self, host: &HostName, review: &Review) -> anyhow::Result<()> {
        let current =
            review.advice.needs.iter().find(|needs| needs.name == *host).map(|needs| needs.hours);
        let current = current.unwrap_or(HostHours::History).to_string();
        let hours = self.text(
            &format!(
                "When is {host} off? Type hours such as 01:00-07:00 or Mon-Fri 18:00-08:00, \
                 `history`, or `unchanged`"
            ),
            &current,
            str::parse,
        )?;
        self.answers.hours.insert(host.clone(), hours);
        let assumed = self.answers.tariff.saved_watts(&self.home.policy, host);
        let watts = self.ask.optional(
            &format!("How many watts does {host} draw when it is idle? Enter assumes {assumed}"),
            options::watts,
        )?;
        self.answers.tariff.watts.extend(watts.map(|watts| (host.clone(), watts)));
        Ok(())
    }

    fn change_server(&mut self, storage: &str) -> anyhow::Result<()> {
        let home = self.home;
        let server = dependencies::storages(home).into_iter().find(|remote| remote.name == storage);
        let server = server.map(|remote| remote.server.as_str()).unwrap_or_default();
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
        let items = Vec::from_iter(
            group.choices.iter().map(|choice| format!("{}: {}", choice.kind, choice.sentence)),
        );
        let current =
            group.choices.iter().position(|choice| choice.kind == guest.chosen).unwrap_or_default();
        let choice =
            group.choices[self.ask.menu("What should happen to it?", &items, current)?].kind;
        self.answers.choices.insert(vmid, choice);
        match choice {
            ChoiceKind::MoveOnce if guest.present != ChoiceKind::MoveOnce => self.choose_mover(),
            ChoiceKind::Stop => self.details_of_a_stop(guest, review),
            _ => Ok(()),
        }
    }

    fn choose_mover(&mut self) -> anyhow::Result<()> {
        let by_spot = self.ask.accept(
            "--move-by",
            "spot can move these guests to their new host itself. It checks the target first, and \
             undoes a move that fails. Let spot move them?",
        )? == Some(true);
        self.answers.mover = if by_spot { Mover::Spot } else { Mover::Hand };
        Ok(())
    }

    /// Asks who uses a NAS, and for the door of a guest with irregular hours.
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
        if review.advice.needs.iter().any(|host| host.irregular.contains(&vmid))
            && !doors::has_door_or_knock(home, vmid)
        {
            let current = doors::possible(home, self.answers, vmid);
            let current = current
                .map_or(NONE.into(), |door| format!("{}:{}", door.address, door.ports.join(",")));
            let text = format!(
                "A door starts {} when somebody connects to it. Type its ADDRESS:PORTS, or `none`",
                home.label(vmid)
            );
            let door = self.text(&text, &current, options::door)?;
            self.answers.doors.insert(vmid, door);
        }
        Ok(())
    }
}
