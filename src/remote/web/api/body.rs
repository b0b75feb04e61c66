//! The body of a request, within its limits of size and time.

use std::time::Duration;

use axum::body::{Bytes, to_bytes};
use axum::extract::{FromRequest, Request};
use axum::http::StatusCode;

use super::access::ApiError;

/// The size limit, as at the socket.
const BODY_BYTES: usize = 64 * 1024;
/// The time limit, without which a slow client could hold its connection for as long as it likes.
const BODY_WITHIN: Duration = Duration::from_secs(30);

pub(super) struct ApiBody(pub Bytes);

impl<S: Sync> FromRequest<S> for ApiBody {
    type Rejection = ApiError;

    async fn from_request(request: Request, _state: &S) -> Result<ApiBody, ApiError> {
        read(request, BODY_WITHIN).await.map(ApiBody)
    }
}

async fn read(request: Request, within: Duration) -> Result<Bytes, ApiError> {
    match tokio::time::timeout(within, to_bytes(request.into_body(), BODY_BYTES)).await {
        Ok(Ok(body)) => Ok(body),
        // The body is too large, or the connection has broken. In the second case nobody reads
        // this.
        Ok(Err(_)) => {
            let advice = (
                format!("the body is larger than {} KiB", BODY_BYTES / 1024),
                "send only the options of the request".to_owned(),
            );
            Err(ApiError::new(StatusCode::PAYLOAD_TOO_LARGE, advice))
        }
        Err(_late) => {
            let advice = (
                format!("the body did not arrive within {} s", within.as_secs()),
                "send as many bytes as `Content-Length` says".to_owned(),
            );
            Err(ApiError::new(StatusCode::REQUEST_TIMEOUT, advice))
        }
    }
}

#[cfg(test)]
mod tests {
    use axum::body::Body;
    use futures_util::stream;

    use super::*;

    #[tokio::test]
    async fn a_body_that_never_ends_is_given_up() {
        let endless = Body::from_stream(stream::pending::<std::io::Result<Bytes>>());
        let refused = read(Request::new(endless), Duration::from_millis(1)).await.unwrap_err();
        assert_eq!(refused.status, StatusCode::REQUEST_TIMEOUT);
    }
}
