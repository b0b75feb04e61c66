//! Finds the secrets that the owner has withdrawn, in a `spot.yaml` that cannot be applied.
//!
//! Such a file changes nothing else. But a secret that lets others in must stop working at the
//! reload after its file was deleted or changed, whatever else is wrong.

use std::path::Path;

use spot_pve::Secret;

use super::{Config, ConfigReader, Secrets, text_of};

impl Config {
    /// These settings without the page's password, API tokens, door tokens and webhook secret that
    /// the file at `path` names, but which are now unreadable or different.
    pub fn without_withdrawn_secrets(&self, path: &Path) -> Config {
        let text = text_of(path).unwrap_or_default();
        let folder = path.parent().unwrap_or(Path::new("")).to_owned();
        let mut reader = ConfigReader::new(&text, folder, Secrets::Read);
        // The result is not needed: parsing fills `reader.secrets`, also if the file has faults.
        reader.config();
        let is_withdrawn = |key: &str, secret: &Secret| {
            reader.secrets.get(key).is_some_and(|now| now.as_ref() != Some(secret))
        };

        let mut next = self.clone();
        if let Some(page) = &mut next.page {
            page.password.take_if(|password| is_withdrawn("page.password", password));
            page.tokens
                .retain(|name, token| !is_withdrawn(&format!("page.tokens.{name}"), &token.secret));
        }
        for (name, door) in &mut next.doors {
            if is_withdrawn(&format!("doors.{name}.token"), &door.token) {
                door.token = Secret::new("");
            }
        }
        next.hook.take_if(|hook| is_withdrawn("policies.hook", hook));
        next
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use super::*;

    #[test]
    fn only_the_secrets_whose_files_are_gone_are_withdrawn() {
        let folder = tempfile::tempdir().unwrap();
        let file = |name: &str| folder.path().join(name);
        let names = ["ci", "phone", "password", "door", "hook"];
        for name in names {
            std::fs::write(file(name), format!("0123456789abcdef-{name}")).unwrap();
            std::fs::set_permissions(file(name), PermissionsExt::from_mode(0o600)).unwrap();
        }

        let text = "hosts: { host1: { url: 127.0.0.1, certificate_name: pve1.example.org } }
token: { id: 'spot@pve!spot', env: CARGO_PKG_NAME }
page:
  listen: 127.0.0.1:8010
  password: { file: password }
  tokens: { ci: { file: ci }, phone: { file: phone } }
doors: { llm: { host: host1, token: { file: door } } }
policies: { git: /srv/home.git, hook: { file: hook } }
";
        std::fs::write(file("spot.yaml"), text).unwrap();
        let running = Config::read(file("spot.yaml")).unwrap();

        std::fs::write(file("spot.yaml"), format!("moed: act\n{text}")).unwrap();
        assert_eq!(running.without_withdrawn_secrets(&file("spot.yaml")), running);

        names[1..].iter().for_each(|name| std::fs::remove_file(file(name)).unwrap());
        let next = running.without_withdrawn_secrets(&file("spot.yaml"));
        assert_eq!((next.doors["llm"].route_token(), &next.hook), (None, &None));
        let page = next.page.unwrap();
        assert_eq!(page.password, None);
        assert_eq!(page.tokens.keys().collect::<Vec<_>>(), ["ci"]);
    }
}
