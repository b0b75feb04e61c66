//! Reads what a story says of hooks: their settings, their failures, and which are expected to run.

use std::rc::Rc;
use std::time::Duration;

use spot_sim::Event;
use spot_yaml::reader::{Located, Reader};

use super::{StoryDraft, to_json};
use crate::host_hooks::{PlayedHook, PlayedHooks};
use crate::play::ScenarioEvent;

const DEFAULT_DURATION: Duration = Duration::from_secs(5);
/// As in `spot.yaml`.
const DEFAULT_TIMEOUT: Duration = Duration::from_mins(2);

impl StoryDraft {
    /// `settings: { hooks: { set-noout: { takes: 5s, within: 2m, does: { noout: true } } } }`
    pub(super) fn define_hooks(&mut self, reader: &mut Reader<'_>, located: &Located<'_>) {
        let Some(hooks) = reader.open_fields(located) else { return };
        for (name, definition) in hooks.all() {
            self.hooks.insert(name.to_owned());
            let Some(hook) = played_hook(reader, &definition) else { continue };
            let name = name.to_owned();
            self.change_hooks(Duration::ZERO, move |played| {
                played.hooks.insert(name.clone(), hook.clone());
            });
        }
    }

    /// `hook_fails: { hook: drain-node, output: "no pod may be evicted" }`
    ///
    /// Returns `None` after reporting an error to `reader`.
    pub(super) fn hook_fails(
        &mut self,
        reader: &mut Reader<'_>,
        located: &Located<'_>,
        after: Duration,
    ) -> Option<()> {
        let help = "write `{ hook: NAME, output: TEXT }`";
        let fields = reader.fields(located, &["hook", "output"])?;
        let hook = fields.need(reader, "hook", help)?;
        let hook = self.known_hook(reader, &hook)?;
        let output = fields.need(reader, "output", help)?;
        let output = reader.word(&output, help)?.to_owned();

        self.change_hooks(after, move |played| {
            played.failing.insert(hook.clone(), output.clone());
        });
        Some(())
    }

    /// `hook_works: drain-node`
    ///
    /// Returns `None` after reporting an error to `reader`.
    pub(super) fn hook_works(
        &mut self,
        reader: &mut Reader<'_>,
        located: &Located<'_>,
        after: Duration,
    ) -> Option<()> {
        let hook = self.known_hook(reader, located)?;
        self.change_hooks(after, move |played| {
            played.failing.remove(&hook);
        });
        Some(())
    }

    /// `check: { logins: busy }`
    ///
    /// Returns `None` after reporting an error to `reader`.
    pub(super) fn check_event(
        &mut self,
        reader: &mut Reader<'_>,
        located: &Located<'_>,
        after: Duration,
    ) -> Option<()> {
        for (name, result) in reader.open_fields(located)?.all() {
            let is_busy = reader.one_of(&result, &[("busy", true), ("idle", false)])?;
            let name = name.to_owned();
            self.change_hooks(after, move |played| {
                played.checks.insert(name.clone(), is_busy);
            });
        }
        Some(())
    }

    pub(super) fn expected_hooks(
        &self,
        reader: &mut Reader<'_>,
        located: &Located<'_>,
    ) -> Option<Vec<String>> {
        let hooks =
            reader.list_or_one(located, "write the hooks in their order, or `[]` for none")?;
        hooks.iter().map(|item| self.known_hook(reader, item)).collect()
    }

    fn known_hook(&self, reader: &mut Reader<'_>, located: &Located<'_>) -> Option<String> {
        let name = reader.word(located, "write the name of a hook")?;
        if !self.hooks.contains(name) {
            let help = "write it into `settings: { hooks: … }`";
            reader.error(&located.place(), format!("this home has no hook `{name}`"), help);
            return None;
        }
        Some(name.to_owned())
    }

    fn change_hooks(&mut self, after: Duration, change: impl Fn(&mut PlayedHooks) + 'static) {
        let event = ScenarioEvent::Custom(Rc::new(move |simulation| {
            change(&mut simulation.host_hooks.borrow_mut())
        }));
        self.events.push((after, event));
    }
}

fn played_hook(reader: &mut Reader<'_>, located: &Located<'_>) -> Option<PlayedHook> {
    let fields = reader.fields(located, &["takes", "within", "does"])?;
    let mut length = |key, default| match fields.get(reader, key) {
        Some(located) => reader.positive_duration(&located),
        None => Some(default),
    };
    let takes = length("takes", DEFAULT_DURATION)?;
    let within = length("within", DEFAULT_TIMEOUT)?;

    let Some(does) = fields.get(reader, "does") else {
        return Some(PlayedHook { takes, within, does: None });
    };
    match serde_json::from_value(to_json(does.node)) {
        Ok(event @ (Event::Noout(_) | Event::DisableStorage { .. })) => {
            Some(PlayedHook { takes, within, does: Some(event) })
        }
        Ok(_) | Err(_) => {
            let help = "write `{ noout: true }` or `{ disable_storage: { storage, disabled } }`";
            reader.error(&does.place(), "a hook of a story cannot do this", help);
            None
        }
    }
}
