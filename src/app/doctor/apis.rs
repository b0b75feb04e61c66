//! The API of each host: address, certificate and its expiry, token, version, clock; and whether
//! policies, spot.yaml and the cluster name the same hosts.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{BlockCode, about, list};
use spot_model::{HostName, Question};
use spot_planner::reasons::blocked;
use spot_pve::{ApiAddress, Fingerprint, Trust};

use super::{
    CheckRecorder, CodedMessage, DoctorContext, DoctorFindings, FIX_EARLIER_PROBLEM, FindingState,
    answer,
};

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
        endpoint(visit, host, &mut refused, checks).await;
        certificate(visit, host, checks).await;
        if let Some(node) = visit.awake.get(host) {
            version(visit, host, checks).await;
            clock(visit, host, node, checks).await;
        }
    }
}

/// `refused`: the host that has already refused the token. All hosts refuse it then, so it is
/// reported once.
async fn endpoint(
    visit: &DoctorContext<'_>,
    host: &HostName,
    refused: &mut Option<HostName>,
    checks: &mut DoctorFindings,
) {
    let absent = visit.is_off(host);
    let url = visit.config.access.addresses.get(host).map_or("", |endpoint| endpoint.url.as_str());
    let mut results = checks.start("endpoint", format!("GET /cluster/status at {url}"));
    let why = match answer(&visit.seen, &Question::Membership(host.clone())) {
        Some(Ok(_)) if absent => {
            let outside = blocked!("outside", host);
            return results.add_block(FindingState::Fault, outside);
        }
        Some(Ok(_)) => {
            return results.good(
                "endpoint",
                format!("{host} answers at {url}; its certificate and the API token are valid"),
            );
        }
        Some(Err(why)) if absent => {
            return results.unknown(
                "endpoint",
                format!("{host} is off, so its address cannot be checked ({why})"),
                "try again while it is on",
            );
        }
        Some(Err(why)) => why,
        None => {
            return results.fault(
                "endpoint",
                format!("{host} at {url} did not answer in time"),
                format!("ssh root@{host} systemctl status pveproxy"),
            );
        }
    };
    if let Some(told) = other_certificate(visit, host).await {
        return results.record(FindingState::Fault, told);
    }
    if visit.survey.refuses_the_token(host).await {
        if let Some(first) = refused {
            return results.unknown(
                "endpoint",
                format!("{host} does not accept the API token either, like {first}"),
                FIX_EARLIER_PROBLEM,
            );
        }
        *refused = Some(host.clone());
    }
    results.fault(
        "endpoint",
        why.to_string(),
        format!("check `url`, the token's name and its secret, and whether {host} is on"),
    );
}

/// The fault and its remedy, if the host shows a certificate that is not in spot.yaml. If another
/// host of the cluster is trusted, it tells whether the certificate was only renewed; otherwise a
/// person must compare it.
async fn other_certificate(visit: &DoctorContext<'_>, host: &HostName) -> Option<CodedMessage> {
    let endpoint = visit.config.access.addresses.get(host)?;
    let shown = spot_pve::presented_certificate(&endpoint.url).await.ok()?;
    if endpoint.trust.trusts(&endpoint.url, &shown.certificate, &shown.issuers) {
        return None;
    }
    let node = visit.seen.hosts.get(host).map_or(host.as_str(), |look| look.node.as_str());
    let known = fingerprint_in_cluster(visit, node).await;
    // A pin is accepted whatever its dates, so with pins alone the expiry is not the cause.
    if known.is_none_or(|known| known == shown.fingerprint)
        && !matches!(endpoint.trust, Trust::Pins(_))
        && let Some((begins, ends)) = shown.validity
        && let Some(fault) = outside_validity(host, begins, ends)
    {
        return Some(fault);
    }
    Some(untrusted(host, endpoint, shown.fingerprint, known, shown.public_name(node)))
}

/// The fingerprint that a trusted host of the cluster reports for `node`.
async fn fingerprint_in_cluster(visit: &DoctorContext<'_>, node: &str) -> Option<Fingerprint> {
    let cluster = visit.survey.cluster(visit.any_host()?).await.ok()?;
    cluster.nodes.into_iter().find(|known| known.node == node)?.fingerprint
}

/// The fault of a certificate that has expired, or is not valid yet.
fn outside_validity(host: &HostName, begins: Timestamp, ends: Timestamp) -> Option<CodedMessage> {
    if ends < crate::now() {
        return Some((
            "endpoint",
            format!(
                "the certificate of {host} expired on {}, so spot cannot connect to it",
                ends.strftime("%F")
            ),
            how_to_renew(host),
        ));
    }
    if crate::now() < begins {
        return Some((
            "endpoint",
            format!(
                "the certificate of {host} is valid only from {}, so the clock of this machine is \
                 probably behind",
                begins.strftime("%F")
            ),
            "check the clock with `date`, and set it".to_owned(),
        ));
    }
    None
}

/// The fault of a host that shows the certificate `new`, while the cluster has `known` for it.
fn untrusted(
    host: &HostName,
    endpoint: &ApiAddress,
    new: Fingerprint,
    known: Option<Fingerprint>,
    public_name: Option<String>,
) -> CodedMessage {
    let url = &endpoint.url;
    match (known, public_name, &endpoint.trust) {
        (Some(known), _, _) if known != new => (
            "endpoint",
            format!(
                "{host} at {url} shows a certificate that the cluster does not know as its own"
            ),
            format!("another machine answers at that address: check which one has {url}"),
        ),
        (_, Some(name), _) => (
            "endpoint",
            format!(
                "{host} at {url} shows a public certificate for {name}, which spot.yaml does not \
                 accept"
            ),
            format!(
                "if that is its name, write this line for {host} in spot.yaml; then systemctl \
                 reload spot:\n    certificate_name: {name}"
            ),
        ),
        (_, None, Trust::Public { name, .. }) => (
            "endpoint",
            format!(
                "the certificate of {host} is not signed for {name} by a CA that this system \
                 trusts"
            ),
            format!(
                "if it is one that `pvenode cert info` shows there, add this line for {host} in \
                 spot.yaml:\n    pins: [\"{new}\"]"
            ),
        ),
        (Some(_), None, _) => (
            "endpoint",
            format!(
                "{host} at {url} has a new certificate, which the cluster knows and spot.yaml \
                 does not"
            ),
            format!(
                "add this line under `pins` of {host} in spot.yaml, then systemctl reload \
                 spot:\n          - \"{new}\""
            ),
        ),
        (None, None, _) => (
            "endpoint",
            format!("{host} at {url} shows a certificate that is not pinned in spot.yaml: {new}"),
            format!(
                "compare it with `pvenode cert info` on {host} itself; if they match, add this \
                 line under `pins` of {host} in spot.yaml, then systemctl reload spot:\n          \
                 - \"{new}\""
            ),
        ),
    }
}

async fn certificate(visit: &DoctorContext<'_>, host: &HostName, checks: &mut DoctorFindings) {
    let Some(endpoint) = visit.config.access.addresses.get(host) else { return };
    let Some(node) = visit.awake.get(host) else { return };
    let mut results =
        checks.start("certificate", format!("the certificate shown at {}", endpoint.url));
    let shown = match spot_pve::presented_certificate(&endpoint.url).await {
        Ok(shown) => shown,
        Err(why) => return results.unknown("certificate", why.to_string(), "try again"),
    };
    let Some((_, until)) = shown.validity else {
        return results.unknown(
            "certificate",
            format!("the dates of {host}'s certificate cannot be read"),
            "pvenode cert info",
        );
    };
    let days = (until.as_second() - crate::now().as_second()).div_euclid(86_400);
    let date = until.strftime("%Y-%m-%d");
    let pinned = why_trusted(&endpoint.trust, &shown.fingerprint);
    let only = matches!(&endpoint.trust, Trust::Pins(pins) if pins.len() == 1);
    if days < 0 {
        let sentence = format!("the certificate of {host} expired on {date}; it is {pinned}");
        return results.warning("certificate", sentence, how_to_renew(host));
    }
    if let Trust::Pins(pins) | Trust::Either(pins, _) = &endpoint.trust
        && pins.contains(&shown.fingerprint)
        && let Some(name) = shown.public_name(node)
    {
        return results.warning(
            "certificate",
            format!(
                "the public certificate of {host} is pinned, so spot rejects it after its next \
                 renewal"
            ),
            format!(
                "replace `pins` of {host} in spot.yaml by this line, then systemctl reload \
                 spot:\n    certificate_name: {name}"
            ),
        );
    }
    if days <= 2 * RENEWED_DAYS_BEFORE && only {
        return results.warning(
            "certificate",
            format!(
                "PVE renews {host}'s certificate before {date}; the new one has no pin, so spot \
                 rejects it"
            ),
            "use the cluster's CA instead of pins: copy `/etc/pve/pve-root-ca.pem` beside \
             spot.yaml and write `ca: pve-root-ca.pem`",
        );
    }
    results.good(
        "certificate",
        format!("the certificate of {host} is valid until {date}; it is {pinned}"),
    );
}

/// Completes the words "it is" for a certificate that is trusted.
fn why_trusted(trust: &Trust, fingerprint: &Fingerprint) -> &'static str {
    match trust {
        Trust::Pins(pins) if pins.len() > 1 => "one of its pins",
        Trust::Pins(_) => "its only pin",
        Trust::Either(pins, _) | Trust::Public { pins, .. } if pins.contains(fingerprint) => {
            "one of its pins"
        }
        Trust::Public { .. } => "vouched for by a public CA",
        Trust::Authority(_) | Trust::Either(..) => "vouched for by the cluster's own CA",
    }
}

async fn version(visit: &DoctorContext<'_>, host: &HostName, checks: &mut DoctorFindings) {
    let mut results = checks.start("version", format!("GET /version of {host}"));
    let version = match visit.survey.version(host).await {
        Ok(version) => version,
        Err(why) => {
            return results.unknown(
                "version",
                format!("the version of {host} is not known: {why}"),
                "try again",
            );
        }
    };
    let mut parts = version.split('.').map_while(|part| part.parse::<u64>().ok());
    let known = (parts.next().unwrap_or(0), parts.next().unwrap_or(0));
    if known >= MADE_FOR {
        results.good("version", format!("{host} runs PVE {version}"));
    } else if known.0 >= OLDEST_MAJOR {
        results.warning(
            "version",
            format!("{host} runs PVE {version}; spot is made for 8.4 and later"),
            format!("ssh root@{host} 'apt update && apt full-upgrade'"),
        );
    } else {
        results.fault(
            "version",
            format!("{host} runs PVE {version}, which is too old"),
            "upgrade it to 8.4 or later",
        );
    }
}

async fn clock(
    visit: &DoctorContext<'_>,
    host: &HostName,
    node: &str,
    checks: &mut DoctorFindings,
) {
    let mut results =
        checks.start("host_clock", format!("GET /nodes/{node}/time, against this machine's clock"));
    let before = crate::now();
    match visit.survey.clock_seconds(host, node).await {
        Ok(seconds) => {
            let middle = middle(before, crate::now());
            let apart = i64::try_from(seconds).unwrap_or(i64::MAX).saturating_sub(middle);
            if apart.abs() <= CLOCKS_APART_SECONDS {
                results
                    .good("host_clock", format!("the clock of {host} agrees with this machine's"))
            } else {
                let way = if apart > 0 { "ahead of" } else { "behind" };
                let apart = format!("{} {way}", about(Duration::from_secs(apart.unsigned_abs())));
                results.warning(
                    "host_clock",
                    format!("the clock of {host} is {apart} this machine's"),
                    format!("ssh root@{host} chronyc makestep"),
                )
            }
        }
        Err(why) => results.unknown(
            "host_clock",
            format!("the clock of {host} is not known: {why}"),
            "try again",
        ),
    }
    let mut results = checks.start("host_time_service", format!("GET /nodes/{node}/services"));
    match visit.survey.services(host, node).await {
        Ok(services) => {
            let daemons = ["chrony", "systemd-timesyncd", "ntp", "ntpsec", "openntpd"];
            match daemons.iter().find(|daemon| services.contains(**daemon)) {
                Some(daemon) => results.good(
                    "host_time_service",
                    format!("{daemon} synchronises the clock of {host}"),
                ),
                None => results.warning(
                    "host_time_service",
                    format!("no known service synchronises the clock of {host}"),
                    format!("ssh root@{host} 'apt install chrony'"),
                ),
            }
        }
        Err(why) => results.unknown(
            "host_time_service",
            format!("the services of {host} are not known: {why}"),
            "try again",
        ),
    }
}

fn middle(before: Timestamp, after: Timestamp) -> i64 {
    before.as_second() + (after.as_second() - before.as_second()) / 2
}

fn how_to_renew(host: &HostName) -> String {
    format!(
        "renew it, as root on {host}:\n    pvecm updatecerts --force && systemctl restart pveproxy\n\
         For a certificate from ACME, run `pvenode acme cert renew` instead."
    )
}

/// Compares the names of hosts in the policies, spot.yaml and the cluster.
pub(super) async fn names(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    let seen = &visit.seen;
    let mut results =
        checks.start("names", "comparing policies and spot.yaml with GET /cluster/status");
    if seen.quorate.is_none() {
        return results.unknown(
            "names",
            "the cluster's hosts could not be seen",
            FIX_EARLIER_PROBLEM,
        );
    }
    let listed = |host: &HostName| seen.hosts.get(host).is_some_and(|look| look.listed);
    let there: Vec<&HostName> = seen.hosts.keys().filter(|host| listed(host)).collect();
    let mut agree = true;
    for name in visit.policy.into_iter().flat_map(|policy| policy.hosts().keys()) {
        if !seen.knows(name) {
            agree = false;
            results.fault(
                "names",
                format!("the policy names {name}, but the cluster has {}", list(&there)),
                "use the host's node name in PVE, or set `node:` for it in its policy",
            );
            results.covers((BlockCode::UnknownHost, name));
        }
    }
    for (name, _) in &visit.config.hosts {
        if !listed(name) && visit.policy.is_none_or(|policy| policy.host(name).is_none()) {
            agree = false;
            results.fault(
                "names",
                format!(
                    "spot.yaml names {name}, which is not a node of the cluster; it has {}",
                    list(&there)
                ),
                format!(
                    "take {name} out of `hosts:` in spot.yaml, or set its `node:` to its node \
                     name in PVE"
                ),
            );
        }
    }
    agree &= check_addresses(visit, &mut results).await;
    for name in &there {
        if visit.policy.is_some_and(|policy| policy.host(name).is_none()) {
            results.warning(
                "names",
                format!("no policy names {name}, so spot leaves it alone"),
                format!("add `{name}: {{ tier: … }}` under `hosts:` of a policy"),
            );
        }
    }
    if agree {
        results.good("names", "policies, spot.yaml and the cluster name the same hosts");
    }
}

/// Reports each host of the cluster that has no address in spot.yaml. Returns whether all have one.
async fn check_addresses(visit: &DoctorContext<'_>, results: &mut CheckRecorder<'_>) -> bool {
    let lacking =
        Vec::from_iter(visit.seen.hosts.iter().filter(|(_, look)| look.listed && !look.has_url));
    if lacking.is_empty() {
        return true;
    }
    // A host without an address cannot be asked, but the others know its certificate.
    let known = match visit.any_host() {
        Some(host) => visit.survey.cluster(host).await.map(|found| found.nodes).unwrap_or_default(),
        None => Vec::new(),
    };
    for (name, look) in lacking {
        let found = known.iter().find(|node| node.node == look.node);
        let address = found.and_then(|node| node.address.clone()).or(look.address.clone());
        let address = address.unwrap_or_else(|| "ADDRESS".into());
        let pin = found.and_then(|node| node.fingerprint);
        let pin = pin.map_or("SHA256".into(), |pin| pin.to_string());
        results.fault(
            "names",
            format!("{name} has no address in spot.yaml, so nothing is powered off"),
            format!(
                "add these lines under `hosts:` in spot.yaml, then systemctl reload spot:\n    \
                 {name}:\n      url: \"https://{address}:8006\"\n      pins: [\"{pin}\"]"
            ),
        );
        results.covers((BlockCode::NoUrl, name));
    }
    false
}
