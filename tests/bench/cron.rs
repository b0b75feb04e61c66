//! Four weeks of three typical homes, under `spot` and under two crontabs.
//!
//! Both sides have the owner's hours and the same help: for a use outside those hours, the person
//! wakes the host and ends that afterwards. `spot` runs on the simulated cluster, with the policy
//! that its advice writes. The crontabs are calculated.
//!
//! Prints the figures of each home as it ends, and all of them in a last line of JSON.

#[path = "cron/crontab.rs"]
mod crontab;
#[path = "cron/home.rs"]
mod home;
#[path = "cron/service.rs"]
mod service;
#[path = "cron/times.rs"]
mod times;

use home::{Activity, Home, Hours};
use serde::Serialize;
use serde_json::{Value, json};
use service::Change;

/// What four weeks have cost, summed over the hosts that may sleep.
#[derive(Default, Serialize)]
struct Figures {
    hours_on: u64,
    uses_cut: usize,
    jobs_cut: usize,
    #[serde(skip_serializing_if = "Option::is_none")]
    warnings: Option<usize>,
    #[serde(skip_serializing_if = "Option::is_none")]
    waits: Option<service::Waits>,
}

impl Figures {
    fn count(&mut self, activity: &Activity, is_cut: bool) {
        let count = if activity.is_person { &mut self.uses_cut } else { &mut self.jobs_cut };
        *count += usize::from(is_cut);
    }
}

fn main() {
    let homes: Vec<Value> = std::thread::scope(|scope| {
        let running = Home::all().map(|home| scope.spawn(move || compare(&home)));
        running.into_iter().map(|thread| thread.join().expect("the home was played")).collect()
    });
    println!("{}", json!({ "homes": homes }));
}

fn compare(home: &Home) -> Value {
    let life = home.life();
    let policy = home.advised(Hours::OfOwner);
    let hosts = home.sleepers(&policy);

    let on_demand = home.advised(Hours::OnDemand);
    let under = |change| service::play(home, &life, &policy, change);
    let figures = json!({
        "home": home.name,
        "uses": life.iter().filter(|activity| activity.is_person).count(),
        "least_hours": crontab::least_hours(&hosts, &life),
        "cron": crontab::figures(&hosts, &life, crontab::Shutdown::AtTheEnd),
        "cron_with_margin": crontab::figures(&hosts, &life, crontab::Shutdown::AfterMargin),
        "margin_minutes": hosts.iter().map(|host| host.margin(&life).as_secs().div_ceil(60)).collect::<Vec<_>>(),
        "spot": under(Change::None),
        "spot_noisier_answered": under(Change::NoisierAndAnswered),
        "spot_noisier_ignored": under(Change::NoisierAndIgnored),
        "least_hours_on_demand": crontab::least_hours(&home.sleepers(&on_demand), &life),
        "spot_on_demand": service::play(home, &life, &on_demand, Change::Doors),
    });
    println!("{figures}");
    figures
}
