//! Tests the promises of `deploy/`. The unit permits only what is needed. The service follows
//! systemd's `Type=notify` protocol, handles SIGHUP and SIGTERM, and calls the URL of `dead_man`
//! after its turns.
//!
//! There are no sleeps: each test waits for a datagram, a connection or a line, with a time limit.

use std::fs;
use std::io::{BufRead, BufReader, PipeWriter, Read, Write};
use std::net::TcpListener;
use std::os::unix::fs::MetadataExt;
use std::os::unix::net::UnixDatagram;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::mpsc::channel;
use std::time::{Duration, Instant};

use nix::fcntl::{FcntlArg, OFlag, fcntl};
use spot_testkit::running::Running;
use tempfile::TempDir;

use crate::fixture::{Home, PROGRAM, SECRET, exit_and_output, run, spot};

const LIMIT: Duration = Duration::from_secs(40);

const WORLD: &str = "
cluster: homelab
hosts:
  - { name: host1, votes: 3, mac: 'a8:a1:59:00:00:01', always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02', state: off }
tokens:
  - { id: 'root@pam!full', secret: '11111111-2222-3333-4444-555555555555' }
";
const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02' }
";

fn deploy(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("deploy").join(name)
}

/// The service of these tests runs by the real clock, as it does under systemd.
fn in_real_time() -> Home {
    Home::at_speed(WORLD, POLICY, 1)
}

#[test]
fn a_reload_fails_as_long_as_the_newest_policy_is_refused() {
    let home = Home::of(WORLD, POLICY);
    let _service = home.service();

    home.write("policies/home.yaml", &POLICY.replace("tier:", "teir:"));
    for _ in 0..2 {
        let (code, output) = home.run(&["reload"]);
        assert!(code == 1 && output.contains("but not the policies"), "{code}: {output}");
    }

    home.write("policies/home.yaml", POLICY);
    let (code, output) = home.run(&["reload"]);
    assert!(code == 0 && output.contains("spot.yaml and the policies"), "{code}: {output}");
}

#[test]
fn without_systemd_the_state_directory_is_for_its_owner_alone() {
    let home = Home::of(WORLD, POLICY);
    home.configure(|config| config.replace("state: state", "state: private"));
    let _service = home.service();

    let state = home.path("private");
    assert!(state.join("journal.db").exists() && state.join("policies.json").exists());
    let files = fs::read_dir(&state).expect("listed").map(|entry| entry.expect("listed").path());
    for path in files.chain([state.clone()]) {
        let mode = path.metadata().expect("it exists").mode();
        assert_eq!(mode & 0o077, 0, "{} has the mode {mode:o}", path.display());
    }
}

/// Reads `sd_notify` messages until one begins with `wanted`.
fn notified(socket: &UnixDatagram, wanted: &str) -> String {
    let mut seen = Vec::new();
    let mut bytes = [0; 4_096];
    // A turn sends two or three messages, and this takes a few turns.
    for _ in 0..200 {
        let length = socket
            .recv(&mut bytes)
            .unwrap_or_else(|why| panic!("systemd never heard `{wanted}` ({why}), but {seen:?}"));
        let text = String::from_utf8_lossy(&bytes[..length]).trim().to_owned();
        if text.starts_with(wanted) {
            return text;
        }
        seen.push(text);
    }
    panic!("systemd never heard `{wanted}`, but {seen:?}")
}

#[test]
fn systemd_gets_ready_watchdog_and_stopping_notifications() {
    let home = in_real_time();
    let place = home.path("notify");
    let socket = UnixDatagram::bind(&place).expect("a socket");
    socket.set_read_timeout(Some(LIMIT)).expect("set");

    let mut service = Running::start(home.command(&["run"]).env("NOTIFY_SOCKET", &place));
    notified(&socket, "READY=1");
    notified(&socket, "WATCHDOG=1");
    let status = notified(&socket, "STATUS=act: ");
    assert!(status.contains("host1 ") && status.contains("host2 "), "{status}");

    // SIGHUP reloads the policies, and spot.yaml.
    service.signal("HUP");
    service.says("the policies are read again");
    home.configure(|config| config.replace("mode: act", "mode: dry-run"));
    service.signal("HUP");
    service.says("spot.yaml was reloaded; it changes: mode (now dry-run)");
    home.configure(|config| config.replace("mode: act", "mode: often"));
    service.signal("HUP");
    service.says("mode: `…` is not known here");

    service.signal("TERM");
    notified(&socket, "STOPPING=1");
    let status = service.child.wait().expect("it ends");
    assert_eq!(status.code(), Some(0));
}

/// Writes until the pipe takes no more, as if its reader had stopped.
fn fill(pipe: &mut PipeWriter) {
    fcntl(&*pipe, FcntlArg::F_SETFL(OFlag::O_NONBLOCK)).expect("set");
    while pipe.write_all(&[b'\n'; 4_096]).is_ok() {}
    fcntl(&*pipe, FcntlArg::F_SETFL(OFlag::empty())).expect("set");
}

/// Ctrl-S in the terminal of `spot run` blocks it like this pipe.
#[test]
fn a_log_that_nobody_reads_stops_neither_the_service_nor_its_commands() {
    let home = in_real_time();
    let place = home.path("notify");
    let socket = UnixDatagram::bind(&place).expect("a socket");
    socket.set_read_timeout(Some(LIMIT)).expect("set");
    let (reader, mut writer) = std::io::pipe().expect("a pipe");
    fill(&mut writer);
    let log = writer.try_clone().expect("another end");

    let child = home
        .command(&["run"])
        .env("NOTIFY_SOCKET", &place)
        .stdout(Stdio::null())
        .stderr(log)
        .spawn()
        .expect("it starts");
    let mut service = Running { child, lines: channel().1, seen: Vec::new() };
    notified(&socket, "WATCHDOG=1");

    // At each SIGHUP the service reports 200 errors in its spot.yaml.
    home.write("good.yaml", &home.config);
    let wrong: String = (0..300).map(|n| format!("wrong{n}: 1\n")).collect();
    home.configure(|config| format!("{config}{wrong}"));
    for _ in 0..12 {
        // systemd reads what it is told; a full socket would stop the service as well.
        socket.set_nonblocking(true).expect("set");
        while socket.recv(&mut [0; 4_096]).is_ok() {}
        socket.set_nonblocking(false).expect("set");
        service.signal("HUP");
        let (code, said) = run(home.program(PROGRAM).args(["--config", "good.yaml", "status"]));
        assert_eq!(code, 0, "{said}");
    }

    let mut lines = BufReader::new(reader).lines().map_while(Result::ok);
    assert!(lines.any(|line| line.contains("lines are missing here")), "it says what is missing");

    fill(&mut writer);
    service.signal("TERM");
    notified(&socket, "STOPPING=1");
    assert_eq!(service.child.wait().expect("it ends").code(), Some(0));
}

/// systemd provides the folder of credentials, with the names from the unit.
#[test]
fn the_unit_reads_the_token_from_the_credentials_folder() {
    let home = in_real_time();
    assert!(home.config.contains("env: SPOT_TOKEN"), "{}", home.config);
    home.configure(|config| config.replace("env: SPOT_TOKEN", "credential: pve-token"));
    let handed = home.path("handed");
    let unit = fs::read_to_string(deploy("spot.service")).expect("there");
    let folder = unit
        .lines()
        .find_map(|line| line.strip_prefix("LoadCredential="))
        .and_then(|folder| folder.split(':').next())
        .expect("a folder");
    home.write_with_mode(&format!("handed/{folder}_pve-token"), SECRET, 0o400);

    let mut service = Running::start(
        home.command(&["run"]).env_remove("SPOT_TOKEN").env("CREDENTIALS_DIRECTORY", &handed),
    );
    service.says("host1 is ready");
}

#[test]
#[expect(clippy::disallowed_methods, reason = "a monitor counts its calls in real time")]
fn calls_to_the_monitor_are_20_seconds_apart_however_often_turns_end() {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let url = format!("http://{}/ping", listener.local_addr().expect("bound"));
    let mut home = Home::of(WORLD, POLICY);
    home.add_config(&format!("dead_man: {{ url: \"{url}\" }}\n"));

    // On this fast clock a turn ends every second. The first call cannot precede the start.
    let started = Instant::now();
    let _service = home.service();
    answer_ping(&listener);
    answer_ping(&listener);

    assert!(started.elapsed() >= Duration::from_secs(20), "{:?}", started.elapsed());
}

fn answer_ping(monitor: &TcpListener) {
    let (mut caller, _) = monitor.accept().expect("it calls");
    let _ = caller.read(&mut [0; 1_024]);
    let answer = b"HTTP/1.1 200 OK\r\ncontent-length: 0\r\nconnection: close\r\n\r\n";
    caller.write_all(answer).expect("it listens");
}

#[test]
#[expect(clippy::disallowed_methods, reason = "a monitor counts its calls in real time")]
fn a_ping_that_the_monitor_missed_delays_no_turn_and_is_repeated_after_20_seconds() {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let url = format!("http://{}/ping/secret-name", listener.local_addr().expect("bound"));
    let mut home = in_real_time();
    home.add_config(&format!("dead_man: {{ url: \"{url}\", every: 1h }}\n"));
    let started = Instant::now();
    let mut service = Running::start(&mut home.command(&["run"]));

    // The first call gets no answer, and the turns continue.
    let (mut silent, _) = listener.accept().expect("it calls");
    let mut request = [0; 1_024];
    let length = silent.read(&mut request).expect("it asks");
    let request = String::from_utf8_lossy(&request[..length]).into_owned();
    assert!(request.starts_with("GET /ping/secret-name HTTP/1.1"), "{request}");
    service.says("host1 is ready");
    service.says("the URL of the dead man's switch cannot be reached");

    answer_ping(&listener);
    assert!(started.elapsed() >= Duration::from_secs(20), "{:?}", started.elapsed());
    service.says("the URL of the dead man's switch can be reached again");
    assert!(!service.seen.join("\n").contains("secret-name"), "the URL is a secret of its own");
}

#[test]
fn the_template_unit_is_the_unit_with_paths_of_its_own() {
    let settings = |file: &str| -> Vec<String> {
        let unit = fs::read_to_string(deploy(file)).expect("there");
        unit.lines()
            .filter(|line| !line.starts_with('#') && !line.starts_with("Description="))
            .map(str::to_owned)
            .collect()
    };

    let template = settings("spot@.service");
    let own = ["ExecStart=", "LoadCredential=", "StateDirectory=", "RuntimeDirectory="];
    for line in template.iter().filter(|line| own.iter().any(|key| line.starts_with(key))) {
        assert!(line.contains("%i"), "two instances would share this: {line}");
    }

    let plain = |line: &String| {
        line.replace(" --config /etc/spot/%i/spot.yaml", "").replace("/%i", "").replace("-%i", "")
    };
    assert_eq!(template.iter().map(plain).collect::<Vec<_>>(), settings("spot.service"));
}

#[test]
#[ignore = "needs systemd-analyze; tests/run installs it"]
fn systemd_rates_the_exposure_of_the_unit_at_most_1_5() {
    let unit = fs::read_to_string(deploy("spot.service")).expect("there");
    for line in ["Type=notify", "WatchdogSec=", "LoadCredential=credentials:", "User=spot"] {
        assert!(unit.contains(line), "{line}");
    }

    let rights = unit.lines().filter_map(|line| line.strip_prefix("CapabilityBoundingSet="));
    assert!(rights.clone().all(|right| right == "CAP_NET_BIND_SERVICE"), "{unit}");
    assert_eq!(rights.count(), 1, "without it every right would be there");

    let output = Command::new("systemd-analyze")
        .args(["security", "--offline=true", "--threshold=15"])
        .arg(deploy("spot.service"))
        .output()
        .expect("systemd-analyze runs");
    let said = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success(), "{}", said.lines().last().unwrap_or_default());
}

/// Commands run before the first start are run by root, but the journal must belong to the service.
#[test]
#[ignore = "needs root"]
fn files_created_by_root_are_handed_to_the_services_user() {
    use std::os::unix::fs::{MetadataExt, chown};
    let home = in_real_time();
    let state = home.path("state");
    fs::create_dir(&state).expect("made");
    let (user, group) = (65_534, 65_534);
    chown(&state, Some(user), Some(group)).expect("root may give a folder away");

    let (_, _, said) = home.spot(&["--yes", "up", "host1", "--for", "10m"]);
    assert!(said.contains("No service runs"), "{said}");

    let mut left: Vec<String> = Vec::new();
    for entry in fs::read_dir(&state).expect("there").flatten() {
        let metadata = entry.metadata().expect("there");
        let name = entry.file_name().to_string_lossy().into_owned();
        assert_eq!((metadata.uid(), metadata.gid()), (user, group), "{name}");
        left.push(name);
    }
    assert!(left.iter().any(|name| name == "journal.db"), "{left:?}: {said}");
}

/// The unit's commands are valid, and all files of the package exist.
#[test]
fn the_package_contains_existing_files() {
    let folder = tempfile::tempdir().expect("a folder");
    let pages = folder.path().join("man");
    let made = spot().args(["man", "--to"]).arg(&pages).status().expect("it runs");
    assert!(made.success());
    for page in ["spot.1", "spot-run.1", "spot-init.1", "spot-doctor.1"] {
        assert!(pages.join(page).exists(), "{page}");
    }

    let manifest = fs::read_to_string(deploy("../Cargo.toml")).expect("there");
    let assets = manifest.split("assets = [").nth(1).and_then(|rest| rest.split("\n]").next());
    let sources = assets.expect("assets").lines().filter_map(|line| line.split('"').nth(1));
    for source in sources.filter(|path| !path.starts_with("target/") && !path.contains('*')) {
        assert!(deploy("..").join(source).exists(), "{source}");
    }
}

/// cargo-deb ends the synopsis of the package after 79 characters.
#[test]
fn the_description_fits_into_the_synopsis_of_the_package() {
    assert!(env!("CARGO_PKG_DESCRIPTION").len() <= 79);
}

/// A temporary directory with a `postrm` whose paths lead into it, and which finds no user to delete.
fn root_with_postrm() -> tempfile::TempDir {
    let root = tempfile::tempdir().expect("a directory");
    let postrm = fs::read_to_string(deploy("debian/postrm")).expect("it exists");
    let postrm = ["/etc/", "/var/", "/run/"]
        .into_iter()
        .fold(postrm, |script, top| script.replace(top, &format!(".{top}")));
    fs::write(root.path().join("postrm"), format!("getent() {{ false; }}\n{postrm}"))
        .expect("written");

    root
}

#[test]
fn a_purge_keeps_a_git_clone_in_a_subdirectory_of_the_policies() {
    let root = root_with_postrm();
    let script = "
        for directory in etc/spot etc/spot/lab; do
            mkdir -p $directory/policies/clone/.git
            touch $directory/spot.yaml $directory/policies/clone/home.yaml
        done
        mkdir -p etc/spot/test/policies
        touch etc/spot/test/spot.yaml etc/spot/test/policies/home.yaml
        sh postrm purge >&2
        find etc -type f | LC_ALL=C sort";
    let mut command = Command::new("sh");
    command.args(["-ec", script]).current_dir(root.path());
    let (code, left, said) = exit_and_output(&command.output().expect("it runs"));

    assert_eq!(code, 0, "{said}");
    assert!(said.contains("are under git and stay"), "{said}");
    let expected = ["etc/spot/lab/policies/clone/home.yaml", "etc/spot/policies/clone/home.yaml"];
    assert_eq!(left.lines().collect::<Vec<_>>(), expected);
}

#[test]
#[ignore = "needs root"]
fn a_purge_skips_mount_points_and_deletes_the_rest() {
    let root = root_with_postrm();
    let script = "
        mkdir -p own etc/spot/credentials etc/spot/lab var/lib/spot/.cache
        mkdir -p 'etc/spot/policies/on nas' etc/spot/test/policies var/lib/spot-test
        touch own/spot.yaml etc/spot/spot.yaml etc/spot/spot.yaml.old2 etc/spot/tibber-token
        touch etc/spot/policies/home.yaml etc/spot/credentials/token etc/spot/credentials/mounted
        touch etc/spot/test/spot.yaml var/lib/spot/.cache/policy var/lib/spot-test/journal.db
        ln -s ../../../own etc/spot/policies/link
        for place in 'policies/on nas' lab test/policies; do mount --bind own \"etc/spot/$place\"; done
        mount --bind own/spot.yaml etc/spot/credentials/mounted
        sh postrm purge >&2
        find own etc/spot var/lib -mindepth 1 ! -type d | LC_ALL=C sort
        ls var/lib";
    let mut command = Command::new("unshare");
    command.args(["--mount", "sh", "-ec", script]).current_dir(root.path());
    let (code, left, said) = exit_and_output(&command.output().expect("it runs"));

    assert_eq!(code, 0, "{said}");
    assert!(said.contains("policies/on nas is a mount point and stays"), "{said}");
    let expected = [
        "etc/spot/credentials/mounted",
        "etc/spot/lab/spot.yaml",
        "etc/spot/policies/on nas/spot.yaml",
        "etc/spot/test/policies/spot.yaml",
        "etc/spot/tibber-token",
        "own/spot.yaml",
    ];
    assert_eq!(left.lines().collect::<Vec<_>>(), expected);
}

/// No container engine is available here. So this checks what is possible without one: a Rust
/// version that is new enough, valid commands, a user other than root, and the program's own
/// folders.
#[test]
fn the_containerfile_matches_the_program() {
    let text = fs::read_to_string(deploy("Containerfile")).expect("there");
    let whole = text.replace("\\\n", " ");
    let lines: Vec<Vec<&str>> = whole
        .lines()
        .filter(|line| !line.is_empty() && !line.starts_with('#'))
        .map(|line| line.split_whitespace().collect())
        .collect();

    let known =
        ["FROM", "WORKDIR", "COPY", "RUN", "USER", "VOLUME", "STOPSIGNAL", "ENTRYPOINT", "CMD"];
    for line in &lines {
        assert!(known.contains(&line[0]), "{line:?}");
    }

    let all = |word: &str| {
        lines
            .iter()
            .filter(|line| line[0] == word)
            .map(|line| line[1..].join(" "))
            .collect::<Vec<String>>()
    };
    // Images include their registry, because Podman would otherwise ask for it.
    assert!(all("FROM").iter().all(|image| image.starts_with("docker.io/library/")), "{whole}");
    // Built and run with the same glibc.
    assert!(all("FROM").iter().all(|image| image.contains("bookworm")), "{whole}");

    // The programs that spot runs itself.
    let packages = all("RUN").join(" ");
    assert!(
        [" git ", " ipmitool ", " nano ", " openssh-client "]
            .iter()
            .all(|package| packages.contains(package))
    );
    assert!(packages.contains("s#:/root:#:/var/lib/spot:#"), "ssh keeps its keys in the volume");

    assert_eq!(all("USER"), ["spot"]);
    assert_eq!(
        (all("VOLUME"), all("STOPSIGNAL")),
        (vec!["/var/lib/spot".into()], vec!["SIGTERM".into()])
    );
    assert_eq!(all("ENTRYPOINT"), [r#"["/usr/bin/spot"]"#]);
    assert!(all("COPY").iter().any(|copy| copy.ends_with("/target/dist/spot /usr/bin/spot")));
    assert_eq!(all("CMD"), [r#"["run"]"#]);
    assert!(spot().args(["run", "--help"]).output().expect("it runs").status.success());

    let example = fs::read_to_string(deploy("spot.yaml")).expect("there");
    for (key, folder) in [("state: ", "/var/lib/spot"), ("socket: ", "/run/spot/spot.sock")] {
        assert!(example.contains(&format!("\n{key}{folder}\n")), "{key}");
        let folder = folder.trim_end_matches("/spot.sock");
        let made = all("RUN").iter().any(|run| {
            run.contains("install -d") && run.contains(&format!("-o spot -g spot {folder}"))
        });
        assert!(made, "{folder} is made for the user spot");
    }

    // The engine would otherwise receive gigabytes of build files.
    let ignored = fs::read_to_string(deploy("../.dockerignore")).expect("there");
    let ignored: Vec<&str> = ignored.lines().map(|line| line.trim_matches('/')).collect();
    assert!(ignored.contains(&"target"), "{ignored:?}");
    // Cargo needs every test that the manifest names, and the program its included files.
    for needed in ["Cargo.toml", "Cargo.lock", "src", "tests", "policies", "deploy", "README.md"] {
        assert!(!ignored.contains(&needed), "{needed}");
    }
}

/// Runs the very command of the workflow, whose machine has the image but not the sources.
#[test]
fn the_released_compose_file_uses_the_released_image() {
    let workflow = fs::read_to_string(deploy("../.github/workflows/release.yaml")).expect("there");
    let line = workflow
        .lines()
        .find(|line| line.contains("sed "))
        .expect("it is made by sed")
        .replace(">release/compose.yaml", "");

    let made = Command::new("bash")
        .args(["-euc", line.trim()])
        .current_dir(deploy(".."))
        .envs([("image", "ghcr.io/ada/spot"), ("VERSION", "v1.2.3")])
        .output()
        .expect("a shell runs");

    let released: serde_yaml::Value = serde_yaml::from_slice(&made.stdout).expect("it is YAML");
    let service = &released["services"]["spot"];
    assert_eq!(service["image"], "ghcr.io/ada/spot:1.2.3");
    assert!(service.get("build").is_none(), "{service:?}");
    // Wake-up packets leave only by the host's network.
    assert_eq!(service["network_mode"], "host");
}

#[test]
fn the_release_workflow_names_only_parts_that_exist() {
    let workflow = fs::read_to_string(deploy("../.github/workflows/release.yaml")).expect("there");
    let workflow: serde_yaml::Value = serde_yaml::from_str(&workflow).expect("it is YAML");
    let (code, known) = run(Command::new("bash").arg(deploy("../tests/run")).arg("--list"));
    assert_eq!(code, 0, "{known}");

    for part in
        workflow["jobs"]["long"]["strategy"]["matrix"]["part"].as_sequence().expect("a list")
    {
        let name = part.as_str().and_then(|part| part.split(' ').next()).expect("a name");
        assert!(known.lines().any(|line| line == name), "tests/run has no part {name}");
    }
}

/// A repository with `deploy/pre-commit` as its hook and a good policy in it.
struct Repository(TempDir);

impl Repository {
    fn new() -> Repository {
        let repository = Repository(tempfile::tempdir().expect("a folder"));
        repository.git(&["init", "--quiet", "--initial-branch=main"]);
        repository.write("policies/home.yaml", POLICY);
        let hooks = repository.0.path().join(".git/hooks");
        fs::create_dir_all(&hooks).expect("made");
        fs::copy(deploy("pre-commit"), hooks.join("pre-commit")).expect("copied");
        repository
    }

    fn write(&self, name: &str, text: &str) {
        let place = self.0.path().join(name);
        fs::create_dir_all(place.parent().expect("a folder")).expect("made");
        fs::write(place, text).expect("written");
    }

    /// A command in this repository, with `spot` on its path.
    fn command(&self, program: &str) -> Command {
        let ours = Path::new(PROGRAM).parent().expect("a folder");
        let path = std::env::var_os("PATH").unwrap_or_default();
        let folders = std::iter::once(ours.to_owned()).chain(std::env::split_paths(&path));
        let mut command = Command::new(program);
        command
            .current_dir(self.0.path())
            .env("PATH", std::env::join_paths(folders).expect("a path"))
            .env("NO_COLOR", "1")
            .env("GIT_CONFIG_GLOBAL", "/dev/null")
            .env_remove("GIT_DIR")
            .args(match program {
                "git" => &["-c", "user.name=Ada", "-c", "user.email=ada@example.org"][..],
                _ => &[],
            });
        command
    }

    fn git(&self, arguments: &[&str]) -> String {
        let output = self.command("git").args(arguments).output().expect("git runs");
        let said = String::from_utf8_lossy(&output.stderr).into_owned();
        assert!(output.status.success(), "{arguments:?}: {said}");
        String::from_utf8_lossy(&output.stdout).into_owned()
    }

    fn commit(&self, subject: &str) -> (bool, String) {
        let output =
            self.command("git").args(["commit", "-m", subject]).output().expect("git runs");
        let said = [output.stdout, output.stderr].concat();
        (output.status.success(), String::from_utf8_lossy(&said).into_owned())
    }
}

#[test]
fn the_pre_commit_hook_refuses_invalid_policies() {
    let repository = Repository::new();
    repository.git(&["add", "policies"]);
    let (made, said) = repository.commit("good");
    assert!(made, "{said}");

    repository.write("policies/home.yaml", &POLICY.replace("medium", "middling"));
    repository.git(&["add", "policies"]);
    let (made, said) = repository.commit("bad");
    assert!(!made, "{said}");
    assert!(said.contains("`middling`") && said.contains("policies/home.yaml:5:"), "{said}");

    // The hook checks the staged files, not those in the working tree …
    repository.write("policies/home.yaml", POLICY);
    assert!(!repository.commit("bad, though mended beside it").0);
    repository.git(&["add", "policies"]);
    repository.write("policies/home.yaml", &format!("# Mine.{POLICY}"));
    repository.git(&["add", "policies"]);

    // … so an unfinished edit does not prevent a commit.
    repository.write("policies/home.yaml", "hosts: [");
    let (made, said) = repository.commit("good, with an edit in progress");
    assert!(made, "{said}");
    assert_eq!(repository.git(&["log", "--oneline"]).lines().count(), 2);
}

/// The command of the example workflow that begins with these words.
fn workflow_step(words: &str) -> String {
    let workflow = fs::read_to_string(deploy("policies-workflow.yaml")).expect("there");
    let read: serde_json::Value = serde_yaml::from_str(&workflow).expect("it is YAML");
    let steps = read["jobs"]["check"]["steps"].as_array().expect("steps");
    steps
        .iter()
        .filter_map(|step| step["run"].as_str())
        .find(|command| command.starts_with(words))
        .expect(words)
        .to_owned()
}

#[test]
fn the_workflow_puts_what_a_pull_request_changes_into_its_summary() {
    let repository = Repository::new();
    let step = workflow_step("spot check --against");
    let commit = |branch: &str| {
        repository.git(&["commit", "--allow-empty", "--no-verify", "-m", branch]);
        repository.git(&["update-ref", &format!("refs/remotes/origin/{branch}"), "HEAD"]);
    };

    commit("empty");
    for (branch, policy) in [("broken", "hosts: 3"), ("main", POLICY)] {
        repository.write("policies/home.yaml", policy);
        repository.git(&["add", "policies"]);
        commit(branch);
    }
    repository.write("policies/home.yaml", &POLICY.replace("medium", "high"));

    for (base, code, part) in [
        ("main", 0, "Compared with origin/main:\n- host2"),
        ("empty", 0, "everything is new"),
        ("broken", 0, "are not valid"),
        ("typo", 2, "git knows no such commit"),
    ] {
        let output = repository
            .command("bash")
            .envs([("GITHUB_BASE_REF", base), ("GITHUB_STEP_SUMMARY", "/dev/stderr")])
            .args(["-e", "-c", &step])
            .output()
            .expect("it runs");
        let summary = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.code() == Some(code) && summary.contains(part), "{base}: {summary}");
    }
}

#[test]
fn the_workflow_annotates_errors_at_their_line() {
    let step = workflow_step("spot check --format");
    let repository = Repository::new();
    let run = || {
        // Runs it like the workflow does.
        let output =
            repository.command("bash").args(["-e", "-c", &step]).output().expect("it runs");
        (output.status.code(), String::from_utf8_lossy(&output.stdout).into_owned())
    };

    assert_eq!(run(), (Some(0), String::new()));
    repository.write("policies/home.yaml", &POLICY.replace("medium", "middling"));
    let (code, said) = run();
    assert_eq!(code, Some(1));
    assert!(said.starts_with("::error file=policies/home.yaml,line=5,col="), "{said}");
}

/// A repository, a commit, the reaction of the service, a bad commit, and a restart.
#[test]
fn the_service_follows_a_repository_and_accepts_webhooks() {
    let repository = Repository::new();
    repository.git(&["add", "policies"]);
    assert!(repository.commit("as it was").0);
    let home = in_real_time().with_env("HOOK_SECRET", "0123456789abcdef");
    let page = home.web_address();
    let git = format!(
        "policies:\n  git: {}\n  every: 1h\n  hook: {{ env: HOOK_SECRET }}\n\
         page: {{ listen: \"{page}\" }}\n",
        repository.0.path().display()
    );
    assert!(home.config.contains("policies: policies\n"), "{}", home.config);
    home.configure(|config| config.replace("policies: policies\n", &git));

    let mut service = Running::start(&mut home.command(&["run"]));
    let line = service.says("is in force");
    assert!(line.contains("(\"as it was\" by Ada)"), "{line}");
    service.says("host1 is ready");

    let push = |signature: &str| {
        let mut caller = std::net::TcpStream::connect(page).expect("the page listens");
        caller.set_read_timeout(Some(LIMIT)).expect("set");
        let request = format!(
            "POST /hooks/policies HTTP/1.1\r\nhost: {page}\r\nconnection: close\r\n\
             content-length: 2\r\nx-hub-signature-256: sha256={signature}\r\n\r\n{{}}"
        );
        caller.write_all(request.as_bytes()).expect("sent");
        let mut response = String::new();
        caller.read_to_string(&mut response).expect("answered");
        response.lines().next().unwrap_or_default().to_owned()
    };

    // HMAC-SHA256 of `{}` with that secret, computed by openssl.
    let signature = "f91e3e9f05cc2df64ac1c26f8adccdffda8d1e4a7a8c50a1a08eeadac6ddfec5";
    assert!(push(&signature.replace('a', "b")).contains("403"));

    repository.write("policies/home.yaml", &format!("{POLICY}quorum: {{ spare: 1 }}\n"));
    repository.git(&["add", "policies"]);
    assert!(repository.commit("one to spare").0);
    assert!(push(signature).contains("202"));
    let line = service.says("it changes");
    assert!(
        line.contains("(\"one to spare\" by Ada); it changes: spare votes default → 1"),
        "{line}"
    );

    repository.write("policies/home.yaml", &POLICY.replace("medium", "middling"));
    repository.git(&["add", "policies"]);
    repository.git(&["commit", "--quiet", "--no-verify", "-m", "oops"]);
    service.signal("HUP");
    let line = service.says("policy refused");
    assert!(line.contains("\"oops\" by Ada: policies/home.yaml:5:"), "{line}");
    service.signal("TERM");
    assert_eq!(service.child.wait().expect("it ends").code(), Some(0));

    // The repository no longer exists, but the last valid policy is still used.
    fs::remove_dir_all(repository.0.path()).expect("removed");
    let mut service = Running::start(&mut home.command(&["run"]));
    service.says("the last valid policies from before this start are in force for now");
    service.says("cannot be followed");

    let status = || home.spot(&["status"]).1.split_whitespace().collect::<Vec<_>>().join(" ");
    // The message appears after the next turn, which begins at once.
    let shown = (0..200)
        .map(|_| status())
        .find(|shown| shown.contains("cannot be followed"))
        .expect("it is shown in the end");
    for part in [", \"one to spare\" by Ada", "a newer policy was refused"] {
        assert!(shown.contains(part), "{part} in {shown}");
    }
}

/// `time-sync.target` and `pve-guests.service`, for example, can wait for the quorum for ever.
#[test]
fn the_unit_waits_for_nothing_that_needs_the_quorum() {
    let unit = fs::read_to_string(deploy("spot.service")).expect("there");
    for (key, units) in unit.lines().filter_map(|line| line.split_once('=')) {
        assert!(!["Requires", "Requisite", "BindsTo"].contains(&key), "{key}={units}");
        let is_local = |unit| ["network-online.target", "time-set.target"].contains(&unit);
        assert!(key != "After" || units.split(' ').all(is_local), "{key}={units}");
    }
}

#[test]
fn a_linked_policy_is_compared_with_what_its_target_was() {
    let repository = Repository::new();
    let shell = |line: &str| {
        let output = repository.command("bash").args(["-e", "-c", line]).output().expect("it runs");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8_lossy(&output.stdout).into_owned()
    };

    shell("mv policies/home.yaml real; ln -s real link; ln -s ../link policies/home.yaml");
    repository.git(&["add", "policies", "link", "real"]);
    repository.git(&["commit", "--no-verify", "-m", "linked"]);
    repository.write("real", &POLICY.replace("medium", "high"));

    let said = shell("spot check --against HEAD policies");
    assert!(said.contains("Compared with HEAD:\n- host2"), "{said}");
}
