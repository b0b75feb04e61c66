//! HTTP as PVE's server implements it: which requests it refuses, and how it writes an answer.

use http_body_util::{BodyExt, Full, Limited};
use hyper::body::{Body, Bytes, Incoming};
use hyper::ext::ReasonPhrase;
use hyper::header::{CONNECTION, CONTENT_TYPE, DATE, HeaderMap, HeaderValue, TRANSFER_ENCODING};
use hyper::{Method, Request, Response, StatusCode};
use jiff::Timestamp;
use jiff::fmt::rfc2822;

use crate::answer::{ApiRequest, ApiResponse};

/// PVE refuses longer bodies.
const BODY_AT_MOST: usize = 512 * 1024;
const ROOT: &str = "/api2/json";

/// The request is refused before it reaches the API: status and text.
pub(super) struct HttpRefusal(u16, String);

pub(super) async fn read(request: Request<Incoming>) -> Result<ApiRequest, HttpRefusal> {
    let (head, body) = request.into_parts();
    if head.headers.contains_key(TRANSFER_ENCODING) {
        return Err(HttpRefusal(501, "chunked transfer encoding not supported".into()));
    }
    let may_have_body = head.method == Method::POST || head.method == Method::PUT;
    let method = head.method.as_str().to_owned();
    if !may_have_body && !body.is_end_stream() {
        return Err(HttpRefusal(501, format!("Unexpected content for method '{method}'")));
    }

    let Some(path) = head.uri.path().strip_prefix(ROOT).filter(|rest| rest.starts_with('/')) else {
        return Err(HttpRefusal(501, format!("no such file '{}'", head.uri.path())));
    };
    let path = unescaped(path, false);
    let query = pairs(head.uri.query().unwrap_or_default());

    let body = Limited::new(body, BODY_AT_MOST)
        .collect()
        .await
        .map_err(|_| HttpRefusal(501, "for data too large".into()))?
        .to_bytes();
    let form = form(&head.headers, &body)?;

    let authorization = head
        .headers
        .get(hyper::header::AUTHORIZATION)
        .and_then(|value| value.to_str().ok())
        .map(str::to_owned);
    Ok(ApiRequest { method, path, query, form, authorization })
}

fn form(headers: &HeaderMap, body: &Bytes) -> Result<Vec<(String, String)>, HttpRefusal> {
    if body.is_empty() {
        return Ok(Vec::new());
    }

    let kind = headers.get(CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let unknown = || HttpRefusal(506, format!("unsupported content type '{kind}'"));
    match kind.split(';').next().unwrap_or_default().trim() {
        "" | "application/x-www-form-urlencoded" => {
            Ok(pairs(std::str::from_utf8(body).map_err(|_| unknown())?))
        }
        "application/json" => {
            let fields: serde_json::Map<String, serde_json::Value> =
                serde_json::from_slice(body).map_err(|_| unknown())?;
            let plain = |value: serde_json::Value| match value {
                serde_json::Value::String(text) => text,
                serde_json::Value::Bool(flag) => u8::from(flag).to_string(),
                other => other.to_string(),
            };
            Ok(fields.into_iter().map(|(name, value)| (name, plain(value))).collect())
        }
        _ => Err(unknown()),
    }
}

fn pairs(text: &str) -> Vec<(String, String)> {
    let pair = |part: &str| {
        let (name, value) = part.split_once('=').unwrap_or((part, ""));
        (unescaped(name, true), unescaped(value, true))
    };
    text.split('&').filter(|part| !part.is_empty()).map(pair).collect()
}

/// Decodes percent escapes, and in forms `+` as a blank; invalid escapes stay as they are.
fn unescaped(text: &str, plus_is_blank: bool) -> String {
    let text = if plus_is_blank { &text.replace('+', " ") } else { text };
    percent_encoding::percent_decode_str(text).decode_utf8_lossy().into_owned()
}

pub(super) fn refused(HttpRefusal(status, text): HttpRefusal) -> Response<Full<Bytes>> {
    with_reason(status, &text, None, true, text.clone().into_bytes())
}

/// Writes an answer; `last` also closes the connection.
pub(super) fn written(response: ApiResponse, last: bool) -> Response<Full<Bytes>> {
    let closes = last || response.closes();
    with_reason(response.status, &response.reason, response.content_type, closes, response.body)
}

/// Adds the simulated time as `Date`; hyper would add the real time.
pub(super) fn dated(mut response: Response<Full<Bytes>>, now: Timestamp) -> Response<Full<Bytes>> {
    let date = rfc2822::DateTimePrinter::new().timestamp_to_rfc9110_string(&now);
    if let Some(date) = date.ok().and_then(|date| HeaderValue::from_str(&date).ok()) {
        response.headers_mut().insert(DATE, date);
    }
    response
}

fn with_reason(
    status: u16,
    reason: &str,
    content_type: Option<&'static str>,
    closes: bool,
    body: Vec<u8>,
) -> Response<Full<Bytes>> {
    let mut response = Response::new(Full::new(Bytes::from(body)));
    *response.status_mut() =
        StatusCode::from_u16(status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    if let Ok(reason) = ReasonPhrase::try_from(reason.as_bytes()) {
        response.extensions_mut().insert(reason);
    }

    let connection = if closes { "close" } else { "Keep-Alive" };
    response.headers_mut().insert(CONNECTION, HeaderValue::from_static(connection));
    if let Some(kind) = content_type {
        response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static(kind));
    }
    response
}
