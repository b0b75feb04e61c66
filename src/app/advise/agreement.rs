//! The outcome of the advice, with which `spot setup` continues.

use std::path::{Path, PathBuf};

use spot_advise::Home;
use spot_advise::answers::Answers;
use spot_advise::summary::GuestFate;
use spot_model::{HostName, Vmid};

use super::quorum_line;
use super::report::root_commands;
use super::review::{QNETD_HINT, Review};

/// The end of [`agree`](super::agree).
#[derive(Debug)]
pub enum Agreement {
    /// The owner has accepted the proposal, and its policy is saved.
    Accepted(AcceptedAdvice),
    /// Nothing was saved, because the owner said no or could not be asked.
    Declined,
    /// Nothing was saved. Why, and which change would help, has been printed.
    NoHostCanSleep,
}

#[derive(Debug)]
pub struct AcceptedAdvice {
    /// The hosts that are to sleep.
    pub sleepers: Vec<HostName>,
    pub guests_off: Vec<GuestOff>,
    /// The guests that go to the always-on host for good. The policy has a rule for each that
    /// `spot` is to move, so the service does that in the first drain or as soon as it is active.
    pub moves_once: Vec<MoveOnce>,
    /// What the owner must still run as root, each with its host.
    pub commands: Vec<(HostName, String)>,
    /// The file of the policy.
    pub file: PathBuf,
    /// Whether `spot.yaml` has got a price or a door, so that the service must be reloaded.
    pub changed_config: bool,
    /// `520 kWh (156 EUR)`
    pub saving_a_year: String,
    /// What the owner must still do about the quorum, one sentence each.
    pub left_for_quorum: Vec<String>,
    /// The owner has chosen more votes or a QDevice, and has yet to change corosync.conf.
    pub awaits_vote_change: bool,
}

/// A guest that is off while its host is.
#[derive(Clone, Debug)]
pub struct GuestOff {
    /// `desktop (101)`
    pub label: String,
    pub host: HostName,
}

#[derive(Clone, Debug)]
pub struct MoveOnce {
    pub vmid: Vmid,
    pub label: String,
    pub from: HostName,
    pub to: HostName,
    /// Whether `spot` migrates the guest. If not, the command for it is in
    /// [`AcceptedAdvice::commands`].
    pub by_spot: bool,
}

impl AcceptedAdvice {
    pub(super) fn of(
        home: &Home,
        review: &Review,
        answers: &Answers,
        file: &Path,
        changed_config: bool,
    ) -> AcceptedAdvice {
        let sleepers = review
            .summary
            .hosts
            .iter()
            .filter(|host| host.can_sleep)
            .map(|host| host.name.clone())
            .collect();
        let mover = answers.mover;
        let qnetd = home.lacks_qnetd().then(|| {
            format!("spot stops no guest until it knows where the QDevice runs. {QNETD_HINT}")
        });

        let mut guests_off = Vec::new();
        let mut moves_once = Vec::new();
        for guest in &review.summary.guests {
            let vmid = guest.vmid;
            let label = guest.label.clone();
            let host = guest.host.clone();
            match (guest.fate, home.always_on().first()) {
                (GuestFate::Off, _) => guests_off.push(GuestOff { label, host }),
                (GuestFate::MovedOnce, Some(target)) => {
                    let by_spot = review
                        .advice
                        .guests
                        .iter()
                        .any(|stuck| stuck.vmid == vmid && stuck.is_moved_by_spot(mover));
                    moves_once.push(MoveOnce {
                        vmid,
                        label,
                        from: host,
                        to: (*target).clone(),
                        by_spot,
                    });
                }
                _ => {}
            }
        }

        AcceptedAdvice {
            sleepers,
            guests_off,
            moves_once,
            commands: root_commands(home, review, mover),
            file: file.to_owned(),
            changed_config,
            saving_a_year: review.savings.a_year.to_string(),
            left_for_quorum: quorum_line::left_to_do(answers).into_iter().chain(qnetd).collect(),
            awaits_vote_change: answers.vote_change.is_some(),
        }
    }
}
