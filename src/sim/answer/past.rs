//! `rrddata`: the past load of a host or guest, in the steps of PVE 8 and of PVE 9.
//!
//! PVE does not forward these calls: every host keeps the history of all. A guest's history follows
//! its habits, as if its host had always been on. Without habits, and for a host, every row shows
//! the present load.

use jiff::Timestamp;
use serde::Serialize;
use serde_json::{Value, json};
use spot_model::Vmid;

use super::{Answer, ApiRefusal, RequestContext, ResponseData, failed};
use crate::guests::{Guest, GuestRunState, IDLE_CPU};
use crate::habit::Occurrence;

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
}

pub(super) fn of_host(context: &RequestContext, node: &str) -> Answer {
    let frame = Frame::new(context)?;
    let host = context.world.by_node(node).ok_or_else(|| no_file(node))?;
    let (share, memory) = context.world.used()[&host.name];
    let since = context.world.habits.history_since.as_second();

    let row = |time: i64| {
        if time <= since || !host.phase.in_cluster() {
            return json!({ "time": time });
        }
        let mut row = json!({
            "time": time, "cpu": share, "maxcpu": host.cores,
            "memused": memory, "memtotal": host.memory_bytes,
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

pub(super) fn of_guest(context: &RequestContext, vmid: Vmid) -> Answer {
    let frame = Frame::new(context)?;
    let world = &*context.world;
    let guest = world.guest(vmid).ok_or_else(|| no_file(&vmid.to_string()))?;
    let routine = world.habits.routines.get(&vmid);
    let uses = world.habits.between(vmid, world.habits.history_since, world.now());
    let since = world.habits.history_since.as_second();
    let reported = routine.is_some() || world.hosts[&guest.host].phase.in_cluster();
    let size = Size { maxcpu: guest.cores, maxmem: guest.memory_mib << 20 };

    let row = |time: i64| {
        // PVE keeps a value only if it is known for half of the row.
        let known = reported && time - frame.step / 2 >= since;
        let load = match routine {
            _ if !known => None,
            Some(routine) => {
                // A guest without `spikes` in its file gets a random one now and then.
                let drawn = world.habits.rng_for(vmid, -1, time).i64(0..SPIKE_EVERY) < frame.step;
                let spikes = drawn && guest.rhythm.spikes.is_none();
                load_by_habits(&frame, time, &uses, routine.on_demand, spikes)
            }
            None => (guest.run != GuestRunState::Stopped)
                .then(|| (guest.cpu, (guest.network_rate + guest.disk_rate) as f64)),
        };

        let load = load.map(|(cpu, rate)| {
            row_load(guest, with_configured_spikes(guest, &frame, time, cpu), rate)
        });
        let pressure = (load.is_some() && context.is_pve_9()).then(Pressure::default);
        GuestRow { time, size: known.then_some(size), load, pressure }
    };
    Ok(ResponseData::new(&frame.ends().map(row).collect::<Vec<_>>()))
}

/// The share of the processors and the bytes per second in one row; `None` if the guest was
/// stopped.
fn load_by_habits(
    frame: &Frame,
    time: i64,
    uses: &[Occurrence<'_>],
    on_demand: bool,
    spikes: bool,
) -> Option<(f64, f64)> {
    let within = |at: Timestamp| at.as_second().clamp(time - frame.step, time);
    let share = |occurrence: &Occurrence<'_>| {
        (within(occurrence.until) - within(occurrence.from)) as f64 / frame.step as f64
    };

    let mut cpu = IDLE_CPU;
    let mut rate = IDLE_RATE;
    let mut used = 0.0;
    for occurrence in uses.iter().filter(|occurrence| share(occurrence) > 0.0) {
        let weight = match (occurrence.habit.bursts, frame.maximum) {
            (None, true) => PEAK,
            (None, false) => share(occurrence),
            // PVE's finest rows are averages of a minute.
            (Some(bursts), true) if frame.step > 60 => {
                (bursts.lasting.0.as_secs_f64() / 60.0).min(1.0).max(bursts.duty())
            }
            (Some(bursts), _) => {
                let cycle = bursts.starting(occurrence.from);
                cycle.loaded_seconds(within(occurrence.from), within(occurrence.until)) as f64
                    / frame.step as f64
            }
        };
        cpu += occurrence.habit.cpu.0 * weight;
        rate += occurrence.habit.bytes_per_second() as f64 * weight;
        used += share(occurrence);
    }

    if spikes && frame.maximum {
        cpu = cpu.max(SPIKE_CPU);
    } else if spikes {
        cpu += SPIKE_CPU * 60.0 / frame.step as f64;
    }
    (!on_demand || used >= 0.5).then_some((cpu.min(1.0), rate))
}

/// The share of the processors in one row, with the `spikes` that the guest's file names.
fn with_configured_spikes(guest: &Guest, frame: &Frame, time: i64, cpu: f64) -> f64 {
    let Some(spikes) = guest.rhythm.spikes else { return cpu };
    let seconds = spikes.cycle().loaded_seconds(time - frame.step, time);
    let averaged_over = if frame.maximum { 60 } else { frame.step };
    let share = (seconds as f64 / averaged_over as f64).min(1.0);
    cpu + (spikes.cpu.0 - cpu).max(0.0) * share
}

fn row_load(guest: &Guest, cpu: f64, rate: f64) -> RowLoad {
    let mem = ((guest.memory_mib << 20) as f64 * guest.memory) as u64;
    RowLoad { cpu, mem, netin: 0.0, netout: rate, diskread: 0.0, diskwrite: 0.0 }
}

fn no_file(name: &str) -> ApiRefusal {
    failed(format!("RRD error: opening '/var/lib/rrdcached/db/{name}': No such file or directory"))
}
