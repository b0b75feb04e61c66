//! The work beside the turns: page and doors, signals, policies, notifications, Home Assistant and
//! the monitor. After a reload, only the parts whose settings have changed begin anew.

use jiff::tz::TimeZone;
use spot_backend::Clock;
use spot_io::address::Address;
use spot_io::policy_source::{PolicySource, Reachability};
use spot_io::signals::{self, SignalProtocol, SignalSource};
use spot_net::Resolver;
use spot_remote::control::ControlServer;
use spot_remote::notify::{self, Channel, NoticeCounts};
use spot_remote::{home_assistant, web};
use spot_service::{DoorVisits, Signals, TaskFaults};
use tokio::sync::watch;
use tokio::task::{JoinHandle, LocalSet};

use super::dead_man;
use super::page::{self, ServedPage};
use super::policies::{self, FirstRead, PolicyFeed};
use crate::config::{Config, PageConfig};

/// Work that ends when this is dropped, with all tasks that it has started.
struct Part(JoinHandle<()>);

impl Part {
    fn start(work: impl Future<Output = ()> + 'static) -> Part {
        Part(tokio::task::spawn_local(async { LocalSet::new().run_until(work).await }))
    }
}

impl Drop for Part {
    fn drop(&mut self) {
        self.0.abort();
    }
}

/// What connects the parts with the service.
pub struct Links<C> {
    pub cluster: String,
    pub clock: C,
    pub control: ControlServer,
    pub process_counters: web::CountersFn,
    pub notice_counts: NoticeCounts,
    pub visits: DoorVisits,
    pub task_faults: TaskFaults,
    pub signals: Signals,
    pub policies: PolicyFeed,
    /// Where the links in notifications lead.
    pub page_url: watch::Sender<Option<String>>,
}

impl<C: Clock + Clone> Links<C> {
    fn page(&self, config: &Config, tokens: web::ApiTokens) -> ServedPage {
        self.page_url.send_replace(config.page.as_ref().and_then(PageConfig::written_url));
        page::serve(
            config,
            &self.control,
            self.process_counters.clone(),
            &self.policies.reload,
            &self.visits,
            self.task_faults.clone(),
            tokens,
        )
    }

    fn signals(&self, config: &Config) -> Part {
        let sources = config.signals.clone();
        let clock = self.clock.clone();
        let readings = self.signals.clone();
        Part::start(async move {
            let paused = readings.paused();
            signals::follow(&sources, &clock, &paused, move |name, reading| {
                readings.note(name, reading)
            });
            std::future::pending().await
        })
    }

    fn policies(&self, source: PolicySource, first_read: FirstRead) -> Part {
        Part::start(policies::follow(source, first_read, self.policies.clone()))
    }

    fn dead_man(&self, config: &Config) -> Option<Part> {
        Some(Part::start(dead_man::call(
            config.dead_man.clone()?,
            self.control.published.clone(),
            self.task_faults.clone(),
        )))
    }

    fn home_assistant(&self, config: &Config) -> Option<Part> {
        let ControlServer { mailbox, published, .. } = self.control.clone();
        let settings = config.home_assistant.clone()?;
        Some(Part::start(home_assistant::serve(
            settings,
            self.cluster.clone(),
            mailbox,
            published,
            self.task_faults.clone(),
        )))
    }

    fn notices(&self, config: &Config, channel: &Channel) -> (Channel, Part) {
        let links = notify::LinkMaker {
            mailbox: self.control.mailbox.clone(),
            page_url: self.page_url.subscribe(),
        };
        let work = notify::send_notices(
            channel.clone(),
            TimeZone::system(),
            self.control.published.clone(),
            self.notice_counts.clone(),
            links,
            &config.state,
            self.task_faults.clone(),
        );
        (channel.clone(), Part::start(work))
    }
}

pub struct Parts<C> {
    pub links: Links<C>,
    page: ServedPage,
    signals: Part,
    policies: Part,
    dead_man: Option<Part>,
    home_assistant: Option<Part>,
    notices: Vec<(Channel, Part)>,
}

impl<C: Clock + Clone> Parts<C> {
    pub fn start(
        config: &Config,
        links: Links<C>,
        source: PolicySource,
        first_read: FirstRead,
    ) -> Parts<C> {
        look_up_names(config);
        Parts {
            page: links.page(config, web::ApiTokens::default()),
            signals: links.signals(config),
            policies: links.policies(source, first_read),
            dead_man: links.dead_man(config),
            home_assistant: links.home_assistant(config),
            notices: config.notices.iter().map(|channel| links.notices(config, channel)).collect(),
            links,
        }
    }

    /// Restarts the parts whose settings differ between `old` and `new`.
    pub async fn renew(&mut self, old: &Config, new: &Config) {
        look_up_names(new);
        let links = &self.links;

        if (&old.page, &old.doors, &old.hook) != (&new.page, &new.doors, &new.hook)
            || page::policy_editing(old) != page::policy_editing(new)
        {
            self.page.replace(|tokens| links.page(new, tokens)).await;
        }

        if old.signals != new.signals {
            let differs = |name: &String| old.signals.get(name) != new.signals.get(name);
            for name in old.signals.keys().filter(|name| differs(name)) {
                links.signals.forget(name);
            }
            name_signals(&links.signals, new.signals.iter().filter(|(name, _)| differs(name)));
            self.signals = links.signals(new);
        }

        if old.policies != new.policies {
            links.policies.reachability.send_replace(Reachability::default());
            self.policies =
                links.policies(PolicySource::new(&new.policies, &new.state), FirstRead::Pending);
        }
        if old.dead_man != new.dead_man {
            self.dead_man = links.dead_man(new);
        }
        if old.home_assistant != new.home_assistant {
            self.home_assistant = links.home_assistant(new);
        }

        // A channel that stays keeps its queue, and does not report its alerts again.
        let mut former = std::mem::take(&mut self.notices);
        for channel in &new.notices {
            self.notices.push(match former.iter().position(|(known, _)| known == channel) {
                Some(place) => former.swap_remove(place),
                None => links.notices(new, channel),
            });
        }
    }
}

/// Learns every address now, because a host or device may first be needed when DNS is down.
fn look_up_names(config: &Config) {
    let hosts = config
        .access
        .addresses
        .values()
        .filter_map(|api| Address::of_url(&api.url))
        .map(|address| address.host);
    let devices = config.machines.addresses().into_iter().map(|(_, address)| address);
    let names: Vec<String> = hosts.chain(devices).collect();

    tokio::task::spawn_local(async move {
        for name in names {
            // An unknown name is reported when it is used.
            let _ = Resolver::shared().addresses(&name).await;
        }
    });
}

/// Makes these signals known to the service, without a value.
pub fn name_signals<'c>(
    signals: &Signals,
    sources: impl Iterator<Item = (&'c String, &'c SignalSource)>,
) {
    for (name, source) in sources {
        signals.register([name]);
        if matches!(source.protocol, SignalProtocol::Nut { .. }) {
            signals.mark_as_ups(name);
        }
    }
}
