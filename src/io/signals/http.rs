//! Reads a value from an HTTP API: Prometheus, Home Assistant, a CI, an electricity tariff, a smart
//! plug.

use reqwest::header::{HeaderMap, HeaderName, HeaderValue};
use serde::de::IgnoredAny;
use serde_json::Value;
use spot_backend::Secret;
use spot_net::Trust;

use super::{SignalRequest, json};
use crate::explanation;
use crate::http::{Proxy, USER_AGENT, cause, client, status_of};

/// The size limit of an answer. Jellyfin's list of sessions includes their whole play queues.
const LARGEST_BYTES: usize = 16 << 20;
/// The operators of PromQL that are words.
const OPERATORS: [&str; 7] = ["or", "and", "unless", "by", "without", "on", "ignoring"];

/// Returns the body of the answer. Errors omit the URL, because it may contain a key.
pub(super) async fn fetch(request: &SignalRequest) -> Result<String, String> {
    let client = client_for(request)?;
    let url = encoded(request.url.reveal());
    let builder = match &request.post {
        Some(body) => {
            client.post(url).header("content-type", "application/json").body(body.clone())
        }
        None => client.get(url),
    };
    let mut builder = builder.header("accept", "application/json, text/plain");
    if let Some(token) = &request.token {
        builder = builder.bearer_auth(token.reveal());
    }

    let mut owners_headers = HeaderMap::new();
    for (name, value) in &request.headers {
        let unfit = || format!("its header `{name}` cannot be sent");
        let mut value = HeaderValue::from_str(value.reveal()).map_err(|_| unfit())?;
        value.set_sensitive(true);
        owners_headers.insert(HeaderName::try_from(name).map_err(|_| unfit())?, value);
    }

    // The owner's headers replace the usual ones of the same name.
    let mut answer = builder.headers(owners_headers).send().await.map_err(why_unsent)?;

    let mut body = Vec::new();
    while let Some(part) = answer.chunk().await.map_err(cause)? {
        if body.len() + part.len() > LARGEST_BYTES {
            return Err(format!("the response is larger than {} MiB", LARGEST_BYTES >> 20));
        }
        body.extend_from_slice(&part);
    }

    if answer.status().is_success() {
        return String::from_utf8(body).map_err(|_| "the response is not text".to_owned());
    }

    let status = status_of(&answer);
    Err(match refusal(request, &String::from_utf8_lossy(&body)) {
        Some(why) => format!("the source responds with {status}: {why}"),
        None => format!("the source responds with {status}"),
    })
}

fn client_for(request: &SignalRequest) -> Result<reqwest::Client, String> {
    let mut builder = client(Proxy::FromEnvironment).user_agent(USER_AGENT);
    if !request.pins.is_empty() {
        let tls = spot_net::tls_config(&Trust::Pins(request.pins.clone()))?;
        builder = builder.tls_backend_preconfigured(tls);
    }
    builder.build().map_err(cause)
}

fn why_unsent(error: reqwest::Error) -> String {
    match spot_net::unpinned(&error) {
        Some(shown) => {
            format!("the source shows a certificate that is not under its `pins`: {shown}")
        }
        None => cause(error),
    }
}

/// The server's explanation, without the secrets that it was sent.
pub(super) fn refusal(request: &SignalRequest, body: &str) -> Option<String> {
    let secrets = [&request.url].into_iter().chain(&request.token).chain(request.headers.values());
    let sent: Vec<&str> = secrets.map(Secret::reveal).chain(request.post.as_deref()).collect();
    explanation::in_body(body, &sent)
}

/// The URL to request. People paste a query unescaped, but a server reads `+` as a blank. So `+` is
/// escaped where it must mean a plus: in a query with real blanks, and in a sum of PromQL.
fn encoded(url: &str) -> String {
    let Some((path, query)) = url.split_once('?') else { return url.to_owned() };
    if query.contains(' ') || is_promql_sum(path, query) {
        // PromQL's modulo operator would otherwise be read as an escape.
        format!("{path}?{}", query.replace('+', "%2B").replace("% ", "%25 "))
    } else {
        url.to_owned()
    }
}

/// Whether each `+` of an unescaped query to Prometheus stands between two operands. In `a+or+b`
/// it stands for a blank.
fn is_promql_sum(path: &str, query: &str) -> bool {
    let is_operand =
        |part: &str| part.contains(char::is_alphanumeric) && !OPERATORS.contains(&part);
    path.ends_with("/api/v1/query") && !query.contains('%') && query.split('+').all(is_operand)
}

/// The value at a JSON pointer, or the whole body without one. A list counts as its length.
pub(super) fn value(body: &str, pointer: Option<&str>) -> Result<String, String> {
    let Some(pointer) = pointer else {
        let list: Result<Vec<IgnoredAny>, _> = serde_json::from_str(body);
        return Ok(list.map_or_else(|_| body.to_owned(), |items| items.len().to_string()));
    };

    match json::parse(body, pointer.split('/').count())?.pointer(pointer) {
        Some(Value::String(text)) => Ok(text.clone()),
        Some(Value::Array(items)) => Ok(items.len().to_string()),
        Some(Value::Object(_)) => {
            Err(format!("`{pointer}` leads to a whole object in the response"))
        }
        Some(plain @ (Value::Null | Value::Bool(_) | Value::Number(_))) => Ok(plain.to_string()),
        None => Err(format!("there is nothing at `{pointer}` in the response")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_plus_in_a_query_is_an_addition_where_people_write_one() {
        const PROMETHEUS: &str = "http://192.168.1.5:9090/api/v1/query?query=";
        for (query, sent) in [
            ("sum(a) + sum(b)", "sum(a) %2B sum(b)"),
            ("sum(a)+sum(b)", "sum(a)%2Bsum(b)"),
            ("a % 2 + 1", "a %25 2 %2B 1"),
            // These use it for a blank, as browsers and other programs do.
            ("sum(a)+or+vector(0)", "sum(a)+or+vector(0)"),
            ("a+>+b", "a+>+b"),
            ("sum%28a%29+%2B+b", "sum%28a%29+%2B+b"),
        ] {
            assert_eq!(encoded(&format!("{PROMETHEUS}{query}")), format!("{PROMETHEUS}{sent}"));
        }

        let search = "https://api.github.com/search/issues?q=repo:ada/app+is:open";
        assert_eq!(encoded(search), search);
    }

    #[test]
    fn a_json_pointer_selects_one_value() {
        let prometheus = r#"{"status":"success","data":{"resultType":"vector","result":
            [{"metric":{},"value":[1767600000.1,"3"]}]}}"#;
        assert_eq!(value(r#"[{"id": 7}, {"id": 8}]"#, None).as_deref(), Ok("2"));

        for (body, pointer, value) in [
            (prometheus, "/data/result/0/value/1", Ok("3")),
            (r#"{"jobs": [1, 2, 3]}"#, "/jobs", Ok("3")),
            (r#"{"a/b": {"m~n": true}}"#, "/a~1b/m~0n", Ok("true")),
            (r#"{"apower": -12.5}"#, "/apower", Ok("-12.5")),
            (r#"{"a": {"b": 1}}"#, "/a", Err("a whole object")),
            (r#"{"data":{"result":[]}}"#, "/data/result/0/value/1", Err("there is nothing")),
        ] {
            match (super::value(body, Some(pointer)), value) {
                (Ok(found), Ok(value)) => assert_eq!(found, value, "{pointer}"),
                (Err(found), Err(why)) => assert!(found.contains(why), "{found}"),
                (found, _) => panic!("{pointer}: {found:?}"),
            }
        }
    }
}
