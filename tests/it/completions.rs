//! Shell completion: commands, and host names where an option or argument needs one. The real
//! shells complete the command line, as with TAB.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::{Command, Stdio};

use tempfile::TempDir;

const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02' }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03' }
policies: []
";

/// A home whose `spot` finds three host names in its files, without a service.
struct Home(TempDir);

impl Home {
    fn new() -> Home {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path();
        fs::create_dir(path.join("policies")).expect("a folder");
        fs::write(path.join("policies/home.yaml"), POLICY).expect("written");
        fs::write(path.join("token"), "11111111-2222-3333-4444-555555555555").expect("written");
        mode(&path.join("token"), 0o600);
        let pin = ["AB"; 32].join(":");
        let config = format!(
            "hosts:\n  host1: {{ url: \"https://127.0.0.1:1\", pins: [\"{pin}\"] }}\n\
             token: {{ id: \"spot@pve!spot\", file: token }}\n\
             policies: policies\nstate: state\nsocket: spot.sock\n"
        );
        fs::write(path.join("spot.yaml"), config).expect("written");
        let program = env!("CARGO_BIN_EXE_spot");
        let shown = path.display();
        let script = format!("#!/bin/sh\nexec {program} --config {shown}/spot.yaml \"$@\"\n");
        fs::create_dir(path.join("bin")).expect("a folder");
        fs::write(path.join("bin/spot"), script).expect("written");
        mode(&path.join("bin/spot"), 0o755);
        Home(folder)
    }

    fn path(&self) -> &Path {
        self.0.path()
    }

    /// Installs the completion script where a shell finds it.
    fn completions(&self, shell: &str, name: &str) {
        let output = Command::new(env!("CARGO_BIN_EXE_spot"))
            .args(["completions", shell])
            .output()
            .expect("it runs");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        fs::write(self.path().join(name), output.stdout).expect("written");
    }

    /// The output of a shell.
    fn shell(&self, program: &str, arguments: &[&str]) -> String {
        #[expect(clippy::disallowed_methods, reason = "the shell finds its own programs by it")]
        let path = std::env::var("PATH").expect("a path");
        let mut command = Command::new(program);
        command
            .args(arguments)
            .current_dir(self.path())
            .env("PATH", format!("{}:{path}", self.path().join("bin").display()))
            .env("HOME", self.path())
            .env("TERM", "xterm")
            .stdin(Stdio::null());
        let output = command.output().unwrap_or_else(|why| panic!("{program}: {why}"));
        String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned()
    }
}

fn mode(path: &Path, mode: u32) {
    fs::set_permissions(path, fs::Permissions::from_mode(mode)).expect("closed");
}

/// Command lines that need a host name at the end.
const HOSTS_BELONG: [&[&str]; 6] = [
    &["status", ""],
    &["up", ""],
    &["up", "host1", "hos"],
    &["why", ""],
    &["history", "--host", ""],
    &["quorum", "--off", ""],
];

#[test]
fn bash_completes_host_names() {
    let home = Home::new();
    home.completions("bash", "spot.bash");
    let complete = |words: &[&str]| {
        let list: Vec<String> = words.iter().map(|word| format!("'{word}'")).collect();
        let (last, before) = (words.len(), words.len() - 1);
        let script = format!(
            "source ./spot.bash; COMP_WORDS=(spot {}); COMP_CWORD={last}; \
             _spot spot \"${{COMP_WORDS[{last}]}}\" \"${{COMP_WORDS[{before}]}}\"; \
             printf '%s\\n' \"${{COMPREPLY[@]}}\"",
            list.join(" ")
        );
        home.shell("bash", &["--norc", "--noprofile", "-c", &script])
    };
    for words in HOSTS_BELONG {
        let told = complete(words);
        for host in ["host1", "host2", "host3"] {
            assert!(told.lines().any(|line| line == host), "{words:?}: {told}");
        }
    }
    for words in [&["plan", ""][..], &["check", ""]] {
        let told = complete(words);
        assert!(!told.contains("host1"), "{words:?}: {told}");
    }
    let commands = complete(&[""]);
    assert!(commands.contains("freeze") && !commands.contains("host-names"), "{commands}");
    // Without any file there are no completions and no errors.
    fs::remove_file(home.path().join("spot.yaml")).expect("removed");
    let told = complete(&["up", "hos"]);
    assert_eq!(told.trim(), "");
}

#[test]
#[ignore = "needs fish; tests/run installs it"]
fn fish_completes_host_names() {
    let home = Home::new();
    home.completions("fish", "spot.fish");
    for words in HOSTS_BELONG {
        let line = format!("spot {}", words.join(" "));
        let script = format!("source ./spot.fish; complete -C '{line}'");
        let told = home.shell("fish", &["--no-config", "-c", &script]);
        for host in ["host2", "host3"] {
            assert!(told.lines().any(|line| line.starts_with(host)), "{line}: {told}");
        }
    }
    let script = "source ./spot.fish; complete -C 'spot plan '";
    let told = home.shell("fish", &["--no-config", "-c", script]);
    assert!(!told.contains("host1"), "{told}");
}

#[test]
#[ignore = "needs zsh; tests/run installs it"]
fn zsh_completes_host_names() {
    let home = Home::new();
    home.completions("zsh", "_spot");
    // Completion in zsh works only at a prompt, so it gets a terminal of its own.
    let script = r#"
        zmodload zsh/zpty
        zpty prompt "zsh -f -i"
        send() { zpty -w prompt $1 }
        send 'PS1=; fpath=($PWD $fpath); autoload -U compinit; compinit -u -D; LISTMAX=1000'
        send 'zstyle ":completion:*" list-colors ""; bindkey "^I" complete-word; print rea""dy'
        zpty -r -m prompt line '*ready*'
        zpty -w -n prompt $'spot LINE\t\t'
        zpty -r -m prompt line '*host[23]*host[23]*' && print -r -- "$line"
        zpty -d prompt
    "#;
    for line in ["up ", "status ", "why ", "history --host ", "quorum --off "] {
        let script = script.replace("LINE", line);
        let told = home.shell("timeout", &["30", "zsh", "-f", "-c", &script]);
        assert!(told.contains("host2") && told.contains("host3"), "{line}: {told:?}");
    }
}
