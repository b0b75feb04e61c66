//! The `guests` section of a policy file: where guests run.

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::Timestamp;
use serde_json::json;
use spot_model::{GuestKind, HostName, Vmid};
use spot_yaml::reader::{Fields, Located, Position, Reader};
use spot_yaml::yaml::{Value, brief};

use super::calendar::{Opening, Window};
use super::condition::CONDITION;
use super::frame::ParseContext;
use super::in_use::{IN_USE, InUse, UseSettings};
use super::keys::{Notation, Section, section};
use super::needs::{NEEDED_GUESTS, NeededGuest, SERVED_STORAGES, Served};
use super::notations::{FLAG, HOSTS, LENGTH, named, vmid, word};
use super::patterns::{defined, one_or_more, with};
use super::windows::WINDOWS;
use super::{Condition, LocalDisks, OrElse, Otherwise, WrittenRule, scalars};
use crate::describe::{Describe, Keyword, impl_describe};

section! {
    /// Where matching guests run, and what happens to them when none of those hosts is on.
    pub struct GuestRule {
        /// The guests that this rule applies to; all given properties must match.
        "match" matches: Match = MATCH, Match::default(), needs MATCH_HELP;
        /// Hosts in order of preference. The guest runs on the first one that is ready and wanted
        /// for guests, for example by its schedule or `spot up`. A host that is on only for a backup
        /// or for its vote does not count.
        "prefer" prefer: Vec<HostName> = HOSTS, Vec::new();
        /// What happens when its host sleeps and no host of `prefer` is on: `migrate` (any other
        /// host), `shutdown`, `keep-awake`, or `{ hibernate: { else: … } }`, where `else` says
        /// what happens if PVE refuses that. The default is `keep-awake` with `pinned`, and
        /// `shutdown` with `preemptible`.
        "otherwise" otherwise: Otherwise = OTHERWISE, Otherwise::Migrate;
        /// With `wait` or the keys below, the guest is not shut down, hibernated or moved by a
        /// restart while it is in use. With `ignore`, the guest does not count as in use, however
        /// busy it is.
        "in_use" in_use: InUse = IN_USE, InUse::WAIT;
        /// The guest is never moved. Its host stays on while it runs, unless `otherwise` lets spot
        /// shut it down or hibernate it.
        "pinned" pinned: bool = FLAG, false;
        /// A container may migrate in restart mode: it is shut down, moved and started again. If
        /// that fails, spot waits a day before it tries again. This key is only about moving: a
        /// guest that spot has stopped always returns with its host.
        "restart" restart: bool = FLAG, false;
        /// Whether a guest with local disks may migrate: `replicated` (only to hosts with a
        /// replica), `move` (its disks are copied) or `stay` (never).
        "local_disks" local_disks: LocalDisks = word::<LocalDisks>(), LocalDisks::Replicated;
        /// The name of a group. The guests of one group run on different hosts.
        "apart" apart: Option<String> = GROUP, None;
        /// When spot sees a wake-up packet for the guest's MAC address, it wakes the host and starts
        /// the guest.
        "knock" knock: bool = FLAG, false;
        /// How long its host stays on after the guest was shut down, if it is on only for this
        /// guest.
        "idle" idle: Duration = LENGTH, STAYS_AFTER_GUEST;
        /// The guest runs only while a host has spare capacity, and is stopped when other guests
        /// need that capacity. This suits batch work.
        "preemptible" preemptible: bool = FLAG, false;
        /// The guests that it needs, by name or VMID, and the hosts or machines, by name. They are
        /// started before it, and are not stopped while it runs.
        "needs" needs: Vec<NeededGuest> = NEEDED_GUESTS, Vec::new();
        /// The storages of PVE that this guest provides, if spot does not find that out itself.
        /// `[]` says that it provides none.
        "serves" serves: Served<String> = SERVED_STORAGES, Served::NOT_GIVEN;
        /// The guests that need this guest start only once this condition on a signal is true, such
        /// as `smb = open`.
        "ready_when" ready_when: Option<Condition> = CONDITION, None;
        /// The guest's own time windows: it is started when one opens and shut down when it closes,
        /// on whatever host is on. No host is woken for these windows.
        "run" run: Vec<Window> = WINDOWS, Vec::new();
        + edges: crate::window_cache::WindowCache;
        + written: WrittenRule;
    }
}

impl GuestRule {
    /// Its window that is open at this time, and the next one.
    pub fn window_at(&self, at: Timestamp) -> (Option<Opening>, Option<Opening>) {
        self.edges.at(&self.run, at)
    }

    /// Its settings under `in_use`, unless the load of its guests counts nowhere as use.
    pub fn use_settings(&self) -> Option<&UseSettings> {
        self.in_use.settings().filter(|_| !self.preemptible)
    }

    /// Whether the load of its guests counts nowhere as use.
    pub fn ignores_load(&self) -> bool {
        self.use_settings().is_none()
    }

    /// Its conditions on signals that a running guest provides.
    pub fn conditions(&self) -> impl Iterator<Item = &Condition> {
        self.use_settings()
            .and_then(|settings| settings.when.as_ref())
            .into_iter()
            .chain(&self.ready_when)
    }

    /// Whether guests of this rule may be moved to `host` to make room elsewhere.
    pub fn may_run_on(&self, host: &HostName) -> bool {
        !self.pinned && (self.prefer.is_empty() || self.prefer.contains(host))
    }
}

section! {
    /// The guests of a rule. All specified properties must match.
    pub struct Match {
        /// A VMID, or a list of VMIDs.
        "vmid" vmids: Option<BTreeSet<Vmid>> = VMIDS, None;
        /// A tag.
        "tag" tag: Option<String> = TAG, None;
        /// A name in which `*` matches any characters: `web-*`.
        "name" name: Option<String> = NAME, None;
        /// A resource pool.
        "pool" pool: Option<String> = POOL, None;
        /// `vm` or `ct` (container).
        "type" kind: Option<GuestKind> = word::<GuestKind>(), None;
        /// With `true`, the rule matches every guest, so put that rule last.
        "any" any: bool = ANY, false;
    }
}

/// How long a host stays on after its guest was shut down, because the guest may be started again.
pub const STAYS_AFTER_GUEST: Duration = Duration::from_mins(30);

const MATCH_HELP: &str =
    "write one or more of `vmid`, `name`, `tag`, `pool`, `type`, or `any: true`";
const OTHERWISE_HELP: &str =
    "write `migrate`, `shutdown`, `keep-awake` or `{ hibernate: { else: keep-awake } }`";

impl Keyword for GuestKind {
    const WORDS: &'static [(&'static str, GuestKind)] =
        &[("vm", GuestKind::Vm), ("ct", GuestKind::Ct)];
}

impl Keyword for LocalDisks {
    const WORDS: &'static [(&'static str, LocalDisks)] = &[
        ("replicated", LocalDisks::Replicated),
        ("move", LocalDisks::Move),
        ("stay", LocalDisks::Stay),
    ];
}

impl Keyword for OrElse {
    const WORDS: &'static [(&'static str, OrElse)] = &[
        ("migrate", OrElse::Migrate),
        ("shutdown", OrElse::ShutDown),
        ("keep-awake", OrElse::KeepAwake),
    ];
}

impl_describe!(_value => String::new(); Match, BTreeSet<Vmid>);

impl Describe for Otherwise {
    fn describe(&self) -> String {
        match self {
            Otherwise::Migrate => "migrate".into(),
            Otherwise::Hibernate { or } => format!("hibernate, else {}", or.describe()),
            Otherwise::ShutDown => "shutdown".into(),
            Otherwise::KeepAwake => "keep-awake".into(),
        }
    }
}

/// The list of rules for editors. PVE cannot hibernate a container.
pub(super) fn schema() -> serde_json::Value {
    let container = json!({"required": ["type"], "properties": {"type": {"const": "ct"}}});
    let hibernated = json!({
        "required": ["match", "otherwise"],
        "properties": {"match": container, "otherwise": {"type": "object"}},
    });
    json!({"type": "array", "items": with(GuestRule::schema(), "not", hibernated)})
}

/// A guest rule from one file, with the places for later errors.
#[derive(Debug)]
pub(crate) struct GuestDraft {
    pub rule: GuestRule,
    pub place: Position,
    pub prefer: Vec<(HostName, Position)>,
    pub needs: Option<Position>,
}

pub(crate) fn read(
    reader: &mut Reader<'_>,
    at: &Located<'_>,
    ctx: &mut ParseContext,
) -> Vec<GuestDraft> {
    let help = "write a list: each rule begins with `- match: …`";
    let items = reader.list(at, help).unwrap_or_default();
    items.iter().filter_map(|item| rule(reader, item, ctx)).collect()
}

fn rule(reader: &mut Reader<'_>, at: &Located<'_>, ctx: &mut ParseContext) -> Option<GuestDraft> {
    let fields = reader.fields(at, GuestRule::KEYS)?;
    ctx.placed = Default::default();
    let mut rule = GuestRule::take(reader, &fields, ctx);
    report_contradictions(reader, &fields, &rule);

    if !fields.has("otherwise") {
        rule.otherwise = match (rule.preemptible, rule.pinned) {
            (true, _) => Otherwise::ShutDown,
            (false, true) => Otherwise::KeepAwake,
            (false, false) => Otherwise::Migrate,
        };
    }

    let place = fields.given("match").map_or_else(|| fields.place(), |at| at.key_place());
    let mark = reader.mark(&place);
    rule.written = WrittenRule::new(format!("{}:{}", mark.file, mark.line), &fields);

    let needs = fields.given("needs").map(|at| at.place());
    Some(GuestDraft { rule, place, needs, prefer: std::mem::take(&mut ctx.placed.hosts) })
}

/// Reports keys that contradict each other, or have no effect together.
fn report_contradictions(reader: &mut Reader<'_>, fields: &Fields<'_>, rule: &GuestRule) {
    if rule.pinned
        && let Some(at) = fields.given("prefer")
    {
        let message = "a pinned guest is never moved, so `prefer` has no effect";
        reader.warning(&at.key_place(), message, "remove `prefer`, or `pinned`");
    }

    if rule.restart && rule.matches.kind == Some(GuestKind::Vm) {
        let message = "VMs move without a restart, so `restart` has no effect";
        reader.warning(&fields.place(), message, "remove `restart`, or write `type: ct`");
    }

    let waits_in_vain = rule.preemptible && rule.in_use != InUse::Ignore;
    if waits_in_vain && let Some(at) = fields.given("in_use").filter(|at| !reader.refused(at)) {
        let message = "a preemptible guest is stopped even while it is in use";
        reader.error(&at.key_place(), message, "remove `in_use`, or `preemptible`");
    }

    let otherwise = fields.given("otherwise").filter(|at| !reader.refused(at));
    let moves =
        matches!(rule.otherwise, Otherwise::Migrate | Otherwise::Hibernate { or: OrElse::Migrate });
    let hibernates = matches!(rule.otherwise, Otherwise::Hibernate { .. });
    if let Some(at) = &otherwise {
        if rule.pinned && moves {
            reader.error(
                &at.place(),
                "a pinned guest is never moved",
                "write `keep-awake`, `shutdown`, or `{ hibernate: { else: keep-awake } }`",
            );
        } else if hibernates && rule.matches.kind == Some(GuestKind::Ct) {
            reader.error(
                &at.place(),
                "PVE cannot hibernate containers, so `else` would always apply",
                "write that alone",
            );
        }
    }

    if rule.preemptible
        && let Some(at) = fields.given("preemptible")
    {
        let forbids_stop = otherwise.is_some() && !rule.otherwise.shuts_down();
        if rule.pinned || forbids_stop {
            let message = "a preemptible guest keeps no host on, so it must be allowed to stop";
            let help = "remove `pinned`, and write `otherwise: shutdown`";
            reader.error(&at.key_place(), message, help);
        } else if !rule.run.is_empty() {
            let message = "a preemptible guest runs whenever there is room, so it has no windows";
            reader.error(&at.key_place(), message, "remove `run`, or `preemptible`");
        } else if rule.prefer.is_empty() {
            let message = "this rule does not say where a preemptible guest may run";
            reader.error(&at.key_place(), message, "write `prefer: [host3]`");
        }
    }
}

const GROUP: Notation<String> = Notation {
    schema: || defined("group"),
    read: |reader, at, _| {
        let help = "write a name; guests of one name stay on different hosts";
        reader.word(at, help).map(str::to_owned)
    },
};

pub(super) const MATCH: Notation<Match> = Notation {
    schema: || with(Match::schema(), "minProperties", json!(1)),
    read: |reader, at, ctx| {
        let fields = reader.fields(at, Match::KEYS)?;
        if fields.is_empty() {
            reader.error(&at.place(), "this `match` has no condition", MATCH_HELP);
        }
        Some(Match::take(reader, &fields, ctx))
    },
};

const TAG: Notation<String> = Notation {
    schema: || defined("tag"),
    read: |reader, at, _| {
        named(reader, at, "tag", "_-+.", "write one whole tag, each other tag needs its own rule")
    },
};

const NAME: Notation<String> = Notation {
    schema: || defined("guest"),
    read: |reader, at, _| {
        let help = "write a name in which `*` matches any characters: `web-*`";
        named(reader, at, "name", "-.*", help)
    },
};

const POOL: Notation<String> = Notation {
    schema: || defined("pool"),
    read: |reader, at, _| {
        named(reader, at, "pool", "_-./", "write the pool's whole name, as PVE shows it")
    },
};

const ANY: Notation<bool> = Notation {
    schema: || json!({"const": true}),
    read: |reader, at, _| {
        let any = reader.yes_or_no(at)?;
        if !any {
            reader.error(&at.place(), "`any: false` would match nothing", MATCH_HELP);
        }
        Some(any)
    },
};

const VMIDS: Notation<BTreeSet<Vmid>> = Notation {
    schema: || one_or_more(vmid()),
    read: |reader, at, _| {
        const HELP: &str = "write one or more numbers such as `[100, 101]`";
        let items = reader.list_or_one(at, HELP)?;
        if items.is_empty() && matches!(at.node.value, Value::List(_)) {
            reader.error(&at.place(), "no VMID is named", HELP);
        }

        let number = |text: &str| match scalars::vmid(text) {
            Err(fault) if text.contains([',', '-']) => {
                Err(scalars::ValueError { help: HELP.into(), ..fault })
            }
            read => read,
        };
        Some(items.iter().filter_map(|item| reader.value(item, HELP, number)).collect())
    },
};

const OTHERWISE: Notation<Otherwise> = Notation {
    schema: || {
        let mapping = |key: &str, value: serde_json::Value| {
            json!({
                "type": "object", "required": [key], "additionalProperties": false,
                "properties": {key: value},
            })
        };
        let or = (word::<OrElse>().schema)();
        json!({"anyOf": [or, mapping("hibernate", mapping("else", or.clone()))]})
    },
    read: otherwise,
};

fn otherwise(reader: &mut Reader<'_>, at: &Located<'_>, _: &mut ParseContext) -> Option<Otherwise> {
    const WITH_ELSE: &str =
        "write `{ hibernate: { else: keep-awake } }`: what happens where PVE refuses to hibernate";

    match &at.node.value {
        Value::Scalar { .. } => {
            let words = [
                ("migrate", Some(Otherwise::Migrate)),
                ("shutdown", Some(Otherwise::ShutDown)),
                ("keep-awake", Some(Otherwise::KeepAwake)),
                ("hibernate", None),
            ];
            let chosen = reader.one_of(at, &words)?;
            if chosen.is_none() {
                reader.error(&at.place(), "`hibernate` needs an `else`", WITH_ELSE);
            }
            chosen
        }
        Value::Map(_) => {
            let fields = reader.fields(at, &["hibernate"])?;
            let hibernate = fields.need(reader, "hibernate", OTHERWISE_HELP)?;
            let fields = reader.fields(&hibernate, &["else"])?;
            let or = fields.need(reader, "else", WITH_ELSE)?;
            Some(Otherwise::Hibernate { or: reader.one_of(&or, OrElse::WORDS)? })
        }
        Value::List(_) => {
            let message = format!("expected one value, not {}", at.node.kind());
            reader.error(&at.place(), brief(&message), OTHERWISE_HELP);
            None
        }
        Value::Refused => None,
    }
}
