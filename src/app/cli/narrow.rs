//! `spot status HOST`: the status without what concerns only other hosts.

use spot_messages::advice;
use spot_model::HostName;
use spot_planner::status::{MonthView, Status};

/// Quorum, policy and blocks of the whole cluster stay, because they concern every host.
pub fn to_host(mut status: Status, host: Option<&HostName>) -> anyhow::Result<Status> {
    let Some(host) = host else { return Ok(status) };
    let Some(shown) = status.hosts.iter().find(|shown| shown.name == *host).cloned() else {
        let (why, remedy) = advice!(SERVICE, "no_host", host, known = host_names(&status));
        anyhow::bail!("{why}; {remedy}");
    };
    status.guests.retain(|one| one.host == *host || one.asked.iter().any(|it| it.host == *host));
    let guests = &status.guests;
    let is_here = |vmid| guests.iter().any(|guest| guest.vmid == vmid);
    status.holds.retain(|one| match &one.host {
        Some(about) if about == host => true,
        Some(_) => one.guest.is_some_and(is_here),
        None => one.guest.is_none_or(is_here),
    });
    status.problems.retain(|problem| problem.host.as_ref().is_none_or(|about| about == host));
    status.doors.retain(|one| one.host.as_ref() == Some(host));
    status.booked.retain(|one| one.host == *host);
    status.bookings.retain(|booking| booking.host == *host);
    status.operations.retain(|one| one.host == *host);
    status.commands.iter_mut().for_each(|all| all.retain(|one| one.host == *host));
    status.forecasts.retain(|one| one.host == *host);
    status.night.retain(|one| one.host == *host);
    // Each month ends with the sum of its hosts.
    let months = status.energy.months.iter().filter(|one| one.host.as_ref() == Some(host));
    let with_sum = |one: &MonthView| [one.clone(), MonthView { host: None, ..one.clone() }];
    status.energy.months = months.flat_map(with_sum).collect();
    status.savings = shown.savings.clone();
    status.hosts = vec![shown];
    Ok(status)
}

/// `host1, host2`
pub fn host_names(status: &Status) -> String {
    status.hosts.iter().map(|host| host.name.as_str()).collect::<Vec<_>>().join(", ")
}
