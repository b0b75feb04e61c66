//! Reads the hosts' clocks from the `Date` header that PVE's web server adds to every reply.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use spot_backend::{Call, Clock, Reply, Transport, TransportError};
use spot_model::upkeep::CertificateIssuer;
use spot_model::{HostName, Moment};

/// Older readings are ignored.
const MAX_READING_AGE: Duration = Duration::from_secs(24 * 3600);

/// The latest date of each host, with the monotonic time at which it was read.
#[derive(Clone, Debug, Default)]
pub struct HostClocks(Rc<RefCell<BTreeMap<HostName, (Duration, Timestamp)>>>);

impl HostClocks {
    /// How far each host's clock is ahead of the local one.
    pub fn ahead(&self, now: Moment) -> BTreeMap<HostName, SignedDuration> {
        let dates = self.0.borrow();
        dates
            .iter()
            .filter_map(|(host, (read, date))| {
                let passed = now.monotonic.saturating_sub(*read);
                if passed >= MAX_READING_AGE {
                    return None;
                }
                let theirs = date.checked_add(passed).ok()?;
                Some((host.clone(), theirs.duration_since(now.civil)))
            })
            .collect()
    }
}

/// A transport that records the dates of its replies.
#[derive(Clone, Debug)]
pub struct DateRecorder<T, C> {
    inner: T,
    clock: C,
    dates: HostClocks,
}

impl<T, C> DateRecorder<T, C> {
    pub fn new(inner: T, clock: C) -> DateRecorder<T, C> {
        DateRecorder { inner, clock, dates: HostClocks::default() }
    }

    pub fn dates(&self) -> HostClocks {
        self.dates.clone()
    }
}

#[spot_backend::async_trait(?Send)]
impl<T: Transport, C: Clock> Transport for DateRecorder<T, C> {
    fn accepts_renewal(&self, host: &HostName, issuer: CertificateIssuer) -> bool {
        self.inner.accepts_renewal(host, issuer)
    }

    async fn send(&self, call: Call) -> Result<Reply, TransportError> {
        let host = call.to.clone();
        let answer = self.inner.send(call).await;
        if let Ok(Reply { date: Some(date), .. }) = &answer {
            let read = self.clock.now().monotonic;
            self.dates.0.borrow_mut().insert(host, (read, *date));
        }
        answer
    }
}
