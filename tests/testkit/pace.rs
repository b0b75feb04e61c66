//! At which pace a story of the suite is run.
//!
//! Most stories get a turn only when something has changed. That can hide a race, so stories of
//! races and a fixed sample of the others get nearly every turn that the real service would take.
//! `SPOT_CLOSE_PACE=1` gives that close pace to all stories.

use std::fs;

use jiff::civil::Time;
use libtest_mimic::Failed;
use spot_story::play::Pace;

use crate::files::File;
use crate::sample;

/// One in this many stories always runs at the close pace.
const SAMPLE_EVERY: usize = 12;
/// The comment that marks a race in a story whose times are whole minutes.
const RACE: &str = "# This is a race";
/// The comment of a story that misses an expected time if turns are skipped.
const NEEDS_CLOSE_PACE: &str = "# This story needs the close pace";

/// Runs `test` at the pace of this story. Every failure counts. A second run at the close pace
/// only adds a hint to the message.
pub fn check(file: &File, test: impl Fn(Pace) -> Result<(), Failed>) -> Result<(), Failed> {
    let text = fs::read_to_string(&file.path)?;
    let is_close = sample::is_set("SPOT_CLOSE_PACE")
        || file.pending
        || is_in_sample(&file.name)
        || asks_for_close_pace(&text);
    if is_close { test(Pace::Close) } else { check_with_skipped_turns(test) }
}

fn check_with_skipped_turns(test: impl Fn(Pace) -> Result<(), Failed>) -> Result<(), Failed> {
    let Err(failure) = test(Pace::OnChange) else { return Ok(()) };
    if test(Pace::Close).is_err() {
        return Err(failure);
    }

    Err(format!(
        "{}\nThe story passes at the close pace. If a step only came late, add the comment \
         `{NEEDS_CLOSE_PACE}.` to it. A broken safety rule is a bug at any pace.",
        failure.message().unwrap_or_default()
    )
    .into())
}

/// The name decides, so that new stories do not change the sample.
fn is_in_sample(name: &str) -> bool {
    name.bytes().map(usize::from).sum::<usize>().is_multiple_of(SAMPLE_EVERY)
}

/// Whether the story says so, or has a time with seconds.
fn asks_for_close_pace(text: &str) -> bool {
    let mut words = text.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != ':');
    let has_seconds = |word: &str| word.matches(':').count() == 2 && word.parse::<Time>().is_ok();
    text.contains(RACE) || text.contains(NEEDS_CLOSE_PACE) || words.any(has_seconds)
}

/// The test of this module, which the suite `stories` runs.
pub fn a_failure_counts_although_the_close_pace_passes() -> Result<(), Failed> {
    let fails_only_with_skipped_turns =
        |pace| if pace == Pace::Close { Ok(()) } else { Err("guests lost: 1".into()) };
    match check_with_skipped_turns(fails_only_with_skipped_turns) {
        Err(failure) if failure.message().is_some_and(|text| text.contains("guests lost")) => {
            Ok(())
        }
        verdict => Err(format!("the failure was not reported: {verdict:?}").into()),
    }
}
