//! An acceptance test of the built program on a disposable PVE cluster of three nodes.
//!
//! With `--file FILE --confirm NAME` it runs on the real cluster that the file describes. Without
//! them, the same steps run against `spot simulate`, together with the tests of its own safeguards.
//! These are arguments, not environment variables, so that no other run can inherit them.

mod acceptance;
mod api;
mod description;
mod installation;
mod policy;
mod preflight;
mod session;
mod simulated;
mod steps;

use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;
use libtest_mimic::{Arguments, Trial};

use description::Description;
use session::Pace;

#[derive(Parser)]
struct Options {
    /// Test the real cluster that this file describes; see tests/cluster/example.yaml
    #[arg(long)]
    file: Option<PathBuf>,
    /// The name of that cluster, to confirm that its hosts may be powered off
    #[arg(long, value_name = "NAME", requires = "file")]
    confirm: Option<String>,
    /// The program to test
    #[arg(long, default_value = env!("CARGO_BIN_EXE_spot"))]
    program: PathBuf,
    #[command(flatten)]
    harness: Arguments,
}

fn main() -> anyhow::Result<ExitCode> {
    let Options { file, confirm, program, harness } = Options::parse();
    let program = std::path::absolute(program)?;

    let trials = match file {
        None => simulated::trials(&harness, &program),
        Some(file) => {
            let cluster = Description::read(&file)?;
            session::catch_interrupts()?;
            vec![Trial::test("the_real_cluster_passes", move || {
                acceptance::run(&cluster, confirm.as_deref(), &program, Pace::Real, steps::ALL)
                    .map_err(|error| format!("{error:#}").into())
            })]
        }
    };
    Ok(libtest_mimic::run(&harness, trials).exit_code())
}
