//! Reduces a sequence to the commands that one breach needs, and writes it as a story.

use crate::judge::{Breach, Law, judge};
use crate::sequence::{Order, Sequel, Sequence, Step};

/// A sequence, and a law that it breaks.
pub struct Case {
    pub sequence: Sequence,
    pub breach: Breach,
}

impl Case {
    pub fn shrink(mut self) -> Case {
        while let Some(smaller) = self.smaller() {
            self = smaller;
        }
        self
    }

    /// The first simpler sequence that breaks the same law.
    fn smaller(&self) -> Option<Case> {
        let law = self.breach.law;
        simpler_sequences(&self.sequence).into_iter().find_map(|sequence| {
            let breach =
                judge(&sequence, &[law]).breaches.into_iter().find(|breach| breach.law == law)?;
            Some(Case { sequence, breach })
        })
    }

    /// A story cannot expect instructions, so for laws 1 to 3 only its comment says what is wrong.
    pub fn story(&self) -> String {
        let Breach { law, what, expectation } = &self.breach;
        let ends = match law {
            Law::UsualHoursStay => self.sequence.undisturbed_at(),
            Law::RequestedGuestRuns => self.sequence.expired_at(),
            Law::UndoTakesBackOne | Law::RepeatingCountsOnce | Law::NothingEndsInSilence => {
                self.sequence.ends()
            }
        };

        let story = self.sequence.story(ends, expectation.as_deref().unwrap_or_default());
        format!("# Law {} is broken. {what}\n{story}", *law as u8)
    }
}

/// Each lacks one step, or one detail of a step.
fn simpler_sequences(sequence: &Sequence) -> Vec<Sequence> {
    let mut simpler = Vec::new();
    for place in (0..sequence.steps.len()).rev() {
        let mut shorter = sequence.clone();
        shorter.steps.remove(place);
        if !shorter.steps.is_empty() {
            simpler.push(shorter);
        }
    }

    for (place, step) in sequence.steps.iter().enumerate() {
        let plainer_steps = [
            Step { sequel: Sequel::Nothing, ..*step },
            Step { restarts: false, ..*step },
            Step { migrates_to: None, ..*step },
            Step { confirms_sequel: false, ..*step },
            Step { order: Order { yes: false, ..step.order }, ..*step },
        ];
        for plainer_step in plainer_steps.into_iter().filter(|plainer| plainer != step) {
            let mut plainer = sequence.clone();
            plainer.steps[place] = plainer_step;
            simpler.push(plainer);
        }
    }
    simpler
}
