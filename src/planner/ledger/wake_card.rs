//! What is remembered of the network card that wakes a host.

use serde::{Deserialize, Serialize};
use spot_model::WolState;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct WakeCardRecord {
    /// The name of the card, as of the last report of its host.
    pub name: String,
    pub wol: WolState,
    /// Its state when the host last went off.
    at_power_off: Option<WolState>,
    /// The state in which it last woke the host. Until then, the first state that was seen.
    at_last_wake: Option<WolState>,
}

impl WakeCardRecord {
    pub fn is_empty(&self) -> bool {
        *self == WakeCardRecord::default()
    }

    /// Whether `wol` is known to be worse than the state in which the card last woke its host.
    pub fn is_setback(&self, wol: WolState) -> bool {
        let before = self.at_last_wake.unwrap_or(wol);
        if before == WolState::Unknown {
            // Without a known state to compare with, only a card that has vanished is worse.
            wol == WolState::Missing
        } else {
            wol < before && wol != WolState::Unknown
        }
    }

    pub(super) fn seen(&mut self, name: &str, wol: WolState) {
        self.at_last_wake = self.at_last_wake.or(self.state()).or(Some(wol));
        self.name = name.to_owned();
        self.wol = wol;
    }

    pub(super) fn host_left(&mut self) {
        self.at_power_off = self.state();
    }

    pub(super) fn host_woke(&mut self) {
        self.at_last_wake = self.at_power_off.or(self.state());
    }

    fn state(&self) -> Option<WolState> {
        (!self.is_empty()).then_some(self.wol)
    }
}

#[cfg(test)]
mod tests {
    use WolState::*;

    use super::*;

    #[test]
    fn only_a_known_change_for_the_worse_is_a_setback() {
        let all = [Missing, Unplugged, Unshown, Unsupported, Disarmed, Unknown, Armed];
        for (woke_with, setbacks) in [
            (Armed, &[Missing, Unplugged, Unshown, Unsupported, Disarmed][..]),
            (Disarmed, &[Missing, Unplugged, Unshown, Unsupported]),
            (Unshown, &[Missing, Unplugged]),
            (Unknown, &[Missing]),
            (Missing, &[]),
        ] {
            let mut card = WakeCardRecord::default();
            card.seen("eno1", Armed);
            card.seen("eno1", woke_with);
            card.host_left();
            card.host_woke();

            let found: Vec<_> = all.into_iter().filter(|wol| card.is_setback(*wol)).collect();
            assert_eq!(found, setbacks, "{woke_with:?}");
        }
    }
}
