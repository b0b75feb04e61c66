//! The coming windows, as the command line and the web page show them.
//!
//! Windows appear as the owner wrote them: quiet hours delay a wake but remove no window. Their
//! times are never clipped to the requested period. Windows of one host and policy that overlap or
//! touch are shown as one.

use std::time::Duration;

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_messages::{about, list, phrase};
use spot_model::{BackupRun, HostName, Hours, Tier};
use spot_policy::calendar::Opening;
use spot_policy::preview::guests_matching;
use spot_policy::{HostSettings, Policy, Rule, stretches};

use super::week::{HostHours, backup_wakes, with_pauses};
use super::{BookingView, CarrierView, DoorView, Published, VERSION, VoterView};
use crate::facts::input::later_backups::with_later_runs;
use crate::plan::timeline::{ASSUMED_BACKUP, BackupWake};
use crate::reasons::upkeep::UpkeepWindow;

/// The longest agenda in days, which is also how far windows are computed.
const DAYS_AT_MOST: u32 = 400;
/// How far ahead the hours of hosts are worked out.
const DAYS_WITH_HOURS: u32 = 31;
/// The longest list; a longer one would fill the memory of a small host.
const WINDOWS_AT_MOST: usize = 100_000;

/// `spot agenda`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Agenda {
    pub version: u32,
    pub cluster: Option<String>,
    pub at: Timestamp,
    pub days: u32,
    pub windows: Vec<WindowView>,
    /// How long the backups took for which windows without an end open; left out if unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backup_seconds: Option<u64>,
    /// Hosts and guests that start on request.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub doors: Vec<DoorView>,
    /// Where the list ends early because it has reached its maximum length; it contains every
    /// window that opens before that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cut_at: Option<Timestamp>,
    /// What wakes hosts outside their windows, or powers them off before the end.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub on_demand: Vec<OnDemandView>,
    /// The hosts that stay on for guests when all windows and leases have ended.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub night: Vec<CarrierView>,
    /// The hosts that are on for their votes now.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub voters: Vec<VoterView>,
    /// When each host that may sleep will be on, for whatever reason. Only the service knows this,
    /// for an agenda that lies within the next 31 days.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hours: Vec<HostHours>,
    /// The bookings that reach into these days.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub bookings: Vec<BookingView>,
}

/// One such rule for one host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OnDemandView {
    pub host: HostName,
    pub sentence: String,
}

impl OnDemandView {
    fn all(policy: &Policy) -> Vec<OnDemandView> {
        let mut views = Vec::new();
        for (name, host) in policy.hosts().iter().filter(|(_, host)| host.tier != Tier::Low) {
            for sentence in on_demand_sentences(policy, name, host) {
                views.push(OnDemandView { host: name.clone(), sentence });
            }
        }
        views
    }
}

/// What wakes one host outside its windows, or powers it off before their end.
fn on_demand_sentences(policy: &Policy, name: &HostName, host: &HostSettings) -> Vec<String> {
    let mut sentences = Vec::new();
    if host.knock {
        sentences.push("a wake-up packet for it keeps it on".to_owned());
    }
    for rule in policy.guest_rules() {
        if rule.knock && rule.prefer.first() == Some(name) {
            let guests = guests_matching(&rule.matches);
            sentences.push(format!("a wake-up packet for {guests} wakes it and starts them"));
        }
    }

    for rule in policy.guest_rules() {
        if rule.preemptible && rule.prefer.contains(name) {
            let guests = guests_matching(&rule.matches);
            sentences.push(format!("{guests} run there while it is on and has room"));
        }
    }

    for full in policy.when_full_rules(name) {
        let hosts = list(&full.hosts);
        sentences.push(format!("it takes over guests when {hosts} use {}", full.limits()));
    }

    if let Some(idle) = host.idle {
        let lasts = about(idle.lasts);
        let below = idle.below_percent;
        sentences.push(format!(
            "it sleeps after {lasts} with less than {below} % of its processors in use"
        ));
    }

    for rule in policy.rules().iter().filter(|rule| rule.hosts.contains(name)) {
        sentences.extend(signal_sentences(rule));
    }

    sentences
}

/// What the `when:` and the `rest_when:` of a rule do to each of its hosts.
fn signal_sentences(rule: &Rule) -> Vec<String> {
    let policy = &rule.name;
    let mut sentences = Vec::new();
    if let Some(condition) = &rule.when {
        let during = if rule.run.is_empty() { "" } else { " during its windows" };
        sentences.push(format!("policy {policy} switches it on{during} when {condition}"));
    }
    if let Some(pause) = &rule.rest_when {
        let requests = if pause.over_leases { "even if" } else { "unless" };
        sentences.push(format!(
            "policy {policy} keeps it off when {}, {requests} it is requested",
            pause.is
        ));
    }
    sentences
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct WindowView {
    pub host: HostName,
    pub policy: String,
    pub opens: Timestamp,
    /// `null` if unknown.
    pub closes: Option<Timestamp>,
    /// For a policy with `cheapest:`: the mean price of these hours, or that they may still move.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cheapest: Option<String>,
    /// It will not switch its host on, because `spot down`, a drain or the like keeps that off.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub paused: bool,
    /// If only a part of it is skipped: the times in which it still applies.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub remaining: Vec<WindowPart>,
    /// It is a wake for a backup that comes only if the host is used before, which is not certain.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub open: bool,
    /// No schedule names it: it is for a backup job, a ZFS scrub or the renewal of a certificate.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub upkeep: bool,
    /// Why a host is woken for this backup, as a clause. Only the web UI uses this.
    #[serde(skip)]
    pub reason: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct WindowPart {
    pub from: Timestamp,
    pub until: Timestamp,
}

/// No backup is expected to take longer.
const LONGEST_BACKUP: Duration = Duration::from_hours(24);
const A_DAY: Duration = Duration::from_secs(24 * 3600);

impl WindowView {
    /// The name of the window's policy, followed by the price of its hours and by whether it is
    /// skipped or uncertain.
    pub fn named(&self) -> String {
        let price = self.cheapest.as_ref().map_or(String::new(), |price| format!(" ({price})"));
        let remark = self.remark().map_or(String::new(), |words| format!(" ({words})"));
        format!("{}{price}{remark}", self.policy)
    }

    fn remark(&self) -> Option<&'static str> {
        if self.paused {
            Some("skipped")
        } else if self.open {
            Some("if needed")
        } else {
            (!self.remaining.is_empty()).then_some("partly skipped")
        }
    }

    /// The window as screens list it: if it is partly skipped, once for each part that remains.
    pub fn listed(&self) -> Vec<WindowView> {
        if self.remaining.is_empty() {
            return vec![self.clone()];
        }
        self.remaining
            .iter()
            .map(|part| WindowView { opens: part.from, closes: Some(part.until), ..self.clone() })
            .collect()
    }

    fn new(host: &HostName, policy: String, Opening { opens, closes }: Opening) -> WindowView {
        WindowView {
            host: host.clone(),
            policy,
            opens,
            closes,
            cheapest: None,
            paused: false,
            remaining: Vec::new(),
            open: false,
            upkeep: false,
            reason: None,
        }
    }

    pub(super) fn backup_wake(wake: &BackupWake, is_skipped: bool) -> WindowView {
        let opening = Opening { opens: wake.at, closes: None };
        WindowView {
            paused: is_skipped,
            open: !wake.is_certain,
            upkeep: true,
            reason: wake.reason.clone().filter(|_| !is_skipped),
            ..WindowView::new(&wake.host, wake.title.clone(), opening)
        }
    }

    /// A lease that begins later.
    pub(super) fn booked(booking: &BookingView) -> WindowView {
        let policy = phrase!(REASONS, "booked", by = booking.by);
        let opening = Opening { opens: booking.from, closes: Some(booking.until) };
        WindowView::new(&booking.host, policy, opening)
    }

    /// Until when the window is drawn in a chart. A window that ends with its backups has no known
    /// end: it is drawn as long as these took before, and at least until `now` if it is open. A
    /// window that has been open for longer than any backup takes is drawn without an end.
    pub fn drawn_until(&self, backup: Option<Duration>, now: Timestamp) -> Timestamp {
        match self.closes {
            Some(closes) => closes,
            None if self.opens + LONGEST_BACKUP < now => Timestamp::MAX,
            None => (self.opens + backup.unwrap_or(ASSUMED_BACKUP)).max(now),
        }
    }

    /// The next window for `host` under any policy, or for the next run of one of these `backups`.
    pub fn next(
        policy: &Policy,
        host: &HostName,
        after: Timestamp,
        backups: &[BackupRun],
    ) -> Option<WindowView> {
        let (name, opening) = policy.next_opening(host, after, backups)?;
        Some(WindowView::new(host, name.to_owned(), opening))
    }
}

impl From<&UpkeepWindow> for WindowView {
    fn from(window: &UpkeepWindow) -> WindowView {
        let (_, sentence) = window.coded();
        let opening = Opening { opens: window.opens, closes: Some(window.closes) };
        WindowView { upkeep: true, ..WindowView::new(&window.host, sentence, opening) }
    }
}

/// A period in which no policy wakes a host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QuietView {
    pub host: HostName,
    pub from: Timestamp,
    /// `None` if unknown.
    pub until: Option<Timestamp>,
}

impl QuietView {
    /// The quiet hours of all hosts that end after `from` and begin within `days`.
    pub fn between(policy: &Policy, from: Timestamp, days: u32) -> Vec<QuietView> {
        let end = from.checked_add(A_DAY * days.min(DAYS_AT_MOST)).unwrap_or(Timestamp::MAX);
        let mut views = Vec::new();
        for (name, host) in policy.hosts() {
            for quiet in stretches::between(&host.quiet, from, end).take(WINDOWS_AT_MOST) {
                views.push(QuietView {
                    host: name.clone(),
                    from: quiet.opens,
                    until: quiet.closes,
                });
            }
        }
        views
    }
}

impl Agenda {
    /// Adds the wakes for backups and the hours in which each host will be on, and marks the windows
    /// that are paused.
    pub fn with_hours(mut self, published: &Published) -> Agenda {
        self.windows =
            self.windows.into_iter().map(|window| with_pauses(window, published)).collect();

        let status = &published.status;
        let end = self.end();
        // A booking opens no window on a host that is always on; it is listed among the bookings.
        let always_on: Vec<_> = status
            .hosts
            .iter()
            .filter(|host| host.tier == Some(Tier::Low))
            .map(|host| &host.name)
            .collect();
        self.windows.retain(|window| !always_on.contains(&&window.host));
        self.bookings = status
            .bookings
            .iter()
            .filter(|booking| booking.from < end && self.at < booking.until)
            .cloned()
            .collect();

        let covering = (1..=DAYS_WITH_HOURS).find(|days| end <= status.at + A_DAY * *days);
        let Some(timeline) = published.timeline(covering.unwrap_or(DAYS_WITH_HOURS)) else {
            return self;
        };

        let listed_until = self.cut_at.unwrap_or(end);
        self.windows.extend(
            backup_wakes(published, &timeline)
                .into_iter()
                .filter(|wake| wake.opens < listed_until && self.at <= wake.opens.max(status.at)),
        );
        self.windows.sort_by_key(|window| window.opens);

        if covering.is_some() && status.at <= self.at && self.cut_at.is_none() {
            for host in status.hosts.iter().filter(|host| host.may_sleep()) {
                let mut hours = timeline.hours(&host.name);
                hours.periods.retain(|period| self.at < period.until && period.from < end);
                self.hours.push(hours);
            }
        }
        self
    }

    pub fn hours_of(&self, host: &HostName) -> Option<&HostHours> {
        self.hours.iter().find(|hours| hours.host == *host)
    }

    /// The end of its last day.
    pub fn end(&self) -> Timestamp {
        self.at.checked_add(A_DAY * self.days).unwrap_or(Timestamp::MAX)
    }

    /// Adds windows that the policy alone does not show: later leases, or those for upkeep.
    pub fn with_booked(mut self, booked: &[WindowView]) -> Agenda {
        let end = self.end();
        let within = |window: &&WindowView| {
            window.opens < end && window.closes.is_some_and(|closes| closes > self.at)
        };
        self.windows.extend(booked.iter().filter(within).cloned());
        self.windows.sort_by_key(|window| window.opens);
        self
    }

    /// Every window that closes after `from` and opens within `days` times 24 hours, ordered by
    /// opening, host and policy.
    ///
    /// `backups` holds the next known run of each PVE job. It opens a window of `for_backups`,
    /// whose end is unknown, and so do the later runs by its schedule.
    pub fn of(
        policy: &Policy,
        backups: &[BackupRun],
        cluster: Option<String>,
        from: Timestamp,
        days: u32,
    ) -> Agenda {
        let days = days.min(DAYS_AT_MOST);
        let end = from.checked_add(A_DAY * days).unwrap_or(Timestamp::MAX);
        let backups = with_later_runs(policy, backups, from, end);

        let mut list = WindowList { windows: Vec::new(), end, max_len: WINDOWS_AT_MOST };
        for rule in policy.rules().iter().filter(|rule| rule.when.is_none()) {
            // Take one window more than the list can hold: its opening is the time at which the
            // list is cut.
            let run: Vec<_> =
                stretches::between(&rule.run, from, list.end).take(list.max_len + 1).collect();
            for host in &rule.hosts {
                let runs = BackupRun::needing(host, &backups);
                let jobs = rule.for_backups.iter().flat_map(|jobs| jobs.windows(&runs, from, end));
                for opening in merge_with_backups(run.clone(), jobs.collect()) {
                    let window = window_of_rule(rule, host, opening);
                    if window.closes.is_none_or(|closes| from < closes) {
                        list.windows.push(window);
                    }
                }
            }
            list.cut();
        }

        let cut_at = (list.end < end).then_some(list.end);
        Agenda {
            version: VERSION,
            cluster,
            at: from,
            days,
            windows: list.windows,
            backup_seconds: None,
            doors: Vec::new(),
            cut_at,
            on_demand: OnDemandView::all(policy),
            night: Vec::new(),
            voters: Vec::new(),
            bookings: Vec::new(),
            hours: Vec::new(),
        }
    }
}

/// The windows found so far, ordered by opening, host and policy.
struct WindowList {
    windows: Vec<WindowView>,
    /// Windows that open from then on are left out.
    end: Timestamp,
    /// The longest that the list may get.
    max_len: usize,
}

impl WindowList {
    /// Sorts the list, and shortens it if it is too long.
    fn cut(&mut self) {
        self.windows
            .sort_by(|a, b| (a.opens, &a.host, &a.policy).cmp(&(b.opens, &b.host, &b.policy)));

        if let Some(beyond) = self.windows.get(self.max_len) {
            self.end = beyond.opens;
        }
        let end = self.end;
        self.windows.retain(|window| window.opens < end);
    }
}

fn window_of_rule(rule: &Rule, host: &HostName, window: Opening) -> WindowView {
    let cheapest = rule.needs(window).map(|_| match rule.chosen(window) {
        Some(Hours { price: Some(price), .. }) => phrase!(REASONS, "cheapest", price),
        Some(_) | None => "no prices yet".to_owned(),
    });
    WindowView { cheapest, ..WindowView::new(host, rule.name.clone(), rule.within(window)) }
}

/// Merges the windows and backup runs of one policy that overlap or touch. A run with an unknown
/// end does not extend to a later window.
fn merge_with_backups(mut windows: Vec<Opening>, backups: Vec<Opening>) -> Vec<Opening> {
    // Backups are compared with the windows as they were before any merge. Otherwise a run with an
    // unknown end would swallow all later ones.
    let scheduled = windows.clone();
    for backup in backups {
        match scheduled.iter().position(|window| overlaps_or_touches(window, &backup)) {
            Some(index) => {
                let window = &mut windows[index];
                window.opens = window.opens.min(backup.opens);
                window.closes =
                    window.closes.zip(backup.closes).map(|(first, second)| first.max(second));
            }
            None => windows.push(backup),
        }
    }
    windows
}

/// Whether a scheduled window and the window of a backup overlap or touch.
fn overlaps_or_touches(window: &Opening, backup: &Opening) -> bool {
    // The backup opens during the window.
    if window.opens <= backup.opens && window.closes.is_none_or(|closes| backup.opens <= closes) {
        return true;
    }
    // The window opens during the backup. That is not assumed of a backup with an unknown end.
    backup.opens <= window.opens && backup.closes.is_some_and(|closes| window.opens <= closes)
}

#[cfg(test)]
mod tests {
    use jiff::SignedDuration;
    use spot_policy::calendar::Window;

    use super::*;

    fn describe(windows: &[(&str, &str)], from: &str, hours: i64) -> String {
        let windows: Vec<Window> = windows
            .iter()
            .map(|(from, until)| Window::parse(from, until, "UTC").expect("a window"))
            .collect();
        let from: Timestamp = from.parse().expect("an instant");

        let format_window = |opening: &Opening| {
            let closes =
                opening.closes.map_or("?".into(), |at| at.strftime("%dT%H:%M").to_string());
            format!("{}-{closes}", opening.opens.strftime("%dT%H:%M"))
        };
        stretches::between(&windows, from, from + SignedDuration::from_hours(hours))
            .map(|window| format_window(&window))
            .collect::<Vec<_>>()
            .join(" ")
    }

    #[test]
    fn overlapping_or_adjacent_windows_are_merged() {
        let windows =
            [("0 6 * * *", "3h"), ("0 8 * * *", "4h"), ("0 12 * * *", "1h"), ("0 20 * * *", "1h")];
        assert_eq!(
            describe(&windows, "2026-11-23T10:00:00Z", 24),
            "23T06:00-23T13:00 23T20:00-23T21:00 24T06:00-24T13:00"
        );
    }

    #[test]
    fn a_window_that_ends_at_the_start_of_the_period_is_excluded() {
        let windows = [("0 6 * * *", "3h")];
        assert_eq!(describe(&windows, "2026-11-23T09:00:00Z", 21), "");
        assert_eq!(
            describe(&windows, "2026-11-23T08:59:59Z", 22),
            "23T06:00-23T09:00 24T06:00-24T09:00"
        );
    }

    #[test]
    fn a_policy_without_windows_has_no_agenda() {
        assert_eq!(describe(&[], "2026-11-23T09:00:00Z", 24), "");
    }

    const HOME: &str = r#"
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: "a8:a1:59:00:00:02", quiet: [{ from: "0 19 * * *", for: 2h }] }
  host3: { tier: high, mac: "a8:a1:59:00:00:03" }
policies:
  - { name: z-late, hosts: [host3, host2], run: [{ from: "0 20 * * *", for: 1h }] }
  - { name: a-late, hosts: [host3], run: [{ from: "0 20 * * *", for: 2h }] }
  - name: nightly
    hosts: [host2]
    run: [{ from: "0 2 * * *", for: 1h }]
    for_backups: { storage: pbs, before: 10m }
"#;

    fn shown_windows(backups: &[BackupRun], from: &str, days: u32) -> Vec<String> {
        let policy = spot_policy::text::must_read(HOME);
        let from = from.parse().expect("an instant");
        let agenda = Agenda::of(&policy, backups, None, from, days);

        let time = |at: Timestamp| at.strftime("%dT%H:%M").to_string();
        let format_window = |window: &WindowView| {
            let closes = window.closes.map_or("?".into(), time);
            format!("{} {} {}-{closes}", window.host, window.policy, time(window.opens))
        };
        agenda.windows.iter().map(format_window).collect()
    }

    #[test]
    fn a_truncated_list_is_complete_up_to_its_end() {
        let window = |host: &str, minute: i64| {
            let opens: Timestamp = "2026-11-23T00:00:00Z".parse().expect("an instant");
            let opens = opens + SignedDuration::from_mins(minute);
            WindowView {
                host: host.into(),
                policy: "p".into(),
                opens,
                closes: None,
                cheapest: None,
                paused: false,
                remaining: Vec::new(),
                open: false,
                upkeep: false,
                reason: None,
            }
        };
        let end = window("z", 60).opens;
        let minutes = |list: &WindowList| -> Vec<i64> {
            let begin = window("z", 0).opens;
            list.windows.iter().map(|window| window.opens.duration_since(begin).as_mins()).collect()
        };

        let windows = [4, 0, 2].map(|minute| window("a", minute)).to_vec();
        let mut list = WindowList { windows, end, max_len: 3 };
        list.cut();
        assert_eq!((minutes(&list), list.end), (vec![0, 2, 4], end), "it fits");

        list.windows.extend([1, 2, 3].map(|minute| window("b", minute)));
        list.cut();
        // Windows that open at the same time are either all shown or all left out.
        assert_eq!((minutes(&list), list.end), (vec![0, 1], window("z", 2).opens));
    }

    #[test]
    fn omitted_windows_are_mentioned() {
        let dense = HOME.replace("0 2 * * *\", for: 1h", "*/4 * * * * *\", for: 1s");
        let policy = spot_policy::text::must_read(&dense);
        let from: Timestamp = "2026-11-23T00:00:00Z".parse().expect("an instant");

        let agenda = Agenda::of(&policy, &[], None, from, 7);
        assert!(agenda.windows.len() <= WINDOWS_AT_MOST);
        let cut = agenda.cut_at.expect("seven days have 151,200 of them");
        assert!(agenda.windows.iter().all(|window| window.opens < cut));
        assert!(cut.duration_since(from) > SignedDuration::from_hours(24 * 4), "{cut}");
    }

    fn due(storage: &str, at: &str) -> BackupRun {
        let stage = spot_model::BackupStage::Due(at.parse().expect("an instant"));
        BackupRun::new(storage, stage)
    }

    #[test]
    fn windows_are_sorted_and_quiet_hours_remove_none() {
        // During the last windows, and up to the opening of the next ones.
        assert_eq!(
            shown_windows(&[], "2026-11-23T20:30:00Z", 1),
            [
                "host2 z-late 23T20:00-23T21:00",
                "host3 a-late 23T20:00-23T22:00",
                "host3 z-late 23T20:00-23T21:00",
                "host2 nightly 24T02:00-24T03:00",
                "host2 z-late 24T20:00-24T21:00",
                "host3 a-late 24T20:00-24T22:00",
                "host3 z-late 24T20:00-24T21:00",
            ]
        );
        assert_eq!(shown_windows(&[], "2026-11-22T22:00:00Z", 1).len(), 4, "a-late is over");
    }

    #[test]
    fn a_backup_opens_a_window_with_an_unknown_end() {
        let nightly = |backups: &[BackupRun]| -> Vec<String> {
            let shown = shown_windows(backups, "2026-11-23T21:00:00Z", 1);
            shown.into_iter().filter(|line| line.contains("nightly")).collect()
        };

        let apart = [due("pbs", "2026-11-24T01:30:00Z"), due("nas", "2026-11-24T05:00:00Z")];
        assert_eq!(
            nightly(&apart),
            ["host2 nightly 24T01:20-?", "host2 nightly 24T02:00-24T03:00"]
        );

        let inside = [due("pbs", "2026-11-24T02:30:00Z")];
        assert_eq!(nightly(&inside), ["host2 nightly 24T02:00-?"]);

        let touching = [due("pbs", "2026-11-24T03:10:00Z")];
        assert_eq!(nightly(&touching), ["host2 nightly 24T02:00-?"]);

        let daily =
            BackupRun { schedule: Some("05:00".into()), ..due("pbs", "2026-11-24T05:00:00Z") };
        let fortnight = shown_windows(&[daily], "2026-11-23T21:00:00Z", 14);
        assert_eq!(fortnight.iter().filter(|line| line.ends_with("T04:50-?")).count(), 14);

        let beyond = [due("pbs", "2026-11-25T05:00:00Z")];
        assert_eq!(nightly(&beyond), ["host2 nightly 24T02:00-24T03:00"]);
    }
}
