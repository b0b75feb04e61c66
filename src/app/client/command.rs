//! Sends a command to the service, has it confirmed, and prints its progress.
//!
//! A command becomes a journal entry before anything happens, and the service carries it out even
//! if the client disconnects. So Ctrl-C leaves the work to the service, and says so. The effects on
//! guests are shown before any question, which may stand for as long as its user thinks: each
//! exchange with the service has a connection of its own.
//!
//! **Does not know:** whether a command can be carried out, or when it is done: the service decides
//! that.

mod confirmation;
mod following;
mod previews;
mod progress;
mod replies;
mod status_lines;
mod submission;

pub use confirmation::{Consent, Submitted, confirm, confirm_and_submit, prompt_yes_no};
pub use following::{await_release, follow, print_progress};
pub use previews::{TestWakePreview, preview, preview_test_wake};
pub use progress::ProgressPrinter;
pub use replies::{print_reply, print_reply_for};
pub use submission::{CONFIRMED, UNCONFIRMED, submit};
