//! What the answers of machines, BMCs and plugs to an HTTP request mean.
//!
//! No sentence quotes a URL or the body of a request: either may contain a key.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde_json::Value;
use spot_backend::TransportError;
use spot_backend::link::{MachineLink, WebCall, WebReply};
use spot_model::request::RequestResult;

use crate::explanation;
use crate::http::other_server;

/// A request that changes something; the error says whether it may have been carried out.
pub async fn request(link: &impl MachineLink, call: WebCall) -> Result<(), RequestResult> {
    accepted(&call, &link.fetch(call.clone()).await.map_err(unanswered)?)
}

pub fn accepted(call: &WebCall, reply: &WebReply) -> Result<(), RequestResult> {
    match reply.status {
        200..300 => Ok(()),
        // A proxy in front of it lost the connection.
        502 | 504 => Err(RequestResult::Ambiguous { sentence: refusal(call, reply) }),
        _ => Err(RequestResult::Refused { sentence: refusal(call, reply) }),
    }
}

pub fn unanswered(fault: TransportError) -> RequestResult {
    match fault {
        TransportError::Unreached(sentence) | TransportError::Untrusted(sentence) => {
            RequestResult::Undelivered { sentence }
        }
        TransportError::Lost(sentence) => RequestResult::Ambiguous { sentence },
    }
}

/// The document that a read returns.
pub async fn json(link: &impl MachineLink, call: WebCall) -> Result<Value, String> {
    document(&call, &link.fetch(call.clone()).await.map_err(|fault| fault.to_string())?)
}

pub fn document(call: &WebCall, reply: &WebReply) -> Result<Value, String> {
    if reply.status != 200 {
        return Err(refusal(call, reply));
    }
    serde_json::from_str(&reply.body)
        .map_err(|_| format!("the response of {} is not valid JSON", call.to))
}

/// What the status means, and what the device itself says.
pub fn refusal(call: &WebCall, reply: &WebReply) -> String {
    let to = &call.to;
    let status = reply.status;
    let meaning = match status {
        401 if call.authorization.is_none() => {
            format!("{to} asks for a login (401); give it one in spot.yaml")
        }
        401 => format!("{to} does not accept the credential in spot.yaml (401)"),
        403 => format!("{to} does not allow this to the user or token in spot.yaml (403)"),
        404 => format!("{to} has nothing at the address in spot.yaml (404)"),
        301..=308 => redirect(call, reply),
        _ => format!("{to} responds with {status}"),
    };

    let credential =
        call.authorization.as_deref().and_then(|header| Some(header.split_once(' ')?.1));
    let login =
        credential.and_then(|encoded| String::from_utf8(STANDARD.decode(encoded).ok()?).ok());
    let password = login.as_deref().and_then(|login| Some(login.split_once(':')?.1));
    let sent: Vec<_> = [Some(call.url.as_str()), call.body.as_deref(), credential, password]
        .into_iter()
        .flatten()
        .collect();

    match explanation::in_body(&reply.body, &sent) {
        Some(explanation) => format!("{meaning}; it says: {explanation}"),
        None => meaning,
    }
}

fn redirect(call: &WebCall, reply: &WebReply) -> String {
    let to = &call.to;
    let status = reply.status;
    match reply.location.as_deref().and_then(|location| other_server(&call.url, location)) {
        Some(server) => format!(
            "{to} redirects to {server} ({status}); if that is the same device, begin its URL in \
             spot.yaml with {server}"
        ),
        None => format!("{to} redirects to another path ({status}); check its URL in spot.yaml"),
    }
}

/// Watts as a number or a text, in thousandths. `unavailable` and `null` are no figures.
#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "the figure is between 0 and 100,000"
)]
pub fn milliwatts(value: &Value) -> Option<u64> {
    let watts = value.as_f64().or_else(|| value.as_str()?.trim().parse().ok())?;
    (0.0..=100_000.0).contains(&watts).then(|| (watts * 1_000.0).round() as u64)
}
