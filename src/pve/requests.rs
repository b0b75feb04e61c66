//! The calls that change something in PVE, apart from its wake-up packet.
//!
//! None of them has a parameter that forces anything: no `forceStop`, `force` or `skiplock`.

use spot_model::request::{Migration, Request};
use spot_model::{GuestKind, HostName, Vmid};

use crate::{Endpoints, api_name};

/// A POST to PVE's API.
pub(crate) struct ApiCall {
    /// The host that it concerns.
    pub host: HostName,
    pub path: String,
    pub form: Vec<(String, String)>,
}

impl ApiCall {
    pub fn with(mut self, key: &str, value: impl ToString) -> ApiCall {
        self.form.push((key.to_owned(), value.to_string()));
        self
    }

    fn with_optional(self, key: &str, value: Option<impl ToString>) -> ApiCall {
        match value {
            Some(value) => self.with(key, value),
            None => self,
        }
    }
}

impl Endpoints {
    /// The call that carries out a request, or why there is none.
    pub(crate) fn api_call(&self, request: &Request) -> Result<ApiCall, String> {
        match request {
            Request::Wake { host, .. } => Err(format!("packets to {host} are no call of the API")),
            Request::Migrate {
                guest,
                kind,
                from,
                to,
                how,
                local_disks,
                bandwidth,
                timeout_seconds,
            } => {
                let call = self
                    .guest_call(from, *kind, *guest, "migrate")?
                    .with("target", self.plain_node(to)?);

                let call = match (kind, how) {
                    (GuestKind::Vm, Migration::Live) => call
                        .with("online", 1)
                        .with_optional("with-local-disks", local_disks.then_some(1)),
                    (GuestKind::Ct, Migration::Restart) => {
                        call.with("restart", 1).with_optional("timeout", *timeout_seconds)
                    }
                    (GuestKind::Vm | GuestKind::Ct, Migration::Offline) => call,
                    (GuestKind::Ct, Migration::Live) => {
                        return Err(format!("container {guest} cannot migrate live in PVE"));
                    }
                    (GuestKind::Vm, Migration::Restart) => {
                        return Err(format!("PVE has no migration by restart for vm {guest}"));
                    }
                };

                // PVE counts in KiB, and 0 would mean no limit.
                Ok(call.with_optional("bwlimit", bandwidth.map(|bytes| (bytes / 1024).max(1))))
            }
            Request::Hibernate { guest, host } => {
                let call = self.guest_call(host, GuestKind::Vm, *guest, "status/suspend")?;
                Ok(call.with("todisk", 1))
            }
            Request::ShutDownGuest { guest, kind, host, timeout_seconds } => {
                let call = self.guest_call(host, *kind, *guest, "status/shutdown")?;
                Ok(call.with("timeout", timeout_seconds))
            }
            Request::StartGuest { guest, kind, host } => {
                self.guest_call(host, *kind, *guest, "status/start")
            }
            Request::ResumeGuest { guest, host } => {
                self.guest_call(host, GuestKind::Vm, *guest, "status/resume")
            }
            Request::PowerOff { host } if !self.has_url(host) => Err(format!(
                "spot.yaml names no address for {host}, and a power-off is asked only of the \
                 host itself; add its URL under `hosts`"
            )),
            Request::PowerOff { host } => {
                Ok(self.host_call(host, "status")?.with("command", "shutdown"))
            }
        }
    }

    fn guest_call(
        &self,
        host: &HostName,
        kind: GuestKind,
        guest: Vmid,
        action: &str,
    ) -> Result<ApiCall, String> {
        self.host_call(host, &format!("{}/{guest}/{action}", api_name(kind)))
    }

    fn host_call(&self, host: &HostName, below: &str) -> Result<ApiCall, String> {
        let path = format!("/nodes/{}/{below}", self.plain_node(host)?);
        Ok(ApiCall { host: host.clone(), path, form: Vec::new() })
    }

    /// The node name, checked for use in a path. PVE resolves `localhost` to the node that is
    /// asked, and characters that PVE does not allow in names could change the path.
    pub(crate) fn plain_node<'a>(&'a self, host: &'a HostName) -> Result<&'a str, String> {
        let node = self.node(host);
        let is_allowed = |b: u8| b.is_ascii_alphanumeric() || b == b'-';
        if node.is_empty()
            || !node.bytes().all(is_allowed)
            || node.eq_ignore_ascii_case("localhost")
        {
            return Err(format!("`{node}` is not a node name that spot will send requests to"));
        }
        Ok(node)
    }
}
