//! Why an HTTP request failed, in one clause: the innermost cause, or what is wrong with the
//! certificate.
//!
//! The outer parts of an error chain only repeat the request, and TLS names its causes for
//! programmers.

use std::error::Error;

use rustls::CertificateError;

/// Error chains are shorter; the limit guards against a circular one.
const CAUSES_AT_MOST: usize = 20;

/// The cause in words.
pub fn describe(error: &(dyn Error + 'static)) -> String {
    if let Some(rustls::Error::InvalidCertificate(why)) = find(error) {
        return format!("its certificate is not accepted: it {}", certificate_problem(why));
    }

    let mut innermost = error;
    for _ in 0..CAUSES_AT_MOST {
        match innermost.source() {
            Some(cause) => innermost = cause,
            None => break,
        }
    }
    innermost.to_string()
}

/// What is wrong with a certificate, as the predicate of a sentence.
pub fn certificate_problem(why: &CertificateError) -> &'static str {
    match why {
        CertificateError::Expired | CertificateError::ExpiredContext { .. } => "has expired",
        CertificateError::NotValidYet | CertificateError::NotValidYetContext { .. } => {
            "is not valid yet, by the clock here"
        }
        CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. } => {
            "is for another name or address"
        }
        // A self-signed certificate is its own authority, which TLS reports in several ways.
        _ => "was not issued by a trusted authority",
    }
}

/// Finds a cause of type `E`, also inside an I/O error, which hides the error it wraps.
pub fn find<'a, E: Error + 'static>(error: &'a (dyn Error + 'static)) -> Option<&'a E> {
    let mut next = Some(error);
    for _ in 0..CAUSES_AT_MOST {
        let cause = next?;
        if let Some(found) = cause.downcast_ref::<E>() {
            return Some(found);
        }
        if let Some(rustls::Error::InvalidCertificate(CertificateError::Other(other))) =
            cause.downcast_ref::<rustls::Error>()
            && let Some(found) = other.0.downcast_ref::<E>()
        {
            return Some(found);
        }

        let wrapped = cause.downcast_ref::<std::io::Error>().and_then(std::io::Error::get_ref);
        next = match wrapped {
            Some(inner) => Some(inner as &(dyn Error + 'static)),
            None => cause.source(),
        };
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_certificate_is_described_in_words() {
        let hidden =
            |why: CertificateError| std::io::Error::other(rustls::Error::InvalidCertificate(why));
        for (why, part) in [
            (CertificateError::UnknownIssuer, "not issued by a trusted authority"),
            (CertificateError::Expired, "has expired"),
            (CertificateError::NotValidForName, "another name"),
        ] {
            let said = describe(&hidden(why));
            assert!(said.contains(part) && !said.contains("peer"), "{said}");
        }

        let other = std::io::Error::other("No route to host");
        assert_eq!(describe(&other), "No route to host");
    }
}
