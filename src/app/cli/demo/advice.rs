//! `spot demo --advise`: the advice for a simulated cluster, whose history follows its habits.

use std::collections::BTreeMap;

use anyhow::anyhow;
use spot_messages::phrase;
use spot_model::{Here, Mode};

use crate::advise::{Home, Setting, reading};
use crate::cli::advise::{AdviseArgs, Occasion, give};
use crate::cli::{DemoArgs, Exit, OutputArgs, check, output, simulate};
use crate::io::policy_source::read_folder;

/// A home as the installer of PVE leaves it, with a month of use.
const WORLD: &str = include_str!("habits.yaml");
/// What its owner answers.
const CHOICES: [&str; 2] = ["dns=move-once", "stop"];

pub async fn show(args: &DemoArgs) -> anyhow::Result<Exit> {
    let text = args.world.as_deref().map_or(Ok(WORLD.to_owned()), simulate::text)?;
    let world = spot_sim::World::read(&text).map_err(anyhow::Error::msg)?;
    let policy = args.policies.as_deref().map(check::load_policy).transpose()?;
    let files = args.policies.as_deref().map(|path| read_folder(path).files).unwrap_or_default();
    output::remark(&phrase!(ADVISE, "demo"));
    let choices = CHOICES.iter().filter(|_| args.world.is_none() && policy.is_none());
    let choose =
        choices.map(|it| it.parse()).collect::<Result<Vec<_>, _>>().map_err(anyhow::Error::msg)?;
    if !choose.is_empty() {
        output::remark(&phrase!(ADVISE, "demo/answers"));
    }
    let always_on = world.hosts().find(|host| host.always_on).map(|host| host.name.clone());
    let setting = Setting {
        here: always_on.map_or(Here::Outside, Here::Host),
        doors: BTreeMap::new(),
        ledger: Default::default(),
        zone: world.zone().clone(),
    };
    let findings = reading::read_simulated(world, policy.as_ref(), &output::remark).await;
    let findings = findings.map_err(|seen| anyhow!(check::why_no_answer(&seen)))?;
    let home = Home::new(findings, &files, setting).map_err(anyhow::Error::msg)?;
    let occasion = Occasion {
        price: Some(super::page::price()),
        mode: Mode::DryRun,
        policy_files: files.len(),
        file: None,
        may_ask: choose.is_empty(),
    };
    let args = AdviseArgs { choose, look: OutputArgs { json: args.json }, ..AdviseArgs::default() };
    give(&home, &args, occasion).await
}
