//! Why a wanted action is blocked, and the result type of the checks that decide whether it may go
//! ahead.

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_messages::{BlockCode, Text};
use spot_model::{HostName, Vmid};

use crate::ledger::{BlockKey, DeclinedPowerOff};

/// Builds a [`Blocked`] from a row of `messages/blocked.rs`, which has its code, sentence and remedy.
///
/// In `blocked!("spot_stay", host, guest)`, the arguments fill the placeholders of the row, and
/// `host` and `guest` also become the subject of the block. Another table is named first.
#[macro_export]
macro_rules! blocked {
    ($name:literal $($fields:tt)*) => { $crate::blocked!(BLOCKED, $name $($fields)*) };
    ($table:ident, $name:literal $(, $field:ident $(= $value:expr)?)* $(,)?) => {{
        let blocked = spot_messages::remedied!($table, $name $(, $field $(= $value)?)*);
        let blocked = $crate::facts::Blocked::from(blocked);
        $(let blocked =
            $crate::about!(blocked, $field, spot_messages::value!($field $($value)?));)*
        blocked
    }};
}

#[doc(hidden)]
#[macro_export]
macro_rules! about {
    ($blocked:ident, host, $host:expr) => {
        $blocked.host(&$host)
    };
    ($blocked:ident, guest, $guest:expr) => {
        $blocked.guest($guest)
    };
    ($blocked:ident, door, $door:expr) => {
        $blocked.part(&$door)
    };
    ($blocked:ident, job, $job:expr) => {
        $blocked.part(&$job)
    };
    ($blocked:ident, $other:ident, $value:expr) => {
        $blocked
    };
}

/// Why a wanted action is blocked. No decision depends on the text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Blocked {
    pub code: BlockCode,
    pub host: Option<HostName>,
    pub guest: Option<Vmid>,
    /// The door, backup job, storage or policy that it is about.
    pub part: Option<Box<str>>,
    pub nuance: Option<Nuance>,
    /// When the block ends by itself, if known.
    pub until: Option<Timestamp>,
    pub sentence: String,
    pub remedy: Text,
}

/// What sets a block or problem apart from others with the same code.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum Nuance {
    /// The state that would keep the host on could not be read.
    Unread,
    /// The only tasks that keep the host on are open consoles.
    Console,
    /// The guest only waits in line behind others in an ordinary start, or the host in an ordinary
    /// power-off.
    InTurn,
    /// The guest runs, and its move waits only for a backup.
    AfterBackup,
    /// The guest waits only for the end of a drain.
    AfterDrain,
    /// The host is slow to become ready.
    Starting,
    /// The host stays on because somebody may be using it.
    PossibleUse,
    /// The unknown task began before the service started.
    BeforeStart,
}

/// Whether something may be done. `?` passes a refusal on.
pub type PlanResult<T = ()> = Result<T, Blocker>;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Blocker {
    /// An answer is on its way.
    AwaitingData,
    /// Not now; it is expected to end by itself.
    Temporary(Blocked),
    /// Blocked until somebody removes the cause; waiting does not help.
    Lasting(Blocked),
    /// Like `Lasting`, but the obstacle lies in the guest itself. The sentence of the block has no
    /// subject: `has a disk`.
    Intrinsic(Blocked),
}

impl Blocker {
    /// The block to report; there is none while an answer is awaited.
    pub fn blocked(&self) -> Option<&Blocked> {
        match self {
            Blocker::AwaitingData => None,
            Blocker::Temporary(blocked)
            | Blocker::Lasting(blocked)
            | Blocker::Intrinsic(blocked) => Some(blocked),
        }
    }

    /// Whether waiting does not help.
    pub fn is_lasting(&self) -> bool {
        matches!(self, Blocker::Lasting(_) | Blocker::Intrinsic(_))
    }

    /// A [`Blocker::Temporary`] with only a cause, which the caller includes in a block of its own.
    pub fn temporary(cause: String) -> Blocker {
        Blocker::Temporary(Blocked::bare_cause(cause))
    }

    /// A [`Blocker::Lasting`] with only a cause, which the caller includes in a block of its own.
    pub fn lasting(cause: String) -> Blocker {
        Blocker::Lasting(Blocked::bare_cause(cause))
    }
}

/// The cause, for a longer sentence.
impl std::fmt::Display for Blocker {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Blocker::AwaitingData => Ok(()),
            Blocker::Temporary(blocked) | Blocker::Lasting(blocked) => {
                f.write_str(&blocked.sentence)
            }
            Blocker::Intrinsic(blocked) => write!(f, "it {}", blocked.sentence),
        }
    }
}

impl Blocked {
    /// When it ends, if that is known.
    pub fn end(&self) -> Option<Timestamp> {
        self.until.filter(|_| !self.code.is_retried())
    }

    pub fn temporary<T>(self) -> PlanResult<T> {
        Err(Blocker::Temporary(self))
    }

    pub fn lasting<T>(self) -> PlanResult<T> {
        Err(Blocker::Lasting(self))
    }

    pub fn intrinsic<T>(self) -> PlanResult<T> {
        Err(Blocker::Intrinsic(self))
    }

    /// A bare cause, without a row and remedy of its own.
    fn bare_cause(sentence: String) -> Blocked {
        ("cause", sentence, Text::default()).into()
    }

    /// The key under which the journal records this block.
    pub fn key(&self) -> BlockKey {
        BlockKey { code: self.code.clone(), host: self.host.clone(), guest: self.guest }
    }

    /// The refusal that keeps a host on until the next try.
    pub fn declined(host: &HostName, declined: &DeclinedPowerOff) -> Blocked {
        let DeclinedPowerOff { code, why, remedy, again, .. } = declined.clone();
        Blocked {
            code,
            host: Some(host.clone()),
            guest: None,
            part: None,
            nuance: None,
            until: Some(again),
            sentence: why,
            remedy,
        }
    }

    pub fn host(self, host: &HostName) -> Blocked {
        Blocked { host: Some(host.clone()), ..self }
    }

    pub fn guest(self, guest: Vmid) -> Blocked {
        Blocked { guest: Some(guest), ..self }
    }

    pub fn part(self, name: &impl ToString) -> Blocked {
        Blocked { part: Some(name.to_string().into()), ..self }
    }

    pub fn nuance(self, nuance: Nuance) -> Blocked {
        Blocked { nuance: Some(nuance), ..self }
    }

    pub fn until(mut self, until: impl Into<Option<Timestamp>>) -> Blocked {
        self.until = until.into();
        self
    }

    /// Replaces the remedy, if the cause has one of its own.
    pub fn remedy(mut self, remedy: impl Into<Text>) -> Blocked {
        self.remedy = remedy.into();
        self
    }
}

impl<R: Into<Text>> From<(&'static str, String, R)> for Blocked {
    fn from((code, sentence, remedy): (&'static str, String, R)) -> Blocked {
        let remedy = remedy.into();
        Blocked {
            code: code.into(),
            host: None,
            guest: None,
            part: None,
            nuance: None,
            until: None,
            sentence,
            remedy,
        }
    }
}
