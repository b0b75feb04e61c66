//! Blocking HTTP requests, as a browser, a phone or a script would send them.

use std::time::Duration;

use reqwest::{Method, RequestBuilder};
use serde_json::Value;
use spot_io::http::{Proxy, client};

/// Home Assistant answers the last step of a setup only when it has loaded the integration.
const LIMIT: Duration = Duration::from_mins(2);

#[derive(Debug)]
pub struct Response {
    pub status: u16,
    pub body: String,
}

impl Response {
    /// The document of a response that must be a success.
    #[track_caller]
    pub fn json(&self) -> Value {
        assert!((200..300).contains(&self.status), "{self:?}");
        serde_json::from_str(&self.body).expect(&self.body)
    }
}

pub fn request(method: Method, url: &str) -> RequestBuilder {
    client(Proxy::Never).timeout(LIMIT).build().expect("a client").request(method, url)
}

pub fn get(url: &str) -> RequestBuilder {
    request(Method::GET, url)
}

pub fn post_json(url: &str, body: &Value) -> RequestBuilder {
    request(Method::POST, url).header("content-type", "application/json").body(body.to_string())
}

/// Fails if no server answers, as before its start.
pub fn try_send(request: RequestBuilder) -> reqwest::Result<Response> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    runtime.expect("a runtime").block_on(async {
        let response = request.send().await?;
        Ok(Response { status: response.status().as_u16(), body: response.text().await? })
    })
}

#[track_caller]
pub fn send(request: RequestBuilder) -> Response {
    try_send(request).expect("the server answers")
}
