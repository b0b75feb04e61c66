//! The questions of `spot init` for the starter policy: tiers, MAC addresses, `enforce` and the
//! time zone.

use std::collections::BTreeMap;

use anyhow::Context;
use spot_advise::time_zone;
use spot_messages::list;
use spot_model::{Mac, Tier};
use spot_policy::zones;
use spot_pve::SurveyedNode;

use super::discovery::{self, DiscoveredCluster, SpotLocation};
use super::{InitArgs, NONE, value_for_host};
use crate::terminal::questions::{self, Prompt, Prompter};

pub(super) fn ask_tiers(
    found: &DiscoveredCluster,
    here: Option<&SpotLocation>,
    args: &InitArgs,
    prompter: &mut Prompter,
) -> anyhow::Result<BTreeMap<String, Tier>> {
    let mut tiers = BTreeMap::new();
    for node in &found.cluster.nodes {
        let name = &node.node;
        let (proposal, why) = found.proposed_tier(node, here);
        let question = Prompt {
            flag: &format!("--tier {name}=TIER"),
            text: &format!(
                "Tier of {name} ({why}): low (always on), medium (sometimes on), high (usually \
                 off)"
            ),
            given: value_for_host(&args.tiers, name),
            proposal: Some(&proposal.to_string()),
        };
        // Without an answer the proposal is used, so that the questions that depend on it are
        // reported in the same run.
        let tier = prompter.text(question, discovery::tier)?.unwrap_or(proposal);
        tiers.insert(name.clone(), tier);
    }

    let one_stays_on = tiers.values().any(|tier| *tier == Tier::Low);
    let is_woken_from_outside = found.alone && here == Some(&SpotLocation::Outside);
    if prompter.unanswered() || one_stays_on || is_woken_from_outside {
        return Ok(tiers);
    }

    let host = found.names();
    let why = format!("spot cannot wake {host} while it runs on it; run it on another machine");
    let remedy = format!("or give --tier {host}=low to keep {host} on");
    anyhow::ensure!(!found.alone, "{why}, {remedy}");
    anyhow::bail!(
        "no host is of tier low, so none would stay on; give --tier HOST=low to the always-on one"
            .to_owned()
    )
}

pub(super) async fn ask_macs(
    found: &DiscoveredCluster,
    tiers: &BTreeMap<String, Tier>,
    args: &InitArgs,
    prompter: &mut Prompter,
) -> anyhow::Result<BTreeMap<String, Vec<Mac>>> {
    let mut macs = BTreeMap::new();
    for node in &found.cluster.nodes {
        let name = &node.node;
        if tiers.get(name).is_none_or(|tier| *tier == Tier::Low) {
            continue;
        }

        let given = value_for_host(&args.macs, name);
        let (macs_found, why) = match given {
            Some(_) => (Vec::new(), String::new()),
            None => found.macs(node).await,
        };
        let proposal: Vec<String> = macs_found.iter().map(ToString::to_string).collect();
        let proposal = Some(proposal.join(", ")).filter(|proposal| !proposal.is_empty());

        let question = Prompt {
            flag: &format!("--mac {name}=MAC"),
            text: &format!("MAC address of {name} for Wake-on-LAN ({why}), or {NONE}"),
            given,
            proposal: proposal.as_deref(),
        };
        let read = |text: &str| match text {
            NONE => Ok(Vec::new()),
            text => text.split(',').map(|mac| mac.trim().parse()).collect(),
        };
        if let Some(found) = prompter.text(question, read)? {
            macs.insert(name.clone(), found);
        }
    }
    Ok(macs)
}

/// Whether hosts that are on now, and that `spot` did not wake, may be powered off too.
pub(super) fn ask_enforce(
    found: &DiscoveredCluster,
    tiers: &BTreeMap<String, Tier>,
    args: &InitArgs,
    prompter: &mut Prompter,
) -> anyhow::Result<bool> {
    let may_sleep =
        |node: &&SurveyedNode| tiers.get(&node.node).is_some_and(|tier| *tier != Tier::Low);
    let on: Vec<&str> = found
        .cluster
        .nodes
        .iter()
        .filter(|node| node.online)
        .filter(may_sleep)
        .map(|node| node.node.as_str())
        .collect();

    let given = match args.rest_now.as_deref() {
        Some(text) => {
            Some(questions::yes_or_no(text).map_err(anyhow::Error::msg).context("--rest-now")?)
        }
        None => None,
    };
    if on.is_empty() {
        return Ok(given.unwrap_or(false));
    }

    let hosts = format!("{} {}", list(&on), if on.len() == 1 { "is" } else { "are" });
    let question = format!(
        "{hosts} on now. Usually a host that you switch on by its button stays on for four hours. \
         Should spot instead power such a host off whenever it is outside its schedule?"
    );
    Ok(prompter.decide("--rest-now", &question, given)?.unwrap_or(false))
}

pub(super) async fn timezone(args: &InitArgs, found: &DiscoveredCluster) -> anyhow::Result<String> {
    match &args.timezone {
        Some(name) => zones::zone(name)
            .and_then(|zone| zone.iana_name().map(str::to_owned))
            .with_context(|| {
                let meant = zones::likely_zone(name).unwrap_or_else(|| "Europe/Berlin".into());
                format!("--timezone: there is no zone `{name}`; write one like {meant}")
            }),
        None => {
            let zone = found.time_zone().await.unwrap_or_else(time_zone::of_this_machine);
            Ok(time_zone::name(&zone).to_owned())
        }
    }
}
