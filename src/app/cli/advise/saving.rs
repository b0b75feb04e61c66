//! Saves an accepted advice: the policy, and the price and the doors in `spot.yaml`.

use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};

use anyhow::Context;
use spot_messages::phrase;
use spot_yaml::yaml::{self, Node, Value};

use crate::advise::doors::ProposedDoor;
use crate::cli::files;
use crate::config::Config;

/// Writes the policy, and returns where the file that it replaces is kept.
pub fn write_policy(file: &Path, text: &str) -> anyhow::Result<Option<PathBuf>> {
    if let Some(folder) = file.parent().filter(|it| !it.as_os_str().is_empty()) {
        files::folder(folder, 0o755)?;
    }
    let kept = file.is_file().then(|| files::keep(file)).transpose()?;
    files::put(file, text, 0o644)?;
    Ok(kept)
}

/// What `spot.yaml` is to get.
pub struct ConfigAdditions<'a> {
    /// `0.35 EUR`
    pub price: Option<String>,
    pub doors: &'a [ProposedDoor],
}

impl ConfigAdditions<'_> {
    /// The same as lines, for an owner who has to write them.
    pub fn lines(&self) -> Vec<String> {
        self.added_to("").lines().filter(|line| !line.is_empty()).map(str::to_owned).collect()
    }

    /// Changes nothing else in the file, and nothing at all unless the result is valid.
    pub fn write(&self, file: &Path) -> anyhow::Result<()> {
        let file = file.canonicalize()?;
        let (text, before) = (std::fs::read_to_string(&file)?, file.metadata()?);
        let changed = file.with_extension("proposed");
        files::put(&changed, &self.added_to(&text), before.permissions().mode() & 0o777)?;
        let replaced = match Config::read_without_secrets(&changed) {
            Ok(_) => std::os::unix::fs::chown(&changed, Some(before.uid()), Some(before.gid()))
                .and_then(|()| std::fs::rename(&changed, &file))
                .with_context(|| format!("cannot write {}", file.display())),
            Err(faults) => {
                Err(anyhow::anyhow!(phrase!(ADVISE, "config/invalid", faults = faults.join("; "))))
            }
        };
        if replaced.is_err() {
            std::fs::remove_file(&changed)?;
        }
        replaced
    }

    fn added_to(&self, text: &str) -> String {
        let mut text = text.to_owned();
        if let Some(price) = &self.price {
            let is_plain = price.chars().all(|c| c.is_alphanumeric() || " .€$£".contains(c));
            let price = if is_plain { price.clone() } else { format!("{price:?}") };
            match value_of(&text, "price") {
                Some(node) => replace_value(&mut text, &node, &price),
                None => append(&mut text, &format!("price: {price}")),
            }
        }
        for line in self.doors.iter().map(ProposedDoor::line) {
            match value_of(&text, "doors") {
                None => append(&mut text, &format!("doors:\n  {line}")),
                Some(node) if text[node.span.start..].starts_with('{') => {
                    text.insert_str(node.span.start + 1, &format!(" {line},"));
                }
                Some(node) => {
                    // It goes above the first door and the comments about that.
                    let section = text[..node.span.start].rfind("doors:").unwrap_or_default();
                    let below =
                        text[section..].find('\n').map_or(text.len(), |at| section + at + 1);
                    let indent =
                        text[..node.span.start].rsplit('\n').next().unwrap_or_default().len();
                    text.insert_str(below, &format!("{:indent$}{line}\n", ""));
                }
            }
        }
        text
    }
}

fn value_of(text: &str, key: &str) -> Option<Node> {
    match yaml::tree(text).root?.value {
        Value::Map(entries) => entries.into_iter().find(|it| it.key == key).map(|it| it.node),
        Value::Scalar { .. } | Value::List(_) | Value::Refused => None,
    }
}

/// Replaces a value. The comments that the parser counts as a part of it stay.
fn replace_value(text: &mut String, node: &Node, value: &str) {
    let mut replacement = value.to_owned();
    for (line, number) in text[node.span.clone()].lines().zip(0..) {
        let comment = if line.starts_with('#') { Some(0) } else { line.find(" #") };
        let lead = if number == 0 { "" } else { "\n" };
        replacement.extend(comment.map(|at| format!("{lead}{}", &line[at..])));
    }
    text.replace_range(node.span.clone(), &replacement);
}

fn append(text: &mut String, lines: &str) {
    *text += &format!("{}\n{lines}\n", if text.ends_with('\n') { "" } else { "\n" });
}

#[cfg(test)]
mod tests {
    use spot_model::Vmid;

    use super::*;

    #[test]
    fn a_price_and_a_door_join_what_is_there() {
        let address = "192.168.1.60".parse().unwrap();
        let doors = [ProposedDoor {
            name: "tv".into(),
            guest: Vmid(130),
            address,
            ports: vec!["8096".into()],
        }];
        let additions = ConfigAdditions { price: Some("0.35 EUR".into()), doors: &doors };
        for (before, after) in [
            ("mode: act", "mode: act\n\nprice: 0.35 EUR\n\ndoors:\n  TV\n"),
            (
                "price: '0.2' # of 2025\ndoors: # mine\n    # ssh\n    a: { host: b }\n",
                "price: 0.35 EUR # of 2025\ndoors: # mine\n    TV\n    # ssh\n    a: { host: b }\n",
            ),
            (
                "price:\n  per_kwh: 0.2\n  currency: USD\n# next\ndoors: { a: { host: b } }\n",
                "price:\n  0.35 EUR\n# next\ndoors: { TV, a: { host: b } }\n",
            ),
        ] {
            assert_eq!(additions.added_to(before), after.replace("TV", &doors[0].line()));
        }
    }
}
