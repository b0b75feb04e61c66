//! What the judge counts, and the few cases in which the manual says that it is no fault.
//!
//! An episode notes the time for which an exception applies. Wakes and warnings can be judged only
//! afterwards, so [`for_wake`] and [`for_warning`] find their exceptions.

use std::time::Duration;

use serde::Serialize;

use crate::diary::{Subject, Warning, periods_of};
use crate::hibernation::DESKTOP;
use crate::home::Host;
use crate::judge::{AHEAD, Judge, is_sent_during};
use crate::owner::LEASE;
use crate::periods::{Period, hours, widened};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Count {
    /// Cut off, or not served after one boot.
    UsesFailed,
    UnwantedStarts,
    NeedlessWakes,
    BackupsLost,
    /// For six hours, at a stretch or added up over a week.
    HostsOnForNothing,
    /// A warning without a problem, an "over" while it lasts, or a remedy that does not help.
    WrongMessages,
    /// What the simulated cluster itself objects to, as in every story.
    PromisesBroken,
}

use Count::*;

pub const COUNTS: [Count; 7] = [
    UsesFailed,
    UnwantedStarts,
    NeedlessWakes,
    BackupsLost,
    HostsOnForNothing,
    WrongMessages,
    PromisesBroken,
];

pub struct Exception {
    pub excuses: &'static [Count],
    /// The page of the manual that it rests on, and the words there.
    pub page: &'static str,
    pub words: &'static str,
}

macro_rules! exceptions {
    ($($name:ident $excuses:tt $page:literal $words:literal)*) => {
        $(pub const $name: &Exception =
            &Exception { excuses: &$excuses, page: $page, words: $words };)*
        pub const ALL: &[&Exception] = &[$($name),*];
    };
}

exceptions! {
    ONE_WAKE_OF_A_SHARE [UnwantedStarts, NeedlessWakes] "doors.md"
        "So a share costs one needless wake, not one every night."
    JUST_SHUT_DOWN [UsesFailed] "doors.md"
        "If the client is still trying five minutes later, the guest starts."
    STILL_RECONNECTING [UsesFailed] "doors.md"
        "a client that keeps trying must pause for that long"
    SENT_OFF_MEANWHILE [UsesFailed] "doors.md"
        "after you shut the guest or host down while it was in use, also with `spot down`"
    SCANNER [UnwantedStarts, NeedlessWakes, HostsOnForNothing] "doors.md"
        "Every connection wakes the host, even a port scan."
    START_AT_BOOT [UnwantedStarts] "concepts.md"
        "A guest that you stopped stays off until you, or \"Start at boot\", start it."
    ON_FOR_SAFETY [UnwantedStarts, NeedlessWakes, HostsOnForNothing] "quorum.md"
        "never powers a host off if that would cost the quorum, and it wakes a host when votes"
    BELOW_THE_THRESHOLDS [UsesFailed] "doors.md"
        "Sending 30 kB/s over the network is enough"
    STOPPED_BY_OWNER [UsesFailed, BackupsLost] "concepts.md"
        "A guest that you stopped stays off"
    SHUT_DOWN_BY_OWNER [UsesFailed, BackupsLost] "concepts.md"
        "keeps it off, because you may be working on its hardware"
    DOWN_WITH_ITS_HOST [UsesFailed] "concepts.md"
        "They stay down until that host is on again."
    AFTER_A_POWER_CUT [UnwantedStarts] "concepts.md"
        "A guest runs again when its host is back, unless you stopped it"
    DOUBTFUL_CLOCK [HostsOnForNothing] "safety.md"
        "It stops nothing and powers nothing off, and no request, pause or manual shutdown expires."
    COMMAND_COMES_FIRST [UsesFailed, BackupsLost] "concepts.md"
        "`spot drain`, the guest's own `run:` window, `preemptible` and an outage come first."
    WOKEN_AHEAD [NeedlessWakes] "concepts.md"
        "`spot` wakes it in time for 08:00."
    SWITCHED_ON_BY_HAND [WrongMessages] "monitoring.md"
        "It is a warning too if you used the power button"
    END_OF_A_REQUEST [WrongMessages] "monitoring.md"
        "This notification is a warning if `spot` will stop a guest"
    THREE_MISSED_SLEEPS [WrongMessages] "reference/problems.md"
        "when a host has missed three sleeps in a row, whatever the cause"
    BACKUP_WILL_BE_MISSED [WrongMessages] "backups.md"
        "You are warned before a host misses a backup"
    NO_SPARE_VOTE [WrongMessages] "quorum.md"
        "You accept the risk, and `spot` warns of it (`ha_no_spare_vote`)."
    WAITS_FOR_ITS_STORAGE [WrongMessages] "reference/problems.md"
        "and of guests that wait for its storage"
    REMINDER_OF_A_DRAIN [WrongMessages] "monitoring.md"
        "`spot` reminds you of a drain after a day"
}

/// The exception for a wake `at` that time for which nobody had any use.
pub fn for_wake(judge: &Judge<'_>, host: Host, at: Duration) -> Option<&'static Exception> {
    // The owner has skipped the window only after the wake for it.
    let begins_soon = |period: &Period| (at..at + AHEAD).contains(&period.start);
    let is_skipped = periods_of(&judge.diary.pauses, host).any(|pause| begins_soon(&pause))
        && judge.diary.written_windows(host, 0..judge.days).iter().any(begins_soon);

    is_skipped.then_some(WOKEN_AHEAD)
}

/// The exception for a warning behind which there is neither a trouble nor a harm.
pub fn for_warning(judge: &Judge<'_>, warning: &Warning) -> Option<&'static Exception> {
    let Judge { home, diary, .. } = judge;
    let host = warning.host.unwrap_or_default();
    if warning.is_announcement()
        && periods_of(&diary.by_hand, host).any(|period| is_sent_during(warning, &period))
    {
        return Some(SWITCHED_ON_BY_HAND);
    }

    match warning.code.as_str() {
        "goes_off" => follows_start_by_person(judge, warning).then_some(END_OF_A_REQUEST),
        "stays_on_daily" => {
            let is_counted = |period| widened(period, Duration::ZERO, hours(3 * 24));
            let mut troubles = judge.troubles_behind(warning);
            troubles
                .any(|trouble| is_counted(&trouble.period).contains(&warning.at))
                .then_some(THREE_MISSED_SLEEPS)
        }
        // No drawn cluster has a vote to spare.
        "ha_no_spare_vote" => home.ha_guest.is_some().then_some(NO_SPARE_VOTE),
        "guest_waits" => {
            let server = Subject::Host(judge.storage_host()?);
            let is_sent_off = diary.is_excused(COMMAND_COMES_FIRST, server, warning.at);
            (warning.guest == Some(DESKTOP) && is_sent_off).then_some(WAITS_FOR_ITS_STORAGE)
        }
        "drained_long" => periods_of(&diary.repairs, host)
            .any(|repair| repair.contains(&warning.at))
            .then_some(REMINDER_OF_A_DRAIN),
        code if code.contains("backup") => {
            let is_kept_off = diary.excused.iter().any(|(exception, _, period)| {
                exception.excuses.contains(&BackupsLost) && period.contains(&warning.at)
            });
            let is_beyond_the_end = warning.at + hours(24) > judge.whole.end;
            (is_kept_off || is_beyond_the_end).then_some(BACKUP_WILL_BE_MISSED)
        }
        _ => None,
    }
}

/// Whether a person has asked for the host of a warning or started a guest there, and that request
/// still lasts, or a use has kept the host on since.
fn follows_start_by_person(judge: &Judge<'_>, warning: &Warning) -> bool {
    let diary = judge.diary;
    let Some(host) = warning.host else { return false };
    let starts = diary.guest_starts.iter().filter(|(other, _)| *other == host);
    let mut requests =
        starts.map(|(_, at)| *at..*at + LEASE).chain(periods_of(&diary.by_hand, host));

    let is_used = periods_of(&diary.wanted, host).any(|used| is_sent_during(warning, &used));
    let up = diary.times_up(Subject::Host(host)).find(|up| up.contains(&warning.at));
    requests.any(|request| {
        let is_on_since = up.as_ref().is_some_and(|up| up.start < request.end);
        is_sent_during(warning, &request) || (is_used && is_on_since && request.start < warning.at)
    })
}
