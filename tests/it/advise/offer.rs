//! The line that offers the sleep of a host as one choice.

use super::{SPEED, advise, hours_off, typed};
use crate::fixture::Home;

const TOWER: &str = include_str!("tower.yaml");

fn kwh_after(words: &str, said: &str) -> f64 {
    let said = said.split_whitespace().collect::<Vec<_>>().join(" ");
    let rest = said.split_once(words).unwrap_or_else(|| panic!("no `{words}` in: {said}")).1;
    rest.split_once(" kWh").and_then(|(kwh, _)| kwh.parse().ok()).expect(rest)
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn one_line_decides_every_guest_and_leads_to_the_steps_for_the_votes() {
    let home = Home::without_policy(TOWER, SPEED);
    // The first line confirms the server of the storage.
    let (code, out, err) = typed(&home, &["", "8", "", "", ""]);
    assert_eq!(code, 0, "{out}{err}");

    let (before, after) = out.split_once("set `quorum_votes` of host1 to 3").expect(&out);
    assert!(
        before.contains("8  Let host2 sleep") && !before.contains("Shuts down with host2"),
        "{out}"
    );
    assert_eq!(after.matches("Shuts down with host2").count(), 3, "{out}");
    assert!(
        after.contains("You must still change the votes") && !after.contains("Let host2"),
        "{out}"
    );

    let offered = kwh_after("and save another ", before);
    assert!((kwh_after("you save another ", after) - offered).abs() < 0.02 * offered, "{out}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn the_printed_options_let_the_host_sleep_and_lead_to_no_further_hint() {
    let world = TOWER.replace("always_on: true", "always_on: true, votes: 3");
    let home = Home::without_policy(&world, SPEED);
    let proposed = advise(&home, &["--yes"]);
    assert_eq!(hours_off(&proposed), 0.0);

    let offer = proposed["summary"]["obstacles"][0].as_str().expect("an offer");
    let options = offer.split('`').nth(1).expect(offer);
    let followed =
        advise(&home, &["--yes"].into_iter().chain(options.split(' ')).collect::<Vec<_>>());
    assert_eq!(followed["summary"]["obstacles"].to_string(), "[]");

    let saving = followed["savings"]["a_year_by_host"]["host2"]["kwh"].as_f64().expect("a number");
    assert!(saving > 200.0 && (kwh_after("save another ", offer) - saving).abs() < 2.0, "{offer}");
}
