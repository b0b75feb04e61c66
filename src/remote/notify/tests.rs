//! Incidents are sent once and followed to their end; every channel is tested with a suitable
//! server.

use serde_json::{Value, json};
use spot_backend::Secret;
use spot_model::{Gap, Here, Mode, Moment, Observation};
use spot_planner::ledger::{Ledger, Wants};
use spot_planner::plan::Plan;
use spot_planner::status::{
    BlockView, ModeCode, PolicyView, ServiceState, ServiceTrouble, StateCode, Status,
};
use spot_service::problems::ProblemList;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpListener;

use super::*;

const BEGAN: i64 = 1_763_892_000;

fn at(seconds: i64) -> Timestamp {
    Timestamp::from_second(BEGAN + seconds).unwrap()
}

/// A status without faults, this many seconds after the start.
fn well(seconds: i64) -> Status {
    Status { quorate: Some(true), gaps: vec![], ..Status::blank(at(seconds)) }
}

fn hold(code: &str, host: &str, sentence: &str) -> BlockView {
    serde_json::from_value(json!({
        "code": code, "host": host, "guest": null, "sentence": sentence, "remedy": "do it",
        "until": null
    }))
    .unwrap()
}

fn held(seconds: i64, holds: &[BlockView]) -> Status {
    Status { holds: holds.to_vec(), ..well(seconds) }
}

fn missing(seconds: i64, state: &str) -> Status {
    let mut status = well(seconds);
    let host = json!({
        "name": "host3", "node": null, "tier": null, "state": state, "desired": null, "since": null,
        "reasons": [], "holds": [], "guests": [], "frozen": false,
        "stage": "", "leases": [], "ended": [], "usage": { "measured": false },
        "savings": spot_planner::status::Savings::default(),
        "emptying": false, "proving": false, "proven": false, "answering": null, "ready": null,
        "wake": null, "ahead": null
    });
    status.hosts = vec![serde_json::from_value(host).unwrap()];
    status.hosts[0].ready = (state == "awake").then(|| at(0));
    status
}

fn channel(severity: Severity, only: &[AlertKind], quiet: Option<(&str, &str)>) -> Channel {
    let provider = Provider::Ntfy {
        server: Secret::new("https://ntfy.sh"),
        topic: Secret::new("t"),
        token: None,
    };
    let time = |text: &str| jiff::civil::Time::strptime("%H:%M", text).unwrap();
    let quiet = quiet.map(|(from, to)| QuietHours { from: time(from), to: time(to) });
    Channel { provider, severity, only: only.to_vec(), quiet }
}

fn outbox(severity: Severity) -> Outbox {
    channel(severity, &[], None).outbox(TimeZone::UTC)
}

fn listed(list: &mut ProblemList, mut status: Status) -> Status {
    list.update(&mut status, Vec::new(), &[], None);
    list.update_events(&mut status, None);
    status
}

/// host3 may sleep, and is in this state with these blocks.
fn managed(seconds: i64, state: &str, holds: &[BlockView]) -> Status {
    let mut status = Status { holds: holds.to_vec(), ..missing(seconds, state) };
    status.hosts[0].tier = Some(spot_model::Tier::High);
    status
}

/// The notices of a test run: minute, begin or end, title.
fn describe(outbox: &mut Outbox, story: impl IntoIterator<Item = Status>) -> Vec<String> {
    let mut lines = Vec::new();
    let mut list = ProblemList::default();
    for status in story {
        let status = listed(&mut list, status);
        for notice in due_notices(outbox, &status, None) {
            let seconds = (notice.at - at(0)).get_seconds();
            lines.push(format!("{seconds} {}", notice.title));
        }
    }
    lines
}

/// The same status every 30 s.
fn every(seconds: std::ops::Range<i64>, status_at: impl Fn(i64) -> Status) -> Vec<Status> {
    seconds.step_by(30).map(status_at).collect()
}

#[test]
fn an_incident_is_reported_once_and_so_is_its_end() {
    let mut story = every(0..60, well);
    story.extend(every(60..900, |at| missing(at, "missing")));
    story.extend(every(900..2_000, |at| missing(at, "awake")));

    assert_eq!(
        describe(&mut outbox(Severity::Warning), story),
        ["120 home: host3 stopped responding", "1020 home: over: host3 stopped responding",]
    );
}

#[test]
fn a_new_policy_error_or_a_source_unreachable_for_hours_is_reported() {
    let policy = |at, refused: Option<&str>, unreached: Option<&str>| {
        let mut status = well(at);
        status.policy.commit = Some("1a2b3c4".into());
        status.policy.refused = refused.map(str::to_owned);
        status.policy.unreached = unreached.map(str::to_owned);
        status
    };

    let mut story = every(0..600, |at| policy(at, Some("line 3"), None));
    story.extend(every(600..1_200, |at| policy(at, Some("line 9"), None)));
    story.extend(every(1_200..40_000, |at| policy(at, None, Some("the token is refused"))));

    let refused = "home: a newer policy was refused, the last valid one stays:";
    assert_eq!(
        describe(&mut outbox(Severity::Warning), story),
        [
            format!("60 {refused} line 3"),
            format!("660 {refused} line 9"),
            "1320 home: over: a newer policy was refused, the last valid one stays: line 9".into(),
            "22800 home: the token is refused; the policy in force stays".into(),
        ]
    );

    let mut without_policy = policy(0, None, Some("the token is refused"));
    without_policy.policy.commit = None;
    let alerts = spot_service::alerts::states(&without_policy);
    assert!(alerts.iter().any(|alert| alert.sentence == "the token is refused"));
}

#[test]
fn a_problem_of_less_than_a_minute_is_not_reported() {
    let mut story = every(0..60, |at| missing(at, "missing"));
    story.extend(every(60..600, |at| missing(at, "awake")));
    story.extend(every(600..640, |at| missing(at, "missing")));
    story.extend(every(660..900, |at| missing(at, "awake")));

    assert_eq!(describe(&mut outbox(Severity::Remark), story), [""; 0]);
}

#[test]
fn simultaneous_alerts_form_one_notice() {
    let all = |at| Status {
        quorate: Some(false),
        holds: vec![hold("config_rose", "host2", "host2 would be thrown out")],
        ..missing(at, "missing")
    };
    let rest =
        |at| managed(at, "awake", &[hold("config_rose", "host2", "host2 would be thrown out")]);

    let mut outbox = outbox(Severity::Warning);
    let mut story = every(0..300, all);
    story.extend(every(300..900, rest));
    story.extend(every(900..1_200, well));

    let lines = describe(&mut outbox, story);
    assert_eq!(lines.len(), 2, "{lines:?}");
    assert!(lines[0].starts_with("0 ") && lines[0].ends_with("(and 2 more)"), "{lines:?}");
    let over = lines[1].starts_with("1020 home: over: ") && lines[1].ends_with("more)");
    assert!(over, "{lines:?}");
}

#[test]
fn a_returning_alert_is_reported_again_during_its_incident() {
    let rose = || vec![hold("config_rose", "host2", "host2 would be thrown out")];
    let both = |at| Status { holds: rose(), ..missing(at, "missing") };
    let mut story = every(0..300, both);
    story.extend(every(300..600, |at| managed(at, "awake", &rose())));
    story.extend(every(600..900, both));
    story.extend(every(900..1_200, |at| managed(at, "awake", &rose())));
    story.extend(every(1_200..1_500, well));

    assert_eq!(
        describe(&mut outbox(Severity::Warning), story),
        [
            "0 home: host2 would be thrown out (and 1 more)",
            "660 home: host3 stopped responding",
            "1020 home: over: host3 stopped responding",
            "1320 home: over: host2 would be thrown out",
        ]
    );
}

#[test]
fn repeated_wake_failures_form_one_incident() {
    let failing = |at| held(at, &[hold("wake_failing", "host3", "host3 did not wake")]);
    let waking = |at| missing(at, "waking");
    let mut story = every(0..600, failing);
    story.extend(every(600..1_200, waking));
    story.extend(every(1_200..1_500, failing));
    story.extend(every(1_500..2_100, |at| managed(at, "awake", &[])));

    assert_eq!(
        describe(&mut outbox(Severity::Warning), story),
        ["0 home: host3 did not wake", "1620 home: over: host3 did not wake",]
    );
}

/// host3 has this block in the first of so many hours, and stays off.
fn after_one_failure(code: &str, hours: i64) -> impl Iterator<Item = Status> {
    (0..hours).map(move |hour| {
        let block = (hour == 0).then(|| hold(code, "host3", "it failed"));
        managed(hour * 3_600, "resting", block.as_slice())
    })
}

#[test]
fn an_open_warning_is_named_every_week_until_the_policy_has_the_line_that_accepts_it() {
    let mut outbox = outbox(Severity::Warning);
    let mut list = ProblemList::default();
    let mut days = Vec::new();
    let mut policy = None;

    for mut status in after_one_failure("wake_failing", 30 * 24) {
        list.update(&mut status, Vec::new(), &[], policy.as_ref());
        list.update_events(&mut status, policy.as_ref());
        assert_eq!(status.problems[0].accepted, policy.is_some());
        for notice in due_notices(&mut outbox, &status, None) {
            days.push(notice.at.duration_since(at(0)).as_hours() / 24);
            if days.len() == 3 {
                let line = notice.text.split('`').find(|part| part.starts_with("accept:")).unwrap();
                let text = format!("hosts: {{ host1: {{ tier: low }} }}\n{line}\n");
                policy = Some(spot_policy::text::must_read(&text));
            }
        }
        outbox.restart();
    }

    assert_eq!(days, [0, 7, 14]);
}

#[test]
fn only_a_gap_in_the_poll_keeps_a_problem_from_ending() {
    for (what, notices) in [("machine nas", 2), ("resources", 1)] {
        let moment = Moment { civil: at(0), monotonic: Duration::ZERO };
        let mut seen = Observation::blank(moment);
        seen.gaps.push(Gap { what: what.into(), why: "no response".into() });
        let service = ServiceState::new("home", Mode::Act, Here::Outside);
        let Status { gaps, poll_has_gap, .. } =
            Status::of(None, &seen, &Ledger::default(), &Plan::default(), &service);

        let mut story = every(0..300, |at| missing(at, "missing"));
        story.extend(every(300..900, |at| Status {
            gaps: gaps.clone(),
            poll_has_gap,
            ..missing(at, "awake")
        }));
        assert_eq!(told_of(story).len(), notices, "{what}");
    }
}

#[test]
fn the_certificate_of_a_retired_host_is_not_declared_renewed() {
    let expired = [hold("certificate_ends", "host3", "it expired")];
    let mut story = every(0..300, |at| managed(at, "resting", &expired));
    story.extend(every(300..900, well));
    assert_eq!(told_of(story), ["60 home: it expired"]);
}

#[test]
fn an_accepted_problem_hides_no_lost_backup() {
    let text = "hosts: { host1: { tier: low } }\naccept: [{ problem: wake_failing, of: host3 }]";
    let policy = spot_policy::text::must_read(text);
    let mut list = ProblemList::default();

    for (seconds, code, warnings) in [(0, "wake_failing", 0), (60, "backup_lost", 1)] {
        let mut status = managed(seconds, "resting", &[hold(code, "host3", "it failed")]);
        list.update(&mut status, Vec::new(), &[], Some(&policy));
        assert_eq!(status.warnings().count(), warnings, "{code}");
    }
}

#[test]
fn a_failed_backup_whose_job_is_gone_is_not_declared_over() {
    assert_eq!(told_of(after_one_failure("backup_failed", 200)), ["0 home: it failed"]);
}

#[test]
fn a_restart_sends_again_only_what_has_not_arrived() {
    let folder = tempfile::tempdir().unwrap();
    let channel = channel(Severity::Warning, &[], None);

    for (arrives, to_send) in [(false, 1), (true, 1), (true, 0)] {
        let mut outbox = channel.outbox(TimeZone::UTC);
        let mut receipts = Receipts::resume(folder.path(), &channel, &mut outbox);
        let backlog = Backlog::open(receipts.backlog_file(), "ntfy", TaskFaults::default());

        for title in describe(&mut outbox, after_one_failure("wake_failing", 2)) {
            backlog.add(&Notice { title, ..vanished() }, &TimeZone::UTC);
        }
        receipts.save(outbox.sent());

        assert_eq!(backlog.waiting().len(), to_send);
        if arrives {
            for notice in backlog.waiting() {
                backlog.delivered(&notice);
            }
        }
    }
}

#[test]
fn what_an_older_version_has_sent_is_not_sent_again_and_gets_its_all_clear() {
    let receipt = |topic: Value, host: Option<&str>, sentence: &str| {
        let sent =
            json!({ "at": at(-60), "incident": 1, "severity": "urgent", "sentence": sentence });
        json!([{ "topic": topic, "host": host, "guest": null, "part": null }, "hosts", sent])
    };
    let saved = json!([
        receipt(json!("Lost"), Some("host3"), "host3 stopped responding"),
        receipt(json!({ "Blocked": "config_rose" }), Some("host2"), "host2 would be thrown out"),
    ]);
    let mut outbox = outbox(Severity::Warning);
    outbox.resume(SentProblems::read(saved.to_string().as_bytes()).unwrap());

    let rose = vec![hold("config_rose", "host2", "host2 would be thrown out")];
    let mut story = every(0..600, |at| Status { holds: rose.clone(), ..missing(at, "missing") });
    story.extend(every(600..900, |at| missing(at, "awake")));

    let over = "720 home: over: host2 would be thrown out (and 1 more)";
    assert_eq!(describe(&mut outbox, story), [over]);
}

#[test]
fn no_incident_ends_while_the_cluster_is_not_observed() {
    let mut story = every(0..300, |at| missing(at, "missing"));
    story.extend(every(300..900, |at| Status { gaps: vec!["?".into()], ..well(at) }));
    assert_eq!(describe(&mut outbox(Severity::Warning), story).len(), 1);
}

#[test]
fn intended_states_are_no_alert_and_a_block_becomes_one_after_a_day() {
    let patience = [hold("quiet", "host3", "it is night"), hold("min_on", "host3", "just came")];
    let day = 24 * 3_600;
    let story = every(0..2 * day, |at| held(at, &patience));
    assert_eq!(describe(&mut outbox(Severity::Remark), story), [""; 0]);

    let stays = [hold("guest_stays", "host3", "guest 201 stays")];
    let story = every(0..2 * day, |at| held(at, &stays));
    assert_eq!(
        describe(&mut outbox(Severity::Remark), story.clone()),
        ["86400 home: guest 201 stays"]
    );
    assert_eq!(describe(&mut outbox(Severity::Warning), story), [""; 0], "it is a remark");
}

#[test]
fn a_host_that_stays_on_without_need_is_reported_in_the_same_night() {
    let night = every(0..14 * 3_600, |at| {
        let mut status = missing(at, StateCode::On.as_str());
        status.hosts[0].desired = Some(Wants::Off);
        Status { holds: vec![hold("guest_stays", "host3", "guest 201 stays")], ..status }
    });

    assert_eq!(describe(&mut outbox(Severity::Remark), night), ["21600 home: guest 201 stays"]);
}

#[test]
fn a_channel_gets_only_its_kinds_of_alerts() {
    let story = || {
        every(0..300, |at| Status {
            policy: PolicyView { refused: Some("line 3".into()), ..Default::default() },
            ..missing(at, "missing")
        })
    };
    let only = |kind| {
        let channel = channel(Severity::Remark, &[kind], None);
        describe(&mut channel.outbox(TimeZone::UTC), story())
    };

    assert_eq!(only(AlertKind::Hosts), ["60 home: host3 stopped responding"]);
    let policy = only(AlertKind::Policies);
    assert_eq!(policy, ["60 home: a newer policy was refused, the last valid one stays: line 3"]);
    assert_eq!(only(AlertKind::Guests), [""; 0]);
}

/// The test begins at 10:00.
#[test]
fn in_quiet_hours_only_urgent_alerts_are_sent() {
    let channel = channel(Severity::Remark, &[], Some(("22:00", "10:30")));
    let mut outbox = channel.outbox(TimeZone::UTC);
    let not_ready = hold("not_ready", "host2", "host2 is not ready");
    let wake = hold("wake_failing", "host3", "host3 did not wake");
    let trouble = ServiceTrouble { sentence: "the disk is full".into(), remedy: "free it".into() };

    let mut story = every(0..900, |at| held(at, std::slice::from_ref(&wake)));
    story.extend(every(900..1_200, |at| Status {
        trouble: Some(trouble.clone()),
        ..held(at, &[wake.clone(), not_ready.clone()])
    }));
    story.extend(every(1_200..3_000, |at| held(at, std::slice::from_ref(&not_ready))));

    assert_eq!(
        describe(&mut outbox, story),
        [
            "960 home: the disk is full",
            "1320 home: over: the disk is full",
            "1800 home: host2 is not ready",
        ]
    );
}

#[test]
fn a_commit_with_effects_is_reported_once_in_local_time_after_quiet_hours() {
    let taken = |seconds| Status {
        policy: PolicyView {
            commit: Some("3f2a".into()),
            author: Some("Ada".into()),
            subject: Some("shorter days".into()),
            taken: Some(at(0)),
            changes: vec![
                "the next power-off of host2 comes 2 h earlier, at 2025-11-23T15:00:00Z".into(),
            ],
            ..PolicyView::default()
        },
        ..well(seconds)
    };

    let mut berlin =
        channel(Severity::Remark, &[], None).outbox(TimeZone::get("Europe/Berlin").unwrap());
    let title = "home: the commit \"shorter days\" by Ada is in force: the next power-off of \
                 host2 comes 2 h earlier, at 16:00";
    let lines = describe(&mut berlin, every(0..3_600, taken));
    assert_eq!(lines, [format!("0 {title}")], "and its end is no news");
    let warnings = describe(&mut outbox(Severity::Warning), every(0..900, taken));
    assert_eq!(warnings, [""; 0], "a good commit is no warning");

    // 10:00 in UTC: quiet for another hour.
    let mut quiet = channel(Severity::Remark, &[], Some(("09:00", "11:00"))).outbox(TimeZone::UTC);
    let lines = describe(&mut quiet, every(0..7_200, taken));
    assert_eq!(lines.len(), 1, "{lines:?}");
    assert!(lines[0].starts_with("3600 "), "{lines:?}");

    let idle = |seconds| {
        let mut status = taken(seconds);
        status.policy.changes = vec![spot_planner::status::NOTHING.into()];
        status
    };
    assert_eq!(describe(&mut outbox(Severity::Remark), every(0..900, idle)), [""; 0]);
}

#[test]
fn a_notice_has_a_remedy_and_escapes_hostile_names() {
    let mut outbox = outbox(Severity::Remark);
    let status = held(0, &[hold("another_spot", "h", "\u{1b}[2J\nacts too")]);
    let notices = due_notices(&mut outbox, &listed(&mut ProblemList::default(), status), None);
    assert_eq!(notices[0].title, "home: \\u{1b}[2J\\u{a}acts too");
    assert_eq!(notices[0].text, "\\u{1b}[2J\nacts too\n→ do it");
    assert_eq!(notices[0].severity, Severity::Urgent);
}

#[test]
fn a_warning_that_offers_spot_learn_links_to_the_page_of_its_host() {
    let text = |remedy: spot_messages::Text, page_url| {
        let block = BlockView { remedy, ..hold("another_spot", "host2", "it is never idle") };
        let status = listed(&mut ProblemList::default(), held(0, &[block]));
        due_notices(&mut outbox(Severity::Remark), &status, page_url).remove(0).text
    };
    let learn = || spot_messages::text!(IDLE_LOAD, "learn", guest = 201);

    let with_link = text(learn(), Some("https://spot.example"));
    assert!(with_link.ends_with(": https://spot.example/host/host2"), "{with_link}");
    assert!(text(learn(), None).ends_with("spot learn 201"));
    assert!(text("do it".into(), Some("https://spot.example")).ends_with("do it"));
}

#[test]
fn a_filled_template_stays_valid_json() {
    let notice = Notice {
        cluster: "home".into(),
        at: at(0),
        severity: Severity::Urgent,
        over: true,
        title: "a \"b\" {text}".into(),
        text: "one\ntwo".into(),
        offers: Vec::new(),
    };
    let template = r#"{"a": "{title}", "b": ["{text}", "{severity} {state} {at}", "{other}"]}"#;

    let read: Value = serde_json::from_str(&providers::fill_template(template, &notice)).unwrap();
    let time = "urgent over 2025-11-23T10:00:00Z";
    assert_eq!(read, json!({ "a": "a \"b\" {text}", "b": ["one\ntwo", time, "{other}"] }));
}

/// A server that answers this many POST requests with the given statuses, and returns their
/// content.
async fn server(
    answers: &'static [u16],
) -> (String, tokio::task::JoinHandle<Vec<(String, Value)>>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let heard = tokio::task::spawn_local(async move {
        let mut posts = Vec::new();
        for status in answers {
            let (mut stream, _) = listener.accept().await.unwrap();
            let mut reader = BufReader::new(&mut stream);

            let mut head = String::new();
            let mut length = 0;
            loop {
                let mut line = String::new();
                reader.read_line(&mut line).await.unwrap();
                if let Some(value) = line.to_lowercase().strip_prefix("content-length:") {
                    length = value.trim().parse().unwrap();
                }
                if line.trim().is_empty() {
                    break;
                }
                head += &line;
            }

            let mut body = vec![0; length];
            reader.read_exact(&mut body).await.unwrap();
            posts.push((head, serde_json::from_slice(&body).unwrap()));

            let answer = format!(
                "HTTP/1.1 {status} x\r\nlocation: /elsewhere\r\ncontent-length: 0\r\n\
                 connection: close\r\n\r\n"
            );
            stream.write_all(answer.as_bytes()).await.unwrap();
        }
        posts
    });

    (url, heard)
}

fn in_time<T>(work: impl Future<Output = T>) -> T {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    tokio::task::LocalSet::new().block_on(&runtime, work)
}

fn vanished() -> Notice {
    Notice {
        cluster: "home".into(),
        at: at(0),
        severity: Severity::Urgent,
        over: false,
        title: "home: host3 vanished".into(),
        text: "host3 vanished\n→ look at it".into(),
        offers: Vec::new(),
    }
}

#[test]
fn ntfy_gotify_and_a_webhook_get_their_formats() {
    in_time(async {
        let token = || Secret::new("s3cret");
        let (url, heard) = server(&[200]).await;
        let ntfy = Provider::Ntfy {
            server: Secret::new(url),
            topic: Secret::new("home"),
            token: Some(token()),
        };
        assert_eq!(ntfy.send(&vanished()).await, Ok(()));

        let (head, body) = heard.await.unwrap().remove(0);
        assert!(head.starts_with("POST / "), "{head}");
        assert!(head.contains("authorization: Bearer s3cret"), "{head}");
        assert_eq!((&body["topic"], &body["priority"]), (&json!("home"), &json!(5)));
        assert_eq!(body["message"], "host3 vanished\n→ look at it");

        let (server_url, heard) = server(&[200]).await;
        let gotify = Provider::Gotify { server: Secret::new(server_url), token: token() };
        assert_eq!(gotify.send(&vanished()).await, Ok(()));

        let (head, body) = heard.await.unwrap().remove(0);
        assert!(head.starts_with("POST /message "), "{head}");
        assert!(head.contains("x-gotify-key: s3cret"), "{head}");
        assert_eq!(
            (&body["title"], &body["priority"]),
            (&json!("home: host3 vanished"), &json!(8))
        );

        let (url, heard) = server(&[204]).await;
        let template = r#"{"said": "{title}"}"#.to_owned();
        let webhook = Provider::Webhook {
            url: Secret::new(format!("{url}/hook?a=b")),
            template,
            token: None,
        };
        assert_eq!(webhook.send(&vanished()).await, Ok(()));

        let (head, body) = heard.await.unwrap().remove(0);
        assert!(head.starts_with("POST /hook?a=b ") && !head.contains("authorization"), "{head}");
        assert_eq!(body, json!({ "said": "home: host3 vanished" }));
    });
}

#[test]
fn only_for_telegram_a_webhook_shortens_a_long_text() {
    in_time(async {
        let notice = Notice { text: "host3 vanished\n".repeat(400), ..vanished() };
        for (path, fits) in
            [("bot1:a/sendMessage", true), ("bot1:a/sendmessage", true), ("hook", false)]
        {
            let (url, heard) = server(&[200]).await;
            let url = Secret::new(format!("{url}/{path}"));
            let template = r#"{"text": "{title}\n{text}"}"#.to_owned();
            let webhook = Provider::Webhook { url, template, token: None };
            assert_eq!(webhook.send(&notice).await, Ok(()));
            let (_, body) = heard.await.unwrap().remove(0);
            assert_eq!(body["text"].as_str().unwrap().chars().count() <= 4096, fits, "{path}");
        }
    });
}

#[test]
fn a_refused_notice_is_dropped_and_an_unreachable_server_retried() {
    in_time(async {
        let after = async |answers: &'static [u16], retry_pauses: &[u64]| {
            let (server, heard) = server(answers).await;
            let (queue, waiting) = mpsc::channel(1);
            let counters = NoticeCounts::default();
            queue.send(vanished()).await.unwrap();
            drop(queue);

            let provider = Provider::Ntfy {
                server: Secret::new(server),
                topic: Secret::new("t"),
                token: None,
            };
            deliver(provider, vec![], waiting, counters.clone(), Rc::default(), retry_pauses).await;
            heard.await.unwrap();
            counters.counts().into_iter().map(|((_, outcome), n)| (outcome, n)).collect::<Vec<_>>()
        };

        let outcomes = async |answers| after(answers, &[0, 0]).await;
        assert_eq!(outcomes(&[200]).await, [("told", 1)]);
        assert_eq!(outcomes(&[401]).await, [("refused", 1)]);
        assert_eq!(outcomes(&[500, 429, 200]).await, [("told", 1), ("tried_again", 2)]);
        assert_eq!(outcomes(&[503, 503, 503]).await, [("given_up", 1), ("tried_again", 2)]);

        // Redirects are not followed.
        assert_eq!(outcomes(&[302, 302, 302]).await, [("given_up", 1), ("tried_again", 2)]);

        // A proxy whose server is still starting answers 404 or 403.
        assert_eq!(outcomes(&[404, 403, 200]).await, [("told", 1), ("tried_again", 2)]);
        let often = after(&[404; 4], &[0; 8]).await;
        assert_eq!(often, [("refused", 1), ("tried_again", 3)]);
    });
}

#[test]
fn a_lost_notice_is_mentioned_once_and_never_counts_as_delivered() {
    in_time(async {
        let (server, heard) = server(&[401, 200, 200]).await;
        let (queue, waiting) = mpsc::channel(3);
        for _ in 0..3 {
            queue.send(vanished()).await.unwrap();
        }
        drop(queue);

        let provider =
            Provider::Ntfy { server: Secret::new(server), topic: Secret::new("t"), token: None };
        let backlog = Rc::new(Backlog::default());
        deliver(provider, vec![], waiting, NoticeCounts::default(), backlog.clone(), &[]).await;

        let posts = heard.await.unwrap();
        let mentions: Vec<_> =
            posts.iter().map(|(_, body)| body.to_string().contains("could not be sent")).collect();
        assert_eq!(mentions, [false, true, false]);
        assert!(backlog.has_lost_any());
    });
}

#[test]
fn urgent_notices_do_not_wait_for_the_retry_of_others() {
    in_time(async {
        let (server, heard) = server(&[503, 503, 200, 200, 200]).await;
        let (queue, arriving) = mpsc::channel(QUEUE);

        let provider =
            Provider::Ntfy { server: Secret::new(server), topic: Secret::new("t"), token: None };
        let titled = |title: &str, severity| Notice { title: title.into(), severity, ..vanished() };
        for notice in [
            titled("mild", Severity::Warning),
            titled("urgent", Severity::Urgent),
            titled("urgent too", Severity::Urgent),
        ] {
            queue.send(notice).await.unwrap();
        }

        // The pause is an hour; only an urgent notice ends it.
        tokio::task::spawn_local(deliver(
            provider,
            vec![],
            arriving,
            NoticeCounts::default(),
            Rc::default(),
            &[3_600, 3_600],
        ));

        let posts =
            tokio::time::timeout(SEND_TIMEOUT, heard).await.expect("no hour passes").unwrap();
        let titles: Vec<&Value> = posts.iter().map(|(_, body)| &body["title"]).collect();
        assert_eq!(titles, ["mild", "urgent", "urgent", "urgent too", "mild"]);
    });
}

/// A minimal mail server: it accepts every mail and returns the whole dialogue.
async fn mail_server() -> (u16, tokio::task::JoinHandle<String>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let port = listener.local_addr().unwrap().port();

    let heard = tokio::task::spawn_local(async move {
        let (stream, _) = listener.accept().await.unwrap();
        let (reader, mut writer) = stream.into_split();
        let mut lines = BufReader::new(reader).lines();
        let mut dialogue = String::new();
        let mut in_body = false;

        writer.write_all(b"220 here\r\n").await.unwrap();
        while let Ok(Some(line)) = lines.next_line().await {
            dialogue += &format!("{line}\n");
            let answer = match line.as_str() {
                "." => {
                    in_body = false;
                    "250 taken\r\n"
                }
                _ if in_body => continue,
                "DATA" => {
                    in_body = true;
                    "354 go on\r\n"
                }
                "QUIT" => "221 bye\r\n",
                line if line.starts_with("AUTH") => "235 come in\r\n",
                line if line.starts_with("EHLO") => "250-here\r\n250 AUTH PLAIN\r\n",
                _ => "250 ok\r\n",
            };
            if writer.write_all(answer.as_bytes()).await.is_err() {
                break;
            }
        }
        dialogue
    });
    (port, heard)
}

#[test]
fn a_mail_has_all_required_headers() {
    in_time(async {
        let (port, heard) = mail_server().await;
        let mail = Provider::Mail(Box::new(Mail {
            server: "127.0.0.1".into(),
            port,
            tls: MailTls::None,
            from: "spot <spot@example.org>".parse().unwrap(),
            to: "a@example.org".parse().unwrap(),
            login: Some(("spot".into(), Secret::new("s3cret"))),
        }));

        assert_eq!(mail.send(&vanished()).await, Ok(()));
        let dialogue = heard.await.unwrap();
        assert!(!dialogue.starts_with("EHLO ["), "a machine without a name: {dialogue}");
        for line in [
            "MAIL FROM:<spot@example.org>",
            "RCPT TO:<a@example.org>",
            "Subject: [urgent] home: host3 vanished",
            "Severity: urgent",
            "MIME-Version: 1.0",
            "Message-ID: <",
            "@example.org>\n",
            "AUTH PLAIN AHNwb3QAczNjcmV0",
        ] {
            assert!(dialogue.contains(line), "{line} is missing in {dialogue}");
        }
    });
}

#[test]
fn no_mail_is_sent_without_tls_if_tls_is_required() {
    in_time(async {
        let (port, heard) = mail_server().await;
        let mail = Provider::Mail(Box::new(Mail {
            server: "127.0.0.1".into(),
            port,
            tls: MailTls::StartTls,
            from: "spot@example.org".parse().unwrap(),
            to: "a@example.org".parse().unwrap(),
            login: None,
        }));

        assert!(mail.send(&vanished()).await.is_err());
        assert!(!heard.await.unwrap().contains("MAIL FROM"));
    });
}

#[test]
fn no_token_is_shown() {
    assert_eq!(format!("{:?}", Secret::new("s3cret")), "Secret(not shown)");
}

#[test]
fn only_hosts_that_are_being_woken_are_reported_as_waking() {
    let rescued = |wake: Value| {
        let mut status = missing(0, "resting");
        let why = "the cluster has too few votes";
        let reason = json!({ "code": "rescue", "sentence": why, "remedy": "", "until": null });
        status.hosts[0].reasons = vec![serde_json::from_value(reason).unwrap()];
        status.hosts[0].wake = serde_json::from_value(wake).unwrap();
        spot_service::alerts::states(&status).len()
    };

    assert_eq!(rescued(Value::Null), 0, "frozen, or without an address");
    let calls = json!({
        "since": at(0), "volleys": 1, "failed_rounds": 0, "last_volley": null, "until": null, "usual_seconds": null
    });
    assert_eq!(rescued(calls), 1);
}

#[test]
fn a_repeated_request_counts_as_not_yet_followed() {
    let told = "host3 did not take its last power-off; the next try waits";
    let ignores = |minute: i64| {
        let mut status = missing(60 * minute, "awake");
        status.holds = vec![hold("stop_failing", "host3", told)];
        status
    };
    let asked = |minute: i64| missing(60 * minute, "leaving");

    let night = (0..10).map(ignores).chain((10..20).map(asked)).chain((20..30).map(ignores));
    let lines = told_of(night);
    assert_eq!(lines.len(), 1, "{lines:?}");
}

fn told_of(story: impl IntoIterator<Item = Status>) -> Vec<String> {
    describe(&mut outbox(Severity::Remark), story)
}

/// A host that `spot` may power off, with one reason from the start until `until`.
fn on_for(minute: i64, code: &str, until: Timestamp) -> Status {
    let mut status = missing(60 * minute, "awake");
    let reason =
        json!({ "code": code, "sentence": "why", "since": at(0), "remedy": "", "until": until });
    let host = &mut status.hosts[0];
    host.reasons = vec![serde_json::from_value(reason).unwrap()];
    host.tier = Some(spot_model::Tier::High);
    host.proven = true;
    status
}

#[test]
fn a_lease_is_announced_once_half_an_hour_before_it_ends() {
    let day = |code| (0..180).map(move |minute| on_for(minute, code, at(3 * 3_600)));
    let lines = told_of(day("lease_awake"));
    assert_eq!(lines.len(), 1, "{lines:?}");
    assert!(lines[0].starts_with(&(150 * 60).to_string()), "{lines:?}");

    let warnings = |code| describe(&mut outbox(Severity::Warning), day(code)).len();
    assert_eq!(warnings("lease_awake"), 0, "its holder knows the end, and no guest is stopped");
    assert_eq!(warnings("by_hand"), 1);
}

#[test]
fn an_announcement_is_not_repeated_after_a_start_without_the_cluster() {
    let announced = |minute| on_for(minute, "by_hand", at(1_800));
    let mut outbox = outbox(Severity::Warning);
    assert_eq!(describe(&mut outbox, (15..18).map(announced)).len(), 1);

    outbox.restart();
    let unseen = (18..23).map(|minute| Status::blank(at(60 * minute)));
    let story = unseen.chain([well(23 * 60)]).chain((24..29).map(announced));
    assert_eq!(describe(&mut outbox, story), [""; 0]);
}

#[test]
fn no_power_off_is_announced_that_will_not_happen() {
    let sent = |change: fn(&mut Status)| {
        told_of((0..30).map(|minute| {
            let mut status = on_for(minute, "notice", at(1_800));
            change(&mut status);
            status
        }))
        .len()
    };

    assert_eq!(sent(|_| ()), 1);
    assert_eq!(sent(|status| status.hosts[0].frozen = true), 0);
    assert_eq!(sent(|status| status.hosts[0].draining = true), 0);
    assert_eq!(sent(|status| status.hosts[0].proven = false), 0);
    assert_eq!(sent(|status| status.mode = spot_messages::ModeCode::DryRun), 0);

    let found_later = |status: &mut Status| {
        let pool = json!({ "code": "pool", "sentence": "why", "remedy": "", "until": null });
        if status.at > at(0) {
            status.hosts[0].reasons.push(serde_json::from_value(pool).unwrap());
        }
    };
    assert_eq!(sent(found_later), 0);
}

#[test]
fn only_a_lost_host_that_is_standalone_is_offered_an_hour() {
    use spot_planner::status::ModeCode::{Act, DryRun};
    for (standalone, mode, offers) in [(true, Act, 1), (false, Act, 0), (true, DryRun, 0)] {
        let mut outbox = outbox(Severity::Warning);
        let mut list = ProblemList::default();
        let notices = [0, 330].map(|seconds| {
            let mut status =
                Status { standalone, mode: mode.clone(), ..missing(seconds, "missing") };
            status.hosts[0].node = Some("host3".into());
            due_notices(&mut outbox, &listed(&mut list, status), None)
        });

        assert_eq!(notices[1][0].offers.len(), offers, "{standalone} {mode}");
    }
}

#[test]
fn a_running_host_is_offered_one_hour_from_the_limit_of_its_guests_unless_it_stays_on() {
    for (reason, expected) in [("at_work", vec![Some(at(1_800))]), ("votes", vec![])] {
        let mut status = Status { mode: ModeCode::Act, ..managed(0, "awake", &[]) };
        let reason = json!({ "code": reason, "sentence": "", "remedy": "", "until": null });
        status.hosts[0].reasons.push(serde_json::from_value(reason).unwrap());
        for vmid in [200, 201] {
            let guest = json!({
                "vmid": vmid, "kind": "vm", "host": "host3", "status": "running",
                "in_use": { "over_at": null, "awaited": true, "limit": at(1_800) }
            });
            status.guests.push(serde_json::from_value(guest).unwrap());
        }

        let notices = due_notices(
            &mut outbox(Severity::Warning),
            &listed(&mut ProblemList::default(), status),
            None,
        );
        let offered: Vec<_> = notices[0].offers.iter().map(|offer| offer.goes_off).collect();
        assert_eq!(offered, expected);
    }
}

#[test]
fn a_link_is_a_button_in_ntfy_and_a_line_elsewhere() {
    let offer = |number: u8| ExtraHourOffer {
        host: format!("host{number}").as_str().into(),
        goes_off: Some(at(600)),
        link: Some(Secret::new(format!("https://spot.example.org/hour/key{number}"))),
    };
    let notice = Notice { offers: (1..=4).map(offer).collect(), ..vanished() };

    let first = "Keep host1 on for another hour: https://spot.example.org/hour/key1";
    assert!(providers::fill_template("{text}", &notice).contains(first));
    assert!(!format!("{notice:?}").contains("key1"));

    in_time(async {
        let (url, heard) = server(&[200]).await;
        let server = Secret::new(url);
        let topic = Secret::new("home");
        assert_eq!(Provider::Ntfy { server, topic, token: None }.send(&notice).await, Ok(()));

        let (_, body) = heard.await.unwrap().remove(0);
        let action = json!({ "action": "http", "label": "Keep host3 on for another hour",
            "url": "https://spot.example.org/hour/key3", "method": "POST", "clear": true });
        assert_eq!(body["actions"].as_array().unwrap()[2..], [action]);
        let message = body["message"].as_str().unwrap();
        assert!(message.ends_with("/hour/key4") && !message.contains("key3"), "{message}");
    });
}
