//! The arguments of `spot demo`.

use std::path::PathBuf;

use clap::{ArgGroup, Args};
use spot_advise::answers::HostHours;
use spot_model::HostName;

use crate::advise::{AdviseAnswers, host_hours};

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("asks").args(["advise", "setup"]))]
pub struct DemoArgs {
    /// Use these policies instead of the built-in ones
    #[arg(long, value_name = "DIR")]
    pub policies: Option<PathBuf>,
    /// Simulate the cluster and the policies of this support bundle
    #[arg(long, value_name = "FILE", conflicts_with_all = ["policies", "world"])]
    pub bundle: Option<PathBuf>,
    /// Simulate this cluster instead of the built-in one. Except with --advise and --setup, a
    /// simulated user switches its hosts on and off
    #[arg(long, value_name = "FILE")]
    pub world: Option<PathBuf>,
    /// Number of days to simulate. The default is one, or 30 with --page
    #[arg(long, value_name = "N")]
    #[arg(value_parser = clap::value_parser!(u16).range(1..=30))]
    pub days: Option<u16>,
    /// Serve the web UI at this address, and let time run slowly enough to watch
    #[arg(long, value_name = "ADDR")]
    pub page: Option<std::net::SocketAddr>,
    /// Inject random failures, using this seed
    #[arg(long, value_name = "N")]
    pub seed: Option<u64>,
    /// Log every API request as a line of JSON
    #[arg(long, value_name = "FILE")]
    pub requests: Option<PathBuf>,
    /// Run these test scenarios (stories), and check what each of them expects
    #[arg(long, value_name = "FILE", num_args = 1.., long_help = super::STORY_HELP)]
    #[arg(conflicts_with_all = ["policies", "bundle", "world", "days", "page", "seed", "requests"])]
    pub story: Vec<PathBuf>,
    /// Go through `spot advise` on a simulated cluster
    #[arg(long, conflicts_with_all = ["bundle", "days", "page", "seed", "requests", "story", "verbose"])]
    pub advise: bool,
    /// Go through `spot setup` on a simulated cluster
    #[arg(long, conflicts_with_all = ["policies", "bundle", "days", "page", "seed"])]
    #[arg(conflicts_with_all = ["requests", "story", "advise", "json", "verbose"])]
    pub setup: bool,
    /// With --advise or --setup: when hosts are off, as for `spot advise`
    #[arg(long, value_name = "[HOST=]HOURS", value_parser = host_hours, requires = "asks")]
    pub off: Vec<(Option<HostName>, HostHours)>,
    /// Print each event as a line of JSON, then the summary; with --story, one document per story
    #[arg(long)]
    pub json: bool,
    /// Print the whole journal, not only the outcomes
    #[arg(long, short)]
    pub verbose: bool,
}

impl DemoArgs {
    /// What the options answer of the questions of the advice.
    pub(super) fn answers(&self) -> AdviseAnswers {
        AdviseAnswers { off: self.off.clone(), ..AdviseAnswers::default() }
    }
}
