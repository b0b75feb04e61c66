//! `spot rights`: the commands that create the user, token and roles of `spot` in PVE, to paste on
//! any host.
//!
//! `deploy/rights.sh` prints them; it needs only a shell.

use std::time::Duration;

use spot_backend::link::Program;
use spot_io::process;
use spot_messages::phrase;
use spot_model::HostName;

use super::block_on;
use crate::terminal::{Exit, output, parse};

const SCRIPT: &str = include_str!("../../../deploy/rights.sh");
/// The script only reads PVE's token policy and prints, so this is reached only on a machine that hangs.
const SCRIPT_TIMEOUT: Duration = Duration::from_secs(60);

#[derive(Debug, clap::Args)]
pub struct RightsArgs {
    /// Each host that spot may power off, by PVE's own name; leave out those that are always on
    #[arg(value_name = "HOST", required_unless_present = "read_only", value_parser = parse::host)]
    hosts: Vec<HostName>,
    /// Only read permissions, for a dry run: PVE itself refuses everything else
    #[arg(long, conflicts_with_all = ["hosts", "hibernate"])]
    read_only: bool,
    /// Allow hibernation to this storage; PVE chooses one for each VM, and `spot doctor` names it
    #[arg(long, value_name = "STORAGE")]
    hibernate: Vec<String>,
    /// The user to create; one that exists keeps its other permissions
    #[arg(long, value_name = "NAME@REALM", default_value = "spot@pve")]
    user: String,
    /// The name of its API token
    #[arg(long, value_name = "NAME", default_value = "spot")]
    token: String,
}

pub fn rights(args: &RightsArgs) -> anyhow::Result<Exit> {
    let storages = args.hibernate.iter().flat_map(|storage| ["--hibernate", storage]);
    let words = ["sh", "-c", SCRIPT, "spot rights", "--print"]
        .into_iter()
        .chain(["--user", &args.user, "--token", &args.token])
        .chain(args.read_only.then_some("--read-only"))
        .chain(storages)
        .chain(args.hosts.iter().map(HostName::as_str))
        .map(str::to_owned)
        .collect();
    let program = Program { words, environment: Vec::new(), limit: SCRIPT_TIMEOUT };

    let printed = block_on(async { Ok(process::run(program).await?) })?;
    anyhow::ensure!(printed.code == Some(0), "{}", printed.complaint);
    output::raw(printed.output.as_bytes())?;

    output::remark(
        "Run these lines as root on any host of the cluster. `pveum user token add` shows the token's \
         secret once; `spot init` asks for it.",
    );
    if !printed.output.contains("--expire") {
        output::remark(&phrase!(SETUP, "token_policy"));
    }
    output::remark(if args.read_only {
        "`spot doctor` confirms that the token can only read. Before `mode: act`, the commands \
         that `spot rights HOST…` prints add the other permissions to the same token."
    } else {
        "If the user or the token exists already, PVE says so and the other commands still work."
    });
    Ok(Exit::Success)
}
