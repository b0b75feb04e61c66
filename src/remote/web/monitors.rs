//! `GET /ok`, `/ok/HOST`, `/ok/GUEST` and `/summary`: for monitors and dashboards, which cannot
//! tell a host that is off on purpose from a lost one.
//!
//! They say how things stand now. A monitor has delays of its own, so none is added here.
//! A monitor that may not read gets the status code of `/ok`, but no sentence.

use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use axum::Router;
use axum::extract::{Path, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use serde_json::{Map, Value, json};
use spot_messages::{list, phrase};
use spot_planner::status::week::DAYS;
use spot_planner::status::{HostView, ModeCode, Problem, StateCode, Status, VERSION, about};
use spot_service::problems::{MonitorAnswer, host_fault, listed_fault, monitor_answer};
use tokio::time::Instant;

use super::headline::NextChange;
use super::page::PageContext;
use super::{Monitor, ReadAccess, Web, headline, real_time};

/// A status of this age says nothing about the present: an idle service has ten turns in that time.
const STALE_AFTER: Duration = Duration::from_secs(300);

pub(super) fn routes() -> Router<Web> {
    Router::new()
        .route("/ok", get(all))
        .route("/ok/{host}", get(host_or_guest))
        .route("/summary", get(summary))
}

/// Whether `path` is one of these routes.
pub(super) fn serves(path: &str) -> bool {
    matches!(path, "/ok" | "/summary") || path.starts_with("/ok/")
}

/// When the last turn ended, which a single status does not show.
#[derive(Debug, Default)]
pub(super) struct HealthTracker(Mutex<Option<Instant>>);

impl HealthTracker {
    pub(super) fn note_turn(&self) {
        *self.last_turn() = Some(real_time::now());
    }

    fn last_turn(&self) -> MutexGuard<'_, Option<Instant>> {
        self.0.lock().expect("no code panics while it holds this lock")
    }

    /// Why the state of all hosts is unknown: the status is stale, or the cluster was not seen.
    fn why_state_is_unknown(&self, status: &Status) -> Option<String> {
        let last_turn = *self.last_turn();
        let age = last_turn.map(|last_turn| real_time::now().saturating_duration_since(last_turn));
        if let Some(age) = age
            && age > STALE_AFTER
        {
            return Some(format!("spot has not polled PVE for {}", about(age)));
        }
        status.quorate.is_none().then(|| phrase!(PAGE, "quorum/unseen"))
    }

    /// Everything that is not as it should be, the most urgent first.
    pub(super) fn all_faults(&self, status: &Status) -> Vec<String> {
        faults(status)
            .map(|fault| fault.sentence.clone())
            .chain(self.unlisted_faults(status))
            .collect()
    }

    /// The faults that are not on the service's list of problems, such as a stale status.
    pub(super) fn unlisted_faults(&self, status: &Status) -> Vec<String> {
        if let Some(why) = self.why_state_is_unknown(status) {
            return vec![why];
        }

        status
            .hosts
            .iter()
            .filter(|host| listed_fault(host, status).is_none())
            .filter_map(|host| host_fault(host, status))
            .collect()
    }
}

fn faults(status: &Status) -> impl Iterator<Item = &Problem> {
    status.problems.iter().filter(|problem| problem.fault)
}

/// A response with one line for each of the `sentences`, if the monitor may read them.
fn respond(
    ctx: &PageContext<'_>,
    monitor: &Monitor,
    status: StatusCode,
    sentences: &[String],
) -> Response {
    let shown = if monitor.may_read { sentences } else { &[] };
    let lines: String = shown.iter().map(|sentence| ctx.localise(sentence) + "\n").collect();
    (status, lines).into_response()
}

async fn all(State(web): State<Web>, monitor: Monitor) -> Response {
    let ctx = PageContext::new(&web, &monitor.headers);
    let faults = web.state.health.all_faults(ctx.status());

    if faults.is_empty() {
        respond(&ctx, &monitor, StatusCode::OK, &[headline::state_sentence(ctx.status())])
    } else {
        respond(&ctx, &monitor, StatusCode::SERVICE_UNAVAILABLE, &faults)
    }
}

async fn host_or_guest(
    State(web): State<Web>,
    monitor: Monitor,
    Path(name): Path<String>,
) -> Response {
    let ctx = PageContext::new(&web, &monitor.headers);
    let why_unknown = web.state.health.why_state_is_unknown(ctx.status());

    let sentence = match monitor_answer(&name, &ctx.published, why_unknown) {
        MonitorAnswer::Faults(faults) => {
            return respond(&ctx, &monitor, StatusCode::SERVICE_UNAVAILABLE, &faults);
        }
        MonitorAnswer::NoSuchName => {
            let known = list(ctx.status().hosts.iter().map(|host| &host.name));
            let sentence = format!("no host or guest is named {name}; the hosts are {known}");
            return respond(&ctx, &monitor, StatusCode::NOT_FOUND, &[sentence]);
        }
        MonitorAnswer::HostIsFine(host) => {
            let why = host.why().map(|reason| format!(": {}", reason.sentence));
            format!("{name} is {}{}", host.state.word(), why.unwrap_or_default())
        }
        MonitorAnswer::GuestRuns(guest) => {
            format!("guest {} runs on {}", guest.vmid, guest.host)
        }
        MonitorAnswer::GuestIsOffOnPurpose(guest) => {
            format!("guest {} is off on purpose", guest.vmid)
        }
        MonitorAnswer::GuestHasNoKnownFault(guest) => {
            format!("guest {} is {}", guest.vmid, guest.status.as_str())
        }
    };

    respond(&ctx, &monitor, StatusCode::OK, &[sentence])
}

/// One object without nesting, because the widgets of dashboards name a value by its key.
async fn summary(State(web): State<Web>, ReadAccess(headers): ReadAccess) -> Response {
    let ctx = PageContext::new(&web, &headers);
    let status = ctx.status();
    let faults = web.state.health.all_faults(status);
    let sentence = faults.first().cloned().unwrap_or_else(|| headline::state_sentence(status));
    let count = |state| status.hosts.iter().filter(|host| host.state == state).count();

    let timeline = ctx.published.timeline(DAYS);
    let next = timeline.and_then(|timeline| headline::next_change(status, &timeline));
    let next_text = next
        .as_ref()
        .map(|NextChange { at, description }| ctx.localise(&format!("{description} at {at:.0}")));

    // If no host has a figure, the total is null. `sum` would claim 0 W.
    let watts = status.hosts.iter().filter_map(|host| host.usage.watts).reduce(|a, b| a + b);
    let saved = &status.savings;

    let fields = [
        ("version", json!(VERSION)),
        ("ok", json!(faults.is_empty())),
        ("status", json!(ctx.localise(&sentence))),
        ("cluster", json!(status.cluster)),
        ("at", json!(status.at)),
        ("dry_run", json!(status.mode != ModeCode::Act)),
        ("quorate", json!(status.quorate)),
        ("spare_votes", json!(status.votes.spare)),
        ("hosts", json!(status.hosts.len())),
        ("hosts_on", json!(count(StateCode::On))),
        ("hosts_off", json!(count(StateCode::Off))),
        ("hosts_lost", json!(count(StateCode::Lost))),
        ("problems", json!(status.warnings().count())),
        ("problem", json!(status.warnings().next().map(|first| ctx.localise(&first.sentence)))),
        ("blocked", json!(status.blocked_actions())),
        ("next", json!(next_text)),
        ("next_at", json!(next.as_ref().map(|change| change.at))),
        ("watts", json!(watts)),
        ("saved_kwh_week", json!(saved.week.kwh)),
        ("saved_kwh", json!(saved.total.kwh)),
        ("saved_money_week", json!(saved.week.money)),
        ("saved_money", json!(saved.total.money)),
        ("currency", json!(saved.currency)),
    ];

    let of_host = |host: &HostView| (format!("host_{}", host.name), json!(host.state.word()));
    let all: Map<String, Value> = fields
        .into_iter()
        .map(|(key, value)| (key.to_owned(), value))
        .chain(status.hosts.iter().map(of_host))
        .collect();

    let kind = [(header::CONTENT_TYPE, "application/json")];
    (kind, format!("{}\n", Value::Object(all))).into_response()
}
