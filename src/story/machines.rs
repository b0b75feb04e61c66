//! The `machines` and `ways` of a `spot.yaml` that fits a simulated home, reached in memory.

use spot_backend::{Backend, Method};
use spot_io::machines::{
    HttpAuth, HttpEndpoint, HttpSwitch, HttpValue, MachineConfig, MachineProbe, MachinesConfig,
    PlugFirmware, PowerAction, PowerDevice, SmartPlug, SwitchControl, SwitchUrls, WithMachines,
};
use spot_pve::Secret;
use spot_sim::{BMC_USER, MemoryLink, PBS_TOKEN, SharedWorld, WayFile, World};

/// Between what a simulated machine draws off and on.
const OFF_BELOW_MILLIWATTS: u64 = 5_000;

/// `backend`, with the machines, BMCs and plugs of `world` beside it.
pub fn with_machines<S: Backend>(backend: S, world: &SharedWorld) -> WithMachines<S, MemoryLink> {
    let config = machines_config(&world.lock().expect("no code panics while it holds the world"));
    WithMachines::new(backend, config, MemoryLink(world.clone()))
}

fn machines_config(world: &World) -> MachinesConfig {
    let secret = Secret::new(world.first_token().map(|(_, secret)| secret).unwrap_or_default());
    let url = |place: &str, login| HttpEndpoint::get(format!("https://{place}"), login);
    let mut config = MachinesConfig::default();

    for machine in world.machines() {
        let name = machine.name.as_str();
        let (probe, off) = if machine.is_pbs() {
            (
                MachineProbe::Pbs(url(name, HttpAuth::PbsToken(PBS_TOKEN.into(), secret.clone()))),
                None,
            )
        } else {
            let off = HttpEndpoint {
                method: Method::Post,
                ..url(&format!("{name}/poweroff"), HttpAuth::None)
            };
            (MachineProbe::Tcp(format!("{name}:2049")), Some(PowerAction::Url(off)))
        };
        config.machines.insert(machine.name.clone(), MachineConfig { probe, off });
    }

    for (name, way) in world.ways() {
        let way = match way {
            WayFile::Redfish(_) => {
                PowerDevice::Redfish(url(name, HttpAuth::Basic(BMC_USER.into(), secret.clone())))
            }
            WayFile::Plug(_) => plug(SwitchControl::Plug(SmartPlug {
                firmware: PlugFirmware::Tasmota,
                url: url(name, HttpAuth::None),
                outlet: None,
            })),
            WayFile::Button(_) => {
                let press = HttpEndpoint { method: Method::Post, ..url(name, HttpAuth::None) };
                let on = Some(PowerAction::Url(press));
                let urls = SwitchUrls { on, off: None, state: None, meter: None };
                let control = SwitchControl::Urls(Box::new(urls));
                let button = HttpSwitch { control, off_below_milliwatts: None, bmc: None };
                PowerDevice::Urls(Box::new(button))
            }
            WayFile::Assistant(_) => {
                let api = |path: &str| url(&format!("{name}/api/{path}"), HttpAuth::None);
                let turn = |how: &str| HttpEndpoint {
                    method: Method::Post,
                    body: Some(r#"{"entity_id": "switch.plug"}"#.into()),
                    ..api(&format!("services/switch/turn_{how}"))
                };
                let json = Some("/state".into());
                let meter = Some(HttpValue { url: api("states/sensor.plug_power"), json });
                let on = Some(PowerAction::Url(turn("on")));
                let off = Some(turn("off"));
                plug(SwitchControl::Urls(Box::new(SwitchUrls { on, off, state: None, meter })))
            }
        };
        config.ways.insert(name.clone(), way);
    }
    config
}

fn plug(control: SwitchControl) -> PowerDevice {
    let off_below_milliwatts = Some(OFF_BELOW_MILLIWATTS);
    PowerDevice::Urls(Box::new(HttpSwitch { control, off_below_milliwatts, bmc: None }))
}
