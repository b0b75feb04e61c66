//! Finds the commit that `spot --version` names.
//!
//! Only release builds name it. Otherwise every commit would recompile the program for the tests.

use std::path::Path;
use std::process::Command;

fn main() {
    println!("cargo::rerun-if-changed=src/app/build.rs");
    // Sources that were unpacked inside another repository must not name its commit.
    let commit = if is_release() && Path::new(".git").exists() { commit() } else { None };
    let suffix = commit.map(|commit| format!(" ({commit})")).unwrap_or_default();
    println!("cargo::rustc-env=SPOT_VERSION={}{suffix}", env!("CARGO_PKG_VERSION"));
}

/// Only the profiles that are shipped optimise for size.
fn is_release() -> bool {
    std::env::var_os("OPT_LEVEL").is_some_and(|level| level == "s")
}

fn commit() -> Option<String> {
    // The reflog changes with every commit and checkout, so Cargo then runs this script again.
    let log = git(&["rev-parse", "--git-path", "logs/HEAD"])?;
    if Path::new(&log).exists() {
        println!("cargo::rerun-if-changed={log}");
    }
    git(&["rev-parse", "--short=8", "HEAD"])
}

fn git(arguments: &[&str]) -> Option<String> {
    // In a container, root builds another user's checkout. It is trusted: this script is part of
    // it.
    let trusted = format!("safe.directory={}", std::env::current_dir().ok()?.display());
    let output = Command::new("git").args(["-c", &trusted]).args(arguments).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}
