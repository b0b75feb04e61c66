//! For `spot why GUEST`: what will happen to a guest that no rule matches, and what changes that.

use spot_messages::{phrase, with_capital};
use spot_planner::status::{GuestView, Status};

use crate::terminal::output::{Console, escaped};

const NO_RULE: &str = "No guest rule of the policy matches it.";

/// One sentence in each line.
pub fn explain(console: &Console, status: &Status, guest: &GuestView) -> Vec<String> {
    let mut lines = vec![NO_RULE.to_owned()];
    // The forecast for a guest that cannot migrate says both, and why.
    if status.forecasts.iter().any(|forecast| forecast.guest == guest.vmid) {
        return lines;
    }
    let Some(host) = status.hosts.iter().find(|host| host.name == guest.host) else { return lines };

    let name = escaped(host.name.as_str());
    if host.always_on() {
        lines.push(format!("It can stay where it is, because {name} is always on."));
    } else if host.may_sleep() {
        lines.push(format!(
            "If it runs when {name} is due to turn off, it moves to another host. If it cannot, it \
             keeps {name} on."
        ));
    } else {
        // No rule for the guest would change that.
        lines.push(format!("It stays where it is, because no policy names {name}."));
        return lines;
    }

    if !status.reports_staying(guest.vmid) {
        let advice = guest.rule_advice.clone().unwrap_or_else(|| how_to_prefer_a_host(guest));
        lines.push(console.text(&with_capital(&advice).into()));
    }
    lines
}

fn how_to_prefer_a_host(guest: &GuestView) -> String {
    let rule = format!("- {{ match: {{ vmid: [{}] }}, prefer: [HOST] }}", guest.vmid);
    let step = phrase!(CAUSES, "remedy/rule_new", rule);
    format!("to have it run on a certain host whenever that is on, {step}")
}
