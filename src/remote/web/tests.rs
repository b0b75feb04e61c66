//! The page over real sockets, without a browser: strangers can do little, and hostile names have
//! no effect.

use std::time::Duration;

use serde_json::json;
use spot_model::{Here, Mode, Moment};
use spot_planner::status::{EntryView, HostView, PolicyView, ServiceState, Status};
use spot_service::problems::ProblemList;
use spot_service::{Command, CommandReply};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::task::LocalSet;

use super::*;

const LIMIT: Duration = Duration::from_secs(20);
const PASSWORD: &str = "correct horse battery";
/// Markup, the end of an attribute, a path, and a mark that reverses the text direction.
const HOSTILE: &str = "<script>alert(1)</script>\"'onload=x&/../\u{202e}";

struct Fixture {
    address: SocketAddr,
    publications: watch::Sender<Arc<Published>>,
    submissions: mpsc::Receiver<Submission>,
}

/// A cluster with one host of that name: it is on, has a blocked action, and runs a guest.
fn published(name: &str) -> Arc<Published> {
    let service_state = ServiceState {
        cluster: name.into(),
        mode: Mode::Act,
        here: Here::Outside,
        policy: PolicyView {
            commit: Some(name.into()),
            age: Some(60),
            refused: Some(name.into()),
            author: Some(name.into()),
            subject: Some(name.into()),
            unreached: Some(name.into()),
            ..PolicyView::default()
        },
        price: None,
        trouble: Some(ServiceTrouble { sentence: name.into(), remedy: name.into() }),
    };
    let civil = "2026-11-23T11:00:00Z".parse().unwrap();
    let mut status = service_state.blank_status(Moment { civil, monotonic: Duration::ZERO });

    let hold = json!({ "code": "x", "host": name, "guest": null, "sentence": name, "remedy": name,
        "until": null });
    let host: HostView = serde_json::from_value(json!({
        "name": name, "node": name, "tier": "high", "state": "awake", "desired": "awake",
        "since": "2026-11-23T10:00:00Z",
        "reasons": [{ "code": "x", "sentence": name, "remedy": "", "until": "2026-11-23T12:00:00Z" }],
        "stage": "", "ended": [], "usage": { "measured": false },
        "savings": spot_planner::status::Savings::default(),
        "holds": [hold], "guests": [201], "frozen": true, "emptying": true, "proving": true,
        "leases": [{ "wants": "awake", "until": null, "because": name, "by": name }],
        "proven": false, "answering": null, "ready": null, "ahead": null,
        "wake": { "since": "2026-11-23T10:59:00Z", "volleys": 2, "failed_rounds": 0, "last_volley": null,
            "until": null, "usual_seconds": 90 },
    }))
    .unwrap();

    status.hosts = vec![host];
    status.gaps = vec![name.into(), name.into()];
    status.quorate = Some(true);
    status.holds = vec![serde_json::from_value(hold).unwrap()];
    status.guests = serde_json::from_value(json!([{ "vmid": 201, "kind": "vm", "name": name,
        "host": name, "status": name, "put_away": null,
        "rule": { "prefer": [name], "otherwise": "migrate", "pinned": false } }]))
    .unwrap();
    status.operations =
        serde_json::from_value(json!([{ "id": 7, "purpose": format!("empty {name}"),
        "host": name, "requests": [name], "since": "2026-11-23T10:59:00Z" }]))
        .unwrap();

    Arc::new(Published::unplanned(status))
}

fn entry(name: &str) -> EntryView {
    serde_json::from_value(json!({ "seq": 1, "at": "2026-11-23T10:00:00Z", "who": name,
        "kind": "held", "sentence": name, "host": name, "guest": null, "undertaking": 7 }))
    .unwrap()
}

fn fixture(name: &str, password: bool, private: bool) -> Fixture {
    let entry = entry(name);
    let found = move |_: &HistorySearch| {
        Ok(SearchResults {
            entries: vec![entry.clone()],
            before: Some(1),
            ..SearchResults::default()
        })
    };
    fixture_with(name, password, private, Arc::new(found))
}

fn fixture_with(name: &str, password: bool, private: bool, search: SearchFn) -> Fixture {
    fixture_of(name, password, private, search, PolicyEditing::default())
}

fn fixture_of(
    name: &str,
    password: bool,
    private: bool,
    search: SearchFn,
    editing: PolicyEditing,
) -> Fixture {
    let (publications, watched) = watch::channel(published(name));
    let (mailbox, submissions) = mpsc::channel(4);
    let feed = ServiceFeed {
        mailbox,
        published: watched,
        search,
        past: Arc::new(|from| Ok(ClusterHistory { from, ..ClusterHistory::default() })),
        process_counters: Arc::new(ProcessCounters::default),
    };

    let settings = WebSettings {
        password: password.then(|| Secret::new(PASSWORD)),
        names: vec!["spot.example.org".into()],
        private,
        proxies: vec!["127.0.0.1".parse().unwrap()],
        zone: TimeZone::UTC,
    };

    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    listener.set_nonblocking(true).unwrap();
    let address = listener.local_addr().unwrap();
    let listener = tokio::net::TcpListener::from_std(listener).unwrap();
    tokio::task::spawn_local(Web::new(feed, settings).with_policy_editing(editing).serve(listener));
    Fixture { address, publications, submissions }
}

/// The server's answer.
struct Answer {
    status: u16,
    head: String,
    body: String,
}

impl Answer {
    fn cookie(&self) -> String {
        self.head
            .lines()
            .find_map(|line| line.strip_prefix("set-cookie: "))
            .and_then(|line| line.split(';').next())
            .unwrap_or_default()
            .to_owned()
    }
}

impl Fixture {
    async fn send(&self, head: &str, body: &str) -> Answer {
        let mut stream = TcpStream::connect(self.address).await.unwrap();
        let length = body.len();
        let host = if head.contains("\nHost:") { "" } else { "Host: spot\r\n" };
        let whole = format!(
            "{}\r\n{host}Connection: close\r\nContent-Length: {length}\r\n\r\n{body}",
            head.replace('\n', "\r\n")
        );
        // The server may close the connection while a request that is too long is still being sent.
        let _ = stream.write_all(whole.as_bytes()).await;

        let mut bytes = Vec::new();
        let _ = tokio::time::timeout(LIMIT, stream.read_to_end(&mut bytes)).await.unwrap();

        let text = String::from_utf8_lossy(&bytes).into_owned();
        let (head, body) = text.split_once("\r\n\r\n").unwrap_or((&text, ""));
        let status = head.get(9..12).and_then(|code| code.parse().ok()).unwrap_or(0);
        Answer { status, head: head.to_owned(), body: body.to_owned() }
    }

    async fn get(&self, path: &str, more: &str) -> Answer {
        self.send(&format!("GET {path} HTTP/1.1{more}"), "").await
    }

    /// A form as a browser sends it from our own page.
    async fn post(&self, path: &str, more: &str, body: &str) -> Answer {
        let form = "\nContent-Type: application/x-www-form-urlencoded\nOrigin: http://spot";
        self.send(&format!("POST {path} HTTP/1.1{form}{more}"), body).await
    }

    /// The session cookie and the CSRF token.
    async fn logged_in(&self) -> (String, String) {
        let given = format!("name=anna&password={}", PASSWORD.replace(' ', "+"));
        let answer = self.post("/login", "", &given).await;
        assert_eq!(answer.status, 303, "{}", answer.body);

        let cookie = format!("\nCookie: {}", answer.cookie());
        let page = self.get("/", &cookie).await.body;
        let (_, form) = page.split_once("name=\"form\" value=\"").expect("the form to log out");
        (cookie, form.split('"').next().unwrap().to_owned())
    }
}

/// Answers a request like the service would, and returns it.
async fn answered(fixture: &mut Fixture) -> (Command, String) {
    answered_naming(fixture, &[]).await
}

/// The same, with other people who need the host.
async fn answered_naming(fixture: &mut Fixture, others: &[&str]) -> (Command, String) {
    let submission =
        tokio::time::timeout(LIMIT, fixture.submissions.recv()).await.unwrap().unwrap();
    let reply = match &submission.command {
        Command::Preview { .. } => CommandReply::Preview {
            sentences: vec!["so it would".into()],
            others: others.iter().map(|other| (*other).into()).collect(),
            caution: None,
            effects: Vec::new(),
            ends: Default::default(),
            plan: Box::default(),
        },
        _ => CommandReply::Accepted { sentences: Vec::new(), follow: Vec::new() },
    };

    submission.reply_to.unwrap().send(reply).unwrap();
    (submission.command, submission.by)
}

fn inside<T>(story: impl Future<Output = T>) -> T {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    LocalSet::new().block_on(&runtime, story)
}

/// A page without the hidden values of its forms.
fn shown(body: &str) -> String {
    let mut parts = body.split("<option value=\"");
    let first = parts.next().unwrap_or_default().to_owned();
    first + &parts.map(|part| part.split_once('"').map_or("", |(_, rest)| rest)).collect::<String>()
}

#[test]
fn a_hostile_name_is_escaped_on_every_page() {
    inside(async {
        let mut fixture = fixture(HOSTILE, true, false);
        let (cookie, _) = fixture.logged_in().await;
        let host = page::encoded(HOSTILE);
        let script = page::encoded("<script>alert(2)</script>");

        for path in [
            "/".to_owned(),
            format!("/host/{host}"),
            format!("/host/{script}"),
            "/week".into(),
            "/action/7".into(),
            format!("/history?words={script}&host={script}&before={script}"),
            format!("/{script}"),
        ] {
            let answer = fixture.get(&path, &cookie).await;
            assert!(matches!(answer.status, 200 | 404), "{path}: {}", answer.status);
            assert_eq!(answer.body.matches("<script").count(), 1, "{path}: only our own");
            assert!(!shown(&answer.body).contains('\u{202e}'), "{path} turns the line around");
        }

        let path = format!("/ask/release/{host}?hours={script}&because={script}");
        let (answer, _asked) = tokio::join!(
            async {
                // A second client, because `fixture` is borrowed by the service below.
                let other = Fixture {
                    address: fixture.address,
                    publications: fixture.publications.clone(),
                    submissions: mpsc::channel(1).1,
                };
                other.get(&path, &cookie).await
            },
            async {
                tokio::time::timeout(LIMIT, fixture.submissions.recv()).await.unwrap().map(
                    |submission| {
                        submission.reply_to.unwrap().send(CommandReply::Refused {
                            sentence: HOSTILE.into(),
                            remedy: HOSTILE.into(),
                        })
                    },
                )
            },
        );
        assert_eq!(answer.status, 200);
        assert_eq!(answer.body.matches("<script").count(), 1);

        let strange = fixture.get("/", &format!("\nHost: {}.evil.net", "<script>")).await;
        assert_eq!(strange.body.matches("<script").count(), 1, "{}", strange.body);
    });
}

#[test]
fn every_response_has_strict_security_headers() {
    inside(async {
        let fixture = fixture("host1", true, false);
        for path in ["/", "/style.css", "/live.js", "/login", "/nowhere", "/history", "/metrics"] {
            let head = fixture.get(path, "").await.head;
            for part in [
                "default-src 'none'; script-src 'self'; style-src 'self'",
                "frame-ancestors 'none'; base-uri 'none'",
                "x-content-type-options: nosniff",
                "referrer-policy: same-origin",
            ] {
                assert!(head.contains(part), "{path}: {part}\n{head}");
            }
        }

        let body = fixture.get("/", "").await.body;
        assert!(!body.contains(" style=") && !body.contains(" onclick="), "nothing inline");

        let tag = fixture.get("/style.css", "").await.head;
        let tag = tag.lines().find_map(|line| line.strip_prefix("etag: ")).unwrap().to_owned();
        assert_eq!(fixture.get("/style.css", &format!("\nIf-None-Match: {tag}")).await.status, 304);
    });
}

#[test]
fn without_a_password_no_command_is_accepted() {
    inside(async {
        let mut fixture = fixture("host1", false, false);
        let page = fixture.get("/", "").await.body;
        assert!(page.contains("host1") && !page.contains("/ask/") && !page.contains("Log in"));
        assert_eq!(fixture.get("/ask/down/host1", "").await.status, 403);
        assert_eq!(fixture.post("/ask/down/host1", "", "form=").await.status, 403);
        assert_eq!(fixture.post("/login", "", "password=").await.status, 403);
        assert_eq!(fixture.get("/login", "").await.status, 403);
        assert!(fixture.submissions.try_recv().is_err());
    });
}

#[test]
fn only_forms_of_the_same_session_are_accepted() {
    inside(async {
        let mut fixture = fixture("host1", true, false);
        let (cookie, form) = fixture.logged_in().await;
        let path = "/ask/release/host1";
        let right = format!("form={form}");

        for (more, body, why) in [
            ("", right.as_str(), "without a session"),
            (cookie.as_str(), "form=", "without the session's number"),
            (cookie.as_str(), "form=0000", "with another number"),
        ] {
            let answer = fixture.post(path, more, body).await;
            assert!(matches!(answer.status, 401 | 403), "{why}: {}", answer.status);
        }

        let kind = "Content-Type: application/x-www-form-urlencoded";
        for origin in ["", "\nOrigin: http://evil.net", "\nOrigin: null"] {
            let head = format!("POST {path} HTTP/1.1{cookie}\n{kind}{origin}");
            assert_eq!(fixture.send(&head, &right).await.status, 403, "{origin}");
        }
        assert!(fixture.submissions.try_recv().is_err(), "nothing of that reached the service");

        let other = Fixture {
            address: fixture.address,
            publications: fixture.publications.clone(),
            submissions: mpsc::channel(1).1,
        };
        let (answer, (command, by)) = tokio::join!(other.post(path, &cookie, &right), async {
            // The preview is repeated before the action.
            assert!(matches!(answered(&mut fixture).await.0, Command::Preview { .. }));
            answered(&mut fixture).await
        });
        assert_eq!((answer.status, command), (303, Command::Release { host: "host1".into() }));
        assert_eq!(by, "anna (at the page)");

        let (shown, (command, _)) =
            tokio::join!(other.get("/ask/unfreeze/host1", &cookie), answered(&mut fixture));
        assert!(matches!(command, Command::Preview { .. }) && shown.body.contains("So it would"));

        assert_eq!(fixture.post("/logout", &cookie, "form=").await.status, 403);
        assert_eq!(fixture.post("/logout", &cookie, &right).await.status, 303);
        assert_eq!(fixture.post(path, &cookie, &right).await.status, 401, "logged out");
    });
}

/// The button confirms only the leases that were listed beside it, not those added since.
#[test]
fn a_button_ends_only_the_leases_listed_beside_it() {
    inside(async {
        let mut fixture = fixture("host1", true, false);
        let (cookie, form) = fixture.logged_in().await;
        let other = Fixture {
            address: fixture.address,
            publications: fixture.publications.clone(),
            submissions: mpsc::channel(1).1,
        };
        let path = "/ask/down/host1";
        let named = ["this ends: bert asked for it"];

        let early = format!("form={form}&others=");
        let (answer, _) =
            tokio::join!(other.post(path, &cookie, &early), answered_naming(&mut fixture, &named));
        assert_eq!(answer.status, 200, "asked once more");
        assert!(answer.body.contains(named[0]), "{}", answer.body);
        assert!(fixture.submissions.try_recv().is_err(), "nothing was done");

        let yes = format!("form={form}&others=this+ends:+bert+asked+for+it");
        let (answer, command) = tokio::join!(other.post(path, &cookie, &yes), async {
            answered_naming(&mut fixture, &named).await;
            answered(&mut fixture).await.0
        });
        let hosts = vec!["host1".into()];
        let down = Command::Down { hosts, until: None, for_seconds: None, leave_others: false };
        assert_eq!((answer.status, command), (303, down));
    });
}

#[test]
fn the_login_redirects_only_to_the_requested_page() {
    inside(async {
        let fixture = fixture("host1", true, false);
        let given = format!("name=anna&password={}", PASSWORD.replace(' ', "+"));
        let leads = async |more: &str, body: &str| {
            let head = fixture.post("/login", more, body).await.head;
            head.lines()
                .find_map(|line| line.strip_prefix("location: "))
                .unwrap_or_default()
                .to_owned()
        };

        for (from, to) in [
            ("http://spot/ask/up/host1?hours=4", "/ask/up/host1?hours=4"),
            ("http://spot/login", "/"),
            ("http://spot//evil.example.net", "/"),
            ("nonsense", "/"),
        ] {
            assert_eq!(leads(&format!("\nReferer: {from}"), &given).await, to, "{from}");
        }

        let wrong =
            fixture.post("/login", "\nReferer: http://spot/ask/up/host1", "password=no").await;
        assert!(wrong.body.contains("name=\"to\" value=\"/ask/up/host1\""), "{}", wrong.body);
        assert_eq!(leads("", &format!("{given}&to=/ask/up/host1")).await, "/ask/up/host1");

        for odd in ["", "%5C", "%09", "%0A", "%0D", "%00", "%7F", "+", "%C2%A0"] {
            let body = format!("{given}&to=/{odd}/evil.example.net");
            assert_eq!(leads("", &body).await, "/", "{odd}");
        }
        assert_eq!(leads("\nReferer: http://spot/\t/evil.example.net", &given).await, "/");
    });
}

#[test]
fn after_many_wrong_passwords_none_is_checked() {
    inside(async {
        let fixture = fixture("host1", true, false);
        let mut seen = Vec::new();
        for _ in 0..7 {
            let answer = fixture.post("/login", "", "password=guess").await;
            assert!(answer.cookie().is_empty());
            seen.push(answer.status);
        }
        assert_eq!(seen, [403, 403, 403, 403, 403, 429, 429]);
    });
}

#[test]
fn behind_a_proxy_failed_logins_delay_only_their_client() {
    inside(async {
        let fixture = fixture("host1", true, false);
        let guess = async |from: &str| {
            let from = format!("\nX-Forwarded-For: {from}");
            fixture.post("/login", &from, "password=guess").await.status
        };

        for _ in 0..5 {
            assert_eq!(guess("203.0.113.7").await, 403);
        }
        assert_eq!(guess("203.0.113.7").await, 429);
        assert_eq!(guess("192.168.1.20, 203.0.113.7").await, 429, "whatever address it claims");
        assert_eq!(guess("192.168.1.20").await, 403);
    });
}

#[test]
fn behind_a_proxy_slow_requests_keep_out_only_their_client() {
    inside(async {
        let (over, waits) = std::sync::mpsc::channel::<()>();
        let waits = Mutex::new(waits);
        let search = move |_: &HistorySearch| {
            // Until `over` is dropped.
            let _ = waits.lock().unwrap().recv();
            Ok(SearchResults::default())
        };
        let fixture = Arc::new(fixture_with("host1", false, false, Arc::new(search)));
        let ask = |path: &'static str, from: &'static str| {
            let fixture = fixture.clone();
            let from = format!("\nX-Forwarded-For: {from}");
            async move { fixture.get(path, &from).await.status }
        };

        for _ in 0..60 {
            tokio::task::spawn_local(ask("/history", "192.168.1.20"));
        }
        let refused = async { while ask("/style.css", "192.168.1.20").await != 503 {} };
        tokio::time::timeout(LIMIT, refused).await.expect("it has too many requests");

        assert_eq!(ask("/style.css", "10.0.0.1, 192.168.1.20").await, 503, "whatever it claims");
        assert_eq!(ask("/style.css", "192.168.1.21").await, 200);
        drop(over);
    });
}

#[test]
fn slow_clients_keep_a_monitor_waiting_for_only_a_few_seconds() {
    inside(async {
        let fixture = fixture("host1", true, true);
        let half_a_form = "POST /login HTTP/1.1\r\nHost: spot\r\nContent-Length: 99\r\n\
                           Content-Type: application/x-www-form-urlencoded\r\n\r\nname=";

        let mut slow_clients = Vec::new();
        for beginning in std::iter::repeat_n("GET /ok HTTP/1.1\r\n", 199).chain([half_a_form]) {
            let mut stream = TcpStream::connect(fixture.address).await.unwrap();
            stream.write_all(beginning.as_bytes()).await.unwrap();
            slow_clients.push(stream);
        }

        assert_eq!(fixture.get("/ok", "").await.status, 200);
        for mut stream in slow_clients {
            let mut response = Vec::new();
            let end = tokio::time::timeout(LIMIT, stream.read_to_end(&mut response)).await;
            assert!(end.is_ok(), "the connection is closed");
        }
    });
}

#[test]
fn a_scraper_with_an_old_password_locks_out_no_user() {
    inside(async {
        let fixture = fixture("host1", true, true);
        let right = format!("\nAuthorization: Bearer {PASSWORD}");

        for _ in 0..4 {
            assert_eq!(fixture.post("/login", "", "password=guess").await.status, 403);
        }
        assert_eq!(fixture.get("/metrics", &right).await.status, 200);
        assert_eq!(fixture.post("/login", "", "password=guess").await.status, 403);
        assert_eq!(fixture.post("/login", "", "password=guess").await.status, 429, "the sixth");
        assert_eq!(fixture.get("/metrics", &right).await.status, 200, "machines are not kept out");
    });

    inside(async {
        let fixture = fixture("host1", true, true);
        let small = format!("\nAuthorization: bearer {PASSWORD}");
        assert_eq!(fixture.get("/metrics", &small).await.status, 200);

        for _ in 0..5 {
            let old = fixture.get("/metrics", "\nAuthorization: Bearer old").await;
            assert_eq!(old.status, 401);
        }

        let right = format!("\nAuthorization: Bearer {PASSWORD}");
        for host in ["", "\nHost: any.example.net"] {
            let Answer { status, head, body } =
                fixture.get("/metrics", &(right.clone() + host)).await;
            assert_eq!(status, 429, "guessing is slowed here too");
            assert!(head.contains("retry-after: ") && body.contains("too many wrong passwords"));
        }
        fixture.logged_in().await;
    });
}

#[test]
fn a_private_page_shows_nothing_before_the_login() {
    inside(async {
        let fixture = fixture("host1", true, true);
        for path in ["/", "/host/host1", "/history", "/action/7", "/ask/down/host1"] {
            let Answer { status, body, .. } = fixture.get(path, "").await;
            assert_eq!(status, 401, "{path}");
            assert!(body.contains("Password") && !body.contains("host1"), "{path}: {body}");
        }

        // The script learns from this status that it must show the login.
        assert_eq!(fixture.send("HEAD /events HTTP/1.1", "").await.status, 401);
        assert_eq!(fixture.get("/events", "").await.status, 401);
        assert_eq!(fixture.get("/metrics", "").await.status, 401);

        let bearer = format!("\nAuthorization: Bearer {PASSWORD}");
        assert_eq!(fixture.get("/metrics", &bearer).await.status, 200);

        let (cookie, _) = fixture.logged_in().await;
        assert!(fixture.get("/", &cookie).await.body.contains("host1"));
    });
}

#[test]
fn a_wrong_password_is_shown_as_an_error_with_the_focus_in_its_field() {
    inside(async {
        let fixture = fixture("host1", true, true);
        let page = fixture.post("/login", "", "name=anna&password=guess").await.body;

        assert!(page.contains(r#"class="note bad" role="alert">The password is wrong"#), "{page}");
        assert!(page.contains(r#"type="password" required autofocus"#), "{page}");
        assert_eq!(page.matches("autofocus").count(), 1);
    });
}

#[test]
fn a_private_page_without_a_password_says_how_to_set_one() {
    inside(async {
        let fixture = fixture("host1", false, true);
        for path in ["/", "/host/host1", "/week", "/history", "/login", "/ask/down/host1"] {
            let Answer { status, body, .. } = fixture.get(path, "").await;
            assert_eq!(status, 403, "{path}");
            assert!(body.contains("spot setup --new-password"), "{path}: {body}");
            assert!(!body.contains("host1") && !body.contains("<form"), "{path}: {body}");
        }
    });
}

#[test]
fn without_a_login_ok_has_its_status_but_no_sentence() {
    inside(async {
        let fixture = fixture("host1", true, true);
        let bearer = format!("\nAuthorization: Bearer {PASSWORD}");
        let mut lost = (*published("host1")).clone();
        lost.status.hosts[0].state = spot_messages::StateCode::Lost;
        fixture.publications.send_replace(Arc::new(lost));

        for (path, status) in [("/ok", 503), ("/ok/host1", 503), ("/ok/host9", 404)] {
            let stranger = fixture.get(path, "").await;
            assert_eq!((stranger.status, stranger.body.as_str()), (status, ""), "{path}");

            let owner = fixture.get(path, &bearer).await;
            assert!(owner.status == status && owner.body.contains("host1"), "{}", owner.body);
        }
        assert_eq!(fixture.get("/ok", "\nAuthorization: Bearer old").await.status, 401);
    });
}

#[test]
fn an_unknown_host_name_shows_only_how_to_allow_it() {
    inside(async {
        let fixture = fixture("host1", false, false);
        let strange = fixture.get("/", "\nHost: evil.example.net:8010").await;
        assert_eq!(strange.status, 421);
        assert!(
            strange.body.contains("names: [evil.example.net]") && !strange.body.contains("host1")
        );
        assert_eq!(fixture.get("/", "\nHost: spot.example.org").await.status, 200);
    });
}

/// A foreign site's script can read the page if the site's name resolves to this address.
#[test]
fn metrics_under_an_unknown_host_name_need_the_password() {
    inside(async {
        let fixture = fixture("host1", true, false);
        let strange = "\nHost: evil.example.net:8010";
        for more in ["", "\nSec-Fetch-Site: same-origin", "\nAuthorization: Bearer guess"] {
            let answer = fixture.get("/metrics", &format!("{strange}{more}")).await;
            assert_eq!(answer.status, 421, "{more}");
            assert!(!answer.body.contains("host1"), "{}", answer.body);
        }

        let right = format!("{strange}\nAuthorization: Bearer {PASSWORD}");
        assert_eq!(fixture.get("/metrics", &right).await.status, 200);
        assert_eq!(fixture.get("/", &right).await.status, 421, "that opens the metrics alone");

        for host in ["192.168.1.11:8010", "[fd00::11]:8010", "pve1:8010", "spot.example.org"] {
            let answer = fixture.get("/metrics", &format!("\nHost: {host}")).await;
            assert_eq!(answer.status, 200, "{host}");
        }
    });

    inside(async {
        let fixture = fixture("host1", false, false);
        let bearer = "\nHost: evil.example.net\nAuthorization: Bearer ";
        assert_eq!(fixture.get("/metrics", bearer).await.status, 421, "no password, no bearer");
    });
}

#[test]
fn requests_that_are_too_large_too_long_or_misdirected_are_refused() {
    inside(async {
        let fixture = fixture("host1", true, false);
        let long = "x".repeat(1 << 20);
        let answer = fixture.post("/login", "", &format!("password={long}")).await;
        assert!(matches!(answer.status, 413 | 0), "{}", answer.status);

        let answer = fixture.get(&format!("/?{}", &long[..100_000]), "").await;
        assert!(matches!(answer.status, 414 | 431 | 0), "{}", answer.status);

        assert_eq!(fixture.get("/nowhere", "").await.status, 404);
        assert_eq!(fixture.get("/host/host9", "").await.status, 404);
        assert_eq!(fixture.get("/action/x", "").await.status, 400);
        assert_eq!(fixture.post("/", "", "").await.status, 405);

        let (cookie, _) = fixture.logged_in().await;
        assert_eq!(fixture.get("/ask/fence/host1", &cookie).await.status, 404);
        assert_eq!(fixture.get("/", "").await.status, 200, "and it still answers");
    });
}

#[test]
fn events_of_a_private_page_end_with_the_session() {
    inside(async {
        let fixture = fixture("host1", true, true);
        let (cookie, form) = fixture.logged_in().await;
        let mut stream = TcpStream::connect(fixture.address).await.unwrap();
        let head = format!("GET /events HTTP/1.1\nHost: spot{cookie}\n\n").replace('\n', "\r\n");
        stream.write_all(head.as_bytes()).await.unwrap();

        let mut received = String::new();
        let mut bytes = [0; 4096];
        while !received.contains("data: 2026-11-23T11:00:00Z") {
            let read = tokio::time::timeout(LIMIT, stream.read(&mut bytes)).await.unwrap().unwrap();
            received += &String::from_utf8_lossy(&bytes[..read]);
        }

        let left = fixture.post("/logout", &cookie, &format!("form={form}")).await;
        assert_eq!(left.status, 303);

        let mut later = (*published("host1")).clone();
        later.status.at = "2026-11-23T11:00:30Z".parse().unwrap();
        fixture.publications.send_replace(Arc::new(later));
        while !received.ends_with("0\r\n\r\n") {
            let read = tokio::time::timeout(LIMIT, stream.read(&mut bytes)).await.unwrap().unwrap();
            assert_ne!(read, 0, "{received}");
            received += &String::from_utf8_lossy(&bytes[..read]);
            assert!(
                !received.contains("11:00:30Z"),
                "a turn was sent to a closed connection: {received}"
            );
        }

        let again = fixture.get("/events", &cookie).await;
        assert_eq!(again.status, 401);
    });
}

/// One search covers the newest entries and tells where the next one starts.
#[test]
fn an_old_operation_is_found_by_an_extended_search() {
    inside(async {
        let looked_to = "2026-11-20T08:00:00Z".parse().ok();
        let search = move |wanted: &HistorySearch| {
            assert_eq!(wanted.operation, Some(7));
            Ok(match wanted.before {
                None => SearchResults { before: Some(4321), looked_to, ..SearchResults::default() },
                Some(4321) => SearchResults {
                    entries: vec![entry("of long ago")],
                    ..SearchResults::default()
                },
                Some(other) => unreachable!("no page links to {other}"),
            })
        };
        let fixture = fixture_with("host1", false, false, Arc::new(search));

        let newest = fixture.get("/action/7", "").await.body;
        let older_page = "/action/7?before=4321";
        assert!(newest.contains(&format!("href=\"{older_page}\"")), "{newest}");
        assert!(!newest.contains("long ago") && newest.contains("Searched back to"));

        let searched = fixture.get("/history?words=%237", "").await.body;
        assert!(searched.contains("Searched back to"), "by its number: {searched}");

        let older = fixture.get(older_page, "").await.body;
        assert!(older.contains("Of long ago.") && !older.contains("?before="), "{older}");
        assert!(older.contains("href=\"/action/7\""), "and back: {older}");
    });
}

#[test]
fn concurrent_journal_reads_are_limited_without_blocking_threads() {
    inside(async {
        let (begun, mut begins) = mpsc::unbounded_channel();
        let (go_on, goes_on) = std::sync::mpsc::channel();
        let goes_on = Mutex::new(goes_on);
        let search = move |_: &HistorySearch| {
            begun.send(()).unwrap();
            goes_on.lock().unwrap().recv().unwrap();
            Ok(SearchResults::default())
        };
        let fixture = Arc::new(fixture_with("host1", false, false, Arc::new(search)));

        let reads: Vec<_> = (0..3 * READS)
            .map(|_| {
                let fixture = fixture.clone();
                tokio::task::spawn_local(async move { fixture.get("/history", "").await.status })
            })
            .collect();

        for place in 0..reads.len() {
            tokio::time::timeout(LIMIT, begins.recv()).await.unwrap().unwrap();
            if place + 1 >= READS {
                // Requests that need no read are answered meanwhile, and no further read has begun.
                assert_eq!(fixture.get("/style.css", "").await.status, 200);
                assert!(begins.try_recv().is_err(), "more than {READS} read at once");
                go_on.send(()).unwrap();
            }
        }

        for _ in 1..READS {
            go_on.send(()).unwrap();
        }
        for read in reads {
            assert_eq!(read.await.unwrap(), 200);
        }
    });
}

#[test]
fn events_report_every_turn_and_end_with_the_service() {
    inside(async {
        let fixture = fixture("host1", false, false);
        let mut stream = TcpStream::connect(fixture.address).await.unwrap();
        stream.write_all(b"GET /events HTTP/1.1\r\nHost: spot\r\n\r\n").await.unwrap();

        let mut received = String::new();
        let mut bytes = [0; 4096];
        while !received.contains("data: 2026-11-23T11:00:00Z") {
            let read = tokio::time::timeout(LIMIT, stream.read(&mut bytes)).await.unwrap().unwrap();
            received += &String::from_utf8_lossy(&bytes[..read]);
        }
        assert!(
            received.contains("content-type: text/event-stream")
                && received.contains("event: turn")
        );

        let mut later = (*published("host1")).clone();
        later.status.at = "2026-11-23T11:00:30Z".parse().unwrap();
        fixture.publications.send_replace(Arc::new(later));
        while !received.contains("data: 2026-11-23T11:00:30Z") {
            let read = tokio::time::timeout(LIMIT, stream.read(&mut bytes)).await.unwrap().unwrap();
            received += &String::from_utf8_lossy(&bytes[..read]);
        }

        drop(fixture.publications);
        // The final empty chunk: the stream ends in order, so an `EventSource` reconnects.
        while !received.ends_with("0\r\n\r\n") {
            let read = tokio::time::timeout(LIMIT, stream.read(&mut bytes)).await.unwrap().unwrap();
            assert_ne!(read, 0, "{received}");
            received += &String::from_utf8_lossy(&bytes[..read]);
        }
    });
}

/// A quorate cluster whose host3 is in that state, with these blocks.
fn with_host3(state: &str, codes: &[&str]) -> Status {
    let mut status = published("host3").status.clone();
    let hold = |code: &&str| {
        let hold = json!({ "code": code, "host": "host3", "guest": null, "sentence": code,
            "remedy": "", "until": null });
        serde_json::from_value(hold).unwrap()
    };
    status.holds = codes.iter().map(hold).collect();

    let host = &mut status.hosts[0];
    host.state = state.into();
    host.holds = status.holds.clone();
    host.frozen = false;
    host.draining = false;
    host.testing_wake = false;

    status.trouble = None;
    status.policy.refused = None;
    status
}

/// As the service publishes it, with its list of problems.
fn listed(list: &mut ProblemList, mut status: Status) -> Arc<Published> {
    list.update(&mut status, Vec::new(), &[], None);
    Arc::new(Published::unplanned(status))
}

#[test]
fn a_member_that_spot_does_not_know_is_a_fault_of_the_whole_and_not_of_that_host() {
    inside(async {
        let fixture = fixture("host3", false, false);
        let status = with_host3("awake", &["no_url"]);
        fixture.publications.send_replace(listed(&mut ProblemList::default(), status));

        assert_eq!(fixture.get("/ok", "").await.status, 503);
        assert_eq!(fixture.get("/ok/host3", "").await.status, 200);
        assert!(fixture.get("/summary", "").await.body.contains(r#""problems":1"#));
        let metric = r#"spot_problems{code="no_url",severity="warning",accepted="false"} 1"#;
        assert!(fixture.get("/metrics", "").await.body.contains(metric));
    });
}

#[test]
fn monitors_are_content_with_a_guest_that_is_off_on_purpose() {
    inside(async {
        let fixture = fixture("host3", false, false);
        for (state, codes, stopped, expected) in [
            ("awake", &[][..], None, 200),
            ("resting", &[], Some("shut_down"), 200),
            ("waking", &[], Some("hibernated"), 200),
            ("awake", &[], Some("by_policy"), 200),
            ("awake", &[], Some("died"), 503),
            ("resting", &["wake_failing"], Some("shut_down"), 503),
            ("resting", &["wake_failing"], Some("by_policy"), 503),
            ("missing", &["host_missing"], Some("with_host"), 503),
        ] {
            let mut status = with_host3(state, codes);
            let put_away = stopped.map(|how| json!({ "how": how, "since": status.at }));
            let guests = json!([{ "vmid": 201, "kind": "vm", "name": "films", "host": "host3",
                "status": stopped.map_or("running", |_| "stopped"), "put_away": put_away }]);
            status.guests = serde_json::from_value(guests).unwrap();
            fixture.publications.send_replace(listed(&mut ProblemList::default(), status));

            for path in ["/ok/201", "/ok/films"] {
                assert_eq!(fixture.get(path, "").await.status, expected, "{state} {stopped:?}");
            }
        }
    });
}

#[test]
fn monitors_are_content_with_a_host_that_is_off_on_purpose() {
    inside(async {
        let fixture = fixture("host3", false, false);
        let mut list = ProblemList::default();
        for (state, codes, expected) in [
            ("resting", &[][..], 200),
            ("waking", &[], 200),
            ("awake", &["min_on", "backup_running"], 200),
            ("leaving", &[], 200),
            ("missing", &[], 503),
            ("resting", &["wake_failing"], 503),
            // The next attempt, and its success.
            ("waking", &[], 503),
            ("awake", &[], 200),
            ("resting", &["socket_off"], 503),
            ("unknown", &[], 503),
        ] {
            fixture.publications.send_replace(listed(&mut list, with_host3(state, codes)));

            for path in ["/ok", "/ok/host3"] {
                let answer = fixture.get(path, "").await;
                assert_eq!(answer.status, expected, "{path} {state} {codes:?}: {}", answer.body);
            }

            let summary = fixture.get("/summary", "").await;
            let fields: serde_json::Map<_, _> = serde_json::from_str(&summary.body).unwrap();
            assert_eq!((summary.status, &fields["ok"]), (200, &json!(expected == 200)));
            assert_eq!(fields["host_host3"], spot_planner::status::StateCode::from(state).word());
            assert!(fields.values().all(|value| !value.is_object() && !value.is_array()));
        }

        assert_eq!(fixture.get("/ok/host9", "").await.status, 404);
        for (quorate, of_host) in [(Some(false), 200), (None, 503)] {
            let mut status = with_host3("resting", &[]);
            status.quorate = quorate;
            fixture.publications.send_replace(listed(&mut list, status));
            assert_eq!(fixture.get("/ok", "").await.status, 503);
            assert_eq!(fixture.get("/ok/host3", "").await.status, of_host);
        }

        // A socket that is off is named although the cluster cannot be seen.
        let mut status = with_host3("unknown", &["socket_off"]);
        status.quorate = None;
        fixture.publications.send_replace(listed(&mut list, status));
        for path in ["/ok", "/ok/host3"] {
            assert!(fixture.get(path, "").await.body.contains("socket_off"), "{path}");
        }
    });
}

#[test]
fn monitors_of_a_private_page_send_its_password() {
    inside(async {
        let fixture = fixture("host3", true, true);
        fixture
            .publications
            .send_replace(Arc::new(Published::unplanned(with_host3("resting", &[]))));
        let bearer = format!("\nHost: any.example.net\nAuthorization: Bearer {PASSWORD}");

        for (path, without_password) in [("/ok", 200), ("/ok/host3", 200), ("/summary", 401)] {
            assert_eq!(fixture.get(path, "").await.status, without_password, "{path}");
            assert_eq!(fixture.get(path, &bearer).await.status, 200, "{path}");
        }
    });
}

#[test]
fn the_page_of_a_host_says_each_thing_once_with_faults_first_and_hints_last() {
    inside(async {
        let fixture = fixture("host3", true, false);
        let mut status = with_host3("resting", &["unproven", "min_off", "wake_failing"]);
        status.hosts[0].reasons[0].sentence = "its only reason".into();
        status.hosts[0].usage.cpu_percent = Some(7);
        fixture.publications.send_replace(listed(&mut ProblemList::default(), status));

        let page = fixture.get("/host/host3", "").await.body;
        let parts = [
            "<p>wake_failing",
            "accept: [{ problem: wake_failing, of: host3 }]",
            "Its only reason",
            "min_off",
            "CPU 7 %",
            "<p>Unproven",
        ];
        for part in parts.iter().chain(&["href=\"/ask/up/host3\""]) {
            assert_eq!(page.matches(part).count(), 1, "{part}: {page}");
        }
        assert!(parts.map(|part| page.find(part)).is_sorted(), "{page}");
    });
}

#[test]
fn only_the_commands_that_a_sentence_offers_become_buttons() {
    inside(async {
        let fixture = fixture("host3", true, false);
        let mut status = with_host3("resting", &["quiet"]);
        let (_, _, remedy) =
            spot_messages::remedied!(REPLIES, "only_others", host = "host3", leases = "");
        let host = &mut status.hosts[0];
        host.holds[0].remedy = remedy;
        host.reasons[0].sentence = "lease of anna (do not run spot down host3 today)".into();
        fixture.publications.send_replace(Arc::new(Published::unplanned(status)));

        let page = fixture.get("/host/host3", "").await.body;
        let button = "href=\"/ask/release/host3\">return host3 to its schedule</a>";
        assert!(page.contains(button) && !page.contains("--yes"), "{page}");
        assert!(page.contains("(do not run <code>spot down host3</code> today)"), "{page}");
    });
}

#[test]
fn a_remedy_in_the_demo_does_not_lead_to_the_real_policy() {
    inside(async {
        let editing = PolicyEditing::Demo { command: "spot edit demo-policy".into() };
        let search = Arc::new(|_: &HistorySearch| Ok(SearchResults::default()));
        let fixture = fixture_of("host3", true, false, search, editing);
        let mut status = with_host3("resting", &["quiet"]);
        status.hosts[0].holds[0].remedy =
            spot_messages::phrase!(CAUSES, "remedy/rule_new", rule = "- {}").into();
        fixture.publications.send_replace(Arc::new(Published::unplanned(status)));

        let page = fixture.get("/host/host3", "").await.body;
        assert!(page.contains("<code>spot edit demo-policy</code> and add this rule"), "{page}");
    });
}

#[test]
fn the_repository_of_the_policy_is_shown_only_after_a_login() {
    inside(async {
        let editing = PolicyEditing::Git {
            repository: "git@git.example.org:ada/home.git".into(),
            branch: "in-force".into(),
            path: "lab/power".into(),
        };
        let search = Arc::new(|_: &HistorySearch| Ok(SearchResults::default()));
        let fixture = fixture_of("host3", true, false, search, editing);
        let (cookie, _) = fixture.logged_in().await;

        for path in ["/host/host3", "/week"] {
            let public = fixture.get(path, "").await.body;
            let private = fixture.get(path, &cookie).await.body;
            assert!(public.contains("in a clone"), "{public}");
            for detail in ["git.example.org", "in-force", "spot edit lab/power"] {
                assert!(private.contains(detail) && !public.contains(detail), "{path}: {detail}");
            }
        }
    });
}

#[test]
fn the_history_keeps_the_case_of_a_user_whom_the_status_no_longer_names() {
    inside(async {
        let by = "bert (at the page)".to_owned();
        let thawed = spot_planner::ledger::Entry::Unfrozen { host: "host3".into(), by };
        let sentence = thawed.to_string();
        let shown = EntryView { sentence, source: Some(Box::new(thawed)), ..entry("host3") };
        let search = move |_: &HistorySearch| {
            Ok(SearchResults { entries: vec![shown.clone()], ..SearchResults::default() })
        };
        let fixture = fixture_with("host3", false, false, Arc::new(search));

        let page = fixture.get("/history", "").await.body;
        assert!(page.contains(">bert (web) unfroze host3."), "{page}");
    });
}

#[tokio::test]
async fn a_card_offers_another_hour_after_the_login() {
    let work = async {
        let mut fixture = fixture("host3", true, false);
        let mut thawed = (*published("host3")).clone();
        thawed.status.hosts[0].frozen = false;
        thawed.status.hosts[0].draining = false;
        let goes_off = thawed.status.hosts[0].reasons[0].until;
        fixture.publications.send_replace(Arc::new(thawed));

        assert!(!fixture.get("/", "").await.body.contains("Another hour"));
        assert_eq!(fixture.post("/host/host3/hour", "", "").await.status, 401);

        let (cookie, form) = fixture.logged_in().await;
        assert!(fixture.get("/", &cookie).await.body.contains("action=\"/host/host3/hour\""));
        assert_eq!(fixture.post("/host/host3/hour", &cookie, "form=wrong").await.status, 403);

        let mut submissions = std::mem::replace(&mut fixture.submissions, mpsc::channel(1).1);
        let shown = format!("form={form}&goes_off={}", goes_off.unwrap());
        let mut press = async |body: &str| {
            let service = async {
                let Submission { command, reply_to, .. } = submissions.recv().await.unwrap();
                let taken = CommandReply::Accepted { sentences: Vec::new(), follow: Vec::new() };
                reply_to.unwrap().send(taken).unwrap();
                command
            };
            let (answer, command) =
                tokio::join!(fixture.post("/host/host3/hour", &cookie, body), service);
            (answer.status, command)
        };

        let expected = (303, Command::AnotherHour { host: "host3".into(), goes_off });
        assert_eq!(press(&format!("form={form}")).await, expected);

        // The second click of a double click arrives when the host's end has moved.
        fixture.publications.send_replace(published("host3"));
        assert_eq!(press(&shown).await, expected);
    };

    LocalSet::new().run_until(work).await;
}
