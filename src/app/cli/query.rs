//! The commands that only read: from the service over its socket, or from its journal if no service
//! runs. The output then says so, with the journal's age.

use std::time::Duration;

use spot_model::{GuestKind, HostName, Moment, Observation, RunState, Vmid};
use spot_planner::facts::Facts;
use spot_planner::facts::leases::{active, active_with_ends};
use spot_planner::ledger::{GuestRecord, Ledger};
use spot_planner::plan::{HostState, Plan};
use spot_planner::status::week::Week;
use spot_planner::status::{
    BlockView, ClusterHistory, EntryKind, GuestLeaseView, GuestNames, GuestView, HereCode, History,
    HostView, LeaseView, ModeCode, OperationView, PlanView, PolicyView, Published, Savings, Status,
    StoppedBySpotView, Usage, VotesView, WhyView, about, guest_names,
};
use spot_policy::Policy;
use spot_remote::control::{HistoryDocument, Query};
use spot_service::HistoryRequest;
use spot_service::journal::{HistoryFilter, Journal};

use super::{HistoryArgs, StatusArgs, WhyArgs, narrow, show, watch};
use crate::client::target::Target;
use crate::client::{
    add_stopped_guests, query_service, status_with_all_guests, unresponsive_service,
};
use crate::connect::{self, journal_error};
use crate::terminal::output::{self, Console};
use crate::terminal::{Exit, OutputArgs};

pub async fn status(service: Target<'_>, args: &StatusArgs) -> anyhow::Result<Exit> {
    if args.watch {
        return watch::watch(service, args).await;
    }

    let mut status: Status = match query_service(service, Query::Status).await? {
        Some(status) => status,
        None => offline_state(service)?.status(),
    };

    if args.output.json {
        output::json(&narrow::to_host(status, args.host.as_ref())?)?;
    } else {
        add_stopped_guests(service, &mut status).await?;
        let console = Console::stdout(status.at).with_guest_names(status.guest_names());
        let status = narrow::to_host(status, args.host.as_ref())?;
        output::raw(show::status(&console, &status, args.detail()).as_bytes())?;
    }
    Ok(Exit::Success)
}

pub async fn plan(service: Target<'_>, format: OutputArgs) -> anyhow::Result<Exit> {
    let from_service: Option<PlanView> = query_service(service, Query::Plan).await?;
    let service_runs = from_service.is_some();
    let plan = match from_service {
        Some(plan) => plan,
        None => offline_state(service)?.plan(),
    };

    let console = Console::stdout(plan.at).with_guest_names(fetch_guest_names(service).await);
    if format.json {
        output::json(&plan)?;
    } else if service_runs {
        let status: Option<Status> = query_service(service, Query::Status).await?;
        let (hosts, guests) =
            status.map(|status| (status.hosts, status.guests)).unwrap_or_default();
        output::raw(show::plan(&console, &plan, &hosts, &guests).as_bytes())?;
    } else {
        output::raw(show::plan_without_service(&console, &plan).as_bytes())?;
    }
    Ok(Exit::Success)
}

pub async fn why(service: Target<'_>, args: &WhyArgs) -> anyhow::Result<Exit> {
    let status: Option<Status> = query_service(service, Query::Status).await?;
    let service_runs = status.is_some();
    let status = match status {
        Some(status) => status,
        None => offline_state(service)?.status(),
    };
    let Some(from_status) = status.why(&args.host) else {
        return why_guest(service, status, args).await;
    };

    // Only the service knows the next window.
    let from_service: Option<WhyView> = if service_runs {
        query_service(service, Query::Why { host: args.host.clone() }).await?
    } else {
        None
    };
    let why = from_service.unwrap_or(from_status);

    if args.output.json {
        output::json(&why)?
    } else {
        let console = Console::stdout(why.at).with_guest_names(fetch_guest_names(service).await);
        output::raw(show::why(&console, &status, &why).as_bytes())?;
    }
    Ok(Exit::Success)
}

/// `spot why` for a name that is no host's, and so may be a guest's.
async fn why_guest(
    service: Target<'_>,
    mut status: Status,
    args: &WhyArgs,
) -> anyhow::Result<Exit> {
    add_stopped_guests(service, &mut status).await?;
    let templates =
        query_service::<Vec<GuestView>>(service, Query::Templates).await?.unwrap_or_default();
    super::why::guest(&status, &templates, args.host.as_str(), args.output)
}

pub async fn history(service: Target<'_>, args: &HistoryArgs) -> anyhow::Result<Exit> {
    if args.week {
        return week(service, args).await;
    }

    let wanted = super::history::request(args)?;
    let HistoryRequest { host, since, limit, only_events } = wanted.clone();
    let query = Query::History { host, since, limit, only_events };
    let history: History = match query_service(service, query).await? {
        Some(history) => history,
        None => offline_state(service)?.history(&wanted)?,
    };

    let remark = super::history::remark(args, &wanted, history.entries.len());
    if args.output.json {
        output::json(&HistoryDocument::from(history))?
    } else {
        let console =
            Console::stdout(crate::now()).with_guest_names(fetch_guest_names(service).await);
        let show = if only_events { super::history::events } else { super::history::every_entry };
        output::raw(show(&console, &history.entries).as_bytes())?;
    }

    if let Some(remark) = remark {
        output::remark(&remark);
    }
    Ok(Exit::Success)
}

async fn week(service: Target<'_>, args: &HistoryArgs) -> anyhow::Result<Exit> {
    let week: Week = match query_service(service, Query::Week { host: args.host.clone() }).await? {
        Some(week) => week,
        None => offline_state(service)?.week(args.host.as_ref())?,
    };

    if args.output.json {
        output::json(&week)?;
    } else {
        let console = Console::stdout(week.at).with_guest_names(fetch_guest_names(service).await);
        output::raw(super::week::show(&console, &week).as_bytes())?;
    }
    Ok(Exit::Success)
}

/// The names of guests, from the service or its journal; without them, numbers are shown.
async fn fetch_guest_names(service: Target<'_>) -> GuestNames {
    if let Some(status) = status_with_all_guests(service).await {
        return status.guest_names();
    }

    let Some(config) = service.config() else { return GuestNames::new() };
    let ledger =
        Journal::read_only(&connect::journal_path(config)).and_then(|journal| journal.replay());
    let Ok(ledger) = ledger else { return GuestNames::new() };
    guest_names(ledger.guests.iter().map(|(guest, record)| (*guest, record.name.as_deref())))
}

/// The content of the journal while no service runs.
struct OfflineState {
    journal: Journal,
    ledger: Ledger,
    /// Empty if there is no valid one.
    policy: Policy,
    mode: ModeCode,
    here: Option<HereCode>,
    /// Why the service could not be asked.
    why_no_service: String,
}

/// Opens the journal for reading, and prints its age to standard error.
fn offline_state(service: Target<'_>) -> anyhow::Result<OfflineState> {
    let Some(config) = service.config() else { anyhow::bail!("the service does not answer") };
    let path = connect::journal_path(config);
    let unresponsive = unresponsive_service(config).map(|(why, _)| why);
    let why_no_service = unresponsive.clone().unwrap_or("no service runs".into());
    let journal = Journal::read_only(&path).map_err(|fault| {
        anyhow::anyhow!("{why_no_service}, and {}; {}", fault.sentence(), fault.remedy())
    })?;
    let ledger = journal.replay().map_err(journal_error)?;

    let age = match ledger.noted_at.map(|at| Duration::try_from(crate::now().duration_since(at))) {
        Some(Ok(age)) => format!("its last entry is {} old", about(age)),
        Some(Err(_)) => "its last entry is in the future".into(),
        None => "it is empty".into(),
    };
    let headline = unresponsive.unwrap_or("No service runs".into());
    output::remark(&format!("{headline}; this is from its journal, and {age}."));

    let mode = spot_planner::status::mode_word(config.mode);
    let policy = config.policies.in_force(&config.state).read().policy.unwrap_or_default();
    Ok(OfflineState {
        journal,
        ledger,
        policy,
        mode,
        here: spot_planner::status::here_word(&config.here),
        why_no_service,
    })
}

impl OfflineState {
    /// Only the recorded state: without an observation there are no reasons and no votes.
    fn status(&self) -> Status {
        let now = Moment { civil: crate::now(), monotonic: Duration::ZERO };
        let no_observation = Observation::blank(now);
        let facts = Facts::new(&self.policy, &no_observation, &self.ledger, now.civil);

        Status {
            version: spot_planner::status::VERSION,
            cluster: self.journal.cluster().map(str::to_owned),
            at: self.ledger.noted_at.unwrap_or_else(crate::now),
            mode: self.mode.clone(),
            bookings: spot_planner::status::BookingView::all(&self.ledger),
            policy: PolicyView::remembered(&self.ledger),
            quorate: None,
            standalone: self.ledger.inventory.is_some(),
            votes: VotesView::default(),
            evidence: None,
            evidence_weaker: None,
            here: self.here.clone(),
            hosts: self.ledger.hosts.keys().map(|name| self.host(&facts, name)).collect(),
            guests: self.guests_in_journal(&facts),
            doors: Vec::new(),
            operations: self.ledger.operations.values().map(OperationView::from).collect(),
            commands: None,
            coming_sleeps: Default::default(),
            problems: spot_service::problems::remembered(&self.journal),
            solved: Vec::new(),
            tracked: Vec::new(),
            holds: self.blocks(None),
            forecasts: Vec::new(),
            night: Vec::new(),
            savings: Savings::default(),
            energy: spot_planner::status::EnergyView::of(&self.ledger, None, None),
            gaps: vec![format!("could not see the cluster: {}", self.why_no_service)],
            poll_has_gap: false,
            trouble: None,
            config_change: None,
            no_channel: false,
        }
    }

    /// Without an observation it is unknown which guests run. The journal has those that `spot`
    /// stopped, and those with a lease.
    fn guests_in_journal(&self, facts: &Facts<'_>) -> Vec<GuestView> {
        let leases = |host| active(facts, host).map(move |lease| (host, lease));
        let shown = |(vmid, record): (&Vmid, &GuestRecord)| {
            let stop_record = StoppedBySpotView::of(&self.ledger, *vmid);
            let asked = GuestLeaseView::of(self.ledger.hosts.keys().flat_map(leases), *vmid);
            let last = record.last.as_ref();
            if stop_record.is_none() && asked.is_none() {
                return None;
            }

            let host = last.map(|last| &last.host).or(asked.as_ref().map(|asked| &asked.host))?;
            Some(GuestView {
                vmid: *vmid,
                kind: record.kind.unwrap_or(GuestKind::Vm),
                name: record.name.clone(),
                host: host.clone(),
                status: RunState::Unknown.word().into(),
                stop_record,
                left_off: None,
                asked,
                rule: None,
                rule_advice: None,
                why_here: None,
                in_use: None,
                never_idle: None,
                learned: None,
                history_unreadable: None,
                is_idle_by_risen_level: false,
                needs: Vec::new(),
                needs_hosts: Vec::new(),
                started_on_request: false,
                needed_by: Vec::new(),
            })
        };
        self.ledger.guests.iter().filter_map(shown).collect()
    }

    fn host(&self, facts: &Facts<'_>, name: &HostName) -> HostView {
        let record = self.ledger.host(name);
        let state = HostState::from(record.presence());
        let (code, since) = spot_planner::status::state_and_since(
            &self.ledger,
            name,
            state,
            record.is_out_of_reach(),
        );
        let leases = LeaseView::all(&active_with_ends(facts, name), record);
        HostView {
            was_asked_for: false,
            power_back: None,
            may_be_in_use_unnoticed: false,
            may_be_rebooting: false,
            name: name.clone(),
            node: None,
            tier: None,
            state: code,
            stage: state.stage(),
            desired: None,
            since,
            out_of_reach: record.is_out_of_reach(),
            main_reason: None,
            reasons: Vec::new(),
            holds: self.blocks(Some(name)),
            main_hold: None,
            serves: Vec::new(),
            leases,
            ended: record.ended.clone(),
            guests: Vec::new(),
            frozen: record.is_frozen(),
            draining: record.drained().is_some(),
            testing_wake: self.ledger.test_wakes.contains_key(name),
            proven: record.proof.is_some(),
            answering: record.answering,
            ready: record.ready,
            wake: None,
            ahead: None,
            next_switch: None,
            next_reason: None,
            stays_on_for: None,
            skips_window_at: None,
            savings: Savings::default(),
            usage: Usage::default(),
        }
    }

    /// The recorded blocks of `host`, or all of them.
    fn blocks(&self, host: Option<&HostName>) -> Vec<BlockView> {
        self.ledger
            .blocked
            .iter()
            .filter(|(key, _)| host.is_none() || key.host.as_ref() == host)
            .map(|(key, block)| BlockView {
                part: None,
                nuance: None,
                code: key.code.clone(),
                host: key.host.clone(),
                guest: key.guest,
                sentence: block.sentence.clone(),
                remedy: "start the service: systemctl start spot".into(),
                until: None,
            })
            .collect()
    }

    /// Without an observation there is no plan, but the last known blocks are still useful.
    fn plan(&self) -> PlanView {
        PlanView::of(&Plan::default(), &self.status())
    }

    /// The week before the last entry. Only the service knows when hosts will be on for their
    /// votes, so those periods are missing.
    fn week(&self, host: Option<&HostName>) -> anyhow::Result<Week> {
        let status = narrow::to_host(self.status(), host)?;
        let since = Week::journal_since(status.at);
        let kinds = EntryKind::OF_TIMELINE;
        let filter = HistoryFilter { since: Some(since), kinds, ..HistoryFilter::default() };
        let stored = self.journal.history(&filter).map_err(journal_error)?;
        let past =
            ClusterHistory::of(since, stored.iter().map(|stored| (stored.at, &stored.entry)));

        let policy = Some(self.policy.clone().into());
        Ok(Week::of(&Published { policy, ..Published::unplanned(status) }, &past.on_times, host))
    }

    fn history(&self, wanted: &HistoryRequest) -> anyhow::Result<History> {
        Ok(History {
            version: spot_planner::status::VERSION,
            cluster: self.journal.cluster().map(str::to_owned),
            entries: wanted.read(&self.journal).map_err(journal_error)?,
        })
    }
}
