//! Compares the settings of a running service with a newer `spot.yaml`: which keys a reload takes,
//! and which need a restart.

use super::Config;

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
        macro_rules! copy_changed {
            ($to:ident; $($key:literal: $($($field:ident).+),+;)+) => {{
                let mut keys: Vec<&'static str> = Vec::new();
                $(if $($to.$($field).+ != read.$($field).+)||+ {
                    keys.push($key);
                    $($to.$($field).+.clone_from(&read.$($field).+);)+
                })+
                keys
            }};
        }
        let taken = copy_changed! { next;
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
            "machines or ways": beside;
            "checks": checks;
            "hooks": host_hooks;
            "notices": notices;
            "home_assistant": home_assistant;
            "dead_man": dead_man;
        };
        next.warnings.clone_from(&read.warnings);
        let mut restarted = next.clone();
        let mut restart = copy_changed! { restarted;
            "state": state;
            "socket": socket;
            "clock": clock_trusted;
            "standalone": standalone;
        };
        if restarted != *read {
            restart.push("other keys");
        }
        ConfigChanges { next, taken, restart }
    }
}
