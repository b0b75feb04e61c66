//! The web page: the state of the cluster, the reasons, what is in progress and what comes next.
//!
//! The service serves it on its single thread, from the status of the last turn and the journal.
//! All HTML and SVG is rendered here; without JavaScript there are no live updates or dialogs. The
//! page loads nothing from other servers, and its headers forbid the browser to do so.
//!
//! All requests are untrusted. Connections, sizes and times are limited, and the templates escape
//! names. Requests under a foreign host name are refused, because a foreign site could read the
//! page through its visitors (DNS rebinding). Every action needs the owner's password, a token of
//! the API, or the key in the link of a notification. So does reading, unless `private` is off.

mod actions;
mod another_hour;
mod api;
mod assets;
mod auth;
mod bookings;
mod buttons;
mod card;
mod chart;
mod day_bar;
mod door_page;
mod door_route;
mod doors;
mod energy;
mod events;
mod forward;
mod guests;
mod headline;
mod history;
mod hooks;
mod host;
mod host_controls;
mod idle_load;
mod login;
mod metrics;
mod monitors;
mod now;
mod overview;
mod page;
mod policy_editing;
mod probe;
mod problem_titles;
mod problems;
mod prose;
mod real_time;
mod savings;
mod schedules;
mod socket;
mod state_badge;
mod successor;
mod under_way;
mod week;
mod windows;

use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};
use std::time::Duration;

pub use api::{Api, ApiToken, ApiTokens, ValueParsers};
use auth::{Authenticator, LoginRefusal, Session};
use axum::Router;
use axum::extract::{DefaultBodyLimit, FromRequestParts, Request, State};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use axum::middleware::{self, Next};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
pub use doors::Doors;
pub use forward::listen as listen_at_doors;
pub use hooks::PushHook;
use jiff::tz::TimeZone;
use jiff::{Timestamp, Zoned};
pub use metrics::{CountersFn, ProcessCounters};
pub use policy_editing::PolicyEditing;
pub use socket::{bind, bind_when_available};
use spot_backend::Secret;
use spot_planner::status::week::Week;
use spot_planner::status::{ClusterHistory, Published, ServiceTrouble};
use spot_service::{HistorySearch, SearchResults, Submission};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::sync::{Semaphore, mpsc, watch};

/// The time limit of an answer; requests to `spot` wait for a turn.
const ANSWER_WITHIN: Duration = Duration::from_secs(60);
/// The size limit of forms; a push has a limit of its own.
const FORM_BYTES: usize = 16 * 1024;
/// How many open pages get live updates.
const FOLLOWERS: usize = 32;
/// How many requests may wait at doors at the same time; further ones are answered at once. This is
/// below the limit of connections per client, so that waiting requests cannot close the page to
/// everybody behind the same proxy.
const WAITERS: usize = 32;
/// How many journal reads run at once; further ones wait without using a thread.
const READS: usize = 2;

/// Searches past entries. It may take long, so it never runs on the service's own thread.
pub type SearchFn =
    Arc<dyn Fn(&HistorySearch) -> Result<SearchResults, ServiceTrouble> + Send + Sync>;
/// Reads what happened since an instant. It never runs on the service's own thread either.
pub type PastFn = Arc<dyn Fn(Timestamp) -> Result<ClusterHistory, ServiceTrouble> + Send + Sync>;

/// The data that the page gets from the service.
#[derive(Clone)]
pub struct ServiceFeed {
    pub mailbox: mpsc::Sender<Submission>,
    pub published: watch::Receiver<Arc<Published>>,
    pub search: SearchFn,
    pub past: PastFn,
    /// Metrics that are not part of the status.
    pub process_counters: CountersFn,
}

/// The page's settings.
#[derive(Clone, Debug)]
pub struct WebSettings {
    /// Without a password nobody can log in.
    pub password: Option<Secret>,
    /// Host names under which the page may be called, beside addresses and names without a dot.
    pub names: Vec<String>,
    /// The whole page requires a login.
    pub private: bool,
    /// Reverse proxies whose `X-Forwarded-For` is trusted.
    pub proxies: Vec<IpAddr>,
    /// The time zone for all times on the page.
    pub zone: TimeZone,
}

/// The page, shared by all its connections.
#[derive(Clone)]
pub struct Web {
    state: Arc<WebState>,
}

struct WebState {
    feed: ServiceFeed,
    settings: WebSettings,
    /// The sessions and failed logins of browsers.
    logins: Mutex<Authenticator>,
    /// Failed attempts of scripts are counted separately. A metrics client with an old password
    /// must not lock the owner out, and one with the right password must not reset the count of
    /// failed logins.
    bearer_attempts: Mutex<Authenticator>,
    /// The history as it was read for the last status.
    past: Mutex<Option<(Timestamp, Arc<ClusterHistory>)>>,
    /// Slots for pages with live updates.
    followers: Arc<Semaphore>,
    /// Slots for requests that wait at a door.
    waiters: Arc<Semaphore>,
    /// Slots for API requests that wait, so that doors and scripts cannot keep each other out.
    api_waiters: Arc<Semaphore>,
    clients: socket::ClientLimits,
    /// Slots for journal reads.
    reads: Arc<Semaphore>,
    pushes: OnceLock<PushHook>,
    doors: OnceLock<Doors>,
    api: OnceLock<Api>,
    policy_editing: OnceLock<PolicyEditing>,
    demo_start: OnceLock<Timestamp>,
    health: monitors::HealthTracker,
    /// Set by a reload to the page that answers instead; to `None` if spot.yaml no longer has one.
    successor: OnceLock<Option<Web>>,
}

/// The address of a connection's client.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PeerAddress(pub IpAddr);

/// A monitor, which may have sent no credentials. Scripts have no session: if the page is private,
/// they send the password or an API token with every request. A wrong one is refused.
struct Monitor {
    headers: HeaderMap,
    may_read: bool,
}

impl FromRequestParts<Web> for Monitor {
    type Rejection = Response;

    async fn from_request_parts(parts: &mut Parts, web: &Web) -> Result<Monitor, Response> {
        let from = parts.extensions.get::<PeerAddress>();
        let checked = match from {
            _ if web.may_read(&parts.headers) => BearerCheck::Accepted,
            Some(PeerAddress(from)) => web.check_bearer(&parts.headers, *from),
            None => BearerCheck::Missing,
        };

        let headers = parts.headers.clone();
        match checked {
            BearerCheck::Accepted => Ok(Monitor { headers, may_read: true }),
            BearerCheck::Missing => Ok(Monitor { headers, may_read: false }),
            BearerCheck::Wrong => Err(auth::unauthorised(
                "the web UI is private, and this bearer token is neither its password nor an API \
                 token\n",
            )),
            BearerCheck::LockedOut(from, wait) => Err(locked_out(from, wait)),
        }
    }
}

/// The headers of a [`Monitor`] that may read.
struct ReadAccess(HeaderMap);

impl FromRequestParts<Web> for ReadAccess {
    type Rejection = Response;

    async fn from_request_parts(parts: &mut Parts, web: &Web) -> Result<ReadAccess, Response> {
        let monitor = Monitor::from_request_parts(parts, web).await?;
        if !monitor.may_read {
            return Err(auth::unauthorised(
                "the web UI is private: send its password or an API token in the header \
                 `Authorization: Bearer TOKEN`\n",
            ));
        }
        Ok(ReadAccess(monitor.headers))
    }
}

/// The result of checking the bearer token in a monitor's request.
enum BearerCheck {
    Accepted,
    Missing,
    Wrong,
    /// This address has given too many wrong passwords, so none is checked for this long.
    LockedOut(IpAddr, Duration),
}

fn locked_out(from: IpAddr, wait: Duration) -> Response {
    let seconds = wait.as_secs() + 1;
    let sentence = format!(
        "a client at {from} gave too many wrong passwords, so none is checked for {seconds} s"
    );
    let remedy = "correct the password in that client, or use an API token, which is never locked \
                  out";
    let retry_headers = [(header::RETRY_AFTER, seconds.to_string())];
    (StatusCode::TOO_MANY_REQUESTS, retry_headers, format!("{sentence}; {remedy}\n"))
        .into_response()
}

impl Web {
    pub fn new(feed: ServiceFeed, settings: WebSettings) -> Web {
        let followers = Arc::new(Semaphore::new(FOLLOWERS));
        let state = WebState {
            feed,
            settings,
            logins: Mutex::default(),
            bearer_attempts: Mutex::default(),
            past: Mutex::default(),
            followers,
            waiters: Arc::new(Semaphore::new(WAITERS)),
            api_waiters: Arc::new(Semaphore::new(WAITERS)),
            clients: socket::ClientLimits::default(),
            reads: Arc::new(Semaphore::new(READS)),
            pushes: OnceLock::new(),
            doors: OnceLock::new(),
            api: OnceLock::new(),
            policy_editing: OnceLock::new(),
            demo_start: OnceLock::new(),
            health: monitors::HealthTracker::default(),
            successor: OnceLock::new(),
        };
        Web { state: Arc::new(state) }
    }

    /// Adds the webhook for pushes to the policies' repository.
    pub fn with_push_hook(self, pushes: PushHook) -> Web {
        // If a webhook is set already, it stays.
        let _ = self.state.pushes.set(pushes);
        self
    }

    /// Adds the doors of `spot.yaml`.
    pub fn with_doors(self, doors: Doors) -> Web {
        let _ = self.state.doors.set(doors);
        self
    }

    /// Opens `/api/v1` to its tokens.
    pub fn with_api(self, api: Api) -> Web {
        let _ = self.state.api.set(api);
        self
    }

    /// Tells the pages when a demo has started. Its charts reach further back than its history.
    pub fn with_demo_start(self, start: Timestamp) -> Web {
        let _ = self.state.demo_start.set(start);
        self
    }

    /// Tells the pages how the policy is changed. Without this they name a plain `spot edit`.
    pub fn with_policy_editing(self, editing: PolicyEditing) -> Web {
        let _ = self.state.policy_editing.set(editing);
        self
    }

    fn doors(&self) -> Option<&Doors> {
        self.state.doors.get()
    }

    fn pushes(&self) -> Option<&PushHook> {
        self.state.pushes.get()
    }

    /// Serves browsers until dropped. Each connection has its own task and cannot delay a turn.
    pub async fn serve(self, listener: tokio::net::TcpListener) {
        let mut publications = self.state.feed.published.clone();
        let note_turns = async {
            while publications.changed().await.is_ok() {
                self.state.health.note_turn();
            }
        };
        tokio::join!(note_turns, socket::serve(listener, &self));
    }

    /// Serves one browser over an existing connection.
    pub async fn serve_connection(
        self,
        stream: impl AsyncRead + AsyncWrite + Unpin + 'static,
        from: IpAddr,
    ) {
        socket::serve_connection(stream, self.router(), from).await;
    }

    /// The status of the last turn.
    fn published(&self) -> Arc<Published> {
        self.state.feed.published.borrow().clone()
    }

    /// The time of the last turn, in the zone of the policies.
    fn local_now(&self) -> Zoned {
        let published = self.published();
        let zone = published.policy.as_ref().and_then(|policy| policy.zone());
        published.status.at.to_zoned(zone.unwrap_or(&self.state.settings.zone).clone())
    }

    /// The history of the week before `at`, read once for each status.
    async fn past(&self, at: Timestamp) -> Result<Arc<ClusterHistory>, ServiceTrouble> {
        let cache = || self.state.past.lock().expect("no code panics while it holds the past");
        if let Some((known, past)) = &*cache()
            && *known == at
        {
            return Ok(past.clone());
        }

        let read = self.state.feed.past.clone();
        let from = Week::journal_since(at);
        let past = Arc::new(self.on_thread(move || read(from)).await?);
        *cache() = Some((at, past.clone()));
        Ok(past)
    }

    async fn search(&self, wanted: HistorySearch) -> Result<SearchResults, ServiceTrouble> {
        let search = self.state.feed.search.clone();
        self.on_thread(move || search(&wanted)).await
    }

    /// Reads the disk on another thread, because the service's own thread must never wait for a
    /// page.
    async fn on_thread<T: Send + 'static>(
        &self,
        read: impl FnOnce() -> Result<T, ServiceTrouble> + Send + 'static,
    ) -> Result<T, ServiceTrouble> {
        let slot = self.state.reads.clone().acquire_owned().await.expect("it is never closed");
        let reading = tokio::task::spawn_blocking(move || {
            // Held until the read ends, even if the request was cancelled.
            let _slot = slot;
            read()
        });
        reading.await.expect("reading the journal does not panic")
    }

    fn logins(&self) -> MutexGuard<'_, Authenticator> {
        self.state.logins.lock().expect("no code panics while it holds the guard")
    }

    /// The session of a logged-in user.
    fn session(&self, headers: &HeaderMap) -> Option<Session> {
        self.state.settings.password.as_ref()?;
        self.logins().session(headers, real_time::now())
    }

    fn may_read(&self, headers: &HeaderMap) -> bool {
        !self.state.settings.private || self.session(headers).is_some()
    }

    fn check_bearer(&self, headers: &HeaderMap, from: IpAddr) -> BearerCheck {
        let Some(given) = auth::bearer(headers) else { return BearerCheck::Missing };
        if self.state.api.get().is_some_and(|api| api.tokens.find(given).is_some()) {
            return BearerCheck::Accepted;
        }

        let Some(password) = &self.state.settings.password else { return BearerCheck::Wrong };
        let mut bearer_attempts =
            self.state.bearer_attempts.lock().expect("no code panics while it holds the guard");
        match bearer_attempts.check_login(password, given, from, real_time::now()) {
            Ok(()) => BearerCheck::Accepted,
            Err(LoginRefusal::LockedOut(wait)) => BearerCheck::LockedOut(from, wait),
            Err(LoginRefusal::Wrong) => {
                tracing::warn!(
                    "{from} gave a wrong password as bearer; after five, it has to wait"
                );
                BearerCheck::Wrong
            }
        }
    }

    /// A layer applies only to the routes that were added before it.
    fn router(&self) -> Router {
        // Policy pushes and metrics have their own authentication, so they also work if the page has
        // no password.
        let push_limit = DefaultBodyLimit::max(hooks::PUSH_BYTES);
        Router::new()
            .route("/", get(overview::page))
            .route("/events", get(events::follow))
            .route("/metrics", get(metrics::metrics))
            .route("/hooks/policies", post(hooks::policies).layer(push_limit))
            .route("/host/{name}", get(host::page))
            .route("/action/{id}", get(history::operation))
            .route("/week", get(week::page))
            .route("/history", get(history::page))
            .merge(actions::routes())
            .merge(another_hour::routes())
            .merge(login::routes())
            .merge(monitors::routes())
            .merge(assets::routes())
            .fallback(page::unknown)
            .layer(DefaultBodyLimit::max(FORM_BYTES))
            .layer(middleware::from_fn_with_state(self.clone(), refuse_foreign_host_names))
            .layer(middleware::map_request(socket::limit_body_time))
            .layer(middleware::from_fn(limit_answer_time))
            // The API has its own tokens, so any host name will do, and it may wait long.
            .merge(api::routes())
            .layer(middleware::from_fn(add_security_headers))
            // Doors have their own tokens, are called under foreign host names, and may wait long.
            .route("/door/{name}", get(door_route::handle).post(door_route::handle))
            .layer(middleware::from_fn_with_state(self.clone(), resolve_client))
            .layer(middleware::from_fn_with_state(self.clone(), successor::forward_to_successor))
            .with_state(self.clone())
    }
}

/// Security headers for every answer: the browser may only display it.
async fn add_security_headers(request: Request, next: Next) -> Response {
    const HEADERS: [(HeaderName, &str); 6] = [
        (
            header::CONTENT_SECURITY_POLICY,
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; \
             connect-src 'self'; manifest-src 'self'; form-action 'self'; \
             frame-ancestors 'none'; base-uri 'none'",
        ),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (header::X_FRAME_OPTIONS, "DENY"),
        // `no-referrer` would also remove the origin from forms, which is checked.
        (header::REFERRER_POLICY, "same-origin"),
        (HeaderName::from_static("cross-origin-opener-policy"), "same-origin"),
        (HeaderName::from_static("cross-origin-resource-policy"), "same-origin"),
    ];

    let mut response = next.run(request).await;
    let headers = response.headers_mut();
    for (name, value) in HEADERS {
        headers.insert(name, HeaderValue::from_static(value));
    }
    headers.entry(header::CACHE_CONTROL).or_insert(HeaderValue::from_static("no-store"));
    response
}

/// Cancels slow answers. The endless event stream is not affected, because its answer starts at
/// once.
async fn limit_answer_time(request: Request, next: Next) -> Response {
    match tokio::time::timeout(ANSWER_WITHIN, next.run(request)).await {
        Ok(response) => response,
        Err(_late) => (StatusCode::SERVICE_UNAVAILABLE, "too slow; try again\n").into_response(),
    }
}

/// Behind a trusted proxy the client is the one that the proxy names: its failed logins and its
/// requests count apart from those of others.
async fn resolve_client(State(web): State<Web>, mut request: Request, next: Next) -> Response {
    let proxies = &web.state.settings.proxies;
    let from = request.extensions().get::<PeerAddress>().map(|PeerAddress(from)| *from);
    let Some(proxy) = from.filter(|from| auth::trusted(proxies, *from)) else {
        return next.run(request).await;
    };

    let client = auth::forwarded_client(request.headers(), proxy, proxies).unwrap_or(proxy);
    let Some(_slot) = web.state.clients.admit(client) else {
        let retry_headers = [(header::RETRY_AFTER, "5"), (header::CONNECTION, "close")];
        let sentence = "too many requests of yours are in progress; try again\n";
        return (StatusCode::SERVICE_UNAVAILABLE, retry_headers, sentence).into_response();
    };

    request.extensions_mut().insert(PeerAddress(client));
    next.run(request).await
}

/// Refuses foreign host names that resolve to this address: such a site could read the page through
/// its visitors' browsers (DNS rebinding). Signed pushes, and monitors with the password, are
/// exempt. No other property distinguishes a script from a browser: over plain HTTP a browser need
/// not send its origin, and it may run on this machine.
async fn refuse_foreign_host_names(
    State(web): State<Web>,
    request: Request,
    next: Next,
) -> Response {
    let host = request.headers().get(header::HOST).and_then(|value| value.to_str().ok());
    let path = request.uri().path();
    if host.is_some_and(|host| auth::is_own_host(host, &web.state.settings.names))
        || path == "/hooks/policies"
    {
        return next.run(request).await;
    }

    let is_monitor = path == "/metrics" || monitors::serves(path);
    let checked = match request.extensions().get::<PeerAddress>() {
        Some(PeerAddress(from)) if is_monitor => web.check_bearer(request.headers(), *from),
        Some(_) | None => BearerCheck::Missing,
    };
    match checked {
        BearerCheck::Accepted => next.run(request).await,
        BearerCheck::LockedOut(from, wait) => locked_out(from, wait),
        BearerCheck::Missing | BearerCheck::Wrong => page::unknown_host_name(host),
    }
}

/// The URL of an address, for the log.
pub fn url_of(address: SocketAddr) -> String {
    format!("http://{address}/")
}

#[cfg(test)]
mod tests;
