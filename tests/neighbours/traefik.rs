//! A door behind Traefik, with the configuration of `docs/doors.md`.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;

use crate::homelab::Homelab;
use crate::http::{self, Response};
use crate::manual;
use crate::programs::{Server, expect_that, installed, wait_until};

const TOKEN: &str = "b51c7a90d2e84f63";
/// The page of the service in the guest.
const HELLO: &str = "hello from the model";

#[test]
#[ignore = "needs Traefik; tests/run neighbours installs it"]
fn traefik_shows_the_waiting_page_and_then_the_guest() {
    let mut lab = Homelab::new();
    lab.home.write_with_mode("door-llm", TOKEN, 0o600);
    lab.home.add_config(&manual::yaml_block("docs/doors.md", "page: { listen: \"127.0.0.1:8010\""));
    let mut service = lab.service();
    let mut traefik = start_traefik(&lab);

    // Traefik listens before it has read its routes.
    let guest_is_off = visit_until("Traefik has its routes", |page| page.status != 404);
    assert!(guest_is_off.status == 503 && is_waiting_page(&guest_is_off), "{guest_is_off:?}");

    let service_starts = visit_until("the guest runs", |page| page.status != 503);
    assert!(service_starts.status == 502 && is_waiting_page(&service_starts), "{service_starts:?}");
    assert_eq!(lab.host("host3")["state"], "awake");

    serve_guest();
    let page = visit();
    assert_eq!((page.status, page.body.as_str()), (200, HELLO));

    let log = traefik.log().join("\n");
    assert!(!log.contains("maxResponseBodySize") && !log.contains(TOKEN), "{log}");

    // The manual warns of this.
    service.stop();
    assert_eq!(visit().status, 500);
    wait_until("Traefik logs the token", || {
        let log = traefik.log().join("\n");
        expect_that(log.contains(TOKEN), log)
    });
}

fn start_traefik(lab: &Homelab) -> Server {
    let routes = manual::yaml_block("docs/doors.md", "forwardAuth").replace("TOKEN", TOKEN);
    lab.home.write("routes.yaml", &routes);

    let mut command = lab.home.program(&installed("conda/bin/traefik"));
    command.args([
        "--entrypoints.web.address=127.0.0.1:80",
        "--providers.file.filename=routes.yaml",
        "--global.checknewversion=false",
        "--log.level=WARN",
    ]);
    Server::start("Traefik", &mut command, "127.0.0.1:80")
}

fn visit() -> Response {
    let request = http::get("http://127.0.0.1/chat");
    http::send(request.header("host", "llm.home.arpa").header("accept", "text/html"))
}

/// Reloads the page, as the waiting page does by itself.
fn visit_until(what: &str, is_expected: impl Fn(&Response) -> bool) -> Response {
    wait_until(what, || {
        let page = visit();
        expect_that(is_expected(&page), page)
    })
}

fn is_waiting_page(page: &Response) -> bool {
    page.body.contains("http-equiv=\"refresh\"") && !page.body.contains(TOKEN)
}

/// Answers one request at the guest's address.
fn serve_guest() {
    let listener = TcpListener::bind("192.168.1.60:8080").expect("the guest's address");
    std::thread::spawn(move || {
        let (mut proxy, _) = listener.accept().expect("a request");
        let head = BufReader::new(&proxy).lines().map_while(Result::ok);
        head.take_while(|line| !line.is_empty()).for_each(drop);

        let length = HELLO.len();
        write!(proxy, "HTTP/1.1 200 OK\r\nContent-Length: {length}\r\n\r\n{HELLO}").expect("sent");
    });
}
