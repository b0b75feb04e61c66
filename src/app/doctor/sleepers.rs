//! The hosts that are to sleep, which are the only ones that the token needs to power off.
//!
//! The tier alone does not tell: the votes or a guest may keep a host on for good. The advice
//! judges that, because PVE's history tells it which guests run only now and then.

use std::collections::BTreeSet;

use spot_model::HostName;

use crate::advise::PresentPolicy;
use crate::config::Config;

/// The hosts that cannot sleep under the policy in force, whatever their tier.
pub async fn hosts_kept_on(config: &Config) -> anyhow::Result<BTreeSet<HostName>> {
    Ok(PresentPolicy::read(config).await?.hosts_kept_on())
}
