//! Episodes in which hosts are updated, repaired, or fail. Each takes its host by name, so that one
//! host has one defect at a time.

use std::time::Duration;

use fastrand::Rng;
use serde_json::json;

use crate::diary::{Cause, Subject, host_named};
use crate::exceptions::{AFTER_A_POWER_CUT, DOUBTFUL_CLOCK};
use crate::home::{Host, OFFICE, Shape, chance, pick};
use crate::house::{House, OpenTrouble, written};
use crate::owner::{self, OWNER, sit_down, when_free, when_warned};
use crate::periods::{NEVER, hours, minutes, seconds};

const BATTERY_LASTS: Duration = minutes(25);

async fn drain(house: &House, host: Host) {
    house.tell_spot(json!({ "drain": host, "yes": true }));
    house.want(host, minutes(90));
    owner::out_of_service(house, host, minutes(80));
    house.wait(minutes(20)).await;
}

async fn wait_for_boot(house: &House, host: Host) {
    house.wait(minutes(2)).await;
    house.until(minutes(20), || house.is_up(host)).await;
}

/// The trouble that lasts while the owner has `host` down: an outage if the quorum needs its vote.
fn absence(house: &House, host: Host) -> OpenTrouble<'_> {
    let costs_quorum = match house.home.shape {
        Shape::Stock => house.home.sleepers.iter().any(|host| !house.is_up(host)),
        Shape::Reference | Shape::Pair | Shape::Single => false,
    };
    if costs_quorum {
        house.trouble(Cause::Outage, Subject::Home)
    } else {
        house.trouble(Cause::Restart, Subject::Host(host))
    }
}

/// An update with a reboot, with or without the drain of the recipe. Some break Wake-on-LAN.
pub async fn update(house: &House, random: &mut Rng) -> Option<()> {
    let host = pick(random, &house.home.sleepers);
    let hardware = house.take(host)?;
    let owner = sit_down(house, host).await?;

    house.happen(json!({ "task": { "host": host, "kind": "aptupdate", "for": "3m" } }));
    house.wait(minutes(4)).await;
    install_qemu(house, host);
    let drains = random.bool();
    if drains {
        drain(house, host).await;
    }

    let subject = Subject::Host(host);
    let since = house.now();
    let defect = chance(random, 20).then(|| {
        let wol = pick(random, &["disarmed", "unsupported"]);
        house.happen(json!({ "ethtool": { "host": host, "wol": wol, "for_good": true } }));
        let cause =
            if house.home.shows_cards { Cause::ShownWakeFault } else { Cause::HiddenWakeFault };
        house.trouble(cause, subject)
    });

    let away = absence(house, host);
    owner::renew_button_lease(house, host, minutes(10));
    house.happen_after(seconds(random.u64(..30)), json!({ "reboot": host }));
    wait_for_boot(house, host).await;
    drop(away);
    if drains {
        house.wait(minutes(5)).await;
        house.tell_spot(json!({ "undrain": host }));
    }
    drop(owner);

    let defect = defect?;
    when_warned(house, subject, since, random).await;
    let owner = when_free(house).await;
    house.happen(json!({ "ethtool": { "host": host, "wol": "armed", "for_good": true } }));
    drop((defect, owner, hardware));
    if !house.is_up(host) {
        after_failed_wake(house, host).await;
    }
    Some(())
}

/// An update brings the newest QEMU, of which there are three a year.
fn install_qemu(house: &House, host: Host) {
    let release = house.now().as_secs() / hours(24 * 122).as_secs();
    let version = format!("{}.{}", 10 + release / 3, release % 3);
    house.happen(json!({ "upgrade_qemu": { "host": host, "version": version } }));
}

/// A VM that was started on an updated host cannot migrate to an older one. After a warning, the
/// owner updates that host too.
pub async fn follow_machine_versions(house: &House) -> Option<()> {
    let own_host = *house.diary().host_of.get(&OFFICE)?;
    let outdated = || {
        let world = house.world();
        let needed = world.guest(OFFICE)?.qemu;
        ["host1", own_host]
            .into_iter()
            .find(|name| world.host(&(*name).into()).is_some_and(|host| host.qemu < needed))
    };

    loop {
        house.until(NEVER, || outdated().is_some()).await;
        let host = outdated()?;
        let since = house.now();
        let _trouble = if host == own_host {
            house.trouble(Cause::Harmless, Subject::Guest(OFFICE))
        } else {
            house.trouble(Cause::CannotSleep, Subject::Host(own_host))
        };

        let is_warned = || house.diary().was_warned(Subject::Guest(OFFICE), &(since..NEVER));
        let is_over = || outdated() != Some(host);
        house.until(NEVER, || is_over() || is_warned()).await;
        let _hardware = house.take(own_host);
        if !house.until(hours(5), is_over).await {
            install_qemu(house, host);
        }
    }
}

/// The owner switches a repaired host on. It stays on for safety until it has passed a test wake.
async fn after_failed_wake(house: &House, host: Host) {
    owner::switch_on(house, host);
    let _unproven = house.trouble(Cause::CannotSleep, Subject::Host(host));
    wait_for_boot(house, host).await;
    house
        .until(NEVER, || {
            !house.is_up(host) && !house.is_taken(host) && owner::is_usable(house, host)
        })
        .await;
}

/// The host is drained and opened, for a new disk or for a new card with another MAC address.
pub async fn replace_part(house: &House, random: &mut Rng) -> Option<()> {
    let host = pick(random, &house.home.sleepers);
    let _hardware = house.take(host)?;
    let owner = sit_down(house, host).await?;

    drain(house, host).await;
    let away = absence(house, host);
    house.happen(json!({ "press": host }));
    house.wait(minutes(random.u64(15..35))).await;

    let mac = format!("a8:a1:59:01:{:02x}:{:02x}", random.u8(..), random.u8(..));
    let subject = Subject::Host(host);
    let since = house.now();
    let defect = random.bool().then(|| {
        house.happen(json!({ "change_mac": { "host": host, "mac": mac } }));
        house.trouble(Cause::ShownWakeFault, subject)
    });

    owner::switch_on(house, host);
    wait_for_boot(house, host).await;
    if defect.is_none() && house.home.has_pools {
        house.happen(json!({ "zpool": { "host": host, "does": "resilver" } }));
    }
    house.wait(minutes(5)).await;
    house.tell_spot(json!({ "undrain": host }));
    drop((away, owner));

    let defect = defect?;
    when_warned(house, subject, since, random).await;
    let _owner = when_free(house).await;
    house.edit_policy(|policy| policy["hosts"][host]["mac"] = json!(mac));
    drop(defect);
    owner::test_wake(house, host).await;
    Some(())
}

/// A host waits for a spare part for days. The owner drains it as the manual says, or only shuts it
/// down and unplugs it.
pub async fn long_repair(house: &House, random: &mut Rng) -> Option<()> {
    let host = pick(random, &house.home.sleepers);
    let is_in_order = house.home.sleepers.iter().all(|host| !house.is_taken(host));
    let hardware = house.take(host)?;
    if !is_in_order {
        return None;
    }

    let owner = sit_down(house, host).await?;
    let length = hours(random.u64(24..96));
    if house.home.shape == Shape::Single || random.bool() {
        drain(house, host).await;
        house.happen(json!({ "press": host }));
        house.diary().repairs.push((host, house.next(length)));
        house.diary().pauses.push((host, house.next(length)));
        owner::out_of_service(house, host, length + minutes(30));
        drop(owner);
        house.wait(length).await;
        owner::switch_on(house, host);
        wait_for_boot(house, host).await;
        house.tell_spot(json!({ "undrain": host }));
    } else {
        let unplugged = house.trouble(Cause::Unreachable, Subject::Host(host));
        owner::needs_stand_in(house, host, length);
        house.happen_after(minutes(10), json!({ "cut": host }));
        house.happen_after(length, json!({ "switch_on": host }));
        owner::shut_down(house, host, owner).await;
        drop((unplugged, hardware));
        after_failed_wake(house, host).await;
    }
    Some(())
}

/// No time server is reached for hours. That costs nothing unless the machine of `spot` reboots.
pub async fn lose_internet(house: &House, random: &mut Rng) -> Option<()> {
    let _line = house.take("internet")?;
    let offline = house.next(hours(random.u64(2..40)));
    house.happen(json!({ "clock_state": "unsynchronised" }));
    if house.until(offline.end - offline.start, || house.spot_rebooted.get() >= offline.start).await
    {
        let _told = house.trouble(Cause::Harmless, Subject::Home);
        house.excuse(DOUBTFUL_CLOCK, Subject::Home, house.now()..offline.end + minutes(30));
        house.wait(offline.end.saturating_sub(house.now())).await;
    }
    house.happen(json!({ "clock_state": "synchronised" }));
    Some(())
}

/// A power supply dies, and a new one takes up to two days.
pub async fn die(house: &House, random: &mut Rng) -> Option<()> {
    let host = pick(random, &house.home.sleepers);
    let hardware = house.take(host)?;
    if house.is_taken(OWNER) {
        return None;
    }

    let dead = house.trouble(Cause::Unreachable, Subject::Host(host));
    house.happen(json!({ "cut": host }));
    when_warned(house, Subject::Host(host), house.now(), random).await;
    house.wait(hours(random.u64(..40))).await;

    drop((when_free(house).await, dead, hardware));
    after_failed_wake(house, host).await;
    Some(())
}

/// Somebody pulls the plug of a running host, and puts it back.
pub async fn pull_plug(house: &House, random: &mut Rng) -> Option<()> {
    let host = pick(random, &house.home.sleepers);
    let _hardware = house.take(host)?;
    if !house.is_up(host) || house.is_taken(OWNER) {
        return None;
    }

    let subject = Subject::Host(host);
    let since = house.now();
    let lost = house.trouble(Cause::Unreachable, subject);
    let left_off =
        (house.home.shape == Shape::Single).then(|| house.trouble(Cause::LeftOff, subject));

    house.happen(json!({ "cut": host }));
    house.wait(minutes(random.u64(4..15))).await;
    house.happen(json!({ "mains_back": host }));
    let _lost = left_off.is_none().then_some(lost);

    let is_warned = || house.diary().was_warned(subject, &(since..NEVER));
    house.until(NEVER, || house.is_up(host) || is_warned()).await;
    house.until(minutes(random.u64(60..600)), || house.is_up(host)).await;
    // Nobody can tell a host that starts with its power from one whose button was pressed.
    owner::switch_on(house, host);
    Some(())
}

/// The API of a running host stops, until the owner restarts it.
pub async fn lose_api(house: &House, random: &mut Rng) -> Option<()> {
    let host = pick(random, &house.home.sleepers);
    let _hardware = house.take(host)?;
    if !house.is_up(host) || house.is_taken(OWNER) {
        return None;
    }

    let _silent = house.trouble(Cause::Unreachable, Subject::Host(host));
    // No host may be powered off without a fresh report of every member.
    let _kept_on: Vec<_> = house
        .home
        .boot
        .keys()
        .filter(|other| **other != host)
        .map(|other| house.trouble(Cause::CannotSleep, Subject::Host(other)))
        .collect();

    house.happen(json!({ "api_down": { "host": host, "for": "9000h" } }));
    when_warned(house, Subject::Host(host), house.now(), random).await;
    house.happen(json!({ "api_down": { "host": host, "for": "1s" } }));
    // A standalone host that answers again looks as if it had been switched on.
    house.diary().by_hand.push((host, house.next(owner::LEASE)));
    Some(())
}

pub async fn power_cut(house: &House, random: &mut Rng) -> Option<()> {
    let _dark = house.take(OWNER)?;
    let _outage = house.trouble(Cause::Outage, Subject::Home);
    let length = seconds(pick(random, &[20, 180, 600, 3600]) + random.u64(..60));
    if !house.home.has_ups {
        black_out(house, length, random).await;
        return Some(());
    }

    house.tell_spot(json!({ "signal": { "mains": "battery" } }));
    house.wait(length.min(BATTERY_LASTS)).await;
    house.tell_spot(json!({ "signal": { "mains": "online" } }));
    if length > BATTERY_LASTS {
        black_out(house, length - BATTERY_LASTS, random).await;
    }

    // Hosts that are off are woken only after a quarter of an hour on mains power.
    house.wait(minutes(15)).await;
    Some(())
}

/// Everything is without power for this time.
async fn black_out(house: &House, length: Duration, random: &mut Rng) {
    if length > minutes(30) {
        house.excuse(AFTER_A_POWER_CUT, Subject::Home, house.next(length + hours(1)));
    }

    let mut hosts: Vec<Host> =
        house.world().hosts().map(|host| host_named(host.name.as_str())).collect();
    hosts.extend(house.world().machines().map(|machine| host_named(machine.name.as_str())));
    for host in hosts {
        let is_dead = house.suffers(host, &[Cause::Unreachable]) && !house.is_up(host);
        if !house.home.starts_with_power(host) {
            house.forces_off(host);
        }
        if !is_dead && !house.is_under_repair(host) {
            owner::renew_button_lease(house, host, length + minutes(10));
            house.happen(json!({ "cut": host }));
            house.happen_after(length, json!({ "mains_back": host }));
        }
    }

    let down = length + seconds(random.u64(50..90));
    house.reboot_spot(down);
    house.wait(down + minutes(5)).await;
}

/// `spot` is updated, or the host that is always on is, with a reboot.
pub async fn restart_spot(house: &House, random: &mut Rng) -> Option<()> {
    let _owner = house.take(OWNER)?;
    if house.home.shape != Shape::Single && chance(random, 25) {
        let _outage = house.trouble(Cause::Outage, Subject::Home);
        install_qemu(house, "host1");
        house.happen(json!({ "reboot": "host1" }));
        house.reboot_spot(seconds(150));
        wait_for_boot(house, "host1").await;
    } else {
        house.tell_spot(json!({ "service_down": written(seconds(random.u64(2..60))) }));
    }
    Some(())
}

/// The HA manager's balancer moves its guest back to the empty host, until the owner stops that.
pub async fn balance(house: &House, random: &mut Rng) -> Option<()> {
    let guest = house.home.ha_guest?;
    let host = house.home.media_host();
    let _hardware = house.take(host)?;
    let _undone = house.trouble(Cause::CannotSleep, Subject::Host(host));

    let ends = house.now() + hours(random.u64(12..30));
    let has_left = || {
        house.is_up(host)
            && house.world().guest(guest).is_some_and(|found| found.host.as_str() != host)
    };
    while house.now() < ends && house.until(ends - house.now(), has_left).await {
        house.wait(minutes(3)).await;
        if has_left() {
            house.happen(json!({ "relocate": { "guest": guest, "to": host } }));
            house.wait(minutes(2)).await;
        }
    }

    // A sleep that was given up is tried again after a day.
    house.want(host, hours(24));
    Some(())
}
