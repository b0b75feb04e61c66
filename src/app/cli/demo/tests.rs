//! All surfaces tell the same about the day of the demo.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::net::Ipv4Addr;
use std::path::Path;
use std::rc::Rc;

use jiff::SignedDuration;
use jiff::tz::TimeZone;
use spot_messages::ReasonCode;
use spot_model::{Here, HostName};
use spot_planner::ledger::{OnCause, OnKind};
use spot_planner::status::week::{HostHours, OnTimes, Week};
use spot_planner::status::{Agenda, ClusterHistory};
use spot_remote::web::{ProcessCounters, ServiceFeed, Web, WebSettings};
use spot_sim::World;
use spot_story::play::{self, CompletedTurn, Hooks, Simulation};
use tokio::io::{AsyncReadExt, AsyncWriteExt};

use super::script::Script;
use super::*;
use crate::cli::{agenda, show};

/// The causes to which the week attributes the present hour of each host.
type Causes = BTreeMap<HostName, OnCause>;

#[derive(Default)]
struct Day {
    causes: RefCell<Causes>,
    times: RefCell<OnTimes>,
    turns: RefCell<Vec<(Published, Causes)>>,
}

impl Hooks for Day {
    fn turn_interval(&self) -> Option<Duration> {
        Some(spot_story::STRIDE)
    }

    fn after_turn(
        &self,
        _simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        for stored in &turn.report.entries {
            self.times.borrow_mut().take(stored.at, &stored.entry);
            if let Entry::OnFor { host, cause, .. } = &stored.entry {
                self.causes.borrow_mut().insert(host.clone(), cause.clone());
            }
        }

        let published = Published::clone(&turn.report.published);
        self.turns.borrow_mut().push((published, self.causes.borrow().clone()));
        lasts
    }
}

fn play_the_day(home: Home) -> Rc<Day> {
    let day = Rc::new(Day::default());
    drop(spot_story::block_on_local(play::play(past_week::scenario(home), &day)));
    day
}

fn built_in_home() -> Home {
    let policy = home::policy(None).unwrap();
    let world = home::built_in_world(&policy).unwrap();
    Home::new(policy, Origin::BuiltIn, world, 1).unwrap()
}

/// A home whose hosts take turns with the vote by their schedules alone.
fn home_with_two_schedules() -> Home {
    let policies = Path::new(env!("CARGO_MANIFEST_DIR")).join("policies");
    let policy = home::policy(Some(&policies)).unwrap();
    let world_text = std::fs::read_to_string(policies.join("worlds/homelab.yaml")).unwrap();
    let world = World::read(&world_text).unwrap();
    let script = Script::new(&policy, &world).without_people(Here::Host("host1".into()));
    Home { policy, origin: Origin::WorldFile, world_text, world, script, days: 1 }
}

/// The overview of the web UI.
async fn overview(published: &Published) -> String {
    let feed = ServiceFeed {
        mailbox: mpsc::channel(1).0,
        published: tokio::sync::watch::channel(Arc::new(published.clone())).1,
        search: Arc::new(|_| Ok(Default::default())),
        past: Arc::new(|from| Ok(ClusterHistory { from, ..ClusterHistory::default() })),
        process_counters: Arc::new(ProcessCounters::default),
    };
    let names = Vec::new();
    let proxies = Vec::new();
    let settings =
        WebSettings { password: None, names, private: false, proxies, zone: TimeZone::UTC };

    let (mut browser, server) = tokio::io::duplex(1 << 20);
    browser.write_all(b"GET / HTTP/1.0\r\nHost: spot\r\n\r\n").await.unwrap();
    Web::new(feed, settings).serve_connection(server, Ipv4Addr::LOCALHOST.into()).await;

    let mut page = String::new();
    browser.read_to_string(&mut page).await.unwrap();
    page
}

/// The text of the card of a host.
fn card(page: &str, host: &HostName) -> String {
    let card = page
        .split("<article")
        .skip(1)
        .filter_map(|rest| rest.split("</article").next())
        .find(|card| card.contains(&format!("data-host=\"{host}\"")))
        .expect("a card");
    card.split('<').filter_map(|tag| Some(tag.split_once('>')?.1)).collect::<Vec<_>>().join(" ")
}

/// Whether `text` has the words of `sentence` in their order. Times and the names of guests are
/// written differently on each surface.
fn tells(text: &str, sentence: &str) -> bool {
    let mut shown = text.split(|sign: char| !sign.is_alphanumeric());
    sentence
        .split(|sign: char| !sign.is_alphanumeric())
        .filter(|word| word.starts_with(char::is_alphabetic) && *word != "guest")
        .all(|word| shown.any(|other| other.eq_ignore_ascii_case(word)))
}

#[test]
fn the_card_the_status_why_and_the_week_give_the_same_main_reason() {
    /// The week keeps a block for this long while its answers are read again.
    const RENEWED_WITHIN: Duration = Duration::from_mins(1);

    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    let mut kinds = BTreeSet::new();
    let mut differs_since = BTreeMap::new();

    let mut turns = play_the_day(built_in_home()).turns.take();
    // Within an hour, a turn that changes nothing need not be drawn again.
    turns.dedup_by_key(|(Published { status, .. }, causes)| {
        let hosts: Vec<_> = status
            .hosts
            .iter()
            .map(|host| (host.stage.clone(), host.why().cloned(), host.reasons.len()))
            .collect();
        (status.at.as_second() / 3600, hosts, status.holds.clone(), causes.clone())
    });

    for (published, causes) in turns {
        let status = &published.status;
        let now = published.status.at;
        let page = tokio::task::LocalSet::new().block_on(&runtime, overview(&published));
        let mut console = Console::stdout(now);
        console.width = 1_000;
        let table = show::status(&console, status, show::Detail::Brief);

        for host in status.hosts.iter().filter(|host| host.state == StateCode::On) {
            let name = &host.name;
            let sentence = &host.why().expect("a reason").sentence;
            let row = table.lines().find(|line| line.trim().starts_with(&format!("{name}  ")));
            let why = show::why(&console, &published.status, &published.why(name).unwrap());
            let first_reason = why.lines().nth(3).unwrap();
            assert!(tells(first_reason, sentence), "{now}: `{first_reason}` lacks `{sentence}`");

            // The brief screens word a request by its effect, and omit a reason that has none.
            let main = host.kept_on_by().or(host.relevant_reasons().next()).expect("a reason");
            let brief = match main.code {
                ReasonCode::FoundOn => "it was on when spot started".to_owned(),
                _ => host.effect_of(main).unwrap_or_else(|| main.sentence.clone()),
            };
            for text in [row.expect("a row"), &card(&page, name)] {
                assert!(tells(text, &brief), "{now}: `{text}` lacks `{brief}`");
            }

            let code = match host.main_reason.as_ref().map(|main| &main.code) {
                Some(ReasonCode::NextVoter) => "votes",
                code => code.map_or("switching", ReasonCode::as_str),
            };
            let booked = &causes[name];
            if booked.code == code {
                kinds.insert(booked.kind);
                differs_since.remove(name);
            } else {
                let since = *differs_since.entry(name.clone()).or_insert(now);
                let is_renewed = booked.kind == OnKind::Blocked && now < since + RENEWED_WITHIN;
                assert!(is_renewed, "{now}: the week has {booked:?} for `{sentence}`");
            }
            if host.reasons.iter().any(|reason| reason.code == ReasonCode::Window) {
                assert_eq!(booked.kind, OnKind::Schedule, "{now}: a window comes before the vote");
            }
        }
    }

    for kind in [OnKind::Schedule, OnKind::Person, OnKind::Vote, OnKind::Blocked] {
        assert!(kinds.contains(&kind), "the day has no hour of the kind {kind:?}");
    }
}

#[test]
fn the_setup_the_agenda_and_the_week_give_the_hours_that_then_come() {
    let day = play_the_day(home_with_two_schedules());
    let host2 = HostName::from("host2");
    let turns = day.turns.take();
    let [afternoon, night, morning]: [Timestamp; 3] = ["23T16:00", "24T00:30", "24T08:00"]
        .map(|time| format!("2026-11-{time}+01").parse().unwrap());
    let (published, _) = turns.iter().find(|(turn, _)| turn.status.at >= afternoon).unwrap();
    let policy = published.policy.as_deref().unwrap();
    let now = published.status.at;
    let zone = policy.zone().unwrap();

    let agenda = Agenda::of(policy, &published.backups, None, now, 7).with_hours(published);
    for hours in &agenda.hours {
        let week = Week::of(published, &OnTimes::default(), Some(&hours.host));
        assert_eq!(hours.periods, week.hosts[0].planned);
    }

    let drawn = agenda::draw(&Console::stdout(now).in_zone(zone.clone()), &agenda);
    assert!(drawn.contains("Tue 11-24  ▒·······██████████▒▒▒▒▒▒"), "{drawn}");
    let unwrapped = drawn.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(unwrapped.contains("18:00-Tue 00:30 quorum"), "{drawn}");

    // The setup shows the hours of its advice, and at its end the next sleep.
    assert_eq!(
        spot_advise::hours_in_words(policy, &published.outlook, &host2, now, zone),
        "off only Mon-Fri 00:30 to 08:00, and otherwise on for its schedule or because the quorum needs its vote"
    );
    assert_eq!(agenda.hours_of(&host2).unwrap().next_sleep(now), (night, Some(morning)));

    let mut week = Week::of(&turns.last().unwrap().0, &day.times.take(), Some(&host2));
    let past = HostHours { host: host2, periods: week.hosts.remove(0).past };
    let (went_off, _) = past.next_sleep(now);
    assert!(went_off.duration_since(night).abs() < SignedDuration::from_mins(10), "{went_off}");
}
