//! Plays every story of `tests/stories` and checks its expectations. A story that injects no fault
//! must also expect every warning that it sends. The cases of `tests/remedies` are played, too.
//!
//! `PENDING` lists the stories that are known to fail, one per line. The list may only become
//! shorter: a listed story that passes is an error until it is removed.

#[path = "stories/history_reads.rs"]
mod history_reads;
#[path = "stories/order.rs"]
mod order;
#[path = "stories/planted.rs"]
mod planted;
#[path = "../remedies/carry_out.rs"]
mod remedies;
#[path = "stories/sentences.rs"]
mod sentences;

use libtest_mimic::{Arguments, Failed, Trial};
use spot_story::Story;
use spot_testkit::files::File;
use spot_testkit::statements::ClaimCounts;
use spot_testkit::{files, home, pace, sample};

/// The sample has every fiftieth story, and those that have changed since the last commit.
const SAMPLE_EVERY: usize = 50;

fn main() {
    let arguments = Arguments::from_args();
    let files = files::all();
    let mut unknown = files::pending();
    unknown.retain(|name| files.iter().all(|file| file.name != *name));

    // `tests/crash` plays and judges every story that is not pending before it interrupts it.
    let beside_crash = std::env::var_os("SPOT_BESIDE_CRASH").is_some();
    let mut trials: Vec<Trial> = files
        .into_iter()
        .filter(|file| file.pending || !beside_crash)
        .map(|file| Trial::test(file.title(), move || ends_as_it_should(&file, &file.read()?)))
        .collect();
    trials.push(Trial::test("PENDING names stories that there are", move || {
        if unknown.is_empty() { Ok(()) } else { Err(format!("there is no {unknown:?}").into()) }
    }));
    trials.push(Trial::test(
        "planted/a failure counts although the close pace passes",
        pace::a_failure_counts_although_the_close_pace_passes,
    ));
    trials.extend(files::all().into_iter().filter_map(with_other_doors));
    trials.extend(remedies::trials());
    trials.push(history_reads::trial());
    trials.extend(order::trials());
    trials.extend(planted::trials());
    trials.extend(sentences::trials());

    let changed = changed_stories();
    let trials = sample::of(&arguments, trials, |at, name| {
        at % SAMPLE_EVERY == 0
            || name.starts_with("planted/")
            || changed.contains(&format!("/{name}.yaml"))
    });

    let conclusion = libtest_mimic::run(&arguments, trials);
    ClaimCounts::print_total();
    conclusion.exit();
}

/// What `git status` lists of the stories; nothing outside a repository.
fn changed_stories() -> String {
    std::process::Command::new("git")
        .current_dir(spot_testkit::root())
        .args(["status", "--porcelain", "--", "tests/stories"])
        .output()
        .map(|done| String::from_utf8_lossy(&done.stdout).into_owned())
        .unwrap_or_default()
}

/// Every kind of door follows the same rules, so a story with a door is played with the other kind
/// too, unless a comment in it says why not.
fn with_other_doors(file: File) -> Option<Trial> {
    let text = std::fs::read_to_string(&file.path).ok()?;
    let applies = text.contains(" doors:") && !text.contains("# Only for this kind of door:");
    (applies && !file.pending).then(|| {
        Trial::test(format!("other-doors/{}", file.name), move || {
            let mut story = file.read()?;
            story.swap_kinds_of_doors();
            ends_as_it_should(&file, &story)
        })
    })
}

fn ends_as_it_should(file: &File, story: &Story) -> Result<(), Failed> {
    match pace::check(file, |pace| Ok(home::check_story(story, pace).map(drop)?)) {
        Ok(()) if file.pending => {
            Err("it ends well: take its name off tests/stories/PENDING".into())
        }
        Err(_) if file.pending => Ok(()),
        verdict => verdict,
    }
}
