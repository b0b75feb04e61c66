//! `spot simulate`: a simulated cluster for any client of PVE's API, until it is stopped.
//!
//! It prints everything that a client needs: addresses, fingerprints, the token, and a complete
//! `spot.yaml`.

use std::io::Write;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use anyhow::Context;
use spot_backend::Clock;
use spot_service::terminated;
use spot_sim::{
    BMC_USER, FaultScope, Log, PBS_TOKEN, RequestLine, RunningServer, ScaledClock, Scripted,
    SharedWorld, WayFile, World, draw_faults, draw_machine_faults, serve,
};
use spot_yaml::text::{HELP, decoded};

use super::SimulateArgs;
use crate::terminal::{Exit, output};

/// No handwritten world or script is larger than this.
const LARGEST_FILE_BYTES: u64 = 4 << 20;

pub async fn simulate(args: &SimulateArgs) -> anyhow::Result<Exit> {
    let mut world = World::read(&read_text(&args.world)?)
        .map_err(|fault| anyhow::anyhow!("{}: {fault}", args.world.display()))?;
    if let Some(script) = &args.script {
        world.add_script(read_script(script)?);
    }
    if let Some(seed) = args.seed {
        let scope = fault_scope(&world, 1);
        world.add_script(draw_faults(seed, &scope));
        world.add_script(draw_machine_faults(seed, &world, scope.span, scope.faults / 2));
    }

    let clock = ScaledClock::new(world.start(), args.speed).map_err(anyhow::Error::msg)?;
    let headline = format!(
        "the simulated cluster {} (hosts: {}, guests: {}), at {:.0}, speed {}",
        world.cluster(),
        world.hosts().count(),
        world.guests().count(),
        clock.now().civil,
        args.speed,
    );

    let log = args.requests.as_deref().map(request_log).transpose()?;
    let shared = Arc::new(Mutex::new(world));
    let server = serve(shared.clone(), args.listen, args.magic, clock, log)
        .await
        .map_err(anyhow::Error::msg)?;
    announce(&headline, &server, &device_config(&shared, &server))?;

    terminated().await.context("cannot install the signal handlers")?;
    output::raw(tally_line(&shared).as_bytes())?;
    Ok(Exit::Success)
}

/// What the simulated cluster has counted, as one line of JSON.
fn tally_line(world: &SharedWorld) -> String {
    let tally = world.lock().expect("no code panics while it holds the world").tally();
    let line = serde_json::json!({
        "wakes": tally.wakes,
        "power_offs": tally.power_offs,
        "migrations": tally.migrations,
        "guests_lost": tally.guests_lost,
        "asked_twice": tally.asked_twice,
        "promises_broken": tally.promises_broken,
        "bad_luck": tally.bad_luck,
    });
    format!("{line}\n")
}

/// The lines of `spot.yaml` that follow its hosts: `standalone`, machines, BMCs and sockets.
fn device_config(world: &SharedWorld, server: &RunningServer) -> String {
    let world = world.lock().expect("no code panics while it holds the world");
    let mut out = String::new();
    if world.is_standalone() {
        out += "standalone: true\n";
    }

    let mut machines = String::new();
    for machine in world.machines() {
        let name = machine.name.as_str();
        let (url, pin) = &server.devices[name];
        let settings = if machine.is_pbs() {
            format!("pbs: \"{url}\", token: {{ id: \"{PBS_TOKEN}\", env: SPOT_TOKEN }}")
        } else {
            format!("url: \"{url}\", off: {{ url: \"{url}/poweroff\", method: POST }}")
        };
        machines += &device_line(name, &settings, pin);
    }
    if !machines.is_empty() {
        out += &format!("machines:\n{machines}");
    }

    if !world.ways().is_empty() {
        out += "ways:\n";
    }
    for (name, way) in world.ways() {
        let (url, pin) = &server.devices[name];
        out += &device_line(name, &way_settings(way, url), pin);
    }

    out
}

fn device_line(name: &str, settings: &str, pin: &str) -> String {
    format!("  {name}: {{ {settings}, pins: [\"{pin}\"] }}\n")
}

/// The settings in `spot.yaml` for a simulated BMC, plug or button that is served at `url`.
fn way_settings(way: &WayFile, url: &str) -> String {
    match way {
        WayFile::Redfish(_) => {
            format!("redfish: \"{url}\", user: {BMC_USER}, password: {{ env: SPOT_TOKEN }}")
        }
        WayFile::Plug(_) => format!("tasmota: \"{url}\", off_below: 5"),
        WayFile::Button(_) => format!("on: {{ url: \"{url}\", method: POST }}"),
        WayFile::Assistant(_) => {
            let turn = |how: &str| {
                let body = r#"'{"entity_id": "switch.plug"}'"#;
                format!("{how}: {{ url: \"{url}/api/services/switch/turn_{how}\", body: {body} }}")
            };
            let on = turn("on");
            let off = turn("off");
            let watts = format!("{{ url: \"{url}/api/states/sensor.plug_power\", json: /state }}");
            format!("{on}, {off}, watts: {watts}, off_below: 5")
        }
    }
}

fn announce(headline: &str, server: &RunningServer, device_config: &str) -> anyhow::Result<()> {
    let (token, secret) = &server.token;
    let mut out = format!("{}\n\n", output::escaped(headline));
    for (host, url) in &server.urls {
        let fingerprint = server.fingerprints.get(host).map_or("", String::as_str);
        out += &format!("{host}  {url}  {fingerprint}\n");
    }
    out += &format!("magic packets  udp {}\n", server.magic);
    out += &format!("token  {token}={secret}\n\n");

    out += "# The cluster's clock begins at `start:` of the world. Set that to the present time,\n";
    out += "# or `spot run` sees backups and tasks at the wrong dates.\n";
    out += "# Certificates are new at every start: pins from an earlier one no longer fit.\n";
    out += "# spot.yaml for it; the secret in the environment: SPOT_TOKEN\nhosts:\n";
    for (host, url) in &server.urls {
        let fingerprint = server.fingerprints.get(host).map_or("", String::as_str);
        out += &format!("  {host}: {{ url: \"{url}\", pins: [\"{fingerprint}\"] }}\n");
    }
    out += device_config;
    out += &format!("token: {{ id: \"{token}\", env: SPOT_TOKEN }}\n");
    out += &format!("wake_only: [\"{}\"]\n", server.magic);
    out += "mode: act\nhere: outside\nclock: trust\n";
    out += "state: state\nsocket: spot.sock\npolicies: policies\n";

    out += "\nserving until Ctrl-C\n";
    Ok(output::raw(out.as_bytes())?)
}

/// Random failures for all hosts and guests of the simulated cluster.
pub fn fault_scope(world: &World, days: u16) -> FaultScope {
    /// With more failures a day, the effect of a single one would be hard to see.
    const FAULTS_A_DAY: usize = 6;
    let span = std::time::Duration::from_secs(u64::from(days) * 24 * 3600);
    FaultScope::over(world, span, FAULTS_A_DAY * usize::from(days))
}

/// The text of a file written by a user.
pub fn read_text(path: &Path) -> anyhow::Result<String> {
    let shown = path.display();
    let size = std::fs::metadata(path).with_context(|| format!("cannot read {shown}"))?.len();
    anyhow::ensure!(size <= LARGEST_FILE_BYTES, "{shown} is too large: {size} bytes");
    let bytes = std::fs::read(path).with_context(|| format!("cannot read {shown}"))?;
    decoded(bytes).map_err(|why| anyhow::anyhow!("{shown}: {why}; {HELP}"))
}

/// A list of events in the cluster, with their times.
fn read_script(path: &Path) -> anyhow::Result<Vec<Scripted>> {
    let shown = path.display();
    let yaml: serde_yaml::Value =
        serde_yaml::from_str(&read_text(path)?).with_context(|| format!("{shown} is not YAML"))?;
    // Converted through JSON, in which an event has the form `key: value`.
    let json = serde_json::to_value(yaml).with_context(|| format!("{shown} has no plain form"))?;
    serde_json::from_value(json).with_context(|| format!("{shown} is not a script"))
}

/// Logs a line for every request; a failure to write is reported once.
pub fn request_log(path: &Path) -> anyhow::Result<Log> {
    let file = std::fs::File::create(path)
        .with_context(|| format!("cannot write requests to {}", path.display()))?;
    let file = Mutex::new(file);
    let has_failed = AtomicBool::new(false);

    Ok(Arc::new(move |request: &RequestLine| {
        let mut file = file.lock().expect("no code panics while it writes a line");
        let mut line = serde_json::to_string(request).unwrap_or_default();
        line.push('\n');
        if let Err(error) = file.write_all(line.as_bytes())
            && !has_failed.swap(true, Ordering::Relaxed)
        {
            output::remark(&format!("spot: requests can no longer be written: {error}"));
        }
    }))
}
