//! The debug log of each poll and of each ruling of the safety check. The crates that decide are
//! pure, so the service logs for them.

use std::collections::BTreeSet;

use spot_gate::{Bounds, Refusal, Ruling};
use spot_model::operation::Operation;
use spot_model::request::{Move, Request};
use spot_model::{HostName, Observation};
use spot_planner::status::escaped;
use tracing::Level;

pub(super) fn poll(seen: &Observation) {
    if !tracing::enabled!(Level::DEBUG) {
        return;
    }

    let mut parts = vec![match &seen.seen_from {
        Some(host) => format!("read from {host}"),
        None => "no host was read".to_owned(),
    }];
    if let Some(quorate) = seen.quorate {
        let members: Vec<_> = seen.members().iter().map(ToString::to_string).collect();
        parts.push(if quorate { "quorate" } else { "not quorate" }.to_owned());
        parts.push(format!("members: {}", members.join(" ")));
        parts.push(format!("guests: {}", seen.guests.len()));
        let running = seen.tasks.iter().filter(|task| task.running()).count();
        parts.push(format!("running tasks: {running}"));
    }
    parts.extend(seen.gaps.iter().map(|gap| format!("missing {}: {}", gap.what, gap.why)));

    tracing::debug!("poll: {}", escaped(&parts.join("; ")));
}

/// What the safety check was given.
pub(super) struct CheckInput<'a> {
    pub under_way: &'a [&'a Operation],
    pub seen: &'a Observation,
    pub bounds: &'a Bounds,
}

impl CheckInput<'_> {
    /// One line for each of the `requests`, in the order in which they were checked.
    pub(super) fn log_ruling(&self, requests: &[(Move, Request)], ruling: &Ruling) {
        if !tracing::enabled!(Level::DEBUG) {
            return;
        }

        let mut cleared_to_leave = BTreeSet::new();
        for (purpose, request) in requests {
            let refusal = ruling.refusals.iter().find(|refusal| refusal.request == *request);
            let votes = match purpose {
                Move::PowerOff(host) | Move::Drain(host) => self.votes(host, &cleared_to_leave),
                _ => String::new(),
            };
            log(&request.to_string(), refusal, &votes);
            if let (Request::PowerOff { host }, None) = (request, refusal) {
                cleared_to_leave.insert(host.clone());
            }
        }
    }

    pub(super) fn log_reboot(&self, host: &HostName, refusal: Option<&Refusal>) {
        if tracing::enabled!(Level::DEBUG) {
            log(&format!("reboot {host}"), refusal, &self.votes(host, &BTreeSet::new()));
        }
    }

    /// The votes that remain without `host` and the `others`, as the safety check counts them.
    fn votes(&self, host: &HostName, others: &BTreeSet<HostName>) -> String {
        if self.seen.is_machine(host) || self.seen.standalone.is_some() {
            return String::new();
        }

        let leaving = others.iter().chain([host]).cloned().collect();
        match spot_gate::remaining_votes(self.under_way, self.seen, self.bounds)(&leaving) {
            Some(tally) => format!(
                "; votes without {host}: {} of hosts, {} of the QDevice, {} needed, {} spare wanted",
                tally.remaining, tally.credit, tally.needed, self.bounds.spare
            ),
            None => "; the votes are not counted yet".to_owned(),
        }
    }
}

fn log(request: &str, refusal: Option<&Refusal>, votes: &str) {
    let verdict = match refusal {
        None => "cleared".to_owned(),
        Some(refusal) => {
            let verb = if refusal.waiting { "waiting for" } else { "refused by" };
            format!("{verb} {} ({})", refusal.clause, refusal.sentence)
        }
    };
    tracing::debug!("safety check: {}", escaped(&format!("{request}: {verdict}{votes}")));
}
