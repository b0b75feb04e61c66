//! The sentences that have a released code, offer a command as a button, or are needed in several
//! places. Every other message is a plain `format!` where it is used.
//!
//! Each sentence here is a row of a table, with `{names}` as placeholders. The command line, the
//! web UI, the metrics and the journal use the same rows.

mod advise;
mod blocked;
mod causes;
mod codes;
mod commands;
mod durations;
mod entries;
mod idle_load;
mod machines;
mod page;
mod policies;
pub mod problems;
mod purposes;
mod quorum;
mod reasons;
mod refusals;
mod replies;
pub mod sentence;
mod service;
mod setup;
mod states;
pub mod text;
pub mod web_user;
mod week;

use std::fmt::Display;

pub use advise::ROWS as ADVISE;
pub use blocked::ROWS as BLOCKED;
pub use causes::ROWS as CAUSES;
pub use codes::{BlockCode, ModeCode, ReasonCode};
pub use commands::ROWS as COMMANDS;
pub use durations::{about, exactly, length};
pub use entries::EntryKind;
pub use idle_load::ROWS as IDLE_LOAD;
pub use machines::ROWS as MACHINES;
pub use page::ROWS as PAGE;
pub use policies::{NOTHING, ROWS as POLICIES};
pub use purposes::{Purpose, PurposeCode, purpose};
pub use quorum::ROWS as QUORUM;
pub use reasons::ROWS as REASONS;
pub use refusals::ROWS as REFUSALS;
pub use replies::ROWS as REPLIES;
pub use sentence::fill;
pub use service::ROWS as SERVICE;
pub use setup::ROWS as SETUP;
pub use states::{StageCode, StateCode};
pub use text::{Span, SuggestedCommand, Text, UnitCommand, Verb};
pub use week::ROWS as WEEK;

/// A code (with a suffix after `/` if it has several sentences), a sentence, and its remedy.
pub type Row = (&'static str, &'static str, &'static str);

/// All tables with their names.
pub const TABLES: [(&str, &[Row]); 17] = [
    ("blocked", BLOCKED),
    ("causes", CAUSES),
    ("refusals", REFUSALS),
    ("reasons", REASONS),
    ("idle_load", IDLE_LOAD),
    ("machines", MACHINES),
    ("replies", REPLIES),
    ("quorum", QUORUM),
    ("policies", POLICIES),
    ("service", SERVICE),
    ("commands", COMMANDS),
    ("setup", SETUP),
    ("advise", ADVISE),
    ("page", PAGE),
    ("week", WEEK),
    ("states", states::ROWS),
    ("purposes", purposes::ROWS),
];

/// Whether a problem can have this code.
pub fn is_problem_code(code: &str) -> bool {
    BlockCode::shown().any(|known| known.as_str() == code)
        || [BLOCKED, REFUSALS, MACHINES, QUORUM]
            .into_iter()
            .flatten()
            .any(|(name, ..)| name.split('/').next() == Some(code))
}

/// How to end the reason with this code. That is usually a command.
pub fn remedy_for_reason(code: &ReasonCode, host: &dyn Display) -> Text {
    match REASONS.iter().find(|(name, ..)| *name == code.as_str()) {
        Some((_, _, remedy)) => sentence::offering(remedy, &[("host", text::Value::Plain(host))]),
        None => Text::default(),
    }
}

/// `text` with a capital, for a text that is known not to begin with a name.
pub fn with_capital(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).collect()
}

/// `host1`, `host1 and host2`, `host1, host2 and host3`.
pub fn list(names: impl IntoIterator<Item = impl ToString>) -> String {
    let names: Vec<String> = names.into_iter().map(|name| name.to_string()).collect();
    match names.as_slice() {
        [] => String::new(),
        [only] => only.clone(),
        [first @ .., last] => format!("{} and {last}", first.join(", ")),
    }
}

/// The duration of a wake ahead of a window: `boot 2 min, 3 guests 7 min`.
pub fn takes(boot_seconds: u64, guests: u32, move_seconds: u64) -> String {
    let rounded_up = |seconds: u64| match seconds {
        0..120 => format!("{seconds} s"),
        _ => format!("{} min", seconds.div_ceil(60)),
    };

    let boot = format!("boot {}", rounded_up(boot_seconds));
    match guests {
        0 => boot,
        1 => format!("{boot}, 1 guest {}", rounded_up(move_seconds)),
        many => format!("{boot}, {many} guests {}", rounded_up(move_seconds)),
    }
}
