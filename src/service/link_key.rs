//! The key in a link for another hour. Only its digest reaches the service and the journal.

use ring::digest::{SHA256, digest};
use ring::rand::{SecureRandom, SystemRandom};
use spot_backend::Secret;

/// 128 bits.
const KEY_BYTES: usize = 16;

#[derive(Debug)]
pub struct LinkKey(Secret);

impl LinkKey {
    pub fn random() -> LinkKey {
        let mut bytes = [0; KEY_BYTES];
        SystemRandom::new().fill(&mut bytes).expect("the system has random numbers");
        LinkKey(Secret::new(hex::encode(bytes)))
    }

    /// The key as a visitor gave it.
    pub fn given(text: String) -> LinkKey {
        LinkKey(Secret::new(text))
    }

    pub fn digest(&self) -> String {
        hex::encode(digest(&SHA256, self.0.reveal().as_bytes()).as_ref())
    }

    /// The whole link, below the address of the web UI.
    pub fn link(&self, page_url: &str) -> Secret {
        Secret::new(format!("{page_url}/hour/{}", self.0.reveal()))
    }
}
