//! Reports corrupted in transit by the in-memory transport. Each becomes a gap that names its host
//! and the reason, and none becomes evidence.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use spot_backend::{Backend, Call, Clock, Reply, Transport, TransportError};
use spot_model::{Answer, CowArc, Evidence, HostName, Question};
#[cfg(test)]
use spot_sim::{LeapClock, MemoryTransport, MemoryWaker, SimClock, World};

use super::alone;
use crate::{Endpoint, Endpoints, PveBackend};

/// How a report is corrupted.
#[derive(Clone, Copy)]
enum Spoil {
    Nothing,
    /// Replaces every occurrence of the first string by the second.
    Replace(&'static str, &'static str),
    /// Like `Replace`, but only in the first report.
    ReplaceOnce(&'static str, &'static str),
    /// Truncates the report before this string.
    Cut(&'static str),
    Empty,
    Hang,
}

/// The simulated cluster, where host2 returns corrupted reports.
#[derive(Clone)]
struct Spoiling {
    inner: MemoryTransport<LeapClock>,
    clock: LeapClock,
    spoil: Rc<Cell<Spoil>>,
}

#[spot_backend::async_trait(?Send)]
impl Transport for Spoiling {
    async fn send(&self, call: Call) -> Result<Reply, TransportError> {
        let is_report = call.path.ends_with("/report") && call.to == HostName::from("host2");
        let began = self.clock.now().monotonic;
        let limit = call.limit;
        let mut reply = self.inner.send(call).await?;
        if !is_report {
            return Ok(reply);
        }

        let body: serde_json::Value = serde_json::from_slice(&reply.body).unwrap();
        let text = body["data"].as_str().unwrap();
        let spoil = self.spoil.get();
        if let Spoil::ReplaceOnce(..) = spoil {
            self.spoil.set(Spoil::Nothing);
        }

        let spoiled = match spoil {
            Spoil::Nothing => text.to_owned(),
            Spoil::Replace(from, to) | Spoil::ReplaceOnce(from, to) => {
                assert!(text.contains(from), "the report does not show {from}");
                text.replace(from, to)
            }
            Spoil::Cut(before) => text.split(before).next().unwrap().to_owned(),
            Spoil::Empty => String::new(),
            Spoil::Hang => {
                self.clock.pass_until(began + limit).await;
                let seconds = limit.as_secs();
                return Err(TransportError::Lost(format!(
                    "host2 did not respond within {seconds} s"
                )));
            }
        };

        reply.body = serde_json::json!({ "data": spoiled }).to_string().into_bytes();
        Ok(reply)
    }
}

/// The evidence of `host` while host2's reports are corrupted, or the text of the gap.
async fn evidence(world: World, spoil: Spoil, host: &str) -> Result<CowArc<Evidence>, String> {
    let clock = LeapClock::new(world.start());
    let endpoint = |host: &spot_sim::power::Host| {
        (host.name.clone(), Endpoint { node: host.node.clone(), has_url: true, fixed: true })
    };
    let hosts = world.hosts().map(endpoint).collect();
    let world = world.share(&clock);
    let inner = MemoryTransport::new(world.clone(), clock.clone());
    let transport = Spoiling { inner, clock: clock.clone(), spoil: Rc::new(Cell::new(spoil)) };
    let endpoints =
        Endpoints { hosts, prefer: vec!["host1".into()], token: "spot@pve!spot".into() };
    let mut backend = PveBackend::new(transport, MemoryWaker::new(world), clock, endpoints);

    let question = Question::Evidence(host.into());
    // A report may take 45 s; 20 looks of 3 s are enough.
    for _ in 0..20 {
        let seen = backend.observe(std::slice::from_ref(&question)).await;
        if let Some(stamped) = seen.answers.get(&question) {
            return match stamped.answer.clone() {
                Ok(Answer::Evidence(evidence)) => Ok(evidence),
                Ok(other) => panic!("{other:?}"),
                Err(gap) => Err(gap.to_string()),
            };
        }
        backend.wait_until(backend.now().plus(Duration::from_secs(3))).await;
    }
    panic!("neither evidence nor a gap");
}

#[test]
fn a_damaged_report_is_a_gap_with_host_and_cause() {
    let table = [
        (Spoil::Empty, "no section `info about cluster`"),
        (Spoil::Cut("==== info about cluster"), "no section `info about cluster`"),
        (Spoil::Cut("Votequorum information"), "does not show"),
        (Spoil::Cut("totem {"), "no `config_version`"),
        (Spoil::Cut("# cat /etc/pve/corosync.conf"), "does not show `cat /etc/pve/corosync.conf`"),
        (Spoil::Hang, "host2"),
        (Spoil::Replace("Quorate:          Yes", "Quorate:          Ye"), "neither Yes nor No"),
        (Spoil::Replace("Ring ID:          ", "Ring ID:          ?"), "`Ring ID` is garbled"),
        // Votes that are words, missing, above 255, or negative.
        (Spoil::Replace("0x00000001          3", "0x00000001      three"), "table is garbled"),
        (Spoil::Replace("0x00000001          3", "0x00000001           "), "table is garbled"),
        (Spoil::Replace("0x00000001          3", "0x00000001        256"), "more than 255"),
        (Spoil::Replace("0x00000001          3", "0x00000001         -3"), "table is garbled"),
        (Spoil::Replace("quorum_votes: 3", "quorum_votes: 256"), "not a number up to 255"),
        (Spoil::Replace("quorum_votes: 3", "quorum_votes: three"), "not a number up to 255"),
        // Too few votes are a contradiction as well.
        (Spoil::Replace("0x00000001          3", "0x00000001          0"), "contradicts itself"),
        // The report of another host, and of one whose name starts with this one's.
        (Spoil::Replace("name: host2", "name: host20"), "the report is host20's, not host2's"),
    ];

    for (spoil, why) in table {
        alone(async {
            let said = evidence(World::reference(), spoil, "host2")
                .await
                .expect_err("a spoiled report is no evidence");
            assert!(said.starts_with("could not see the quorum report of host2"), "{said}");
            assert!(said.contains(why), "{why}: {said}");
        });
    }

    alone(async {
        assert!(evidence(World::reference(), Spoil::Nothing, "host2").await.is_ok());
    });
}

/// A real corosync showed a total with one vote more than its table, while a host was joining.
#[test]
fn a_report_that_was_written_while_the_membership_changed_is_read_again() {
    let total_has_changed = Spoil::ReplaceOnce("Total votes:      4", "Total votes:      5");
    let table_has_changed = Spoil::ReplaceOnce("         1          3 host1\n", "");
    for spoil in [total_has_changed, table_has_changed] {
        alone(async {
            let read = evidence(World::reference(), spoil, "host2").await.unwrap();
            assert_eq!((read.members.len(), read.total), (2, 4));
        });
    }

    // Any other damage is reported at once, because it rarely goes away by itself.
    alone(async {
        let garbled = Spoil::ReplaceOnce("Quorate:          Yes", "Quorate:          Ye");
        let said = evidence(World::reference(), garbled, "host2").await.unwrap_err();
        assert!(said.contains("neither Yes nor No"), "{said}");
    });
}

#[test]
fn a_cluster_of_32_hosts_with_similar_names_is_parsed() {
    let hosts: String = (1..=32)
        .map(|n| format!("  - {{ name: host{n}, votes: {} }}\n", if n == 1 { 0 } else { 1 }))
        .collect();
    let world = || World::read(&format!("hosts:\n{hosts}")).unwrap();

    for host in ["host1", "host10", "host2"] {
        alone(async {
            let read = evidence(world(), Spoil::Nothing, host).await.unwrap();
            assert_eq!((read.members.len(), read.total, read.quorum), (32, 31, 16));
            assert_eq!(read.members[&HostName::from("host1")].votes, 0);
        });
    }
}
