//! The commands that only read: from the service over its socket, or from its journal if no service
//! runs. The output then says so, with the journal's age.

use std::time::Duration;

use jiff::Timestamp;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::output::{self, Sheet, plain};
use super::{Exit, HistoryArgs, Look as Form, StatusArgs, WhyArgs, live, show, watch};
use spot_model::{GuestKind, HostName, Moment, Observation, RunState, Vmid};
use crate::config::Config;
use crate::control::{Client, ControlError, Look};
use crate::journal::{self, Fault, Filter, Journal};
use spot_planner::ledger::{GuestRecord, Ledger};
use spot_planner::plan::{HostState, Plan};
use spot_policy::Policy;
use spot_planner::reasons::{Facts, in_force, standing};
use crate::service::shown_entry;
use spot_planner::status::{EntryShown, GuestAskedShown, GuestNames, GuestShown, HereCode, History, HoldShown, HostShown, LeaseShown, ModeCode, PlanShown, PolicyShown, PutAwayShown, Savings, Status, UndertakingShown, Usage, Votes, Why, about, guest_names};

/// Connects to the service; `None` if there is no socket, which is no error for commands that work
/// without a service.
pub async fn service(config: &Config) -> anyhow::Result<Option<Client>> {
    match Client::connect(&config.socket).await {
        Ok(client) => Ok(Some(client)),
        Err(ControlError::NotRunning { .. }) => Ok(None),
        Err(error) => Err(remedied(error)),
    }
}

/// The error and its remedy if a process has the journal open but does not answer at the socket.
pub fn unanswered(config: &Config) -> Option<(String, &'static str)> {
    let Fault::Held { by, .. } = journal::held(&live::journal(config))? else { return None };
    let by = by.map(|by| format!(" (process {by})")).unwrap_or_default();
    let socket = config.socket.display();
    Some((
        format!("spot runs{by} but does not answer at {socket}"),
        "a service opens its socket again within a minute, and `up` without a service ends by itself; \
         if neither happens: systemctl restart spot",
    ))
}

/// The error with its remedy.
pub fn remedied(error: ControlError) -> anyhow::Error {
    let remedy = error.remedy();
    if remedy.is_empty() {
        error.into()
    } else {
        anyhow::anyhow!("{:#}; {remedy}", anyhow::Error::new(error))
    }
}

pub async fn status(config: &Config, args: &StatusArgs) -> anyhow::Result<Exit> {
    if args.watch {
        return watch::watch(config, args.look).await;
    }
    let status: Status = match ask(config, Look::Status).await? {
        Some(status) => status,
        None => remembered(config)?.status(),
    };
    print_status(&status, args.look)?;
    Ok(Exit::Yes)
}

fn print_status(status: &Status, form: Form) -> anyhow::Result<()> {
    if form.json {
        output::json(status)
    } else {
        let sheet = Sheet::stdout(status.at).naming(status.guest_names());
        Ok(output::raw(show::status(&sheet, status).as_bytes())?)
    }
}

pub async fn plan(config: &Config, form: Form) -> anyhow::Result<Exit> {
    let asked: Option<PlanShown> = ask(config, Look::Plan).await?;
    let looked = asked.is_some();
    let plan = match asked {
        Some(plan) => plan,
        None => remembered(config)?.plan(),
    };
    let sheet = Sheet::stdout(plan.at).naming(names(config).await);
    match (form.json, looked) {
        (true, _) => output::json(&plan)?,
        (false, true) => output::raw(show::plan(&sheet, &plan).as_bytes())?,
        (false, false) => output::raw(show::unplanned(&sheet, &plan).as_bytes())?,
    }
    Ok(Exit::Yes)
}

pub async fn why(config: &Config, args: &WhyArgs) -> anyhow::Result<Exit> {
    let why: Why = match ask(config, Look::Why { host: args.host.clone() }).await? {
        Some(why) => why,
        None => {
            let status = remembered(config)?.status();
            let known: Vec<&str> = status.hosts.iter().map(|host| host.name.as_str()).collect();
            status.why(&args.host).ok_or_else(|| {
                let known = known.join(", ");
                anyhow::anyhow!("{} is unknown; the journal knows {known}", args.host)
            })?
        }
    };
    if args.look.json {
        output::json(&why)?
    } else {
        let sheet = Sheet::stdout(why.at).naming(names(config).await);
        output::raw(show::why(&sheet, &why).as_bytes())?;
    }
    Ok(Exit::Yes)
}

/// A row of the history as displayed.
#[derive(Serialize)]
struct Row {
    seq: u64,
    at: Timestamp,
    who: String,
    what: String,
    kind: String,
    host: Option<HostName>,
    guest: Option<Vmid>,
}

#[derive(Serialize)]
struct HistoryDocument {
    version: u32,
    cluster: Option<String>,
    entries: Vec<Row>,
}

pub async fn history(config: &Config, args: &HistoryArgs) -> anyhow::Result<Exit> {
    let look = Look::History { host: args.host.clone(), since: None, limit: Some(args.last) };
    let history: History = match ask(config, look).await? {
        Some(history) => history,
        None => remembered(config)?.history(args)?,
    };
    if let (Some(host), true) = (&args.host, history.entries.is_empty()) {
        output::remark(&format!(
            "The journal has nothing about {host}; spot status lists the hosts."
        ));
    }
    if args.look.json {
        output::json(&HistoryDocument {
            version: history.version,
            cluster: history.cluster,
            entries: history.entries.into_iter().map(row).collect(),
        })?
    } else {
        let sheet = Sheet::stdout(super::now()).naming(names(config).await);
        let line = |one: &EntryShown| {
            // Times in a sentence are shown relative to its entry.
            let then = sheet.clone().at(one.at);
            vec![sheet.stamp(one.at), then.localised(&plain(&one.describe()))]
        };
        let rows: Vec<Vec<String>> = history.entries.iter().map(line).collect();
        output::raw(output::table(&sheet, &rows).as_bytes())?;
    }
    Ok(Exit::Yes)
}

fn row(one: EntryShown) -> Row {
    let EntryShown { seq, at, who, kind, sentence, host, guest, .. } = one;
    Row { seq, at, who: who.into(), what: sentence, kind: kind.into(), host, guest }
}

/// The names of guests, from the service or its journal; without them, numbers are shown.
async fn names(config: &Config) -> GuestNames {
    if let Ok(Some(status)) = ask::<Status>(config, Look::Status).await {
        return status.guest_names();
    }
    let journal = Journal::read_only(&live::journal(config)).and_then(|journal| journal.replay());
    journal.map_or_else(
        |_| GuestNames::new(),
        |ledger| {
            guest_names(ledger.guests.iter().map(|(guest, one)| (*guest, one.name.as_deref())))
        },
    )
}

/// One document from the service; `None` if none runs.
pub async fn ask<D: DeserializeOwned>(config: &Config, look: Look) -> anyhow::Result<Option<D>> {
    let Some(mut client) = service(config).await? else { return Ok(None) };
    let document = client.look(look).await.map_err(remedied)?;
    Ok(Some(serde_json::from_value(document).map_err(|error| {
        anyhow::anyhow!("the service is of another version ({error}); restart it")
    })?))
}

/// The content of the journal while no service runs.
struct Remembered {
    journal: Journal,
    ledger: Ledger,
    /// Empty if there is no valid one.
    policy: Policy,
    mode: ModeCode,
    here: Option<HereCode>,
    /// Why the service could not be asked.
    unasked: String,
}

/// Opens the journal for reading, and prints its age to standard error.
fn remembered(config: &Config) -> anyhow::Result<Remembered> {
    let place = live::journal(config);
    let held = unanswered(config).map(|(why, _)| why);
    let unasked = held.clone().unwrap_or("no service runs".into());
    let journal = Journal::read_only(&place).map_err(|fault| {
        anyhow::anyhow!("{unasked}, and {}; {}", fault.sentence(), fault.remedy())
    })?;
    let ledger = journal.replay().map_err(faulty)?;
    let age = ledger.noted_at.map(|at| super::now().duration_since(at));
    let age = match age.map(Duration::try_from) {
        Some(Ok(age)) => format!("its last entry is {} old", about(age)),
        Some(Err(_)) => "its last entry is in the future".into(),
        None => "it is empty".into(),
    };
    let said = held.unwrap_or("No service runs".into());
    output::remark(&format!("{said}; this is from its journal, and {age}."));
    let mode = spot_planner::status::mode_word(config.mode);
    let policy = config.policies.in_force(&config.state).read().policy.unwrap_or_default();
    Ok(Remembered {
        journal,
        ledger,
        policy,
        mode,
        here: spot_planner::status::here_word(&config.here),
        unasked,
    })
}

pub fn faulty(fault: crate::journal::Fault) -> anyhow::Error {
    anyhow::anyhow!("{}; {}", fault.sentence(), fault.remedy())
}

impl Remembered {
    /// Only the recorded state: without an observation there are no reasons and no votes.
    fn status(&self) -> Status {
        let now = Moment { civil: super::now(), monotonic: Duration::ZERO };
        let unseen = Observation::blank(now);
        let facts = Facts::new(&self.policy, &unseen, &self.ledger, now.civil);
        Status {
            version: spot_planner::status::VERSION,
            cluster: self.journal.cluster().map(str::to_owned),
            at: self.ledger.noted_at.unwrap_or_else(super::now),
            mode: self.mode.clone(),
            booked: spot_planner::status::booked(&self.ledger),
            policy: PolicyShown::remembered(&self.ledger),
            quorate: None,
            votes: Votes::default(),
            evidence: None,
            evidence_weaker: None,
            here: self.here.clone(),
            hosts: self.ledger.hosts.keys().map(|name| self.host(&facts, name)).collect(),
            guests: self.put_away(&facts),
            doors: Vec::new(),
            undertakings: self.ledger.undertakings.values().map(UndertakingShown::from).collect(),
            commands: None,
            holds: self.holds(None),
            forecasts: Vec::new(),
            night: Vec::new(),
            savings: Savings::default(),
            energy: spot_planner::status::EnergyShown::of(&self.ledger, None, None),
            gaps: vec![format!("could not see the cluster: {}", self.unasked)],
            trouble: None,
        }
    }

    /// Without an observation it is unknown which guests run. The journal has those that `spot`
    /// stopped, and those with a lease.
    fn put_away(&self, facts: &Facts<'_>) -> Vec<GuestShown> {
        let leases = |host| standing(facts, host).map(move |lease| (host, lease));
        let shown = |(vmid, record): (&Vmid, &GuestRecord)| {
            let put_away = PutAwayShown::of(record);
            let asked = GuestAskedShown::of(self.ledger.hosts.keys().flat_map(leases), *vmid);
            let last = record.last.as_ref();
            if put_away.is_none() && asked.is_none() {
                return None;
            }
            let lies = last.map(|last| &last.host).or(asked.as_ref().map(|asked| &asked.host))?;
            Some(GuestShown {
                vmid: *vmid,
                kind: record.kind.unwrap_or(GuestKind::Vm),
                name: record.name.clone(),
                host: lies.clone(),
                status: RunState::Unknown.word().into(),
                put_away,
                left_off: None,
                asked,
                rule: None,
            })
        };
        self.ledger.guests.iter().filter_map(shown).collect()
    }

    fn host(&self, facts: &Facts<'_>, name: &HostName) -> HostShown {
        let record = self.ledger.host(name);
        let state = HostState::from(record.presence());
        let leases = LeaseShown::all(&in_force(facts, name), record);
        HostShown {
            name: name.clone(),
            node: None,
            tier: None,
            state: state.code(),
            stage: state.stage(),
            desired: None,
            since: record.since,
            reasons: Vec::new(),
            holds: self.holds(Some(name)),
            lease: leases.first().cloned(),
            leases,
            booked: record.bookings.iter().map(|lease| lease.since).min(),
            ended: record.ended.clone(),
            guests: Vec::new(),
            frozen: record.frozen().is_some(),
            emptying: record.drained().is_some(),
            proving: self.ledger.proving.contains_key(name),
            proven: record.proof.is_some(),
            answering: record.answering,
            ready: record.ready,
            wake: None,
            ahead: None,
            savings: Savings::default(),
            usage: Usage::default(),
        }
    }

    fn holds(&self, host: Option<&HostName>) -> Vec<HoldShown> {
        let told = self.ledger.blocked.iter();
        let ours = told.filter(|(key, _)| host.is_none() || key.host.as_ref() == host);
        ours.map(|(key, standing)| HoldShown {
            code: key.code.clone(),
            host: key.host.clone(),
            guest: key.guest,
            sentence: standing.sentence.clone(),
            remedy: "start the service: systemctl start spot".into(),
            until: None,
        })
        .collect()
    }

    /// Without an observation there is no plan, but the last known blocks are still useful.
    fn plan(&self) -> PlanShown {
        PlanShown::of(&Plan::default(), &self.status())
    }

    fn history(&self, args: &HistoryArgs) -> anyhow::Result<History> {
        let filter =
            Filter { host: args.host.clone(), limit: Some(args.last), ..Filter::default() };
        let kept = self.journal.history(&filter).map_err(faulty)?;
        Ok(History {
            version: spot_planner::status::VERSION,
            cluster: self.journal.cluster().map(str::to_owned),
            entries: kept.iter().map(shown_entry).collect(),
        })
    }
}
