//! One service over thirty simulated days, with faults on every other day. Its memory must not
//! grow, and it must send few requests while nothing happens. On every calm day its host must be on
//! when the window opens.
//!
//! In the evening of a day with faults the owner repairs what does not end by itself, as `spot`
//! suggests. The always-on host is switched on, a changed corosync.conf is copied to the hosts that
//! were off, and a deleted guest is restored from its backup.
//!
//! `SPOT_LIFE_DAYS` is the number of days; the default run has a few. `SPOT_LIFE_LOG` names a file
//! for the whole log. Prints one line of JSON at the end.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use jiff::civil::{Date, date};
use jiff::tz::TimeZone;
use jiff::{SignedDuration, Span, Timestamp};
use libtest_mimic::{Arguments, Failed, Trial};
use serde_json::{Value, json};
use spot_model::{Here, HostName, Mode};
use spot_sim::script::When;
use spot_sim::{Event, FaultScope, Scripted, World, draw_faults};
use spot_testkit::home::{Home, Life};
use spot_testkit::{home, sample, story};

/// The number of days in the default run.
const DAYS: u64 = 4;
const DAY: Duration = Duration::from_secs(24 * 3600);
/// All faults of a day begin within this time …
const STORM: Duration = Duration::from_secs(8 * 3600);
/// … and this is their number.
const FAULTS: usize = 5;
/// How much memory may grow between the second day and the last: the log of the simulated cluster,
/// and memory that the allocator keeps.
const RESIDENT_KIB_MORE_AT_MOST: u64 = 16 * 1024;
/// The ledger's size is bounded, but it still grows on the second day.
const LEDGER_BYTES_MORE_AT_MOST: usize = 16 * 1024;
/// Average requests of a quiet turn: three, and a host that did not answer is retried every five
/// minutes.
const CALLS_AT_MOST: f64 = 3.01;
/// Further requests per day while nothing is in progress: rights, backup jobs, and the
/// configuration of each guest before its host is woken or powered off. Their answers cause a turn
/// of their own right after the quiet one.
const BESIDE_A_DAY_AT_MOST: usize = 20;
/// The owner comes home this long after the first fault …
const EVENING: Duration = Duration::from_secs(12 * 3600);
/// … and after this further time the hosts switched on have booted.
const BOOTED: Duration = Duration::from_secs(600);
/// An entry has some hundred bytes; the write-ahead log takes up to four MiB.
const JOURNAL_BYTES_AT_MOST: u64 = 16 << 20;
/// The length of host2's first window.
const FIRST_WINDOW: SignedDuration = SignedDuration::from_mins(25);
/// The latest that a host may be on after its window opens, on calm days.
const LATE_SECONDS_AT_MOST: i64 = 180;

fn main() {
    let arguments = Arguments::from_args();
    let days = u32::try_from(sample::size("SPOT_LIFE_DAYS", 2, DAYS)).expect("a number of days");
    let name = format!("{days} days cost no more at their end than at their beginning");
    let trial = Trial::test(name, move || lives(days));
    libtest_mimic::run(&arguments, vec![trial]).exit();
}

fn lives(days: u32) -> Result<(), Failed> {
    #[expect(clippy::disallowed_methods, reason = "it measures how fast the days really pass")]
    let began = Instant::now();
    let played = home::play(home(days), None);
    let life = &played.life;
    let (first, last) = (life.days[1.min(life.days.len() - 1)], life.days[life.days.len() - 1]);
    #[expect(clippy::cast_precision_loss, reason = "an average for people")]
    let calls = life.quiet_calls as f64 / life.quiet_turns.max(1) as f64;
    let beside = life.beside.values().sum::<usize>().div_ceil(usize::try_from(days)?);
    let late = lateness(life);
    let missed = missed(life, days);
    println!(
        "{}",
        json!({
            "days": days,
            "turns": played.turns,
            "seconds": began.elapsed().as_secs(),
            "resident_kib": [first.resident_kib, last.resident_kib],
            "descriptors": [first.descriptors, last.descriptors],
            "ledger_bytes": [first.ledger_bytes, last.ledger_bytes],
            "journal_bytes": [first.journal_bytes, last.journal_bytes],
            "quiet_turns": life.quiet_turns,
            "calls_a_quiet_turn": calls,
            "beside_the_look_a_day": beside,
            "late_seconds": [late.first(), late.last()],
            "calm_days_missed": missed,
            "wakes": played.tally.wakes,
            "power_offs": played.tally.power_offs,
        })
    );
    if let Some(place) = std::env::var_os("SPOT_LIFE_LOG") {
        std::fs::write(place, played.log())?;
    }
    played.kept_its_promises()?;
    played.settled()?;
    let more = last.resident_kib.saturating_sub(first.resident_kib);
    ensure(more <= RESIDENT_KIB_MORE_AT_MOST, || format!("memory grew by {more} KiB"))?;
    let more = last.ledger_bytes.saturating_sub(first.ledger_bytes);
    ensure(more <= LEDGER_BYTES_MORE_AT_MOST, || format!("the ledger grew by {more} bytes"))?;
    let bytes = last.journal_bytes;
    ensure(bytes <= JOURNAL_BYTES_AT_MOST, || format!("the journal takes {bytes} bytes"))?;
    ensure(last.descriptors <= first.descriptors, || "it holds more files".into())?;
    ensure(calls <= CALLS_AT_MOST, || {
        format!("{calls} requests a quiet turn, beside the look: {:?}", life.beside)
    })?;
    ensure(beside <= BESIDE_A_DAY_AT_MOST, || {
        format!("{beside} requests a day beside the look: {:?}", life.beside)
    })?;
    ensure(missed.is_empty(), || format!("host2 did not serve on {missed:?}"))?;
    let latest = late.iter().max().copied().unwrap_or(0);
    ensure(!late.is_empty() && latest <= LATE_SECONDS_AT_MOST, || format!("late: {late:?}"))
}

fn ensure(fact: bool, otherwise: impl FnOnce() -> String) -> Result<(), Failed> {
    if fact { Ok(()) } else { Err(otherwise().into()) }
}

/// How late host2 was on for its first window of each calm day, in seconds; negative if early.
/// After a night in which it was switched on manually, only the second window counts.
fn lateness(life: &Life) -> Vec<i64> {
    let zone = TimeZone::get("Europe/Berlin").expect("zones are bundled");
    let mut first = BTreeMap::new();
    for (host, at) in &life.came {
        let local = at.to_zoned(zone.clone());
        // On the first day it was on from the start, and faults happen on odd days.
        if host.as_str() == "host2" && local.day() % 2 == 0 && (7..9).contains(&local.hour()) {
            let opens = local.date().at(8, 0, 0, 0).to_zoned(zone.clone()).expect("no change at 8");
            let late = at.duration_since(opens.timestamp());
            if late < FIRST_WINDOW {
                first.entry(local.date()).or_insert(late.as_secs());
            }
        }
    }
    first.into_values().collect()
}

/// Calm days on which host2 was not on in its first window.
fn missed(life: &Life, days: u32) -> Vec<Date> {
    let zone = TimeZone::get("Europe/Berlin").expect("zones are bundled");
    let first = date(2026, 1, 5);
    let there = |at: Timestamp| {
        let last = |seen: &[(HostName, Timestamp)]| {
            let seen = seen.iter().filter(|(host, when)| host.as_str() == "host2" && *when <= at);
            seen.map(|(_, when)| *when).max()
        };
        last(&life.came) > last(&life.left)
    };
    let calm = (0..days).filter(|day| day % 2 == 1);
    let calm = calm.map(|day| first.saturating_add(Span::new().days(day)));
    calm.filter(|day| {
        let at = day.at(8, 0, 0, 0).to_zoned(zone.clone()).expect("no change at 8").timestamp();
        !there(at + Duration::from_secs(LATE_SECONDS_AT_MOST.unsigned_abs()))
    })
    .collect()
}

/// The owner's repairs on the evening after this event.
fn mended(event: &Event, home: &Value) -> Vec<(Duration, Event)> {
    let named = |list: &str, key: &str, is: Value| {
        let all = home[list].as_array().expect("a list");
        all.iter().find(|one| one[key] == is).cloned()
    };
    let hosts = || ["host1", "host2", "host3"].map(HostName::from).into_iter();
    let copied = hosts().flat_map(|host| {
        [(EVENING, Event::SwitchOn(host.clone())), (EVENING + BOOTED, Event::CopyConfig(host))]
    });
    match event {
        Event::RaiseConfig(_) => copied.collect(),
        Event::EditVotes { host, .. } => {
            let votes = named("hosts", "name", json!(host)).expect("a host")["votes"].as_u64();
            let votes = u32::try_from(votes.expect("a number")).expect("a few");
            let back = (EVENING, Event::EditVotes { host: host.clone(), votes });
            let read = (EVENING, Event::RaiseConfig(true));
            [back, read].into_iter().chain(copied).collect()
        }
        Event::DeleteGuest(vmid) => {
            let guest = named("guests", "vmid", json!(vmid));
            let back = guest.map(|guest| serde_json::from_value(guest).expect("a guest"));
            back.map(|guest| (EVENING + BOOTED, Event::CreateGuest(guest))).into_iter().collect()
        }
        // Otherwise the fault would last until the next packet, possibly on the calm day.
        Event::LosePackets { host, .. } => {
            vec![(EVENING, Event::LosePackets { host: host.clone(), packets: 0 })]
        }
        Event::StopGuest(vmid) | Event::PauseGuest(vmid) => {
            vec![(EVENING + BOOTED, Event::StartGuest(*vmid))]
        }
        _ => Vec::new(),
    }
}

/// The reference home, with faults in the mornings of odd days.
fn home(days: u32) -> Home {
    let shape = story::shaped(json!({ "shape": "reference" }));
    let text = serde_yaml::to_string(&shape).expect("a world is plain");
    let mut world = World::read(&text).expect("the shape is sound");
    let scope = FaultScope::over(&world, STORM, FAULTS);
    for day in (0..days).filter(|day| day % 2 == 0) {
        // The simulation begins at half past seven on the fifth; the sixth is the first calm day.
        let drawn = draw_faults(u64::from(day) + 1, &scope);
        let always_on = (EVENING, Event::SwitchOn("host1".into()));
        let evening = drawn.iter().flat_map(|line| mended(&line.event, &shape));
        let evening = std::iter::once(always_on).chain(evening);
        let mut evening: Vec<Scripted> =
            evening.map(|(after, event)| Scripted::after(after + DAY * day, event)).collect();
        evening.sort_by_key(|line| line.at(Timestamp::UNIX_EPOCH));
        let shifted = drawn.into_iter().map(|line| match line.when {
            When::After(after) => Scripted::after(after + DAY * day, line.event),
            When::At(_) => line,
        });
        world.add_script(shifted.collect());
        world.add_script(evening);
    }
    let folder = spot_testkit::root().join("tests/testkit");
    let policy = story::policy(&folder.join("policies/reference.yaml"));
    Home {
        name: "a long life".into(),
        world,
        policies: BTreeMap::from([("policy.yaml".to_owned(), policy)]),
        mode: Mode::Act,
        here: Here::Host("host1".into()),
        on_disk: false,
        lasts: DAY * days,
        events: Vec::new(),
        faults: None,
    }
}
