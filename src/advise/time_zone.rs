//! The time zone of a first policy. It is that of the hosts, because the installer of PVE asks for
//! it, while a container or a Raspberry Pi is usually left in UTC.

use jiff::tz::TimeZone;
use spot_model::HostName;
use spot_policy::zones;
use spot_pve::{Survey, SurveyedCluster};

/// The time zone of the hosts that are on. If they differ, the first that is not in UTC counts.
pub async fn of_hosts(
    survey: &Survey,
    to: &HostName,
    cluster: &SurveyedCluster,
) -> Option<TimeZone> {
    let mut utc = None;
    for node in cluster.nodes.iter().filter(|node| node.online) {
        match survey.time_zone(to, &node.node).await.ok().and_then(|name| zones::zone(&name)) {
            Some(zone) if is_utc(&zone) => utc = Some(TimeZone::UTC),
            Some(zone) => return Some(zone),
            None => {}
        }
    }
    utc
}

/// The fallback if no host reports its time zone.
pub fn of_this_machine() -> TimeZone {
    TimeZone::system().iana_name().and_then(zones::zone).unwrap_or(TimeZone::UTC)
}

pub fn name(zone: &TimeZone) -> &str {
    zone.iana_name().unwrap_or("UTC")
}

pub fn is_utc(zone: &TimeZone) -> bool {
    matches!(name(zone), "UTC" | "Etc/UTC")
}
