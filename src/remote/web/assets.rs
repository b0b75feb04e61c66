//! The static files of the page, compiled into the binary: style, script, icons, manifest.

use axum::Router;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;

use super::Web;

const STYLE: &str = concat!(include_str!("page/theme.css"), include_str!("page/style.css"));
const SCRIPT: &str = concat!(
    include_str!("page/update.js"),
    include_str!("page/live.js"),
    include_str!("page/actions.js")
);
/// What a phone needs to put the page on its home screen.
const MANIFEST: &[u8] = include_bytes!("page/manifest.json");

pub(super) fn routes() -> Router<Web> {
    let file = |kind: &'static str, bytes: &'static [u8]| {
        get(move |headers: HeaderMap| async move { asset(&headers, kind, bytes) })
    };

    Router::new()
        .route("/style.css", file("text/css; charset=utf-8", STYLE.as_bytes()))
        .route("/live.js", file("text/javascript; charset=utf-8", SCRIPT.as_bytes()))
        .route("/icon.svg", file("image/svg+xml", include_bytes!("page/icon.svg")))
        .route("/icon-192.png", file("image/png", include_bytes!("page/icon-192.png")))
        .route("/icon-512.png", file("image/png", include_bytes!("page/icon-512.png")))
        .route("/manifest.json", file("application/manifest+json", MANIFEST))
}

/// The browser revalidates it with every page and downloads it only after a change, so a new page
/// never uses an old style sheet.
fn asset(headers: &HeaderMap, kind: &'static str, bytes: &'static [u8]) -> Response {
    let digest = ring::digest::digest(&ring::digest::SHA256, bytes);
    let tag = format!("\"{}\"", hex::encode(&digest.as_ref()[..8]));

    // A compressing proxy turns the tag into a weak one.
    let is_current = |given: &str| given == "*" || given.strip_prefix("W/").unwrap_or(given) == tag;
    let cached_tags = headers.get(header::IF_NONE_MATCH).and_then(|value| value.to_str().ok());
    let is_cached = cached_tags.is_some_and(|tags| tags.split(',').map(str::trim).any(is_current));

    let meta = [
        (header::CONTENT_TYPE, kind.to_owned()),
        (header::ETAG, tag),
        (header::CACHE_CONTROL, "no-cache".to_owned()),
    ];
    if is_cached {
        (StatusCode::NOT_MODIFIED, meta).into_response()
    } else {
        (meta, bytes).into_response()
    }
}
