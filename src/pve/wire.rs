//! Parses PVE's JSON into plain structs, with one pure function per endpoint.
//!
//! PVE's Perl code returns numbers as strings, booleans as 0, 1, "0", "1" or true, and omits unset
//! fields; the published schema is not enforced. So every field is parsed leniently and may be
//! missing. Fields that decisions depend on (the members, each guest's node) are required, and
//! their absence is an error, never a default. The common parts are here; the modules below are
//! grouped by subject.

mod ceph;
mod cluster;
mod crush;
mod guest;
mod host;
mod mapping;
mod qemu;
mod resources;
mod task;
mod users;
mod vzdump;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;
use std::marker::PhantomData;

pub use ceph::{
    CephDaemon, ceph_daemons, ceph_disks, ceph_monitors, ceph_noout, ceph_pools, ceph_safety,
    ceph_status,
};
pub use cluster::{
    BackupEntry, ClusterStatus, HaAffinity, HaResource, HighAvailability, NodeMember, StorageEntry,
    backup_jobs, cluster_status, config_version, configured_votes, device_link, ha_groups,
    ha_resources, ha_rules, joined_nodes, live_quorum, manager_status, permissions,
    shutdown_policy, standalone_status, storages,
};
pub use crush::{CrushRules, FailureDomain, crush_rules};
pub use guest::{
    GuestEntry, LocalDevice, LocalDisk, Precondition, Replication, guest_config, guests,
    precondition, replications,
};
pub use host::{
    NodeStatus, WakeProperty, node_local_time, node_status, node_time, service_runs,
    storages_missing, takes_connections, volumes, wake_address, wake_property,
};
pub use mapping::pci_mappings;
pub use qemu::{qemu_machines, running_machine};
pub use resources::{GuestResource, NodeResource, Resources, StorageResource, resources};
use serde::de::{Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, de};
use spot_model::outside_time::LONGEST_UPTIME_SECONDS;
pub use task::{TaskEntry, TaskLog, task_log, task_status, tasks};
pub use users::token_expiry;
pub use vzdump::backup_defaults;

/// Any JSON scalar; nested values are skipped. Text is copied only if `T` owns it.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum Scalar<T = String> {
    #[default]
    Nothing,
    Whole(u64),
    Real(f64),
    Text(T),
    Nested,
}

impl<T: AsRef<str>> Scalar<T> {
    /// Converts `3`, `"3"` or `3.0` to a non-negative integer.
    pub fn number(&self) -> Option<u64> {
        let whole = |real: f64| {
            // Above 2^53 a float no longer represents every integer.
            ((0.0..=9_007_199_254_740_992.0).contains(&real) && real.fract() == 0.0)
                .then_some(real as u64)
        };

        match self {
            Scalar::Whole(number) => Some(*number),
            Scalar::Real(real) => whole(*real),
            Scalar::Text(text) => {
                let text = text.as_ref().trim();
                text.parse().ok().or_else(|| text.parse().ok().and_then(whole))
            }
            Scalar::Nothing | Scalar::Nested => None,
        }
    }

    pub fn real(&self) -> Option<f64> {
        match self {
            Scalar::Real(real) => Some(*real),
            Scalar::Whole(number) => Some(*number as f64),
            Scalar::Text(text) => text.as_ref().parse().ok(),
            Scalar::Nothing | Scalar::Nested => None,
        }
    }

    /// Converts `0`, `1`, `"0"`, `"1"`, `""`, true or false to a boolean.
    pub fn flag(&self) -> Option<bool> {
        match self {
            Scalar::Whole(0) => Some(false),
            Scalar::Whole(1) => Some(true),
            Scalar::Text(text) => match text.as_ref() {
                "" | "0" | "false" | "no" | "off" => Some(false),
                "1" | "true" | "yes" | "on" => Some(true),
                _ => None,
            },
            Scalar::Nothing | Scalar::Whole(_) | Scalar::Real(_) | Scalar::Nested => None,
        }
    }

    pub fn text(&self) -> Option<String> {
        match self {
            Scalar::Text(text) => Some(text.as_ref().to_owned()),
            Scalar::Whole(number) => Some(number.to_string()),
            Scalar::Real(real) => Some(real.to_string()),
            Scalar::Nothing | Scalar::Nested => None,
        }
    }
}

impl<'de, T: From<Cow<'de, str>>> Deserialize<'de> for Scalar<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Scalar<T>, D::Error> {
        struct Any<T>(PhantomData<T>);

        impl<'de, T: From<Cow<'de, str>>> Visitor<'de> for Any<T> {
            type Value = Scalar<T>;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("anything")
            }

            fn visit_unit<E: de::Error>(self) -> Result<Scalar<T>, E> {
                Ok(Scalar::Nothing)
            }

            fn visit_bool<E: de::Error>(self, value: bool) -> Result<Scalar<T>, E> {
                Ok(Scalar::Whole(value.into()))
            }

            fn visit_u64<E: de::Error>(self, value: u64) -> Result<Scalar<T>, E> {
                Ok(Scalar::Whole(value))
            }

            fn visit_i64<E: de::Error>(self, value: i64) -> Result<Scalar<T>, E> {
                Ok(u64::try_from(value).map_or(Scalar::Real(value as f64), Scalar::Whole))
            }

            fn visit_f64<E: de::Error>(self, value: f64) -> Result<Scalar<T>, E> {
                Ok(Scalar::Real(value))
            }

            fn visit_str<E: de::Error>(self, value: &str) -> Result<Scalar<T>, E> {
                Ok(Scalar::Text(Cow::<'de, str>::Owned(value.to_owned()).into()))
            }

            fn visit_borrowed_str<E: de::Error>(self, value: &'de str) -> Result<Scalar<T>, E> {
                Ok(Scalar::Text(Cow::Borrowed(value).into()))
            }

            fn visit_seq<A: SeqAccess<'de>>(self, mut seq: A) -> Result<Scalar<T>, A::Error> {
                while seq.next_element::<IgnoredAny>()?.is_some() {}
                Ok(Scalar::Nested)
            }

            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Scalar<T>, A::Error> {
                while map.next_entry::<IgnoredAny, IgnoredAny>()?.is_some() {}
                Ok(Scalar::Nested)
            }
        }

        deserializer.deserialize_any(Any(PhantomData))
    }
}

fn number<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<u64>, D::Error> {
    Ok(Scalar::<Cow<'de, str>>::deserialize(deserializer)?.number())
}

/// An uptime in seconds. An implausibly long one counts as missing, because boot times are
/// calculated from it.
fn uptime<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<u64>, D::Error> {
    Ok(amount(deserializer)?.filter(|seconds| *seconds <= LONGEST_UPTIME_SECONDS))
}

/// A measured amount. PVE passes those on as its daemons computed them, so it may have a fraction.
fn amount<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<u64>, D::Error> {
    let scalar = Scalar::<Cow<'de, str>>::deserialize(deserializer)?;
    Ok(scalar.number().or_else(|| Scalar::<&str>::Real(scalar.real()?.round()).number()))
}

fn flag<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<bool>, D::Error> {
    Ok(Scalar::<Cow<'de, str>>::deserialize(deserializer)?.flag())
}

fn text<'de, D, T>(deserializer: D) -> Result<Option<T>, D::Error>
where
    D: Deserializer<'de>,
    T: From<Cow<'de, str>>,
{
    let text = match Scalar::<Cow<'de, str>>::deserialize(deserializer)? {
        Scalar::Text(text) => Some(text),
        other => other.text().map(Cow::Owned),
    };
    Ok(text.map(T::from))
}

/// The `data` field of a reply; the rest of the envelope is ignored.
pub(crate) fn data<'a, T: Deserialize<'a>>(body: &'a [u8]) -> Result<T, String> {
    #[derive(Deserialize)]
    struct Envelope<T> {
        data: Option<T>,
    }

    // Validating UTF-8 once for the whole body is faster than letting serde do so for each string.
    let read = match std::str::from_utf8(body) {
        Ok(text) => serde_json::from_str::<Envelope<T>>(text),
        Err(_) => serde_json::from_slice(body),
    };
    match read {
        Ok(Envelope { data: Some(data) }) => Ok(data),
        Ok(Envelope { data: None }) => Err("the response holds no data".into()),
        Err(why) => Err(format!("the response cannot be read ({why})")),
    }
}

fn vmid(number: Option<u64>) -> Option<u32> {
    number.and_then(|number| u32::try_from(number).ok())
}

/// `GET /nodes/{n}/report`: plain text in a JSON string.
pub fn report(body: &[u8]) -> Result<String, String> {
    data::<Scalar>(body)?.text().ok_or_else(|| "the report is not text".into())
}

/// Any reply that consists of a single string.
pub fn word(body: &[u8]) -> Result<String, String> {
    data::<Scalar>(body)?.text().ok_or_else(|| "the response is not text".into())
}

/// The reply to a POST: a UPID, or nothing.
pub fn upid(body: &[u8]) -> Result<Option<String>, String> {
    #[derive(Deserialize)]
    struct Envelope {
        #[serde(default)]
        data: Scalar,
    }

    let answer: Envelope = serde_json::from_slice(body)
        .map_err(|why| format!("the response cannot be read ({why})"))?;
    Ok(answer.data.text().filter(|text| text.starts_with("UPID:")))
}

/// The error text of a body: `message` and the text of every named parameter.
pub fn error_text(body: &[u8]) -> Option<String> {
    #[derive(Deserialize)]
    struct Wire {
        #[serde(default, deserialize_with = "text")]
        message: Option<String>,
        #[serde(default)]
        errors: Option<BTreeMap<String, Scalar>>,
    }

    let wire: Wire = serde_json::from_slice(body).ok()?;
    let mut parts: Vec<String> =
        wire.message.map(|message| message.trim().to_owned()).into_iter().collect();
    for (parameter, why) in wire.errors.unwrap_or_default() {
        parts.push(format!("{parameter}: {}", why.text().unwrap_or_default().trim()));
    }

    parts.retain(|part| !part.is_empty());
    (!parts.is_empty()).then(|| parts.join("; "))
}

#[cfg(test)]
mod tests;
