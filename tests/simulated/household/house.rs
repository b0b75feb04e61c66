//! What the people of a home can see and do while it is played.
//!
//! Each episode of their life is an `async fn` that waits on the simulated clock. Whatever it does
//! is an event of the story format, so that a run can be written out as a story.

use std::cell::{Cell, RefCell, RefMut};
use std::collections::BTreeSet;
use std::future::poll_fn;
use std::rc::Rc;
use std::sync::MutexGuard;
use std::task::Poll;
use std::time::Duration;

use serde_json::{Value, json};
use spot_model::Vmid;
use spot_policy::text::{PolicyFile, render};
use spot_service::PolicyUpdate;
use spot_sim::{Scripted, SharedWorld, World};
use spot_story::play::ScenarioEvent;
use spot_story::{Story, no_bundles};

use crate::diary::{Cause, Diary, ProblemKey, Subject, Trouble, periods_of};
use crate::exceptions::Exception;
use crate::home::{Home, Host, NAS, Window, list};
use crate::periods::{NEVER, Period, hours, minutes};

pub struct House {
    pub home: Rc<Home>,
    world: SharedWorld,
    diary: RefCell<Diary>,
    /// The head of the story, with the policy and the guests as they are now.
    present: RefCell<Value>,
    pub clock: Cell<Duration>,
    /// The earliest time for which an episode waits.
    pub alarm: Cell<Duration>,
    /// What `spot` gets in its next turn.
    pub for_spot: RefCell<Vec<ScenarioEvent>>,
    /// What has been done since the last turn, as events of a story.
    pub done: RefCell<Vec<(Duration, Value)>>,
    /// The problems that `spot` lists.
    pub listed: RefCell<BTreeSet<ProblemKey>>,
    /// The remedy of the last command that was refused.
    pub refusal: Cell<Option<String>>,
    /// The guest that is the NAS now.
    pub nas: Cell<Vmid>,
    /// When the machine of `spot` last went down.
    pub spot_rebooted: Cell<Duration>,
    taken: RefCell<BTreeSet<&'static str>>,
}

/// Something that only one episode can have at a time, such as the owner or the television.
pub struct Taken<'h>(&'h House, &'static str);

impl Drop for Taken<'_> {
    fn drop(&mut self) {
        self.0.taken.borrow_mut().remove(self.1);
    }
}

/// A trouble that lasts until this is dropped.
pub struct OpenTrouble<'h>(&'h House, usize);

impl Drop for OpenTrouble<'_> {
    fn drop(&mut self) {
        self.0.diary().troubles[self.1].period.end = self.0.now();
    }
}

pub fn read_story(text: String) -> Story {
    let file = PolicyFile { name: "household.yaml".into(), text };
    let reading = Story::read(&file, &no_bundles);
    reading.story.unwrap_or_else(|| panic!("{}", render(&reading.faults, &[file])))
}

/// The shortest story with this head and these events.
pub fn story_with(head: &Value, events: &[Value]) -> Story {
    let mut story = head.clone();
    story["events"] = json!(events);
    story["expect"] = json!([]);
    story["ends"] = json!("Mon 00:01");
    read_story(story.to_string())
}

/// A length of time in a story.
pub fn written(length: Duration) -> String {
    format!("{}s", length.as_secs())
}

impl House {
    pub fn new(home: Rc<Home>, world: SharedWorld) -> House {
        let mut diary = Diary::default();
        diary.windows.push((Duration::ZERO, home.windows.clone()));
        House {
            present: RefCell::new(home.story.clone()),
            home,
            world,
            diary: RefCell::new(diary),
            clock: Cell::default(),
            alarm: Cell::default(),
            for_spot: RefCell::default(),
            done: RefCell::default(),
            listed: RefCell::default(),
            refusal: Cell::default(),
            nas: Cell::new(NAS),
            spot_rebooted: Cell::default(),
            taken: RefCell::default(),
        }
    }

    pub fn now(&self) -> Duration {
        self.clock.get()
    }

    /// The period of this length that begins now.
    pub fn next(&self, length: Duration) -> Period {
        self.now()..self.now() + length
    }

    pub fn world(&self) -> MutexGuard<'_, World> {
        self.world.lock().expect("nothing is played on after a panic")
    }

    pub fn diary(&self) -> RefMut<'_, Diary> {
        self.diary.borrow_mut()
    }

    pub fn is_up(&self, host: Host) -> bool {
        self.diary().is_up(Subject::Host(host))
    }

    pub fn runs(&self, guest: Vmid) -> bool {
        self.diary().is_up(Subject::Guest(guest))
    }

    /// Whether a guest still runs, although `spot` has asked it to stop.
    pub fn is_stopping(&self, guest: Vmid) -> bool {
        let diary = self.diary();
        let run = diary.times_up(Subject::Guest(guest)).next_back().filter(|run| run.end == NEVER);
        run.zip(diary.last_stops.get(&guest)).is_some_and(|(run, asked)| run.start <= *asked)
    }

    pub fn is_paused(&self, host: Host) -> bool {
        periods_of(&self.diary().pauses, host).any(|pause| pause.contains(&self.now()))
    }

    pub fn is_under_repair(&self, host: Host) -> bool {
        periods_of(&self.diary().repairs, host).any(|repair| repair.contains(&self.now()))
    }

    /// The packets of one wake count once.
    pub fn note_wake(&self, host: Host) {
        let last = self.diary().wakes.iter().rfind(|(_, other)| *other == host).map(|(at, _)| *at);
        if !self.is_up(host) && last.is_none_or(|at| at + minutes(25) < self.now()) {
            self.diary().wakes.push((self.now(), host));
        }
    }

    /// The owner gives up the window of `host` that is open, or opens within half an hour. Returns
    /// how long that would have lasted.
    pub fn skip_window(&self, host: Host) -> Duration {
        let left = self
            .windows_of_today(host)
            .into_iter()
            .rfind(|open| open.start < self.now() + minutes(30))
            .map(|open| open.end.saturating_sub(self.now()))
            .unwrap_or_default();
        self.diary().pauses.push((host, self.next(left)));
        left
    }

    fn windows_of_today(&self, host: Host) -> Vec<Period> {
        let day = u32::try_from(self.now().as_secs() / hours(24).as_secs()).expect("some days");
        self.diary().open_windows(host, day.saturating_sub(1)..day + 1)
    }

    /// Whether a window of `host` has been open for a while, and stays open for this long.
    pub fn is_in_window(&self, host: Host, length: Duration) -> bool {
        self.windows_of_today(host)
            .iter()
            .any(|open| open.start + minutes(10) < self.now() && self.now() + length < open.end)
    }

    /// Whether one of these causes troubles `host` now.
    pub fn suffers(&self, host: Host, causes: &[Cause]) -> bool {
        self.diary().troubles.iter().any(|trouble| {
            [Subject::Home, Subject::Host(host)].contains(&trouble.subject)
                && causes.contains(&trouble.cause)
                && trouble.period.contains(&self.now())
        })
    }

    /// Waits until `holds`, but no longer than `limit`. Returns whether it holds.
    pub async fn until(&self, limit: Duration, holds: impl Fn() -> bool) -> bool {
        let deadline = self.now() + limit;
        poll_fn(|_| match holds() {
            false if self.now() < deadline => {
                self.alarm.set(self.alarm.get().min(deadline));
                Poll::Pending
            }
            held => Poll::Ready(held),
        })
        .await
    }

    pub async fn wait(&self, length: Duration) {
        self.until(length, || false).await;
    }

    pub fn take(&self, thing: &'static str) -> Option<Taken<'_>> {
        let is_free = self.taken.borrow_mut().insert(thing);
        is_free.then(|| Taken(self, thing))
    }

    pub fn is_taken(&self, thing: &str) -> bool {
        self.taken.borrow().contains(thing)
    }

    pub fn trouble(&self, cause: Cause, subject: Subject) -> OpenTrouble<'_> {
        let troubles = &mut self.diary().troubles;
        troubles.push(Trouble { cause, subject, period: self.now()..NEVER });
        OpenTrouble(self, troubles.len() - 1)
    }

    /// A power cut switches `host` off. If `spot` has kept it on because its card
    /// would not wake it, it now stays off.
    pub fn forces_off(&self, host: Host) {
        let subject = Subject::Host(host);
        let now = self.now();
        let troubles = &mut self.diary().troubles;
        let open = troubles.iter_mut().find(|trouble| {
            trouble.cause == Cause::ShownWakeFault
                && trouble.subject == subject
                && trouble.period.end == NEVER
        });

        if let Some(open) = open {
            let period = open.period.start..now;
            open.cause = Cause::HiddenWakeFault;
            open.period.start = now;
            troubles.push(Trouble { cause: Cause::ShownWakeFault, subject, period });
        }
    }

    pub fn excuse(&self, exception: &'static Exception, subject: Subject, period: Period) {
        self.diary().excused.push((exception, subject, period));
    }

    pub fn want(&self, host: Host, length: Duration) {
        self.diary().wanted.push((host, self.next(length)));
    }

    /// Lets an event happen in the simulated cluster.
    pub fn happen(&self, event: Value) {
        self.happen_after(Duration::ZERO, event);
    }

    /// The same after a time, also if `spot` is down then.
    pub fn happen_after(&self, delay: Duration, event: Value) {
        if let Some(guest) = event.get("create_guest") {
            list(&mut self.present.borrow_mut()["guests"]).push(guest.clone());
        }
        if let Some(node) = event.get("add_node") {
            list(&mut self.present.borrow_mut()["hosts"]).push(json!({ "name": node["host"] }));
        }

        let read =
            serde_json::from_value(event.clone()).unwrap_or_else(|why| panic!("{event}: {why}"));
        let mut world = self.world();
        world.add_script(vec![Scripted::after(self.now() + delay, read)]);
        let now = world.now();
        world.advance_to(now);

        self.done.borrow_mut().push((self.now() + delay, event));
    }

    /// Reads an event that concerns `spot` itself, to be sent any number of times.
    pub fn prepare(&self, event: Value) -> impl Fn() {
        let mut timed = event.clone();
        timed["at"] = json!("Mon 00:00");
        let mut read = story_with(&self.present.borrow(), &[timed]).home().events;
        if let [(_, ScenarioEvent::Policy(PolicyUpdate::Valid { commit, .. }))] = &mut read[..] {
            *commit = format!("edit-{}", self.now().as_secs()).into();
        }

        move || {
            self.for_spot.borrow_mut().extend(read.iter().map(|(_, event)| event.clone()));
            self.done.borrow_mut().push((self.now(), event.clone()));
        }
    }

    pub fn tell_spot(&self, event: Value) {
        self.prepare(event)();
    }

    pub fn reboot_spot(&self, takes: Duration) {
        self.spot_rebooted.set(self.now());
        self.tell_spot(json!({ "spot_loses_power": written(takes) }));
    }

    pub fn policy(&self) -> std::cell::Ref<'_, Value> {
        std::cell::Ref::map(self.present.borrow(), |story| &story["policy"])
    }

    pub fn edit_policy(&self, edit: impl FnOnce(&mut Value)) {
        edit(&mut self.present.borrow_mut()["policy"]);
        self.tell_spot(json!({ "policy": *self.policy() }));
    }

    /// Gives `host` other hours in the policy, or none.
    pub fn set_window(&self, host: Host, window: Option<Window>) {
        let mut windows = self.diary().windows.last().expect("there is a first policy").1.clone();
        windows.remove(host);
        windows.extend(window.map(|window| (host, window)));
        self.diary().windows.push((self.now(), windows));

        self.edit_policy(|policy| {
            let policies = list(&mut policy["policies"]);
            policies.retain(|other| other["name"] != format!("{host}-hours"));
            policies.extend(window.map(|window| window.policy(host)));
        });
    }

    /// The keys with which a guest was created.
    pub fn keys_of(&self, guest: Vmid) -> Value {
        let mut story = self.present.borrow_mut();
        list(&mut story["guests"])
            .iter()
            .find(|keys| keys["vmid"] == guest.0)
            .expect("the household has created it")
            .clone()
    }

    pub fn unused_vmid(&self) -> Vmid {
        let guests = list(&mut self.present.borrow_mut()["guests"]).len();
        Vmid(500 + u32::try_from(guests).expect("some guests"))
    }
}
