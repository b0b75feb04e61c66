//! The channels of notices: ntfy, Gotify, a webhook with a template, or mail.
//!
//! All use TLS verified against the system's CAs, unless the owner's URL begins with `http://` or
//! mail has `tls: none`. Permanent refusals (a wrong token) are distinguished from missing answers.

use std::borrow::Cow;
use std::time::Duration;

use http::StatusCode;
use lettre::message::{Mailbox, Message, SinglePart};
use lettre::transport::smtp::authentication::Credentials;
use lettre::transport::smtp::extension::ClientId;
use lettre::{AsyncSmtpTransport, AsyncTransport, Tokio1Executor};
use ring::digest;
use serde_json::json;
use spot_backend::Secret;
use spot_backend::connection_error::describe;
use spot_io::http::{Proxy, USER_AGENT, cause, client};
use spot_io::request_log::{logged, ok};

use super::{Notice, Severity};

/// The time limit of one HTTP request or SMTP command.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(15);

/// ntfy turns a longer message into an attachment, or refuses it (`message-size-limit` is 4096).
const NTFY_BYTES: usize = 3_900;
/// Telegram refuses more than 4,096 characters, and the title and links come on top of the text.
const TELEGRAM_BYTES: usize = 3_000;
/// ntfy refuses a message with more buttons.
const NTFY_ACTIONS: usize = 3;

/// One channel with its settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Provider {
    /// A topic on an ntfy server.
    Ntfy {
        server: Secret,
        topic: Secret,
        token: Option<Secret>,
    },
    Gotify {
        server: Secret,
        token: Secret,
    },
    Webhook {
        url: Secret,
        template: String,
        token: Option<Secret>,
    },
    Mail(Box<Mail>),
}

/// A [`Provider`] without its settings. The keys of `spot.yaml` and their reader match on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::VariantArray)]
pub enum ProviderKind {
    Ntfy,
    Gotify,
    Webhook,
    Mail,
}

impl ProviderKind {
    pub const ALL: &[ProviderKind] = <ProviderKind as strum::VariantArray>::VARIANTS;

    /// Its key in `spot.yaml`, and its name in logs and metrics.
    pub const fn name(self) -> &'static str {
        match self {
            ProviderKind::Ntfy => "ntfy",
            ProviderKind::Gotify => "gotify",
            ProviderKind::Webhook => "webhook",
            ProviderKind::Mail => "mail",
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mail {
    pub server: String,
    pub port: u16,
    pub tls: MailTls,
    pub from: Mailbox,
    /// One recipient per mail, so that a refused address does not affect others.
    pub to: Mailbox,
    pub login: Option<(String, Secret)>,
}

/// The encryption of the connection to a mail server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MailTls {
    /// From the first byte, usually at port 465.
    Wrapped,
    /// STARTTLS, usually at port 587; refused if the server does not support it.
    StartTls,
    /// Unencrypted: for a server on this machine.
    None,
}

/// Why a notice was not sent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SendError {
    /// A later attempt may succeed.
    Temporary(String),
    /// Refused, perhaps by a proxy whose server is still starting.
    Doubtful(String),
    /// Refused permanently.
    Permanent(String),
}

impl std::fmt::Display for SendError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (SendError::Temporary(why) | SendError::Doubtful(why) | SendError::Permanent(why)) =
            self;
        f.write_str(why)
    }
}

impl Provider {
    /// The channel's name in logs and metrics.
    pub fn name(&self) -> &'static str {
        let kind = match self {
            Provider::Ntfy { .. } => ProviderKind::Ntfy,
            Provider::Gotify { .. } => ProviderKind::Gotify,
            Provider::Webhook { .. } => ProviderKind::Webhook,
            Provider::Mail(_) => ProviderKind::Mail,
        };
        kind.name()
    }

    pub async fn send(&self, notice: &Notice) -> Result<(), SendError> {
        logged("notification channel", self.name(), self.deliver(notice), ok).await
    }

    async fn deliver(&self, notice: &Notice) -> Result<(), SendError> {
        match self {
            Provider::Ntfy { server, topic, token } => {
                // Sent as JSON, because headers cannot contain `→` or `ä`.
                let mut body = json!({
                    "topic": topic.reveal(),
                    "title": notice.title,
                    "message": truncated(&notice.text_with_links_after(NTFY_ACTIONS), NTFY_BYTES),
                    "priority": ntfy_priority(notice),
                    "tags": [ntfy_tag(notice)],
                });
                let actions: Vec<_> = notice.links().take(NTFY_ACTIONS).map(ntfy_action).collect();
                if !actions.is_empty() {
                    body["actions"] = actions.into();
                }

                let token = token.as_ref().map(|token| format!("Bearer {}", token.reveal()));
                post(server.reveal(), token.map(|token| ("authorization", token)), body.to_string())
                    .await
            }
            Provider::Gotify { server, token } => {
                let body = json!({
                    "title": notice.title,
                    "message": notice.text_with_all_links(),
                    "priority": gotify_priority(notice),
                });
                let url = format!("{}/message", server.reveal());
                post(&url, Some(("x-gotify-key", token.reveal().to_owned())), body.to_string())
                    .await
            }
            Provider::Webhook { url, template, token } => {
                let token = token.as_ref().map(|token| format!("Bearer {}", token.reveal()));
                let body = if is_telegram(url.reveal()) {
                    let text = truncated(&notice.text, TELEGRAM_BYTES).into_owned();
                    fill_template(template, &Notice { text, ..notice.clone() })
                } else {
                    fill_template(template, notice)
                };
                post(url.reveal(), token.map(|token| ("authorization", token)), body).await
            }
            Provider::Mail(mail) => mail.send(notice).await,
        }
    }
}

/// Whether a webhook leads to Telegram's Bot API, which can also run on a server of one's own.
fn is_telegram(url: &str) -> bool {
    // Telegram ignores the case of a method's name.
    url.contains("/bot") && url.to_ascii_lowercase().contains("/sendmessage")
}

/// The text, or as many whole lines as fit into `most` bytes with a note where to read the rest.
fn truncated(text: &str, most: usize) -> Cow<'_, str> {
    if text.len() <= most {
        return Cow::Borrowed(text);
    }

    let start = &text[..text.floor_char_boundary(most)];
    let start = start.rsplit_once('\n').map_or(start, |(lines, _)| lines);
    Cow::Owned(format!("{start}\n… `spot status` shows all of it"))
}

/// A button that uses the link with one tap, and removes the notification if that has worked.
fn ntfy_action((label, link): (String, &str)) -> serde_json::Value {
    json!({ "action": "http", "label": label, "url": link, "method": "POST", "clear": true })
}

/// ntfy has priorities 1 to 5; 5 also rings on a silent phone.
fn ntfy_priority(notice: &Notice) -> u8 {
    match (notice.over, notice.severity) {
        (true, _) | (false, Severity::Remark) => 2,
        (false, Severity::Warning) => 3,
        (false, Severity::Urgent) => 5,
    }
}

fn ntfy_tag(notice: &Notice) -> &'static str {
    match (notice.over, notice.severity) {
        (true, _) => "white_check_mark",
        (false, Severity::Remark) => "information_source",
        (false, Severity::Warning) => "warning",
        (false, Severity::Urgent) => "rotating_light",
    }
}

/// Gotify has priorities 0 to 10; its app makes a sound from 8 on.
fn gotify_priority(notice: &Notice) -> u8 {
    match (notice.over, notice.severity) {
        (true, _) | (false, Severity::Remark) => 2,
        (false, Severity::Warning) => 5,
        (false, Severity::Urgent) => 8,
    }
}

/// The template with every `{word}` replaced by a value escaped for a JSON string.
pub(super) fn fill_template(template: &str, notice: &Notice) -> String {
    let state = if notice.over { "over" } else { "begun" };
    let words = [
        ("{cluster}", notice.cluster.clone()),
        ("{severity}", notice.severity.word().to_owned()),
        ("{state}", state.to_owned()),
        ("{at}", format!("{:.0}", notice.at)),
        ("{title}", notice.title.clone()),
        ("{text}", notice.text_with_all_links()),
    ];

    let mut out = String::with_capacity(template.len() + notice.text.len());
    let mut rest = template;
    // A single pass over the template, so that a value containing `{text}` stays unchanged.
    while let Some(start) = rest.find('{') {
        out += &rest[..start];
        rest = &rest[start..];
        match words.iter().find(|(word, _)| rest.starts_with(word)) {
            Some((word, value)) => {
                let quoted = serde_json::Value::from(value.as_str()).to_string();
                out += &quoted[1..quoted.len() - 1];
                rest = &rest[word.len()..];
            }
            None => {
                out.push('{');
                rest = &rest[1..];
            }
        }
    }
    out + rest
}

async fn post(
    url: &str,
    secret: Option<(&'static str, String)>,
    body: String,
) -> Result<(), SendError> {
    let temporary = |why| SendError::Temporary(cause(why));
    // A new client each time: notices are rare, so open connections would be useless.
    let client = client(Proxy::FromEnvironment)
        .timeout(REQUEST_TIMEOUT)
        .user_agent(USER_AGENT)
        .build()
        .map_err(temporary)?;

    let mut request = client.post(url).header("content-type", "application/json").body(body);
    if let Some((name, value)) = secret {
        let mut value = http::HeaderValue::from_str(&value)
            .map_err(|_| SendError::Permanent("its token contains invalid characters".into()))?;
        value.set_sensitive(true);
        request = request.header(name, value);
    }

    let response = request.send().await.map_err(temporary)?;
    let status = response.status();
    // Temporary refusals: too early, too many requests, timeout.
    let is_temporary = matches!(status.as_u16(), 408 | 425 | 429);
    match status {
        status if status.is_success() => Ok(()),
        StatusCode::FORBIDDEN | StatusCode::NOT_FOUND => {
            Err(SendError::Doubtful(format!("it responds with {status}")))
        }
        status if status.is_client_error() && !is_temporary => {
            Err(SendError::Permanent(format!("it responds with {status}")))
        }
        status => Err(SendError::Temporary(format!("it responds with {status}"))),
    }
}

impl Mail {
    /// The `Message-ID`. It is the same for each attempt, so that a duplicate can be discarded.
    fn message_id(&self, notice: &Notice) -> String {
        let letter = format!("{}\n{}\n{}\n{}", self.to, notice.at, notice.title, notice.text);
        let digest = digest::digest(&digest::SHA256, letter.as_bytes());
        format!("<{}@{}>", hex::encode(&digest.as_ref()[..16]), self.from.email.domain())
    }

    /// This machine's full name, for the SMTP greeting.
    fn greeting(&self) -> ClientId {
        let name = nix::unistd::gethostname().ok().and_then(|name| name.into_string().ok());
        match name.filter(|name| !name.is_empty()) {
            Some(name) if name.contains('.') => ClientId::Domain(name),
            Some(name) => ClientId::Domain(format!("{name}.{}", self.from.email.domain())),
            None => ClientId::default(),
        }
    }

    async fn send(&self, notice: &Notice) -> Result<(), SendError> {
        let permanent =
            |why: &(dyn std::error::Error + 'static)| SendError::Permanent(describe(why));
        let text = notice.text_with_all_links();
        let severity = if notice.over {
            String::new()
        } else {
            format!("Severity: {}\n", notice.severity.word())
        };
        let text = format!("{text}\n\n{severity}{:.0}, by spot\n", notice.at);
        let mark =
            if notice.severity == Severity::Urgent && !notice.over { "[urgent] " } else { "" };

        let message = Message::builder()
            .from(self.from.clone())
            .to(self.to.clone())
            .subject(format!("{mark}{}", notice.title))
            .message_id(Some(self.message_id(notice)))
            .singlepart(SinglePart::plain(text))
            .map_err(|why| permanent(&why))?;

        let server = self.server.as_str();
        let mut transport = match self.tls {
            MailTls::Wrapped => AsyncSmtpTransport::<Tokio1Executor>::relay(server),
            MailTls::StartTls => AsyncSmtpTransport::<Tokio1Executor>::starttls_relay(server),
            MailTls::None => Ok(AsyncSmtpTransport::<Tokio1Executor>::builder_dangerous(server)),
        }
        .map_err(|why| SendError::Temporary(describe(&why)))?
        .hello_name(self.greeting())
        .port(self.port)
        .timeout(Some(REQUEST_TIMEOUT));
        if let Some((user, password)) = &self.login {
            transport =
                transport.credentials(Credentials::new(user.clone(), password.reveal().to_owned()));
        }

        match transport.build().send(message).await {
            Ok(_) => Ok(()),
            Err(why) if why.is_permanent() => Err(permanent(&why)),
            Err(why) => Err(SendError::Temporary(describe(&why))),
        }
    }
}

/// Sends a test notice; the error says why it failed.
pub async fn send_test(
    provider: &Provider,
    cluster: &str,
    at: jiff::Timestamp,
) -> Result<(), String> {
    let notice = Notice {
        cluster: cluster.to_owned(),
        at,
        severity: Severity::Remark,
        over: false,
        title: format!("{cluster}: test notification"),
        text: "This is a test notification from spot.".into(),
        offers: Vec::new(),
    };

    match tokio::time::timeout(super::SEND_TIMEOUT, provider.send(&notice)).await {
        Ok(sent) => sent.map_err(|why| why.to_string()),
        Err(_elapsed) => Err("it does not respond".into()),
    }
}
