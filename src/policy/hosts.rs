//! The `hosts` section of a policy file.
//!
//! A faulty host is still returned, with defaults for the faulty values. The checks across files
//! need its name; otherwise one mistake would cause many errors. The errors themselves prevent a
//! `Policy`.

use std::collections::BTreeSet;
use std::net::Ipv4Addr;
use std::time::Duration;

use serde_json::{Map, json};
use spot_messages::length;
use spot_model::{HostName, Mac, PACKET, Tier, WolTarget};
use spot_yaml::reader::{Fields, Located, Position, Reader, either};
use spot_yaml::yaml::{Value, brief};

use super::calendar::Window;
use super::frame::ParseContext;
use super::keys::{Notation, Section, nested, section, value};
use super::needs::Served;
use super::notations::{FLAG, LENGTH, SOME_LENGTH, STORAGE, word};
use super::patterns::{
    ADDRESS, CREDENTIAL, SHARE, SIZE, SOME_SHARE, defined, one_or_more, text, with,
};
use super::scalars::{self, ValueError};
use super::windows::WINDOWS;
use super::{BusyWhen, Inhibitor, MemoryReserve, Serves, WakeAhead};
use crate::describe::{Describe, Keyword, bracketed, impl_describe};

section! {
    /// The settings of one host.
    pub struct HostSettings {
        /// `low` is always on: never powered off, and woken again after a power cut if it has a
        /// `mac`. `medium` and `high` are powered off unless they have a reason to be on, such as a
        /// schedule. Choose `high` for the hosts that draw the most power: if only some hosts can
        /// be off, they go first.
        "tier" tier: Tier = word::<Tier>(), Tier::High,
            needs "write `tier: low`, `medium` or `high`: what it costs to run; `low` is always on";
        /// The MAC address of the network card that receives wake-up packets, or a list of them.
        "mac" macs: Vec<Mac> = MACS, Vec::new();
        /// PVE's name of this host, if it differs from its name in the policy.
        "node" node: String = NODE, String::new();
        /// How it is woken, if a plain wake-up packet is not enough.
        "wake" wake: WakeHints = WAKE, WakeHints::default();
        /// How long `spot up` without `--for` keeps it on, and how long it stays on after you
        /// pressed its power button.
        "lease" lease: Duration = LEASE, Duration::from_hours(4);
        /// It stays on at least this long, because shorter runs are not worth a boot.
        "min_on" min_on: Duration = LENGTH, Duration::from_mins(15);
        /// It is powered off only if it can stay off this long, and never in the last half hour
        /// before a window. `min_off` does not delay your commands, or a wake for a backup or for
        /// the quorum.
        "min_off" min_off: Duration = LENGTH, Duration::from_mins(10);
        /// How early it is woken before a window: `auto` (based on its measured boot times) or a
        /// duration.
        "ahead" ahead: WakeAhead = AHEAD, WakeAhead::Auto;
        /// A wake counts as failed if the host is not up after this time. Servers take 2 to 5
        /// minutes.
        "boot_within" boot_within: Duration = SOME_LENGTH, Duration::from_mins(10);
        /// Quiet hours, written like the windows of `run`. In them, its schedules do not wake it,
        /// not even for a backup. `spot up`, a door, a knock and `needs` still do.
        "quiet" quiet: Vec<Window> = WINDOWS, Vec::new();
        /// If you switch the host on or off outside spot, for example by its power button, spot
        /// returns it to the state that the policies ask for.
        "enforce" enforce: bool = FLAG, false;
        /// A wake-up packet that any other device sends to this host counts as `spot up`.
        "knock" knock: bool = FLAG, false;
        /// It is woken for a backup job that needs it, if it has been in use since the last run. It
        /// is also woken at night when its monthly ZFS scrub or the renewal of a certificate is due.
        "upkeep" upkeep: bool = FLAG, true;
        /// The host is powered off before its window ends if it is idle, and stays on beyond the
        /// window while it is in use.
        "idle" idle: Option<Idle> = IDLE, None;
        /// Memory kept free of guests: a share such as `10 %`, or a size such as `2 GiB`.
        "reserve" reserve: MemoryReserve = RESERVE, MemoryReserve::Percent(10);
        /// spot wakes the host at most this many times a day to make room for guests or to keep the
        /// quorum. Wakes for windows, requests and backups do not count towards this limit.
        "starts_a_day" starts_a_day: u32 = STARTS, 4;
        /// Activities that delay the host's power-off; set one to `false` to have spot ignore it.
        /// Among them, `stay_tag` means a guest with the tag `spot-stay`, `logins` a person who is
        /// logged in to the host, and `traffic` what the host sends or receives besides its guests.
        "inhibit" uninhibited: BTreeSet<Inhibitor> = INHIBIT, BTreeSet::new();
        /// The host stays on while one of these checks of `spot.yaml` reports that it is in use.
        "busy_while" busy_while: Vec<String> = CHECKS, Vec::new();
        /// Hooks of `spot.yaml` that run one after the other before its guests leave and it is
        /// powered off. If one fails, the host stays on.
        "before_off" before_off: Vec<String> = HOOKS, Vec::new();
        /// Hooks of `spot.yaml` that run once the host has booted and is ready. They also run if a
        /// power-off is cancelled after the `before_off` hooks have run.
        "after_on" after_on: Vec<String> = HOOKS, Vec::new();
        /// What it provides to others: a storage, or the QDevice's server. Name a storage only if
        /// spot does not find its server itself. `[]` says that it provides nothing.
        "serves" serves: Served<Serves> = SERVES, Served::NOT_GIVEN;
        /// What it draws: one figure for when it is on, such as `45`, or the keys below.
        "watts" watts: PowerModel = WATTS, PowerModel::default();
    }
}

impl HostSettings {
    /// Where the host's wake-up packets go, as used in requests.
    pub fn wol_targets(&self) -> Vec<WolTarget> {
        let target = |mac: &Mac| WolTarget {
            mac: *mac,
            broadcast: self.wake.broadcast,
            interface: self.wake.interface.clone(),
            password_credential: self.wake.password.clone(),
            relay: self.wake.relay.clone(),
        };
        self.macs.iter().map(target).collect()
    }

    /// Identifies all settings that a test wake depends on; if this value changes, a new test wake
    /// is needed.
    pub fn wake_fingerprint(&self) -> String {
        let methods: String = self.wake.by.iter().map(|way| format!("{way};")).collect();
        WolTarget::fingerprint(&self.wol_targets()) + &methods
    }

    /// Whether Wake-on-LAN is one of its wake methods.
    pub fn wakes_by_packet(&self) -> bool {
        let methods = &self.wake.by;
        !self.macs.is_empty() && (methods.is_empty() || methods.iter().any(|way| way == PACKET))
    }

    /// Whether there is any way to switch it on.
    pub fn can_wake(&self) -> bool {
        !self.macs.is_empty() || self.wake.by.iter().any(|way| way != PACKET)
    }
}

section! {
    /// How a host is woken, if a plain wake-up packet is not enough.
    pub struct WakeHints {
        /// The wake methods, tried one after the other: `packet` (Wake-on-LAN), or the name
        /// of a BMC, smart plug, URL or program under `ways:` in `spot.yaml`.
        "by" by: Vec<String> = WAYS, Vec::new();
        /// The broadcast address of its network, such as 192.168.1.255.
        /// By default, routers do not forward it to another network; use `relay` for that.
        "broadcast" broadcast: Option<Ipv4Addr> = BROADCAST, None;
        /// Wake-up packets are sent only through this interface, such as vmbr0.
        "interface" interface: Option<String> = INTERFACE, None;
        /// The SecureOn password.
        "password" password: Option<String> = PASSWORD, None;
        /// Another host that also sends a wake-up packet, through PVE's own Wake-on-LAN.
        "relay" relay: Option<HostName> = RELAY, None;
        /// You confirm that it wakes, so `spot test-wake` is not needed.
        "proven" proven: bool = FLAG, false;
    }
}

section! {
    /// A password that stays out of git.
    struct Password {
        /// The name of the credential that holds this password.
        "credential" credential: String = CREDENTIAL_NAME, String::new(), needs PASSWORD_HELP;
    }
}

section! {
    /// When a host counts as unused.
    pub struct Idle: Copy {
        /// The host is idle while its own CPU usage is below this value, and none of its guests is
        /// in use. This value is also the default of their `in_use.cpu`.
        "below" below_percent: u32 = IDLE_SHARE, 0, needs IDLE_HELP;
        /// How long the host must be idle before it is powered off.
        "for" lasts: Duration = SOME_LENGTH, Duration::ZERO, needs IDLE_HELP;
    }
}

section! {
    /// What a host provides to others, as written.
    struct WrittenServes {
        /// A storage that others use.
        "storage" storage: Option<String> = STORAGE, None;
        /// What makes the storage needed: `guests` that use it, or `backups` to it. Without
        /// this key, both do. The disk of a running guest always counts.
        "busy_when" busy_when: Option<BusyWhen> = word::<BusyWhen>(), None;
        /// The QDevice's server runs on this host.
        "qnetd" qnetd: Option<bool> = FLAG, None;
    }
}

section! {
    /// The power that a host draws, as written.
    struct WrittenWatts {
        /// Its power draw while it is off, in watts.
        "off" off: Option<f64> = POWER, None;
        /// Its power draw while it is on and idle, in watts.
        "idle" idle: Option<f64> = POWER, None;
        /// Its power draw at full load, in watts.
        "busy" busy: Option<f64> = POWER, None;
        /// The smart plug or BMC under `ways:` of `spot.yaml` that measures it.
        "from" from: Option<String> = METER, None;
    }
}

/// The power that a host draws when it is off, on without work, and at full load.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Watts {
    pub off: f64,
    pub idle: f64,
    pub busy: f64,
}

/// How the power that a host draws is known.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct PowerModel {
    pub figures: Option<Watts>,
    /// The plug or BMC under `ways:` of `spot.yaml` that measures it.
    pub from: Option<String>,
}

/// A longer lease is most likely a typing error.
pub const LONGEST_LEASE: Duration = Duration::from_hours(366 * 24);

const NODE_HELP: &str = "write the node's name as PVE shows it, such as `pve3`";
const PASSWORD_HELP: &str =
    "write `password: { credential: NAME }`; the password itself stays out of git";
const IDLE_HELP: &str = "write both: `{ below: 5%, for: 20m }`";
const WATTS_HELP: &str = "write all three: `{ off: 2, idle: 48, busy: 210 }`";

impl Keyword for Tier {
    const WORDS: &'static [(&'static str, Tier)] =
        &[("low", Tier::Low), ("medium", Tier::Medium), ("high", Tier::High)];
}

impl Keyword for BusyWhen {
    const WORDS: &'static [(&'static str, BusyWhen)] =
        &[("guests", BusyWhen::Guests), ("backups", BusyWhen::Backups)];
}

impl_describe!(_value => String::new(); WakeHints);

impl Describe for PowerModel {
    fn describe(&self) -> String {
        let figures = match self.figures {
            None if self.from.is_none() => return Self::NONE.into(),
            Some(Watts { off: 0.0, idle, busy }) if idle == busy && self.from.is_none() => {
                return idle.to_string();
            }
            Some(Watts { off, idle, busy }) => {
                Some(format!("off: {off}, idle: {idle}, busy: {busy}"))
            }
            None => None,
        };
        let meter = self.from.as_ref().map(|meter| format!("from: {meter}"));
        let keys: Vec<String> = figures.into_iter().chain(meter).collect();
        format!("{{ {} }}", keys.join(", "))
    }
}

impl Serves {
    /// The entries of a storage without `busy_when`: one for each kind of use.
    pub fn for_any_use(storage: &str) -> [Serves; 2] {
        [BusyWhen::Guests, BusyWhen::Backups]
            .map(|busy_when| Serves::Storage { name: storage.to_owned(), busy_when })
    }

    /// The `serves` of a host with these `entries`, as a line to paste.
    pub fn line(entries: impl IntoIterator<Item = Serves>) -> String {
        format!("serves: {}", entries.into_iter().collect::<Vec<_>>().describe())
    }
}

impl Describe for Vec<Serves> {
    fn describe(&self) -> String {
        let has_any_use =
            |name: &str| Serves::for_any_use(name).iter().all(|one| self.contains(one));
        let written = |served: &Serves| match served {
            Serves::Storage { name, busy_when } if has_any_use(name) => {
                (*busy_when == BusyWhen::Guests).then(|| format!("{{ storage: {name} }}"))
            }
            Serves::Storage { name, busy_when } => {
                Some(format!("{{ storage: {name}, busy_when: {} }}", busy_when.describe()))
            }
            Serves::Qnetd => Some("{ qnetd: true }".to_owned()),
        };
        if self.is_empty() { Self::NONE.into() } else { bracketed(self.iter().filter_map(written)) }
    }
}

impl Describe for WakeAhead {
    fn describe(&self) -> String {
        match self {
            WakeAhead::Auto => "auto".into(),
            WakeAhead::By(by) => length(*by),
        }
    }
}

impl Describe for Idle {
    fn describe(&self) -> String {
        format!("below {} % for {}", self.below_percent, length(self.lasts))
    }
}

impl Describe for MemoryReserve {
    fn describe(&self) -> String {
        match self {
            MemoryReserve::Percent(percent) => format!("{percent} %"),
            MemoryReserve::Bytes(bytes) => format!("{} MiB", bytes >> 20),
        }
    }
}

impl Describe for BTreeSet<Inhibitor> {
    fn describe(&self) -> String {
        Inhibitor::ALL
            .iter()
            .filter(|(_, inhibitor)| self.contains(inhibitor))
            .map(|(key, _)| (*key).to_owned())
            .collect::<Vec<_>>()
            .describe()
    }
}

/// A host from one file, with the places for later errors.
#[derive(Debug)]
pub(crate) struct HostDraft {
    pub name: HostName,
    pub place: Position,
    pub host: HostSettings,
    pub node_place: Position,
    pub macs: Vec<(Mac, Position)>,
    pub relay: Option<(HostName, Position)>,
}

pub(crate) fn read(
    reader: &mut Reader<'_>,
    at: &Located<'_>,
    ctx: &mut ParseContext,
) -> Vec<HostDraft> {
    let Some(names) = reader.open_fields(at) else { return Vec::new() };
    names.all().map(|(name, at)| host(reader, name, &at, ctx)).collect()
}

fn host(
    reader: &mut Reader<'_>,
    name: &str,
    at: &Located<'_>,
    ctx: &mut ParseContext,
) -> HostDraft {
    if !is_plain_name(name) {
        reader.refuse(
            &at.key_place(),
            format!("`{}` cannot be the name of a host", brief(name)),
            "use letters, digits, `-`, `_` and `.`, at most 63 of them",
        );
    }

    let name = HostName::new(brief(name));
    let mut host = HostSettings::default();
    let mut node_place = at.key_place();
    ctx.placed = Default::default();
    if at.node.is_nothing() {
        reader.error(
            &at.key_place(),
            "this host has no settings",
            "write at least its tier: `{ tier: high }`",
        );
    } else if let Some(fields) = reader.fields(at, HostSettings::KEYS) {
        host = HostSettings::take(reader, &fields, ctx);
        node_place = fields.given("node").map_or(node_place, |at| at.place());
        add_warnings(reader, &fields, &name, &host);
    }
    if host.node.is_empty() {
        host.node = name.to_string();
    }

    let placed = std::mem::take(&mut ctx.placed);
    let relay = placed.hosts.into_iter().next();
    if let Some((_, place)) = relay.as_ref().filter(|(relay, _)| *relay == name) {
        reader.error(place, "a host cannot wake itself", "name another host");
    }
    let relay = relay.filter(|(relay, _)| *relay != name);

    HostDraft { name, place: at.key_place(), host, node_place, macs: placed.macs, relay }
}

/// Warns of settings that have no effect, or keep `spot` from its work.
fn add_warnings(
    reader: &mut Reader<'_>,
    fields: &Fields<'_>,
    name: &HostName,
    host: &HostSettings,
) {
    let tier = fields.given("tier").filter(|at| !reader.refused(at)).map(|_| host.tier);
    let by = &host.wake.by;
    if !fields.has("mac") && by.iter().any(|way| way == PACKET) {
        let help = "write `mac: \"…\"`, or remove `packet` from `wake.by`";
        reader.warning(&fields.place(), format!("{name} has no `mac` to send a packet to"), help);
    }

    if !fields.has("mac") && by.is_empty() && matches!(tier, Some(Tier::Medium | Tier::High)) {
        reader.warning(
            &fields.place(),
            format!("{name} has no `mac`, so spot can neither wake it nor power it off"),
            "write `mac: \"…\"` with the address of the NIC that listens for wake-up packets",
        );
    }

    for key in ["knock", "idle", "upkeep"] {
        if tier == Some(Tier::Low)
            && let Some(at) = fields.given(key)
        {
            let message = format!("a host of tier low is always on, so `{key}` has no effect");
            reader.warning(&at.key_place(), message, format!("remove `{key}`"));
        }
    }
}

/// Names appear in commands, paths and metrics, so they follow the rules for host names.
fn is_plain_name(name: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.');
    (1..=63).contains(&name.len())
        && name.chars().all(is_allowed)
        && name.starts_with(|c: char| c.is_ascii_alphanumeric())
}

const NODE: Notation<String> = value!(defined("node"), NODE_HELP, |text| {
    if is_plain_name(text) {
        Ok(text.to_owned())
    } else {
        scalars::fault(format!("`{}` cannot be the name of a node", brief(text)), NODE_HELP)
    }
});

const MACS: Notation<Vec<Mac>> = Notation { schema: || one_or_more(defined("mac")), read: macs };

fn macs(reader: &mut Reader<'_>, at: &Located<'_>, ctx: &mut ParseContext) -> Option<Vec<Mac>> {
    const HELP: &str = "write it as the NIC's label or `ip link` shows it, such as \
                        \"a8:a1:59:00:00:03\"";
    let items = reader.list_or_one(at, HELP)?;
    if items.is_empty() {
        reader.error(&at.place(), "an empty list of MAC addresses", HELP);
    }

    let mut macs = Vec::new();
    for item in items {
        let read = |text: &str| {
            let fault = |message| ValueError { message, help: HELP.into() };
            if text.len() > 64 {
                Err(fault("this is not a MAC address".into()))
            } else {
                text.parse().map_err(fault)
            }
        };
        if let Some(mac) = reader.value::<Mac>(&item, HELP, read) {
            if macs.contains(&mac) {
                reader.warning(&item.place(), format!("{mac} is given twice"), "keep one of them");
            } else {
                macs.push(mac);
                ctx.placed.macs.push((mac, item.place()));
            }
        }
    }

    Some(macs)
}

const WAKE: Notation<WakeHints> = Notation {
    schema: WakeHints::schema,
    read: |reader, at, ctx| {
        let fields = reader.fields(at, WakeHints::KEYS)?;
        let wake = WakeHints::take(reader, &fields, ctx);

        if let Some(at) = fields.given("password")
            && wake.password.is_some()
            && wake.broadcast.is_some_and(|to| !is_private(to))
        {
            reader.error(
                &at.place(),
                "the password would be sent unencrypted to an address on the internet",
                "name the broadcast address of your own network under `broadcast`, or none",
            );
        }
        Some(wake)
    },
};

const BROADCAST: Notation<Ipv4Addr> = value!(
    json!({"type": "string", "pattern": ADDRESS}),
    "write an address such as 192.168.1.255",
    |text| {
        text.parse::<Ipv4Addr>().map_err(|_| ValueError {
            message: format!("`{}` is not an IPv4 address", brief(text)),
            help: "write the network's broadcast address, such as 192.168.1.255".into(),
        })
    }
);

const INTERFACE: Notation<String> = value!(
    json!({"type": "string", "pattern": r"^[^/\s]{1,15}$"}),
    "write an interface such as vmbr0",
    |text| {
        // The kernel's limit for interface names.
        let fits = (1..=15).contains(&text.len())
            && !text.contains(|c: char| c == '/' || c.is_whitespace() || c.is_control());
        if fits {
            return Ok(text.to_owned());
        }
        scalars::fault(
            format!("`{}` cannot be the name of an interface", brief(text)),
            "write it as `ip link` shows it, such as vmbr0",
        )
    }
);

const RELAY: Notation<HostName> = Notation {
    schema: || defined("host"),
    read: |reader, at, ctx| {
        let relay = reader.word(at, "write the name of a host that is always on")?;
        let relay = HostName::from(relay);
        ctx.placed.hosts.push((relay.clone(), at.place()));
        Some(relay)
    },
};

/// Whether the address is in a private network; this includes carrier and tunnel networks
/// (100.64.0.0/10).
fn is_private(to: Ipv4Addr) -> bool {
    let [first, second, ..] = to.octets();
    let shared = first == 100 && (64..128).contains(&second);
    to.is_private() || to.is_link_local() || to.is_broadcast() || to.is_loopback() || shared
}

/// The name of a credential. The password itself would end up in the owner's git repository.
const PASSWORD: Notation<String> = Notation {
    schema: Password::schema,
    read: |reader, at, ctx| {
        if !matches!(at.node.value, Value::Map(_)) {
            reader.error(&at.place(), "a password must not be written in a policy", PASSWORD_HELP);
            return None;
        }
        nested::<Password>(reader, at, ctx).map(|password| password.credential)
    },
};

const CREDENTIAL_NAME: Notation<String> =
    value!(json!({"type": "string", "pattern": CREDENTIAL}), PASSWORD_HELP, |text| {
        let is_allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.');
        let named = (1..=64).contains(&text.len())
            && text.chars().all(is_allowed)
            && !text.starts_with('.');
        if named {
            return Ok(text.to_owned());
        }
        scalars::fault(
            "this cannot be the name of a credential",
            "use letters, digits, `-`, `_` and `.`, such as `wol-host3`",
        )
    });

const LEASE: Notation<Duration> = Notation {
    schema: SOME_LENGTH.schema,
    read: |reader, at, _| {
        let lease = reader.positive_duration(at)?;
        if lease > LONGEST_LEASE {
            let help = "a host that should always run is of tier low";
            reader.error(&at.place(), "a request lasts 366 days at most", help);
        }
        Some(lease)
    },
};

const AHEAD: Notation<WakeAhead> = value!(
    json!({"anyOf": [{"const": "auto"}, defined("length")]}),
    "write `auto` or a duration such as `10m`",
    |text| {
        match text.to_ascii_lowercase().as_str() {
            "auto" => Ok(WakeAhead::Auto),
            _ => scalars::duration(text).map(WakeAhead::By),
        }
    }
);

const IDLE: Notation<Idle> = Notation {
    schema: Idle::schema,
    read: |reader, at, ctx| {
        if let Value::Scalar { .. } = &at.node.value {
            reader.error(&at.place(), "`idle` needs `below` and `for`", IDLE_HELP);
            return None;
        }
        nested(reader, at, ctx)
    },
};

const IDLE_SHARE: Notation<u32> =
    value!(json!({"type": "string", "pattern": SOME_SHARE}), IDLE_HELP, |text| match text
        .trim()
        .strip_suffix('%')
    {
        Some(percent) => scalars::whole(percent.trim(), 1, 100),
        None => scalars::fault(
            format!("`{}` is not a share of the processors", brief(text)),
            "write 1 to 100 percent, such as `5%`",
        ),
    });

const RESERVE: Notation<MemoryReserve> = value!(
    json!({"type": "string", "anyOf": [{"pattern": SHARE}, {"pattern": SIZE}]}),
    "write `10 %` or a size such as `2 GiB`",
    reserve
);

/// Parses `10 %` or `2 GiB`.
fn reserve(text: &str) -> Result<MemoryReserve, ValueError> {
    match text.trim().strip_suffix('%') {
        Some(percent) => {
            scalars::whole(percent.trim(), 0, 90).map(MemoryReserve::Percent).map_err(|_| {
                ValueError {
                    message: format!("`{}` is not a share of memory", brief(text)),
                    help: "write 0 to 90 percent, such as `10 %`".into(),
                }
            })
        }
        None => scalars::size(text).map(MemoryReserve::Bytes).map_err(|why| ValueError {
            help: "write a share or a size with its unit, such as `10 %` or `2 GiB`".into(),
            ..why
        }),
    }
}

const CHECKS: Notation<Vec<String>> = Notation {
    schema: || one_or_more(text()),
    read: |reader, at, _| {
        let help = "write the names of checks that spot.yaml defines, such as `[ssh-sessions]`";
        let items = reader.list_or_one(at, help)?;
        Some(items.iter().filter_map(|item| reader.word(item, help)).map(str::to_owned).collect())
    },
};

const HOOKS: Notation<Vec<String>> = Notation {
    schema: || one_or_more(text()),
    read: |reader, at, _| {
        let help = "write the name of a hook that spot.yaml defines under `hooks:`, such as \
                    `drain-node`; a policy cannot name a program or URL itself";
        let name = |text: &str| {
            if is_plain_name(text) {
                Ok(text.to_owned())
            } else {
                scalars::fault(format!("`{}` cannot be the name of a hook", brief(text)), help)
            }
        };

        let mut hooks: Vec<String> = Vec::new();
        for item in reader.list_or_one(at, help)? {
            match reader.value(&item, help, name) {
                Some(hook) if hooks.contains(&hook) => {
                    reader.warning(&item.place(), format!("{hook} is given twice"), "keep one");
                }
                hook => hooks.extend(hook),
            }
        }
        Some(hooks)
    },
};

const SERVES: Notation<Vec<Serves>> = Notation {
    schema: || {
        let either = json!([{"required": ["storage"]}, {"required": ["qnetd"]}]);
        json!({"type": "array", "items": with(WrittenServes::schema(), "oneOf", either)})
    },
    read: |reader, at, ctx| {
        let help = "write a list such as `[{ storage: tank }]`";
        let items = reader.list(at, help)?;
        Some(items.iter().filter_map(|item| serves(reader, item, ctx)).flatten().collect())
    },
};

fn serves(
    reader: &mut Reader<'_>,
    at: &Located<'_>,
    ctx: &mut ParseContext,
) -> Option<Vec<Serves>> {
    const HELP: &str = "write `{ storage: NAME }`, or `{ qnetd: true }`";
    let fields = reader.fields(at, WrittenServes::KEYS)?;
    let served = WrittenServes::take(reader, &fields, ctx);

    match (fields.given("storage"), fields.given("qnetd")) {
        (Some(_), None) => {
            let name = served.storage?;
            Some(match served.busy_when {
                Some(busy_when) => vec![Serves::Storage { name, busy_when }],
                None => Serves::for_any_use(&name).into(),
            })
        }
        (None, Some(_)) => {
            if let Some(when) = fields.given("busy_when") {
                let message = "a QDevice's server is needed at all times";
                reader.error(&when.key_place(), message, "remove `busy_when` here");
            }
            served.qnetd?.then(|| vec![Serves::Qnetd])
        }
        (Some(_), Some(second)) => {
            reader.error(&second.key_place(), "one item serves one thing", HELP);
            None
        }
        (None, None) => {
            if !fields.has("storage") && !fields.has("qnetd") {
                reader.error(&at.place(), "what it serves is missing", HELP);
            }
            None
        }
    }
}

const INHIBIT: Notation<BTreeSet<Inhibitor>> = Notation {
    schema: || {
        let flags: Map<_, _> =
            Inhibitor::ALL.iter().map(|(key, _)| ((*key).to_owned(), (FLAG.schema)())).collect();
        json!({"type": "object", "additionalProperties": false, "properties": flags})
    },
    read: |reader, at, _| {
        let known: Vec<&str> = Inhibitor::ALL.iter().map(|(name, _)| *name).collect();
        let fields = reader.fields(at, &known)?;
        if fields.is_empty() {
            let help = format!("write `false` for one of {}", either(&known));
            reader.warning(&at.key_place(), "no inhibitor is named", help);
        }

        let mut disabled = BTreeSet::new();
        for (key, inhibitor) in Inhibitor::ALL {
            if let Some(at) = fields.get(reader, key)
                && reader.yes_or_no(&at) == Some(false)
            {
                disabled.insert(*inhibitor);
            }
        }
        Some(disabled)
    },
};

const POWER: Notation<f64> =
    value!(json!({"type": "number", "minimum": 0, "maximum": 20_000}), WATTS_HELP, scalars::watts);

const STARTS: Notation<u32> = value!(
    json!({"type": "integer", "minimum": 0, "maximum": 24}),
    "write how often it may be started a day for lack of room, such as 4",
    |text| scalars::whole(text, 0, 24)
);

const METER: Notation<String> = Notation {
    schema: || defined("way"),
    read: |reader, at, _| {
        reader.word(at, "write the name of a wake method that spot.yaml defines").map(str::to_owned)
    },
};

const WATTS: Notation<PowerModel> = Notation {
    schema: || {
        let figures = json!(["off", "idle", "busy"]);
        let together = json!({"off": figures, "idle": figures, "busy": figures});
        let some = with(WrittenWatts::schema(), "minProperties", json!(1));
        let or_one = with(some, "type", json!(["object", "number"]));
        with(with(or_one, "minimum", json!(0)), "dependentRequired", together)
    },
    read: |reader, at, ctx| {
        if let Value::Scalar { .. } = at.node.value {
            let on = (POWER.read)(reader, at, ctx)?;
            return Some(PowerModel {
                figures: Some(Watts { off: 0.0, idle: on, busy: on }),
                from: None,
            });
        }

        let before = reader.errors();
        let fields = reader.fields(at, WrittenWatts::KEYS)?;
        let WrittenWatts { off, idle, busy, from } = WrittenWatts::take(reader, &fields, ctx);

        let keys = ["off", "idle", "busy"];
        if fields.has("from") && !keys.iter().any(|key| fields.has(key)) {
            return Some(PowerModel { figures: None, from });
        }
        for key in keys.into_iter().filter(|key| !fields.has(key)) {
            fields.need(reader, key, WATTS_HELP);
        }

        let watts = Watts { off: off?, idle: idle?, busy: busy? };
        for (key, less, other) in
            [("idle", watts.idle < watts.off, "off"), ("busy", watts.busy < watts.idle, "idle")]
        {
            if less
                && reader.errors() == before
                && let Some(at) = fields.given(key)
            {
                let message = format!("it draws less when {key} than when {other}");
                reader.error(&at.place(), message, "look at the two figures again");
            }
        }

        Some(PowerModel { figures: Some(watts), from })
    },
};

const WAYS: Notation<Vec<String>> = Notation {
    schema: || one_or_more(defined("way")),
    read: |reader, at, _| {
        let help =
            "write `packet` or wake methods that spot.yaml defines, such as `[packet, bmc3]`";
        let items = reader.list_or_one(at, help)?;
        if items.is_empty() {
            reader.error(&at.place(), "an empty list of wake methods", help);
        }

        let mut ways: Vec<String> = Vec::new();
        for item in items {
            let Some(way) = reader.word(&item, help) else { continue };
            if ways.iter().any(|known| known == way) {
                reader.warning(&item.place(), format!("{} is given twice", brief(way)), "keep one");
            } else {
                ways.push(way.to_owned());
            }
        }

        // Packets alone are the default, and a test wake made without `by` stays valid.
        Some(if ways == [PACKET] { Vec::new() } else { ways })
    },
};
