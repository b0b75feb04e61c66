//! Login and logout.

use axum::extract::{Form, State};
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::{get, post};
use axum::{Extension, Router};
use maud::{Markup, html};
use serde::Deserialize;

use super::auth::{self, LoginRefusal};
use super::{PeerAddress, Web, page, real_time};

pub(super) fn routes() -> Router<Web> {
    Router::new().route("/login", get(show).post(log_in)).route("/logout", post(log_out))
}

#[derive(Deserialize)]
struct LoginForm {
    #[serde(default)]
    name: String,
    #[serde(default)]
    password: String,
    /// The page to return to, kept over failed attempts.
    #[serde(default)]
    to: String,
}

async fn show(State(web): State<Web>, headers: HeaderMap) -> Response {
    match (&web.state.settings.password, web.session(&headers)) {
        (None, _) => no_password(&web),
        (Some(_), Some(_)) => Redirect::to("/").into_response(),
        (Some(_), None) => form(&Markup::default(), "", ""),
    }
}

async fn log_in(
    State(web): State<Web>,
    Extension(PeerAddress(from)): Extension<PeerAddress>,
    headers: HeaderMap,
    Form(given): Form<LoginForm>,
) -> Response {
    let Some(password) = &web.state.settings.password else { return no_password(&web) };
    if !auth::is_same_origin(&headers) {
        return invalid_form();
    }

    let checked = web.logins().check_login(password, &given.password, from, real_time::now());
    let to = local_path(&given.to).unwrap_or_else(|| referring_path(&headers));
    match checked {
        Ok(()) => {
            let cookie = web.logins().begin(&given.name, real_time::now());
            with_cookie(Redirect::to(to).into_response(), &cookie, &headers)
        }
        Err(refusal) => {
            let (status, why) = match refusal {
                LoginRefusal::Wrong => {
                    tracing::warn!("{from} gave a wrong password to the web UI");
                    (StatusCode::FORBIDDEN, "The password is wrong.".to_owned())
                }
                LoginRefusal::LockedOut(wait) => {
                    let seconds = wait.as_secs() + 1;
                    tracing::warn!(
                        "{from} may not log in to the web UI for {seconds} s, after wrong passwords"
                    );
                    let why = format!("Too many wrong passwords. Try again in {seconds} s.");
                    (StatusCode::TOO_MANY_REQUESTS, why)
                }
            };

            let error = html! { p.note.bad role="alert" { (why) } };
            let mut response = (status, form(&error, to, &given.name)).into_response();
            if let LoginRefusal::LockedOut(wait) = refusal {
                response.headers_mut().insert(header::RETRY_AFTER, (wait.as_secs() + 1).into());
            }
            response
        }
    }
}

/// The page that the user came from; the login returns there.
fn referring_path(headers: &HeaderMap) -> &str {
    headers
        .get(header::REFERER)
        .and_then(|value| value.to_str().ok())
        .and_then(|url| url.split_once("://"))
        .and_then(|(_, rest)| Some(&rest[rest.find('/')?..]))
        .and_then(local_path)
        .filter(|path| !path.starts_with("/login"))
        .unwrap_or("/")
}

/// `text`, if it is a path on this site. `//example.org` is not, and browsers treat `\` as `/` and
/// drop tabs and line breaks. A real path has all but printable ASCII percent-encoded.
fn local_path(text: &str) -> Option<&str> {
    let is_plain = text.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'\\');
    let is_local = is_plain && text.starts_with('/') && !text.starts_with("//");
    is_local.then_some(text)
}

#[derive(Deserialize)]
struct LogoutForm {
    #[serde(default)]
    form: String,
}

async fn log_out(
    State(web): State<Web>,
    headers: HeaderMap,
    Form(given): Form<LogoutForm>,
) -> Response {
    match web.session(&headers) {
        Some(session) if auth::is_same_origin(&headers) && session.has_token(&given.form) => {
            web.logins().end(&session);
            // An empty value makes the browser delete the cookie.
            with_cookie(Redirect::to("/").into_response(), "", &headers)
        }
        Some(_) => invalid_form(),
        None => Redirect::to("/").into_response(),
    }
}

fn with_cookie(mut response: Response, cookie: &str, headers: &HeaderMap) -> Response {
    let cookie = auth::set_cookie(cookie, headers);
    let cookie = HeaderValue::from_str(&cookie).expect("letters, digits and signs");
    response.headers_mut().insert(header::SET_COOKIE, cookie);
    response
}

/// The login form, below a `note`. The focus is in the first field that is empty.
fn form(note: &Markup, to: &str, name: &str) -> Response {
    let body = html! {
        section.card {
            h1 { "Log in to spot" }
            (note)
            form.fields method="post" action="/login" {
                input type="hidden" name="to" value=(to);
                label for="name" { "Your name" }
                input id="name" name="name" type="text" maxlength="40" autocomplete="username"
                    value=(name) autofocus[name.is_empty()] aria-describedby="name-note";
                p.small id="name-note" { "Shown in the history, next to what you do." }
                label for="password" { "Password" }
                input id="password" name="password" type="password" required autofocus[!name.is_empty()]
                    autocomplete="current-password" aria-describedby="password-note";
                p.small id="password-note" { "If you have forgotten it, run " code { "spot setup --new-password" } " as root." }
                button.primary type="submit" { "Log in" }
            }
        }
    };
    page::bare_page("Log in · spot", &body)
}

/// The login form in place of a page that requires it.
pub(super) fn login_required(web: &Web) -> Response {
    login_for(web, None, "")
}

/// The login form with the `purpose` of the login. It leads `to` that address.
pub(super) fn login_for(web: &Web, purpose: Option<&str>, to: &str) -> Response {
    match web.state.settings.password {
        Some(_) => {
            let note = html! { @if let Some(purpose) = purpose { p.note { (purpose) } } };
            auth::unauthorised(form(&note, to, ""))
        }
        None => no_password(web),
    }
}

/// Says how to set a password, without which nobody can log in.
fn no_password(web: &Web) -> Response {
    let body = html! {
        section.card {
            h1 { "The web UI has no password yet." }
            p { "Run " code { "spot setup --new-password" } " as root to get one." }
            p {
                "Or choose your own: save it in a file, add " code { "password: { file: FILE }" }
                " under " code { "page" } " in spot.yaml, and run " code { "spot reload" } "."
            }
            @if web.state.settings.private {
                p.small {
                    "With " code { "private: false" } " under " code { "page" }
                    ", everybody who reaches the web UI can read it without a login."
                }
            } @else {
                p { a.button href="/" { "Go to the overview" } }
            }
        }
    };
    (StatusCode::FORBIDDEN, page::bare_page("spot", &body)).into_response()
}

pub(super) fn invalid_form() -> Response {
    let sentence = "This form has expired, or it came from another site. Nothing was done.";
    page::refusal(StatusCode::FORBIDDEN, sentence, "Go back, reload the page and try again.")
}
