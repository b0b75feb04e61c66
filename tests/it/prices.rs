//! The providers' lines in `docs/prices.md`, each read from a stand-in on loopback that answers
//! in that provider's form. Only the server's address is replaced in them.

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener};
use std::os::unix::fs::PermissionsExt;

use jiff::{Timestamp, ToSpan};
use serde_json::{Value, json};
use spot::config::Config;
use spot_model::SignalValues;
use tempfile::TempDir;

use crate::fixture::spot;

const MANUAL: &str = include_str!("../../docs/prices.md");
const NOW: &str = "2027-01-04T22:40:00Z";

/// What a stand-in was asked.
struct Request {
    head: String,
    body: Value,
}

impl Request {
    fn is_post_with_token(&self) -> bool {
        let lines = ["post /", "authorization: bearer a-token", "content-type: application/json"];
        lines.iter().all(|line| self.head.to_lowercase().contains(line))
    }
}

fn stand_in(answer: impl Fn(&Request) -> (u16, Value) + Send + 'static) -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port is free");
    let at = listener.local_addr().expect("it is bound");
    std::thread::spawn(move || {
        for mut stream in listener.incoming().map_while(Result::ok) {
            let mut reader = BufReader::new(&stream);
            let mut head = String::new();
            while reader.read_line(&mut head).expect("a line") > 2 {}
            let length = head
                .split("content-length: ")
                .nth(1)
                .and_then(|rest| rest.lines().next())
                .map_or(0, |length| length.parse().expect("a number"));
            let body = serde_json::from_reader(reader.take(length)).unwrap_or_default();

            let (status, body) = answer(&Request { head, body });
            write!(stream, "HTTP/1.1 {status} \r\nconnection: close\r\n\r\n{body}").expect("sent");
        }
    });
    at
}

/// The lines under a heading of the manual, with the stand-in as their server.
fn lines(heading: &str, server: SocketAddr) -> String {
    let (_, section) = MANUAL.split_once(&format!("\n## {heading}\n")).expect("the heading");
    let lines = section
        .split("```")
        .nth(1)
        .and_then(|block| block.strip_prefix("yaml\n"))
        .expect("a block of YAML");
    let url = lines.split('"').nth(1).expect("a URL");
    let origin: Vec<&str> = url.split('/').take(3).collect();
    lines.replace(&origin.join("/"), &format!("http://{server}"))
}

/// A folder with these lines in its `spot.yaml`. Its only host closes every connection.
fn home(lines: &str) -> TempDir {
    let folder = tempfile::tempdir().expect("a folder");
    for name in ["token", "tibber-token", "ha-token"] {
        let path = folder.path().join(name);
        fs::write(&path, "a-token").expect("written");
        fs::set_permissions(path, fs::Permissions::from_mode(0o600)).expect("it is ours");
    }

    let listener = TcpListener::bind("127.0.0.1:0").expect("a port is free");
    let host = listener.local_addr().expect("it is bound");
    let pin = ["AB"; 32].join(":");
    std::thread::spawn(move || listener.incoming().for_each(drop));
    let config = format!(
        "hosts: {{ host1: {{ url: 'https://{host}', pins: ['{pin}'] }} }}\n\
         token: {{ id: 'spot@pve!spot', file: token }}\n\
         here: host1\npolicies: policies\nstate: state\nsocket: spot.sock\n\
         wake_only: ['{host}']\n{lines}"
    );
    fs::write(folder.path().join("spot.yaml"), config).expect("written");
    folder
}

/// Each period as `22:00-23:00 0.1`, in UTC.
fn read(heading: &str, server: SocketAddr) -> Result<String, String> {
    let home = home(&lines(heading, server));
    let config = Config::read(home.path().join("spot.yaml")).expect("the lines are valid");
    let source = config.signals.values().next().expect("one signal");

    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let read = spot_io::signals::read(source, NOW.parse().expect("an instant"));
    let SignalValues::List(list) = runtime.expect("a runtime").block_on(read)? else {
        panic!("no list")
    };

    let clock = |at: Timestamp| at.strftime("%H:%M").to_string();
    let periods: Vec<_> = list
        .iter()
        .map(|span| format!("{}-{} {}", clock(span.from), clock(span.until), span.value))
        .collect();
    Ok(periods.join(", "))
}

fn tibber(today: Value, tomorrow: Value) -> Value {
    let home =
        json!({"currentSubscription": {"priceInfo": {"today": today, "tomorrow": tomorrow}}});
    json!({"data": {"viewer": {"homes": [home]}}})
}

#[test]
fn the_lines_of_each_provider_give_its_periods() {
    let rows = [
        (
            "aWATTar",
            json!({"object": "list", "url": "/at/v1/marketdata", "data": [
                {"start_timestamp": 1_799_100_000_000_u64, "end_timestamp": 1_799_103_600_000_u64,
                 "marketprice": 87.3, "unit": "Eur/MWh"},
                {"start_timestamp": 1_799_103_600_000_u64, "end_timestamp": 1_799_107_200_000_u64,
                 "marketprice": -4.1, "unit": "Eur/MWh"},
            ]}),
            "22:00-23:00 0.0873, 23:00-00:00 -0.0041",
        ),
        (
            "Tibber",
            tibber(
                json!([{"startsAt": "2027-01-04T23:45:00.000+01:00", "total": 0.2811}]),
                json!([{"startsAt": "2027-01-05T00:00:00.000+01:00", "total": 0.27}]),
            ),
            "22:45-23:00 0.2811, 23:00-23:15 0.27",
        ),
        (
            "Octopus Agile",
            // The latest comes first.
            json!({"count": 2, "next": null, "previous": null, "results": [
                {"value_exc_vat": 20.0, "value_inc_vat": 21.0, "payment_method": null,
                 "valid_from": "2027-01-04T22:30:00Z", "valid_to": "2027-01-04T23:00:00Z"},
                {"value_exc_vat": 15.3, "value_inc_vat": 16.065, "payment_method": null,
                 "valid_from": "2027-01-04T22:00:00Z", "valid_to": "2027-01-04T22:30:00Z"},
            ]}),
            "22:00-22:30 0.16065, 22:30-23:00 0.21",
        ),
        (
            "Nord Pool, through the integration from HACS",
            json!({"state": "0.61", "attributes": {
                "raw_today": [{"start": "2027-01-04T23:45:00+01:00",
                               "end": "2027-01-05T00:00:00+01:00", "value": 0.61}],
                "raw_tomorrow": [{"start": "2027-01-05T00:00:00+01:00",
                                  "end": "2027-01-05T00:15:00+01:00", "value": null}],
            }}),
            "22:45-23:00 0.61",
        ),
        (
            "EPEX Spot, through Home Assistant",
            json!({"state": "0.25", "attributes": {"data": [{
                "start_time": "2027-01-04T23:00:00+01:00", "end_time": "2027-01-05T00:00:00+01:00",
                "price_per_kwh": 0.25,
            }]}}),
            "22:00-23:00 0.25",
        ),
        (
            "Forecast.Solar",
            json!({"message": {"code": 0, "type": "success", "text": ""}, "result": {
                "2027-01-05T06:44:10+00:00": 0,
                "2027-01-05T07:00:00+00:00": 180,
                "2027-01-05T08:00:00+00:00": 940,
            }}),
            "06:44-07:00 0, 07:00-08:00 180, 08:00-09:00 940",
        ),
        (
            "Open-Meteo",
            json!({"utc_offset_seconds": 0, "minutely_15": {
                "time": [1_799_132_400, 1_799_133_300],
                "global_tilted_irradiance_instant": [0.0, 41.5],
            }}),
            "07:00-07:15 0, 07:15-07:30 -41.5",
        ),
    ];

    // The one that is asked for each day has a test of its own.
    assert_eq!(MANUAL.matches("```yaml").count(), rows.len() + 1);
    for (heading, body, periods) in rows {
        let server = stand_in(move |_| (200, body.clone()));
        assert_eq!(read(heading, server).as_deref(), Ok(periods), "{heading}");
    }
}

#[test]
fn tibber_is_sent_a_query_and_its_refusal_is_told() {
    let server = stand_in(|request| {
        let query = request.body["query"].as_str().unwrap_or_default();
        assert!(request.is_post_with_token(), "{}", request.head);
        assert_eq!(query.matches('{').count(), query.matches('}').count());
        assert!(query.contains("tomorrow { startsAt total }"), "{query}");
        (200, json!({"data": null, "errors": [{"message": "invalid token"}]}))
    });

    let why = read("Tibber", server).expect_err("there is no list");
    assert!(why.ends_with("the source says: invalid token"), "{why}");
}

#[test]
fn home_assistant_is_asked_for_today_and_for_tomorrow() {
    let answer = |start: &str, end: &str, price: f64| {
        let entry = json!({"start": start, "end": end, "price": price});
        (200, json!({"changed_states": [], "service_response": {"SE3": [entry]}}))
    };
    let today = answer("2027-01-04T22:45:00+00:00", "2027-01-04T23:00:00+00:00", 612.4);
    for (tomorrow, periods) in [
        (
            answer("2027-01-04T23:00:00+00:00", "2027-01-04T23:15:00+00:00", 480.0),
            "22:45-23:00 0.6124, 23:00-23:15 0.48",
        ),
        ((200, json!({"service_response": {"SE3": []}})), "22:45-23:00 0.6124"),
        ((500, Value::Null), "22:45-23:00 0.6124"),
    ] {
        let today = today.clone();
        let server = stand_in(move |request| match request.body["date"].as_str() {
            Some("2027-01-04") if request.is_post_with_token() => today.clone(),
            Some("2027-01-05") => tomorrow.clone(),
            _ => (400, Value::Null),
        });
        assert_eq!(read("Nord Pool, through Home Assistant", server).as_deref(), Ok(periods));
    }
}

#[test]
fn a_mistake_in_the_lines_is_reported_with_its_remedy() {
    for (keys, said) in [
        ("list: { at: data }", "must begin with `/`: write `/data`"),
        ("list: { at: [] }", "`at` of signal `price` is empty"),
        ("list: { strat: time }", "`start`"),
        ("list: { factor: 0 }", "a number other than 0"),
        ("list: { factor: 1/1000 }", "such as 0.001"),
        ("json: /data, list: { value: price }", "both `json` and `list`"),
        ("post: '{ viewer { homes } }'", "is not valid JSON"),
        ("post: '{\"day\": \"{date}\"}'", "works only with `list`"),
    ] {
        let home = home(&format!("signals: {{ price: {{ url: 'http://127.0.0.1:9', {keys} }} }}"));
        let faults = Config::read(home.path().join("spot.yaml")).err().unwrap_or_default();
        assert!(matches!(&faults[..], [fault] if fault.contains(said)), "{keys}: {faults:?}");
    }
}

#[test]
fn doctor_shows_a_list_and_reports_one_that_is_over() {
    #[expect(clippy::disallowed_methods, reason = "`spot doctor` goes by the real clock")]
    let now = Timestamp::now();
    for (first_hour, state, said) in [
        (-1, "good", "signal price is 0.3; its list has 3 values"),
        (2, "good", "signal price has no value yet; its list has 3 values"),
        (-24, "fault", "its list has no value for this time"),
    ] {
        let entry = |(index, total): (i64, f64)| json!({"startsAt": now + (first_hour + 2 * index).hours(), "total": total});
        let body = tibber((0..).zip([0.3, 0.1, 0.4]).map(entry).collect(), json!([]));
        let home = home(&lines("Tibber", stand_in(move |_| (200, body.clone()))));

        let mut doctor = spot();
        doctor.current_dir(home.path()).args(["--config", "spot.yaml", "doctor", "--json"]);
        let found: Value =
            serde_json::from_slice(&doctor.output().expect("it runs").stdout).expect("JSON");
        let checks = found["checks"].as_array().expect("a list");
        let check = checks
            .iter()
            .find(|check| check["sentence"].as_str().is_some_and(|text| text.contains(said)));
        assert_eq!(check.map(|check| &check["state"]), Some(&json!(state)), "{found:#}");
    }
}
