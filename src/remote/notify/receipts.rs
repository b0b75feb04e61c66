//! The file in which a channel remembers the problems that it has queued or delivered.

use std::fs;
use std::path::{Path, PathBuf};

use ring::digest::{SHA256, digest};
use spot_backend::state_files;
use spot_service::outbox::{Outbox, SentProblems};

use super::{Channel, Provider};

pub(super) struct Receipts {
    file: PathBuf,
    saved: SentProblems,
}

impl Receipts {
    /// Loads the problems that the channel has already sent into `outbox`. If the file cannot be
    /// read, all open problems are sent again.
    pub fn resume(folder: &Path, channel: &Channel, outbox: &mut Outbox) -> Receipts {
        let file = folder.join(file_name(channel));
        let sent = fs::read(&file).ok().and_then(|json| SentProblems::read(&json));
        outbox.resume(sent.unwrap_or_default());
        Receipts { file, saved: outbox.sent() }
    }

    pub fn backlog_file(&self) -> PathBuf {
        self.file.with_extension("backlog.json")
    }

    /// Writes the file if it is outdated. After a failure the next turn tries again.
    pub fn save(&mut self, sent: SentProblems) {
        if sent != self.saved {
            let json = serde_json::to_vec(&sent).expect("problems are always JSON");
            if state_files::replace(&self.file, &json).is_ok() {
                self.saved = sent;
            }
        }
    }
}

/// A new recipient gets a new file. The digest is too short to give a secret address away.
fn file_name(Channel { provider, severity, only, .. }: &Channel) -> String {
    let recipient = match provider {
        Provider::Ntfy { server, topic, .. } => format!("{}/{}", server.reveal(), topic.reveal()),
        Provider::Gotify { server, token } => format!("{}/{}", server.reveal(), token.reveal()),
        Provider::Webhook { url, .. } => url.reveal().to_owned(),
        Provider::Mail(mail) => mail.to.to_string(),
    };

    let digest = digest(&SHA256, format!("{recipient} {severity:?} {only:?}").as_bytes());
    format!("sent-{}-{}.json", provider.name(), hex::encode(&digest.as_ref()[..2]))
}
