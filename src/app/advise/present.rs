//! The policy that is in force, evaluated by the same rules as a proposal.

use std::collections::BTreeSet;
use std::path::Path;

use spot_advise::answers::{Answers, Mover, Tariff};
use spot_advise::summary::AdviceSummary;
use spot_advise::{Home, WholeAdvice};
use spot_messages::list;
use spot_model::HostName;

use super::review::Review;
use super::{AdviseArgs, NoResponse, Occasion, quorum_line, read_home, screen};
use crate::config::Config;

pub struct PresentPolicy {
    /// `None` while a standalone host is off, because nobody answers then.
    cluster: Option<(Home, Occasion)>,
}

impl PresentPolicy {
    pub async fn read(config: &Config) -> anyhow::Result<PresentPolicy> {
        // Nothing is saved or asked, so neither the place of `spot.yaml` nor `--yes` matters.
        let config_file = Path::new("");
        let yes = false;

        match read_home(config, config_file, &AdviseArgs::default(), yes).await {
            Ok(cluster) => Ok(PresentPolicy { cluster: Some(cluster) }),
            Err(why) if config.standalone && why.is::<NoResponse>() => {
                Ok(PresentPolicy { cluster: None })
            }
            Err(why) => Err(why),
        }
    }

    /// The hosts that cannot sleep, whatever their tier. A host that is off is not among them,
    /// although its guests cannot be read then.
    pub fn hosts_kept_on(&self) -> BTreeSet<HostName> {
        let Some((home, _)) = &self.cluster else { return BTreeSet::new() };

        AdviceSummary::of(home, &WholeAdvice::judging(home), Mover::Spot)
            .hosts
            .into_iter()
            .filter(|host| !host.can_sleep)
            .map(|host| host.name)
            .filter(|host| home.findings.seen.is_member(host))
            .collect()
    }

    /// What a new advice would improve, as a line of a menu.
    pub fn improvement(&self) -> Option<String> {
        let (home, occasion) = self.cluster.as_ref()?;
        let can_be_saved = occasion.file.is_some();
        if !can_be_saved {
            return None;
        }

        if home.lacks_qnetd() {
            return Some("Quorum: say where the QDevice runs".to_owned());
        }

        let freed = list(self.hosts_freed_by_votes()?);
        (!freed.is_empty()).then(|| format!("Guests: see the proposal that lets {freed} sleep"))
    }

    /// The hosts whose guests were left in place for the votes, which have changed since.
    fn hosts_freed_by_votes(&self) -> Option<Vec<HostName>> {
        let (home, _) = self.cluster.as_ref()?;
        let kept_on = self.hosts_kept_on();
        let answers = Answers { takes_proposal: true, mover: Mover::Spot, ..Answers::default() };
        let (home, advice) = WholeAdvice::proposing(home, &answers).ok()?;

        let hosts = AdviceSummary::of(&home, &advice, answers.mover).hosts.into_iter();
        let freed = hosts.filter(|host| host.can_sleep && kept_on.contains(&host.name));
        Some(freed.map(|host| host.name).collect())
    }

    /// What it saves with the present votes, and what those cost.
    pub async fn saving(&self) -> anyhow::Result<Vec<String>> {
        let Some((home, occasion)) = &self.cluster else { return Ok(Vec::new()) };
        let tariff = Tariff { price: occasion.price.clone(), ..Tariff::default() };
        let answers = Answers { tariff, ..Answers::default() };
        let review = Review::of(home, &answers, WholeAdvice::judging(home)).await?;

        let saving = screen::saving_sentence(home, &review, "Your policy");
        let quorum = quorum_line::sentence(home, &review, &answers, None);
        let off =
            list(home.sleepers().into_iter().filter(|host| !home.findings.seen.is_member(host)));
        let doubt = (!off.is_empty()).then(|| {
            format!("The estimate may be too low, because the guests of {off} cannot be read now.")
        });

        Ok(std::iter::once(saving).chain(doubt).chain(quorum).collect())
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn an_invalid_policy_is_not_taken_for_a_standalone_host_that_is_off() {
        let folder = tempfile::tempdir().unwrap();
        let policy = folder.path().join("policy.yaml");
        fs::write(&policy, "hosts: { host1: { tier: none } }\n").unwrap();

        let pin = ["AB"; 32].join(":");
        let text = format!(
            "hosts: {{ host1: {{ url: 'https://127.0.0.1:9', pins: ['{pin}'] }} }}\n\
             token: {{ id: 'spot@pve!spot', env: CARGO_PKG_NAME }}\n\
             standalone: true\nwake_only: ['127.0.0.1:9']\npolicies: '{}'\n",
            policy.display()
        );
        let path = folder.path().join("spot.yaml");
        fs::write(&path, text).unwrap();
        let config = Config::read(path).unwrap();

        let Err(error) = spot_story::block_on_local(PresentPolicy::read(&config)) else {
            panic!("the error was ignored");
        };
        assert!(error.to_string().contains("policy.yaml"), "{error:#}");
    }
}
