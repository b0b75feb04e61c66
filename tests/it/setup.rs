//! `spot setup`: as a person at a terminal in the demo, and as a script on a PVE host whose
//! `pveum`, `systemctl` and `/etc/pve` are stand-ins in a temporary folder.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;
use std::process::{Command, Stdio};

use base64::Engine as _;
use tempfile::TempDir;

use super::init::{SECRET, Talking, exit_and_output, spot};

const ARROW_DOWN: &str = "\x1b[B";

/// The demo on a terminal that can be redrawn, with its files in `folder`.
fn demo(folder: &TempDir) -> Talking {
    let line = format!("exec '{}' demo --setup", env!("CARGO_BIN_EXE_spot"));
    Talking::start(
        Command::new("script")
            .envs([("NO_COLOR", "1"), ("TZ", "UTC"), ("COLUMNS", "1000"), ("TERM", "xterm")])
            .env("TMPDIR", folder.path())
            .args(["-qefc", &line, "/dev/null"]),
    )
}

#[test]
fn a_person_gets_from_nothing_to_an_armed_service_in_the_demo() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut talk = demo(&folder);
    let mut reply = |after: &[&str], answer: &str| {
        after.iter().for_each(|text| talk.says(text));
        talk.answer(answer);
    };
    reply(&["pveum user token add spot@pve spot", "Run these commands? [y/n]"], "");
    reply(&["An answer is needed", "Run these commands? [y/n]"], "y");
    reply(&["runs as a dry run", "Step 2 of 5", "Enter saves this as"], "");
    reply(&["pveum acl modify /nodes/host3 --roles SpotNode", "Run these commands? [y/n]"], "y");
    reply(&["eno1 of host3 supports magic packets, but is not armed", "check again"], "");
    reply(&["eno1 of host3 supports magic packets, and is armed", "games", "Test now?"], "y");
    reply(&["host2 woke by packet", "host3 woke by packet", "(Enter for none)"], "");
    reply(&["mode: act", "Arm spot? [y/n]"], "y");
    reply(&["spot is armed.", "Password: ", "pveum user delete", "End the demo"], ARROW_DOWN);
    reply(&["Test wakes (passed: host2 and host3)", "Mode (armed)"], "");
    reply(&["Its password is in", "End the demo"], "");
    let (code, said) = talk.ends();
    assert_eq!(code, 0, "{said}");
    assert!(!said.contains(SECRET) && !said.contains("/nodes/host1"), "{said}");
    assert_eq!(fs::read_dir(folder.path()).expect("it stays").count(), 0, "nothing is left");
}

#[test]
fn ctrl_c_at_a_question_ends_the_demo_and_leaves_nothing() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut talk = demo(&folder);
    talk.says("Run these commands? [y/n]");
    talk.answer("\x03");
    assert_eq!(talk.ends().0, 130);
    assert_eq!(fs::read_dir(folder.path()).expect("it stays").count(), 0);
}

/// The token has the rights for host2 already, and one too many.
const WORLD: &str = "
cluster: homelab
hosts:
  - { name: host1, votes: 3, mac: 'a8:a1:59:00:00:01', always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02', version: 9.2.11, wol: disarmed }
tokens:
  - id: 'spot@pve!spot'
    secret: '11111111-2222-3333-4444-555555555555'
    rights:
      by:
        /: [Sys.Audit, Datastore.Audit, Pool.Audit]
        /vms: [VM.Audit, VM.Migrate, VM.PowerMgmt]
        /nodes/host1: [Sys.Audit, Sys.PowerMgmt]
        /nodes/host2: [Sys.Audit, Sys.PowerMgmt]
";
const MEMBERS: &str = r#"{ "nodename": "host1", "version": 4,
  "cluster": { "name": "homelab", "version": 2, "nodes": 2, "quorate": 1 },
  "nodelist": { "host1": { "id": 1, "online": 1, "ip": "127.0.0.1" },
                "host2": { "id": 2, "online": 1, "ip": "127.0.0.1" } } }"#;
/// It keeps `user.cfg` as PVE does, and fails for an ACL while the file `broken` exists.
const PVEUM: &str = r#"#!/bin/sh
echo "pveum $*" >> ran
case "$1 $2" in
    "role add") echo "role:$3:$5:" >> pve/user.cfg ;;
    "user add") echo "user:$3:1:0::::::" >> pve/user.cfg ;;
    "user token") echo "token:$4!$5:0:1::" >> pve/user.cfg; echo "{\"value\":\"$(cat secret)\"}" ;;
    acl*) if [ -e broken ]; then echo "cfs-lock 'file-user_cfg' error" >&2; exit 255; fi ;;
esac
"#;
/// The lock `running` tells when the service has ended.
const SYSTEMCTL: &str = r#"#!/bin/sh
echo "systemctl $*" >> ran
if [ "$1" = reload ]; then kill -HUP "$(cat pid)"; exit; fi
if [ -e pid ]; then kill "$(cat pid)"; flock running true; fi
flock --no-fork running ./spot --config etc/spot.yaml run >> log 2>&1 &
echo $! > pid
"#;

/// A PVE host of a simulated cluster, with nothing of `spot` on it.
struct Host {
    folder: TempDir,
    options: Vec<String>,
    _cluster: Talking,
}

impl Host {
    fn new() -> Host {
        let folder = tempfile::tempdir().expect("a folder");
        let write = |name: &str, text: &str, mode: u32| {
            let path = folder.path().join(name);
            fs::create_dir_all(path.parent().expect("a folder")).expect("made");
            fs::write(&path, text).expect("written");
            fs::set_permissions(&path, fs::Permissions::from_mode(mode)).expect("set");
        };
        write("world.yaml", &format!("start: {:.0}{WORLD}", now()), 0o644);
        let mut cluster = Talking::start(
            spot()
                .current_dir(folder.path())
                .args(["simulate", "--world", "world.yaml", "--speed", "20"])
                .args(["--listen", "127.0.0.1:0", "--magic", "127.0.0.1:0"]),
        );
        cluster.says("serving until");
        let (first, second) = (cluster.word("host1 ", 1), cluster.word("host2 ", 1));
        write("pve/local/pve-ssl.pem", &certificate_of(&first), 0o640);
        write("pve/.members", MEMBERS, 0o640);
        write("secret", SECRET, 0o600);
        write("bin/pveum", PVEUM, 0o755);
        write("bin/systemctl", SYSTEMCTL, 0o755);
        std::os::unix::fs::symlink(env!("CARGO_BIN_EXE_spot"), folder.path().join("spot"))
            .expect("linked");
        let options = vec![
            "--clock=trust".into(),
            format!("--url={first}"),
            format!("--host=host2={second}"),
            format!("--wake-only={}", cluster.word("magic packets", 3)),
        ];
        Host { folder, options, _cluster: cluster }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    fn text(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).unwrap_or_default()
    }

    /// The exit code, the output, and the commands that were run.
    fn setup(&self, answers: &[&str]) -> (i32, String, String) {
        fs::write(self.path("ran"), "").expect("written");
        let mut command = spot();
        command.current_dir(self.folder.path()).stdin(Stdio::null());
        command.env("PATH", format!("{}:/usr/bin:/bin", self.path("bin").display()));
        command.args(["--config=etc/spot.yaml", "setup", "--pve-folder=pve", "--unit=spot"]);
        let output = command.args(&self.options).args(answers).output().expect("it runs");
        let ((code, said), ran) = (exit_and_output(&output), self.text("ran"));
        let shown = said.replace('\'', "");
        assert!(ran.lines().all(|line| shown.contains(line)), "{ran}was not all shown:\n{said}");
        assert!(!said.contains(SECRET), "{said}");
        (code, said, ran)
    }
}

impl Drop for Host {
    fn drop(&mut self) {
        if let Ok(service) = self.text("pid").trim().parse() {
            // An error means that it has ended already.
            let _ = nix::sys::signal::kill(
                nix::unistd::Pid::from_raw(service),
                nix::sys::signal::SIGKILL,
            );
        }
    }
}

#[expect(clippy::disallowed_methods, reason = "the setup runs by the real clock")]
fn now() -> jiff::Timestamp {
    jiff::Timestamp::now()
}

fn certificate_of(url: &str) -> String {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let shown = runtime.expect("a runtime").block_on(spot_pve::presented_certificate(url));
    let text =
        base64::engine::general_purpose::STANDARD.encode(shown.expect("it answers").certificate);
    format!("-----BEGIN CERTIFICATE-----\n{text}\n-----END CERTIFICATE-----\n")
}

#[test]
fn a_script_changes_only_what_it_agrees_to_and_goes_on_after_a_failure() {
    let host = Host::new();
    let (code, said, ran) = host.setup(&[]);
    assert!(code == 2 && said.contains("--connect yes"), "{code}: {said}");
    assert!(ran.is_empty() && !host.path("etc").exists(), "{ran}");

    fs::write(host.path("broken"), "").expect("written");
    let (code, said, _) = host.setup(&["--connect=yes"]);
    assert!(code == 2 && said.contains("failed: cfs-lock"), "{code}: {said}");
    assert!(!host.path("etc/spot.yaml").exists());

    fs::remove_file(host.path("broken")).expect("removed");
    let (code, said, ran) = host.setup(&["--connect=yes"]);
    assert!(code == 2 && said.contains("--accept yes"), "{code}: {said}");
    assert!(!ran.contains(" add ") && !ran.contains("SpotNode"), "the token is used: {ran}");
    assert!(ran.ends_with("systemctl enable --now spot\n"), "{ran}");
    let own = host.text("etc/spot.yaml") + "# my own comment\n";
    assert!(own.contains("\nmode: dry-run\n") && own.contains("\nhere: host1\n"), "{own}");
    fs::write(host.path("etc/spot.yaml"), &own).expect("written");

    let (code, said, ran) = host.setup(&["--yes"]);
    assert_eq!(code, 0, "{said}\n{}", host.text("log"));
    assert!(ran.starts_with("pveum acl delete /nodes/host1 --roles SpotNode"), "{ran}");
    assert!(said.contains("post-up /usr/sbin/ethtool -s eno1 wol g"), "{said}");
    assert!(said.contains("host2 is not tested"), "--yes is not enough for that: {said}");
    assert!(said.contains("host2 stays on until it has passed a test wake"), "{said}");
    let (armed, password) =
        (host.text("etc/spot.yaml"), host.text("etc/credentials/page-password"));
    assert!(armed.starts_with(&own.replace("\nmode: dry-run", "\nmode: act")), "{armed}");
    assert!(armed.contains("  url: \"http://127.0.0.1:") && !armed.contains(password.trim()));
    assert!(said.contains(&format!("Password: {password}")), "{said}");

    let policy = host.text("etc/policies/home.yaml");
    let (code, said, ran) = host.setup(&["--grant=no", "--arm=no"]);
    assert_eq!((code, ran.as_str()), (0, "systemctl reload spot\n"), "{said}");
    assert_eq!(host.text("etc/spot.yaml"), armed.replace("\nmode: act", "\nmode: dry-run"));
    assert_eq!(host.text("etc/policies/home.yaml"), policy);
    assert_eq!(host.text("etc/credentials/page-password"), password);
}

#[test]
fn on_a_standalone_host_nothing_is_changed() {
    let host = Host::new();
    fs::write(host.path("pve/.members"), r#"{ "nodename": "pve", "version": 0 }"#)
        .expect("written");
    let (code, said, ran) = host.setup(&["--yes"]);
    assert!(code == 1 && said.contains("Install spot on another machine"), "{code}: {said}");
    assert!(ran.is_empty() && !host.path("etc").exists(), "{ran}");
}

#[test]
fn on_another_machine_the_commands_are_only_printed() {
    let host = Host::new();
    let certificate = host.text("pve/local/pve-ssl.pem");
    let certificate = certificate.lines().nth(1).expect("one line");
    let certificate =
        base64::engine::general_purpose::STANDARD.decode(certificate).expect("Base64");
    let fingerprint = format!("--fingerprint={}", spot_pve::Fingerprint::of(&certificate));
    fs::remove_dir_all(host.path("pve")).expect("removed");
    let (code, said, ran) = host.setup(&["--yes", &fingerprint]);
    assert!(code == 2 && said.contains("--token-file") && ran.is_empty(), "{code}: {said}");
    assert!(said.contains("    pveum user token add spot@pve spot --privsep 1"), "{said}");

    let answers = [&fingerprint, "--token-file=secret", "--connect=yes", "--accept=no"];
    let (code, said, ran) = host.setup(&answers);
    assert_eq!((code, ran.as_str()), (1, "systemctl enable --now spot\n"), "{said}");
    assert!(host.text("etc/spot.yaml").contains("\nhere: outside\n"));
}
