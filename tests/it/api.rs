//! The HTTP API, and the command line that uses it from another machine: the built program with a
//! simulated cluster on loopback. Every answer is compared with the description that it serves.

mod client;
mod tls;

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use client::{ANNA, CI, Client, PASSWORD, READER};
use serde_json::{Value, json};
use spot_remote::control::VERSION;
use spot_testkit::running::Running;

fn host<'s>(status: &'s Value, name: &str) -> &'s Value {
    status["hosts"].as_array().expect("hosts").iter().find(|host| host["name"] == name).expect(name)
}

/// Who holds the leases of a host.
fn holders(api: &Client, name: &str) -> Vec<String> {
    let status = api.get("/api/v1/status", READER).json();
    host(&status, name)["leases"]
        .as_array()
        .expect("leases")
        .iter()
        .filter(|lease| lease["wants"] == "awake")
        .map(|lease| lease["by"].as_str().expect("a name").to_owned())
        .collect()
}

/// The paths that the sources below `folder` give to the router.
fn routed(folder: &Path, found: &mut BTreeSet<String>) {
    for path in fs::read_dir(folder).expect("a folder").map(|entry| entry.expect("there").path()) {
        if path.is_dir() {
            routed(&path, found);
        } else if path.extension().is_some_and(|kind| kind == "rs") {
            let text = fs::read_to_string(&path).expect("a source");
            let paths = text.split(".route(").skip(1).filter_map(|rest| rest.split('"').nth(1));
            found.extend(paths.map(str::to_owned));
        }
    }
}

#[test]
fn every_route_is_described_and_answers_as_described() {
    let api = Client::start();
    let paths = api.description["paths"].as_object().expect("paths");
    let mut routes = BTreeSet::new();
    routed(&Path::new(env!("CARGO_MANIFEST_DIR")).join("src/remote"), &mut routes);
    assert!(routes.len() > 20, "{routes:?}");
    for route in routes.iter().filter(|route| !route.contains("{*")) {
        assert!(paths.contains_key(&route.replace("{command}", "up")), "{route} is not described");
    }

    let values = [("{host}", "host2"), ("{name}", "host2"), ("{guest}", "games"), ("{id}", "1")];
    for (path, item) in paths.iter().filter(|(path, _)| *path != "/events") {
        let filled = values
            .iter()
            .fold(path.clone(), |path, (name, to)| path.replace(name, to))
            .replace("{want}", "up")
            .replace("{key}", "unknown");
        for method in ["get", "post"].into_iter().filter(|method| item.get(method).is_some()) {
            let is_command = item[method]["tags"][0] == "commands" && !path.ends_with("control");
            let path = if is_command { format!("{filled}?preview") } else { filled.clone() };

            // `send` compares each answer with the description.
            api.send(method, &path, "", "");
            let answer = api.send(method, &path, ANNA, "");
            let works = [200, 409].contains(&answer.status) || !is_command;
            assert!(works, "{path}: {}", answer.body);
            if item[method]["tags"][0] == "reading" {
                assert_eq!(answer.status, 200, "{path}: {}", answer.body);
            }
        }
    }

    assert_eq!(api.commands(), 0, "previews change nothing");
}

#[test]
fn by_default_a_monitor_without_a_token_learns_only_the_status_of_ok() {
    let api = Client::start();

    for (path, without_token) in
        [("/metrics", 401), ("/summary", 401), ("/ok", 200), ("/ok/host3", 200)]
    {
        for secret in [PASSWORD, READER] {
            let answer = api.get(path, secret);
            assert!(answer.status == 200 && answer.body.contains("host3"), "{}", answer.body);
        }

        let answer = api.get(path, "");
        assert_eq!(answer.status, without_token, "{path}");
        assert!(!answer.body.contains("host"), "{path}: {}", answer.body);
    }
    assert_eq!(api.get("/", "").status, 401);
}

#[test]
fn a_wrong_token_or_option_is_refused_and_changes_nothing() {
    let api = Client::start();
    let up = "/api/v1/hosts/host3/up";
    let ask = &json!({ "v": VERSION, "command": { "want": "up", "hosts": ["host3"] } }).to_string();
    let reload = &json!({ "v": VERSION, "admin": { "do": "reload" } }).to_string();
    let large = "x".repeat(64 * 1024 + 1);

    for (path, token, body, status, why) in [
        (up, "", "", 401, "has no API token"),
        (up, "0123456789abcdef", "", 401, "not listed in spot.yaml"),
        (up, PASSWORD, "", 401, "not listed in spot.yaml"),
        (up, READER, "", 403, "dashboard may only read"),
        ("/api/v1/control", READER, ask, 403, "dashboard may only read"),
        ("/api/v1/control", ANNA, "{}", 400, "not understood"),
        ("/api/v1/control", ANNA, reload, 403, "local socket"),
        (up, ANNA, "fro=4h", 400, "`fro` is not an option"),
        (up, ANNA, "for=soon", 400, "`for` has an invalid value"),
        (up, ANNA, r#"{"until":"teatime"}"#, 400, "`until` has an invalid value"),
        (up, ANNA, r#"{"for":"#, 400, "not understood"),
        (up, ANNA, "wait=2h", 400, "at most"),
        (up, ANNA, large.as_str(), 413, "larger than 64 KiB"),
        ("/api/v1/control", READER, large.as_str(), 413, "larger than 64 KiB"),
        ("/api/v1/hosts/%FF/up", ANNA, "", 400, "not valid UTF-8"),
        ("/api/v1/hosts/host3/up?for=1h", ANNA, "for=2h", 400, "twice"),
        ("/api/v1/hosts/host3/freeze", ANNA, "for=2h", 400, "`for` is not an option"),
        ("/api/v1/hosts/host9/up", ANNA, "", 409, "no policy names a host host9"),
        ("/api/v1/hosts/host1/down", ANNA, "", 409, "always on"),
    ] {
        let answer = api.send("post", path, token, body);
        assert_eq!(answer.status, status, "{path} {body}: {}", answer.body);
        assert!(answer.body.contains(why), "{path} {body}: {}", answer.body);
    }

    for (method, path, status) in [("get", up, 405), ("post", "/api/v1/hosts/host3/fence", 404)] {
        let answer = api.send_undescribed(method, path, ANNA, "");
        assert!(answer.status == status && answer.json()["error"].is_object(), "{}", answer.body);
    }

    for _ in 0..10 {
        assert_eq!(api.get("/api/v1/status", "an-old-token-of-a-script").status, 401);
    }
    assert_eq!(api.commands(), 0, "and the right token still reads this");
}

#[test]
fn no_time_at_the_edge_of_the_calendar_ends_the_service() {
    let api = Client::start();
    let control = |token, what: Value| {
        let mut request = json!({ "v": VERSION });
        request.as_object_mut().expect("an object").extend(what.as_object().expect("one").clone());
        api.send("post", "/api/v1/control", token, &request.to_string())
    };

    for time in ["9999-12-30T00:00:00Z", "9999-12-30T22:00:00Z", "-009999-01-02T02:00:00Z"] {
        let agenda =
            control(READER, json!({ "query": { "at": "agenda", "days": 7, "from": time } }));
        assert!(agenda.status == 400 && agenda.body.contains("1970 to 8999"), "{}", agenda.body);

        let history = json!({ "query": { "at": "history", "since": time, "limit": u32::MAX } });
        assert_eq!(control(READER, history).status, 200);
        for want in ["up", "down"] {
            let ask = json!({ "command": { "want": want, "hosts": ["host3"], "until": time } });
            assert_eq!(
                control(ANNA, ask).json()["command_reply"]["said"],
                "refused",
                "{want} {time}"
            );
        }
    }

    let last = json!({ "at": "agenda", "days": u32::MAX, "from": "8999-12-31T00:00:00Z" });
    assert_eq!(control(READER, json!({ "query": last })).json()["query_result"]["days"], 400);

    for options in ["from=9999-12-30T21:59:00Z&until=18:00", "from=9999-12-30T21:59:00Z&for=1h"] {
        let answer = api.send("post", "/api/v1/hosts/host3/up", ANNA, options);
        assert!([400, 409].contains(&answer.status), "{options}: {}", answer.body);
    }
    assert_eq!(api.commands(), 0, "and it still answers");
}

#[test]
fn tokens_hold_leases_and_a_repeated_request_does_no_harm() {
    let api = Client::start();
    let post = |path: &str, token, body| api.send("post", &format!("/api/v1/{path}"), token, body);

    let woken = post("hosts/host3/up?wait=2m", CI, r#"{"for":"4h","because":"builds"}"#);
    assert_eq!((woken.status, &woken.json()["commands"][0]["state"]), (200, &json!("done")));
    assert_eq!(host(&api.get("/api/v1/status", CI).json(), "host3")["state"], "awake");
    assert_eq!(post("hosts/host3/up?for=4h", CI, "").status, 200);
    assert_eq!(holders(&api, "host3"), ["ci"]);

    // Another's lease ends only with a confirmation, and comes back with `undo`.
    assert_eq!(post("hosts/host2/up?for=4h", CI, "").status, 200);
    let shown = post("hosts/host2/down?preview", ANNA, "").json();
    assert!(
        shown["others"][0].as_str().is_some_and(|text| text.contains("ci's request")),
        "{shown}"
    );
    assert_eq!(post("hosts/host2/down", ANNA, "").status, 428);
    assert_eq!(holders(&api, "host2"), ["ci"]);
    // A guest that cannot leave keeps host2 on, whoever asks.
    assert_eq!(post("hosts/host2/down?yes&wait=1s", ANNA, "").json()["said"], "accepted");
    assert_eq!(holders(&api, "host2"), [""; 0]);
    assert_eq!(api.laptop(ANNA, &["undo", "host2"]).0, 0);
    assert_eq!(holders(&api, "host2"), ["ci"]);

    assert_eq!(post("hosts/host3/up", CI, "from=2026-11-25+09:00&until=11:00").status, 200);
    for _ in 0..2 {
        assert_eq!(post("hosts/host3/release", CI, "").status, 200);
    }
    assert_eq!(holders(&api, "host3"), [""; 0]);
    let booked = &api.get("/api/v1/status", CI).json()["bookings"][0];
    assert_eq!(booked["until"], "2026-11-25T10:00:00Z", "it stands, in the policy's zone");

    // The page warns of the sentences in `others`.
    let shown = post("hosts/host3/release?preview", ANNA, "").json();
    assert!(
        shown["others"][0].as_str().is_some_and(|text| text.contains("booking by ci")),
        "{shown}"
    );

    // A guest that was never seen running is not in the status.
    let (code, said) = api.laptop(READER, &["why", "games"]);
    assert!(code == 0 && said.contains("games is stopped on host2"), "{said}");
    assert!(said.contains("up --guest 203"), "{said}");

    let started = post("guests/games/up?wait=2m", ANNA, "");
    assert_eq!(started.status, 200, "{}", started.body);
    assert_eq!(started.json()["commands"][0]["guest"], 203);
}

#[test]
fn a_token_books_a_holiday_and_stops_a_guest() {
    let api = Client::start();
    let post = |path: &str, token| api.send("post", &format!("/api/v1/{path}"), token, "");
    let bookings = || api.get("/api/v1/status", READER).json()["bookings"].clone();
    let holiday = "hosts/host3/down?from=2026-12-24&until=2027-01-04";

    assert_eq!(post(&format!("{holiday}&preview"), ANNA).json()["said"], "preview");
    assert_eq!(post("hosts/host3/down?from=2026-01-01&for=1h", ANNA).status, 400);
    assert_eq!(post("hosts/host3/down?from=2026-12-24&until=2026-12-20", ANNA).status, 400);
    assert_eq!(post("hosts/host3/down?from=2026-12-24", ANNA).status, 409);
    assert!(bookings().is_null());

    for _ in 0..2 {
        assert_eq!(post(holiday, ANNA).status, 200);
    }
    assert_eq!(post("hosts/host3/release", ANNA).status, 200);
    assert_eq!(post("hosts/host3/undo?from=2026-12-24", CI).status, 409);
    assert_eq!(bookings()[0]["until"], "2027-01-03T23:00:00Z");
    assert_eq!(post("hosts/host3/undo?from=2026-12-24", ANNA).status, 200);
    assert!(bookings().is_null());

    assert_eq!(post("hosts/host3/down?from=2026-12-24+9am&for=1h", ANNA).status, 200);
    assert_eq!(post("hosts/host3/undo?from=2026-12-24", ANNA).status, 200, "its day is enough");
    assert!(bookings().is_null());

    assert_eq!(post("guests/games/up?wait=2m", ANNA).status, 200);
    assert_eq!(post("guests/games/learn", READER).status, 403);
    assert_eq!(post("guests/nobody/learn", ANNA).status, 409);
    let learned = post("guests/games/learn", ANNA);
    assert!(learned.body.contains("counts as idle already"), "{}", learned.body);
    let forgotten = post("guests/games/learn?forget", ANNA);
    assert!(forgotten.body.contains("no idle load is set"), "{}", forgotten.body);

    assert_eq!(post("guests/games/down", READER).status, 403);
    assert_eq!(post("guests/games/down", CI).status, 428);
    assert_eq!(post("guests/202/down?yes", ANNA).status, 409);
    let stopped = post("guests/games/down?wait=2m", ANNA);
    assert_eq!(stopped.json()["commands"][0]["state"], "done", "{}", stopped.body);
    assert_eq!(holders(&api, "host2"), [""; 0]);
}

#[test]
fn a_token_releases_only_what_it_began() {
    let api = Client::without_running_guests();
    let post = |command: &str, token| {
        let answer = api.send("post", &format!("/api/v1/hosts/host2/{command}"), token, "");
        assert_eq!(answer.status, 200, "{command}: {}", answer.body);
    };
    let shown = || host(&api.get("/api/v1/status", READER).json(), "host2").clone();
    let paused = || shown()["leases"].to_string().contains("\"rest\"");
    let drained = || shown()["emptying"] == true;
    let testing = || shown()["proving"] == true;
    let cases: [(&str, &dyn Fn() -> bool); 3] =
        [("down", &paused), ("drain", &drained), ("test-wake", &testing)];

    for (command, stands) in cases {
        post(command, ANNA);
        post("release", CI);
        let (code, said) = api.laptop(CI, &["release", "host2"]);
        assert!(code == 1 && said.contains("--yes") && stands(), "{command}: {said}");
        post("release", ANNA);
        assert!(!stands(), "{command}");
    }

    post("drain", ANNA);
    post("up", CI);
    post("release", CI);
    assert!(drained() && !holders(&api, "host2").contains(&"ci".to_owned()));
    post("release?yes", CI);
    assert!(!drained());
}

#[test]
fn a_laptop_without_spot_yaml_gets_what_the_socket_gives() {
    let api = Client::start();
    let (code, said) = api.laptop(ANNA, &["up", "host3", "--for", "4h"]);
    assert!(
        code == 0 && said.contains("waking host3") && said.contains("is on and ready"),
        "{said}"
    );
    assert!(!said.contains("unencrypted"), "loopback needs no warning: {said}");
    assert_eq!(holders(&api, "host3"), ["anna"]);

    for arguments in [
        &["down", "host1"][..],
        &["undo", "host2"],
        &["why", "host9"],
        &["unfreeze", "host3"],
        &["agenda", "--from", "2026-12-01", "--days", "2"],
    ] {
        assert_eq!(api.laptop(ANNA, arguments), api.at_socket(arguments), "{arguments:?}");
    }

    let (code, said) = api.laptop(READER, &["history", "--json"]);
    assert!(code == 0 && said.contains("anna"), "{said}");

    for (token, arguments, why) in [
        (READER, &["down", "host3"][..], "may only read"),
        ("0123456789abcdef", &["status"], "not listed in spot.yaml"),
        ("", &["status"], "SPOT_API_TOKEN"),
    ] {
        let (code, said) = api.laptop(token, arguments);
        assert!(code == 2 && said.contains(why), "{arguments:?}: {said}");
    }

    let (code, said) = api.laptop(ANNA, &["up", "--guest", "games"]);
    assert!(code == 0 && said.matches("runs on host2").count() == 1, "{said}");
}

#[test]
fn a_program_runs_on_the_machine_of_a_caller_who_may_act() {
    let api = Client::start();
    let (code, said) = api.laptop(CI, &["up", "host3", "--", "sh", "-c", "ls; exit 3"]);
    assert!(code == 3 && said.starts_with("home.yaml\n"), "{code}: {said}");
    assert_eq!(holders(&api, "host3"), [""; 0]);

    let (code, said) = api.laptop(READER, &["up", "host3", "--", "ls"]);
    assert!(code == 2 && !said.contains("home.yaml"), "{code}: {said}");
}

#[test]
fn thirty_jobs_from_one_machine_leave_no_lease_behind() {
    let api = Client::start();

    // All jobs start before the first one is waited for.
    let jobs: Vec<_> = (0..30)
        .map(|_| Running::start(api.remote(CI).args(["up", "host3", "--", "true"])))
        .collect();
    for job in jobs {
        let (code, said) = job.ends();
        assert_eq!(code, 0, "{said}");
    }

    assert_eq!(holders(&api, "host3"), [""; 0]);
}
