//! Reads and switches the ways of `spot.yaml`: Redfish, IPMI, plugs and other URLs.
//!
//! No way ever forces a machine off: a plug is switched off only if it, or its BMC, shows the
//! machine off just then, and its meter does not contradict that.

use spot_backend::link::MachineLink;
use spot_model::machine::OFF_AT_MOST_MILLIWATTS;
use spot_model::request::RequestResult;

use super::ipmi::IpmiBmc;
use super::reading::PowerReading;
use super::redfish::{KnownPaths, RedfishBmc};
use super::setup::{HttpSwitch, MachinesConfig, PowerDevice};

/// Reads a way once.
pub async fn read(
    link: &impl MachineLink,
    setup: &MachinesConfig,
    name: &str,
) -> Result<PowerReading, String> {
    Ways { link, setup, paths: &KnownPaths::default() }.read(name).await
}

/// Switches on by a way once.
pub async fn switch_on(
    link: &impl MachineLink,
    setup: &MachinesConfig,
    name: &str,
) -> Result<(), RequestResult> {
    Ways { link, setup, paths: &KnownPaths::default() }.switch_on(name).await
}

pub(super) struct Ways<'a, L> {
    pub link: &'a L,
    pub setup: &'a MachinesConfig,
    pub paths: &'a KnownPaths,
}

/// A way, ready to be asked.
enum Device<'a, L> {
    Redfish(RedfishBmc<'a, L>),
    Ipmi(IpmiBmc<'a, L>),
    Switch(&'a HttpSwitch),
}

impl<'a, L: MachineLink> Ways<'a, L> {
    fn device(&self, name: &'a str) -> Result<Device<'a, L>, String> {
        let Ways { link, setup, paths } = *self;
        let way =
            setup.ways.get(name).ok_or_else(|| format!("spot.yaml names no wake method {name}"))?;

        Ok(match way {
            PowerDevice::Redfish(url) => Device::Redfish(RedfishBmc { link, name, url, paths }),
            PowerDevice::Ipmi { address, port, user, password, options } => {
                Device::Ipmi(IpmiBmc { link, name, address, port: *port, user, password, options })
            }
            PowerDevice::Urls(switch) => Device::Switch(switch),
        })
    }

    pub async fn read(&self, name: &'a str) -> Result<PowerReading, String> {
        match self.device(name)? {
            Device::Redfish(bmc) => bmc.read().await,
            Device::Ipmi(bmc) => bmc.read().await,
            Device::Switch(switch) => self.read_switch(name, switch).await,
        }
    }

    /// A plug with a meter and a BMC shows its machine off only if both do.
    async fn read_switch(
        &self,
        name: &'a str,
        switch: &'a HttpSwitch,
    ) -> Result<PowerReading, String> {
        let milliwatts = switch.control.milliwatts(self.link, name).await?;
        let off_by_meter = match (milliwatts, switch.off_below_milliwatts) {
            (Some(drawn), Some(limit)) => Some(drawn < limit),
            // Without `off_below`, the meter only overrules the BMC: if this outlet draws more than
            // any machine that is off, the BMC may belong to another machine.
            (Some(drawn), None) => {
                (drawn > OFF_AT_MOST_MILLIWATTS && switch.bmc.is_some()).then_some(false)
            }
            (None, Some(_)) => return Err(format!("{name} has no meter; remove its `off_below`")),
            (None, None) => None,
        };

        let off = match &switch.bmc {
            Some(bmc) if off_by_meter != Some(false) => match self.bmc_shows_off(bmc).await {
                Ok(off) => Some(off),
                // A BMC has no power while its plug is off, and its silence proves nothing.
                Err(_) if milliwatts.is_some() => None,
                Err(why) => return Err(why),
            },
            Some(_) | None => off_by_meter,
        };
        Ok(PowerReading { off, milliwatts })
    }

    async fn bmc_shows_off(&self, name: &'a str) -> Result<bool, String> {
        match self.device(name)? {
            Device::Redfish(bmc) => bmc.is_off().await,
            Device::Ipmi(bmc) => bmc.is_off().await,
            Device::Switch(_) => Err(format!("{name} is not a BMC")),
        }
    }

    pub async fn switch_on(&self, name: &'a str) -> Result<(), RequestResult> {
        let undelivered = |sentence| RequestResult::Undelivered { sentence };
        match self.device(name).map_err(undelivered)? {
            Device::Redfish(bmc) => bmc.switch_on().await,
            Device::Ipmi(bmc) => bmc.switch_on().await.map_err(undelivered),
            Device::Switch(switch) => switch.control.switch_on(self.link, name).await,
        }
    }

    /// Switches a plug off, after one more reading that shows its machine off.
    pub async fn cut_power(&self, name: &'a str) -> Result<(), RequestResult> {
        let refused = |sentence| RequestResult::Refused { sentence };
        let switch = match self.device(name).map_err(refused)? {
            Device::Switch(switch) => switch,
            Device::Redfish(_) | Device::Ipmi(_) => {
                return Err(refused(format!("{name} is not a smart plug")));
            }
        };

        if self.read_switch(name, switch).await.map_err(refused)?.off != Some(true) {
            return Err(refused(format!("{name} no longer shows its machine off")));
        }
        switch.control.switch_off(self.link, name).await
    }
}
