//! Actions on a host or a guest: a page with the effects, and the button that confirms them.
//!
//! The button is only on the page that shows the plan, so no action happens without it. The
//! request goes into the same mailbox as those of the command line.
//!
//! **Does not know:** whether a request is possible; the plan and the safety check decide.

mod confirmation;
mod durations;
mod form;
mod keep_on;
mod time_fields;

use std::time::Duration;

use axum::Router;
use axum::extract::{Form, Path, Query, State};
use axum::http::{HeaderMap, StatusCode, Uri};
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::get;
use confirmation::{PreviewResult, does_more_than_was_shown, reasons_of_others};
use form::{Action, ActionForm};
use keep_on::LaterEnds;
use serde::Deserialize;
use spot_messages::advice;
use spot_planner::status::{CommandPreview, ServiceTrouble};
use spot_service::{Command, CommandReply, Submission};
use tokio::sync::mpsc::error::TrySendError;
use tokio::sync::oneshot;
use url::form_urlencoded;

use super::auth::is_same_origin;
use super::buttons::start_guest;
use super::page::{PageContext, refusal};
use super::{Web, login};

/// Longer than a request may wait for its turn.
const TURN_WITHIN: Duration = Duration::from_secs(40);
/// How often the preview is repeated while `spot` still has to read the configuration of guests.
const PREVIEW_RETRIES: usize = 2;

pub(super) fn routes() -> Router<Web> {
    Router::new()
        .route("/ask/{want}/{host}", get(show).post(confirm))
        .route("/ask/guest", get(redirect_to_guest))
}

#[derive(Deserialize)]
struct TypedGuest {
    #[serde(default)]
    name: String,
}

/// Redirects `/ask/guest?name=NAME` to the page that starts that guest. An HTML form can put what
/// was typed only into the query, not into the path.
async fn redirect_to_guest(Query(TypedGuest { name }): Query<TypedGuest>) -> Redirect {
    match name.trim() {
        "" => Redirect::to("/"),
        name => Redirect::to(&start_guest(name)),
    }
}

pub(super) fn not_found() -> Response {
    let sentence = "No such host, or no such action.";
    let remedy = "The overview shows every host and what can be done with it.";
    refusal(StatusCode::NOT_FOUND, sentence, remedy)
}

/// `GET /ask/VERB/TARGET`: the confirmation page.
async fn show(
    State(web): State<Web>,
    headers: HeaderMap,
    uri: Uri,
    Path((verb, target)): Path<(String, String)>,
    Query(mut given): Query<ActionForm>,
) -> Response {
    let ctx = PageContext::new(&web, &headers);
    let Some(session) = &ctx.session else { return not_logged_in(&web, "") };

    let Some(action) = Action::parse(&ctx, &verb, &target) else { return not_found() };
    given.complete_end(&ctx);
    // An end that is given but empty was cleared by the user.
    let mut fields = form_urlencoded::parse(uri.query().unwrap_or_default().as_bytes());
    if !fields.any(|(name, _)| name == "until")
        && let Some(ends) = LaterEnds::of(&ctx, &action, &given)
    {
        ends.preselect(&mut given);
    }
    if let Some(refused) = given.time_refusal(&ctx, &action) {
        let page = confirmation::page(&ctx, session, &action, &given, &Ok(refused));
        return (StatusCode::BAD_REQUEST, page).into_response();
    }

    let shown = preview(&web, action.command(&ctx, &given), &session.by).await;
    confirmation::page(&ctx, session, &action, &given, &shown)
}

/// `POST /ask/VERB/TARGET`: submits the command, unless its effects differ from those that the user
/// has seen. Then the confirmation page is shown again.
async fn confirm(
    State(web): State<Web>,
    headers: HeaderMap,
    uri: Uri,
    Path((verb, target)): Path<(String, String)>,
    Form(mut given): Form<ActionForm>,
) -> Response {
    let ctx = PageContext::new(&web, &headers);
    let Some(session) = &ctx.session else {
        return not_logged_in(&web, &format!("{}?{}", uri.path(), given.entered()));
    };
    if !is_same_origin(&headers) || !session.has_token(&given.form) {
        return login::invalid_form();
    }

    let Some(action) = Action::parse(&ctx, &verb, &target) else { return not_found() };
    given.complete_end(&ctx);
    if let Some(refused) = given.time_refusal(&ctx, &action) {
        let page = confirmation::page(&ctx, session, &action, &given, &Ok(refused));
        return (StatusCode::BAD_REQUEST, page).into_response();
    }

    let mut command = action.command(&ctx, &given);
    if action.only_ends_instruction()
        && let Some(ends) = &given.ends
    {
        let shown = ends.split_whitespace().map(str::to_owned).collect();
        command = Command::EndOnly { command: Box::new(command), shown };
    } else {
        // The button confirms only the effects and the time that are listed beside it.
        let shown = preview(&web, command.clone(), &session.by).await;
        if does_more_than_was_shown(&action, &given, &shown) || !given.was_previewed(&ctx) {
            return confirmation::page(&ctx, session, &action, &given, &shown);
        }
        if reasons_of_others(&shown).is_empty() {
            // The user has confirmed no effect on others, so a lease that began meanwhile stays.
            command = command.clone().leaving_others().unwrap_or(command);
        }
    }

    let reply = submit(&web, command, &session.by).await;
    let status = match &reply {
        Ok(CommandReply::Accepted { .. }) => {
            return Redirect::to(&action.result_page()).into_response();
        }
        Ok(CommandReply::Refused { .. }) => StatusCode::CONFLICT,
        Ok(CommandReply::Confirm { sentence }) => {
            let remedy = "Press the button again to see what has changed.";
            return refusal(StatusCode::CONFLICT, &ctx.title(sentence), remedy);
        }
        Ok(CommandReply::Preview { .. }) => {
            return refusal(StatusCode::CONFLICT, "Nothing was done.", "");
        }
        Err(_) => StatusCode::SERVICE_UNAVAILABLE,
    };

    // The form shows the cause, and keeps what the user has entered.
    (status, confirmation::page(&ctx, session, &action, &given, &reply)).into_response()
}

/// The answer to a user who is not logged in. The login leads `to` that address, or back to the
/// present page if it is empty.
pub(super) fn not_logged_in(web: &Web, to: &str) -> Response {
    login::login_for(web, Some("Log in to start guests, and to turn hosts on and off."), to)
}

/// Asks the service for the effects of a command. If it lacks the configuration of a guest for
/// that, it reads it in the meantime, so the preview is repeated.
async fn preview(web: &Web, command: Command, by: &str) -> PreviewResult {
    let request = Command::Preview { of: Box::new(command) };
    let mut reply = submit(web, request.clone(), by).await;
    for _ in 0..PREVIEW_RETRIES {
        if !has_unknown_effects(&reply) {
            break;
        }
        reply = submit(web, request.clone(), by).await;
    }
    reply
}

fn has_unknown_effects(preview: &PreviewResult) -> bool {
    match preview {
        Ok(CommandReply::Preview { effects, .. }) => effects.iter().any(CommandPreview::unknown),
        _ => false,
    }
}

/// Sends a request to the service and waits for the answer.
pub(super) async fn submit(
    web: &Web,
    command: Command,
    by: &str,
) -> Result<CommandReply, ServiceTrouble> {
    let trouble = |(sentence, remedy)| ServiceTrouble { sentence, remedy };
    let (answer, answered) = oneshot::channel();
    // The page with the button was the confirmation.
    let submission =
        Submission { command, by: by.to_owned(), confirmed: true, reply_to: Some(answer) };
    match web.state.feed.mailbox.try_send(submission) {
        Ok(()) => {}
        Err(TrySendError::Closed(_)) => return Err(trouble(advice!(PAGE, "stopping"))),
        Err(TrySendError::Full(_)) => {
            return Err(trouble((
                "spot has too many requests to answer".to_owned(),
                "Wait a few seconds and try again.".to_owned(),
            )));
        }
    }

    match tokio::time::timeout(TURN_WITHIN, answered).await {
        Ok(Ok(reply)) => Ok(reply),
        Ok(Err(_dropped)) => Err(trouble(advice!(PAGE, "stopping"))),
        Err(_late) => Err(trouble((
            "spot is busy and may still carry out your command".to_owned(),
            "The history shows whether it did.".to_owned(),
        ))),
    }
}
