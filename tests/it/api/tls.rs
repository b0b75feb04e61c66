//! The command line on a laptop, with a proxy that adds TLS in front of the page.

use std::fs;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::mpsc::{Sender, channel};

use rustls::pki_types::PrivateKeyDer;
use rustls::{ServerConfig, ServerConnection, StreamOwned};

use super::client::{ANNA, Client};
use crate::fixture::{run, spot};

/// Passes one request on to `page`, and reports its head.
fn pass_on(client: impl Read + Write, page: SocketAddr, heard: &Sender<String>) -> io::Result<()> {
    let mut client = BufReader::new(client);
    let mut head = String::new();
    while client.read_line(&mut head)? > "\r\n".len() {}
    let length = head.lines().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
    let mut body = vec![0; length.unwrap_or(0)];
    client.read_exact(&mut body)?;
    heard.send(head.clone()).expect("the test listens");

    let mut page = TcpStream::connect(page)?;
    write!(page, "{}\r\nconnection: close\r\n\r\n", head.trim_end())?;
    page.write_all(&body)?;
    io::copy(&mut page, client.get_mut())?;
    client.get_mut().flush()
}

#[test]
fn the_token_goes_only_to_a_certificate_that_is_trusted_for_the_name() {
    let api = Client::start();
    let folder = tempfile::tempdir().expect("a folder");
    let [own, _] = ["own.pem", "other.pem"].map(|file| {
        let made = rcgen::generate_simple_self_signed(["localhost".to_owned()]).expect("made");
        fs::write(folder.path().join(file), made.cert.pem()).expect("written");
        made
    });

    let key = PrivateKeyDer::Pkcs8(own.signing_key.serialize_der().into());
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let tls = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .expect("ring has them")
        .with_no_client_auth()
        .with_single_cert(vec![own.cert.der().clone()], key)
        .expect("a pair");
    let tls = Arc::new(tls);

    let listener = TcpListener::bind("127.0.0.1:0").expect("a port is free");
    let port = listener.local_addr().expect("it is bound").port();
    let (heard, requests) = channel();
    let page = api.home.web_address();
    std::thread::spawn(move || {
        for client in listener.incoming().map_while(Result::ok) {
            let connection = ServerConnection::new(tls.clone()).expect("a connection");
            // A client that refuses the certificate ends the connection with an error.
            let _refused = pass_on(StreamOwned::new(connection, client), page, &heard);
        }
    });

    let status = |name: &str, trusted: &str| {
        run(spot()
            .current_dir(folder.path())
            .env("SPOT_URL", format!("https://{name}:{port}"))
            .envs([("SPOT_API_TOKEN", ANNA), ("SSL_CERT_FILE", trusted)])
            .env_remove("SSL_CERT_DIR")
            .arg("status"))
    };

    for (name, trusted) in [("localhost", "other.pem"), ("127.0.0.1", "own.pem")] {
        let (code, said) = status(name, trusted);
        assert!(code == 2 && said.contains("is not accepted") && !said.contains(ANNA), "{said}");
    }
    assert_eq!(requests.try_recv().ok(), None);

    let (code, said) = status("localhost", "own.pem");
    assert!(code == 0 && said.contains("host3") && !said.contains("unencrypted"), "{said}");
    assert!(requests.try_recv().expect("a request").contains(ANNA));
}
