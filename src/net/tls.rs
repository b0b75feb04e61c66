//! Which certificates a client accepts: pinned ones, or those of the cluster's own CA or of a
//! public one. This check cannot be switched off.

mod estimate;
mod public;

use std::error::Error;
use std::fmt;
use std::str::FromStr;
use std::sync::Arc;

use estimate::WithEstimatedTime;
pub use estimate::is_not_valid_yet;
use public::PublicAuthorities;
pub use public::{NotPublic, public_name};
use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::CryptoProvider;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::{CertificateError, DigitallySignedStruct, OtherError, RootCertStore, SignatureScheme};
use spot_backend::ClockOffset;
use spot_backend::connection_error::find;

/// The SHA-256 fingerprint of a certificate, as PVE shows it: `AB:CD:…`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Fingerprint(pub [u8; 32]);

impl Fingerprint {
    pub fn of(certificate: &[u8]) -> Fingerprint {
        let digest = ring::digest::digest(&ring::digest::SHA256, certificate);
        let mut bytes = [0; 32];
        bytes.copy_from_slice(digest.as_ref());
        Fingerprint(bytes)
    }
}

impl FromStr for Fingerprint {
    type Err = String;

    /// Accepts 64 hexadecimal digits in either case, with or without colons or blanks, also after
    /// the `sha256 Fingerprint=` that openssl prints.
    fn from_str(text: &str) -> Result<Fingerprint, String> {
        let bare = text.rsplit('=').next().unwrap_or_default();
        let digits: Vec<u8> = bare.bytes().filter(|b| !b": ".contains(b)).collect();
        hex::FromHex::from_hex(digits).map(Fingerprint).map_err(|_| {
            format!(
                "`{text}` is not a SHA-256 fingerprint: 32 pairs of hexadecimal digits with colons, \
                 as `pvenode cert info` shows them"
            )
        })
    }
}

impl fmt::Display for Fingerprint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, byte) in self.0.iter().enumerate() {
            write!(f, "{}{byte:02X}", if index == 0 { "" } else { ":" })?;
        }
        Ok(())
    }
}

impl fmt::Debug for Fingerprint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// How a host's certificate is verified.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Trust {
    /// Any of these fingerprints; several are allowed because PVE renews certificates.
    Pins(Vec<Fingerprint>),
    /// Issued by this CA (PEM) for the address in the URL.
    Authority(Vec<u8>),
    /// One of these fingerprints, or issued by that CA, so that renewed certificates are accepted.
    Either(Vec<Fingerprint>, Vec<u8>),
    /// Issued for this name by a CA that the system trusts, whatever the address in the URL; or one
    /// of these fingerprints.
    Public { name: String, pins: Vec<Fingerprint> },
}

impl Trust {
    /// Whether `certificate`, shown with those of its `issuers`, is trusted for the host at `url`.
    pub fn trusts(&self, url: &str, certificate: &[u8], issuers: &[CertificateDer<'_>]) -> bool {
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let (Ok(verifier), Some(name)) = (verifier(self, provider), server_name(url)) else {
            return false;
        };
        let shown = CertificateDer::from(certificate);
        verifier.verify_server_cert(&shown, issuers, &name, &[], UnixTime::now()).is_ok()
    }
}

/// The name or address that the certificate for `https://ADDRESS:PORT` must contain.
pub fn server_name(url: &str) -> Option<ServerName<'static>> {
    let url = reqwest::Url::parse(url).ok()?;
    ServerName::try_from(url.host_str()?.trim_matches(['[', ']']).to_owned()).ok()
}

fn verifier(
    trust: &Trust,
    provider: Arc<CryptoProvider>,
) -> Result<Arc<dyn ServerCertVerifier>, String> {
    let (pins, authority) = match trust {
        Trust::Pins(pins) => (pins, None),
        Trust::Authority(pem) => return Ok(authority(pem, provider)?),
        Trust::Either(pins, pem) => (pins, Some(Issuer::Own(authority(pem, provider.clone())?))),
        Trust::Public { name, pins } => {
            (pins, Some(Issuer::Public(PublicAuthorities::of_system()?, name.clone())))
        }
    };

    Ok(Arc::new(PinVerifier {
        pins: pins.clone(),
        authority,
        signatures: SignatureVerifier(provider),
    }))
}

fn authority(
    pem: &[u8],
    provider: Arc<CryptoProvider>,
) -> Result<Arc<WebPkiServerVerifier>, String> {
    let mut roots = RootCertStore::empty();
    for certificate in CertificateDer::pem_slice_iter(pem) {
        let certificate =
            certificate.map_err(|why| format!("the `ca` file is not a PEM certificate ({why})"))?;
        roots
            .add(certificate)
            .map_err(|why| format!("a certificate of the `ca` file is not usable ({why})"))?;
    }

    WebPkiServerVerifier::builder_with_provider(Arc::new(roots), provider).build().map_err(|_| {
        "the `ca` file holds no certificate; give PVE's /etc/pve/pve-root-ca.pem".to_owned()
    })
}

/// The fingerprint that a server showed, if the connection failed because it is not pinned.
pub fn unpinned(error: &reqwest::Error) -> Option<Fingerprint> {
    find::<Mismatch>(error).map(|mismatch| mismatch.shown)
}

/// The settings of a client that accepts only the certificates that `trust` names.
pub fn tls_config(trust: &Trust) -> Result<rustls::ClientConfig, String> {
    client_config(trust, ClockOffset::default())
}

/// Like [`tls_config`], but a certificate that is not valid yet by the system clock is verified
/// again at the time that `offset` gives.
pub fn client_config(trust: &Trust, offset: ClockOffset) -> Result<rustls::ClientConfig, String> {
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let verifier = verifier(trust, provider.clone())?;
    let verifier = Arc::new(WithEstimatedTime { verifier, offset });

    let config = rustls::ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .map_err(|why| format!("cannot prepare TLS: {why}"))?
        .dangerous()
        .with_custom_certificate_verifier(verifier)
        .with_no_client_auth();
    Ok(config)
}

/// Verifies that the server holds the certificate's private key; otherwise anyone could present a
/// copy. Shared by all verifiers that apply their own rules to certificates.
#[derive(Debug)]
pub struct SignatureVerifier(pub Arc<CryptoProvider>);

impl SignatureVerifier {
    pub fn tls12(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        let algorithms = &self.0.signature_verification_algorithms;
        rustls::crypto::verify_tls12_signature(message, certificate, signature, algorithms)
    }

    pub fn tls13(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        let algorithms = &self.0.signature_verification_algorithms;
        rustls::crypto::verify_tls13_signature(message, certificate, signature, algorithms)
    }

    pub fn schemes(&self) -> Vec<SignatureScheme> {
        self.0.signature_verification_algorithms.supported_schemes()
    }
}

/// Accepts the pinned certificates, whatever their names and dates, and those that the CA issued.
#[derive(Debug)]
struct PinVerifier {
    pins: Vec<Fingerprint>,
    /// Certificates of this issuer are accepted beside the pinned ones.
    authority: Option<Issuer>,
    signatures: SignatureVerifier,
}

/// Who may have issued a certificate that is not pinned.
#[derive(Debug)]
enum Issuer {
    /// The CA of spot.yaml, for the address in the URL.
    Own(Arc<WebPkiServerVerifier>),
    /// Any of the system's CAs, for this name.
    Public(PublicAuthorities, String),
}

/// The pinned fingerprints and the one the host presented.
#[derive(Debug)]
pub struct Mismatch {
    expected: Vec<Fingerprint>,
    shown: Fingerprint,
}

impl fmt::Display for Mismatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let expected: Vec<String> = self.expected.iter().map(Fingerprint::to_string).collect();
        write!(f, "expected {}, shown {}", expected.join(" or "), self.shown)
    }
}

impl Error for Mismatch {}

pub fn has_expired(error: &rustls::Error) -> bool {
    use CertificateError::{Expired, ExpiredContext};
    matches!(error, rustls::Error::InvalidCertificate(Expired | ExpiredContext { .. }))
}

/// Ends a handshake with a cause that can be found in the error later.
fn refusal(cause: impl Error + Send + Sync + 'static) -> rustls::Error {
    CertificateError::Other(OtherError(Arc::new(cause))).into()
}

impl ServerCertVerifier for PinVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        let shown = Fingerprint::of(end_entity);
        if self.pins.contains(&shown) {
            return Ok(ServerCertVerified::assertion());
        }

        let mismatch = || refusal(Mismatch { expected: self.pins.clone(), shown });
        let is_about_dates = |error: &rustls::Error| has_expired(error) || is_not_valid_yet(error);
        match &self.authority {
            Some(Issuer::Own(authority)) => authority
                .verify_server_cert(end_entity, intermediates, server_name, ocsp, now)
                .map_err(|error| if is_about_dates(&error) { error } else { mismatch() }),
            Some(Issuer::Public(authorities, name)) => {
                authorities.verify(end_entity, intermediates, name, now)
            }
            None => Err(mismatch()),
        }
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
