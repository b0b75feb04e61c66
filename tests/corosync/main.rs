//! Compares real corosync daemons with what `spot` expects of them.
//!
//! Each host is a set of namespaces that runs Debian's corosync (`corosync/lab.rs`). Random
//! clusters go through stops, starts, crashes and failures of the QDevice server. The model must
//! match `corosync-quorumtool`, and no stop that the safety check allows may cost any host the
//! quorum. The unchanged service also runs homes whose hosts are such daemons, woken by real
//! wake-up packets: no quorate host may lose quorum through it.
//!
//! `tests/run corosync --clusters 40 --seed 7` tests this many clusters of that seed. `--histories`
//! only plays `corosync/histories.yaml` on the daemons. Prints one line of JSON at the end:
//! `{clusters, points, views, agree, stops_cleared, quorum_lost, refused_needlessly: {reason: n}}`.
//!
//! Without root or the packages all tests are ignored, with a message. With `CI=true` they fail.

mod agreement;
mod cluster;
mod daemons;
mod draw;
mod histories;
mod home;
mod lab;
mod stories;
mod walk;

use std::process::ExitCode;
use std::sync::{Arc, Mutex};

use agreement::Figures;
use cluster::{Cluster, Step};
use libtest_mimic::{Arguments, Failed, Trial};
use spot_testkit::sample;

/// How many clusters the default run tests, and with how many steps each.
const CLUSTERS: u64 = 6;
const STEPS: usize = 8;
/// Changed manually now and then.
const SEED: u64 = 1;
/// How many clusters are tested in parallel: they mostly wait.
const SIDE_BY_SIDE: usize = 5;

fn main() -> ExitCode {
    let mut arguments = Arguments::from_args();
    arguments.test_threads.get_or_insert(SIDE_BY_SIDE);
    let seed = setting("SPOT_COROSYNC_SEED").unwrap_or(SEED);
    let clusters = setting("SPOT_COROSYNC_CLUSTERS").unwrap_or(CLUSTERS);

    let figures = Arc::new(Mutex::new(Figures::default()));
    let walk = |name: String, cluster: Cluster, history: Vec<Step>| {
        let figures = figures.clone();
        Trial::test(name, move || {
            let (walked, faults) = agreement::walk(&cluster, &history);
            figures.lock().expect("counting does not panic").add(walked);
            if faults.is_empty() { Ok(()) } else { Err(Failed::from(faults.join("\n"))) }
        })
    };
    let drawn = |index: u64| {
        let (cluster, history) = draw::draw(seed, index, STEPS);
        walk(format!("cluster {index} of seed {seed}: {}", cluster.summary()), cluster, history)
    };
    let story = |(name, story): &(&'static str, stories::Story)| {
        let story = *story;
        Trial::test(*name, move || story().map_err(Failed::from))
    };

    let trials: Vec<Trial> = match setting("SPOT_COROSYNC_HISTORIES") {
        Some(_) => histories::all()
            .into_iter()
            .map(|(name, cluster, steps)| walk(name, cluster, steps))
            .collect(),
        None => stories::ALL.iter().map(story).chain((0..clusters).map(drawn)).collect(),
    };
    let asked_for = ["SPOT_COROSYNC_CLUSTERS", "SPOT_COROSYNC_HISTORIES"].map(setting) != [None; 2];
    let trials =
        sample::of(&arguments, trials, |_, name| asked_for || name.starts_with("cluster 0 "));
    let trials = sample::unless_missing(able().err().as_deref(), trials);

    let conclusion = libtest_mimic::run(&arguments, trials);
    let figures = figures.lock().expect("counting does not panic");
    if figures.clusters > 0 {
        println!("{}", figures.json());
    }
    conclusion.exit_code()
}

fn setting(name: &str) -> Option<u64> {
    let text = std::env::var_os(name)?;
    Some(text.to_str().and_then(|text| text.parse().ok()).expect("a whole number"))
}

/// Whether labs can be created here: root, the packages, and a kernel that permits it.
fn able() -> Result<(), String> {
    for program in ["corosync", "corosync-qdevice", "corosync-qnetd", "ip", "unshare", "nsenter"] {
        let found = ["/usr/sbin", "/usr/bin", "/sbin", "/bin"]
            .iter()
            .any(|folder| std::path::Path::new(folder).join(program).exists());
        if !found {
            return Err(format!(
                "{program} is not installed (as root: apt-get install corosync corosync-qdevice \
                 corosync-qnetd iproute2 util-linux)"
            ));
        }
    }
    lab::Lab::open().map(drop).map_err(|why| format!("corosync needs root: {why}"))
}
