//! The commands that change something: `up`, `down`, `skip`, `undo`, `drain`, `undrain`,
//! `release`, `freeze`, `unfreeze` and `test-wake`.

use anyhow::Context;
use jiff::Timestamp;
use jiff::tz::TimeZone;
use spot_messages::list;
use spot_model::HostName;
use spot_planner::status::{NextSwitch, Status, whole_day};
use spot_remote::control::Query;
use spot_service::{Command, CommandReply};

use super::{
    Cli, DownArgs, LeaseArgs, SkipArgs, UndoArgs, UpArgs, Wait, down_all, show, without_service,
};
use crate::client;
use crate::client::command::{Consent, confirm_and_submit, follow, print_reply_for, submit};
use crate::client::target::Target;
use crate::terminal::{Exit, output, parse};

/// The beginning and the end of a lease, in the form that the service accepts.
struct LeaseTerm {
    from: Option<Timestamp>,
    until: Option<Timestamp>,
    for_seconds: Option<u64>,
}

/// A time of day is in the time zone of the policies, as in `spot agenda`, because the machine of
/// `spot` is often in UTC. The end is the first such time after the beginning.
fn lease_term(
    service: Target<'_>,
    from: Option<&String>,
    lease: &LeaseArgs,
) -> anyhow::Result<LeaseTerm> {
    // Finding the zone may mean reading the policies, so it is skipped if no time was typed.
    let has_times = from.is_some() || lease.until.is_some();
    let policy_zone = if has_times { service.zone() } else { None };
    let zone = policy_zone.unwrap_or_else(TimeZone::system);

    let parse_and_echo = |flag: &str, text: &String, after: Timestamp| {
        let at =
            parse::time(flag, text, &after.to_zoned(zone.clone())).map_err(anyhow::Error::msg)?;
        // The reply has the time, but not the zone, which the user may not expect.
        if zone.to_offset(at) != TimeZone::system().to_offset(at) {
            let local = at.to_zoned(zone.clone()).strftime("%a %Y-%m-%d %H:%M");
            let zone = zone.iana_name().unwrap_or("the time zone of the policy");
            output::remark(&format!("{flag} {local} ({zone})"));
        }
        anyhow::Ok(at)
    };

    let now = crate::now();
    let from = from.map(|text| parse_and_echo("from", text, now)).transpose()?;
    // A beginning that is not in the future means at once, which is no booking.
    let from = from.filter(|from| *from > now);
    let until = lease
        .until
        .as_ref()
        .map(|text| parse_and_echo("until", text, from.unwrap_or(now)))
        .transpose()?;
    let for_seconds = lease.length.map(|length| length.as_secs());
    Ok(LeaseTerm { from, until, for_seconds })
}

pub fn up(service: Target<'_>, args: &UpArgs, hosts: Vec<HostName>) -> anyhow::Result<Command> {
    let LeaseTerm { from, until, for_seconds } =
        lease_term(service, args.from.as_ref(), &args.lease)?;
    Ok(Command::Up {
        hosts,
        guest: args.guest.clone(),
        from,
        until,
        for_seconds,
        because: args.because.clone(),
        alone: args.alone,
    })
}

pub fn down(service: Target<'_>, args: &DownArgs) -> anyhow::Result<Command> {
    if let Some(guest) = args.guest.clone() {
        return Ok(Command::StopGuest { guest });
    }

    let LeaseTerm { from, until, for_seconds } =
        lease_term(service, args.from.as_ref(), &args.lease)?;
    let hosts = args.hosts.clone();
    Ok(match args.from {
        Some(_) => {
            Command::BookOff { hosts, from: from.unwrap_or_else(crate::now), until, for_seconds }
        }
        None => Command::Down { hosts, until, for_seconds, leave_others: false },
    })
}

pub fn skip(service: Target<'_>, args: &SkipArgs) -> anyhow::Result<Command> {
    let times_of = |day| {
        let zone = service.zone().unwrap_or_else(TimeZone::system);
        parse::TypedTime::WholeDay(day)
            .within(&zone)
            .and_then(|midnight| whole_day(&midnight.to_zoned(zone)))
            .context("that day is out of range; name one within the next year")
    };
    Ok(Command::Skip { host: args.host.clone(), day: args.day.map(times_of).transpose()? })
}

/// `spot undo` and `spot release`: sends `command_for` each host, or with `--from` cancels its
/// booking. After a refusal for one host, the other hosts are still tried.
pub async fn undo_each_host(
    cli: &Cli,
    service: Target<'_>,
    args: &UndoArgs,
    command_for: fn(HostName) -> Command,
) -> anyhow::Result<Exit> {
    let has_several_hosts = args.hosts.len() > 1;
    let hosts = if has_several_hosts {
        servers_first(service, &args.hosts).await?
    } else {
        args.hosts.clone()
    };

    let mut exit = Exit::Success;
    for (index, host) in hosts.iter().enumerate() {
        let undone = async {
            let command = match &args.from {
                Some(text) => cancellation(service, host, text).await?,
                None => command_for(host.clone()),
            };
            let subject = has_several_hosts.then_some(host);
            execute_for(cli, service, command, Wait::No, subject).await
        };

        match undone.await {
            Ok(Exit::Success) => {}
            Ok(_) => exit = Exit::Failure,
            Err(error) if has_several_hosts => {
                return Err(error.context(format!("not done for {}", list(&hosts[index..]))));
            }
            Err(error) => return Err(error),
        }
    }
    Ok(exit)
}

/// The service acts on each command at once. A host whose command came before that of its NAS would
/// therefore be woken without the NAS.
async fn servers_first(service: Target<'_>, hosts: &[HostName]) -> anyhow::Result<Vec<HostName>> {
    let order: Vec<HostName> =
        client::query_service(service, Query::WakeOrder).await?.unwrap_or_default();

    let mut hosts = hosts.to_vec();
    hosts.sort_by_key(|host| order.iter().position(|other| other == host).unwrap_or(usize::MAX));
    Ok(hosts)
}

/// The command that cancels the booking of `host` which begins at the time in `text`.
async fn cancellation(service: Target<'_>, host: &HostName, text: &str) -> anyhow::Result<Command> {
    let now = crate::now().to_zoned(service.zone().unwrap_or_else(TimeZone::system));
    let from = parse::booking(text, &now, &booking_beginnings(service, host).await?)
        .map_err(anyhow::Error::msg)?;
    Ok(Command::CancelBooking { host: host.clone(), from, key: None })
}

/// When the bookings of `host` begin.
async fn booking_beginnings(
    service: Target<'_>,
    host: &HostName,
) -> anyhow::Result<Vec<Timestamp>> {
    let status = client::query_service::<Status>(service, Query::Status).await?;
    Ok(status.map(|status| status.booking_beginnings(host)).unwrap_or_default())
}

/// Sends the command to the service, or carries it out in this process if no service runs.
pub(super) async fn execute(
    cli: &Cli,
    service: Target<'_>,
    command: Command,
    wait: Wait,
) -> anyhow::Result<Exit> {
    execute_for(cli, service, command, wait, None).await
}

/// Like [`execute`]. With a `subject`, the reply is one of several, and begins with that host and
/// the outcome.
async fn execute_for(
    cli: &Cli,
    service: Target<'_>,
    mut command: Command,
    wait: Wait,
    subject: Option<&HostName>,
) -> anyhow::Result<Exit> {
    if client::connect_service(service).await?.is_none() {
        if let Some((sentence, remedy)) = client::unresponsive_service(service) {
            anyhow::bail!("{sentence}; {remedy}");
        }
        return without_service::execute(cli, command, wait).await;
    }

    if let Some(hosts) = down_all::unnamed_hosts(&mut command) {
        let status = client::query_service::<Status>(service, Query::Status).await?;
        *hosts = down_all::choose_hosts(&status.context("the service has stopped meanwhile")?)?;
        if hosts.is_empty() {
            return Ok(Exit::Success);
        }
    }

    let submit =
        async |command: Command, confirmed: bool| submit(service, command, confirmed).await;
    let may_go_off = match &command {
        Command::Down { hosts, .. } => hosts.clone(),
        Command::Undo { host } | Command::Release { host } => vec![host.clone()],
        _ => Vec::new(),
    };
    let submitted = confirm_and_submit(command, Consent::from_yes_flag(cli.yes), submit).await?;

    let is_followed = wait == Wait::UntilDone
        && !submitted.other_leases_remain
        && matches!(&submitted.reply, CommandReply::Accepted { follow, .. } if !follow.is_empty());
    let printed = match subject {
        Some(host) => print_reply_for(host, &submitted.reply)?,
        None => submitted.print(is_followed)?,
    };
    if printed == Exit::Failure {
        return Ok(Exit::Failure);
    }
    if submitted.other_leases_remain {
        output::remark(
            "Not done yet: spot waits until the requests of others have ended. To end them now, \
             repeat the command with --yes.",
        );
        return Ok(Exit::Failure);
    }

    let exit = match submitted.reply {
        CommandReply::Accepted { follow, .. } if is_followed => {
            self::follow(service, follow).await?
        }
        _ => Exit::Success,
    };
    print_power_offs(service, &may_go_off).await?;
    Ok(exit)
}

/// Says when those of the `hosts` that stay on for now will turn off.
async fn print_power_offs(service: Target<'_>, hosts: &[HostName]) -> anyhow::Result<()> {
    if hosts.is_empty() {
        return Ok(());
    }
    // The command has its result already, so a failed query must not change the exit code.
    let Ok(Some(status)) = client::query_service::<Status>(service, Query::Status).await else {
        return Ok(());
    };

    let console = output::Console::stdout(status.at);
    for host in status.hosts.iter().filter(|host| hosts.contains(&host.name)) {
        let name = output::escaped(host.name.as_str());
        if matches!(host.next_switch, Some(NextSwitch::Off { .. }))
            && let Some(sentence) = show::next_switch_sentence(&console, host, &status.mode, &name)
        {
            output::line(&sentence)?;
        }
    }
    Ok(())
}
