//! The files that are generated from the program are up to date.
//!
//! `SPOT_BLESS=1 cargo test --test it reference` writes them again.

use std::path::Path;

fn is_up_to_date(name: &str, generated: &str) {
    let place = Path::new(env!("CARGO_MANIFEST_DIR")).join(name);
    if std::env::var_os("SPOT_BLESS").is_some() {
        std::fs::write(&place, generated).expect("the file can be written");
    }
    let known = std::fs::read_to_string(&place).unwrap_or_default();
    let changed = known.lines().zip(generated.lines()).find(|(known, now)| known != now);
    assert!(
        known == generated,
        "{name} is out of date ({changed:?}): SPOT_BLESS=1 cargo test --test it reference"
    );
}

#[test]
fn the_reference_of_the_commands_follows_from_the_grammar() {
    let page = spot::cli::reference();
    assert!(!page.contains("Other commands"), "a command is in no group of cli/manual.rs");
    is_up_to_date("docs/reference/cli.md", &page);
}

#[test]
fn the_reference_of_spot_yaml_follows_from_its_keys() {
    is_up_to_date("docs/reference/config.md", &spot::config::reference::reference());
}

#[test]
fn the_schema_of_spot_yaml_follows_from_its_keys() {
    is_up_to_date("deploy/spot.schema.json", &format!("{:#}\n", spot::config::schema::schema()));
}
