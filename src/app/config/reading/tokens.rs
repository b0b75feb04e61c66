//! The key `page.tokens`: who may use the HTTP API, and under which name.

use std::collections::BTreeMap;

use spot_remote::web::ApiToken;

use super::{ConfigReader, Located, MappingEntries};
use crate::config::{credential_file, keys};

/// Wrong tokens are not slowed down, so that an old one never locks out a right one. A token must
/// therefore be too long to guess.
const SHORTEST_TOKEN: usize = 16;
/// The name appears in sentences, like that of a user.
const LONGEST_NAME: usize = 40;

impl ConfigReader<'_> {
    pub(super) fn api_tokens(&mut self, at: &Located<'_>) -> BTreeMap<String, ApiToken> {
        let mut tokens: BTreeMap<String, ApiToken> = BTreeMap::new();
        let Some(fields) = self.read.open_fields(at) else { return tokens };
        for (name, at) in fields.all() {
            let Some(token) = self.api_token(name, &at) else { continue };
            // Skipped secrets all have the same placeholder, so they cannot be compared.
            let same = tokens.iter().find(|(_, other)| other.secret == token.secret);
            if !self.skips_secrets()
                && let Some((other, _)) = same
            {
                let why = format!(
                    "the API tokens `{other}` and `{name}` have the same secret, so spot cannot \
                     tell them apart; give each its own"
                );
                self.report(&at, why);
            }
            tokens.insert(name.to_owned(), token);
        }
        tokens
    }

    fn api_token(&mut self, name: &str, at: &Located<'_>) -> Option<ApiToken> {
        let is_allowed = |b: u8| b.is_ascii_alphanumeric() || b == b'-' || b == b'_';
        if !(1..=LONGEST_NAME).contains(&name.len()) || !name.bytes().all(is_allowed) {
            let why = format!(
                "`{name}` is not a valid name for an API token: use up to {LONGEST_NAME} letters, \
                 digits, `-` and `_`"
            );
            return self.fault(at, why);
        }

        let entries = self.entries(at, &keys::API_TOKEN)?;
        let read_only = entries.get("read_only").map_or(Some(false), |at| self.read.yes_or_no(at));
        // Deleting its file is how a token is withdrawn, so that must not stop the service.
        if !self.skips_secrets() && self.file_is_gone(&entries) {
            self.secrets.insert(at.path.clone(), None);
            self.warnings.push((
                format!(
                    "the service finds no file for the API token `{name}`, so that token does not \
                     work"
                ),
                "remove it from `page.tokens`, or write its file; for a new credential: systemctl \
                 restart spot"
                    .to_owned(),
            ));
            return None;
        }

        let (secret, place) = self.secret(&entries, at)?;
        let text = secret.reveal();
        if text.len() < SHORTEST_TOKEN || !text.bytes().all(|b| b.is_ascii_graphic()) {
            let why = format!(
                "the API token `{name}` must be one word of {SHORTEST_TOKEN} or more ASCII \
                 characters; make one with `openssl rand -hex 16`"
            );
            return self.fault(&place, why);
        }
        Some(ApiToken { secret, read_only: read_only? })
    }

    fn file_is_gone(&mut self, entries: &MappingEntries<'_>) -> bool {
        match (entries.get("file"), entries.get("credential"), entries.get("env")) {
            (Some(file), None, None) => {
                self.path(file).is_some_and(|path| path.try_exists().is_ok_and(|exists| !exists))
            }
            (None, Some(name), None) => {
                let folder = self.folder.join("credentials");
                self.text(name).is_some_and(|name| credential_file(name, &folder).is_err())
            }
            (_, _, _) => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use crate::config::Config;

    fn read(tokens: &str) -> Result<Config, String> {
        let folder = tempfile::tempdir().unwrap();
        for (name, text) in [("one", "0123456789abcdef"), ("short", "hunter2")] {
            let path = folder.path().join(name);
            std::fs::write(&path, text).unwrap();
            std::fs::set_permissions(&path, std::fs::Permissions::from_mode(0o600)).unwrap();
        }

        let pin = ["AB"; 32].join(":");
        let text = format!(
            "hosts: {{ host3: {{ url: 'https://127.0.0.1:8006', pins: ['{pin}'] }} }}\n\
             token: {{ id: 'spot@pve!spot', env: CARGO_PKG_NAME }}\n\
             page: {{ listen: '127.0.0.1:8010', tokens: {tokens} }}\n"
        );
        let path = folder.path().join("spot.yaml");
        std::fs::write(&path, text).unwrap();
        Config::read(path).map_err(|faults| faults.join("\n"))
    }

    #[test]
    fn a_token_whose_file_is_gone_is_left_out_with_a_warning() {
        let tokens = "{ ci: { file: one }, old: { file: gone }, phone: { credential: gone } }";
        let config = read(tokens).unwrap();
        assert_eq!(config.page.unwrap().tokens.keys().collect::<Vec<_>>(), ["ci"]);
        assert_eq!(config.warnings.len(), 2, "{:?}", config.warnings);
    }

    #[test]
    fn a_token_that_cannot_work_is_refused_without_showing_it() {
        let page = read("{ ci: { file: one, read_only: true } }").unwrap().page.unwrap();
        assert!(page.tokens["ci"].read_only);

        for (tokens, why) in [
            ("{ ci: { file: short } }", "16 or more"),
            ("{ ci: { file: one }, phone: { file: one } }", "the same secret"),
            ("{ 'door llm': { file: one } }", "not a valid name for an API token"),
            ("{ ci: { file: one, readonly: true } }", "read_only"),
            ("{ ci: { read_only: true } }", "must say where its secret is"),
            ("{ ci: hunter2 }", "page.tokens.ci"),
        ] {
            let faults = read(tokens).unwrap_err();
            assert!(faults.contains(why) && !faults.contains("hunter2"), "{tokens}: {faults}");
        }
    }
}
