//! Storages that lie on another one, as LVM does on a LUN of an iSCSI storage.
//!
//! PVE activates the base whenever it activates such a storage. A guest with a disk there needs
//! both, although its configuration names only one. So the base is added to the facts of that
//! guest, and whatever serves the base is then needed like the server of any other disk.

use std::collections::{BTreeMap, BTreeSet};

use spot_model::{Answer, Answers, GuestConfiguration};

/// The base of each storage that has one, from the last list of storages that could be read.
#[derive(Default)]
pub(crate) struct BaseStorages(BTreeMap<String, String>);

impl BaseStorages {
    /// Completes the facts of guests when a `new` answer arrives. Storages and guests are read in
    /// any order, so a new list of storages also completes the `stored` answers.
    pub fn complete(&mut self, new: &mut Answer, stored: &mut Answers) {
        match new {
            Answer::Guest(facts) => self.add_to(facts),
            Answer::Storages(storages) => {
                let bases = storages
                    .iter()
                    .filter_map(|(name, config)| Some((name.clone(), config.base.clone()?)))
                    .collect();
                if bases == self.0 {
                    return;
                }

                self.0 = bases;
                for stamped in stored.values_mut() {
                    if let Ok(Answer::Guest(facts)) = &mut stamped.answer {
                        self.add_to(facts);
                    }
                }
            }
            _ => {}
        }
    }

    fn add_to(&self, facts: &mut GuestConfiguration) {
        let GuestConfiguration { storages, needed, needed_for_backup, attached, .. } = facts;
        for storages in [storages, needed, needed_for_backup, attached] {
            let bases: BTreeSet<String> =
                storages.iter().filter_map(|name| self.0.get(name)).cloned().collect();
            storages.extend(bases);
        }
    }
}

#[cfg(test)]
mod tests {
    use spot_model::{Moment, Question, StampedAnswer, StorageConfig, Vmid};

    use super::*;

    #[test]
    fn a_guest_needs_the_base_whichever_answer_comes_first() {
        let facts = GuestConfiguration {
            needed: ["san".to_owned()].into(),
            ..GuestConfiguration::default()
        };
        let san = StorageConfig { base: Some("lun".into()), ..StorageConfig::plain("lvm") };
        let guest = (Question::Guest(Vmid(110)), Answer::Guest(facts.into()));
        let storages = (Question::Storages, Answer::Storages([("san".to_owned(), san)].into()));
        let asked = Moment { civil: jiff::Timestamp::UNIX_EPOCH, monotonic: Default::default() };

        for order in [[&guest, &storages], [&storages, &guest]] {
            let mut bases = BaseStorages::default();
            let mut stored = Answers::default();
            for (question, mut answer) in order.map(Clone::clone) {
                bases.complete(&mut answer, &mut stored);
                stored.insert(question, StampedAnswer { asked, answer: Ok(answer) });
            }

            let Ok(Answer::Guest(facts)) = &stored[&guest.0].answer else { unreachable!() };
            assert_eq!(facts.needed.iter().collect::<Vec<_>>(), ["lun", "san"]);
        }
    }
}
