//! The questions that come before the proposal: when each host should be on, which of its guests
//! must stay reachable, and what the cluster cannot tell.

use std::collections::BTreeSet;

use spot_advise::answers::{ChoiceKind, HostHours, Reach};
use spot_advise::choices::StuckGuest;
use spot_advise::last_rule::LastRule;
use spot_advise::roles::EssentialRole;
use spot_advise::suggestion::{Basis, Suggestion};
use spot_advise::{Home, dependencies, doors};
use spot_messages::list;
use spot_model::{HostName, Vmid};

use super::asking::Interview;
use super::drawing::text;
use super::options::{self, or_none};
use super::show;
use crate::terminal::output::{escaped, table};

const HOW_TO_ANSWER: &str = "Answer with hours such as `17:00-23:00` or `Mon-Fri 08:00-17:00, Sat \
    all day`, with `always on`, or with `on demand`. Enter takes the suggestion in brackets.";

impl Interview<'_> {
    pub fn before_the_proposal(&mut self) -> anyhow::Result<()> {
        // All hours come first, because a host that stays on can take the guests of the others.
        let mut hosts = self.home.adjustable_hosts();
        hosts
            .retain(|host| !self.home.leaves_alone(host) && !self.answers.hours.contains_key(host));
        if !hosts.is_empty() {
            self.explain_hours()?;
        }
        for host in hosts {
            self.ask_for_hours(host)?;
        }

        let (home, _) = self.proposal()?;
        let mut sleepers = home.sleepers();
        sleepers.retain(|host| !home.leaves_alone(host));
        if home.lacks_qnetd() {
            self.change_qnetd()?;
        }
        if home.is_first_run && !sleepers.is_empty() {
            self.ask_for_unknown_servers()?;
        }
        for host in sleepers {
            self.ask_what_stays_reachable(host)?;
            self.offer_doors(host)?;
        }
        if !home.is_first_run {
            self.offer_last_rule(&home)?;
        }

        let (home, advice) = self.proposal()?;
        if advice.limit_of_votes(&home).is_some() {
            self.change_quorum(&home, &advice)?;
        }
        Ok(())
    }

    /// Asks for the hours of a host again, and then what the new ones leave open.
    pub fn change_host(&mut self, host: &HostName, before: &Home) -> anyhow::Result<()> {
        let hours_before = self.answers.hours.get(host).cloned();
        self.explain_hours()?;
        self.ask_for_hours(host)?;
        if self.answers.hours.get(host) == hours_before.as_ref() {
            return Ok(());
        }

        if before.always_on().contains(&host) {
            self.ask_what_stays_reachable(host)?;
        }
        self.offer_doors(host)
    }

    fn say(&self, paragraph: &str) -> anyhow::Result<()> {
        show(format!("\n{}", text(self.console, "", paragraph)))
    }

    fn explain_hours(&self) -> anyhow::Result<()> {
        self.say(HOW_TO_ANSWER)
    }

    fn ask_for_hours(&mut self, host: &HostName) -> anyhow::Result<()> {
        let home = self.home;
        let mut about = vec![match list(home.guests_of(host).map(|vmid| home.label(vmid))) {
            guests if guests.is_empty() => format!("{host} has no guests."),
            guests => format!("{host} has {guests}."),
        }];

        let current = self.answers.hours.get(host).cloned().unwrap_or_else(|| {
            let suggestion = Suggestion::of(home, self.answers, host);
            about.extend(self.reason_for(&suggestion, host));
            suggestion.hours
        });
        self.say(&about.join(" "))?;

        let saved = home.saved_hours(host);
        let shown = if current == HostHours::Unchanged { &saved } else { &current };
        let question = format!("When should {host} be on? [{}]", shown.as_answer());
        let read = |typed: &str| {
            let hours = HostHours::from_answer(typed)?;
            let mut answers = self.answers.clone();
            answers.hours.insert(host.clone(), hours.clone());
            home.with_answers(&answers).map(|_| hours)
        };

        let typed = self.prompter.optional(&question, read)?.filter(|typed| typed != shown);
        self.answers.hours.insert(host.clone(), typed.unwrap_or(current));
        Ok(())
    }

    fn reason_for(&self, suggestion: &Suggestion, host: &HostName) -> Option<String> {
        let reason = match suggestion.basis {
            Basis::RegularUse => "The suggestion covers the regular use in PVE's history.",
            Basis::PastHours => "The suggestion follows the hours in which it has been on.",
            Basis::StoppedGuests if self.home.guests_of(host).next().is_none() => return None,
            Basis::StoppedGuests => "No guest runs there all the time.",
            Basis::TooLittleHistory => "PVE has less than a week of history, too little for hours.",
            Basis::NoRegularUse => "PVE's history shows no regular hours of use.",
            Basis::PresentPolicy => {
                let Suggestion { hours, basis } =
                    Suggestion::from_history(self.home, self.answers, host);
                let differs = basis == Basis::RegularUse && hours != self.home.saved_hours(host);
                return differs.then(|| {
                    format!(
                        "Enter keeps your policy. PVE's history suggests {}.",
                        hours.as_answer()
                    )
                });
            }
        };
        Some(reason.to_owned())
    }

    fn ask_for_unknown_servers(&mut self) -> anyhow::Result<()> {
        for storage in dependencies::storages(self.home) {
            let is_known = self.answers.servers.contains_key(&storage.name)
                || dependencies::certain_server(self.home, storage).is_some();
            if !is_known {
                self.change_server(&storage.name)?;
            }
        }
        Ok(())
    }

    fn ask_what_stays_reachable(&mut self, host: &HostName) -> anyhow::Result<()> {
        let (home, advice) = self.proposal()?;
        let listed: Vec<_> =
            advice.guests_on(host).filter(|guest| guest.preselected.is_some()).collect();
        if listed.is_empty() {
            return Ok(());
        }

        let is_preselected = |guest: &&&StuckGuest| guest.preselected == Some(Reach::Always);
        let preselected = listed.iter().filter(is_preselected);
        let preselected = or_none(preselected.map(|guest| home.short_name(guest.vmid)));
        let rows: Vec<_> = listed.iter().map(|guest| row(&home, guest)).collect();
        self.say(&format!("These guests are off whenever {host} is. Which must stay reachable?"))?;
        show(table(self.console, &rows))?;
        self.say(&format!(
            "A guest that you name keeps {host} on, unless another host can take it."
        ))?;

        let read = |typed: &str| selection(&home, &listed, typed);
        let selected = self.text(
            "Type the names of all that must stay reachable, or `none`",
            &preselected,
            read,
        )?;
        for guest in &listed {
            let reach =
                if selected.contains(&guest.vmid) { Reach::Always } else { Reach::WithItsHost };
            if guest.preselected == Some(reach) {
                self.answers.reachable.remove(&guest.vmid);
            } else {
                self.answers.reachable.insert(guest.vmid, reach);
            }
        }

        for guest in listed.iter().filter(|guest| !selected.contains(&guest.vmid)) {
            if guest.role() == Some(EssentialRole::Nas)
                && !self.answers.users.contains_key(&guest.vmid)
            {
                self.ask_for_users(guest.vmid)?;
            }
        }
        Ok(())
    }

    /// Says what `on demand` means, and offers a door for each guest that people connect to.
    fn offer_doors(&mut self, host: &HostName) -> anyhow::Result<()> {
        let (home, advice) = self.proposal()?;
        let offered: Vec<Vmid> = advice
            .guests_on(host)
            .filter(|guest| doors::is_offered(&home, guest))
            .map(|guest| guest.vmid)
            .filter(|vmid| !self.answers.doors.contains_key(vmid))
            .collect();
        if offered.is_empty() {
            return Ok(());
        }

        self.say(&format!(
            "{host} is on demand, so `spot up {host}` turns it on. spot can also do that when \
             somebody connects to a guest. They will then wait for {host} to boot."
        ))?;
        for vmid in offered {
            let is_proposed = advice.doors.iter().any(|door| door.guest == vmid);
            self.ask_about_door(vmid, is_proposed)?;
        }
        Ok(())
    }

    /// Enter keeps the present answer, which in a later run is no.
    pub fn offer_last_rule(&mut self, home: &Home) -> anyhow::Result<()> {
        let Some(rule) = LastRule::offered(home) else { return Ok(()) };
        let guests = match rule {
            LastRule::AllGuests => "guests",
            LastRule::Containers => "containers",
        };
        let question = format!(
            "\nShould {guests} that you create later be shut down with their host? Otherwise they \
             keep it on"
        );

        let is_added = LastRule::added(home, self.answers).is_some();
        self.answers.last_rule = Some(self.yes_or_no(&question, is_added)?);
        Ok(())
    }
}

/// A guest in the list of those that are off with their host.
fn row(home: &Home, guest: &StuckGuest) -> Vec<String> {
    let mark = if guest.preselected == Some(Reach::Always) { 'x' } else { ' ' };
    let consequence = match guest.role() {
        Some(EssentialRole::Nas) => Some(
            "While it is off, laptops and televisions lose its shares, and its own night jobs do \
             not run.",
        ),
        Some(EssentialRole::BackupServer) => Some("spot starts it for PVE's backup jobs."),
        _ => home.is_usually_stopped(guest.vmid).then_some("It is usually stopped."),
    };

    let risk = guest.care.map(|risk| risk.sentence());
    let about: Vec<_> = risk.into_iter().chain(consequence.map(str::to_owned)).collect();
    vec![format!("  [{mark}] {}", escaped(&home.label(guest.vmid))), about.join(" ")]
}

/// Reads which of the `listed` guests must stay reachable.
fn selection(home: &Home, listed: &[&StuckGuest], typed: &str) -> Result<BTreeSet<Vmid>, String> {
    let all = listed.iter().map(|guest| guest.vmid);
    if typed.eq_ignore_ascii_case("all") && home.guests_called(typed).is_empty() {
        return Ok(all.collect());
    }

    let selected = options::guests(home, typed)?;
    if let Some(other) = selected.difference(&all.collect()).next() {
        return Err(format!("{} is not in this list", home.label(*other)));
    }

    let cannot_stop = |guest: &&&StuckGuest| !guest.possible.contains(&ChoiceKind::Stop);
    match listed.iter().filter(cannot_stop).find(|guest| !selected.contains(&guest.vmid)) {
        Some(guest) => {
            Err(format!("spot cannot shut down {}, so name it too", home.label(guest.vmid)))
        }
        None => Ok(selected),
    }
}
