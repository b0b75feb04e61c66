//! Entries as sentences: the row of `words` that reports each of them, and the values it contains.

use std::fmt;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{ModeCode, about, list, phrase, purpose, takes};
use spot_model::WolState;
use spot_model::operation::OperationEvent;
use spot_model::request::Request;
use spot_model::{BackupJob, Hours};

use super::upkeep::{Chore, HostHealth};
use super::{
    BY_HAND, BootCause, Entry, LeaseOrigin, LeaveCause, OffBooking, PausedBy, Sending, StopCause,
    Wants,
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
            | Entry::Blocked { guest: Some(guest), .. }
            | Entry::BlockLifted { guest: Some(guest), .. } => format!("guest {guest}"),
            other => {
                let fields = serde_json::to_value(other).expect("an entry is always JSON");
                let host = fields["host"].as_str().or(fields["to"].as_str());
                host.unwrap_or("spot").to_owned()
            }
        }
    }
}

fn health_seen(host: &spot_model::HostName, health: &HostHealth) -> String {
    let pools = health.pools.iter().map(|(pool, record)| match (record.running, record.scrubbed) {
        (Some((kind, _)), _) => format!("a {kind} of the ZFS pool {pool} is running"),
        (None, Some(at)) => {
            format!("the ZFS pool {pool} was scrubbed on {date}", date = at.strftime("%F"))
        }
        (None, None) => format!("the ZFS pool {pool} shows no scrub"),
    });
    let ends = health.certificates.iter().map(|certificate| certificate.ends).min();
    let ends = ends
        .map(|ends| format!("the certificate is valid until {date}", date = ends.strftime("%F")));
    match health.has_chores() {
        true => format!("on {host}, {facts}", facts = list(pools.chain(ends))),
        false => format!("{host} no longer shows a ZFS pool or a certificate"),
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
            Entry::LeaseOrPause { .. } => lease_granted(self),
            Entry::LeaseEnded { host, why, by: None, .. } => {
                format!("all leases for {host} ended: {why}")
            }
            Entry::LeaseEnded { host, why, by: Some(by), guest, .. } => match guest {
                Some(guest) if by == BY_HAND => {
                    format!("guest {guest} no longer keeps {host} on: {why}")
                }
                Some(guest) => {
                    format!("the request by {by} for guest {guest} on {host} ended: {why}")
                }
                None if by == BY_HAND => {
                    format!("the lease that {host} got when it was switched on has ended: {why}")
                }
                None => format!("the request by {by} for {host} ended: {why}"),
            },
            Entry::DoorCalled { door, caller, .. } => match caller.port {
                Some(port) => format!(
                    "{client} connected to port {port} at the address of {door}",
                    client = caller.client
                ),
                None => format!("{client} sent a request to {door}", client = caller.client),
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
                format!(
                    "{door} ignores {clients} for now, because requests right after a shutdown \
                     may be automatic",
                    clients = spot_messages::list(clients)
                )
            }
            Entry::DoorQuiet { door, host, battery: true, .. } => {
                format!(
                    "{door} no longer keeps {host} on: the UPS is on battery",
                    host = behind("", host.as_ref())
                )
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
            Entry::LinkMade { link } => {
                format!(
                    "a notification has a link that keeps {host} on for another hour, valid until \
                     {until}",
                    host = link.host,
                    until = end(Some(link.expires))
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
                format!(
                    "{by} extended its lease of {host} until {until}",
                    until = end(Some(*until))
                )
            }
            Entry::LeaseBooked { host, lease } => {
                let (from, until) = (end(Some(lease.since)), end(lease.until));
                let because = behind(": ", lease.because.as_ref());
                format!(
                    "{by} booked a lease of {host} from {from} until {until}{because}",
                    by = lease.by
                )
            }
            Entry::BookingEnded { host, by, from, why, .. } => {
                format!(
                    "the booking of {by} for {host} from {from} is over: {why}",
                    from = end(Some(*from))
                )
            }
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
                format!("the pause of {host} by {by} has ended: {why}")
            }
            Entry::ScheduleResumed { host, why, only: Some(_) } => {
                format!("the pause of {host} for its idleness has ended: {why}")
            }
            Entry::ScheduleResumed { host, why, only: None } => {
                format!("the schedule of {host} is no longer paused: {why}")
            }
            Entry::LeaseFollowed { guest, from, to } => {
                format!("the lease of {from} moves with guest {guest} to {to}")
            }
            Entry::GuestAsked { guest, host, until, by, .. } => {
                format!(
                    "{by} needs guest {guest} on {host} until {until}",
                    until = end(Some(*until))
                )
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
            Entry::HostUp { host, how, until, .. } => match (how, until) {
                (BootCause::Woken, _) => format!("{host} booted after spot woke it"),
                (BootCause::Reboot, None) => format!("{host} is back after an interruption"),
                (BootCause::Reboot, Some(_)) => {
                    format!(
                        "{host} is back after an interruption; it now stays on at least until \
                         {until}",
                        until = end(*until)
                    )
                }
                (BootCause::Watchdog, _) => {
                    format!("{host} is back, probably after a reset by its HA watchdog")
                }
                (BootCause::PowerBack, None) => format!("{host} is back after the power outage"),
                (BootCause::PowerBack, Some(_)) => {
                    format!(
                        "{host} is back after the power outage; it now stays on at least until \
                         {until}",
                        until = end(*until)
                    )
                }
                (BootCause::Found, Some(_)) => format!(
                    "{host} was on when spot first looked; it stays on at least until {until}",
                    until = end(*until)
                ),
                (BootCause::ByHand, Some(_)) => {
                    format!(
                        "{host} was switched on manually; it stays on until {until}",
                        until = end(*until)
                    )
                }
                (BootCause::CameBack, Some(_)) => {
                    format!(
                        "{host} came up within 10 min of its power-off; it stays on until {until}",
                        until = end(*until)
                    )
                }
                (BootCause::ByHand | BootCause::CameBack, None) => format!(
                    "{host} was switched on manually, but `enforce` or a later `spot down` \
                     overrides that"
                ),
                (BootCause::Found, None) => format!("{host} booted"),
            },
            Entry::PowerWasOut { from, until } if from < until => {
                format!(
                    "the power failed after {from} and was back by {until}",
                    from = end(Some(*from)),
                    until = end(Some(*until))
                )
            }
            Entry::PowerWasOut { until, .. } => {
                format!("the power was out until {until}", until = end(Some(*until)))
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
                match given_up {
                    true => format!(
                        "{host} stays on although its before_off hooks ran, so these hooks run \
                         next: {hooks}"
                    ),
                    false => format!("{host} is ready, so these hooks run next: {hooks}"),
                }
            }
            Entry::InventorySeen { host, inventory } => {
                let guests = list(inventory.guests.iter().map(|guest| guest.vmid));
                format!(
                    "{host} is standalone and has these guests: {guests}",
                    guests = if guests.is_empty() { "none" } else { &guests }
                )
            }
            Entry::HostAnswered { host, .. } => format!("{host} answers"),
            Entry::HostEquipped { host, equipment } => match &equipment.version {
                Some(version) if !equipment.bridges.is_empty() => {
                    format!(
                        "{host} runs PVE {version}, and has the bridges {bridges}",
                        bridges = list(&equipment.bridges)
                    )
                }
                Some(_) | None => {
                    format!("{host} has the architecture {name}", name = equipment.architecture())
                }
            },
            Entry::HostProcessor { host, processor } => {
                format!("{host} has the processor {processor}", processor = processor.model)
            }
            Entry::HostReady { host, boot_seconds: Some(boot_seconds) } => {
                format!("{host} is ready, {boot_seconds} s after spot began to wake it")
            }
            Entry::HostReady { host, boot_seconds: None } => format!("{host} is ready"),
            Entry::StoragesMissing { host, storages } if storages.is_empty() => {
                format!("all storages of {host} are active again")
            }
            Entry::StoragesMissing { host, storages } => {
                format!(
                    "{host} is on without {storages}; its next wake does not wait for those \
                     storages",
                    storages = list(storages)
                )
            }
            Entry::HostLeft { host, leaving, began, .. } => match leaving {
                LeaveCause::BySpot => format!("{host} is off"),
                LeaveCause::ByOthers => phrase!(JOURNAL, "host_left/others", host),
                LeaveCause::Vanished if began.is_some() => {
                    phrase!(JOURNAL, "host_left/others", host)
                }
                LeaveCause::OnBattery => {
                    format!("{host} was shut down while the UPS was on battery")
                }
                LeaveCause::BeforeFirstLook => {
                    format!("{host} was off when spot began to watch it")
                }
                LeaveCause::Vanished => {
                    format!("{host} was lost: it left the cluster without a shutdown")
                }
            },
            Entry::WakeEstimated { host, policy, boot_seconds, guests, move_seconds, .. } => {
                let takes = takes(*boot_seconds, *guests, *move_seconds);
                format!("{host} wakes in time for policy {policy} ({takes})")
            }
            Entry::WakeServed { host, expected_seconds, took_seconds, .. } => {
                format!(
                    "{host} was ready for its window after {took_seconds} s ({expected_seconds} s \
                     expected)"
                )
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
                format!("{host} is on: {why}", why = cause.sentence)
            }
            Entry::EnergyCounted { used, .. } => {
                let each = used.iter().map(|(host, used)| {
                    format!("{host} {} Wh", used.all().millijoules / 3_600_000)
                });
                format!("energy used: {used}", used = each.collect::<Vec<_>>().join(", "))
            }
            Entry::WakeProven { host, .. } => format!("spot has verified that it can wake {host}"),
            Entry::WakeUnproven { host, why } => format!("{host} may no longer wake: {why}"),
            Entry::WakeCardSeen { host, card, wol } => match wol {
                WolState::Armed => format!("Wake-on-LAN is enabled on card {card} of {host}"),
                WolState::Disarmed => format!("Wake-on-LAN is disabled on card {card} of {host}"),
                WolState::Missing => {
                    format!("no network card of {host} has the MAC address of its policy")
                }
                WolState::Unplugged => format!("card {card} of {host} has no link"),
                WolState::Unshown | WolState::Unsupported => {
                    format!("card {card} of {host} does not support magic packets")
                }
                WolState::Unknown => {
                    format!("card {card} of {host} has the MAC address of its policy")
                }
            },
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
            Entry::WakeFailed { host, attempts } => {
                format!("{host} did not wake (attempt {attempts})")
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
            Entry::GuestInUse { guest, until } => {
                format!(
                    "guest {guest} is in use, and is not stopped while that lasts, until {until} \
                     at the latest",
                    until = end(Some(*until))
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
                        format!("{who} has been idle since {since}", since = end(Some(*since)))
                    }
                    None => format!("{who} is in use"),
                }
            }
            Entry::SleepPostponed { host, guest, is_in_use: true, until, .. } => {
                format!(
                    "{host} stays on while guest {guest} is in use, until {until} at the latest",
                    until = end(Some(*until))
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
                format!("the move of guest {guest} to {to} failed: {why}", why = harm.why)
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
            Entry::GuestStopped { guest, host, how, stays_off: true, .. } => {
                let stopped =
                    if *how == StopCause::Hibernated { "hibernated" } else { "shut down" };
                format!(
                    "guest {guest} {stopped} on {host}; it stays off, because it only ran for a \
                     request"
                )
            }
            Entry::GuestStopped { guest, host, how, not_moved: Some(why), .. } => {
                if *how == StopCause::Hibernated {
                    format!(
                        "guest {guest} hibernated on {host}, because it {why}; it will be started \
                         again"
                    )
                } else {
                    format!(
                        "guest {guest} shut down on {host}, because it {why}; it will be started \
                         again"
                    )
                }
            }
            Entry::GuestStopped { guest, host, how, .. } => match how {
                StopCause::Hibernated => {
                    format!("guest {guest} hibernated on {host}; it will be started again")
                }
                StopCause::ShutDown => {
                    format!("guest {guest} shut down on {host}; it will be started again")
                }
                StopCause::ByPolicy => format!(
                    "guest {guest} shut down on {host}; it runs again when its policy allows"
                ),
                StopCause::Died => format!(
                    "guest {guest} stopped during its migration to {host}; it will be started \
                     again"
                ),
                StopCause::WithHost => {
                    format!("guest {guest} stopped with {host}; it will be started again")
                }
            },
            Entry::GuestRunning { guest, why, host, .. } => {
                let on = behind(" on ", host.as_ref());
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
            Entry::GuestCards { guest, macs, .. } => {
                format!("guest {guest} has the MAC address {macs}", macs = list(macs))
            }
            Entry::ConditionChanged { condition, counts, reading } => {
                let signal = condition.split(' ').next().unwrap_or_default();
                if *counts {
                    format!("{signal} is {reading}: `{condition}` applies from now on")
                } else {
                    format!("{signal} is {reading}: `{condition}` no longer applies")
                }
            }
            Entry::HoursChosen { hours: Hours { policy, from, until, price, .. } } => {
                let (from, until) = (end(Some(*from)), end(Some(*until)));
                match price {
                    Some(price) => format!(
                        "policy {policy} takes the cheapest hours: {from} to {until}, at {price}"
                    ),
                    None => format!(
                        "policy {policy} has no prices, and keeps its hosts on from {from} to \
                         {until}"
                    ),
                }
            }
            Entry::ConfigVersion { version } => {
                format!("corosync.conf has config_version {version}")
            }
            Entry::VotesSeen { votes, .. } => {
                let votes = votes.iter().map(|(host, votes)| format!("{host} {votes}"));
                format!(
                    "votes in corosync.conf: {votes}",
                    votes = votes.collect::<Vec<_>>().join(", ")
                )
            }
            Entry::VotersChosen { hosts, called } => match (hosts.is_empty(), called.is_empty()) {
                (true, _) => "no host has to stay on for its vote".to_owned(),
                (false, true) => format!("kept on for the quorum: {hosts}", hosts = list(hosts)),
                (false, false) => {
                    format!(
                        "kept on for the quorum: {hosts}, to be replaced by {next}",
                        hosts = list(hosts),
                        next = list(called)
                    )
                }
            },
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
                format!(
                    "a backup to {storages} started on {host}",
                    storages = storages.join(" or ")
                )
            }
            Entry::BackupJudged { job, result } => format!("backup job {job} {}", result.summary()),
            Entry::BackupOver { host, how, .. } => format!("the backup on {host} ended: {how}"),
            Entry::PowerOffFailed { host, sentence } => {
                format!("{host} did not power off: {sentence}")
            }
            Entry::PowerOffDeclined { host, declined } => {
                format!(
                    "{host} stays on for now; the next try to switch it off is at {again}",
                    again = format_args!("{:.0}", declined.again)
                )
            }
            Entry::RestInVain { host, why } => format!(
                "{host} stays on, and guests that were stopped for its power-off start again: \
                 {why}"
            ),
            Entry::ClockCorrected { correction } => {
                let length = about(correction.by.unsigned_abs());
                let direction = if correction.by.is_negative() { "back" } else { "forward" };
                format!(
                    "spot has set its time {direction} by {length}; new leases keep their length"
                )
            }
            Entry::ClockStepped { seconds: 0, .. } => "the clock is not synchronised".to_owned(),
            Entry::ClockStepped { seconds, .. } => {
                let length = about(Duration::from_secs(seconds.unsigned_abs()));
                format!("the clock differs from that of the hosts by {length}")
            }
            Entry::ClockSettled => "the clock is right again".to_owned(),
            Entry::OtherInstanceSeen { what, .. } => {
                format!("another program uses spot's API token: {what}")
            }
            Entry::Begun { purpose: what, because, .. } => {
                format!("{what}: {because}", what = purpose(&what.to_string()))
            }
            Entry::Progress { event, .. } => return event.fmt(f),
            Entry::Blocked { code, sentence, .. } if code.is_limit() => {
                format!("a limit of this cluster: {sentence}")
            }
            Entry::Blocked { sentence, for_seconds: Some(seconds), .. } => {
                format!("blocked for {hours} h: {sentence}", hours = seconds / 3600)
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
                let by = subject.as_ref().zip(author.as_ref());
                let by = by.map(|(subject, by)| format!(" (\"{subject}\" by {by})"));
                let rewritten =
                    if *rewritten { ", of a branch whose history was rewritten" } else { "" };
                let changes = Some(changes.join("; ")).filter(|changes| !changes.is_empty());
                let changes = behind("; it changes: ", changes);
                let (commit, by) = (short(commit), by.unwrap_or_default());
                format!("policy {commit} is in force{by}{rewritten}{changes}")
            }
            Entry::ConfigReloaded { changes } => {
                format!(
                    "spot.yaml was reloaded; it changes: {changes}",
                    changes = changes.join(", ")
                )
            }
            Entry::PolicyRefused { sentence } => format!("policy refused: {sentence}"),
            Entry::PoliciesUnreached { sentence } => {
                format!("{sentence}; the policy in force stays")
            }
            Entry::PoliciesReached => "the policies can be fetched again".to_owned(),
        })
    }
}

/// An end, in whole seconds.
fn end(until: Option<Timestamp>) -> String {
    until.map_or("its next window opens".into(), |until| format!("{until:.0}"))
}

fn behind(before: &str, text: Option<impl fmt::Display>) -> String {
    text.map_or(String::new(), |text| format!("{before}{text}"))
}

fn lease_granted(granted: &Entry) -> String {
    let Entry::LeaseOrPause {
        host, wants, until, because, by, guest, origin, opens, longer, ..
    } = granted
    else {
        return String::new();
    };
    let has_end = until.or(*opens).is_some() || because.is_some();
    let until = match (wants, because) {
        // An earlier version kept the opening of the next window here.
        (Wants::Off, Some(opens)) => opens.clone(),
        (Wants::Off | Wants::On, _) => end(until.or(*opens)),
    };
    let with = behind(" for guest ", guest.as_ref());
    match (wants, origin, guest) {
        (Wants::Off, _, _) if PausedBy::from(by.clone()) == PausedBy::Idleness => {
            format!("{host} is idle; its schedule is paused until {until}")
        }
        (Wants::Off, _, _) if has_end => format!("{by} switches {host} off until {until}"),
        (Wants::Off, _, _) => format!("{by} switches {host} off"),
        (Wants::On, LeaseOrigin::Knock, Some(guest)) => {
            let because = because.as_ref().map_or(String::new(), |name| format!(" ({name})"));
            format!(
                "{by} sent a magic packet for guest {guest}{because}; {host} stays on until \
                 {until}"
            )
        }
        (Wants::On, LeaseOrigin::Knock, None) => {
            format!("{by} sent a magic packet for {host}; it stays on until {until}")
        }
        (Wants::On, LeaseOrigin::Start, Some(guest)) => {
            format!("guest {guest} keeps {host} on, until {until} at the latest")
        }
        (Wants::On, LeaseOrigin::Door, _) => format!("{by} is in use and keeps {host} on{with}"),
        (Wants::On, origin, _) if origin.is_manual() => match because {
            Some(guest) => format!("guest {guest} is in use; {host} stays on until {until}"),
            None => format!(
                "{host} gets back the lease that it got when it was switched on, until {until}"
            ),
        },
        (Wants::On, _, _) => {
            let because = behind(": ", because.as_ref());
            match longer {
                Some(longer) => format!(
                    "{by} needs {host} until {until}{with}{because}; an earlier lease of {by} keeps it on until {longer:.0}"
                ),
                None => format!("{by} keeps {host} on until {until}{with}{because}"),
            }
        }
    }
}

/// A commit is usually identified by its first characters.
fn short(commit: &str) -> &str {
    let hash = commit.len() > 12 && commit.bytes().all(|byte| byte.is_ascii_hexdigit());
    if hash { &commit[..12] } else { commit }
}

/// The next run of each job that has one.
fn backup_jobs(jobs: &[BackupJob]) -> String {
    let next = |job: &BackupJob| {
        let storage = job.storage.as_deref().unwrap_or("a folder");
        job.next_run.map(|at| format!("{} to {storage} at {at}", job.id))
    };
    match jobs.iter().filter_map(next).collect::<Vec<_>>().as_slice() {
        [] => "no backup jobs scheduled".to_owned(),
        coming => format!("next backups: {jobs}", jobs = coming.join(", ")),
    }
}
