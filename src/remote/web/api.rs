//! `/api/v1`: what the command line can do, for phones, scripts and other machines.
//!
//! Every request is answered by the code that answers the control socket, so documents, previews
//! and refusals are the same. A request needs a token, whose name is recorded as the author and
//! lease holder. Cookies are ignored, which prevents cross-site request forgery.

mod access;
mod body;
mod commands;
mod description;
mod options;
mod reading;
mod relay;

use access::{ApiCaller, ApiError};
pub use access::{ApiToken, ApiTokens};
use axum::Router;
use axum::http::{Method, StatusCode, Uri, header};
use axum::middleware::map_response;
use axum::response::{IntoResponse, Response};
use axum::routing::{any, get, post};
pub use options::ValueParsers;

use super::Web;
use crate::control::ControlServer;

/// What the API needs beside the page's own data.
#[derive(Clone)]
pub struct Api {
    pub control: ControlServer,
    pub tokens: ApiTokens,
    pub parsers: ValueParsers,
}

pub(super) fn routes() -> Router<Web> {
    Router::new()
        .route("/api/v1/openapi.json", get(description::serve))
        .route("/api/v1/status", get(reading::status))
        .route("/api/v1/plan", get(reading::plan))
        .route("/api/v1/agenda", get(reading::agenda))
        .route("/api/v1/history", get(reading::history))
        .route("/api/v1/week", get(reading::week))
        .route("/api/v1/hosts/{host}", get(reading::host))
        .route("/api/v1/hosts/{host}/{command}", post(commands::for_host))
        .route("/api/v1/guests/{guest}/up", post(commands::start_guest))
        .route("/api/v1/guests/{guest}/down", post(commands::stop_guest))
        .route("/api/v1/guests/{guest}/learn", post(commands::learn))
        .route("/api/v1/control", post(relay::control))
        .method_not_allowed_fallback(wrong_method)
        .route("/api/{*rest}", any(unknown))
        .route_layer(map_response(always_json))
}

/// The router itself refuses a path that is not UTF-8, and does so in plain text. The handlers
/// report their errors as JSON, so a plain 400 is taken for that refusal.
async fn always_json(response: Response) -> Response {
    let kind = response.headers().get(header::CONTENT_TYPE);
    let is_json = kind.is_some_and(|kind| kind == "application/json");
    if response.status() == StatusCode::BAD_REQUEST && !is_json {
        return ApiError::bad_request(
            "the path is not valid UTF-8".to_owned(),
            "write the name as the policy or PVE has it".to_owned(),
        )
        .into_response();
    }
    response
}

/// The unused [`ApiCaller`] checks the token before the 404 is sent.
async fn unknown(_caller: ApiCaller, method: Method, uri: Uri) -> ApiError {
    no_route(StatusCode::NOT_FOUND, &method, &uri)
}

async fn wrong_method(method: Method, uri: Uri) -> ApiError {
    no_route(StatusCode::METHOD_NOT_ALLOWED, &method, &uri)
}

fn no_route(status: StatusCode, method: &Method, uri: &Uri) -> ApiError {
    let sentence = format!("the API has no {method} {}", uri.path());
    ApiError::new(status, (sentence, "/api/v1/openapi.json lists all routes".to_owned()))
}
