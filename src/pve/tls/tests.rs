//! The transport against small TLS servers on loopback that reply, fail and close connections as
//! PVE's do.

use std::cell::RefCell;
use std::net::SocketAddr;
use std::rc::Rc;

use rustls::pki_types::{CertificateDer, UnixTime};
use spot_net::Fingerprint;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;
use tokio::task::LocalSet;
use tokio_rustls::TlsAcceptor;

use super::*;

const SECRET: &str = "11111111-2222-3333-4444-555555555555";

/// How a server treats each connection, in order; the last entry repeats.
#[derive(Clone, Copy)]
enum Habit {
    /// Answers every request with these bytes.
    Answers(&'static str),
    /// Answers one request, then closes the connection when the next one arrives.
    DiesIdle(&'static str),
    /// Answers each request with a different malformed head, generated from this seed.
    Odd(u64),
    /// Answers and closes without TLS's `close_notify`.
    Leaves(&'static str),
    /// Reads the request and closes.
    Dies,
    /// Reads the request and stays silent.
    Silent,
    /// Sends a body that never ends.
    Endless,
    /// Sends a header that never ends.
    EndlessHeader,
    /// Sends one byte at a time and never finishes.
    Drips,
}

struct Server {
    address: SocketAddr,
    certificate: Vec<u8>,
    /// Complete requests in order of arrival.
    requests: Rc<RefCell<Vec<String>>>,
}

impl Server {
    /// Starts a server with a self-signed certificate for 127.0.0.1.
    async fn start(habits: Vec<Habit>) -> Server {
        let key = rcgen::KeyPair::generate().unwrap();
        let names = vec!["127.0.0.1".to_owned()];
        let certificate = rcgen::CertificateParams::new(names).unwrap().self_signed(&key).unwrap();
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let key = rustls::pki_types::PrivateKeyDer::try_from(key.serialize_der()).unwrap();
        let config = rustls::ServerConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_no_client_auth()
            .with_single_cert(vec![certificate.der().clone()], key)
            .unwrap();

        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let requests = Rc::new(RefCell::new(Vec::new()));
        let seen = requests.clone();
        tokio::task::spawn_local(async move {
            let acceptor = TlsAcceptor::from(Arc::new(config));
            for turn in 0.. {
                let (stream, _) = listener.accept().await.unwrap();
                let habit = habits[turn.min(habits.len() - 1)];
                if let Ok(stream) = acceptor.accept(stream).await {
                    tokio::task::spawn_local(serve(stream, habit, seen.clone()));
                }
            }
        });

        Server { address, certificate: certificate.der().to_vec(), requests }
    }

    fn pin(&self) -> Fingerprint {
        Fingerprint::of(&self.certificate)
    }

    fn transport(&self, trust: Trust) -> TlsTransport {
        transport(&format!("https://{}", self.address), trust)
    }

    fn requests(&self) -> Vec<String> {
        self.requests.borrow().clone()
    }
}

async fn serve(
    mut stream: tokio_rustls::server::TlsStream<tokio::net::TcpStream>,
    habit: Habit,
    seen: Rc<RefCell<Vec<String>>>,
) {
    let mut answered = 0;
    loop {
        let Some(request) = request(&mut stream).await else { return };
        seen.borrow_mut().push(request);

        match habit {
            Habit::Answers(text) => stream.write_all(text.as_bytes()).await.unwrap(),
            Habit::Leaves(text) => {
                stream.write_all(text.as_bytes()).await.unwrap();
                return stream.flush().await.unwrap();
            }
            Habit::DiesIdle(_) if answered > 0 => return,
            Habit::DiesIdle(text) => stream.write_all(text.as_bytes()).await.unwrap(),
            Habit::Odd(seed) => {
                let request_count = seen.borrow().len() as u64;
                let mut random = fastrand::Rng::with_seed(seed + request_count);
                let (head, goes_on) = odd_head(&mut random);
                // The client may already have closed the connection after an error.
                if stream.write_all(&head).await.is_err() || !goes_on {
                    let _ = stream.shutdown().await;
                    return;
                }
            }
            Habit::Dies => return,
            Habit::Silent => std::future::pending().await,
            Habit::EndlessHeader => {
                let mut part = "HTTP/1.1 200 OK\r\nx: ".to_owned();
                while stream.write_all(part.as_bytes()).await.is_ok() {
                    part = "y".repeat(1 << 16);
                }
                return;
            }
            Habit::Drips => {
                let head = "HTTP/1.1 200 OK\r\ncontent-length: 100000000\r\n\r\n";
                stream.write_all(head.as_bytes()).await.unwrap();
                while stream.write_all(b"x").await.is_ok() && stream.flush().await.is_ok() {
                    tokio::task::yield_now().await;
                }
                return;
            }
            Habit::Endless => {
                let head = "HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n";
                stream.write_all(head.as_bytes()).await.unwrap();
                let chunk = format!("100000\r\n{}\r\n", "x".repeat(1 << 20));
                while stream.write_all(chunk.as_bytes()).await.is_ok() {}
                return;
            }
        }

        let _ = stream.flush().await;
        answered += 1;
    }
}

/// A malformed or malicious response head, and whether its length is correct.
fn odd_head(random: &mut fastrand::Rng) -> (Vec<u8>, bool) {
    const LINES: [&[u8]; 20] = [
        b"location: https://127.0.0.1:1/",
        b"set-cookie: PVEAuthCookie=\x1b[2J; Path=/",
        b"content-type: text/html; charset=\xff\xfe",
        b"server: pve-api-daemon/3.0",
        b"date: never",
        b"content-encoding: gzip",
        b"connection: upgrade",
        b"upgrade: h2c",
        b"retry-after: -1",
        b"x: \xe2\x80\xae<script>",
        b"X-X: ",
        b"x",
        b": nothing",
        b"x y: z",
        b" folded",
        b"\x00: \x00",
        b"proxy-authenticate: Basic",
        b"trailer: x",
        b"alt-svc: h3=\":1\"",
        b"www-authenticate: PVE",
    ];
    const FRAMES: [&[u8]; 7] = [
        b"content-length: 1\r\ncontent-length: 2",
        b"content-length: -1",
        b"content-length: 99",
        b"transfer-encoding: chunked",
        b"transfer-encoding: chunked, gzip",
        b"content-length: 0x1",
        b"transfer-encoding: chunked\r\ncontent-length: 1",
    ];

    let status = if random.bool() { 200 } else { random.u16(200..700) };
    let mut head = format!("HTTP/1.{} {status} ", random.u8(0..2)).into_bytes();
    head.extend((0..random.usize(..12)).map(|_| random.u8(0x20..)));

    let whole = random.u8(..8) > 0;
    let frame =
        if whole { &b"content-length: 1"[..] } else { FRAMES[random.usize(..FRAMES.len())] };
    let mut lines = vec![frame];
    lines.extend((0..random.usize(..4)).map(|_| LINES[random.usize(..LINES.len())]));
    random.shuffle(&mut lines);

    for line in lines {
        head.extend(b"\r\n");
        head.extend(line);
    }
    head.extend(b"\r\n\r\n1");
    (head, whole)
}

/// Head and body of one request, or `None` at the end of the connection.
async fn request(stream: &mut (impl AsyncReadExt + Unpin)) -> Option<String> {
    let mut text = String::new();
    let mut byte = [0];
    while !text.ends_with("\r\n\r\n") {
        stream.read_exact(&mut byte).await.ok()?;
        text.push(byte[0] as char);
    }

    let length = text.lines().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
    let mut body = vec![0; length.unwrap_or(0)];
    stream.read_exact(&mut body).await.ok()?;
    Some(text + &String::from_utf8(body).unwrap())
}

fn transport(url: &str, trust: Trust) -> TlsTransport {
    TlsTransport::new(access(url, trust)).unwrap()
}

fn access(url: &str, trust: Trust) -> Access {
    let address = ApiAddress { url: url.to_owned(), trust };
    let addresses = BTreeMap::from([(HostName::from("host1"), address)]);
    let token = "spot@pve!spot".to_owned();
    let secret = Secret::new(SECRET);
    Access { addresses, token, secret }
}

fn call(method: Method, path: &str, params: &[(&str, &str)]) -> Call {
    Call {
        to: "host1".into(),
        method,
        path: path.into(),
        params: params.iter().map(|(k, v)| ((*k).into(), (*v).into())).collect(),
        limit: Duration::from_secs(20),
    }
}

fn alone<F: Future>(future: F) -> F::Output {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    LocalSet::new().block_on(&runtime, future)
}

const OK: &str = "HTTP/1.1 200 OK\r\ncontent-length: 11\r\n\r\n{\"data\":1}\n";

#[test]
fn a_pinned_host_gets_the_token_and_the_parameters() {
    alone(async {
        let server = Server::start(vec![Habit::Answers(OK)]).await;
        let other = Fingerprint([7; 32]);
        let transport = server.transport(Trust::Pins(vec![other, server.pin()]));

        let upid = "/nodes/pve1/tasks/UPID:pve1:0:0:0:a::root@pam!full:/status";
        let read = call(Method::Get, upid, &[("since", "1"), ("x", "a b&c")]);
        let reply = transport.send(read).await.unwrap();
        assert_eq!((reply.status, reply.body.as_slice()), (200, &b"{\"data\":1}\n"[..]));

        let post = call(Method::Post, "/nodes/pve3/status", &[("command", "shutdown")]);
        transport.send(post).await.unwrap();
        transport.send(call(Method::Post, "/x", &[])).await.unwrap();

        let seen = server.requests();
        assert!(seen[0].starts_with(
            "GET /api2/json/nodes/pve1/tasks/UPID:pve1:0:0:0:a::root%40pam%21full:/status\
             ?since=1&x=a%20b%26c HTTP/1.1\r\n"
        ));
        assert!(!seen[0].contains("content-length"), "PVE refuses a body on GET");
        let header = format!("authorization: PVEAPIToken=spot@pve!spot={SECRET}\r\n");
        assert!(seen.iter().all(|request| request.contains(&header)));
        assert!(seen[1].starts_with("POST /api2/json/nodes/pve3/status HTTP/1.1\r\n"));
        assert!(seen[1].ends_with("\r\n\r\ncommand=shutdown"));
        assert!(seen[1].contains("content-type: application/x-www-form-urlencoded\r\n"));
        assert!(seen[2].contains("content-length: 0\r\n"), "PVE refuses chunked bodies");
    });
}

#[test]
fn a_certificate_mismatch_shows_both_fingerprints_and_sends_nothing() {
    alone(async {
        let server = Server::start(vec![Habit::Answers(OK)]).await;
        let expected = Fingerprint([0xAB; 32]);
        let transport = server.transport(Trust::Pins(vec![expected]));

        for method in [Method::Get, Method::Post] {
            let Err(TransportError::Untrusted(why)) = transport.send(call(method, "/x", &[])).await
            else {
                panic!("a wrong certificate is believed");
            };
            assert!(why.contains(&expected.to_string()), "{why}");
            assert!(why.contains(&server.pin().to_string()), "{why}");
            assert!(!why.contains(SECRET));
        }
        assert!(server.requests().is_empty());
    });
}

#[test]
fn a_ca_is_trusted_only_for_its_own_certificates() {
    alone(async {
        let server = Server::start(vec![Habit::Answers(OK)]).await;
        let other = Server::start(vec![Habit::Answers(OK)]).await;
        let trust = Trust::Authority(pem(&server.certificate).into_bytes());
        server.transport(trust.clone()).send(call(Method::Get, "/x", &[])).await.unwrap();

        let refused = other.transport(trust.clone()).send(call(Method::Get, "/x", &[])).await;
        let Err(TransportError::Untrusted(why)) = refused else { panic!("{refused:?}") };
        assert!(why.contains("another machine answers in its place"), "{why}");

        // The right certificate must not be accepted under another name.
        let url = format!("https://localhost:{}", server.address.port());
        let renamed = transport(&url, trust).send(call(Method::Get, "/x", &[])).await;
        assert!(matches!(renamed, Err(TransportError::Untrusted(_))), "{renamed:?}");
        assert!(other.requests().is_empty() && server.requests().len() == 1);
    });
}

#[test]
fn pins_and_a_ca_may_be_combined() {
    alone(async {
        let vouched = Server::start(vec![Habit::Answers(OK)]).await;
        let pinned = Server::start(vec![Habit::Answers(OK)]).await;
        let stranger = Server::start(vec![Habit::Answers(OK)]).await;
        let authority = pem(&vouched.certificate).into_bytes();
        let trust = Trust::Either(vec![pinned.pin()], authority);

        for server in [&vouched, &pinned] {
            let url = format!("https://{}", server.address);
            assert!(trust.trusts(&url, &server.certificate, &[]));
            let reply = server.transport(trust.clone()).send(call(Method::Get, "/x", &[])).await;
            assert_eq!(reply.unwrap().status, 200);
        }

        let url = format!("https://{}", stranger.address);
        assert!(!trust.trusts(&url, &stranger.certificate, &[]));
        let refused = stranger.transport(trust).send(call(Method::Get, "/x", &[])).await;
        let Err(TransportError::Untrusted(why)) = refused else { panic!("{refused:?}") };
        assert!(why.contains(&stranger.pin().to_string()), "{why}");
        assert!(stranger.requests().is_empty());
    });
}

/// Converts DER to PEM.
fn pem(der: &[u8]) -> String {
    const DIGITS: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    let mut text = String::new();
    for three in der.chunks(3) {
        let word = three.iter().fold(0u32, |word, byte| word << 8 | u32::from(*byte));
        let word = word << (8 * (3 - three.len()));
        for place in 0..4 {
            let digit = DIGITS[(word >> (18 - 6 * place)) as usize & 63] as char;
            text.push(if place > three.len() { '=' } else { digit });
        }
    }
    format!("-----BEGIN CERTIFICATE-----\n{text}\n-----END CERTIFICATE-----\n")
}

#[test]
fn an_empty_ca_file_is_refused_before_any_request() {
    for text in
        ["", "no certificate", "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----"]
    {
        let address =
            ApiAddress { url: "https://127.0.0.1:1".into(), trust: Trust::Authority(text.into()) };
        let addresses = BTreeMap::from([(HostName::from("host1"), address)]);
        let access = Access { addresses, token: "a@b!c".into(), secret: Secret::new(SECRET) };
        let why = TlsTransport::new(access).unwrap_err();
        assert!(why.contains("`ca` file"), "{why}");
    }
}

#[test]
fn error_messages_are_preserved() {
    alone(async {
        let text = "HTTP/1.1 500 VM is locked (backup)\r\ncontent-length: 0\r\n\
                    connection: close\r\n\r\n";
        let server = Server::start(vec![Habit::Answers(text)]).await;
        let transport = server.transport(Trust::Pins(vec![server.pin()]));
        let reply = transport.send(call(Method::Get, "/x", &[])).await.unwrap();
        assert_eq!((reply.status, reply.reason.as_str()), (500, "VM is locked (backup)"));

        let text = "HTTP/1.1 596 Connection timed out\r\ncontent-length: 0\r\n\r\n";
        let server = Server::start(vec![Habit::Answers(text)]).await;
        let transport = server.transport(Trust::Pins(vec![server.pin()]));
        let reply = transport.send(call(Method::Post, "/x", &[])).await.unwrap();
        assert_eq!((reply.status, reply.reason.as_str()), (596, "Connection timed out"));
    });
}

#[test]
fn an_error_followed_by_a_closed_connection_is_read() {
    alone(async {
        let refusal = "HTTP/1.1 401 Authentication failed!\r\nconnection: close\r\n\r\n";
        let server = Server::start(vec![Habit::Leaves(refusal)]).await;
        let transport = server.transport(Trust::Pins(vec![server.pin()]));
        for method in [Method::Get, Method::Post] {
            let reply = transport.send(call(method, "/version", &[])).await.unwrap();
            assert_eq!((reply.status, reply.reason.as_str()), (401, "Authentication failed!"));
        }
        assert_eq!(server.requests().len(), 2, "neither was repeated");
    });
}

#[test]
fn reads_are_retried_once_and_changes_never() {
    alone(async {
        let server = Server::start(vec![Habit::Dies, Habit::Answers(OK)]).await;
        let transport = server.transport(Trust::Pins(vec![server.pin()]));
        assert_eq!(transport.send(call(Method::Get, "/x", &[])).await.unwrap().status, 200);
        assert_eq!(server.requests().len(), 2);

        let server = Server::start(vec![Habit::Dies]).await;
        let transport = server.transport(Trust::Pins(vec![server.pin()]));
        let twice = transport.send(call(Method::Get, "/x", &[])).await;
        assert!(matches!(twice, Err(TransportError::Lost(_))), "{twice:?}");
        assert_eq!(server.requests().len(), 2);

        let server = Server::start(vec![Habit::Dies, Habit::Answers(OK)]).await;
        let transport = server.transport(Trust::Pins(vec![server.pin()]));
        let once = transport.send(call(Method::Post, "/x", &[])).await;
        assert!(matches!(once, Err(TransportError::Lost(_))), "{once:?}");
        assert_eq!(server.requests().len(), 1, "a request that changes something is sent once");
    });
}

#[test]
fn a_request_never_uses_an_expired_connection() {
    alone(async {
        let server = Server::start(vec![Habit::DiesIdle(OK), Habit::Answers(OK)]).await;
        let transport = server.transport(Trust::Pins(vec![server.pin()]));

        transport.send(call(Method::Get, "/first", &[])).await.unwrap();
        transport.send(call(Method::Post, "/second", &[])).await.unwrap();
        assert_eq!(server.requests().len(), 2);

        // The read uses the broken connection and is repeated.
        transport.send(call(Method::Get, "/third", &[])).await.unwrap();
        assert_eq!(server.requests().len(), 4);
    });
}

#[test]
fn silence_and_floods_end_at_their_limits() {
    alone(async {
        let server = Server::start(vec![Habit::Silent]).await;
        let transport = server.transport(Trust::Pins(vec![server.pin()]));
        let mut silent = call(Method::Post, "/x", &[]);
        silent.limit = Duration::from_millis(300);
        assert!(matches!(transport.send(silent).await, Err(TransportError::Lost(_))));

        let server = Server::start(vec![Habit::Endless]).await;
        let transport = server.transport(Trust::Pins(vec![server.pin()]));
        let Err(TransportError::Lost(why)) = transport.send(call(Method::Get, "/x", &[])).await
        else {
            panic!("an answer without end has an end");
        };
        assert!(why.contains("more than 16 MiB"), "{why}");
    });
}

#[test]
fn a_closed_port_means_the_request_was_not_sent() {
    alone(async {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("https://{}", listener.local_addr().unwrap());
        drop(listener);
        let transport = transport(&url, Trust::Pins(vec![Fingerprint([0; 32])]));

        for method in [Method::Get, Method::Post] {
            let Err(TransportError::Unreached(why)) = transport.send(call(method, "/x", &[])).await
            else {
                panic!("no server listens there");
            };
            assert!(why.starts_with("host1 (https://127.0.0.1:"), "{why}");
            assert!(why.contains("refused") && !why.contains(SECRET), "{why}");
        }

        let mut unknown = call(Method::Get, "/x", &[]);
        unknown.to = "host9".into();
        let unknown = transport.send(unknown).await;
        assert_eq!(
            unknown,
            Err(TransportError::Unreached("spot.yaml names no address for host9".into()))
        );
        assert!(!format!("{transport:?}").contains(SECRET));
    });
}

#[test]
fn fingerprints_are_parsed_as_pve_shows_them() {
    let pin = Fingerprint::of(b"certificate");
    assert_eq!(pin.to_string().len(), 95);
    assert_eq!(pin.to_string().parse::<Fingerprint>(), Ok(pin));
    assert_eq!(pin.to_string().to_lowercase().replace(':', "").parse::<Fingerprint>(), Ok(pin));
    assert!("AB:CD".parse::<Fingerprint>().is_err());
}

/// What a server presents in the handshake.
struct Shown {
    certificate: CertificateDer<'static>,
    key: Arc<dyn rustls::sign::SigningKey>,
}

impl Shown {
    /// A certificate for 127.0.0.1 that expired in 2001, and its key.
    fn expired() -> Shown {
        Shown::valid_in(2000..2001)
    }

    /// The same for any span of years.
    fn valid_in(years: std::ops::Range<i32>) -> Shown {
        let key = rcgen::KeyPair::generate().unwrap();
        let mut params = rcgen::CertificateParams::new(vec!["127.0.0.1".to_owned()]).unwrap();
        params.not_before = rcgen::date_time_ymd(years.start, 1, 1);
        params.not_after = rcgen::date_time_ymd(years.end, 1, 1);
        let certificate = params.self_signed(&key).unwrap().der().clone();
        Shown { certificate, key: signing(&key) }
    }

    fn pin(&self) -> Fingerprint {
        Fingerprint::of(&self.certificate)
    }

    /// Serves one response to every client that completes the handshake; returns the received
    /// requests.
    async fn serve(
        &self,
        versions: &[&'static rustls::SupportedProtocolVersion],
    ) -> (String, Rc<RefCell<Vec<String>>>) {
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let certified =
            rustls::sign::CertifiedKey::new(vec![self.certificate.clone()], self.key.clone());
        let config = rustls::ServerConfig::builder_with_provider(provider)
            .with_protocol_versions(versions)
            .unwrap()
            .with_no_client_auth()
            .with_cert_resolver(Arc::new(rustls::sign::SingleCertAndKey::from(certified)));

        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("https://{}", listener.local_addr().unwrap());
        let requests = Rc::new(RefCell::new(Vec::new()));
        let seen = requests.clone();
        tokio::task::spawn_local(async move {
            let acceptor = TlsAcceptor::from(Arc::new(config));
            while let Ok((stream, _)) = listener.accept().await {
                if let Ok(stream) = acceptor.accept(stream).await {
                    tokio::task::spawn_local(serve(stream, Habit::Answers(OK), seen.clone()));
                }
            }
        });

        (url, requests)
    }
}

fn signing(key: &rcgen::KeyPair) -> Arc<dyn rustls::sign::SigningKey> {
    let der = rustls::pki_types::PrivateKeyDer::try_from(key.serialize_der()).unwrap();
    rustls::crypto::ring::sign::any_supported_type(&der).unwrap()
}

const BOTH: [&rustls::SupportedProtocolVersion; 2] =
    [&rustls::version::TLS12, &rustls::version::TLS13];

#[test]
fn a_pinned_certificate_may_be_expired_and_one_of_a_ca_may_not() {
    alone(async {
        let shown = Shown::expired();
        let (url, requests) = shown.serve(&BOTH).await;
        let pinned = transport(&url, Trust::Pins(vec![Fingerprint([7; 32]), shown.pin()]));
        assert_eq!(pinned.send(call(Method::Get, "/x", &[])).await.unwrap().status, 200);
        assert_eq!(requests.borrow().len(), 1);

        let pem = pem(&shown.certificate).into_bytes();
        let host = call(Method::Get, "/x", &[]).to;
        assert!(!pinned.accepts_renewal(&host, CertificateIssuer::Cluster));
        for trust in [Trust::Authority(pem.clone()), Trust::Either(vec![Fingerprint([7; 32])], pem)]
        {
            let vouched = transport(&url, trust);
            assert!(vouched.accepts_renewal(&host, CertificateIssuer::Cluster));
            let fault = vouched.send(call(Method::Get, "/x", &[])).await.unwrap_err();
            let TransportError::Untrusted(why) = fault else { panic!("{fault:?}") };
            assert!(why.contains("has expired. To renew it, run `pvecm updatecerts"), "{why}");
        }
        assert_eq!(requests.borrow().len(), 1, "nothing was sent");
    });
}

/// The status of a read by a service that estimates that `year` is half over, or why it failed.
async fn read_in(year: i64, url: &str, trust: &Trust) -> Result<u16, String> {
    const SECONDS_A_YEAR: i64 = 31_556_952;
    let estimate = (year - 1970) * SECONDS_A_YEAR + SECONDS_A_YEAR / 2;
    let offset = ClockOffset::default();
    let transport = TlsTransport::with_clock_offset(access(url, trust.clone()), &offset).unwrap();
    let system = UnixTime::now().as_secs().cast_signed();
    offset.set(jiff::SignedDuration::from_secs(estimate - system));

    let reply = transport.send(call(Method::Get, "/x", &[])).await;
    reply.map(|reply| reply.status).map_err(|fault| fault.to_string())
}

#[test]
fn only_a_certificate_that_is_not_valid_yet_is_verified_again_at_the_estimated_time() {
    let trusts = |shown: &Shown| {
        let pem = pem(&shown.certificate).into_bytes();
        [Trust::Authority(pem.clone()), Trust::Either(vec![Fingerprint([7; 32])], pem)]
    };
    alone(async {
        let future = Shown::valid_in(2200..2202);
        let (url, requests) = future.serve(&BOTH).await;
        let (other_url, other_requests) = Shown::valid_in(2200..2202).serve(&BOTH).await;
        let other_name = url.replace("127.0.0.1", "localhost");

        for trust in trusts(&future) {
            assert_eq!(read_in(2201, &url, &trust).await, Ok(200));
            let early = read_in(2199, &url, &trust).await.unwrap_err();
            assert!(early.contains("not valid yet, so the clock"), "{early}");
            let late = read_in(2202, &url, &trust).await.unwrap_err();
            assert!(late.contains("has expired"), "{late}");
            for stranger in [&other_url, &other_name] {
                let refused = read_in(2201, stranger, &trust).await.unwrap_err();
                assert!(refused.contains("another machine answers"), "{refused}");
            }
        }
        assert_eq!((requests.borrow().len(), other_requests.borrow().len()), (2, 0));

        let expired = Shown::expired();
        let (url, _) = expired.serve(&BOTH).await;
        for trust in trusts(&expired) {
            let refused = read_in(2000, &url, &trust).await.unwrap_err();
            assert!(refused.contains("has expired"), "{refused}");
        }
    });
}

#[test]
fn a_certificate_without_its_key_is_refused() {
    alone(async {
        for version in BOTH {
            let mut shown = Shown::expired();
            let pin = shown.pin();
            // A certificate can be copied, so the server must also sign with its key.
            shown.key = signing(&rcgen::KeyPair::generate().unwrap());
            let (url, requests) = shown.serve(&[version]).await;

            for method in [Method::Get, Method::Post] {
                let replayed = transport(&url, Trust::Pins(vec![pin]));
                let Err(TransportError::Untrusted(why)) =
                    replayed.send(call(method, "/x", &[])).await
                else {
                    panic!("it was believed");
                };
                assert!(why.contains("key it does not have"), "{why}");
            }
            assert!(requests.borrow().is_empty(), "nothing was sent");
        }
    });
}

/// A plain TCP server that answers anything with these bytes; returns the bytes received.
async fn bare(answer: &'static [u8]) -> (String, Rc<RefCell<Vec<u8>>>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("https://{}", listener.local_addr().unwrap());
    let came = Rc::new(RefCell::new(Vec::new()));
    let seen = came.clone();
    tokio::task::spawn_local(async move {
        while let Ok((mut stream, _)) = listener.accept().await {
            let mut bytes = [0; 4096];
            if let Ok(length) = stream.read(&mut bytes).await {
                seen.borrow_mut().extend_from_slice(&bytes[..length]);
            }
            let _ = stream.write_all(answer).await;
        }
    });
    (url, came)
}

#[test]
fn the_token_is_never_sent_over_http_or_old_tls() {
    // A ServerHello of TLS 1.1, as in a downgrade attack.
    let older: &[u8] = b"\x16\x03\x02\x00\x2a\x02\x00\x00\x26\x03\x02\
        aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa\x00\x00\x2f\x00";
    let plain: &[u8] = b"HTTP/1.1 200 OK\r\ncontent-length: 11\r\n\r\n{\"data\":1}\n";
    let alert: &[u8] = b"\x15\x03\x03\x00\x02\x02\x46";

    alone(async {
        for answer in [older, plain, alert, b"\x00\xff\x00garbage", b""] {
            let (url, came) = bare(answer).await;
            for method in [Method::Get, Method::Post] {
                let mut call = call(method, "/x", &[("secret", SECRET)]);
                call.limit = Duration::from_secs(5);
                let transport = transport(&url, Trust::Pins(vec![Fingerprint([0; 32])]));
                let fault = transport.send(call).await.unwrap_err();
                assert!(!fault.to_string().contains(SECRET), "{fault}");
            }

            let came = String::from_utf8_lossy(&came.borrow()).into_owned();
            assert!(!came.contains("PVEAPIToken") && !came.contains(SECRET), "{came}");
        }
    });
}

#[test]
fn invalid_data_inside_tls_ends_in_time_with_a_message() {
    let redirect =
        "HTTP/1.1 302 Found\r\nlocation: https://127.0.0.1:1/\r\ncontent-length: 0\r\n\r\n";
    alone(async {
        for habit in [
            Habit::Drips,
            Habit::EndlessHeader,
            Habit::Answers("\u{0}\u{1}garbage\r\n\r\n"),
            Habit::Answers("HTTP/1.1 200 OK\r\ncontent-length: 18446744073709551616\r\n\r\n"),
            Habit::Answers("HTTP/9.9 999 ?\r\n\r\n"),
        ] {
            for method in [Method::Get, Method::Post] {
                let server = Server::start(vec![habit]).await;
                let transport = server.transport(Trust::Pins(vec![server.pin()]));
                let mut call = call(method, "/x", &[]);
                call.limit = Duration::from_millis(700);
                let fault = transport.send(call).await.unwrap_err();
                assert!(matches!(fault, TransportError::Lost(_)), "{fault:?}");
                assert!(!fault.to_string().contains(SECRET));
            }
        }

        let server = Server::start(vec![Habit::Answers(redirect)]).await;
        let transport = server.transport(Trust::Pins(vec![server.pin()]));
        let reply = transport.send(call(Method::Get, "/x", &[])).await.unwrap();
        assert_eq!((reply.status, server.requests().len()), (302, 1), "it is not followed");
    });
}

#[test]
#[ignore = "slow; tests/run unit runs it"]
fn any_response_head_is_read_or_rejected_with_a_message_and_never_followed() {
    const HEADS: u64 = 20_000;
    alone(async {
        let server = Server::start(vec![Habit::Odd(1)]).await;
        let transport = server.transport(Trust::Pins(vec![server.pin()]));

        let mut read = 0;
        for _ in 0..HEADS {
            match transport.send(call(Method::Get, "/x", &[])).await {
                Ok(reply) => read += u64::from(reply.status >= 200),
                Err(fault) => {
                    let words = fault.to_string();
                    assert!(
                        matches!(fault, TransportError::Lost(_)) && !words.is_empty(),
                        "{words}"
                    );
                    assert!(!words.contains(SECRET));
                }
            }
        }

        let requests = server.requests();
        assert!(
            requests.iter().all(|request| request.starts_with("GET /api2/json/x HTTP/1.1\r\n"))
        );
        assert!(read > HEADS / 10 && read < HEADS, "{read} of {HEADS} were read");
    });
}

#[test]
fn a_task_id_stays_one_segment_of_the_path() {
    assert_eq!(
        super::encoded_path("/nodes/a/tasks/UPID:a:ann#EXT#%41?@oidc:/status"),
        "/nodes/a/tasks/UPID:a:ann%23EXT%23%2541%3F%40oidc:/status"
    );
}
