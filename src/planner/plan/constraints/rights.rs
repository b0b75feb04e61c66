//! Rights that the API token lacks are reported before they block anything.
//!
//! A missing right shows late: PVE refuses a hibernation only when it is requested, and objects
//! that the token may not see are simply absent from its answers. So the rights are read once, and
//! again while something is wrong.

use std::time::Duration;

use spot_model::rights::{MissingPrivilege, RightsScope, is_read_only};
use spot_model::{HostName, Question, Tier};

use crate::plan::context::PlanContext;
use crate::reasons::{Blocked, blocked};

/// Rights rarely change, and one request a day costs nothing.
const AGAIN: Duration = Duration::from_secs(24 * 3600);
/// The missing rights are probably being granted, or the data of the cluster was incomplete.
const AGAIN_WHEN_AMISS: Duration = Duration::from_secs(300);

/// Each missing right. The rights are read when due.
///
/// `spot setup` gives no right to power off a host that `is_kept_on`, so none is missed for it.
pub fn missing(ctx: &PlanContext<'_>, is_kept_on: impl Fn(&HostName) -> bool) -> Vec<Blocked> {
    let permissions = ctx.seen.permissions();
    let is_needless = |lacking: &MissingPrivilege| {
        let mut hosts = ctx.seen.hosts.iter();
        lacking.privilege == "Sys.PowerMgmt"
            && hosts
                .any(|(host, it)| lacking.path == format!("/nodes/{}", it.node) && is_kept_on(host))
    };
    let missing = permissions.map(|permissions| {
        let all = home(ctx).missing(permissions);
        Vec::from_iter(all.into_iter().filter(|lacking| !is_needless(lacking)))
    });
    let amiss =
        missing.as_ref().is_none_or(|missing| !missing.is_empty()) || !ctx.seen.is_complete();
    let again = if amiss { AGAIN_WHEN_AMISS } else { AGAIN };
    if ctx.seen.quorate.is_some() {
        ctx.ask_every(Question::Permissions, again);
    }
    let blind =
        missing.iter().flatten().any(|lacking: &MissingPrivilege| is_read_only(lacking.privilege));
    if permissions.is_some_and(|ours| ours.read_only()) && !blind {
        return vec![blocked!("right_missing/read_only", hosts = home(ctx).sleepers.join(" "))];
    }
    let token = permissions.map(|permissions| permissions.token.as_str()).unwrap_or_default();
    let blocks = missing.into_iter().flatten().map(|lacking| {
        let grant = lacking.grant(token);
        blocked!(
            "right_missing",
            privilege = lacking.privilege,
            path = lacking.path,
            what = lacking.what_for,
            grant
        )
    });
    blocks.collect()
}

/// A pool named by a rule whose members PVE does not show to the API token: its guests would match
/// another rule.
pub fn hidden_pool(ctx: &PlanContext<'_>) -> Option<Blocked> {
    let mut named = ctx.policy.guest_rules().iter().filter_map(|rule| rule.matches.pool.as_deref());
    let pool = named.find(|pool| !shows_pool(ctx, pool))?;
    Some(match ctx.seen.permissions() {
        Some(_) => blocked!("pool_hidden", pool),
        None => blocked!("pool_hidden/unread", pool),
    })
}

/// Whether PVE shows the members of `pool` to the API token, judged by its rights or by a guest
/// shown in it.
pub fn shows_pool(ctx: &PlanContext<'_>, pool: &str) -> bool {
    let shown = || ctx.seen.guests.values().any(|guest| guest.pool.as_deref() == Some(pool));
    match ctx.seen.permissions() {
        Some(ours) => ours.allow(&format!("/pool/{pool}"), "Pool.Audit"),
        None => shown(),
    }
}

/// The features in use that need rights, as far as observed.
fn home(ctx: &PlanContext<'_>) -> RightsScope {
    let mut home = RightsScope::default();
    for (host, observed) in ctx.seen.hosts.iter().filter(|(_, observed)| observed.listed) {
        match ctx.policy.host(host).map(|settings| settings.tier) {
            Some(Tier::Medium | Tier::High) => home.sleepers.push(observed.node.clone()),
            Some(Tier::Low) | None => home.always_on.push(observed.node.clone()),
        }
    }
    if ctx.policy.guest_rules().iter().any(|rule| rule.otherwise.hibernates()) {
        let names = ctx.seen.storages.iter().map(|storage| storage.name.clone());
        let mut names: Vec<String> = names.collect();
        names.sort();
        names.dedup();
        home.states = Some(names);
    }
    home
}
