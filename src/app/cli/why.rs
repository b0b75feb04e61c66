//! `spot why GUEST`: where a guest is, what its rule says, and what stands in its way.

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::Serialize;
use spot_messages::list;
use spot_model::{HostName, RunState};
use spot_planner::status::{
    BlockPlace, BlockView, GuestView, ImmobileGuestView, ModeCode, OperationView, OtherwiseCode,
    Problem, RunCode, StateCode, Status,
};

use super::{narrow, show, without_rule};
use crate::terminal::hints::adapt_commands;
use crate::terminal::output::{self, Console, escaped};
use crate::terminal::{Exit, OutputArgs};

/// What the status says about one guest.
#[derive(Serialize, JsonSchema)]
pub(super) struct GuestReport<'s> {
    version: u32,
    cluster: Option<&'s str>,
    at: Timestamp,
    mode: &'s ModeCode,
    guest: &'s GuestView,
    /// Its migration, if one is in progress.
    #[serde(rename = "undertakings")]
    operations: Vec<OperationView>,
    holds: Vec<BlockView>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    problems: Vec<Problem>,
    forecasts: Vec<ImmobileGuestView>,
}

/// `name` is a guest's number or its name in PVE.
pub fn guest(
    status: &Status,
    templates: &[GuestView],
    name: &str,
    format: OutputArgs,
) -> anyhow::Result<Exit> {
    let guest = find(status, &status.guests, name)
        .or_else(|unknown| find(status, templates, name).map_err(|_| unknown))?;

    let moves_it = |operation: &&OperationView| {
        operation.migrations.iter().any(|migration| migration.guest == guest.vmid)
    };
    let report = GuestReport {
        version: status.version,
        cluster: status.cluster.as_deref(),
        at: status.at,
        mode: &status.mode,
        guest,
        operations: status.operations.iter().filter(moves_it).cloned().collect(),
        holds: status
            .holds
            .iter()
            .filter(|block| block.guest == Some(guest.vmid))
            .cloned()
            .collect(),
        problems: status
            .problems
            .iter()
            .filter(|problem| problem.guest == Some(guest.vmid))
            .cloned()
            .collect(),
        forecasts: status
            .forecasts
            .iter()
            .filter(|forecast| forecast.guest == guest.vmid)
            .cloned()
            .collect(),
    };

    if format.json {
        output::json(&report)?;
    } else if templates.contains(guest) {
        let vmid = guest.vmid;
        let host = escaped(guest.host.as_str());
        output::line(&format!(
            "{vmid} is a template on {host}. It never runs, so spot neither starts nor moves it."
        ))?;
    } else {
        let console = Console::stdout(status.at).with_guest_names(status.guest_names());
        output::raw(draw(&console, status, &report).as_bytes())?;
    }
    Ok(Exit::Success)
}

fn find<'s>(status: &Status, guests: &'s [GuestView], name: &str) -> anyhow::Result<&'s GuestView> {
    if let Some(guest) = guests.iter().find(|guest| guest.vmid.to_string() == name) {
        return Ok(guest);
    }

    let named: Vec<&GuestView> = guests
        .iter()
        .filter(|guest| guest.name.iter().any(|known| known.eq_ignore_ascii_case(name)))
        .collect();
    match named[..] {
        [guest] => Ok(guest),
        [] => Err(not_found(status, name)),
        _ => anyhow::bail!(
            "several guests are named {name}; name one by its number: {}",
            list(named.iter().map(|guest| guest.vmid))
        ),
    }
}

/// The error for a `name` that belongs to neither a host nor a guest.
fn not_found(status: &Status, name: &str) -> anyhow::Error {
    let hosts = narrow::host_names(status);
    if status.quorate.is_none()
        && let Some(gap) = status.gaps.first()
    {
        anyhow::anyhow!(
            "spot knows no host called {name}, and cannot look for such a guest now: {}; try again \
             when spot sees the cluster; known hosts: {hosts}",
            escaped(gap)
        )
    } else if name.parse::<u32>().is_ok() {
        anyhow::anyhow!(
            "spot knows no guest with the number {name}; check the number in PVE, and that the API \
             token may see the guest"
        )
    } else {
        anyhow::anyhow!(
            "spot knows no host or guest called {name}; for a guest on a host that is off, try its \
             number; known hosts: {hosts}"
        )
    }
}

fn draw(console: &Console, status: &Status, report: &GuestReport<'_>) -> String {
    let guest = report.guest;
    let label = console.guest(guest.vmid);
    let host = escaped(guest.host.as_str());
    let unknown = RunCode::from(RunState::Unknown.word());
    let mut out = match &guest.status {
        RunCode::Running => format!("{label} runs on {host}."),
        state if *state == unknown => format!("{label} was last seen on {host}."),
        state => format!("{label} is {} on {host}.", escaped(state.as_str())),
    } + "\n";

    let mut lines = why_off(console, status, guest);
    lines.extend(demand(console, status, guest));
    lines.extend(learned(console, guest));
    lines.extend(placement(console, status, guest));
    // A block says more.
    if let Some(why) = guest.why_here.as_ref().filter(|_| report.holds.is_empty()) {
        lines.push(adapt_commands(&console.localised(&escaped(why))));
    }
    for line in lines {
        out += &console.paragraph("  ", "    ", &line);
    }
    out += &show::never_idle(console, status, |other| other.vmid == guest.vmid);
    out += &show::unreadable_histories(console, status, |other| other.vmid == guest.vmid);

    let problems: Vec<_> = report.problems.iter().filter(|problem| !problem.accepted).collect();
    let blocks: Vec<_> = report
        .holds
        .iter()
        .filter(|block| block.place(None, &problems) != BlockPlace::Problems)
        .cloned()
        .collect();
    let remedies: String = report
        .forecasts
        .iter()
        .filter(|forecast| !status.reports_staying(forecast.guest))
        .filter_map(|forecast| forecast.remedy.as_deref())
        .map(|remedy| show::remedy_line(console, &remedy.into()))
        .collect();

    out + &show::in_progress(console, &report.operations, &[])
        + &show::problems_to_accept(console, &report.problems)
        + &show::blocks(console, &blocks)
        + &show::forecasts(console, &report.forecasts, &status.guests)
        + &remedies
}

/// Why the guest is off, and how to start it. Empty if it runs.
fn why_off(console: &Console, status: &Status, guest: &GuestView) -> Vec<String> {
    if let Some(stop) = guest.stop_record.as_ref().filter(|stop| stop.out_of_reach) {
        return vec![format!(
            "Its host has been out of reach since {}, so it may still be running. If it has \
             stopped, spot starts it again when the host is back.",
            console.when(stop.since)
        )];
    }

    let mut lines = Vec::new();
    if let Some(stop) = &guest.stop_record {
        let how = show::how_stopped(stop.how);
        let since = console.when(stop.since);
        lines.push(format!("It has been off since {since} ({how})."));
        lines.extend(stop.why.as_deref().map(escaped));
    } else if let Some(since) = guest.left_off {
        lines.push(format!(
            "It has been off since {}. It was stopped manually or shut itself down, so it stays \
             off.",
            console.when(since)
        ));
    } else if guest.is_stopped() && guest.asked.is_none() {
        lines.push("spot has not seen it run, or it only ran for a request.".to_owned());
    }

    if !lines.is_empty() && guest.asked.is_none() {
        lines.push(adapt_commands(&how_to_start(status, guest)));
    }
    lines
}

/// The command that starts the guest, after the end of a drain if the guest cannot leave that host.
fn how_to_start(status: &Status, guest: &GuestView) -> String {
    let view = |name: &HostName| status.hosts.iter().find(|host| host.name == *name);
    let is_drained = |name: &HostName| view(name).is_some_and(|host| host.draining);
    let may_leave = view(&guest.host).is_some_and(|host| host.state == StateCode::On)
        && guest
            .rule
            .as_ref()
            .is_some_and(|rule| !rule.pinned && !rule.prefer.iter().all(is_drained));

    let command = format!("`spot up --guest {}`", guest.vmid);
    if is_drained(&guest.host) && !may_leave {
        let host = escaped(guest.host.as_str());
        format!("{host} is drained. After `spot undrain {host}`, {command} starts it.")
    } else {
        format!("{command} starts it now.")
    }
}

/// The use, leases, other guests and doors that need the guest, and the guests that it needs.
fn demand(console: &Console, status: &Status, guest: &GuestView) -> Vec<String> {
    let mut lines = Vec::new();
    if let Some(in_use) = guest.in_use {
        let evidence = in_use.evidence().map_or(String::new(), |evidence| format!(": {evidence}"));
        lines.push(match in_use.over_at {
            Some(until) => format!(
                "It was in use a moment ago{evidence}. That use is over at {}, unless it goes on.",
                console.when(until)
            ),
            None => format!("It is in use{evidence}."),
        });
        lines.extend(guest.use_signs().map(|signs| escaped(&signs)));
        if let Some(limit) = in_use.limit {
            lines.push(format!(
                "spot waits for the guest to become idle, until {} at the latest.",
                console.when(limit)
            ));
        } else if in_use.awaited {
            lines.push("spot waits for the guest to become idle.".to_owned());
        }
    }

    for host in &status.hosts {
        for lease in host.leases.iter().filter(|lease| lease.guest == Some(guest.vmid)) {
            let until =
                lease.until.map_or(String::new(), |at| format!(" until {}", console.when(at)));
            let by = console.localised(&escaped(&lease.by));
            let host = escaped(host.name.as_str());
            lines.push(format!("{by} has requested it on {host}{until}."));
        }
    }

    if !guest.needs.is_empty() || !guest.needs_hosts.is_empty() {
        let guests = guest.needs.iter().map(|vmid| console.guest(*vmid).to_string());
        let needed = list(guests.chain(guest.needs_hosts.iter().map(ToString::to_string)));
        lines.push(format!("It needs {needed}, which spot starts before it."));
    }
    if !guest.needed_by.is_empty() {
        let guests = list(guest.needed_by.iter().map(|vmid| console.guest(*vmid)));
        lines.push(format!("It is needed by {guests}, so spot does not interrupt it."));
    }

    lines.extend(
        status
            .doors
            .iter()
            .filter(|door| door.guest == Some(guest.vmid))
            .flat_map(|door| [vec![door.describe()], door.describe_address()].concat())
            .map(|sentence| console.localised(&escaped(&sentence)) + "."),
    );
    lines
}

/// The idle load that `spot learn` has set. The thresholds of a guest in use are named with that use.
fn learned(console: &Console, guest: &GuestView) -> Vec<String> {
    let Some(learned) = &guest.learned else { return Vec::new() };
    let (load, at) = (escaped(&learned.load), console.when(learned.at));
    let by = console.localised(&escaped(&learned.by));
    let forget = adapt_commands(&format!("`spot learn {} --forget`", guest.vmid));

    let busy_from = learned.busy_from.as_ref().filter(|_| guest.in_use.is_none());
    let mut lines =
        vec![format!("Its idle load is {load}, as set by {by} at {at}. {forget} takes that back.")];
    lines.extend(busy_from.map(|load| format!("It counts as in use from {}.", escaped(load))));
    lines
}

/// The guest's rule, then the states of the hosts that it prefers to its present one, and of that
/// one.
fn placement(console: &Console, status: &Status, guest: &GuestView) -> Vec<String> {
    let mut lines = Vec::new();
    let mut prefer: &[HostName] = &[];
    match &guest.rule {
        // Without an observation it is unknown which rule matches.
        None if status.quorate.is_none() => {}
        None => lines.extend(without_rule::explain(console, status, guest)),
        Some(rule) => {
            if rule.pinned {
                lines.push("Its rule pins it, so it is never moved.".to_owned());
            } else if !rule.prefer.is_empty() {
                prefer = &rule.prefer;
                let hosts = prefer.iter().map(HostName::as_str).collect::<Vec<_>>().join(", then ");
                lines.push(format!("Its rule prefers {}.", escaped(&hosts)));
            }

            // The forecast for a guest that prefers no host says the same, and why.
            let has_forecast = status.forecasts.iter().any(|forecast| forecast.guest == guest.vmid);
            if !prefer.is_empty() || !has_forecast {
                lines.extend(otherwise_sentence(&rule.otherwise, !prefer.is_empty()));
            }
        }
    }

    lines.extend(
        prefer
            .iter()
            .take_while(|host| **host != guest.host)
            .chain([&guest.host])
            .filter_map(|name| status.hosts.iter().find(|host| host.name == *name))
            .map(|host| show::host_briefly(console, host, &status.mode)),
    );
    lines
}

/// What a rule's `otherwise` does to the guest; `None` for a value that this version does not know.
fn otherwise_sentence(otherwise: &OtherwiseCode, prefers_hosts: bool) -> Option<String> {
    let then = match otherwise {
        OtherwiseCode::Migrate => "it moves to any other host",
        OtherwiseCode::Hibernate => "it is hibernated",
        OtherwiseCode::ShutDown => "it is shut down",
        OtherwiseCode::KeepAwake => "it keeps that host on",
        OtherwiseCode::Other(_) => return None,
    };
    let unless = if prefers_hosts { " and no preferred host can take it" } else { "" };
    Some(format!("If its host is due to turn off{unless}, {then}."))
}
