//! Reads what decides whether a guest can move: its configuration, PVE's migration precondition,
//! its replication jobs and its hook script.

use std::collections::BTreeMap;

use spot_model::{
    Answer, GuestConfiguration, GuestKind, HookScript, HostName, ObservedReplication, Question,
    Replications, Vmid,
};

use super::ApiJob;
use crate::api_name;
use crate::client::ReadError;
use crate::guest_config::{facts, precondition_of};

impl ApiJob<'_> {
    pub(super) async fn guest(&mut self, guest: Vmid) -> Result<Answer, String> {
        let (location, shared) = {
            let cache = self.context.cache.borrow();
            let location = cache.guests.get(&guest).map(|seen| (seen.host.clone(), seen.kind));
            (location, cache.shared.clone())
        };
        let (host, kind) = location.ok_or("it is not among the guests that the token sees")?;
        let to = self.context.entry_host(&host);
        let path =
            format!("/nodes/{}/{}/{guest}", self.context.endpoints().node(&host), api_name(kind));

        let client = &self.context.client;
        let config = self.at(&to, client.guest_config(&to, &path)).await?;
        let is_locked = has_lock_and_is_complete(&config);
        let precondition = match self.at(&to, client.precondition(&to, &path)).await {
            Err(ReadError::Refused { status: 403, .. }) if client.only_reads.get() => {
                Some(precondition_of(&config, &shared))
            }
            // PVE refuses the precondition of a locked guest, such as a hibernated VM.
            Err(ReadError::Refused { status: 500, .. }) if is_locked => {
                Some(precondition_of(&config, &shared))
            }
            other => other?,
        };
        let host_of_node = |node: &str| self.context.endpoints().host(node);
        let mut facts = facts(kind, &config, precondition, &shared, host_of_node);

        let runs = self
            .context
            .cache
            .borrow()
            .guests
            .get(&guest)
            .is_some_and(|seen| seen.status.may_run());
        let migrates_live = kind == GuestKind::Vm && runs && !client.standalone.get();
        if facts.local.iter().any(|volume| volume.replicated) {
            self.add_replications(&mut facts, guest, &host).await?;
        } else if migrates_live {
            // A replication job limits the targets of a live migration even if it has no disk left
            // to replicate. That is rare, so a failed read is ignored here and the migration is
            // tried.
            let _unread = self.add_replications(&mut facts, guest, &host).await;
        }

        if !facts.mappings.is_empty() {
            self.count_mapped_devices(&mut facts, &to).await;
        }
        if let Some(script) = &mut facts.hook_script {
            script.is_on = self.hosts_with_script(script, guest, &host).await;
        }
        if migrates_live {
            facts.machine = self.at(&to, client.running_machine(&to, &path)).await.ok().flatten();
        }

        facts.on = Some(host);
        facts.was_locked = is_locked;
        Ok(Answer::Guest(facts.into()))
    }

    /// Adds how many devices the PCI mappings of a guest have. If they cannot be read, they stay
    /// unknown.
    async fn count_mapped_devices(&mut self, facts: &mut GuestConfiguration, to: &HostName) {
        let listed = self.at(to, self.context.client.pci_mappings(to)).await.unwrap_or_default();

        for (name, mapping) in &mut facts.mappings {
            for node in listed.get(name).into_iter().flatten() {
                *mapping.devices.entry(self.context.endpoints().host(node)).or_default() += 1;
            }
        }
    }

    /// Adds what the replication jobs of a guest on `host` say.
    async fn add_replications(
        &mut self,
        facts: &mut GuestConfiguration,
        guest: Vmid,
        host: &HostName,
    ) -> Result<(), ReadError> {
        let to = self.context.entry_host(host);
        let endpoints = self.context.endpoints();
        let vmid = guest.to_string();
        let call = self.context.client.replications(&to, endpoints.node(host), Some(&vmid));
        let jobs = self.at(&to, call).await?;

        for job in jobs.iter().filter(|job| job.guest == guest.0) {
            let target = endpoints.host(&job.target);
            if job.synced && !job.disabled {
                facts.replicated_to.insert(target.clone());
            }
            facts.replicating |= job.running;
            facts.replication_targets.insert(target);
        }
        Ok(())
    }

    /// Which hosts have the hook script of a guest on `guest_host`. A host that cannot be asked now
    /// keeps its last answer.
    async fn hosts_with_script(
        &mut self,
        script: &HookScript,
        guest: Vmid,
        guest_host: &HostName,
    ) -> BTreeMap<HostName, bool> {
        let (mut is_on, online) = {
            let cache = self.context.cache.borrow();
            let known = cache.answers.get(&Question::Guest(guest));
            let last = match known.map(|stamped| &stamped.answer) {
                Some(Ok(Answer::Guest(facts))) => facts.hook_script.as_ref(),
                Some(_) | None => None,
            };
            let last = last.filter(|last| last.volume == script.volume);
            (last.map(|last| last.is_on.clone()).unwrap_or_default(), cache.online.clone())
        };

        // PVE hides snippets from a token without an error. Unless some host shows the script, an
        // empty list therefore proves nothing.
        let mut has_script = BTreeMap::new();
        for host in [guest_host].into_iter().chain(online.iter().filter(|host| *host != guest_host))
        {
            let to = self.context.entry_host(host);
            let endpoints = self.context.endpoints();
            let call = self.context.client.snippets(&to, endpoints.node(host), script.storage());
            if let Ok(volumes) = self.at(&to, call).await {
                has_script.insert(host.clone(), volumes.contains(&script.volume));
            }
        }

        if has_script.values().any(|listed| *listed) {
            is_on.extend(has_script);
        }
        is_on
    }

    /// Each node lists only the jobs of its own guests, so every member is asked.
    pub(super) async fn replications(&mut self) -> Result<Answer, String> {
        let members = self.context.cache.borrow().online.clone();
        let mut all = Replications::default();
        for host in members {
            let to = self.context.entry_host(&host);
            let node = self.context.endpoints().node(&host).to_owned();
            let call = self.context.client.replications(&to, &node, None);
            let jobs = match self.at(&to, call).await {
                Ok(jobs) => jobs,
                // A member that is shutting down may not answer; the others still count.
                Err(why) => {
                    all.unread.insert(host, why.to_string());
                    continue;
                }
            };

            for job in jobs {
                all.jobs.push(ObservedReplication {
                    guest: Vmid(job.guest),
                    from: host.clone(),
                    to: self.context.endpoints().host(&job.target),
                    running: job.running,
                    disabled: job.disabled,
                    error: job.error,
                    last_run: job.last_run,
                });
            }
        }

        Ok(Answer::Replications(all))
    }
}

/// While PVE creates, restores or clones a guest, its configuration is only a locked placeholder.
fn has_lock_and_is_complete(config: &BTreeMap<String, String>) -> bool {
    config.get("lock").is_some_and(|lock| !matches!(lock.as_str(), "create" | "clone"))
}
