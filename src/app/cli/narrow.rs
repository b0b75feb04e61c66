//! `spot status HOST`: the status without what concerns only other hosts.

use spot_messages::advice;
use spot_model::HostName;
use spot_planner::status::{MonthView, Status};

/// Removes all that concerns only other hosts; without a `host`, the status is unchanged.
/// Quorum, policy and blocks of the whole cluster stay, because they concern every host.
pub fn to_host(mut status: Status, host: Option<&HostName>) -> anyhow::Result<Status> {
    let Some(host) = host else { return Ok(status) };
    let Some(shown) = status.hosts.iter().find(|shown| shown.name == *host).cloned() else {
        let (why, remedy) = advice!(SERVICE, "no_host", host, known = host_names(&status));
        anyhow::bail!("{why}; {remedy}");
    };

    status.problems = status.problems_of(host);
    status
        .guests
        .retain(|guest| guest.host == *host || guest.asked.iter().any(|lease| lease.host == *host));
    let guests = &status.guests;
    let is_kept_guest = |vmid| guests.iter().any(|guest| guest.vmid == vmid);
    status.holds.retain(|block| match &block.host {
        Some(about) if about == host => true,
        Some(_) => block.guest.is_some_and(is_kept_guest),
        None => block.guest.is_none_or(is_kept_guest),
    });

    status.doors.retain(|door| door.host.as_ref() == Some(host));
    status.bookings.retain(|booking| booking.host == *host);
    status.operations.retain(|operation| operation.host == *host);
    if let Some(commands) = &mut status.commands {
        commands.retain(|command| command.host == *host);
    }
    status.forecasts.retain(|forecast| forecast.host == *host);
    status.night.retain(|carrier| carrier.host == *host);

    // Each month ends with a row without a host for its total, which here equals this host's row.
    status.energy.months = status
        .energy
        .months
        .iter()
        .filter(|month| month.host.as_ref() == Some(host))
        .flat_map(|month| [month.clone(), MonthView { host: None, ..month.clone() }])
        .collect();

    status.savings = shown.savings.clone();
    status.hosts = vec![shown];
    Ok(status)
}

/// `host1, host2`
pub fn host_names(status: &Status) -> String {
    status.hosts.iter().map(|host| host.name.as_str()).collect::<Vec<_>>().join(", ")
}
