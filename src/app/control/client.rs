//! The client of the control socket.

use std::io::ErrorKind;
use std::path::Path;
use std::time::Duration;

use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::UnixStream;

use super::{ControlError, Look, News, Operation, Reply, Said, Sent, VERSION};
use crate::service::{Ask, Asked};

/// A turn takes up to 15 s (5 s to observe, 10 s for requests), and a request waits for the next
/// one.
const ANSWER_WITHIN: Duration = Duration::from_secs(45);

/// One connection to the service, for any number of requests, one at a time.
pub struct Client {
    pub(super) stream: BufReader<UnixStream>,
}

impl Client {
    pub async fn connect(path: &Path) -> Result<Client, ControlError> {
        let shown = || path.display().to_string();
        match UnixStream::connect(path).await {
            Ok(stream) => Ok(Client { stream: BufReader::new(stream) }),
            Err(source) if source.kind() == ErrorKind::PermissionDenied => {
                Err(ControlError::Forbidden { path: shown(), source })
            }
            Err(source) => Err(ControlError::NotRunning { path: shown(), source }),
        }
    }

    /// Sends a request; the answer comes with the service's next turn.
    pub async fn ask(&mut self, ask: Ask, confirmed: bool) -> Result<Asked, ControlError> {
        match self.exchange(Operation::Ask(ask), confirmed).await? {
            Said::Answered(asked) => Ok(asked),
            other => Err(strange(&other)),
        }
    }

    /// Reads one of the published documents.
    pub async fn look(&mut self, look: Look) -> Result<serde_json::Value, ControlError> {
        match self.exchange(Operation::Look(look), false).await? {
            Said::Seen(document) => Ok(document),
            other => Err(strange(&other)),
        }
    }

    /// Subscribes to all events, beginning with the current status.
    pub async fn follow(mut self) -> Result<Following, ControlError> {
        self.send(Operation::Follow(true), false).await?;
        Ok(Following { client: self })
    }

    async fn exchange(
        &mut self,
        operation: Operation,
        confirmed: bool,
    ) -> Result<Said, ControlError> {
        self.send(operation, confirmed).await?;
        match tokio::time::timeout(ANSWER_WITHIN, self.receive()).await {
            Ok(heard) => heard?.ok_or(ControlError::Closed),
            Err(_late) => Err(ControlError::Late),
        }
    }

    async fn send(&mut self, what: Operation, confirmed: bool) -> Result<(), ControlError> {
        let sent = Sent { v: VERSION, what, confirmed };
        let mut line = serde_json::to_string(&sent).expect("our own words are always JSON");
        line.push('\n');
        match self.stream.get_mut().write_all(line.as_bytes()).await {
            Ok(()) => Ok(()),
            // The service may have sent a reason before it closed the connection, which is more
            // helpful than "broken pipe".
            Err(broken) => match self.receive().await {
                Err(said @ ControlError::Said(_)) => Err(said),
                Ok(_) | Err(_) => Err(ControlError::Broken(broken)),
            },
        }
    }

    /// The next line; `None` when the service closed the connection.
    async fn receive(&mut self) -> Result<Option<Said>, ControlError> {
        let mut line = String::new();
        if self.stream.read_line(&mut line).await.map_err(ControlError::Broken)? == 0 {
            return Ok(None);
        }
        let reply: Reply = serde_json::from_str(&line)
            .map_err(|fault| ControlError::Strange(fault.to_string()))?;
        match reply.what {
            Said::Error(trouble) => Err(ControlError::Said(trouble)),
            said => Ok(Some(said)),
        }
    }
}

/// The stream of events from the service.
pub struct Following {
    client: Client,
}

impl Following {
    /// Waits for the next event; `None` if the service has ended.
    pub async fn next(&mut self) -> Result<Option<News>, ControlError> {
        match self.client.receive().await? {
            None => Ok(None),
            Some(Said::Status(status)) => Ok(Some(News::Status(status))),
            Some(Said::Entry(entry)) => Ok(Some(News::Entry(entry))),
            Some(other) => Err(strange(&other)),
        }
    }
}

fn strange(said: &Said) -> ControlError {
    let word = match said {
        Said::Answered(_) => "answered",
        Said::Seen(_) => "seen",
        Said::Status(_) => "status",
        Said::Entry(_) => "entry",
        Said::Error(_) => "error",
    };
    ControlError::Strange(format!("`{word}` where something else was due"))
}
