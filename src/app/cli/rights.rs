//! `spot rights`: the commands that create the user, token and roles of `spot` in PVE, to paste on
//! any host.
//!
//! `deploy/rights.sh` prints them; it needs only a shell.

use std::process::{Command, Stdio};

use spot_messages::phrase;
use spot_model::HostName;

use super::{Exit, output, parse};

const SCRIPT: &str = include_str!("../../../deploy/rights.sh");

#[derive(Debug, clap::Args)]
pub struct RightsArgs {
    /// Each host that spot may power off, by PVE's own name; leave out those that are always on
    #[arg(value_name = "HOST", required_unless_present = "read_only", value_parser = parse::host)]
    hosts: Vec<HostName>,
    /// Only the rights to look, for a dry run: PVE itself refuses everything else
    #[arg(long, conflicts_with_all = ["hosts", "hibernate"])]
    read_only: bool,
    /// A storage for the memory of hibernated guests; needed only if a rule says `hibernate`
    #[arg(long, value_name = "STORAGE")]
    hibernate: Vec<String>,
    /// The user to create; its present rights are replaced
    #[arg(long, value_name = "NAME@REALM", default_value = "spot@pve")]
    user: String,
    /// The name of its API token
    #[arg(long, value_name = "NAME", default_value = "spot")]
    token: String,
}

pub fn rights(args: &RightsArgs) -> anyhow::Result<Exit> {
    let storages = args.hibernate.iter().flat_map(|storage| ["--hibernate", storage]);
    let printed = Command::new("sh")
        .args(["-c", SCRIPT, "spot rights", "--print"])
        .args(["--user", &args.user, "--token", &args.token])
        .args(args.read_only.then_some("--read-only"))
        .args(storages)
        .args(args.hosts.iter().map(HostName::as_str))
        .stdin(Stdio::null())
        .output()?;
    let said = String::from_utf8_lossy(&printed.stderr);
    anyhow::ensure!(printed.status.success(), "{}", said.trim());
    output::raw(&printed.stdout)?;
    output::remark(
        "Run these lines as root on any host of the cluster. `pveum user token add` shows the token's \
         secret once; `spot init` asks for it.",
    );
    output::remark(&match args.read_only {
        true => phrase!(COMMANDS, "rights/later"),
        false => phrase!(COMMANDS, "rights/again"),
    });
    Ok(Exit::Yes)
}
