//! What is logged, as `--log-level` and `RUST_LOG` ask for it.
//!
//! Only `spot`'s own crates are ever logged. Libraries do not know which URLs and headers are
//! secret, so no filter lets their lines through.

use std::io;

use tracing::Subscriber;
use tracing::level_filters::LevelFilter;
use tracing_subscriber::filter::{Targets, filter_fn};
use tracing_subscriber::fmt::{self, MakeWriter};
use tracing_subscriber::layer::{Layer, SubscriberExt};
use tracing_subscriber::util::SubscriberInitExt;

use crate::terminal::output;

/// The names of all crates of this workspace begin with it.
const OWN_TARGETS: &str = "spot";

#[derive(Clone, Copy, Debug, clap::ValueEnum)]
pub enum LogLevel {
    Error,
    Warn,
    Info,
    Debug,
    Trace,
}

impl From<LogLevel> for LevelFilter {
    fn from(level: LogLevel) -> LevelFilter {
        match level {
            LogLevel::Error => LevelFilter::ERROR,
            LogLevel::Warn => LevelFilter::WARN,
            LogLevel::Info => LevelFilter::INFO,
            LogLevel::Debug => LevelFilter::DEBUG,
            LogLevel::Trace => LevelFilter::TRACE,
        }
    }
}

/// Begins the log of any command but the service. It is off unless it was asked for.
pub fn begin_for_command(option: Option<LogLevel>) {
    begin(option, LevelFilter::OFF, io::stderr);
}

/// Begins the log. `writer` leads to standard error.
pub fn begin<W>(option: Option<LogLevel>, default: LevelFilter, writer: W)
where
    W: for<'w> MakeWriter<'w> + Send + Sync + 'static,
{
    let variable = std::env::var_os("RUST_LOG").unwrap_or_default();
    let targets = targets(option, &variable.to_string_lossy(), default).unwrap_or_else(|why| {
        output::remark(&why);
        Targets::new().with_default(default)
    });
    subscriber(targets, writer).init();
}

/// The option takes priority over the variable. Crates that the variable does not name keep the
/// `default`, so that a value meant for another program does not silence the service.
fn targets(
    option: Option<LogLevel>,
    variable: &str,
    default: LevelFilter,
) -> Result<Targets, String> {
    if let Some(level) = option {
        return Ok(Targets::new().with_default(level));
    }

    // `Targets` would read an empty directive as the level `error`.
    let directives = variable
        .split(',')
        .map(str::trim)
        .filter(|directive| !directive.is_empty())
        .collect::<Vec<_>>()
        .join(",");
    if directives.is_empty() {
        return Ok(Targets::new().with_default(default));
    }

    let targets: Targets = directives.parse().map_err(|why| {
        format!(
            "RUST_LOG is ignored: {why}. Write a level such as `debug`, or a list such as \
             `info,spot_pve=debug`."
        )
    })?;
    let level = targets.default_level().unwrap_or(default);
    Ok(targets.with_default(level))
}

/// Under systemd the lines have no timestamps, because systemd adds its own.
fn subscriber<W>(targets: Targets, writer: W) -> impl Subscriber + Send + Sync + 'static
where
    W: for<'w> MakeWriter<'w> + Send + Sync + 'static,
{
    let colour = anstream::AutoStream::choice(&io::stderr()) != anstream::ColorChoice::Never;
    let lines = fmt::layer().with_writer(writer).with_ansi(colour).with_target(false);
    // Otherwise a closed pipe is reported on standard error, which then panics.
    let lines = lines.log_internal_errors(false);
    let lines = match std::env::var_os("JOURNAL_STREAM") {
        Some(_) => lines.without_time().boxed(),
        None => lines.boxed(),
    };

    let only_own = filter_fn(|metadata| metadata.target().starts_with(OWN_TARGETS));
    tracing_subscriber::registry().with(lines).with(only_own).with(targets)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;

    /// The messages that the service logs with this option and this value of `RUST_LOG`.
    fn logged(option: Option<LogLevel>, variable: &str) -> String {
        let file = tempfile::NamedTempFile::new().unwrap();
        let targets = targets(option, variable, LevelFilter::INFO).unwrap();
        let subscriber = subscriber(targets, Arc::new(file.reopen().unwrap()));

        tracing::subscriber::with_default(subscriber, || {
            tracing::info!(target: "spot_service", "entry");
            tracing::debug!(target: "spot_service::debug_log", "poll");
            tracing::debug!(target: "spot_pve::client", "request");
            tracing::error!(target: "hyper_util::client", "library");
        });

        let text = std::fs::read_to_string(file.path()).unwrap();
        ["entry", "poll", "request", "library"]
            .into_iter()
            .filter(|message| text.contains(message))
            .collect::<Vec<_>>()
            .join(" ")
    }

    #[test]
    fn the_option_and_the_variable_choose_among_the_own_lines_only() {
        for (option, variable, expected) in [
            (None, "", "entry"),
            (None, "warn", ""),
            (None, "trace", "entry poll request"),
            (None, "spot=debug", "entry poll request"),
            (None, "spot_pve=debug,", "entry request"),
            (None, "hyper_util=trace", "entry"),
            (Some(LogLevel::Debug), "error", "entry poll request"),
            (Some(LogLevel::Info), "spot_pve=debug", "entry"),
        ] {
            assert_eq!(logged(option, variable), expected, "{option:?}, RUST_LOG={variable}");
        }
    }

    #[test]
    fn an_invalid_variable_is_named() {
        let why = targets(None, "spot=loud", LevelFilter::INFO).unwrap_err();
        assert!(why.starts_with("RUST_LOG is ignored"), "{why}");
    }
}
