//! The client of the control protocol, at the socket or over the HTTP API.

use std::io::ErrorKind;
use std::path::Path;
use std::time::Duration;

use serde::de::DeserializeOwned;
use spot_service::{Command, CommandReply};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::UnixStream;

use super::remote::{RemoteAnswer, RemoteService};
use super::{
    Admin, ClientEnvelope, ClientMessage, ControlError, FeedEvent, Query, ServerMessage, VERSION,
    parse_response,
};

/// A turn takes up to 15 s (5 s to observe, 10 s for requests), and a request waits for the next
/// one.
const ANSWER_WITHIN: Duration = Duration::from_secs(45);

/// One connection to the service, for any number of requests, one at a time.
pub struct ControlClient {
    pub(super) connection: Connection,
}

pub(super) enum Connection {
    Socket(BufReader<UnixStream>),
    Remote(Box<RemoteConnection>),
}

pub(super) struct RemoteConnection {
    service: RemoteService,
    /// The body of the answer to the last request, from which the next lines are read.
    answer: Option<RemoteAnswer>,
}

impl ControlClient {
    pub async fn connect(path: &Path) -> Result<ControlClient, ControlError> {
        let path_text = || path.display().to_string();
        match UnixStream::connect(path).await {
            Ok(stream) => {
                Ok(ControlClient { connection: Connection::Socket(BufReader::new(stream)) })
            }
            Err(source) if source.kind() == ErrorKind::PermissionDenied => {
                Err(ControlError::Forbidden { path: path_text(), source })
            }
            Err(source) => Err(ControlError::NotRunning { path: path_text(), source }),
        }
    }

    /// A client of the service on another machine; it connects with its first request.
    pub fn remote(service: RemoteService) -> ControlClient {
        let remote = RemoteConnection { service, answer: None };
        ControlClient { connection: Connection::Remote(Box::new(remote)) }
    }

    /// Sends a request; the answer comes with the service's next turn.
    pub async fn submit(
        &mut self,
        command: Command,
        confirmed: bool,
    ) -> Result<CommandReply, ControlError> {
        match self.exchange(ClientMessage::Command(command), confirmed).await? {
            ServerMessage::CommandReply(reply) => Ok(reply),
            other => Err(unexpected(&other)),
        }
    }

    /// Reads one of the published documents.
    pub async fn query(&mut self, query: Query) -> Result<serde_json::Value, ControlError> {
        match self.exchange(ClientMessage::Query(query), false).await? {
            ServerMessage::QueryResult(document) => Ok(document),
            other => Err(unexpected(&other)),
        }
    }

    /// Sends a request that concerns the service's process, such as a reload.
    pub async fn admin<T: DeserializeOwned>(&mut self, what: Admin) -> Result<T, ControlError> {
        match self.exchange(ClientMessage::Admin(what), false).await? {
            ServerMessage::QueryResult(document) => serde_json::from_value(document)
                .map_err(|fault| ControlError::Unexpected(fault.to_string())),
            other => Err(unexpected(&other)),
        }
    }

    /// Subscribes to all events, beginning with the current status.
    pub async fn follow(mut self) -> Result<Subscription, ControlError> {
        self.send(ClientMessage::Follow(true), false).await?;
        Ok(Subscription { client: self })
    }

    async fn exchange(
        &mut self,
        message: ClientMessage,
        confirmed: bool,
    ) -> Result<ServerMessage, ControlError> {
        self.send(message, confirmed).await?;
        match tokio::time::timeout(ANSWER_WITHIN, self.receive()).await {
            Ok(received) => received?.ok_or(ControlError::Closed),
            Err(_late) => Err(ControlError::TimedOut),
        }
    }

    async fn send(&mut self, what: ClientMessage, confirmed: bool) -> Result<(), ControlError> {
        let envelope = ClientEnvelope { v: VERSION.to_owned(), what, confirmed };
        let mut line = serde_json::to_string(&envelope).expect("our own words are always JSON");
        line.push('\n');

        let stream = match &mut self.connection {
            Connection::Socket(stream) => stream,
            Connection::Remote(remote) => {
                remote.answer = Some(remote.service.send(line).await?);
                return Ok(());
            }
        };

        match stream.get_mut().write_all(line.as_bytes()).await {
            Ok(()) => Ok(()),
            // The service may have sent a reason before it closed the connection, which is more
            // helpful than "broken pipe".
            Err(broken) => match self.receive().await {
                Err(refusal @ ControlError::Refused(_)) => Err(refusal),
                Ok(_) | Err(_) => Err(ControlError::Broken(broken)),
            },
        }
    }

    /// The next line; `None` when the service closed the connection.
    async fn receive(&mut self) -> Result<Option<ServerMessage>, ControlError> {
        let line = match &mut self.connection {
            Connection::Socket(stream) => {
                let mut line = String::new();
                let read = stream.read_line(&mut line).await.map_err(ControlError::Broken)?;
                (read > 0).then_some(line)
            }
            Connection::Remote(remote) => match &mut remote.answer {
                Some(answer) => answer.next_line().await?,
                None => None,
            },
        };
        line.as_deref().map(parse_response).transpose()
    }
}

/// The stream of events from the service.
pub struct Subscription {
    client: ControlClient,
}

impl Subscription {
    /// Waits for the next event; `None` if the service has ended.
    pub async fn next(&mut self) -> Result<Option<FeedEvent>, ControlError> {
        match self.client.receive().await? {
            None => Ok(None),
            Some(ServerMessage::Status(status)) => Ok(Some(FeedEvent::Status(status))),
            Some(ServerMessage::Entry(entry)) => Ok(Some(FeedEvent::Entry(entry))),
            Some(other) => Err(unexpected(&other)),
        }
    }
}

fn unexpected(message: &ServerMessage) -> ControlError {
    let word = match message {
        ServerMessage::CommandReply(_) => "command_reply",
        ServerMessage::QueryResult(_) => "query_result",
        ServerMessage::Status(_) => "status",
        ServerMessage::Entry(_) => "entry",
        ServerMessage::Error(_) => "error",
    };
    ControlError::Unexpected(format!("`{word}` where something else was due"))
}
