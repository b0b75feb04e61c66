//! Resolves the names of hosts and devices, and falls back on their last known addresses.
//!
//! After a power cut, the DNS server may be a guest that starts only when `spot` has reached the
//! cluster and restored its quorum. So the service keeps the addresses in a file.

use std::collections::BTreeMap;
use std::io;
use std::net::{IpAddr, SocketAddr, ToSocketAddrs};
use std::path::PathBuf;
use std::sync::{Arc, LazyLock, Mutex, MutexGuard};
use std::time::Duration;

use spot_backend::state_files;
use tokio::net::TcpStream;

/// How long a connection waits for DNS if an earlier address is known.
const DNS_TIMEOUT: Duration = Duration::from_millis(500);

#[derive(Clone)]
pub struct Resolver {
    look_up: fn(&str) -> io::Result<Vec<IpAddr>>,
    state: Arc<Mutex<KnownAddresses>>,
}

#[derive(Default)]
struct KnownAddresses {
    by_name: BTreeMap<String, Vec<IpAddr>>,
    /// The names that are being looked up. Each lookup takes a thread until DNS gives up.
    pending: Vec<String>,
    file: Option<PathBuf>,
}

impl Resolver {
    /// The resolver that all connections of this process share.
    pub fn shared() -> &'static Resolver {
        static SHARED: LazyLock<Resolver> = LazyLock::new(|| Resolver {
            look_up: |name| Ok((name, 0).to_socket_addrs()?.map(|found| found.ip()).collect()),
            state: Arc::default(),
        });
        &SHARED
    }

    /// Takes over the addresses in `file`, and keeps it up to date from now on.
    pub fn remember_in(&self, file: PathBuf) {
        let json = std::fs::read(&file).unwrap_or_default();
        let mut state = self.state();
        state.by_name = serde_json::from_slice(&json).unwrap_or_default();
        state.file = Some(file);
    }

    pub fn knows(&self, name: &str) -> bool {
        self.state().by_name.contains_key(name)
    }

    pub async fn addresses(&self, name: &str) -> io::Result<Vec<IpAddr>> {
        if let Ok(address) = name.trim_matches(['[', ']']).parse() {
            return Ok(vec![address]);
        }

        let resolver = self.clone();
        let name = name.to_owned();
        let known = self.state().by_name.get(&name).cloned();
        if let Some(known) = &known
            && self.state().pending.contains(&name)
        {
            return Ok(known.clone());
        }

        self.state().pending.push(name.clone());
        let lookup = tokio::task::spawn_blocking(move || resolver.refresh(name));
        let Some(known) = known else { return lookup.await? };
        match tokio::time::timeout(DNS_TIMEOUT, lookup).await {
            Ok(Ok(Ok(found))) => Ok(found),
            Ok(_) | Err(_) => Ok(known),
        }
    }

    pub async fn connect(&self, name: &str, port: u16) -> io::Result<TcpStream> {
        let addresses: Vec<_> =
            self.addresses(name).await?.into_iter().map(|ip| SocketAddr::new(ip, port)).collect();
        TcpStream::connect(addresses.as_slice()).await
    }

    fn refresh(&self, name: String) -> io::Result<Vec<IpAddr>> {
        let found = (self.look_up)(&name);
        let mut state = self.state();
        state.pending.retain(|other| *other != name);
        let found = found?;

        let before = state.by_name.insert(name, found.clone()).unwrap_or_default();
        let has_new_address = found.iter().any(|ip| !before.contains(ip));
        if has_new_address && let Some(file) = &state.file {
            // The journal is on the same disk, and reports if that cannot be written.
            let _ = state_files::replace(file, &serde_json::to_vec(&state.by_name)?);
        }
        Ok(found)
    }

    fn state(&self) -> MutexGuard<'_, KnownAddresses> {
        self.state.lock().expect("nothing panics while it holds this")
    }
}

impl reqwest::dns::Resolve for Resolver {
    fn resolve(&self, name: reqwest::dns::Name) -> reqwest::dns::Resolving {
        let resolver = self.clone();
        Box::pin(async move {
            let addresses = resolver
                .addresses(name.as_str())
                .await?
                .into_iter()
                .map(|ip| SocketAddr::new(ip, 0));
            Ok(Box::new(addresses) as reqwest::dns::Addrs)
        })
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;
    use std::sync::Barrier;

    use super::*;

    const OLD: IpAddr = IpAddr::V4(Ipv4Addr::new(127, 0, 0, 2));
    const NEW: IpAddr = IpAddr::V4(Ipv4Addr::new(127, 0, 0, 3));

    #[tokio::test]
    async fn the_file_of_addresses_is_replaced_and_never_overwritten() {
        let directory = tempfile::tempdir().unwrap();
        let file = directory.path().join("addresses.json");
        let mut resolver = Resolver { look_up: |_| Ok(vec![OLD]), state: Arc::default() };
        resolver.remember_in(file.clone());
        resolver.addresses("pve1").await.unwrap();
        let before = std::fs::File::open(&file).unwrap();

        resolver.look_up = |_| Ok(vec![NEW]);
        resolver.refresh("pve1".to_owned()).unwrap();

        assert_eq!(io::read_to_string(before).unwrap(), r#"{"pve1":["127.0.0.2"]}"#);
        assert_eq!(std::fs::read_to_string(file).unwrap(), r#"{"pve1":["127.0.0.3"]}"#);
    }

    #[tokio::test]
    async fn the_last_address_is_used_only_while_dns_fails_or_hangs() {
        static DNS_IS_BACK: Barrier = Barrier::new(2);
        let mut resolver = Resolver { look_up: |_| Ok(vec![OLD]), state: Arc::default() };
        assert_eq!(resolver.addresses("pve1").await.unwrap(), [OLD]);

        resolver.look_up = |_| Ok(vec![NEW]);
        assert_eq!(resolver.addresses("pve1").await.unwrap(), [NEW]);

        resolver.look_up = |_| Err(io::Error::other("no server answers"));
        assert_eq!(resolver.addresses("pve1").await.unwrap(), [NEW]);
        assert!(resolver.addresses("pve2").await.is_err());

        resolver.look_up = |_| {
            DNS_IS_BACK.wait();
            Ok(vec![OLD])
        };
        // A second lookup would pass the barrier together with the first.
        for _ in 0..2 {
            assert_eq!(resolver.addresses("pve1").await.unwrap(), [NEW]);
        }
        DNS_IS_BACK.wait();
    }
}
