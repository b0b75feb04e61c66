//! Reads the events of a story: commands, new policies, and what happens in the home itself.

use std::rc::Rc;
use std::time::Duration;

use jiff::Timestamp;
use serde_json::{Map, Value};
use spot_backend::Clock;
use spot_model::HostName;
use spot_planner::status::whole_day;
use spot_service::Command;
use spot_sim::Scripted;
use spot_yaml::reader::{Fields, Located, Reader, either, nearest};

use super::{StoryDraft, moment, to_json};
use crate::play::{ScenarioEvent, Simulation};
use crate::times::{self, StoryCalendar};

/// The events that are commands to `spot`.
const COMMANDS: &[&str] = &[
    "up",
    "down",
    "skip",
    "undo",
    "release",
    "drain",
    "undrain",
    "freeze",
    "unfreeze",
    "test-wake",
    "learn",
];
/// The options of a command.
const OPTIONS: &[&str] = &["by", "for", "from", "until", "because", "yes"];
/// The author of a command without `by`.
const DEFAULT_USER: &str = "owner";

/// The values of the `OPTIONS` of one command.
struct CommandOptions {
    by: String,
    /// The user answers the command's questions with yes.
    confirmed: bool,
    for_seconds: Option<u64>,
    from: Option<Timestamp>,
    until: Option<Timestamp>,
    because: Option<String>,
}

impl CommandOptions {
    fn read(
        reader: &mut Reader<'_>,
        fields: &Fields<'_>,
        calendar: &StoryCalendar,
    ) -> Option<CommandOptions> {
        let by = match fields.get(reader, "by") {
            Some(located) => reader.word(&located, "write who asks")?.to_owned(),
            None => DEFAULT_USER.to_owned(),
        };
        let confirmed = match fields.get(reader, "yes") {
            Some(located) => reader.yes_or_no(&located)?,
            None => false,
        };
        let for_seconds = match fields.get(reader, "for") {
            Some(located) => Some(reader.positive_duration(&located)?.as_secs()),
            None => None,
        };

        let mut instant = |key| match fields.get(reader, key) {
            Some(located) => {
                let after = reader.value(&located, times::FORM, |text| calendar.after(text))?;
                Some(Some(calendar.begins + after))
            }
            None => Some(None),
        };
        let from = instant("from")?;
        let until = instant("until")?;

        let because = match fields.get(reader, "because") {
            Some(located) => Some(reader.word(&located, "write what for")?.to_owned()),
            None => None,
        };
        Some(CommandOptions { by, confirmed, for_seconds, from, until, because })
    }
}

impl StoryDraft {
    pub(super) fn event(
        &mut self,
        reader: &mut Reader<'_>,
        located: &Located<'_>,
        calendar: &StoryCalendar,
        lasts: Duration,
    ) -> Option<()> {
        let fields = reader.open_fields(located)?;
        let when = fields.need(reader, "at", times::FORM)?;
        let after = moment(reader, &when, calendar, lasts)?;

        let happens: Vec<(&str, Located<'_>)> =
            fields.all().filter(|(key, _)| *key != "at" && !OPTIONS.contains(key)).collect();
        let [(what, located)] = &happens[..] else {
            let help = "write one thing that happens beside `at`, such as `press: host2`";
            let message = format!("{} things happen here", happens.len());
            reader.error(&fields.place(), message, help);
            return None;
        };

        if COMMANDS.contains(what) {
            return self.command(reader, &fields, what, located, after, calendar);
        }

        for (key, located) in fields.all().filter(|(key, _)| OPTIONS.contains(key)) {
            let help = format!("it stands beside {}", either(COMMANDS));
            reader.error(
                &located.key_place(),
                format!("this event has no command, so `{key}` has no effect"),
                help,
            );
        }

        match *what {
            "policy" => self.policy_event(reader, located, after)?,
            "door" => self.events.push((after, self.door_event(reader, located)?)),
            "signal" => self.signal(reader, located, after, lasts, calendar)?,
            "hook_fails" => self.hook_fails(reader, located, after)?,
            "hook_works" => self.hook_works(reader, located, after)?,
            "check" => self.check_event(reader, located, after)?,
            "service_down" => {
                let lasting = reader.positive_duration(located)?;
                self.events.push((after, ScenarioEvent::Down { lasting }));
            }
            "spot_loses_power" => {
                let lasting = reader.positive_duration(located)?;
                let boots = move |simulation: &Simulation| {
                    simulation.booted.set(Some(simulation.clock.now().monotonic + lasting));
                };
                self.events.push((after, ScenarioEvent::Custom(Rc::new(boots))));
                self.events.push((after, ScenarioEvent::Down { lasting }));
            }
            _ => self.home_event(reader, what, located, after)?,
        }
        Some(())
    }

    /// `policy: { … }`, whose keys replace those of the policy in force.
    fn policy_event(
        &mut self,
        reader: &mut Reader<'_>,
        located: &Located<'_>,
        after: Duration,
    ) -> Option<()> {
        let changes = to_json(located.node);
        let Some(changes) = changes.as_object() else {
            let help = "write the keys that replace those of the policy in force";
            reader.error(&located.place(), "a policy is a mapping", help);
            return None;
        };

        self.policy.extend(changes.clone());
        let update = self.current_policy(reader, located);
        self.events.push((after, ScenarioEvent::Policy(update)));
        Some(())
    }

    /// Refuses an event for an unknown host, or for a machine to which it cannot happen.
    fn check_hosts_of(
        &self,
        reader: &mut Reader<'_>,
        what: &str,
        located: &Located<'_>,
        event: &spot_sim::Event,
    ) -> Option<()> {
        for host in event.hosts() {
            if self.machines.contains(host.as_str()) && !event.takes_machines() {
                let help = "docs/contributing/stories.md names the events of machines";
                reader.error(
                    &located.place(),
                    format!("`{what}` cannot happen to a machine"),
                    help,
                );
                return None;
            }
            if !self.hosts.contains(host.as_str()) && !self.machines.contains(host.as_str()) {
                self.unknown_host(reader, located, host.as_str());
                return None;
            }
        }
        Some(())
    }

    /// An event in the home itself.
    fn home_event(
        &mut self,
        reader: &mut Reader<'_>,
        what: &str,
        located: &Located<'_>,
        after: Duration,
    ) -> Option<()> {
        let words = spot_sim::events();
        if !words.contains(&what) {
            let message = format!("nothing that happens is called `{what}`");
            let help = match nearest(what, words.iter().chain(COMMANDS).copied()) {
                Some(near) => format!("did you mean `{near}`?"),
                None => format!("write {}", either(&[COMMANDS, words].concat())),
            };
            reader.error(&located.key_place(), message, help);
            return None;
        }

        let value = to_json(located.node);
        let mut line = Map::new();
        line.insert(what.to_owned(), value.clone());
        let event: spot_sim::Event = match serde_json::from_value(Value::Object(line)) {
            Ok(event) => event,
            Err(why) => {
                let help = "docs/contributing/stories.md has an example of each event";
                reader.error(&located.place(), format!("`{what}` does not take this: {why}"), help);
                return None;
            }
        };

        self.check_hosts_of(reader, what, located, &event)?;
        if let spot_sim::Event::Load(load) = &event
            && let Some(fault) = load.bursts.and_then(|bursts| bursts.fault())
        {
            reader.error(&located.place(), fault, "write `bursts: { every: 4m, for: 20s }`");
            return None;
        }

        if let spot_sim::Event::AddNode { host, .. } = &event {
            self.hosts.insert(host.to_string());
        }
        if let spot_sim::Event::CreateGuest(guest) = &event {
            self.guests.insert(guest.vmid);
        }

        // A bare number is a guest, as in `stop_guest: 130`.
        let guest = match &value {
            Value::Number(number) if what != "expected_votes" => number.as_u64(),
            value => value["guest"].as_u64(),
        };
        if let Some(guest) = guest {
            self.guest(reader, located, &guest.to_string())?;
        }

        if let spot_sim::Event::Knock(_) = &event {
            // A wake-up packet triggers a turn at once.
            self.events.push((after, ScenarioEvent::Custom(Rc::new(|_| ()))));
        }
        self.script.push(Scripted::after(after, event));
        Some(())
    }

    fn command(
        &mut self,
        reader: &mut Reader<'_>,
        fields: &Fields<'_>,
        verb: &str,
        located: &Located<'_>,
        after: Duration,
        calendar: &StoryCalendar,
    ) -> Option<()> {
        let CommandOptions { by, confirmed, for_seconds, from, until, because } =
            CommandOptions::read(reader, fields, calendar)?;

        if verb == "learn" {
            let word = reader.word(located, "write the number of a guest")?;
            let ask = Command::Learn { guest: self.guest(reader, located, word)?.into() };
            self.events.push((after, ScenarioEvent::Command { ask, by, confirmed }));
            return Some(());
        }

        let mut hosts = Vec::new();
        let mut guest = None;
        for subject in reader.list_or_one(located, "write a host or a list of hosts")? {
            let word = reader.word(&subject, "write a host")?;
            if matches!(verb, "up" | "down") && word.bytes().all(|byte| byte.is_ascii_digit()) {
                guest = Some(self.guest(reader, &subject, word)?.into());
            } else {
                hosts.push(self.host_of_command(reader, &subject)?);
            }
        }

        let commands = match verb {
            "up" => {
                let alone = false;
                vec![Command::Up { hosts, guest, from, until, for_seconds, because, alone }]
            }
            "down" if guest.is_some() => {
                if !hosts.is_empty() || from.or(until).is_some() || for_seconds.is_some() {
                    let help = "write one guest alone, such as `down: 130`";
                    reader.error(
                        &located.place(),
                        "a guest is stopped at once and by itself",
                        help,
                    );
                    return None;
                }
                vec![Command::StopGuest { guest: guest? }]
            }
            "down" => vec![match from {
                Some(from) => Command::BookOff { hosts, from, until, for_seconds },
                None => Command::Down { hosts, until, for_seconds, leave_others: false },
            }],
            "skip" => {
                if until.is_some() || for_seconds.is_some() {
                    let help = "leave out `for` and `until`; `from` names the day";
                    reader.error(&located.place(), "a window is skipped as a whole", help);
                    return None;
                }
                let day = from.and_then(|from| whole_day(&from.to_zoned(calendar.zone.clone())));
                hosts.into_iter().map(|host| Command::Skip { host, day: day.clone() }).collect()
            }
            _ => hosts.into_iter().map(|host| host_command(verb, host, from)).collect(),
        };

        self.events.extend(
            commands
                .into_iter()
                .map(|ask| (after, ScenarioEvent::Command { ask, by: by.clone(), confirmed })),
        );
        Some(())
    }
}

/// The command for one host, for any verb except `up`, `down`, `skip` and `learn`.
fn host_command(verb: &str, host: HostName, from: Option<Timestamp>) -> Command {
    match verb {
        "undo" | "release" if from.is_some() => Command::CancelBooking { host, from, key: None },
        "undo" => Command::Undo { host },
        "release" => Command::Release { host },
        "drain" => Command::Drain { host, leave_others: false },
        "undrain" => Command::Undrain { host },
        "freeze" => Command::Freeze { host },
        "unfreeze" => Command::Unfreeze { host },
        _ => Command::TestWake { host },
    }
}
