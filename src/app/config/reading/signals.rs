//! The key `signals`: external values that policies use, and their sources.

use std::collections::BTreeMap;
use std::time::Duration;

use http::header::{AUTHORIZATION, CONTENT_LENGTH, HeaderName, HeaderValue, TRANSFER_ENCODING};
use serde_json_path::JsonPath;
use spot_io::signals::{DATE, ListFormat, SignalProtocol, SignalRequest, SignalSource};
use spot_pve::Secret;

use super::{ConfigReader, Located, MappingEntries};
use crate::config::{address, keys};

const EVERY_AT_LEAST: Duration = Duration::from_secs(5);
const EVERY_AT_MOST: Duration = Duration::from_secs(3600);
const BRACKETS_AT_MOST: usize = 10;
/// The default port of NUT servers.
const NUT_PORT: u16 = 3493;
const NUT: &str = "write UPS@SERVER, such as `ups@192.168.1.5`";

impl ConfigReader<'_> {
    pub(super) fn signals(&mut self, at: &Located<'_>) -> BTreeMap<String, SignalSource> {
        let mut signals = BTreeMap::new();
        let Some(fields) = self.read.open_fields(at) else { return signals };
        for (name, at) in fields.all() {
            let is_allowed = |b: u8| b.is_ascii_alphanumeric() || b == b'-' || b == b'_';
            if name.is_empty() || !name.bytes().all(is_allowed) {
                let why = format!(
                    "`{name}` is not a valid signal name: use letters, digits, `-` and `_`"
                );
                self.report(&at, why);
                continue;
            }
            signals.extend(self.signal(name, &at).map(|source| (name.to_owned(), source)));
        }
        signals
    }

    fn signal(&mut self, name: &str, at: &Located<'_>) -> Option<SignalSource> {
        let what = format!("signal `{name}`");
        let entries = self.entries(at, &keys::SIGNAL)?;
        let every = entries.get("every").map(|at| {
            let every = self.duration(at)?;
            if (EVERY_AT_LEAST..=EVERY_AT_MOST).contains(&every) {
                return Some(every);
            }
            self.fault(at, format!("`every` of {what} must be between 5s and 1h"))
        });

        let protocol = match (entries.contains_key("url"), entries.get("nut")) {
            (true, None) => self.http_source(&entries, at, &what),
            (false, Some(ups)) => self.nut_source(&entries, ups, &what),
            (true, Some(at)) => {
                self.fault(at, format!("{what} has both `url` and `nut`; keep one"))
            }
            (false, None) => match entries.get("port") {
                Some(port) => self.port_source(&entries, port, &what),
                None => self.fault(
                    at,
                    format!("{what} needs a `url`, a `port`, or a UPS as `nut: ups@server`"),
                ),
            },
        };
        Some(SignalSource { protocol: protocol?, every: unless_faulty(every)? })
    }

    /// Reports the keys that belong to another kind of source.
    fn refuse_others(&mut self, entries: &MappingEntries<'_>, kind: &str, what: &str) {
        for key in keys::SIGNAL.excluded_by(kind) {
            if let Some(at) = entries.get(key) {
                self.report(at, format!("`{key}` of {what} cannot be used with `{kind}`"));
            }
        }
    }

    fn http_source(
        &mut self,
        entries: &MappingEntries<'_>,
        at: &Located<'_>,
        what: &str,
    ) -> Option<SignalProtocol> {
        self.refuse_others(entries, "url", what);

        let json = entries.get("json").map(|at| self.pointer(at, "json", what));
        let count = entries.get("count").map(|at| self.json_path(at, what));
        let list = entries.get("list").map(|at| self.timed_list(at, what));
        let post = entries.get("post").map(|at| {
            let body = self.text(at)?;
            if let Err(why) = serde_json::from_str::<serde_json::Value>(body) {
                return self.fault(at, format!("`post` of {what} is not valid JSON: {why}"));
            }
            Some(body.to_owned())
        });
        let token = entries.get("token").map(|at| self.secret_at(at).map(|(secret, _)| secret));
        let headers = entries.get("headers").map(|at| self.headers(at, token.is_some(), what));
        let pins = entries.get("pins").map(|at| self.pins(at, what));

        let url = Secret::new(self.url_entry(entries, at)?);
        if let Some(at) = entries.get("pins")
            && !url.reveal().to_ascii_lowercase().starts_with("https://")
        {
            let why = format!("`pins` of {what} needs a `url` that begins with https://");
            return self.fault(at, why);
        }

        let headers = unless_faulty(headers)?.unwrap_or_default();
        let request = SignalRequest {
            url,
            headers,
            token: unless_faulty(token)?,
            post: unless_faulty(post)?,
            pins: unless_faulty(pins)?.unwrap_or_default(),
        };

        let uses_date = request.post.iter().any(|post| post.contains(DATE))
            || request.url.reveal().contains(DATE);
        let json = unless_faulty(json)?;
        let list = unless_faulty(list)?;
        let count = unless_faulty(count)?;
        if count.is_some() && (json.is_some() || list.is_some()) {
            let other = if json.is_some() { "json" } else { "list" };
            return self.fault(at, format!("{what} has both `count` and `{other}`; keep one"));
        }

        match (json, list) {
            (Some(_), Some(_)) => self.fault(
                at,
                format!("{what} has both `json` and `list`; write the path of a list as `list.at`"),
            ),
            (_, None) if uses_date => {
                self.fault(at, format!("`{DATE}` in {what} works only with `list`"))
            }
            (json, None) => Some(match count {
                Some(path) => SignalProtocol::Count(request, path),
                None => SignalProtocol::Http(request, json),
            }),
            (None, Some(list)) => Some(SignalProtocol::List(request, list)),
        }
    }

    /// Each value is a text, or the place where it is stored.
    fn headers(
        &mut self,
        at: &Located<'_>,
        has_token: bool,
        what: &str,
    ) -> Option<BTreeMap<String, Secret>> {
        let mut headers = BTreeMap::new();
        for (name, at) in self.read.open_fields(at)?.all() {
            let value = self.url_or_secret(&at)?;
            if ["auth", "key", "token"].iter().any(|part| name.to_lowercase().contains(part)) {
                self.note_secret(&at);
            }
            let why = match HeaderName::try_from(name) {
                Err(_) => "is not a valid header name: write one such as `X-Api-Key`",
                Ok(name) if name == CONTENT_LENGTH || name == TRANSFER_ENCODING => {
                    "is set by spot itself: remove it"
                }
                Ok(name) if name == AUTHORIZATION && has_token => {
                    "would replace its `token`: keep one"
                }
                Ok(name) if headers.contains_key(name.as_str()) => "is given twice: keep one",
                Ok(_) if HeaderValue::from_str(&value).is_err() => {
                    "has a line break or another control character in its value"
                }
                Ok(name) => {
                    headers.insert(name.as_str().to_owned(), Secret::new(value));
                    continue;
                }
            };
            return self.fault(&at, format!("the header `{name}` of {what} {why}"));
        }
        Some(headers)
    }

    fn pointer(&mut self, at: &Located<'_>, key: &str, what: &str) -> Option<String> {
        let pointer = self.text(at)?;
        if pointer.starts_with('/') {
            return Some(pointer.to_owned());
        }
        self.fault(at, format!("`{key}` of {what} must begin with `/`: write `/{pointer}`"))
    }

    fn json_path(&mut self, at: &Located<'_>, what: &str) -> Option<JsonPath> {
        let path = self.text(at)?;
        // The parser's time doubles with each level of brackets.
        let brackets = path.matches(['[', '(']).count();
        let why = if brackets > BRACKETS_AT_MOST {
            format!("it has more than {BRACKETS_AT_MOST} brackets")
        } else {
            match JsonPath::parse(path) {
                Ok(path) => return Some(path),
                Err(fault) => {
                    format!("it is not understood from character {}", fault.position() + 1)
                }
            }
        };
        let help = "write one such as `$[?@.NowPlayingItem]`, without `match()` and `search()`";
        self.fault(at, format!("`count` of {what} is not a valid JSONPath: {why}; {help}"))
    }

    fn timed_list(&mut self, at: &Located<'_>, what: &str) -> Option<ListFormat> {
        let entries = self.entries(at, &keys::LIST)?;
        let places = entries.get("at").map(|at| {
            let items = self.read.list_or_one(at, "write a path such as `/data`, or several")?;
            if items.is_empty() {
                return self.fault(at, format!("`at` of {what} is empty; write a path: `/data`"));
            }
            items.iter().map(|item| self.pointer(item, "at", what)).collect()
        });
        let [start, end, value] = ["start", "end", "value"].map(|key| {
            let field = entries.get(key).map(|at| self.text(at));
            unless_faulty(field)
                .map(|name| name.map(|name| name.trim_start_matches('/').to_owned()))
        });
        let factor = entries.get("factor").map_or(Some(1.0), |at| {
            let number = |text: &str| text.parse().ok().filter(|factor: &f64| factor.is_normal());
            self.value(at, "write a number other than 0, such as 0.001", number)
        });

        // The empty pointer is the whole answer.
        let at = unless_faulty(places)?.unwrap_or_else(|| vec![String::new()]);
        Some(ListFormat { at, start: start?, end: end?, value: value?, factor: factor? })
    }

    fn port_source(
        &mut self,
        entries: &MappingEntries<'_>,
        at: &Located<'_>,
        what: &str,
    ) -> Option<SignalProtocol> {
        self.refuse_others(entries, "port", what);
        let help = "write ADDRESS:PORT, such as `192.168.1.20:445`";
        let (server, port) = self.value(at, help, |text| address::server(text, None))?;
        Some(SignalProtocol::Port { server, port })
    }

    fn nut_source(
        &mut self,
        entries: &MappingEntries<'_>,
        at: &Located<'_>,
        what: &str,
    ) -> Option<SignalProtocol> {
        self.refuse_others(entries, "nut", what);
        let word = |text: &str| {
            let is_allowed = |b: u8| b.is_ascii_alphanumeric() || b"-_.".contains(&b);
            (!text.is_empty() && text.bytes().all(is_allowed)).then(|| text.to_owned())
        };
        let parse_ups = |text: &str| {
            let (ups, server) = text.split_once('@')?;
            let (server, port) = address::server(server, Some(NUT_PORT))?;
            Some((word(ups)?, server, port))
        };

        let (ups, server, port) = self.value(at, NUT, parse_ups)?;
        let variable = match entries.get("variable") {
            Some(at) => self.value(at, "write a name that `upsc` shows", word)?,
            None => "ups.status".to_owned(),
        };
        Some(SignalProtocol::Nut { server, port, ups, variable })
    }
}

/// Turns the result of an optional key inside out, so that `?` stops at a fault: `None` if the key
/// is faulty, `Some(None)` if it is left out.
fn unless_faulty<T>(given: Option<Option<T>>) -> Option<Option<T>> {
    given.map_or(Some(None), |value| value.map(Some))
}
