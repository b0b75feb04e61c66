//! `rrddata`: the past load of a host or guest, in the steps of PVE 8 and of PVE 9.
//!
//! PVE does not forward these calls: every host keeps the history of all. From the start on, the
//! rows show what the hosts have reported. Before it, a guest has followed its habits as if its host
//! had always been on. A host's processors and memory always show their present load.

use jiff::Timestamp;
use serde::Serialize;
use serde_json::{Value, json};
use spot_model::Vmid;

use super::{Answer, ApiRefusal, RequestContext, ResponseData, failed};
use crate::guests::Guest;
use crate::habit::Occurrence;
use crate::load::Draw;
use crate::played::{RunningLoad, Track};
use crate::power::Host;
use crate::world::World;

/// What an idle guest's network card carries, in bytes per second.
const IDLE_RATE: f64 = 400.0;
/// The busiest minute of a use, compared with its average.
const PEAK: f64 = 1.5;
/// An idle guest is this busy for a minute, about once in this many seconds: a timer, an update.
const SPIKE_CPU: f64 = 0.35;
const SPIKE_EVERY: i64 = 4 * 3600;

/// The rows that are asked for.
struct Frame {
    step: i64,
    rows: i64,
    maximum: bool,
    now: i64,
}

impl Frame {
    fn new(context: &RequestContext) -> Result<Frame, ApiRefusal> {
        context.check_parameters(&["timeframe", "cf"], &["timeframe"])?;
        let maximum = context.choice("cf", &["AVERAGE", "MAX"])?.as_deref() == Some("MAX");
        let frame = context.choice("timeframe", &["hour", "day", "week", "month", "year"])?;

        let (step, rows) = match (frame.as_deref(), context.is_pve_9()) {
            (Some("day"), true) => (60, 1_440),
            (Some("week"), true) => (1_800, 336),
            (Some("month"), true) if context.is_at_least((9, 1)) => (1_800, 1_440),
            (Some("month"), true) => (21_600, 121),
            (Some("year"), true) => (21_600, 1_440),
            (_, true) => (60, 60),
            (Some("day"), false) => (1_800, 70),
            (Some("week"), false) => (10_800, 70),
            (Some("month"), false) => (43_200, 70),
            (Some("year"), false) => (604_800, 70),
            (_, false) => (60, 70),
        };
        Ok(Frame { step, rows, maximum, now: context.world.now().as_second() })
    }

    /// The `time` of each row, which is its end.
    fn ends(&self) -> impl Iterator<Item = i64> {
        let last = self.now / self.step;
        (last - self.rows + 1..=last).map(|number| number * self.step)
    }

    /// Whether a row has a value that is known for so many seconds. PVE needs half of the row.
    fn is_enough(&self, seconds: i64) -> bool {
        2 * seconds >= self.step
    }

    /// Whether most of the row that ends at `time` lies before `at`.
    fn is_before(&self, time: i64, at: Timestamp) -> bool {
        time - self.step / 2 < at.as_second()
    }
}

pub(super) fn of_host(context: &RequestContext, node: &str) -> Answer {
    let frame = Frame::new(context)?;
    let host = context.world.by_node(node).ok_or_else(|| no_file(node))?;
    let (share, memory) = context.world.used()[&host.name];

    let row = |time: i64| {
        let Some(Draw { sent, received, .. }) = traffic_of_host(context.world, host, &frame, time)
        else {
            return json!({ "time": time });
        };
        let mut row = json!({
            "time": time, "cpu": share, "maxcpu": host.cores,
            "memused": memory, "memtotal": host.memory_bytes, "netin": received, "netout": sent,
        });
        if context.is_pve_9() {
            for resource in ["cpu", "io", "memory"] {
                row[format!("pressure{resource}some")] = json!(0);
            }
        }
        row
    };
    Ok(frame.ends().map(row).collect::<Value>().into())
}

/// What a host has sent and received in one row, with its guests; `None` if it was off.
fn traffic_of_host(world: &World, host: &Host, frame: &Frame, time: i64) -> Option<Draw> {
    if frame.is_before(time, world.start()) {
        let is_known = !frame.is_before(time, world.habits.history_since);
        return (is_known && host.phase.in_cluster()).then(Draw::default);
    }

    let from = time - frame.step;
    let own = world.played.hosts.get(&host.name)?.between(from, time);
    let seconds: i64 = own.clone().map(|period| period.seconds()).sum();
    let own = own.map(|period| {
        let (sent, received) = (period.state.sent as f64, period.state.received as f64);
        (Draw { sent, received, ..Draw::default() }, period.seconds())
    });

    let of_guests = world.played.guests.values().flat_map(|track| track.between(from, time));
    let of_guests = of_guests.filter_map(|period| {
        let load = period.state.filter(|load| load.host == host.number)?;
        Some((load.average(period.from, period.until), period.seconds()))
    });

    let add = |row: Draw, (draw, lasts): (Draw, i64)| {
        row.zip(draw, |sum, rate| sum + rate * lasts as f64 / seconds as f64)
    };
    frame.is_enough(seconds).then(|| own.chain(of_guests).fold(Draw::default(), add))
}

/// One row of a guest's history. Unknown values are left out: a row without data has only its
/// `time`, and a stopped guest has no load.
#[derive(Serialize)]
struct GuestRow {
    time: i64,
    #[serde(flatten)]
    size: Option<Size>,
    #[serde(flatten)]
    load: Option<RowLoad>,
    #[serde(flatten)]
    pressure: Option<Pressure>,
}

#[derive(Clone, Copy, Serialize)]
struct Size {
    maxcpu: u32,
    maxmem: u64,
}

#[derive(Serialize)]
struct RowLoad {
    cpu: f64,
    mem: u64,
    netin: f64,
    netout: f64,
    diskread: f64,
    diskwrite: f64,
}

#[derive(Default, Serialize)]
struct Pressure {
    pressurecpusome: u8,
    pressureiosome: u8,
    pressurememorysome: u8,
}

/// What a row shows of a guest.
enum RowState {
    Unknown,
    Stopped,
    Running(Draw),
}

pub(super) fn of_guest(context: &RequestContext, vmid: Vmid) -> Answer {
    let frame = Frame::new(context)?;
    let world = &*context.world;
    let guest = world.guest(vmid).ok_or_else(|| no_file(&vmid.to_string()))?;
    let uses = world.habits.between(vmid, world.habits.history_since, world.start());
    let size = Size { maxcpu: guest.cores, maxmem: guest.memory_mib << 20 };

    let row = |time: i64| {
        let state = match world.played.guests.get(&vmid) {
            _ if frame.is_before(time, world.start()) => {
                before_start(world, guest, &frame, time, &uses)
            }
            Some(track) => as_played(track, &frame, time),
            None => RowState::Unknown,
        };

        let (size, load) = match state {
            RowState::Unknown => (None, None),
            RowState::Stopped => (Some(size), None),
            RowState::Running(draw) => {
                let cpu = with_configured_spikes(guest, &frame, time, draw.cpu);
                (Some(size), Some(row_load(guest, Draw { cpu, ..draw })))
            }
        };
        let pressure = (load.is_some() && context.is_pve_9()).then(Pressure::default);
        GuestRow { time, size, load, pressure }
    };
    Ok(ResponseData::new(&frame.ends().map(row).collect::<Vec<_>>()))
}

/// A row from the reports of the guest's hosts. An idle load that wavers averages out in it.
fn as_played(track: &Track<Option<RunningLoad>>, frame: &Frame, time: i64) -> RowState {
    let periods = track.between(time - frame.step, time);
    let running = periods.clone().filter_map(|period| Some((period.state.as_ref()?, period)));
    let seconds: i64 = running.clone().map(|(_, period)| period.seconds()).sum();

    if !frame.is_enough(seconds) {
        let is_known = frame.is_enough(periods.map(|period| period.seconds()).sum());
        return if is_known { RowState::Stopped } else { RowState::Unknown };
    }

    RowState::Running(running.fold(Draw::default(), |row, (load, period)| {
        if frame.maximum && frame.step > 60 {
            let minutes = (period.from..period.until).step_by(60);
            let averages = minutes.map(|from| load.average(from, from + 60));
            return averages.fold(row, |row, minute| row.zip(minute, f64::max));
        }

        let weight = period.seconds() as f64 / seconds as f64;
        row.zip(load.average(period.from, period.until), |sum, value| sum + value * weight)
    }))
}

/// A row from before the start, by the guest's idle load and its habits.
fn before_start(
    world: &World,
    guest: &Guest,
    frame: &Frame,
    time: i64,
    uses: &[Occurrence<'_>],
) -> RowState {
    let Some(has_run) = world.played.ran_before.get(&guest.vmid) else { return RowState::Unknown };
    if frame.is_before(time, world.habits.history_since) {
        return RowState::Unknown;
    }

    let Some(routine) = world.habits.routines.get(&guest.vmid) else {
        return if *has_run {
            RowState::Running(guest.load.idle_before_start)
        } else {
            RowState::Stopped
        };
    };

    let (mut draw, used) = load_by_habits(guest.load.idle_before_start, frame, time, uses);
    if routine.on_demand && used < 0.5 {
        return RowState::Stopped;
    }

    // A guest without `spikes` in its file gets a random one now and then.
    let is_drawn = world.habits.rng_for(guest.vmid, -1, time).i64(0..SPIKE_EVERY) < frame.step;
    let has_spike = is_drawn && guest.rhythm.spikes.is_none();
    if has_spike && frame.maximum {
        draw.cpu = draw.cpu.max(SPIKE_CPU);
    } else if has_spike {
        draw.cpu += SPIKE_CPU * 60.0 / frame.step as f64;
    }
    RowState::Running(Draw { cpu: draw.cpu.min(1.0), ..draw })
}

/// The load in one row, and the share of that row in which the guest was in use.
fn load_by_habits(idle: Draw, frame: &Frame, time: i64, uses: &[Occurrence<'_>]) -> (Draw, f64) {
    let within = |at: Timestamp| at.as_second().clamp(time - frame.step, time);
    let share = |occurrence: &Occurrence<'_>| {
        (within(occurrence.until) - within(occurrence.from)) as f64 / frame.step as f64
    };

    let mut draw = Draw { sent: idle.sent.max(IDLE_RATE), ..idle };
    let mut used = 0.0;
    for occurrence in uses.iter().filter(|occurrence| share(occurrence) > 0.0) {
        let habit = occurrence.habit;
        let weight =
            match (habit.bursts.map(|bursts| bursts.starting(occurrence.from)), frame.maximum) {
                (None, true) => PEAK,
                (None, false) => share(occurrence),
                // PVE's finest rows are averages of a minute.
                (Some(cycle), true) if frame.step > 60 => cycle.share_of_busiest_minute(),
                (Some(cycle), _) => {
                    cycle.loaded_seconds(within(occurrence.from), within(occurrence.until)) as f64
                        / frame.step as f64
                }
            };

        // A habit replaces the idle load.
        let sent = habit.network.map_or(0.0, |rate| rate.0 as f64);
        draw.cpu += (habit.cpu.0 - idle.cpu).max(0.0) * weight;
        draw.sent += (sent - idle.sent).max(0.0) * weight;
        used += share(occurrence);
    }
    (draw, used)
}

/// The share of the processors in one row, with the `spikes` that the guest's file names.
fn with_configured_spikes(guest: &Guest, frame: &Frame, time: i64, cpu: f64) -> f64 {
    let Some(spikes) = guest.rhythm.spikes else { return cpu };
    let seconds = spikes.cycle().loaded_seconds(time - frame.step, time);
    let averaged_over = if frame.maximum { 60 } else { frame.step };
    let share = (seconds as f64 / averaged_over as f64).min(1.0);
    cpu + (spikes.cpu.0 - cpu).max(0.0) * share
}

fn row_load(guest: &Guest, Draw { cpu, sent, received, disk }: Draw) -> RowLoad {
    let mem = ((guest.memory_mib << 20) as f64 * guest.memory) as u64;
    RowLoad { cpu, mem, netin: received, netout: sent, diskread: disk, diskwrite: 0.0 }
}

fn no_file(name: &str) -> ApiRefusal {
    failed(format!("RRD error: opening '/var/lib/rrdcached/db/{name}': No such file or directory"))
}
