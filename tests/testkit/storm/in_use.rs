//! A media server whose rule has `in_use`, and load that is not flat.

use std::time::Duration;

use fastrand::Rng;
use serde_json::{Value, json};
use spot_model::Vmid;
use spot_sim::rhythm::Bursts;
use spot_sim::script::{Load, Rate, Share, Span};
use spot_sim::{Event, Scripted};

const MEDIA: Vmid = Vmid(310);
/// Every built-in home has this guest.
const DESKTOP: Vmid = Vmid(101);
const LONGEST_USE: Duration = Duration::from_hours(1);

pub fn guest(disks: &Value, host: &str) -> Value {
    json!({ "vmid": MEDIA, "kind": "ct", "name": "media", "host": host, "onboot": true,
            "memory_mib": 512, "disks": disks })
}

/// The key `guests` with the rule of the media server as its first.
pub fn rule(host: &str, random: &mut Rng) -> String {
    let forms = [
        "wait",
        "{ cpu: 20%, quiet_for: 5m }",
        "{ traffic: 20 kB/s }",
        "{ when: streams > 0 }",
        "{ at_most: 40m }",
        "ignore",
    ];
    let in_use = forms[random.usize(..forms.len())];
    format!(
        "guests:\n  - {{ match: {{ name: media }}, prefer: [{host}], otherwise: shutdown, \
         in_use: {in_use} }}\n"
    )
}

/// Uses and spikes, all of which have ended `within` this time.
pub fn loads(seed: u64, within: Duration) -> Vec<Scripted> {
    let mut random = Rng::with_seed(seed ^ 0xf11_3000);
    let mut lines = Vec::new();
    for _ in 0..random.usize(2..=5) {
        let guest = Some(if random.u8(..4) == 0 { DESKTOP } else { MEDIA });
        let begins =
            Duration::from_secs(random.u64(..within.saturating_sub(LONGEST_USE).as_secs()));
        let lasts = if random.u8(..4) == 0 { 60 } else { random.u64(600..LONGEST_USE.as_secs()) };
        let every = Span(Duration::from_mins(4));
        let lasting = Span(Duration::from_mins(1));
        let bursts = random.bool().then_some(Bursts { every, lasting });

        let busy = Load {
            guest,
            cpu: Some(Share(0.5)),
            network: Some(Rate(400_000)),
            bursts,
            ..Load::default()
        };
        let quiet =
            Load { guest, cpu: Some(Share(0.01)), network: Some(Rate(0)), ..Load::default() };

        lines.push(Scripted::after(begins, Event::Load(busy)));
        lines.push(Scripted::after(begins + Duration::from_secs(lasts), Event::Load(quiet)));
    }
    lines
}
