//! Episodes in which the owner works on guests, edits the policy, or gives a command.

use std::time::Duration;

use fastrand::Rng;
use serde_json::{Value, json};
use spot_model::Vmid;

use crate::diary::{Cause, Subject};
use crate::exceptions::{COMMAND_COMES_FIRST, START_AT_BOOT, STOPPED_BY_OWNER};
use crate::home::{self, Access, Host, PHOTOS, Shape, Window, list, pick};
use crate::house::{House, written};
use crate::owner::{self, HOLIDAY, OWNER, come_back, sit_down};
use crate::periods::{NEVER, hours, minutes, seconds};

/// Taken while a guest is stopped, renamed or replaced.
const GUESTS: &str = "guests";
/// How the name of a container begins that the owner only tries.
const TRIAL: &str = "trial";

/// A guest that stays on its host, and that host.
fn some_guest(house: &House, random: &mut Rng) -> (Vmid, Host) {
    let mut guests: Vec<Vmid> = house
        .home
        .apps
        .iter()
        .filter(|app| app.access != Access::Knock)
        .map(|app| app.guest)
        .chain([PHOTOS])
        .collect();
    if house.home.has_nas {
        guests.extend([house.nas.get(); 2]);
    }

    let guest = pick(random, &guests);
    (guest, house.diary().host_of[&guest])
}

/// The manual gives a guest that is started by hand in a window or a lease the time of a lease.
fn started_by_hand(house: &House, host: Host) {
    house.diary().by_hand.push((host, house.next(owner::LEASE)));
}

pub async fn restart_guest(house: &House, random: &mut Rng) -> Option<()> {
    let (guest, host) = some_guest(house, random);
    let _guests = house.take(GUESTS)?;
    let _owner = sit_down(house, host).await?;
    if !house.runs(guest) {
        return None;
    }

    let length = seconds(random.u64(20..480));
    house.excuse(STOPPED_BY_OWNER, Subject::Guest(guest), house.next(length + minutes(2)));
    house.happen(json!({ "stop_guest": guest }));
    house.wait(length).await;
    house.happen(json!({ "start_guest": guest }));
    house.diary().guest_starts.push((host, house.now()));
    Some(())
}

/// A guest is stopped for a repair that takes hours.
pub async fn stop_guest(house: &House, random: &mut Rng) -> Option<()> {
    let (guest, host) = some_guest(house, random);
    let _guests = house.take(GUESTS)?;
    let owner = sit_down(house, host).await?;
    if !house.runs(guest) {
        return None;
    }
    drop(owner);

    let subject = Subject::Guest(guest);
    let stopped = house.now();
    // Those that need the NAS may be reported as waiting for it.
    let _missed = (guest == house.nas.get()).then(|| house.trouble(Cause::Harmless, subject));
    let excuse = house.diary().excused.len();
    house.excuse(STOPPED_BY_OWNER, subject, stopped..NEVER);
    house.happen(json!({ "stop_guest": guest }));
    house.wait(minutes(random.u64(30..600))).await;

    let _owner = come_back(house, host).await;
    // PVE refuses to start a guest that is being backed up.
    house
        .until(hours(1), || house.world().guest(guest).is_none_or(|found| found.lock.is_none()))
        .await;

    let first = if guest == house.nas.get() { home::NAS } else { guest };
    let last_run = house.diary().times_up(subject).find(|run| run.start > stopped);
    if let Some(run) = last_run
        && house.keys_of(first)["onboot"] == true
    {
        house.excuse(START_AT_BOOT, subject, run.start..house.now());
    }
    // A new request at a door wants the guest again.
    if house.home.apps.iter().all(|app| app.guest != guest || app.access == Access::Window) {
        house.diary().unwanted.push((guest, stopped..house.now()));
    }

    if !house.runs(guest) {
        house.happen(json!({ "start_guest": guest }));
        started_by_hand(house, host);
    }
    house.diary().excused[excuse].2.end = house.now() + minutes(5);
    Some(())
}

/// Restores or clones a guest under a new number. A restored one keeps its name and MAC address.
async fn copy(house: &House, original: Vmid, is_clone: bool) -> Option<Vmid> {
    let mut keys = house.keys_of(original);
    let copy = house.unused_vmid();
    let name = house.world().guest(original)?.name.clone();
    keys["name"] = json!(if is_clone { format!("Copy-of-{name}") } else { name });
    keys["vmid"] = json!(copy);
    keys["onboot"] = json!(false);
    keys["state"] = json!("stopped");
    keys["lock"] = json!("create");
    keys["config"] = json!({});
    if let Some(mac) = house.world().mac_of(original)
        && !is_clone
    {
        let card = if keys["kind"] == "vm" { "virtio" } else { "name=eth0,hwaddr" };
        keys["config"]["net0"] = json!(format!("{card}={mac},bridge=vmbr0"));
    }

    house.happen(json!({ "create_guest": keys }));
    house.wait(minutes(6)).await;
    house.happen(json!({ "unlock_guest": copy }));
    Some(copy)
}

/// Keeps a guest that nobody wants to run for some time, and deletes it.
async fn keep_stopped(house: &House, guest: Vmid, host: Host, random: &mut Rng) {
    house.diary().unwanted.push((guest, house.now()..NEVER));
    house.wait(hours(random.u64(2..100))).await;
    let _owner = come_back(house, host).await;
    house.happen(json!({ "delete_guest": guest }));
}

pub async fn copy_guest(house: &House, random: &mut Rng) -> Option<()> {
    let (original, host) = some_guest(house, random);
    let owner = sit_down(house, host).await?;
    let copy = copy(house, original, home::chance(random, 30)).await?;
    drop(owner);

    keep_stopped(house, copy, host, random).await;
    Some(())
}

/// The NAS is replaced by its restored backup.
pub async fn replace_nas(house: &House, random: &mut Rng) -> Option<()> {
    let old = house.nas.get();
    let host = house.home.media_host();
    let guests = house.take(GUESTS)?;
    if !house.home.has_nas {
        return None;
    }
    let owner = sit_down(house, host).await?;
    if !house.runs(old) {
        return None;
    }

    let work = house.next(minutes(10));
    house.excuse(STOPPED_BY_OWNER, Subject::Guest(old), work.clone());
    house.happen(json!({ "stop_guest": old }));

    let new = copy(house, old, false).await?;
    house.excuse(STOPPED_BY_OWNER, Subject::Guest(new), work);
    if house.keys_of(home::NAS)["onboot"] == true {
        for (guest, onboot) in [(old, "0"), (new, "1")] {
            house
                .happen(json!({ "configure": { "guest": guest, "config": { "onboot": onboot } } }));
        }
    }

    house.happen(json!({ "start_guest": new }));
    started_by_hand(house, host);
    house.nas.set(new);
    if house.home.is_from_setup {
        house.edit_policy(|policy| renumber(&mut policy["guests"], old, new));
    }

    drop((owner, guests));
    keep_stopped(house, old, host, random).await;
    Some(())
}

/// `spot setup` names guests by their numbers.
fn renumber(rules: &mut Value, old: Vmid, new: Vmid) {
    match rules {
        Value::Array(items) => items.iter_mut().for_each(|item| renumber(item, old, new)),
        Value::Object(keys) => keys.values_mut().for_each(|value| renumber(value, old, new)),
        number if *number == old.0 => *number = json!(new),
        _ => {}
    }
}

/// The owner tries a new container for some days, and writes no rule for it.
pub async fn create_guest(house: &House, random: &mut Rng) -> Option<()> {
    let host = pick(random, &house.home.sleepers);
    let owner = sit_down(house, host).await?;

    let guest = house.unused_vmid();
    let mut keys = home::guest(guest, "ct", &format!("{TRIAL}{guest}"), host);
    keys["state"] = json!("stopped");
    house.happen(json!({ "create_guest": keys }));
    house.wait(minutes(2)).await;
    house.happen(json!({ "start_guest": guest }));
    started_by_hand(house, host);
    drop(owner);

    let ends = house.now() + hours(random.u64(24..150));
    let mut stays = (!house.home.has_rule_for_all)
        .then(|| house.trouble(Cause::CannotSleep, Subject::Host(host)));
    let is_its_rule = |rule: &Value| rule["match"]["vmid"][0] == guest.0;
    if house.until(ends - house.now(), || is_its_rule(&house.policy()["guests"][0])).await {
        stays.take();
    }
    house.wait(ends.saturating_sub(house.now())).await;

    let _owner = come_back(house, host).await;
    house.happen(json!({ "stop_guest": guest }));
    house.happen(json!({ "delete_guest": guest }));
    house.edit_policy(|policy| list(&mut policy["guests"]).retain(|rule| !is_its_rule(rule)));
    Some(())
}

/// Whether such a container keeps `host` on.
pub fn is_held_by_trial(house: &House, host: Host) -> bool {
    !house.home.has_rule_for_all
        && house.suffers(host, &[Cause::CannotSleep])
        && house
            .world()
            .guests()
            .any(|guest| guest.host.as_str() == host && guest.name.starts_with(TRIAL))
}

/// A guest gets another name, and some minutes later the policy has it too.
pub async fn rename_guest(house: &House, random: &mut Rng) -> Option<()> {
    let (guest, host) = some_guest(house, random);
    let _guests = house.take(GUESTS)?;
    let _owner = sit_down(house, host).await?;

    let old = house.world().guest(guest)?.name.clone();
    let new = format!("{old}x");
    house.happen(json!({ "configure": { "guest": guest, "config": { "name": new } } }));
    house.wait(minutes(random.u64(1..5))).await;

    house.edit_policy(|policy| {
        for rule in list(&mut policy["guests"]) {
            for place in ["/match/name", "/needs/0"] {
                if let Some(name) = rule.pointer_mut(place).filter(|name| **name == old) {
                    *name = json!(new);
                }
            }
        }
    });
    Some(())
}

/// A host gets other hours, sometimes after a mistake that the owner hears of only by a warning.
pub async fn change_hours(house: &House, random: &mut Rng) -> Option<()> {
    let _owner = house.take(OWNER)?;
    if home::chance(random, 25) {
        let _mistake = house.trouble(Cause::Harmless, Subject::Home);
        house.tell_spot(json!({ "policy": { "timezone": "Europe/Berlni" } }));
        owner::when_warned(house, Subject::Home, house.now(), random).await;
    }

    let host = pick(random, &house.home.sleepers);
    let window = Window::draw(random);
    // A window that closes early is announced like the end of a lease.
    house.diary().by_hand.push((host, house.next(minutes(30))));
    house.set_window(host, Some(window));
    Some(())
}

pub async fn lease(house: &House, random: &mut Rng) -> Option<()> {
    let host = pick(random, &house.home.sleepers);
    let _owner = house.take(OWNER)?;
    if house.is_paused(host) {
        return None;
    }
    owner::lease(house, host, minutes(random.u64(30..400))).await
}

pub async fn test_wake(house: &House, random: &mut Rng) -> Option<()> {
    let host = pick(random, &house.home.sleepers);
    let _hardware = house.take(host)?;
    let _owner = sit_down(house, host).await?;
    owner::test_wake(house, host).await;
    Some(())
}

/// The owner runs `spot down` and goes to bed. With equal votes the other host must be on for that.
pub async fn early_night(house: &House, random: &mut Rng) -> Option<()> {
    let host = pick(random, &house.home.sleepers);
    let is_in_order =
        |host: Host| house.is_up(host) && !house.is_taken(host) && !house.is_paused(host);
    let can_be_spared = house.home.shape != Shape::Stock || host == "host3" && is_in_order("host2");
    let is_possible = is_in_order(host) && can_be_spared && !house.is_taken("runner");
    let _asleep = house.take(OWNER)?;
    if !is_possible {
        return None;
    }

    house.tell_spot(json!({ "down": host, "yes": true }));
    owner::out_of_service(house, host, house.home.boot[host]);
    let asleep = house.next(house.skip_window(host).max(minutes(15)));

    // The command may have to wait for a guest that uses a storage of the host.
    house.until(hours(2), || !house.is_up(host)).await;
    house.excuse(COMMAND_COMES_FIRST, Subject::Host(host), asleep.start..house.now());
    house.wait(asleep.end.saturating_sub(house.now())).await;
    Some(())
}

/// The household is away, and keeps off the hosts that the quorum can do without.
pub async fn holiday(house: &House, random: &mut Rng) -> Option<()> {
    let hosts = &house.home.sleepers[usize::from(house.home.shape == Shape::Stock)..];
    let is_in_order = house.home.sleepers.iter().all(|host| !house.is_taken(host));
    let _away = house.take(HOLIDAY)?;
    if !is_in_order || house.is_taken(OWNER) {
        return None;
    }

    let length = hours(random.u64(10..100));
    house.tell_spot(json!({ "down": hosts, "for": written(length), "yes": true }));
    for host in hosts {
        house.diary().pauses.push((host, house.next(length)));
        owner::out_of_service(house, host, length + house.home.boot[host]);
    }
    house.wait(length).await;
    Some(())
}

/// What is true of the home from its first minute.
pub async fn move_in(house: &House) -> Option<()> {
    for host in home::HOSTS {
        owner::button_lease(house, host, Duration::ZERO);
    }
    Some(())
}
