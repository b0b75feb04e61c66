//! `spot init`: creates a `spot.yaml` and a first policy from an address and a token, until
//! `doctor` finds no problem.
//!
//! Whatever the cluster reports is read from it, and only the rest is asked. A proposal can be
//! accepted with Enter. Every question has a flag, so that a script can answer all of them in
//! advance; without a terminal, a missing answer ends the command with the name of the flag. The
//! token is sent only after a person (or `--fingerprint`) has confirmed the certificate, and
//! `--yes` does not confirm it.

mod access;
mod discovery;
mod joined;
mod starter;
mod writing;

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

pub use access::{AccessFiles, FoundAccess};
use anyhow::Context;
use clap::Args;
use discovery::{DiscoveredCluster, SpotLocation};
pub use joined::KnownCluster;
use spot_backend::RealClock;
use spot_model::{ClockState, Tier};
use spot_policy::votes::{Votes, never_off};
use spot_pve::{Fingerprint, Secret, SurveyedNode};
use starter::{ask_enforce, ask_macs, ask_tiers, timezone};
pub use writing::CREDENTIAL as TOKEN_CREDENTIAL;
use writing::{HostAnswers, InitAnswers, InitPaths, StarterPolicy};

use crate::advise::{AdviseArgs, advise};
use crate::config::{Config, address};
use crate::quorum::QuorumArgs;
use crate::terminal::questions::{self, Prompt, Prompter};
use crate::terminal::{Exit, OutputArgs, hints, output};
use crate::{check, connect, doctor, quorum};

/// The name of user and token in the README.
const DEFAULT_TOKEN: &str = "spot@pve!spot";
/// The answer that means "no address".
const NONE: &str = "none";

/// How the cluster is reached; `spot setup` has these options too.
#[derive(Clone, Debug, Default, Args)]
pub struct AccessArgs {
    /// Any host's API, such as https://192.168.1.11:8006
    #[arg(long, value_name = "URL")]
    pub url: Option<String>,
    /// The SHA-256 fingerprint of that host's certificate, as `pvenode cert info` shows it
    #[arg(long, value_name = "SHA256")]
    pub fingerprint: Option<String>,
    /// The token's name [usually spot@pve!spot]
    #[arg(long, value_name = "USER@REALM!NAME")]
    pub token_id: Option<String>,
    /// A file with the token's secret, which no other user may read
    #[arg(long, value_name = "FILE", conflicts_with = "token_env")]
    pub token_file: Option<PathBuf>,
    /// An environment variable that holds the token's secret
    #[arg(long, value_name = "VARIABLE")]
    pub token_env: Option<String>,
    /// The address of a further host's API; once for each host
    #[arg(long = "host", value_name = "HOST=URL", value_parser = pair)]
    pub hosts: Vec<(String, String)>,
    /// Where spot runs: a host, a guest's VMID, or outside
    #[arg(long, value_name = "HOST|VMID|outside")]
    pub here: Option<String>,
    /// Send wake-up packets only to this address; for simulated clusters
    #[arg(long, value_name = "ADDR")]
    pub wake_only: Option<String>,
    /// With `check`, spot powers hosts off only while this machine's clock is synchronised; `trust`
    /// skips that test
    #[arg(long, value_name = "check|trust")]
    pub clock: Option<String>,
    /// The directory of the journal [/var/lib/spot; beside a spot.yaml that is not in /etc/spot]
    #[arg(long, value_name = "DIR")]
    pub state: Option<PathBuf>,
    /// The service's socket [/run/spot/spot.sock; or beside spot.yaml, like the journal]
    #[arg(long, value_name = "FILE")]
    pub socket: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub struct InitArgs {
    #[command(flatten)]
    pub access: AccessArgs,
    /// What a host costs to run: low (always on), medium or high; once for each host
    #[arg(long = "tier", value_name = "HOST=TIER", value_parser = pair)]
    pub tiers: Vec<(String, String)>,
    /// The hardware address that wakes a host, or none; once for each host
    #[arg(long = "mac", value_name = "HOST=MAC", value_parser = pair)]
    pub macs: Vec<(String, String)>,
    /// Whether spot may power off hosts that were switched on manually
    #[arg(long, value_name = "yes|no")]
    pub rest_now: Option<String>,
    /// The time zone of the first policy [that of the hosts]
    #[arg(long, value_name = "ZONE")]
    pub timezone: Option<String>,
    /// Overwrite an existing spot.yaml, token and first policy; the old files are kept beside them
    #[arg(long)]
    pub overwrite: bool,
    /// If hosts must stay on for the quorum, show what `spot quorum --advise` suggests, without
    /// asking
    #[arg(long)]
    pub advise: bool,
}

/// `host3=high`
fn pair(text: &str) -> Result<(String, String), String> {
    let (host, value) = text.split_once('=').ok_or("it must be HOST=VALUE")?;
    if host.is_empty() || value.is_empty() {
        return Err("it must be HOST=VALUE".into());
    }
    Ok((host.to_owned(), value.to_owned()))
}

fn value_for_host<'a>(given: &'a [(String, String)], host: &str) -> Option<&'a str> {
    given.iter().find(|(name, _)| name == host).map(|(_, value)| value.as_str())
}

pub async fn init(file: &Path, args: &InitArgs, yes: bool) -> anyhow::Result<Exit> {
    let mut prompter = Prompter::new(yes);
    let paths = InitPaths::of(file, args.access.state.clone(), args.access.socket.clone());
    paths.writable()?;
    say(&format!("This writes {}.", paths.config.display()));
    confirm_overwrites(&paths, args, &mut prompter)?;
    let starter = decide_on_starter(&paths);

    let endpoint = ask_first_endpoint(&args.access, &mut prompter).await?;
    let token = ask_token(&args.access, endpoint.as_ref(), &mut prompter).await?;
    prompter.all_answered()?;
    let ((url, pin), (token, secret)) = endpoint.zip(token).expect("answered");

    let mut found = DiscoveredCluster::of(&url, pin, &token, &secret).await?;
    let by_host = [("--host", &args.access.hosts), ("--tier", &args.tiers), ("--mac", &args.macs)];
    check_host_names(&found, &by_host)?;
    describe_cluster(&found);

    let urls = ask_urls(&found, &args.access, &mut prompter).await?;
    found.use_own_addresses(&urls)?;
    let here = ask_location(&found, &args.access, &mut prompter).await?;
    let tiers = ask_tiers(&found, here.as_ref(), args, &mut prompter)?;
    let macs = ask_macs(&found, &tiers, args, &mut prompter).await?;
    let enforce = ask_enforce(&found, &tiers, args, &mut prompter)?;
    let wake_only = ask_wake_only(&found, &args.access, &mut prompter)?;
    prompter.all_answered()?;

    let here = here.expect("answered");
    let mut answers = access_answers(&found, &args.access, &urls, token, here, wake_only).await?;
    for host in &mut answers.hosts {
        host.tier = tiers.get(&host.name).copied().unwrap_or(Tier::Low);
        host.macs = macs.get(&host.name).cloned().unwrap_or_default();
        host.enforce = enforce && host.online;
    }
    // A one-node cluster whose host stays on may get further hosts, so it is not written as
    // standalone.
    if found.cluster.name.is_some() && tiers.values().any(|tier| *tier == Tier::Low) {
        answers.standalone = false;
    }
    answers.timezone = timezone(args, &found).await?;
    if starter == StarterPolicy::Write {
        say(&format!("The hours of the first policy are in the time zone {}.", answers.timezone));
    }

    for line in paths.write(&answers, &secret, starter)? {
        say(&line);
    }

    let config = connect::read_config(&paths.config)?;
    say("This is what spot doctor reports:\n");
    let exit = doctor::faults(&config).await?;
    if !found.has_qdevice().await {
        offer_quorum_advice(&config, &answers, args, &mut prompter).await?;
    }

    // The files are written, so nothing from here on is a failure of the command.
    if let Err(why) = offer_advice(&config, &paths.config, &mut prompter).await {
        say(&format!("The advice could not be finished: {why:#}. `spot advise` tries again."));
    }
    say_next_steps(&paths);
    Ok(exit)
}

fn say_next_steps(paths: &InitPaths) {
    let start = match hints::unit(&paths.config) {
        Some(unit) if hints::uses_systemd() => {
            format!("start the service (`systemctl enable --now {unit}`)")
        }
        Some(_) | None => "start the service (`spot run`)".to_owned(),
    };
    let policy = paths.policy.display();
    say(&format!(
        "\nNext: review {policy}, then {start} and see `spot plan`. `spot setup` leads through the \
         remaining steps."
    ));
}

fn describe_cluster(found: &DiscoveredCluster) {
    say(&match found.cluster.name {
        Some(_) => format!("This is the cluster {}: {}.", found.name(), found.members()),
        None => format!("This is {}, which is in no cluster.", found.name()),
    });
}

/// The answers for `spot.yaml`. Those for a first policy are still blank.
async fn access_answers(
    found: &DiscoveredCluster,
    args: &AccessArgs,
    urls: &BTreeMap<String, String>,
    token: String,
    here: SpotLocation,
    wake_only: Option<SocketAddr>,
) -> anyhow::Result<InitAnswers> {
    let (authority, signed_by_ca) = found.authority().await.unzip();
    let signed_by_ca = signed_by_ca.unwrap_or_default();
    let public_names = found.public_names().await;

    let host = |node: &SurveyedNode| {
        let is_signed_by_ca = signed_by_ca.contains(&node.node);
        HostAnswers {
            name: node.node.clone(),
            url: urls.get(&node.node).cloned().unwrap_or_default(),
            pin: if is_signed_by_ca { None } else { node.fingerprint },
            certificate_name: if is_signed_by_ca {
                None
            } else {
                public_names.get(&node.node).cloned()
            },
            tier: Tier::Low,
            macs: Vec::new(),
            enforce: false,
            online: node.online,
            votes: node.votes,
        }
    };

    Ok(InitAnswers {
        cluster: found.name(),
        standalone: found.alone,
        hosts: found.cluster.nodes.iter().map(host).collect(),
        authority,
        token,
        here,
        wake_only,
        clock_trusted: trusts_clock(args, found).await?,
        timezone: String::new(),
    })
}

/// Offers `spot advise`, because the starter policy only guesses the hours, and lets no guest with
/// a local disk leave its host.
async fn offer_advice(config: &Config, file: &Path, prompter: &mut Prompter) -> anyhow::Result<()> {
    let question =
        "\nFind out now when the hosts could sleep, and what that would save?".to_owned();
    if prompter.is_interactive() && prompter.decide("", &question, None)? == Some(true) {
        advise(config, file, &AdviseArgs::default(), false).await?;
    } else {
        say("\n`spot advise` finds out when the hosts could sleep, and what that would save.");
    }
    Ok(())
}

/// Offers `spot quorum --advise` if PVE's default votes let fewer hosts sleep than the policy
/// wants.
async fn offer_quorum_advice(
    config: &Config,
    answers: &InitAnswers,
    args: &InitArgs,
    prompter: &mut Prompter,
) -> anyhow::Result<()> {
    // Doctor has reported an invalid policy.
    let Ok(policy) = check::current_policy(config) else { return Ok(()) };
    let hosts = answers.hosts.iter().map(|host| (host.name.as_str().into(), 1)).collect();
    let has_default_votes =
        !answers.standalone && answers.hosts.iter().all(|host| host.votes == Some(1));
    if !has_default_votes
        || never_off(&policy, &Votes { hosts, ..Votes::default() }, crate::now()).is_empty()
    {
        return Ok(());
    }

    let all = answers.hosts.len();
    let off = match (all - 1) / 2 {
        0 => "none".to_owned(),
        some => format!("only {some}"),
    };
    say(&format!(
        "\nPVE gives each host one vote, and the cluster works only with more than half of all \
         votes. So {off} of these {all} hosts may be off at a time."
    ));

    let question =
        "Show how to change the votes so that more hosts may sleep? Nothing is changed.".to_owned();
    let mut wants_advice = args.advise;
    if !wants_advice && prompter.is_interactive() {
        wants_advice = prompter.decide("--advise", &question, None)? == Some(true);
    }
    if !wants_advice {
        say("`spot quorum --advise` shows how to change the votes so that more hosts may sleep.");
        return Ok(());
    }

    let output = OutputArgs { json: false };
    let advise =
        QuorumArgs { off: Vec::new(), what_if: None, advise: true, policies: None, output };
    // The files are written, so this is no failure of the command.
    if let Err(why) = quorum::quorum(config, &advise).await {
        say(&format!("spot cannot advise on the votes now: {why:#}"));
    }
    Ok(())
}

fn say(text: &str) {
    let lines: Vec<String> = text.lines().map(questions::wrapped).collect();
    output::remark(&lines.join("\n"));
}

/// Existing files are overwritten only after an explicit confirmation, for which `--yes` is not
/// enough: a script that runs twice must not undo changes made in between.
fn confirm_overwrites(
    paths: &InitPaths,
    args: &InitArgs,
    prompter: &mut Prompter,
) -> anyhow::Result<()> {
    for path in paths.existing_files() {
        let file = path.display();
        let question = format!("{file} exists. Overwrite it?");
        if args.overwrite || prompter.confirm_in_person("--overwrite", &question)? == Some(true) {
            continue;
        }
        if prompter.unanswered() {
            anyhow::bail!(
                "{file} exists and stays as it is; --overwrite replaces it and keeps a copy"
            );
        }
        anyhow::bail!("{file} stays as it is, and nothing was done");
    }
    Ok(())
}

/// Tells the owner if policies of their own leave no room for a starter policy.
fn decide_on_starter(paths: &InitPaths) -> StarterPolicy {
    let others = paths.other_policies();
    let Some(other) = others.first() else { return StarterPolicy::Write };
    let folder = paths.policies.display();
    let file = other.display();
    say(&format!(
        "There are policies in {folder} already ({file}), so no starter policy is written."
    ));
    StarterPolicy::Skip
}

/// The first address, and its certificate once a person has confirmed it.
async fn ask_first_endpoint(
    args: &AccessArgs,
    prompter: &mut Prompter,
) -> anyhow::Result<Option<(String, Fingerprint)>> {
    let text = "The address of any host's API, such as https://192.168.1.11:8006".to_owned();
    let given = args.url.as_deref();
    let question = Prompt { flag: "--url", text: &text, given, proposal: None };
    let (url, shown) = loop {
        let Some(url) = prompter.text(question, address::api)? else {
            if args.fingerprint.is_none() {
                prompter.missing("--fingerprint");
            }
            return Ok(None);
        };
        match spot_pve::presented_certificate(&url).await {
            Ok(shown) => break (url, shown.fingerprint),
            Err(why) => prompter.again(given.is_some(), anyhow::Error::msg(why))?,
        }
    };

    if let Some(given) = &args.fingerprint {
        let given: Fingerprint =
            given.parse().map_err(anyhow::Error::msg).context("--fingerprint")?;
        let why = format!(
            "{url} has a certificate that does not match --fingerprint: expected {given}, shown \
             {shown}"
        );
        let remedy = "if the host's certificate was renewed, give the new fingerprint; if not, \
                      another machine answers in its place"
            .to_owned();
        anyhow::ensure!(given == shown, "{why}; {remedy}");
        return Ok(Some((url, shown)));
    }

    let why = format!("{url} shows a certificate with the SHA-256 fingerprint\n  {shown}");
    let compare = "Compare it on the host itself: `pvenode cert info`, or System → Certificates \
                   in PVE. Look at pveproxy-ssl.pem if it exists, otherwise at pve-ssl.pem, and \
                   not at the CA."
        .to_owned();
    say(&format!("{why}\n{compare}"));
    match prompter.confirm_in_person("--fingerprint", "Does the host show the same fingerprint?")? {
        Some(true) => Ok(Some((url, shown))),
        Some(false) => anyhow::bail!(
            "the fingerprints differ, so another machine answers in place of {url}; no token was \
             sent"
        ),
        None => Ok(None),
    }
}

/// The token's name and secret, once the host behind `endpoint` has accepted them.
async fn ask_token(
    args: &AccessArgs,
    endpoint: Option<&(String, Fingerprint)>,
    prompter: &mut Prompter,
) -> anyhow::Result<Option<(String, Secret)>> {
    if args.token_id.is_none() && prompter.is_interactive() {
        let why = "spot needs an API token of PVE.".to_owned();
        let how = "Begin with a read-only one: `spot rights --read-only` prints the commands that \
                   create it. Later `spot rights HOST…` adds the permissions to act; HOST… are the \
                   hosts that may sleep."
            .to_owned();
        say(&format!("{why} {how}"));
    }

    let text = "The token's name".to_owned();
    let question = Prompt {
        flag: "--token-id",
        text: &text,
        given: args.token_id.as_deref(),
        proposal: Some(DEFAULT_TOKEN),
    };
    let given = match (&args.token_file, &args.token_env) {
        (Some(file), _) => Some(discovery::secret_in_file(file)?),
        (None, Some(variable)) => Some(discovery::secret_in_variable(variable)?),
        (None, None) => None,
    };

    loop {
        let token = prompter.text(question, discovery::token_id)?;
        let secret = match &given {
            Some(secret) => Some(secret.clone()),
            None => {
                prompter.secret("--token-file or --token-env", "The token's secret (not shown)")?
            }
        };
        let Some((token, secret)) = token.zip(secret) else { return Ok(None) };
        let Some((url, pin)) = endpoint else { return Ok(None) };
        match discovery::accepted(url, *pin, &token, &secret).await {
            Ok(secret) => return Ok(Some((token, secret))),
            Err(why) => prompter.again(given.is_some(), why)?,
        }
    }
}

/// Refuses a `HOST=VALUE` option that is given twice for a host, or names an unknown one.
fn check_host_names(
    found: &DiscoveredCluster,
    by_host: &[(&str, &Vec<(String, String)>)],
) -> anyhow::Result<()> {
    for (flag, given) in by_host {
        for (at, (name, _)) in given.iter().enumerate() {
            anyhow::ensure!(
                given[..at].iter().all(|(before, _)| before != name),
                "{flag} is given twice for {name}; give it once"
            );
            anyhow::ensure!(
                found.cluster.nodes.iter().any(|node| node.node == *name),
                "{flag} names {name}, but the cluster has {}",
                found.names()
            );
        }
    }
    Ok(())
}

/// The API address of each host; asked only if no proposed address shows the right certificate.
async fn ask_urls(
    found: &DiscoveredCluster,
    args: &AccessArgs,
    prompter: &mut Prompter,
) -> anyhow::Result<BTreeMap<String, String>> {
    let mut urls = BTreeMap::new();
    for node in &found.cluster.nodes {
        urls.extend(url_of(found, node, args, prompter).await?.map(|url| (node.node.clone(), url)));
    }
    Ok(urls)
}

/// The address of one host's API; `None` if there is nobody to ask for it.
async fn url_of(
    found: &DiscoveredCluster,
    node: &SurveyedNode,
    args: &AccessArgs,
    prompter: &mut Prompter,
) -> anyhow::Result<Option<String>> {
    let name = &node.node;
    if node.local {
        return Ok(Some(found.url.clone()));
    }

    let given = value_for_host(&args.hosts, name);
    let proposal = found.proposed_api_url(node);
    if given.is_none()
        && let Some(url) = &proposal
        && node.online
        && found.is_api_url_of(node, url).await.is_ok()
    {
        say(&format!("{name} is at {url}, with the certificate that the cluster knows."));
        return Ok(proposal);
    }

    let flag = format!("--host {name}=URL");
    let text = format!("The address of {name}'s API");
    let question = Prompt { flag: &flag, text: &text, given, proposal: proposal.as_deref() };
    while let Some(url) = prompter.text(question, address::api)? {
        let checked = if node.online {
            found.is_api_url_of(node, &url).await
        } else {
            discovery::resolves(&url).await
        };
        match checked {
            Ok(()) => return Ok(Some(url)),
            Err(why) => prompter.again(given.is_some(), anyhow::Error::msg(why))?,
        }
    }
    Ok(None)
}

async fn ask_location(
    found: &DiscoveredCluster,
    args: &AccessArgs,
    prompter: &mut Prompter,
) -> anyhow::Result<Option<SpotLocation>> {
    let (proposal, why) = found.location().await;
    say(&why);

    let proposal = proposal.map(|location| location.to_string());
    let question = Prompt {
        flag: "--here",
        text: "Where does spot itself run: a host, the VMID of a guest, or outside",
        given: args.here.as_deref(),
        proposal: proposal.as_deref(),
    };
    prompter.text(question, |text| found.read_location(text))
}

/// Asks for the address at which a simulated cluster receives magic packets; `None` for a real one.
fn ask_wake_only(
    found: &DiscoveredCluster,
    args: &AccessArgs,
    prompter: &mut Prompter,
) -> anyhow::Result<Option<SocketAddr>> {
    if !found.on_loopback() && args.wake_only.is_none() {
        return Ok(None);
    }

    let question = Prompt {
        flag: "--wake-only",
        text: "This cluster is a simulated one (on loopback). Where does it receive wake-up \
               packets (ADDRESS:PORT), or none",
        given: args.wake_only.as_deref(),
        proposal: None,
    };
    let read = |text: &str| match text {
        NONE => Ok(None),
        text => {
            address::socket(text).map(Some).ok_or_else(|| format!("`{text}` is not ADDRESS:PORT"))
        }
    };
    Ok(prompter.text(question, read)?.flatten())
}

async fn trusts_clock(args: &AccessArgs, found: &DiscoveredCluster) -> anyhow::Result<bool> {
    match args.clock.as_deref() {
        Some("trust") => Ok(true),
        Some("check") => Ok(false),
        Some(other) => anyhow::bail!("--clock is `check` or `trust`, not `{other}`"),
        // On a simulated cluster a wrong clock does no harm.
        None => Ok(found.on_loopback()
            && RealClock::checked().ask_state().await != ClockState::Synchronised),
    }
}
