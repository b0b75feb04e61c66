//! The sections that concern the whole cluster and may appear in only one file: `quorum` and
//! `migrations`.

use serde_json::json;
use spot_model::{EvidenceKind, HostName};

use super::keys::{Notation, section, value};
use super::notations::{HOSTS, vmid, word};
use super::patterns::BANDWIDTH;
use super::{EvidencePolicy, Qnetd, Rescue, scalars};
use crate::describe::{Describe, Keyword};

section! {
    /// How spot protects the quorum when it powers hosts off.
    pub struct QuorumPolicy {
        /// spot powers a host off only if the cluster then still has this many votes more than the
        /// quorum needs. Without this key it is 0, unless the HA manager has guests. spot then keeps
        /// the votes of the largest host to spare, but not against `spot down`, a drain, a test wake
        /// or an outage.
        "spare" spare: Option<u32> = SPARE, None;
        /// Hosts that always stay on for the quorum. Without this key, spot chooses which hosts
        /// stay on, and changes them as needed (voter rotation).
        "voters" voters: Vec<HostName> = HOSTS, Vec::new();
        /// What to do when the cluster has too few votes: `wake` hosts that can help, or only
        /// `tell` you.
        "rescue" rescue: Rescue = word::<Rescue>(), Rescue::Wake;
        /// Where the QDevice's server runs: `outside` the cluster, or the VMID of its guest, which
        /// is then never interrupted.
        "qnetd" qnetd: Option<Qnetd> = QNETD, None;
        /// With `runtime`, spot checks the votes that corosync reports on each host. With
        /// `configured`, it relies on corosync.conf alone, and so cannot see changed votes or a
        /// dead QDevice.
        "evidence" evidence: EvidencePolicy = word::<EvidencePolicy>(), EvidencePolicy::Runtime;
    }
}

section! {
    /// How guests move.
    pub struct Migrations {
        /// How many migrations may run at the same time from or to one host.
        "per_host" per_host: u32 = PER_HOST, 1;
        /// The bandwidth limit for each migration, such as `110 MiB/s` or `1 Gbit/s`.
        /// Replicated disks are limited by the `rate` of their replication job instead.
        "bandwidth" bandwidth: Option<u64> = RATE, None;
    }
}

/// More than the votes of any cluster.
const MOST_SPARE: u32 = 1_000;
/// More concurrent migrations only slow each other down.
const MOST_MIGRATIONS: u32 = 16;

impl From<EvidencePolicy> for EvidenceKind {
    fn from(policy: EvidencePolicy) -> EvidenceKind {
        match policy {
            EvidencePolicy::Runtime => EvidenceKind::Runtime,
            EvidencePolicy::Configured => EvidenceKind::Configured,
        }
    }
}

impl Keyword for EvidencePolicy {
    const WORDS: &'static [(&'static str, EvidencePolicy)] =
        &[("runtime", EvidencePolicy::Runtime), ("configured", EvidencePolicy::Configured)];
}

impl Keyword for Rescue {
    const WORDS: &'static [(&'static str, Rescue)] =
        &[("wake", Rescue::Wake), ("tell", Rescue::Tell)];
}

impl Describe for Qnetd {
    fn describe(&self) -> String {
        match self {
            Qnetd::Outside => "outside".into(),
            Qnetd::Guest(guest) => guest.to_string(),
        }
    }
}

const SPARE: Notation<u32> = value!(
    json!({"type": "integer", "minimum": 0, "maximum": MOST_SPARE}),
    "write how many votes to keep above the majority, such as 0 or 1",
    |text| scalars::whole(text, 0, MOST_SPARE)
);

const QNETD: Notation<Qnetd> = value!(
    json!({"anyOf": [{"const": "outside"}, vmid()]}),
    "write `outside`, or the VMID of the guest that the QDevice's server runs in",
    |text| match text.to_ascii_lowercase().as_str() {
        "outside" => Ok(Qnetd::Outside),
        number => scalars::vmid(number).map(Qnetd::Guest),
    }
);

const PER_HOST: Notation<u32> = value!(
    json!({"type": "integer", "minimum": 1, "maximum": MOST_MIGRATIONS}),
    "write how many migrations may run at once from or to one host, such as 1",
    |text| scalars::whole(text, 1, MOST_MIGRATIONS)
);

const RATE: Notation<u64> = value!(
    json!({"type": "string", "pattern": BANDWIDTH}),
    "write bytes a second such as `110 MiB/s`",
    scalars::bandwidth
);
