//! What a door answers: whether its guest or host is on, and how far the start is.
//!
//! Proxies show the page under the address of another service, so it loads no other file.

use std::time::Duration;

use maud::{DOCTYPE, Markup, PreEscaped, html};
use spot_messages::ModeCode;
use spot_planner::status::{DoorState, DoorView, HostView, Reopening, about, escaped};

use super::doors::DoorOutcome;
use super::page::PageContext;
use super::under_way::stage;

const STYLE: &str = concat!(include_str!("page/theme.css"), include_str!("page/door.css"));
const ICON: &str = include_str!("page/icon.svg");

/// How full the bar is, in percent, when the start has begun, when the host is ready, and when the
/// guest runs. The boot takes most of the time.
const BEGUN: u64 = 5;
const HOST_READY: u64 = 85;
const GUEST_RUNS: u64 = 95;

pub(super) struct DoorPage<'a> {
    ctx: &'a PageContext<'a>,
    /// What the visitor waits for.
    name: String,
    outcome: &'a DoorOutcome,
}

/// A heading, and what is known about the door.
struct Wording {
    title: String,
    detail: String,
}

impl<'a> DoorPage<'a> {
    pub fn new(ctx: &'a PageContext<'a>, outcome: &'a DoorOutcome) -> DoorPage<'a> {
        let name = outcome.view.as_ref().map(|door| name_of(ctx, door)).unwrap_or_default();
        DoorPage { ctx, name, outcome }
    }

    /// The words of the page in one line, for scripts.
    pub fn text(&self) -> String {
        let Wording { title, detail } = self.wording();
        let detail = match &self.outcome.probe_failure {
            Some(failure) => format!("{detail}: {failure}"),
            None => detail,
        };
        format!("{title}: {}\n", self.ctx.localise(&detail))
    }

    /// `start_anyway` is the address of the owner's link for a refused door.
    pub fn html(&self, reloads_after: Option<u64>, start_anyway: Option<String>) -> Markup {
        let Wording { title, detail } = self.wording();
        let title = self.ctx.title(&title);
        let door = self.outcome.view.as_ref();
        let is_ready = reloads_after.is_none() && door.is_some_and(is_open);

        html! {
            (DOCTYPE)
            html lang="en" {
                head {
                    meta charset="utf-8";
                    meta name="viewport" content="width=device-width, initial-scale=1";
                    meta name="color-scheme" content="light dark";
                    @if let Some(seconds) = reloads_after { meta http-equiv="refresh" content=(seconds); }
                    title { (title) }
                    style { (PreEscaped(STYLE)) }
                }
                body { main.card.ready[is_ready] {
                    p.brand { span aria-hidden="true" { (PreEscaped(ICON)) } "spot" }
                    h1 { (title) }
                    p { (self.ctx.sentence(&detail)) }
                    @if let Some(door) = door { (self.progress(door, is_ready)) }
                    @if let Some(address) = start_anyway {
                        // The address of this page may contain the door's token.
                        p.small {
                            "For the owner: " a href=(address) rel="noreferrer" { "Start anyway" }
                            " (needs the password)"
                        }
                    }
                    @if reloads_after.is_some() { p.small { "This page reloads automatically." } }
                    @if is_ready { p.small { "You can close this page." } }
                } }
            }
        }
    }

    /// The words for a visitor, who need not know `spot`, and is not told what other people did.
    fn wording(&self) -> Wording {
        let name = &self.name;
        let Some(door) = &self.outcome.view else {
            let detail = "it has only just started".into();
            return Wording { title: "waiting for spot".into(), detail };
        };

        let waiting = |detail: String| Wording { title: format!("waiting for {name}"), detail };
        if self.outcome.probe_failure.is_some() {
            return waiting("it runs, but its service is not responding yet".into());
        }

        match door.state {
            DoorState::Open => {
                let host = door.host.as_ref().map(|host| format!(" on {host}")).unwrap_or_default();
                let detail = format!("it runs{host}; its service may still be starting");
                Wording { title: format!("{name} is on"), detail }
            }
            DoorState::Refused => {
                let detail = match door.reopens {
                    Some(Reopening::At(end)) => format!("it is unavailable until {end:.0}"),
                    Some(Reopening::AfterSilence) => format!(
                        "try again in {}. Trying sooner starts that wait again",
                        about(Duration::from_secs(door.idle_seconds))
                    ),
                    None => "it is unavailable at the moment".to_owned(),
                };
                Wording { title: format!("{name} is off"), detail }
            }
            DoorState::Opening | DoorState::Closed if self.is_dry_run() => {
                waiting("it is off, and spot does not start it in a dry run".into())
            }
            // The service has yet to judge this request, and may refuse it.
            DoorState::Closed => {
                waiting("it is off, and spot is checking whether it may be started".into())
            }
            DoorState::Opening => {
                let left = about(Duration::from_secs(door.ready_in_seconds));
                let detail = match door.ready_in_seconds {
                    _ if door.why.is_some() => "this may take longer than usual".to_owned(),
                    0 => "it should be ready in a moment".to_owned(),
                    _ => format!("it should be ready in about {left}"),
                };
                Wording { title: format!("{name} is starting"), detail }
            }
        }
    }

    fn is_dry_run(&self) -> bool {
        self.ctx.status().mode != ModeCode::Act
    }

    /// A bar and the stages of the start; nothing if no start is to be expected.
    fn progress(&self, door: &DoorView, is_ready: bool) -> Markup {
        let stays_off_in_dry_run = self.is_dry_run() && !is_open(door);
        if door.state == DoorState::Refused || stays_off_in_dry_run {
            return Markup::default();
        }

        let host =
            self.ctx.status().hosts.iter().find(|host| door.host.as_ref() == Some(&host.name));
        let is_host_ready = is_open(door) || host.is_some_and(|host| host.ready.is_some());
        let percent = if is_ready {
            100
        } else if is_open(door) {
            GUEST_RUNS
        } else if is_host_ready {
            HOST_READY
        } else {
            host.map_or(BEGUN, |host| self.boot_progress(door, host))
        };

        html! {
            progress value=(percent) max="100" aria-label={ "Starting " (self.name) } {}
            ol.stages {
                @if let Some(host) = &door.host {
                    (stage(is_host_ready, &format!("Turn on {}", escaped(host.as_str()))))
                }
                @if door.guest.is_some() { (stage(is_open(door), &format!("Start {}", self.name))) }
                @if is_open(door) && !is_ready { (stage(false, "Wait for its service")) }
            }
        }
    }

    fn boot_progress(&self, door: &DoorView, host: &HostView) -> u64 {
        let Some(wake) = &host.wake else { return BEGUN };
        let elapsed = self.ctx.status().at.duration_since(wake.since).as_secs().unsigned_abs();
        BEGUN + (HOST_READY - BEGUN) * elapsed / (elapsed + door.ready_in_seconds).max(1)
    }
}

/// The name of the door's guest, or else of the door.
///
/// PVE tells the name of a guest only while its host is on, so `spot` may learn it during the first
/// visit. Until then it is called "the guest": with the name of the door in its place, the page
/// would seem to switch to something else half-way.
pub(super) fn name_of(ctx: &PageContext<'_>, door: &DoorView) -> String {
    let Some(vmid) = door.guest else { return escaped(&door.name) };
    let name = ctx
        .status()
        .guests
        .iter()
        .chain(&ctx.published.stopped)
        .find(|guest| guest.vmid == vmid)
        .and_then(|guest| guest.name.as_deref());
    escaped(name.unwrap_or("the guest"))
}

fn is_open(door: &DoorView) -> bool {
    door.state == DoorState::Open
}
