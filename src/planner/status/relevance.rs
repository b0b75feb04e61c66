//! Which reasons of a host the brief screens show, and in which words. `spot why` and the JSON have
//! all reasons, also those that change nothing.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{ReasonCode, StateCode};

use super::{HostView, NextSwitch, Published, ReasonView};
use crate::ledger::{OnKind, Wants};

/// A pause before a window ends at most this much earlier, so that the host can boot.
const BOOT_AFTER_PAUSE: Duration = Duration::from_mins(10);

impl HostView {
    /// The reasons that decide its state now, the main one first.
    pub fn relevant_reasons(&self) -> impl Iterator<Item = &ReasonView> {
        self.reasons.iter().filter(|reason| {
            let is_needless = (reason.code == ReasonCode::FoundOn && self.is_outlasted(reason))
                || self.has_longer_request(reason)
                || self.is_on_for_others();
            // A `spot down` does not keep a host off that reboots.
            let is_premature = reason.code == ReasonCode::LeaseRest && self.may_be_rebooting;
            !is_needless
                && !is_premature
                && !self.is_overruled(reason)
                && !self.is_hidden_by_drain(reason)
        })
    }

    /// Whether `reason` changes nothing, because the host is drained and off. It then stays off
    /// through its windows and beyond the end of a pause, unless somebody requests it.
    pub(super) fn is_hidden_by_drain(&self, reason: &ReasonView) -> bool {
        use ReasonCode::{Emptying, Frozen, LeaseAwake};
        self.draining
            && self.state == StateCode::Off
            && !matches!(reason.code, Emptying | Frozen | LeaseAwake)
    }

    /// Whether another reason keeps the host on for at least as long. A use or a backup without a
    /// known end does not count, because it may end at any moment.
    fn is_outlasted(&self, reason: &ReasonView) -> bool {
        use ReasonCode::{AlwaysOn, Pool, Votes};
        self.reasons.iter().filter(|other| other.code != reason.code && !other.keeps_off()).any(
            |other| match other.until {
                Some(end) => reason.until.is_some_and(|own_end| own_end <= end),
                None => matches!(other.code, AlwaysOn | Pool | Votes),
            },
        )
    }

    /// A person's command by its effect: `on until 22:00 for Sam`, or `kept off until 14:00 (…)`.
    /// `None` for any other reason, and while the host is not in the requested state.
    pub fn effect_of(&self, reason: &ReasonView) -> Option<String> {
        let until = reason.until?;
        match (&reason.code, &self.state) {
            (ReasonCode::LeaseAwake, state @ (StateCode::On | StateCode::Starting)) => {
                let requests: Vec<_> = self
                    .leases
                    .iter()
                    .filter(|lease| lease.wants == Wants::On && lease.until == reason.until)
                    .collect();
                // Of several requests with the same end, it is unknown which one this is.
                let [request] = requests[..] else { return None };

                // A host that is being woken may never come up.
                let mut words = match state {
                    StateCode::On => format!("on until {until:.0} for {}", request.by),
                    _ => format!("requested until {until:.0} by {}", request.by),
                };
                if let Some(guest) = request.guest {
                    words += &format!(", who needs guest {guest}");
                }
                if let Some(because) = &request.because {
                    words += &format!(" ({because})");
                }
                Some(words)
            }
            (ReasonCode::LeaseRest | ReasonCode::BookedOff, StateCode::Off) => {
                Some(match self.next_switch {
                    // The pause ends with the wake, which comes before the host is on.
                    Some(NextSwitch::On { at, .. })
                        if self.switches_at_end_of(reason) && until < at =>
                    {
                        format!("kept off ({}); on again at {at:.0}", reason.sentence)
                    }
                    _ => format!("kept off until {until:.0} ({})", reason.sentence),
                })
            }
            _ => None,
        }
    }

    /// The end of `reason` for a screen. That of a manual start is left out if the host stays on
    /// all week, as it does for a guest that may not be stopped. So is that of a pause for
    /// idleness, which does not keep the host off: the quorum or a signal may wake it before.
    pub fn shown_end(&self, reason: &ReasonView) -> Option<Timestamp> {
        let changes_nothing =
            reason.code == ReasonCode::GuestByHand && self.next_switch == Some(NextSwitch::StaysOn);
        if changes_nothing || reason.code == ReasonCode::Idle { None } else { reason.until }
    }

    /// Whether the quorum keeps the host on after its main reason has ended.
    pub fn stays_on_for_vote(&self) -> bool {
        self.next_reason.as_ref().is_some_and(|next| next.kind == OnKind::Vote)
    }

    /// Whether the host is certain to turn off or on when `reason` ends.
    pub fn switches_at_end_of(&self, reason: &ReasonView) -> bool {
        match self.next_switch {
            Some(NextSwitch::Off { at, certain: true }) => reason.until == Some(at),
            Some(NextSwitch::On { at, certain: true, .. }) => reason.ends_for_boot_before(at),
            _ => false,
        }
    }

    /// A sentence for a host whose wake begins before the time at which its next switch has it on.
    pub fn early_wake(&self) -> Option<String> {
        let Some(NextSwitch::On { at, .. }) = self.next_switch else { return None };
        let ahead = self.ahead.as_ref().filter(|ahead| ahead.serves_at == at)?;
        let minutes = at.duration_since(ahead.wakes_at).as_mins();
        (minutes > 0).then(|| format!("its wake begins about {minutes} min earlier"))
    }

    /// The first of its [relevant reasons](HostView::relevant_reasons), unless a request outlasts
    /// that one and so decides when the host turns off.
    pub fn deciding_reason(&self) -> Option<&ReasonView> {
        let first = self.relevant_reasons().next()?;
        let outlasts_first = |reason: &&ReasonView| {
            reason.code == ReasonCode::LeaseAwake
                && first.until.is_some_and(|end| Some(end) < reason.until)
        };
        self.relevant_reasons()
            .filter(outlasts_first)
            .max_by_key(|later| later.until)
            .or(Some(first))
    }

    /// Whether the words of [`HostView::effect_of`] have the time of the next switch already.
    pub fn effect_names_next_switch(&self, reason: &ReasonView) -> bool {
        self.switches_at_end_of(reason) && self.effect_of(reason).is_some()
    }
}

impl ReasonView {
    /// Whether it ends just early enough for its host to boot and be `on` at that time. Screens
    /// show both as one event.
    pub fn ends_for_boot_before(&self, on: Timestamp) -> bool {
        self.until.is_some_and(|end| (on - BOOT_AFTER_PAUSE..=on).contains(&end))
    }
}

impl Published {
    /// An earlier `spot down` that a request overrules for now, if it will keep the host off in a
    /// window after that request has ended.
    pub fn down_after_requests<'h>(&self, host: &'h HostView) -> Option<&'h ReasonView> {
        if host.stays_on_for_vote() {
            return None;
        }

        let policy = self.policy.as_deref()?;
        let requests_end = host.reasons_end()?;
        let needed_from = match policy.opening(&host.name, requests_end, &self.backups) {
            Some(_) => requests_end,
            None => policy.next_opening(&host.name, requests_end, &self.backups)?.1.opens,
        };

        host.reasons.iter().find(|reason| {
            host.is_overruled(reason) && reason.until.is_none_or(|end| needed_from < end)
        })
    }
}
