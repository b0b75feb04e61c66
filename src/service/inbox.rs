//! Commands and their results: a [`Command`] is either refused with a remedy or turned into
//! entries.
//!
//! The command line, the page and the tests all use the same commands. A command does not contain
//! the user's name: the socket gets it from the kernel, so no user can act as another.

use std::collections::BTreeSet;
use std::ops::Range;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_backend::revision::Commit;
use spot_messages::Text;
use spot_model::door::Caller;
use spot_model::{HostName, Knock, Vmid};
use spot_planner::facts::Blocked;
use spot_planner::status::{CommandPreview, PlanView};
use spot_policy::Policy;

/// A command from a person or program.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "want", rename_all = "snake_case", deny_unknown_fields)]
pub enum Command {
    /// Keeps hosts on until `until`, for so many seconds, or for as long as the host's policy says.
    Up {
        #[serde(default)]
        hosts: Vec<HostName>,
        /// This guest should run, on the first host it prefers.
        #[serde(default)]
        guest: Option<GuestRef>,
        /// The lease begins then, and `for_seconds` counts from there.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        from: Option<Timestamp>,
        #[serde(default)]
        until: Option<Timestamp>,
        #[serde(default)]
        for_seconds: Option<u64>,
        #[serde(default)]
        because: Option<String>,
        /// Without the guests that belong there.
        #[serde(default, skip_serializing_if = "is_false")]
        alone: bool,
    },
    /// Keeps hosts off until `until`, for so many seconds, or until the next window opens.
    Down {
        hosts: Vec<HostName>,
        #[serde(default)]
        until: Option<Timestamp>,
        #[serde(default)]
        for_seconds: Option<u64>,
        /// Leases of other users remain in force, and no confirmation is needed.
        #[serde(default, skip_serializing_if = "is_false")]
        leave_others: bool,
    },
    /// Keeps hosts off from a later time on. One of the two ends is required.
    BookOff {
        hosts: Vec<HostName>,
        from: Timestamp,
        #[serde(default)]
        until: Option<Timestamp>,
        #[serde(default)]
        for_seconds: Option<u64>,
    },
    /// Books a host off for its next window that has not begun, or for each such window of a day.
    Skip {
        host: HostName,
        #[serde(default)]
        day: Option<Range<Timestamp>>,
    },
    /// Cancels one booking: that which begins in the minute of `from`, or else the present one.
    CancelBooking {
        host: HostName,
        #[serde(default)]
        from: Option<Timestamp>,
        /// Tells bookings apart that begin together; otherwise the user's own goes first.
        #[serde(default)]
        key: Option<String>,
    },
    /// Cancels the bookings of these hosts that begin at `from` and have this key, all at once.
    CancelSharedBooking {
        hosts: BTreeSet<HostName>,
        from: Timestamp,
        key: String,
    },
    /// Shuts down a guest that `spot` has started on request, and ends the requests for it.
    StopGuest {
        guest: GuestRef,
    },
    /// Takes the present load of a guest for its idle load.
    Learn {
        guest: GuestRef,
    },
    /// Takes back `Learn`.
    ForgetIdleLoad {
        guest: GuestRef,
    },
    /// Takes back the user's latest `Up`, `Down` or `Drain` for a host, but no booking that is still
    /// to begin.
    Undo {
        host: HostName,
    },
    /// Like `Undo`, but only for the `Down` of a host that is still on. Only the web UI gives it.
    #[serde(skip)]
    UndoDown {
        host: HostName,
    },
    /// Gives `command`, provided that it ends no other instructions than a preview has `shown`.
    #[serde(skip)]
    EndOnly {
        command: Box<Command>,
        shown: BTreeSet<String>,
    },
    /// Drains a host and keeps it on until the drain ends.
    Drain {
        host: HostName,
        #[serde(default, skip_serializing_if = "is_false")]
        leave_others: bool,
    },
    /// Ends the drain of a host, and nothing else.
    Undrain {
        host: HostName,
    },
    /// Ends a drain; if there is none, the pause, the test wake and the user's own leases.
    Release {
        host: HostName,
    },
    /// Like `Release`, for an API token without a confirmation: it ends only what that token began.
    #[serde(skip)]
    ReleaseOwn {
        host: HostName,
        /// The client may send the command twice. So the command cancels no later lease, and
        /// succeeds if there is nothing to end.
        repeatable: bool,
    },
    /// Ends the user's own leases for one guest. Only the web UI gives it.
    #[serde(skip)]
    ReleaseGuest {
        guest: Vmid,
    },
    Freeze {
        host: HostName,
    },
    Unfreeze {
        host: HostName,
    },
    /// One supervised power-off and wake.
    TestWake {
        host: HostName,
    },
    /// Keeps a host on for an hour from `goes_off`, or from now. It overrides nothing.
    #[serde(skip)]
    AnotherHour {
        host: HostName,
        goes_off: Option<Timestamp>,
    },
    /// Notes a link that gives `AnotherHour` when it is used, and works only once.
    #[serde(skip)]
    MakeLink {
        host: HostName,
        goes_off: Option<Timestamp>,
        digest: String,
    },
    #[serde(skip)]
    UseLink {
        digest: String,
    },
    /// A step of `spot up` or `spot drain` with a program. The program itself runs at the caller.
    Job {
        /// Chosen at random by the caller, so that each job has leases of its own.
        number: u32,
        step: JobStep,
    },
    /// Shows what a command would do now, without doing or journaling anything.
    Preview {
        of: Box<Command>,
    },
}

/// What the command line asks for while it runs a program.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum JobStep {
    /// Takes leases that run out unless they are extended.
    Lease { hosts: Vec<HostName>, guest: Option<GuestRef>, because: Option<String>, alone: bool },
    /// The reply lists the leases that the job still has, as commands to follow.
    Extend,
    /// Ends all leases of the job.
    End,
    /// Refused if one of these hosts can never pass [`JobStep::CheckReboot`].
    CheckHosts(Vec<HostName>),
    /// Accepted if this drained host may reboot now. A refusal has no remedy while the safety
    /// check only waits for answers.
    CheckReboot(HostName),
    /// The program begins, and may reboot this host.
    ExpectReboot(HostName),
    /// Accepted if the API of this host answers now.
    CheckApi(HostName),
    /// Accepted if the guests that `spot` starts again on a host, which was undrained at `since`,
    /// are ready and have run for a while.
    CheckGuests { host: HostName, since: Timestamp },
    /// Ends a drain, but not an earlier `spot down`.
    Undrain(HostName),
}

/// A guest by its number, or by its name in PVE.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum GuestRef {
    Number(Vmid),
    Name(String),
}

impl From<Vmid> for GuestRef {
    fn from(vmid: Vmid) -> GuestRef {
        GuestRef::Number(vmid)
    }
}

impl Command {
    /// The same command without the parts that need a confirmation.
    pub fn leaving_others(mut self) -> Option<Command> {
        match &mut self {
            Command::Down { leave_others, .. } | Command::Drain { leave_others, .. } => {
                *leave_others = true;
                Some(self)
            }
            Command::Up { .. }
            | Command::BookOff { .. }
            | Command::Skip { .. }
            | Command::CancelBooking { .. }
            | Command::CancelSharedBooking { .. }
            | Command::StopGuest { .. }
            | Command::Learn { .. }
            | Command::ForgetIdleLoad { .. }
            | Command::Undo { .. }
            | Command::UndoDown { .. }
            | Command::EndOnly { .. }
            | Command::Undrain { .. }
            | Command::Release { .. }
            | Command::ReleaseOwn { .. }
            | Command::AnotherHour { .. }
            | Command::ReleaseGuest { .. }
            | Command::MakeLink { .. }
            | Command::UseLink { .. }
            | Command::Job { .. }
            | Command::Freeze { .. }
            | Command::Unfreeze { .. }
            | Command::TestWake { .. }
            | Command::Preview { .. } => None,
        }
    }

    /// The hosts that the command drains, or would drain.
    pub fn hosts_to_drain(&self) -> &[HostName] {
        match self {
            Command::Down { hosts, .. } | Command::BookOff { hosts, .. } => hosts,
            Command::Drain { host, .. }
            | Command::Skip { host, .. }
            | Command::TestWake { host } => std::slice::from_ref(host),
            Command::Preview { of } => of.hosts_to_drain(),
            Command::Up { .. }
            | Command::CancelBooking { .. }
            | Command::CancelSharedBooking { .. }
            | Command::StopGuest { .. }
            | Command::Learn { .. }
            | Command::ForgetIdleLoad { .. }
            | Command::Undo { .. }
            | Command::UndoDown { .. }
            | Command::EndOnly { .. }
            | Command::Undrain { .. }
            | Command::Release { .. }
            | Command::ReleaseOwn { .. }
            | Command::AnotherHour { .. }
            | Command::ReleaseGuest { .. }
            | Command::MakeLink { .. }
            | Command::UseLink { .. }
            | Command::Job { .. }
            | Command::Freeze { .. }
            | Command::Unfreeze { .. } => &[],
        }
    }
}

fn is_false(flag: &bool) -> bool {
    !flag
}

/// The service's reply to a [`Command`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "said", rename_all = "snake_case")]
pub enum CommandReply {
    /// Journaled; one sentence for each host, and one for each further thing worth knowing.
    Accepted {
        sentences: Vec<Text>,
        /// The commands in the status that show how far it is; none if it took effect at once.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        follow: Vec<String>,
    },
    Refused {
        sentence: String,
        remedy: Text,
    },
    /// Others have leases for the host, or this is a dry run: repeat the command with a
    /// confirmation.
    Confirm {
        sentence: String,
    },
    /// The reply to a [`Command::Preview`]: the sentences, the effects on the guests of each host
    /// that would go off or be drained, and the resulting plan.
    Preview {
        sentences: Vec<Text>,
        /// The sentences that name other users who need the host.
        #[serde(default)]
        others: Vec<Text>,
        /// The warnings that a user must have seen before confirming, separated by semicolons.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        caution: Option<Box<str>>,
        #[serde(default)]
        effects: Vec<CommandPreview>,
        plan: Box<PlanView>,
        /// The names of the instructions that it would end, for [`Command::EndOnly`].
        #[serde(skip)]
        ends: BTreeSet<String>,
    },
}

impl CommandReply {
    /// The harm that a preview shows, in short texts without a semicolon: its warnings, and the
    /// guests that are interrupted. The user is asked again if the confirmation would cover more
    /// than was shown.
    pub fn harm(&self) -> BTreeSet<String> {
        let CommandReply::Preview { caution, effects, .. } = self else { return BTreeSet::new() };

        let warnings = caution.iter().flat_map(|caution| caution.split(';'));
        warnings
            .map(|warning| warning.trim().to_owned())
            .chain(effects.iter().flat_map(CommandPreview::interruptions))
            .collect()
    }

    pub(crate) fn refused(sentence: impl Into<String>, remedy: impl Into<Text>) -> CommandReply {
        CommandReply::Refused { sentence: sentence.into(), remedy: remedy.into() }
    }

    pub(crate) fn blocked_by(block: &Blocked) -> CommandReply {
        CommandReply::refused(block.sentence.clone(), block.remedy.clone())
    }
}

/// A [`Command`] with its user, whether it is confirmed, and where the reply goes.
#[derive(Debug)]
pub struct Submission {
    pub command: Command,
    /// The name of the user, from the kernel.
    pub by: String,
    /// Whether the user has confirmed it.
    pub confirmed: bool,
    /// Dropped without a reply if the client has disconnected.
    pub reply_to: Option<tokio::sync::oneshot::Sender<CommandReply>>,
}

/// News from a source of policies.
#[derive(Clone, Debug)]
pub enum PolicyUpdate {
    /// A valid policy, and the commit (or the fingerprint of a folder) it came from.
    Valid { policy: Box<Policy>, commit: Commit },
    /// The last valid policy from before a restart, in force until its source answers.
    Remembered { policy: Box<Policy>, commit: Commit },
    /// A newer policy is invalid, or the source cannot be read: the last valid policy stays in
    /// force.
    Refused { sentence: String },
}

/// Everything that arrived since the last turn, taken at the beginning of a turn.
#[derive(Debug, Default)]
pub struct Inbox {
    pub commands: Vec<Submission>,
    /// One in each turn: each is journaled separately.
    pub policy: Option<PolicyUpdate>,
    /// Doors with new requests.
    pub visits: BTreeSet<String>,
    /// Requests whose senders are known, each with the name of its door. They may be ignored.
    pub calls: Vec<(String, Caller)>,
    /// Magic packets that were received.
    pub knocks: Vec<Knock>,
}
