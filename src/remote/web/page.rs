//! The layout of every page: header, navigation, footer; and pages that consist of one sentence.

use std::sync::Arc;

use axum::http::{HeaderMap, StatusCode};
use axum::response::{Html, IntoResponse, Response};
use jiff::Timestamp;
use maud::{DOCTYPE, Markup, html};
use spot_io::address::Address;
use spot_messages::{BlockCode, SuggestedCommand, Text, Verb, web_user, with_capital};
use spot_model::{HostName, Vmid};
use spot_planner::status::{
    BlockView, GuestNames, HostView, LocalClock, Problem, Published, Purpose, Status, escaped,
    guest_names,
};
use spot_service::problems::host_fault;

use super::auth::Session;
pub(super) use super::buttons::encoded;
use super::prose::{capitalised, full_stop, user_name, with_code, with_names_of_buttons};
use super::{Web, buttons};

/// With more hosts than this, cards are smaller, and blocks are grouped by kind.
pub(super) const CARDS: usize = 8;

/// The context for rendering a page: its data, the user and the time zone.
pub(super) struct PageContext<'a> {
    pub web: &'a Web,
    pub published: Arc<Published>,
    pub session: Option<Session>,
    pub local: LocalClock,
    names: GuestNames,
}

impl<'a> PageContext<'a> {
    pub(super) fn new(web: &'a Web, headers: &HeaderMap) -> PageContext<'a> {
        let published = web.published();
        let zone = published
            .policy
            .as_ref()
            .and_then(|policy| policy.zone())
            .unwrap_or(&web.state.settings.zone)
            .clone();
        let local = LocalClock { now: published.status.at, zone };
        let guests = published.status.guests.iter().chain(&published.stopped);
        let names = guest_names(guests.map(|guest| (guest.vmid, guest.name.as_deref())));
        PageContext { web, session: web.session(headers), published, local, names }
    }

    pub(super) fn status(&self) -> &Status {
        &self.published.status
    }

    /// Where a host stands in every list: the order is that of the status, as in `spot status`.
    pub(super) fn place_of(&self, host: &HostName) -> usize {
        let hosts = &self.status().hosts;
        hosts.iter().position(|known| known.name == *host).unwrap_or(hosts.len())
    }

    /// What is wrong beside the listed problems; `/ok` says the same.
    pub(super) fn unlisted_faults(&self) -> Vec<String> {
        self.web.state.health.unlisted_faults(self.status())
    }

    /// What is wrong with this host; `/ok/HOST` says the same.
    pub(super) fn fault(&self, host: &HostView) -> Option<String> {
        host_fault(host, self.status())
    }

    /// Whether the block is shown in red. The loss of a host is a fault by its state.
    pub(super) fn is_fault(&self, block: &BlockView) -> bool {
        let is_its_fault = |problem: &Problem| {
            problem.fault && problem.code == block.code && problem.host == block.host
        };
        block.code == BlockCode::HostMissing || self.status().problems.iter().any(is_its_fault)
    }

    /// Whether the page offers actions, possibly after a login.
    pub(super) fn offers_actions(&self) -> bool {
        self.web.state.settings.password.is_some()
    }

    /// The login link or the user's name, or a note that the page is read-only.
    pub(super) fn visitor(&self) -> Markup {
        html! {
            @if !self.offers_actions() {
                p.visitor {
                    "The web UI is read-only. To turn hosts on and off here, set "
                    code { "page: { password: … }" } " in spot.yaml and reload spot."
                }
            } @else if self.session.is_none() {
                p.visitor {
                    a href="/login" { "Log in" } " to turn hosts on and off."
                    @if self.web.state.demo_start.get().is_some() {
                        " Outside this demo, spot shows nothing without a login, unless you allow that."
                    }
                }
            }
        }
    }

    /// Replaces guest numbers by names, and times by local times.
    pub(super) fn localise(&self, sentence: &str) -> String {
        escaped(&self.local.with_names(&web_user::unmarked(sentence).into(), &self.names))
    }

    /// A heading or a label: it has a capital, and no full stop.
    pub(super) fn title(&self, words: &str) -> String {
        capitalised(&self.localise(words), |word| self.is_name(word))
    }

    /// Whether `word` is the name of a host, a guest, a door, a policy, a signal or a user.
    fn is_name(&self, word: &str) -> bool {
        let status = self.status();
        self.is_host(word)
            || self.names.values().any(|name| name == word)
            || status.doors.iter().any(|door| door.name == word)
            || self.published.policy.as_ref().is_some_and(|policy| {
                let mut conditions = policy.conditions().chain(policy.guest_conditions());
                policy.rules().iter().any(|rule| rule.name == word)
                    || conditions.any(|condition| condition.signal == word)
            })
            || self.users().iter().any(|by| user_name(by) == word)
    }

    fn is_host(&self, word: &str) -> bool {
        self.status()
            .hosts
            .iter()
            .any(|host| host.name.as_str() == word || host.node.as_deref() == Some(word))
    }

    /// The user who is logged in, and all whom the status names.
    fn users(&self) -> Vec<&String> {
        let status = self.status();
        let mut users: Vec<_> = self.session.iter().map(|session| &session.by).collect();
        users.extend(status.commands.iter().flatten().filter_map(|command| command.by.as_ref()));
        users.extend(status.bookings.iter().map(|booking| &booking.by));
        for host in &status.hosts {
            users.extend(host.leases.iter().map(|lease| &lease.by));
            users.extend(host.ended.iter().flat_map(|ended| [&ended.by, &ended.ended_by]));
        }
        users
    }

    fn with_code(&self, words: &str) -> Markup {
        let words = match self.web.state.policy_editing.get() {
            Some(editing) => &editing.adapt_command(words),
            None => words,
        };
        with_code(words, |word| self.is_host(word))
    }

    /// The description of an operation.
    pub(super) fn purpose(&self, purpose: &Purpose) -> String {
        with_capital(&self.localise(&spot_messages::purpose(&purpose.0)))
    }

    /// A sentence with buttons in place of the commands that it offers.
    pub(super) fn text(&self, text: &Text) -> Markup {
        let text = text.reworded(|words, _| web_user::unmarked(words));
        let text = self.local.with_names(&text, &self.names);
        let pieces = text.pieces().into_iter().filter(|(piece, _)| !piece.is_empty());
        let plain = |piece: &str| with_names_of_buttons(&escaped(piece), |word| self.is_host(word));

        html! {
            @for (place, (piece, offer)) in pieces.enumerate() {
                @if let Some(offer) = offer
                    && self.offers_actions()
                    && let Some((label, address)) = buttons::offered(offer, self.status()) {
                    @if offer.until { @if place == 0 { "Until you " } @else { "until you " } }
                    @let label = if place == 0 && !offer.until { with_capital(&label) } else { label };
                    @if self.has_nothing_to_end(offer) { (escaped(&label)) }
                    @else { a.offer href=(address) { (escaped(&label)) } }
                } @else if place == 0 {
                    (self.with_code(&capitalised(&plain(piece), |word| self.is_name(word))))
                } @else { (self.with_code(&plain(piece))) }
            }
            (full_stop(&text))
        }
    }

    /// Whether `offer` ends a drain or a freeze that is only previewed so far.
    fn has_nothing_to_end(&self, offer: &SuggestedCommand) -> bool {
        let mut hosts = self.status().hosts.iter().filter(|host| host.name.as_str() == offer.host);
        hosts.any(|host| match offer.verb {
            Verb::Undrain => !host.draining,
            Verb::Unfreeze => !host.frozen,
            _ => false,
        })
    }

    /// A complete sentence, with a capital and a full stop.
    pub(super) fn sentence(&self, words: &str) -> Markup {
        self.sentence_naming(words, &[])
    }

    /// Like [`Self::sentence`], but a first word that is one of `names` gets no capital either. Old
    /// entries may begin with a name that the status no longer has.
    pub(super) fn sentence_naming(&self, words: &str, names: &[String]) -> Markup {
        let is_name = |word: &str| self.is_name(word) || names.iter().any(|name| name == word);
        html! { (self.with_code(&capitalised(&self.localise(words), is_name))) (full_stop(words)) }
    }

    /// A part of a sentence, in which text between backticks is shown as code.
    pub(super) fn words(&self, words: &str) -> Markup {
        self.with_code(&self.localise(words))
    }

    /// A short sentence about a time, after another one: `Until 18:00.`
    pub(super) fn time_note(&self, label: &str, at: Timestamp) -> Markup {
        html! { " " span.dim { (with_capital(label)) " " (self.when(at)) "." } }
    }

    /// The same, unless the `sentence` before it has that time already.
    pub(super) fn time_note_after(&self, sentence: &str, label: &str, at: Timestamp) -> Markup {
        if Text::from(sentence).names_time(at) {
            Markup::default()
        } else {
            self.time_note(label, at)
        }
    }

    /// A time: exact in the attributes, short in the text.
    pub(super) fn when(&self, at: Timestamp) -> Markup {
        let exact = self.local.stamp(at);
        let short = self.local.when(at);
        html! { time datetime=(at.to_string()) title=(exact) { (short) } }
    }

    /// `today 08:00 – 18:00`, `Sat 09:00 – Sun 23:00`
    pub(super) fn period(&self, from: Timestamp, until: Timestamp) -> String {
        let local = &self.local;
        let date = |at| local.at(at).date();
        let with_day = |at| {
            let today = if date(at) == date(local.now) { "today " } else { "" };
            format!("{today}{}", local.when(at))
        };

        let end = if date(until) == date(from) {
            local.at(until).strftime("%H:%M").to_string()
        } else {
            with_day(until)
        };
        format!("{} – {end}", with_day(from))
    }

    pub(super) fn sentence_of_block(&self, block: &BlockView) -> Markup {
        html! {
            @if is_skipped_backup(block) { strong { "A backup will be skipped." } " " }
            (self.sentence(&block.sentence))
        }
    }

    pub(super) fn blocked(&self, block: &BlockView) -> Markup {
        self.blocked_with(block, &Markup::default())
    }

    pub(super) fn blocked_with(&self, block: &BlockView, below: &Markup) -> Markup {
        html! {
            li.hold.bad[self.is_fault(block)] {
                p {
                    (self.sentence_of_block(block))
                    @if let Some(until) = block.until { (self.time_note_after(&block.sentence, block.until_label(), until)) }
                }
                (self.remedy(&block.remedy))
                (below)
            }
        }
    }

    /// The line of the policy that accepts a problem. It is folded, to keep the hosts in view.
    pub(super) fn acceptance(&self, problem: &Problem) -> Markup {
        let line = escaped(&problem.accept_line());
        let subjects = problem.subjects().collect::<Vec<_>>().join("-");
        html! {
            @if !problem.accepted {
                details.accept id=(encoded(&format!("accept-{}-{subjects}", problem.code))) {
                    summary { "How to silence this warning" }
                    p { "To get no more notifications about it, " (self.words(Problem::HOW_TO_ACCEPT)) ":" }
                    code { (line) }
                }
            }
        }
    }

    pub(super) fn remedy(&self, remedy: &Text) -> Markup {
        html! {
            @if !remedy.is_empty() {
                p.remedy { span.arrow aria-hidden="true" { "→" } " " (self.text(remedy)) }
            }
        }
    }

    /// A guest by its name, or by its number if it has none of its own.
    pub(super) fn guest(&self, guest: Vmid) -> String {
        self.guest_name(guest).map_or_else(|| format!("guest {guest}"), str::to_owned)
    }

    pub(super) fn guest_name(&self, guest: Vmid) -> Option<&str> {
        self.names.get(&guest).map(String::as_str)
    }

    pub(super) fn guest_names(&self) -> &GuestNames {
        &self.names
    }

    /// The time of the last observation, with the time zone that the page uses.
    fn clock(&self) -> Markup {
        let at = self.local.at(self.status().at);
        let zone = self.local.zone.iana_name().unwrap_or("this machine's zone");
        html! {
            time.clock id="clock" data-live datetime=(self.status().at.to_string())
                title={ "Times on this page are in " (zone) } {
                (at.strftime("%a %H:%M ").to_string()) span.zone { (at.strftime("%Z").to_string()) }
            }
        }
    }

    /// A complete page. `here` is its path, by which the navigation marks it.
    pub(super) fn draw(&self, title: &str, here: &str, body: &Markup) -> Response {
        let status = self.status();
        let cluster = status.cluster.as_deref().unwrap_or("cluster");
        let link = |path: &str, name: &str| {
            let current = (path == here).then_some("page");
            html! { a href=(path) aria-current=[current] { (name) } }
        };

        let content = html! {
            a.skip href="#main" { "Skip to the content" }
            header.top {
                a.brand href="/" { img src="/icon.svg" alt="" width="24" height="24"; "spot" }
                span.cluster { (escaped(cluster)) }
                nav aria-label="Pages" { (link("/", "Overview")) (link("/week", "Week")) (link("/history", "History")) }
                span.grow {}
                (self.clock())
                span.live id="live" data-state="off" hidden { "live" }
                // A login in another tab begins a new session, whose token this form needs.
                div id="session" data-live {
                    @if let Some(session) = &self.session {
                        form.inline method="post" action="/logout" {
                            input type="hidden" name="form" value=(session.form);
                            button.quiet type="submit" title={ "Logged in as " (self.localise(&session.by)) } { "Log out" }
                        }
                    } @else if self.offers_actions() {
                        a.button href="/login" { "Log in" }
                    }
                }
            }
            main id="main" tabindex="-1" { (body) }
            p.unseen id="said" aria-live="polite" {}
        };

        let title = format!("{title} · {}", escaped(cluster));
        document(&title, &content)
    }
}

/// Whether the block is about a backup whose host is kept off on purpose. No action waits for it.
pub(super) fn is_skipped_backup(block: &BlockView) -> bool {
    block.code == BlockCode::BackupHeldOff && block.guest.is_none()
}

/// The URL of a host's page.
pub(super) fn host_path(host: &HostName) -> String {
    format!("/host/{}", encoded(host.as_str()))
}

fn document(title: &str, body: &Markup) -> Response {
    let markup = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                meta name="color-scheme" content="light dark";
                title { (title) }
                link rel="stylesheet" href="/style.css";
                link rel="icon" href="/icon.svg" type="image/svg+xml";
                link rel="apple-touch-icon" href="/icon-192.png";
                // A proxy in front of the page may ask for a login.
                link rel="manifest" href="/manifest.json" crossorigin="use-credentials";
                meta name="theme-color" media="(prefers-color-scheme: light)" content="#ffffff";
                meta name="theme-color" media="(prefers-color-scheme: dark)" content="#1a2027";
                script src="/live.js" defer {}
            }
            body { (body) }
        }
    };
    Html(markup.into_string()).into_response()
}

/// A page without the cluster's header, for users who are not logged in.
pub(super) fn bare_page(title: &str, body: &Markup) -> Response {
    document(title, &html! { main.alone id="main" { (body) } })
}

pub(super) async fn unknown() -> Response {
    refusal(StatusCode::NOT_FOUND, "This page does not exist.", "The overview links to all pages.")
}

/// A page that shows only a sentence and its remedy. Both have their capitals already.
pub(super) fn refusal(status: StatusCode, sentence: &str, remedy: &str) -> Response {
    let remedy = escaped(remedy);
    let body = html! {
        section.card {
            h1 { (escaped(sentence)) (full_stop(sentence)) }
            p { (with_code(&remedy, |_| false)) (full_stop(&remedy)) }
            p { a.button href="/" { "Go to the overview" } }
        }
    };
    (status, bare_page("spot", &body)).into_response()
}

/// The answer to a request under a foreign host name.
pub(super) fn unknown_host_name(host: Option<&str>) -> Response {
    let called = host.unwrap_or("no name");
    let address = Address::parse(called);
    let name = address.as_ref().map_or(called, |address| &address.host);

    let body = html! {
        section.card {
            h1 { "spot does not know the name " (escaped(name)) "." }
            p {
                "If this name is right, add it to spot.yaml and reload spot: "
                code { "page: { names: [" (escaped(name)) "] }" }
            }
        }
    };
    (StatusCode::MISDIRECTED_REQUEST, bare_page("spot", &body)).into_response()
}

pub(super) fn percent(of_hundred: f64) -> String {
    format!("{of_hundred:.3}%")
}

/// `no guests`, `1 guest`, `5 guests`
pub(super) fn counted(count: usize, what: &str) -> String {
    match count {
        0 => format!("no {what}s"),
        1 => format!("1 {what}"),
        many => format!("{many} {what}s"),
    }
}
