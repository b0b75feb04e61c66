//! Serves the web page and its doors beside the service.

use std::path::PathBuf;
use std::sync::Arc;

use jiff::tz::TimeZone;
use spot_io::policy_source::PolicyOrigin;
use spot_pve::Secret;
use spot_remote::control::ControlServer;
use spot_remote::web;
use tokio::sync::Notify;
use tokio::task::JoinSet;

use crate::config::{Config, PageConfig};
use crate::connect;
use crate::terminal::{hints, parse};

/// The listeners of the web page and of the doors. Open connections are tasks of their own, and go
/// on when the listeners are replaced.
pub struct ServedPage {
    listeners: JoinSet<()>,
    web: Option<web::Web>,
    /// Shared with all former pages.
    tokens: web::ApiTokens,
}

impl ServedPage {
    /// Frees the addresses for `next`. Requests on connections that are still open then go to the
    /// new page, so that a former password or token no longer works.
    pub async fn replace(&mut self, next: impl FnOnce(web::ApiTokens) -> ServedPage) {
        self.listeners.shutdown().await;
        let next = next(self.tokens.clone());
        if let Some(former) = std::mem::replace(self, next).web {
            former.hand_over_to(self.web.clone());
        }
    }
}

pub fn serve(
    config: &Config,
    control: &ControlServer,
    process_counters: web::CountersFn,
    reload: &Arc<Notify>,
    visits: &spot_service::DoorVisits,
    faults: spot_service::TaskFaults,
    tokens: web::ApiTokens,
) -> ServedPage {
    let pushes = config.hook.as_ref().map(|hook| web::PushHook::new(hook.reveal(), reload.clone()));
    let url = config.page.as_ref().and_then(|page| page.url.clone());
    let mut doors = web::Doors::new(visits.clone(), faults.clone(), control.published.clone(), url);
    for (name, door) in &config.doors {
        doors.add(
            name,
            door.route_token().map(Secret::new),
            door.answers.clone(),
            &door.door.ignored,
        );
    }

    let listening =
        config.doors.iter().filter_map(|(name, door)| Some((name.clone(), door.forward.clone()?)));
    let listeners = web::listen_at_doors(&doors, listening);
    let mut served = ServedPage { listeners, web: None, tokens: tokens.clone() };
    tokens.replace(config.page.as_ref().map(|page| page.tokens.clone()).unwrap_or_default());
    served.listeners.spawn_local(doors.clone().follow());

    if let Some(page) = &config.page {
        let journal = connect::journal_path(config);
        let listen = page.listen;
        let page = self::page(page, journal, control, process_counters, pushes, tokens)
            .with_doors(doors)
            .with_policy_editing(policy_editing(config));
        served.web = Some(page.clone());
        served.listeners.spawn_local(async move {
            page.serve(web::bind_when_available(listen, &faults).await).await;
        });
    } else if pushes.is_some() {
        tracing::warn!("`policies.hook` needs the web server, but spot.yaml has no `page`");
    }
    served
}

/// What the web UI says about changing the policy.
pub fn policy_editing(config: &Config) -> web::PolicyEditing {
    match &config.policies {
        PolicyOrigin::Folder(_) => {
            web::PolicyEditing::Directory { command: hints::adapt_commands("spot edit") }
        }
        PolicyOrigin::Branch(branch) => web::PolicyEditing::Git {
            repository: branch.repository(),
            branch: branch.name().to_owned(),
            path: hints::quoted(branch.path()),
        },
    }
}

/// The page, ready to be served.
fn page(
    page: &PageConfig,
    journal: PathBuf,
    control: &ControlServer,
    process_counters: web::CountersFn,
    pushes: Option<web::PushHook>,
    tokens: web::ApiTokens,
) -> web::Web {
    let searched = journal.clone();
    let feed = web::ServiceFeed {
        mailbox: control.mailbox.clone(),
        published: control.published.clone(),
        search: Arc::new(move |wanted| spot_service::search(&searched, wanted)),
        past: Arc::new(move |from| spot_service::timeline(&journal, from)),
        process_counters,
    };
    let settings = web::WebSettings {
        password: page.password.clone(),
        names: page.names.clone(),
        private: page.private,
        proxies: page.proxies.clone(),
        zone: TimeZone::system(),
    };
    let parsers = web::ValueParsers {
        time: parse::time,
        booking: parse::booking,
        duration: parse::duration,
        guest: parse::guest,
    };
    let api = web::Api { control: control.clone(), tokens, parsers };

    let web = web::Web::new(feed, settings).with_api(api);
    match pushes {
        Some(pushes) => web.with_push_hook(pushes),
        None => web,
    }
}
