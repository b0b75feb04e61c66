//! Reads the past load of a guest, and the traffic of a host in the last hour.

use spot_model::{Answer, HostName, Vmid};

use super::ApiJob;
use crate::history::{self, TimeFrame};

impl ApiJob<'_> {
    /// The host that is asked first is usually the one that is always on, so its history has no
    /// gaps of its own.
    pub(super) async fn guest_history(
        &mut self,
        guest: Vmid,
        frame: TimeFrame,
    ) -> Result<Answer, String> {
        let kind = self.context.cache.borrow().guests.get(&guest).map(|seen| seen.kind);
        let kind = kind.ok_or("it is not among the guests that the token sees")?;
        let to = self.context.hosts_to_ask(self.now()).into_iter().next();
        let to = to.ok_or("spot.yaml names no host with an address")?;

        let endpoints = self.context.endpoints();
        let call =
            history::of_guest(&self.context.client, &to, endpoints.node(&to), (kind, guest), frame);
        Ok(Answer::GuestHistory(self.at(&to, call).await?.into()))
    }

    /// Guests that have stopped count too, because they may have had traffic a moment ago.
    pub(super) async fn host_traffic(&mut self, host: &HostName) -> Result<Answer, String> {
        let all = self.context.cache.borrow().guests.clone();
        let guests = all.on(host).filter(|(_, guest)| !guest.template);
        let guests: Vec<_> = guests.map(|(vmid, guest)| (guest.kind, *vmid)).collect();

        let to = self.context.entry_host(host);
        let endpoints = self.context.endpoints();
        let call =
            history::traffic_of_host(&self.context.client, &to, endpoints.node(host), &guests);
        let traffic = self.at(&to, call).await?;
        if traffic.minutes.is_empty() {
            return Err("it has no values for the last hour".to_owned());
        }
        Ok(Answer::HostTraffic(traffic))
    }
}
