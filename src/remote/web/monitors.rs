//! `GET /ok`, `/ok/HOST` and `/summary`: for monitors and dashboards, which cannot tell a host that
//! is off on purpose from a lost one.
//!
//! They say how things stand now. A monitor has delays of its own, so none is added here.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use axum::Router;
use axum::extract::{Path, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use serde_json::{Map, Value, json};
use spot_messages::{BlockCode, phrase};
use spot_model::HostName;
use spot_planner::status::{BlockView, HostView, ModeCode, StateCode, Status, VERSION, about};
use tokio::time::Instant;

use super::page::PageContext;
use super::{ReadAccess, Web, auth, headline, overview};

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

/// What a single status does not show.
#[derive(Debug, Default)]
pub(super) struct HealthTracker(Mutex<HealthState>);

#[derive(Debug, Default)]
struct HealthState {
    /// When the last turn ended.
    turned: Option<Instant>,
    faults: BTreeMap<HostName, String>,
}

impl HealthTracker {
    /// Takes the status of each turn.
    pub(super) fn update(&self, status: &Status) {
        let mut watched = self.watched();
        let faults = status
            .hosts
            .iter()
            .filter_map(|host| watched.fault(status, host).map(|fault| (host.name.clone(), fault)));
        *watched = HealthState { turned: Some(auth::now()), faults: faults.collect() };
    }

    fn watched(&self) -> MutexGuard<'_, HealthState> {
        self.0.lock().expect("no code panics while it watches")
    }

    /// Why nothing can be said about any host.
    fn blind(&self, status: &Status) -> Option<String> {
        let turned = self.watched().turned;
        let age = turned.map(|turned| auth::now().saturating_duration_since(turned));
        let stale = age.filter(|age| *age > STALE_AFTER);
        let stale = stale.map(|age| phrase!(PAGE, "stale", age = about(age)));
        stale.or_else(|| status.quorate.is_none().then(|| phrase!(PAGE, "quorum/unseen")))
    }

    fn of_host(&self, status: &Status, host: &HostView) -> Option<String> {
        let blind =
            self.blind(status).map(|blind| sockets_off(&host.holds).next().unwrap_or(blind));
        blind.or_else(|| self.own_fault(status, host))
    }

    /// What is wrong with this host itself. The page shows the same as the monitors.
    pub(super) fn own_fault(&self, status: &Status, host: &HostView) -> Option<String> {
        self.watched().fault(status, host)
    }

    pub(super) fn is_fault(&self, status: &Status, hold: &BlockView) -> bool {
        is_fault(status, hold)
    }

    /// Everything that is not as it should be, the most urgent first.
    pub(super) fn of_all(&self, status: &Status) -> Vec<String> {
        let trouble = status.trouble.iter().map(|trouble| trouble.sentence.clone());
        if let Some(blind) = self.blind(status) {
            return trouble.chain(sockets_off(&status.holds)).chain([blind]).collect();
        }
        let lost = (status.quorate == Some(false)).then(|| phrase!(PAGE, "quorum/lost"));
        let mut faults: Vec<String> = trouble.chain(lost).collect();
        faults.extend(status.hosts.iter().filter_map(|host| self.of_host(status, host)));
        let everywhere = |hold: &&BlockView| hold.host.is_none() && is_fault(status, hold);
        faults.extend(status.holds.iter().filter(everywhere).map(|hold| hold.sentence.clone()));
        faults.extend(status.policy.refused.as_ref().map(|_| phrase!(PAGE, "refused")));
        faults
    }
}

impl HealthState {
    fn fault(&self, status: &Status, host: &HostView) -> Option<String> {
        let name = &host.name;
        let held = host.holds.iter().find(|hold| is_fault(status, hold));
        held.map(|hold| hold.sentence.clone()).or_else(|| match &host.state {
            StateCode::Lost => Some(phrase!(COMMANDS, "missing", host = name)),
            StateCode::Unknown => Some(phrase!(COMMANDS, "step/unseen", host = name)),
            // A host in transition keeps its previous fault. Otherwise the monitor would report a
            // recovery at every new attempt. A lost host that is woken at once has none yet.
            state if state.is_in_transition() => self.faults.get(name).cloned().or_else(|| {
                let lost = host.holds.iter().any(|hold| hold.code == BlockCode::HostMissing);
                lost.then(|| phrase!(COMMANDS, "missing", host = name))
            }),
            _ => None,
        })
    }
}

/// A socket that is left off is known without a look at the cluster.
fn sockets_off(holds: &[BlockView]) -> impl Iterator<Item = String> {
    holds.iter().filter(|hold| hold.code == BlockCode::SocketOff).map(|hold| hold.sentence.clone())
}

/// Whether something has failed. All other blocks are intended, or end by waiting.
fn is_fault(status: &Status, hold: &BlockView) -> bool {
    use BlockCode::*;
    match hold.code {
        // A dry run may have a read-only token.
        RightMissing => status.mode == ModeCode::Act,
        WakeFailing | StopFailing | SlowStop | NotSent | NotReady | LowAbsent | Outside => true,
        ConfigRose | RescueImpossible | RescueTold | DeviceSilent | GuestLeftPaused => true,
        AnotherSpot | ClockUnsure | SocketOff | HookFailed => true,
        _ => false,
    }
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
        let known = spot_messages::list(status.hosts.iter().map(|host| &host.name));
        let sentence = ctx.localise(&phrase!(PAGE, "ok/unknown", host = name, known));
        return (StatusCode::NOT_FOUND, sentence + "\n").into_response();
    };
    let why = host.reasons.first().map(|reason| format!(": {}", reason.sentence));
    let state = host.state.word();
    let fine = phrase!(PAGE, "ok/host", host = name, state, why = why.unwrap_or_default());
    verdict(&ctx, web.0.watch.of_host(status, host).as_slice(), &fine)
}

/// One object without nesting, because the widgets of dashboards name a value by its key.
async fn summary(State(web): State<Web>, ReadAccess(headers): ReadAccess) -> Response {
    let ctx = PageContext::new(&web, &headers);
    let status = ctx.status();
    let faults = web.0.watch.of_all(status);
    let sentence = faults.first().cloned().unwrap_or_else(|| headline::whole(status));
    let count = |state| status.hosts.iter().filter(|host| host.state == state).count();
    let next = headline::next(status, &overview::windows(&ctx));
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lost_host_is_a_fault_also_while_it_is_being_woken() {
        let status = Status::blank(jiff::Timestamp::UNIX_EPOCH);
        let fault = |holds: Value| {
            let host = json!({ "name": "host2", "state": "waking", "reasons": [], "holds": holds,
                "guests": [], "frozen": false, "emptying": false, "proving": false,
                "proven": true });
            HealthState::default().fault(&status, &serde_json::from_value(host).unwrap())
        };
        assert_eq!(fault(json!([])), None);
        let lost = json!([{ "code": "host_missing", "sentence": "", "remedy": "" }]);
        assert!(fault(lost).is_some_and(|said| said.contains("host2 is lost")));
    }
}
