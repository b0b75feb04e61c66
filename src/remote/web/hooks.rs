//! `POST /hooks/policies`: a push to the policies' repository triggers a fetch at once.
//!
//! The push's signature authenticates it, so this also works if the page is read-only. The content
//! of the push is ignored; a call can only trigger a fetch of the branch. All calls count towards a
//! limit, valid or not. A push refused by that limit is fetched a few minutes later anyway.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use axum::body::Bytes;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Response};
use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use ring::hmac;
use spot_backend::Secret;
use tokio::sync::Notify;
use tokio::time::Instant;

use super::{Web, real_time};

/// The size limit, enough for some hundred commits. A larger push is refused, and fetched at the
/// regular interval.
pub(super) const PUSH_BYTES: usize = 1 << 20;
/// The most calls within [`WITHIN`].
const CALLS: usize = 30;
const WITHIN: Duration = Duration::from_secs(60);

/// Headers with the body's HMAC-SHA256 in hexadecimal, from GitHub, Forgejo, Gitea and Gogs.
const SIGNATURES: [&str; 4] =
    ["x-hub-signature-256", "x-forgejo-signature", "x-gitea-signature", "x-gogs-signature"];
/// GitLab sends the secret itself …
const TOKEN: &str = "x-gitlab-token";
/// … or signs by Standard Webhooks: the key is `whsec_` and base64, the signature `v1,` and base64.
const KEY: &str = "whsec_";
const SIGNED: [&str; 3] = ["webhook-id", "webhook-timestamp", "webhook-signature"];

/// Receives pushes, and the secret that signs them.
#[derive(Clone, Debug)]
pub struct PushHook {
    secret: Secret,
    notify: Arc<Notify>,
    calls: Arc<Mutex<VecDeque<Instant>>>,
}

impl PushHook {
    /// Notifies `notify` of every push signed with `secret`.
    pub fn new(secret: &str, notify: Arc<Notify>) -> PushHook {
        PushHook { secret: Secret::new(secret), notify, calls: Arc::default() }
    }

    /// Counts a call; returns whether the limit is exceeded.
    fn too_many(&self, now: Instant) -> bool {
        let mut calls = self.calls.lock().expect("no code panics while it counts");
        while calls.front().is_some_and(|first| now.duration_since(*first) > WITHIN) {
            calls.pop_front();
        }
        if calls.len() >= CALLS {
            return true;
        }
        calls.push_back(now);
        false
    }
}

pub(super) async fn policies(State(web): State<Web>, headers: HeaderMap, body: Bytes) -> Response {
    let Some(pushes) = web.pushes() else {
        return (StatusCode::NOT_FOUND, "spot.yaml names no `policies.hook`\n").into_response();
    };
    if pushes.too_many(real_time::now()) {
        let sentence = "too many calls; the policies are fetched at the next regular interval\n";
        return (StatusCode::TOO_MANY_REQUESTS, sentence).into_response();
    }
    if !is_authentic(pushes.secret.reveal(), &headers, &body) {
        tracing::warn!("a request to /hooks/policies lacks the secret of `policies.hook`");
        let sentence = "this is not signed with the secret of `policies.hook`\n";
        return (StatusCode::FORBIDDEN, sentence).into_response();
    }

    pushes.notify.notify_one();
    (StatusCode::ACCEPTED, "the policies are fetched now\n").into_response()
}

/// Whether a push is signed with the secret; checked in constant time.
fn is_authentic(secret: &str, headers: &HeaderMap, body: &[u8]) -> bool {
    let key = hmac::Key::new(hmac::HMAC_SHA256, secret.as_bytes());
    let text = |name: &str| headers.get(name).and_then(|value| value.to_str().ok());

    if let Some(signature) = SIGNATURES.iter().find_map(|name| text(name)) {
        let digits = signature.strip_prefix("sha256=").unwrap_or(signature);
        return hex::decode(digits).is_ok_and(|given| hmac::verify(&key, body, &given).is_ok());
    }
    if has_standard_signature(secret, headers, body) {
        return true;
    }

    // Comparing the signatures of both texts takes constant time.
    let expected = hmac::sign(&key, secret.as_bytes());
    text(TOKEN).is_some_and(|given| hmac::verify(&key, given.as_bytes(), expected.as_ref()).is_ok())
}

/// Whether a push has a valid Standard Webhooks signature. Its age is not checked, because a
/// replayed push only triggers another fetch.
fn has_standard_signature(secret: &str, headers: &HeaderMap, body: &[u8]) -> bool {
    let text = |name: &str| headers.get(name).and_then(|value| value.to_str().ok());
    let [Some(id), Some(at), Some(signatures)] = SIGNED.map(text) else { return false };
    let Some(key) = secret.strip_prefix(KEY).and_then(|key| BASE64.decode(key).ok()) else {
        return false;
    };

    let key = hmac::Key::new(hmac::HMAC_SHA256, &key);
    let message = [id.as_bytes(), at.as_bytes(), body].join(&b'.');
    signatures
        .split(' ')
        .filter_map(|signature| BASE64.decode(signature.strip_prefix("v1,")?).ok())
        .any(|signature| hmac::verify(&key, &message, &signature).is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The example in GitHub's documentation.
    const SECRET: &str = "It's a Secret to Everybody";
    const BODY: &[u8] = b"Hello, World!";
    const SIGNATURE: &str = "757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17";

    fn is_accepted(header: &str, value: &str, body: &[u8]) -> bool {
        let mut headers = HeaderMap::new();
        let name = axum::http::HeaderName::from_bytes(header.as_bytes()).unwrap();
        headers.insert(name, value.parse().unwrap());
        is_authentic(SECRET, &headers, body)
    }

    #[test]
    fn a_webhook_is_authenticated_by_the_signature_of_its_body() {
        let github = format!("sha256={SIGNATURE}");
        assert!(is_accepted("X-Hub-Signature-256", &github, BODY));
        assert!(is_accepted("X-Gitea-Signature", SIGNATURE, BODY));
        assert!(is_accepted("X-Forgejo-Signature", SIGNATURE, BODY));
        assert!(is_accepted("X-Gitlab-Token", SECRET, b"anything"));

        for (header, value, body) in [
            ("X-Hub-Signature-256", github.as_str(), &b"Hello, World?"[..]),
            ("X-Hub-Signature-256", "sha256=", BODY),
            ("X-Hub-Signature-256", &github[..github.len() - 2], BODY),
            ("X-Hub-Signature-256", &format!("{github}00"), BODY),
            ("X-Hub-Signature-256", "sha256=zz", BODY),
            ("X-Gitea-Signature", "+f", BODY),
            ("X-Hub-Signature", "sha1=abc", BODY),
            ("X-Gitlab-Token", "It's a Secret", BODY),
            ("X-Gitlab-Token", "", BODY),
            ("X-Other", SIGNATURE, BODY),
        ] {
            assert!(!is_accepted(header, value, body), "{header}: {value}");
        }
        assert!(!is_authentic(SECRET, &HeaderMap::new(), BODY));
    }

    /// The example in the Standard Webhooks specification.
    #[test]
    fn gitlabs_signing_tokens_sign_id_time_and_body() {
        let secret = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
        let body = br#"{"test": 2432232314}"#;
        let mut headers = HeaderMap::new();
        headers.insert("webhook-id", "msg_p5jXN8AQM9LWM0D4loKWxJek".parse().unwrap());
        headers.insert("webhook-timestamp", "1614265330".parse().unwrap());
        let signature = "v1,AAAA v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=";
        headers.insert("webhook-signature", signature.parse().unwrap());

        assert!(is_authentic(secret, &headers, body));
        assert!(!is_authentic(secret, &headers, b"{}"));
        assert!(!is_authentic("whsec_AAAA", &headers, body));
        assert!(!is_authentic("g0hM9SsE", &headers, body));

        headers.insert("webhook-timestamp", "1614265331".parse().unwrap());
        assert!(!is_authentic(secret, &headers, body));
    }

    #[test]
    fn a_valid_token_does_not_replace_a_wrong_signature() {
        let mut headers = HeaderMap::new();
        headers.insert("x-hub-signature-256", "sha256=00".parse().unwrap());
        headers.insert(TOKEN, SECRET.parse().unwrap());
        assert!(!is_authentic(SECRET, &headers, BODY));
    }

    #[test]
    fn requests_are_counted_and_expire() {
        let pushes = PushHook::new(SECRET, Arc::default());
        let now = real_time::now();
        assert!((0..CALLS).all(|_| !pushes.too_many(now)));
        assert!(pushes.too_many(now));
        assert!(!pushes.too_many(now + WITHIN + Duration::from_secs(1)));
    }
}
