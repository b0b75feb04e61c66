//! The question about the votes, and the line of the screen that says what they cost.

use std::net::IpAddr;

use spot_advise::answers::{Answers, QnetdPlace, VoteChange};
use spot_advise::votes::{self, VoteRemedies};
use spot_advise::{Home, WholeAdvice};
use spot_messages::{list, phrase};
use spot_model::quorum::advise::Change;
use spot_policy::Policy;

use super::drawing::{text, title};
use super::review::Review;
use crate::quorum::procedure::{self, Procedure};
use crate::terminal::output::{self, Console, Style};
use crate::terminal::questions::Prompter;

const LEAVE_IT: &str = "Leave it";

/// The line, if the votes keep a host on that could sleep. `number` is what the owner types to
/// choose it.
pub fn sentence(
    home: &Home,
    review: &Review,
    answers: &Answers,
    number: Option<usize>,
) -> Option<String> {
    let limit = review.advice.limit_of_votes(home)?;
    let cost = review.savings.cost_of_quorum.as_ref()?;

    let another = if review.lets_a_host_sleep() { "up to another" } else { "up to" };
    let has_remedy = votes::remedies(home).is_some_and(|remedies| !remedies.changes.is_empty());
    let more = match (answers.vote_change, number) {
        (Some(change), _) => {
            format!("Once you have {}, you save {another} {cost} a year.", done(change))
        }
        (None, Some(number)) if has_remedy => {
            format!("Type {number} to see how to save {another} {cost} a year.")
        }
        (None, None) if has_remedy => {
            format!("`spot quorum --advise` shows how to save {another} {cost} a year.")
        }
        (None, Some(number)) => {
            format!("That costs up to {cost} a year. Type {number} for details.")
        }
        (None, None) if home.findings.seen.has_ha_guests() => {
            format!("That costs up to {cost} a year. {}", phrase!(ADVISE, "votes/ha"))
        }
        (None, None) => format!("That costs up to {cost} a year."),
    };
    Some(format!("{limit} {more}"))
}

fn done(change: VoteChange) -> &'static str {
    match change {
        VoteChange::Votes => "changed the votes",
        VoteChange::Qdevice => "set up the QDevice",
    }
}

/// A reminder of the change that the owner has chosen.
pub fn left_to_do(answers: &Answers) -> Option<String> {
    let what = match answers.vote_change? {
        VoteChange::Votes => "change the votes",
        VoteChange::Qdevice => "set up the QDevice",
    };
    Some(format!("You must still {what}. `spot quorum --advise` shows the steps again."))
}

/// The title of an option.
fn name(change: &Change, remedies: &VoteRemedies) -> String {
    if VoteChange::of(change) == VoteChange::Qdevice {
        return "A QDevice on a separate machine".to_owned();
    }
    let raised = change
        .conf
        .nodes
        .iter()
        .filter(|(id, node)| remedies.conf.votes_of(**id).is_none_or(|votes| votes < node.votes))
        .map(|(_, node)| &node.name);
    match list(raised) {
        hosts if hosts.is_empty() => "Other votes".to_owned(),
        hosts => format!("More votes for {hosts}"),
    }
}

fn explanation(change: &Change) -> String {
    let what = match VoteChange::of(change) {
        VoteChange::Votes => format!("You set {}, and need no new hardware.", change.sentence),
        VoteChange::Qdevice => "A machine outside the cluster that is always on, such as a \
                                Raspberry Pi, casts the missing votes. The saving does not include \
                                the power that it uses."
            .to_owned(),
    };
    [what].into_iter().chain(procedure::risk(change)).collect::<Vec<_>>().join(" ")
}

/// Explains the options, asks for one, and prints its steps. They include the change of an
/// `unchangeable_policy`, which the owner has to make by hand.
pub fn choose(
    prompter: &mut Prompter,
    console: &Console,
    home: &Home,
    advice: &WholeAdvice,
    answers: &mut Answers,
    unchangeable_policy: Option<&Policy>,
) -> anyhow::Result<()> {
    let show = |text: String| output::raw(text.as_bytes());
    let state = advice.votes.sentences.first().map_or("", String::as_str);
    show(title(console, "Quorum") + &text(console, "  ", state))?;

    let Some(remedies) = votes::remedies(home).filter(|remedies| !remedies.changes.is_empty())
    else {
        let why = if home.findings.seen.has_ha_guests() {
            phrase!(ADVISE, "votes/ha")
        } else {
            "spot finds no change of the votes that would help. `spot quorum --advise` says why."
                .to_owned()
        };
        return Ok(show(format!("\n{}", text(console, "  ", &why)))?);
    };

    show(options(console, home, &remedies))?;
    let names = remedies.changes.iter().map(|change| name(change, &remedies));
    let items: Vec<_> = [LEAVE_IT.to_owned()].into_iter().chain(names).collect();
    let current = remedies
        .changes
        .iter()
        .position(|change| Some(VoteChange::of(change)) == answers.vote_change);
    let chosen =
        prompter.menu("Which do you want?", &items, current.map_or(0, |index| index + 1))?;

    let change = chosen.checked_sub(1).map(|index| &remedies.changes[index]);
    answers.vote_change = change.map(VoteChange::of);
    let Some(change) = change else { return Ok(()) };

    let address = match VoteChange::of(change) {
        VoteChange::Qdevice => ask_for_address(prompter, home)?,
        VoteChange::Votes => None,
    };

    // The policy that is going to be saved says where the QDevice runs.
    let proposed = home.with_answers(answers).map_err(anyhow::Error::msg)?.policy;
    let policy = unchangeable_policy.unwrap_or(&proposed);
    let VoteRemedies { conf, text: file, .. } = &remedies;
    let procedure = Procedure { conf, text: file, policy, address: address.as_deref() };
    // With the steps that revert the change, little else would remain on a small screen.
    let mut steps = procedure.steps(change);
    steps.retain(|step| !step.reverts);

    let note = "spot never changes corosync.conf itself. Save your answers before you do step 1. \
                `spot quorum --advise` shows these steps again, and how to revert them.";
    show(
        title(console, "Steps")
            + &procedure::draw(console, &steps)
            + "\n"
            + &text(console, "  ", note),
    )?;
    prompter.optional("\nPress Enter to go on", |_| Ok(())).map(drop)
}

fn options(console: &Console, home: &Home, remedies: &VoteRemedies) -> String {
    let option = |name: &str, explanation: &str| {
        format!("\n  {}\n{}", console.style(Style::Bold, name), text(console, "    ", explanation))
    };
    let mut out = option(LEAVE_IT, "The votes stay as they are, and you take no new risk.");
    out.extend(
        remedies.changes.iter().map(|change| option(&name(change, remedies), &explanation(change))),
    );

    let shared = list(home.findings.seen.shared_disk_storages());
    let note = if remedies.changes.len() > 1 {
        "Never combine other votes with a QDevice.".to_owned()
    } else if !shared.is_empty() {
        format!(
            "More votes for one host are not offered, because guest disks can be on the shared \
             storage {shared}."
        )
    } else {
        return out + "\n";
    };
    out + "\n" + &text(console, "  ", &note) + "\n"
}

fn ask_for_address(prompter: &mut Prompter, home: &Home) -> anyhow::Result<Option<String>> {
    let read = |text: &str| {
        let address: IpAddr = text
            .parse()
            .map_err(|_| format!("`{text}` is not an IP address; write it like 192.168.1.5"))?;
        let inside = match home.at_address(&address.to_string()) {
            Some(QnetdPlace::Host(host)) => host.to_string(),
            Some(QnetdPlace::Guest(vmid)) => home.label(vmid),
            Some(QnetdPlace::Outside) | None => return Ok(address.to_string()),
        };
        Err(format!("{address} is {inside}, but the QDevice must run outside the cluster"))
    };

    prompter.optional(
        "Where will the QDevice run? Type the IP address of that machine, or Enter to decide later",
        read,
    )
}
