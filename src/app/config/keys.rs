//! One row for each key of `spot.yaml`: its name, the form of its value, its default and meaning.
//!
//! The schema for editors and `docs/reference/config.md` follow from these rows. A test compares
//! each mapping with the keys that its reader takes.

use Form::{Duration, Either, Flag, Keys, List, Named, OneOrMore, Text, Words};

/// Name, form, default and meaning.
pub struct Key(pub &'static str, pub Form, pub &'static str, pub &'static str);

/// In place of a default.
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
    /// No two have the same.
    pub title: &'static str,
    pub about: &'static str,
    pub keys: &'static [Key],
}

impl Section {
    /// This section and all that it contains, each once.
    pub fn all(&'static self) -> Vec<&'static Section> {
        let mut all = vec![self];
        for inner in self.keys.iter().flat_map(|key| key.1.sections()).flat_map(Section::all) {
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
    about: "How spot reaches the cluster and acts on it. When hosts are on is defined in the policies.",
    keys: &[
        Key("hosts", Named(&Keys(&HOST)), REQUIRED, "The hosts of the cluster, by the names that the policies use. A host that is missing here is never powered off."),
        Key("standalone", Flag, "`false`", "The one host is in no cluster, so it has no votes to keep and may be powered off. A change needs a restart."),
        Key("ca", PATH, "", "The cluster's certificate authority, a copy of `/etc/pve/pve-root-ca.pem`. Hosts then need no `pins`."),
        Key("token", Keys(&TOKEN), REQUIRED, "The API token of PVE. `spot rights` prints the commands that create it."),
        Key("mode", Words(&["dry-run", "act", "rehearse"]), "`dry-run`", "In `dry-run` spot only reports what it would do, and carries out your own commands after a confirmation. `rehearse` is its former name."),
        Key("here", Either(&[Text("host"), Text("`outside`"), Keys(&HERE)]), "", "Where spot itself runs, so that it never powers off its own machine. Without this key nothing is powered off."),
        Key("state", PATH, "`/var/lib/spot`", "The folder of the journal, on a local disk. A change needs a restart."),
        Key("socket", PATH, "`/run/spot/spot.sock`", "The socket by which commands reach the service. A change needs a restart."),
        Key("policies", Either(&[PATH, Keys(&POLICIES)]), "`/etc/spot/policies`", "The folder or the git repository with the policies."),
        Key("clock", Words(&["check", "trust"]), "`check`", "With `check` nothing is powered off unless systemd says that the clock is synchronised. A change needs a restart."),
        Key("wake_only", OneOrMore(&ADDRESS), "", "Wake-on-LAN packets go to these addresses and nowhere else. For tests."),
        Key("machines", Named(&Keys(&MACHINE)), "", "Machines outside the cluster that spot switches too, such as a NAS or a backup server."),
        Key("ways", Named(&Keys(&WAY)), "", "BMCs, smart plugs and URLs that switch a host on or measure it. A policy names them in `wake.by` and `watts.from`."),
        Key("page", Keys(&PAGE), "", "The web UI and the metrics. Without this key there are none."),
        Key("doors", Named(&Keys(&DOOR)), "", "Guests and hosts that are on while requests or connections for them arrive."),
        Key("signals", Named(&Keys(&SIGNAL)), "", "Values from outside, for `when`, `rest_when` and `cheapest` in policies."),
        Key("checks", Named(&Keys(&CHECK)), "", "Programs and URLs that tell whether a host is in use, for `busy_while` in policies."),
        Key("hooks", Named(&Keys(&HOOK)), "", "Programs and URLs that run before a host sleeps or after it is back, for `before_off` and `after_on` in policies."),
        Key("price", Either(&[Text("number or signal"), Keys(&PRICE)]), "", "What a kilowatt-hour costs, for the savings that spot shows: `0.32`, `0.32 EUR`, or the name of a signal."),
        Key("notices", List(&Keys(&NOTICE)), "", "Where notifications are sent; at most 16 channels. `spot notify` tests them."),
        Key("home_assistant", Keys(&HOME_ASSISTANT), "", "Shows the hosts in Home Assistant, by MQTT."),
        Key("dead_man", Keys(&DEAD_MAN), "", "An external monitor that alerts you when spot stops."),
    ],
};

#[rustfmt::skip]
const HOST: Section = Section {
    title: "Host",
    about: "An entry of `hosts`. spot asks each host at its own address, in the order of the file.",
    keys: &[
        Key("url", Text("URL"), REQUIRED, "The address of its API, such as `https://192.168.1.11:8006`."),
        Key("pins", PINS, "", "SHA-256 fingerprints of its certificate, as `pvenode cert info` shows them. Required without `ca`."),
        Key("node", TEXT, "the host's name", "Its node name in PVE, if that differs."),
    ],
};

#[rustfmt::skip]
const IN_FILE: Key = Key("file", PATH, "", "A file that holds only the secret, and that other users cannot read (`chmod 600`).");
const IN_ENV: Key = Key("env", Text("name"), "", "An environment variable of the service.");
#[rustfmt::skip]
const IN_CREDENTIAL: Key = Key("credential", Text("name"), "", "A systemd credential, or a file of this name in the folder `credentials` beside spot.yaml.");

#[rustfmt::skip]
const TOKEN: Section = Section {
    title: "Proxmox token",
    about: "An API token of PVE or of a backup server: its ID, and exactly one place of its secret.",
    keys: &[
        Key("id", Text("USER@REALM!NAME"), REQUIRED, "The token's ID, such as `spot@pve!spot`."),
        IN_FILE, IN_ENV, IN_CREDENTIAL,
    ],
};

const SECRET_PLACE: Section = Section {
    title: "Secret",
    about: "Where a password, a token or a secret URL is stored. Write exactly one of these keys.",
    keys: &[IN_FILE, IN_ENV, IN_CREDENTIAL],
};

const HERE: Section = Section {
    title: "Own guest",
    about: "`here`, if spot runs in a VM or container of the cluster.",
    keys: &[Key("vmid", Text("VMID"), REQUIRED, "The number of that guest.")],
};

#[rustfmt::skip]
const POLICIES: Section = Section {
    title: "Policy source",
    about: "`policies` as a mapping: either `folder`, or `git` with the keys after it. After an invalid commit the last valid one stays in force.",
    keys: &[
        Key("folder", PATH, "", "A folder of policy files."),
        Key("git", Text("URL or path"), "", "A git repository. The address must not contain a password."),
        Key("branch", TEXT, "`main`", "The branch to follow."),
        Key("path", PATH, "`policies`", "The folder or file inside the repository; `.` is its top."),
        Key("every", Duration, "`2m`", "How often the branch is fetched; at least `10s`."),
        Key("key", Either(&[PATH, Keys(&SSH_KEY)]), "", "The private SSH key for the repository."),
        Key("known_hosts", PATH, "", "A file with the SSH host key of the server."),
        Key("verify", Words(&["signed", "none"]), "`none`", "With `signed` only commits signed by `signers` or `keyring` are taken."),
        Key("signers", PATH, "", "The allowed signers, in the format of ssh-keygen(1)."),
        Key("keyring", PATH, "", "The allowed public keys, as `gpg --export` writes them."),
        Key("hook", SECRET, "", "The secret of the push webhook `POST /hooks/policies`; at least 16 characters. It needs `page`."),
    ],
};

#[rustfmt::skip]
const SSH_KEY: Section = Section {
    title: "SSH key",
    about: "`policies.key` as a credential.",
    keys: &[Key("credential", Text("name"), REQUIRED, "The credential that holds the key.")],
};

const USER: Key = Key("user", TEXT, "", "The user to log in as; it goes with `password`.");
const PASSWORD: Key = Key("password", SECRET, "", "The password of `user`.");
#[rustfmt::skip]
const DEVICE_PINS: Key = Key("pins", PINS, "", "SHA-256 fingerprints of its certificate. Without them the system's authorities must know it.");

#[rustfmt::skip]
const MACHINE: Section = Section {
    title: "Machine",
    about: "An entry of `machines`. Exactly one of `pbs`, `tcp` and `url` says how spot sees that it is on.",
    keys: &[
        Key("pbs", Text("URL"), "", "A Proxmox Backup Server, such as `https://192.168.1.20:8007`. It needs `token`, and is shut down through its API."),
        Key("tcp", ADDRESS, "", "A port that takes connections while the machine is on."),
        Key("url", URL, "", "A URL that answers while the machine is on."),
        Key("token", Either(&[Keys(&TOKEN), SECRET]), "", "With `pbs` its API token; otherwise a bearer token."),
        USER, PASSWORD, DEVICE_PINS,
        Key("off", Either(&[Text("URL"), Keys(&REQUEST), Keys(&PROGRAM)]), "", "How it is shut down."),
    ],
};

const REQUEST_URL: Key = Key("url", URL, REQUIRED, "The address of the request.");
#[rustfmt::skip]
const METHOD: Key = Key("method", Words(&["GET", "POST", "PUT"]), "`GET`, with a body `POST`", "The HTTP method.");
const BODY: Key = Key("body", TEXT, "", "The body of the request.");

const REQUEST: Section = Section {
    title: "Request",
    about: "An HTTP request that needs more than a URL.",
    keys: &[REQUEST_URL, METHOD, BODY],
};

#[rustfmt::skip]
const PROGRAM: Section = Section {
    title: "Program",
    about: "A program that shuts a machine down.",
    keys: &[Key("run", COMMAND, REQUIRED, "The full path of the program, then each argument.")],
};

#[rustfmt::skip]
const WAY: Section = Section {
    title: "Way",
    about: "An entry of `ways`. One of `redfish`, `ipmi`, `tasmota`, `shelly` and `on` says what it is; `watts` alone is a meter.",
    keys: &[
        Key("redfish", URL, "", "A BMC with Redfish. It needs `user` and `password`."),
        Key("ipmi", Text("address"), "", "A BMC that is reached by `ipmitool`. It needs `user` and `password`."),
        Key("options", List(&TEXT), "", "Further options of `ipmitool` with their values, such as `[-C, 3]`."),
        Key("tasmota", URL, "", "A smart plug with Tasmota."),
        Key("shelly", URL, "", "A smart plug by Shelly, without authentication."),
        Key("outlet", Text("number"), "", "The outlet of a plug that has several. Tasmota counts from 1, Shelly from 0."),
        Key("on", Either(&[Text("URL"), Keys(&REQUEST)]), "", "The request that switches the power on, or presses the power button."),
        Key("off", Either(&[Text("URL"), Keys(&REQUEST)]), "", "The request that cuts the power; it goes with `on`."),
        Key("state", Either(&[Text("URL"), Keys(&METER)]), "", "The request that reads whether the power is on; it goes with `off`."),
        Key("watts", Either(&[Text("URL"), Keys(&METER)]), "", "The request that reads the power draw."),
        Key("token", SECRET, "", "A bearer token for `on`, `off`, `state` and `watts`."),
        USER, PASSWORD, DEVICE_PINS,
        Key("off_below", Text("watts"), "", "The host counts as off while the plug measures less; at most 30."),
        Key("bmc", Text("name"), "", "The way with the BMC of the host behind this plug, which tells whether it is off."),
    ],
};

#[rustfmt::skip]
const METER: Section = Section {
    title: "Reading",
    about: "`state` or `watts` of a way, if it needs more than a URL.",
    keys: &[
        REQUEST_URL, METHOD, BODY,
        Key("json", POINTER, "the whole answer", "Where the value stands in the answer, such as `/state`."),
    ],
};

#[rustfmt::skip]
const PAGE: Section = Section {
    title: "Page",
    about: "The web UI uses plain HTTP. Outside a network that you trust, put a proxy with TLS in front of it.",
    keys: &[
        Key("listen", ADDRESS, REQUIRED, "Where it listens, such as `127.0.0.1:8010`."),
        Key("password", SECRET, "", "The password for its buttons; at least 8 characters. Without one the page is read-only."),
        Key("private", Flag, "`false`", "Nothing is shown before the login."),
        Key("url", Text("URL"), "", "Where browsers reach it, for links from other pages."),
        Key("names", OneOrMore(&Text("name")), "", "Further host names under which browsers open it. Addresses and local names are always accepted."),
        Key("proxies", OneOrMore(&Text("address")), "", "Reverse proxies whose `X-Forwarded-For` is trusted."),
        Key("tokens", Named(&Keys(&API_TOKEN)), "", "The tokens of the HTTP API. The name of a token holds its leases."),
    ],
};

#[rustfmt::skip]
const API_TOKEN: Section = Section {
    title: "API token",
    about: "An entry of `page.tokens`, with exactly one place of its secret: one word of at least 16 characters.",
    keys: &[
        IN_FILE, IN_ENV, IN_CREDENTIAL,
        Key("read_only", Flag, "`false`", "The token can read, but give no commands."),
    ],
};

#[rustfmt::skip]
const DOOR: Section = Section {
    title: "Door",
    about: "An entry of `doors`: it starts one `guest` or `host` on demand. It is asked at `/door/NAME` of the page with its `token`, or it listens itself.",
    keys: &[
        Key("guest", Text("VMID or name"), "", "The guest that it starts."),
        Key("host", Text("host"), "", "The host that it wakes."),
        Key("idle", Duration, "`20m`", "How long it stays open after the last request; from `1m` to `24h`."),
        Key("token", Either(&[TEXT, SECRET]), "", "The token of its requests; at least 16 characters. Required without `listen`."),
        Key("listen", ADDRESS, "", "Where it takes TCP connections."),
        Key("to", Text("HOST:PORT"), "", "Where it passes those connections on."),
        Key("answers", Text("URL, HOST:PORT or port"), "", "It counts as open only once this responds."),
    ],
};

#[rustfmt::skip]
const SIGNAL: Section = Section {
    title: "Signal",
    about: "An entry of `signals`, read from a `url` or from a UPS by `nut`.",
    keys: &[
        Key("url", URL, "", "The address that returns the value."),
        Key("json", POINTER, "the whole answer", "Where the value stands in the answer, such as `/state`."),
        Key("list", Keys(&LIST), "", "The answer is a list with times, such as hourly prices. `{date}` in `url` or `post` asks for today and tomorrow."),
        Key("post", Text("JSON"), "", "A body that is sent by POST."),
        Key("token", SECRET, "", "A bearer token."),
        Key("headers", Named(&Either(&[TEXT, SECRET])), "", "Further headers of the request, such as `X-Api-Key`."),
        Key("nut", Text("UPS@SERVER"), "", "A UPS at a NUT server; the port is 3493 unless another follows."),
        Key("variable", Text("name"), "`ups.status`", "The variable of the UPS. Its status is `online` or `battery`."),
        Key("every", Duration, "`10s`, a list `15m`", "How often it is read; from `5s` to `1h`. Some public servers are asked less often by default."),
    ],
};

#[rustfmt::skip]
const LIST: Section = Section {
    title: "Timed list",
    about: "`list` of a signal: where the list stands in the answer, and what its fields are called.",
    keys: &[
        Key("at", OneOrMore(&POINTER), "the whole answer", "Where the list stands. Several lists are joined."),
        Key("start", Text("field"), "the entry's key", "When an entry begins, as RFC 3339 or Unix time."),
        Key("end", Text("field"), "the next start", "When it ends."),
        Key("value", Text("field"), "the entry itself", "Its number."),
        Key("factor", Text("number"), "`1`", "Every number is multiplied by this, such as `0.001` for prices per MWh."),
    ],
};

#[rustfmt::skip]
const CHECK: Section = Section {
    title: "Check",
    about: "An entry of `checks`, with `run` or `url`. `{host}` stands for the host's name. Any other result than those below counts as in use.",
    keys: &[
        Key("run", COMMAND, "", "The full path of a program, then each argument. Exit code 0 means in use, 1 not in use."),
        Key("url", URL, "", "Status 200 means in use, 204 not in use."),
        Key("within", Duration, "`10s`", "The time limit; at most `30s`."),
    ],
};

#[rustfmt::skip]
const HOOK: Section = Section {
    title: "Hook",
    about: "An entry of `hooks`, with `run` or `url`. `{host}` stands for the host's name. After a restart of spot a hook may run a second time.",
    keys: &[
        Key("run", COMMAND, "", "The full path of a program, then each argument. Exit code 0 means success."),
        Key("url", URL, "", "It gets a POST. A status of 2xx means success."),
        Key("within", Duration, "`2m`", "The time limit; at most `30m`."),
    ],
};

#[rustfmt::skip]
const PRICE: Section = Section {
    title: "Price",
    about: "`price` as a mapping.",
    keys: &[
        Key("per_kwh", Text("number or signal"), REQUIRED, "The price of a kilowatt-hour, or the signal that supplies it."),
        Key("currency", TEXT, REQUIRED, "Shown after amounts, such as `EUR` or `€`."),
    ],
};

#[rustfmt::skip]
const NOTICE: Section = Section {
    title: "Notification channel",
    about: "An item of `notices`, with exactly one of `ntfy`, `gotify`, `webhook` and `mail`.",
    keys: &[
        Key("ntfy", URL, "", "The URL of a topic, such as `https://ntfy.sh/my-homelab`."),
        Key("gotify", URL, "", "A Gotify server. It needs `token`."),
        Key("webhook", URL, "", "An address that gets JSON by POST."),
        Key("mail", Keys(&MAIL), "", "Mail by SMTP."),
        Key("token", SECRET, "", "The token for ntfy, Gotify or the webhook."),
        Key("template", Text("JSON"), "all fields", "The body for a webhook. In its strings `{cluster}`, `{severity}`, `{state}`, `{at}`, `{title}` and `{text}` are replaced."),
        USER, PASSWORD,
        Key("severity", Words(&["remark", "warning", "urgent"]), "`warning`", "The lowest severity that is sent."),
        Key("only", OneOrMore(&Words(&["quorum", "hosts", "guests", "policies", "service", "holds"])), "all", "The kinds of notification that are sent."),
        Key("quiet", Keys(&QUIET), "", "In these hours only urgent notifications are sent, and the others afterwards."),
    ],
};

#[rustfmt::skip]
const MAIL: Section = Section {
    title: "Mail",
    about: "`mail` of a notification channel. `user` and `password` stand beside it.",
    keys: &[
        Key("server", Text("HOST:PORT"), REQUIRED, "The SMTP server, such as `smtp.example.org:587`."),
        Key("tls", Words(&["wrapped", "starttls", "none"]), "`starttls`, at port 465 `wrapped`", "How the connection is encrypted."),
        Key("from", Text("mail address"), REQUIRED, "The sender."),
        Key("to", OneOrMore(&Text("mail address")), REQUIRED, "The recipients."),
    ],
};

const QUIET: Section = Section {
    title: "Quiet hours",
    about: "`quiet` of a notification channel, in the time zone of the policies.",
    keys: &[
        Key("from", Text("time of day"), REQUIRED, "When they begin, such as `22:00`."),
        Key("to", Text("time of day"), REQUIRED, "When they end."),
    ],
};

#[rustfmt::skip]
const HOME_ASSISTANT: Section = Section {
    title: "Home Assistant",
    about: "MQTT is sent without TLS, so use a broker in your own network.",
    keys: &[
        Key("broker", Text("HOST:PORT"), REQUIRED, "The MQTT broker, such as `192.168.1.5:1883`."),
        USER, PASSWORD,
        Key("switches", Flag, "`false`", "Hosts can be switched there: on is `spot up`, off is `spot down`."),
        Key("discovery", Text("topic"), "`homeassistant`", "The prefix of MQTT discovery."),
    ],
};

#[rustfmt::skip]
const DEAD_MAN: Section = Section {
    title: "Monitor",
    about: "`dead_man`: a URL that spot calls while it works, such as a check at Healthchecks.io.",
    keys: &[
        Key("url", URL, REQUIRED, "It is called by GET."),
        Key("every", Duration, "after every turn", "The shortest time between two calls."),
    ],
};
