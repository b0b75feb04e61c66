//! Reads the names of hosts and guests, and refuses those that the home does not have.

use spot_model::{HostName, Vmid};
use spot_policy::scalars::{self, ValueError};
use spot_yaml::reader::{Fields, Located, Reader, either, nearest};

use super::StoryDraft;
use crate::expect::Subject;

impl StoryDraft {
    pub(super) fn listed<'n>(
        &self,
        reader: &mut Reader<'_>,
        fields: &Fields<'n>,
        key: &str,
    ) -> Vec<Located<'n>> {
        fields
            .get(reader, key)
            .and_then(|located| reader.list_or_one(&located, "write a list"))
            .unwrap_or_default()
    }

    pub(super) fn guests_at(
        &self,
        reader: &mut Reader<'_>,
        fields: &Fields<'_>,
        key: &str,
    ) -> Vec<Vmid> {
        let mut guests = Vec::new();
        for located in self.listed(reader, fields, key) {
            let word = reader.word(&located, "write the number of a guest");
            guests.extend(word.and_then(|word| self.guest(reader, &located, word)));
        }
        guests
    }

    /// A list of hosts and guests; guests are given by number.
    pub(super) fn subjects(
        &self,
        reader: &mut Reader<'_>,
        fields: &Fields<'_>,
        key: &str,
    ) -> Vec<Subject> {
        let mut all = Vec::new();
        for located in self.listed(reader, fields, key) {
            let Some(word) = reader.word(&located, "write a host or the number of a guest") else {
                continue;
            };
            all.extend(if word.bytes().all(|byte| byte.is_ascii_digit()) {
                self.guest(reader, &located, word).map(Subject::Guest)
            } else {
                self.host(reader, &located).map(Subject::Host)
            });
        }
        all
    }

    /// A host of the cluster, or a machine.
    pub(super) fn host(&self, reader: &mut Reader<'_>, located: &Located<'_>) -> Option<HostName> {
        let word = reader.word(located, "write a host")?;
        if self.hosts.contains(word) || self.machines.contains(word) {
            return Some(HostName::new(word));
        }
        self.unknown_host(reader, located, word);
        None
    }

    /// The host of a command, which may also be a name that only a policy uses.
    pub(super) fn host_of_command(
        &self,
        reader: &mut Reader<'_>,
        located: &Located<'_>,
    ) -> Option<HostName> {
        let word = reader.word(located, "write a host")?;
        if self.named.contains(word) {
            Some(HostName::new(word))
        } else {
            self.host(reader, located)
        }
    }

    pub(super) fn unknown_host(&self, reader: &mut Reader<'_>, located: &Located<'_>, word: &str) {
        let known: Vec<&str> = self.hosts.iter().map(String::as_str).collect();
        let help = match nearest(word, known.iter().copied()) {
            Some(near) => format!("did you mean `{near}`?"),
            None => format!("write {}", either(&known)),
        };
        reader.error(&located.place(), format!("this home has no host `{word}`"), help);
    }

    pub(super) fn guest(
        &self,
        reader: &mut Reader<'_>,
        located: &Located<'_>,
        word: &str,
    ) -> Option<Vmid> {
        match scalars::vmid(word) {
            Ok(guest) if self.guests.contains(&guest) => Some(guest),
            Ok(guest) => {
                let known: Vec<String> = self.guests.iter().map(Vmid::to_string).collect();
                let message = format!("this home has no guest {guest}");
                reader.error(&located.place(), message, format!("there are {}", known.join(", ")));
                None
            }
            Err(ValueError { message, help }) => {
                reader.error(&located.place(), message, help);
                None
            }
        }
    }
}
