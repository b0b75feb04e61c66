//! One row for each key of `spot.yaml`: its name, the form of its value, its default and meaning.
//!
//! The readers take from these rows which keys a mapping allows and which of them belong together,
//! and a reload takes which need a restart. The schema for editors and `docs/reference/config.md`
//! follow from them too.

use Form::{Duration, Either, Flag, Keys, List, Named, OneOrMore, Text, Words};
use spot_remote::notify::ProviderKind;
use spot_yaml::reader::either;

pub struct Key {
    pub name: &'static str,
    pub form: Form,
    pub default: &'static str,
    pub meaning: &'static str,
    /// If not empty, the key is allowed only in a mapping that has one of these keys.
    pub only_with: &'static [&'static str],
    /// A reload leaves its value as it is.
    pub needs_restart: bool,
}

const fn key(name: &'static str, form: Form, default: &'static str, meaning: &'static str) -> Key {
    Key { name, form, default, meaning, only_with: &[], needs_restart: false }
}

impl Key {
    const fn with(self, only_with: &'static [&'static str]) -> Key {
        Key { only_with, ..self }
    }

    const fn restart(self) -> Key {
        Key { needs_restart: true, ..self }
    }

    /// Its meaning and its conditions, for the reference and for editors.
    pub fn description(&self) -> String {
        let mut text = self.meaning.to_owned();
        // A key that is in its own `only_with` needs no other key.
        if !self.only_with.is_empty() && !self.only_with.contains(&self.name) {
            text += &format!(" Only with {}.", either(self.only_with));
        }
        if self.needs_restart {
            text += " A change needs a restart.";
        }
        text
    }
}

/// The `default` of a key that must be given.
pub const REQUIRED: &str = "required";

/// How a value is written.
pub enum Form {
    /// A single value, and what it is.
    Text(&'static str),
    Duration,
    Flag,
    Words(&'static [&'static str]),
    Keys(&'static Section),
    List(&'static Form),
    OneOrMore(&'static Form),
    /// A mapping whose keys the owner chooses.
    Named(&'static Form),
    Either(&'static [Form]),
}

/// A mapping with fixed keys.
pub struct Section {
    /// Unique among all sections.
    pub title: &'static str,
    pub about: &'static str,
    pub keys: &'static [Key],
}

impl Section {
    pub fn names(&self) -> Vec<&'static str> {
        self.keys.iter().map(|key| key.name).collect()
    }

    /// The keys that say what kind of thing an entry is: those that other keys depend on.
    pub fn kinds(&self) -> Vec<&'static str> {
        let is_kind = |name: &&str| self.keys.iter().any(|key| key.only_with.contains(name));
        self.names().into_iter().filter(is_kind).collect()
    }

    /// The keys that an entry of this kind cannot have.
    pub fn excluded_by(&self, kind: &str) -> Vec<&'static str> {
        let kinds = self.kinds();
        let excluded = |key: &&Key| match key.only_with {
            [] => kinds.contains(&key.name),
            allowed => !allowed.contains(&kind),
        };
        self.keys
            .iter()
            .filter(|key| key.name != kind)
            .filter(excluded)
            .map(|key| key.name)
            .collect()
    }

    /// The keys whose change a reload does not take.
    pub fn needing_restart(&self) -> Vec<&'static str> {
        self.keys.iter().filter(|key| key.needs_restart).map(|key| key.name).collect()
    }

    /// This section and all that it contains, each once.
    pub fn all(&'static self) -> Vec<&'static Section> {
        let mut all = vec![self];
        for inner in self.keys.iter().flat_map(|key| key.form.sections()).flat_map(Section::all) {
            if all.iter().all(|known| known.title != inner.title) {
                all.push(inner);
            }
        }
        all
    }

    /// Its title in a link.
    pub fn anchor(&self) -> String {
        self.title.to_lowercase().replace(' ', "-")
    }
}

impl Form {
    fn sections(&self) -> Vec<&'static Section> {
        match self {
            Text(_) | Duration | Flag | Words(_) => Vec::new(),
            Keys(section) => vec![*section],
            List(inner) | OneOrMore(inner) | Named(inner) => inner.sections(),
            Either(forms) => forms.iter().flat_map(Form::sections).collect(),
        }
    }
}

const TEXT: Form = Text("text");
const PATH: Form = Text("path");
const ADDRESS: Form = Text("ADDRESS:PORT");
const POINTER: Form = Text("JSON pointer");
const PINS: Form = OneOrMore(&Text("fingerprint"));
const COMMAND: Form = List(&TEXT);
const SECRET: Form = Keys(&SECRET_PLACE);
/// Some URLs contain a key.
const URL: Form = Either(&[Text("URL"), SECRET]);

#[rustfmt::skip]
pub const FILE: Section = Section {
    title: "Top level",
    about: "This file says how spot reaches the cluster and acts on it. The schedules of the hosts belong in the policy files.",
    keys: &[
        key("hosts", Named(&Keys(&HOST)), REQUIRED, "The hosts of the cluster, by the names that the policies use. A host that is missing here is never powered off."),
        key("standalone", Flag, "`false`", "Set this if spot manages a single host that is not in a cluster. spot then powers it off without a check of the quorum.").restart(),
        key("ca", PATH, "", "The cluster's certificate authority, a copy of `/etc/pve/pve-root-ca.pem`. Hosts then need no `pins`."),
        key("token", Keys(&TOKEN), REQUIRED, "The API token of PVE. `spot rights` prints the commands that create it."),
        key("mode", Words(&["dry-run", "act"]), "`dry-run`", "In `dry-run` spot only reports what it would do, and carries out your own commands after a confirmation. In `act` it switches hosts and moves guests by itself."),
        key("here", Either(&[Text("host"), Text("`outside`"), Keys(&HERE)]), "", "Where spot itself runs, so that it never powers off its own machine. Without this key nothing is powered off."),
        key("state", PATH, "`/var/lib/spot`", "The directory of the journal, on a local disk.").restart(),
        key("socket", PATH, "`/run/spot/spot.sock`", "The socket by which commands reach the service.").restart(),
        key("policies", Either(&[PATH, Keys(&POLICIES)]), "`/etc/spot/policies`", "The directory or the git repository with the policies."),
        key("clock", Words(&["check", "trust"]), "`check`", "With `check` nothing is powered off unless systemd says that the clock is synchronised.").restart(),
        key("wake_only", OneOrMore(&ADDRESS), "", "Wake-up packets go to these addresses and nowhere else. This is meant for tests with a simulated cluster."),
        key("machines", Named(&Keys(&MACHINE)), "", "Machines outside the cluster that spot switches too, such as a NAS or a backup server."),
        key("ways", Named(&Keys(&WAY)), "", "BMCs, smart plugs, URLs and programs that switch a host on or measure its power draw. A policy names them in `wake.by` and `watts.from`."),
        key("page", Keys(&PAGE), "", "The web UI and the metrics. Without this key both are disabled."),
        key("doors", Named(&Keys(&DOOR)), "", "A door starts a guest or wakes a host when a client connects, and keeps it on while requests arrive."),
        key("signals", Named(&Keys(&SIGNAL)), "", "Values that spot reads from other systems, such as the state of a UPS, for `when`, `rest_when` and `cheapest` in policies."),
        key("checks", Named(&Keys(&CHECK)), "", "Programs and URLs that tell whether a host is in use, for `busy_while` in policies."),
        key("hooks", Named(&Keys(&HOOK)), "", "Programs and URLs that run before a host sleeps or after it is back, for `before_off` and `after_on` in policies."),
        key("price", Either(&[Text("number or signal"), Keys(&PRICE)]), "", "What a kilowatt-hour costs, for the savings that spot shows: `0.32`, `0.32 EUR`, or the name of a signal."),
        key("notices", List(&Keys(&NOTICE)), "", "Where notifications are sent; at most 16 channels. `spot notify` tests them."),
        key("home_assistant", Keys(&HOME_ASSISTANT), "", "Shows the hosts in Home Assistant, by MQTT."),
        key("dead_man", Keys(&DEAD_MAN), "", "An external monitor that alerts you when spot stops."),
    ],
};

#[rustfmt::skip]
pub const HOST: Section = Section {
    title: "Host",
    about: "An entry of `hosts`. spot contacts the API of each host directly, and tries the hosts in the order of this file.",
    keys: &[
        key("url", Text("URL"), REQUIRED, "The address of its API, such as `https://192.168.1.11:8006`."),
        key("pins", PINS, "", "SHA-256 fingerprints of its certificate, as `pvenode cert info` shows them. Required without `ca` and `certificate_name`."),
        key("certificate_name", Text("DNS name"), "", "The name in its certificate, if a public CA has issued that, as with ACME. The certificate is verified for this name by the system's CAs, also after each renewal."),
        key("node", TEXT, "the host's name", "Its node name in PVE, if that differs."),
    ],
};

#[rustfmt::skip]
const IN_FILE: Key = key("file", PATH, "", "A file that contains only the secret, and that other users cannot read (`chmod 600`).");
const IN_ENV: Key = key("env", Text("name"), "", "An environment variable of the service.");
#[rustfmt::skip]
const IN_CREDENTIAL: Key = key("credential", Text("name"), "", "A systemd credential, or a file of this name in the directory `credentials` beside spot.yaml.");

#[rustfmt::skip]
pub const TOKEN: Section = Section {
    title: "Proxmox token",
    about: "An API token of PVE or of a backup server: its ID, and exactly one of the keys that say where its secret is.",
    keys: &[
        key("id", Text("USER@REALM!NAME"), REQUIRED, "The token's ID, such as `spot@pve!spot`."),
        IN_FILE, IN_ENV, IN_CREDENTIAL,
    ],
};

pub const SECRET_PLACE: Section = Section {
    title: "Secret",
    about: "Where a password, a token or a secret URL is stored. Write exactly one of these keys.",
    keys: &[IN_FILE, IN_ENV, IN_CREDENTIAL],
};

pub const HERE: Section = Section {
    title: "Own guest",
    about: "The form of `here` to use if spot runs in a VM or container of the cluster.",
    keys: &[key("vmid", Text("VMID"), REQUIRED, "The number of that guest.")],
};

#[rustfmt::skip]
pub const POLICIES: Section = Section {
    title: "Policy source",
    about: "The long form of `policies`, with either `folder` or `git`. After an invalid commit the last valid one stays in force.",
    keys: &[
        key("folder", PATH, "", "A directory of policy files."),
        key("git", Text("URL or path"), "", "A git repository. The address must not contain a password."),
        key("branch", TEXT, "`main`", "The branch to follow.").with(&["git"]),
        key("path", PATH, "`policies`", "The directory or file inside the repository; `.` is its top.").with(&["git"]),
        key("every", Duration, "`2m`", "How often the branch is fetched; at least `10s`.").with(&["git"]),
        key("key", Either(&[PATH, Keys(&SSH_KEY)]), "", "The private SSH key for the repository.").with(&["git"]),
        key("known_hosts", PATH, "", "A file with the SSH host key of the server.").with(&["git"]),
        key("verify", Words(&["signed", "none"]), "`none`", "With `signed` only commits signed by `signers` or `keyring` are accepted.").with(&["git"]),
        key("signers", PATH, "", "The allowed signers, in the format of ssh-keygen(1).").with(&["git"]),
        key("keyring", PATH, "", "The allowed public keys, as `gpg --export` writes them.").with(&["git"]),
        key("hook", SECRET, "", "The secret of the push webhook `POST /hooks/policies`; at least 16 characters. The webhook works only if `page` is set.").with(&["git"]),
    ],
};

#[rustfmt::skip]
pub const SSH_KEY: Section = Section {
    title: "SSH key",
    about: "The form of `policies.key` to use if the SSH key is a systemd credential.",
    keys: &[key("credential", Text("name"), REQUIRED, "The credential that contains the key.")],
};

const USER: Key = key("user", TEXT, "", "The user to log in as. It needs `password`.");
const PASSWORD: Key = key("password", SECRET, "", "The password of `user`.");
#[rustfmt::skip]
const DEVICE_PINS: Key = key("pins", PINS, "", "SHA-256 fingerprints of its certificate. Without them it must be signed by a CA that the system trusts.");

#[rustfmt::skip]
pub const MACHINE: Section = Section {
    title: "Machine",
    about: "An entry of `machines`. Exactly one of `pbs`, `tcp` and `url` says how spot sees that it is on.",
    keys: &[
        key("pbs", Text("URL"), "", "A Proxmox Backup Server, such as `https://192.168.1.20:8007`. It needs `token`, and is shut down through its API."),
        key("tcp", ADDRESS, "", "A port that takes connections while the machine is on."),
        key("url", URL, "", "A URL that answers while the machine is on."),
        key("token", Either(&[Keys(&TOKEN), SECRET]), "", "With `pbs`, the API token of the backup server; otherwise a bearer token for HTTP requests to the machine.").with(&["pbs", "tcp", "url"]),
        USER.with(&["tcp", "url"]),
        PASSWORD.with(&["tcp", "url"]),
        DEVICE_PINS,
        key("off", Either(&[Text("URL"), Keys(&REQUEST), Keys(&PROGRAM)]), "", "The HTTP request or the program that shuts the machine down."),
    ],
};

const REQUEST_URL: Key = key("url", URL, REQUIRED, "The address of the request.");
#[rustfmt::skip]
const METHOD: Key = key("method", Words(&["GET", "POST", "PUT"]), "`GET`, with a body `POST`", "The HTTP method.");
const BODY: Key = key("body", TEXT, "", "The body of the request.");

pub const REQUEST: Section = Section {
    title: "Request",
    about: "An HTTP request that needs more than a URL.",
    keys: &[REQUEST_URL, METHOD, BODY],
};

#[rustfmt::skip]
pub const PROGRAM: Section = Section {
    title: "Program",
    about: "A program that shuts a machine down, or switches a host on. It has ten seconds to exit with 0.",
    keys: &[key("run", COMMAND, REQUIRED, "The full path of the program, then each argument.")],
};

#[rustfmt::skip]
pub const WAY: Section = Section {
    title: "Way",
    about: "An entry of `ways`: a device that switches a host on or measures its power draw. One of `redfish`, `ipmi`, `tasmota`, `shelly` and `on` says what kind of device it is; an entry with only `watts` just measures power.",
    keys: &[
        key("redfish", URL, "", "A BMC with Redfish. It needs `user` and `password`."),
        key("ipmi", Text("address"), "", "A BMC that is reached by `ipmitool`. It needs `user` and `password`."),
        key("options", List(&TEXT), "", "Further options of `ipmitool` with their values, such as `[-C, 3]`.").with(&["ipmi"]),
        key("tasmota", URL, "", "A smart plug with Tasmota."),
        key("shelly", URL, "", "A smart plug by Shelly, without authentication."),
        key("outlet", Text("number"), "", "The outlet of a plug that has several. Tasmota counts from 1, Shelly from 0.").with(&["tasmota", "shelly"]),
        key("on", Either(&[Text("URL"), Keys(&REQUEST), Keys(&PROGRAM)]), "", "The request or the program that switches the power on, or presses the power button."),
        key("off", Either(&[Text("URL"), Keys(&REQUEST)]), "", "The request that cuts the power.").with(&["on"]),
        key("state", Either(&[Text("URL"), Keys(&METER)]), "", "The request that reads whether the power is on. `off` must be set too.").with(&["on"]),
        key("watts", Either(&[Text("URL"), Keys(&METER)]), "", "The request that reads the power draw.").with(&["on", "watts"]),
        key("token", SECRET, "", "A bearer token for its requests.").with(&["on", "watts"]),
        USER.with(&["redfish", "ipmi", "tasmota", "on", "watts"]),
        PASSWORD.with(&["redfish", "ipmi", "tasmota", "on", "watts"]),
        DEVICE_PINS.with(&["redfish", "tasmota", "shelly", "on", "watts"]),
        key("off_below", Text("watts"), "", "The host counts as off while the plug measures fewer watts than this; at most 30.").with(&["tasmota", "shelly", "on"]),
        key("bmc", Text("name"), "", "The entry of `ways` for the BMC of the host on this plug. spot asks that BMC whether the host is off.").with(&["tasmota", "shelly", "on"]),
    ],
};

#[rustfmt::skip]
pub const METER: Section = Section {
    title: "Reading",
    about: "The long form of `state` or `watts` in an entry of `ways`, for a request that needs more than a URL.",
    keys: &[
        REQUEST_URL, METHOD, BODY,
        key("json", POINTER, "the whole response", "Where the value is in the response, such as `/state`."),
    ],
};

#[rustfmt::skip]
pub const PAGE: Section = Section {
    title: "Page",
    about: "The web UI uses plain HTTP. Outside a network that you trust, put a proxy with TLS in front of it.",
    keys: &[
        key("listen", ADDRESS, REQUIRED, "Where it listens, such as `127.0.0.1:8010`."),
        key("password", SECRET, "", "The password for the login; at least 8 characters. Without one nobody can log in."),
        key("private", Flag, "`true`", "With `false`, everybody who reaches the web UI can read it, `/summary` and `/metrics`. The buttons always need a login."),
        key("url", Text("URL"), "", "The URL at which browsers reach the web UI, which spot needs for links to it. With this key, notifications have a link that keeps a host on for another hour."),
        key("names", OneOrMore(&Text("name")), "", "Further host names under which browsers may open the web UI. IP addresses and local names are always accepted."),
        key("proxies", OneOrMore(&Text("address")), "", "Reverse proxies whose `X-Forwarded-For` is trusted."),
        key("tokens", Named(&Keys(&API_TOKEN)), "", "The tokens of the HTTP API. When a client keeps a host on, the status and the history show the name of its token."),
    ],
};

#[rustfmt::skip]
pub const API_TOKEN: Section = Section {
    title: "API token",
    about: "An entry of `page.tokens`, with exactly one of the keys that say where its secret is. The secret is one word of at least 16 characters.",
    keys: &[
        IN_FILE, IN_ENV, IN_CREDENTIAL,
        key("read_only", Flag, "`false`", "The token can read, but give no commands."),
    ],
};

#[rustfmt::skip]
pub const DOOR: Section = Section {
    title: "Door",
    about: "An entry of `doors`: it starts one `guest` or `host` on demand. Clients trigger a door in one of three ways: they request `/door/NAME` of the web UI with the door's `token`, connect to its `listen` address, or connect to one of the `ports` at the guest's own address.",
    keys: &[
        key("guest", Text("VMID or name"), "", "The guest that it starts."),
        key("host", Text("host"), "", "The host that it wakes."),
        key("idle", Duration, "`20m`", "How long the guest or host is kept on after the last request; from `1m` to `24h`."),
        key("token", Either(&[TEXT, SECRET]), "", "The token that a request to `/door/NAME` must carry; at least 16 characters. Required without `listen` or `ports`."),
        key("listen", ADDRESS, "", "The address at which spot accepts TCP connections for this door."),
        key("to", Text("HOST:PORT"), "", "The address to which spot forwards the connections from `listen`."),
        key("answers", Text("URL, HOST:PORT or port"), "", "The guest or host counts as ready only once this URL or port responds."),
        key("ports", OneOrMore(&Text("port")), "", "While the guest or machine is off, a request to one of these ports at its own address starts it: `[8096, 27015/udp, 2456-2458/udp]`."),
        key("address", Text("IPv4 address"), "from PVE or `machines`", "Used with `ports`: the address of the guest or machine."),
        key("mac", Text("MAC address"), "from PVE or the policy", "Used with `ports`: the network card that has this address."),
        key("gateway", Text("ignore, wakes or IPv4 address"), "`ignore`", "Used with `ports`: whether requests from the router's own address start the guest or machine. Give the router's address if it is not the gateway of the machine that runs `spot`."),
        key("ignore", OneOrMore(&Either(&[Text("address, range or path"), Keys(&IGNORED_AGENT)])), "", "Requests that neither start the guest or host nor keep it on: `[192.168.1.5, 10.0.0.0/24, /health, { agent: Uptime-Kuma }]`. Paths and user agents can be ignored only at a door that has a `token`."),
    ],
};

#[rustfmt::skip]
pub const IGNORED_AGENT: Section = Section {
    title: "Ignored user agent",
    about: "An entry of a door's `ignore`.",
    keys: &[
        key("agent", TEXT, REQUIRED, "The door ignores requests whose `User-Agent` header contains this text, regardless of case."),
    ],
};

#[rustfmt::skip]
pub const SIGNAL: Section = Section {
    title: "Signal",
    about: "An entry of `signals`, read from a `url`, from a UPS by `nut`, or at a TCP `port`.",
    keys: &[
        key("url", URL, "", "The address that returns the value."),
        key("json", POINTER, "the whole response", "Where the value is in the response, such as `/state`.").with(&["url"]),
        key("count", Text("JSONPath"), "", "The value is the number of matches of this JSONPath (RFC 9535, without `match()` and `search()`), such as `$[?@.NowPlayingItem]`.").with(&["url"]),
        key("list", Keys(&LIST), "", "The response is a list with times, such as hourly prices. If `url` or `post` contains `{date}`, spot sends one request with today's date and one with tomorrow's.").with(&["url"]),
        key("post", Text("JSON"), "", "A body that is sent by POST.").with(&["url"]),
        key("token", SECRET, "", "A bearer token.").with(&["url"]),
        key("headers", Named(&Either(&[TEXT, SECRET])), "", "Further headers of the request, such as `X-Api-Key`.").with(&["url"]),
        DEVICE_PINS.with(&["url"]),
        key("nut", Text("UPS@SERVER"), "", "A UPS at a NUT server; the port is 3493 unless you append `:PORT`."),
        key("variable", Text("name"), "`ups.status`", "The NUT variable to read. For `ups.status`, the value of the signal is `online` or `battery`.").with(&["nut"]),
        key("port", Text("ADDRESS:PORT"), "", "A TCP port, such as `192.168.1.20:445`. The signal is `open` if it accepts connections, else `closed`."),
        key("every", Duration, "`10s`, a list `15m`", "How often it is read; from `5s` to `1h`. Some public servers are asked less often by default.").with(&["url", "nut", "port"]),
    ],
};

#[rustfmt::skip]
pub const LIST: Section = Section {
    title: "Timed list",
    about: "`list` of a signal: where the list is in the response, and what its fields are called.",
    keys: &[
        key("at", OneOrMore(&POINTER), "the whole response", "Where the list is in the response. If you give several pointers, their lists are joined."),
        key("start", Text("field"), "the entry's key", "The field with the time at which an entry begins, as RFC 3339 or Unix time."),
        key("end", Text("field"), "the next start", "The field with the time at which an entry ends."),
        key("value", Text("field"), "the entry itself", "The field with the value of an entry, such as its price."),
        key("factor", Text("number"), "`1`", "Every number is multiplied by this, such as `0.001` for prices per MWh."),
    ],
};

#[rustfmt::skip]
pub const CHECK: Section = Section {
    title: "Check",
    about: "An entry of `checks`, with `run` or `url`. `{host}` is replaced by the host's name. If a check fails or gives a result that is not listed below, the host counts as in use.",
    keys: &[
        key("run", COMMAND, "", "The full path of a program, then each argument. Exit code 0 means in use, 1 not in use."),
        key("url", URL, "", "Status 200 means in use, 204 not in use."),
        key("within", Duration, "`10s`", "The time limit; at most `30s`."),
    ],
};

#[rustfmt::skip]
pub const HOOK: Section = Section {
    title: "Hook",
    about: "An entry of `hooks`, with `run` or `url`. `{host}` is replaced by the host's name. After a restart of spot a hook may run a second time.",
    keys: &[
        key("run", COMMAND, "", "The full path of a program, then each argument. Exit code 0 means success."),
        key("url", URL, "", "spot sends a POST request to this URL. A status of 2xx means success."),
        key("within", Duration, "`2m`", "The time limit; at most `30m`."),
    ],
};

#[rustfmt::skip]
pub const PRICE: Section = Section {
    title: "Price",
    about: "The long form of `price`, with the amount and the currency as separate keys.",
    keys: &[
        key("per_kwh", Text("number or signal"), REQUIRED, "The price of a kilowatt-hour, or the signal that supplies it."),
        key("currency", TEXT, REQUIRED, "Shown after amounts, such as `EUR` or `€`."),
    ],
};

/// The key that selects a channel. Each one must also be listed in [`NOTICE`].
const fn channel(kind: ProviderKind) -> Key {
    let (form, meaning) = match kind {
        ProviderKind::Ntfy => (URL, "The URL of a topic, such as `https://ntfy.sh/my-homelab`."),
        ProviderKind::Gotify => (URL, "A Gotify server. It needs `token`."),
        ProviderKind::Webhook => (URL, "An address that gets JSON by POST."),
        ProviderKind::Mail => (Keys(&MAIL), "Mail by SMTP."),
    };
    key(kind.name(), form, "", meaning)
}

#[rustfmt::skip]
pub const NOTICE: Section = Section {
    title: "Notification channel",
    about: "An item of `notices`, with exactly one of `ntfy`, `gotify`, `webhook` and `mail`.",
    keys: &[
        channel(ProviderKind::Ntfy),
        channel(ProviderKind::Gotify),
        channel(ProviderKind::Webhook),
        channel(ProviderKind::Mail),
        key("token", SECRET, "", "The token that is sent with each request.").with(&["ntfy", "gotify", "webhook"]),
        key("template", Text("JSON"), "all fields", "The body of the request. In its strings `{cluster}`, `{severity}`, `{state}`, `{at}`, `{title}` and `{text}` are replaced.").with(&["webhook"]),
        USER.with(&["mail"]),
        PASSWORD.with(&["mail"]),
        key("severity", Words(&["remark", "warning", "urgent"]), "`warning`", "The lowest severity that is sent."),
        key("only", OneOrMore(&Words(&["quorum", "hosts", "guests", "policies", "service", "holds"])), "all", "The kinds of notification that are sent. `holds` stands for actions that are blocked."),
        key("quiet", Keys(&QUIET), "", "In these hours only urgent notifications are sent, and the others afterwards."),
    ],
};

#[rustfmt::skip]
pub const MAIL: Section = Section {
    title: "Mail",
    about: "`mail` of a notification channel. `user` and `password` belong to the channel, not to `mail`.",
    keys: &[
        key("server", Text("HOST:PORT"), REQUIRED, "The SMTP server, such as `smtp.example.org:587`."),
        key("tls", Words(&["wrapped", "starttls", "none"]), "`starttls`, at port 465 `wrapped`", "How the connection is encrypted."),
        key("from", Text("mail address"), REQUIRED, "The sender."),
        key("to", OneOrMore(&Text("mail address")), REQUIRED, "The recipients."),
    ],
};

pub const QUIET: Section = Section {
    title: "Quiet hours",
    about: "`quiet` of a notification channel, in the time zone of the policies.",
    keys: &[
        key("from", Text("time of day"), REQUIRED, "When they begin, such as `22:00`."),
        key("to", Text("time of day"), REQUIRED, "When they end."),
    ],
};

#[rustfmt::skip]
pub const HOME_ASSISTANT: Section = Section {
    title: "Home Assistant",
    about: "MQTT is sent without TLS, so use a broker in your own network.",
    keys: &[
        key("broker", Text("HOST:PORT"), REQUIRED, "The MQTT broker, such as `192.168.1.5:1883`."),
        USER, PASSWORD,
        key("switches", Flag, "`false`", "With `true`, hosts get a switch in Home Assistant. Turning it on acts like `spot up`, and turning it off like `spot down`."),
        key("discovery", Text("topic"), "`homeassistant`", "The prefix of MQTT discovery."),
    ],
};

#[rustfmt::skip]
pub const DEAD_MAN: Section = Section {
    title: "Monitor",
    about: "`dead_man`: a URL that spot calls regularly, such as a check at Healthchecks.io, which alerts you when the calls stop.",
    keys: &[
        key("url", URL, REQUIRED, "spot sends GET requests to this URL."),
        key("every", Duration, "`20s`", "The shortest time between two calls. A failed call is repeated after 20 seconds at most."),
    ],
};
