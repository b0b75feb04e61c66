//! Compares the settings of a running service with a newer `spot.yaml`: which keys a reload takes,
//! and which need a restart.

use super::Config;
use super::keys::FILE;

pub struct ConfigChanges {
    /// The settings after a reload.
    pub next: Config,
    /// The changed keys that a reload applies.
    pub reloaded: Vec<&'static str>,
    /// The keys that have changed in the file, and stay as they are until a restart.
    pub restart: Vec<&'static str>,
}

impl ConfigChanges {
    /// A field that the table below lacks is reported as "other keys" that need a restart, so that
    /// no change is ignored silently.
    pub fn of(running: &Config, from_file: &Config) -> ConfigChanges {
        let mut next = running.clone();
        let mut after_restart = running.clone();
        let mut reloaded = Vec::new();
        let mut restart = Vec::new();
        let needing_restart = FILE.needing_restart();

        // For each key with a changed field, this copies the key's fields into `after_restart`,
        // and also into `next` unless the key needs a restart.
        macro_rules! compare {
            ($($key:literal: $($($field:ident).+),+;)+) => {
                $(if $(running.$($field).+ != from_file.$($field).+)||+ {
                    $(after_restart.$($field).+.clone_from(&from_file.$($field).+);)+
                    if needing_restart.contains(&$key) {
                        restart.push($key);
                    } else {
                        reloaded.push($key);
                        $(next.$($field).+.clone_from(&from_file.$($field).+);)+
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

        next.warnings.clone_from(&from_file.warnings);
        after_restart.warnings.clone_from(&from_file.warnings);
        if after_restart != *from_file {
            restart.push("other keys");
        }
        ConfigChanges { next, reloaded, restart }
    }
}
