//! What a server or a program says about its refusal, without the secrets that it may repeat.
//!
//! Nobody knows which part of a URL, a body or an argument is secret. So every word is left out
//! that repeats a stretch of what was sent, however either is encoded.

use serde_json::Value;

/// Longer explanations are cut off.
const LONGEST: usize = 200;
/// A larger body is not searched, because parsing it could take too much memory.
const LARGEST_BODY_BYTES: usize = 64 << 10;
/// A shorter stretch in common is a coincidence, …
const STRETCH: usize = 6;
/// … unless it is the whole of something that was sent, and at least this long.
const SHORTEST_SECRET: usize = 4;
/// Where APIs put their explanation; the first two are those of Redfish, the last Tasmota's.
const MESSAGE_POINTERS: [&str; 10] = [
    "/error/@Message.ExtendedInfo/0/Message",
    "/error/message",
    "/error_description",
    "/message",
    "/error",
    "/detail",
    "/reason",
    "/errors/0/message",
    "/message/text",
    "/WARNING",
];

/// The explanation in the body of an answer, on one line.
pub fn in_body(body: &str, sent: &[&str]) -> Option<String> {
    if body.len() > LARGEST_BODY_BYTES {
        return None;
    }

    let document: Option<Value> = serde_json::from_str(body).ok();
    let message = match &document {
        Some(document) => MESSAGE_POINTERS.iter().find_map(|at| document.pointer(at)?.as_str())?,
        // An HTML page says no more than its status.
        None if body.contains('<') => return None,
        None => body,
    };

    // Secrets are hidden before the final cut, because half of one might not be recognised. The
    // first, generous cut only limits the work.
    let message: String = message.trim().chars().take(2 * LONGEST).collect();
    let message: String = without_secrets(&message, sent).chars().take(LONGEST).collect();
    (!message.is_empty()).then_some(message)
}

/// `message` on one line, with `…` for the words that repeat something of `sent`.
pub fn without_secrets(message: &str, sent: &[&str]) -> String {
    let sent: Vec<String> = sent.iter().flat_map(|text| spellings(text)).collect();
    let words: Vec<&str> = message.split_whitespace().collect();

    let mut hidden = vec![false; words.len()];
    for decode in [str::to_owned as fn(&str) -> String, decoded] {
        // Each character with the number of its word, because a secret may contain blanks.
        let line: Vec<(usize, char)> = words
            .iter()
            .enumerate()
            .flat_map(|(nth, word)| {
                decode(word).chars().chain([' ']).map(|c| (nth, c)).collect::<Vec<_>>()
            })
            .collect();

        for length in SHORTEST_SECRET..=STRETCH {
            for window in line.windows(length) {
                let stretch: String = window.iter().map(|(_, c)| c).collect();
                if sent.iter().any(|text| is_repeated(&stretch, length, text)) {
                    for (nth, _) in window {
                        hidden[*nth] = true;
                    }
                }
            }
        }
    }

    let mut shown: Vec<&str> =
        words.iter().zip(hidden).map(|(word, hidden)| if hidden { "…" } else { word }).collect();
    shown.dedup_by(|word, previous| *word == "…" && word == previous);
    shown.join(" ")
}

/// Whether a `stretch` of `length` characters repeats `sent`. A short one must be the whole of it.
fn is_repeated(stretch: &str, length: usize, sent: &str) -> bool {
    if length == STRETCH { sent.contains(stretch) } else { sent == stretch }
}

/// A text as it was sent, and as its receiver may have read it.
fn spellings(text: &str) -> Vec<String> {
    let mut all = vec![text.to_owned(), decoded(text), decoded(&text.replace('+', " "))];

    // The value of a field or an option may be too short to be found within the whole.
    let fields = text.split('&').filter_map(|field| field.rsplit_once('='));
    all.extend(fields.map(|(_, value)| decoded(value)));

    let mut values: Vec<Value> = serde_json::from_str(text).into_iter().collect();
    while let Some(value) = values.pop() {
        match value {
            Value::String(text) => all.push(text),
            Value::Array(items) => values.extend(items),
            Value::Object(fields) => values.extend(fields.into_iter().map(|(_, value)| value)),
            Value::Null | Value::Bool(_) | Value::Number(_) => {}
        }
    }

    all
}

/// Undoes percent-encoding, and nothing else.
fn decoded(text: &str) -> String {
    percent_encoding::percent_decode_str(text).decode_utf8_lossy().into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_explanation_of_a_refusal_is_one_short_line() {
        let prometheus = r#"{"status":"error","errorType":"bad_data","error":"invalid parameter"}"#;
        let revoked = r#"{"error":"invalid_token","error_description":"Token was revoked."}"#;
        let redfish = r#"{"error":{"message":"See ExtendedInfo.",
            "@Message.ExtendedInfo":[{"Message":"A licence is missing."}]}}"#;

        for (body, message) in [
            (prometheus, Some("invalid parameter")),
            (revoked, Some("Token was revoked.")),
            (redfish, Some("A licence is missing.")),
            ("401: Unauthorized\n", Some("401: Unauthorized")),
            ("two\n lines", Some("two lines")),
            ("<html>Bad Gateway</html>", None),
            ("[]", None),
            ("", None),
        ] {
            assert_eq!(in_body(body, &[]).as_deref(), message, "{body}");
        }
        assert_eq!(in_body(&"x".repeat(5_000), &[]).map(|message| message.len()), Some(200));
    }

    #[test]
    fn a_secret_is_left_out_however_it_was_sent() {
        for (sent, repeated) in [
            ("http://a/?key=hunter2", "hunter2"),
            ("http://a/?key=a%2Fb%2Bc%3Dd%21", "a/b+c=d!"),
            ("http://a/?key=a/b+c=d!", "a%2Fb%2Bc%3Dd%21"),
            ("http://a/?key=my+old+cat", "my old cat"),
            (r#"{"login": {"key": "hunter2"}}"#, "'hunter2'"),
            (r#"{"pin": "4711"}"#, "4711"),
            ("http://a/?pin=4711&b=1", "4711"),
            ("--pin=4711", "4711"),
            (r#"{"key": "a\"b\\c\"d"}"#, r#"a"b\c"d"#),
            ("--password=correct-horse-battery", "correct-ho"),
        ] {
            let message = without_secrets(&format!("refused {repeated} today"), &[sent]);
            assert_eq!(message, "refused … today", "{sent}");
        }
    }
}
