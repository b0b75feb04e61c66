//! The owner, who does one thing at a time, looks only at warnings, and follows their remedies
//! some hours later.

use std::time::Duration;

use fastrand::Rng;
use serde_json::{Value, json};
use spot_model::Vmid;

use crate::chores::is_held_by_trial;
use crate::diary::{Cause, Subject, Use, Warning, host_named};
use crate::exceptions::{
    COMMAND_COMES_FIRST, DOWN_WITH_ITS_HOST, ON_FOR_SAFETY, SHUT_DOWN_BY_OWNER,
};
use crate::hibernation::DESKTOP;
use crate::home::{Host, Shape, list};
use crate::house::{House, Taken, written};
use crate::idle_guests;
use crate::periods::{NEVER, hours, minutes};
use crate::remedies::{commands, merge, policy_lines};

pub const OWNER: &str = "owner";
pub const HOLIDAY: &str = "holiday";
/// The default length of a lease.
pub const LEASE: Duration = hours(4);
/// After this time, a window and a backup have shown whether a remedy has helped.
const HELPS_WITHIN: Duration = hours(26);

pub fn is_usable(house: &House, host: Host) -> bool {
    !house.is_under_repair(host)
        && !house.suffers(
            host,
            &[Cause::Outage, Cause::Unreachable, Cause::HiddenWakeFault, Cause::LeftOff],
        )
}

/// Waits until the owner is at home, and has nothing else to do.
pub async fn when_free(house: &House) -> Option<Taken<'_>> {
    house.until(NEVER, || !house.is_taken(OWNER) && !house.is_taken(HOLIDAY)).await;
    house.take(OWNER)
}

/// Waits for a warning about `subject`, and then for some hours.
pub async fn when_warned(house: &House, subject: Subject, since: Duration, random: &mut Rng) {
    house.until(NEVER, || house.diary().was_warned(subject, &(since..NEVER))).await;
    house.wait(minutes(random.u64(60..600))).await;
}

/// Waits for a host that was asked for, which is a use like any other.
pub async fn wait_for(house: &House, host: Host) -> Option<()> {
    let asked = house.now();
    // A host that is about to shut down still looks up.
    house.wait(minutes(1)).await;
    let is_up = house.until(house.home.boot[host] + minutes(5), || house.is_up(host)).await;

    let subject = Subject::Host(host);
    let waited = asked..house.now();
    house.diary().uses.push(Use { subject, host, needs: None, waited, cut_off: None });
    is_up.then_some(())
}

pub async fn lease(house: &House, host: Host, length: Duration) -> Option<()> {
    house.tell_spot(json!({ "up": host, "for": written(length), "yes": true }));
    house.diary().by_hand.push((host, house.next(length)));
    wait_for(house, host).await
}

/// The owner begins some work on `host`, and wakes it unless its window is open.
pub async fn sit_down(house: &House, host: Host) -> Option<Taken<'_>> {
    let is_possible = is_usable(house, host) && !house.is_paused(host) && !house.is_taken(HOLIDAY);
    let owner = house.take(OWNER)?;
    if !is_possible {
        return None;
    }

    if !house.is_up(host) || !house.is_in_window(host, minutes(45)) {
        lease(house, host, hours(1)).await?;
        house.wait(minutes(5)).await;
    }
    house.is_up(host).then_some(owner)
}

/// The same for work that must be finished, however long the host is away.
pub async fn come_back(house: &House, host: Host) -> Taken<'_> {
    loop {
        match sit_down(house, host).await {
            Some(owner) => return owner,
            None => house.wait(hours(2)).await,
        }
    }
}

pub fn switch_on(house: &House, host: Host) {
    house.happen(json!({ "switch_on": host }));
    button_lease(house, host, minutes(10));
}

/// The owner shuts `host` down at the machine. This ends when the host is on again.
pub async fn shut_down(house: &House, host: Host, hands: Taken<'_>) {
    let is_there =
        |vmid: &&Vmid| house.world().guest(**vmid).is_some_and(|guest| guest.host.as_str() == host);
    let stranded: Vec<_> =
        house.home.movers.iter().filter(is_there).map(|guest| Subject::Guest(*guest)).collect();
    let _missed: Vec<_> =
        stranded.iter().map(|guest| house.trouble(Cause::Harmless, *guest)).collect();
    // A warning that the desktop cannot start without its disk is true.
    let serves_desktop =
        house.home.desktop.is_some_and(|desktop| desktop.storage_host == Some(host));
    let _without_disk =
        serves_desktop.then(|| house.trouble(Cause::Harmless, Subject::Guest(DESKTOP)));

    house.happen(json!({ "press": host }));
    house.skip_window(host);
    house.excuse(SHUT_DOWN_BY_OWNER, Subject::Host(host), house.next(hours(12) + minutes(15)));
    let pause = house.diary().pauses.len() - 1;
    let first = house.now();
    for guest in &stranded {
        house.excuse(DOWN_WITH_ITS_HOST, *guest, first..NEVER);
    }

    house.wait(minutes(10)).await;
    drop(hands);
    house.until(NEVER, || house.is_up(host)).await;

    let mut diary = house.diary();
    diary.pauses[pause].1.end = diary.pauses[pause].1.end.min(house.now());
    for (.., period) in diary.excused.iter_mut().filter(|(.., period)| *period == (first..NEVER)) {
        period.end = house.now() + minutes(15);
    }
}

/// The lease of a host that was switched on, and will have booted within this time.
pub fn button_lease(house: &House, host: Host, boots_within: Duration) {
    let lease = house.next(boots_within + LEASE);
    house.diary().button_leases.insert(host, lease.end);
    house.diary().by_hand.push((host, lease));
}

/// The manual says that this lease starts over if the host reboots.
pub fn renew_button_lease(house: &House, host: Host, boots_within: Duration) {
    let is_running = house.diary().button_leases.get(host) > Some(&house.now());
    if is_running {
        button_lease(house, host, boots_within);
    }
}

/// A command takes `host` out of service for this time, in which another one may have to vote.
pub fn out_of_service(house: &House, host: Host, length: Duration) {
    house.excuse(COMMAND_COMES_FIRST, Subject::Host(host), house.next(length));
    needs_stand_in(house, host, length);
}

pub fn needs_stand_in(house: &House, host: Host, length: Duration) {
    if house.home.shape == Shape::Stock {
        let other = if host == "host2" { "host3" } else { "host2" };
        house.excuse(ON_FOR_SAFETY, Subject::Host(other), house.next(length + hours(1)));
    }
}

/// If a lease is in the way, the owner ends it as the refusal says.
pub async fn test_wake(house: &House, host: Host) {
    let length = house.home.boot[host] + minutes(25);
    let ask = house.prepare(json!({ "test-wake": host, "yes": true }));

    house.refusal.take();
    ask();
    house.want(host, length);
    out_of_service(house, host, length);
    house.wait(minutes(1)).await;

    if let Some(command) =
        house.refusal.take().and_then(|remedy| commands(&remedy).into_iter().next())
    {
        house.tell_spot(command);
        ask();
    }
    house.wait(length - minutes(1)).await;
}

/// Carries out the first line of policy or command in the remedy, if the problem is still listed.
/// What must be repaired by hand is repaired first, by the episode that broke it.
pub async fn follow_remedy(house: &House, warning: Warning, random: &mut Rng) -> Option<()> {
    let key = warning.key();
    let is_gone = || !house.listed.borrow().contains(&key);
    let is_repaired = || house.home.sleepers.iter().all(|host| !house.is_taken(host));

    house.wait(minutes(random.u64(60..600))).await;
    // `spot test-wake` names a guest that cannot leave, and the owner tries again when it is gone.
    let tested = if warning.code == "unproven" { warning.host } else { None };
    let is_held = || tested.is_some_and(|host| is_held_by_trial(house, host));
    house.until(NEVER, || is_repaired() && !is_held()).await;
    let owner = when_free(house).await?;
    // The remedy of `backup_wake` is for work on the host, which is finished by now.
    if is_gone() || warning.code == "backup_wake" {
        return None;
    }

    // A whole rule is quoted as an item of a list.
    let line = policy_lines(&warning.remedy)
        .into_iter()
        .map(|line| line.get(0).cloned().unwrap_or(line))
        .find(Value::is_object);
    match line {
        Some(line) => add_line(house, &warning, line)?,
        None => run(house, commands(&warning.remedy).into_iter().next()?).await?,
    }
    drop(owner);

    if !warning.is_about_the_past()
        && !house.until(HELPS_WITHIN, || is_gone() || !is_repaired()).await
    {
        house.diary().unhelped.push((house.now(), warning));
    }
    Some(())
}

/// Writes a line into the place of the policy to which its key belongs.
fn add_line(house: &House, warning: &Warning, mut line: Value) -> Option<()> {
    match line.as_object()?.keys().next()?.as_str() {
        _ if line.get("name").is_some() => house.edit_policy(|policy| {
            list(&mut policy["policies"]).retain(|other| other["name"] != line["name"]);
            list(&mut policy["policies"]).push(line);
        }),
        "wake" | "inhibit" | "mac" | "boot_within" => {
            let host = warning.host?;
            house.edit_policy(|policy| merge(&mut policy["hosts"][host], &line));
        }
        "match" | "otherwise" | "restart" | "local_disks" => {
            // The household expects a guest that moves to keep running.
            let guest = warning
                .guest
                .or_else(|| guest_in(&warning.sentence))
                .filter(|guest| !house.home.movers.contains(guest))?;
            line["match"] = json!({ "vmid": [guest] });
            house.edit_policy(|policy| {
                let rules = list(&mut policy["guests"]);
                match rules.iter_mut().find(|rule| rule["match"] == line["match"]) {
                    Some(rule) => merge(rule, &line),
                    None => rules.insert(0, line),
                }
            });
        }
        // Any other line would change what the household expects, such as which hosts sleep.
        _ => return None,
    }
    Some(())
}

/// The first guest that a sentence names.
fn guest_in(sentence: &str) -> Option<Vmid> {
    let (_, rest) = sentence.split_once("guest ")?;
    rest.split(|sign: char| !sign.is_ascii_digit()).next()?.parse().ok().map(Vmid)
}

/// Runs a command, unless it would undo what the owner has chosen.
async fn run(house: &House, command: Value) -> Option<()> {
    if let Some(guest) = command.get("learn") {
        // The owner knows which guests nobody uses, and calls no real work idle.
        let vmid = Vmid(guest.as_str()?.parse().ok()?);
        return idle_guests::is_unused(vmid).then(|| house.tell_spot(command));
    }

    let host = command
        .as_object()?
        .values()
        .filter_map(Value::as_str)
        .find(|word| house.home.boot.contains_key(word))
        .map(host_named)?;

    if house.is_paused(host) {
        None
    } else if command.get("test-wake").is_some() {
        test_wake(house, host).await;
        Some(())
    } else {
        match command.get("down") {
            Some(_) => out_of_service(house, host, hours(24)),
            None => house.diary().by_hand.push((host, house.next(LEASE))),
        }
        house.tell_spot(command);
        Some(())
    }
}
