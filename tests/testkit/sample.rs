//! Which tests are left out. Plain `cargo test` runs a sample of the long suites and reports the
//! rest as ignored, and `SPOT_FULL=1` runs them whole.

use libtest_mimic::{Arguments, Trial};

/// Whether the whole suites were asked for.
pub fn is_full() -> bool {
    is_set("SPOT_FULL")
}

/// Whether the switch in this environment variable is on.
pub fn is_set(variable: &str) -> bool {
    std::env::var_os(variable).is_some_and(|value| value != "0" && !value.is_empty())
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

/// Marks the trials as ignored for which `in_sample` does not hold, given their position and name.
/// None is marked for a full run, or when the command line selects tests by name.
pub fn of(
    arguments: &Arguments,
    trials: Vec<Trial>,
    in_sample: impl Fn(usize, &str) -> bool,
) -> Vec<Trial> {
    if is_full() || arguments.filter.is_some() {
        return trials;
    }

    trials
        .into_iter()
        .enumerate()
        .map(|(at, trial)| {
            let is_ignored = trial.has_ignored_flag() || !in_sample(at, trial.name());
            trial.with_ignored_flag(is_ignored)
        })
        .collect()
}

/// Marks all trials as ignored if this machine lacks something that they need. With `CI=true` they
/// fail instead.
pub fn unless_missing(missing: Option<&str>, trials: Vec<Trial>) -> Vec<Trial> {
    let Some(why) = missing else { return trials };
    // tests/run reads this line. Standard output is reserved for the list of tests.
    eprintln!("skipped: {why}");

    let is_ci = std::env::var_os("CI").is_some_and(|ci| ci == "true");
    trials
        .into_iter()
        .map(|trial| {
            let why = why.to_owned();
            Trial::test(trial.name(), move || Err(why.into())).with_ignored_flag(!is_ci)
        })
        .collect()
}
