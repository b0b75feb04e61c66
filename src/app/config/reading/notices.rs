//! The key `notices`: who is notified, how, of which events, and when not.

use jiff::civil::Time;
use spot_messages::list;
use spot_policy::scalars::{is_end_of_day, time_of_day};
use spot_pve::Secret;
use spot_remote::notify::{
    AlertKind, Channel, KINDS, Mail, MailTls, Provider, ProviderKind, QuietHours, SEVERITIES,
    Severity,
};

use super::{ConfigReader, Located, MappingEntries};
use crate::config::{address, keys};

/// The default template of a webhook contains all fields.
const TEMPLATE: &str = r#"{"cluster": "{cluster}", "severity": "{severity}", "state": "{state}", "at": "{at}", "title": "{title}", "text": "{text}"}"#;
const MAILBOX: &str = "write a mail address such as me@example.org";
/// More than any real configuration needs.
const CHANNELS_AT_MOST: usize = 16;

impl ConfigReader<'_> {
    pub(super) fn notices(&mut self, at: &Located<'_>) -> Vec<Channel> {
        let items =
            self.read.list(at, "write a list: each channel begins with `- `").unwrap_or_default();
        if items.len() > CHANNELS_AT_MOST {
            let why =
                format!("`notices` has {} channels; the limit is {CHANNELS_AT_MOST}", items.len());
            self.report(at, why);
            return Vec::new();
        }
        items.iter().flat_map(|item| self.channels(item).unwrap_or_default()).collect()
    }

    /// Parses one entry: a single channel, or for mail one for each recipient.
    fn channels(&mut self, at: &Located<'_>) -> Option<Vec<Channel>> {
        let entries = self.entries(at, &keys::NOTICE)?;
        let named: Vec<_> = ProviderKind::ALL
            .iter()
            .copied()
            .filter(|kind| entries.contains_key(kind.name()))
            .collect();
        let [kind] = named[..] else {
            let names = list(ProviderKind::ALL.iter().map(|kind| format!("`{}`", kind.name())));
            return self.fault(at, format!("a channel needs exactly one of {names}"));
        };
        let name = kind.name();

        for key in keys::NOTICE.excluded_by(name) {
            if let Some(at) = entries.get(key) {
                self.report(at, format!("`{key}` of a channel cannot be used with `{name}`"));
            }
        }

        let place = &entries[name];
        let providers = match kind {
            ProviderKind::Ntfy => self.ntfy(place, &entries).map(|provider| vec![provider]),
            ProviderKind::Gotify => self.gotify(place, &entries).map(|provider| vec![provider]),
            ProviderKind::Webhook => self.webhook(place, &entries).map(|provider| vec![provider]),
            ProviderKind::Mail => self.mail(place, &entries),
        };
        let severity = match entries.get("severity") {
            Some(at) => self.read.one_of(at, &SEVERITIES),
            None => Some(Severity::Warning),
        };
        let only = match entries.get("only") {
            Some(at) => self.kinds(at),
            None => Some(Vec::new()),
        };
        let quiet = match entries.get("quiet") {
            Some(at) => self.quiet(at).map(Some),
            None => Some(None),
        };

        // Give up only now, so that the errors of all keys have been reported.
        let severity = severity?;
        let only = only?;
        let quiet = quiet?;
        Some(
            providers?
                .into_iter()
                .map(|provider| Channel { provider, severity, only: only.clone(), quiet })
                .collect(),
        )
    }

    fn ntfy(&mut self, at: &Located<'_>, entries: &MappingEntries<'_>) -> Option<Provider> {
        let url = self.http_url(at, "ntfy")?;
        let token = self.optional_token(entries)?;
        if token.is_none() {
            self.note_secret_url(at, &url);
        }

        let (server, topic) = url.rsplit_once('/').unwrap_or((&url, ""));
        let is_allowed = |b: u8| b.is_ascii_alphanumeric() || b == b'-' || b == b'_';
        if topic.is_empty() || !topic.bytes().all(is_allowed) || server.ends_with('/') {
            let why = "`ntfy` must be the URL of a topic, such as https://ntfy.sh/my-homelab";
            return self.fault(at, why);
        }
        Some(Provider::Ntfy { server: Secret::new(server), topic: Secret::new(topic), token })
    }

    fn gotify(&mut self, at: &Located<'_>, entries: &MappingEntries<'_>) -> Option<Provider> {
        let server = self.http_url(at, "gotify")?.trim_end_matches('/').to_owned();
        match self.optional_token(entries)? {
            Some(token) => Some(Provider::Gotify { server: Secret::new(server), token }),
            None => self.fault(at, "`gotify` needs the `token` of a Gotify application"),
        }
    }

    fn webhook(&mut self, at: &Located<'_>, entries: &MappingEntries<'_>) -> Option<Provider> {
        let url = self.http_url(at, "webhook")?;
        let token = self.optional_token(entries)?;
        if token.is_none() {
            self.note_secret_url(at, &url);
        }
        let template = match entries.get("template") {
            Some(at) => {
                let text = self.text(at)?.to_owned();
                // Each placeholder is replaced by the contents of a JSON string, so it must be
                // inside one.
                if let Err(why) = serde_json::from_str::<serde_json::Value>(&text) {
                    let why = format!(
                        "`template` must be JSON, with {{title}}, {{text}} and the others inside \
                         its strings: {why}"
                    );
                    return self.fault(at, why);
                }
                text
            }
            None => TEMPLATE.to_owned(),
        };
        Some(Provider::Webhook { url: Secret::new(url), template, token })
    }

    fn mail(&mut self, at: &Located<'_>, entries: &MappingEntries<'_>) -> Option<Vec<Provider>> {
        let mail_keys = self.entries(at, &keys::MAIL)?;
        let (Some(server), Some(from), Some(to)) =
            (mail_keys.get("server"), mail_keys.get("from"), mail_keys.get("to"))
        else {
            return self.fault(
                at,
                "`mail` needs three keys: `mail: { server: \"smtp.example.org:587\", from: \
                 spot@example.org, to: [me@example.org] }`",
            );
        };

        let tls_modes = [
            ("wrapped", MailTls::Wrapped),
            ("starttls", MailTls::StartTls),
            ("none", MailTls::None),
        ];
        let tls = match mail_keys.get("tls") {
            Some(at) => Some(self.read.one_of(at, &tls_modes)?),
            None => None,
        };
        let form = "it must be NAME:PORT such as smtp.example.org:587";
        let (server, port) = self.value(server, form, |text| address::server(text, None))?;
        let tls = tls.unwrap_or(if port == 465 { MailTls::Wrapped } else { MailTls::StartTls });

        let from = self.mailbox(from)?;
        let items = self.read.list_or_one(to, MAILBOX)?;
        let to: Vec<_> = items.iter().map(|item| self.mailbox(item)).collect::<Option<_>>()?;
        if to.is_empty() {
            return self.fault(at, "`mail.to` is empty, so no mail would be sent");
        }

        let login = match (entries.get("user"), entries.get("password")) {
            (None, None) => None,
            (Some(user), Some(password)) => {
                let user = self.text(user)?.to_owned();
                Some((user, self.token_at(password)?))
            }
            (Some(at), None) | (None, Some(at)) => {
                return self.fault(at, "`mail` needs both `user` and `password`, or neither");
            }
        };
        let is_local = ["localhost", "127.0.0.1", "::1"].contains(&server.as_str());
        if login.is_some() && tls == MailTls::None && !is_local {
            let why = "the password would be sent unencrypted: change `tls`, or remove `password`";
            return self.fault(at, why);
        }

        let provider_for = |to| {
            Provider::Mail(Box::new(Mail {
                server: server.clone(),
                port,
                tls,
                from: from.clone(),
                to,
                login: login.clone(),
            }))
        };
        Some(to.into_iter().map(provider_for).collect())
    }

    fn mailbox(&mut self, at: &Located<'_>) -> Option<lettre::message::Mailbox> {
        self.value(at, MAILBOX, |text| text.parse().ok())
    }

    fn http_url(&mut self, at: &Located<'_>, what: &str) -> Option<String> {
        let text = self.url_or_secret(at)?;
        let known = text.starts_with("https://") || text.starts_with("http://");
        if known && text.parse::<http::Uri>().is_ok_and(|uri| uri.host().is_some()) {
            Some(text)
        } else {
            // The URL is not quoted, because it often contains a secret.
            self.fault(at, format!("`{what}` must be a URL: https://…"))
        }
    }

    /// The `token` of a channel; `Some(None)` if it has none.
    fn optional_token(&mut self, entries: &MappingEntries<'_>) -> Option<Option<Secret>> {
        match entries.get("token") {
            Some(at) => self.token_at(at).map(Some),
            None => Some(None),
        }
    }

    fn token_at(&mut self, at: &Located<'_>) -> Option<Secret> {
        self.secret_at(at).map(|(secret, _)| secret)
    }

    fn kinds(&mut self, at: &Located<'_>) -> Option<Vec<AlertKind>> {
        let items = self.read.list_or_one(at, "write a list such as `[hosts, quorum]`")?;
        items.iter().map(|item| self.read.one_of(item, &KINDS)).collect()
    }

    fn quiet(&mut self, at: &Located<'_>) -> Option<QuietHours> {
        const FORM: &str = "write a time of day such as 22:00";
        let entries = self.entries(at, &keys::QUIET)?;
        let (Some(from), Some(to)) = (entries.get("from"), entries.get("to")) else {
            let why = "`quiet` needs both keys: `quiet: { from: \"22:00\", to: \"07:00\" }`";
            return self.fault(at, why);
        };
        let from = self.value(from, FORM, time_of_day);
        // As midnight, `24:00` would leave nothing of a whole day.
        let end =
            |text: &str| if is_end_of_day(text) { Some(Time::MAX) } else { time_of_day(text) };
        let to = self.value(to, FORM, end);
        Some(QuietHours { from: from?, to: to? })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_keys_of_a_channel_name_every_provider() {
        let names: Vec<_> = ProviderKind::ALL.iter().map(|kind| kind.name()).collect();

        assert_eq!(keys::NOTICE.kinds(), names);
        assert!(keys::NOTICE.about.contains(&list(names.iter().map(|name| format!("`{name}`")))));
    }
}
