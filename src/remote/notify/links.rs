//! Links in notifications: to the page of a host, and those that wake a host, or keep it on, for one
//! more hour.
//!
//! The service journals the digest of such a link before the link is sent, so it also works after a
//! restart. A notice is sent without its link if that fails.

use std::time::Duration;

use jiff::Timestamp;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use spot_backend::Secret;
use spot_messages::BlockCode;
use spot_messages::ReasonCode;
use spot_model::HostName;
use spot_planner::status::{HostView, ModeCode, Problem, Status, escaped};
use spot_service::alerts::announced_power_off;
use spot_service::{Command, CommandReply, LinkKey, Submission};
use tokio::sync::{mpsc, oneshot, watch};

/// The service answers at the end of its next turn, which begins at once.
const LINK_REPLY_TIMEOUT: Duration = Duration::from_secs(20);
const ESCAPED_IN_NAMES: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-');

/// A paragraph for each host whose page has the button for a `spot learn` that these alerts offer.
pub(super) fn pages_for_learning(alerts: &[Problem], page_url: &str) -> String {
    let offering = alerts.iter().filter(|alert| alert.guests_to_learn().next().is_some());
    offering
        .filter_map(|alert| alert.host.as_ref())
        .map(|host| {
            let name = utf8_percent_encode(host.as_str(), ESCAPED_IN_NAMES);
            format!("\n\nTo treat this load as idle in the web UI: {page_url}/host/{name}")
        })
        .collect()
}

/// A host of a notice that may get another hour.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExtraHourOffer {
    pub host: HostName,
    /// `None` for a host that is lost.
    pub goes_off: Option<Timestamp>,
    /// `None` until [`LinkMaker`] has made the link, and if that fails.
    pub link: Option<Secret>,
}

impl ExtraHourOffer {
    /// The offers for the alerts of one notice, one for each host.
    pub(super) fn all(alerts: &[Problem], status: &Status) -> Vec<ExtraHourOffer> {
        let mut offers: Vec<ExtraHourOffer> = Vec::new();
        for offer in alerts.iter().filter_map(|alert| ExtraHourOffer::of(alert, status)) {
            if offers.iter().all(|known| known.host != offer.host) {
                offers.push(offer);
            }
        }
        offers
    }

    /// The offer for an alert. Only a host that is about to sleep, or a standalone host that is
    /// lost, gets one.
    fn of(alert: &Problem, status: &Status) -> Option<ExtraHourOffer> {
        let name = alert.host.as_ref()?;
        if status.mode != ModeCode::Act {
            return None;
        }

        let host = status.hosts.iter().find(|host| host.name == *name)?;
        let goes_off = match alert.code {
            BlockCode::GoesOff => Some(expected_power_off(host, status)?),
            BlockCode::HostLost if status.standalone && host.node.is_some() => None,
            _ => return None,
        };
        Some(ExtraHourOffer { host: host.name.clone(), goes_off, link: None })
    }

    pub(super) fn label(&self) -> String {
        let host = &self.host;
        escaped(&match self.goes_off {
            Some(_) => format!("Keep {host} on for another hour"),
            None => format!("Wake {host} for an hour"),
        })
    }
}

/// When `host` goes off; `None` if it stays on anyway, so that another hour would change nothing.
fn expected_power_off(host: &HostView, status: &Status) -> Option<Timestamp> {
    let announced = announced_power_off(host, status).map(|(time, _)| time);
    announced.or(host.reasons_end()).or_else(|| {
        // A use has no known end until its own limit is close. The first limit is what the notice
        // is about.
        let only_waits_for_use = host
            .reasons
            .iter()
            .all(|reason| reason.until.is_some() || reason.code == ReasonCode::AtWork);
        let guests = status.guests.iter().filter(|guest| guest.host == host.name);
        guests.filter_map(|guest| guest.in_use?.limit).min().filter(|_| only_waits_for_use)
    })
}

#[derive(Clone)]
pub struct LinkMaker {
    pub mailbox: mpsc::Sender<Submission>,
    /// `page.url`, if spot.yaml has it.
    pub page_url: watch::Receiver<Option<String>>,
}

impl LinkMaker {
    pub(super) async fn make(&self, offer: &ExtraHourOffer) -> Option<Secret> {
        let page_url = self.page_url.borrow().clone()?;
        let key = LinkKey::random();
        let host = offer.host.clone();
        let command = Command::MakeLink { host, goes_off: offer.goes_off, digest: key.digest() };
        let (reply_to, reply) = oneshot::channel();
        let submission =
            Submission { command, by: String::new(), confirmed: false, reply_to: Some(reply_to) };

        let answered = async {
            self.mailbox.send(submission).await.ok()?;
            reply.await.ok()
        };
        let why = match tokio::time::timeout(LINK_REPLY_TIMEOUT, answered).await {
            Ok(Some(CommandReply::Accepted { .. })) => return Some(key.link(&page_url)),
            Ok(Some(CommandReply::Refused { sentence, .. })) => sentence,
            Ok(_) | Err(_) => "the service did not respond".to_owned(),
        };

        let warning =
            format!("a notification about {} is sent without its link: {why}", offer.host);
        tracing::warn!("{}", escaped(&warning));
        None
    }
}
