//! Asks a machine to shut down: by a URL, by a program, or through the API of a backup server.

use std::path::Path;
use std::time::Duration;

use spot_backend::link::{MachineLink, Program, ProgramOutput};
use spot_model::HostName;
use spot_model::request::RequestResult;

use super::setup::{MachineConfig, MachineProbe, PowerAction};
use super::{pbs, web};
use crate::explanation;
use crate::request_log::{exit_code, logged};

/// Without an answer by then the request is ambiguous.
const REQUEST_LIMIT: Duration = Duration::from_secs(10);
/// How `ssh` ends after any error of its own. One of them is that the other side closes the
/// connection, as a machine does that shuts down.
const SSH_ERROR: i32 = 255;
/// With these words `ssh` ends before it has run anything.
const SSH_NEVER_BEGAN: [&str; 10] = [
    "Host key verification failed",
    "Permission denied",
    "connect to host",
    "Could not resolve",
    "Unable to negotiate",
    "kex_exchange_identification",
    "during banner exchange",
    "Bad owner or permissions",
    "configuration option",
    "open user config file",
];
/// The options of `ssh` that take a value.
const SSH_VALUED: &str = "BbcDEeFIiJLlmOoPpQRSWw";
/// What [`try_login`] has `ssh` print once it is logged in.
const LOGGED_IN: &str = "logged-in";

/// A request that did not arrive counts as refused: it would not arrive in the next turn either,
/// and its cause has to be shown.
pub(super) async fn shut_down(
    link: &impl MachineLink,
    name: &HostName,
    machine: &MachineConfig,
) -> Result<(), RequestResult> {
    let result = match (&machine.off, &machine.probe) {
        (Some(PowerAction::Url(url)), _) => {
            web::request(link, url.call(name.as_str(), REQUEST_LIMIT)).await
        }
        (Some(PowerAction::Run(words)), _) => {
            by_program(link, name.as_str(), words, vec![("SPOT_HOST", name.to_string())]).await
        }
        (None, MachineProbe::Pbs(api)) => {
            pbs::shut_down(link, name.as_str(), api, REQUEST_LIMIT).await
        }
        (None, MachineProbe::Tcp(_) | MachineProbe::Url(_)) => {
            Err(RequestResult::Refused { sentence: format!("spot.yaml names no `off` for {name}") })
        }
    };

    result.map_err(|result| match result {
        RequestResult::Undelivered { sentence } => RequestResult::Refused { sentence },
        other => other,
    })
}

pub(super) async fn by_program(
    link: &impl MachineLink,
    name: &str,
    words: &[String],
    environment: Vec<(&'static str, String)>,
) -> Result<(), RequestResult> {
    let running = link.run(Program { words: words.to_vec(), environment, limit: REQUEST_LIMIT });
    let (program, arguments) =
        words.split_first().map_or(("", words), |(first, rest)| (first, rest));
    let ran = logged("device", name, running, exit_code).await.map_err(web::unanswered)?;

    let sentence = failure(program, arguments, &ran);
    let never_began = SSH_NEVER_BEGAN.iter().any(|words| ran.complaint.contains(words));
    match ran.code {
        Some(0) => Ok(()),
        Some(SSH_ERROR) | None if !never_began => Err(RequestResult::Ambiguous { sentence }),
        Some(_) | None => Err(RequestResult::Refused { sentence }),
    }
}

/// How a program failed. Its `arguments` may contain a secret, which it may repeat.
pub(super) fn failure(program: &str, arguments: &[String], ran: &ProgramOutput) -> String {
    let end = ran.code.map_or("was killed".to_owned(), |code| format!("ended with {code}"));
    let arguments: Vec<_> = arguments.iter().map(String::as_str).collect();
    let complaint = explanation::without_secrets(&ran.complaint, &arguments);
    let colon = if complaint.is_empty() { "" } else { ": " };
    format!("{program} {end}{colon}{complaint}")
}

/// If `words` run `ssh`: the program, its options and the destination, without the command.
pub fn ssh_login(words: &[String]) -> Option<&[String]> {
    if Path::new(words.first()?).file_name()? != "ssh" {
        return None;
    }

    let mut end = 1;
    let mut has_destination = false;
    while let Some(word) = words.get(end) {
        end += match word.strip_prefix('-') {
            Some(letters) if value_is_next_word(letters) => 2,
            Some(_) => 1,
            None if has_destination => break,
            None => {
                has_destination = true;
                1
            }
        };
    }

    if has_destination { words.get(..end) } else { None }
}

/// Whether a group of `ssh` options ends with the first one that takes a value: `-qi KEY`, unlike
/// `-p22`.
fn value_is_next_word(letters: &str) -> bool {
    letters.find(|letter| SSH_VALUED.contains(letter)) == letters.len().checked_sub(1)
}

/// Logs in and opens no session, so that not even a command that is forced for the key runs.
/// `as_user` is a program and its arguments that change to another user, or empty.
pub async fn try_login(
    link: &impl MachineLink,
    name: &str,
    as_user: &[String],
    login: &[String],
) -> Result<(), String> {
    let Some((ssh, arguments)) = login.split_first() else { return Ok(()) };

    // `ssh` runs its local command right after the login, as a child of its own.
    let end = format!("-oLocalCommand=echo {LOGGED_IN}; kill $PPID");
    let ssh_command =
        [ssh, "-N", "-oBatchMode=yes", "-oControlPath=none", "-oPermitLocalCommand=yes", &end];
    let words = as_user
        .iter()
        .cloned()
        .chain(ssh_command.map(str::to_owned))
        .chain(arguments.to_vec())
        .collect();
    // The service has no agent, whatever the user who runs this has.
    let environment = vec![("SSH_AUTH_SOCK", String::new())];

    let running = link.run(Program { words, environment, limit: REQUEST_LIMIT });
    let logged_in = async {
        let ran = running.await.map_err(|fault| fault.to_string())?;
        if ran.output.contains(LOGGED_IN) { Ok(()) } else { Err(failure(ssh, arguments, &ran)) }
    };
    logged("device", name, logged_in, |()| "logged in".to_owned()).await
}
