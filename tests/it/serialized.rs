//! The names under which released versions wrote journals must stay readable,
//! whatever the variants are called in the code.

use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use spot_model::request::Move;
use spot_planner::ledger::{Entry, Wants};

const ENTRIES: &str = "\
    started stopped lease_granted lease_booked booking_ended lease_ended door_quiet \
    schedule_resumed emptying_asked emptying_released frozen thawed proof_asked proof_ended \
    host_came way_tried energy_counted host_up power_was_out host_answered host_processor \
    host_ready host_left wake_estimated wake_served pool_needs pool_spares wake_proven \
    wake_unproven wake_vouched wake_failed guest_moved guest_survived guest_left_paused \
    guest_moved_away guest_parked guest_back guest_left_alone guest_gone guest_known guest_cards \
    signal_turned hours_chosen config_version votes_seen device_seen backup_jobs backup_began \
    backup_over stop_failed sleep_declined clock_stepped clock_settled stranger_seen begun \
    progress held hold_lifted refused policy_taken policy_refused policies_unreached \
    policies_reached";
const MOVES: &str = "wake empty rest place stop";
const WANTS: &str = "awake rest";

/// Those of `names` that are no variant of `T`. Missing fields of a known variant do not matter.
fn unknown<T: DeserializeOwned>(names: &str, written: impl Fn(&str) -> Value) -> Vec<&str> {
    let is_unknown = |name: &&str| {
        serde_json::from_value::<T>(written(name))
            .is_err_and(|why| why.to_string().contains("unknown variant"))
    };
    names.split_whitespace().filter(is_unknown).collect()
}

#[test]
fn every_released_name_is_still_a_variant() {
    let none = Vec::<&str>::new();
    assert_eq!(unknown::<Entry>(ENTRIES, |name| json!({ "entry": name })), none);
    assert_eq!(unknown::<Move>(MOVES, |name| json!({ name: null })), none);
    assert_eq!(unknown::<Wants>(WANTS, |name| json!(name)), none);
    assert_eq!(unknown::<Entry>("stopped nonsense", |name| json!({ "entry": name })), ["nonsense"]);
}
