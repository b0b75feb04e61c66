//! The API of each host: address, certificate and its expiry, token, version, clock; and whether
//! policies, spot.yaml and the cluster name the same hosts.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{BlockCode, about, list};
use spot_model::{HostName, Question};
use spot_planner::reasons::blocked;
use spot_pve::Trust;

use super::{CodedMessage, DoctorContext, DoctorFindings, FindingState, answer};

/// PVE renews its own certificates 14 days before their end.
const RENEWED_DAYS_BEFORE: i64 = 14;
/// Half of the difference that the checks of corosync.conf's age and of the evidence tolerate.
/// Synchronised clocks differ far less.
const CLOCKS_APART_SECONDS: i64 = 5;
/// Older versions lack calls and error texts that `spot` needs.
const OLDEST_MAJOR: u64 = 7;
/// The version that `spot` was developed for.
const MADE_FOR: (u64, u64) = (8, 4);

pub(super) async fn apis(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    let mut refused = None;
    for (host, _) in &visit.config.hosts {
        door(visit, host, &mut refused, checks).await;
        certificate(visit, host, checks).await;
        if let Some(node) = visit.awake.get(host) {
            version(visit, host, checks).await;
            clock(visit, host, node, checks).await;
        }
    }
}

/// `refused`: the host that has already refused the token. All hosts refuse it then, so it is
/// reported once.
async fn door(
    visit: &DoctorContext<'_>,
    host: &HostName,
    refused: &mut Option<HostName>,
    checks: &mut DoctorFindings,
) {
    let absent = visit.is_off(host);
    let url = visit.config.access.addresses.get(host).map_or("", |door| door.url.as_str());
    let mut by = checks.by(told!("endpoint", url));
    let why = match answer(&visit.seen, &Question::Membership(host.clone())) {
        Some(Ok(_)) if absent => {
            let outside = blocked!("outside", host);
            return by.add_block(FindingState::Fault, outside);
        }
        Some(Ok(_)) => return by.good(told!("endpoint/valid", host, url)),
        Some(Err(why)) if absent => return by.unknown(told!("endpoint/off", why, host)),
        Some(Err(why)) => why,
        None => return by.fault(told!("endpoint/late", host, url)),
    };
    if let Some(told) = other_certificate(visit, host).await {
        return by.fault(told);
    }
    if visit.survey.refuses_the_token(host).await {
        if let Some(first) = refused {
            return by.unknown(told!("endpoint/refused", first, host));
        }
        *refused = Some(host.clone());
    }
    by.fault(told!("endpoint/failed", why, host));
}

/// The fault and its remedy, if the host shows a certificate that is not in spot.yaml. If another
/// host of the cluster is trusted, it tells whether the certificate was only renewed; otherwise a
/// person must compare it.
async fn other_certificate(visit: &DoctorContext<'_>, host: &HostName) -> Option<CodedMessage> {
    let door = visit.config.access.addresses.get(host)?;
    let shown = spot_pve::presented_certificate(&door.url).await.ok()?;
    if door.trust.trusts(&door.url, &shown.certificate, &shown.issuers) {
        return None;
    }
    let (url, new) = (&door.url, shown.fingerprint);
    let known = match visit.any_host() {
        Some(other) => visit.survey.cluster(other).await.ok(),
        None => None,
    };
    let node = visit.seen.hosts.get(host).map_or(host.as_str(), |look| look.node.as_str());
    let known = known.and_then(|cluster| {
        cluster.nodes.into_iter().find(|one| one.node == node).and_then(|one| one.fingerprint)
    });
    // A pin is accepted whatever its dates, so with pins alone the expiry is not the cause.
    if let Some((_, ended)) = shown.holds.filter(|(_, ends)| *ends < crate::now())
        && known.is_none_or(|known| known == new)
        && !matches!(door.trust, Trust::Pins(_))
    {
        return Some(told!("endpoint/expired", host, date = ended.strftime("%F")));
    }
    Some(match (known, shown.public_name(node), &door.trust) {
        (Some(known), _, _) if known != new => told!("endpoint/stranger", host, url),
        (_, Some(name), _) => told!("endpoint/public", host, url, name),
        (_, None, Trust::Public { name, .. }) => told!("endpoint/not_public", host, name, new),
        (Some(_), None, _) => told!("endpoint/renewed", host, url, new),
        (None, None, _) => told!("endpoint/strange", host, url, new),
    })
}

async fn certificate(visit: &DoctorContext<'_>, host: &HostName, checks: &mut DoctorFindings) {
    let Some(door) = visit.config.access.addresses.get(host) else { return };
    let Some(node) = visit.awake.get(host) else { return };
    let mut by = checks.by(told!("certificate", url = door.url));
    let shown = match spot_pve::presented_certificate(&door.url).await {
        Ok(shown) => shown,
        Err(why) => return by.unknown(told!("certificate/unread", why)),
    };
    let Some((_, until)) = shown.holds else {
        return by.unknown(told!("certificate/undated", host));
    };
    let days = (until.as_second() - crate::now().as_second()).div_euclid(86_400);
    let date = until.strftime("%Y-%m-%d");
    let pinned = match &door.trust {
        Trust::Pins(pins) => {
            if pins.len() > 1 {
                "one of its pins"
            } else {
                "its only pin"
            }
        }
        Trust::Either(pins, _) | Trust::Public { pins, .. }
            if pins.contains(&shown.fingerprint) =>
        {
            "one of its pins"
        }
        Trust::Public { .. } => "vouched for by a public CA",
        Trust::Authority(_) | Trust::Either(..) => "vouched for by the cluster's own CA",
    };
    let only = matches!(&door.trust, Trust::Pins(pins) if pins.len() == 1);
    if days < 0 {
        return by.warning(told!("certificate/expired", date, pinned, host));
    }
    if let Trust::Pins(pins) | Trust::Either(pins, _) = &door.trust
        && pins.contains(&shown.fingerprint)
        && let Some(name) = shown.public_name(node)
    {
        return by.warning(told!("certificate/public", host, name));
    }
    if days <= 2 * RENEWED_DAYS_BEFORE && only {
        return by.warning(told!("certificate/expires", date, host));
    }
    by.good(told!("certificate/valid", date, pinned, host));
}

async fn version(visit: &DoctorContext<'_>, host: &HostName, checks: &mut DoctorFindings) {
    let mut by = checks.by(told!("version", host));
    let version = match visit.survey.version(host).await {
        Ok(version) => version,
        Err(why) => return by.unknown(told!("version/unknown", why, host)),
    };
    let mut parts = version.split('.').map_while(|part| part.parse::<u64>().ok());
    let known = (parts.next().unwrap_or(0), parts.next().unwrap_or(0));
    if known >= MADE_FOR {
        by.good(told!("version/good", version, host));
    } else if known.0 >= OLDEST_MAJOR {
        by.warning(told!("version/old", version, host));
    } else {
        by.fault(told!("version/too_old", version, host));
    }
}

async fn clock(
    visit: &DoctorContext<'_>,
    host: &HostName,
    node: &str,
    checks: &mut DoctorFindings,
) {
    let mut by = checks.by(told!("host_clock", node));
    let before = crate::now();
    match visit.survey.clock_seconds(host, node).await {
        Ok(seconds) => {
            let middle = middle(before, crate::now());
            let apart = i64::try_from(seconds).unwrap_or(i64::MAX).saturating_sub(middle);
            if apart.abs() <= CLOCKS_APART_SECONDS {
                by.good(told!("host_clock/right", host))
            } else {
                let way = if apart > 0 { "ahead of" } else { "behind" };
                let apart = format!("{} {way}", about(Duration::from_secs(apart.unsigned_abs())));
                by.warning(told!("host_clock/apart", apart, host))
            }
        }
        Err(why) => by.unknown(told!("host_clock/unknown", why, host)),
    }
    let mut by = checks.by(told!("host_time_service", node));
    match visit.survey.services(host, node).await {
        Ok(services) => {
            let daemons = ["chrony", "systemd-timesyncd", "ntp", "ntpsec", "openntpd"];
            match daemons.iter().find(|daemon| services.contains(**daemon)) {
                Some(daemon) => by.good(told!("host_time_service/runs", keeper = daemon, host)),
                None => by.warning(told!("host_time_service/none", host)),
            }
        }
        Err(why) => by.unknown(told!("host_time_service/unknown", why, host)),
    }
}

fn middle(before: Timestamp, after: Timestamp) -> i64 {
    before.as_second() + (after.as_second() - before.as_second()) / 2
}

/// Compares the names of hosts in the policies, spot.yaml and the cluster.
pub(super) async fn names(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    let seen = &visit.seen;
    if seen.quorate.is_none() {
        return checks.by(told!("names")).unknown(told!("names/unseen"));
    }
    let listed = |host: &HostName| seen.hosts.get(host).is_some_and(|look| look.listed);
    let there: Vec<&HostName> = seen.hosts.keys().filter(|host| listed(host)).collect();
    // A host without an address cannot be asked, but the others know its certificate.
    let lacking = seen.hosts.values().any(|look| look.listed && !look.has_url);
    let known = match visit.any_host().filter(|_| lacking) {
        Some(host) => visit.survey.cluster(host).await.map(|found| found.nodes).unwrap_or_default(),
        None => Vec::new(),
    };
    let mut by = checks.by(told!("names"));
    let mut agree = true;
    for name in visit.policy.into_iter().flat_map(|policy| policy.hosts().keys()) {
        if !seen.knows(name) {
            agree = false;
            by.fault(told!("names/policy", host = name, known = list(&there)));
            by.covers((BlockCode::UnknownHost, name));
        }
    }
    for (name, _) in &visit.config.hosts {
        if !listed(name) && visit.policy.is_none_or(|policy| policy.host(name).is_none()) {
            agree = false;
            by.fault(told!("names/config", host = name, known = list(&there)));
        }
    }
    for (name, look) in &seen.hosts {
        if look.listed && !look.has_url {
            agree = false;
            let found = known.iter().find(|one| one.node == look.node);
            let address = found.and_then(|one| one.address.clone()).or(look.address.clone());
            let address = address.unwrap_or_else(|| "ADDRESS".into());
            let pin = found.and_then(|one| one.fingerprint);
            let pin = pin.map_or("SHA256".into(), |pin| pin.to_string());
            by.fault(told!("names/no_address", host = name, address, pin));
            by.covers((BlockCode::NoUrl, name));
        }
    }
    for name in there.iter().filter(|_| visit.policy.is_some()) {
        if visit.policy.is_some_and(|policy| policy.host(name).is_none()) {
            by.warning(told!("names/unmanaged", host = name));
        }
    }
    if agree {
        by.good(told!("names/same"));
    }
}
