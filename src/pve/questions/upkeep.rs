//! Reads the ZFS pools and the certificates of a host.

use std::collections::BTreeMap;

use jiff::tz::TimeZone;
use serde::de::DeserializeOwned;
use spot_model::upkeep::{Certificate, CertificateIssuer, ObservedPools, ZfsPool};
use spot_model::{Answer, HostName, outside_time};

use super::ApiJob;
use crate::client::{READ_LIMIT, ReadError};
use crate::wire::{self, Scalar};
use crate::zfs_scan;

type Fields = BTreeMap<String, Scalar>;

pub(super) async fn pools(
    job: &mut ApiJob<'_>,
    host: &HostName,
) -> Result<ObservedPools, ReadError> {
    let listed: Vec<Fields> = match get(job, host, "disks/zfs").await {
        Err(ReadError::Refused { status: 403, .. }) => return Ok(ObservedPools::Forbidden),
        Err(error) if has_no_zfs(&error) => Vec::new(),
        other => other?,
    };
    let mut pools = BTreeMap::new();
    if listed.is_empty() {
        return Ok(ObservedPools::Listed(pools));
    }

    let zone = TimeZone::get(&zone_name(job, host).await?).unwrap_or(TimeZone::UTC);
    for pool in listed {
        let nameless = || ReadError::Unreadable(format!("{host} lists a ZFS pool without a name"));
        let name = text(&pool, "name").ok_or_else(nameless)?;
        let status: Fields = match get(job, host, &format!("disks/zfs/{name}")).await {
            // PVE never shows a pool whose name would be no valid name of a storage.
            Err(ReadError::Refused { status: 400, .. }) => continue,
            other => other?,
        };
        pools.insert(name, read_pool(&pool, &status, &zone));
    }
    Ok(ObservedPools::Listed(pools))
}

/// A pool from its entry in the list of pools and its own `status`.
fn read_pool(listed: &Fields, status: &Fields, zone: &TimeZone) -> ZfsPool {
    let health = text(listed, "health").unwrap_or_default();
    ZfsPool {
        healthy: health == "ONLINE",
        suspended: health == "SUSPENDED",
        scan: zfs_scan::of_pool(|section| text(status, section).unwrap_or_default(), zone),
    }
}

/// Without the tools of ZFS, PVE says so. Without its kernel module, `zpool list` exits with 1.
fn has_no_zfs(error: &ReadError) -> bool {
    let ReadError::Refused { status: 500, sentence } = error else { return false };
    let exit_code = sentence
        .split_once("exit code ")
        .and_then(|(_, rest)| rest.split(|c: char| !c.is_ascii_digit()).next());
    sentence.contains("not installed")
        || (sentence.contains("zpool list") && exit_code == Some("1"))
}

pub(super) async fn certificates(
    job: &mut ApiJob<'_>,
    host: &HostName,
) -> Result<Answer, ReadError> {
    let files: Vec<Fields> = get(job, host, "certificates/info").await?;
    let time_of = |name: &str, key: &str| {
        let file = files.iter().find(|file| text(file, "filename").as_deref() == Some(name))?;
        outside_time::from_seconds(file.get(key)?.number()?)
    };

    let mut certificates = Vec::new();
    if let Some(ends) = time_of("pveproxy-ssl.pem", "notafter") {
        let issuer = custom_certificate_issuer(job, host).await?;
        let lifetime_counts =
            issuer == CertificateIssuer::Acme && renews_by_lifetime(&version(job, host).await?);
        let begins = time_of("pveproxy-ssl.pem", "notbefore").filter(|_| lifetime_counts);
        certificates.push(Certificate { issuer, ends, begins, pinned: false });
    }
    if let Some(ends) = time_of("pve-ssl.pem", "notafter") {
        let issuer = CertificateIssuer::Cluster;
        certificates.push(Certificate { issuer, ends, begins: None, pinned: false });
    }

    // pveproxy serves only the first of these certificates, so only that one can be pinned.
    if let Some(shown) = certificates.first_mut() {
        shown.pinned = !job.context().client.transport().accepts_renewal(host, shown.issuer);
    }

    Ok(Answer::Certificates { certificates, zone: zone_name(job, host).await? })
}

/// PVE renews a certificate that is not its own if the host has a domain for ACME. That is assumed
/// if the token may not read the configuration.
async fn custom_certificate_issuer(
    job: &mut ApiJob<'_>,
    host: &HostName,
) -> Result<CertificateIssuer, ReadError> {
    let config: Fields = match get(job, host, "config").await {
        Err(ReadError::Refused { status: 403, .. }) => return Ok(CertificateIssuer::Acme),
        other => other?,
    };
    Ok(if has_acme_domain(&config) { CertificateIssuer::Acme } else { CertificateIssuer::Custom })
}

/// An account alone renews nothing. The domains have keys of their own, or stand in `acme` beside
/// the account (`pve-manager`, `NodeConfig.pm#get_acme_conf`).
fn has_acme_domain(config: &Fields) -> bool {
    let acme = text(config, "acme").unwrap_or_default();
    acme.split(',')
        .filter_map(|option| option.strip_prefix("domains="))
        .any(|list| !list.is_empty())
        || config.keys().any(|key| key.starts_with("acmedomain"))
}

/// Whether this version of pve-manager times a renewal by the certificate's lifetime. Earlier ones
/// renew 30 days ahead (`bin/pveupdate`).
fn renews_by_lifetime(version: &str) -> bool {
    let numbers =
        version.split(|c: char| !c.is_ascii_digit()).map_while(|part| part.parse::<u32>().ok());
    numbers.ge([9, 2, 25])
}

async fn version(job: &mut ApiJob<'_>, host: &HostName) -> Result<String, ReadError> {
    let fields: Fields = get(job, host, "version").await?;
    Ok(text(&fields, "version").unwrap_or_default())
}

async fn zone_name(job: &mut ApiJob<'_>, host: &HostName) -> Result<String, ReadError> {
    let time: Fields = get(job, host, "time").await?;
    Ok(text(&time, "timezone").unwrap_or_default())
}

async fn get<R: DeserializeOwned>(
    job: &mut ApiJob<'_>,
    host: &HostName,
    below_node: &str,
) -> Result<R, ReadError> {
    let context = job.context();
    let to = context.entry_host(host);
    let path = format!("/nodes/{}/{below_node}", context.endpoints().node(host));
    job.at(&to, context.client.get(&to, path, &[], READ_LIMIT, |body| wire::data(body))).await
}

fn text(fields: &Fields, key: &str) -> Option<String> {
    fields.get(key)?.text()
}

#[cfg(test)]
mod tests {
    use spot_model::upkeep::PoolScan::{Idle, Running, Scrubbed};
    use spot_model::upkeep::ScanKind::{Expansion, Removal, Resilver, Scrub};

    use super::*;

    #[derive(serde::Deserialize)]
    struct Recording {
        list: Vec<Fields>,
        detail: Fields,
    }

    #[test]
    fn the_recorded_states_of_a_pool_are_understood() {
        let at = |time: &str| format!("2027-01-01T{time}Z").parse::<jiff::Timestamp>().unwrap();
        let running = |kind, since| Running { kind, since: Some(at(since)) };
        let states = [
            ("checkpoint", Idle),
            ("checkpoint-scrub-finished", Scrubbed(at("15:03:33"))),
            ("checkpoint-scrub-running", running(Scrub, "15:03:31")),
            ("degraded", Scrubbed(at("15:03:19"))),
            ("error-scrub-finished", Idle),
            ("error-scrub-running", Idle),
            ("never-scrubbed", Idle),
            ("raidz-expansion-running", running(Expansion, "15:05:54")),
            ("rebuild-finished", Idle),
            ("rebuild-running", running(Resilver, "15:03:01")),
            ("rebuild-running-mirror0-after-mirror1", Running { kind: Resilver, since: None }),
            ("removal-running", running(Removal, "15:06:07")),
            ("resilver-finished", Idle),
            ("resilver-running", running(Resilver, "15:03:20")),
            ("scrub-cancelled", Idle),
            ("scrub-finished", Scrubbed(at("15:03:19"))),
            ("scrub-finished-with-errors", Scrubbed(at("15:04:27"))),
            ("scrub-paused", Idle),
            ("scrub-resumed", running(Scrub, "15:03:13")),
            ("scrub-running", running(Scrub, "15:03:13")),
            // PVE's response has no trace of this scrub.
            ("scrub-running-after-rebuild", Idle),
            ("suspended", Scrubbed(at("15:03:33"))),
            ("trim-running", Idle),
        ];
        let directory = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/recorded/linux/zfs");
        assert_eq!(std::fs::read_dir(directory).unwrap().count(), states.len());

        for (name, scan) in states {
            let json = std::fs::read(format!("{directory}/{name}.json")).unwrap();
            let Recording { list, detail } = serde_json::from_slice(&json).unwrap();
            let healthy = !["degraded", "resilver-running", "suspended"].contains(&name);
            let expected = ZfsPool { healthy, suspended: name == "suspended", scan };
            assert_eq!(read_pool(&list[0], &detail, &TimeZone::UTC), expected, "{name}");
        }
    }

    #[test]
    fn acme_renews_only_with_a_domain() {
        for (config, expected) in [
            (r#"{"acme":"account=default"}"#, false),
            (r#"{"acme":"account=default,domains=pve1.example.org"}"#, true),
            (r#"{"acmedomain0":"pve1.example.org"}"#, true),
            ("{}", false),
        ] {
            let fields: Fields = serde_json::from_str(config).unwrap();
            assert_eq!(has_acme_domain(&fields), expected, "{config}");
        }
    }

    #[test]
    fn only_missing_tools_or_a_missing_module_mean_that_there_is_no_zfs() {
        for (sentence, expected) in [
            ("zfsutils-linux not installed", true),
            ("command '/sbin/zpool list -HpPLo name' failed: exit code 1", true),
            ("command '/sbin/zpool list -HpPLo name' failed: exit code 137", false),
            ("command '/sbin/zpool list -HpPLo name' failed: got timeout", false),
        ] {
            let error = ReadError::Refused { status: 500, sentence: sentence.into() };
            assert_eq!(has_no_zfs(&error), expected, "{sentence}");
        }
    }
}
