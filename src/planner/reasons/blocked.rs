//! Why a wanted action is blocked, and the answer to "may I?".

use jiff::Timestamp;

use spot_model::{HostName, Vmid};
use crate::ledger::{BlockKey, Declined};
use spot_messages::{BlockCode, Text};

/// A row of the table `blocked`, with the host and the guest that it is about:
/// `blocked!("spot_stay", host, guest)`. Another table is named first.
#[macro_export]
macro_rules! blocked {
    ($name:literal $($fields:tt)*) => { $crate::blocked!(BLOCKED, $name $($fields)*) };
    ($table:ident, $name:literal $(, $field:ident $(= $value:expr)?)* $(,)?) => {{
        let blocked = spot_messages::remedied!($table, $name $(, $field $(= $value)?)*);
        let blocked = $crate::reasons::Blocked::from(blocked);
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
    /// When the block ends by itself, if known.
    pub until: Option<Timestamp>,
    pub sentence: String,
    pub remedy: Text,
}

/// Whether something may be done. `?` passes a refusal on.
pub type May<T = ()> = Result<T, Not>;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Not {
    /// An answer is on its way.
    Asked,
    /// Not now; it is expected to end by itself.
    Yet(Blocked),
    /// Not as long as the cause in the block is there.
    Never(Blocked),
    /// The same for an obstacle of the guest itself, whose sentence is a predicate: `has a disk`.
    Bound(Blocked),
}

impl Not {
    /// What is reported of it.
    pub fn blocked(&self) -> Option<&Blocked> {
        match self {
            Not::Asked => None,
            Not::Yet(blocked) | Not::Never(blocked) | Not::Bound(blocked) => Some(blocked),
        }
    }

    /// Whether waiting does not help.
    pub fn lasts(&self) -> bool {
        matches!(self, Not::Never(_) | Not::Bound(_))
    }

    /// [`Not::Yet`], with a cause that others quote.
    pub fn yet(cause: String) -> Not {
        Not::Yet(Blocked::by(cause))
    }

    /// [`Not::Never`], with a cause that others quote.
    pub fn never(cause: String) -> Not {
        Not::Never(Blocked::by(cause))
    }
}

/// The cause, for a longer sentence.
impl std::fmt::Display for Not {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let it = if matches!(self, Not::Bound(_)) { "it " } else { "" };
        self.blocked().map_or(Ok(()), |blocked| write!(f, "{it}{}", blocked.sentence))
    }
}

impl Blocked {
    pub fn yet<T>(self) -> May<T> {
        Err(Not::Yet(self))
    }

    pub fn never<T>(self) -> May<T> {
        Err(Not::Never(self))
    }

    pub fn bound<T>(self) -> May<T> {
        Err(Not::Bound(self))
    }

    /// A bare cause, without a row and remedy of its own.
    fn by(sentence: String) -> Blocked {
        ("cause", sentence, Text::default()).into()
    }

    /// How the journal knows it.
    pub fn key(&self) -> BlockKey {
        BlockKey { code: self.code.clone(), host: self.host.clone(), guest: self.guest }
    }

    /// The refusal that keeps a host on until the next try.
    pub fn declined(host: &HostName, declined: &Declined) -> Blocked {
        let Declined { code, why, remedy, again, .. } = declined.clone();
        let (host, guest, until) = (Some(host.clone()), None, Some(again));
        Blocked { code, host, guest, until, sentence: why, remedy }
    }

    pub fn host(self, host: &HostName) -> Blocked {
        Blocked { host: Some(host.clone()), ..self }
    }

    pub fn guest(self, guest: Vmid) -> Blocked {
        Blocked { guest: Some(guest), ..self }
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
        Blocked { code: code.into(), host: None, guest: None, until: None, sentence, remedy }
    }
}
