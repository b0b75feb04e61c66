//! `POST /api/v1/control`: one line of the control socket's protocol, and the lines that answer it.
//!
//! The command line uses it from other machines, so it behaves there as it does at the socket.

use std::convert::Infallible;

use axum::body::Body;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use futures_util::stream;
use tokio::sync::OwnedSemaphorePermit;

use super::access::{ApiCaller, ApiError, json};
use super::body::ApiBody;
use crate::control::{self, ClientMessage, EventFeed, ServerEnvelope};

pub(super) async fn control(
    caller: ApiCaller,
    ApiBody(body): ApiBody,
) -> Result<Response, ApiError> {
    let malformed = |trouble| ApiError { status: StatusCode::BAD_REQUEST, trouble };
    let sent = control::parse_request(&body).map_err(malformed)?;
    if sent.what != ClientMessage::Follow(true) {
        let what = caller.ask(sent.what, sent.confirmed).await?;
        return Ok(json(StatusCode::OK, &ServerEnvelope::from(what)));
    }

    let Ok(slot) = caller.web.state.api_waiters.clone().try_acquire_owned() else {
        return Err(ApiError::too_many_waiting());
    };
    let follower = Follower { feed: caller.api.control.feed(), caller, _slot: slot };
    // nginx would otherwise buffer the stream.
    let headers = [("content-type", "application/x-ndjson"), ("x-accel-buffering", "no")];
    Ok((headers, Body::from_stream(stream::unfold(follower, next_line))).into_response())
}

struct Follower {
    feed: EventFeed,
    caller: ApiCaller,
    _slot: OwnedSemaphorePermit,
}

/// `None` when the service stops, or the token is no longer in force.
async fn next_line(mut follower: Follower) -> Option<(Result<String, Infallible>, Follower)> {
    let what = follower.feed.next().await?;
    if !follower.caller.still_valid() {
        return None;
    }
    let line = serde_json::to_string(&ServerEnvelope::from(what)).expect("always JSON");
    Some((Ok(line + "\n"), follower))
}
