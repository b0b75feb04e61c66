//! Reads a story file and reports every fault with its place and a remedy.
//!
//! A home starts as one of the shapes that ship with the program, or as the bundle of a real one;
//! the file lists only the differences. The policy is read by the reader of policy files, so its
//! faults have the same text, with the line in the story.

mod hooks;
mod totals;

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::time::Duration;

use jiff::tz::TimeZone;
use serde_json::{Map, Value, json};
use spot_model::{Door, DoorTarget, Here, HostName, Mode, Period, SignalValues, Vmid};
use spot_planner::ledger::Entry;
use spot_policy::scalars::{self, ValueError};
use spot_policy::text::{self, Diagnostic, PolicyFile, Severity};
use spot_policy::{GuestTraits, Policy, zones};
use spot_sim::{Scripted, World};
use spot_yaml::reader::{Fields, Located, Position, Reader, either, nearest};
use spot_yaml::yaml::{self, Node};

use super::BundledHome;
use super::expect::{COUNTS, Expectation, ExpectedState, Subject};
use super::play::{Scenario, ScenarioEvent};
use super::times::{self, StoryCalendar};
use crate::service::{Command, PolicyUpdate};

const SHAPES: [(&str, &str); 5] = [
    ("reference", include_str!("shapes/reference.yaml")),
    ("stock", include_str!("shapes/stock.yaml")),
    ("pair", include_str!("shapes/pair.yaml")),
    ("equals", include_str!("shapes/equals.yaml")),
    ("single", include_str!("shapes/single.yaml")),
];

const KEYS: &[&str] = &["home", "policy", "settings", "begins", "events", "ends", "expect"];
/// The parts of a world file that a story may change; list items are matched by the second word.
const OF_THE_WORLD: &[(&str, &str)] = &[
    ("hosts", "name"),
    ("machines", "name"),
    ("guests", "vmid"),
    ("storages", "name"),
    ("backups", "id"),
    ("qdevice", ""),
    ("unseen_nodes", ""),
    ("tokens", "id"),
    ("shutdown_policy", ""),
    ("noout", ""),
    ("wait_for_all", ""),
    ("link_megabytes_per_second", ""),
];

/// Requests to `spot`.
const ASKS: &[&str] = &[
    "up",
    "down",
    "release",
    "drain",
    "undrain",
    "freeze",
    "unfreeze",
    "thaw",
    "test-wake",
    "prove",
];
/// The options of a request.
const BESIDE: &[&str] = &["by", "for", "from", "until", "because", "yes"];
/// A signal with several values changes to the next one after this time, and repeats.
const FLIPS_EVERY: Duration = Duration::from_secs(60);
/// The author of a request without `by`.
const DEFAULT_USER: &str = "owner";

/// A story that was read and can be played any number of times.
pub struct Story {
    /// The file name without `.yaml`.
    pub name: String,
    /// The comment at the top, line by line.
    pub head: Vec<String>,
    pub times: StoryCalendar,
    pub lasts: Duration,
    pub expects: Vec<Expectation>,
    world: Value,
    home_event: Vec<Scripted>,
    policy: PolicyUpdate,
    happens: Vec<(Duration, ScenarioEvent)>,
    mode: Mode,
    here: Here,
    doors: BTreeMap<String, Door>,
    signals: BTreeMap<String, Option<SignalValues>>,
    bundled: Option<BundledHome>,
}

/// The result of reading: all faults, and the story if none of them is an error.
pub struct ParsedStory {
    pub story: Option<Story>,
    pub faults: Vec<Diagnostic>,
}

/// Returns the bundle that `home:` names.
pub type BundleLoader<'b> = &'b dyn Fn(&str) -> Result<BundledHome, String>;

impl Story {
    pub fn read(file: &PolicyFile, bundles: BundleLoader<'_>) -> ParsedStory {
        let mut reader = Reader::new(&file.name, &file.text);
        let tree = yaml::tree_with_aliases(reader.text());
        reader.broken(tree.broken);
        let story = match &tree.root {
            Some(root) if reader.faults.is_empty() => {
                let at = Located { node: root, path: String::new(), key: 0..0 };
                StoryDraft::default().read(&mut reader, &at, bundles)
            }
            Some(_) => None,
            None => {
                let start = Position { span: 0..0, path: String::new() };
                reader.error(&start, "this file is empty", "write a story, or remove the file");
                None
            }
        };
        let refused = reader.faults.iter().any(|fault| fault.severity == Severity::Error);
        let name = file.name.rsplit('/').next().unwrap_or_default();
        let head = file.text.lines().take_while(|line| line.starts_with('#'));
        let head = head.map(|line| line.trim_start_matches(['#', ' ']).to_owned()).collect();
        let story = story.filter(|_| !refused).map(|story| Story {
            name: name.trim_end_matches(".yaml").to_owned(),
            head,
            ..story
        });
        ParsedStory { story, faults: reader.faults }
    }

    /// What happens in the home itself.
    pub(super) fn home_events(&self) -> impl Iterator<Item = &spot_sim::Event> {
        self.home_event.iter().map(|scripted| &scripted.event)
    }

    /// The home at the start of the story.
    pub fn home(&self) -> Scenario {
        let mut world = World::read(&self.world.to_string()).expect("it was read before");
        world.add_script(self.home_event.clone());
        let standing = |policy: &Policy| {
            let bundled = self.bundled.as_ref();
            let standing =
                bundled.map(|bundled| (bundled.initial_entries)(policy, self.times.begins));
            let mut standing = standing.unwrap_or_default();
            standing.extend(guest_nics(&world, policy));
            standing
        };
        Scenario {
            name: self.name.clone(),
            initial_entries: match &self.policy {
                PolicyUpdate::Valid { policy, .. } | PolicyUpdate::Remembered { policy, .. } => {
                    standing(policy)
                }
                PolicyUpdate::Refused { .. } => Vec::new(),
            },
            world,
            policy: self.policy.clone(),
            mode: self.mode,
            here: self.here.clone(),
            doors: self.doors.clone(),
            signals: self.signals.clone(),
            lasts: self.lasts,
            events: self.happens.clone(),
            truth: None,
        }
    }
}

/// What has been read so far; later parts refer to it.
#[derive(Default)]
struct StoryDraft {
    world: Value,
    /// The names in the cluster.
    hosts: BTreeSet<String>,
    /// The machines beside it.
    machines: BTreeSet<String>,
    /// The names in the story's policy.
    named: BTreeSet<String>,
    guests: BTreeSet<Vmid>,
    doors: BTreeMap<String, Door>,
    signals: BTreeMap<String, Option<SignalValues>>,
    hooks: BTreeSet<String>,
    /// The current policy, as text.
    policy: Map<String, Value>,
    policies: usize,
    home_event: Vec<Scripted>,
    happens: Vec<(Duration, ScenarioEvent)>,
}

impl StoryDraft {
    fn read(
        mut self,
        reader: &mut Reader<'_>,
        at: &Located<'_>,
        bundles: BundleLoader<'_>,
    ) -> Option<Story> {
        let mut known = KEYS.to_vec();
        known.extend(OF_THE_WORLD.iter().map(|(key, _)| key));
        let fields = reader.fields(at, &known)?;
        let bundled = self.home(reader, &fields, bundles)?;
        let policy = self.first_policy(reader, &fields, bundled.as_ref())?;
        let zone = self.policy.get("timezone").and_then(Value::as_str).and_then(zones::zone);
        let zone = zone.unwrap_or(TimeZone::UTC);
        let begins = fields.need(reader, "begins", times::FORM)?;
        let written = bundled.as_ref().map(|bundled| bundled.at);
        let times =
            reader.value(&begins, times::FORM, |text| StoryCalendar::read(text, zone, written))?;
        let ends = fields.need(reader, "ends", times::FORM)?;
        let lasts = reader.value(&ends, times::FORM, |text| times.after(text))?;
        if lasts.is_zero() {
            reader.error(&ends.place(), "the story ends as it begins", "write a later moment");
        }
        self.world["start"] = times.begins.to_string().into();
        self.world["timezone"] = times.zone.iana_name().into();
        self.check_world(reader, &fields)?;
        let (mode, here) = self.settings(reader, &fields, bundled.as_ref(), &times);
        if let Some(at) = fields.get(reader, "events") {
            for event in reader.list(&at, "write `events: []` where nothing happens")? {
                self.event(reader, &event, &times, lasts);
            }
        }
        self.happens.sort_by_key(|(at, _)| *at);
        let help = "write what must hold, such as `- { at: \"Mon 20:00\", off: [host2] }`";
        let expects = fields.need(reader, "expect", help)?;
        let expects = reader.list(&expects, help)?;
        let expects =
            expects.iter().filter_map(|at| self.expectation(reader, at, &times, lasts)).collect();
        let StoryDraft { world, doors, signals, home_event, happens, .. } = self;
        let (name, head) = (String::new(), Vec::new());
        let story = Story {
            name,
            head,
            times,
            lasts,
            expects,
            world,
            home_event,
            policy,
            happens,
            mode,
            here,
            doors,
            signals,
            bundled,
        };
        Some(story)
    }

    fn home(
        &mut self,
        reader: &mut Reader<'_>,
        fields: &Fields<'_>,
        bundles: BundleLoader<'_>,
    ) -> Option<Option<BundledHome>> {
        let shapes: Vec<&str> = SHAPES.iter().map(|(name, _)| *name).collect();
        let help = format!("write {}, or the path of a bundle", either(&shapes));
        let at = fields.need(reader, "home", &help)?;
        let name = reader.word(&at, &help)?;
        let shape = SHAPES.iter().find(|(shape, _)| *shape == name);
        let bundled = match shape {
            Some((_, text)) => {
                self.world = serde_yaml::from_str(text).expect("the shapes are tested");
                None
            }
            None => match bundles(name) {
                Ok(bundled) => {
                    self.world = bundled.world.clone();
                    Some(bundled)
                }
                Err(why) => {
                    reader.error(&at.place(), format!("`{name}` is no home: {why}"), help);
                    return None;
                }
            },
        };
        for (key, by) in OF_THE_WORLD {
            if let Some(at) = fields.get(reader, key) {
                merge(&mut self.world[*key], plain(at.node), by);
            }
        }
        let settings = fields.given("settings").map(|at| plain(at.node));
        if let Some(ways) = settings.as_ref().and_then(|settings| settings.get("ways")) {
            self.world["ways"] = ways.clone();
        }
        Some(bundled)
    }

    /// Checks the world file as a whole; a fault is reported at the part of the story that caused
    /// it.
    fn check_world(&mut self, reader: &mut Reader<'_>, fields: &Fields<'_>) -> Option<()> {
        match World::read(&self.world.to_string()) {
            Ok(world) => {
                self.hosts = world.hosts().map(|host| host.name.to_string()).collect();
                self.machines = world.machines().map(|machine| machine.name.to_string()).collect();
                self.guests = world.guests().map(|guest| guest.vmid).collect();
                Some(())
            }
            Err(why) => {
                let speaks = OF_THE_WORLD
                    .iter()
                    .find(|(key, _)| why.contains(&format!("`{key}")) && fields.has(key));
                let other = if why.contains("`ways") { "settings" } else { "home" };
                let key = speaks.map_or(other, |(key, _)| key);
                let place = fields.get(reader, key).map_or_else(|| fields.place(), |at| at.place());
                let help = "the example at the head of src/simulated/lib.rs shows every key";
                reader.error(&place, why, help);
                None
            }
        }
    }

    fn settings(
        &mut self,
        reader: &mut Reader<'_>,
        fields: &Fields<'_>,
        bundled: Option<&BundledHome>,
        times: &StoryCalendar,
    ) -> (Mode, Here) {
        let mut mode = Mode::Act;
        let first = self.hosts.first().filter(|_| self.world["standalone"] != true);
        let first = first.map_or(Here::Outside, |host| Here::Host(HostName::new(host)));
        let mut here = bundled.map_or(first, |bundled| bundled.here.clone());
        let settings = fields.get(reader, "settings");
        let known = ["mode", "here", "doors", "signals", "ways", "hooks"];
        let Some(fields) = settings.and_then(|at| reader.fields(&at, &known)) else {
            return (mode, here);
        };
        if let Some(at) = fields.get(reader, "mode") {
            let modes = [("dry-run", Mode::DryRun), ("act", Mode::Act), ("rehearse", Mode::DryRun)];
            mode = reader.one_of(&at, &modes).unwrap_or(mode);
        }
        if let Some(at) = fields.get(reader, "here") {
            let help = "write a host, `{ vmid: 105 }` or `outside`";
            here = match &at.node.value {
                yaml::Value::Map(_) => reader.fields(&at, &["vmid"]).and_then(|fields| {
                    let at = fields.need(reader, "vmid", help)?;
                    Some(Here::Guest(reader.value(&at, help, scalars::vmid)?))
                }),
                _ => match reader.word(&at, help) {
                    Some("outside") => Some(Here::Outside),
                    _ => self.host(reader, &at, false).map(Here::Host),
                },
            }
            .unwrap_or(here);
        }
        if let Some(at) = fields.get(reader, "doors")
            && let Some(doors) = reader.open_fields(&at)
        {
            for (name, at) in doors.all() {
                let door = self.door(reader, &at);
                self.doors.extend(door.map(|door| (name.to_owned(), door)));
            }
        }
        if let Some(at) = fields.get(reader, "hooks") {
            self.define_hooks(reader, &at);
        }
        if let Some(at) = fields.get(reader, "signals")
            && let Some(signals) = reader.open_fields(&at)
        {
            let first =
                |(name, at): (&str, Located<'_>)| (name.to_owned(), values(reader, &at, times));
            self.signals.extend(signals.all().map(first));
        }
        (mode, here)
    }

    /// The values of signals from `after` on.
    fn signal(
        &mut self,
        reader: &mut Reader<'_>,
        at: &Located<'_>,
        (after, lasts): (Duration, Duration),
        times: &StoryCalendar,
    ) -> Option<()> {
        for (name, at) in reader.open_fields(at)?.all() {
            if !self.signals.contains_key(name) {
                let help = format!("write `settings: {{ signals: {{ {name}: 0 }} }}`");
                reader.error(&at.key_place(), format!("this home has no signal `{name}`"), help);
                return None;
            }
            // The new values replace all later ones.
            let its = |event: &_| matches!(event, ScenarioEvent::Signal(it, _) if it == name);
            self.happens.retain(|(at, event)| *at < after || !its(event));
            let values: Vec<Option<SignalValues>> = match plain(at.node) {
                Value::Array(all) => {
                    all.iter().map(|one| answer(one).map(SignalValues::One)).collect()
                }
                _ => vec![values(reader, &at, times)],
            };
            let times = if values.len() > 1 { lasts.saturating_sub(after) } else { Duration::ZERO };
            let minutes = times.as_secs() / FLIPS_EVERY.as_secs();
            let values = (0..=minutes).zip(values.iter().cycle());
            self.happens.extend(values.map(|(minute, value)| {
                let at = after + Duration::from_secs(FLIPS_EVERY.as_secs() * minute);
                (at, ScenarioEvent::Signal(name.to_owned(), value.clone()))
            }));
        }
        Some(())
    }

    /// A door as in `spot.yaml`, without a token.
    fn door(&self, reader: &mut Reader<'_>, at: &Located<'_>) -> Option<Door> {
        let help = "write `{ guest: 200, idle: 20m }`, or a `host`";
        let fields = reader.fields(at, &["guest", "host", "idle"])?;
        let behind = match fields.get(reader, "guest") {
            Some(at) => {
                let word = reader.word(&at, help)?;
                DoorTarget::Guest(self.guest(reader, &at, word)?)
            }
            None => {
                let at = fields.need(reader, "host", help)?;
                DoorTarget::Host(self.host(reader, &at, false)?)
            }
        };
        let idle = fields.need(reader, "idle", help)?;
        Some(Door::new(behind, reader.positive_duration(&idle)?))
    }

    /// The policy at the start of the story.
    fn first_policy(
        &mut self,
        reader: &mut Reader<'_>,
        fields: &Fields<'_>,
        bundled: Option<&BundledHome>,
    ) -> Option<PolicyUpdate> {
        let at = match (bundled, fields.has("policy")) {
            (Some(bundled), false) => {
                self.policy.clone_from(&bundled.policy);
                fields.get(reader, "home")?
            }
            (Some(_) | None, _) => {
                let at =
                    fields.need(reader, "policy", "write a policy, as policy files have it")?;
                self.policy = plain(at.node).as_object().cloned().unwrap_or_default();
                at
            }
        };
        Some(self.policy_now(reader, &at))
    }

    /// The current policy, as its source would deliver it. A refused policy may be part of the
    /// story or a mistake, so the story is played and the refusal reported as a warning.
    fn policy_now(&mut self, reader: &mut Reader<'_>, at: &Located<'_>) -> PolicyUpdate {
        self.policies += 1;
        let name = format!("policy-{}", self.policies);
        let text = Value::Object(woken_before(self.policy.clone())).to_string();
        let reading = text::read(&[PolicyFile { name: name.clone(), text }]);
        let refused = reading.faults.into_iter().find(|fault| fault.severity == Severity::Error);
        match (reading.policy, refused) {
            (Some(policy), _) => {
                self.named.extend(policy.hosts().keys().map(HostName::to_string));
                PolicyUpdate::Valid { policy: Box::new(policy), commit: name.into() }
            }
            (None, fault) => {
                let fault = fault.expect("a policy is refused for a fault");
                let message = format!("spot refuses this policy: {}", fault.message);
                reader.warning(&place_of(at, &fault.path), message, fault.help);
                PolicyUpdate::Refused { sentence: fault.message }
            }
        }
    }

    fn event(
        &mut self,
        reader: &mut Reader<'_>,
        at: &Located<'_>,
        times: &StoryCalendar,
        lasts: Duration,
    ) -> Option<()> {
        let fields = reader.open_fields(at)?;
        let when = fields.need(reader, "at", times::FORM)?;
        let after = moment(reader, &when, times, lasts)?;
        let happens: Vec<(&str, Located<'_>)> =
            fields.all().filter(|(key, _)| *key != "at" && !BESIDE.contains(key)).collect();
        let [(what, at)] = &happens[..] else {
            let help = "write one thing that happens beside `at`, such as `press: host2`";
            let message = format!("{} things happen here", happens.len());
            reader.error(&fields.place(), message, help);
            return None;
        };
        if ASKS.contains(what) {
            return self.ask(reader, &fields, what, at, after, times);
        }
        for (key, at) in fields.all().filter(|(key, _)| BESIDE.contains(key)) {
            let help = format!("it stands beside {}", either(ASKS));
            reader.error(
                &at.key_place(),
                format!("this event has no command, so `{key}` has no effect"),
                help,
            );
        }
        match *what {
            "policy" => {
                let changes = plain(at.node);
                let Some(changes) = changes.as_object() else {
                    let help = "write the keys that replace those of the policy in force";
                    reader.error(&at.place(), "a policy is a mapping", help);
                    return None;
                };
                self.policy.extend(changes.clone());
                let news = self.policy_now(reader, at);
                self.happens.push((after, ScenarioEvent::Policy(news)));
            }
            "door" => {
                let name = reader.word(at, "write the name of a door")?;
                if !self.doors.contains_key(name) {
                    let help = "write it into `settings: { doors: … }`";
                    reader.error(&at.place(), format!("this home has no door `{name}`"), help);
                    return None;
                }
                self.happens.push((after, ScenarioEvent::Visit(name.to_owned())));
            }
            "signal" => self.signal(reader, at, (after, lasts), times)?,
            "hook_fails" => self.hook_fails(reader, at, after)?,
            "hook_works" => self.hook_works(reader, at, after)?,
            "service_down" => {
                let lasting = reader.positive_duration(at)?;
                self.happens.push((after, ScenarioEvent::Down { lasting }));
            }
            _ => self.home_event(reader, what, at, after)?,
        }
        Some(())
    }

    /// An event in the home itself.
    fn home_event(
        &mut self,
        reader: &mut Reader<'_>,
        what: &str,
        at: &Located<'_>,
        after: Duration,
    ) -> Option<()> {
        let words = spot_sim::events();
        if !words.contains(&what) {
            let message = format!("nothing that happens is called `{what}`");
            let help = match nearest(what, words.iter().chain(ASKS).copied()) {
                Some(near) => format!("did you mean `{near}`?"),
                None => format!("write {}", either(&[ASKS, words].concat())),
            };
            reader.error(&at.key_place(), message, help);
            return None;
        }
        let value = plain(at.node);
        let mut line = Map::new();
        line.insert(what.to_owned(), value.clone());
        let event: spot_sim::Event = match serde_json::from_value(Value::Object(line)) {
            Ok(event) => event,
            Err(why) => {
                let help = "docs/reference/stories.md has an example of each event";
                reader.error(&at.place(), format!("`{what}` does not take this: {why}"), help);
                return None;
            }
        };
        for host in event.hosts() {
            if self.machines.contains(host.as_str()) && !event.takes_machines() {
                let help = "docs/reference/stories.md names the events of machines";
                reader.error(&at.place(), format!("`{what}` cannot happen to a machine"), help);
                return None;
            }
            if !self.hosts.contains(host.as_str()) && !self.machines.contains(host.as_str()) {
                self.unknown_host(reader, at, host.as_str(), &self.hosts);
                return None;
            }
        }
        if let spot_sim::Event::CreateGuest(guest) = &event {
            self.guests.insert(guest.vmid);
        }
        let guest = match &value {
            Value::Number(number) if what != "expected_votes" => number.as_u64(),
            value => value["guest"].as_u64(),
        };
        if let Some(guest) = guest {
            self.guest(reader, at, &guest.to_string())?;
        }
        if let spot_sim::Event::Knock(_) = &event {
            // A wake-up packet triggers a turn at once.
            self.happens.push((after, ScenarioEvent::Custom(Rc::new(|_| ()))));
        }
        self.home_event.push(Scripted::after(after, event));
        Some(())
    }

    fn ask(
        &mut self,
        reader: &mut Reader<'_>,
        fields: &Fields<'_>,
        want: &str,
        at: &Located<'_>,
        after: Duration,
        times: &StoryCalendar,
    ) -> Option<()> {
        let by = match fields.get(reader, "by") {
            Some(at) => reader.word(&at, "write who asks")?.to_owned(),
            None => DEFAULT_USER.to_owned(),
        };
        let confirmed = match fields.get(reader, "yes") {
            Some(at) => reader.yes_or_no(&at)?,
            None => false,
        };
        let for_seconds = match fields.get(reader, "for") {
            Some(at) => Some(reader.positive_duration(&at)?.as_secs()),
            None => None,
        };
        let mut instant = |key| match fields.get(reader, key) {
            Some(at) => {
                let after = reader.value(&at, times::FORM, |text| times.after(text))?;
                Some(Some(times.begins + after))
            }
            None => Some(None),
        };
        let (from, until) = (instant("from")?, instant("until")?);
        let because = match fields.get(reader, "because") {
            Some(at) => Some(reader.word(&at, "write what for")?.to_owned()),
            None => None,
        };
        let mut hosts = Vec::new();
        let mut guest = None;
        for one in reader.list_or_one(at, "write a host or a list of hosts")? {
            let word = reader.word(&one, "write a host")?;
            if want == "up" && word.bytes().all(|byte| byte.is_ascii_digit()) {
                guest = Some(self.guest(reader, &one, word)?.into());
            } else {
                hosts.push(self.host(reader, &one, true)?);
            }
        }
        let asks = match want {
            "up" => {
                let alone = false;
                vec![Command::Up { hosts, guest, from, until, for_seconds, because, alone }]
            }
            "down" => {
                let leave_others = false;
                vec![Command::Down { hosts, until, for_seconds, leave_others }]
            }
            _ => {
                let one = |host| match want {
                    "release" => Command::Release { host },
                    "drain" => Command::Drain { host, leave_others: false },
                    "undrain" => Command::Undrain { host },
                    "freeze" => Command::Freeze { host },
                    "unfreeze" | "thaw" => Command::Unfreeze { host },
                    _ => Command::TestWake { host },
                };
                hosts.into_iter().map(one).collect()
            }
        };
        let asked =
            asks.into_iter().map(|ask| ScenarioEvent::Command { ask, by: by.clone(), confirmed });
        self.happens.extend(asked.map(|event| (after, event)));
        Some(())
    }

    fn expectation(
        &self,
        reader: &mut Reader<'_>,
        at: &Located<'_>,
        times: &StoryCalendar,
        lasts: Duration,
    ) -> Option<Expectation> {
        let known = [
            "at",
            "from",
            "until",
            "on",
            "off",
            "running",
            "stopped",
            "saved",
            "told",
            "or",
            "at_most",
            "of",
            "backed_up",
            "on_for",
            "warned",
            "hooks",
        ];
        let fields = reader.fields(at, &known)?;
        let moment_of = |reader: &mut Reader<'_>, key: &str, otherwise: Duration| match fields
            .get(reader, key)
        {
            Some(at) => moment(reader, &at, times, lasts),
            None => Some(otherwise),
        };
        let mut expects = Expectation::default();
        let at_once = fields.has("at");
        if at_once {
            expects.from = moment_of(reader, "at", Duration::ZERO)?;
            expects.until = expects.from;
            for key in ["from", "until"].iter().filter(|key| fields.has(key)) {
                let help = "write a moment (`at`) or a time that lasts (`from`, `until`)";
                reader.error(&fields.place(), format!("`at` and `{key}` stand together"), help);
            }
        } else {
            expects.from = moment_of(reader, "from", Duration::ZERO)?;
            expects.until = moment_of(reader, "until", lasts)?;
            if expects.until < expects.from {
                let help = "a story is shorter than a week, so each moment comes once";
                reader.error(&fields.place(), "this ends before it begins", help);
            }
        }
        for key in ["told", "or"].iter().filter(|key| !at_once && fields.has(key)) {
            let help = "write `at:` a moment";
            reader.error(&fields.place(), format!("`{key}` is judged at a moment"), help);
        }
        for (key, state) in [
            ("on", ExpectedState::On as fn(HostName) -> ExpectedState),
            ("off", ExpectedState::Off),
        ] {
            for at in self.listed(reader, &fields, key) {
                expects.states.extend(self.host(reader, &at, false).map(state));
            }
        }
        if let Some(at) = fields.get(reader, "running") {
            match &at.node.value {
                yaml::Value::Map(_) => {
                    for (word, at) in reader.open_fields(&at)?.all() {
                        let guest = self.guest(reader, &at, word);
                        let host = self.host(reader, &at, false);
                        let both = guest.zip(host);
                        expects.states.extend(
                            both.map(|(guest, host)| ExpectedState::Running(guest, Some(host))),
                        );
                    }
                }
                _ => {
                    for guest in self.guests_at(reader, &fields, "running") {
                        expects.states.push(ExpectedState::Running(guest, None));
                    }
                }
            }
        }
        let stopped = self.guests_at(reader, &fields, "stopped");
        expects.states.extend(stopped.into_iter().map(ExpectedState::Stopped));
        let saved = self.guests_at(reader, &fields, "saved");
        expects.states.extend(saved.into_iter().map(ExpectedState::Saved));
        expects.told = self.subjects(reader, &fields, "told");
        expects.of = self.subjects(reader, &fields, "of").into_iter().collect();
        if let Some(at) = fields.get(reader, "or") {
            expects.or_told = reader.one_of(&at, &[("told", true)])?;
        }
        if let Some(at) = fields.get(reader, "at_most") {
            let words: Vec<&str> = COUNTS.iter().map(|(word, _)| *word).collect();
            let counts = reader.fields(&at, &words)?;
            for (word, count) in COUNTS {
                if let Some(at) = counts.get(reader, word) {
                    let most = reader
                        .value(&at, "write a number", |text| scalars::whole(text, 0, u32::MAX))?;
                    expects.at_most.push((count, u64::from(most)));
                }
            }
        }
        self.totals(reader, &fields, &mut expects);
        let no_totals =
            expects.backed_up.is_empty() && expects.on_for.is_empty() && expects.warned.is_empty();
        if let Some(at) = fields.get(reader, "hooks") {
            expects.hooks = Some(self.expected_hooks(reader, &at, at_once)?);
        } else if no_totals
            && expects.states.is_empty()
            && expects.told.is_empty()
            && expects.at_most.is_empty()
        {
            let help = "write what must hold, such as `off: [host2]`";
            reader.error(&fields.place(), "this expects nothing", help);
        }
        Some(expects)
    }

    fn listed<'n>(
        &self,
        reader: &mut Reader<'_>,
        fields: &Fields<'n>,
        key: &str,
    ) -> Vec<Located<'n>> {
        let at = fields.get(reader, key);
        at.and_then(|at| reader.list_or_one(&at, "write a list")).unwrap_or_default()
    }

    fn guests_at(&self, reader: &mut Reader<'_>, fields: &Fields<'_>, key: &str) -> Vec<Vmid> {
        let mut guests = Vec::new();
        for at in self.listed(reader, fields, key) {
            let word = reader.word(&at, "write the number of a guest");
            guests.extend(word.and_then(|word| self.guest(reader, &at, word)));
        }
        guests
    }

    /// A list of hosts and guests; guests are given by number.
    fn subjects(&self, reader: &mut Reader<'_>, fields: &Fields<'_>, key: &str) -> Vec<Subject> {
        let mut all = Vec::new();
        for at in self.listed(reader, fields, key) {
            let Some(word) = reader.word(&at, "write a host or the number of a guest") else {
                continue;
            };
            all.extend(if word.bytes().all(|byte| byte.is_ascii_digit()) {
                self.guest(reader, &at, word).map(Subject::Guest)
            } else {
                self.host(reader, &at, false).map(Subject::Host)
            });
        }
        all
    }

    /// A host of the cluster or a machine; with `named`, also a name that only a policy uses.
    fn host(&self, reader: &mut Reader<'_>, at: &Located<'_>, named: bool) -> Option<HostName> {
        let word = reader.word(at, "write a host")?;
        if self.hosts.contains(word)
            || self.machines.contains(word)
            || named && self.named.contains(word)
        {
            return Some(HostName::new(word));
        }
        self.unknown_host(reader, at, word, &self.hosts);
        None
    }

    fn unknown_host(
        &self,
        reader: &mut Reader<'_>,
        at: &Located<'_>,
        word: &str,
        known: &BTreeSet<String>,
    ) {
        let known: Vec<&str> = known.iter().map(String::as_str).collect();
        let help = match nearest(word, known.iter().copied()) {
            Some(near) => format!("did you mean `{near}`?"),
            None => format!("write {}", either(&known)),
        };
        reader.error(&at.place(), format!("this home has no host `{word}`"), help);
    }

    fn guest(&self, reader: &mut Reader<'_>, at: &Located<'_>, word: &str) -> Option<Vmid> {
        match scalars::vmid(word) {
            Ok(guest) if self.guests.contains(&guest) => Some(guest),
            Ok(guest) => {
                let known: Vec<String> = self.guests.iter().map(Vmid::to_string).collect();
                let message = format!("this home has no guest {guest}");
                reader.error(&at.place(), message, format!("there are {}", known.join(", ")));
                None
            }
            Err(ValueError { message, help }) => {
                reader.error(&at.place(), message, help);
                None
            }
        }
    }
}

fn moment(
    reader: &mut Reader<'_>,
    at: &Located<'_>,
    times: &StoryCalendar,
    lasts: Duration,
) -> Option<Duration> {
    let after = reader.value(at, times::FORM, |text| times.after(text))?;
    if after > lasts {
        let ends = times.shown(lasts);
        let message = format!("this lies outside of the story, which ends {ends}");
        reader.error(&at.place(), message, "write an earlier moment, or a later `ends`");
        return None;
    }
    Some(after)
}

/// What a signal's source gives: one value, or a list such as `{ "Mon 22:00": 0.30 }`, in which
/// each value holds until the next, and the last for a day.
fn values(
    reader: &mut Reader<'_>,
    at: &Located<'_>,
    times: &StoryCalendar,
) -> Option<SignalValues> {
    let Value::Object(given) = plain(at.node) else {
        return answer(&plain(at.node)).map(SignalValues::One);
    };
    // A source as in `spot.yaml`, which a story cannot read.
    if given.contains_key("url") || given.contains_key("nut") {
        return None;
    }
    let price = |(time, value): (&String, &Value)| Some((times.after(time).ok()?, value.as_f64()?));
    let Some(mut prices) = given.iter().map(price).collect::<Option<Vec<_>>>() else {
        let help = "write times and numbers: `{ \"Mon 22:00\": 0.30, \"Tue 01:00\": 0.10 }`";
        reader.error(&at.place(), "this is no list of prices", help);
        return None;
    };
    prices.sort_by_key(|(after, _)| *after);
    let ends = prices.iter().skip(1).map(|(after, _)| Some(*after)).chain([None]);
    let period = |((from, value), until): (&(Duration, f64), Option<Duration>)| {
        let until = until.unwrap_or(*from + Duration::from_hours(24));
        Period { from: times.begins + *from, until: times.begins + until, value: *value }
    };
    Some(SignalValues::List(prices.iter().zip(ends).map(period).collect()))
}

/// The value of a source; `None` if it cannot be read, or if only its location is given, as in
/// `spot.yaml`.
fn answer(value: &Value) -> Option<String> {
    match value {
        Value::Null | Value::Array(_) | Value::Object(_) => None,
        Value::String(text) => Some(text.clone()),
        Value::Bool(_) | Value::Number(_) => Some(value.to_string()),
    }
}

/// Converts a value to JSON; plain words are read as YAML 1.2 defines them.
fn plain(node: &Node) -> Value {
    match &node.value {
        yaml::Value::Scalar { .. } if node.is_nothing() => Value::Null,
        yaml::Value::Scalar { text, plain: true } => match text.as_str() {
            "true" => true.into(),
            "false" => false.into(),
            _ => match text.parse::<serde_json::Number>() {
                Ok(number) => Value::Number(number),
                Err(_) => text.as_str().into(),
            },
        },
        yaml::Value::Scalar { text, plain: false } => text.as_str().into(),
        yaml::Value::List(nodes) => nodes.iter().map(plain).collect(),
        yaml::Value::Map(entries) => {
            let entry = |entry: &yaml::Entry| (entry.key.clone(), plain(&entry.node));
            Value::Object(entries.iter().map(entry).collect())
        }
        yaml::Value::Refused => Value::Null,
    }
}

/// Merges `over` into `base`. List items are matched by the key `name`.
fn merge(base: &mut Value, over: Value, name: &str) {
    let (Value::Array(base), Value::Array(changes)) = (&mut *base, &over) else {
        *base = over;
        return;
    };
    for change in changes {
        let same = |one: &&mut Value| !change[name].is_null() && one[name] == change[name];
        match (base.iter_mut().find(same), change) {
            (Some(Value::Object(one)), Value::Object(change)) => one.extend(change.clone()),
            (_, change) => base.push(change.clone()),
        }
    }
}

/// The place in the story to which a path leads from `at`, or the last part of the path that
/// exists.
fn place_of(at: &Located<'_>, path: &str) -> Position {
    let path = path.trim_start_matches('.');
    let next = match &at.node.value {
        yaml::Value::Map(entries) => entries.iter().find_map(|entry| {
            let rest = path.strip_prefix(entry.key.as_str())?;
            let whole = rest.is_empty() || rest.starts_with(['.', '[']);
            whole.then_some((&entry.node, format!(".{}", entry.key), entry.key_span.clone(), rest))
        }),
        yaml::Value::List(nodes) => path.strip_prefix('[').and_then(|rest| {
            let (index, rest) = rest.split_once(']')?;
            let node = nodes.get(index.parse::<usize>().ok()?)?;
            Some((node, format!("[{index}]"), node.span.clone(), rest))
        }),
        yaml::Value::Scalar { .. } | yaml::Value::Refused => None,
    };
    match next {
        Some((node, step, key, rest)) => {
            place_of(&Located { node, path: format!("{}{step}", at.path), key }, rest)
        }
        None => at.place(),
    }
}

/// The network cards of guests: `spot` has read the addresses that wake-up packets may be for.
fn guest_nics(world: &World, policy: &Policy) -> Vec<Entry> {
    let knocked = |guest: &&spot_sim::guests::Guest| {
        let (vmid, kind, tags) = (guest.vmid, guest.kind, &guest.tags());
        let (name, pool) = (Some(guest.name.as_str()), guest.pool());
        let rule = policy.guest_rule(&GuestTraits { vmid, kind, name, tags, pool });
        rule.is_some_and(|rule| rule.knock)
    };
    let card = |guest: &spot_sim::guests::Guest| {
        let macs = world.mac_of(guest.vmid).into_iter().collect();
        Entry::GuestCards { guest: guest.vmid, macs }
    };
    world.guests().filter(knocked).map(card).collect()
}

/// `spot` has already seen each host wake, unless the policy says `proven: false`.
fn woken_before(mut policy: Map<String, Value>) -> Map<String, Value> {
    let hosts = policy.get_mut("hosts").and_then(Value::as_object_mut);
    for host in hosts.into_iter().flat_map(Map::values_mut).filter_map(Value::as_object_mut) {
        let by = host.get("wake").is_some_and(|wake| wake.get("by").is_some());
        let wakes =
            (by || host.contains_key("mac")).then(|| host.entry("wake").or_insert(json!({})));
        if let Some(wake) = wakes.and_then(Value::as_object_mut) {
            wake.entry("proven").or_insert(true.into());
        }
    }
    policy
}
