//! The `machines` and `ways` of a `spot.yaml` that fits a simulated home, reached in memory.

use crate::io::machines::{Beside, Login, Machine, Off, Probe, Setup, Switch, Url, Way};
use spot_pve::Secret;
use spot_sim::{BMC_USER, MemoryLink, PBS_TOKEN, Shared, WayFile, World};
use spot_backend::{Method, Site};

/// Between what a simulated machine draws off and on.
const OFF_BELOW_MILLIWATTS: u64 = 5_000;

/// `site`, with the machines, BMCs and sockets of `world` beside it.
pub fn beside<S: Site>(site: S, world: &Shared) -> Beside<S, MemoryLink> {
    let setup = setup(&world.lock().expect("no code panics while it holds the world"));
    Beside::new(site, setup, MemoryLink(world.clone()))
}

fn setup(world: &World) -> Setup {
    let secret = Secret::new(world.first_token().map(|(_, secret)| secret).unwrap_or_default());
    let url = |place: &str, login| Url::get(format!("https://{place}"), login);
    let mut setup = Setup::default();
    for machine in world.machines() {
        let name = machine.name.as_str();
        let (probe, off) = if machine.is_pbs() {
            (Probe::Pbs(url(name, Login::PbsToken(PBS_TOKEN.into(), secret.clone()))), None)
        } else {
            let off = Url { method: Method::Post, ..url(&format!("{name}/poweroff"), Login::None) };
            (Probe::Tcp(format!("{name}:2049")), Some(Off::Url(off)))
        };
        setup.machines.insert(machine.name.clone(), Machine { probe, off });
    }
    for (name, way) in world.ways() {
        let way = match way {
            WayFile::Redfish(_) => {
                Way::Redfish(url(name, Login::Basic(BMC_USER.into(), secret.clone())))
            }
            WayFile::Plug(_) => Way::Urls(Box::new(Switch {
                off_below_milliwatts: Some(OFF_BELOW_MILLIWATTS),
                ..Switch::tasmota(&url(name, Login::None))
            })),
        };
        setup.ways.insert(name.clone(), way);
    }
    setup
}
