//! Policies that are edited while the service is stopped.

use spot_testkit::running::Running;

use super::{Home, POLICY, WORLD};

#[test]
fn a_policy_edit_after_a_short_run_does_not_extend_a_down() {
    // At real speed, the first service runs for less than a minute.
    let policy = POLICY.replace("0 20 * * *", "40 9 * * *");
    let home = Home::at_speed(WORLD, &policy, 1);
    let start = |at| Running::start(&mut home.service_command(at));

    let mut service = start("2026-11-23T09:00:00Z");
    service.says("host1 is ready");
    let (code, said) = home.run(&["down", "host2", "--yes"]);
    assert_eq!(code, 0, "{said}");
    service.signal("TERM");
    assert_eq!(service.ends().0, 0);

    home.write("policies/home.yaml", &format!("{policy}# A comment.\n"));

    start("2026-11-23T09:42:00Z").says("wake host2: schedule office-hours");
}
