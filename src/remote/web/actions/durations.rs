//! The durations that an action offers. They are links, so that choosing one loads its preview.

use std::collections::BTreeMap;
use std::time::Duration;

use maud::{Markup, html};
use spot_messages::exactly;
use spot_model::HostName;
use spot_service::GuestRef;

use super::form::{Action, ActionForm};
use crate::web::buttons::{HostAction, encoded};
use crate::web::page::PageContext;

const HOURS: [(u64, &str); 6] =
    [(1, "1 h"), (2, "2 h"), (4, "4 h"), (8, "8 h"), (24, "1 day"), (72, "3 days")];

/// How long an action lasts if the user chooses nothing.
#[derive(Clone, Copy, PartialEq, Eq)]
enum UsualLength {
    Fixed(Duration),
    /// It depends on what happens, as this label says.
    Open(&'static str),
}

const UNKNOWN: UsualLength = UsualLength::Open("As usual");

struct Choice {
    label: String,
    /// The value of the field `hours`; empty for a usual length that is none of [`HOURS`].
    hours: String,
}

pub(super) fn links(ctx: &PageContext<'_>, action: &Action, given: &ActionForm) -> Markup {
    let mut choices = BTreeMap::from(HOURS.map(|(hours, label)| {
        (Duration::from_hours(hours), Choice { label: label.to_owned(), hours: hours.to_string() })
    }));
    // The usual length is one more choice, and comes first if it has no time.
    let (usual, label) = match usual_length(ctx, action) {
        UsualLength::Fixed(length) => (length, exactly(length)),
        UsualLength::Open(label) => (Duration::ZERO, label.to_owned()),
    };
    choices.entry(usual).or_insert(Choice { label, hours: String::new() });

    let chosen = given.until.is_empty().then(|| given.seconds().map_or(usual, Duration::from_secs));
    let from = match given.from.as_str() {
        "" => String::new(),
        from => format!("&from={}", encoded(from)),
    };
    html! {
        p.label id="length" { "For how long" }
        ul.lengths aria-labelledby="length" {
            @for (length, choice) in choices {
                @let current = (chosen == Some(length)).then_some("true");
                li { a href={ "?hours=" (choice.hours) (from) } aria-current=[current] { (choice.label) } }
            }
        }
    }
}

fn usual_length(ctx: &PageContext<'_>, action: &Action) -> UsualLength {
    let length = match action {
        Action::Host(HostAction::Up, host) => lease_of(ctx, &host.name),
        Action::Host(HostAction::Down, _) => Some(UsualLength::Open("Until next needed")),
        Action::Start(guest) => lease_for_guest(ctx, guest),
        _ => None,
    };
    length.unwrap_or(UNKNOWN)
}

fn lease_of(ctx: &PageContext<'_>, host: &HostName) -> Option<UsualLength> {
    let settings = ctx.published.policy.as_ref()?.host(host)?;
    Some(match settings.idle {
        Some(_) => UsualLength::Open("Until idle"),
        None => UsualLength::Fixed(settings.lease),
    })
}

/// The service chooses the host of a guest, so this is known only if all candidates agree.
fn lease_for_guest(ctx: &PageContext<'_>, wanted: &GuestRef) -> Option<UsualLength> {
    let guest =
        ctx.status().guests.iter().chain(&ctx.published.stopped).find(|guest| match wanted {
            GuestRef::Number(vmid) => guest.vmid == *vmid,
            GuestRef::Name(name) => guest.name.as_ref() == Some(name),
        })?;

    let length = lease_of(ctx, &guest.host)?;
    let mut preferred = guest.rule.iter().flat_map(|rule| &rule.prefer);
    preferred.all(|host| lease_of(ctx, host) == Some(length)).then_some(length)
}
