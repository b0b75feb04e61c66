//! Single homes and commands whose times, or the reasons named for them, are easy to get wrong.

use std::fs;

use jiff::Timestamp;
use libtest_mimic::Trial;
use serde_json::{Value, json};
use spot_messages::ReasonCode;
use spot_planner::status::{Agenda, HostView, NextSwitch};

use super::pairs::add;
use super::quiet_home::{Record, check, readme_home, run, yaml};
use crate::house::read_story;

pub fn trials() -> Vec<Trial> {
    let cases: [(&str, fn()); 11] = [
        ("hold in the homes of single keys", homes_keep_their_hours),
        ("are certain in the README's home", only_backups_are_uncertain),
        ("keep the backups after a day off", backups_follow_a_day_off),
        ("list a backup wake only after a use", backup_wakes_follow_the_hours_before_them),
        ("count on the quorum just after a start", a_needed_voter_is_not_said_to_stay_off),
        ("name the reason that sets the end", the_last_reason_is_named),
        ("name the reason that prevents an end", the_vote_is_named),
        ("tell two requests of one person apart", the_longer_request_follows),
        ("name no end for a guest that may not stop", a_new_vm_has_no_end),
        ("list what is left of a window", a_window_is_partly_skipped),
        ("do not count on a paused schedule", a_paused_window_delays_nothing),
    ];
    let trial = |(name, case): (&str, fn())| {
        Trial::test(format!("forecasts {name}"), move || {
            case();
            Ok(())
        })
    };
    cases.map(trial).into()
}

/// The README's home in UTC, with these additions.
fn home(more: &str) -> Value {
    let mut story = readme_home();
    story["policy"]["timezone"] = json!("UTC");
    add(&mut story, &yaml(more));
    story
}

fn shown(at: Timestamp) -> String {
    at.strftime("%a %H:%M").to_string()
}

fn host2(record: &Record) -> HostView {
    let status = record.last.as_ref().expect("a turn").status_with_forecast();
    status.hosts.into_iter().find(|host| host.name.as_str() == "host2").expect("host2")
}

fn agenda(record: &Record) -> Agenda {
    let published = record.last.as_ref().expect("a turn");
    let policy = published.policy.as_deref().expect("a policy");
    Agenda::of(policy, &published.backups, None, published.status.at, 1).with_hours(published)
}

fn homes_keep_their_hours() {
    let homes = spot_testkit::root().join("tests/simulated/household/forecast/homes");
    for file in fs::read_dir(homes).expect("a directory") {
        let path = file.expect("a file").path();
        let name = path.file_stem().expect("a name").to_string_lossy();
        let story = yaml(&fs::read_to_string(&path).expect("a story"));
        assert!(check(&name, &story).has_passed(), "{name}");
    }
}

fn only_backups_are_uncertain() {
    let agenda = agenda(&run(&home("{ ends: Tue 16:05 }")));

    let periods: Vec<_> = agenda.hours[0]
        .periods
        .iter()
        .map(|period| format!("{} {} {}", shown(period.from), shown(period.until), period.open))
        .collect();
    assert_eq!(
        periods,
        ["Tue 17:00 Tue 23:00 false", "Wed 03:00 Wed 03:15 false", "Wed 03:15 Wed 04:00 true"]
    );
}

fn backups_follow_a_day_off() {
    let record = run(&home(
        "
        events:
          - { at: Mon 18:00, down: host2, from: Tue 00:00, for: 1d, yes: true }
          - { at: Mon 18:01, down: host2, yes: true }
        ends: Mon 18:20",
    ));

    let next = host2(&record).next_switch;
    let Some(NextSwitch::On { at, certain: true, .. }) = next else { panic!("{next:?}") };
    assert_eq!(shown(at), "Wed 03:00");
}

fn backup_wakes_follow_the_hours_before_them() {
    for (command, expected) in [
        ("freeze: host1", &["host2 Wed 03:00"][..]),
        ("skip: host2", &[]),
        ("up: host3, from: Tue 15:00, for: 1h", &["host2 Wed 03:00", "host3 Wed 03:00"]),
    ] {
        let events = format!("events: [{{ at: Tue 12:00, {command} }}]");
        let agenda = agenda(&run(&home(&format!("{{ {events}, ends: Tue 12:05 }}"))));

        let wakes = agenda.windows.iter().filter(|window| window.upkeep && !window.open);
        let wakes: Vec<_> =
            wakes.map(|wake| format!("{} {}", wake.host, shown(wake.opens))).collect();
        assert_eq!(wakes, expected, "{command}");
    }
}

fn a_needed_voter_is_not_said_to_stay_off() {
    for state in ["off", "on"] {
        for second in [1, 30] {
            let story = home(&format!(
                "
                hosts:
                  - {{ name: host1, votes: 1 }}
                  - {{ name: host2, state: on }}
                  - {{ name: host3, state: {state} }}
                events:
                  - {{ at: 'Mon 16:00:{second:02}', down: host3, yes: true }}
                  - {{ at: 'Mon 16:00:{second:02}', down: host2, for: 8h, yes: true }}
                  - {{ at: 'Mon 16:00:{second:02}', up: host3, for: 40m, yes: true }}
                ends: Mon 18:00"
            ));

            let record = run(&story);
            let status = &record.last.as_ref().expect("a turn").status;
            let votes =
                status.hosts[2].reasons.iter().any(|reason| reason.code == ReasonCode::Votes);
            let reply = record.replies.last().expect("a reply");
            assert!(votes, "host3 is on for the quorum at 18:00");
            assert!(!reply.contains("stays off"), "{reply}");
            let is_left_open = reply.contains("or later");
            assert!(is_left_open || reply.contains("(the cluster needs its vote)"), "{reply}");
        }
    }
}

fn the_last_reason_is_named() {
    let record = run(&home(
        "
        events:
          - { at: Mon 17:10, up: host2, until: Tue 01:00, by: anna }
          - { at: Mon 17:20, up: host2, for: 1h, by: ben }
        ends: Mon 17:21",
    ));

    let reply = &record.replies[1];
    assert!(reply.contains("T01:00:00Z (") && reply.contains("anna"), "{reply}");
    assert!(!reply.contains("evenings"), "{reply}");
}

fn the_vote_is_named() {
    let record = run(&home(
        "
        hosts: [{ name: host1, votes: 1 }, { name: host2, state: on }]
        policy: { policies: [{ name: day, hosts: [host2], run: [{ from: '06:00', to: '22:00' }] }] }
        events: [{ at: Mon 16:10, up: host2, for: 1h }]
        ends: Mon 16:11",
    ));

    let reply = &record.replies[0];
    assert!(reply.contains("next 7 days (the cluster needs its vote)"), "{reply}");
}

fn the_longer_request_follows() {
    let host = host2(&run(&home(
        "
        events: [{ at: Mon 17:10, up: host2 }, { at: Mon 17:11, up: host2, until: Mon 23:30 }]
        ends: Mon 17:20",
    )));

    let next = host.next_reason.as_ref().expect("a request follows the window");
    let request = host.reasons.iter().find(|reason| reason.explains(next)).expect("its reason");
    assert_eq!(request.until.map(shown).as_deref(), Some("Mon 23:30"));
}

fn a_new_vm_has_no_end() {
    let mut story = home(
        "
        guests: [{ vmid: 210, kind: vm, name: lab, host: host2, state: stopped, disks: [{ storage: local-lvm }] }]
        events: [{ at: Mon 20:00, start_guest: 210 }]
        ends: Mon 20:30",
    );
    let end_of_start = |story: &Value| {
        let host = host2(&run(story));
        let start = host.reasons.iter().find(|reason| reason.code == ReasonCode::GuestByHand);
        host.shown_end(start.expect("the start is a reason"))
    };
    assert!(end_of_start(&story).is_some(), "its rule lets it stop");

    story["policy"]["guests"][1]["match"] = json!({ "vmid": [103, 201, 301] });
    assert_eq!(end_of_start(&story), None);
}

fn a_window_is_partly_skipped() {
    let agenda = agenda(&run(&home(
        "
        events: [{ at: Mon 16:05, down: host2, from: Mon 19:00, for: 2h, yes: true }]
        ends: Mon 16:10",
    )));

    let listed: Vec<_> = agenda.windows[0]
        .listed()
        .iter()
        .map(|part| format!("{} {}", shown(part.opens), part.closes.map(shown).unwrap_or_default()))
        .collect();
    assert_eq!(listed, ["Mon 17:00 Mon 19:00", "Mon 21:00 Mon 23:00"]);
    assert_eq!(agenda.windows[0].named(), "evenings (partly skipped)");
}

fn a_paused_window_delays_nothing() {
    let story = read_story(include_str!("paused-schedule.yaml").to_owned());
    let record = spot_story::block_on_local(spot_story::record(&story));

    let notice = record
        .lines
        .iter()
        .rfind(|line| line.who == "notification" && line.what.contains("will be powered off"))
        .expect("the power-off is announced");
    assert!(!notice.what.contains("schedule hours"), "{}", notice.what);
}
