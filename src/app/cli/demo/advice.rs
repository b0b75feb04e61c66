//! `spot demo --advise`: the advice for a simulated cluster, whose history follows its habits.

use std::collections::BTreeMap;

use anyhow::anyhow;
use spot_advise::{Home, Setting, reading};
use spot_io::policy_source::read_folder;
use spot_model::{Here, Mode};

use crate::advise::{AdviseArgs, Occasion, give, progress_of_reading};
use crate::check;
use crate::cli::{DemoArgs, simulate};
use crate::terminal::questions::Prompter;
use crate::terminal::{Exit, OutputArgs, output};

/// A home as the installer of PVE leaves it, with a month of use.
const WORLD: &str = include_str!("habits.yaml");

pub async fn show(args: &DemoArgs, yes: bool) -> anyhow::Result<Exit> {
    let text = args.world.as_deref().map_or(Ok(WORLD.to_owned()), simulate::read_text)?;
    let world = spot_sim::World::read(&text).map_err(anyhow::Error::msg)?;
    let policy = args.policies.as_deref().map(check::load_policy).transpose()?;
    let files = args.policies.as_deref().map(|path| read_folder(path).files).unwrap_or_default();

    output::remark("This is `spot advise` on a simulated cluster with a month of history.");
    let is_built_in = args.world.is_none() && policy.is_none();
    let can_ask = Prompter::new(args.json).is_interactive();
    let is_answered = is_built_in && !can_ask;
    if is_answered && !yes {
        output::remark("Its simulated owner has accepted every suggestion.");
    }

    let always_on = world.hosts().find(|host| host.always_on).map(|host| host.name.clone());
    let setting = Setting {
        here: always_on.map_or(Here::Outside, Here::Host),
        doors: BTreeMap::new(),
        ledger: Default::default(),
        zone: world.zone().clone(),
    };
    let findings = reading::read_simulated(world, policy.as_ref(), &progress_of_reading()).await;
    let findings = findings.map_err(|seen| anyhow!(check::why_no_answer(&seen)))?;
    let home = Home::new(findings, &files, setting).map_err(anyhow::Error::msg)?;

    let occasion = Occasion {
        price: Some(super::page::price()),
        mode: Mode::DryRun,
        price_follows_signal: false,
        file: None,
        config_file: None,
        yes: yes || is_answered,
    };

    let output = OutputArgs { json: args.json };
    let args = AdviseArgs { answers: args.answers(), output, ..AdviseArgs::default() };
    give(home, &args, occasion).await
}
