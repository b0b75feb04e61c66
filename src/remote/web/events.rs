//! `GET /events`: notifies open pages of a new status.
//!
//! The event carries only the time of the turn: the page fetches itself again and replaces the parts
//! that differ. Live updates and a fresh page are therefore always equal, and a browser that was
//! offline misses nothing.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::response::sse::{Event, KeepAlive, Sse};
use axum::response::{IntoResponse, Response};
use futures_util::stream;
use spot_planner::status::Published;
use tokio::sync::{OwnedSemaphorePermit, watch};

use super::{Web, auth};

/// A comment at this interval keeps proxies from closing the connection, and detects closed pages.
const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(15);

pub(super) async fn follow(State(web): State<Web>, headers: HeaderMap) -> Response {
    if !web.may_read(&headers) {
        return auth::unauthorised("log in first\n");
    }
    let Ok(slot) = web.state.followers.clone().try_acquire_owned() else {
        return (StatusCode::SERVICE_UNAVAILABLE, "too many pages are open\n").into_response();
    };

    let mut publications = web.state.feed.published.clone();
    // The first event is sent at once, because a reconnecting page may have missed some.
    publications.mark_changed();
    let alive = KeepAlive::new().interval(KEEPALIVE_INTERVAL);
    let subscriber = EventSubscriber { web, headers, published: publications, _slot: slot };
    // nginx would otherwise buffer the stream.
    let unbuffered = [("x-accel-buffering", "no")];
    (unbuffered, Sse::new(stream::unfold(subscriber, next_event)).keep_alive(alive)).into_response()
}

/// One page with live updates.
struct EventSubscriber {
    web: Web,
    /// Checked again at every turn, because the session may have ended.
    headers: HeaderMap,
    published: watch::Receiver<Arc<Published>>,
    _slot: OwnedSemaphorePermit,
}

/// Waits for the next turn; `None` when the service stops or the session has ended.
async fn next_event(
    mut subscriber: EventSubscriber,
) -> Option<(Result<Event, Infallible>, EventSubscriber)> {
    subscriber.published.changed().await.ok()?;
    if !subscriber.web.may_read(&subscriber.headers) {
        return None;
    }
    let at = subscriber.published.borrow_and_update().status.at;
    Some((Ok(Event::default().event("turn").data(at.to_string())), subscriber))
}
