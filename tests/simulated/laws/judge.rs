//! Compares what the laws say must be equal. It knows nothing of the planner.

use std::collections::BTreeSet;
use std::time::Duration;

use serde::Serialize;
use spot_model::Vmid;

use crate::play::{Exchange, play};
use crate::sequence::{
    Home, Order, SPARE_GUEST, STORY_BEGINS, Sequel, Sequence, Step, USUAL_GUEST, Verb, clock_time,
};
use crate::served::Demand;
use crate::standing::{Instruction, Kind, Standing};

/// A command is taken this much before or after the time of the status that shows it.
const TURN_TAKES: Duration = Duration::from_secs(10);

/// Law 4, that a booking keeps its times, has stories instead.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub enum Law {
    #[serde(rename = "1")]
    UndoTakesBackOne = 1,
    #[serde(rename = "2")]
    RepeatingCountsOnce = 2,
    #[serde(rename = "3")]
    NothingEndsInSilence = 3,
    #[serde(rename = "5")]
    UsualHoursStay = 5,
    #[serde(rename = "6")]
    RequestedGuestRuns = 6,
}

impl Law {
    /// The fewest comparisons that so many `sequences` must yield: a third of the usual number,
    /// less a few for the luck of a small sample. With fewer, commands were probably refused.
    pub fn fewest_comparisons(self, sequences: usize) -> usize {
        const LUCK: usize = 3;
        let usual_in_a_hundred = match self {
            Law::UndoTakesBackOne => 75,
            Law::RepeatingCountsOnce => 60,
            Law::NothingEndsInSilence => 500,
            Law::UsualHoursStay => 30,
            Law::RequestedGuestRuns => 60,
        };
        (sequences * usual_in_a_hundred / 300).saturating_sub(LUCK)
    }
}

pub const LAWS: [Law; 5] = [
    Law::UndoTakesBackOne,
    Law::RepeatingCountsOnce,
    Law::NothingEndsInSilence,
    Law::UsualHoursStay,
    Law::RequestedGuestRuns,
];

#[derive(Clone, Debug)]
pub struct Breach {
    pub law: Law,
    pub what: String,
    /// What a story can expect, so that it fails too.
    pub expectation: Option<String>,
}

#[derive(Default)]
pub struct Verdict {
    /// The law of each comparison.
    pub compared: Vec<Law>,
    pub breaches: Vec<Breach>,
}

/// Plays the sequence. Laws 5 and 6 take further hours or days, which are played only if they are
/// among the `laws`. Law 5 is not checked for the moving guest, whose hours depend on where it sleeps.
pub fn judge(sequence: &Sequence, laws: &[Law]) -> Verdict {
    let has_requests = sequence.steps.iter().any(|step| step.order.requests_guest());
    let waits_for_window =
        has_requests && sequence.home != Home::TwoHosts && laws.contains(&Law::UsualHoursStay);
    let ends = if waits_for_window {
        sequence.undisturbed_at()
    } else if has_requests && laws.contains(&Law::RequestedGuestRuns) {
        sequence.expired_at() + Duration::from_mins(5)
    } else {
        sequence.ends()
    };
    let played = play(sequence, ends);

    let mut verdict = Verdict::default();
    let mut guests = BTreeSet::new();
    let mut counts_as_started = false;
    let mut exchanges = played.exchanges.as_slice();
    for (place, step) in sequence.steps.iter().enumerate() {
        let own;
        (own, exchanges) = exchanges.split_at(step.orders().len());
        verdict.judge_step(sequence, place, own);
        if step.order.requests_guest() && own[0].reply.is_some() {
            guests.extend(step.order.guest);
            counts_as_started |= step.order.guest == Some(SPARE_GUEST) && is_a_start(step, own);
        }
    }

    for demand in &played.demands {
        verdict.judge_demand(demand);
    }

    if counts_as_started {
        guests.remove(&SPARE_GUEST);
    }
    if waits_for_window && !guests.is_empty() {
        guests.insert(USUAL_GUEST);
        let usual = play(&sequence.without_requests(), ends).running;
        verdict.judge_usual_hours(&guests, [&usual, &played.running], &clock_time(ends));
    }
    verdict
}

/// A request without `--for` counts as a start in PVE, unless it is taken back.
fn is_a_start(step: &Step, exchanges: &[Exchange]) -> bool {
    let is_taken_back = exchanges.len() > 1 && exchanges[exchanges.len() - 1].reply.is_some();
    step.order.length.is_none() && !is_taken_back
}

impl Verdict {
    fn note(&mut self, law: Law, breach: Option<String>) {
        self.compared.push(law);
        self.breaches.extend(breach.map(|what| Breach { law, what, expectation: None }));
    }

    fn judge_step(&mut self, sequence: &Sequence, place: usize, exchanges: &[Exchange]) {
        let step = &sequence.steps[place];
        let known = self.breaches.len();
        for ((_, order), exchange) in step.orders().iter().zip(exchanges) {
            self.judge_reply(order, exchange);
        }

        if matches!(step.order.verb, Verb::SkipNext | Verb::SkipDay) {
            assert!(exchanges[0].reply.is_some(), "every host has a window to skip");
        }

        // The undo of a repeated command takes back the earlier one too.
        let is_new =
            !sequence.steps[..place].iter().any(|earlier| step.order.repeats(&earlier.order));
        // An undo names a host, and that of a request for a guest is only a guess.
        let mut before_undo = exchanges.iter().take(exchanges.len() - 1);
        let may_name_wrong_host = step.order.requests_guest()
            && before_undo.any(|command| command.after.has_request_elsewhere(step.order.by));
        // The undo for one host does not bring back what `down --all` has ended on the other.
        let needs_second_undo = step.order.verb == Verb::DownAll
            && ended_by(&exchanges[0]).iter().any(|ended| exchanges[0].before.is_elsewhere(ended));
        let can_be_undone = is_new
            && !needs_second_undo
            && !may_name_wrong_host
            && !shares_beginning(&step.order, &exchanges[0]);

        match (step.sequel, exchanges) {
            (_, [command, ..]) if command.reply.is_none() => {}
            (Sequel::Undo, [command, undo]) if can_be_undone => {
                self.judge_undo(Law::UndoTakesBackOne, command, undo);
            }
            (Sequel::UndoTwice, [command, undo, second_undo]) if can_be_undone => {
                self.judge_undo(Law::UndoTakesBackOne, command, undo);
                self.judge_second_undo(command, second_undo);
            }
            (Sequel::RepeatAndUndo, [once, twice, undo]) if twice.reply.is_some() => {
                self.judge_repetition(once, twice);
                if can_be_undone {
                    self.judge_undo(Law::RepeatingCountsOnce, once, undo);
                }
            }
            _ => {}
        }

        let command = format!("{} {{ {} }}", clock_time(step.at), step.order.written());
        for breach in &mut self.breaches[known..] {
            breach.what = format!("{command}: {}", breach.what);
        }
    }

    /// Afterwards the same instructions stand as before the command. Only the undo of a `down`
    /// whose host is still on must bring the leases back.
    fn judge_undo(&mut self, law: Law, command: &Exchange, undo: &Exchange) {
        let found = undo.after.now();
        let mut expected = expected_after(&command.before, undo);
        if !undo.before.host_is_on || !command.before.host_is_on {
            let ended = ended_by(command);
            let is_down =
                command.after.now().iter().any(|instruction| instruction.kind == Kind::Pause);
            let may_stay_ended = |instruction: &Instruction| {
                is_down
                    && instruction.kind == Kind::Lease
                    && ended.contains(instruction)
                    && !found.contains(instruction)
            };
            expected.retain(|instruction| !may_stay_ended(instruction));
        }

        if undo.reply.is_some() || expected != found {
            self.note(law, difference("after the undo", &expected, &found));
        }
    }

    /// A second undo ends no lease that the first has restored.
    fn judge_second_undo(&mut self, down: &Exchange, second_undo: &Exchange) {
        let now = second_undo.after.at;
        let taken = &down.before.as_of(now) - &down.after.as_of(now);
        let mut restored = &taken & &expected_after(&second_undo.before, second_undo);
        restored.retain(|instruction| instruction.kind == Kind::Lease);
        if !restored.is_empty() {
            let found = &restored & &second_undo.after.now();
            self.note(Law::RepeatingCountsOnce, difference("after two undos", &restored, &found));
        }
    }

    /// A length counts from the repetition, so ends may be later by the time in between.
    fn judge_repetition(&mut self, once: &Exchange, twice: &Exchange) {
        let delay = twice.after.at.duration_since(once.before.at).unsigned_abs() + TURN_TAKES;
        let expected = expected_after(&once.after, twice);
        let found = twice.after.now();

        let is_same = expected.len() == found.len()
            && found.iter().zip(&expected).all(|(later, earlier)| later.renews(earlier, delay));
        let breach = if is_same { None } else { difference("after twice", &expected, &found) };
        self.note(Law::RepeatingCountsOnce, breach);
    }

    fn judge_reply(&mut self, order: &Order, exchange: &Exchange) {
        let law = Law::NothingEndsInSilence;
        let Some(reply) = &exchange.reply else {
            let expected = expected_after(&exchange.before, exchange);
            let found = exchange.after.now();
            let changed = difference("after a refusal", &expected, &found);
            self.breaches.extend(changed.map(|what| Breach { law, what, expectation: None }));
            return;
        };

        let preview = exchange.preview.as_deref().unwrap_or_default();
        let breach = ended_by(exchange).into_iter().find_map(|ended| {
            let is_time_off = matches!(ended.kind, Kind::Pause | Kind::BookedOff);
            if order.keeps_off() && is_time_off && ended.by != order.by {
                return Some(format!("{ended} no longer stands"));
            }
            let silent =
                [reply.as_slice(), preview].into_iter().find(|text| !names(text, &ended, order))?;
            Some(format!("{:?} ends {ended}, and says only {silent:?}", order.verb))
        });
        self.note(law, breach);
    }

    fn judge_demand(&mut self, demand: &Demand) {
        let law = Law::RequestedGuestRuns;
        self.compared.push(law);
        let Demand { guest, missed_at: Some(missed_at), .. } = demand else { return };

        let at = clock_time(STORY_BEGINS + *missed_at);
        self.breaches.push(Breach {
            law,
            what: format!("{at}: guest {guest} is requested, but is down without a warning"),
            expectation: Some(format!("{{ at: \"{at}\", running: [{guest}] }}")),
        });
    }

    fn judge_usual_hours(
        &mut self,
        guests: &BTreeSet<Vmid>,
        [usual, running]: [&BTreeSet<Vmid>; 2],
        at: &str,
    ) {
        let law = Law::UsualHoursStay;
        self.compared.push(law);
        let Some(guest) =
            guests.iter().find(|guest| usual.contains(guest) != running.contains(guest))
        else {
            return;
        };

        let state = if usual.contains(guest) { "running" } else { "stopped" };
        self.breaches.push(Breach {
            law,
            what: format!("{at}: without the requests, guest {guest} would be {state}"),
            expectation: Some(format!("{{ at: \"{at}\", {state}: [{guest}] }}")),
        });
    }
}

/// Whether the author of a booking has another that may begin at the same time. `undo --from`
/// could mean either.
fn shares_beginning(order: &Order, exchange: &Exchange) -> bool {
    let earlier = exchange.before.now();
    let booked = &exchange.after.now() - &earlier;
    order.from.is_some()
        && earlier.iter().any(|other| {
            other.by == order.by
                && other.from.is_some()
                && booked.iter().all(|booking| booking.from == other.from)
        })
}

/// The instructions that a command has ended, shortened or replaced.
fn ended_by(exchange: &Exchange) -> BTreeSet<Instruction> {
    let standing = exchange.after.now();
    let mut ended = exchange.before.as_of(exchange.after.at);
    ended.retain(|earlier| !standing.iter().any(|instruction| instruction.covers(earlier)));
    ended.retain(|earlier| outlasts(earlier, exchange));
    ended
}

/// The `earlier` instructions that must still stand after an exchange that ends none of them.
fn expected_after(earlier: &Standing, exchange: &Exchange) -> BTreeSet<Instruction> {
    let found = exchange.after.now();
    let mut expected = earlier.as_of(exchange.after.at);
    expected.retain(|instruction| found.contains(instruction) || outlasts(instruction, exchange));
    expected
}

/// What runs out during the turn of a command may be gone already when that turn ends.
fn outlasts(instruction: &Instruction, exchange: &Exchange) -> bool {
    instruction.until.is_none_or(|end| exchange.after.at + TURN_TAKES < end)
}

/// Whether the sentences tell an instruction from the others: one of them has its kind, and its
/// author unless that is the reader; and its guest or its end is there too.
fn names(sentences: &[String], ended: &Instruction, order: &Order) -> bool {
    let nouns: &[&str] = match ended.kind {
        Kind::Lease => &["lease", "request", "booking"],
        Kind::Pause => &["request to keep", "time off", "spot down", "follows its schedule"],
        Kind::BookedOff => &["booking"],
        Kind::Drain => &["drain"],
    };

    // A host has only one drain.
    let needs_author = ended.by != order.by && ended.kind != Kind::Drain;
    let has_kind_and_author = sentences.iter().any(|sentence| {
        nouns.iter().any(|noun| sentence.contains(noun))
            && (!needs_author || sentence.contains(&ended.by))
    });
    let says = |words: String| sentences.iter().any(|sentence| sentence.contains(&words));
    let has_time = ended.from.into_iter().chain(ended.until).any(|at| says(format!("{at:.0}")));
    let has_guest = ended.guest.is_none_or(|guest| says(format!("guest {guest}")));
    has_kind_and_author && (has_guest || has_time)
}

fn difference(
    when: &str,
    expected: &BTreeSet<Instruction>,
    found: &BTreeSet<Instruction>,
) -> Option<String> {
    let missing = expected.difference(found).map(|instruction| format!("{instruction} is missing"));
    let extra = found.difference(expected).map(|instruction| format!("{instruction} stands"));
    let all: Vec<_> = missing.chain(extra).collect();
    (!all.is_empty()).then(|| format!("{when}, {}", all.join(", and ")))
}
