//! What all commands share: printing, questions, the values that people type, and exit codes.

pub mod hints;
pub mod output;
pub mod parse;
pub mod questions;

/// The result of a command that could do its work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exit {
    Success,
    /// A problem, a refusal, an exceeded limit or a failed expectation; the command itself has
    /// reported it.
    Failure,
    /// The exit code of the program that the command has run.
    OfProgram(u8),
}

#[derive(Clone, Copy, Debug, Default, clap::Args)]
pub struct OutputArgs {
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}
