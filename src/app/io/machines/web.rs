//! What the answers of machines, BMCs and sockets to an HTTP request mean.
//!
//! No sentence quotes a URL or a body: either may contain a key.

use serde_json::Value;
use spot_backend::TransportError;
use spot_backend::link::{MachineLink, WebCall};
use spot_model::request::RequestResult;

/// A request that changes something; the error says whether it may have been carried out.
pub async fn request(link: &impl MachineLink, call: WebCall) -> Result<(), RequestResult> {
    let to = call.to.clone();
    match link.fetch(call).await.map_err(unanswered)?.status {
        200..300 => Ok(()),
        // A proxy in front of it lost the connection.
        status @ (502 | 504) => Err(RequestResult::Ambiguous { sentence: refusal(&to, status) }),
        status => Err(RequestResult::Refused { sentence: refusal(&to, status) }),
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
    let to = call.to.clone();
    let reply = link.fetch(call).await.map_err(|fault| fault.to_string())?;
    if reply.status != 200 {
        return Err(refusal(&to, reply.status));
    }
    serde_json::from_str(&reply.body).map_err(|_| format!("the answer of {to} is no JSON"))
}

fn refusal(to: &str, status: u16) -> String {
    match status {
        401 => format!("{to} does not accept the credential in spot.yaml (401)"),
        403 => format!("{to} does not allow this to the user or token in spot.yaml (403)"),
        404 => format!("{to} has nothing at the address in spot.yaml (404)"),
        301..=308 => {
            format!("{to} redirects elsewhere ({status}); write that address in spot.yaml")
        }
        _ => format!("{to} answers {status}"),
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
