//! `spot why GUEST`: where a guest is, what its rule says, and what stands in its way.

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::Serialize;
use spot_messages::list;
use spot_model::{HostName, RunState};
use spot_planner::status::{
    BlockView, ForecastView, GuestView, ModeCode, OperationView, OtherwiseCode, Problem, RunCode,
    Status,
};

use super::{narrow, show};
use crate::terminal::hints::adapt_commands;
use crate::terminal::output::{self, Console, plain};
use crate::terminal::{Exit, OutputArgs};

/// What the status says about one guest.
#[derive(Serialize, JsonSchema)]
pub(super) struct GuestReport<'s> {
    version: u32,
    cluster: Option<&'s str>,
    at: Timestamp,
    mode: &'s ModeCode,
    guest: &'s GuestView,
    /// Its migration, if one is under way.
    #[serde(rename = "undertakings")]
    operations: Vec<OperationView>,
    holds: Vec<BlockView>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    problems: Vec<Problem>,
    forecasts: Vec<ForecastView>,
}

/// `name` is a guest's number or its name in PVE.
pub fn guest(
    status: &Status,
    templates: &[GuestView],
    name: &str,
    form: OutputArgs,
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
    if form.json {
        output::json(&report)?;
    } else if templates.contains(guest) {
        let vmid = guest.vmid;
        let host = plain(guest.host.as_str());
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
    let numbered = guests.iter().find(|guest| guest.vmid.to_string() == name);
    let named =
        |guest: &&GuestView| guest.name.iter().any(|known| known.eq_ignore_ascii_case(name));
    let named: Vec<&GuestView> = guests.iter().filter(named).collect();
    let (why, remedy) = match (numbered, named.as_slice()) {
        (Some(guest), _) | (None, &[guest]) => return Ok(guest),
        (None, []) => {
            let known = narrow::host_names(status);
            match status.gaps.first() {
                Some(why) if status.quorate.is_none() => (
                    format!(
                        "spot knows no host called {name}, and cannot look for such a guest now: \
                         {}",
                        plain(why)
                    ),
                    format!("try again when spot sees the cluster; known hosts: {known}"),
                ),
                _ if name.parse::<u32>().is_ok() => (
                    format!("spot knows no guest with the number {name}"),
                    "check the number in PVE, and that the API token may see the guest".to_owned(),
                ),
                _ => (
                    format!("spot knows no host or guest called {name}"),
                    format!(
                        "for a guest on a host that is off, try its number; known hosts: {known}"
                    ),
                ),
            }
        }
        (None, all) => (
            format!("several guests are named {name}"),
            format!("name one by its number: {}", list(all.iter().map(|guest| guest.vmid))),
        ),
    };
    anyhow::bail!("{why}; {remedy}")
}

fn draw(console: &Console, status: &Status, report: &GuestReport<'_>) -> String {
    let guest = report.guest;
    let label = console.guest(guest.vmid);
    let host = plain(guest.host.as_str());
    let unseen = RunCode::from(RunState::Unknown.word());
    let mut out = match &guest.status {
        RunCode::Running => format!("{label} runs on {host}."),
        state if *state == unseen => format!("{label} was last seen on {host}."),
        state => format!("{label} is {} on {host}.", plain(state.as_str())),
    } + "\n";
    for line in causes(console, status, guest).into_iter().chain(placement(console, status, guest))
    {
        out += &format!("{}\n", console.wrapped("  ", "    ", &line));
    }
    out + &show::under_way(console, &report.operations)
        + &show::held(console, &report.holds)
        + &show::acceptable(console, &report.problems)
        + &show::ahead(console, &report.forecasts)
}

/// Why it is off, and who needs it.
fn causes(console: &Console, status: &Status, guest: &GuestView) -> Vec<String> {
    let mut lines = Vec::new();
    if let Some(away) = &guest.stop_record {
        let how = show::how_stopped(away.how);
        let since = console.when(away.since);
        lines.push(format!("It has been off since {since}: {how}."));
        lines.extend(away.why.as_deref().map(plain));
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
        lines.push(adapt_commands(&format!("`spot up --guest {}` starts it now.", guest.vmid)));
    }
    if let Some(in_use) = guest.in_use {
        lines.push(match in_use.over_at {
            Some(until) => format!(
                "It was in use a moment ago, and counts as in use until {}.",
                console.when(until)
            ),
            None => "It is in use.".to_owned(),
        });
        lines.extend(guest.use_signs().map(|signs| plain(&signs)));
        if let Some(limit) = in_use.limit {
            lines.push(format!(
                "spot waits for the guest to become idle, until {} at the latest.",
                console.when(limit)
            ));
        }
    }
    for host in &status.hosts {
        for lease in host.leases.iter().filter(|lease| lease.guest == Some(guest.vmid)) {
            let until =
                lease.until.map_or(String::new(), |at| format!(" until {}", console.when(at)));
            let by = console.localised(&plain(&lease.by));
            let host = plain(host.name.as_str());
            lines.push(format!("{by} has a lease for it on {host}{until}."));
        }
    }
    if !guest.needs.is_empty() {
        let guests = list(guest.needs.iter().map(|vmid| console.guest(*vmid)));
        lines.push(format!("It needs {guests}, which spot starts before it."));
    }
    if !guest.needed_by.is_empty() {
        let guests = list(guest.needed_by.iter().map(|vmid| console.guest(*vmid)));
        lines.push(format!("It is needed by {guests}, so spot does not interrupt it."));
    }
    let doors = status.doors.iter().filter(|door| door.guest == Some(guest.vmid));
    let sentences =
        doors.flat_map(|door| [vec![door.describe()], door.describe_address()].concat());
    lines.extend(sentences.map(|sentence| console.localised(&plain(&sentence))));
    lines
}

/// Its rule, and the state of its own host and of those that it would prefer to it.
fn placement(console: &Console, status: &Status, guest: &GuestView) -> Vec<String> {
    let mut lines = Vec::new();
    let mut prefer: &[HostName] = &[];
    match &guest.rule {
        // Without an observation it is unknown which rule matches.
        None if status.quorate.is_none() => {}
        None => lines.push("No rule of the policies matches it.".to_owned()),
        Some(rule) => {
            if rule.pinned {
                lines.push("Its rule pins it, so it is never moved.".to_owned());
            } else if !rule.prefer.is_empty() {
                prefer = &rule.prefer;
                let hosts = Vec::from_iter(prefer.iter().map(HostName::as_str)).join(", then ");
                lines.push(format!("Its rule prefers {}.", plain(&hosts)));
            }
            lines.extend(match rule.otherwise {
                OtherwiseCode::Migrate => Some(
                    "If its host goes off and no preferred host is on, it moves to any other."
                        .to_owned(),
                ),
                OtherwiseCode::Hibernate => Some(
                    "If its host goes off and no preferred host takes it, it is hibernated."
                        .to_owned(),
                ),
                OtherwiseCode::ShutDown => Some(
                    "If its host goes off and no preferred host takes it, it is shut down."
                        .to_owned(),
                ),
                OtherwiseCode::KeepAwake => Some(
                    "As long as it cannot move to a preferred host, it keeps its present host on."
                        .to_owned(),
                ),
                OtherwiseCode::Other(_) => None,
            });
        }
    }
    let names = prefer.iter().take_while(|host| **host != guest.host).chain([&guest.host]);
    let hosts = names.filter_map(|name| status.hosts.iter().find(|host| host.name == *name));
    lines.extend(hosts.map(|host| show::host_briefly(console, host)));
    lines
}
