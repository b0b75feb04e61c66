//! The end times that "Keep on" offers. They count from the planned power-off, because a duration
//! from now may be over before the host would have turned off anyway.

use std::time::Duration;

use jiff::Timestamp;
use maud::{Markup, html};
use spot_planner::status::{ModeCode, NextSwitch, StateCode};

use super::form::{Action, ActionForm, local_time};
use crate::web::buttons::HostAction;
use crate::web::page::PageContext;

/// How many hours after the planned power-off the offered times are.
const HOURS_LONGER: [u64; 5] = [1, 2, 4, 8, 24];

pub(super) struct LaterEnds {
    /// Each time with its value in the field `until`, the earliest first.
    ends: Vec<(Timestamp, String)>,
    power_off: Timestamp,
    is_certain: bool,
}

impl LaterEnds {
    /// `None` unless the action keeps a running host on, and that host has a planned power-off.
    pub fn of(ctx: &PageContext<'_>, action: &Action, given: &ActionForm) -> Option<LaterEnds> {
        let Action::Host(HostAction::Up, host) = action else { return None };
        let is_on = matches!(host.state, StateCode::On | StateCode::Starting);
        if !is_on || !given.from.is_empty() || given.door(ctx).is_some() {
            return None;
        }
        let Some(NextSwitch::Off { at: power_off, certain, .. }) = host.next_switch else {
            return None;
        };

        // When the clocks go back, a local time stands for its first occurrence, which may be no
        // later than the power-off.
        let ends = HOURS_LONGER
            .into_iter()
            .map(|hours| ctx.local.at(power_off + Duration::from_hours(hours)))
            .map(|end| end.strftime("%Y-%m-%dT%H:%M").to_string())
            .filter_map(|field| Some((local_time(ctx, &field)?, field)))
            .filter(|(end, _)| *end > power_off)
            .collect();
        Some(LaterEnds { ends, power_off, is_certain: certain })
    }

    /// Chooses the earliest end, unless the user has chosen an end or a duration.
    pub fn preselect(&self, given: &mut ActionForm) {
        if given.hours.is_empty()
            && given.until.is_empty()
            && let Some((_, field)) = self.ends.first()
        {
            given.until.clone_from(field);
        }
    }

    /// The choices are links, so that choosing one loads the preview for it.
    pub fn links(&self, ctx: &PageContext<'_>, given: &ActionForm) -> Markup {
        let is_dry_run = ctx.status().mode == ModeCode::DryRun;
        html! {
            p.label id="length" {
                @if is_dry_run { "If this were not a dry run, it would" } @else { "It is due to" }
                " turn off at " (ctx.when(self.power_off))
                @if !self.is_certain { " or later" }
                ". Keep it on until"
            }
            ul.lengths aria-labelledby="length" {
                @for (end, field) in &self.ends {
                    @let current = (*field == given.until).then_some("true");
                    li { a href={ "?until=" (field) } aria-current=[current] { (ctx.when(*end)) } }
                }
            }
        }
    }
}
