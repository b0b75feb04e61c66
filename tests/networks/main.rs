//! Runs the built program in the network layouts of PVE hosts, and checks which frames reach the
//! port of a sleeping host.
//!
//! Each case has its own network namespaces. Those that need VLANs, bonds or Open vSwitch run in one
//! QEMU guest if this machine's kernel lacks any of them. All are ignored by plain `cargo test`;
//! `tests/run networks` installs what they need and runs them. It needs root.

mod capture;
mod delivery;
mod home;
mod layouts;
mod namespaces;
mod open_vswitch;
mod qemu;
mod sender_check;

use std::process::ExitCode;
use std::sync::{Arc, LazyLock};

use anyhow::Result;
use libtest_mimic::{Arguments, Trial};

use layouts::Layout;

/// A test, and the layout in which it runs.
#[derive(Clone, Copy)]
struct Case {
    layout: Layout,
    claim: &'static str,
    test: fn(Layout) -> Result<()>,
}

impl Case {
    const fn new(layout: Layout, claim: &'static str, test: fn(Layout) -> Result<()>) -> Case {
        Case { layout, claim, test }
    }

    fn all() -> impl Iterator<Item = Case> {
        delivery::CASES.iter().chain(sender_check::CASES).copied()
    }

    fn name(self) -> String {
        format!("{:?}::{}", self.layout, self.claim)
    }

    fn run(self) -> Result<(), String> {
        (self.test)(self.layout).map_err(|error| format!("{error:#}"))
    }

    fn trial(self) -> Trial {
        Trial::test(self.name(), move || Ok(self.run()?))
    }
}

fn main() -> Result<ExitCode> {
    if qemu::is_guest() {
        qemu::run_as_guest()?;
        return Ok(ExitCode::SUCCESS);
    }

    let arguments = Arguments::from_args();
    let selected: Vec<_> = Case::all()
        .filter(|case| case.layout.needs_modules())
        .filter(|case| !arguments.is_filtered_out(&case.trial().with_ignored_flag(true)))
        .collect();
    let guest = Arc::new(LazyLock::new(move || qemu::run(&selected)));

    let trials = Case::all()
        .map(|case| {
            let guest = Arc::clone(&guest);
            Trial::test(case.name(), move || {
                if !case.layout.needs_modules() || layouts::kernel_has_modules()? {
                    return Ok(case.run()?);
                }
                let report = (**guest).as_ref().map_err(|error| format!("{error:#}"))?;
                Ok(report.result_of(case)?)
            })
            .with_ignored_flag(true)
        })
        .collect();
    Ok(libtest_mimic::run(&arguments, trials).exit_code())
}
