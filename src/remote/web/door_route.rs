//! `/door/NAME`: reverse proxies and scripts send a request here before they use a guest or host.
//! The door's token starts only what the door is for.
//!
//! The answer is 200 once that is on, and its service answers if the door names one. Until then it
//! is 503 with `Retry-After` and a small page that reloads itself. With `?page` it is always 503: a
//! proxy shows that page until the service behind it answers too.
//!
//! A request that the door ignores gets the same answers at once, and has no effect.

use std::net::IpAddr;
use std::time::Duration;

use axum::extract::{Extension, Path, Query, State};
use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use axum::response::{Html, IntoResponse, Response};
use serde::Deserialize;
use spot_model::door::Ignored;
use spot_planner::status::DoorState;

use super::door_page::DoorPage;
use super::doors::{DoorOutcome, Doors, WAITS_AT_MOST};
use super::page::PageContext;
use super::{PeerAddress, Web, auth, buttons, real_time};

/// How often the waiting page reloads. That does not trigger a turn.
const RELOAD_SECONDS: u64 = 3;

#[derive(Debug, Deserialize)]
pub(super) struct DoorQuery {
    /// For clients that cannot send a header.
    token: Option<String>,
    /// How long the answer may wait for 200: `60s`, `5m`.
    wait: Option<String>,
    /// The answer is shown to a waiting person.
    page: Option<String>,
}

/// `GET` or `POST /door/NAME`
pub(super) async fn handle(
    State(web): State<Web>,
    Path(name): Path<String>,
    Query(query): Query<DoorQuery>,
    Extension(PeerAddress(peer)): Extension<PeerAddress>,
    headers: HeaderMap,
) -> Response {
    // Either token will do: a proxy may pass on an `Authorization` header that its visitor sent to
    // another service.
    let given = [query.token.as_deref(), auth::bearer(&headers)];
    let Some(doors) = web.doors().filter(|doors| accepts_token(doors, &name, given)) else {
        let sentence = if accepts_pages(&headers) {
            "This link is not valid. Check that it is complete, or ask for a new one.\n"
        } else {
            "there is no such door, or the token is wrong\n"
        };
        return (StatusCode::FORBIDDEN, sentence).into_response();
    };

    let wait = match query.wait.as_deref().map(parse_wait).transpose() {
        Ok(wait) => wait.unwrap_or_default(),
        Err(sentence) => return (StatusCode::BAD_REQUEST, sentence).into_response(),
    };

    let client = visitor(&web, peer, &headers);
    let ignored = doors.ignored.get(&name);
    let is_ignored = ignored.is_some_and(|ignored| is_ignored(ignored, client, &headers));
    let is_waiting_page = query.page.is_some();
    // A proxy fetches the waiting page after the request itself, perhaps without naming the client.
    // That fetch must not wake the host for a client that the door ignores.
    let may_be_ignored = ignored.is_some() && is_waiting_page;
    if is_ignored || may_be_ignored {
        let outcome = doors.current_state(&name).await;
        if is_ignored && outcome.view.as_ref().is_none_or(|door| door.state != DoorState::Open) {
            let sentence = format!("{name} is off, and this request does not wake it\n");
            let uncached = [(header::CACHE_CONTROL, "no-store")];
            return (StatusCode::SERVICE_UNAVAILABLE, uncached, sentence).into_response();
        }
        return answer(&web, doors, &outcome, &headers, is_waiting_page);
    }

    doors.note_client(&name, client);
    let until = real_time::now() + wait.min(WAITS_AT_MOST);
    // A slot is taken only once the request really has to wait, and is then kept.
    let mut slot = None;
    let has_slot = || {
        slot = slot.take().or_else(|| web.state.waiters.try_acquire().ok());
        slot.is_some()
    };
    let outcome = doors.wait_for(&name, until, has_slot).await;

    let mut answer = answer(&web, doors, &outcome, &headers, is_waiting_page);
    if !wait.is_zero() && answer.status() != StatusCode::OK {
        // The client will retry later. Its connection is closed so that it does not occupy a slot
        // until then.
        answer.headers_mut().insert(header::CONNECTION, HeaderValue::from_static("close"));
    }
    answer
}

/// Whether the door exists, and one of the `given` tokens is its own.
fn accepts_token(doors: &Doors, name: &str, given: [Option<&str>; 2]) -> bool {
    let Some(token) = doors.tokens.get(name) else { return false };
    given.into_iter().flatten().any(|given| token.is(given))
}

/// The client for which a proxy asks. A sender that has the door's token counts as a trusted proxy.
fn visitor(web: &Web, peer: IpAddr, headers: &HeaderMap) -> IpAddr {
    let proxies = [&web.state.settings.proxies[..], &[peer.to_canonical()]].concat();
    auth::forwarded_client(headers, peer, &proxies).unwrap_or(peer)
}

fn is_ignored(ignored: &Ignored, client: IpAddr, headers: &HeaderMap) -> bool {
    let text = |name: &str| headers.get(name).and_then(|value| value.to_str().ok());
    ignored.has_client(client)
        || text("x-forwarded-uri").is_some_and(|target| ignored.has_path(target))
        || text("user-agent").is_some_and(|agent| ignored.has_agent(agent))
}

/// Whether the client is a browser, or a proxy on behalf of one.
fn accepts_pages(headers: &HeaderMap) -> bool {
    headers
        .get(header::ACCEPT)
        .and_then(|value| value.to_str().ok())
        .is_some_and(|accept| accept.contains("text/html"))
}

fn parse_wait(text: &str) -> Result<Duration, String> {
    text.parse::<jiff::SignedDuration>()
        .ok()
        .and_then(|length| Duration::try_from(length).ok())
        .ok_or_else(|| "`wait` must be a time such as 60s or 5m\n".to_owned())
}

/// The address of the link that starts a refused door. It leads to the page and its login: the
/// door's token must not undo what a person has decided.
fn start_anyway(
    web: &Web,
    doors: &Doors,
    outcome: &DoorOutcome,
    headers: &HeaderMap,
) -> Option<String> {
    web.state.settings.password.as_ref()?;
    let path = buttons::start_anyway(outcome.view.as_ref()?)?;

    // A path alone works only without a proxy, which shows this page under the name of another
    // service.
    let direct = (!headers.contains_key("x-forwarded-for")).then_some("");
    Some(format!("{}{path}", doors.page_url.as_deref().or(direct)?))
}

fn answer(
    web: &Web,
    doors: &Doors,
    outcome: &DoorOutcome,
    headers: &HeaderMap,
    is_waiting_page: bool,
) -> Response {
    let door = outcome.view.as_ref();
    let on = door.is_some_and(|door| door.state == DoorState::Open);
    let open = on && !is_waiting_page && outcome.probe_failure.is_none();
    let refused = door.filter(|door| door.state == DoorState::Refused);
    let status = if open { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE };
    let seconds = match (refused, door) {
        // The client is told to retry only after the idle time, because an earlier request would
        // keep the refused door closed for longer.
        (Some(door), _) => door.idle_seconds,
        (None, door) => door.map_or(0, |door| door.ready_in_seconds).max(RELOAD_SECONDS),
    };

    let ctx = PageContext::new(web, &HeaderMap::new());
    let page = DoorPage::new(&ctx, outcome);
    let retry = (header::RETRY_AFTER, seconds.to_string());
    // Every request counts, so a forgotten tab that went on reloading would keep the host on.
    let reloads_after = (refused.is_none() && !open).then_some(RELOAD_SECONDS);
    let body = if accepts_pages(headers) {
        let button = start_anyway(web, doors, outcome, headers);
        Html(page.html(reloads_after, button).into_string()).into_response()
    } else {
        page.text().into_response()
    };

    // The page appears under the URL of the other service, so it must not use any further files.
    const HEADERS: [(HeaderName, &str); 3] = [
        (header::CACHE_CONTROL, "no-store"),
        (header::CONTENT_SECURITY_POLICY, "default-src 'none'; style-src 'unsafe-inline'"),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    if open {
        (status, HEADERS, body).into_response()
    } else {
        (status, HEADERS, [retry], body).into_response()
    }
}
