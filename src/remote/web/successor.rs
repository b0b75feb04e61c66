//! Connections that were opened before a reload: their next requests are answered by the new page.

use axum::extract::{Request, State};
use axum::http::{HeaderValue, StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use hyper::service::Service;
use hyper_util::service::TowerToHyperService;

use super::{PeerAddress, Web};

impl Web {
    /// From now on `successor` answers instead. Requests that are under way are finished.
    pub fn hand_over_to(&self, successor: Option<Web>) {
        // A page is replaced only once.
        let _first = self.state.successor.set(successor);
    }
}

pub(super) async fn forward_to_successor(
    State(web): State<Web>,
    request: Request,
    next: Next,
) -> Response {
    let mut response = match web.state.successor.get() {
        None => return next.run(request).await,
        Some(None) => StatusCode::SERVICE_UNAVAILABLE.into_response(),
        Some(Some(successor)) => TowerToHyperService::new(successor.router())
            .call(unrouted(request))
            .await
            .into_response(),
    };

    response.headers_mut().insert(header::CONNECTION, HeaderValue::from_static("close"));
    response
}

/// The request as it arrived. A second router would add its path parameters to those of the first.
fn unrouted(mut request: Request) -> Request {
    let mut extensions = std::mem::take(request.extensions_mut());
    if let Some(peer) = extensions.remove::<PeerAddress>() {
        request.extensions_mut().insert(peer);
    }
    request
}
