//! Has the advice of `spot setup` write the policy of a drawn home.
//!
//! The advice reads the history of the guests, and the owner answers its questions so that the
//! facts of the [`Home`] hold.

use serde_json::{Value, json};
use spot_advise::answers::{Answers, ChoiceKind, HostHours, Mover};
use spot_advise::choices::StuckGuest;
use spot_advise::{Setting, WholeAdvice, reading};
use spot_policy::text::{self, PolicyFile};
use spot_story::block_on_local;

use crate::home::{Access, BACKUP_SERVER, Home, Measure, NAS, Pastime, Shape, list};
use crate::house::story_with;

pub fn write_policy(home: &mut Home) {
    keep_what_the_advice_cannot_write(home);

    let past = story_with(&with_habits(home), &[]).home();
    let zone = past.world.zone().clone();
    let setting = Setting { here: past.here, doors: past.doors, ledger: Default::default(), zone };
    let files = [PolicyFile { name: "policy.yaml".into(), text: home.story["policy"].to_string() }];
    let policy = text::read(&files).policy;

    let findings = block_on_local(reading::read_simulated(past.world, policy.as_ref(), &|_| ()));
    let advised = spot_advise::Home::new(findings.expect("the cluster answers"), &files, setting)
        .expect("the first policy is valid");
    let (_, advice) = WholeAdvice::proposing(&advised, &answers(home, &advised))
        .expect("the answers are possible");
    let proposal = advice.proposal.expect("it proposes");

    home.story["policy"] = serde_yaml::from_str(&proposal.text).expect("a policy is YAML");
    if home.story["policy"]["policies"].is_null() {
        home.story["policy"]["policies"] = json!([]);
    }
}

/// That is the hosts, the rule for a wake-up packet, and the policies for builds and for a machine.
fn keep_what_the_advice_cannot_write(home: &mut Home) {
    home.is_from_setup = true;
    home.has_rule_for_all = home.shape == Shape::Single;
    home.windows.values_mut().for_each(|window| window.only_weekdays = false);
    home.apps.iter_mut().for_each(|app| app.measure = Measure::Default);

    let policy = &mut home.story["policy"];
    list(&mut policy["guests"]).retain(|rule| {
        rule["knock"] == true || home.has_rule_for_all && rule["match"]["any"] == true
    });
    list(&mut policy["policies"])
        .retain(|rule| rule["name"] == "ci" || rule["hosts"][1] == "vault");
}

/// The story of the home, in which each app was used on most evenings.
fn with_habits(home: &Home) -> Value {
    let mut story = home.story.clone();
    for guest in list(&mut story["guests"]) {
        let Some(app) = home.apps.iter().find(|app| guest["vmid"] == app.guest.0) else { continue };
        let (cpu, network) = match app.pastime {
            Pastime::Film => ("3%", "1000 kB/s"),
            Pastime::Music => ("1%", "40 kB/s"),
            Pastime::Game => ("45%", "50 kB/s"),
        };
        guest["habits"] = json!([
            { "from": "19:00", "for": "90m", "cpu": cpu, "network": network, "chance": "70%" }
        ]);
    }
    story
}

fn answers(home: &Home, advised: &spot_advise::Home) -> Answers {
    let mut answers = Answers { takes_proposal: true, mover: Mover::Spot, ..Answers::default() };
    for host in &home.sleepers {
        let hours = home.windows.get(host).map_or(HostHours::Unchanged, |window| {
            let off = format!("{:02}:00-{:02}:00", window.to_hour % 24, window.from_hour);
            off.parse().expect("these are hours")
        });
        answers.hours.insert((*host).into(), hours);
    }

    for guest in WholeAdvice::judging(advised).guests {
        answers.choices.insert(guest.vmid, choice(home, &guest));
    }
    for app in home.apps.iter().filter(|app| app.access == Access::Window) {
        answers.doors.insert(app.guest, None);
    }

    if home.has_nas {
        let users = home.apps.iter().filter(|app| app.needs_nas).map(|app| app.guest);
        answers.users.insert(NAS, users.collect());
    }
    let backup_server = answers.choices.contains_key(&BACKUP_SERVER).then_some(BACKUP_SERVER);
    answers.servers = [("nas".into(), None), ("pbs".into(), backup_server)].into();
    answers
}

fn choice(home: &Home, guest: &StuckGuest) -> ChoiceKind {
    if !home.movers.contains(&guest.vmid) {
        ChoiceKind::Stop
    } else if guest.possible.contains(&ChoiceKind::Restart) {
        ChoiceKind::Restart
    } else {
        ChoiceKind::Move
    }
}
