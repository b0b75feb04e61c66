//! Mail to a real server of Debian: `spot notify` with `aiosmtpd`, unencrypted and with TLS.
//!
//! Debian has no servers for ntfy, Gotify and webhooks, so `notify/tests.rs` has simple ones.
//! The test that needs `aiosmtpd` is `#[ignore]`d: `tests/run` includes it if it finds or can
//! install that server, and otherwise reports it as skipped.

use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::{Child, Command, Stdio};

use spot_testkit::ports::free_address;
use tempfile::TempDir;

use crate::fixture::spot;

/// Debian's own program, whichever `python3` is first on the path.
const SERVER: &str = "/usr/bin/aiosmtpd";

struct Server {
    child: Child,
    port: u16,
}

impl Server {
    /// Starts a server that stores its mails in `post`; it answers once this returns.
    fn start(folder: &Path, arguments: &[&str]) -> Server {
        let port = free_address().port();
        let post = fs::File::create(folder.join("post")).expect("a file");
        let child = Command::new(SERVER)
            .current_dir(folder)
            .env("PYTHONUNBUFFERED", "1")
            .args(["--debug", "--nosetuid", "--listen", &format!("127.0.0.1:{port}")])
            .args(arguments)
            .stdout(post)
            .stderr(Stdio::piped())
            .spawn()
            .expect("it starts");
        let mut server = Server { child, port };

        let mut log = BufReader::new(server.child.stderr.take().expect("piped")).lines();
        let ready = log.any(|line| line.is_ok_and(|line| line.contains("is listening")));
        assert!(ready, "it ended before it listened");

        // Reads the remaining output, so that the server never blocks.
        std::thread::spawn(move || log.for_each(drop));
        server
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // The process may have ended already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// The output of `spot notify` for a mail; `trusted` is the file of accepted CAs.
fn notify_output(folder: &Path, port: u16, tls: &str, trusted: &str) -> String {
    let mail = format!(
        "mail: {{ server: \"localhost:{port}\", tls: {tls}, from: \"spot@example.org\", to: \
         [\"ada@example.org\"] }}"
    );
    notify_by(folder, &mail, trusted)
}

fn notify_by(folder: &Path, channel: &str, trusted: &str) -> String {
    fs::write(folder.join("token"), "11111111-2222-3333-4444-555555555555").expect("written");
    fs::set_permissions(folder.join("token"), fs::Permissions::from_mode(0o600)).expect("set");
    let pin = ["AB"; 32].join(":");
    let config = format!(
        "hosts:\n  host1: {{ url: \"https://127.0.0.1:1\", pins: [\"{pin}\"] }}\n\
         token: {{ id: \"spot@pve!spot\", file: token }}\npolicies: policies\nstate: state\n\
         socket: spot.sock\nwake_only: [\"127.0.0.1:9\"]\nnotices:\n  - {channel}\n"
    );
    fs::write(folder.join("spot.yaml"), config).expect("written");

    let output = spot()
        .current_dir(folder)
        .env("SSL_CERT_FILE", trusted)
        .env_remove("SSL_CERT_DIR")
        .args(["--config", "spot.yaml", "notify"])
        .output()
        .expect("it runs");
    let said = [output.stdout, output.stderr].concat();
    String::from_utf8_lossy(&said).trim().to_owned()
}

fn write_certificate(folder: &TempDir, name: &str) {
    let made = rcgen::generate_simple_self_signed(["localhost".to_owned()]).expect("a certificate");
    let path = folder.path();
    fs::write(path.join(format!("{name}.pem")), made.cert.pem()).expect("written");
    fs::write(path.join(format!("{name}.key")), made.signing_key.serialize_pem()).expect("written");
}

#[test]
fn a_webhook_over_plain_http_needs_no_ca() {
    let folder = tempfile::tempdir().expect("a folder");
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port is free");
    let webhook = format!("webhook: http://{}/", listener.local_addr().expect("it is bound"));
    std::thread::spawn(move || {
        let (mut peer, _) = listener.accept().expect("a client");
        // The default template is one JSON object.
        BufReader::new(&peer).read_until(b'}', &mut Vec::new()).expect("a request");
        peer.write_all(b"HTTP/1.1 204 No Content\r\n\r\n").expect("it waits");
    });

    assert_eq!(notify_by(folder.path(), &webhook, "/dev/null"), "webhook: sent");
}

#[test]
#[ignore = "needs aiosmtpd; tests/run installs it"]
fn a_real_mail_server_accepts_the_mail_and_is_verified() {
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path();
    write_certificate(&folder, "own");
    write_certificate(&folder, "strange");

    for (tls, arguments) in [
        ("none", &[][..]),
        ("starttls", &["--tlscert", "own.pem", "--tlskey", "own.key"]),
        ("wrapped", &["--smtpscert", "own.pem", "--smtpskey", "own.key"]),
    ] {
        let server = Server::start(path, arguments);
        if tls != "none" {
            let said = notify_output(path, server.port, tls, "strange.pem");
            assert!(
                said.starts_with("mail: not sent: its certificate is not accepted"),
                "{tls}: {said}"
            );
            assert_eq!(fs::read_to_string(path.join("post")).expect("there"), "", "{tls}");
        }

        assert_eq!(notify_output(path, server.port, tls, "own.pem"), "mail: sent", "{tls}");
        let post = fs::read_to_string(path.join("post")).expect("there");
        for line in ["Subject: cluster: test notification", "To: ada@example.org"] {
            assert!(post.contains(line), "{tls}: {line} is missing in {post}");
        }
    }
}
