//! The metrics match the status, in a format that Prometheus accepts without a warning.

use std::collections::BTreeSet;
use std::io::Write;
use std::process::{Command, Stdio};
use std::time::Duration;

use serde_json::json;
use spot_model::{Here, Mode, Moment};
use spot_planner::ledger::{Entry, LeaveCause, StopCause};
use spot_planner::status::{PolicyView, Price, ServiceState, Thousandths};

use super::*;

fn at(text: &str) -> Timestamp {
    text.parse().unwrap()
}

/// A host in the status, modified by `change`.
fn host(name: &str, state: &str, change: impl Fn(&mut HostView)) -> HostView {
    let mut host: HostView = serde_json::from_value(json!({
        "name": name, "node": name, "tier": "high", "state": state, "desired": "rest",
        "since": "2026-11-23T10:00:00Z", "reasons": [], "holds": [],
        "stage": "", "leases": [], "ended": [], "usage": { "measured": false },
        "savings": spot_planner::status::Savings::default(),
        "guests": [], "frozen": false, "emptying": false, "proving": false, "proven": true,
        "answering": null, "ready": null, "wake": null, "ahead": null
    }))
    .unwrap();
    change(&mut host);
    host
}

/// The status before the first observation.
fn blank() -> Published {
    let service_state = ServiceState {
        price: Some(Price { per_kwh_millionths: 320_000, currency: "EUR".into() }),
        ..ServiceState::new("home", Mode::Act, Here::Outside)
    };
    let moment = Moment { civil: at("2026-11-23T11:00:00Z"), monotonic: Duration::ZERO };
    let status = service_state.blank_status(moment);
    Published::unplanned(status)
}

/// A day with an event of every kind.
fn eventful() -> (Arc<Published>, ProcessCounters) {
    let mut published = blank();
    let status = &mut published.status;
    status.quorate = Some(true);
    status.votes.present = Some(3);
    status.votes.needed = Some(3);
    status.votes.expected = Some(5);
    status.votes.spare = Some(0);
    status.policy = PolicyView {
        commit: Some("abc123".into()),
        age: Some(90),
        reached: Some(at("2026-11-23T10:30:00Z")),
        unreached: Some("branch main of git.example.org cannot be followed".into()),
        ..Default::default()
    };
    status.hosts = vec![
        host("host1", "awake", |host| host.desired = Some(Wants::On)),
        host("host3", "resting", |host| {
            host.savings.total.asleep_seconds = Some(7_200);
            host.savings.total.kwh = Some(Thousandths(92));
        }),
        host("new", "awake", |host| host.desired = None),
    ];
    status.savings.total.money = Some(Thousandths(29));
    status.savings.currency = Some("EUR".into());
    status.holds = serde_json::from_value(json!([
        { "code": "not_proven", "host": "host3", "guest": null, "sentence": "", "remedy": "", "until": null },
        { "code": "not_proven", "host": "host2", "guest": null, "sentence": "", "remedy": "", "until": null }
    ]))
    .unwrap();

    let leaving = LeaveCause::BySpot;
    let name = || "host3".into();
    let entries = [
        Entry::Begun {
            id: 1,
            purpose: spot_model::request::Move::Wake(name()),
            because: String::new(),
        },
        Entry::HostReady { host: name(), boot_seconds: Some(95) },
        Entry::WakeFailed { host: name(), attempts: 1, no_sender: false },
        Entry::HostLeft {
            host: name(),
            leaving,
            config_version: None,
            seconds: Some(40),
            began: None,
            gone: None,
        },
        Entry::GuestMoved {
            guest: spot_model::Vmid(201),
            from: "host3".into(),
            to: "host1".into(),
            bytes: Some(4_000_000_000),
            seconds: Some(33),
            beside: 0,
        },
        Entry::GuestStopped {
            guest: spot_model::Vmid(202),
            kind: spot_model::GuestKind::Vm,
            host: name(),
            how: StopCause::Hibernated,
            beside: std::collections::BTreeSet::new(),
            not_moved: None,
            stays_off: false,
        },
        Entry::Refused {
            request: spot_model::request::Request::PowerOff { host: name() },
            clause: "quorum".into(),
            advice: None,
            sentence: String::new(),
        },
        Entry::PolicyApplied {
            commit: "abc123".into(),
            author: None,
            subject: None,
            committed: None,
            rewritten: false,
            changes: vec![],
        },
    ];

    entries.iter().for_each(|entry| published.tally.record(entry));
    published.tally.record_turn(Duration::from_millis(300));

    let calls = [(("GET /cluster/status".to_owned(), "ok"), 12)].into();
    let notices = [(("ntfy", "told"), 2)].into();
    (Arc::new(published), ProcessCounters { calls, notices, dropped_lines: 3 })
}

fn shown(format: MetricsFormat) -> String {
    let (published, counts) = eventful();
    exposition(published, counts, format).unwrap()
}

fn has(text: &str, line: &str) {
    assert!(text.lines().any(|written| written == line), "`{line}` is missing in:\n{text}");
}

#[test]
fn the_metrics_match_the_status() {
    let text = shown(MetricsFormat::Prometheus);
    for line in [
        concat!(
            "spot_service_info{version=\"",
            env!("CARGO_PKG_VERSION"),
            "\",mode=\"act\",cluster=\"home\"} 1"
        ),
        "spot_quorate 1",
        "spot_votes_spare 0",
        "spot_votes_expected 5",
        "spot_hosts{state=\"awake\"} 2",
        "spot_hosts{state=\"missing\"} 0",
        "spot_host_state{host=\"host3\",state=\"resting\"} 1",
        "spot_host_state{host=\"host3\",state=\"awake\"} 0",
        "spot_host_desired_awake{host=\"host1\"} 1",
        "spot_host_desired_awake{host=\"host3\"} 0",
        "spot_host_asleep_seconds{host=\"host3\"} 7200",
        "spot_host_saved_energy_joules{host=\"host3\"} 331200",
        "spot_saved_money{currency=\"EUR\"} 0.029",
        "spot_holds{code=\"not_proven\"} 2",
        "spot_undertakings{purpose=\"wake\"} 0",
        "spot_policy_info{commit=\"abc123\"} 1",
        "spot_policy_age_seconds 90",
        "spot_policy_unreached 1",
        "spot_policy_reached_timestamp_seconds 1795429800",
        "spot_wakes_total{host=\"host3\"} 1",
        "spot_wakes_failed_total{host=\"host3\"} 1",
        "spot_wake_duration_seconds_bucket{host=\"host3\",le=\"90\"} 0",
        "spot_wake_duration_seconds_bucket{host=\"host3\",le=\"120\"} 1",
        "spot_wake_duration_seconds_bucket{host=\"host3\",le=\"+Inf\"} 1",
        "spot_guests_moved_total 1",
        "spot_guests_moved_bytes_total 4000000000",
        "spot_guests_put_away_total{how=\"hibernated\"} 1",
        "spot_refusals_total{clause=\"quorum\"} 1",
        "spot_api_requests_total{endpoint=\"GET /cluster/status\",outcome=\"ok\"} 12",
        "spot_notices_total{way=\"ntfy\",outcome=\"told\"} 2",
        "spot_log_lines_dropped_total 3",
        "spot_turn_duration_seconds_count 1",
    ] {
        has(&text, line);
    }

    assert!(!text.contains("spot_host_desired_awake{host=\"new\"}"), "nothing is wanted of it");
    assert!(shown(MetricsFormat::OpenMetrics).ends_with("# EOF\n"));
}

#[test]
fn unknown_values_have_no_sample() {
    let text = exposition(Arc::new(blank()), ProcessCounters::default(), MetricsFormat::Prometheus)
        .unwrap();
    let samples: Vec<&str> = text.lines().filter(|line| !line.starts_with('#')).collect();
    for name in [
        "quorate",
        "votes_",
        "policy_info",
        "policy_age",
        "policy_unreached",
        "policy_reached",
        "saved_",
        "host_asleep",
    ] {
        let known = samples.iter().find(|line| line.starts_with(&format!("spot_{name}")));
        assert_eq!(known, None);
    }
}

#[test]
fn hostile_names_are_escaped_in_labels() {
    let mut published = blank();
    published.status.hosts = vec![host("a\"} 1\n\\x\u{1b}[2J", "awake", |_| {})];
    let published = Arc::new(published);

    let text =
        exposition(published, ProcessCounters::default(), MetricsFormat::Prometheus).unwrap();
    has(&text, "spot_host_proven{host=\"a\\\"} 1\\\\u{a}\\\\x\\\\u{1b}[2J\"} 1");
    assert!(!text.contains('\u{1b}'));
}

#[test]
fn the_number_of_series_is_limited() {
    let series = |hosts: usize| {
        let mut published = blank();
        published.status.hosts =
            (0..hosts).map(|n| host(&format!("h{n}"), "awake", |_| {})).collect();
        let published = Arc::new(published);
        exposition(published, ProcessCounters::default(), MetricsFormat::Prometheus)
            .unwrap()
            .lines()
            .count()
    };
    assert_eq!(series(HOSTS), series(HOSTS * 4));
}

fn promtool(arguments: &[&str], input: &str) -> String {
    let mut child = Command::new("promtool")
        .args(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("promtool runs");

    child.stdin.take().expect("piped").write_all(input.as_bytes()).unwrap();
    let output = child.wait_with_output().unwrap();

    let printed = [output.stdout, output.stderr].concat();
    let printed = String::from_utf8_lossy(&printed).into_owned();
    assert!(output.status.success(), "promtool {arguments:?}: {printed}\n{input}");
    printed
}

#[test]
#[ignore = "needs promtool; tests/run installs it"]
fn promtool_accepts_the_metrics() {
    assert_eq!(promtool(&["check", "metrics"], &shown(MetricsFormat::Prometheus)), "");
    let blank =
        exposition(Arc::new(blank()), ProcessCounters::default(), MetricsFormat::Prometheus)
            .unwrap();
    promtool(&["check", "metrics"], &blank);
}

const RULES: &str = include_str!("../../../../deploy/prometheus-rules.yaml");
const DASHBOARD: &str = include_str!("../../../../deploy/grafana-dashboard.json");

#[test]
#[ignore = "needs promtool; tests/run installs it"]
fn promtool_accepts_the_alert_rules() {
    let place = concat!(env!("CARGO_MANIFEST_DIR"), "/../../deploy/prometheus-rules.yaml");
    promtool(&["check", "rules", place], "");
    let cases = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/prometheus-alerts.yaml");
    promtool(&["test", "rules", cases], "");
}

/// Dashboards and alerts with an outdated metric name would silently show nothing.
#[test]
fn dashboard_and_alerts_use_only_existing_metrics() {
    let text = shown(MetricsFormat::Prometheus);
    let mut known = BTreeSet::new();
    for line in text.lines().filter_map(|line| line.strip_prefix("# TYPE ")) {
        let (name, kind) = line.split_once(' ').unwrap();
        known.insert(name.to_owned());
        if kind == "histogram" {
            known.extend(["_bucket", "_sum", "_count"].map(|end| format!("{name}{end}")));
        }
    }

    let _whole: serde_json::Value = serde_json::from_str(DASHBOARD).expect("JSON");
    for (file, text) in [("rules", RULES), ("dashboard", DASHBOARD)] {
        let named: BTreeSet<&str> = text
            .split(|c: char| !(c.is_ascii_lowercase() || c == '_'))
            .filter(|word| word.starts_with("spot_"))
            .collect();
        assert!(named.len() > 5, "{file}: {named:?}");
        for name in named {
            assert!(known.contains(name), "the {file} ask for {name}, and there is no such figure");
        }
    }
}
