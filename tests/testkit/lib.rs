//! What several test programs share: homes to play, storms of faults, and running programs.

pub mod files;
pub mod home;
pub mod log;
pub mod pace;
pub mod ports;
pub mod retries;
pub mod running;
pub mod sample;
pub mod simulator;
pub mod statements;
pub mod storm;
pub mod story;
pub mod watch;

use std::path::Path;

/// The top folder of the repository.
pub fn root() -> &'static Path {
    let testkit = Path::new(env!("CARGO_MANIFEST_DIR"));
    testkit.ancestors().nth(2).expect("this crate is tests/testkit")
}
