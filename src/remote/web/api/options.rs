//! The options of a request: from its query, and from a form or a JSON object as its body.
//!
//! Values are written as on the command line. An option that the request does not have is refused,
//! because a misspelt `for` would otherwise give a lease of another length.

use std::collections::BTreeMap;
use std::time::Duration;

use axum::http::Uri;
use jiff::{Timestamp, Zoned};
use serde_json::{Map, Value};
use spot_service::GuestRef;
use url::form_urlencoded;

use super::access::ApiError;

/// Takes a value, the present time and the beginnings of a host's bookings. Returns the beginning
/// that is meant; `None` for the booking that has begun.
type BookingParser = fn(&str, &Zoned, &[Timestamp]) -> Result<Option<Timestamp>, String>;

/// The command line's own parsers, so that both take the same values.
#[derive(Clone, Copy, Debug)]
pub struct ValueParsers {
    /// Takes the option's name, its value, and the time after which the value must be.
    pub time: fn(&str, &str, &Zoned) -> Result<Timestamp, String>,
    pub booking: BookingParser,
    pub duration: fn(&str) -> Result<Duration, String>,
    pub guest: fn(&str) -> Result<GuestRef, String>,
}

#[derive(Debug)]
pub(super) struct Options(BTreeMap<String, String>);

impl Options {
    /// Refuses every option that is not `known`.
    pub(super) fn read(uri: &Uri, body: &[u8], known: &[&str]) -> Result<Options, ApiError> {
        let mut given = form(uri.query().unwrap_or_default().as_bytes());
        // `curl -d` calls every body a form, so the content decides.
        let body = body.trim_ascii();
        given.extend(if body.starts_with(b"{") { object(body)? } else { form(body) });

        let mut options = BTreeMap::new();
        for (name, value) in given {
            if !known.contains(&name.as_str()) {
                let remedy = if known.is_empty() {
                    "it has none; leave it out".to_owned()
                } else {
                    format!("its options are: {}", known.join(", "))
                };
                return Err(ApiError::bad_request(
                    format!("`{name}` is not an option of this request"),
                    remedy,
                ));
            }
            if options.insert(name.clone(), value).is_some() {
                return Err(ApiError::bad_request(
                    format!("`{name}` is given twice"),
                    "give it once".to_owned(),
                ));
            }
        }

        Ok(Options(options))
    }

    pub(super) fn text(&self, name: &str) -> Option<&str> {
        self.0.get(name).map(String::as_str)
    }

    pub(super) fn parsed<T>(
        &self,
        name: &str,
        parse: impl FnOnce(&str) -> Result<T, String>,
    ) -> Result<Option<T>, ApiError> {
        self.text(name).map(parse).transpose().map_err(|why| invalid_value(name, &why))
    }

    /// An option without a value is on, like a flag of the command line.
    pub(super) fn flag(&self, name: &str) -> Result<bool, ApiError> {
        let flag = |text: &str| match text {
            "" | "true" | "1" => Ok(true),
            "false" | "0" => Ok(false),
            _ => Err("write true or false".to_owned()),
        };
        Ok(self.parsed(name, flag)?.unwrap_or(false))
    }

    pub(super) fn number(&self, name: &str, most: u32) -> Result<Option<u32>, ApiError> {
        self.parsed(name, |text| {
            text.parse()
                .ok()
                .filter(|number| (1..=most).contains(number))
                .ok_or_else(|| format!("write a whole number from 1 to {most}"))
        })
    }

    /// An option that is a time. A value such as `18:00` means its next occurrence after `after`,
    /// in the zone of `after`.
    pub(super) fn time(
        &self,
        name: &str,
        parsers: &ValueParsers,
        after: &Zoned,
    ) -> Result<Option<Timestamp>, ApiError> {
        // The parser's sentences begin with the flag, which has no dashes here.
        let undashed = |why: String| why.trim_start_matches("--").to_owned();
        self.parsed(name, |text| (parsers.time)(name, text, after).map_err(undashed))
    }
}

pub(super) fn invalid_value(name: &str, why: &str) -> ApiError {
    ApiError::bad_request(
        format!("`{name}` has an invalid value: {why}"),
        "/api/v1/openapi.json describes each option".to_owned(),
    )
}

fn form(bytes: &[u8]) -> Vec<(String, String)> {
    form_urlencoded::parse(bytes).into_owned().collect()
}

fn object(body: &[u8]) -> Result<Vec<(String, String)>, ApiError> {
    let fields: Map<String, Value> = serde_json::from_slice(body).map_err(|why| {
        ApiError::bad_request(
            format!("the body is not understood: {why}"),
            "send a JSON object, a form, or no body".to_owned(),
        )
    })?;

    fields
        .into_iter()
        .map(|(name, value)| match value {
            Value::String(text) => Ok((name, text)),
            Value::Bool(_) | Value::Number(_) => Ok((name, value.to_string())),
            Value::Null | Value::Array(_) | Value::Object(_) => {
                Err(invalid_value(&name, "write a text, a number, true or false"))
            }
        })
        .collect()
}
