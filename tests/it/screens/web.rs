//! The text of the web UI's confirmations, and typical notifications.

use std::net::SocketAddr;
use std::sync::Arc;

use jiff::tz::TimeZone;
use spot_backend::Secret;
use spot_planner::status::{ClusterHistory, Published};
use spot_remote::web::{Doors, ProcessCounters, ServiceFeed, Web, WebSettings};
use spot_service::{SearchResults, Submission};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, watch};

use super::STOCK;
use super::scene::Scene;

const PASSWORD: &str = "correct-horse-battery";

#[test]
fn confirmations_in_the_three_tier_home() {
    let mut scene = Scene::start("home: three-tiers\nbegins: Mon 16:30\nends: Mon 22:00");
    scene.at("Mon 19:00", "host2 is on for the evening");
    confirmation(&mut scene, "/ask/down/host2");
    confirmation(&mut scene, "/ask/up/host3");
    confirmation(&mut scene, "/ask/book-off/host2?from=2026-01-06T00:00&until=2026-01-07T00:00");
    scene.matches("web-confirmations");
}

#[test]
fn the_confirmation_for_a_host_whose_vote_is_needed() {
    let mut scene = Scene::start(&format!("{STOCK}\nbegins: Mon 16:00\nends: Mon 22:00"));
    scene.at("Mon 17:00", "host3 is off, so the cluster needs the vote of host2");
    confirmation(&mut scene, "/ask/down/host2");
    scene.matches("web-confirmation-vote");
}

#[test]
fn notifications_of_a_bad_day() {
    let mut scene = Scene::start(
        "home: three-tiers\nbegins: Mon 08:00\nends: Tue 05:00
events:
  - { at: Mon 09:00, press: host3 }
  - { at: Mon 18:00, stop_guest: 202 }
  - { at: Mon 19:00, crash: host2 }
  - { at: Mon 22:00, cut: host3 }
  - { at: Tue 03:30, cut: host2 }
  - { at: Tue 03:31, mains_back: host2 }
  - { at: Tue 03:32, switch_on: host2 }",
    );
    scene.at("Tue 04:30", "host3 was switched on and later unplugged, and host2 hung all night");
    scene.notifications();
    scene.matches("notifications");
}

#[test]
fn notifications_after_the_first_start() {
    let rest = "hosts: [{ name: host3, state: on }]\nbegins: Sat 10:00\nends: Sat 14:00";
    let mut scene = Scene::start(&format!("{STOCK}\n{rest}"));
    scene.at("Sat 13:45", "spot started this morning, while all hosts were on");
    scene.notifications();
    scene.matches("notifications-first-start");
}

/// Writes the text of the page at `path`, as a user sees it who has logged in.
pub fn confirmation(scene: &mut Scene, path: &'static str) {
    let page = load(scene, path);
    let form = &page[page.find("<h1").expect(&page)..page.rfind("</form>").expect(&page)];
    scene.write(&format!("GET {path}\n{}", text_of(form)));
}

/// Writes the text of the hosts' cards on the page at `path`, and of a host's details.
pub fn cards(scene: &mut Scene, path: &'static str) {
    let page = load(scene, path);
    let cards = &page[page.find("<article").expect(&page)..page.rfind("</article>").expect(&page)];
    let details = page
        .split_once("id=\"facts\"")
        .and_then(|(_, rest)| rest.split("</section>").next())
        .unwrap_or_default();
    let details = details.find('<').map_or("", |start| &details[start..]);
    scene.write(&format!("GET {path}\n{}", text_of(&format!("{cards}{details}"))));
}

/// Writes the text of the overview, from its headline to its last card.
pub fn overview(scene: &mut Scene) {
    let page = load(scene, "/");
    let top = &page[page.find("<h1").expect(&page)..page.rfind("</article>").expect(&page)];
    scene.write(&format!("GET /\n{}", text_of(top)));
}

/// Writes the status and the text of the page that a visitor gets at the door `films`.
pub fn family_link(scene: &mut Scene) {
    let page = load(scene, "/door/films?token=family");
    let status = page.split(' ').nth(1).expect(&page);
    let text = text_of(&page[page.find("<h1").expect(&page)..]);
    scene.write(&format!("GET /door/films ({status})\n{text}"));
}

fn load(scene: &mut Scene, path: &'static str) -> String {
    let (mailbox, mut submissions) = mpsc::channel(1);
    let published = scene.published();
    let browser = std::thread::spawn(move || {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let page = visit(published, mailbox, path);
        tokio::task::LocalSet::new().block_on(&runtime.expect("a runtime"), page)
    });

    // The mailbox closes when the web UI ends with its thread.
    while let Some(Submission { command, reply_to, .. }) = submissions.blocking_recv() {
        let reply = scene.submit(command, true);
        reply_to.expect("the page waits").send(reply).expect("it still waits");
    }
    browser.join().expect("the page was loaded")
}

async fn visit(published: Arc<Published>, mailbox: mpsc::Sender<Submission>, path: &str) -> String {
    let (_service, published) = watch::channel(published);
    let mut doors = Doors::new(Default::default(), Default::default(), published.clone(), None);
    doors.add("films", Some(Secret::new("family")), None, &Default::default());
    let feed = ServiceFeed {
        mailbox,
        published,
        search: Arc::new(|_| Ok(SearchResults::default())),
        past: Arc::new(|from| Ok(ClusterHistory { from, ..ClusterHistory::default() })),
        process_counters: Arc::new(ProcessCounters::default),
    };
    let settings = WebSettings {
        password: Some(Secret::new(PASSWORD)),
        names: Vec::new(),
        private: false,
        proxies: Vec::new(),
        zone: TimeZone::UTC,
    };

    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let address = listener.local_addr().expect("its address");
    tokio::task::spawn_local(Web::new(feed, settings).with_doors(doors).serve(listener));

    let login = "POST /login HTTP/1.0\r\nOrigin: http://spot\r\n\
                 Content-Type: application/x-www-form-urlencoded";
    let response = request(address, login, &format!("name=anna&password={PASSWORD}")).await;
    let cookie = response
        .lines()
        .find_map(|line| line.strip_prefix("set-cookie: "))
        .and_then(|line| line.split(';').next())
        .expect(&response);

    let head = format!("GET {path} HTTP/1.0\r\nAccept: text/html\r\nCookie: {cookie}");
    request(address, &head, "").await
}

async fn request(address: SocketAddr, head: &str, body: &str) -> String {
    let mut stream = TcpStream::connect(address).await.expect("it listens");
    let request = format!("{head}\r\nHost: spot\r\nContent-Length: {}\r\n\r\n{body}", body.len());
    stream.write_all(request.as_bytes()).await.expect("sent");
    let mut response = String::new();
    stream.read_to_string(&mut response).await.expect("a response");
    response
}

/// The text of a part of a page, with a line for each block and brackets around each button.
fn text_of(html: &str) -> String {
    let mut text = String::new();
    for part in html.split('<').skip(1) {
        let (tag, words) = part.split_once('>').expect("the end of a tag");
        let mark = match tag.split(' ').next() {
            Some("p" | "li" | "h2" | "dt" | "label" | "summary") => "\n",
            // A chart is written as a screen reader reads it.
            Some("svg") => {
                let label =
                    tag.split("aria-label=\"").nth(1).and_then(|rest| rest.split('"').next());
                text += &format!("\n{}", label.unwrap_or_default());
                continue;
            }
            Some("title" | "text") => continue,
            Some("div") => "\n",
            Some("h3") => "\n# ",
            Some("dd") if !text.ends_with(' ') => ": ",
            Some("a" | "button") => "[",
            Some("/a" | "/button") => "] ",
            _ => "",
        };
        text += mark;
        text += words;
    }

    text.replace("] \n[", "] [")
        .lines()
        .map(str::trim)
        .filter(|line| !line.is_empty())
        .collect::<Vec<_>>()
        .join("\n  ")
}
