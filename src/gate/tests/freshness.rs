//! Which answers the gate asks for, and how long they and its clearances count.

use super::*;

/// An observation that was late for its own turn is used in the next one, and its age counts from
/// its own beginning.
#[test]
fn a_clearance_expires_with_its_observation() {
    let mut world = power_off();
    world.seen.at = at(NOW - 14);

    let cleared = world.ruling(&|_| true).cleared;
    assert_eq!(cleared[0].expired(at(NOW)), None);
    assert!(cleared[0].expired(at(NOW + 5)).is_some());
}

#[test]
fn unknown_facts_are_requested_stage_by_stage() {
    let mut world = power_off();
    world.seen.answers.clear();
    let ruling = world.ruling(&|_| true);
    let evidence = ["host1", "host2", "host3"].map(|name| Question::Evidence(host(name)));
    let expected: BTreeSet<Question> =
        evidence.into_iter().chain([Question::Permissions]).collect();
    assert_eq!(ruling.questions, expected);
    assert!(ruling.refusals[0].waiting);

    // With the evidence present, the last look is requested from every remaining member and the
    // host itself.
    let mut world = power_off();
    world
        .seen
        .answers
        .retain(|question, _| matches!(question, Question::Evidence(_) | Question::Permissions));
    let last = [
        Question::LiveGuests(host("host3")),
        Question::Membership(host("host1")),
        Question::Membership(host("host2")),
    ];
    assert_eq!(world.ruling(&|_| true).questions, last.into());

    // A request that is refused anyway costs no question.
    world.bounds.clock_sound = false;
    assert!(world.ruling(&|_| true).questions.is_empty());
}

#[test]
fn reports_that_could_expire_are_read_again_with_a_missing_one() {
    let report = |name| Question::Evidence(host(name));
    let asked_for = |ages: [u64; 3]| {
        let mut world = power_off();
        for (name, age) in ["host1", "host2", "host3"].into_iter().zip(ages) {
            world.seen.answers.get_mut(&report(name)).unwrap().asked = at(NOW - age);
        }
        world.ruling(&|clause| clause == "evidence").questions.into_iter().collect::<Vec<_>>()
    };

    assert_eq!(asked_for([61, 40, 20]), [report("host1"), report("host2")]);
    assert_eq!(asked_for([59, 40, 20]), []);
}

#[test]
fn a_guest_list_older_than_the_last_departure_is_requested_again() {
    let mut world = power_off();
    world.evidence("host3").guests = Ok([(Vmid(203), RunState::Running)].into());
    let own = Question::Evidence(host("host3"));
    let asked = world.seen.answers[&own].asked.civil;
    world.bounds.last_left.insert(host("host3"), asked);
    assert_eq!(world.ruling(&|_| true).questions, [own.clone()].into());

    // A newer list is accepted.
    world.bounds.last_left.insert(host("host3"), asked - Duration::from_secs(1));
    assert_eq!(world.verdict(), "no_running_guest");
    assert!(world.questions().is_empty());
}

#[test]
fn evidence_expires_with_any_later_change() {
    let asked_for_again = |change: fn(&mut World)| {
        let world = changed(power_off(), change);
        let ruling = world.ruling(&|_| true);
        ruling.questions.iter().any(|question| matches!(question, Question::Evidence(_)))
    };

    assert!(asked_for_again(|w| w.look("host2").member = Some(false)), "a member left");
    assert!(asked_for_again(|w| w.seen.config_version = Some(5)), "corosync.conf changed");
    assert!(
        asked_for_again(|w| {
            for stamped in w.seen.answers.values_mut() {
                stamped.asked = at(NOW - 50);
            }
            w.look("host2").uptime_seconds = Some(10);
        }),
        "a member booted"
    );
    assert!(!asked_for_again(|_| {}));
}

/// The wall clock was set back in between, so by its time the old answer would be the newer one.
#[test]
fn an_answer_from_before_the_turn_is_stale_whatever_the_wall_clock_says() {
    let mut world = power_off();
    let last_look = Question::LiveGuests(host("host3"));
    let asked = &mut world.seen.answers.get_mut(&last_look).unwrap().asked;
    *asked = Moment { monotonic: at(NOW - 1).monotonic, civil: at(NOW + 3_600).civil };
    assert_eq!(world.verdict(), "empty_itself");
}

#[test]
fn missing_evidence_names_its_host() {
    let mut world = power_off();
    let gap = Gap { what: "evidence of host2".into(), why: "its report stops at `pvecm`".into() };
    let question = Question::Evidence(host("host2"));
    world.seen.answers.insert(question, StampedAnswer { asked: at(NOW), answer: Err(gap) });

    let refusal = &world.ruling(&|_| true).refusals[0];
    assert!(!refusal.waiting);
    assert!(refusal.sentence.contains("host2"), "{}", refusal.sentence);
}
