//! `GET /metrics`: the content of the page as metrics for Prometheus and compatible tools.
//!
//! They are computed from the last status at each request, so they are as current as the page.
//! Unknown values have no sample: they appear as a gap in a graph, not as zero. Counters start at
//! zero with the service (`status::Tally`).
//!
//! The number of series is limited by the cluster's hosts and the program's own codes: guests,
//! sentences and old commits never become labels.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use axum::extract::State;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use jiff::Timestamp;
use prometheus_client::collector::Collector;
use prometheus_client::encoding::{
    DescriptorEncoder, EncodeCounterValue, EncodeGaugeValue, NoLabelSet, prometheus_text, text,
};
use prometheus_client::metrics::MetricType;
use prometheus_client::metrics::exemplar::Exemplar;
use prometheus_client::registry::Registry;
use spot_model::HostName;
use spot_planner::ledger::Wants;
use spot_planner::status::{
    Counters, DurationHistogram, HostView, Published, PurposeCode, Savings, StateCode, Status,
    escaped,
};

use super::{ReadAccess, Web};

/// A PVE cluster has 32 hosts at most; hosts beyond this limit have no metrics of their own.
const HOSTS: usize = 128;
/// The purposes of operations that get a sample, in the order of their labels.
const PURPOSES: [PurposeCode; 4] =
    [PurposeCode::Empty, PurposeCode::Place, PurposeCode::Rest, PurposeCode::Wake];
const OPEN_METRICS: &str = "application/openmetrics-text; version=1.0.0; charset=utf-8";
const JOULES_A_WATT_HOUR: u64 = 3_600;

/// Counters that do not belong to a turn, so they are not part of the status.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ProcessCounters {
    /// API requests by endpoint and outcome.
    pub calls: BTreeMap<(String, &'static str), u64>,
    /// Notices by channel and outcome.
    pub notices: BTreeMap<(&'static str, &'static str), u64>,
    /// Lines of the log that nobody read in time.
    pub dropped_lines: u64,
}

/// Reads these counters.
pub type CountersFn = Arc<dyn Fn() -> ProcessCounters + Send + Sync>;

pub(super) async fn metrics(State(web): State<Web>, ReadAccess(headers): ReadAccess) -> Response {
    let accepted = headers.get(header::ACCEPT).and_then(|value| value.to_str().ok());
    let format = if accepted.is_some_and(|all| all.contains("application/openmetrics-text")) {
        MetricsFormat::OpenMetrics
    } else {
        MetricsFormat::Prometheus
    };

    let counts = (web.state.feed.process_counters)();
    match exposition(web.published(), counts, format) {
        Ok(text) => ([(header::CONTENT_TYPE, format.content_type())], text).into_response(),
        // Writing to a string fails only if one of our metrics is malformed.
        Err(fmt::Error) => StatusCode::INTERNAL_SERVER_ERROR.into_response(),
    }
}

/// The output format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum MetricsFormat {
    OpenMetrics,
    /// Prometheus' older text format, which `curl` and `promtool` read.
    Prometheus,
}

impl MetricsFormat {
    fn content_type(self) -> &'static str {
        match self {
            MetricsFormat::OpenMetrics => OPEN_METRICS,
            MetricsFormat::Prometheus => prometheus_text::CONTENT_TYPE,
        }
    }
}

fn exposition(
    published: Arc<Published>,
    counts: ProcessCounters,
    format: MetricsFormat,
) -> Result<String, fmt::Error> {
    let mut registry = Registry::with_prefix("spot");
    registry.register_collector(Box::new(Scrape { published, counts }));

    let mut text = String::new();
    match format {
        MetricsFormat::OpenMetrics => text::encode(&mut text, &registry)?,
        MetricsFormat::Prometheus => prometheus_text::encode(&mut text, &registry)?,
    }
    Ok(text)
}

#[derive(Debug)]
struct Scrape {
    published: Arc<Published>,
    counts: ProcessCounters,
}

impl Collector for Scrape {
    fn encode(&self, encoder: DescriptorEncoder<'_>) -> fmt::Result {
        let mut writer = MetricsWriter(encoder);
        let Published { status, tally, .. } = &*self.published;

        service(&mut writer, status)?;
        cluster(&mut writer, status)?;
        hosts(&mut writer, &status.hosts)?;
        savings(&mut writer, status)?;
        energy(&mut writer, status)?;
        event_counters(&mut writer, tally)?;
        power_counters(&mut writer, tally)?;

        let dropped = [(NO_LABELS, self.counts.dropped_lines)];
        let help = "Lines of the log that were dropped because nobody read it";
        writer.counters("log_lines_dropped", help, dropped.into_iter())?;
        writer.counters(
            "api_requests",
            "Requests to PVE's API",
            self.counts.calls.iter().map(|((endpoint, outcome), count)| {
                ([("endpoint", escaped(endpoint)), ("outcome", (*outcome).to_owned())], *count)
            }),
        )?;
        writer.counters(
            "notices",
            "Notifications by channel and result",
            self.counts.notices.iter().map(|((channel, outcome), count)| {
                ([("way", (*channel).to_owned()), ("outcome", (*outcome).to_owned())], *count)
            }),
        )
    }
}

/// Metrics of the service itself.
fn service(writer: &mut MetricsWriter<'_>, status: &Status) -> fmt::Result {
    writer.info(
        "service",
        "The service, its mode and its cluster",
        [
            ("version", env!("CARGO_PKG_VERSION").to_owned()),
            ("mode", escaped(status.mode.as_str())),
            ("cluster", status.cluster.as_deref().map(escaped).unwrap_or_default()),
        ],
    )?;

    let at = seconds(status.at);
    writer.gauge("last_turn_timestamp_seconds", "When the cluster was last polled", at)?;
    let trouble = u64::from(status.trouble.is_some());
    writer.gauge("trouble", "Whether the service does not act although it runs", trouble)?;
    writer.gauge("gaps", "What could not be read in the last poll", status.gaps.len())?;

    let policy = &status.policy;
    if let Some(commit) = &policy.commit {
        let commit = escaped(commit);
        writer.info("policy", "The policy in force", [("commit", commit)])?;
    }
    if let Some(age) = policy.age {
        let help = "How long the policy has been in force in this run";
        writer.gauge("policy_age_seconds", help, age)?;
    }
    let refused = u64::from(policy.refused.is_some());
    writer.gauge("policy_refused", "Whether a newer policy was refused", refused)?;

    // Only a repository can be unreachable; a missing folder is a fault.
    if policy.reached.is_some() || policy.unreached.is_some() {
        let unreached = u64::from(policy.unreached.is_some());
        let help = "Whether the policies' repository cannot be reached";
        writer.gauge("policy_unreached", help, unreached)?;
    }
    if let Some(reached) = policy.reached {
        let help = "When the policies' repository was last reached";
        writer.gauge("policy_reached_timestamp_seconds", help, seconds(reached))?;
    }

    Ok(())
}

/// Votes, operations, and what is blocked.
fn cluster(writer: &mut MetricsWriter<'_>, status: &Status) -> fmt::Result {
    if let Some(quorate) = status.quorate {
        writer.gauge("quorate", "Whether the cluster is quorate", u64::from(quorate))?;
    }

    let votes = &status.votes;
    for (name, help, count) in [
        ("votes_present", "Votes that are cast now", votes.present),
        ("votes_expected", "Votes with every host present", votes.expected),
        ("votes_needed", "Votes needed for quorum", votes.needed),
    ] {
        if let Some(count) = count {
            writer.gauge(name, help, count)?;
        }
    }
    if let Some(spare) = votes.spare {
        writer.gauge(
            "votes_spare",
            "Votes above the majority; below zero without quorum",
            spare,
        )?;
    }

    let purposes = PURPOSES.into_iter().map(|code| {
        let count =
            status.operations.iter().filter(|operation| operation.purpose.code() == code).count();
        ([("purpose", code.to_string())], count)
    });
    writer.gauges("undertakings", "Moves in progress, by purpose", purposes)?;

    let mut blocks: BTreeMap<&str, u64> = BTreeMap::new();
    for block in &status.holds {
        *blocks.entry(block.code.as_str()).or_default() += 1;
    }
    let blocks = blocks.iter().map(|(code, count)| ([("code", *code)], *count));
    writer.gauges("holds", "Blocked actions, by cause", blocks)?;

    let mut problems: BTreeMap<(&str, &str, bool), u64> = BTreeMap::new();
    for problem in &status.problems {
        *problems
            .entry((problem.code.as_str(), problem.severity.word(), problem.accepted))
            .or_default() += 1;
    }
    let problems = problems.into_iter().map(|((code, severity, accepted), count)| {
        let accepted = if accepted { "true" } else { "false" };
        ([("code", code), ("severity", severity), ("accepted", accepted)], count)
    });
    writer.gauges("problems", "Open problems, by code and severity", problems)?;

    let leases = [Wants::On, Wants::Off].map(|wants| {
        let has_lease =
            |host: &&HostView| host.leases.first().is_some_and(|lease| lease.wants == wants);
        ([("wants", wants.to_string())], status.hosts.iter().filter(has_lease).count())
    });
    writer.gauges("leases", "Active requests, by the state they ask for", leases.into_iter())
}

/// Metrics of each host.
fn hosts(writer: &mut MetricsWriter<'_>, hosts: &[HostView]) -> fmt::Result {
    let count = |state: &StateCode| hosts.iter().filter(|host| host.state == *state).count();
    let counts = StateCode::KNOWN.iter().map(|state| ([("state", state.as_str())], count(state)));
    writer.gauges("hosts", "Hosts, by state", counts)?;

    let shown = || hosts.iter().take(HOSTS);
    let states = shown().flat_map(|host| {
        StateCode::KNOWN.iter().map(|state| {
            let is = u64::from(host.state == *state);
            ([("host", name(host)), ("state", state.to_string())], is)
        })
    });
    writer.gauges("host_state", "1 for the state a host is in, 0 for the others", states)?;

    // A host that `spot` leaves alone has no sample.
    let wanted = shown().filter_map(|host| {
        let desired = host.desired?;
        Some(([("host", name(host))], u64::from(desired == Wants::On)))
    });
    writer.gauges(
        "host_desired_awake",
        "1 if the host should be on, 0 if it should be off",
        wanted,
    )?;

    type HostPredicate = fn(&HostView) -> bool;
    let flags: [(&str, &str, HostPredicate); 3] = [
        ("host_proven", "Whether a host has passed a test of Wake-on-LAN", |host| host.proven),
        ("host_frozen", "Whether a host is frozen", |host| host.frozen),
        ("host_emptying", "Whether a host is drained", |host| host.draining),
    ];
    for (metric, help, flag) in flags {
        let samples = shown().map(|host| ([("host", name(host))], u64::from(flag(host))));
        writer.gauges(metric, help, samples)?;
    }

    let guests = shown().map(|host| ([("host", name(host))], host.guests.len()));
    writer.gauges("host_guests", "Guests that use a host", guests)?;
    let since = shown().filter_map(|host| Some(([("host", name(host))], seconds(host.since?))));
    writer.gauges("host_since_timestamp_seconds", "When a host entered its current state", since)
}

/// Savings. They are gauges, because after a crash the sums fall back to the last stored values.
fn savings(writer: &mut MetricsWriter<'_>, status: &Status) -> fmt::Result {
    let hosts = || status.hosts.iter().take(HOSTS);
    let asleep = hosts().filter_map(|host| {
        let seconds = host.savings.total.asleep_seconds?;
        Some(([("host", name(host))], seconds))
    });
    writer.gauges("host_asleep_seconds", "Time a host was seen to be off", asleep)?;

    let joules = hosts().filter_map(|host| {
        let watt_hours = host.savings.total.kwh?.0;
        Some(([("host", name(host))], watt_hours * JOULES_A_WATT_HOUR))
    });
    let help = "Energy a host would have drawn idle while it was off";
    writer.gauges("host_saved_energy_joules", help, joules)?;

    let Savings { total, currency, .. } = &status.savings;
    let money = total
        .money
        .zip(currency.as_ref())
        .map(|(money, unit)| ([("currency", escaped(unit))], money.number()));
    writer.gauges("saved_money", "What that energy costs today", money.into_iter())
}

/// What hosts draw now, and have used in the present month. The label `estimated` is `true` for a
/// value that was not measured.
fn energy(writer: &mut MetricsWriter<'_>, status: &Status) -> fmt::Result {
    let labels = |host: &HostName, estimated: bool| {
        [("host", escaped(host.as_str())), ("estimated", estimated.to_string())]
    };
    let watts = status
        .hosts
        .iter()
        .take(HOSTS)
        .filter_map(|host| Some((labels(&host.name, !host.usage.measured), host.usage.watts?)));
    writer.gauges("host_power_watts", "What a host draws now", watts)?;

    let this_month = || {
        status.energy.latest(0).filter_map(|month| Some((month.host.as_ref()?, month))).take(HOSTS)
    };
    let used = this_month()
        .map(|(host, month)| (labels(host, month.estimated), month.kwh.0 * JOULES_A_WATT_HOUR));
    writer.gauges("host_month_energy_joules", "Energy a host has used this month", used)?;
    let cost = this_month()
        .filter_map(|(host, month)| Some((labels(host, month.estimated), month.money?.number())));
    writer.gauges("host_month_money", "What that energy has cost", cost)?;

    let saved = this_month()
        .map(|(host, month)| (labels(host, true), month.saved_kwh.0 * JOULES_A_WATT_HOUR));
    writer.gauges(
        "host_month_saved_energy_joules",
        "Energy its sleep has saved this month",
        saved,
    )?;
    let saved = this_month()
        .filter_map(|(host, month)| Some((labels(host, true), month.saved_money?.number())));
    writer.gauges("host_month_saved_money", "What that energy would have cost", saved)
}

/// Counters since the service started.
fn event_counters(writer: &mut MetricsWriter<'_>, tally: &Counters) -> fmt::Result {
    writer.histogram(
        "turn_duration_seconds",
        "Duration of the control loop's iterations",
        &tally.turns,
    )?;

    for (name, help, count) in [
        ("magic_packets", "Wake-up packets sent", tally.packets),
        ("guests_moved", "Guests moved from one host to another", tally.guests_moved),
        (
            "guests_moved_bytes",
            "Bytes transferred by migrations, according to their logs",
            tally.bytes_moved,
        ),
        ("guests_brought_back", "Guests stopped by spot that run again", tally.brought_back),
        ("policies_taken", "Policies that came into force", tally.policies_taken),
        ("policies_refused", "Policies that were refused", tally.policies_refused),
    ] {
        writer.counters(name, help, [(NO_LABELS, count)].into_iter())?;
    }

    let moves = "Duration of migrations, according to their logs";
    writer.histogram("guest_move_duration_seconds", moves, &tally.moved)?;
    let put_away = tally.put_away.iter().map(|(how, count)| ([("how", *how)], *count));
    writer.counters(
        "guests_put_away",
        "Guests stopped by spot so that a host could power off",
        put_away,
    )?;

    let requests = tally.requests.iter().map(|(what, count)| ([("request", *what)], *count));
    writer.counters("requests", "Requests sent to hosts and machines", requests)?;
    let outcomes = tally
        .outcomes
        .iter()
        .map(|((what, outcome), count)| ([("request", *what), ("outcome", *outcome)], *count));
    writer.counters("request_outcomes", "What became of requests", outcomes)?;
    let refusals =
        tally.refusals.iter().map(|(clause, count)| ([("clause", escaped(clause))], *count));
    writer.counters("refusals", "Requests that the safety check refused, by condition", refusals)
}

/// Wakes and shutdowns of each host since the service started.
fn power_counters(writer: &mut MetricsWriter<'_>, tally: &Counters) -> fmt::Result {
    let hosts = || tally.hosts.iter().take(HOSTS);
    let label = |name: &HostName| [("host", escaped(name.as_str()))];
    let wakes = hosts().map(|(name, counters)| (label(name), counters.wakes));
    writer.counters("wakes", "Wakes begun", wakes)?;
    let failed = hosts().map(|(name, counters)| (label(name), counters.failed_wakes));
    writer.counters("wakes_failed", "Wakes after which a host was not ready in time", failed)?;

    let left = hosts().flat_map(|(name, counters)| {
        let host = escaped(name.as_str());
        counters
            .left
            .iter()
            .map(move |(how, count)| ([("host", host.clone()), ("how", (*how).to_owned())], *count))
    });
    writer.counters("host_leavings", "Times a host went off, by cause", left)?;

    let woke = "From the first packet until a host could take guests";
    let histograms = hosts().map(|(name, counters)| (label(name), &counters.woke));
    writer.histograms("wake_duration_seconds", woke, histograms)?;
    let stopped = "From the power-off until a host was gone";
    let histograms = hosts().map(|(name, counters)| (label(name), &counters.stopped));
    writer.histograms("stop_duration_seconds", stopped, histograms)
}

fn name(host: &HostView) -> String {
    escaped(host.name.as_str())
}

fn seconds(at: Timestamp) -> i64 {
    at.as_second()
}

type Labels<V, const N: usize> = [(&'static str, V); N];

const NO_LABELS: Labels<&str, 0> = [];

/// Writes metric families.
struct MetricsWriter<'a>(DescriptorEncoder<'a>);

impl MetricsWriter<'_> {
    fn info<const N: usize>(
        &mut self,
        name: &str,
        help: &str,
        labels: Labels<String, N>,
    ) -> fmt::Result {
        self.0.encode_descriptor(name, help, None, MetricType::Info)?.encode_info(&labels)
    }

    fn gauge(&mut self, name: &str, help: &str, value: impl EncodeGaugeValue) -> fmt::Result {
        self.0.encode_descriptor(name, help, None, MetricType::Gauge)?.encode_gauge(&value)
    }

    fn gauges<L: AsRef<str>, V: EncodeGaugeValue, const N: usize>(
        &mut self,
        name: &str,
        help: &str,
        samples: impl Iterator<Item = (Labels<L, N>, V)>,
    ) -> fmt::Result {
        let mut family = self.0.encode_descriptor(name, help, None, MetricType::Gauge)?;
        for (labels, value) in samples {
            let labels = labels.each_ref().map(|(key, label)| (*key, label.as_ref()));
            family.encode_family(&labels)?.encode_gauge(&value)?;
        }
        Ok(())
    }

    fn counters<L: AsRef<str>, V: EncodeCounterValue, const N: usize>(
        &mut self,
        name: &str,
        help: &str,
        samples: impl Iterator<Item = (Labels<L, N>, V)>,
    ) -> fmt::Result {
        let none: Option<&Exemplar<NoLabelSet, f64>> = None;
        let mut family = self.0.encode_descriptor(name, help, None, MetricType::Counter)?;
        for (labels, value) in samples {
            let labels = labels.each_ref().map(|(key, label)| (*key, label.as_ref()));
            family.encode_family(&labels)?.encode_counter(&value, none)?;
        }
        Ok(())
    }

    fn histogram(&mut self, name: &str, help: &str, histogram: &DurationHistogram) -> fmt::Result {
        self.histograms(name, help, [(NO_LABELS, histogram)].into_iter())
    }

    fn histograms<'s, L: AsRef<str>, const N: usize>(
        &mut self,
        name: &str,
        help: &str,
        samples: impl Iterator<Item = (Labels<L, N>, &'s DurationHistogram)>,
    ) -> fmt::Result {
        let mut family = self.0.encode_descriptor(name, help, None, MetricType::Histogram)?;
        for (labels, DurationHistogram { buckets, sum, count }) in samples {
            let labels = labels.each_ref().map(|(key, label)| (*key, label.as_ref()));
            family.encode_family(&labels)?.encode_histogram::<NoLabelSet>(
                sum.as_secs_f64(),
                *count,
                buckets,
                None,
            )?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;
