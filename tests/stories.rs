//! Plays every story of `tests/stories` and checks its expectations.
//!
//! `PENDING` lists the stories that are known to fail, one per line. The list may only become
//! shorter: a listed story that passes is an error until it is removed.
//!
//! **Does not know:** how `spot` decides; see `spot::story` for the format.

#[path = "stage/files.rs"]
mod files;

use files::File;
use libtest_mimic::{Arguments, Failed, Trial};
use spot::story::{block_on_local, judge, record};

fn main() {
    let arguments = Arguments::from_args();
    let files = files::all();
    let mut unknown = files::pending();
    unknown.retain(|name| files.iter().all(|file| file.name != *name));
    let trial = |file: File| Trial::test(file.name.clone(), move || ends_as_it_should(&file));
    let mut trials: Vec<Trial> = files.into_iter().map(trial).collect();
    trials.push(Trial::test("PENDING names stories that there are", move || {
        if unknown.is_empty() { Ok(()) } else { Err(format!("there is no {unknown:?}").into()) }
    }));
    libtest_mimic::run(&arguments, trials).exit();
}

fn ends_as_it_should(file: &File) -> Result<(), Failed> {
    let story = file.read()?;
    let record = block_on_local(record(&story));
    let failed = files::failed(&judge(&story, &record));
    match (failed.is_empty(), file.pending) {
        (true, false) | (false, true) => Ok(()),
        (true, true) => Err("it ends well: take its name off tests/stories/PENDING".into()),
        (false, false) => Err(failed.join("\n").into()),
    }
}
