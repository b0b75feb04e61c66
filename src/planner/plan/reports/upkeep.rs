//! Keeps track of the certificates of all hosts and the pools of those that sleep, and warns of an
//! overdue scrub, a suspended pool or a certificate that needs the owner.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::list;
use spot_model::upkeep::{Certificate, CertificateIssuer, ScanKind};
use spot_model::{HostName, Question, Tier};
use spot_policy::HostSettings;

use crate::facts::hosts::pools::suspension_warning;
use crate::facts::{Blocked, blocked};
use crate::ledger::upkeep::{Chore, PoolRecord, UpkeepRecord};
use crate::plan::context::PlanContext;
use crate::reasons::ReasonSource;
use crate::reasons::upkeep::{
    EXPIRY_WARNED_BEFORE, UpkeepWindow, expiry_warned_from, is_given_up, next_windows,
};

/// A pool that was not scrubbed for this long has missed two monthly scrubs.
const SCRUB_OVERDUE_AFTER: Duration = Duration::from_hours(70 * 24);
/// Pools and certificates are read this often while their host is on …
const READ_INTERVAL: Duration = Duration::from_hours(24);
/// … and this often while a change is expected, or after a failure.
const SHORT_READ_INTERVAL: Duration = Duration::from_mins(10);
/// Nothing is read again for this long after a host is ready, so that its guests are started first.
const READ_AFTER_READY: Duration = Duration::from_mins(2);

/// The warnings about all hosts of the policy.
pub fn report(ctx: &PlanContext<'_>) -> Vec<Blocked> {
    let mut found = Vec::new();
    for (host, settings) in ctx.policy.hosts() {
        if ctx.seen.is_machine(host) {
            continue;
        }
        read_pools_and_certificates(ctx, host, settings);

        let record = ctx.ledger.host(host);
        // Only a host that sleeps misses its scrubs because of `spot`.
        if !ctx.is_always_on(host) && !record.power_offs.is_empty() {
            found.extend(scrub_warning(host, settings, &record.upkeep, ctx.now));
        }
        if !ctx.is_always_on(host) {
            found.extend(suspension_warning(host, &record.upkeep.health));
        }
        found.extend(certificate_warning(host, settings, &record.upkeep, ctx.now));
    }
    found
}

/// The next windows of all hosts. The plan is made again when one opens.
pub fn windows(ctx: &PlanContext<'_>) -> Vec<UpkeepWindow> {
    let windows: Vec<UpkeepWindow> =
        ctx.policy.hosts().keys().flat_map(|host| next_windows(ctx, host)).collect();
    for window in &windows {
        ctx.set_timer(window.opens);
    }
    windows
}

fn read_pools_and_certificates(ctx: &PlanContext<'_>, host: &HostName, settings: &HostSettings) {
    let record = ctx.ledger.host(host);
    // Until the first reading, the forecast must allow for upkeep in every night.
    let is_unread = record.upkeep.health.zone.is_none();
    let delay = if is_unread { Duration::ZERO } else { READ_AFTER_READY };
    let is_settled = record.ready.is_some_and(|ready| ready + delay <= ctx.now);
    if !is_settled || !ctx.seen.is_member(host) || ctx.state(host).in_transition() {
        return;
    }

    let read = |question: Question, is_awaited: bool| {
        let is_watched = is_awaited || ctx.seen.gap(&question).is_some();
        ctx.ask_every(question, if is_watched { SHORT_READ_INTERVAL } else { READ_INTERVAL });
    };
    let health = &record.upkeep.health;
    if !ctx.is_always_on(host) {
        let awaits_scrub = health.running_scans().next().is_some()
            || ctx.reasons(host).iter().any(|reason| reason.source == ReasonSource::Upkeep)
            || scrub_warning(host, settings, &record.upkeep, ctx.now).is_some();
        read(
            Question::Pools(host.clone()),
            awaits_scrub || health.suspended_pools().next().is_some(),
        );
    }

    let awaits_renewal = health.certificates.iter().any(|certificate| is_due(certificate, ctx.now));
    read(Question::Certificates(host.clone()), awaits_renewal);
}

/// What needs the owner on one host.
pub fn warnings(
    host: &HostName,
    settings: &HostSettings,
    record: &UpkeepRecord,
    now: Timestamp,
) -> Vec<Blocked> {
    let scrub = scrub_warning(host, settings, record, now);
    let certificate = certificate_warning(host, settings, record, now);
    suspension_warning(host, &record.health).into_iter().chain(scrub).chain(certificate).collect()
}

fn scrub_warning(
    host: &HostName,
    settings: &HostSettings,
    record: &UpkeepRecord,
    now: Timestamp,
) -> Option<Blocked> {
    let last_scrub = |pool: &PoolRecord| pool.scrubbed.unwrap_or(pool.first_seen);
    let is_scrubbing = record.health.running_scans().any(|(_, kind, _)| kind == ScanKind::Scrub);
    let has_given_up = settings.upkeep && is_given_up(record, Chore::Scrub, now) && !is_scrubbing;

    let overdue = record
        .health
        .pools
        .iter()
        .filter(|(_, pool)| has_given_up || last_scrub(pool) + SCRUB_OVERDUE_AFTER <= now);
    let date = format!("{:.0}", overdue.clone().map(|(_, pool)| last_scrub(pool)).max()?);
    let pools: Vec<_> = overdue.map(|(name, _)| name.as_str()).collect();
    let names = pools.join(" ");

    if has_given_up {
        return Some(blocked!("scrub_overdue/in_vain", host, names));
    }
    let pools = list(pools);
    let prevention = prevention(settings);
    Some(blocked!("scrub_overdue", host, pools, date, names, prevention))
}

fn certificate_warning(
    host: &HostName,
    settings: &HostSettings,
    record: &UpkeepRecord,
    now: Timestamp,
) -> Option<Blocked> {
    let has_given_up = settings.upkeep && is_given_up(record, Chore::Renewal, now);
    let needs_owner = |certificate: &&Certificate| {
        let is_left_to_owner = has_given_up || certificate.pinned;
        expiry_warned_from(certificate) <= now || (is_left_to_owner && is_due(certificate, now))
    };
    let certificate = record
        .health
        .certificates
        .iter()
        .filter(needs_owner)
        .min_by_key(|certificate| certificate.ends)?;

    if certificate.pinned
        && let Some(renewed) = certificate.renewed_from()
        && now < renewed
    {
        let key = key_in_place_of_pins(certificate);
        return Some(blocked!("certificate_ends/pinned", host, date = renewed.strftime("%F"), key));
    }

    let date = certificate.ends.strftime("%F");
    let renewal = renewal(host, certificate);
    let wake_would_help = settings.tier != Tier::Low
        && certificate.renewed_from().is_some()
        && !certificate.pinned
        && !has_given_up;
    let prevention = if wake_would_help { prevention(settings) } else { String::new() };
    Some(if certificate.ends <= now {
        blocked!("certificate_ends/expired", host, date, renewal, prevention)
    } else if has_given_up {
        blocked!("certificate_ends/in_vain", host, date, renewal)
    } else {
        blocked!("certificate_ends", host, date, renewal, prevention)
    })
}

/// Whether PVE or the owner should do something about a certificate now. A pinned one needs the
/// owner before PVE renews it, because `spot` would refuse the host afterwards.
fn is_due(certificate: &Certificate, now: Timestamp) -> bool {
    match certificate.renewed_from() {
        Some(renewal) if certificate.pinned => renewal <= now + EXPIRY_WARNED_BEFORE,
        Some(renewal) => renewal <= now,
        None => expiry_warned_from(certificate) <= now,
    }
}

/// How the owner renews a certificate.
fn renewal(host: &HostName, certificate: &Certificate) -> String {
    let renewal = match certificate.issuer {
        CertificateIssuer::Cluster => {
            format!("run `pvecm updatecerts --force && systemctl restart pveproxy` on {host}")
        }
        CertificateIssuer::Acme => format!("run `pvenode acme cert renew` on {host}"),
        CertificateIssuer::Custom => {
            format!("upload a new one for {host} in PVE, under System, Certificates")
        }
    };

    if certificate.pinned {
        let key = key_in_place_of_pins(certificate);
        format!(
            "spot would refuse a renewed one, so replace `pins` of {host} in spot.yaml by \
             `{key}`; then {renewal}"
        )
    } else {
        renewal
    }
}

/// The key of `spot.yaml` with which `spot` also accepts a renewed certificate.
fn key_in_place_of_pins(certificate: &Certificate) -> &'static str {
    match certificate.issuer {
        CertificateIssuer::Cluster => "ca",
        CertificateIssuer::Acme | CertificateIssuer::Custom => "certificate_name",
    }
}

fn prevention(settings: &HostSettings) -> String {
    if settings.upkeep {
        "; quiet hours, a time off or a freeze keep spot from waking the host for upkeep".to_owned()
    } else {
        "; without `upkeep: false` in its policy, spot wakes the host for scrubs and renewals"
            .to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ledger::upkeep::Tries;

    fn day(number: i64) -> Timestamp {
        Timestamp::from_second(number * 86_400).unwrap()
    }

    fn warned(record: &UpkeepRecord, upkeep: bool, on_day: i64) -> String {
        let settings = HostSettings { upkeep, ..HostSettings::default() };
        warnings(&"host3".into(), &settings, record, day(on_day))
            .iter()
            .map(|warning| warning.sentence.clone() + &warning.remedy)
            .collect()
    }

    #[test]
    fn a_pool_is_overdue_70_days_after_its_first_sight_or_after_three_tries() {
        let mut record = UpkeepRecord::default();
        let pool = PoolRecord {
            healthy: true,
            suspended: false,
            first_seen: day(0),
            scrubbed: None,
            running: None,
        };
        record.health.pools.insert("tank".into(), pool);

        assert_eq!(warned(&record, false, 69), "");
        assert!(warned(&record, false, 70).contains("`zpool scrub tank`"));
        // A full timestamp is shown in local time. Scrubs run at night, when the UTC date differs.
        assert!(warned(&record, false, 70).contains("since 1970-01-01T00:00:00Z"));

        record.tries.insert(Chore::Scrub, Tries { count: 3, until: day(60) });
        assert!(warned(&record, true, 60).contains("no longer wakes"));

        let mut health = record.health.clone();
        health.pools.insert("tank".into(), PoolRecord { scrubbed: Some(day(61)), ..pool });
        record.update(health);
        assert_eq!(warned(&record, true, 130), "");
    }

    #[test]
    fn a_certificate_is_named_with_what_renews_it() {
        use CertificateIssuer::{Acme, Cluster};
        for (issuer, pinned, first_day, remedy) in [
            (Cluster, false, 90, "pvecm updatecerts"),
            (Acme, false, 90, "pvenode acme cert renew"),
            (Cluster, true, 76, "`ca`"),
            (Acme, true, 60, "`certificate_name`"),
        ] {
            let mut record = UpkeepRecord::default();
            let certificate = Certificate { issuer, ends: day(100), begins: None, pinned };
            record.health.certificates.push(certificate);
            assert_eq!(warned(&record, true, first_day - 1), "");
            assert!(warned(&record, true, first_day).contains(remedy), "{remedy}");
            assert!(warned(&record, false, 100).contains("expired on 1970-04-11"));
        }
    }
}
