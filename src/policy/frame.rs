//! What holds for a whole file or policy while its keys are read: the time zone and the exceptions
//! of its windows. Also the places of values that must be compared with those of other files.

use jiff::tz::TimeZone;
use spot_model::{HostName, Mac};
use spot_yaml::reader::{Located, Position, Reader};
use spot_yaml::yaml::brief;

use super::calendar::{Except, Window};
use super::scalars::ValueError;
use super::zones;

#[derive(Default)]
pub(crate) struct ParseContext {
    /// The time zone of the file, or of the policy being read.
    pub zone: Option<TimeZone>,
    /// The missing time zone has been reported.
    warned: bool,
    /// The excepted dates of the file, and of the policy being read.
    pub except: Vec<Except>,
    /// The number of windows in the file.
    pub windows: usize,
    pub placed: LastPositions,
}

/// The places of the hosts, MAC addresses and windows in the section being read. Notations add to
/// it as a side effect; the reader of a section clears it first and takes it afterwards.
#[derive(Default)]
pub(crate) struct LastPositions {
    pub hosts: Vec<(HostName, Position)>,
    pub macs: Vec<(Mac, Position)>,
    pub windows: Vec<(Window, Position)>,
}

impl ParseContext {
    /// Warns at the first window that needs a time zone if none is set.
    pub fn ask_for_zone(&mut self, reader: &mut Reader<'_>, at: &Position) {
        if self.zone.is_none() && !self.warned {
            self.warned = true;
            reader.warning(
                at,
                "no `timezone` is given, so times are read as UTC",
                "write `timezone: Europe/Berlin` (or yours) at the top of this file",
            );
        }
    }
}

pub(super) fn zone(reader: &mut Reader<'_>, at: &Located<'_>) -> Option<TimeZone> {
    const HELP: &str = "write an IANA name such as Europe/Berlin";
    let zone = reader.value(at, HELP, |name| {
        zones::zone(name).ok_or_else(|| {
            let help = match zones::likely_zone(name).or_else(|| zones::nearest_to(name)) {
                Some(near) => format!("did you mean `{near}`?"),
                None => HELP.into(),
            };
            ValueError { message: format!("`{}` is not a time zone", brief(name)), help }
        })
    })?;

    if let Some((message, help)) =
        reader.word(at, HELP).and_then(|name| zones::fixed_offset_warning(&zone, name))
    {
        reader.warning(&at.place(), message, help);
    }

    reader.zones.push((zone.clone(), at.place()));
    Some(zone)
}
