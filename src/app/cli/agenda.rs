//! `spot agenda`: when each host will be on, and by which policy; shown as a chart of hours for
//! each day.
//!
//! The service returns it for the policy in force, including PVE's backup jobs. With `--policies`
//! the files are read here, so that a change can be checked before it is committed; this needs
//! neither cluster nor service.

pub(super) mod by_policy;

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

use jiff::civil::Date;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan};
use spot_messages::Text;
use spot_model::HostName;
use spot_planner::ledger::{OnKind, Wants};
use spot_planner::status::week::{WeekPeriod, kind_name};
use spot_planner::status::{Agenda, WindowView};
use spot_policy::Policy;
use spot_remote::control::Query;

use super::{AgendaArgs, show};
use crate::client::target::{Remote, Target};
use crate::config_path::ConfigPath;
use crate::terminal::output::{Console, Style, escaped, table};
use crate::terminal::{Exit, output};
use crate::{check, client, connect};

/// If there are more days than this, they are listed without a chart.
const DRAWN_DAYS: u32 = 31;
/// If there are more days than this, those without a window share a line.
const UNFOLDED_DAYS: u32 = 14;
/// An hour in which a host is off.
const EMPTY: char = '·';
/// An hour in which a host is on for one of its windows.
const IN_WINDOW: char = '█';
/// An hour in which a host is on outside its windows.
const OTHER_REASON: char = '▒';
/// An hour in which a host may be on.
const MAYBE_ON: char = '░';
pub(super) const MAYBE_ON_LEGEND: &str = "may be on: that depends on something that spot cannot foresee, such as a signal, a \
     backup or the use of a guest";
const HOURS: i8 = 24;

pub async fn agenda(config: &ConfigPath, args: &AgendaArgs) -> anyhow::Result<Exit> {
    let (agenda, zone) = match &args.policies {
        Some(path) => from_files(check::load_policy(path)?, args),
        None => match query_running_service(config, args).await? {
            Some(agenda) => agenda,
            None => from_files(check::find_policy(config, None)?, args),
        },
    };

    if args.output.json {
        output::json(&agenda)?
    } else {
        // A time without a date means today, even if the agenda begins on another day.
        let console = Console::stdout(if args.from.is_some() { crate::now() } else { agenda.at });
        // Times are shown in the zone of the policies, which is the owner's.
        let console = match zone {
            Some(zone) => console.in_zone(zone),
            None => console,
        };
        output::raw(draw(&console, &agenda).as_bytes())?;
    }
    Ok(Exit::Success)
}

/// The agenda of policies that are read from files.
fn from_files(policy: Policy, args: &AgendaArgs) -> (Agenda, Option<TimeZone>) {
    let backup_rules = policy.rules().iter().filter(|rule| rule.for_backups.is_some());
    for rule in backup_rules {
        output::remark(&format!(
            "The windows of {} are not shown: only the running service knows PVE's backup jobs.",
            escaped(&rule.name)
        ));
    }

    let zone = policy.zone().cloned();
    let from = begins(args, zone.as_ref()).unwrap_or_else(crate::now);
    let days = u32::from(args.days);
    // In the JSON output, `hours` are those that a service has planned.
    let is_chart = !args.output.json && days <= DRAWN_DAYS;
    let agenda = if is_chart {
        by_policy::agenda(&policy, from, days)
    } else {
        Agenda::of(&policy, &[], None, from, days)
    };
    (agenda, zone)
}

/// The agenda of the policy in force, with PVE's backup jobs; `None` if no service runs.
async fn query_running_service(
    config: &ConfigPath,
    args: &AgendaArgs,
) -> anyhow::Result<Option<(Agenda, Option<TimeZone>)>> {
    if Remote::is_named(config) {
        return query_agenda(Remote::open().await?.target(), args).await;
    }
    if !config.path.exists() {
        return Ok(None);
    }

    config.print_if_unusual();
    let config = connect::read_config_for_service(&config.path)?;
    query_agenda(Target::Local(&config), args).await
}

async fn query_agenda(
    service: Target<'_>,
    args: &AgendaArgs,
) -> anyhow::Result<Option<(Agenda, Option<TimeZone>)>> {
    let zone = service.zone();
    if let Some(status) = client::status_with_all_guests(service).await {
        output::set_guest_names(status.guest_names());
    }

    let query = Query::Agenda { days: u32::from(args.days), from: begins(args, zone.as_ref()) };
    let agenda: Option<Agenda> = client::query_service(service, query).await?;
    Ok(agenda.map(|agenda| (agenda, zone)))
}

/// The start of the agenda: a date without a zone is in the zone in which the windows are shown.
fn begins(args: &AgendaArgs, zone: Option<&TimeZone>) -> Option<Timestamp> {
    args.from?.within(zone.unwrap_or(&TimeZone::system()))
}

/// One host after the other, with a line for each day, or for each window if there are many days.
pub(super) fn draw(console: &Console, agenda: &Agenda) -> String {
    let footer = footer(console, agenda);
    let listed: Vec<_> = agenda.windows.iter().flat_map(WindowView::listed).collect();
    let mut by_host: BTreeMap<&HostName, Vec<&WindowView>> = agenda
        .hours
        .iter()
        .filter(|hours| !hours.periods.is_empty())
        .map(|hours| (&hours.host, Vec::new()))
        .collect();
    if agenda.windows.is_empty() && agenda.on_demand.is_empty() && by_host.is_empty() {
        return format!("No window opens within {} days.\n{footer}", agenda.days);
    }

    for on_demand in &agenda.on_demand {
        by_host.entry(&on_demand.host).or_default();
    }
    for window in &listed {
        by_host.entry(&window.host).or_default().push(window);
    }

    let zone = console
        .local(agenda.at)
        .time_zone()
        .iana_name()
        .unwrap_or("this machine's zone")
        .to_owned();
    let mut out = format!("When each host will be on (times in {zone}):\n");
    for (host, windows) in &by_host {
        out += &format!("\n{}\n", console.style(Style::Bold, host.as_str()));
        let planned = agenda.hours_of(host).map(|hours| hours.periods.as_slice());
        let rows = if agenda.days <= DRAWN_DAYS {
            day_rows(console, agenda, windows, planned)
        } else {
            windows.iter().map(|window| window_row(console, window)).collect()
        };
        if !windows.is_empty() || planned.is_some_and(|periods| !periods.is_empty()) {
            out += &table(console, &rows);
        }

        if let Some(why) = why_it_stays_on(agenda, host) {
            let mut sentence = console.localised(&escaped(why));
            if !Text::from(why).names(host.as_str()) {
                sentence = format!("it will be kept on, because {sentence}");
            }
            out += &console.paragraph("  ", "    ", &sentence);
        }
        for on_demand in agenda.on_demand.iter().filter(|on_demand| on_demand.host == **host) {
            out += &console.paragraph("  ", "    ", &escaped(&on_demand.sentence));
        }
    }

    out += &legend(console, &out);
    if let Some(at) = agenda.cut_at {
        out += &format!(
            "\nThe list ends at {}, because there are too many windows. Ask for fewer days.\n",
            console.local(at).strftime("%a %Y-%m-%d %H:%M:%S")
        );
    }
    out + &footer
}

/// The days of one host, without what is said about it below them.
pub(super) fn draw_days(console: &Console, agenda: &Agenda, host: &HostName) -> String {
    let windows: Vec<_> = agenda.windows.iter().filter(|window| window.host == *host).collect();
    let planned = agenda.hours_of(host).map(|hours| hours.periods.as_slice());
    table(console, &day_rows(console, agenda, &windows, planned))
}

/// The sections below the chart.
fn footer(console: &Console, agenda: &Agenda) -> String {
    let mut out: String = agenda
        .doors
        .iter()
        .map(|door| format!("\n{}.\n", console.localised(&escaped(&door.describe()))))
        .collect();
    out += &show::bookings(console, &agenda.bookings);
    out += &show::hosts_kept_on(console, &agenda.night);
    // A chart with the planned hours has the times of the quorum already.
    if agenda.hours.is_empty() || agenda.days > DRAWN_DAYS {
        out += &show::voters(console, &agenda.voters);
    }
    out
}

/// Explains those signs of the `chart` that do not stand for a window.
pub(super) fn legend(console: &Console, chart: &str) -> String {
    let mut out = String::new();
    if chart.contains(OTHER_REASON) {
        out += &format!("\n{OTHER_REASON} on for a reason other than a schedule\n");
    }
    if chart.contains(MAYBE_ON) {
        out +=
            &format!("\n{}\n", console.wrapped("", "  ", &format!("{MAYBE_ON} {MAYBE_ON_LEGEND}")));
    }
    out
}

/// The guest, block or command that keeps `host` on, unless the footer lists that host as kept on
/// for guests.
fn why_it_stays_on<'a>(agenda: &'a Agenda, host: &HostName) -> Option<&'a str> {
    let period_kept_on = agenda.hours_of(host)?.periods.iter().rfind(|period| {
        !period.open && matches!(period.kind, OnKind::Guests | OnKind::Blocked | OnKind::LeftAlone)
    })?;
    let is_listed = agenda.night.iter().any(|carrier| carrier.host == *host);
    (!is_listed).then_some(period_kept_on.sentence.as_str())
}

fn window_row(console: &Console, window: &WindowView) -> Vec<String> {
    let at = |at: Timestamp| console.local(at).strftime("%a %Y-%m-%d %H:%M").to_string();
    let closes = window.closes.map_or("not known".into(), at);
    vec![format!("  {}", at(window.opens)), format!("to {closes}"), escaped(&window.named())]
}

/// One row for each day: its hours, and the windows that open on it.
fn day_rows(
    console: &Console,
    agenda: &Agenda,
    windows: &[&WindowView],
    planned: Option<&[WeekPeriod]>,
) -> Vec<Vec<String>> {
    let mut named = periods_outside_windows(windows, planned.unwrap_or_default(), agenda.end());
    for window in windows {
        let delay = planned.and_then(|planned| delay_remark(console, window, planned, agenda.at));
        let name = window.named() + &delay.unwrap_or_default();
        named.push(NamedPeriod { from: window.opens, until: window.closes, name });
    }
    named.sort_by_key(|period| period.from);

    let first = console.local(agenda.at).date();
    let count = i64::from(agenda.days);
    let row = |day: i64| {
        let date = first.checked_add(day.days()).ok()?;
        // A window that opened before the first day is shown on the first day.
        let descriptions: Vec<String> = named
            .iter()
            .filter(|period| console.local(period.from).date().max(first) == date)
            .map(|period| describe_period(console, date, period))
            .collect();
        let name = format!("  {}", date.strftime("%a %m-%d"));
        Some(vec![
            name,
            hour_cells(console, date, agenda, windows, planned),
            descriptions.join(", "),
        ])
    };

    // An agenda that starts within a day reaches into one more day. That one gets no row.
    let rows: Vec<Vec<String>> = (0..count).map_while(row).collect();
    if agenda.days <= UNFOLDED_DAYS { rows } else { fold_empty_days(&rows) }
}

/// A time in which a host is on.
struct NamedPeriod {
    from: Timestamp,
    /// `None` if the end is not known.
    until: Option<Timestamp>,
    /// What keeps the host on.
    name: String,
}

/// A remark if quiet hours or a pause keep the host off when a window opens.
fn delay_remark(
    console: &Console,
    window: &WindowView,
    planned: &[WeekPeriod],
    now: Timestamp,
) -> Option<String> {
    let opens = window.opens.max(now);
    let closes = window.drawn_until(None, now);
    let on_from =
        planned.iter().find(|period| opens < period.until).map_or(closes, |period| period.from);
    if window.paused || on_from <= opens || closes <= opens {
        None
    } else if on_from < closes {
        Some(format!(" (off until {})", console.local(on_from).strftime("%a %H:%M")))
    } else {
        Some(" (stays off)".into())
    }
}

/// The `planned` periods that no window explains. One that is only possible (`open`), or that lasts
/// until the `end` of the agenda, has no known end.
fn periods_outside_windows(
    windows: &[&WindowView],
    planned: &[WeekPeriod],
    end: Timestamp,
) -> Vec<NamedPeriod> {
    let mut named = Vec::new();
    let continues = |period: &WeekPeriod, next: &WeekPeriod| {
        period.until == next.from && period.sentence == next.sentence
    };
    for run in planned.chunk_by(continues) {
        let first = &run[0];
        let is_booked =
            first.kind == OnKind::Person && windows.iter().any(|window| window.opens == first.from);
        if is_booked || matches!(first.kind, OnKind::Schedule | OnKind::Upkeep | OnKind::Switching)
        {
            continue;
        }

        let last = &run[run.len() - 1];
        let last = notice_after(last, planned).unwrap_or(last);
        let until = (last.until < end && !last.open).then_some(last.until);
        // Times are shown in minutes, so a shorter period would end when it begins.
        if until.is_none_or(|until| first.from + Duration::from_mins(1) <= until) {
            named.push(NamedPeriod { from: first.from, until, name: cause_name(first) });
        }
    }
    named
}

/// What keeps a host on in `period`, in a few words.
fn cause_name(period: &WeekPeriod) -> String {
    match period.kind {
        // This kind has leases, the power button, and a host that was found running.
        OnKind::Person => period.sentence.clone(),
        kind => kind_name(kind),
    }
}

/// The delay between `period` and the host's power-off, if that follows directly. It is
/// listed as a part of `period`, so that the listed end is the time of the power-off.
fn notice_after<'a>(period: &WeekPeriod, planned: &'a [WeekPeriod]) -> Option<&'a WeekPeriod> {
    let starting_at = |at: Timestamp| planned.iter().find(|next| next.from == at);
    let next = starting_at(period.until)?;
    let ends_in_power_off = next.kind == OnKind::Switching && starting_at(next.until).is_none();
    ends_in_power_off.then_some(next)
}

/// One row for days in a row that have no window, so that the weeks of a month stand out.
fn fold_empty_days(rows: &[Vec<String>]) -> Vec<Vec<String>> {
    let empty = |row: &Vec<String>| row[1].chars().all(|cell| cell == EMPTY);
    let fold = |days: &[Vec<String>]| match days {
        [first, .., last] => {
            vec![first[0].clone(), format!("to {}: none", last[0].trim()), String::new()]
        }
        _ => days.concat(),
    };
    rows.chunk_by(|row, next| empty(row) && empty(next)).map(fold).collect()
}

/// One cell for each hour of the day.
fn hour_cells(
    console: &Console,
    date: Date,
    agenda: &Agenda,
    windows: &[&WindowView],
    planned: Option<&[WeekPeriod]>,
) -> String {
    let zone = console.local(console.now).time_zone().clone();
    let cell = |hour: i8| {
        let from = date.at(hour, 0, 0, 0).to_zoned(zone.clone()).ok()?;
        let to = from.checked_add(1.hour()).ok()?;
        Some(hour_cell(from.timestamp()..to.timestamp(), agenda, windows, planned))
    };
    (0..HOURS).filter_map(cell).collect()
}

/// Whether the host is on in `hour`, and why. What is `planned` is known only from the start of
/// the agenda; the other hours are drawn from the windows alone.
fn hour_cell(
    hour: Range<Timestamp>,
    agenda: &Agenda,
    windows: &[&WindowView],
    planned: Option<&[WeekPeriod]>,
) -> char {
    let backup = agenda.backup_seconds.map(Duration::from_secs);
    let drawn_span = |window: &WindowView| window.opens..window.drawn_until(backup, agenda.at);
    let mut open_windows =
        windows.iter().filter(|window| !window.paused && overlap(&drawn_span(window), &hour));

    let planned = match planned {
        Some(planned) if agenda.at < hour.end => planned,
        Some(_) | None => {
            let is_on =
                open_windows.any(|window| !is_booked_off(agenda, &window.host, hour.clone()));
            return if is_on { IN_WINDOW } else { EMPTY };
        }
    };

    // A certain period counts before one that is only possible (`open`).
    let strongest =
        periods_within(planned, hour.clone()).min_by_key(|period| (period.open, period.kind));
    // A backup window has no end. If the host is on for it at all, it may be on for as long as the
    // last backups took, which the planned periods do not include.
    let backup_may_run = |window: &WindowView| {
        window.closes.is_none() && periods_within(planned, drawn_span(window)).next().is_some()
    };
    match strongest {
        Some(period) if period.open => MAYBE_ON,
        Some(period) if matches!(period.kind, OnKind::Schedule | OnKind::Upkeep) => IN_WINDOW,
        Some(_) => OTHER_REASON,
        None if open_windows.any(|window| backup_may_run(window)) => MAYBE_ON,
        None => EMPTY,
    }
}

fn periods_within(
    planned: &[WeekPeriod],
    span: Range<Timestamp>,
) -> impl Iterator<Item = &WeekPeriod> {
    planned.iter().filter(move |period| overlap(&(period.from..period.until), &span))
}

fn overlap(first: &Range<Timestamp>, second: &Range<Timestamp>) -> bool {
    first.start < second.end && second.start < first.end
}

/// Whether a booking keeps `host` off for all of `times`, and no booking has it on in between.
fn is_booked_off(agenda: &Agenda, host: &HostName, times: Range<Timestamp>) -> bool {
    let (off, on): (Vec<_>, Vec<_>) = agenda
        .bookings
        .iter()
        .filter(|booking| booking.host == *host)
        .partition(|booking| booking.wants == Wants::Off);
    off.iter().any(|off| off.from <= times.start && times.end <= off.until)
        && !on.iter().any(|on| on.from < times.end && times.start < on.until)
}

/// `08:00-18:00 office-hours`, or `quorum from 23:00` if the end is not known.
fn describe_period(console: &Console, date: Date, period: &NamedPeriod) -> String {
    /// Beyond a week, the name of a weekday is ambiguous.
    const WEEKDAY_WITHIN_DAYS: i64 = 6;
    let NamedPeriod { from, until, name } = period;

    let clock = |at: Timestamp| {
        let at = console.local(at);
        let form = match at.date().duration_since(date).as_hours() / 24 {
            0 => "%H:%M",
            days if days.abs() <= WEEKDAY_WITHIN_DAYS => "%a %H:%M",
            _ => "%Y-%m-%d",
        };
        at.strftime(form).to_string()
    };

    let opens = clock(*from);
    let name = console.localised(&escaped(name));
    let Some(until) = *until else { return format!("{name} from {opens}") };
    let closes = clock(until);

    // In the hour that occurs twice when summer time ends, only the zone's abbreviation tells the
    // two times apart.
    let with_zone = |at: Timestamp| console.local(at).strftime("%H:%M %Z").to_string();
    if closes == opens {
        return format!("{}-{} {name}", with_zone(*from), with_zone(until));
    }
    format!("{opens}-{closes} {name}")
}

#[cfg(test)]
mod tests {
    use spot_planner::status::week::HostHours;
    use spot_policy::text::must_read;

    use super::*;

    #[test]
    fn the_first_day_names_windows_that_opened_earlier() {
        let policy = must_read(
            r#"timezone: Europe/Berlin
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
  host3: { tier: high, mac: "a8:a1:59:00:00:03" }
policies:
  - name: always
    hosts: [host2]
    run: [{ from: 0 0 * * *, to: 0 12 * * * }, { from: 0 12 * * *, to: 0 0 * * * }]
  - { name: weekend, hosts: [host3], run: [{ from: 0 9 * * Sat, to: 0 23 * * Sun }] }
"#,
        );
        let sunday = "2026-11-28T23:00:00Z".parse().unwrap();
        let console = Console::stdout(sunday).in_zone(policy.zone().unwrap().clone());

        let drawn = draw(&console, &Agenda::of(&policy, &[], None, sunday, 2));
        let lines: Vec<&str> = drawn.lines().filter(|line| line.contains("Sun 11-29")).collect();

        let [always, weekend] = lines[..] else { panic!("{drawn}") };
        assert!(always.ends_with("████  always from 2025-01-02"), "{drawn}");
        assert!(weekend.ends_with("███·  Sat 09:00-23:00 weekend"), "{drawn}");
    }

    #[test]
    fn the_guest_that_keeps_a_host_on_is_named() {
        let from: Timestamp = "2026-11-23T05:30:00Z".parse().unwrap();
        let policy = must_read("{ timezone: UTC, hosts: { host1: { tier: low } } }");
        let mut agenda = Agenda::of(&policy, &[], None, from, 2);
        let until = agenda.end();
        let sentence = "guest 130 cannot leave".to_owned();
        let periods = vec![WeekPeriod {
            from,
            until,
            kind: OnKind::Guests,
            sentence,
            open: false,
            ends_with_backup: false,
        }];
        agenda.hours.push(HostHours { host: "host2".into(), periods });

        let drawn = draw(&Console::stdout(from).in_zone(TimeZone::UTC), &agenda);
        assert!(drawn.contains("it will be kept on, because guest 130 cannot leave"), "{drawn}");
    }

    #[test]
    fn a_period_of_seconds_is_not_listed() {
        let from: Timestamp = "2026-11-23T08:00:00Z".parse().unwrap();
        let end = from + Duration::from_hours(24);
        for (seconds, listed) in [(20, 0), (60, 1)] {
            let until = from + Duration::from_secs(seconds);
            let sentence = String::new();
            let period = WeekPeriod {
                from,
                until,
                kind: OnKind::Person,
                sentence,
                open: false,
                ends_with_backup: false,
            };
            assert_eq!(periods_outside_windows(&[], &[period], end).len(), listed, "{seconds} s");
        }
    }

    #[test]
    fn every_day_is_shown_in_full() {
        let policy = must_read(
            "{ timezone: UTC, hosts: { host1: { tier: low }, host2: { tier: medium, mac: \
             'a8:a1:59:00:00:02' } }, policies: [{ name: office, hosts: [host2], run: [{ from: 0 8 \
             * * *, for: 10h }] }] }",
        );
        let at = "2026-11-23T05:30:00Z".parse().unwrap();
        let console = Console::stdout(at).in_zone(TimeZone::UTC);

        let drawn = draw(&console, &Agenda::of(&policy, &[], None, at, 3));

        let hours_per_day: Vec<_> = drawn
            .lines()
            .filter(|line| line.contains("11-2"))
            .map(|day| day.matches('█').count())
            .collect();
        assert_eq!(hours_per_day, [10; 3], "{drawn}");
    }

    #[test]
    fn a_month_shows_each_day_with_a_window_and_folds_the_others() {
        let policy = must_read(
            r#"timezone: UTC
hosts: { host1: { tier: low }, host2: { tier: medium, mac: "a8:a1:59:00:00:02" } }
policies:
  - { name: updates, hosts: [host2], run: [{ from: "0 9 * * Sat#1", for: 3h }] }
  - { name: party, hosts: [host2], run: [{ from: "2026-12-24 18:00", to: "2026-12-25 02:00" }] }
"#,
        );
        let at = "2026-12-01T05:30:00Z".parse().unwrap();
        let console = Console::stdout(at).in_zone(TimeZone::UTC);

        let drawn = draw(&console, &Agenda::of(&policy, &[], None, at, 30));
        let days: Vec<&str> = drawn.lines().skip(3).map(str::trim).collect();

        let month = [
            "Tue 12-01  to Fri 12-04: none",
            "Sat 12-05  ·········███············  09:00-12:00 updates",
            "Sun 12-06  to Wed 12-23: none",
            "Thu 12-24  ··················██████  18:00-Fri 02:00 party",
            "Fri 12-25  ██······················",
            "Sat 12-26  to Wed 12-30: none",
        ];
        assert_eq!(days, month);
    }

    #[test]
    fn a_backup_window_without_an_end_is_drawn_as_long_as_backups_take() {
        let at: Timestamp = "2026-11-23T05:30:00Z".parse().unwrap();
        let policy = must_read("{ timezone: UTC, hosts: { host1: { tier: low } } }");
        let opens = "2026-11-23T20:00:00Z".parse().unwrap();
        let window = WindowView {
            host: "host2".into(),
            policy: "nightly".to_owned(),
            opens,
            closes: None,
            cheapest: None,
            paused: false,
            open: false,
            upkeep: false,
            reason: None,
            remaining: Vec::new(),
        };
        let mut agenda = Agenda { windows: vec![window], ..Agenda::of(&policy, &[], None, at, 3) };
        let console = Console::stdout(at).in_zone(TimeZone::UTC);

        for (took, hours) in [(None, 1), (Some(3 * 3600), 3)] {
            agenda.backup_seconds = took;
            let drawn = draw(&console, &agenda);
            assert_eq!(drawn.matches('█').count(), hours, "{drawn}");
        }
    }

    #[test]
    fn a_window_in_the_repeated_hour_shows_which_pass_it_means() {
        let policy = must_read(
            r#"timezone: Europe/Berlin
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
policies:
  - { name: night, hosts: [host2], run: [{ from: 30 2 * * *, for: 1h }] }
"#,
        );
        let saturday = "2026-10-24T22:00:00Z".parse().unwrap();
        let console = Console::stdout(saturday).in_zone(policy.zone().unwrap().clone());

        let drawn = draw(&console, &Agenda::of(&policy, &[], None, saturday, 1));
        assert!(drawn.contains("02:30 CEST-02:30 CET night"), "{drawn}");
    }
}
