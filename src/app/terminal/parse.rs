//! Values typed on the command line: durations, times, host names; each with one sentence for wrong
//! input.

mod past;
mod time;

use std::time::Duration;

use jiff::Timestamp;
pub use past::{PastTime, past};
use spot_model::{HostName, Vmid};
use spot_service::GuestRef;
pub use time::{Day, TypedTime, booking, start, time};

/// PVE's own limits for VMIDs.
const VMIDS: std::ops::RangeInclusive<u32> = 100..=999_999_999;
/// No host name is longer; longer input was pasted by mistake.
const HOST_CHARACTERS: usize = 63;

pub fn host(text: &str) -> Result<HostName, String> {
    let fits = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '.' || c == '_';
    if !text.is_empty() && text.len() <= HOST_CHARACTERS && text.chars().all(fits) {
        Ok(HostName::new(text))
    } else {
        Err("a host is named by letters, digits, `-`, `_` and `.`, as in the policy".into())
    }
}

/// A guest by its number or name. PVE allows the same characters in it as in host names.
pub fn guest(text: &str) -> Result<GuestRef, String> {
    match text.parse::<u32>() {
        Ok(number) if VMIDS.contains(&number) => Ok(GuestRef::Number(Vmid(number))),
        Ok(_) => Err("PVE numbers guests from 100 on".into()),
        Err(_) => match host(text) {
            Ok(name) => Ok(GuestRef::Name(name.to_string())),
            Err(_) => Err("name a guest by its number or its name in PVE".into()),
        },
    }
}

pub fn duration(text: &str) -> Result<Duration, String> {
    match spot_policy::scalars::duration(text) {
        Ok(length) if length.is_zero() => Err("it must be longer than zero".into()),
        Ok(length) => Ok(length),
        Err(fault) => Err(format!("{}: {}", fault.message, fault.help)),
    }
}

/// A clock for a service on a simulated cluster: its start and its speed.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct FastClock {
    pub start: Timestamp,
    pub speed: f64,
}

pub fn clock(text: &str) -> Result<FastClock, String> {
    let wrong = || "write START@SPEED, such as 2026-11-23T06:00:00Z@60".to_owned();
    let (start, speed) = text.rsplit_once('@').ok_or_else(wrong)?;
    let start = start.parse().map_err(|_| wrong())?;
    let speed = self::speed(speed).map_err(|_| wrong())?;
    Ok(FastClock { start, speed })
}

/// The speed of a clock as a multiple of real time.
pub fn speed(text: &str) -> Result<f64, String> {
    match text.parse() {
        // Beyond these limits durations become meaningless.
        Ok(speed) if (0.001..=100_000.0).contains(&speed) => Ok(speed),
        Ok(_) | Err(_) => Err("write a number from 0.001 to 100000".into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_clock_speed_has_limits() {
        assert_eq!(speed("60"), Ok(60.0));
        for bad in ["0", "-1", "1e308", "1e9", "inf", "NaN", "fast"] {
            assert!(speed(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn a_fast_clock_has_a_start_and_a_speed() {
        assert_eq!(clock("2026-11-23T06:00:00Z@60").unwrap().speed, 60.0);
        for bad in [
            "",
            "@",
            "2026-11-23T06:00:00Z",
            "2026-11-23T06:00:00Z@0",
            "x@60",
            "2026-11-23T06:00:00Z@-1",
        ] {
            assert!(clock(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn host_names_are_validated() {
        assert!(host("pve-3.lan").is_ok());
        for bad in ["", "a b", "h\x1b[0m", "../x", &"a".repeat(64)] {
            assert!(host(bad).is_err(), "{bad:?}");
        }

        assert_eq!(guest("201"), Ok(GuestRef::Number(Vmid(201))));
        assert_eq!(guest("desktop"), Ok(GuestRef::Name("desktop".into())));
        assert!(guest("99").is_err() && guest("a b").is_err());
    }
}
