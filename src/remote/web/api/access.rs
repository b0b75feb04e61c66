//! Who calls the API and what they may do, and the form of its answers.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use serde::Serialize;
use spot_backend::Secret;
use spot_planner::status::ServiceTrouble;
use spot_service::Command;
use tokio::time::Instant;

use super::Api;
use crate::control::{ClientMessage, ServerEnvelope, ServerMessage};
use crate::web::{PeerAddress, Web, auth, real_time};

/// Wrong tokens are logged this often at most, so that they cannot fill the log.
const MIN_LOG_INTERVAL: Duration = Duration::from_secs(60);

/// One token of `page.tokens`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ApiToken {
    pub secret: Secret,
    pub read_only: bool,
}

/// The tokens in force by their names; all clones share them.
#[derive(Clone, Debug, Default)]
pub struct ApiTokens(Arc<Mutex<TokenState>>);

#[derive(Debug, Default)]
struct TokenState {
    tokens: BTreeMap<String, ApiToken>,
    /// When a wrong token was last logged.
    logged: Option<Instant>,
}

impl ApiTokens {
    /// Puts these tokens in force, in place of all earlier ones.
    pub fn replace(&self, tokens: BTreeMap<String, ApiToken>) {
        self.state().tokens = tokens;
    }

    /// The token that has this secret, with its name.
    pub(in crate::web) fn find(&self, given: &str) -> Option<(String, ApiToken)> {
        let state = self.state();
        let (name, token) = state.tokens.iter().find(|(_, token)| token.secret.is(given))?;
        Some((name.clone(), token.clone()))
    }

    fn log_wrong(&self, from: IpAddr) {
        let mut state = self.state();
        let now = real_time::now();
        if state.logged.is_none_or(|at| now >= at + MIN_LOG_INTERVAL) {
            state.logged = Some(now);
            tracing::warn!("{from} gave a wrong API token");
        }
    }

    fn state(&self) -> MutexGuard<'_, TokenState> {
        self.0.lock().expect("no code panics while it holds the tokens")
    }
}

/// The sender of a request with a valid token.
pub(super) struct ApiCaller {
    pub web: Web,
    pub api: Api,
    pub name: String,
    token: ApiToken,
}

impl FromRequestParts<Web> for ApiCaller {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, web: &Web) -> Result<ApiCaller, ApiError> {
        let refused = |advice| ApiError::new(StatusCode::UNAUTHORIZED, advice);
        let Some(api) = web.state.api.get().filter(|api| !api.tokens.state().tokens.is_empty())
        else {
            return Err(refused((
                "spot.yaml names no API token, so the API is disabled".to_owned(),
                "add one there: `page: { tokens: { phone: { file: phone-token } } }`".to_owned(),
            )));
        };

        let Some(given) = auth::bearer(&parts.headers) else {
            return Err(refused((
                "this request has no API token".to_owned(),
                "send one of `page.tokens` in spot.yaml as the header `Authorization: Bearer \
                 TOKEN`"
                    .to_owned(),
            )));
        };

        let Some((name, token)) = api.tokens.find(given) else {
            if let Some(PeerAddress(from)) = parts.extensions.get() {
                api.tokens.log_wrong(*from);
            }
            return Err(refused((
                "this API token is not listed in spot.yaml; nothing was changed".to_owned(),
                "use one of `page.tokens`; neither the web UI's password nor PVE's token works here"
                    .to_owned(),
            )));
        };

        Ok(ApiCaller { web: web.clone(), api: api.clone(), name, token })
    }
}

impl ApiCaller {
    /// Refuses a token that may only read.
    pub(super) fn may_act(&self) -> Result<(), ApiError> {
        if self.token.read_only {
            let sentence =
                format!("the API token {} may only read; nothing was changed", self.name);
            let remedy = "use another token, or remove `read_only` from this one in spot.yaml";
            return Err(ApiError::new(StatusCode::FORBIDDEN, (sentence, remedy.to_owned())));
        }
        Ok(())
    }

    /// Whether the token is still in force; a stream may outlast it.
    pub(super) fn still_valid(&self) -> bool {
        self.api.tokens.find(self.token.secret.reveal()).is_some()
    }

    /// The service's answer to one message. Every request of the API passes here.
    pub(super) async fn ask(
        &self,
        what: ClientMessage,
        confirmed: bool,
    ) -> Result<ServerMessage, ApiError> {
        let control = self.api.control.clone();
        let reply = match what {
            // A search of the journal must not hold up the service's own thread.
            ClientMessage::Query(query) if query.reads_journal() => self
                .web
                .on_thread(move || Ok(control.query(query)))
                .await
                .unwrap_or_else(ServerMessage::Error),
            ClientMessage::Command(command) => {
                self.may_act()?;
                // Without a confirmation, a release ends only the leases of this token.
                let command = match command {
                    Command::Release { host } if !confirmed => {
                        Command::ReleaseOwn { host, repeatable: false }
                    }
                    other => other,
                };
                control.answer(ClientMessage::Command(command), &self.name, confirmed).await
            }
            ClientMessage::Admin(_) => {
                return Err(ApiError::new(
                    StatusCode::FORBIDDEN,
                    (
                        "this request is accepted only at the service's local socket, not over \
                         HTTP"
                            .to_owned(),
                        "run it on the machine where the service runs".to_owned(),
                    ),
                ));
            }
            ClientMessage::Query(_) | ClientMessage::Follow(_) => {
                control.answer(what, &self.name, confirmed).await
            }
        };

        match reply {
            ServerMessage::Error(trouble) => {
                Err(ApiError { status: StatusCode::SERVICE_UNAVAILABLE, trouble })
            }
            reply => Ok(reply),
        }
    }
}

/// A request that was not carried out: the cause and the remedy, in the socket's form.
#[derive(Debug)]
pub(super) struct ApiError {
    pub status: StatusCode,
    pub trouble: ServiceTrouble,
}

impl ApiError {
    pub(super) fn new(status: StatusCode, (sentence, remedy): (String, String)) -> ApiError {
        ApiError { status, trouble: ServiceTrouble { sentence, remedy } }
    }

    /// For a request that is malformed.
    pub(super) fn bad_request(sentence: String, remedy: String) -> ApiError {
        ApiError::new(StatusCode::BAD_REQUEST, (sentence, remedy))
    }

    /// For a request that would wait or stream while all slots for that are taken.
    pub(super) fn too_many_waiting() -> ApiError {
        let sentence = "too many requests are already waiting or streaming".to_owned();
        let remedy = "try again in a few seconds".to_owned();
        ApiError::new(StatusCode::SERVICE_UNAVAILABLE, (sentence, remedy))
    }
}

impl IntoResponse for ApiError {
    fn into_response(self) -> Response {
        let envelope = ServerEnvelope::from(ServerMessage::Error(self.trouble));
        let response = json(self.status, &envelope);
        if self.status == StatusCode::UNAUTHORIZED {
            auth::unauthorised(response)
        } else {
            response
        }
    }
}

/// An answer of one line of JSON.
pub(super) fn json(status: StatusCode, document: &impl Serialize) -> Response {
    let text = serde_json::to_string(document).expect("our documents are always JSON") + "\n";
    let mut response = (status, [(header::CONTENT_TYPE, "application/json")], text).into_response();
    if status == StatusCode::SERVICE_UNAVAILABLE {
        response.headers_mut().insert(header::RETRY_AFTER, HeaderValue::from_static("5"));
    }
    response
}
