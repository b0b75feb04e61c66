//! Answers a wrong guess at the command line with the command that was meant. Nothing is carried
//! out on the strength of a guess.

mod times;
mod typed_line;

use std::ffi::OsString;

use clap::error::{ContextKind, ContextValue, ErrorKind};
use jiff::tz::TimeZone;
use spot_planner::status::{HostView, Status, typed_time};
use spot_remote::control::Query;
use times::Correction;
use typed_line::{PLACEHOLDER, TypedLine};

use super::{ClusterCommand, DrainArgs};
use crate::client::target::Target;
use crate::terminal::{Exit, output};
use crate::{check, client};

/// A usage error with a tip, if a time stands where the command has no place for one, or a value
/// was taken for an option.
pub fn with_tip(mut error: clap::Error, typed: &[OsString]) -> clap::Error {
    let Some(line) = TypedLine::read(typed) else { return error };
    let corrected = times::correct(&line, &[]).map(|correction| correction.command);
    // clap proposes to write `--` before such a value, which ends the options instead.
    let is_unknown_option = error.kind() == ErrorKind::UnknownArgument;
    let joined = if is_unknown_option { line.option_with_dashed_value } else { None };

    if let Some(meant) = corrected.or(joined) {
        let tip = format!("did you mean `{meant}`?");
        error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![tip.into()]));
    }
    error
}

/// For `spot undo --all`: arguments that the grammar accepts, so that the command gets as far as
/// [`refuse`].
pub fn without_all(typed: &[OsString]) -> Option<Vec<OsString>> {
    TypedLine::read(typed).filter(TypedLine::undoes_all)?;
    let replaced =
        |word: &OsString| if word == "--all" { PLACEHOLDER.into() } else { word.clone() };
    Some(typed.iter().map(replaced).collect())
}

/// Refuses a command that the grammar accepts, but that is a wrong guess. `None` if it is none.
pub async fn refuse(
    typed: &[OsString],
    service: Target<'_>,
    command: &ClusterCommand,
) -> anyhow::Result<Option<Exit>> {
    let Some(line) = TypedLine::read(typed) else { return Ok(None) };
    if line.undoes_all() {
        let status = client::query_service::<Status>(service, Query::Status).await?;
        let zone = service.zone().unwrap_or_else(TimeZone::system);
        let advice = hosts_to_list(&line, status.as_ref(), &zone);
        anyhow::bail!("`spot {}` has no --all. {advice}", line.command);
    }

    // These two also take the name of a host that is no longer known.
    let takes_any_name =
        matches!(command, ClusterCommand::Undrain(_) | ClusterCommand::Unfreeze(_));
    if takes_any_name || times::correct(&line, &[]).is_none() {
        return Ok(None);
    }

    // A host or a guest may well be called `sun`.
    let Some(names) = known_names(service).await else { return Ok(None) };
    let Some(Correction { word, command: meant }) = times::correct(&line, &names) else {
        return Ok(None);
    };

    let message = format!("There is no host \"{word}\". Did you mean `{meant}`?");
    if is_unknown_host_an_error(command) {
        anyhow::bail!(message);
    }
    output::remark(&output::escaped(&message));
    Ok(Some(Exit::Failure))
}

/// Whether an unknown host makes this command exit with 2. The service refuses the others, with 1.
fn is_unknown_host_an_error(command: &ClusterCommand) -> bool {
    match command {
        ClusterCommand::Status(_) | ClusterCommand::Why(_) => true,
        ClusterCommand::Drain(DrainArgs { hosts, program, .. }) => {
            hosts.len() > 1 && program.is_empty()
        }
        _ => false,
    }
}

/// The names of all hosts and guests; `None` if the hosts are not known.
async fn known_names(service: Target<'_>) -> Option<Vec<String>> {
    let Some(mut status) = client::query_service::<Status>(service, Query::Status).await.ok()?
    else {
        let policy = check::current_policy(service.config()?).ok()?;
        let hosts = policy.hosts().iter();
        return Some(
            hosts.flat_map(|(name, host)| [name.to_string(), host.node.clone()]).collect(),
        );
    };

    client::add_stopped_guests(service, &mut status).await.ok()?;
    let hosts = status.hosts.iter().map(|host| host.name.to_string());
    let nodes = status.hosts.iter().filter_map(|host| host.node.clone());
    let guests = status.guests.iter().filter_map(|guest| guest.name.clone());
    (!status.hosts.is_empty()).then(|| hosts.chain(nodes).chain(guests).collect())
}

/// The sentence that gives `line` with the hosts that have something to take back.
fn hosts_to_list(line: &TypedLine, status: Option<&Status>, zone: &TimeZone) -> String {
    let sentence = |hosts: Vec<String>, options: &[String]| {
        let command = line.rewritten(&line.command, &[&hosts, options].concat());
        format!("List the hosts: `{}`", typed_line::for_shell(&command))
    };
    let typed_from: Vec<_> = line
        .words
        .iter()
        .skip_while(|word| word.text != "--from")
        .take(2)
        .map(|word| word.text.clone())
        .collect();
    let Some(status) = status else { return sentence(vec![PLACEHOLDER.into(); 2], &typed_from) };

    let hosts_that = |has_something: &dyn Fn(&HostView) -> bool| -> Vec<String> {
        let hosts = status.hosts.iter().filter(|host| has_something(host));
        hosts.map(|host| host.name.to_string()).collect()
    };
    let bookings = |host: &HostView| status.booking_beginnings(&host.name);
    let commanded =
        hosts_that(&|host| host.draining || host.testing_wake || !host.leases.is_empty());
    if typed_from.is_empty() && !commanded.is_empty() {
        return sentence(commanded, &[]);
    }

    match status.hosts.iter().flat_map(bookings).min() {
        None if typed_from.is_empty() => "No host has a command to take back.".to_owned(),
        None => "No host has a booking.".to_owned(),
        Some(first) if typed_from.is_empty() => {
            let from = ["--from".to_owned(), typed_time(first, Some(zone))];
            sentence(hosts_that(&|host| bookings(host).contains(&first)), &from)
        }
        Some(_) => sentence(hosts_that(&|host| !bookings(host).is_empty()), &typed_from),
    }
}

#[cfg(test)]
mod tests {
    use crate::cli::read_arguments;

    #[test]
    fn a_value_with_a_leading_dash_is_accepted_or_gets_a_tip_that_works() {
        let read = |words: &[&str]| {
            read_arguments(&words.iter().map(Into::into).collect::<Vec<_>>()).map(drop)
        };
        assert!(read(&["spot", "up", "host3", "--because", "-20 C outside"]).is_ok());

        let error =
            read(&["spot", "up", "host3", "--config", "-a b.yaml"]).unwrap_err().to_string();
        assert!(error.contains("`--config='-a b.yaml'`") && !error.contains("'-- -"), "{error}");
        assert!(read(&["spot", "up", "host3", "--config=-a b.yaml"]).is_ok());
    }
}
