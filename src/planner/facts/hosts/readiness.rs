//! What a host waits for that is on and not ready.

use std::time::Duration;

use spot_messages::phrase;
use spot_model::{Answer, HostName, Observation, Question};

use crate::blocked;
use crate::facts::{Blocked, Nuance};
use crate::ledger::Ledger;

/// Errors are normal for this long after the API of a booting host has first responded.
const SETTLES_WITHIN: Duration = Duration::from_secs(30);

pub(crate) fn why_not_ready(seen: &Observation, host: &HostName) -> String {
    if seen.quorate == Some(false) {
        return phrase!(CAUSES, "no_quorum");
    }
    let Some(stamped) = seen.answers.get(&Question::Readiness(host.clone())) else {
        return "it has not answered yet".to_owned();
    };
    match &stamped.answer {
        Err(gap) => gap.why.clone(),
        Ok(Answer::Readiness(ready)) if !ready.quorate => "it has no quorum itself".to_owned(),
        Ok(Answer::Readiness(ready)) if !ready.storages_missing.is_empty() => {
            format!("storages are missing there: {}", ready.storages_missing.join(", "))
        }
        Ok(_) => "it answers; spot checks it once more".to_owned(),
    }
}

/// What `host` waits for, once that takes longer than in an ordinary boot. This is no fault yet.
pub fn delay(seen: &Observation, ledger: &Ledger, host: &HostName) -> Option<Blocked> {
    is_delayed(seen, ledger, host).then(|| {
        let why = why_not_ready(seen, host);
        blocked!("busy/starting", host, why).nuance(Nuance::Starting)
    })
}

/// Whether `host` is delayed by a request that fails, so that quick retries are of no use.
pub fn keeps_failing(seen: &Observation, ledger: &Ledger, host: &HostName) -> bool {
    is_delayed(seen, ledger, host) && seen.gap(&Question::Readiness(host.clone())).is_some()
}

fn is_delayed(seen: &Observation, ledger: &Ledger, host: &HostName) -> bool {
    let record = ledger.host(host);
    let (Some(responded), Some(joined)) = (seen.unready_since.get(host), record.since) else {
        return false;
    };

    // A response from before the host joined belongs to its previous boot.
    record.member
        && record.ready.is_none()
        && joined.max(*responded) + SETTLES_WITHIN <= seen.at.civil
}
