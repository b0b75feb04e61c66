//! A desktop VM that is hibernated with its host. It is part of the nightly backup, its disk may be
//! on another host that sleeps, and `spot` is often restarted while it is hibernated.

use fastrand::Rng;
use serde_json::json;
use spot_model::Vmid;

use crate::home::{Home, Host, PHOTOS, Shape, chance, guest, list};
use crate::house::{House, written};
use crate::owner::OWNER;
use crate::periods::seconds;

/// It runs in the windows of the media host.
pub const DESKTOP: Vmid = Vmid(170);

#[derive(Clone, Copy)]
pub struct Desktop {
    /// The host that serves its disk, unless that is local.
    pub storage_host: Option<Host>,
}

/// Gives half of the homes a desktop.
pub fn add_desktop(home: &mut Home, random: &mut Rng) {
    if !chance(random, 50) {
        return;
    }

    let host = home.media_host();
    let mut desktop = guest(DESKTOP, "vm", "desktop", host);
    desktop["onboot"] = json!(chance(random, 25));

    // Only in this shape can two hosts sleep together.
    let storage_host = (home.shape == Shape::Reference).then(|| home.game_host());
    if let Some(server) = storage_host {
        desktop["disks"][0]["storage"] = json!("san");
        add_storage(home, server);
    }

    let rule = json!({
        "match": { "vmid": [DESKTOP] }, "prefer": [host],
        "otherwise": { "hibernate": { "else": "shutdown" } },
    });
    list(&mut home.story["guests"]).push(desktop);
    list(&mut home.story["policy"]["guests"]).insert(0, rule);

    // The job succeeds only if it backs up both guests.
    if home.backup.is_some() {
        home.story["backups"][0]["vmid"] = json!(format!("{PHOTOS},{DESKTOP}"));
    }
    home.desktop = Some(Desktop { storage_host });
}

fn add_storage(home: &mut Home, server: Host) {
    let storage = json!({ "name": "san", "kind": "iscsi", "shared": true, "served_by": server });
    list(&mut home.story["storages"]).push(storage);
    home.story["policy"]["hosts"][server]["serves"] =
        json!([{ "storage": "san", "busy_when": "guests" }]);
}

/// A restart makes `spot` forget the configuration that it read while the desktop ran.
pub async fn restart_while_hibernated(house: &House, random: &mut Rng) -> Option<()> {
    let _owner = house.take(OWNER)?;
    if !house.world().guest(DESKTOP)?.hibernated {
        return None;
    }

    let length = seconds(random.u64(2..60));
    house.tell_spot(json!({ "service_down": written(length) }));
    house.wait(length).await;
    Some(())
}
