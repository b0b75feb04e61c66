//! Plain `cargo test` runs a sample of the long suites, and `SPOT_FULL=1` runs them whole.

use libtest_mimic::{Arguments, Trial};

/// Whether the whole suites were asked for.
pub fn is_full() -> bool {
    std::env::var_os("SPOT_FULL").is_some_and(|value| value != "0" && !value.is_empty())
}

/// The size of a suite: the number in `variable` if it is set, else `sample` or `full`.
pub fn size(variable: &str, sample: u64, full: u64) -> u64 {
    match std::env::var_os(variable) {
        Some(text) => match text.to_str().and_then(|text| text.parse().ok()) {
            Some(number) => number,
            None => panic!("{variable} must be a whole number, but is {text:?}"),
        },
        None if is_full() => full,
        None => sample,
    }
}

/// The trials for which `in_sample` holds, given their position and name. All of them are kept for
/// a full run, for `--list`, and when the command line selects tests by name.
pub fn of(
    arguments: &Arguments,
    trials: Vec<Trial>,
    in_sample: impl Fn(usize, &str) -> bool,
) -> Vec<Trial> {
    if is_full() || arguments.list || arguments.filter.is_some() {
        return trials;
    }
    let kept = trials.into_iter().enumerate().filter(|(at, trial)| in_sample(*at, trial.name()));
    kept.map(|(_, trial)| trial).collect()
}
