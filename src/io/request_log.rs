//! The debug log of requests to anything but PVE.
//!
//! A request is called by its name in `spot.yaml`. Its URL, headers, arguments and body are never
//! logged, because each of them may contain a secret.

use std::fmt::Display;

use spot_backend::Stopwatch;
use spot_backend::link::ProgramOutput;

/// Awaits `request`, and logs its outcome and duration. `describe` words a success. The error must
/// be one that may be shown to the owner.
pub async fn logged<T, E: Display>(
    kind: &str,
    name: &str,
    request: impl Future<Output = Result<T, E>>,
    describe: impl FnOnce(&T) -> String,
) -> Result<T, E> {
    let took = Stopwatch::start();
    let result = request.await;
    if tracing::enabled!(tracing::Level::DEBUG) {
        let line = match &result {
            Ok(value) => format!("request to {kind} {name}: {} after {took}", describe(value)),
            Err(why) => format!("request to {kind} {name}: failed after {took}: {why}"),
        };
        tracing::debug!("{}", line.replace(char::is_control, " "));
    }
    result
}

/// For a request whose success has no details.
pub fn ok<T>(_: &T) -> String {
    "OK".to_owned()
}

pub(crate) fn exit_code(ran: &ProgramOutput) -> String {
    ran.code.map_or("killed".to_owned(), |code| format!("exit code {code}"))
}
