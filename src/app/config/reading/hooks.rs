//! The key `hooks` of `spot.yaml`: commands and URLs that `before_off` and `after_on` may name.

use std::collections::BTreeMap;
use std::time::Duration;

use spot_io::hooks::HostHook;
use spot_yaml::reader::Located;

use super::ConfigReader;
use crate::config::keys;

const DEFAULT_TIMEOUT: Duration = Duration::from_mins(2);
/// The host is on and unused meanwhile, and may be on battery.
const LONGEST_LIMIT: Duration = Duration::from_mins(30);

impl ConfigReader<'_> {
    pub(super) fn host_hooks(&mut self, at: &Located<'_>) -> BTreeMap<String, HostHook> {
        let Some(fields) = self.read.open_fields(at) else { return BTreeMap::new() };
        fields
            .all()
            .filter_map(|(name, at)| Some((name.to_owned(), self.host_hook(name, &at)?)))
            .collect()
    }

    fn host_hook(&mut self, name: &str, at: &Located<'_>) -> Option<HostHook> {
        let what = format!("hook `{name}`");
        let entries = self.entries(at, &keys::HOOK)?;
        let limit = entries.get("within").map_or(Some(DEFAULT_TIMEOUT), |at| {
            let most = LONGEST_LIMIT.as_secs() / 60;
            match self.duration(at)? {
                limit if limit <= LONGEST_LIMIT => Some(limit),
                _ => self.fault(at, format!("`within` of {what} must be at most {most}m")),
            }
        });
        let method = self.run_or_url(&entries, at, &what);
        Some(HostHook { method: method?, limit: limit? })
    }
}
