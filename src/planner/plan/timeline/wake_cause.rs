//! Why a host is woken for one run of a backup job, and how that is said.

use jiff::Timestamp;
use jiff::tz::TimeZone;
use spot_messages::list;
use spot_model::HostName;

use crate::ledger::backup_wakes::Outdated;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum WakeCause<'h> {
    NoBackupSeen,
    Outdated(Outdated),
    /// The last use before the run begins at this time.
    UseFrom(Timestamp),
    /// It serves a storage for the backups of these hosts.
    NeededBy(Vec<&'h HostName>),
    /// This host boots, and PVE then repeats a run that it has missed.
    RepeatOf(&'h HostName),
}

impl WakeCause<'_> {
    /// A clause that can follow `because`, and `if` for a wake that is not certain.
    pub fn words(&self, host: &HostName, now: Timestamp, zone: &TimeZone) -> String {
        match self {
            WakeCause::NoBackupSeen => format!("no backup of {host} has been seen yet"),
            WakeCause::Outdated(Outdated::Used) => {
                format!("{host} has been used since its last backup")
            }
            WakeCause::Outdated(Outdated::RunFailed) => format!("the last run on {host} failed"),
            WakeCause::Outdated(Outdated::NewGuest) => format!("{host} has a new guest"),
            WakeCause::Outdated(Outdated::JobChanged) => "the job has been changed".to_owned(),
            WakeCause::UseFrom(from) => {
                let day = from.to_zoned(zone.clone());
                if day.date() == now.to_zoned(zone.clone()).date() {
                    format!("{host} is used today")
                } else {
                    format!("{host} is used on {}", day.strftime("%A"))
                }
            }
            WakeCause::NeededBy(users) => {
                format!("the backup of {} needs a storage of {host}", list(users))
            }
            WakeCause::RepeatOf(user) => {
                format!("{user} repeats a missed backup, and needs a storage of {host}")
            }
        }
    }
}
