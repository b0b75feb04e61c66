//! How closely a story of the suite is played.
//!
//! Most stories get a turn only when something has changed. That can hide a race, so stories of
//! races and a fixed sample of the others get nearly every turn that the real service would take.

use std::fs;

use jiff::civil::Time;
use libtest_mimic::Failed;
use spot_story::play::Pace;

use crate::files::File;

/// One in this many stories is always played closely.
const SAMPLE_EVERY: usize = 12;
/// The comment that marks a race in a story whose times are whole minutes.
const RACE: &str = "# This is a race";

/// Runs `test` at the pace of this story. A step that comes late because of a skipped turn is no
/// fault of `spot`, so a story fails only if it also fails when it is played closely.
pub fn check(file: &File, test: impl Fn(Pace) -> Result<(), Failed>) -> Result<(), Failed> {
    let text = fs::read_to_string(&file.path)?;
    if file.pending || is_in_sample(&file.name) || is_race(&text) {
        return test(Pace::Close);
    }
    let Err(failure) = test(Pace::OnChange) else { return Ok(()) };
    test(Pace::Close)?;
    let first_line = failure.message().and_then(|message| message.lines().next());
    eprintln!("{} passes only when played closely: {}", file.name, first_line.unwrap_or_default());
    Ok(())
}

/// The name decides, so that new stories do not change the sample.
fn is_in_sample(name: &str) -> bool {
    name.bytes().map(usize::from).sum::<usize>().is_multiple_of(SAMPLE_EVERY)
}

/// Whether the story says so, or has a time with seconds.
fn is_race(text: &str) -> bool {
    let mut words = text.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != ':');
    let has_seconds = |word: &str| word.matches(':').count() == 2 && word.parse::<Time>().is_ok();
    text.contains(RACE) || words.any(has_seconds)
}
