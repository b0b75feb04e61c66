//! `spot history --bundle FILE`: everything that a bug report needs, without secrets; and how `spot
//! demo --bundle FILE` continues from it.
//!
//! A bundle is not filtered. It is built from the fields that are allowed in it, by their shapes
//! (`shapes.rs`), so that an unknown field is never included. Names of hosts, guests, storages,
//! tags and policies become `host-1`, `guest-2`, …, the same everywhere. MAC addresses are replaced
//! by invented ones. Sentences, comments, addresses, people and URLs are left out. Time zones,
//! windows, votes, sizes and times are kept, because a replay needs them.
//!
//! # The format, version 1
//!
//! JSON: `version`, `spot` (its version), `at` (the time of the observation), `mode`, `here`;
//! `policies` (one object for each file, in the format of policy files); `world` (in the format of
//! a world file: hosts with PVE's versions, votes, guests with their disks and devices, storages);
//! `doors`; `standing` (leases, bookings, test wakes, stopped guests, failures); `status`, `ledger`
//! and `entries` (the newest of the journal) for reading. Fields may be added, never renamed.

mod doors;
mod policy;
mod shapes;
mod snapshot;

use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;
use std::time::Duration;

use anyhow::Context;
use doors::BundleDoor;
use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};
use shapes::Anonymiser;
pub use shapes::Naming;
use snapshot::{bundle_state, world};
use spot_backend::{Backend, RealClock};
use spot_io::policy_source::PolicyRevision;
use spot_model::{Door, GuestKind, Here, HostName, Mode, Observation, Vmid};
use spot_planner::ledger::{
    BootCause, Entry, Lease, LeaseOrigin, LeaveCause, Ledger, OffBooking, StopCause, Wants,
};
use spot_planner::status::{HereCode, ModeCode, Status, here_word, mode_word};
use spot_policy::Policy;
use spot_policy::text::{self, PolicyFile};
use spot_pve::{Survey, TlsTransport};
use spot_service::journal::{HistoryFilter, Journal, StoredEntry};
use spot_story::BundledHome;
use spot_story::copy::{self, NameKind};

use crate::config::Config;
use crate::terminal::output::escaped;
use crate::terminal::{Exit, output};
use crate::{client, connect};

const VERSION: u32 = 1;
/// The number of newest journal entries; a few weeks for an ordinary home.
const ENTRIES: u32 = 2_000;
/// The number of tries until the observation is complete; the first one may come too early.
const OBSERVATION_ATTEMPTS: u32 = 5;
/// How long the configurations of all guests may take to arrive.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(50);
/// The name that replaces all users.
const OWNER: &str = "owner";
/// With some hundred bytes for each entry, guest and host, the largest home takes a few MiB.
const LARGEST_BYTES: u64 = 16 << 20;

/// A bundle as stored in its file.
#[derive(Debug, Serialize, Deserialize)]
pub struct Bundle {
    version: u32,
    spot: String,
    pub at: Timestamp,
    mode: ModeCode,
    here: Option<HereCode>,
    policies: Vec<Value>,
    world: Value,
    #[serde(default)]
    doors: Vec<BundleDoor>,
    #[serde(rename = "standing")]
    state: BundleState,
    #[serde(default)]
    status: Value,
    #[serde(default)]
    ledger: Value,
    #[serde(default)]
    entries: Vec<Value>,
}

/// The state that an observation does not contain.
#[derive(Debug, Default, Serialize, Deserialize)]
struct BundleState {
    leases: Vec<BundleLease>,
    #[serde(default)]
    bookings: Vec<BundleBooking>,
    frozen: Vec<HostName>,
    #[serde(rename = "emptying")]
    draining: Vec<HostName>,
    /// Hosts that have passed a test wake.
    proven: Vec<HostName>,
    /// Hosts that are on, and for which `spot` has already decided how they came to be on.
    #[serde(rename = "ours")]
    with_known_boot: Vec<HostName>,
    /// When those hosts came up.
    #[serde(default)]
    came_up: BTreeMap<HostName, Timestamp>,
    awake: Vec<HostName>,
    #[serde(default)]
    missing: Vec<HostName>,
    /// Guests that `spot` stopped and will start again.
    #[serde(rename = "parked", default)]
    stopped_guests: Vec<BundleStoppedGuest>,
    /// The number of failed wakes in a row, by host.
    #[serde(default)]
    failed_wakes: BTreeMap<HostName, u32>,
}

#[derive(Debug, Serialize, Deserialize)]
struct BundleStoppedGuest {
    guest: Vmid,
    kind: GuestKind,
    host: HostName,
    how: StopCause,
}

#[derive(Debug, Serialize, Deserialize)]
struct BundleLease {
    host: HostName,
    wants: Wants,
    until: Option<Timestamp>,
    #[serde(default)]
    guest: Option<Vmid>,
    #[serde(rename = "claim", default)]
    origin: LeaseOrigin,
    /// The door that holds the lease, if one does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    door: Option<String>,
}

impl BundleLease {
    /// The journal entry that grants this lease, with its end moved by `shift`.
    fn entry(&self, shift: SignedDuration) -> Entry {
        let until = self.until.map(|until| until + shift);
        match self.wants {
            Wants::On => {
                let by = self.door.as_deref().map_or_else(|| OWNER.to_owned(), Door::holder);
                let lease =
                    Lease { by, origin: self.origin, until, guest: self.guest, ..Lease::default() };
                lease.granted(&self.host)
            }
            Wants::Off => Entry::pause(&self.host, OWNER.to_owned(), until, None),
        }
    }
}

#[derive(Debug, Serialize, Deserialize)]
struct BundleBooking {
    host: HostName,
    wants: Wants,
    from: Timestamp,
    until: Timestamp,
    guest: Option<Vmid>,
    /// `--alone`: the guests that prefer the host are not moved there.
    alone: bool,
}

impl BundleBooking {
    /// The journal entry that makes this booking, with its times moved by `shift`.
    fn entry(&self, shift: SignedDuration) -> Entry {
        let host = self.host.clone();
        let by = OWNER.to_owned();
        let from = self.from + shift;
        let until = self.until + shift;
        match self.wants {
            Wants::On => {
                let BundleBooking { guest, alone, .. } = *self;
                let until = Some(until);
                let lease = Lease { by, since: from, until, guest, alone, ..Lease::default() };
                Entry::LeaseBooked { host, lease }
            }
            Wants::Off => {
                Entry::OffBooked { host, booking: OffBooking { by, from, until, command: None } }
            }
        }
    }
}

/// The original data that a bundle is made from.
struct BundleInput<'f> {
    files: &'f PolicyRevision,
    seen: &'f Observation,
    ledger: &'f Ledger,
    entries: &'f [StoredEntry],
    status: Option<&'f Status>,
    mode: Mode,
    here: &'f Here,
    doors: BTreeMap<String, Door>,
    /// PVE's version on each host that answered.
    versions: BTreeMap<HostName, String>,
}

/// Writes a bundle of the cluster's present state to `path`.
pub async fn write(config: &Config, path: &Path, naming: Naming) -> anyhow::Result<Exit> {
    let files = config.policies.in_force(&config.state);
    let policy = files.read().policy;
    let seen = observe(config, policy.as_ref()).await?;
    let status: Option<Status> =
        client::query_service(config, spot_remote::control::Query::Status).await?;

    let (ledger, entries) = match Journal::read_only(&connect::journal_path(config)) {
        Ok(journal) => {
            let newest = HistoryFilter { limit: Some(ENTRIES), ..HistoryFilter::default() };
            let entries = journal.history(&newest).map_err(connect::journal_error)?;
            (journal.replay().map_err(connect::journal_error)?, entries)
        }
        Err(fault) => {
            output::remark(&format!("Without a journal: {}.", fault.sentence()));
            (Ledger::default(), Vec::new())
        }
    };

    let input = BundleInput {
        versions: versions(config, &seen).await?,
        files: &files,
        seen: &seen,
        ledger: &ledger,
        entries: &entries,
        status: status.as_ref(),
        mode: config.mode,
        here: &config.here,
        doors: doors_of(config, status.as_ref()),
    };
    let bundle = Bundle::new(&input, Anonymiser::new(naming));
    let text = serde_json::to_vec_pretty(&bundle)?;

    let shown = escaped(&path.display().to_string());
    std::fs::OpenOptions::new()
        .write(true)
        .create(true)
        .truncate(true)
        .mode(0o600)
        .open(path)
        .and_then(|mut file| file.write_all(&text))
        .with_context(|| format!("cannot write {shown}"))?;

    let note = if naming == Naming::Real {
        format!(
            "names and MAC addresses are the real ones, so keep it to yourself: `home: {shown}` in a \
             story plays on this cluster"
        )
    } else {
        format!(
            "names and addresses are made up, and it contains no free text. Review it before you \
             send it: spot demo --bundle {shown} plays it"
        )
    };
    output::line(&format!(
        "{shown}: {} policy files, {} hosts, {} guests, {} journal entries; {note}",
        bundle.policies.len(),
        seen.hosts.len(),
        seen.guests.len(),
        bundle.entries.len()
    ))?;
    Ok(Exit::Success)
}

/// Observes the cluster, and asks it what a simulated copy needs.
async fn observe(config: &Config, policy: Option<&Policy>) -> anyhow::Result<Observation> {
    let clock = RealClock::new(config.clock_trusted);
    let mut backend = connect::backend(config, policy, clock)?.only_reading();

    let mut seen = backend.observe(&[]).await;
    for _ in 1..OBSERVATION_ATTEMPTS {
        if !seen.hosts.is_empty() && !seen.guests.is_empty() {
            break;
        }
        seen = backend.observe(&[]).await;
    }

    if !seen.members().is_empty() {
        seen = backend.observe_once(&copy::questions(&seen), ANSWER_TIMEOUT).await;
    }

    connect::complete_standalone(config, &mut seen);
    config.machines.describe(&mut seen);
    Ok(seen)
}

/// PVE's version on each member that reports it.
async fn versions(
    config: &Config,
    seen: &Observation,
) -> anyhow::Result<BTreeMap<HostName, String>> {
    let mut versions = BTreeMap::new();
    let transport = TlsTransport::new(&config.access).map_err(anyhow::Error::msg)?;
    let survey = Survey::new(transport, config.access.token.clone());
    for host in seen.members() {
        if let Ok(version) = survey.version(&host).await {
            versions.insert(host, version);
        }
    }
    Ok(versions)
}

/// The doors of `spot.yaml`, each with its last request.
fn doors_of(config: &Config, status: Option<&Status>) -> BTreeMap<String, Door> {
    config
        .doors
        .iter()
        .map(|(name, entry)| {
            let shown =
                status.and_then(|status| status.doors.iter().find(|door| door.name == *name));
            (name.clone(), Door { asked: shown.and_then(|door| door.asked), ..entry.door.clone() })
        })
        .collect()
}

impl BundleInput<'_> {
    /// The time of the service's last observation, if there is one: leases and windows are relative
    /// to it.
    fn at(&self) -> Timestamp {
        self.status.map_or(self.seen.at.civil, |status| status.at)
    }
}

impl Bundle {
    fn new(input: &BundleInput<'_>, mut anonymiser: Anonymiser) -> Bundle {
        // Hosts are numbered first, in the order of all tables, regardless of where a name occurs
        // first.
        for host in input.seen.hosts.keys() {
            anonymiser.alias(NameKind::Host, host.as_str());
        }

        let policies = input
            .files
            .files
            .iter()
            .filter_map(|file| serde_yaml::from_str::<Value>(&file.text).ok())
            .map(|mut file| {
                snapshot::resolve_names(&mut file, input.seen);
                anonymiser.filter_policy(&file)
            })
            .collect();
        let policy = input.files.read().policy;
        let world = world(input, policy.as_ref(), &mut anonymiser);
        let doors = input
            .doors
            .iter()
            .map(|(name, door)| BundleDoor::new(name, door, &mut anonymiser))
            .collect();
        let state = bundle_state(input, &mut anonymiser);

        let value = |converted: serde_json::Result<Value>| converted.unwrap_or(Value::Null);
        let status = value(serde_json::to_value(input.status));
        let ledger = value(serde_json::to_value(input.ledger));
        let entry = |stored: &StoredEntry| {
            json!({
                "seq": stored.seq, "at": stored.at, "kind": stored.kind, "host": stored.host,
                "guest": stored.guest, "entry": value(serde_json::to_value(&stored.entry)),
            })
        };
        let entries: Vec<Value> = input.entries.iter().map(entry).collect();

        Bundle {
            version: VERSION,
            spot: env!("CARGO_PKG_VERSION").to_owned(),
            at: input.at(),
            mode: mode_word(input.mode),
            here: match input.here {
                Here::Host(host) => Some(anonymiser.alias(NameKind::Host, host.as_str()).into()),
                nameless => here_word(nameless),
            },
            policies,
            world,
            doors,
            state,
            status: anonymiser.filter(&shapes::STATUS, &status),
            ledger: anonymiser.filter(&shapes::LEDGER, &ledger),
            entries: entries.iter().map(|entry| anonymiser.filter(&shapes::ENTRY, entry)).collect(),
        }
    }

    /// Reads a bundle from its file.
    pub fn read(path: &Path) -> anyhow::Result<Bundle> {
        let shown = escaped(&path.display().to_string());
        let mut bytes = Vec::new();
        // The size is not checked beforehand, because a pipe or a device has none.
        std::fs::File::open(path)
            .and_then(|file| file.take(LARGEST_BYTES + 1).read_to_end(&mut bytes))
            .with_context(|| format!("cannot read {shown}"))?;
        anyhow::ensure!(bytes.len() as u64 <= LARGEST_BYTES, "{shown} is larger than any bundle");
        Bundle::parse(&bytes).map_err(|why| anyhow::anyhow!("{shown} {why}"))
    }

    /// The error is a clause that follows the file's name.
    fn parse(bytes: &[u8]) -> Result<Bundle, String> {
        /// The fields that every version has.
        #[derive(Deserialize)]
        struct BundleHeader {
            version: u32,
            spot: String,
        }

        let is_truncated = |why: &serde_json::Error| why.is_eof() && bytes.starts_with(b"{");
        match serde_json::from_slice::<BundleHeader>(bytes) {
            Ok(BundleHeader { version: VERSION, .. }) => {}
            Ok(BundleHeader { version, spot }) => {
                let spot = escaped(&spot);
                return Err(format!(
                    "is a bundle of version {version}, written by spot {spot}; this is spot {}, \
                     which reads version {VERSION}",
                    env!("CARGO_PKG_VERSION")
                ));
            }
            Err(why) if is_truncated(&why) => {
                return Err("is truncated: it was not copied completely".into());
            }
            Err(_) => return Err("is not a bundle written by spot history --bundle".into()),
        }

        let bundle: Bundle = serde_json::from_slice(bytes)
            .map_err(|why| format!("is a bundle that was edited: {}", escaped(&why.to_string())))?;
        if !bundle.has_plausible_times() {
            return Err("is a bundle that was edited: one of its times cannot be true".into());
        }
        Ok(bundle)
    }

    /// Whether all times are within a century of the bundle's own. A replay shifts them, which must
    /// not overflow a `Timestamp`.
    fn has_plausible_times(&self) -> bool {
        const CENTURY: Duration = Duration::from_hours(100 * 365 * 24);
        let ends = self.state.leases.iter().filter_map(|lease| lease.until.as_ref());
        let booked = self.state.bookings.iter().flat_map(|booked| [&booked.from, &booked.until]);
        let requests = self.doors.iter().filter_map(|door| door.asked.as_ref());
        let mut times = self.state.came_up.values().chain(ends).chain(booked).chain(requests);
        spot_model::outside_time::is_plausible(&self.at)
            && times.all(|time| time.duration_since(self.at).unsigned_abs() < CENTURY)
    }

    /// The policy files, as JSON that is indented so that it can be edited.
    pub fn policy_files(&self) -> Vec<PolicyFile> {
        self.policies
            .iter()
            .enumerate()
            .map(|(at, file)| PolicyFile {
                name: format!("policies-{}.yaml", at + 1),
                text: format!("{file:#}\n"),
            })
            .collect()
    }

    pub fn policy(&self) -> anyhow::Result<Policy> {
        let reading = text::read(&self.policy_files());
        let first = reading.faults.first().map(|fault| fault.message.clone());
        reading.policy.with_context(|| {
            format!("the bundle's policies are not valid: {}", first.unwrap_or_default())
        })
    }

    /// A sentence that says where a replay begins.
    pub fn describe(&self) -> String {
        let BundleState { leases, frozen, draining, missing, stopped_guests, .. } = &self.state;
        let counted = [
            (leases.len(), "lease"),
            (self.state.bookings.len(), "booking"),
            (frozen.len(), "frozen host"),
            (draining.len(), "drained host"),
            (missing.len(), "missing host"),
            (stopped_guests.len(), "stopped guest"),
        ];
        let parts: Vec<String> = counted
            .iter()
            .filter(|(count, _)| *count > 0)
            .map(|(count, what)| match count {
                1 => format!("1 {what}"),
                _ => format!("{count} {what}s"),
            })
            .collect();
        let with =
            if parts.is_empty() { String::new() } else { format!(" ({})", parts.join(", ")) };

        format!(
            "It begins as spot {} found that home at {}{with}; moves and boots that were in progress \
             then begin anew.",
            escaped(&self.spot),
            self.at.strftime("%Y-%m-%d %H:%M UTC"),
        )
    }

    /// The cluster in the format of a world file.
    pub fn world(&self) -> String {
        self.world.to_string()
    }

    pub fn doors(&self) -> BTreeMap<String, Door> {
        doors::replayed(&self.doors)
    }

    pub fn here(&self) -> Here {
        match &self.here {
            None => Here::Unknown,
            Some(HereCode::Outside) => Here::Outside,
            Some(HereCode::Other(other)) => {
                match other.strip_prefix("guest ").and_then(|vmid| vmid.parse().ok()) {
                    Some(vmid) => Here::Guest(Vmid(vmid)),
                    None => Here::Host(HostName::from(&***other)),
                }
            }
        }
    }

    /// The home for a story, with all policy files merged into one. The story may take place at any
    /// time.
    pub fn into_home(self) -> BundledHome {
        let mut policy = Map::new();
        for file in self.policies.iter().filter_map(Value::as_object) {
            for (key, value) in file {
                match (policy.get_mut(key), value) {
                    (Some(Value::Array(merged)), Value::Array(more)) => merged.extend(more.clone()),
                    (Some(Value::Object(merged)), Value::Object(more)) => {
                        merged.extend(more.clone())
                    }
                    (_, value) => {
                        policy.insert(key.clone(), value.clone());
                    }
                }
            }
        }

        let world = self.world.clone();
        let here = self.here();
        let at = self.at;
        let doors = self.doors();
        let initial_entries = Box::new(move |policy: &Policy, at| self.entries_at(policy, at));
        BundledHome { world, policy, here, at, doors, initial_entries }
    }

    /// The journal entries at the beginning of the replay.
    pub fn entries(&self, policy: &Policy) -> Vec<Entry> {
        self.entries_at(policy, self.at)
    }

    /// The journal entries for a replay that begins `at` another time. All times are shifted alike,
    /// so uptimes and the remaining lengths of leases are as in the bundle.
    fn entries_at(&self, policy: &Policy, at: Timestamp) -> Vec<Entry> {
        let shift = at.duration_since(self.at);
        let BundleState { frozen, draining, proven, with_known_boot, awake, .. } = &self.state;
        let BundleState { missing, stopped_guests, failed_wakes, came_up, .. } = &self.state;
        let by = || OWNER.to_owned();

        let mut entries: Vec<Entry> = Vec::new();
        entries.extend(awake.iter().map(|host| Entry::HostJoined {
            host: host.clone(),
            first_look: true,
            same_boot: false,
        }));
        entries.extend(missing.iter().map(|host| Entry::HostLeft {
            host: host.clone(),
            leaving: LeaveCause::Vanished,
            config_version: None,
            seconds: None,
            began: None,
            gone: None,
        }));
        entries.extend(with_known_boot.iter().map(|host| Entry::HostUp {
            host: host.clone(),
            booted: came_up.get(host).map_or(at, |came_up| *came_up + shift),
            how: BootCause::Woken,
            until: None,
        }));

        for host in proven {
            if let Some(settings) = policy.host(host) {
                let print = settings.wake_fingerprint();
                entries.push(Entry::WakeProven { host: host.clone(), print });
            }
        }
        entries.extend(failed_wakes.iter().map(|(host, attempts)| Entry::WakeFailed {
            host: host.clone(),
            attempts: *attempts,
            no_sender: false,
        }));
        entries.extend(stopped_guests.iter().map(|stopped| Entry::GuestStopped {
            guest: stopped.guest,
            kind: stopped.kind,
            host: stopped.host.clone(),
            how: stopped.how,
            beside: std::collections::BTreeSet::new(),
            not_moved: None,
            stays_off: false,
        }));

        entries.extend(frozen.iter().map(|host| Entry::Frozen { host: host.clone(), by: by() }));
        entries.extend(draining.iter().map(|host| Entry::DrainRequested {
            host: host.clone(),
            by: by(),
            command: None,
        }));
        entries.extend(self.state.bookings.iter().map(|booking| booking.entry(shift)));
        entries.extend(self.state.leases.iter().map(|lease| lease.entry(shift)));
        entries
    }
}

#[cfg(test)]
mod tests;
