//! A command as all interfaces show it: who asked for what, since when, how far it is, and how it
//! ended.

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_messages::{BlockCode, Text};
use spot_model::{HostName, Vmid};

/// A command for one host, or for one guest on it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CommandView {
    /// Names it in the reply to the command.
    pub id: String,
    pub want: CommandWant,
    /// `null`: not known any more, after a restart of the service.
    pub by: Option<String>,
    pub host: HostName,
    /// The guest that should run or stop there.
    pub guest: Option<Vmid>,
    pub since: Timestamp,
    pub state: CommandState,
    /// Since when it has been in this state.
    pub at: Timestamp,
    /// How far it is, or how it ended.
    pub sentence: String,
    /// The step that `sentence` tells of, without its times. Absent while the command waits for
    /// something or has met a failure, and once it has ended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub step: Option<String>,
    /// What helps, if it does not go on by itself.
    pub remedy: Text,
    /// When it goes on, if that is known.
    pub until: Option<Timestamp>,
    /// The code of the block that it waits for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hold: Option<BlockCode>,
    /// It is a `down` that can still be undone.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub undoable: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum CommandWant {
    Up,
    Down,
    Drain,
    TestWake,
    StopGuest,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum CommandState {
    UnderWay,
    Done,
    /// Something prevents it; the service does it as soon as nothing does.
    Refused,
    /// It has taken too long; the service continues.
    Late,
    /// A person ended or replaced it, or its time was over, before it was done.
    Cancelled,
}

impl CommandView {
    /// This command in `state`. Its time becomes `at`, unless it was in that state already.
    pub fn with_state(
        mut self,
        at: Timestamp,
        state: CommandState,
        sentence: String,
    ) -> CommandView {
        if self.state != state {
            self.state = state;
            self.at = at;
        }
        let remedy = Text::default();
        CommandView { sentence, step: None, remedy, until: None, hold: None, ..self }
    }

    /// This command at a step that goes as usual. `times` follows the step in its sentence.
    pub fn at_step(self, at: Timestamp, step: String, times: &str) -> CommandView {
        let sentence = format!("{step}{times}");
        CommandView { step: Some(step), ..self.with_state(at, CommandState::UnderWay, sentence) }
    }

    /// Whether it no longer changes.
    pub fn has_ended(&self) -> bool {
        matches!(self.state, CommandState::Done | CommandState::Cancelled)
    }
}
