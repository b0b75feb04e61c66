//! Which cached errors only say that a host was away. Once that host is back they are outdated, and
//! must neither be shown nor delay the next try.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use spot_model::{HostName, Moment, Question, StampedAnswer};

#[derive(Default)]
pub struct Absences {
    /// The hosts that the last poll saw online; `None` before the first poll.
    present: Option<BTreeSet<HostName>>,
    /// The monotonic time at which each host was last seen to return.
    returned: BTreeMap<HostName, Duration>,
    failed: BTreeMap<Question, FailedRead>,
}

struct FailedRead {
    /// By the monotonic clock.
    asked: Duration,
    unreached: BTreeSet<HostName>,
}

impl Absences {
    /// Notes the hosts that a poll saw online, which are none if no host responded.
    pub fn note_poll(&mut self, present: BTreeSet<HostName>, ended: Moment) {
        if let Some(before) = &self.present {
            let returned = present.difference(before).map(|host| (host.clone(), ended.monotonic));
            self.returned.extend(returned);
        }
        self.present = Some(present);
    }

    /// Notes the result of a question, with the hosts that could not be reached for it.
    pub fn note_unreached(
        &mut self,
        question: &Question,
        found: &StampedAnswer,
        unreached: BTreeSet<HostName>,
    ) {
        if found.answer.is_ok() || unreached.is_empty() {
            self.failed.remove(question);
        } else {
            let asked = found.asked.monotonic;
            self.failed.insert(question.clone(), FailedRead { asked, unreached });
        }
    }

    /// The questions that failed at a host which has returned since they were asked. A host that
    /// fails while it is online does not return, so its errors stay.
    pub fn take_outdated(&mut self) -> Vec<Question> {
        let is_outdated = |read: &FailedRead| {
            let mut returns = read.unreached.iter().filter_map(|host| self.returned.get(host));
            returns.any(|returned| read.asked < *returned)
        };
        self.failed
            .extract_if(.., |_, read| is_outdated(read))
            .map(|(question, _)| question)
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;
    use spot_model::Gap;

    use super::*;

    fn at(seconds: u64) -> Moment {
        let monotonic = Duration::from_secs(seconds);
        Moment { civil: Timestamp::UNIX_EPOCH + monotonic, monotonic }
    }

    fn hosts(names: &[&str]) -> BTreeSet<HostName> {
        names.iter().map(|name| HostName::from(*name)).collect()
    }

    fn fail(absences: &mut Absences, question: &Question, asked: u64, host: &str) {
        let answer = Err(Gap { what: String::new(), why: "there is no route".into() });
        let found = StampedAnswer { asked: at(asked), answer };
        absences.note_unreached(question, &found, hosts(&[host]));
    }

    #[test]
    fn only_the_errors_of_the_host_that_returns_are_outdated() {
        let [of_host1, of_host2] = ["host1", "host2"].map(|host| Question::Pools(host.into()));
        let mut absences = Absences::default();
        fail(&mut absences, &of_host1, 0, "host1");
        fail(&mut absences, &of_host2, 0, "host2");

        absences.note_poll(hosts(&["host1"]), at(1));
        assert_eq!(absences.take_outdated(), []);

        absences.note_poll(hosts(&["host1", "host2"]), at(30));
        assert_eq!(absences.take_outdated(), [of_host2]);
    }

    #[test]
    fn a_late_error_is_outdated_only_if_it_was_asked_before_the_return() {
        let mut absences = Absences::default();
        absences.note_poll(hosts(&[]), at(0));
        absences.note_poll(hosts(&["host1"]), at(30));

        fail(&mut absences, &Question::BackupJobs, 28, "host1");
        fail(&mut absences, &Question::Storages, 31, "host1");
        assert_eq!(absences.take_outdated(), [Question::BackupJobs]);
    }
}
