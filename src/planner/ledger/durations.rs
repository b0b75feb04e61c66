//! The durations that the manual states and that several files share, each named for its rule.
//!
//! Some are equal today, but each can be changed alone. A duration that only one file needs stands
//! at the top of that file.

use std::time::Duration;

pub use spot_policy::SHORT_STAY;

/// A host whose last reason ends earlier than announced stays on for this long, and the owner
/// hears of a power-off this long before it.
pub const NOTICE_BEFORE_SLEEP: Duration = Duration::from_mins(30);

/// For `spot down` and a manual shutdown, a window that opens within this time counts as open, so
/// that it does not wake the host again at once.
pub const WINDOW_COUNTS_AS_OPEN: Duration = Duration::from_mins(30);

/// A host is not powered off for less than this time.
pub const SHORTEST_SLEEP: Duration = Duration::from_mins(30);

/// The pool moves guests to save power only if it expects the saving to last this long.
pub const SAVING_LASTS: Duration = Duration::from_hours(2);

/// Guests that the HA manager moves along with one of ours arrive within this time.
pub const HA_FOLLOW_TIMEOUT: Duration = Duration::from_mins(15);

/// How long a power-off may wait while guests are stopped for it. The HA manager's watchdog alone
/// can delay it by ten minutes.
pub const POWER_OFF_WAITS_AT_MOST: Duration = Duration::from_mins(20);

/// A guest whose shutdown timed out may still stop by itself within this time.
pub const LATE_STOP_WITHIN: Duration = Duration::from_hours(1);

/// A host or guest that is back within this time has only been restarted.
pub const RESTART_WITHIN: Duration = Duration::from_mins(10);
/// A packet, or a plug that was restored, explains no boot that comes later than this.
pub const WAKE_EXPLAINS_BOOT_FOR: Duration = Duration::from_mins(10);

/// After an absence of the service of at most this long, timers continue instead of starting anew.
/// The absence counts from the last sign of life, which may be up to five minutes before the
/// service ended.
pub const QUICK_RESTART: Duration = Duration::from_mins(10);

/// A host that has been up for this long without a `startall` task will not run one.
pub const STARTALL_BEGINS_WITHIN: Duration = Duration::from_mins(15);
