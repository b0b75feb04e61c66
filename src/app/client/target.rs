//! The service that a command talks to: that of `spot.yaml` by its socket, or with `SPOT_URL` and
//! `SPOT_API_TOKEN` one on another machine.

use jiff::tz::TimeZone;
use spot_pve::Secret;
use spot_remote::control::{ControlClient, ControlError, Query, RemoteService};

use crate::config::Config;
use crate::config_path::ConfigPath;
use crate::terminal::output;

#[derive(Clone, Copy)]
pub enum Target<'a> {
    Local(&'a Config),
    /// With the time zone of its policies.
    Remote(&'a RemoteService, Option<&'a TimeZone>),
}

impl<'a> From<&'a Config> for Target<'a> {
    fn from(config: &'a Config) -> Target<'a> {
        Target::Local(config)
    }
}

impl<'a> Target<'a> {
    /// The local `spot.yaml`, with which a command can work while no service runs.
    pub fn config(self) -> Option<&'a Config> {
        match self {
            Target::Local(config) => Some(config),
            Target::Remote(..) => None,
        }
    }

    /// The time zone of the policies.
    pub fn zone(self) -> Option<TimeZone> {
        match self {
            Target::Local(config) => config.zone(),
            Target::Remote(_, zone) => zone.cloned(),
        }
    }

    pub async fn connect(self) -> Result<ControlClient, ControlError> {
        match self {
            Target::Local(config) => ControlClient::connect(&config.socket).await,
            Target::Remote(service, _) => Ok(ControlClient::remote(service.clone())),
        }
    }
}

/// A service on another machine that has accepted the token.
pub struct Remote {
    service: RemoteService,
    zone: Option<TimeZone>,
}

impl Remote {
    /// Whether `SPOT_URL` selects a remote service. An explicit `--config` overrides it.
    pub fn is_named(config_path: &ConfigPath) -> bool {
        !config_path.named && variable("SPOT_URL").is_some()
    }

    /// Asks the service that the environment names for its time zone.
    pub async fn open() -> anyhow::Result<Remote> {
        let Some(token) = variable("SPOT_API_TOKEN").map(Secret::new) else {
            anyhow::bail!(
                "SPOT_URL is set, but SPOT_API_TOKEN is not; set it to one of `page.tokens` in the \
                 service's spot.yaml"
            );
        };
        let url = variable("SPOT_URL").unwrap_or_default();
        let service = RemoteService::new(&url, &token).map_err(with_remedy)?;
        if let Some((sentence, remedy)) = service.exposure() {
            output::remark(&format!("{sentence}; {remedy}."));
        }

        let zone = ControlClient::remote(service.clone())
            .query(Query::Zone)
            .await
            .map_err(with_remedy)?
            .as_str()
            .and_then(|name| TimeZone::get(name).ok());
        Ok(Remote { service, zone })
    }

    pub fn target(&self) -> Target<'_> {
        Target::Remote(&self.service, self.zone.as_ref())
    }
}

/// The error with its remedy.
pub fn with_remedy(error: ControlError) -> anyhow::Error {
    let remedy = error.remedy();
    if remedy.is_empty() {
        error.into()
    } else {
        anyhow::anyhow!("{:#}; {remedy}", anyhow::Error::new(error))
    }
}

/// An empty variable counts as one that is not set.
fn variable(name: &str) -> Option<String> {
    let value = std::env::var_os(name)?.to_string_lossy().trim().to_owned();
    (!value.is_empty()).then_some(value)
}
