//! The text of the overview, read from the rendered page: each phrase answers a question of the
//! owner.

use std::sync::Arc;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use serde_json::{Value, json};
use spot_planner::ledger::{Entry, OnCause, OnKind};
use spot_planner::status::cluster_history::GuestDeparture;
use spot_planner::status::{ClusterHistory, HostView, OffPeriods, Published, Status};
use spot_policy::Watts;
use spot_policy::text::must_read;
use spot_service::SearchResults;
use spot_service::problems::ProblemList;
use tokio::sync::{mpsc, watch};

use super::*;
use crate::web::{ProcessCounters, ServiceFeed, WebSettings};

const NOW: &str = "2026-11-23T10:00:00Z";

fn at(text: &str) -> Timestamp {
    text.parse().expect("an instant")
}

fn host(name: &str, state: &str, more: &Value) -> HostView {
    let mut host = json!({
        "name": name, "node": name, "tier": "high", "state": state, "desired": "awake",
        "since": "2026-11-23T08:00:00Z", "reasons": [], "holds": [], "guests": [],
        "stage": "", "leases": [], "ended": [], "usage": { "measured": false },
        "savings": spot_planner::status::Savings::default(),
        "frozen": false, "emptying": false, "proving": false, "proven": true, "answering": null,
        "ready": null, "wake": null, "ahead": null
    });
    for (key, value) in more.as_object().expect("a mapping") {
        host[key] = value.clone();
    }
    serde_json::from_value(host).expect("a host")
}

fn hold(code: &str, host: Option<&str>, sentence: &str) -> Value {
    json!({ "code": code, "host": host, "guest": null, "sentence": sentence,
        "remedy": "wait, or `spot up host3`", "until": "2026-11-23T10:10:00Z" })
}

fn blank() -> Published {
    let mut status = Status::blank(at(NOW));
    status.quorate = Some(true);
    status.gaps.clear();
    Published::unplanned(status)
}

/// The overview as it is sent.
fn drawn(published: Published, past: ClusterHistory) -> String {
    sent(published, past, async |web| draw(&web, &HeaderMap::new()).await)
}

fn sent(
    published: Published,
    past: ClusterHistory,
    page: impl AsyncFnOnce(Web) -> Response,
) -> String {
    let (_publications, watched) = watch::channel(Arc::new(published));
    let feed = ServiceFeed {
        mailbox: mpsc::channel(1).0,
        published: watched,
        search: Arc::new(|_| Ok(SearchResults::default())),
        past: Arc::new(move |_| Ok(past.clone())),
        process_counters: Arc::new(ProcessCounters::default),
    };
    let settings = WebSettings {
        password: None,
        names: Vec::new(),
        private: false,
        proxies: Vec::new(),
        zone: TimeZone::get("Europe/Berlin").expect("it is bundled"),
    };
    let web = Web::new(feed, settings);

    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    runtime.block_on(async {
        let body = page(web).await.into_body();
        let bytes = axum::body::to_bytes(body, 10 << 20).await.expect("it is whole");
        String::from_utf8(bytes.to_vec()).expect("text")
    })
}

/// The text of a page without its markup.
fn read(page: &str) -> String {
    let text = page
        .split('<')
        .map(|part| part.split_once('>').map_or(part, |(_, text)| text))
        .collect::<Vec<_>>()
        .join(" ");
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

fn says(text: &str, phrases: &[&str]) {
    for phrase in phrases {
        assert!(text.contains(phrase), "`{phrase}` is missing in: {text}");
    }
}

#[test]
fn the_overview_shows_which_hosts_are_on_and_why_and_what_is_blocked() {
    let mut published = blank();
    let status = &mut published.status;
    let reason = |code: &str, sentence: &str, until: Option<&str>| {
        let reason = json!({ "code": code, "sentence": sentence, "remedy": "", "until": until,
            "schedule": (code == "window").then_some("office-hours") });
        json!([reason])
    };
    status.hosts = vec![
        host(
            "host1",
            "awake",
            &json!({ "tier": "low",
            "reasons": reason("low", "it is always on (tier low)", None),
            "usage": { "cpu_percent": 7, "memory_used_bytes": 12_u64 << 30,
                "memory_total_bytes": 32_u64 << 30, "watts": 9, "measured": false } }),
        ),
        host(
            "host2",
            "waking",
            &json!({ "since": "2026-11-23T09:59:00Z",
            "reasons": reason("window", "schedule office-hours", Some("2026-11-23T17:00:00Z")),
            "wake": { "since": "2026-11-23T09:59:00Z", "volleys": 2, "failed_rounds": 0, "last_volley": null,
                "until": "2026-11-23T10:09:00Z", "usual_seconds": 90 } }),
        ),
        host(
            "host3",
            "awake",
            &json!({ "desired": "rest", "guests": [201, 202, 203, 204],
            "main_reason": reason("blocked", "host3 may sleep, but it came up only just now",
                Some("2026-11-23T10:10:00Z"))[0],
            "holds": [hold("min_on", Some("host3"), "host3 may sleep, but it came up only just now")] }),
        ),
    ];

    status.holds = serde_json::from_value(json!([
        hold("min_on", Some("host3"), "host3 may sleep, but it came up only just now"),
        hold("never_together", None, "host2 and host3 can never rest together"),
    ]))
    .unwrap();
    status.operations = serde_json::from_value(json!([
        { "id": 1, "purpose": "wake host2", "host": "host2", "requests": [],
            "since": "2026-11-23T09:59:00Z" },
        { "id": 2, "purpose": "empty host3", "host": "host3", "since": "2026-11-23T09:50:00Z",
            "requests": ["migrate vm 201 live from host3 to host1"],
            "carried": [{ "guest": 201, "bytes": 2_100_000_000_u64, "of_bytes": 8_500_000_000_u64,
                "bytes_per_second": 118_000_000 }] },
    ]))
    .unwrap();

    let votes = &mut status.votes;
    votes.expected = Some(5);
    votes.present = Some(4);
    votes.needed = Some(3);
    votes.spare = Some(1);
    status.savings = serde_json::from_value(json!({
        "since": "2026-11-16T10:00:00Z", "currency": "EUR",
        "day": { "asleep_seconds": 36_000, "kwh": 0.5, "money": 0.16 },
        "week": { "asleep_seconds": 360_000, "kwh": 5.0, "money": 1.6 },
        "total": { "asleep_seconds": 360_000, "kwh": 5.0, "money": 1.6 }
    }))
    .unwrap();

    let left = |guest, minute: i64| GuestDeparture {
        guest: spot_model::Vmid(guest),
        host: "host3".into(),
        at: at("2026-11-23T09:50:00Z") + jiff::SignedDuration::from_mins(minute),
        pace: None,
    };
    let past = ClusterHistory {
        departures: vec![left(205, 1), left(206, 2), left(207, 3)],
        ..ClusterHistory::default()
    };

    let text = read(&drawn(published, past));
    says(
        &text,
        &[
            "host2 is starting",
            "Mon 11:00 CET",
            "4 of 5 votes, 3 needed · 1 to spare",
            "host1 on since 09:00",
            "It is always on (tier low).",
            "Schedule “office-hours”. Until 18:00",
            "Starting for 60 s; usually ready after 90 s.",
            "✓ 2 wake-up packets sent ○ API responds ○ Ready",
            "3 of 7 guests moved or stopped",
            "guest 201: 2.1 of 8.5 GB, 118 MB/s",
            "host3 may sleep, but it came up only just now. Until 11:10",
            "Quorum details host2 and host3 can never rest together",
            "Current power (2 hosts are not included)",
            "5.0 kWh Saved since 16 Nov (1.60 EUR)",
        ],
    );
    // The hosts come first, figures below; the page repeats nothing that a card shows.
    assert!(text.find("host1 on since") < text.find("votes, 3 needed"), "{text}");
    assert_eq!(text.matches("it came up only just now").count(), 1, "{text}");
}

#[test]
fn the_saved_money_is_that_of_the_months_if_they_reach_back_far_enough() {
    let overview = |months: &[&str]| {
        let sums = months.iter().map(|month| {
            json!({ "month": month, "host": null, "seconds": 1, "kwh": 1.0, "money": 0.3,
                "estimated": true, "saved_kwh": 2.5, "saved_money": 0.79 })
        });
        let mut published = blank();
        published.status.energy.months = serde_json::from_value(sums.collect()).unwrap();
        published.status.savings = serde_json::from_value(json!({
            "since": "2026-10-16T10:00:00Z", "currency": "EUR", "day": {}, "week": {},
            "total": { "asleep_seconds": 360_000, "kwh": 5.0, "money": 1.6 }
        }))
        .unwrap();
        read(&drawn(published, ClusterHistory::default()))
    };

    says(&overview(&["2026-11", "2026-10"]), &["Saved since 16 Oct (1.58 EUR)"]);
    says(&overview(&["2026-11"]), &["Saved since 16 Oct (1.60 EUR)"]);
}

#[test]
fn the_time_off_is_split_at_local_midnight_and_energy_needs_watts() {
    let overview = |watts: Option<Watts>| {
        let mut published = blank();
        published.status.hosts =
            ["host2", "host3"].map(|name| host(name, "awake", &json!({}))).into();
        published.status.savings.since = Some(at("2026-11-19T12:00:00Z"));
        published.status.savings.total.asleep_seconds = Some(16 * 3600);

        // From Saturday 22:00 to Sunday 08:00 in Berlin, and from 05:00 today.
        let night = vec![at("2026-11-21T21:00:00Z")..at("2026-11-22T07:00:00Z")];
        let today = vec![at("2026-11-23T04:00:00Z")..at(NOW)];
        published.off_periods = [
            ("host2".into(), OffPeriods { periods: night, watts }),
            ("host3".into(), OffPeriods { periods: today, watts: None }),
        ]
        .into();
        read(&drawn(published, ClusterHistory::default()))
    };

    says(
        &overview(None),
        &[
            "16 h Total time off since 19 Nov",
            "Last 7 days: 16 h off (host2 and host3 combined)",
            "Tue – Wed – Thu 0 h Fri 0 h Sat 2 h Sun 8 h Today 6 h",
        ],
    );
    let with_watts = overview(Some(Watts { off: 2.0, idle: 102.0, busy: 150.0 }));
    says(&with_watts, &["Sat 2 h 0.2 kWh Sun 8 h 0.8 kWh Today 6 h The cluster"]);
}

#[test]
fn the_headline_is_the_most_urgent_alert_or_the_hosts_that_are_on() {
    let overview = |change: &dyn Fn(&mut Status)| {
        let mut published = blank();
        let until = json!({ "reasons": [{ "code": "window", "sentence": "w", "remedy": "",
            "until": "2026-11-23T17:00:00Z" }] });
        published.status.hosts = vec![
            host("host1", "awake", &json!({ "tier": "low" })),
            host("host2", "awake", &until),
            host("host3", "resting", &json!({ "desired": "rest" })),
        ];
        change(&mut published.status);
        read(&drawn(published, ClusterHistory::default()))
    };

    let calm = overview(&|_| {});
    says(&calm, &["host1 and host2 are on; host3 is off"]);
    says(&overview(&|status| status.hosts[2].state = "missing".into()), &["host3 is lost"]);
    says(
        &overview(&|status| status.hosts[2].state = "leaving".into()),
        &["host3 is shutting down"],
    );
    says(&overview(&|status| status.quorate = None), &["spot gets no data from PVE"]);
    says(
        &overview(&|status| {
            status.quorate = Some(false);
            status.hosts[2].state = "missing".into();
        }),
        &["The cluster has lost its quorum"],
    );

    let many = overview(&|status| {
        status.hosts = (0..32)
            .map(|n| host(&format!("pve{n}"), if n < 9 { "awake" } else { "resting" }, &json!({})))
            .collect();
    });
    says(&many, &["9 of 32 hosts are on"]);
}

#[test]
fn a_failed_wake_is_red_in_the_headline_and_first_on_its_card() {
    let failed = "host3 did not come up after 3 tries";
    let holds =
        [hold("unproven", Some("host3"), "a hint"), hold("wake_failing", Some("host3"), failed)];
    let reasons = json!([{ "code": "window", "sentence": "schedule evenings",
        "schedule": "evenings", "remedy": "", "until": null }]);
    let mut published = blank();
    published.status.hosts = vec![
        host("host1", "awake", &json!({ "tier": "low" })),
        host("host2", "resting", &json!({ "desired": "rest" })),
        host("host3", "resting", &json!({ "holds": holds, "reasons": reasons })),
    ];
    published.status.holds = published.status.hosts[2].holds.clone();
    ProblemList::default().update(&mut published.status, Vec::new(), &[], None);

    let page = drawn(published, ClusterHistory::default());
    assert!(page.contains("class=\"headline bad\"") && page.contains("<h1>host3 did not wake<"));
    assert!(page.contains(&format!("<p class=\"cause\">{failed}.")), "{page}");

    let (_, from_box) = page.split_once("class=\"headline bad\"").expect("the red box");
    let (red_box, _) = from_box.split_once("</div>").expect("its end");
    assert!(red_box.contains("How to silence this warning"), "{red_box}");
    assert!(!red_box.contains("class=\"next\""), "it has only the problem: {red_box}");

    let cards: Vec<&str> = page.split("<article").skip(1).collect();
    let is_red: Vec<_> = cards.iter().map(|card| card.contains(" data-fault")).collect();
    assert_eq!(is_red, [false, false, true], "{page}");
    says(&read(cards[2]), &["since 09:00 host3 did not wake. Schedule “evenings”"]);
}

#[test]
fn problems_stand_above_the_hosts_and_only_open_warnings_are_amber() {
    for (severity, accepted, is_amber) in
        [("warning", false, true), ("warning", true, false), ("remark", false, false)]
    {
        let mut published = blank();
        let status = &mut published.status;
        status.hosts = vec![host("host1", "awake", &json!({}))];
        status.evidence_weaker = Some("votes are not counted".into());
        status.no_channel = true;
        status.holds =
            serde_json::from_value(json!([hold("never_together", None, "a limit")])).unwrap();
        status.problems = serde_json::from_value(json!([{ "code": "backup_lost", "kind": "guests",
            "severity": severity, "since": NOW, "sentence": "a backup failed",
            "remedy": "start it earlier", "fault": false, "accepted": accepted }]))
        .unwrap();

        let page = drawn(published, ClusterHistory::default());
        let (above, _) = page.split_once("<article").expect("a host");
        says(
            &read(above),
            &["A backup failed · since 11:00", "A backup failed.", "Start it earlier."],
        );
        assert_eq!(page.contains(" warn\""), is_amber, "{page}");
        assert_eq!(read(above).contains("Nobody was notified."), is_amber, "{page}");
    }
}

#[test]
fn a_host_on_its_way_says_so_and_since_when() {
    let command = |want: &str, state: &str, since: &str, sentence: &str| {
        json!({ "id": want, "want": want, "by": "anna", "host": "host2", "guest": null,
            "since": since, "state": state, "at": since, "sentence": sentence, "remedy": "",
            "until": null, "undoable": true })
    };
    let mut published = blank();
    published.status.hosts = vec![host("host2", "awake", &json!({ "desired": "rest" }))];
    published.status.commands = serde_json::from_value(json!([
        command("up", "cancelled", "2026-11-23T08:00:00Z", "the lease ended"),
        command("down", "under_way", "2026-11-23T08:30:00Z", "guests leave host2"),
    ]))
    .expect("commands");

    let mut blocked = published.clone();
    blocked.status.commands.as_mut().expect("commands")[1].hold = Some("guest_stays".into());
    let page = read(&drawn(blocked, ClusterHistory::default()));
    assert!(page.contains("host2 is on") && !page.contains("is turning off"), "{page}");

    let page = read(&drawn(published, ClusterHistory::default()));
    says(&page, &["host2 is turning off", "turning off since 09:30", "Guests leave host2"]);
    assert!(!page.contains("lease ended"), "{page}");

    let mut by_button = blank();
    by_button.status.hosts = vec![host("host3", "waking", &json!({ "stage": "booting" }))];
    says(&read(&drawn(by_button, ClusterHistory::default())), &["starting since 09:00"]);
}

/// The normal state at night: all hosts except the needed ones are off.
#[test]
fn a_missing_spare_vote_is_an_alert_only_after_a_loss() {
    let overview = |state: &str| {
        let mut published = blank();
        published.status.hosts =
            vec![host("host1", "awake", &json!({})), host("host2", state, &json!({}))];
        let votes = &mut published.status.votes;
        votes.expected = Some(4);
        votes.present = Some(3);
        votes.needed = Some(3);
        votes.spare = Some(0);
        read(&drawn(published, ClusterHistory::default()))
    };

    says(&overview("resting"), &["3 of 4 votes, 3 needed · spot keeps enough hosts on for quorum"]);
    says(&overview("missing"), &["3 needed · if one more host fails, the cluster loses quorum"]);
}

#[test]
fn many_hosts_and_guests_are_summarised() {
    let mut published = blank();
    let status = &mut published.status;
    status.hosts = (0..32).map(|n| host(&format!("pve{n}"), "awake", &json!({}))).collect();
    let holds: Vec<Value> = (0..20)
        .map(|n| hold("min_on", Some(&format!("pve{n}")), &format!("pve{n} may sleep, but")))
        .collect();
    status.holds = serde_json::from_value(json!(holds)).unwrap();
    let guests: Vec<Value> = (100..400)
        .map(|vmid| {
            json!({ "vmid": vmid, "kind": "vm", "name": "web", "host": format!("pve{}", vmid % 32),
                "status": "running", "put_away": null, "rule": null })
        })
        .collect();
    status.guests = serde_json::from_value(json!(guests)).unwrap();

    let page = drawn(published, ClusterHistory::default());
    assert_eq!(page.matches("<article").count(), 32);
    assert!(page.contains("class=\"hosts many\""), "their cards are small");
    assert_eq!(page.matches("id=\"guests-of-").count(), 32);
    says(&read(&page), &["Blocked 20", "19 more like this"]);
}

const POLICY: &str = r#"
timezone: Europe/Berlin
hosts:
  host1: { tier: low }
  host3:
    tier: high
    mac: "a8:a1:59:00:00:03"
    quiet: [{ from: "0 22 * * *", to: "0 7 * * *" }]
policies:
  - { name: evenings, hosts: [host3], run: [{ from: "0 18 * * *", for: 4h }] }
"#;

fn page_of_host3(published: Published, past: ClusterHistory) -> String {
    let name = axum::extract::Path("host3".to_owned());
    sent(published, past, async |web| {
        let query = axum::extract::RawQuery(None);
        crate::web::host::page(State(web), HeaderMap::new(), name, query).await
    })
}

#[test]
fn the_end_of_a_reason_is_not_called_the_end_of_the_time_on() {
    let reasons = json!({ "reasons": [
        { "code": "window", "sentence": "schedule day", "schedule": "day",
            "remedy": "", "until": "2026-11-23T12:00:00Z" },
        { "code": "lease_awake", "sentence": "it was requested", "remedy": "", "until": "2026-11-23T17:00:00Z" },
    ] });
    let mut published = blank();
    published.status.hosts = vec![host("host3", "awake", &reasons)];

    let text = read(&page_of_host3(published, ClusterHistory::default()));
    says(&text, &["Schedule “day”. Until 13:00", "It was requested. Until 18:00"]);
}

#[test]
fn the_page_of_a_host_names_the_time_at_which_it_turns_off_once() {
    let mut published = blank();
    published.status.at = at("2026-11-23T18:00:00Z");
    published.policy = Some(Arc::new(must_read(POLICY)));
    let reasons = json!({ "reasons": [
        { "code": "window", "sentence": "schedule evenings",
        "schedule": "evenings", "remedy": "", "until": "2026-11-23T21:00:00Z" },
    ] });
    published.status.hosts = vec![host("host3", "awake", &reasons)];

    let text = read(&page_of_host3(published, ClusterHistory::default()));
    says(&text, &["Turns off at 22:00"]);
    assert!(!text.contains("Until 22:00"), "{text}");
}

#[test]
fn the_time_before_the_first_look_is_not_drawn_as_off() {
    let mut published = blank();
    published.status.hosts = vec![host("host3", "awake", &json!({ "tier": "low" }))];
    // At 06:00 of the first of seven days.
    published.status.savings.since = Some(at("2026-11-23T05:00:00Z"));

    let page = page_of_host3(published, ClusterHistory::default());
    assert!(page.contains("<g class=\"unknown\"><rect width=\"3.571%\""), "{page}");
}

#[test]
fn the_page_of_a_host_tells_its_coming_and_past_hours_in_words() {
    let mut published = blank();
    published.policy = Some(Arc::new(must_read(POLICY)));
    published.status.hosts = vec![host("host3", "awake", &json!({}))];
    let cause = OnCause {
        kind: OnKind::Person,
        code: "lease_awake".into(),
        guest: None,
        sentence: "it was requested by anna".into(),
        remedy: Default::default(),
    };
    let on = Entry::OnFor { host: "host3".into(), cause, watts: None };
    let past = ClusterHistory::of(at("2026-11-16T10:00:00Z"), [(at("2026-11-23T08:00:00Z"), &on)]);

    let page = page_of_host3(published, past);
    let (_, charts) = page.split_once("id=\"timeline\"").expect("its hours");
    let lists: String = charts
        .split("<details")
        .skip(1)
        .filter_map(|rest| rest.split("</details>").next())
        .collect();
    assert!(!read(&lists).contains("Today 09:00"), "a past period is listed as coming");
    says(
        &read(&lists),
        &["Tue 18:00 – 22:00: schedule evenings.", "2.0 h : it was requested by anna"],
    );
    says(&read(&page), &["Quiet hours Today 22:00 – Tue 07:00"]);
}

#[test]
fn a_legend_has_only_the_colours_that_are_wide_enough_to_be_seen() {
    let mut published = blank();
    published.status.hosts = vec![host("host3", "awake", &json!({}))];
    let on_for = |kind, sentence: &str| {
        let (code, remedy) = Default::default();
        let cause = OnCause { kind, code, guest: None, sentence: sentence.into(), remedy };
        Entry::OnFor { host: "host3".into(), cause, watts: None }
    };
    let entries = [
        (at("2026-11-23T02:55:00Z"), &on_for(OnKind::Switching, "it boots")),
        (at("2026-11-23T03:00:00Z"), &on_for(OnKind::Schedule, "schedule mornings")),
        (at("2026-11-23T06:00:00Z"), &on_for(OnKind::Blocked, "a task runs")),
        (at("2026-11-23T06:03:00Z"), &on_for(OnKind::Person, "it was requested")),
    ];
    let page = page_of_host3(published, ClusterHistory::of(at("2026-11-16T10:00:00Z"), entries));

    let legends: Vec<_> = page.split("<ul class=\"legend\"").skip(1).collect();
    assert_eq!(legends.len(), 2, "one for each chart");
    for legend in legends {
        let text = read(legend.split("</ul>").next().unwrap());
        assert!(text.starts_with("Schedule Requested or manual Off"), "{text}");
    }
    assert!(!page.contains("<g data-on=\"blocked\""), "no bar has a colour without a legend");
    says(&read(&page), &["3 min : a task runs"]);
}

#[test]
fn the_headline_announces_no_power_off_of_a_host_that_a_guest_keeps_on() {
    let policy = "
timezone: Europe/Berlin
hosts:
  host1: { tier: low }
  host2: { tier: high, mac: 'a8:a1:59:00:00:02', wake: { proven: true } }
policies: [{ name: day, hosts: [host2], run: [{ from: '08:00', to: '18:00' }] }]
";
    let mut published = blank();
    published.policy = Some(Arc::new(must_read(policy)));
    published.status.hosts = vec![host("host2", "awake", &json!({}))];

    let page = |published: &Published| read(&drawn(published.clone(), ClusterHistory::default()));
    says(&page(&published), &["Next: host2 off at 18:00"]);

    let mut at_night = published.clone();
    at_night.status.at = at("2026-11-23T02:00:00Z");
    at_night.status.hosts = vec![host("host2", "resting", &json!({ "desired": "rest" }))];
    says(&page(&at_night), &["Next: host2 on at 08:00", "Next on at 08:00 (schedule day)."]);

    at_night.status.hosts[0].state = StateCode::Lost;
    assert!(!page(&at_night).contains("on at 08:00"), "{}", page(&at_night));

    published.outlook = published.outlook.with_hosts_kept_on(&[&"host2".into()]);
    let night =
        json!([{ "host": "host2", "guests": [201], "sentence": "it stays on", "remedy": "" }]);
    published.status.night = serde_json::from_value(night).expect("a host that stays on");
    assert!(!page(&published).contains("Next:"), "{}", page(&published));
}

#[test]
fn the_overview_shows_a_backup_that_a_paused_host_will_miss() {
    let mut published = blank();
    let warning = hold("backup_held_off", Some("host3"), "the backup job nightly needs this host");
    let more = json!({ "desired": null, "holds": [warning] });
    published.status.hosts = vec![host("host3", "resting", &more)];
    published.status.holds = vec![serde_json::from_value(warning).expect("a block")];

    let text = read(&drawn(published, ClusterHistory::default()));
    assert_eq!(text.matches("backup job nightly needs this host").count(), 1, "{text}");
    assert!(text.contains("A backup will be skipped.") && !text.contains("blocked"), "{text}");
}

#[test]
fn a_guest_of_a_starting_host_is_stopped_and_says_why_it_has_no_name() {
    let mut published = blank();
    published.status.hosts = vec![host("host3", "waking", &json!({}))];
    let guests = json!([{ "vmid": 301, "kind": "vm", "name": null, "host": "host3",
        "status": "unknown", "put_away": null }]);
    published.stopped = serde_json::from_value(guests).expect("guests");

    let text = read(&page_of_host3(published, ClusterHistory::default()));
    says(&text, &["vm 301 stopped", "PVE reports it only while the host is on."]);
}

#[test]
fn all_hosts_means_neither_machines_nor_the_host_of_spot() {
    let mut status = blank().status;
    status.here = Some("guest 105".into());
    status.hosts = vec![
        host("host2", "awake", &json!({})),
        host("host3", "resting", &json!({})),
        host("nas", "awake", &json!({ "node": null })),
    ];
    let guests = json!([{ "vmid": 105, "kind": "ct", "name": "spot", "host": "host2",
        "status": "running", "put_away": null }]);
    status.guests = serde_json::from_value(guests).expect("guests");

    let sleepers = status.sleepers();
    assert_eq!(sleepers.hosts, [spot_model::HostName::from("host3")]);
    assert_eq!(sleepers.left_out, ["host2 is left out, because spot runs on it"]);
}
