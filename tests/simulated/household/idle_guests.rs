//! What common guests draw while nobody uses them. The figures follow public reports, which lean
//! high; their timing is a guess.

use fastrand::Rng;
use serde_json::{Value, json};
use spot_model::Vmid;

use crate::home::{Home, Host, guest, list, pick};

const FIRST_VMID: u32 = 400;

/// A guest by its name, and its load as keys of a story's guest.
pub type Profile = (&'static str, &'static str);

/// These stay below the plain defaults.
pub const QUIET: &[Profile] = &[
    ("haos", "idle_load: { cpu: 5% }"),
    ("windows", "{ idle_load: { cpu: 3% }, spikes: { every: 1h } }"),
    ("files", "idle_load: { cpu: 4%, network: 5 kB/s }"),
    ("minecraft", "idle_load: { cpu: 4% }"),
    ("unifi", "idle_load: { cpu: 3% }"),
];

/// These exceed a plain default all the time, but their history shows that this is idle load.
pub const NOISY: &[Profile] = &[
    ("valheim", "{ cores: 2, idle_load: { cpu: 18%, network: 3 kB/s } }"),
    ("k3s", "{ cores: 4, idle_load: { cpu: 15%, network: 120 kB/s } }"),
    ("docker", "{ cores: 4, idle_load: { cpu: 12% } }"),
    ("prometheus", "{ cores: 2, idle_load: { cpu: 8%, network: 40 kB/s } }"),
];

/// The peaks of these are part of their idle level.
pub const PEAKING: &[Profile] = &[
    ("nextcloud", "spikes: { every: 5m, for: 30s, cpu: 20% }"),
    ("radarr", "spikes: { every: 1m, for: 10s, cpu: 40% }"),
];

/// These are beyond the limits of an idle level, nearly all the time.
pub const NEVER_IDLE: &[Profile] = &[
    ("cluster", "{ cores: 8, idle_load: { cpu: 29%, network: 600 kB/s, received: 2400 kB/s } }"),
    ("frigate", "{ cores: 4, idle_load: { cpu: 25%, received: 2 MB/s } }"),
    ("qbittorrent", "habits: [{ from: '19:00', for: 23h30m, cpu: 3%, network: 210 kB/s }]"),
];

/// These are busy for a part of the night.
pub const BUSY_AT_TIMES: &[Profile] = &[
    ("plex", "habits: [{ from: '02:00', for: 2h, cpu: 45% }]"),
    ("immich", "habits: [{ from: '00:00', for: 20m, cpu: 50% }]"),
];

pub fn keys((_, keys): Profile) -> Value {
    serde_yaml::from_str(keys).expect("this is YAML")
}

/// Gives each host that may sleep a guest that nobody uses, and that must not keep it on.
pub fn add_to_sleepers(home: &mut Home, random: &mut Rng) {
    let mut sleepers = home.sleepers.clone();
    sleepers.dedup();

    for (host, vmid) in sleepers.into_iter().zip((FIRST_VMID..).map(Vmid)) {
        let profile = pick(random, &[NOISY, QUIET].concat());
        add(home, (vmid, profile.0, host), &keys(profile));
    }
}

/// Whether [`add_to_sleepers`] has added this guest.
pub fn is_unused(vmid: Vmid) -> bool {
    (FIRST_VMID..FIRST_VMID + 100).contains(&vmid.0)
}

/// Adds a guest with these further keys, under the README's rule.
pub fn add(home: &mut Home, (vmid, name, host): (Vmid, &str, Host), keys: &Value) {
    let mut guest = guest(vmid, "ct", name, host);
    crate::remedies::merge(&mut guest, keys);
    guest["onboot"] = json!(true);

    let rule = json!({ "match": { "vmid": [vmid] }, "otherwise": "shutdown" });
    list(&mut home.story["policy"]["guests"]).insert(0, rule);
    list(&mut home.story["guests"]).push(guest);
}
