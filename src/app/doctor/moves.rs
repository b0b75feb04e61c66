//! What guests would miss on the hosts that they may be moved to, and what the HA manager does
//! differently when it moves them.

use spot_backend::RealClock;
use spot_messages::list;
use spot_model::{GuestConfiguration, GuestKind, Observation, ObservedGuest, Question, RunState};
use spot_planner::facts::{Blocker, Guest};
use spot_planner::plan::constraints::migratable::unfit_preferred_hosts;
use spot_planner::plan::{PlanContext, may_be_moved, plan_without_journal};
use spot_policy::Policy;

use super::{ANSWER_TIMEOUT, DoctorContext, DoctorFindings, FindingState};
use crate::check::Diagnosis;
use crate::connect;

/// The number of guests whose configuration is read, with up to three requests each.
const GUESTS_AT_MOST: usize = 200;

pub(super) async fn moves(
    doctor: &DoctorContext<'_>,
    findings: &mut DoctorFindings,
) -> anyhow::Result<()> {
    let is_cluster = doctor.seen.standalone.is_none() && doctor.seen.quorate == Some(true);
    if !is_cluster {
        return Ok(());
    }
    let Some(policy) = doctor.policy else { return Ok(()) };
    let seen = observe_guests(doctor, policy).await?;

    let mut results = findings.start(
        "moves",
        "the configuration of each guest that may be moved, against its rule and hosts",
    );
    let unread: Vec<_> =
        seen.guests.keys().filter_map(|vmid| seen.gap(&Question::Guest(*vmid))).collect();
    if let Some(gap) = unread.first() {
        results.unknown(
            format!("{} guests could not be checked: {}", unread.len(), gap.why),
            "try again",
        );
    }

    let warnings =
        plan_without_journal(policy, &seen, |ctx| warnings(ctx, &doctor.config.access.token));
    if warnings.is_empty() && unread.is_empty() {
        results
            .good("spot found nothing on the target hosts that would prevent a guest's migration");
    }
    for warning in warnings {
        results.add(FindingState::Warning, warning);
    }
    Ok(())
}

/// The cluster with the configurations of its guests. A stopped guest is judged as it will be when
/// it runs.
async fn observe_guests(
    doctor: &DoctorContext<'_>,
    policy: &Policy,
) -> anyhow::Result<Observation> {
    let backend = connect::backend(doctor.config, Some(policy), RealClock::trusted())?;
    let is_readable = |guest: &ObservedGuest| {
        !guest.template && guest.lock.is_none() && doctor.seen.is_member(&guest.host)
    };
    let guests: Vec<_> = doctor
        .seen
        .guests
        .iter()
        .filter(|(_, guest)| is_readable(guest))
        .take(GUESTS_AT_MOST)
        .map(|(vmid, _)| *vmid)
        .collect();

    let questions: Vec<_> = guests
        .iter()
        .map(|vmid| Question::Guest(*vmid))
        .chain([Question::HaStatus])
        .chain(doctor.seen.members().into_iter().map(Question::QemuMachines))
        .collect();
    let mut seen = backend.only_reading().observe_once(&questions, ANSWER_TIMEOUT).await;

    for vmid in &guests {
        if let Some(guest) = seen.guests.get_mut(vmid) {
            guest.status = RunState::Running;
        }
    }
    for (host, report) in &doctor.reports {
        if let (Some(observed), Ok(report)) = (seen.equipment.get_mut(host), report) {
            observed.equipment = observed.equipment.updated_by(&report.equipment);
        }
    }
    Ok(seen)
}

fn warnings(ctx: &PlanContext<'_>, token: &str) -> Vec<Diagnosis> {
    let moved: Vec<Guest<'_>> = ctx.guests().filter(|guest| may_be_moved(ctx, *guest)).collect();
    let mut warnings = Vec::new();
    for guest in &moved {
        let unfit = unfit_preferred_hosts(ctx, *guest);
        warnings.extend(unfit.iter().map(|blocker| unfit_host(*guest, blocker)));
        if let Some(facts) = guest.facts(ctx.seen) {
            warnings.extend(migration_risks(*guest, facts, token));
        }
    }

    let by_ha: Vec<_> =
        moved.iter().filter(|guest| guest.ha.is_some()).map(|guest| guest.vmid).collect();
    if ctx.policy.migrations().bandwidth.is_some() && !by_ha.is_empty() {
        warnings.push(Diagnosis {
            sentence: format!(
                "the HA manager ignores the `bandwidth` of your policy when it migrates {}",
                list(by_ha)
            ),
            remedy: "set a limit for migrations in Datacenter → Options → Bandwidth Limits"
                .to_owned(),
        });
    }
    warnings
}

fn unfit_host(guest: Guest<'_>, why: &Blocker) -> Diagnosis {
    let remedy = why.blocked().map(|blocked| blocked.remedy.to_string()).unwrap_or_default();
    Diagnosis {
        sentence: format!("guest {} prefers a host that it cannot move to: {why}", guest.vmid),
        remedy,
    }
}

/// What may go wrong in a move of a guest that `spot` cannot check beforehand.
fn migration_risks(moved: Guest<'_>, facts: &GuestConfiguration, token: &str) -> Vec<Diagnosis> {
    let guest = moved.vmid;
    let mut warnings = Vec::new();
    if !facts.optional_mounts.is_empty() {
        warnings.push(Diagnosis {
            sentence: format!(
                "container {guest} mounts {} as optional, so it may move to a host that lacks it",
                list(&facts.optional_mounts)
            ),
            remedy: format!(
                "if it needs that, remove `optional` from its `lxc.mount.entry` in \
                 /etc/pve/lxc/{guest}.conf, and it stays on its host; if not, delete the line"
            ),
        });
    }

    if let Some(script) = facts.hook_script.as_ref().filter(|script| script.is_on.is_empty()) {
        let volume = &script.volume;
        let storage = script.storage();
        let user = token.split('!').next().unwrap_or(token);
        warnings.push(Diagnosis {
            sentence: format!(
                "spot cannot see which hosts have {volume}, the hook script of guest {guest}"
            ),
            remedy: format!(
                "keep the script on a shared storage, or on every host. PVE lists scripts only to \
                 a token that may also delete the volumes of {storage}; to allow that:\n    pveum \
                 role add SpotSnippets --privs Datastore.Audit,Datastore.Allocate\n    pveum acl \
                 modify /storage/{storage} --roles SpotSnippets --tokens '{token}'\n    pveum acl \
                 modify /storage/{storage} --roles SpotSnippets --users '{user}'"
            ),
        });
    }

    if moved.kind == GuestKind::Ct && moved.ha.is_some() {
        warnings.push(Diagnosis {
            sentence: format!(
                "the HA manager cannot move container {guest} if it takes over 60 s to shut down"
            ),
            remedy: format!("if it needs longer: `ha-manager set ct:{guest} --state ignored`"),
        });
    }
    warnings
}
