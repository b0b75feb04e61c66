//! `rrddata`: the recent load of a host or guest.
//!
//! No history is kept: every sample shows the current load.

use serde_json::{Value, json};

use super::{Answer, RequestContext};
use crate::guests::{Guest, GuestRunState};

pub(super) const KNOWN: [&str; 2] = ["timeframe", "cf"];
/// PVE returns this many samples for any time span.
const SAMPLES: i64 = 70;

pub(super) fn of_host(asking: &RequestContext) -> Answer {
    let host = &asking.world.hosts[&asking.at];
    let (share, memory) = asking.world.used()[&asking.at];
    let sample = json!({
        "cpu": share, "maxcpu": host.cores,
        "memused": memory, "memtotal": host.memory_bytes,
    });
    samples(asking, sample)
}

pub(super) fn of_guest(asking: &RequestContext, guest: &Guest) -> Answer {
    let memory = guest.memory_mib << 20;
    let runs = guest.run != GuestRunState::Stopped;
    let sample = json!({
        "cpu": if runs { json!(guest.cpu) } else { json!(0) }, "maxcpu": guest.cores,
        "mem": if runs { memory / 3 } else { 0 }, "maxmem": memory,
    });
    samples(asking, sample)
}

fn samples(asking: &RequestContext, mut sample: Value) -> Answer {
    asking.takes_only(&KNOWN, &["timeframe"])?;
    asking.word("cf", &["AVERAGE", "MAX"])?;
    let spans = ["hour", "day", "week", "month", "year"];
    let step = match asking.word("timeframe", &spans)?.as_deref() {
        Some("day") => 1_800,
        Some("week") => 10_800,
        Some("month") => 43_200,
        Some("year") => 604_800,
        _ => 60,
    };
    if asking.nine() {
        for what in ["cpu", "io", "memory"] {
            sample[format!("pressure{what}some")] = json!(0);
        }
    }
    let last = asking.world.now().as_second() / step;
    let at = |number: i64| {
        let mut sample = sample.clone();
        sample["time"] = json!(number * step);
        sample
    };
    Ok((last - SAMPLES + 1..=last).map(at).collect::<Value>().into())
}
