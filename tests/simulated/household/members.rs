//! Episodes in which a fourth host joins the cluster or is retired, as docs/maintenance.md says.
//!
//! With equal votes that host is always on. Beside a host1 that has the majority it sleeps, and
//! host1 gets a further vote. So in both cases the other hosts may sleep as before.

use fastrand::Rng;
use serde_json::json;

use crate::diary::{Cause, Subject, host_named};
use crate::home::{FOURTH_HOST, FOURTH_MAC, Window, list};
use crate::house::{House, Taken, written};
use crate::owner::{self, HOLIDAY, LEASE, OWNER};
use crate::periods::{minutes, seconds};

fn is_member(house: &House) -> bool {
    house.world().host(&FOURTH_HOST.into()).is_some()
}

/// `spot up --all --for 4h`, if all hosts are in order.
async fn wake_all(house: &House) -> Option<Taken<'_>> {
    let mut hosts: Vec<_> =
        house.world().hosts().map(|host| host_named(host.name.as_str())).collect();
    let is_possible = hosts.iter().all(|host| owner::is_usable(house, host));
    let owner = house.take(OWNER)?;
    if !is_possible || house.is_taken(HOLIDAY) {
        return None;
    }

    hosts.retain(|host| house.home.may_sleep(host));
    house.tell_spot(json!({ "up": hosts, "for": written(LEASE), "yes": true }));
    house.diary().by_hand.extend(hosts.iter().map(|host| (*host, house.next(LEASE))));
    for host in hosts {
        owner::wait_for(house, host).await?;
    }
    house.wait(minutes(5)).await;
    Some(owner)
}

/// A simulated service reads the addresses of the hosts only when it starts.
async fn reload(house: &House) {
    house.tell_spot(json!({ "service_down": "2s" }));
    house.wait(seconds(30)).await;
}

pub async fn add_host(house: &House, random: &mut Rng) -> Option<()> {
    let rule = house.home.rule_of_fourth_host()?;
    if is_member(house) {
        return None;
    }

    let _owner = wake_all(house).await?;
    let unknown = house.trouble(Cause::Harmless, Subject::Host(FOURTH_HOST));
    house.happen(json!({ "add_node": { "host": FOURTH_HOST, "mac": FOURTH_MAC } }));
    house.diary().by_hand.push((FOURTH_HOST, house.next(LEASE + minutes(30))));
    let sleeps = house.home.may_sleep(FOURTH_HOST);
    if sleeps {
        house.happen(json!({ "edit_votes": { "host": "host1", "votes": 4 } }));
        house.happen(json!({ "raise_config": true }));
    }

    house.wait(minutes(random.u64(2..25))).await;
    reload(house).await;
    house.edit_policy(|policy| policy["hosts"][FOURTH_HOST] = rule);
    drop(unknown);

    if sleeps {
        house.edit_policy(|policy| policy["hosts"][FOURTH_HOST]["wake"]["proven"] = json!(false));
        house.set_window(FOURTH_HOST, Some(Window::draw(random)));
        house.wait(minutes(1)).await;
        owner::test_wake(house, FOURTH_HOST).await;
    }
    Some(())
}

pub async fn retire_host(house: &House, random: &mut Rng) -> Option<()> {
    let host = is_member(house).then_some(FOURTH_HOST)?;
    let _owner = wake_all(house).await?;

    house.tell_spot(json!({ "drain": host, "yes": true }));
    owner::out_of_service(house, host, minutes(80));
    house.wait(minutes(15)).await;
    let remaining: Vec<_> = house
        .world()
        .guests()
        .filter(|guest| guest.host.as_str() == host)
        .map(|guest| guest.vmid)
        .collect();
    for guest in remaining {
        house.happen(json!({ "move_guest": { "guest": guest, "to": "host1" } }));
    }

    // Until its lines are deleted, the policy says of such a host that it is always on.
    let _missing =
        (!house.home.may_sleep(host)).then(|| house.trouble(Cause::Harmless, Subject::Host(host)));
    if house.home.may_sleep(host) {
        house.tell_spot(json!({ "down": host, "yes": true }));
    } else {
        house.happen(json!({ "press": host }));
    }
    house.until(minutes(20), || !house.is_up(host)).await;
    house.wait(minutes(3)).await;

    house.happen(json!({ "cut": host }));
    house.happen(json!({ "delete_node": host }));
    house.wait(minutes(random.u64(2..25))).await;

    house.set_window(host, None);
    house.edit_policy(|policy| {
        policy["hosts"].as_object_mut().expect("it is a mapping").remove(host);
        for hosts in
            list(&mut policy["guests"]).iter_mut().filter_map(|rule| rule.get_mut("prefer"))
        {
            list(hosts).retain(|other| other != host);
        }
    });
    reload(house).await;
    house.tell_spot(json!({ "undrain": host }));
    Some(())
}
