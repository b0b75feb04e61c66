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
use spot_backend::Secret;
use spot_model::door::Ignored;
use spot_planner::status::DoorState;

use super::door_page::DoorPage;
use super::doors::{DoorOutcome, Doors, WAITS_AT_MOST};
use super::page::PageContext;
use super::{PeerAddress, Web, auth, buttons};

/// How often the waiting page reloads. That does not trigger a turn.
const COMES_BACK_SECONDS: u64 = 3;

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
    Query(asked): Query<DoorQuery>,
    Extension(PeerAddress(peer)): Extension<PeerAddress>,
    headers: HeaderMap,
) -> Response {
    let doors = web.doors();
    // A proxy may pass on an `Authorization` header that its visitor sent to another service.
    let given = [asked.token.as_deref(), auth::bearer(&headers)];
    let known = doors.and_then(|doors| Some((doors, doors.tokens.get(&name)?)));
    let right = |token: &Secret| given.iter().flatten().any(|given| token.is(given));
    let Some((doors, _)) = known.filter(|(_, token)| right(token)) else {
        let sentence = "there is no such door, or the token is wrong\n";
        return (StatusCode::FORBIDDEN, sentence).into_response();
    };
    let wait = match asked.wait.as_deref().map(length).transpose() {
        Ok(wait) => wait.unwrap_or_default(),
        Err(sentence) => return (StatusCode::BAD_REQUEST, sentence).into_response(),
    };
    let client = visitor(&web, peer, &headers);
    let ignored = doors.ignored.get(&name);
    let is_ignored = ignored.is_some_and(|ignored| is_ignored(ignored, client, &headers));
    // A proxy asks for the waiting page after the request itself, and may not say for whom.
    if is_ignored || (ignored.is_some() && asked.page.is_some()) {
        let standing = doors.look_at(&name).await;
        if is_ignored && standing.view.as_ref().is_none_or(|door| door.state != DoorState::Open) {
            let sentence = format!("{name} is off, and its door ignores this request\n");
            let uncached = [(header::CACHE_CONTROL, "no-store")];
            return (StatusCode::SERVICE_UNAVAILABLE, uncached, sentence).into_response();
        }
        return answer(&web, doors, &standing, &headers, asked.page.is_some());
    }
    doors.note_client(&name, client);
    let until = auth::now() + wait.min(WAITS_AT_MOST);
    let mut slot = None;
    let has_slot = || {
        slot = slot.take().or_else(|| web.0.waiters.try_acquire().ok());
        slot.is_some()
    };
    let standing = doors.wait_for(&name, until, has_slot).await;
    let mut answer = answer(&web, doors, &standing, &headers, asked.page.is_some());
    if !wait.is_zero() && answer.status() != StatusCode::OK {
        // The client will retry later. Its connection is closed so that it does not occupy a slot
        // until then.
        answer.headers_mut().insert(header::CONNECTION, HeaderValue::from_static("close"));
    }
    answer
}

/// The client for which a proxy asks. A sender that has the door's token is believed.
fn visitor(web: &Web, peer: IpAddr, headers: &HeaderMap) -> IpAddr {
    let proxies = [&web.0.settings.proxies[..], &[peer.to_canonical()]].concat();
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
    let accept = headers.get(header::ACCEPT).and_then(|value| value.to_str().ok());
    accept.is_some_and(|accept| accept.contains("text/html"))
}

fn length(text: &str) -> Result<Duration, String> {
    let parsed = text.parse::<jiff::SignedDuration>().ok();
    let parsed = parsed.and_then(|length| Duration::try_from(length).ok());
    parsed.ok_or_else(|| "`wait` must be a time such as 60s or 5m\n".to_owned())
}

/// The address of the button that starts a refused door. It leads to the page and its login: the
/// door's token must not undo what a person has decided.
fn start_anyway(
    web: &Web,
    doors: &Doors,
    standing: &DoorOutcome,
    headers: &HeaderMap,
) -> Option<String> {
    web.0.settings.password.as_ref()?;
    let path = buttons::start_anyway(standing.view.as_ref()?)?;
    // Through a proxy the visitor sees this page under the name of another service.
    let direct = (!headers.contains_key("x-forwarded-for")).then_some("");
    Some(format!("{}{path}", doors.page_url.as_deref().or(direct)?))
}

fn answer(
    web: &Web,
    doors: &Doors,
    standing: &DoorOutcome,
    headers: &HeaderMap,
    waits: bool,
) -> Response {
    let door = standing.view.as_ref();
    let on = door.is_some_and(|door| door.state == DoorState::Open);
    let open = on && !waits && standing.probe_failure.is_none();
    let refused = door.filter(|door| door.state == DoorState::Refused);
    let status = if open { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE };
    let seconds = match (refused, door) {
        // The client is told to retry only after the idle time, because an earlier request would
        // keep the refused door closed for longer.
        (Some(door), _) => door.idle_seconds,
        (None, door) => door.map_or(0, |door| door.ready_in_seconds).max(COMES_BACK_SECONDS),
    };
    let ctx = PageContext::new(web, &HeaderMap::new());
    let page = DoorPage::new(&ctx, standing);
    let retry = (header::RETRY_AFTER, seconds.to_string());
    // Every request counts, so a forgotten tab that went on reloading would keep the host on.
    let comes_back = (refused.is_none() && !open).then_some(COMES_BACK_SECONDS);
    let body = if accepts_pages(headers) {
        let button = start_anyway(web, doors, standing, headers);
        Html(page.html(comes_back, button).into_string()).into_response()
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
