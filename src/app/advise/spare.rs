//! Proposes a spare vote for a cluster with HA guests. The number of spare votes decides which
//! hosts may sleep at all, so it is settled before the rest of the advice.

use spot_advise::{Home, votes};
use spot_messages::phrase;

use super::{AdviseArgs, Occasion};
use crate::terminal::output;
use crate::terminal::questions::Prompter;

/// The choice is written into the policy, also if it is `spare: 0`, so it is asked for only once.
pub(super) fn choose(
    home: &mut Home,
    args: &AdviseArgs,
    occasion: &Occasion,
) -> anyhow::Result<()> {
    let mut prompter = Prompter::new(occasion.yes || args.output.json);
    let is_undecided = occasion.is_starter || !home.names_spare();
    let proposed = if is_undecided { votes::spare_for_ha(home) } else { None };

    let spare = match (args.answers.spare, proposed) {
        (Some(given), _) => given,
        (None, Some(proposed)) if occasion.yes || prompter.is_interactive() => {
            output::remark(&phrase!(ADVISE, "spare/risk"));
            output::remark(
                "A spare vote prevents such a reset, but fewer hosts can sleep. In a cluster of \
                 three hosts with one vote each, none can.",
            );
            let keeps_spare = prompter.accept(
                "--spare",
                "Keep a spare vote? If you answer no, you accept the risk of a reset by HA.",
            )? == Some(true);
            if keeps_spare { proposed } else { 0 }
        }
        (None, _) => return Ok(()),
    };
    home.set_spare(spare).map_err(anyhow::Error::msg)
}
