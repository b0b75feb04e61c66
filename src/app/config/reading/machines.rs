//! The keys `machines` and `ways`: what is beside the cluster, and how it is reached.

use std::net::IpAddr;

use spot_backend::Method;
use spot_io::address::{Address, host_of};
use spot_io::machines::{
    HttpAuth, HttpEndpoint, HttpSwitch, HttpValue, MachineConfig, MachineProbe, MachinesConfig,
    PlugFirmware, PowerAction, PowerDevice, REDFISH_SYSTEMS, SmartPlug, SwitchControl, SwitchUrls,
};
use spot_model::machine::OFF_AT_MOST_MILLIWATTS;
use spot_model::{HostName, PACKET};
use spot_policy::scalars;
use spot_pve::{ApiAddress, Secret};
use spot_yaml::yaml::Value;
use url::Url;

use super::{ConfigReader, Located, MappingEntries, UNREAD_URL, plain_name};
use crate::config::address;
use crate::config::keys::{self, Section};

/// A limit, because every machine is probed in every turn of the service.
const MACHINES_AT_MOST: usize = 32;
const PBS_PORT: u16 = 8007;
const IPMI_PORT: u16 = 623;

impl ConfigReader<'_> {
    /// `hosts` are those of the cluster.
    pub(super) fn machines(
        &mut self,
        root: &MappingEntries<'_>,
        hosts: &[(&HostName, &ApiAddress)],
    ) -> MachinesConfig {
        let mut config = MachinesConfig::default();
        // The machines come first, because a way may not have the name of one.
        self.add_machines(root, hosts, &mut config);
        self.add_ways(root, &mut config);
        config
    }

    fn add_machines(
        &mut self,
        root: &MappingEntries<'_>,
        hosts: &[(&HostName, &ApiAddress)],
        config: &mut MachinesConfig,
    ) {
        for (name, at) in self.named_entries(root.get("machines"), "a machine") {
            let Some(machine) = self.machine(name, &at, config) else { continue };
            // Simulated hosts and machines share the loopback address.
            let address = Some(machine.seen().address).filter(|address| !is_loopback(address));
            let same = |(host, api): &&(&HostName, &ApiAddress)| {
                host.as_str() == name || address == Some(host_of(&api.url))
            };
            if let Some((host, _)) = hosts.iter().find(same) {
                let why = format!(
                    "machine `{name}` has the name or address of {host}, a host of the cluster; \
                     remove it here, and give {host} `serves:` in its policy"
                );
                self.report(&at, why);
            }

            if config.machines.len() == MACHINES_AT_MOST {
                self.report(&at, format!("there are more than {MACHINES_AT_MOST} machines"));
            }
            config.machines.insert(name.into(), machine);
        }
    }

    fn add_ways(&mut self, root: &MappingEntries<'_>, config: &mut MachinesConfig) {
        let ways = self.named_entries(root.get("ways"), "a wake method");
        for (name, at) in &ways {
            if *name == PACKET || config.machines.contains_key(&HostName::from(*name)) {
                self.report(at, format!("`{name}` is taken; give this wake method another name"));
            } else if let Some(way) = self.way(name, at, config) {
                if let Some(other) = way_with_same_outlet(&way, config) {
                    let why = format!(
                        "wake methods `{other}` and `{name}` switch the same outlet; correct the address \
                         or the `outlet` of one of them"
                    );
                    self.report(at, why);
                }
                config.ways.insert((*name).to_owned(), way);
            }
        }

        // A `bmc` may name a way further down, so it is checked once all ways are read.
        for (name, at) in &ways {
            let Some(PowerDevice::Urls(switch)) = config.ways.get(*name) else { continue };
            let Some(bmc) = &switch.bmc else { continue };
            let named = ways.iter().any(|(name, _)| name == bmc);
            if !named || matches!(config.ways.get(bmc), Some(PowerDevice::Urls(_))) {
                self.report(
                    at,
                    format!("`bmc` of wake method `{name}` must name a wake method with `redfish` or `ipmi`"),
                );
            }
        }
    }

    /// The entries of `machines` or `ways`. Those with an invalid name are reported and left out.
    fn named_entries<'n>(
        &mut self,
        at: Option<&Located<'n>>,
        what: &str,
    ) -> Vec<(&'n str, Located<'n>)> {
        let fields = at.and_then(|at| self.read.open_fields(at));
        let mut all: Vec<_> = fields.iter().flat_map(|fields| fields.all()).collect();
        all.retain(|(name, at)| {
            let is_valid = plain_name(name);
            if !is_valid {
                let why =
                    format!("`{name}` is not a valid name for {what}: use letters, digits and `-`");
                self.report(at, why);
            }
            is_valid
        });
        all
    }

    /// The entries of a machine or way, and the key that says what it is.
    fn kind<'n>(
        &mut self,
        name: &str,
        at: &Located<'n>,
        section: &Section,
        config: &mut MachinesConfig,
    ) -> Option<(&'static str, MappingEntries<'n>)> {
        let entries = self.entries(at, section)?;
        let kinds = section.kinds();
        let Some(kind) = kinds.iter().copied().find(|kind| entries.contains_key(kind)) else {
            return self
                .fault(at, format!("`{name}` needs one of these keys: {}", kinds.join(", ")));
        };

        if kind == "shelly"
            && let Some(at) = entries.get("user").or(entries.get("password"))
        {
            let why = "spot cannot log in to a Shelly; turn off its authentication, or switch it \
                       through Home Assistant";
            return self.fault(at, why);
        }
        let excluded = section.excluded_by(kind);
        if let Some((key, at)) = entries.iter().find(|(key, _)| excluded.contains(*key)) {
            let why = format!("`{key}` of `{name}` cannot be used with `{kind}`; remove one");
            return self.fault(at, why);
        }

        if let Some(at) = entries.get("pins") {
            config.pins.insert(name.to_owned(), self.pins(at, name)?);
        }
        Some((kind, entries))
    }

    fn machine(
        &mut self,
        name: &str,
        at: &Located<'_>,
        config: &mut MachinesConfig,
    ) -> Option<MachineConfig> {
        if has_key(at, "ping") {
            let why = "spot does not ping, because a machine answers pings before it serves; write \
                       `tcp: ADDRESS:PORT` with a port that it serves, such as 22";
            return self.fault(at, why);
        }

        let (kind, entries) = self.kind(name, at, &keys::MACHINE, config)?;
        let login = if kind == "pbs" { HttpAuth::None } else { self.login(&entries, at)? };
        let probe = match kind {
            "pbs" => MachineProbe::Pbs(self.pbs(&entries, at)?),
            "url" => {
                MachineProbe::Url(HttpEndpoint::get(self.any_url(&entries[kind])?, login.clone()))
            }
            _ => {
                let form =
                    "write the ADDRESS:PORT of one of its services, such as 192.168.1.21:2049";
                let port = |text: &str| named_address(text)?.port.map(|_| text.to_owned());
                MachineProbe::Tcp(self.value(&entries[kind], form, port)?)
            }
        };

        let off = match entries.get("off") {
            Some(at) => Some(self.action(&format!("machine `{name}`"), at, &login)?),
            None => None,
        };
        Some(MachineConfig { probe, off })
    }

    fn action(&mut self, owner: &str, at: &Located<'_>, login: &HttpAuth) -> Option<PowerAction> {
        if !has_key(at, "run") {
            return self.request(at, login, &keys::REQUEST).map(|(url, _)| PowerAction::Url(url));
        }
        let entries = self.entries(at, &keys::PROGRAM)?;
        self.command(entries.get("run")?, owner).map(PowerAction::Run)
    }

    fn pbs(&mut self, entries: &MappingEntries<'_>, at: &Located<'_>) -> Option<HttpEndpoint> {
        let parse_url = |text: &str| {
            let text = &address::small_scheme(text);
            // Its web interface adds `#…` to the address.
            let place = text.strip_prefix("https://").unwrap_or(text).split('#').next()?;
            let place = place.trim_end_matches('/').trim_end_matches("/api2/json");
            let Address { host, port } = named_address(place)?;
            let address = Address { host, port: port.or(Some(PBS_PORT)) };
            Some(format!("https://{address}"))
        };
        let url = self.value(&entries["pbs"], "write https://ADDRESS:8007", parse_url);

        let form = "write `token: { id: \"spot@pbs!spot\", credential: NAME }`";
        let Some(token) = entries.get("token") else {
            return self.fault(at, format!("a backup server needs an API token; {form}"));
        };
        let places = self.entries(token, &keys::TOKEN)?;
        let Some(id) = places
            .get("id")
            .and_then(|at| self.text(at))
            .filter(|id| id.contains('@') && id.contains('!') && !id.contains([':', '=']))
        else {
            return self.fault(token, format!("its `id` must be USER@REALM!NAME; {form}"));
        };

        let (secret, _) = self.secret(&places, token)?;
        Some(HttpEndpoint::get(url?, HttpAuth::PbsToken(id.to_owned(), secret)))
    }

    fn way(
        &mut self,
        name: &str,
        at: &Located<'_>,
        config: &mut MachinesConfig,
    ) -> Option<PowerDevice> {
        let (kind, entries) = self.kind(name, at, &keys::WAY, config)?;
        let login = self.login(&entries, at)?;
        let control = match (kind, login) {
            ("ipmi", HttpAuth::Basic(user, password)) => {
                let parse_address = |text: &str| {
                    named_address(text)
                        .map(|address| (address.host, address.port.unwrap_or(IPMI_PORT)))
                };
                let form = "write the address of the BMC, such as 192.168.1.32";
                let (address, port) = self.value(&entries[kind], form, parse_address)?;
                let options =
                    entries.get("options").map_or(Some(Vec::new()), |at| self.ipmi_options(at))?;
                return Some(PowerDevice::Ipmi { address, port, user, password, options });
            }
            ("redfish", login @ HttpAuth::Basic(..)) => {
                let fits = |path: &str| {
                    format!("{REDFISH_SYSTEMS}/").starts_with(&format!("{path}/"))
                        || path.contains(&format!("{REDFISH_SYSTEMS}/"))
                };
                let form = "write https://ADDRESS, or https://ADDRESS/redfish/v1/Systems/NAME";
                let url = self.device_url(&entries[kind], &fits, form)?;
                return Some(PowerDevice::Redfish(HttpEndpoint::get(url, login)));
            }
            ("ipmi" | "redfish", _) => {
                return self.fault(
                    at,
                    format!(
                        "wake method `{name}` needs `user` and `password: {{ credential: NAME }}`"
                    ),
                );
            }
            ("tasmota", login) => self.plug(PlugFirmware::Tasmota, &entries, login)?,
            ("shelly", login) => self.plug(PlugFirmware::Shelly, &entries, login)?,
            (_, login) => SwitchControl::Urls(Box::new(self.switch(name, &entries, &login)?)),
        };

        let mut switch = HttpSwitch { control, off_below_milliwatts: None, bmc: None };
        if let Some(at) = entries.get("bmc") {
            switch.bmc = Some(self.text(at)?.to_owned());
        }
        if let Some(at) = entries.get("off_below") {
            if matches!(&switch.control, SwitchControl::Urls(urls) if urls.meter.is_none()) {
                return self.fault(
                    at,
                    format!("`off_below` of wake method `{name}` needs a meter under `watts`"),
                );
            }
            let form = "write a value in watts between its draw when off and when on, at most 30";
            switch.off_below_milliwatts = Some(self.value(at, form, milliwatts)?);
        }
        Some(PowerDevice::Urls(Box::new(switch)))
    }

    fn plug(
        &mut self,
        firmware: PlugFirmware,
        entries: &MappingEntries<'_>,
        login: HttpAuth,
    ) -> Option<SwitchControl> {
        let (key, root, first, form) = match firmware {
            PlugFirmware::Tasmota => (
                "tasmota",
                "/cm",
                1,
                "write http://ADDRESS, a login as `user` and `password`, and an outlet as `outlet`",
            ),
            PlugFirmware::Shelly => {
                ("shelly", "/rpc", 0, "write http://ADDRESS, and an outlet as `outlet`")
            }
        };
        let url = self.device_url(&entries[key], &|path| path.is_empty() || path == root, form)?;

        let number = |text: &str| text.parse().ok().filter(|outlet: &u8| *outlet >= first);
        let form = format!("write the number of the outlet; this device counts from {first}");
        let outlet = match entries.get("outlet") {
            Some(at) => Some(self.value(at, &form, number)?),
            None => None,
        };

        let url = HttpEndpoint::get(url, login);
        Some(SwitchControl::Plug(SmartPlug { firmware, url, outlet }))
    }

    /// The base URL of a device for which `spot` builds the requests itself. A query, a fragment or
    /// a path that `fits` rejects is a fault, because it would be dropped. Faults do not quote the
    /// URL, which may contain a password.
    fn device_url(
        &mut self,
        at: &Located<'_>,
        fits: &dyn Fn(&str) -> bool,
        form: &str,
    ) -> Option<String> {
        let text = self.any_url(at)?;
        if text == UNREAD_URL {
            return Some(text);
        }

        let why = match Url::parse(&text) {
            Err(_) => "is not a URL",
            Ok(url) if url.domain().is_some_and(|name| name.contains([';', ','])) => "is not a URL",
            Ok(url) if url.query().is_some() => "has a part after `?`, which spot would not send",
            Ok(url) if url.fragment().is_some() => "has a part after `#`, which spot would not use",
            Ok(url) if !fits(url.path().trim_end_matches('/')) => {
                "has a path that spot would not use"
            }
            Ok(_) => return Some(text),
        };
        self.fault(at, format!("`{}` {why}; {form}", at.path))
    }

    /// Only options and their values: any other word would be a command.
    fn ipmi_options(&mut self, at: &Located<'_>) -> Option<Vec<String>> {
        const FORM: &str = "write options of ipmitool and their values, such as `[-C, 3]`";
        let mut words: Vec<String> = Vec::new();
        for item in self.read.list(at, FORM)? {
            let word = self.text(&item)?;
            if word.starts_with("-P") {
                return self.fault(at, "`-P` shows the password to every user; write `password`");
            }
            let follows_option = words.last().is_some_and(|last| last.starts_with('-'));
            if !word.starts_with('-') && !follows_option {
                return self
                    .fault(at, format!("`{}` has a word without an option; {FORM}", at.path));
            }
            words.push(word.to_owned());
        }
        Some(words)
    }

    fn switch(
        &mut self,
        name: &str,
        entries: &MappingEntries<'_>,
        login: &HttpAuth,
    ) -> Option<SwitchUrls> {
        let mut switch = SwitchUrls::default();
        if let Some(at) = entries.get("state")
            && !entries.contains_key("off")
        {
            return self
                .fault(at, "only a switched socket has a `state`; add `off`, or remove `state`");
        }

        if let Some(at) = entries.get("on") {
            switch.on = Some(self.action(&format!("wake method `{name}`"), at, login)?);
        }
        if let Some(at) = entries.get("off") {
            switch.off = Some(self.request(at, login, &keys::REQUEST)?.0);
        }

        for (key, value) in [("state", &mut switch.state), ("watts", &mut switch.meter)] {
            let Some(at) = entries.get(key) else { continue };
            let (url, entries) = self.request(at, login, &keys::METER)?;
            let pointer = |text: &str| text.starts_with('/').then(|| text.to_owned());
            let json = match entries.get("json") {
                Some(at) => Some(self.value(at, "write a path that begins with `/`", pointer)?),
                None => None,
            };
            *value = Some(HttpValue { url, json });
        }
        Some(switch)
    }

    /// A URL, or a mapping with the keys of `section`.
    fn request<'n>(
        &mut self,
        at: &Located<'n>,
        login: &HttpAuth,
        section: &Section,
    ) -> Option<(HttpEndpoint, MappingEntries<'n>)> {
        if !matches!(at.node.value, Value::Map(_)) {
            return Some((
                HttpEndpoint::get(self.any_url(at)?, login.clone()),
                MappingEntries::new(),
            ));
        }

        let entries = self.entries(at, section)?;
        let mut url = HttpEndpoint::get(self.url_entry(&entries, at)?, login.clone());
        if let Some(at) = entries.get("body") {
            url.body = Some(self.text(at)?.to_owned());
            url.method = Method::Post;
        }
        if let Some(at) = entries.get("method") {
            let methods = [Method::Get, Method::Post, Method::Put];
            let named = |text: &str| {
                methods.into_iter().find(|method| method.as_str().eq_ignore_ascii_case(text))
            };
            url.method = self.value(at, "write GET, POST or PUT", named)?;
        }
        Some((url, entries))
    }

    fn any_url(&mut self, at: &Located<'_>) -> Option<String> {
        let text = self.url_or_secret(at)?;
        if text.starts_with("https://") || text.starts_with("http://") {
            return Some(text);
        }
        self.fault(at, format!("`{}` must begin with https:// or http://", at.path))
    }

    fn login(&mut self, entries: &MappingEntries<'_>, at: &Located<'_>) -> Option<HttpAuth> {
        match (entries.get("token"), entries.get("user"), entries.get("password")) {
            (None, None, None) => Some(HttpAuth::None),
            (Some(token), None, None) => self.stored_secret(token).map(HttpAuth::Bearer),
            (None, Some(user), Some(password)) => {
                Some(HttpAuth::Basic(self.text(user)?.to_owned(), self.stored_secret(password)?))
            }
            _ => self.fault(at, "write either `token`, or both `user` and `password`"),
        }
    }

    /// A secret, by the place where it is stored.
    fn stored_secret(&mut self, at: &Located<'_>) -> Option<Secret> {
        if !matches!(at.node.value, Value::Map(_)) {
            let why =
                format!("`{}` must say where its secret is: `{{ credential: NAME }}`", at.path);
            return self.fault(at, why);
        }
        self.secret_at(at).map(|(secret, _)| secret)
    }
}

fn has_key(at: &Located<'_>, key: &str) -> bool {
    matches!(&at.node.value, Value::Map(entries) if entries.iter().any(|entry| entry.key == key))
}

/// Parses `NAME:PORT`, or a name alone. A name cannot begin with `-`, so a program such as ipmitool
/// cannot mistake it for an option.
fn named_address(text: &str) -> Option<Address> {
    let fits = |host: &str| host.parse::<IpAddr>().is_ok() || host.split('.').all(plain_name);
    Address::parse(&address::with_brackets(text)).filter(|address| fits(&address.host))
}

fn is_loopback(address: &str) -> bool {
    address.parse::<IpAddr>().is_ok_and(|address| address.is_loopback())
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "it is positive, and a large one is refused"
)]
fn milliwatts(text: &str) -> Option<u64> {
    let watts = scalars::watts(text).ok().filter(|watts| *watts > 0.0)?;
    Some((watts * 1_000.0) as u64).filter(|milliwatts| *milliwatts <= OFF_AT_MOST_MILLIWATTS)
}

/// The name of a way in `config` that switches the same outlet as `way`.
fn way_with_same_outlet<'s>(way: &PowerDevice, config: &'s MachinesConfig) -> Option<&'s String> {
    let wanted = outlet(way)?;
    config.ways.iter().find(|(_, other)| outlet(other) == Some(wanted)).map(|(name, _)| name)
}

/// The address and the number of the outlet that a way switches, if it names one.
fn outlet(way: &PowerDevice) -> Option<(&str, u8)> {
    let PowerDevice::Urls(switch) = way else { return None };
    let SwitchControl::Plug(plug) = &switch.control else { return None };
    let url = Some(plug.url.url.reveal()).filter(|url| *url != UNREAD_URL)?;
    Some((url.trim_end_matches('/'), plug.outlet?))
}
