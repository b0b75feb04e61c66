//! `GET /ok`, `/ok/HOST`, `/ok/GUEST` and `/summary`: for monitors and dashboards, which cannot
//! tell a host that is off on purpose from a lost one.
//!
//! They say how things stand now. A monitor has delays of its own, so none is added here.

use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use axum::Router;
use axum::extract::{Path, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use serde_json::{Map, Value, json};
use spot_messages::{list, phrase};
use spot_planner::status::{
    BlockView, GuestView, HostView, ModeCode, Problem, RunCode, StateCode, Status, VERSION, about,
};
use spot_service::problems::{guest_fault, host_fault, is_known_to_be_off, listed_fault};
use tokio::time::Instant;

use super::page::PageContext;
use super::{ReadAccess, Web, auth, headline};

/// Ten quiet turns. An older status says nothing about the present.
const STALE_AFTER: Duration = Duration::from_secs(300);

pub(super) fn routes() -> Router<Web> {
    Router::new()
        .route("/ok", get(all))
        .route("/ok/{host}", get(one))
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
        *self.last_turn() = Some(auth::now());
    }

    fn last_turn(&self) -> MutexGuard<'_, Option<Instant>> {
        self.0.lock().expect("no code panics while it watches")
    }

    /// Why nothing can be said about any host.
    fn blind(&self, status: &Status) -> Option<String> {
        let turned = *self.last_turn();
        let age = turned.map(|turned| auth::now().saturating_duration_since(turned));
        let stale = age.filter(|age| *age > STALE_AFTER);
        let stale = stale
            .map(|age| format!("spot has not looked at the cluster for {age}", age = about(age)));
        stale.or_else(|| status.quorate.is_none().then(|| phrase!(PAGE, "quorum/unseen")))
    }

    fn of_host(&self, status: &Status, host: &HostView) -> Option<String> {
        listed_fault(host, status)
            .or_else(|| self.blind(status))
            .or_else(|| host_fault(host, status))
    }

    /// What is wrong with this host itself. The page shows the same as the monitors.
    pub(super) fn own_fault(&self, status: &Status, host: &HostView) -> Option<String> {
        host_fault(host, status)
    }

    pub(super) fn is_fault(&self, status: &Status, hold: &BlockView) -> bool {
        faults(status).any(|fault| (&fault.code, &fault.host) == (&hold.code, &hold.host))
    }

    /// Everything that is not as it should be, the most urgent first.
    pub(super) fn of_all(&self, status: &Status) -> Vec<String> {
        let listed = faults(status).map(|fault| fault.sentence.clone());
        if let Some(blind) = self.blind(status) {
            return listed.chain([blind]).collect();
        }
        let unlisted = status.hosts.iter().filter(|host| listed_fault(host, status).is_none());
        listed.chain(unlisted.filter_map(|host| host_fault(host, status))).collect()
    }
}

fn faults(status: &Status) -> impl Iterator<Item = &Problem> {
    status.problems.iter().filter(|problem| problem.fault)
}

/// 200 with `fine`, or 503 with a line for each fault.
fn verdict(ctx: &PageContext<'_>, faults: &[String], fine: &str) -> Response {
    if faults.is_empty() {
        return format!("{}\n", ctx.localise(fine)).into_response();
    }
    let lines: String = faults.iter().map(|fault| ctx.localise(fault) + "\n").collect();
    (StatusCode::SERVICE_UNAVAILABLE, lines).into_response()
}

async fn all(State(web): State<Web>, ReadAccess(headers): ReadAccess) -> Response {
    let ctx = PageContext::new(&web, &headers);
    verdict(&ctx, &web.0.watch.of_all(ctx.status()), &headline::whole(ctx.status()))
}

async fn one(
    State(web): State<Web>,
    ReadAccess(headers): ReadAccess,
    Path(name): Path<String>,
) -> Response {
    let ctx = PageContext::new(&web, &headers);
    let status = ctx.status();
    let Some(host) = status.hosts.iter().find(|host| host.name.as_str() == name) else {
        if let Some(blind) = web.0.watch.blind(status) {
            return verdict(&ctx, &[blind], "");
        }
        return of_guest(&ctx, &name);
    };
    let why = host.why().map(|reason| format!(": {}", reason.sentence));
    let state = host.state.word();
    let fine = format!("{name} is {state}{why}", why = why.unwrap_or_default());
    verdict(&ctx, web.0.watch.of_host(status, host).as_slice(), &fine)
}

/// A guest by its number or name. Of several with one name, those that run are meant.
fn of_guest(ctx: &PageContext<'_>, name: &str) -> Response {
    let status = ctx.status();
    let guests = || status.guests.iter().chain(&ctx.published.stopped);
    let runs = |guest: &&GuestView| guest.status == RunCode::Running;
    let mut meant = Vec::from_iter(guests().filter(|guest| guest.vmid.to_string() == name));
    if meant.is_empty() {
        meant.extend(guests().filter(|guest| guest.name.as_deref() == Some(name)));
    }
    if meant.iter().any(runs) {
        meant.retain(runs);
    }
    let Some(first) = meant.first() else {
        let known = list(status.hosts.iter().map(|host| &host.name));
        let sentence =
            ctx.localise(&format!("no host or guest is named {name}; the hosts are {known}"));
        return (StatusCode::NOT_FOUND, sentence + "\n").into_response();
    };
    let fine = if runs(first) {
        format!("guest {guest} runs on {host}", guest = first.vmid, host = first.host)
    } else if is_known_to_be_off(first, status) {
        format!("guest {guest} is off on purpose", guest = first.vmid)
    } else {
        format!("guest {guest} is {state}", guest = first.vmid, state = first.status.as_str())
    };
    let faults = Vec::from_iter(meant.iter().filter_map(|guest| guest_fault(guest, status)));
    verdict(ctx, &faults, &fine)
}

/// One object without nesting, because the widgets of dashboards name a value by its key.
async fn summary(State(web): State<Web>, ReadAccess(headers): ReadAccess) -> Response {
    let ctx = PageContext::new(&web, &headers);
    let status = ctx.status();
    let faults = web.0.watch.of_all(status);
    let sentence = faults.first().cloned().unwrap_or_else(|| headline::whole(status));
    let count = |state| status.hosts.iter().filter(|host| host.state == state).count();
    let next = headline::next(&ctx.published);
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
        (
            "next",
            json!(next.as_ref().map(|(at, what)| ctx.localise(&format!("{what} at {at:.0}")))),
        ),
        ("next_at", json!(next.as_ref().map(|(at, _)| at))),
        ("watts", json!(watts)),
        ("saved_kwh_week", json!(saved.week.kwh)),
        ("saved_kwh", json!(saved.total.kwh)),
        ("saved_money_week", json!(saved.week.money)),
        ("saved_money", json!(saved.total.money)),
        ("currency", json!(saved.currency)),
    ];
    let of_host = |host: &HostView| (format!("host_{}", host.name), json!(host.state.word()));
    let fields = fields.into_iter().map(|(key, value)| (key.to_owned(), value));
    let all: Map<String, Value> = fields.chain(status.hosts.iter().map(of_host)).collect();
    let kind = [(header::CONTENT_TYPE, "application/json")];
    (kind, format!("{}\n", Value::Object(all))).into_response()
}
