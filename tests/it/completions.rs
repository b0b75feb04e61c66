//! Shell completion: commands, and host names where an option or argument needs one. The real
//! shells complete the command line, as with TAB.

use std::fs;

use crate::fixture::{Home, PROGRAM, run};

/// Only the policy names the other two hosts.
const WORLD: &str = "hosts: [{ name: host1, mac: 'a8:a1:59:00:00:01' }]";

const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02' }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03' }
policies: []
";

/// A home with the completion script for `shell` in `file`. Neither a service nor a host answers.
fn installed(shell: &str, file: &str) -> Home {
    let home = Home::of(WORLD, POLICY);
    home.configure(|config| config.replace(&home.cluster.url("host1"), "https://127.0.0.1:1"));
    let config = home.path("spot.yaml");
    let wrapper = format!("#!/bin/sh\nexec {PROGRAM} --config {} \"$@\"\n", config.display());
    home.write_with_mode("bin/spot", &wrapper, 0o755);

    let (code, script, err) = home.spot(&["completions", shell]);
    assert_eq!(code, 0, "{err}");
    home.write(file, &script);
    home
}

/// The output of a shell.
fn shell(home: &Home, program: &str, arguments: &[&str]) -> String {
    #[expect(clippy::disallowed_methods, reason = "the shell finds its own programs by it")]
    let path = std::env::var("PATH").expect("a path");
    let mut command = home.program(program);
    command.env("PATH", format!("{}:{path}", home.path("bin").display()));
    command.env("HOME", home.folder.path()).env("TERM", "xterm");
    run(command.args(arguments)).1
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
    let home = installed("bash", "spot.bash");
    let complete = |words: &[&str]| {
        let list: Vec<String> = words.iter().map(|word| format!("'{word}'")).collect();
        let last = words.len();
        let before = words.len() - 1;
        let script = format!(
            "source ./spot.bash; COMP_WORDS=(spot {}); COMP_CWORD={last}; \
             _spot spot \"${{COMP_WORDS[{last}]}}\" \"${{COMP_WORDS[{before}]}}\"; \
             printf '%s\\n' \"${{COMPREPLY[@]}}\"",
            list.join(" ")
        );
        shell(&home, "bash", &["--norc", "--noprofile", "-c", &script])
    };

    for words in HOSTS_BELONG {
        let offered = complete(words);
        for host in ["host1", "host2", "host3"] {
            assert!(offered.lines().any(|line| line == host), "{words:?}: {offered}");
        }
    }

    for words in [&["plan", ""][..], &["check", ""]] {
        let offered = complete(words);
        assert!(!offered.contains("host1"), "{words:?}: {offered}");
    }

    let commands = complete(&[""]);
    assert!(commands.contains("freeze") && !commands.contains("host-names"), "{commands}");

    // Without any file there are no completions and no errors.
    fs::remove_file(home.path("spot.yaml")).expect("removed");
    let offered = complete(&["up", "hos"]);
    assert_eq!(offered.trim(), "");
}

#[test]
#[ignore = "needs fish; tests/run installs it"]
fn fish_completes_host_names() {
    let home = installed("fish", "spot.fish");
    for words in HOSTS_BELONG {
        let line = format!("spot {}", words.join(" "));
        let script = format!("source ./spot.fish; complete -C '{line}'");
        let offered = shell(&home, "fish", &["--no-config", "-c", &script]);
        for host in ["host2", "host3"] {
            assert!(offered.lines().any(|line| line.starts_with(host)), "{line}: {offered}");
        }
    }

    let script = "source ./spot.fish; complete -C 'spot plan '";
    let offered = shell(&home, "fish", &["--no-config", "-c", script]);
    assert!(!offered.contains("host1"), "{offered}");
}

#[test]
#[ignore = "needs zsh; tests/run installs it"]
fn zsh_completes_host_names() {
    let home = installed("zsh", "_spot");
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
        let offered = shell(&home, "timeout", &["30", "zsh", "-f", "-c", &script]);
        assert!(offered.contains("host2") && offered.contains("host3"), "{line}: {offered:?}");
    }
}
