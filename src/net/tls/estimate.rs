//! Certificates while the system clock is behind.
//!
//! After a power cut, a machine may boot with a date before that of every certificate, and its time
//! server may be behind a router that only `spot` can bring back. So a certificate that is not valid
//! yet is verified once more, in full, at the time that the service estimates.

use std::sync::Arc;
use std::time::Duration;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::{CertificateError, DigitallySignedStruct, SignatureScheme};
use spot_backend::ClockOffset;

#[derive(Debug)]
pub(super) struct WithEstimatedTime {
    pub verifier: Arc<dyn ServerCertVerifier>,
    pub offset: ClockOffset,
}

pub fn is_not_valid_yet(error: &rustls::Error) -> bool {
    use CertificateError::{NotValidYet, NotValidYetContext};
    matches!(error, rustls::Error::InvalidCertificate(NotValidYet | NotValidYetContext { .. }))
}

impl ServerCertVerifier for WithEstimatedTime {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        let verify_at =
            |at| self.verifier.verify_server_cert(end_entity, intermediates, server_name, ocsp, at);
        match verify_at(now) {
            Err(error) if is_not_valid_yet(&error) => {
                let estimate = now.as_secs().saturating_add_signed(self.offset.get().as_secs());
                verify_at(UnixTime::since_unix_epoch(Duration::from_secs(estimate)))
            }
            verdict => verdict,
        }
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.verifier.verify_tls12_signature(message, certificate, signature)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.verifier.verify_tls13_signature(message, certificate, signature)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.verifier.supported_verify_schemes()
    }
}
