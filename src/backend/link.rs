//! The interface to everything beside the cluster: machines, BMCs and plugs.
//!
//! The real implementation is in `spot-io`, the simulated one in `spot-sim`. Calls carry
//! credentials, so they do not implement `Debug`.

use std::future::Future;
use std::time::Duration;

use super::{Method, TransportError};

/// One HTTP request.
#[derive(Clone)]
pub struct WebCall {
    /// The name of the machine or way in `spot.yaml`, which says how its certificate is checked.
    pub to: String,
    pub method: Method,
    pub url: String,
    /// The value of the `Authorization` header.
    pub authorization: Option<String>,
    /// The header by which Tasmota tells its own pages from foreign ones.
    pub referer: Option<String>,
    /// JSON if it begins with a brace, else a form.
    pub body: Option<String>,
    pub limit: Duration,
    /// The body of the answer is not waited for.
    pub status_only: bool,
}

/// The answer to a [`WebCall`], whatever its status.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WebReply {
    pub status: u16,
    /// Where a redirect leads.
    pub location: Option<String>,
    pub body: String,
}

/// A program that is run without a shell.
pub struct Program {
    /// Its path or name, and its arguments.
    pub words: Vec<String>,
    /// Secrets are passed here, because everybody can read arguments.
    pub environment: Vec<(&'static str, String)>,
    pub limit: Duration,
}

/// How a program ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProgramOutput {
    pub code: Option<i32>,
    pub output: String,
    /// The last line that it wrote as an error.
    pub complaint: String,
}

/// Every call ends within its limit.
pub trait MachineLink: Clone + 'static {
    /// Opens a TCP connection to `NAME:PORT`, and closes it.
    fn connect(
        &self,
        address: &str,
        limit: Duration,
    ) -> impl Future<Output = Result<(), TransportError>>;

    fn fetch(&self, call: WebCall) -> impl Future<Output = Result<WebReply, TransportError>>;

    fn run(&self, program: Program) -> impl Future<Output = Result<ProgramOutput, TransportError>>;
}
