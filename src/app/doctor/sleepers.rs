//! The hosts that are to sleep, which are the only ones that the token needs to power off.
//!
//! The tier alone does not tell: the votes or a guest may keep a host on for good. The advice
//! judges that, because PVE's history tells it which guests run only now and then.

use std::collections::BTreeSet;

use spot_advise::WholeAdvice;
use spot_advise::answers::Mover;
use spot_advise::summary::AdviceSummary;
use spot_model::HostName;

use crate::advise::present_home;
use crate::config::Config;

/// The hosts that cannot sleep under the policy in force, whatever their tier. A host that is off
/// is not among them, although its guests cannot be read then.
pub async fn hosts_kept_on(config: &Config) -> anyhow::Result<BTreeSet<HostName>> {
    let home = match present_home(config).await {
        Ok(home) => home,
        // Nobody answers while a standalone host is off.
        Err(_) if config.standalone => return Ok(BTreeSet::new()),
        Err(why) => return Err(why),
    };
    let hosts = AdviceSummary::of(&home, &WholeAdvice::judging(&home), Mover::Spot).hosts;
    let kept_on = hosts.into_iter().filter(|host| !host.can_sleep).map(|host| host.name);
    Ok(kept_on.filter(|host| home.findings.seen.is_member(host)).collect())
}
