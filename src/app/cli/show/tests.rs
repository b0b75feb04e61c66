//! The wording and the layout of the screens.

use spot_model::{GuestKind, Vmid};
use spot_planner::ledger::StopCause;
use spot_planner::status::{
    BlockView, GuestView, HostView, ModeCode, PeriodSavings, PlanView, Status, StoppedBySpotView,
    Thousandths,
};

use super::savings::savings_briefly;
use super::sections::block_lines;
use super::status::guest;
use super::*;

fn shown(vmid: u32, name: &str, status: &str, cause: Option<StopCause>) -> GuestView {
    let since = "2026-11-23T17:02:00Z".parse().unwrap();
    GuestView {
        vmid: Vmid(vmid),
        kind: GuestKind::Vm,
        name: (!name.is_empty()).then(|| name.to_owned()),
        host: "host3".into(),
        status: status.into(),
        left_off: None,
        stop_record: cause.map(|how| StoppedBySpotView {
            how,
            since,
            why: None,
            out_of_reach: false,
        }),
        asked: None,
        rule: None,
        rule_advice: None,
        why_here: None,
        in_use: None,
        never_idle: None,
        learned: None,
        history_unreadable: None,
        is_idle_by_risen_level: false,
        needs: Vec::new(),
        started_on_request: false,
        needs_hosts: Vec::new(),
        needed_by: Vec::new(),
    }
}

#[test]
fn a_cluster_wide_block_names_the_blocked_hosts() {
    let console = Console::stdout("2026-11-23T18:00:00Z".parse().unwrap());
    let block = |sentence: &str| BlockView {
        part: None,
        nuance: None,
        code: "config_settled".into(),
        host: Some("host3".into()),
        guest: None,
        sentence: sentence.into(),
        remedy: "".into(),
        until: None,
    };

    let both = [block("corosync.conf changed"), block("host3 is frozen")];
    assert_eq!(block_lines(&console, &both), "  host3: corosync.conf changed\n  host3 is frozen\n");
}

#[test]
fn a_host_lists_the_problems_of_its_own_guests_with_their_details() {
    let now = "2026-11-23T18:00:00Z".parse().unwrap();
    let rule = "`- { match: { vmid: [200] }, otherwise: shutdown, in_use: { cpu: 20%, traffic: 1 MB/s, \
                sent: 30 kB/s } }`";
    let mut all = Status::blank(now);
    all.guests = vec![shown(200, "docker", "running", None)];
    all.problems = serde_json::from_value(serde_json::json!([{ "code": "guest_runs_on", "guest": 200,
        "kind": "guests", "severity": "warning", "since": now, "sentence": "it sends", "remedy": "",
        "details": [{ "guest": 200, "sentence": "it is never idle", "remedy": format!("add {rule}") }],
        "fault": false, "accepted": false }]))
    .unwrap();

    let listed = |host: &str| {
        sections::problems_to_accept(&Console::stdout(now), &all.problems_of(&host.into()))
    };

    assert_eq!(listed("host2"), "");
    assert!(listed("host3").contains(rule), "{}", listed("host3"));
}

#[test]
fn a_problem_stands_above_the_hosts_and_is_not_repeated_as_a_block() {
    let now = "2026-11-23T18:00:00Z".parse().unwrap();
    let failure = serde_json::json!([{ "code": "wake_failing", "host": "nas", "kind": "hosts",
        "severity": "warning", "since": now, "sentence": "nas did not wake",
        "remedy": "check its cable", "fault": true, "accepted": false }]);
    let mut all = Status::blank(now);
    all.problems = serde_json::from_value(failure.clone()).unwrap();
    all.holds = serde_json::from_value(failure).unwrap();

    let shown = status(&Console::stdout(now).in_zone(jiff::tz::TimeZone::UTC), &all, Detail::Brief);

    let (above, below) = shown.split_once("HOST").unwrap();
    assert!(above.contains("nas did not wake (since 18:00)\n    → check its cable"), "{shown}");
    assert!(!below.contains("did not wake"), "{shown}");
}

#[test]
fn an_open_warning_without_a_channel_is_said_to_have_reached_nobody() {
    let now = "2026-11-23T18:00:00Z".parse().unwrap();
    let warning = serde_json::json!([{ "code": "stays_on", "host": "nas", "kind": "hosts",
        "severity": "warning", "since": now, "sentence": "nas stays on", "remedy": "",
        "fault": false, "accepted": false }]);

    for no_channel in [true, false] {
        let mut all = Status { no_channel, ..Status::blank(now) };
        all.policy.commit = Some("1a2b3c4".into());
        all.problems = serde_json::from_value(warning.clone()).unwrap();

        let shown = status(&Console::stdout(now), &all, Detail::Brief);
        assert_eq!(shown.contains("\n  Nobody was notified. "), no_channel, "{shown}");
    }
}

#[test]
fn a_service_that_has_just_started_misses_neither_its_policy_nor_the_cluster() {
    let now = "2026-11-23T18:00:00Z".parse().unwrap();

    let shown = status(&Console::stdout(now), &Status::blank(now), Detail::Brief);

    assert!(shown.starts_with("spot has just started"), "{shown}");
    assert!(!shown.contains("no policy") && !shown.contains("cannot be seen"), "{shown}");
}

#[test]
fn the_cause_of_an_unseen_cluster_is_shown_once() {
    let now = "2026-11-23T18:00:00Z".parse().unwrap();
    let mut all = Status::blank(now);
    all.gaps = vec!["no status: token refused".into(), "no tasks: token refused".into()];
    all.holds = serde_json::from_value(serde_json::json!([{ "code": "unseen",
        "sentence": "no status: token refused; nothing is moved", "remedy": "" }]))
    .unwrap();

    let shown = |detail| status(&Console::stdout(now), &all, detail);
    assert_eq!(shown(Detail::Brief).matches("token refused").count(), 1);
    assert!(shown(Detail::Verbose).contains("no tasks"));
}

#[test]
fn the_end_of_a_delay_is_shown_once() {
    let console =
        Console::stdout("2026-11-23T10:06:00Z".parse().unwrap()).in_zone(jiff::tz::TimeZone::UTC);
    let block = |sentence: &str| BlockView {
        part: None,
        nuance: None,
        code: "min_on".into(),
        host: Some("host2".into()),
        guest: None,
        sentence: sentence.into(),
        remedy: "".into(),
        until: Some("2026-11-23T10:16:00Z".parse().unwrap()),
    };

    let both = [block("host2 goes off at 2026-11-23T10:16:00Z"), block("host2 stays on")];
    let lines = "  host2 goes off at 10:16\n  host2 stays on (until 10:16)\n";
    assert_eq!(block_lines(&console, &both), lines);
}

fn host(state: &str) -> HostView {
    serde_json::from_value(serde_json::json!({
        "name": "nas", "state": state, "since": "2026-11-23T09:00:00Z", "reasons": [],
        "stage": "", "leases": [], "ended": [], "usage": { "measured": false },
        "savings": spot_planner::status::Savings::default(),
        "holds": [], "guests": [], "frozen": false, "emptying": false, "proving": false,
        "proven": true }))
    .unwrap()
}

#[test]
fn a_guest_is_shown_with_its_name_and_how_it_stopped() {
    let console = Console::stdout("2026-11-23T18:00:00Z".parse().unwrap());
    let on = host("awake");
    let off = host("resting");
    let stopped = |how| shown(203, "desktop", "stopped", Some(how));

    for (view, host, text) in [
        (shown(201, "gpu", "running", None), &on, "gpu (201)"),
        (shown(202, "", "paused", None), &on, "VM 202 (paused)"),
        (shown(202, "", "unknown", None), &off, "VM 202 (stopped)"),
        (stopped(StopCause::Hibernated), &off, "desktop (203, hibernated by spot)"),
        (stopped(StopCause::ShutDown), &off, "desktop (203, shut down by spot)"),
        (shown(204, "\u{1b}[2J", "running", None), &on, "\\u{1b}[2J (204)"),
    ] {
        assert_eq!(guest(&console, &view, host), text);
    }
}

#[test]
fn a_power_off_in_progress_is_only_the_state_of_its_host() {
    let now = "2026-11-23T18:01:00Z".parse().unwrap();
    let mut all = Status { hosts: vec![host("leaving")], ..Status::blank(now) };
    all.operations = serde_json::from_value(serde_json::json!([{ "id": 1, "host": "nas",
        "purpose": "rest nas", "requests": ["power off nas"], "since": "2026-11-23T18:00:00Z" }]))
    .unwrap();

    let shown =
        status(&Console::stdout(now).in_zone(jiff::tz::TimeZone::UTC), &all, Detail::Verbose);
    assert!(shown.contains("shutting down") && !shown.contains("power off"), "{shown}");
}

#[test]
fn the_width_counts_columns_and_no_colour_codes() {
    assert_eq!(crate::terminal::output::display_width("映画 cafe\u{301}"), 9);
    let console = Console::stdout("2026-11-23T18:00:00Z".parse().unwrap());
    assert_eq!(
        styled_paragraph(&console, Style::Yellow, &"one ".repeat(console.width / 2 - 1))
            .lines()
            .count(),
        2
    );
    assert_eq!(console.style(Style::Yellow, "one\ntwo").lines().count(), 1);

    let dry_run = PlanView { mode: ModeCode::DryRun, ..PlanView::default() };
    let drawn = plan(&console, &dry_run, &[], &[]);
    assert!(drawn.starts_with("This is a dry run: ") && !drawn.contains("\\u{"), "{drawn}");
}

#[test]
fn savings_are_shown_as_far_as_known() {
    let text = |seconds, kwh: Option<u64>, money: Option<u64>| {
        let kwh = kwh.map(Thousandths);
        let money = money.map(Thousandths);
        savings_briefly(&PeriodSavings { asleep_seconds: seconds, kwh, money }, "EUR")
    };

    assert_eq!(text(Some(77_000), Some(974), Some(313)), "21 h, 1.0 kWh, 0.31 EUR");
    assert_eq!(text(Some(77_000), Some(974), None), "21 h, 1.0 kWh");
    assert_eq!(text(Some(300), None, None), "5 min");
    assert_eq!(text(None, None, None), "?");
}
