//! `cargo run` and the tests share one build.

use std::collections::BTreeSet;
use std::process::Command;

/// Each package that these kinds of dependencies bring in, with its features.
fn packages(kinds: &str) -> BTreeSet<String> {
    let tree = Command::new(env!("CARGO"))
        .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../.."))
        .args(["tree", "--frozen", "--prefix", "none", "--format", "{p} [{f}]", "--edges", kinds])
        .output()
        .expect("Cargo can be started");
    assert!(tree.status.success(), "{}", String::from_utf8_lossy(&tree.stderr));

    String::from_utf8_lossy(&tree.stdout)
        .lines()
        .map(|line| line.trim_end_matches(" (*)").to_owned())
        .collect()
}

#[test]
fn the_tests_give_no_dependency_of_the_program_other_features() {
    let for_the_program = packages("normal,build");
    let for_the_tests = packages("normal,build,dev");

    let built_twice: Vec<_> = for_the_program.difference(&for_the_tests).collect();
    assert!(
        built_twice.is_empty(),
        "a development dependency changes the features of {built_twice:#?}; \
         add it to tests/features/Cargo.toml"
    );
}
