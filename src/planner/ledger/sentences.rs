//! Entries as sentences: the row of `words` that reports each of them, and the values it contains.

use std::fmt;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{ModeCode, about, entry, list, phrase, purpose, takes};
use spot_model::WolState;
use spot_model::request::Request;
use spot_model::undertaking::UndertakingEvent;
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
            | Entry::Progress { event: UndertakingEvent::Intended { request, .. }, .. } => {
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
        (Some((kind, _)), _) => entry!("health_seen/running", kind, pool),
        (None, Some(at)) => entry!("health_seen/scrubbed", pool, date = at.strftime("%F")),
        (None, None) => entry!("health_seen/pool", pool),
    });
    let ends = health.certificates.iter().map(|certificate| certificate.ends).min();
    let ends = ends.map(|ends| entry!("health_seen/certificate", date = ends.strftime("%F")));
    match health.has_chores() {
        true => entry!("health_seen", host, facts = list(pools.chain(ends))),
        false => entry!("health_seen/nothing", host),
    }
}

impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&match self {
            Entry::Started { version, mode, .. } if *mode != ModeCode::Act => {
                entry!("started/dry", version)
            }
            Entry::Started { version, .. } => entry!("started", version),
            Entry::Stopped => entry!("stopped"),
            Entry::LeaseOrPause { .. } => lease_granted(self),
            Entry::LeaseEnded { host, why, by: None, .. } => entry!("lease_ended/all", host, why),
            Entry::LeaseEnded { host, why, by: Some(by), guest, .. } => match guest {
                Some(guest) if by == BY_HAND => entry!("lease_ended/guest", guest, host, why),
                Some(guest) => entry!("lease_ended/for_guest", by, guest, host, why),
                None if by == BY_HAND => entry!("lease_ended/by_hand", host, why),
                None => entry!("lease_ended", by, host, why),
            },
            Entry::DoorCalled { door, caller, .. } => match caller.port {
                Some(port) => entry!("door_called/port", client = caller.client, port, door),
                None => entry!("door_called", client = caller.client, door),
            },
            Entry::DoorUnanswered { door, address } => match address {
                Some(address) => entry!("door_unanswered", door, address),
                None => entry!("door_unanswered/over", door),
            },
            Entry::DoorReconnecting { door, clients } if clients.is_empty() => {
                entry!("door_reconnecting/none", door)
            }
            Entry::DoorReconnecting { door, clients } => {
                entry!("door_reconnecting", door, clients = spot_messages::list(clients))
            }
            Entry::DoorQuiet { door, host, battery: true, .. } => {
                entry!("door_quiet/battery", door, host = behind("", host.as_ref()))
            }
            Entry::DoorQuiet { door, seconds: None, .. } => entry!("door_quiet/gone", door),
            Entry::DoorQuiet { door, seconds: Some(seconds), host, .. } => {
                let idle = about(Duration::from_secs(*seconds));
                match host {
                    Some(host) => entry!("door_quiet", door, idle, host),
                    None => entry!("door_quiet/open", door, idle),
                }
            }
            Entry::LinkMade { link } => {
                entry!("link_made", host = link.host, until = end(Some(link.expires)))
            }
            Entry::LinkUsed { host, .. } => entry!("link_used", host),
            Entry::RebootExpected { host, by } => {
                format!("{by} runs a program that may reboot {host}")
            }
            Entry::RebootNoLongerExpected { host } => {
                format!("spot no longer expects a program to reboot {host}")
            }
            Entry::LeaseExtended { host, by, until, .. } => {
                entry!("lease_extended", by, host, until = end(Some(*until)))
            }
            Entry::LeaseBooked { host, lease } => {
                let (from, until) = (end(Some(lease.since)), end(lease.until));
                let because = behind(": ", lease.because.as_ref());
                entry!("lease_booked", by = lease.by, host, from, until, because)
            }
            Entry::BookingEnded { host, by, from, why, .. } => {
                entry!("booking_ended", by, host, from = end(Some(*from)), why)
            }
            Entry::ShutdownEnded { host, why } => {
                format!("the manual shutdown of {host} no longer keeps it off: {why}")
            }
            Entry::OffBooked { host, booking: OffBooking { by, from, until } } => {
                format!("{by} booked {host} to be off from {from:.0} until {until:.0}")
            }
            Entry::OffBookingEnded { host, booking: OffBooking { from, .. }, why } => {
                format!("{host} is no longer booked to be off from {from:.0}: {why}")
            }
            Entry::GuestStopRequested { guest, by, .. } => {
                format!("{by} asked spot to shut down guest {guest}")
            }
            Entry::ScheduleResumed { host, why } => entry!("schedule_resumed", host, why),
            Entry::LeaseFollowed { guest, from, to } => entry!("lease_followed", from, guest, to),
            Entry::GuestAsked { guest, host, until, by, .. } => {
                entry!("guest_asked", by, guest, host, until = end(Some(*until)))
            }
            Entry::GuestAskOver { guest, why } => entry!("guest_ask_over", guest, why),
            Entry::DrainRequested { host, by } => entry!("emptying_asked", by, host),
            Entry::DrainReleased { host, by } => entry!("emptying_released", by, host),
            Entry::Frozen { host, by, .. } => entry!("frozen", by, host),
            Entry::Unfrozen { host, by } => entry!("thawed", by, host),
            Entry::TestWakeRequested { host, by } => entry!("proof_asked", by, host),
            Entry::TestWakeEnded { host, why } => entry!("proof_ended", host, why),
            Entry::HostJoined { host, first_look: true, .. } => entry!("host_came/first", host),
            Entry::HostJoined { host, same_boot: true, .. } => entry!("host_came/again", host),
            Entry::HostJoined { host, .. } => entry!("host_came", host),
            Entry::HostUp { host, how, until, .. } => match (how, until) {
                (BootCause::Woken, _) => entry!("host_up/called", host),
                (BootCause::Reboot, None) => entry!("host_up/break", host),
                (BootCause::Reboot, Some(_)) => {
                    entry!("host_up/break/lease", host, until = end(*until))
                }
                (BootCause::Watchdog, _) => entry!("host_up/watchdog", host),
                (BootCause::PowerBack, None) => entry!("host_up/power_back", host),
                (BootCause::PowerBack, Some(_)) => {
                    entry!("host_up/power_back/lease", host, until = end(*until))
                }
                (BootCause::Found, Some(_)) => entry!("host_up/found", host, until = end(*until)),
                (BootCause::ByHand, Some(_)) => {
                    entry!("host_up/by_hand", host, until = end(*until))
                }
                (BootCause::CameBack, Some(_)) => {
                    entry!("host_up/came_back", host, until = end(*until))
                }
                (BootCause::ByHand | BootCause::CameBack, None) => entry!("host_up/enforced", host),
                (BootCause::Found, None) => entry!("host_up/always_on", host),
            },
            Entry::PowerWasOut { from, until } if from < until => {
                entry!("power_was_out", from = end(Some(*from)), until = end(Some(*until)))
            }
            Entry::PowerWasOut { until, .. } => {
                entry!("power_was_out/unseen", until = end(Some(*until)))
            }
            Entry::HookStarted { host, hook, point, .. } => {
                entry!("hook_started", host, hook, point)
            }
            Entry::HookEnded { host, hook, failure: None } => entry!("hook_ended", host, hook),
            Entry::HookEnded { host, hook, failure: Some(why) } => {
                entry!("hook_ended/failed", host, hook, why)
            }
            Entry::HooksDue { host, hooks, given_up } => {
                let hooks = if hooks.is_empty() { "none".to_owned() } else { list(hooks) };
                match given_up {
                    true => entry!("hooks_due/given_up", host, hooks),
                    false => entry!("hooks_due", host, hooks),
                }
            }
            Entry::InventorySeen { host, inventory } => {
                let guests = list(inventory.guests.iter().map(|guest| guest.vmid));
                entry!("inventory", host, guests = if guests.is_empty() { "none" } else { &guests })
            }
            Entry::HostAnswered { host, .. } => entry!("host_answered", host),
            Entry::HostEquipped { host, equipment } => match &equipment.version {
                Some(version) if !equipment.bridges.is_empty() => {
                    entry!("host_equipped", host, version, bridges = list(&equipment.bridges))
                }
                Some(_) | None => {
                    entry!("host_equipped/architecture", host, name = equipment.architecture())
                }
            },
            Entry::HostProcessor { host, processor } => {
                entry!("host_processor", host, processor = processor.model)
            }
            Entry::HostReady { host, boot_seconds: Some(boot_seconds) } => {
                entry!("host_ready/boot", host, boot_seconds)
            }
            Entry::HostReady { host, boot_seconds: None } => entry!("host_ready", host),
            Entry::StoragesMissing { host, storages } if storages.is_empty() => {
                entry!("storages_missing/none", host)
            }
            Entry::StoragesMissing { host, storages } => {
                entry!("storages_missing", host, storages = list(storages))
            }
            Entry::HostLeft { host, leaving, began, .. } => match leaving {
                LeaveCause::BySpot => entry!("host_left/ours", host),
                LeaveCause::ByOthers => entry!("host_left/others", host),
                LeaveCause::Vanished if began.is_some() => entry!("host_left/others", host),
                LeaveCause::OnBattery => entry!("host_left/on_battery", host),
                LeaveCause::BeforeFirstLook => entry!("host_left/before_first_look", host),
                LeaveCause::Vanished => entry!("host_left/vanished", host),
            },
            Entry::WakeEstimated { host, policy, boot_seconds, guests, move_seconds, .. } => {
                let takes = takes(*boot_seconds, *guests, *move_seconds);
                entry!("wake_estimated", host, policy, takes)
            }
            Entry::WakeServed { host, expected_seconds, took_seconds, .. } => {
                entry!("wake_served", host, took_seconds, expected_seconds)
            }
            Entry::StartupMeasured { host, seconds } => {
                format!("PVE took {seconds} s for the \"Start at boot\" guests of {host}")
            }
            Entry::PoolNeeds { host } => entry!("pool_needs", host),
            Entry::PoolSpares { host, .. } => entry!("pool_spares", host),
            Entry::HostWanted { host, because, .. } => entry!("host_wanted", host, because),
            Entry::SocketRestored { host, way } => phrase!(MACHINES, "way/restored", host, way),
            Entry::WayTried { host, way, woke: true } => phrase!(MACHINES, "way/woke", host, way),
            Entry::WayTried { host, way, woke: false } => {
                phrase!(MACHINES, "way/failed", host, way)
            }
            Entry::OnFor { host, cause, .. } => phrase!(WEEK, "entry", host, why = cause.sentence),
            Entry::EnergyCounted { used, .. } => {
                let each = used.iter().map(|(host, used)| {
                    format!("{host} {} Wh", used.all().millijoules / 3_600_000)
                });
                phrase!(MACHINES, "energy/counted", used = each.collect::<Vec<_>>().join(", "))
            }
            Entry::WakeProven { host, .. } => entry!("wake_proven", host),
            Entry::WakeUnproven { host, why } => entry!("wake_unproven", host, why),
            Entry::WakeCardSeen { host, card, wol } => match wol {
                WolState::Armed => entry!("wake_card_seen/armed", host, card),
                WolState::Disarmed => entry!("wake_card_seen/disarmed", host, card),
                WolState::Missing => entry!("wake_card_seen/missing", host),
                WolState::Unplugged => entry!("wake_card_seen/unplugged", host, card),
                WolState::Unshown | WolState::Unsupported => {
                    entry!("wake_card_seen/unsupported", host, card)
                }
                WolState::Unknown => entry!("wake_card_seen/unknown", host, card),
            },
            Entry::HealthSeen { host, health } => health_seen(host, health),
            Entry::UpkeepTried { host, chore: Chore::Scrub, .. } => {
                entry!("upkeep_tried/scrub", host)
            }
            Entry::UpkeepTried { host, chore: Chore::Renewal, .. } => {
                entry!("upkeep_tried/renewal", host)
            }
            Entry::WakeVouched { host, .. } => entry!("wake_vouched", host),
            Entry::WakeFailed { host, attempts } => entry!("wake_failed", host, attempts),
            Entry::GuestMoved { guest, from, to, .. } => entry!("guest_moved", guest, from, to),
            Entry::GuestSurvived { guest, host } => entry!("guest_survived", guest, host),
            Entry::GuestStartedLate { guest, host, .. } => {
                entry!("guest_started_late", guest, host)
            }
            Entry::GuestInUse { guest, until } => {
                entry!("guest_in_use", guest, until = end(Some(*until)))
            }
            Entry::SendingChanged { guest, sending } => match sending {
                Some(Sending::Alone(_)) => entry!("sending_changed/alone", guest),
                Some(Sending::Constant) => entry!("sending_changed/constant", guest),
                None => entry!("sending_changed", guest),
            },
            Entry::UseChanged { host, guest, quiet_since } => {
                let who = guest.map_or_else(|| host.to_string(), |guest| format!("guest {guest}"));
                match quiet_since {
                    Some(since) => entry!("use_changed/quiet", who, since = end(Some(*since))),
                    None => entry!("use_changed", who),
                }
            }
            Entry::SleepPostponed { host, guest, is_in_use: true, until, .. } => {
                entry!("sleep_postponed", host, guest, until = end(Some(*until)))
            }
            Entry::SleepPostponed { host, is_in_use: false, .. } => {
                entry!("sleep_postponed/may", host)
            }
            Entry::PostponementEnded { host, stays_on: true } => {
                entry!("postponement_ended/stays", host)
            }
            Entry::PostponementEnded { host, stays_on: false } => {
                entry!("postponement_ended", host)
            }
            Entry::GuestStartFailed { guest, host, why } => {
                entry!("guest_start_failed", guest, host, why)
            }
            Entry::GuestHarmed { guest, to, harm } => {
                entry!("guest_harmed", guest, to, why = harm.why)
            }
            Entry::GuestHarmDropped { guest, to } => entry!("guest_harm_dropped", guest, to),
            Entry::GuestLeftPaused { guest, host } => entry!("guest_left_paused", guest, host),
            Entry::GuestMovedAway { guest, from, to } => {
                entry!("guest_moved_away", guest, from, to)
            }
            Entry::GuestNotMoved { guest, why } => entry!("guest_not_moved", guest, why),
            Entry::HostFenced { host, guest } => entry!("host_fenced", host, guest),
            Entry::GuestNameDecided { guest, means: Some(other) } => {
                entry!("guest_name_decided/other", guest, other)
            }
            Entry::GuestNameDecided { guest, means: None } => entry!("guest_name_decided", guest),
            Entry::GuestStopped { guest, host, how, not_moved: Some(why), .. } => {
                if *how == StopCause::Hibernated {
                    entry!("guest_parked/hibernated/why", guest, host, why)
                } else {
                    entry!("guest_parked/shut_down/why", guest, host, why)
                }
            }
            Entry::GuestStopped { guest, host, how, .. } => match how {
                StopCause::Hibernated => entry!("guest_parked/hibernated", guest, host),
                StopCause::ShutDown => entry!("guest_parked/shut_down", guest, host),
                StopCause::ByPolicy => entry!("guest_parked/by_policy", guest, host),
                StopCause::Died => entry!("guest_parked/died", guest, host),
                StopCause::WithHost => entry!("guest_parked/with_host", guest, host),
            },
            Entry::GuestRunning { guest, why, host, .. } => {
                let on = behind(" on ", host.as_ref());
                match why.as_str() {
                    "" => entry!("guest_back", guest, on),
                    why => entry!("guest_back/why", guest, on, why),
                }
            }
            Entry::GuestLeftAlone { guest, why } => entry!("guest_left_alone", guest, why),
            Entry::GuestGone { guest } => entry!("guest_gone", guest),
            Entry::GuestUnlisted { guest } => entry!("guest_unlisted", guest),
            Entry::GuestKnown { guest, name: Some(name), .. } => {
                entry!("guest_known", guest, name)
            }
            Entry::GuestKnown { guest, name: None, .. } => entry!("guest_known/none", guest),
            Entry::GuestCards { guest, macs, .. } => {
                entry!("guest_cards", guest, macs = list(macs))
            }
            Entry::ConditionChanged { condition, counts, reading } => {
                let signal = condition.split(' ').next().unwrap_or_default();
                if *counts {
                    entry!("signal_turned", signal, reading, condition)
                } else {
                    entry!("signal_turned/over", signal, reading, condition)
                }
            }
            Entry::HoursChosen { hours: Hours { policy, from, until, price, .. } } => {
                let (from, until) = (end(Some(*from)), end(Some(*until)));
                match price {
                    Some(price) => entry!("hours_chosen", policy, from, until, price),
                    None => entry!("hours_chosen/unpriced", policy, from, until),
                }
            }
            Entry::ConfigVersion { version } => entry!("config_version", version),
            Entry::VotesSeen { votes, .. } => {
                let votes = votes.iter().map(|(host, votes)| format!("{host} {votes}"));
                entry!("votes_seen", votes = votes.collect::<Vec<_>>().join(", "))
            }
            Entry::VotersChosen { hosts, called } => match (hosts.is_empty(), called.is_empty()) {
                (true, _) => entry!("voters_chosen/none"),
                (false, true) => entry!("voters_chosen", hosts = list(hosts)),
                (false, false) => {
                    entry!("voters_chosen/next", hosts = list(hosts), next = list(called))
                }
            },
            Entry::DeviceSeen { votes: 0, .. } => entry!("device_seen/none"),
            Entry::DeviceSeen { votes, cast, .. } => {
                let votes = spot_model::quorum::votes(*votes);
                if *cast {
                    entry!("device_seen/casts", votes)
                } else {
                    entry!("device_seen/silent", votes)
                }
            }
            Entry::BackupJobs { jobs } => backup_jobs(jobs),
            Entry::BackupBegan { host, storages, .. } => {
                let storages: Vec<&str> = storages.iter().map(String::as_str).collect();
                entry!("backup_began", storages = storages.join(" or "), host)
            }
            Entry::BackupJudged { job, result } => format!("backup job {job} {}", result.summary()),
            Entry::BackupOver { host, how, .. } => entry!("backup_over", host, how),
            Entry::PowerOffFailed { host, sentence } => entry!("stop_failed", host, sentence),
            Entry::PowerOffDeclined { host, declined } => {
                entry!("sleep_declined", host, again = format!("{:.0}", declined.again))
            }
            Entry::RestInVain { host, why } => entry!("rest_in_vain", host, why),
            Entry::ClockCorrected { correction } => {
                let length = about(correction.by.unsigned_abs());
                let direction = if correction.by.is_negative() { "back" } else { "forward" };
                entry!("clock_corrected", direction, length)
            }
            Entry::ClockStepped { seconds: 0, .. } => entry!("clock_stepped/unsynchronised"),
            Entry::ClockStepped { seconds, .. } => {
                let length = about(Duration::from_secs(seconds.unsigned_abs()));
                entry!("clock_stepped", length)
            }
            Entry::ClockSettled => entry!("clock_settled"),
            Entry::OtherInstanceSeen { what, .. } => entry!("stranger_seen", what),
            Entry::Begun { purpose: what, because, .. } => {
                entry!("begun", what = purpose(&what.to_string()), because)
            }
            Entry::Progress { event, .. } => return event.fmt(f),
            Entry::Blocked { code, sentence, .. } if code.is_limit() => entry!("limit", sentence),
            Entry::Blocked { sentence, for_seconds: Some(seconds), .. } => {
                entry!("held/long", hours = seconds / 3600, sentence)
            }
            Entry::Blocked { sentence, .. } => entry!("held", sentence),
            Entry::BlockLifted { sentence, .. } => entry!("hold_lifted", sentence),
            Entry::Refused { request: Request::PowerOff { host }, sentence, .. } => {
                entry!("refused/power_off", host, sentence)
            }
            Entry::Refused { request, sentence, .. } => entry!("refused", request, sentence),
            Entry::PolicyApplied { commit, author, subject, rewritten, changes, .. } => {
                let by = subject.as_ref().zip(author.as_ref());
                let by = by.map(|(subject, by)| format!(" (\"{subject}\" by {by})"));
                let rewritten =
                    if *rewritten { ", of a branch whose history was rewritten" } else { "" };
                let changes = Some(changes.join("; ")).filter(|changes| !changes.is_empty());
                let changes = behind("; it changes: ", changes);
                let (commit, by) = (short(commit), by.unwrap_or_default());
                entry!("policy_taken", commit, by, rewritten, changes)
            }
            Entry::ConfigReloaded { changes } => {
                entry!("config_reloaded", changes = changes.join(", "))
            }
            Entry::PolicyRefused { sentence } => entry!("policy_refused", sentence),
            Entry::PoliciesUnreached { sentence } => entry!("policies_unreached", sentence),
            Entry::PoliciesReached => entry!("policies_reached"),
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
    let Entry::LeaseOrPause { host, wants, until, because, by, guest, origin, opens, .. } = granted
    else {
        return String::new();
    };
    let until = match (wants, because) {
        // An earlier version kept the opening of the next window here.
        (Wants::Off, Some(opens)) => opens.clone(),
        (Wants::Off | Wants::On, _) => end(until.or(*opens)),
    };
    let with = behind(" for guest ", guest.as_ref());
    match (wants, origin, guest) {
        (Wants::Off, _, _) if PausedBy::from(by.clone()) == PausedBy::Idleness => {
            entry!("lease_granted/idle", host, until)
        }
        (Wants::Off, _, _) => entry!("lease_granted/rest", by, host, until),
        (Wants::On, LeaseOrigin::Knock, Some(guest)) => {
            let because = because.as_ref().map_or(String::new(), |name| format!(" ({name})"));
            entry!("lease_granted/knock_guest", by, guest, because, host, until)
        }
        (Wants::On, LeaseOrigin::Knock, None) => entry!("lease_granted/knock", by, host, until),
        (Wants::On, LeaseOrigin::Start, Some(guest)) => {
            entry!("lease_granted/start", guest, host, until)
        }
        (Wants::On, LeaseOrigin::Door, _) => entry!("lease_granted/door", by, host, for = with),
        (Wants::On, origin, _) if origin.is_manual() => match because {
            Some(guest) => entry!("lease_granted/at_work", because = guest, host, until),
            None => entry!("lease_granted/again", host, until),
        },
        (Wants::On, _, _) => {
            let because = behind(": ", because.as_ref());
            entry!("lease_granted", by, host, until, for = with, because)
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
        [] => entry!("backup_jobs/none"),
        coming => entry!("backup_jobs", jobs = coming.join(", ")),
    }
}
