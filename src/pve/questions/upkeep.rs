//! Reads the ZFS pools and the certificates of a host.

use std::collections::BTreeMap;

use jiff::tz::TimeZone;
use serde::de::DeserializeOwned;
use spot_backend::Transport;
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
        let scan = zfs_scan::read(&text(&status, "scan").unwrap_or_default(), &zone);
        let healthy = text(&pool, "health").as_deref() == Some("ONLINE");
        pools.insert(name, ZfsPool { healthy, scan });
    }
    Ok(ObservedPools::Listed(pools))
}

/// Without the tools of ZFS, PVE says so. Without its kernel module, `zpool list` exits with 1.
fn has_no_zfs(error: &ReadError) -> bool {
    let ReadError::Refused { status: 500, sentence } = error else { return false };
    let exit_code = sentence.split_once("exit code ").map(|(_, rest)| rest);
    let exit_code = exit_code.and_then(|rest| rest.split(|c: char| !c.is_ascii_digit()).next());
    sentence.contains("not installed")
        || (sentence.contains("zpool list") && exit_code == Some("1"))
}

pub(super) async fn certificates(
    job: &mut ApiJob<'_>,
    host: &HostName,
) -> Result<Answer, ReadError> {
    let files: Vec<Fields> = get(job, host, "certificates/info").await?;
    let expiry_of = |name: &str| {
        let file = files.iter().find(|file| text(file, "filename").as_deref() == Some(name))?;
        outside_time::from_seconds(file.get("notafter")?.number()?)
    };
    let mut certificates = Vec::new();
    if let Some(ends) = expiry_of("pveproxy-ssl.pem") {
        certificates.push(Certificate {
            issuer: custom_certificate_issuer(job, host).await?,
            ends,
            pinned: false,
        });
    }
    if let Some(ends) = expiry_of("pve-ssl.pem") {
        certificates.push(Certificate { issuer: CertificateIssuer::Cluster, ends, pinned: false });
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
    let mut domains = acme.split(',').filter_map(|option| option.strip_prefix("domains="));
    domains.any(|list| !list.is_empty()) || config.keys().any(|key| key.starts_with("acmedomain"))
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
    use super::*;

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
