//! Finds out whether a TCP port accepts connections. Nothing is sent to it.

use std::time::Duration;

use spot_net::Resolver;
use tokio::net::TcpStream;
use tokio::time::timeout;

pub(super) const OPEN: &str = "open";
pub(super) const CLOSED: &str = "closed";
/// A machine that is off or still boots does not even refuse a connection.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

/// Only a name that cannot be resolved is a failure: a port that does not answer is closed.
pub(super) async fn read(server: &str, port: u16) -> Result<String, String> {
    let addresses = Resolver::shared()
        .addresses(server)
        .await
        .map_err(|why| format!("{server} cannot be resolved: {why}"))?;

    // A name may have an IPv6 and an IPv4 address, of which only one is served.
    for address in addresses.into_iter().take(2).map(|ip| (ip, port)) {
        if let Ok(Ok(_connection)) = timeout(CONNECT_TIMEOUT, TcpStream::connect(address)).await {
            return Ok(OPEN.into());
        }
    }
    Ok(CLOSED.into())
}

#[cfg(test)]
mod tests {
    use tokio::net::TcpSocket;

    use super::*;

    #[test]
    fn a_port_is_open_only_while_a_server_listens() {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        runtime.block_on(async {
            let socket = TcpSocket::new_v4().unwrap();
            socket.bind("127.0.0.1:0".parse().unwrap()).unwrap();
            let port = socket.local_addr().unwrap().port();
            assert_eq!(read("127.0.0.1", port).await.as_deref(), Ok(CLOSED));

            let _listener = socket.listen(1).unwrap();
            assert_eq!(read("127.0.0.1", port).await.as_deref(), Ok(OPEN));
        });
    }
}
