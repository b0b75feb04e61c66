//! Certificates of public CAs, such as those that PVE orders by ACME.
//!
//! They are renewed every few weeks, so a pin would not last. They are verified by a name, which
//! need not be the address that is connected to: the name server may run on a host that is off.

use std::sync::Arc;

use rustls::RootCertStore;
use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::{ServerCertVerified, ServerCertVerifier};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use spot_backend::connection_error::certificate_problem;

use super::{is_not_valid_yet, refusal};

/// The CAs that vouch for public certificates.
#[derive(Debug)]
pub(super) struct PublicAuthorities(Arc<WebPkiServerVerifier>);

#[derive(Debug, thiserror::Error)]
#[error("a certificate that this system's CAs do not accept for {name}: it {why}")]
pub struct NotPublic {
    name: String,
    why: &'static str,
}

impl PublicAuthorities {
    pub(super) fn of_system() -> Result<PublicAuthorities, String> {
        PublicAuthorities::of(rustls_native_certs::load_native_certs().certs)
    }

    fn of(authorities: Vec<CertificateDer<'static>>) -> Result<PublicAuthorities, String> {
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(authorities);

        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let verifier = WebPkiServerVerifier::builder_with_provider(Arc::new(roots), provider)
            .build()
            .map_err(|_| {
                "`certificate_name` needs public CAs, and this system has none; install the \
                 package ca-certificates"
            })?;
        Ok(PublicAuthorities(verifier))
    }

    pub(super) fn verify(
        &self,
        shown: &CertificateDer<'_>,
        issuers: &[CertificateDer<'_>],
        name: &str,
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        let refused = |why| refusal(NotPublic { name: name.to_owned(), why });
        let server = ServerName::try_from(name).map_err(|_| refused("cannot have such a name"))?;

        self.0.verify_server_cert(shown, issuers, &server, &[], now).map_err(|error| {
            if is_not_valid_yet(&error) {
                return error;
            }

            match error {
                rustls::Error::InvalidCertificate(why) => refused(certificate_problem(&why)),
                _ => refused("cannot be verified"),
            }
        })
    }

    /// A DNS name in the certificate `shown` that these CAs accept. A name that begins with `node`
    /// is preferred, and `node` takes the place of a wildcard.
    fn name_of(
        &self,
        shown: &CertificateDer<'_>,
        issuers: &[CertificateDer<'_>],
        node: &str,
    ) -> Option<String> {
        let parsed = webpki::EndEntityCert::try_from(shown).ok()?;
        let mut names: Vec<String> =
            parsed.valid_dns_names().map(|name| name.replacen('*', node, 1)).collect();
        names.sort_by_key(|name| name.split('.').next() != Some(node));
        names.into_iter().find(|name| self.verify(shown, issuers, name, UnixTime::now()).is_ok())
    }
}

/// The name for which a CA of this system vouches for the certificate of `node`, if one does.
pub fn public_name(
    shown: &CertificateDer<'_>,
    issuers: &[CertificateDer<'_>],
    node: &str,
) -> Option<String> {
    PublicAuthorities::of_system().ok()?.name_of(shown, issuers, node)
}

#[cfg(test)]
mod tests {
    use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair};
    use spot_backend::connection_error::find;

    use super::*;

    fn authority(name: &str) -> CertificateParams {
        let mut params = CertificateParams::default();
        params.distinguished_name.push(DnType::CommonName, name);
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params
    }

    #[test]
    fn every_renewal_is_accepted_for_its_name_and_only_with_its_chain() {
        let key = || KeyPair::generate().unwrap();
        let root = CertifiedIssuer::self_signed(authority("root"), key()).unwrap();
        let between = CertifiedIssuer::signed_by(authority("between"), key(), &root).unwrap();
        let issue = |names: &[&str]| {
            let names: Vec<String> = names.iter().map(|name| (*name).to_owned()).collect();
            let params = CertificateParams::new(names).unwrap();
            params.signed_by(&key(), &between).unwrap().der().clone()
        };
        let trusted = PublicAuthorities::of(vec![root.der().clone()]).unwrap();
        let chain = [between.der().clone()];
        let now = UnixTime::now();

        for names in [&["pve.example.org", "pve2.example.org"][..], &["*.example.org"]] {
            let shown = issue(names);
            assert_eq!(trusted.name_of(&shown, &chain, "pve2").unwrap(), "pve2.example.org");
            assert_eq!(trusted.name_of(&shown, &[], "pve2"), None);

            let refused = trusted.verify(&shown, &chain, "pve2.example.net", now).unwrap_err();
            let refused = find::<NotPublic>(&refused).unwrap();
            assert!(refused.to_string().contains("is for another name"), "{refused}");

            let early = UnixTime::since_unix_epoch(std::time::Duration::from_secs(1));
            let refused = trusted.verify(&shown, &chain, "pve2.example.org", early).unwrap_err();
            assert!(is_not_valid_yet(&refused), "{refused}");
        }

        assert!(PublicAuthorities::of(Vec::new()).unwrap_err().contains("ca-certificates"));
    }
}
