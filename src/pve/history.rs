//! The past load of a guest or host, from PVE's `rrddata`.
//!
//! Every host keeps the history of all guests for the time that it was on itself, so the host that
//! is always on is the one to ask. PVE 9.1 and later keep a month in steps of 30 minutes, PVE 9.0 a
//! week, and PVE 8 a week in steps of three hours. After an upgrade, one answer has steps of
//! several lengths.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use serde::Deserialize;
use spot_model::history::HOST_BUSY_BYTES_PER_SECOND;
use spot_model::{
    GuestHistory, GuestKind, GuestLoad, HistoryStep, HostName, HostTraffic, StepState,
    TrafficMinute, Vmid, outside_time,
};

use super::client::{Client, ReadError, STORAGE_LIMIT};
use super::survey::Survey;
use super::wire::{self, Scalar};

/// Longer steps say nothing about the time of day.
const LONGEST_STEP: Duration = Duration::from_hours(3);
const WEEK: Duration = Duration::from_hours(7 * 24);
/// No answer covers more than a month, so a row this far from the middle one has a wrong date.
const FARTHEST_ROW: Duration = Duration::from_hours(62 * 24);
/// The network card of a host also counts the headers of its guests' packets, which is 4.5 % more on
/// a bridge. So this multiple of their traffic is subtracted.
const WITH_HEADERS: f64 = 1.1;

/// PVE leaves out every value that it does not know.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Row {
    /// The end of the step.
    time: Scalar,
    maxcpu: Scalar,
    cpu: Scalar,
    mem: Scalar,
    netin: Scalar,
    netout: Scalar,
    diskread: Scalar,
    diskwrite: Scalar,
}

impl Row {
    fn end(&self) -> Option<Timestamp> {
        outside_time::from_seconds(self.time.number()?)
    }

    fn load(&self) -> Option<GuestLoad> {
        let rates = [&self.netin, &self.netout, &self.diskread, &self.diskwrite];
        let bytes_per_second = rates.into_iter().filter_map(amount).sum();
        Some(GuestLoad {
            cpu: amount(&self.cpu)?,
            bytes_per_second,
            sent_per_second: amount(&self.netout).unwrap_or_default(),
            received_per_second: amount(&self.netin).unwrap_or_default(),
        })
    }
}

fn amount(value: &Scalar) -> Option<f64> {
    value.real().filter(|value| value.is_finite() && *value >= 0.0)
}

/// The history of one host or guest, as the host `to` has it.
struct Source<'a> {
    client: &'a Client,
    to: &'a HostName,
    path: String,
}

impl<'a> Source<'a> {
    fn guest(
        client: &'a Client,
        to: &'a HostName,
        node: &str,
        (kind, vmid): (GuestKind, Vmid),
    ) -> Source<'a> {
        let path = format!("/nodes/{node}/{}/{vmid}/rrddata", super::api_name(kind));
        Source { client, to, path }
    }

    /// There are no rows for a guest that was just created.
    async fn rows(&self, timeframe: &str, function: &str) -> Result<Vec<Row>, ReadError> {
        let query = [("timeframe", timeframe), ("cf", function)];
        let read = |body: &[u8]| wire::data::<Vec<Row>>(body);
        match self.client.get(self.to, self.path.clone(), &query, STORAGE_LIMIT, read).await {
            Err(ReadError::Refused { status: 500, sentence })
                if sentence.contains("No such file") =>
            {
                Ok(Vec::new())
            }
            other => other,
        }
    }

    /// The averages of the longest time frame whose steps are short enough, and its name.
    async fn longest(&self) -> Result<(Vec<Row>, &'static str), ReadError> {
        let month = self.rows("month", "AVERAGE").await?;
        let covered: Duration = steps(&month).map(|(step, ..)| step).sum();
        if covered >= WEEK {
            return Ok((month, "month"));
        }
        Ok((self.rows("week", "AVERAGE").await?, "week"))
    }

    /// The network traffic in each minute of the last hour, by its end.
    async fn traffic(&self) -> Result<BTreeMap<Timestamp, NetworkRates>, ReadError> {
        let rates = |row: &Row| {
            let received = amount(&row.netin).unwrap_or_default();
            Some((row.end()?, NetworkRates { sent: amount(&row.netout)?, received }))
        };
        Ok(self.rows("hour", "AVERAGE").await?.iter().filter_map(rates).collect())
    }
}

/// In bytes per second.
struct NetworkRates {
    sent: f64,
    received: f64,
}

impl NetworkRates {
    /// What is below zero counts as none.
    fn greater(&self) -> u64 {
        self.sent.max(self.received) as u64
    }
}

impl Survey {
    /// The history of a guest with its peaks, as far back as its steps are short enough.
    pub async fn history(
        &self,
        to: &HostName,
        node: &str,
        guest: (GuestKind, Vmid),
    ) -> Result<GuestHistory, String> {
        let source = Source::guest(&self.client, to, node, guest);
        let (averages, timeframe) = source.longest().await?;
        Ok(history(&averages, &source.rows(timeframe, "MAX").await?))
    }
}

/// How far back the history of a guest is read.
#[derive(Clone, Copy)]
pub(crate) enum TimeFrame {
    Hour,
    Day,
    /// As far as its steps are short enough.
    Longest,
}

/// The history of a guest without its peaks, which would take a further request.
pub(crate) async fn of_guest(
    client: &Client,
    to: &HostName,
    node: &str,
    guest: (GuestKind, Vmid),
    frame: TimeFrame,
) -> Result<GuestHistory, ReadError> {
    let source = Source::guest(client, to, node, guest);
    let averages = match frame {
        TimeFrame::Hour => source.rows("hour", "AVERAGE").await?,
        TimeFrame::Day => source.rows("day", "AVERAGE").await?,
        TimeFrame::Longest => source.longest().await?.0,
    };
    Ok(history(&averages, &[]))
}

/// The traffic of the host `node` beyond that of its `guests`. PVE counts what passes its physical
/// network cards, which includes what its guests exchange with other machines. The guests are read
/// only while the rest is enough to matter, and one that cannot be read counts as having none.
pub(crate) async fn traffic_of_host(
    client: &Client,
    to: &HostName,
    node: &str,
    guests: &[(GuestKind, Vmid)],
) -> Result<HostTraffic, ReadError> {
    let mut own = Source { client, to, path: format!("/nodes/{node}/rrddata") }.traffic().await?;
    let mut unreadable_guests = BTreeMap::new();

    for &(kind, vmid) in guests {
        if own.values().all(|rates| rates.greater() < HOST_BUSY_BYTES_PER_SECOND) {
            break;
        }

        let minutes = Source::guest(client, to, node, (kind, vmid)).traffic().await;
        let minutes = minutes.unwrap_or_else(|error| {
            unreadable_guests.insert(vmid, error.into());
            BTreeMap::new()
        });
        for (until, of_guest) in minutes {
            own.entry(until).and_modify(|rates| {
                rates.sent -= of_guest.sent * WITH_HEADERS;
                rates.received -= of_guest.received * WITH_HEADERS;
            });
        }
    }

    let minute = |(until, rates): (_, NetworkRates)| TrafficMinute {
        until,
        bytes_per_second: rates.greater(),
    };
    Ok(HostTraffic { minutes: own.into_iter().map(minute).collect(), unreadable_guests })
}

/// The rows whose step is short enough, each with its length and its end.
fn steps(rows: &[Row]) -> impl Iterator<Item = (Duration, Timestamp, &Row)> {
    let between = |earlier: &Row, later: &Row| {
        Duration::try_from(later.end()?.duration_since(earlier.end()?)).ok()
    };

    let mut ends: Vec<Timestamp> = rows.iter().filter_map(Row::end).collect();
    ends.sort();
    let middle = ends.get(ends.len() / 2).copied();

    rows.iter().enumerate().filter_map(move |(at, row)| {
        if row.end()?.duration_since(middle?).unsigned_abs() > FARTHEST_ROW {
            return None;
        }
        // The first row is as long as the second.
        let later = at.max(1);
        let step = between(&rows[later - 1], rows.get(later)?)?;
        (!step.is_zero() && step <= LONGEST_STEP).then_some((step, row.end()?, row))
    })
}

fn history(averages: &[Row], peaks: &[Row]) -> GuestHistory {
    let cores = averages.iter().rev().find_map(|row| amount(&row.maxcpu));
    GuestHistory { steps: samples(averages, peaks), cores: cores.map(|cores| cores.ceil() as u32) }
}

fn samples(averages: &[Row], peaks: &[Row]) -> Vec<HistoryStep> {
    let peaks: BTreeMap<Timestamp, GuestLoad> =
        peaks.iter().filter_map(|row| row.end().zip(row.load())).collect();

    steps(averages)
        .map(|(step, until, row)| {
            let state = match row.load() {
                Some(average) => StepState::Running {
                    average,
                    peak: peaks.get(&until).copied().unwrap_or(average),
                    memory_bytes: amount(&row.mem).map(|bytes| bytes as u64),
                },
                None if amount(&row.maxcpu).is_some() => StepState::Stopped,
                None => StepState::Unknown,
            };
            HistoryStep { from: until - step, until, state }
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rows(text: &str) -> Vec<Row> {
        wire::data(format!(r#"{{"data":[{text}]}}"#).as_bytes()).unwrap()
    }

    #[test]
    fn long_steps_from_before_an_upgrade_are_left_out_and_missing_values_are_no_zeroes() {
        let averages = rows(
            r#"{"time":43200,"cpu":0.5},{"time":86400,"cpu":0.5},{"time":88200},
            {"time":90000,"maxcpu":2,"maxmem":1024},
            {"time":91800,"maxcpu":2,"cpu":"0.25","mem":512.5,"netin":6,"netout":4,"diskwrite":5.5}"#,
        );
        let found = samples(&averages, &rows(r#"{"time":91800,"cpu":0.75}"#));

        let running = StepState::Running {
            average: GuestLoad {
                cpu: 0.25,
                bytes_per_second: 15.5,
                sent_per_second: 4.0,
                received_per_second: 6.0,
            },
            peak: GuestLoad { cpu: 0.75, ..GuestLoad::default() },
            memory_bytes: Some(512),
        };
        let states: Vec<_> =
            found.iter().map(|sample| (sample.from.as_second(), sample.state)).collect();
        let unknown = StepState::Unknown;
        let stopped = StepState::Stopped;
        assert_eq!(states, [(86_400, unknown), (88_200, stopped), (90_000, running)]);
        assert_eq!(samples(&rows(r#"{"time":60}"#), &[]), []);
    }

    #[test]
    fn rows_with_a_wrong_date_are_left_out() {
        let right = r#"{"time":1800000000},{"time":1800001800},{"time":1800003600}"#;
        // In the years 9999 and 5000.
        for wrong in [253_402_128_000_u64, 95_617_584_000] {
            let all = rows(&format!(r#"{right},{{"time":{wrong}}},{{"time":{}}}"#, wrong + 1800));
            assert_eq!(samples(&all, &[]), samples(&rows(right), &[]));
        }
        assert_eq!(samples(&rows(r#"{"time":253402128000},{"time":253402129800}"#), &[]), []);
    }
}
