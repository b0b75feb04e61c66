//! Keeps the permissions of the token while a host that is on cannot be read.
//!
//! The guests of such a host seem unable to stop or move, and it seems unable to take others. So
//! any host may wrongly look as if it could not sleep.

use std::collections::BTreeSet;
use std::time::Duration;

use spot_backend::RealClock;
use spot_messages::list;
use spot_model::{HostName, Question};
use spot_policy::Policy;

use super::say;
use super::token::POWER_OFF;
use crate::config::Config;
use crate::connect;

/// Long enough for a read that fails and is repeated.
const READ_TIMEOUT: Duration = Duration::from_secs(20);

/// The hosts among `kept_on` that still count as able to sleep, because the token may power them
/// off and a member cannot be read. Tells the owner why.
pub async fn presumed_sleepers(
    config: &Config,
    policy: &Policy,
    mut kept_on: BTreeSet<HostName>,
) -> anyhow::Result<BTreeSet<HostName>> {
    if kept_on.is_empty() {
        return Ok(kept_on);
    }

    let mut backend = connect::backend(config, Some(policy), RealClock::trusted())?;
    let seen = backend.observe_once(&[Question::Permissions], READ_TIMEOUT).await;
    kept_on.retain(|host| {
        seen.hosts.get(host).zip(seen.permissions()).is_some_and(|(observed, permissions)| {
            permissions.allow(&format!("/nodes/{}", observed.node), POWER_OFF)
        })
    });
    if kept_on.is_empty() {
        return Ok(kept_on);
    }

    let questions: Vec<_> = seen
        .members()
        .into_iter()
        .filter(|host| config.access.addresses.contains_key(host))
        .map(Question::LiveGuests)
        .collect();
    let seen = backend.observe_once(&questions, READ_TIMEOUT).await;
    if questions.iter().all(|question| seen.last_answer(question).is_some()) {
        return Ok(BTreeSet::new());
    }

    for gap in questions.iter().filter_map(|question| seen.gap(question)) {
        say(&format!("{}.", gap.why))?;
    }
    say(&format!(
        "Until spot can read every host, the token keeps its permission to power off {}.",
        list(&kept_on)
    ))?;
    Ok(kept_on)
}
