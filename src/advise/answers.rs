//! What the owner has said, by an option or at the terminal. The advice follows from this and from
//! the home, so it is made anew after each change.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::net::Ipv4Addr;
use std::str::FromStr;

use jiff::civil::Time;
use schemars::JsonSchema;
use serde::Serialize;
use spot_model::quorum::advise::Change;
use spot_model::{HostName, Vmid};
use spot_planner::status::Price;

pub use super::typed_hours::{HourRange, OnOrOff, TypedHours};
use super::week::WEEK;
use super::weekdays::Weekdays;
use super::windows;

#[derive(Clone, Debug, Default)]
pub struct Answers {
    /// Whether the proposal decides the questions that have no answer. Otherwise the present policy
    /// stays in force for them.
    pub takes_proposal: bool,
    pub choices: BTreeMap<Vmid, ChoiceKind>,
    /// Each guest that keeps a host on and is not in `choices` gets the first of these that is
    /// possible and harmless for it.
    pub choices_for_all: Vec<ChoiceKind>,
    pub mover: Mover,
    /// A host that is missing here gets the hours that are suggested for it.
    pub hours: BTreeMap<HostName, HostHours>,
    /// The guests that the owner has added to those that must stay reachable, or removed from them.
    pub reachable: BTreeMap<Vmid, Reach>,
    /// Whether the policy gets a last rule that shuts down new guests.
    pub last_rule: Option<bool>,
    /// The guest that serves each storage, or that none does.
    pub servers: BTreeMap<String, Option<Vmid>>,
    /// The guests that use the shares of a guest from inside, where PVE cannot see it.
    pub users: BTreeMap<Vmid, BTreeSet<Vmid>>,
    /// The door of each guest, or that it gets none.
    pub doors: BTreeMap<Vmid, Option<DoorAnswer>>,
    /// The spare votes that the owner has chosen. The caller applies them with `Home::set_spare`.
    pub spare: Option<u32>,
    /// Where the server of the QDevice runs.
    pub qnetd: Option<QnetdPlace>,
    /// The change of the votes that the owner is going to make.
    pub vote_change: Option<VoteChange>,
    pub tariff: Tariff,
}

impl Answers {
    /// Where the server of the QDevice runs, or is going to run. While the cluster has a QDevice, a
    /// planned one does not count, because the guest that runs the present one must stay protected.
    pub fn qnetd_place(&self, home: &crate::Home) -> Option<QnetdPlace> {
        let is_planned = self.vote_change == Some(VoteChange::Qdevice) && !home.has_qdevice();
        self.qnetd.clone().or(is_planned.then_some(QnetdPlace::Outside))
    }
}

/// Whether a guest must be reachable outside the hours of its host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    Always,
    WithItsHost,
}

/// The two changes of corosync.conf that let more hosts sleep. They are never combined.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VoteChange {
    Votes,
    Qdevice,
}

impl VoteChange {
    pub fn of(change: &Change) -> VoteChange {
        if change.conf.device.is_some() { VoteChange::Qdevice } else { VoteChange::Votes }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum QnetdPlace {
    Outside,
    Guest(Vmid),
    Host(HostName),
}

impl fmt::Display for QnetdPlace {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            QnetdPlace::Outside => f.write_str("outside"),
            QnetdPlace::Guest(vmid) => vmid.fmt(f),
            QnetdPlace::Host(host) => host.fmt(f),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ChoiceKind {
    /// A VM migrates with its disks.
    Move,
    Replicate,
    /// A container is restarted on another host.
    Restart,
    Stop,
    MoveOnce,
    Keep,
}

impl ChoiceKind {
    pub(super) const WORDS: [(&str, ChoiceKind); 6] = [
        ("move", ChoiceKind::Move),
        ("replicate", ChoiceKind::Replicate),
        ("restart", ChoiceKind::Restart),
        ("shutdown", ChoiceKind::Stop),
        ("move-once", ChoiceKind::MoveOnce),
        ("keep", ChoiceKind::Keep),
    ];
}

impl fmt::Display for ChoiceKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let word = ChoiceKind::WORDS.iter().find(|(_, kind)| kind == self);
        f.write_str(word.map_or("", |(word, _)| word))
    }
}

impl FromStr for ChoiceKind {
    type Err = String;

    fn from_str(text: &str) -> Result<ChoiceKind, String> {
        let known = ChoiceKind::WORDS.map(|(word, _)| word).join(", ");
        ChoiceKind::WORDS
            .iter()
            .find(|(word, _)| text.eq_ignore_ascii_case(word))
            .map(|(_, kind)| *kind)
            .ok_or_else(|| format!("`{text}` is not a choice; write one of {known}"))
    }
}

/// Who carries out a `move-once`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Mover {
    /// The service, which checks the target first and undoes a move that fails
    Spot,
    /// You, with a command that is printed
    #[default]
    Hand,
}

/// Where the hours of a host come from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HostHours {
    History,
    /// The windows of the present policy.
    Unchanged,
    /// No windows: it is off until it is requested.
    OnDemand,
    AlwaysOn,
    /// Between these times, beginning on each of these days.
    Off {
        days: Weekdays,
        from: Time,
        until: Time,
    },
    /// On in these hours. A single range for a part of every day is always `Off`.
    On(Vec<HourRange>),
}

impl HostHours {
    /// On in these hours, and otherwise off.
    pub fn on(ranges: Vec<HourRange>) -> HostHours {
        match ranges[..] {
            [HourRange { days, from, until }] if days == Weekdays::ALL && from != until => {
                HostHours::Off { days, from: until, until: from }
            }
            _ => HostHours::On(ranges),
        }
    }

    /// The same hours, or `AlwaysOn` if they fill the week.
    pub(super) fn or_always_on(self) -> HostHours {
        match &self {
            HostHours::On(ranges) if windows::half_hours(ranges).len() == WEEK => {
                HostHours::AlwaysOn
            }
            _ => self,
        }
    }

    /// Reads the answer to "When should this host be on?". In contrast to `--off`, bare hours are
    /// hours on, and `always` and `never` say when it is on.
    pub fn from_answer(text: &str) -> Result<HostHours, String> {
        let words: Vec<_> = text.split_whitespace().map(str::to_lowercase).collect();
        match words.join(" ").as_str() {
            "always" | "always on" | "always-on" => Ok(HostHours::AlwaysOn),
            "never" | "demand" | "on demand" | "on-demand" => Ok(HostHours::OnDemand),
            "history" | "unchanged" => text.parse(),
            _ => match TypedHours::read(text)? {
                TypedHours { state: Some(OnOrOff::Off), .. } => text.parse(),
                TypedHours { ranges, .. } => Ok(HostHours::on(ranges).or_always_on()),
            },
        }
    }

    /// The text that [`Self::from_answer`] reads as these hours.
    pub fn as_answer(&self) -> String {
        match *self {
            HostHours::OnDemand => "on demand".to_owned(),
            HostHours::AlwaysOn => "always on".to_owned(),
            HostHours::Off { days: Weekdays::ALL, from, until } if from != until => {
                HourRange { days: Weekdays::ALL, from: until, until: from }.to_string()
            }
            HostHours::Off { .. } => format!("off {self}"),
            HostHours::On(_) => self.to_string().replacen("on ", "", 1),
            HostHours::History | HostHours::Unchanged => self.to_string(),
        }
    }
}

impl fmt::Display for HostHours {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            HostHours::History => f.write_str("history"),
            HostHours::Unchanged => f.write_str("unchanged"),
            HostHours::OnDemand => f.write_str("always"),
            HostHours::AlwaysOn => f.write_str("never"),
            HostHours::On(ranges) => {
                let ranges: Vec<_> = ranges.iter().map(|range| range.with_days()).collect();
                write!(f, "on {}", ranges.join(", "))
            }
            &HostHours::Off { days, from, until } => HourRange { days, from, until }.fmt(f),
        }
    }
}

impl FromStr for HostHours {
    type Err = String;

    /// When a host is off: `01:00-07:00`, `Mon-Fri from 01 to 07`, `11 pm - 6:30 am`, `always`,
    /// `never`, `history` or `unchanged`. Hours after the word `on` say when it is on instead,
    /// and may be several ranges.
    fn from_str(text: &str) -> Result<HostHours, String> {
        let lowercase = text.to_lowercase();
        match lowercase.trim().trim_start_matches("off ") {
            "always" | "on demand" | "on-demand" => return Ok(HostHours::OnDemand),
            "never" | "always on" => return Ok(HostHours::AlwaysOn),
            "history" => return Ok(HostHours::History),
            "unchanged" => return Ok(HostHours::Unchanged),
            _ => {}
        }

        let TypedHours { state, ranges } = TypedHours::read(text)?;
        match ranges[..] {
            _ if state == Some(OnOrOff::On) => Ok(HostHours::on(ranges)),
            [HourRange { days, from, until }] => Ok(HostHours::Off { days, from, until }),
            _ => Err(format!(
                "`{text}` has several ranges, which only `on` takes; write the hours in which the \
                 host is on, such as `on Mon-Fri 19:00-01:00, Sat,Sun 09:00-24:00`"
            )),
        }
    }
}

/// A door at a guest's own address.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DoorAnswer {
    /// `None` is the address in the guest's configuration.
    pub address: Option<Ipv4Addr>,
    /// `8096` or `27015/udp`
    pub ports: Vec<String>,
}

impl fmt::Display for DoorAnswer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let address = self.address.map(|address| format!("{address}:")).unwrap_or_default();
        write!(f, "{address}{}", self.ports.join(","))
    }
}

impl FromStr for DoorAnswer {
    type Err = String;

    /// `8096`, `192.168.1.60:8096,27015/udp`
    fn from_str(text: &str) -> Result<DoorAnswer, String> {
        let invalid =
            || format!("`{text}` is not a door; write it like 192.168.1.60:8096 or 8096,27015/udp");
        let (address, ports) = match text.split_once(':') {
            Some((address, ports)) => (Some(address.trim().parse().map_err(|_| invalid())?), ports),
            None => (None, text),
        };

        let ports = ports
            .split(',')
            .map(|port| {
                let port = port.trim().trim_end_matches("/tcp");
                let number = port.strip_suffix("/udp").unwrap_or(port);
                let is_valid = number.parse::<std::num::NonZeroU16>().is_ok();
                if is_valid { Ok(port.to_owned()) } else { Err(invalid()) }
            })
            .collect::<Result<_, _>>()?;
        Ok(DoorAnswer { address, ports })
    }
}

/// What the owner has said beyond the policy.
#[derive(Clone, Debug, Default)]
pub struct Tariff {
    pub watts: BTreeMap<HostName, f64>,
    pub price: Option<Price>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hours_are_understood_as_people_type_them() {
        for text in ["23:00-06:00", "23-6", "from 23:00 to 6:00", "11 pm – 6 am"] {
            assert_eq!(text.parse::<HostHours>().unwrap().to_string(), "23:00-06:00", "{text}");
        }
        for (text, hours) in [("always", "always"), ("On demand", "always"), ("never", "never")] {
            assert_eq!(text.parse::<HostHours>().unwrap().to_string(), hours, "{text}");
        }
        for text in ["on 17:00-23:00", "off 23-17", "23:00-17:00"] {
            assert_eq!(text.parse::<HostHours>().unwrap().to_string(), "23:00-17:00");
        }
        for text in ["on Mon-Fri 17:00-23:00", "On mon..fri from 17 to 23"] {
            assert_eq!(text.parse::<HostHours>().unwrap().to_string(), "on Mon-Fri 17:00-23:00");
        }
        for invalid in ["", "night", "7:00", "7-7", "25-3", "1-2-3", "Mon-Fry 1-7"] {
            assert!(invalid.parse::<HostHours>().is_err(), "{invalid}");
        }
    }

    #[test]
    fn several_ranges_may_follow_on() {
        let week = "on Mon-Fri 19:00-01:00, Sat,Sun 09:00-24:00";
        for (text, meant) in [
            (week, week),
            ("on Mon-Fri 19:00-01:00 and Sat-Sun 09:00-00:00", week),
            ("on mon..fri 19-1; sat, sun 9-24", week),
            ("on Mon-Fri 19:00-01:00 Sat,Sun 09:00-24:00", week),
            ("on Mon-Fri 19:00-01:00,Sat,Sun 09:00-24:00", week),
            ("On Monday to Friday from 7 pm to 1am, and on Sat & Sun from 9 am to 24:00", week),
            ("on weekdays 19-1, weekends 9-24", week),
            ("on Mon-Fri 07-09, 17-23", "on Mon-Fri 07:00-09:00, Mon-Fri 17:00-23:00"),
            ("on Sat 09-12, daily 17-23", "on Sat 09:00-12:00, daily 17:00-23:00"),
            ("on 0-24", "on daily 00:00-24:00"),
            ("off Sat,Sun 00:00-24:00", "Sat,Sun 00:00-24:00"),
            ("24:00-06:00", "00:00-06:00"),
        ] {
            let hours = text.parse::<HostHours>().unwrap();
            assert_eq!(hours.to_string(), meant, "{text}");
            let answered = HostHours::from_answer(&hours.as_answer());
            assert_eq!(answered, Ok(hours.or_always_on()), "{text}");
        }
    }

    #[test]
    fn an_answer_says_when_the_host_is_on_and_an_option_when_it_is_off() {
        for (answer, option) in [
            ("17:00-23:00", "23:00-17:00"),
            ("Mon-Fri 08-17, Sat all day", "on Mon-Fri 08-17, Sat all day"),
            ("off 01:00-07:00", "01:00-07:00"),
            ("always", "never"),
            ("Always  on", "never"),
            ("0-24", "never"),
            ("never", "always"),
            ("on demand", "always"),
        ] {
            assert_eq!(HostHours::from_answer(answer), option.parse(), "{answer}");
        }
    }
}
