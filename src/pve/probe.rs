//! Reads the certificate that a host presents, before it is trusted.
//!
//! `spot init` shows the fingerprint for confirmation, and `spot doctor` reports the certificate's
//! age. The connection ends with the handshake, so no request and no token is sent. The handshake's
//! signatures are still verified; otherwise anyone could present a copied certificate.

use std::fmt;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use jiff::Timestamp;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::{DigitallySignedStruct, SignatureScheme};
use spot_net::Fingerprint;
use spot_net::tls::{SignatureVerifier, public_name, server_name};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use x509_cert::Certificate;
use x509_cert::der::Decode;
use x509_cert::time::Time;

/// A LAN answers within milliseconds.
const LIMIT: Duration = Duration::from_secs(6);

/// The certificate a host presented.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PresentedCertificate {
    pub fingerprint: Fingerprint,
    /// The certificate itself (DER).
    pub certificate: Vec<u8>,
    /// The certificates that lead from it to its CA.
    pub issuers: Vec<CertificateDer<'static>>,
    /// Its validity period, if it can be read.
    pub validity: Option<(Timestamp, Timestamp)>,
}

impl PresentedCertificate {
    /// The name for which a public CA vouches for it, if one does; `node` is the host's own name.
    pub fn public_name(&self, node: &str) -> Option<String> {
        public_name(&CertificateDer::from(self.certificate.as_slice()), &self.issuers, node)
    }
}

/// The certificate presented at `url` (`https://ADDRESS:PORT`), or one clause why there was none.
pub async fn presented_certificate(url: &str) -> Result<PresentedCertificate, String> {
    match tokio::time::timeout(LIMIT, handshake(url)).await {
        Ok(answer) => answer,
        Err(_) => Err(format!("{url} did not respond within {} s", LIMIT.as_secs())),
    }
}

async fn handshake(url: &str) -> Result<PresentedCertificate, String> {
    let place = url.strip_prefix("https://").unwrap_or(url).trim_end_matches('/');
    let server = server_name(url).ok_or_else(|| format!("{url} names no host and port"))?;

    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let verifier = Arc::new(RecordingVerifier {
        signatures: SignatureVerifier(provider.clone()),
        recorded: Mutex::default(),
    });
    let config = rustls::ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .map_err(|why| format!("cannot prepare TLS: {why}"))?
        .dangerous()
        .with_custom_certificate_verifier(verifier.clone())
        .with_no_client_auth();

    let stream = TcpStream::connect(place).await.map_err(|why| {
        let why = why.to_string();
        format!("{url} cannot be reached: {}", why.split(" (os error").next().unwrap_or(&why))
    })?;
    TlsConnector::from(Arc::new(config))
        .connect(server, stream)
        .await
        .map_err(|why| format!("{url} does not speak TLS as PVE does: {why}"))?;

    let recorded = verifier.recorded.lock().expect("nothing panics while it holds this").take();
    let (certificate, issuers) = recorded.ok_or_else(|| format!("{url} showed no certificate"))?;
    let fingerprint = Fingerprint::of(&certificate);
    let validity = validity(&certificate);
    Ok(PresentedCertificate { fingerprint, certificate, issuers, validity })
}

/// A certificate, and those of its issuers.
type Chain = (Vec<u8>, Vec<CertificateDer<'static>>);

/// Accepts and stores any certificate, verifying only that the server holds its key.
struct RecordingVerifier {
    signatures: SignatureVerifier,
    recorded: Mutex<Option<Chain>>,
}

impl fmt::Debug for RecordingVerifier {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Keeper")
    }
}

impl ServerCertVerifier for RecordingVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _server_name: &ServerName<'_>,
        _ocsp: &[u8],
        _now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        let mut recorded = self.recorded.lock().expect("nothing panics while it holds this");
        let issuers = intermediates.iter().map(|issuer| issuer.clone().into_owned()).collect();
        *recorded = Some((end_entity.as_ref().to_vec(), issuers));
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.signatures.tls12(message, certificate, signature)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.signatures.tls13(message, certificate, signature)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.signatures.schemes()
    }
}

/// `notBefore` and `notAfter`.
fn validity(certificate: &[u8]) -> Option<(Timestamp, Timestamp)> {
    let certificate = Certificate::from_der(certificate).ok()?;
    let period = certificate.tbs_certificate().validity();
    let instant = |time: Time| Timestamp::UNIX_EPOCH.checked_add(time.to_unix_duration()).ok();
    instant(period.not_before).zip(instant(period.not_after))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_validity_of_a_certificate_is_parsed() {
        let mut params = rcgen::CertificateParams::new(vec!["host1".to_owned()]).unwrap();
        params.not_before = rcgen::date_time_ymd(2025, 3, 1);
        params.not_after = rcgen::date_time_ymd(2055, 3, 2);
        let key = rcgen::KeyPair::generate().unwrap();
        let certificate = params.self_signed(&key).unwrap();

        let (from, until) = validity(certificate.der()).unwrap();
        assert_eq!(from.to_string(), "2025-03-01T00:00:00Z");
        assert_eq!(until.to_string(), "2055-03-02T00:00:00Z");
    }

    #[test]
    fn a_truncated_certificate_has_no_dates() {
        let key = rcgen::KeyPair::generate().unwrap();
        let params = rcgen::CertificateParams::new(vec!["host1".to_owned()]).unwrap();
        let certificate = params.self_signed(&key).unwrap();
        for end in 0..100 {
            assert_eq!(validity(&certificate.der()[..end]), None, "{end}");
        }
    }
}
