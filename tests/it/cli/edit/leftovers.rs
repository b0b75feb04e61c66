//! A text that `spot edit` could not take over is kept, and the next edit names it.

use std::fs;

use super::{Desk, FILE, LATER, SAVE, answered};
use crate::cli::POLICY;

const EARLIER: &str = "An earlier edit of this file was not saved";

/// The path at the end of the line with these words.
fn path_after<'s>(words: &str, said: &'s str) -> &'s str {
    let line = said.lines().find(|line| line.contains(words)).expect(said);
    line.split_whitespace().last().expect(said)
}

#[test]
fn the_copy_of_an_editor_that_returns_at_once_is_kept_and_named_once_it_has_work() {
    let desk = Desk::new();

    let (code, said) = desk.edit("true", "policies").ends();
    assert!(code == 0 && said.contains("--wait"), "{said}");
    let copy = path_after("Its copy is kept in", &said);
    assert_eq!(fs::read_to_string(copy).expect("it is kept"), POLICY);

    // The policy moves on, but nobody has worked in that copy.
    answered(desk.edit(LATER, "policies"), SAVE, "y");
    let (_, later) = desk.edit("touch", "policies").ends();
    assert!(!later.contains(EARLIER), "{later}");

    fs::write(copy, "# Saved from the window.").expect("written");
    let (_, later) = desk.edit("touch", "policies").ends();
    assert_eq!(path_after(EARLIER, &later), copy);
}

#[test]
fn the_text_of_a_killed_edit_is_named_by_the_next_edit_of_that_file_only() {
    let desk = Desk::new();
    desk.edit(&format!("{LATER} \"$1\"; kill -KILL $PPID; :"), "policies").ends();

    let (_, said) = desk.edit("touch", FILE).ends();
    assert!(fs::read_to_string(path_after(EARLIER, &said)).expect(&said).contains("0 21 "));

    desk.write("home.yaml", POLICY);
    let (_, said) = desk.edit("touch", "home.yaml").ends();
    assert!(said.contains("is unchanged") && !said.contains(EARLIER), "{said}");
}
