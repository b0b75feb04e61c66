//! Compares the settings of a running service with a newer `spot.yaml`: which keys a reload takes,
//! and which need a restart.

use super::Config;
use super::keys::FILE;

pub struct ConfigChanges {
    /// The settings after a reload.
    pub next: Config,
    /// The keys that it changes.
    pub taken: Vec<&'static str>,
    /// The keys that have changed in the file, and stay as they are until a restart.
    pub restart: Vec<&'static str>,
}

impl ConfigChanges {
    /// A setting that is not listed here needs a restart, so it is never ignored silently.
    pub fn of(running: &Config, read: &Config) -> ConfigChanges {
        let mut next = running.clone();
        let mut restarted = running.clone();
        let mut taken = Vec::new();
        let mut restart = Vec::new();
        let needing_restart = FILE.needing_restart();
        macro_rules! compare {
            ($($key:literal: $($($field:ident).+),+;)+) => {
                $(if $(running.$($field).+ != read.$($field).+)||+ {
                    $(restarted.$($field).+.clone_from(&read.$($field).+);)+
                    if needing_restart.contains(&$key) {
                        restart.push($key);
                    } else {
                        taken.push($key);
                        $(next.$($field).+.clone_from(&read.$($field).+);)+
                    }
                })+
            };
        }
        // The fields that each key fills.
        compare! {
            "hosts": hosts, access.addresses;
            "token": access.token, access.secret;
            "mode": mode;
            "here": here;
            "wake_only": wake_only;
            "policies": policies, hook;
            "page": page;
            "doors": doors;
            "signals": signals;
            "price": price, price_signal;
            "machines or ways": machines;
            "checks": checks;
            "hooks": host_hooks;
            "notices": notices;
            "home_assistant": home_assistant;
            "dead_man": dead_man;
            "state": state;
            "socket": socket;
            "clock": clock_trusted;
            "standalone": standalone;
        }
        next.warnings.clone_from(&read.warnings);
        restarted.warnings.clone_from(&read.warnings);
        if restarted != *read {
            restart.push("other keys");
        }
        ConfigChanges { next, taken, restart }
    }
}
