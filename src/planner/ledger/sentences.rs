//! The sentence that reports each entry, and its subject.

use std::fmt;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{ModeCode, about, list, phrase, takes};
use spot_model::door::Caller;
use spot_model::operation::OperationEvent;
use spot_model::request::Request;
use spot_model::{BackupJob, HostName, Hours, Vmid, WolState};

use super::upkeep::{Chore, HostHealth};
use super::{
    BY_HAND, BootCause, Entry, HourLink, Lease, LeaseOrigin, LeaveCause, NotMoved, OffBooking,
    PausedBy, Sending, StopCause, Wants,
};

impl Entry {
    /// The subject: a host, a guest, or `spot` itself.
    #[expect(
        clippy::wildcard_enum_match_arm,
        reason = "all other entries are about the host that they name"
    )]
    pub fn who(&self) -> String {
        match self {
            Entry::Refused { request, .. }
            | Entry::Progress { event: OperationEvent::Intended { request, .. }, .. } => {
                match request.guest() {
                    Some(guest) => format!("guest {guest}"),
                    None => request.hosts()[0].to_string(),
                }
            }
            Entry::Begun { purpose, .. } => purpose.host().to_string(),
            Entry::GuestAsked { guest, .. }
            | Entry::GuestAskOver { guest, .. }
            | Entry::GuestStopRequested { guest, .. }
            | Entry::GuestMoved { guest, .. }
            | Entry::GuestSurvived { guest, .. }
            | Entry::GuestStartedLate { guest, .. }
            | Entry::GuestLeftPaused { guest, .. }
            | Entry::GuestHarmed { guest, .. }
            | Entry::GuestHarmDropped { guest, .. }
            | Entry::GuestInUse { guest, .. }
            | Entry::GuestResumedForBackup { guest, .. }
            | Entry::GuestKeptAfterBackup { guest }
            | Entry::GuestMaintenanceBegan { guest, .. }
            | Entry::GuestMaintenanceEnded { guest, .. }
            | Entry::GuestRestartedByHook { guest }
            | Entry::UseChanged { guest: Some(guest), .. }
            | Entry::SendingChanged { guest, .. }
            | Entry::GuestStartFailed { guest, .. }
            | Entry::GuestMovedAway { guest, .. }
            | Entry::GuestStopped { guest, .. }
            | Entry::GuestNotMoved { guest, .. }
            | Entry::GuestNameDecided { guest, .. }
            | Entry::GuestRunning { guest, .. }
            | Entry::GuestLeftAlone { guest, .. }
            | Entry::GuestGone { guest }
            | Entry::GuestUnlisted { guest }
            | Entry::GuestKnown { guest, .. }
            | Entry::GuestCards { guest, .. }
            | Entry::GuestStateStorage { guest, .. }
            | Entry::Blocked { guest: Some(guest), .. }
            | Entry::BlockLifted { guest: Some(guest), .. } => format!("guest {guest}"),
            other => {
                // Reading the field from JSON saves a list of the many entries that name a host.
                let fields = serde_json::to_value(other).expect("an entry is always JSON");
                let host = fields["host"].as_str().or(fields["to"].as_str());
                host.unwrap_or("spot").to_owned()
            }
        }
    }
}

impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&match self {
            Entry::Started { version, mode, .. } if *mode != ModeCode::Act => {
                format!("spot {version} started in dry-run mode")
            }
            Entry::Started { version, .. } => format!("spot {version} started"),
            Entry::Stopped => "spot stopped".to_owned(),
            Entry::LeaseOrPause { wants: Wants::Off, host, by, until, opens, because, .. } => {
                pause_begun(host, by, until.or(*opens), because.as_deref())
            }
            Entry::LeaseOrPause { wants: Wants::On, .. } => lease_granted(self),
            Entry::LeaseEnded { host, why, by: None, .. } => {
                format!("all requests to keep {host} on ended: {why}")
            }
            Entry::LeaseEnded { host, why, by: Some(by), guest, .. } => match guest {
                Some(guest) if by == BY_HAND => {
                    format!("guest {guest} no longer keeps {host} on: {why}")
                }
                Some(guest) => {
                    format!("the request by {by} for guest {guest} on {host} ended: {why}")
                }
                None if by == BY_HAND => {
                    format!("the time that {host} got when it was switched on has ended: {why}")
                }
                None => format!("the request by {by} for {host} ended: {why}"),
            },
            Entry::DoorCalled { door, caller: Caller { client, port }, .. } => match port {
                Some(port) => format!("{client} connected to port {port} at the address of {door}"),
                None => format!("{client} sent a request to {door}"),
            },
            Entry::DoorUnanswered { door, address } => match address {
                Some(address) => format!(
                    "the guest or machine of {door} is on, but does not answer at {address}"
                ),
                None => format!("the guest or machine of {door} answers at its address again"),
            },
            Entry::DoorReconnecting { door, clients } if clients.is_empty() => {
                format!(
                    "{door} no longer ignores the clients that connected right after a shutdown"
                )
            }
            Entry::DoorReconnecting { door, clients } => {
                let clients = list(clients);
                format!(
                    "{door} ignores {clients} for now, because requests right after a shutdown \
                     may be automatic"
                )
            }
            Entry::DoorQuiet { door, host, battery: true, .. } => {
                let host = prefixed("", host.as_ref());
                format!("{door} no longer keeps {host} on: the UPS is on battery")
            }
            Entry::DoorQuiet { door, seconds: None, .. } => {
                format!("{door} is no longer in spot.yaml, or leads elsewhere now")
            }
            Entry::DoorQuiet { door, seconds: Some(seconds), host, .. } => {
                let idle = about(Duration::from_secs(*seconds));
                match host {
                    Some(host) => format!(
                        "{door} has not been used for {idle}; {host} no longer stays on for it"
                    ),
                    None => format!("{door} has not been used for {idle}; its host may sleep"),
                }
            }
            Entry::LinkMade { link: HourLink { host, expires, .. } } => {
                format!(
                    "a notification has a link that keeps {host} on for another hour, valid until \
                     {expires:.0}"
                )
            }
            Entry::LinkUsed { host, .. } => {
                format!("the link that keeps {host} on for another hour was used")
            }
            Entry::RebootExpected { host, by } => {
                format!("{by} runs a program that may reboot {host}")
            }
            Entry::RebootNoLongerExpected { host } => {
                format!("spot no longer expects a program to reboot {host}")
            }
            Entry::LeaseExtended { host, by, until, .. } => {
                format!("{by} extended its request for {host} until {until:.0}")
            }
            Entry::LeaseBooked { host, lease } => {
                let Lease { by, since, .. } = lease;
                let until = end(lease.until);
                let because = prefixed(": ", lease.because.as_ref());
                format!("{by} booked {host} to be on from {since:.0} until {until}{because}")
            }
            Entry::BookingEnded { host, by, from, why, .. } => {
                format!("the booking of {by} for {host} from {from:.0} is over: {why}")
            }
            Entry::RequestMoved { guest, by, from, to, booked_from: None } => {
                format!("the request by {by} for guest {guest} now keeps {to} on instead of {from}")
            }
            Entry::RequestMoved { guest, by, from, to, booked_from: Some(begins) } => format!(
                "the booking by {by} for guest {guest} at {begins:.0} now wakes {to} instead of \
                 {from}"
            ),
            Entry::ShutdownEnded { host, why } => {
                format!("the manual shutdown of {host} no longer keeps it off: {why}")
            }
            Entry::OffBooked { host, booking: OffBooking { by, from, until, .. } } => {
                format!("{by} booked {host} to be off from {from:.0} until {until:.0}")
            }
            Entry::OffBookingEnded { host, booking: OffBooking { from, .. }, why } => {
                format!("{host} is no longer booked to be off from {from:.0}: {why}")
            }
            Entry::GuestStopRequested { guest, by, .. } => {
                format!("{by} asked spot to shut down guest {guest}")
            }
            Entry::ScheduleResumed { host, why, only: Some(PausedBy::Command(by)) } => {
                format!("the request by {by} to keep {host} off ended: {why}")
            }
            Entry::ScheduleResumed { host, why, only: Some(_) } => {
                format!("{host} is no longer kept off for being idle: {why}")
            }
            Entry::ScheduleResumed { host, why, only: None } => {
                format!("{host} is no longer kept off: {why}")
            }
            Entry::LeaseFollowed { guest, from, to } => {
                format!("guest {guest} now keeps {to} on instead of {from}")
            }
            Entry::GuestAsked { guest, host, until, by, .. } => {
                format!("{by} needs guest {guest} on {host} until {until:.0}")
            }
            Entry::GuestAskOver { guest, why } => {
                format!("guest {guest} is no longer needed: {why}")
            }
            Entry::DrainRequested { host, by, .. } => format!("{by} drained {host}"),
            Entry::DrainReleased { host, by, only: None } => {
                format!("{by} ended the drain of {host}")
            }
            Entry::DrainReleased { host, by, only: Some(_) } => {
                format!("{by} took back one drain of {host}, and another one still applies")
            }
            Entry::Frozen { host, by, .. } => format!("{by} froze {host}"),
            Entry::Unfrozen { host, by } => format!("{by} unfroze {host}"),
            Entry::TestWakeRequested { host, by } => format!("{by} started a test wake of {host}"),
            Entry::TestWakeEnded { host, why } => format!("the test wake of {host} ended: {why}"),
            Entry::HostJoined { host, first_look: true, .. } => {
                format!("{host} was on when spot began to watch it")
            }
            Entry::HostJoined { host, same_boot: true, .. } => format!("{host} is back"),
            Entry::HostJoined { host, .. } => format!("{host} is up"),
            Entry::HostUp { host, how, until, .. } => host_up(host, *how, *until),
            Entry::PowerWasOut { from, until } if from < until => {
                format!("the power failed after {from:.0} and was back by {until:.0}")
            }
            Entry::PowerWasOut { until, .. } => {
                format!("the power was out until {until:.0}")
            }
            Entry::HookStarted { host, hook, point, .. } => {
                format!("hook {hook} of {host} begins ({point})")
            }
            Entry::HookEnded { host, hook, failure: None } => {
                format!("hook {hook} of {host} has succeeded")
            }
            Entry::HookEnded { host, hook, failure: Some(why) } => {
                format!("hook {hook} of {host} failed: {why}")
            }
            Entry::HooksDue { host, hooks, given_up } => {
                let hooks = if hooks.is_empty() { "none".to_owned() } else { list(hooks) };
                if *given_up {
                    format!(
                        "{host} stays on although its before_off hooks ran, so these hooks run \
                         next: {hooks}"
                    )
                } else {
                    format!("{host} is ready, so these hooks run next: {hooks}")
                }
            }
            Entry::InventorySeen { host, inventory } => {
                let guests = list(inventory.guests.iter().map(|guest| guest.vmid));
                let guests = if guests.is_empty() { "none" } else { &guests };
                format!("{host} is standalone and has these guests: {guests}")
            }
            Entry::HostAnswered { host, .. } => format!("{host} answers"),
            Entry::MappingShared { host, mapping, devices } => {
                format!("the PCI mapping {mapping} has at least {devices} devices on {host}")
            }
            Entry::HostEquipped { host, equipment } => match &equipment.version {
                Some(version) if !equipment.bridges.is_empty() => {
                    let bridges = list(&equipment.bridges);
                    format!("{host} runs PVE {version}, and has the bridges {bridges}")
                }
                Some(_) | None => {
                    format!("{host} has the architecture {}", equipment.architecture())
                }
            },
            Entry::HostProcessor { host, processor } => {
                format!("{host} has the processor {}", processor.model)
            }
            Entry::HostReady { host, boot_seconds: Some(boot_seconds) } => {
                format!("{host} is ready, {boot_seconds} s after spot began to wake it")
            }
            Entry::HostReady { host, boot_seconds: None } => format!("{host} is ready"),
            Entry::StoragesMissing { host, storages } if storages.is_empty() => {
                format!("all storages of {host} are active again")
            }
            Entry::StoragesMissing { host, storages } => {
                let storages = list(storages);
                format!(
                    "{host} is on without {storages}; its next wake does not wait for those \
                     storages"
                )
            }
            Entry::HostLeft { host, leaving, began, .. } => match leaving {
                LeaveCause::BySpot => format!("{host} is off"),
                LeaveCause::Vanished if began.is_none() => {
                    format!("{host} was lost: it stopped responding, and no shutdown was seen")
                }
                LeaveCause::ByOthers | LeaveCause::Vanished => {
                    format!("{host} was shut down or rebooted, but not by spot")
                }
                LeaveCause::OnBattery => {
                    format!("{host} was shut down while the UPS was on battery")
                }
                LeaveCause::BeforeFirstLook => {
                    format!("{host} was off when spot began to watch it")
                }
            },
            Entry::WakeEstimated { host, policy, boot_seconds, guests, move_seconds, .. } => {
                let takes = takes(*boot_seconds, *guests, *move_seconds);
                format!("{host} wakes in time for the schedule {policy} ({takes})")
            }
            Entry::WakeServed { host, expected_seconds, took_seconds, .. } => {
                format!(
                    "{host} was ready for its window after {took_seconds} s ({expected_seconds} s \
                     expected)"
                )
            }
            Entry::BackupDefaultsSeen { host, defaults } => {
                let settings = match (defaults.stops_guests, defaults.has_script) {
                    (true, true) => "mode stop and a hook script",
                    (true, false) => "mode stop",
                    (false, true) => "a hook script",
                    (false, false) => "neither mode stop nor a hook script",
                };
                format!("/etc/vzdump.conf of {host} sets {settings}")
            }
            Entry::StartupMeasured { host, seconds } => {
                format!("PVE took {seconds} s for the \"Start at boot\" guests of {host}")
            }
            Entry::PoolNeeds { host } => {
                format!("{host} is needed for guests that no other host can take")
            }
            Entry::PoolSpares { host, .. } => format!("{host} is no longer needed for guests"),
            Entry::HostWanted { host, because, .. } => format!("{host} is in use ({because})"),
            Entry::PlugRestored { host, way } => {
                format!("smart plug {way} of {host} is switched on again")
            }
            Entry::WayTried { host, way, woke: true } => phrase!(MACHINES, "way/woke", host, way),
            Entry::WayTried { host, way, woke: false } => {
                format!("{host} did not wake by {way}")
            }
            Entry::OnFor { host, cause, .. } => {
                format!("{host} is on: {}", cause.sentence)
            }
            Entry::EnergyCounted { used, .. } => {
                let per_host = used.iter().map(|(host, energy)| {
                    format!("{host} {} Wh", energy.all().millijoules / 3_600_000)
                });
                format!("energy used: {}", Vec::from_iter(per_host).join(", "))
            }
            Entry::WakeProven { host, .. } => format!("spot has verified that it can wake {host}"),
            Entry::WakeUnproven { host, why } => {
                format!("waking {host} has to be tested again: {why}")
            }
            Entry::WakeCardSeen { host, card, wol } => wake_card_seen(host, card, *wol),
            Entry::HealthSeen { host, health } => health_seen(host, health),
            Entry::UpkeepTried { host, chore: Chore::Scrub, .. } => {
                format!("the monthly ZFS scrub of {host} is due")
            }
            Entry::UpkeepTried { host, chore: Chore::Renewal, .. } => {
                format!("the renewal of the certificate of {host} is due")
            }
            Entry::WakeVouched { host, .. } => {
                format!("{host} can be woken, according to its policy")
            }
            Entry::SenderRestored { host } => {
                format!("wake-up packets can be sent to {host} again")
            }
            Entry::WakeFailed { host, no_sender: true, .. } => {
                format!("{host} was not woken, because no packet could be sent")
            }
            Entry::WakeFailed { host, attempts, no_sender: false } => {
                format!("{host} was not seen to wake (attempt {attempts})")
            }
            Entry::GuestMoved { guest, from, to, .. } => {
                format!("guest {guest} moved {from} → {to}")
            }
            Entry::GuestSurvived { guest, host } => format!(
                "guest {guest} runs on {host} after its migration; more guests may now migrate \
                 there"
            ),
            Entry::GuestStartedLate { guest, host, .. } => {
                format!("guest {guest} was started on {host}, which had no other reason to be on")
            }
            Entry::GuestResumedForBackup { guest, job, .. } => {
                format!("guest {guest} was resumed for backup job {job}")
            }
            Entry::GuestKeptAfterBackup { guest } => {
                format!("guest {guest} keeps running after its backup")
            }
            Entry::GuestMaintenanceBegan { guest, .. } => {
                format!("guest {guest} was started during a backup or maintenance of its host")
            }
            Entry::GuestMaintenanceEnded { guest, host, .. } => {
                format!("guest {guest} was stopped within an hour, so it still returns with {host}")
            }
            Entry::GuestRestartedByHook { guest } => format!(
                "guest {guest} was stopped during a backup with a hook script, so its start counts \
                 as a restart"
            ),
            Entry::GuestInUse { guest, until } => {
                format!(
                    "guest {guest} is in use, and is not stopped while that lasts, until \
                     {until:.0} at the latest"
                )
            }
            Entry::SendingChanged { guest, sending } => match sending {
                Some(Sending::Alone(_)) => {
                    format!("guest {guest} counts as in use only because it sends data")
                }
                Some(Sending::Constant) => format!(
                    "guest {guest} never stops sending data, so that no longer counts as use"
                ),
                None => format!(
                    "the data that guest {guest} sends counts as a normal sign of use again"
                ),
            },
            Entry::UseChanged { host, guest, quiet_since } => {
                let who = guest.map_or_else(|| host.to_string(), |guest| format!("guest {guest}"));
                match quiet_since {
                    Some(since) => {
                        format!("{who} has been idle since {since:.0}")
                    }
                    None => format!("{who} is in use"),
                }
            }
            Entry::SleepPostponed { host, guest, is_in_use: true, until, .. } => {
                format!(
                    "{host} stays on while guest {guest} is in use, until {until:.0} at the \
                     latest"
                )
            }
            Entry::SleepPostponed { host, is_in_use: false, .. } => {
                format!("{host} stays on for some minutes, to see whether its guests are in use")
            }
            Entry::PostponementEnded { host, stays_on: true } => {
                format!("{host} now has another reason to be on, so its power-off is no longer due")
            }
            Entry::PostponementEnded { host, stays_on: false } => {
                format!("the power-off of {host} no longer waits for a guest in use")
            }
            Entry::GuestStartFailed { guest, host, why } => {
                format!(
                    "guest {guest} did not start with {host} ({why}); it is started once its \
                     storage is active"
                )
            }
            Entry::GuestHarmed { guest, to, harm } => {
                format!("the move of guest {guest} to {to} failed: {}", harm.why)
            }
            Entry::GuestHarmDropped { guest, to } => format!(
                "guest {guest} may move to {to} again: its configuration or PVE has changed"
            ),
            Entry::GuestLeftPaused { guest, host } => {
                format!("guest {guest} arrived on {host}, but is paused there")
            }
            Entry::GuestMovedAway { guest, from, to } => {
                format!("guest {guest} was moved {from} → {to} manually or by the HA manager")
            }
            Entry::GuestNotMoved { guest, why: NotMoved::NoOtherHost } => {
                format!("guest {guest} is not migrated: the policy allows it only on its host")
            }
            Entry::GuestNotMoved { guest, why } => {
                format!("guest {guest} is not migrated, because it {why}")
            }
            Entry::HostFenced { host, guest } => {
                format!("the HA manager fenced {host} while it was off, to move guest {guest} away")
            }
            Entry::GuestNameDecided { guest, means: Some(other) } => {
                format!(
                    "guests {guest} and {other} have the same name; spot takes it to mean guest \
                     {other}"
                )
            }
            Entry::GuestNameDecided { guest, means: None } => format!(
                "rules and doors that use the name of guest {guest} now apply to this guest"
            ),
            Entry::GuestStopped { guest, host, how, not_moved, stays_off, .. } => {
                guest_stopped(*guest, host, *how, not_moved.as_ref(), *stays_off)
            }
            Entry::GuestRunning { guest, why, host, .. } => {
                let on = prefixed(" on ", host.as_ref());
                match why.as_str() {
                    "" => format!("guest {guest} runs{on}"),
                    why => format!("guest {guest} runs{on}: {why}"),
                }
            }
            Entry::GuestLeftAlone { guest, why } => format!("guest {guest} stays off: {why}"),
            Entry::GuestGone { guest } => {
                format!("guest {guest} was deleted, or its number belongs to another guest now")
            }
            Entry::GuestUnlisted { guest } => format!(
                "guest {guest} is not listed: it was deleted, or spot's API token cannot see it"
            ),
            Entry::GuestKnown { guest, name: Some(name), .. } => {
                format!("the guest with ID {guest} is called {name}")
            }
            Entry::GuestKnown { guest, name: None, .. } => format!("guest {guest} has no name"),
            Entry::GuestStateStorage { guest, storage: Some(storage), .. } => {
                format!("PVE uses storage {storage} for the saved memory of guest {guest}")
            }
            Entry::GuestStateStorage { guest, storage: None, .. } => {
                format!("guest {guest} has a device that prevents its hibernation")
            }
            Entry::GuestCards { guest, macs, .. } => {
                format!("guest {guest} has the MAC address {}", list(macs))
            }
            Entry::ConditionChanged { condition, counts, reading } => {
                let signal = condition.split(' ').next().unwrap_or_default();
                if *counts {
                    format!("{signal} is {reading}: `{condition}` applies from now on")
                } else {
                    format!("{signal} is {reading}: `{condition}` no longer applies")
                }
            }
            Entry::HoursChosen { hours: Hours { policy, from, until, price, .. } } => match price {
                Some(price) => format!(
                    "schedule {policy} takes the cheapest hours: {from:.0} to {until:.0}, at \
                     {price}"
                ),
                None => format!(
                    "schedule {policy} has no prices, and keeps its hosts on from {from:.0} to \
                     {until:.0}"
                ),
            },
            Entry::ConfigVersion { version } => {
                format!("corosync.conf has config_version {version}")
            }
            Entry::VotesSeen { votes, .. } => {
                let votes = votes.iter().map(|(host, votes)| format!("{host} {votes}"));
                format!("votes in corosync.conf: {}", votes.collect::<Vec<_>>().join(", "))
            }
            Entry::VotersChosen { hosts, .. } if hosts.is_empty() => {
                "no host has to stay on for its vote".to_owned()
            }
            Entry::VotersChosen { hosts, called } if called.is_empty() => {
                format!("kept on for the quorum: {}", list(hosts))
            }
            Entry::VotersChosen { hosts, called } => {
                format!(
                    "kept on for the quorum: {}, to be replaced by {}",
                    list(hosts),
                    list(called)
                )
            }
            Entry::DeviceSeen { votes: 0, .. } => "there is no QDevice".to_owned(),
            Entry::DeviceSeen { votes, cast, .. } => {
                let votes = spot_model::quorum::votes(*votes);
                if *cast {
                    format!("the QDevice has {votes} and casts them")
                } else {
                    format!("the QDevice has {votes} but does not cast them")
                }
            }
            Entry::BackupJobs { jobs } => backup_jobs(jobs),
            Entry::BackupBegan { host, storages, .. } => {
                let storages: Vec<&str> = storages.iter().map(String::as_str).collect();
                format!("a backup to {} started on {host}", storages.join(" or "))
            }
            Entry::BackupJudged { job, result } => format!("backup job {job} {}", result.summary()),
            Entry::BackupOver { host, how, .. } => format!("the backup on {host} ended: {how}"),
            Entry::PowerOffFailed { host, sentence } => {
                format!("{host} did not power off: {sentence}")
            }
            Entry::PowerOffDeclined { host, declined } => {
                let again = declined.again;
                format!("{host} stays on for now; the next try to switch it off is at {again:.0}")
            }
            Entry::RestInVain { host, why } => format!(
                "{host} stays on, and guests that were stopped for its power-off start again: \
                 {why}"
            ),
            Entry::ClockCorrected { correction } => {
                let length = about(correction.by.unsigned_abs());
                let direction = if correction.by.is_negative() { "back" } else { "forward" };
                format!(
                    "spot has set its time {direction} by {length}; new requests keep their length"
                )
            }
            Entry::ClockStepped { seconds: 0, .. } => "the clock is not synchronised".to_owned(),
            Entry::ClockStepped { seconds, .. } => {
                let length = about(Duration::from_secs(seconds.unsigned_abs()));
                format!("the clock differs from that of the hosts by {length}")
            }
            Entry::ClockSettled => "the clock is right again".to_owned(),
            Entry::OtherInstanceSeen { what, before_start: true, .. } => {
                format!("found an earlier task of spot's API token that the journal lacks: {what}")
            }
            Entry::OtherInstanceSeen { what, .. } => {
                format!("another program uses spot's API token: {what}")
            }
            Entry::Begun { purpose, because, .. } => {
                format!("{}: {because}", spot_messages::purpose(&purpose.to_string()))
            }
            Entry::Progress { event, .. } => return event.fmt(f),
            Entry::Blocked { code, sentence, .. } if code.is_limit() => {
                format!("a limit of this cluster: {sentence}")
            }
            Entry::Blocked { sentence, for_seconds: Some(seconds), .. } => {
                format!("blocked for {} h: {sentence}", seconds / 3600)
            }
            Entry::Blocked { sentence, .. } => format!("blocked: {sentence}"),
            Entry::BlockLifted { sentence, .. } => format!("no longer blocked: {sentence}"),
            Entry::Refused { request: Request::PowerOff { host }, sentence, .. } => {
                format!("{host} stays on: {sentence}")
            }
            Entry::Refused { request, sentence, .. } => {
                format!("the safety check refused to {request}: {sentence}")
            }
            Entry::PolicyApplied { commit, author, subject, rewritten, changes, .. } => {
                let subject_and_author = subject.as_deref().zip(author.as_deref());
                policy_applied(commit, subject_and_author, *rewritten, changes)
            }
            Entry::ConfigReloaded { changes } => {
                format!("spot.yaml was reloaded; it changes: {}", changes.join(", "))
            }
            Entry::PolicyRefused { sentence } => format!("policy refused: {sentence}"),
            Entry::PoliciesUnreached { sentence } => {
                format!("{sentence}; the policy in force stays")
            }
            Entry::PoliciesReached => "the policies can be fetched again".to_owned(),
        })
    }
}

/// The end of a lease or a pause, in whole seconds.
fn end(until: Option<Timestamp>) -> String {
    until.map_or("its next window starts".into(), |until| format!("{until:.0}"))
}

/// `text` with `prefix` in front of it; nothing if there is no text.
fn prefixed(prefix: &str, text: Option<impl fmt::Display>) -> String {
    text.map_or(String::new(), |text| format!("{prefix}{text}"))
}

/// Older entries have the opening of the next window as text, in `end_as_text`.
fn pause_begun(
    host: &HostName,
    by: &str,
    until: Option<Timestamp>,
    end_as_text: Option<&str>,
) -> String {
    let has_end = until.is_some() || end_as_text.is_some();
    let until = end_as_text.map_or_else(|| end(until), str::to_owned);
    if PausedBy::from(by.to_owned()) == PausedBy::Idleness {
        format!("{host} is idle; it skips its schedule until {until}")
    } else if has_end {
        format!("{by} switches {host} off until {until}")
    } else {
        format!("{by} switches {host} off")
    }
}

fn lease_granted(granted: &Entry) -> String {
    let Entry::LeaseOrPause { host, until, because, by, guest, origin, opens, longer, .. } =
        granted
    else {
        return String::new();
    };
    let until = end(until.or(*opens));
    let for_guest = prefixed(" for guest ", guest.as_ref());
    match (origin, guest) {
        (LeaseOrigin::Knock, Some(guest)) => {
            let name = because.as_ref().map_or(String::new(), |name| format!(" ({name})"));
            format!(
                "{by} sent a magic packet for guest {guest}{name}; {host} stays on until {until}"
            )
        }
        (LeaseOrigin::Knock, None) => {
            format!("{by} sent a magic packet for {host}; it stays on until {until}")
        }
        (LeaseOrigin::Start, Some(guest)) => {
            format!("guest {guest} keeps {host} on, until {until} at the latest")
        }
        (LeaseOrigin::Door, _) => format!("{by} is in use and keeps {host} on{for_guest}"),
        (origin, _) if origin.is_manual() => match because {
            Some(guest) => format!("guest {guest} is in use; {host} stays on until {until}"),
            None => format!(
                "{host} gets back the time that it got when it was switched on, until {until}"
            ),
        },
        (_, _) => {
            let because = prefixed(": ", because.as_ref());
            match longer {
                Some(longer) => format!(
                    "{by} needs {host} until {until}{for_guest}{because}; an earlier request by \
                     {by} keeps it on until {longer:.0}"
                ),
                None => format!("{by} keeps {host} on until {until}{for_guest}{because}"),
            }
        }
    }
}

fn host_up(host: &HostName, how: BootCause, stays_on_until: Option<Timestamp>) -> String {
    match (how, stays_on_until) {
        (BootCause::Woken, _) => format!("{host} booted after spot woke it"),
        (BootCause::Reboot, None) => format!("{host} is back after an interruption"),
        (BootCause::Reboot, Some(until)) => format!(
            "{host} is back after an interruption; it now stays on at least until {until:.0}"
        ),
        (BootCause::Watchdog, _) => {
            format!("{host} is back, probably after a reset by its HA watchdog")
        }
        (BootCause::PowerBack, None) => format!("{host} is back after the power outage"),
        (BootCause::PowerBack, Some(until)) => format!(
            "{host} is back after the power outage; it now stays on at least until {until:.0}"
        ),
        (BootCause::Found, None) => format!("{host} booted"),
        (BootCause::Found, Some(until)) => {
            format!("{host} was on when spot first looked; it stays on at least until {until:.0}")
        }
        (BootCause::ByHand, Some(until)) => {
            format!("{host} was switched on manually; it stays on until {until:.0}")
        }
        (BootCause::CameBack, Some(until)) => {
            format!("{host} came up within 10 min of its power-off; it stays on until {until:.0}")
        }
        (BootCause::ByHand | BootCause::CameBack, None) => format!(
            "{host} was switched on manually, but `enforce` or a later `spot down` overrides that"
        ),
    }
}

fn wake_card_seen(host: &HostName, card: &str, wol: WolState) -> String {
    match wol {
        WolState::Armed => format!("Wake-on-LAN is enabled on NIC {card} of {host}"),
        WolState::Disarmed => format!("Wake-on-LAN is disabled on NIC {card} of {host}"),
        WolState::Missing => {
            format!("no network card of {host} has the MAC address of its policy")
        }
        WolState::Unplugged => format!("NIC {card} of {host} has no link"),
        WolState::Unshown | WolState::Unsupported => {
            format!("NIC {card} of {host} does not support magic packets")
        }
        WolState::Unknown => {
            format!("NIC {card} of {host} has the MAC address of its policy")
        }
    }
}

fn health_seen(host: &HostName, health: &HostHealth) -> String {
    if !health.has_chores() {
        return format!("{host} no longer shows a ZFS pool or a certificate");
    }
    let mut facts = Vec::new();
    for (pool, record) in &health.pools {
        facts.push(match (record.running, record.scrubbed) {
            (_, _) if record.suspended => format!("the ZFS pool {pool} is suspended"),
            (Some((kind, _)), _) => format!("a {kind} of the ZFS pool {pool} is running"),
            (None, Some(at)) => format!("the ZFS pool {pool} was scrubbed at {at:.0}"),
            (None, None) => format!("the ZFS pool {pool} shows no scrub"),
        });
    }
    if let Some(ends) = health.certificates.iter().map(|certificate| certificate.ends).min() {
        facts.push(format!("the certificate is valid until {}", ends.strftime("%F")));
    }
    format!("on {host}, {}", list(facts))
}

fn guest_stopped(
    guest: Vmid,
    host: &HostName,
    how: StopCause,
    not_moved: Option<&NotMoved>,
    stays_off: bool,
) -> String {
    let stopped = if how == StopCause::Hibernated { "hibernated" } else { "shut down" };
    if stays_off {
        return format!(
            "guest {guest} {stopped} on {host}; it stays off, because it only ran for a request"
        );
    }
    match not_moved {
        Some(NotMoved::NoOtherHost) => {
            return format!("guest {guest} {stopped} on {host}; it will start again with {host}");
        }
        Some(why) => {
            return format!(
                "guest {guest} {stopped} on {host}, because it {why}; it will be started again"
            );
        }
        None => {}
    }
    match how {
        StopCause::Hibernated | StopCause::ShutDown => {
            format!("guest {guest} {stopped} on {host}; it will be started again")
        }
        StopCause::ByPolicy => {
            format!("guest {guest} shut down on {host}; it runs again when its policy allows")
        }
        StopCause::Died => format!(
            "guest {guest} stopped during its migration to {host}; it will be started again"
        ),
        StopCause::WithHost => {
            format!("guest {guest} stopped with {host}; it will be started again")
        }
    }
}

fn policy_applied(
    commit: &str,
    subject_and_author: Option<(&str, &str)>,
    is_rewritten: bool,
    changes: &[String],
) -> String {
    let mut sentence = format!("policy {} is in force", short_commit(commit));
    if let Some((subject, author)) = subject_and_author {
        sentence += &format!(" (\"{subject}\" by {author})");
    }
    if is_rewritten {
        sentence += ", of a branch whose history was rewritten";
    }
    let changes = changes.join("; ");
    if !changes.is_empty() {
        sentence += &format!("; it changes: {changes}");
    }
    sentence
}

/// A commit is usually identified by its first characters.
fn short_commit(commit: &str) -> &str {
    let is_hash = commit.len() > 12 && commit.bytes().all(|byte| byte.is_ascii_hexdigit());
    if is_hash { &commit[..12] } else { commit }
}

/// The next run of each job that has one.
fn backup_jobs(jobs: &[BackupJob]) -> String {
    let next = |job: &BackupJob| {
        let storage = job.storage.as_deref().unwrap_or("a directory");
        job.next_run.map(|at| format!("{} to {storage} at {at}", job.id))
    };
    let coming: Vec<String> = jobs.iter().filter_map(next).collect();
    if coming.is_empty() {
        "no backup jobs scheduled".to_owned()
    } else {
        format!("next backups: {}", coming.join(", "))
    }
}
