//! The commands of the API, each as one `POST` with the options of the command line.
//!
//! **Does not know:** whether a command is possible, or when it is done; the service judges that.

use std::time::Duration;

use axum::extract::Path;
use axum::http::{StatusCode, Uri};
use axum::response::Response;
use serde::Serialize;
use spot_messages::about;
use spot_model::HostName;
use spot_planner::status::{CommandPreview, CommandView};
use spot_service::{Command, CommandReply, GuestRef};

use super::access::{ApiCaller, ApiError, json};
use super::body::ApiBody;
use super::options::{Options, invalid_value};
use crate::control::{ClientMessage, CommandTracker, ServerMessage};

/// The longest `wait`.
const WAITS_AT_MOST: Duration = Duration::from_secs(3600);
/// How often a preview is made while the configuration of guests is still being read.
const PREVIEWS: usize = 4;

/// The options that all commands have.
const COMMON: [&str; 3] = ["yes", "preview", "wait"];
/// Each command for a host, with its further options.
const COMMANDS: [(&str, &[&str]); 9] = [
    ("up", UP),
    ("down", &["for", "until", "from"]),
    ("undo", &["from"]),
    ("release", &["from"]),
    ("drain", &[]),
    ("undrain", &[]),
    ("freeze", &[]),
    ("unfreeze", &[]),
    ("test-wake", &[]),
];
const UP: &[&str] = &["for", "until", "from", "because", "alone"];

/// The service's reply, and how far the command has come.
#[derive(Serialize)]
struct Outcome {
    #[serde(flatten)]
    reply: CommandReply,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    commands: Vec<CommandView>,
}

/// `POST /api/v1/hosts/HOST/COMMAND`
pub(super) async fn for_host(
    caller: ApiCaller,
    Path((host, name)): Path<(String, String)>,
    uri: Uri,
    ApiBody(body): ApiBody,
) -> Result<Response, ApiError> {
    caller.may_act()?;

    let unknown = || {
        let known = COMMANDS.map(|(name, _)| name).join(", ");
        ApiError::new(
            StatusCode::NOT_FOUND,
            (format!("there is no command {name}"), format!("use one of: {known}")),
        )
    };
    let (_, own_options) = COMMANDS.iter().find(|(known, _)| *known == name).ok_or_else(unknown)?;
    let options = Options::read(&uri, &body, &[*own_options, &COMMON[..]].concat())?;

    let host = HostName::new(host);
    let command = match name.as_str() {
        "up" => up(&caller, vec![host], None, &options)?,
        "down" => down(&caller, vec![host], &options)?,
        "undo" | "release" if let Some(text) = options.text("from") => {
            let beginnings = caller.api.control.published.borrow().status.booking_beginnings(&host);
            let from = (caller.api.parsers.booking)(text, &caller.web.local_now(), &beginnings)
                .map_err(|why| invalid_value("from", why.trim_start_matches("--")))?;
            Command::CancelBooking { host, from, key: None }
        }
        "undo" => Command::Undo { host },
        "release" if options.flag("yes")? || options.flag("preview")? => Command::Release { host },
        "release" => Command::ReleaseOwn { host, repeatable: true },
        "drain" => Command::Drain { host, leave_others: false },
        "undrain" => Command::Undrain { host },
        "freeze" => Command::Freeze { host },
        "unfreeze" => Command::Unfreeze { host },
        "test-wake" => Command::TestWake { host },
        _ => return Err(unknown()),
    };

    execute(&caller, command, &options).await
}

/// `POST /api/v1/guests/GUEST/up`
pub(super) async fn start_guest(
    caller: ApiCaller,
    Path(guest): Path<String>,
    uri: Uri,
    ApiBody(body): ApiBody,
) -> Result<Response, ApiError> {
    caller.may_act()?;
    let options = Options::read(&uri, &body, &[UP, &COMMON[..]].concat())?;
    let guest = (caller.api.parsers.guest)(&guest).map_err(|why| invalid_value("guest", &why))?;
    let command = up(&caller, Vec::new(), Some(guest), &options)?;
    execute(&caller, command, &options).await
}

/// `POST /api/v1/guests/GUEST/down`
pub(super) async fn stop_guest(
    caller: ApiCaller,
    Path(guest): Path<String>,
    uri: Uri,
    ApiBody(body): ApiBody,
) -> Result<Response, ApiError> {
    caller.may_act()?;
    let options = Options::read(&uri, &body, &COMMON)?;
    let guest = (caller.api.parsers.guest)(&guest).map_err(|why| invalid_value("guest", &why))?;
    execute(&caller, Command::StopGuest { guest }, &options).await
}

/// `POST /api/v1/guests/GUEST/learn`
pub(super) async fn learn(
    caller: ApiCaller,
    Path(guest): Path<String>,
    uri: Uri,
    ApiBody(body): ApiBody,
) -> Result<Response, ApiError> {
    caller.may_act()?;
    let options = Options::read(&uri, &body, &[&["forget"], &COMMON[..]].concat())?;
    let guest = (caller.api.parsers.guest)(&guest).map_err(|why| invalid_value("guest", &why))?;

    let command = if options.flag("forget")? {
        Command::ForgetIdleLoad { guest }
    } else {
        Command::Learn { guest }
    };
    execute(&caller, command, &options).await
}

fn down(caller: &ApiCaller, hosts: Vec<HostName>, options: &Options) -> Result<Command, ApiError> {
    let parsers = &caller.api.parsers;
    let now = caller.web.local_now();
    let from = options.time("from", parsers, &now)?;
    let begins = from.unwrap_or(now.timestamp()).to_zoned(now.time_zone().clone());
    let until = options.time("until", parsers, &begins)?;
    let for_seconds = seconds(caller, options)?;

    Ok(match from {
        Some(from) => Command::BookOff { hosts, from, until, for_seconds },
        None => Command::Down { hosts, until, for_seconds, leave_others: false },
    })
}

fn up(
    caller: &ApiCaller,
    hosts: Vec<HostName>,
    guest: Option<GuestRef>,
    options: &Options,
) -> Result<Command, ApiError> {
    let parsers = &caller.api.parsers;
    let now = caller.web.local_now();
    let from = options.time("from", parsers, &now)?.filter(|from| *from > now.timestamp());
    let begins = from.unwrap_or(now.timestamp()).to_zoned(now.time_zone().clone());

    Ok(Command::Up {
        hosts,
        guest,
        from,
        until: options.time("until", parsers, &begins)?,
        for_seconds: seconds(caller, options)?,
        because: options.text("because").map(str::to_owned),
        alone: options.flag("alone")?,
    })
}

fn seconds(caller: &ApiCaller, options: &Options) -> Result<Option<u64>, ApiError> {
    Ok(options.parsed("for", caller.api.parsers.duration)?.map(|length| length.as_secs()))
}

async fn execute(
    caller: &ApiCaller,
    command: Command,
    options: &Options,
) -> Result<Response, ApiError> {
    let yes = options.flag("yes")?;
    let is_preview = options.flag("preview")?;
    let wait = options.parsed("wait", caller.api.parsers.duration)?;
    if wait > Some(WAITS_AT_MOST) {
        return Err(invalid_value(
            "wait",
            &format!("a request waits {} at most", about(WAITS_AT_MOST)),
        ));
    }

    // The slot is taken first, so that a request that cannot wait changes nothing.
    let _slot = if wait.is_some() {
        Some(caller.web.state.api_waiters.try_acquire().map_err(|_| ApiError::too_many_waiting())?)
    } else {
        None
    };

    let reply = if is_preview {
        preview(caller, command).await?
    } else {
        submit(caller, command, yes).await?
    };

    let (status, commands) = match &reply {
        CommandReply::Accepted { follow, .. } => progress(caller, follow.clone(), wait).await,
        CommandReply::Preview { .. } => (StatusCode::OK, Vec::new()),
        CommandReply::Refused { .. } => (StatusCode::CONFLICT, Vec::new()),
        CommandReply::Confirm { .. } => (StatusCode::PRECONDITION_REQUIRED, Vec::new()),
    };
    Ok(json(status, &Outcome { reply, commands }))
}

async fn submit(caller: &ApiCaller, command: Command, yes: bool) -> Result<CommandReply, ApiError> {
    match caller.ask(ClientMessage::Command(command), yes).await? {
        ServerMessage::CommandReply(reply) => Ok(reply),
        other => unreachable!("a command is answered by a reply or an error: {other:?}"),
    }
}

async fn preview(caller: &ApiCaller, of: Command) -> Result<CommandReply, ApiError> {
    let command = Command::Preview { of: Box::new(of) };
    let mut reply = submit(caller, command.clone(), false).await?;
    for _ in 1..PREVIEWS {
        match &reply {
            CommandReply::Preview { effects, .. }
                if effects.iter().any(CommandPreview::unknown) =>
            {
                reply = submit(caller, command.clone(), false).await?;
            }
            _ => break,
        }
    }
    Ok(reply)
}

/// The HTTP status and the state of these commands, after waiting at most `wait` for their end.
/// Without `wait`, the status is 200 because they were accepted.
async fn progress(
    caller: &ApiCaller,
    follow: Vec<String>,
    wait: Option<Duration>,
) -> (StatusCode, Vec<CommandView>) {
    let mut tracker = CommandTracker::new(follow);
    let mut turns = caller.api.control.published.clone();
    let ended = async {
        loop {
            let published = turns.borrow_and_update().clone();
            tracker.update(&published.status);
            if tracker.unfulfilled().is_some() || wait.is_none() || turns.changed().await.is_err() {
                return;
            }
        }
    };
    // A timeout needs no handling: the tracker then still has a command under way.
    let _late = tokio::time::timeout(wait.unwrap_or(WAITS_AT_MOST), ended).await;

    let status = match tracker.unfulfilled() {
        _ if wait.is_none() => StatusCode::OK,
        Some(unfulfilled) if unfulfilled.is_empty() => StatusCode::OK,
        Some(_) => StatusCode::CONFLICT,
        None => StatusCode::SERVICE_UNAVAILABLE,
    };
    (status, tracker.commands().cloned().collect())
}
