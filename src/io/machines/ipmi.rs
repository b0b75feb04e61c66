//! A BMC that speaks IPMI, through `ipmitool`, which gets the password in its environment.

use std::time::Duration;

use spot_backend::Secret;
use spot_backend::link::{MachineLink, Program};
use spot_net::Resolver;

use super::reading::PowerReading;
use super::{shutdown, web};
use crate::request_log::{exit_code, logged};

/// Enough for a login whose every step needs its second try.
const LIMIT: Duration = Duration::from_secs(30);
/// An operator may switch on, and so the user need not be an administrator. Each packet gets two
/// tries of some seconds, because checking a password takes some BMCs more than one.
const OPTIONS: [&str; 8] = ["-I", "lanplus", "-L", "OPERATOR", "-N", "3", "-R", "2"];

pub struct IpmiBmc<'a, L> {
    pub link: &'a L,
    pub name: &'a str,
    pub address: &'a str,
    pub port: u16,
    pub user: &'a str,
    pub password: &'a Secret,
    /// The owner's arguments for `ipmitool`. They come after the usual ones, and so override them.
    pub options: &'a [String],
}

impl<L: MachineLink> IpmiBmc<'_, L> {
    pub async fn read(&self) -> Result<PowerReading, String> {
        let off = Some(self.is_off().await?);
        Ok(PowerReading { off, milliwatts: self.milliwatts().await })
    }

    pub async fn is_off(&self) -> Result<bool, String> {
        match self.run("chassis power status").await?.trim() {
            "Chassis Power is off" => Ok(true),
            "Chassis Power is on" => Ok(false),
            _ => Err(format!("{} shows no power state", self.name)),
        }
    }

    pub async fn switch_on(&self) -> Result<(), String> {
        self.run("chassis power on").await.map(drop)
    }

    /// Many BMCs have no DCMI, and so no watts.
    async fn milliwatts(&self) -> Option<u64> {
        let report = self.run("dcmi power reading").await.ok()?;
        let line = report
            .lines()
            .map(str::trim)
            .find_map(|line| line.strip_prefix("Instantaneous power reading:"))?;
        let watts = line.split_whitespace().next()?;
        if report.contains("deactivated") {
            return None;
        }
        web::milliwatts(&watts.into())
    }

    /// The BMC's IPv4 address from the resolver, which remembers it while DNS is down and
    /// `ipmitool` could not resolve the name. Most BMCs speak IPMI only over IPv4.
    async fn known_address(&self) -> Option<String> {
        let resolver = Resolver::shared();
        if !resolver.knows(self.address) {
            return None;
        }

        let addresses = resolver.addresses(self.address).await.ok()?;
        addresses.iter().find(|address| address.is_ipv4()).map(ToString::to_string)
    }

    async fn run(&self, command: &str) -> Result<String, String> {
        let port = self.port.to_string();
        let address = self.known_address().await;
        let login =
            ["-H", address.as_deref().unwrap_or(self.address), "-p", &port, "-U", self.user, "-E"];
        let owners_options = self.options.iter().map(String::as_str);
        let words = ["ipmitool"]
            .into_iter()
            .chain(OPTIONS)
            .chain(login)
            .chain(owners_options)
            .chain(command.split(' '))
            .map(str::to_owned)
            .collect();
        let environment = vec![("IPMI_PASSWORD", self.password.reveal().to_owned())];

        let running = self.link.run(Program { words, environment, limit: LIMIT });
        let ran =
            logged("device", self.name, running, |ran| format!("{command}, {}", exit_code(ran)))
                .await
                .map_err(|fault| fault.to_string())?;
        match ran.code {
            Some(0) => Ok(ran.output),
            _ => Err(shutdown::failure("ipmitool", self.options, &ran)),
        }
    }
}
