//! The response with a host's defaults for backups.

use serde::Deserialize;
use spot_model::{BackupDefaults, BackupTarget};

use super::{data, text};

/// `GET /nodes/{n}/vzdump/defaults`
pub fn backup_defaults(body: &[u8]) -> Result<BackupDefaults, String> {
    #[derive(Deserialize)]
    struct Defaults {
        #[serde(default, deserialize_with = "text")]
        mode: Option<String>,
        #[serde(default, deserialize_with = "text")]
        script: Option<String>,
        #[serde(default, deserialize_with = "text")]
        storage: Option<String>,
    }

    let Defaults { mode, script, storage } = data(body)?;
    Ok(BackupDefaults {
        has_script: script.is_some_and(|path| !path.is_empty()),
        stops_guests: mode.ok_or("it names no mode")? == "stop",
        target: Some(storage.map_or(BackupTarget::Directory, BackupTarget::Storage)),
    })
}
