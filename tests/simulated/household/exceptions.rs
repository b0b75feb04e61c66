//! What the judge counts, and the few cases in which the manual says that it is no fault.

use serde::Serialize;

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
}
