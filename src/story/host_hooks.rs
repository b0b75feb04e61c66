//! The hooks of a story. They run no program: each takes its time, may change the simulated
//! cluster, and fails when the story says so. The story also gives the results of its checks.

use std::collections::BTreeMap;
use std::time::Duration;

use spot_model::{Answer, Gap, HookRun, Moment, StampedAnswer};
use spot_sim::{Event, Scripted, World};

/// A hook as `settings` describe it.
#[derive(Clone)]
pub(super) struct PlayedHook {
    pub takes: Duration,
    /// The hook's time limit.
    pub within: Duration,
    /// What the hook does to the cluster if it succeeds.
    pub does: Option<Event>,
}

#[derive(Default)]
pub(super) struct PlayedHooks {
    pub hooks: BTreeMap<String, PlayedHook>,
    /// The hooks that fail from now on, with their output.
    pub failing: BTreeMap<String, String>,
    /// Whether each check for `busy_while` reports its host as in use.
    pub checks: BTreeMap<String, bool>,
    /// Every start, in order.
    pub begun: Vec<(Duration, String)>,
    /// When each run ends, and how.
    ends: BTreeMap<HookRun, (Duration, StampedAnswer)>,
}

impl PlayedHooks {
    /// Begins the run if it is new. Returns its result once it has ended.
    pub fn result_of(
        &mut self,
        run: &HookRun,
        now: Moment,
        world: &mut World,
    ) -> Option<StampedAnswer> {
        if !self.ends.contains_key(run) {
            let (takes, end) = self.begin(&run.hook, now.monotonic, world);
            let what = format!("hook {} of {}", run.hook, run.host);
            let answer = end.map(|()| Answer::HookSucceeded).map_err(|why| Gap { what, why });
            let end = StampedAnswer { asked: now, answer };
            self.ends.insert(run.clone(), (now.monotonic + takes, end));
        }

        self.ends.get(run).filter(|(at, _)| *at <= now.monotonic).map(|(_, end)| end.clone())
    }

    /// Starts the hook at `at`. Returns how long it takes, and its output if it fails.
    fn begin(
        &mut self,
        name: &str,
        at: Duration,
        world: &mut World,
    ) -> (Duration, Result<(), String>) {
        let Some(hook) = self.hooks.get(name) else {
            return (Duration::ZERO, Err(format!("the story's `settings` name no hook {name}")));
        };

        self.begun.push((at, name.to_owned()));
        if hook.takes > hook.within {
            let late = format!("it did not end within {} s", hook.within.as_secs());
            return (hook.within, Err(late));
        }
        if let Some(output) = self.failing.get(name) {
            return (hook.takes, Err(output.clone()));
        }

        let effects = hook.does.iter().map(|event| Scripted::after(at + hook.takes, event.clone()));
        world.add_script(effects.collect());
        (hook.takes, Ok(()))
    }
}
