//! Draws a short sequence of commands, and writes it as a story.

use std::time::Duration;

use fastrand::Rng;
use spot_model::Vmid;

/// This guest runs in every window of its host …
pub const USUAL_GUEST: Vmid = Vmid(130);
/// … and this one in none.
pub const SPARE_GUEST: Vmid = Vmid(131);
/// This guest moves between the two sleeping hosts of [`Home::TwoHosts`].
const MOVING_GUEST: Vmid = Vmid(132);
const PEOPLE: [&str; 2] = ["anna", "ben"];

// All times count from Monday at 00:00.
const DAY: Duration = Duration::from_hours(24);
/// By the end of this first window, `spot` has seen what usually runs.
pub const STORY_BEGINS: Duration = Duration::from_mins(18 * 60 + 50);
const WINDOW_OPENS: Duration = Duration::from_hours(17);
/// The second sleeping host has a window of one hour.
const SHORT_WINDOW_OPENS: Duration = Duration::from_hours(20);
/// In the window, shortly before its end, while the host is off, and shortly before the next one.
const FIRST_COMMAND_AT_MINUTE: [u64; 4] = [19 * 60, 22 * 60 + 40, 35 * 60, 39 * 60 + 30];
/// Mostly early enough for a request or booking to reach across the end of the evening.
const FIRST_COMMAND_FOR_TWO_HOSTS: [u64; 4] = [19 * 60, 21 * 60 + 10, 22 * 60, 39 * 60 + 30];

/// The time between a command and what follows it at once.
const MOMENT: Duration = Duration::from_secs(30);
const RESTART_TAKES: Duration = Duration::from_secs(20);
/// A person migrates the guest this long after the other events of a step.
const MIGRATES_AFTER: Duration = Duration::from_mins(4);
/// How long a requested guest runs before `down --guest`.
const GUEST_RUNS_FOR: Duration = Duration::from_mins(10);
/// A step with a restart and two undos is over after this time.
const STEP_TAKES: Duration = Duration::from_mins(3);
/// The length of a lease without `--for`.
const DEFAULT_LEASE: Duration = Duration::from_hours(4);
/// A host whose last instruction ends this long before its window sleeps in between.
const SLEEP_BEFORE_WINDOW: Duration = Duration::from_mins(90);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verb {
    Up,
    Down,
    /// `spot down --all`, which reaches the service with the names of both sleeping hosts.
    DownAll,
    /// `spot skip`. Its order has the times of the window that it must find.
    SkipNext,
    SkipDay,
    Undo,
    Release,
    Drain,
    Undrain,
}

/// A command for a sleeping host, or for a guest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Order {
    pub verb: Verb,
    pub by: &'static str,
    /// For a command that names a guest, the host that its undo names.
    pub host: &'static str,
    pub guest: Option<Vmid>,
    pub from: Option<Duration>,
    pub length: Option<Duration>,
    pub yes: bool,
}

/// What the same person does right after a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sequel {
    Nothing,
    Undo,
    UndoTwice,
    RepeatAndUndo,
    StopGuest,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Step {
    pub at: Duration,
    pub order: Order,
    pub sequel: Sequel,
    /// The commands of the sequel have `--yes`, except a repetition, which is the same command.
    pub confirms_sequel: bool,
    /// The service restarts between the command and its sequel.
    pub restarts: bool,
    /// Afterwards a person tries to migrate the moving guest to this host.
    pub migrates_to: Option<&'static str>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Home {
    Single,
    Reference,
    /// Two hosts sleep, and one guest prefers both.
    TwoHosts,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sequence {
    pub home: Home,
    pub steps: Vec<Step>,
}

impl Order {
    fn plain(verb: Verb, by: &'static str, host: &'static str) -> Order {
        Order { verb, by, host, guest: None, from: None, length: None, yes: false }
    }

    fn draw(rng: &mut Rng, home: Home, at: Duration) -> Order {
        use Verb::{Down, Drain, Release, Undo, Undrain, Up};

        let has_two_hosts = home == Home::TwoHosts;
        let mut verbs = vec![Up, Up, Up, Up, Up, Up, Down, Down, Down, Undo, Release, Drain];
        if has_two_hosts {
            verbs.extend([Up, Up, Drain, Undrain]);
        }
        let plain =
            Order::plain(choose(rng, &verbs), choose(rng, &PEOPLE), choose(rng, home.hosts()));
        let verb = plain.verb;
        let mut order = Order { yes: rng.bool(), ..plain };

        let percent_for_guests = match verb {
            Up if has_two_hosts => 75,
            Up => 50,
            Down => 15,
            _ => return order,
        };
        if rng.u8(..100) < percent_for_guests {
            order.guest = Some(choose(rng, home.guests()));
        }
        if order.stops_guest() {
            return order;
        }

        // Whole hours, so that two bookings sometimes begin together.
        if rng.u8(..100) < if has_two_hosts { 40 } else { 20 } {
            order.from = Some(Duration::from_hours(at.as_secs() / 3600 + rng.u64(2..=3)));
        }
        if rng.u8(..100) < 65 || (verb == Down && order.from.is_some()) {
            order.length = Some(Duration::from_mins(choose(rng, &[20, 60, 180, 480])));
        }
        order
    }

    /// A `skip`, or in a home with two sleeping hosts perhaps a `down --all`.
    fn draw_shortcut(rng: &mut Rng, home: Home, at: Duration) -> Order {
        let by = choose(rng, &PEOPLE);
        let host = choose(rng, home.hosts());
        if home == Home::TwoHosts && rng.u8(..3) > 0 {
            let length = choose(rng, &[None, Some(60), Some(480)]).map(Duration::from_mins);
            let later = Duration::from_hours(at.as_secs() / 3600 + 2);
            let from = (length.is_some() && rng.bool()).then_some(later);
            return Order {
                from,
                length,
                yes: rng.bool(),
                ..Order::plain(Verb::DownAll, by, host)
            };
        }

        let (mut opens, hours) =
            if host == home.hosts()[0] { (WINDOW_OPENS, 6) } else { (SHORT_WINDOW_OPENS, 1) };
        while opens <= at {
            opens += DAY;
        }
        let plain = Order::plain(choose(rng, &[Verb::SkipNext, Verb::SkipDay]), by, host);
        Order { from: Some(opens), length: Some(Duration::from_hours(hours)), ..plain }
    }

    /// Whether it is an `up`, a `down`, a `skip` or a `drain` that leaves an instruction.
    pub fn instructs(&self) -> bool {
        matches!(self.verb, Verb::Up | Verb::Drain) || self.keeps_off()
    }

    pub fn keeps_off(&self) -> bool {
        use Verb::{Down, DownAll, SkipDay, SkipNext};
        matches!(self.verb, Down | DownAll | SkipNext | SkipDay) && !self.stops_guest()
    }

    pub fn requests_guest(&self) -> bool {
        self.verb == Verb::Up && self.guest.is_some()
    }

    pub fn stops_guest(&self) -> bool {
        self.verb == Verb::Down && self.guest.is_some()
    }

    /// Whether the same person typed the same command, with or without `--yes`.
    pub fn repeats(&self, earlier: &Order) -> bool {
        if self.verb == Verb::DownAll {
            return Order { verb: Verb::Down, ..*self }.repeats(earlier);
        }
        if earlier.verb == Verb::DownAll {
            return self.repeats(&Order { verb: Verb::Down, host: self.host, ..*earlier });
        }

        let host = if self.guest.is_some() { self.host } else { earlier.host };
        *self == Order { yes: self.yes, host, ..*earlier }
    }

    /// As an event of a story, without its time.
    pub fn written(&self) -> String {
        let verb = format!("{:?}", self.verb).to_lowercase();
        let target = self.guest.map_or(self.host.to_owned(), |guest| guest.to_string());
        let (command, from, length) = match self.verb {
            Verb::DownAll => {
                (format!("down: {:?}", Home::TwoHosts.hosts()), self.from, self.length)
            }
            Verb::SkipNext => (format!("skip: {target}"), None, None),
            Verb::SkipDay => (format!("skip: {target}"), self.from, None),
            _ => (format!("{verb}: {target}"), self.from, self.length),
        };

        let mut words = vec![command];
        words.extend(from.map(|from| format!("from: \"{}\"", clock_time(from))));
        words.extend(length.map(|length| format!("for: {}m", length.as_secs() / 60)));
        words.push(format!("by: {}", self.by));
        words.extend(self.yes.then(|| "yes: true".to_owned()));
        words.join(", ")
    }
}

impl Step {
    fn draw(rng: &mut Rng, home: Home, at: Duration) -> Step {
        let order = Order::draw(rng, home, at);
        Step::draw_around(rng, home, at, order)
    }

    fn draw_around(rng: &mut Rng, home: Home, at: Duration, order: Order) -> Step {
        let mut sequels = vec![Sequel::Nothing; 3];
        // A request must stand for a while if its guest is to move meanwhile.
        if home == Home::TwoHosts {
            sequels.extend([Sequel::Nothing; 3]);
        }
        if order.instructs() {
            sequels.extend([Sequel::Undo, Sequel::Undo, Sequel::RepeatAndUndo]);
        }
        if order.from.is_none() && order.requests_guest() {
            sequels.extend([Sequel::StopGuest, Sequel::StopGuest]);
        } else if order.from.is_none() && order.keeps_off() {
            sequels.push(Sequel::UndoTwice);
        }
        let sequel = choose(rng, &sequels);

        let confirms_sequel = rng.bool() && sequel != Sequel::UndoTwice;
        let migrates = home == Home::TwoHosts && rng.u8(..4) == 0;
        let migrates_to = migrates.then(|| choose(rng, home.hosts()));
        Step { at, order, sequel, confirms_sequel, restarts: rng.u8(..4) == 0, migrates_to }
    }

    /// Its command and those of its sequel, each with its time.
    pub fn orders(&self) -> Vec<(Duration, Order)> {
        let Order { by, host, guest, from, .. } = self.order;
        let yes = self.confirms_sequel;
        let undo = Order { from, yes, ..Order::plain(Verb::Undo, by, host) };
        let next = self.at + if self.restarts { MOMENT * 3 } else { MOMENT };

        let sequel = match self.sequel {
            Sequel::Nothing => vec![],
            Sequel::Undo => vec![(next, undo)],
            Sequel::UndoTwice => vec![(next, undo), (next + MOMENT, undo)],
            Sequel::RepeatAndUndo => vec![(next, self.order), (next + MOMENT, undo)],
            Sequel::StopGuest => {
                let stop = Order { guest, yes, ..Order::plain(Verb::Down, by, host) };
                vec![(self.at + GUEST_RUNS_FOR, stop)]
            }
        };
        [vec![(self.at, self.order)], sequel].concat()
    }

    fn ends(&self) -> Duration {
        let waits = if self.sequel == Sequel::StopGuest { GUEST_RUNS_FOR } else { Duration::ZERO };
        let migration = if self.migrates_to.is_some() { MIGRATES_AFTER } else { Duration::ZERO };
        self.at + waits + STEP_TAKES + migration
    }
}

impl Home {
    /// The hosts that get commands.
    pub fn hosts(self) -> &'static [&'static str] {
        match self {
            Home::Single => &["host1"],
            Home::Reference => &["host2"],
            Home::TwoHosts => &["host2", "host3"],
        }
    }

    /// The guests that get commands.
    fn guests(self) -> &'static [Vmid] {
        match self {
            Home::Single | Home::Reference => &[USUAL_GUEST, SPARE_GUEST],
            Home::TwoHosts => &[MOVING_GUEST],
        }
    }

    fn written(self) -> String {
        let host = self.hosts()[0];
        let (shape, storage, hosts) = match self {
            Home::Single => ("single", "local-lvm", SINGLE_HOSTS),
            Home::Reference => ("reference", "nas", REFERENCE_HOSTS),
            Home::TwoHosts => return home_of_moving_guest(),
        };
        let guest = format!("kind: vm, host: {host}, disks: [{{ storage: {storage} }}]");
        format!(
            r#"home: {shape}
guests:
  - {{ vmid: {USUAL_GUEST}, {guest} }}
  - {{ vmid: {SPARE_GUEST}, {guest}, state: stopped }}
policy:
  timezone: Europe/Berlin
  hosts:{hosts}
  guests: [{{ match: {{ any: true }}, otherwise: shutdown }}]
  policies: [{{ name: evening, hosts: [{host}], run: [{{ from: "17:00", to: "23:00" }}] }}]
"#
        )
    }
}

fn home_of_moving_guest() -> String {
    format!(
        r#"home: reference
guests: [{{ vmid: {MOVING_GUEST}, kind: vm, host: host2, disks: [{{ storage: nas }}] }}]
policy:
  timezone: Europe/Berlin
  hosts:{REFERENCE_HOSTS}
  guests:
    - {{ match: {{ vmid: {MOVING_GUEST} }}, prefer: [host3, host2], otherwise: shutdown }}
    - {{ match: {{ any: true }}, otherwise: shutdown }}
  policies:
    - {{ name: evening, hosts: [host2], run: [{{ from: "17:00", to: "23:00" }}] }}
    - {{ name: games, hosts: [host3], run: [{{ from: "20:00", to: "21:00" }}] }}
"#
    )
}

const SINGLE_HOSTS: &str = r#"
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }"#;
const REFERENCE_HOSTS: &str = r#"
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }"#;

impl Sequence {
    pub fn draw(seed: u64) -> Sequence {
        let rng = &mut Rng::with_seed(seed);
        // The homes take turns, so that even a small sample has each of them.
        let home = match seed % 4 {
            0 => Home::Single,
            2 => Home::Reference,
            _ => Home::TwoHosts,
        };
        let first = if home == Home::TwoHosts {
            FIRST_COMMAND_FOR_TWO_HOSTS
        } else {
            FIRST_COMMAND_AT_MINUTE
        };

        let mut at = Duration::from_mins(choose(rng, &first));
        let mut steps = Vec::new();
        for _ in 0..rng.usize(3..=7) {
            let step = Step::draw(rng, home, clear_of_openings(at));
            at = step.ends() + Duration::from_mins(choose(rng, &[0, 0, 0, 5, 25, 70]));
            steps.push(step);
        }
        Sequence { home, steps }
    }

    /// The same with a `skip` or a `down --all` before one of its steps.
    pub fn with_shortcut(mut self, seed: u64) -> Sequence {
        let rng = &mut Rng::with_seed(!seed);
        let place = rng.usize(..self.steps.len());
        let at = self.steps[place].at;
        let order = Order::draw_shortcut(rng, self.home, at);
        self.steps.insert(place, Step::draw_around(rng, self.home, at, order));

        let mut free_from = at;
        for step in &mut self.steps[place..] {
            step.at = clear_of_openings(step.at.max(free_from));
            free_from = step.ends();
        }
        self
    }

    /// The same without the commands for guests.
    pub fn without_requests(&self) -> Sequence {
        let steps = self.steps.iter().filter(|step| step.order.guest.is_none()).copied().collect();
        Sequence { home: self.home, steps }
    }

    /// When the last command has been answered.
    pub fn ends(&self) -> Duration {
        self.steps.last().map_or(STORY_BEGINS, Step::ends)
    }

    fn drains(&self) -> bool {
        self.steps.iter().any(|step| step.order.verb == Verb::Drain)
    }

    /// When all instructions have ended, except drains.
    pub fn expired_at(&self) -> Duration {
        self.steps
            .iter()
            .map(|Step { at, order, .. }| {
                order.from.unwrap_or(*at) + order.length.unwrap_or(DEFAULT_LEASE)
            })
            .fold(self.ends(), Duration::max)
    }

    /// Half an hour into the first window that follows a sleep after all instructions have ended.
    /// A drain restores what ran, so it disturbs the window after it too.
    pub fn undisturbed_at(&self) -> Duration {
        let asleep = self.expired_at() + SLEEP_BEFORE_WINDOW;
        let mut opens = WINDOW_OPENS;
        while opens < asleep {
            opens += DAY;
        }
        if self.drains() {
            opens += DAY;
        }
        opens + Duration::from_mins(30)
    }

    /// The text of a story that `ends` then, with this list of expectations.
    pub fn story(&self, ends: Duration, expect: &str) -> String {
        let mut events = Vec::new();
        for step in &self.steps {
            events.extend(step.orders().into_iter().map(|(at, order)| (at, order.written())));
            if step.restarts {
                let restart = format!("service_down: {}s", RESTART_TAKES.as_secs());
                events.push((step.at + MOMENT, restart));
            }
            if let Some(to) = step.migrates_to {
                let migration = format!("migrate: {{ guest: {MOVING_GUEST}, to: {to} }}");
                events.push((step.ends() - MOMENT, migration));
            }
        }

        // Only a drain has no end of its own. It may stay if the guest has another host.
        if let [host] = self.home.hosts()
            && self.drains()
            && ends > self.ends()
        {
            events.push((self.ends(), Order::plain(Verb::Undrain, PEOPLE[0], host).written()));
        }
        events.sort();

        let mut text = self.home.written();
        text += &format!("begins: {}\n", clock_time(STORY_BEGINS));
        text += if events.is_empty() { "events: []\n" } else { "events:\n" };
        for (at, event) in events {
            text += &format!("  - {{ at: \"{}\", {event} }}\n", clock_time(at));
        }
        text + &format!("ends: {}\nexpect: [{expect}]\n", clock_time(ends))
    }
}

/// A plain `down` ends when its host is woken for the window. The status does not publish that
/// time as its end, so no step is under way then.
fn clear_of_openings(at: Duration) -> Duration {
    let midnight = DAY * u32::try_from(at.as_secs() / DAY.as_secs()).expect("a few days");
    let avoided = [WINDOW_OPENS, SHORT_WINDOW_OPENS].map(|opens| {
        midnight + opens - Duration::from_mins(20)..midnight + opens + Duration::from_mins(1)
    });
    avoided.iter().find(|period| period.contains(&at)).map_or(at, |period| period.end)
}

/// `Tue 17:30:00`
pub fn clock_time(at: Duration) -> String {
    const DAYS: [&str; 7] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];
    let seconds = at.as_secs();
    let day = DAYS[usize::try_from(seconds / DAY.as_secs()).expect("a few days")];
    format!("{day} {:02}:{:02}:{:02}", seconds / 3600 % 24, seconds / 60 % 60, seconds % 60)
}

fn choose<T: Copy>(rng: &mut Rng, choices: &[T]) -> T {
    choices[rng.usize(..choices.len())]
}
