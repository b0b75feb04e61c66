//! Reads and switches the ways of `spot.yaml`: Redfish, IPMI, sockets and other URLs.
//!
//! IPMI is spoken by `ipmitool`, which gets the password in its environment. No way ever forces a
//! machine off: a socket is switched off only if it, or its BMC, shows the machine off just then.

use std::time::Duration;

use spot_backend::link::{MachineLink, Program, ProgramOutput};
use spot_model::request::RequestResult;

use super::setup::{HttpSwitch, MachinesConfig, Meter, PowerDevice};
use super::{redfish, web};

/// A socket in a wireless network may need a second try.
const SOCKET_LIMIT: Duration = Duration::from_secs(5);
const IPMI_LIMIT: Duration = Duration::from_secs(10);

/// One reading of a BMC, socket or meter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PowerReading {
    /// Whether its machine is off; `None` if the way cannot tell.
    pub off: Option<bool>,
    pub milliwatts: Option<u64>,
}

fn way<'a>(setup: &'a MachinesConfig, name: &str) -> Result<&'a PowerDevice, String> {
    setup.ways.get(name).ok_or_else(|| format!("spot.yaml names no way {name}"))
}

/// A socket with a meter and a BMC shows its machine off only if both do.
pub async fn read(
    link: &impl MachineLink,
    setup: &MachinesConfig,
    name: &str,
) -> Result<PowerReading, String> {
    let switch = match way(setup, name)? {
        PowerDevice::Redfish(_) | PowerDevice::Ipmi { .. } => {
            return read_bmc(link, setup, name).await;
        }
        PowerDevice::Urls(switch) => switch,
    };
    let by_bmc_alone = switch.bmc.is_some() && switch.off_below_milliwatts.is_none();
    let milliwatts = match &switch.meter {
        // Not every Tasmota or Shelly has a meter.
        Some(meter) if by_bmc_alone => measure(link, name, meter).await.ok(),
        Some(meter) => Some(measure(link, name, meter).await?),
        None => None,
    };
    let by_meter = milliwatts.zip(switch.off_below_milliwatts).map(|(now, limit)| now < limit);
    let off = match &switch.bmc {
        Some(bmc) if by_meter != Some(false) => match read_bmc(link, setup, bmc).await {
            Ok(reading) => reading.off,
            // A BMC has no power while its socket is off, and its silence proves nothing.
            Err(_) if milliwatts.is_some() => None,
            Err(why) => return Err(why),
        },
        Some(_) | None => by_meter,
    };
    Ok(PowerReading { off, milliwatts })
}

async fn measure(link: &impl MachineLink, name: &str, meter: &Meter) -> Result<u64, String> {
    let answer = web::json(link, meter.url.call(name, SOCKET_LIMIT)).await?;
    let pointer = meter.json.as_deref().unwrap_or_default();
    let watts = answer.pointer(pointer).and_then(web::milliwatts);
    watts.ok_or_else(|| format!("the answer of {name} has no watts at `{pointer}`"))
}

async fn read_bmc(
    link: &impl MachineLink,
    setup: &MachinesConfig,
    name: &str,
) -> Result<PowerReading, String> {
    let way = way(setup, name)?;
    if let PowerDevice::Redfish(bmc) = way {
        let (off, milliwatts) = redfish::read(link, name, bmc).await?;
        return Ok(PowerReading { off: Some(off), milliwatts });
    }
    let off = match ipmitool(link, name, way, "chassis power status").await?.trim() {
        "Chassis Power is off" => true,
        "Chassis Power is on" => false,
        _ => return Err(format!("{name} shows no power state")),
    };
    // Many BMCs have no DCMI, and so no watts.
    let report = ipmitool(link, name, way, "dcmi power reading").await.unwrap_or_default();
    let line =
        report.lines().find_map(|line| line.trim().strip_prefix("Instantaneous power reading:"));
    let watts = line.and_then(|line| line.split_whitespace().next());
    let watts = watts.filter(|_| !report.contains("deactivated"));
    Ok(PowerReading {
        off: Some(off),
        milliwatts: watts.and_then(|it| web::milliwatts(&it.into())),
    })
}

async fn ipmitool(
    link: &impl MachineLink,
    name: &str,
    way: &PowerDevice,
    command: &str,
) -> Result<String, String> {
    let PowerDevice::Ipmi { address, port, user, password } = way else {
        return Err(format!("{name} is no BMC"));
    };
    let port = port.to_string();
    // Two tries of a second each, in place of the 20 s that it takes to give up by default.
    let options =
        ["-I", "lanplus", "-N", "1", "-R", "2", "-H", address, "-p", &port, "-U", user, "-E"];
    let words = ["ipmitool"].into_iter().chain(options).chain(command.split(' '));
    let words = words.map(str::to_owned).collect();
    let environment = vec![("IPMI_PASSWORD", password.reveal().to_owned())];
    let ran = link.run(Program { words, environment, limit: IPMI_LIMIT }).await;
    let ran = ran.map_err(|fault| fault.to_string())?;
    if ran.code == Some(0) { Ok(ran.output) } else { Err(failure("ipmitool", &ran)) }
}

/// How a program failed.
pub fn failure(program: &str, ran: &ProgramOutput) -> String {
    let end = ran.code.map_or("was killed".to_owned(), |code| format!("ended with {code}"));
    let colon = if ran.complaint.is_empty() { "" } else { ": " };
    format!("{program} {end}{colon}{}", ran.complaint)
}

pub async fn switch_on(
    link: &impl MachineLink,
    setup: &MachinesConfig,
    name: &str,
) -> Result<(), RequestResult> {
    let undelivered = |sentence| RequestResult::Undelivered { sentence };
    match way(setup, name).map_err(undelivered)? {
        PowerDevice::Redfish(bmc) => redfish::switch_on(link, name, bmc).await,
        way @ PowerDevice::Ipmi { .. } => {
            ipmitool(link, name, way, "chassis power on").await.map(drop).map_err(undelivered)
        }
        PowerDevice::Urls(switch) => match &switch.on {
            Some(on) => web::request(link, on.call(name, SOCKET_LIMIT)).await,
            None => Err(undelivered(format!("spot.yaml names no `on` for {name}"))),
        },
    }
}

/// Switches a socket off, after one more reading that shows its machine off.
pub async fn cut_power(
    link: &impl MachineLink,
    setup: &MachinesConfig,
    name: &str,
) -> Result<(), RequestResult> {
    let refused = |sentence| RequestResult::Refused { sentence };
    let switch: Option<&HttpSwitch> = match way(setup, name).map_err(refused)? {
        PowerDevice::Urls(switch) => Some(switch),
        PowerDevice::Redfish(_) | PowerDevice::Ipmi { .. } => None,
    };
    let Some(off) = switch.and_then(|switch| switch.off.as_ref()) else {
        return Err(refused(format!("{name} is no socket")));
    };
    if read(link, setup, name).await.map_err(refused)?.off != Some(true) {
        return Err(refused(format!("{name} no longer shows its machine off")));
    }
    web::request(link, off.call(name, SOCKET_LIMIT)).await
}
