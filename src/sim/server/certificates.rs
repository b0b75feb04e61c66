//! TLS certificates for the simulated servers, issued by a CA of their own.

use std::collections::BTreeMap;
use std::sync::Arc;

use spot_model::HostName;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::ServerConfig;
use tokio_rustls::rustls::crypto::ring::default_provider;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer};

/// Certificates of the simulated hosts, issued by their own CA.
pub(super) struct Certificates {
    pub ca_pem: String,
    pub fingerprints: BTreeMap<HostName, String>,
    keys: BTreeMap<HostName, (CertificateDer<'static>, Vec<u8>)>,
}

impl Certificates {
    /// Issues one certificate for each pair of a host and its node name.
    pub fn issue(hosts: &[(HostName, String)]) -> Result<Certificates, String> {
        let describe = |error: rcgen::Error| format!("cannot make certificates: {error}");

        let ca_key = rcgen::KeyPair::generate().map_err(describe)?;
        let mut ca = rcgen::CertificateParams::new(Vec::new()).map_err(describe)?;
        ca.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
        ca.distinguished_name.push(rcgen::DnType::CommonName, "Simulated Cluster CA");
        let ca_pem = ca.self_signed(&ca_key).map_err(describe)?.pem();
        let issuer = rcgen::Issuer::new(ca, ca_key);

        let mut certificates =
            Certificates { ca_pem, fingerprints: BTreeMap::new(), keys: BTreeMap::new() };
        for (name, node) in hosts {
            let names = vec!["127.0.0.1".into(), "::1".into(), "localhost".into(), node.clone()];
            let mut params = rcgen::CertificateParams::new(names).map_err(describe)?;
            params.distinguished_name.push(rcgen::DnType::CommonName, node.as_str());
            let key = rcgen::KeyPair::generate().map_err(describe)?;
            let certificate = params.signed_by(&key, &issuer).map_err(describe)?;

            let der = certificate.der().clone();
            certificates.fingerprints.insert(name.clone(), fingerprint(&der));
            certificates.keys.insert(name.clone(), (der, key.serialize_der()));
        }
        Ok(certificates)
    }

    pub fn acceptor(&self, name: &HostName) -> Result<TlsAcceptor, String> {
        let (certificate, key) = &self.keys[name];
        let key = PrivateKeyDer::Pkcs8(PrivatePkcs8KeyDer::from(key.clone()));
        let config = ServerConfig::builder_with_provider(Arc::new(default_provider()))
            .with_safe_default_protocol_versions()
            .and_then(|builder| {
                builder.with_no_client_auth().with_single_cert(vec![certificate.clone()], key)
            })
            .map_err(|error| format!("cannot serve TLS for {name}: {error}"))?;
        Ok(TlsAcceptor::from(Arc::new(config)))
    }
}

/// SHA-256, upper-case pairs with colons.
fn fingerprint(der: &CertificateDer) -> String {
    let digest = ring::digest::digest(&ring::digest::SHA256, der);
    let pairs: Vec<String> = digest.as_ref().iter().map(|byte| format!("{byte:02X}")).collect();
    pairs.join(":")
}
