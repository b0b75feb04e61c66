//! Finds hosts and guests that go round in a circle too slow for `flapping`, and hosts that are off
//! for only a few minutes.
//!
//! For `flapping`, a host that comes or goes is a reason for new requests. But a token that
//! switches hosts makes such reasons itself. So here only what happens *outside* counts: events in
//! the home, commands, the edges of windows and leases, and failures.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::{HostName, Vmid};

use super::flapping::GuestAction;

/// Requests further apart than this are no circle.
const LONGEST_CIRCLE: Duration = Duration::from_hours(20);
/// No host is meant to be back this soon after its power-off …
const SHORTEST_SLEEP: Duration = Duration::from_mins(30);
/// … unless something happened since, or so shortly before that it may not have been noticed yet.
const DETECTION_LAG: Duration = Duration::from_mins(10);
/// One reason can have consequences in two steps, so only a third request for a guest is a circle.
const GUEST_REQUESTS_IN_A_CIRCLE: usize = 3;

#[derive(Clone, Debug, Default)]
pub(crate) struct Circles {
    last_reason: Option<Timestamp>,
    /// The last power-off of each host by a token.
    power_offs: BTreeMap<HostName, Timestamp>,
    /// The requests for guests since the last reason.
    requests: Vec<(Timestamp, Vmid, GuestAction)>,
}

impl Circles {
    pub fn outside_reason(&mut self, now: Timestamp) {
        self.last_reason = Some(now);
        self.requests.clear();
    }

    /// A token powers `host` off. Returns a sentence if that closes a circle.
    pub fn powered_off(&mut self, now: Timestamp, host: &HostName) -> Option<String> {
        let before = self.power_offs.insert(host.clone(), now)?;
        (now < before + LONGEST_CIRCLE && self.is_unexplained(before)).then(|| {
            let before = time(before);
            let again = time(now);
            format!("{host} was powered off at {before} and at {again} for no new reason")
        })
    }

    /// `host` is a member again. Returns a sentence if it was off for less than it was meant to be.
    pub fn joined(&self, now: Timestamp, host: &HostName) -> Option<String> {
        let off = *self.power_offs.get(host)?;
        (now < off + SHORTEST_SLEEP && self.is_unexplained(off)).then(|| {
            let off = time(off);
            let back = time(now);
            format!("{host} was powered off at {off} and was back at {back} for no new reason")
        })
    }

    /// A token requests something for a guest. Returns a sentence if that closes a circle.
    pub fn requested(
        &mut self,
        now: Timestamp,
        guest: Vmid,
        action: &GuestAction,
    ) -> Option<String> {
        self.requests.retain(|(at, ..)| now < *at + LONGEST_CIRCLE);
        self.requests.push((now, guest, action.clone()));

        let times: Vec<String> = self
            .requests
            .iter()
            .filter(|(_, vmid, earlier)| *vmid == guest && earlier == action)
            .map(|(at, ..)| time(*at))
            .collect();
        (times.len() == GUEST_REQUESTS_IN_A_CIRCLE).then(|| {
            format!("guest {guest} was asked {action} at {} for no new reason", times.join(", "))
        })
    }

    fn is_unexplained(&self, since: Timestamp) -> bool {
        self.last_reason.is_none_or(|reason| reason + DETECTION_LAG < since)
    }
}

fn time(at: Timestamp) -> String {
    at.strftime("%H:%M:%S").to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(minute: u64) -> Timestamp {
        Timestamp::UNIX_EPOCH + Duration::from_mins(minute)
    }

    /// A window opens, and host2 is powered off half an hour later.
    fn after_a_power_off() -> (Circles, HostName) {
        let mut circles = Circles::default();
        let host = HostName::from("host2");
        circles.outside_reason(at(0));
        assert_eq!(circles.powered_off(at(30), &host), None);
        (circles, host)
    }

    #[test]
    fn a_second_power_off_hours_later_needs_a_new_reason() {
        let (mut circles, host) = after_a_power_off();
        assert!(circles.powered_off(at(210), &host).is_some());

        circles.outside_reason(at(300));
        assert_eq!(circles.powered_off(at(390), &host), None);
    }

    #[test]
    fn a_host_that_is_back_after_minutes_needs_a_new_reason() {
        let (mut circles, host) = after_a_power_off();
        assert!(circles.joined(at(42), &host).is_some());
        assert_eq!(circles.joined(at(90), &host), None);

        circles.outside_reason(at(35));
        assert_eq!(circles.joined(at(42), &host), None);
    }

    #[test]
    fn the_third_stop_of_a_guest_needs_a_new_reason() {
        let mut circles = Circles::default();
        let stop = |circles: &mut Circles, minute| {
            circles.requested(at(minute), Vmid(103), &GuestAction::Stop).is_some()
        };

        assert_eq!([0, 180, 360].map(|minute| stop(&mut circles, minute)), [false, false, true]);

        circles.outside_reason(at(400));
        assert_eq!([540, 720].map(|minute| stop(&mut circles, minute)), [false, false]);
    }
}
