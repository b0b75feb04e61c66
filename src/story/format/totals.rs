//! Reads the expectations that concern a whole period: `backed_up`, `on_for` and warnings.

use spot_model::HostName;
use spot_yaml::reader::{Fields, Located, Reader};

use super::StoryDraft;
use crate::expect::{Expectation, TimeOn};

impl StoryDraft {
    pub(super) fn totals(
        &self,
        reader: &mut Reader<'_>,
        fields: &Fields<'_>,
        expectation: &mut Expectation,
    ) {
        expectation.backed_up = self.guests_at(reader, fields, "backed_up");

        for located in self.listed(reader, fields, "warned") {
            let code = reader.word(&located, "write the code of a warning, such as `goes_off`");
            expectation.warned.extend(code.map(str::to_owned));
        }
        expectation.warned_of = self.subjects(reader, fields, "warned_of");
        expectation.over = self.subjects(reader, fields, "over");
        expectation.not_over = self.subjects(reader, fields, "not_over");

        let hosts = fields.get(reader, "on_for").and_then(|located| reader.open_fields(&located));
        for (host, located) in hosts.iter().flat_map(Fields::all) {
            expectation.on_for.extend(self.time_on(reader, host, &located));
        }
    }

    fn time_on(
        &self,
        reader: &mut Reader<'_>,
        host: &str,
        located: &Located<'_>,
    ) -> Option<TimeOn> {
        if !self.hosts.contains(host) && !self.machines.contains(host) {
            self.unknown_host(reader, located, host);
            return None;
        }

        let limits = reader.fields(located, &["at_least", "at_most"])?;
        if limits.is_empty() {
            let help = "write `{ at_least: 9h, at_most: 11h }`, or one of the two";
            reader.error(&located.place(), "this expects nothing", help);
        }

        let mut limit = |key| limits.get(reader, key).and_then(|located| reader.duration(&located));
        let at_least = limit("at_least");
        let at_most = limit("at_most");
        Some(TimeOn { host: HostName::new(host), at_least, at_most })
    }
}
