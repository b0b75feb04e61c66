//! The link for another hour, from the notification to the lease.

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

use serde_json::Value;
use spot_testkit::ports::free_address;

use super::{Home, WORLD};

const LIMIT: Duration = Duration::from_secs(120);

/// host2 is on without a reason, so its sleep is announced at once.
const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02', enforce: true, wake: { proven: true } }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03' }
";

/// Takes messages as an ntfy server does.
fn ntfy() -> (SocketAddr, Receiver<Value>) {
    let server = TcpListener::bind("127.0.0.1:0").expect("a port");
    let (heard, messages) = channel();
    let at = server.local_addr().expect("it is bound");
    std::thread::spawn(move || {
        for peer in server.incoming().map_while(Result::ok) {
            let mut reader = BufReader::new(&peer);
            // The headers are skipped.
            reader
                .by_ref()
                .lines()
                .map_while(Result::ok)
                .take_while(|line| !line.is_empty())
                .for_each(drop);
            let body = serde_json::Deserializer::from_reader(reader).into_iter::<Value>().next();

            // The service or the test may have ended.
            let _gone = (&peer).write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
            let _over = body.and_then(Result::ok).map(|body| heard.send(body));
        }
    });
    (at, messages)
}

pub fn request(page: SocketAddr, method: &str, path: &str) -> String {
    let mut stream = TcpStream::connect(page).expect("it listens");
    stream.set_read_timeout(Some(LIMIT)).expect("a limit");
    let head = "Host: spot.example.org\r\nConnection: close\r\nContent-Length: 0";
    write!(stream, "{method} {path} HTTP/1.1\r\n{head}\r\n\r\n").expect("sent");

    let mut answer = String::new();
    stream.read_to_string(&mut answer).expect("an answer");
    answer
}

#[test]
fn the_link_of_a_notification_keeps_its_host_on_once_and_is_shown_nowhere_else() {
    let world = WORLD.replacen(", state: off", "", 1);
    let home = Home::of(&world, POLICY).with_env("RUST_LOG", "trace");
    let (ntfy, messages) = ntfy();
    let page = free_address();
    home.configure(|config| {
        format!(
            "{config}page: {{ listen: '{page}', url: 'https://spot.example.org' }}\n\
             notices: [{{ ntfy: 'http://{ntfy}/home', severity: remark }}]\n"
        )
    });
    let service = home.service();

    let action = std::iter::from_fn(|| messages.recv_timeout(LIMIT).ok())
        .find_map(|message| message["actions"].get(0).cloned())
        .expect("a button");
    assert_eq!(action["label"], "Keep host2 on for another hour");
    let link = action["url"].as_str().expect("a link");
    let path = link.strip_prefix("https://spot.example.org").expect("it leads to the page");
    let key = path.strip_prefix("/hour/").expect("a key");
    assert_eq!(key.len(), 32);

    let holder =
        || home.json(&["status", "host2", "--json"])["hosts"][0]["leases"][0]["by"].clone();
    let fetched = request(page, "GET", path);
    assert!(fetched.contains("Another hour for host2?"), "{fetched}");
    assert!(request(page, "POST", &format!("{path}0")).starts_with("HTTP/1.1 410"));
    assert_eq!(holder(), Value::Null);

    let used = request(page, "POST", path);
    assert!(used.starts_with("HTTP/1.1 200") && used.contains("host2 will be on"), "{used}");
    assert_eq!(holder(), "the notification link");
    assert!(request(page, "POST", path).starts_with("HTTP/1.1 410"));

    let mut shown = [fetched, used].concat();
    shown += &home.json(&["status", "--json"]).to_string();
    shown += &home.json(&["history", "--json"]).to_string();
    service.signal("TERM");
    shown += &service.ends().1;
    // A bundle is made from the status and the journal.
    let journal = fs::read(home.path("state/journal.db")).expect("a journal");
    shown += &String::from_utf8_lossy(&journal);
    assert!(shown.contains("link_used") && !shown.contains(key));
}
