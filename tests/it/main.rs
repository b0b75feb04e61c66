//! The tests that use `spot` from outside, in one program so that it is linked only once.

mod api;
mod browser;
mod calendar;
mod cli;
mod completions;
mod deploy;
mod doctor;
mod doors;
mod init;
mod machines;
mod manual;
mod names;
mod notices;
mod odd_inputs;
mod outage;
mod policies;
mod prices;
mod readme;
mod recorded;
mod secrets;
mod serialized;
mod spellings;
mod tidy;
mod votequorum;
mod words;
