//! PVE's API over the simulated world: one pure function from a request to an answer.
//!
//! It imitates PVE 8.4 and 9.2 as recorded, not as documented: the order of the checks (credential,
//! path, right, forwarding, parameters), the exact texts, empty bodies, strings in place of
//! numbers, and the time each answer takes. The version of the executing host decides; what older
//! releases lack was read in PVE's sources (`versions`).
//!
//! The submodules: `cluster` for `/cluster`, `/access` and `/version`, `node` for `/nodes/{n}`,
//! `guest` for the calls on one guest, `migration` for moving it, `ha` for `/cluster/ha`, `tasks`
//! for the tasks of a host, `report` for the text of `/nodes/{n}/report`.

mod ceph;
mod cluster;
mod firewall;
mod guest;
mod ha;
mod host_services;
mod migration;
mod node;
mod past;
mod replication;
mod report;
mod tasks;
mod users;
mod versions;

use std::collections::BTreeMap;
use std::time::Duration;

use serde::Serialize;
use serde_json::{Map, Value, json};
use spot_model::HostName;

use super::power::{ApiState, TOO_RECENT_TO_SEE};
use super::rights::Token;
use super::script::Wrong;
use super::tally::SafetyRule;
use super::world::World;

/// PVE delays the answer to a refused credential by this long.
const REFUSED_CREDENTIAL: Duration = Duration::from_secs(3);
/// How long a host takes to answer for itself.
const AT_ONCE: Duration = Duration::from_millis(20);
/// What forwarding adds to that.
const FORWARDED: Duration = Duration::from_millis(30);
/// PVE's proxy gives up on a silent host after this long.
const PROXY_PATIENCE: Duration = Duration::from_secs(30);
/// The kernel gives up finding a host on the wire (recorded: about 3 s).
pub(crate) const NO_ROUTE_AFTER: Duration = Duration::from_millis(3_070);
/// Longer than any caller waits.
pub(crate) const NEVER: Duration = Duration::from_secs(600);

/// One API request as a host receives it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ApiRequest {
    /// `GET`, `POST`, `PUT`, `DELETE`, or a method that PVE refuses.
    pub method: String,
    /// Without `/api2/json`.
    pub path: String,
    pub query: Vec<(String, String)>,
    pub form: Vec<(String, String)>,
    /// The `Authorization` header.
    pub authorization: Option<String>,
}

/// The answer to one request, and how long it takes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ApiResponse {
    pub status: u16,
    pub reason: String,
    /// `None`: the body is empty and has no content type.
    pub content_type: Option<&'static str>,
    pub body: Vec<u8>,
    pub takes: Duration,
    /// The connection ends after `takes`, without an answer.
    pub lost: bool,
    /// The name of the token, if it is known; never its secret.
    pub token: Option<String>,
}

impl ApiResponse {
    /// PVE closes the connection after every error.
    pub fn closes(&self) -> bool {
        self.status >= 400
    }
}

/// The result of a successful call. A list of a thousand guests is written at once, without a tree
/// of values in between.
pub(crate) struct ResponseData {
    /// The body up to the end of its `data`.
    body: Vec<u8>,
    pub total: Option<usize>,
    pub takes: Duration,
}

impl ResponseData {
    fn new(data: &impl Serialize) -> ResponseData {
        let mut body = br#"{"data":"#.to_vec();
        serde_json::to_writer(&mut body, data).expect("JSON that was made here can be written");
        ResponseData { body, total: None, takes: Duration::ZERO }
    }
}

impl From<Value> for ResponseData {
    fn from(data: Value) -> ResponseData {
        ResponseData::new(&data)
    }
}

/// Why a call fails.
#[derive(Debug)]
pub(crate) enum ApiRefusal {
    Credential(String),
    /// 403, with path and privilege.
    Right(String, &'static str),
    /// 400, by parameter.
    Parameters(BTreeMap<String, String>),
    /// 500, PVE's status for everything else.
    Failed(String),
    /// 424, from a host without corosync.conf.
    NoCluster,
    /// 501.
    NotThere,
    /// 595 to 599, from forwarding.
    Forwarding(u16, &'static str, Duration),
}

pub(crate) fn bad_parameter(parameter: &str, text: impl Into<String>) -> ApiRefusal {
    ApiRefusal::Parameters(BTreeMap::from([(parameter.to_owned(), text.into())]))
}

pub(crate) fn failed(text: impl Into<String>) -> ApiRefusal {
    ApiRefusal::Failed(text.into())
}

/// One request while it is answered.
pub(crate) struct RequestContext<'a> {
    pub world: &'a mut World,
    /// The host that received the request.
    pub receiving_host: HostName,
    /// The host that executes it.
    pub executing_host: HostName,
    pub token: Token,
    pub method: String,
    pub path: String,
    pub params: BTreeMap<String, String>,
}

type Answer = Result<ResponseData, ApiRefusal>;

impl RequestContext<'_> {
    /// Checks a privilege and answers 403 without it; comes before all other checks.
    pub(crate) fn require_privilege(
        &self,
        path: &str,
        privilege: &'static str,
    ) -> Result<(), ApiRefusal> {
        if self.world.allows(&self.token, path, privilege) {
            return Ok(());
        }
        Err(ApiRefusal::Right(path.to_owned(), privilege))
    }

    pub(crate) fn has_privilege(&self, path: &str, privilege: &str) -> bool {
        self.world.allows(&self.token, path, privilege)
    }

    /// Whether this PVE is of version 9 or later.
    pub(crate) fn is_pve_9(&self) -> bool {
        self.is_at_least((9, 0))
    }

    /// Whether this PVE is of that release or a later one.
    pub(crate) fn is_at_least(&self, release: (u32, u32)) -> bool {
        self.world.hosts[&self.executing_host].release() >= release
    }

    /// Refuses parameters that the call does not have, and requires the `required` ones.
    pub(crate) fn check_parameters(
        &self,
        known: &[&str],
        required: &[&str],
    ) -> Result<(), ApiRefusal> {
        let mut errors = BTreeMap::new();
        let is_known =
            |name: &str| known.contains(&name) && self.is_at_least(versions::introduced_in(name));
        for name in self.params.keys().filter(|name| !is_known(name)) {
            let text = "property is not defined in schema and the schema does not allow \
                        additional properties";
            errors.insert(name.clone(), text.to_owned());
        }
        for name in required.iter().filter(|name| !self.params.contains_key(**name)) {
            errors.insert((*name).to_owned(), "property is missing and it is not optional".into());
        }

        if errors.is_empty() { Ok(()) } else { Err(ApiRefusal::Parameters(errors)) }
    }

    /// A boolean parameter: exactly `0` or `1` in a form.
    pub(crate) fn flag(&self, name: &str) -> Result<bool, ApiRefusal> {
        match self.params.get(name).map(String::as_str) {
            None | Some("0" | "false") => Ok(false),
            Some("1" | "true") => Ok(true),
            Some(other) => {
                Err(bad_parameter(name, format!("type check ('boolean') failed - got '{other}'")))
            }
        }
    }

    pub(crate) fn number(&self, name: &str) -> Result<Option<u64>, ApiRefusal> {
        let Some(text) = self.params.get(name) else {
            return Ok(None);
        };
        let wrong = || bad_parameter(name, format!("type check ('integer') failed - got '{text}'"));
        text.parse().map(Some).map_err(|_| wrong())
    }

    /// One of the allowed words; otherwise PVE's error, which lists them.
    pub(crate) fn choice(&self, name: &str, words: &[&str]) -> Result<Option<String>, ApiRefusal> {
        match self.params.get(name) {
            None => Ok(None),
            Some(text) if words.contains(&text.as_str()) => Ok(Some(text.clone())),
            Some(text) => {
                let all = words.join(", ");
                Err(bad_parameter(
                    name,
                    format!("value '{text}' does not have a value in the enumeration '{all}'"),
                ))
            }
        }
    }

    /// Changes to the cluster's files need quorum on the executing host.
    pub(crate) fn require_quorum(&self) -> Result<(), ApiRefusal> {
        if self.world.quorate(&self.executing_host) {
            return Ok(());
        }
        Err(failed("cluster not ready - no quorum?"))
    }

    /// Forwards to the host called `node`, which PVE does before it checks parameters.
    pub(crate) fn forward(&mut self, node: &str) -> Result<Duration, ApiRefusal> {
        if node == "localhost" {
            return Ok(Duration::ZERO);
        }
        let Some(target) = self.world.by_node(node).map(|host| host.name.clone()) else {
            let why = format!("failed to get address info for: {node}: Name or service not known");
            return Err(failed(format!("hostname lookup '{node}' failed - {why}")));
        };
        if target == self.receiving_host {
            return Ok(Duration::ZERO);
        }

        self.world.count_request_to_missing(&target, &self.method, &self.path);
        let is_partitioned = self.world.hosts[&target].phase.in_cluster()
            && !self.world.sees(&self.receiving_host, &target)
            && self.world.view(&target).is_some();
        if is_partitioned {
            return Err(ApiRefusal::Forwarding(595, "No route to host", NO_ROUTE_AFTER));
        }

        match self.world.api_state(&target) {
            ApiState::Answers => {
                self.executing_host = target;
                Ok(FORWARDED)
            }
            ApiState::Refuses => Err(ApiRefusal::Forwarding(595, "Connection refused", FORWARDED)),
            ApiState::Silent => {
                Err(ApiRefusal::Forwarding(596, "Connection timed out", PROXY_PATIENCE))
            }
            ApiState::NoRoute => {
                Err(ApiRefusal::Forwarding(595, "No route to host", NO_ROUTE_AFTER))
            }
        }
    }

    /// Counts a guest that is migrated to, or started on, a host that is not running.
    pub(crate) fn count_move_to_absent(&mut self, target: &HostName, what: &str) {
        let host = &self.world.hosts[target];
        if host.phase.in_cluster() {
            return;
        }

        let notice_time = TOO_RECENT_TO_SEE.try_into().expect("seconds");
        let seen =
            host.vanished_at.is_none_or(|at| self.world.now().duration_since(at) > notice_time);
        let text = format!("{what} onto {target}, which is not there");
        if seen {
            self.world.broken(SafetyRule::Missing, text)
        } else {
            self.world.count_bad_luck(text)
        }
    }
}

impl World {
    /// A request to a lost host breaks a safety rule once the other hosts have noticed the loss.
    pub(crate) fn count_request_to_missing(&mut self, target: &HostName, method: &str, path: &str) {
        let Some(at) = self.hosts.get(target).and_then(|host| host.vanished_at) else {
            return;
        };
        let notice_time = TOO_RECENT_TO_SEE.try_into().expect("seconds");
        if method != "GET" && self.now().duration_since(at) > notice_time {
            let what = format!("{method} {path} was asked of {target}, which is missing");
            self.broken(SafetyRule::Missing, what);
        }
    }
}

/// Answers one request that was sent to the address of `asked`.
pub fn answer(world: &mut World, asked: &HostName, request: &ApiRequest) -> ApiResponse {
    match take_fault(world, asked, request) {
        None => answer_without_fault(world, asked, request),
        Some(Wrong::Status(status)) => refused_by_fault(status),
        Some(Wrong::Reason(reason)) => ApiResponse {
            status: 500,
            reason,
            content_type: Some("application/json;charset=UTF-8"),
            body: br#"{"data":null}"#.to_vec(),
            lost: false,
            takes: AT_ONCE,
            ..no_answer()
        },
        Some(Wrong::Hang) => no_answer(),
        Some(Wrong::ActThenTimeOut) => {
            let response = answer_without_fault(world, asked, request);
            ApiResponse { token: response.token, ..no_answer() }
        }
        Some(Wrong::Empty) => {
            ApiResponse { body: Vec::new(), ..answer_without_fault(world, asked, request) }
        }
        Some(Wrong::Half) => {
            let mut response = answer_without_fault(world, asked, request);
            response.body.truncate(response.body.len() / 2);
            response
        }
        Some(Wrong::Types) => {
            let mut response = answer_without_fault(world, asked, request);
            if let Ok(body) = serde_json::from_slice::<Value>(&response.body) {
                response.body = bytes(&with_wrong_types(body));
            }
            response
        }
    }
}

fn take_fault(world: &mut World, asked: &HostName, request: &ApiRequest) -> Option<Wrong> {
    let fault = world.answer_faults.iter_mut().find(|fault| {
        fault.times > 0
            && fault.host.as_ref().is_none_or(|host| host == asked)
            && fault.path.as_ref().is_none_or(|part| request.path.contains(part.as_str()))
            && fault.method.as_ref().is_none_or(|method| *method == request.method)
    })?;

    fault.times -= 1;
    let how = fault.how.clone();

    world.flapping.new_reason();
    world.stranding.last_fault = Some(world.now);
    world.explains_circles();
    world.answer_faults.retain(|fault| fault.times > 0);
    Some(how)
}

fn no_answer() -> ApiResponse {
    ApiResponse {
        status: 0,
        reason: String::new(),
        content_type: None,
        body: Vec::new(),
        takes: NEVER,
        lost: true,
        token: None,
    }
}

fn refused_by_fault(status: u16) -> ApiResponse {
    let refusal = match status {
        401 => ApiRefusal::Credential("Authentication failed!".into()),
        403 => ApiRefusal::Right("/".into(), "Sys.Audit"),
        595 => ApiRefusal::Forwarding(595, "Connection refused", FORWARDED),
        596 => ApiRefusal::Forwarding(596, "Connection timed out", PROXY_PATIENCE),
        597..=599 => ApiRefusal::Forwarding(status, "Connection reset by peer", FORWARDED),
        _ => failed("got timeout"),
    };
    to_response(Err(refusal), None, "", versions::NEWEST)
}

/// Swaps the JSON types: numbers become strings, strings become lists.
fn with_wrong_types(value: Value) -> Value {
    match value {
        Value::Number(number) => Value::String(number.to_string()),
        Value::String(text) => Value::Array(vec![Value::String(text)]),
        Value::Array(values) => Value::Array(values.into_iter().map(with_wrong_types).collect()),
        Value::Object(fields) => Value::Object(
            fields.into_iter().map(|(key, value)| (key, with_wrong_types(value))).collect(),
        ),
        Value::Null | Value::Bool(_) => Value::Bool(true),
    }
}

/// The answer without injected faults.
fn answer_without_fault(world: &mut World, asked: &HostName, request: &ApiRequest) -> ApiResponse {
    let call = format!("{} {}", request.method, request.path);
    if !matches!(request.method.as_str(), "GET" | "POST" | "PUT" | "DELETE") {
        return ApiResponse {
            status: 501,
            reason: format!("method '{}' not available", request.method),
            content_type: None,
            body: Vec::new(),
            takes: AT_ONCE,
            lost: false,
            token: None,
        };
    }

    let asked_release = world.hosts[asked].release();
    let token = match authenticate(world, asked_release, request.authorization.as_deref()) {
        Ok(token) => token,
        Err(refusal) => return to_response(Err(refusal), None, &call, asked_release),
    };

    let id = token.id.clone();
    let params = request.form.iter().chain(&request.query).cloned().collect();
    let context = RequestContext {
        world,
        receiving_host: asked.clone(),
        executing_host: asked.clone(),
        token,
        method: request.method.clone(),
        path: request.path.clone(),
        params,
    };
    let answer = route(context);
    let mut response = to_response(answer, Some(id), &call, asked_release);

    // PVE's proxy gives up on a slow host, which still carries out the request.
    let forwarded = request.path.strip_prefix("/nodes/").is_some_and(|subpath| {
        let node = subpath.split('/').next().unwrap_or_default();
        world.by_node(node).is_some_and(|host| host.name != *asked)
    });
    if forwarded && response.takes > PROXY_PATIENCE {
        let given_up = ApiRefusal::Forwarding(596, "Connection timed out", PROXY_PATIENCE);
        response = to_response(Err(given_up), response.token, &call, asked_release);
    }
    response
}

/// Reads the token from the header, as PVE does.
fn authenticate(
    world: &World,
    asked_release: (u32, u32),
    header: Option<&str>,
) -> Result<Token, ApiRefusal> {
    let Some(after_scheme) = header.and_then(|header| header.strip_prefix("PVEAPIToken")) else {
        return Err(ApiRefusal::Credential("No ticket".into()));
    };
    let failed = ApiRefusal::Credential("Authentication failed!".into());
    let Some(value) = after_scheme.strip_prefix(['=', ' ']) else {
        return Err(failed);
    };
    let Some((id, secret)) = value.split_once('=') else {
        return Err(failed);
    };

    match world.tokens.get(id) {
        Some(token) if token.secret == secret && !world.has_expired(token) => Ok(token.clone()),
        Some(_) | None if asked_release >= versions::ONE_REFUSAL => Err(failed),
        known => Err(ApiRefusal::Credential(versions::refused_token(
            id,
            known.map(|token| world.has_expired(token)),
        ))),
    }
}

fn route(mut context: RequestContext) -> Answer {
    let path = context.path.clone();
    let parts: Vec<&str> = path.split('/').filter(|part| !part.is_empty()).collect();
    let method = context.method.clone();
    match (method.as_str(), parts.as_slice()) {
        ("GET", ["cluster", "firewall", _, ..]) => firewall::read(&context, "/", "Sys.Audit"),
        ("GET", ["nodes", node, "firewall", _]) => {
            firewall::read(&context, &format!("/nodes/{node}"), "Sys.Audit")
        }
        ("GET", ["nodes", _, "qemu" | "lxc", vmid, "firewall", _, ..]) => {
            firewall::read(&context, &format!("/vms/{vmid}"), "VM.Audit")
        }
        (_, ["nodes", node, subpath @ ..]) => node::route(context, &method, node, subpath),
        ("GET", ["version"]) => {
            context.check_parameters(&[], &[])?;
            Ok(node::version(&context).into())
        }
        ("GET", ["nodes"]) => {
            context.check_parameters(&[], &[])?;
            Ok(cluster::nodes(&context).into())
        }
        ("GET", ["storage"]) => host_services::storages(&context),
        ("GET", ["cluster", "mapping", "pci"]) => host_services::pci_mappings(&context),
        ("GET", ["pools"]) => host_services::pools(&context),
        ("GET", ["pools", pool]) => host_services::pool(&context, pool),
        ("GET", ["access", "permissions"]) => cluster::permissions(&context),
        ("GET", ["access", "users"]) => users::list(&context),
        (_, ["cluster", subpath @ ..]) => cluster::route(&mut context, &method, subpath),
        _ => Err(ApiRefusal::NotThere),
    }
}

fn bytes(body: &impl Serialize) -> Vec<u8> {
    serde_json::to_vec(body).expect("JSON that was made here can be written")
}

/// Writes the answer the way the PVE version of the asked host does.
fn to_response(
    answer: Answer,
    token: Option<String>,
    call: &str,
    asked_release: (u32, u32),
) -> ApiResponse {
    const JSON: Option<&str> = Some("application/json;charset=UTF-8");
    let error = |status: u16, text: &str, errors: Option<&BTreeMap<String, String>>, end: &str| {
        let first = text.lines().next().unwrap_or_default().to_owned();
        let mut body = Map::new();
        body.insert("data".into(), Value::Null);
        if asked_release >= versions::MESSAGES {
            body.insert("message".into(), Value::String(format!("{text}{end}")));
        }
        if let Some(errors) = errors {
            body.insert("errors".into(), json!(errors));
        }
        (status, first, JSON, bytes(&Value::Object(body)), AT_ONCE)
    };

    let (status, reason, content_type, body, takes) = match answer {
        Ok(data) => {
            let mut body = data.body;
            if let Some(total) = data.total {
                body.extend(format!(r#","total":{total}"#).bytes());
            }
            body.push(b'}');
            (200, "OK".into(), JSON, body, AT_ONCE + data.takes)
        }
        Err(ApiRefusal::Credential(text)) => {
            (401, text.to_owned(), None, Vec::new(), REFUSED_CREDENTIAL)
        }
        Err(ApiRefusal::Right(path, privilege)) => {
            error(403, &format!("Permission check failed ({path}, {privilege})"), None, "\n")
        }
        Err(ApiRefusal::Parameters(errors)) => {
            error(400, "Parameter verification failed.", Some(&errors), "\n")
        }
        Err(ApiRefusal::Failed(text)) => error(500, &text, None, "\n"),
        Err(ApiRefusal::NoCluster) => {
            error(424, "node is not in a cluster, no join info available!", None, "")
        }
        Err(ApiRefusal::NotThere) => {
            error(501, &format!("Method '{call}' not implemented"), None, "")
        }
        Err(ApiRefusal::Forwarding(status, text, takes)) => {
            (status, text.to_owned(), None, Vec::new(), takes)
        }
    };

    ApiResponse { status, reason, content_type, body, takes, lost: false, token }
}
