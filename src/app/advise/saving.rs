//! Saves an accepted advice: the policy, and the price and the doors in `spot.yaml`.

use std::path::{Path, PathBuf};

use spot_advise::doors::ProposedDoor;

use crate::config::edit;
use crate::files;

/// Writes the policy, and returns where the file that it replaces is kept.
pub fn write_policy(file: &Path, text: &str) -> anyhow::Result<Option<PathBuf>> {
    if let Some(folder) = file.parent().filter(|folder| !folder.as_os_str().is_empty()) {
        files::create_folder(folder, 0o755)?;
    }
    let backup = file.is_file().then(|| files::back_up(file)).transpose()?;
    files::write_file(file, text, 0o644)?;
    Ok(backup)
}

/// What `spot.yaml` is to get.
pub struct ConfigAdditions<'a> {
    /// `0.35 EUR`
    pub price: Option<String>,
    pub doors: &'a [ProposedDoor],
}

impl ConfigAdditions<'_> {
    /// The additions as lines of YAML, for an owner who has to add them by hand.
    pub fn lines(&self) -> Vec<String> {
        let mut lines =
            Vec::from_iter(self.price.iter().map(|price| format!("price: {}", scalar(price))));
        lines.extend((!self.doors.is_empty()).then(|| "doors:".to_owned()));
        lines.extend(self.doors.iter().map(|door| format!("  {}: {}", door.name, door.keys())));
        lines
    }

    /// Changes nothing else in the file, and nothing at all unless the result is valid.
    pub fn write(&self, file: &Path) -> anyhow::Result<()> {
        let mut text = std::fs::read_to_string(file)?;
        if let Some(price) = &self.price {
            text = edit::set(&text, &["price"], &scalar(price))?;
        }
        for door in self.doors {
            text = edit::set(&text, &["doors", &door.name], &door.keys())?;
        }
        edit::validate(file, &text)?;
        files::replace(file, &text)
    }
}

/// A price as YAML, in quotes if its currency needs them.
fn scalar(price: &str) -> String {
    let is_plain = price.chars().all(|c| c.is_alphanumeric() || " .€$£".contains(c));
    if is_plain { price.to_owned() } else { serde_json::Value::from(price).to_string() }
}
