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
    use rustls::pki_types::pem::PemObject;

    use super::*;

    /// Made by OpenSSL in the form of PVE's: an RSA key, the serial number 1, and PVE's names.
    const OF_A_NODE: &str = "\
-----BEGIN CERTIFICATE-----
MIIEADCCAuigAwIBAgIBATANBgkqhkiG9w0BAQsFADB2MSQwIgYDVQQDDBtQcm94
bW94IFZpcnR1YWwgRW52aXJvbm1lbnQxLTArBgNVBAsMJDZmMWMyYzBlLTAwMDAt
NDAwMC04MDAwLTAwMDAwMDAwMDAwMDEfMB0GA1UECgwWUFZFIENsdXN0ZXIgTWFu
YWdlciBDQTAeFw0yNzAxMDUxNDI2MjdaFw0yOTAxMDQxNDI2MjdaMF0xGTAXBgNV
BAsMEFBWRSBDbHVzdGVyIE5vZGUxJDAiBgNVBAoMG1Byb3htb3ggVmlydHVhbCBF
bnZpcm9ubWVudDEaMBgGA1UEAwwRaG9zdDEuZXhhbXBsZS5vcmcwggEiMA0GCSqG
SIb3DQEBAQUAA4IBDwAwggEKAoIBAQC9dKqm8x2pTyN9GYwJB50/pe85caBaQshC
bTz04Vtl7dBrAM/IJWIUWzp+wn1U9EGA3SmaQ/wDb6xlZpkUU++7YFX8BU18R7mL
n0Wjj8kZHvgnYVlrUFZDXKr9B4+stJ8lmr8fDiC8y36YoRPA6SuFkmKelAuHU4Ov
9pha0fZ408CJ6rVQzh/4v1e2Yjcuj7oazw3i+ZJrnhMMFZ4j4TzRsOwiQ3aZJxr/
gY5f87ifITnBQ0giG4a8wBgCXc6bHDc6LCMMu3W4eWEuAbLpRs010g8sO/kcMdoj
yfdpUlLOTU9Bs4VgbMQDeEfvpLLi5QgZ+ApnnB5Ec8TFM4x8KLMBAgMBAAGjgbEw
ga4wCQYDVR0TBAIwADATBgNVHSUEDDAKBggrBgEFBQcDATBMBgNVHREERTBDhwR/
AAABhxAAAAAAAAAAAAAAAAAAAAABgglsb2NhbGhvc3SHBMCoAQuCBWhvc3QxghFo
b3N0MS5leGFtcGxlLm9yZzAdBgNVHQ4EFgQU0CIuGOhPmo6zWHyW7MKGczWy7E8w
HwYDVR0jBBgwFoAUVK41CPnZnMC5SraIxTSJcjUd0+AwDQYJKoZIhvcNAQELBQAD
ggEBAIB1h4gXiYKmKvn1BacvhjrhVtSJNnlQ9n/uSk1PR/H+VgG2zCoh4GOfTWR2
SyNwHqRa7/fqJCNITRSlBGJmuJrEJ0VqD9otECnhI7iGkXr0O0QL/+WRzd4ctklK
AH11nMXNqBc0198qftSZ/5z83NBtroOLbZ9UMzLgge9HIxuwi286JarOFLrrn/hW
BFA6GtURW0Fx5gEeyxEIlcOVDAaG/fU89oBH9eDbviuMLtQqcap7/8Rtc+0Z6Ip2
tGOXfyqDiA0dzhgUYqVZk7vM3eItOdr/QUJ0N72Fy47ofyXbXl7ZnVMBQdQ7xrbZ
jl/I1kGhFnVBaqbDEjQvcS+Tjts=
-----END CERTIFICATE-----
";

    #[test]
    fn the_validity_of_a_certificate_like_that_of_a_node_is_parsed() {
        let certificate = CertificateDer::from_pem_slice(OF_A_NODE.as_bytes()).unwrap();

        let (from, until) = validity(&certificate).unwrap();
        assert_eq!(from.to_string(), "2027-01-05T14:26:27Z");
        assert_eq!(until.to_string(), "2029-01-04T14:26:27Z");
    }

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
