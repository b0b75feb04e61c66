//! The limits and delays in the reference are those of the constants that set them.

use std::fs;

use super::{assert_none, root};

/// The beginning of a row, and the file and the name of its constant.
const LIMITS: &[(&str, &str, &str)] = &[
    ("bookings of a host", "service/commands/booking", "BOOKINGS"),
    ("commands for a host", "planner/ledger/undo_log", "UNDO_STEPS"),
    ("power-offs of one host", "planner/plan/hosts/hourly_limit", "POWER_OFFS_AN_HOUR"),
    ("a host that stays on", "planner/plan/hosts/questions", "UNRELIABLE_CARD_READ_EVERY"),
    ("starts of one guest by", "planner/facts/guests/hook_scripts", "STARTS_AN_HOUR"),
    ("starts of one guest by", "planner/facts/guests/hook_scripts", "SCRIPT_RUNS_FOR"),
    ("power-offs that are cancelled", "planner/plan/hosts/undone", "UNDONE_AT_MOST"),
    ("a guest that comes back", "planner/plan/hosts/undone", "UNDONE_AT_MOST"),
    ("open problems", "service/problems/tracker", "PROBLEMS_AT_MOST"),
    ("the wait of a test wake", "planner/facts/hosts/ways", "TEST_WAKE_BEGINS_WITHIN"),
    ("a test wake", "planner/facts/hosts/ways", "TEST_WAKE_TIMEOUT"),
    ("a request for a guest", "planner/detect/outcome", "EFFECT_WITHIN"),
    ("a guest on a lost host", "planner/plan/constraints/out_of_reach", "NETWORK_BREAK_AT_MOST"),
    ("a guest that another", "planner/plan/constraints/needs", "READY_TIMEOUT"),
    ("levels of nesting", "yaml/yaml", "DEEPEST"),
    ("hosts of a policy", "policy/cross_checks", "MOST_HOSTS"),
    ("entries in one `except`", "policy/rules", "MOST"),
    ("`needs` or `serves`", "policy/needs", "MOST_ITEMS"),
    ("a starting host", "planner/facts/hosts/readiness", "SETTLES_WITHIN"),
    ("the storages of a host", "planner/detect/hosts", "STORAGE_TIMEOUT"),
    ("a power-off that waits", "planner/ledger/durations", "POWER_OFF_WAITS_AT_MOST"),
    ("a guest whose shutdown", "planner/ledger/durations", "POWER_OFF_WAITS_AT_MOST"),
    ("the watchdog", "planner/plan/constraints/inhibit/ha", "WATCHDOG_IDLE_DELAY"),
    ("a sleep that waits for", "planner/facts/usage/waits", "BOOKING_WAITS_AT_MOST"),
    ("a login", "planner/facts/hosts/logins", "LOGIN_COUNTS_FOR"),
    ("a sleep that waits to see", "planner/facts/usage/load", "SPIKES_DELAY_AT_MOST"),
    ("a recovery of Ceph", "planner/plan/constraints/inhibit", "MAX_WAIT_FOR_RESILVER"),
    ("inactive placement groups", "planner/detect/ceph", "INACTIVE_AT_MOST"),
    ("a lost Ceph host", "planner/detect/ceph", "LOST_AT_MOST"),
    ("timeouts of Ceph", "planner/detect/ceph", "TIMEOUTS_AT_MOST"),
    ("wakes of a host for Ceph", "planner/ledger/ceph", "REPEATED_WITHIN"),
    ("the JSONPath", "app/config/reading/signals", "BRACKETS_AT_MOST"),
    ("moves of a guest", "planner/ledger/harm", "HARMS_AT_MOST"),
    ("connections of TCP doors", "remote/web/forward", "SHARED_PLACES"),
    ("frames at a door", "service/doors", "CALLERS_A_TURN"),
    ("clients that keep", "service/door_callers", "RECONNECTING_AT_MOST"),
    ("ARP replies", "service/door_addresses", "ANSWERS_AT_MOST"),
    ("entries in `ports`", "model/door/reading", "PORT_RANGES_AT_MOST"),
    ("requests that wait", "remote/web/doors", "WAITS_AT_MOST"),
    ("connections to the socket", "remote/control", "MAX_CONNECTIONS"),
    ("the body of an API request", "remote/web/api/body", "BODY_WITHIN"),
    ("wrong passwords", "remote/web/auth", "FREE_GUESSES"),
    ("a hook", "app/config/reading/hooks", "LONGEST_LIMIT"),
    ("a Redfish BMC", "io/machines/redfish", "CONNECT_LIMIT"),
    ("a signal", "io/signals", "EVERY"),
    ("a link for another hour", "service/commands/another_hour", "LINK_VALID_FOR"),
    ("sums of energy", "planner/ledger/energy", "MONTHS"),
];

/// The same for the delays of warnings.
const DELAYS: &[(&str, &str, &str)] = &[
    ("`backup_stuck`", "service/problems/symptoms", "WORK_LASTS_AT_MOST"),
    ("`stays_on`", "service/problems/symptoms", "POSSIBLE_USE_LASTS"),
];

/// The value of a constant as the manual writes it: `50`, `10 minutes`.
fn in_words(code: &str, name: &str) -> Option<String> {
    let (_, declaration) = code.split_once(&format!("const {name}:"))?;
    let value = declaration.split(['=', ';']).nth(1)?.trim();
    let Some((unit, number)) = value.trim_end_matches(')').split_once('(') else {
        return Some(value.to_owned());
    };

    let units = [("hours", 3_600, "hours"), ("mins", 60, "minutes"), ("secs", 1, "seconds")];
    let (_, length, _) = units.into_iter().find(|(suffix, ..)| unit.ends_with(suffix))?;
    let seconds = number.parse::<u64>().ok()? * length;
    let (_, length, word) =
        units.into_iter().find(|(_, length, _)| seconds.is_multiple_of(*length))?;
    Some(format!("{} {word}", seconds / length))
}

#[test]
fn the_page_of_limits_has_the_values_of_the_constants() {
    assert_has_values("docs/reference/limits.md", 2, LIMITS);
}

#[test]
fn the_page_of_problems_has_the_values_of_the_constants() {
    assert_has_values("docs/reference/problem-codes.md", 3, DELAYS);
}

/// The columns of the table are counted from 1.
fn assert_has_values(path: &str, column: usize, rows: &[(&str, &str, &str)]) {
    let page = fs::read_to_string(root().join(path)).expect("the page exists");

    let mut broken = Vec::new();
    for (beginning, file, name) in rows {
        let code = fs::read_to_string(root().join(format!("src/{file}.rs"))).expect(file);
        let value = in_words(&code, name).expect(name);
        let limit = page
            .lines()
            .find(|row| row.starts_with(&format!("| {beginning}")))
            .and_then(|row| row.split('|').nth(column))
            .expect(beginning);
        if !limit.replace([',', ';'], " ").contains(&format!(" {value} ")) {
            broken.push(format!("src/{file}.rs: {name} is {value}, but the page says:{limit}"));
        }
    }

    assert_none(broken, &format!("a changed constant is changed in {path} too"));
}
