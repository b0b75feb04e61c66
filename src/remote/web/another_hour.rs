//! Another hour for a host: `/hour/KEY` of a notification, and the button on the host's card.
//!
//! The link needs no login, only its key. A GET only shows the button, because mail programs and
//! chats fetch the links in a message. No answer and no line of the log contains the key.

use std::time::Duration;

use axum::Router;
use axum::extract::{Form, Path, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::{get, post};
use jiff::Timestamp;
use maud::{Markup, html};
use serde::Deserialize;
use spot_messages::{Text, advice};
use spot_planner::ledger::Wants;
use spot_planner::status::{
    HostView, ModeCode, NextSwitch, ServiceTrouble, StateCode, Status, escaped,
};
use spot_service::{Command, CommandReply, LinkKey};

use super::auth::is_same_origin;
use super::page::{PageContext, bare_page, host_path, refusal};
use super::{Web, actions, login};

/// A card has the button for this long before its host goes off.
const OFFERED_BEFORE_SLEEP: Duration = Duration::from_hours(1);
/// The query of the host's page after the button was pressed.
const PRESSED: &str = "hour";

pub(super) fn routes() -> Router<Web> {
    Router::new()
        .route("/hour/{key}", get(show_link).post(use_link))
        .route("/host/{name}/hour", post(press_button))
}

async fn show_link(State(web): State<Web>, Path(key): Path<String>) -> Response {
    let published = web.published();
    let link = published.links.valid(&LinkKey::given(key).digest(), published.status.at);
    let Some(link) = link else { return link_expired() };

    let question = format!("Another hour for {}?", link.host);
    let effect = "It stays on for one more hour, or is woken for it.";
    let body = html! {
        section.card {
            h1 { (escaped(&question)) }
            form.fields method="post" {
                p { (effect) }
                button.primary type="submit" { (advice!(PAGE, "hour").0) }
            }
        }
    };
    bare_page("spot", &body)
}

async fn use_link(State(web): State<Web>, Path(key): Path<String>) -> Response {
    let ctx = PageContext::new(&web, &HeaderMap::new());
    let digest = LinkKey::given(key).digest();
    let answer = if ctx.published.links.valid(&digest, ctx.status().at).is_some() {
        let by = "the notification link";
        match accepted(&ctx, actions::submit(&web, Command::UseLink { digest }, by).await) {
            // The further sentences name commands, which the visitor may not be able to give.
            Ok(sentences) => {
                let heading =
                    html! { @if let Some(first) = sentences.first() { (ctx.sentence(first)) } };
                bare_page("spot", &html! { section.card { h1 { (heading) } } })
            }
            Err(refused) => *refused,
        }
    } else {
        link_expired()
    };

    // The web app of ntfy sends this from its own site, and reports a failure without this header.
    ([(header::ACCESS_CONTROL_ALLOW_ORIGIN, "*")], answer).into_response()
}

fn link_expired() -> Response {
    let sentence = "This link has been used, or is older than two hours.";
    let remedy = "Use the web UI, or the link in a newer notification.";
    refusal(StatusCode::GONE, sentence, remedy)
}

/// The sentences of a command that was accepted, or the page that says why it was not.
fn accepted(
    ctx: &PageContext<'_>,
    reply: Result<CommandReply, ServiceTrouble>,
) -> Result<Vec<Text>, Box<Response>> {
    Err(Box::new(match reply {
        Ok(CommandReply::Accepted { sentences, .. }) => return Ok(sentences),
        Ok(CommandReply::Refused { sentence, remedy }) => {
            refusal(StatusCode::CONFLICT, &ctx.title(&sentence), &ctx.title(&remedy))
        }
        Ok(CommandReply::Confirm { .. } | CommandReply::Preview { .. }) => {
            refusal(StatusCode::CONFLICT, "Nothing was done.", "")
        }
        Err(trouble) => {
            refusal(StatusCode::SERVICE_UNAVAILABLE, &trouble.sentence, &trouble.remedy)
        }
    }))
}

/// When the host goes off, if that is soon.
fn goes_off_soon(status: &Status, host: &HostView) -> Option<Timestamp> {
    let is_managed = status.mode == ModeCode::Act && host.switchable() && !host.draining;
    if !is_managed || host.state != StateCode::On {
        return None;
    }

    let soon = status.at + OFFERED_BEFORE_SLEEP;
    // Another reason, such as the quorum, may follow the present ones.
    let stays_on = match host.next_switch {
        Some(NextSwitch::Off { at, .. }) => soon < at,
        Some(NextSwitch::StaysOn) => true,
        _ => false,
    };
    let end = host.reasons_end()?;
    (end <= soon && !stays_on).then_some(end)
}

/// The button of a card, for a user who is logged in.
pub(super) fn button(ctx: &PageContext<'_>, host: &HostView) -> Markup {
    let (label, meaning) = advice!(PAGE, "hour");
    html! {
        @if let Some(session) = &ctx.session && let Some(goes_off) = goes_off_soon(ctx.status(), host) {
            form.hour method="post" action={ (host_path(&host.name)) "/hour" } {
                input type="hidden" name="form" value=(session.form);
                input type="hidden" name="goes_off" value=(goes_off.to_string());
                button type="submit" title=(meaning) {
                    (label) span.unseen { " for " (escaped(host.name.as_str())) }
                }
            }
        }
    }
}

/// The answer to the button, on the host's page. It is read from the user's lease, so that a reload
/// or an old address says nothing that is no longer true.
pub(super) fn confirmation(ctx: &PageContext<'_>, host: &HostView, query: Option<&str>) -> Markup {
    html! {
        div.notes id="confirmed" data-live {
            @if query == Some(PRESSED) && let Some(until) = kept_on_by_user_until(ctx, host) {
                p.note.good role="status" {
                    (ctx.words(&format!("Done: {} stays on until {until}.", host.name)))
                }
            }
        }
    }
}

/// The end of the longest lease by which the user who is logged in keeps the host on.
fn kept_on_by_user_until(ctx: &PageContext<'_>, host: &HostView) -> Option<Timestamp> {
    let user = &ctx.session.as_ref()?.by;
    host.leases
        .iter()
        .filter(|lease| lease.wants == Wants::On && lease.by == *user)
        .filter_map(|lease| lease.until)
        .max()
}

#[derive(Deserialize)]
struct HourForm {
    /// The CSRF token of the session.
    #[serde(default)]
    form: String,
    /// When the host goes off, as the card has shown it. The hour is counted from then, so a double
    /// click does not add two.
    goes_off: Option<Timestamp>,
}

async fn press_button(
    State(web): State<Web>,
    headers: HeaderMap,
    Path(name): Path<String>,
    Form(given): Form<HourForm>,
) -> Response {
    let ctx = PageContext::new(&web, &headers);
    let Some(session) = &ctx.session else { return actions::not_logged_in(&web, "/") };
    if !is_same_origin(&headers) || !session.has_token(&given.form) {
        return login::invalid_form();
    }

    let Some(host) = ctx.status().hosts.iter().find(|host| host.name.as_str() == name) else {
        return actions::not_found();
    };

    let goes_off = match given.goes_off {
        Some(shown) => Some(shown.min(ctx.status().at + OFFERED_BEFORE_SLEEP)),
        None => goes_off_soon(ctx.status(), host),
    };
    let command = Command::AnotherHour { host: host.name.clone(), goes_off };
    match accepted(&ctx, actions::submit(&web, command, &session.by).await) {
        Ok(_) => Redirect::to(&format!("{}?{PRESSED}", host_path(&host.name))).into_response(),
        Err(refused) => *refused,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_hour_is_offered_for_a_host_that_stays_on_after_its_reasons_end() {
        let at = |minutes| Timestamp::UNIX_EPOCH + Duration::from_mins(minutes);
        let mut status = Status::blank(at(0));
        status.mode = ModeCode::Act;
        let mut host: HostView = serde_json::from_value(serde_json::json!({
            "name": "host2", "node": "host2", "tier": "medium", "state": "awake",
            "desired": "awake", "since": null, "holds": [], "guests": [],
            "reasons": [{ "code": "window", "sentence": "schedule day", "remedy": "", "until": at(20) }],
            "stage": "", "leases": [], "ended": [], "usage": { "measured": false },
            "savings": spot_planner::status::Savings::default(),
            "frozen": false, "emptying": false, "proving": false, "proven": true,
            "answering": null, "ready": null, "wake": null, "ahead": null
        }))
        .expect("a host");

        for (next_switch, expected) in [
            (NextSwitch::Off { at: at(20), certain: true }, Some(at(20))),
            (NextSwitch::Off { at: at(300), certain: true }, None),
            (NextSwitch::StaysOn, None),
        ] {
            host.next_switch = Some(next_switch);
            assert_eq!(goes_off_soon(&status, &host), expected, "{:?}", host.next_switch);
        }
    }
}
