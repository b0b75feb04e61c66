//! The commands of `docs/git.md` lead from an empty repository on the host to a push that takes
//! effect.

use std::fs;

use spot_testkit::running::Running;

use super::blocks_of;
use crate::fixture::{Home, PROGRAM, run};

const WORLD: &str = "
hosts:
  - { name: host1, votes: 3, always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02', state: off }
tokens:
  - { id: 'root@pam!full', secret: '11111111-2222-3333-4444-555555555555' }
";
const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02' }
policies:
  - { name: evenings, hosts: [host2], run: [{ from: '17:00', to: '22:00' }] }
";
/// Stands in for what needs root, systemd or a person at a terminal.
const FUNCTIONS: &str = r#"
apt() { :; }
spot() {
    if [ "$1" = edit ]; then
        VISUAL="sed -i s/22:00/23:30/" script -qefc "'$SPOT' --config ~/spot.yaml --yes $*" /dev/null
    else
        "$SPOT" --config "$HOME/spot.yaml" "$@"
    fi
}
systemctl() { [ "$*" = "reload spot" ] && spot reload; }
"#;
/// The service runs as `spot`, and the repository belongs to root. With this variable, git treats
/// every repository as another user's.
const GIT_OF_ANOTHER_USER: &str = "#!/bin/sh
PATH=${PATH#*:} GIT_TEST_ASSUME_DIFFERENT_OWNER=1 exec git \"$@\"
";

/// The blocks below a heading of the page, with the paths of this home.
fn blocks(home: &Home, heading: &str, language: &str) -> Vec<String> {
    let root = home.folder.path().display().to_string();
    blocks_of("docs/git.md", heading, language)
        .into_iter()
        .map(|block| block.replace("/srv/", &format!("{root}/srv/")).replace("/etc/spot", &root))
        .collect()
}

fn shell(home: &Home, commands: &str) -> String {
    let mut shell = home.program("bash");
    shell.env("HOME", home.folder.path()).env("SPOT", PROGRAM);
    for variable in ["XDG_CONFIG_HOME", "GIT_CONFIG_GLOBAL", "GIT_DIR"] {
        shell.env_remove(variable);
    }

    let (code, said) = run(shell.args(["-ec", &format!("{FUNCTIONS}{commands}")]));
    assert_eq!(code, 0, "{commands}{said}");
    said
}

#[test]
fn a_push_to_a_repository_on_the_host_takes_effect() {
    let home = Home::at_speed(WORLD, POLICY, 1);
    home.write_with_mode("bin/git", GIT_OF_ANOTHER_USER, 0o755);
    let path = std::env::var_os("PATH").expect("a search path");
    let path = format!("{}:{}", home.path("bin").display(), path.display());
    let mut service = home.command(&["run"]);
    let mut service = Running::start(service.env("PATH", path).env("HOME", home.path("state")));
    service.says("host1 is ready");

    shell(&home, &blocks(&home, "Policies in git", "sh").concat());
    let section = "A repository on the host";
    let [create, reload] = &blocks(&home, section, "sh")[..] else { panic!("two blocks") };
    shell(&home, create);
    let source = blocks(&home, section, "yaml").concat();
    home.configure(|config| config.replace("policies: policies\n", &source));
    shell(&home, reload);
    service.says("(\"Add the policy from spot setup\" by Your Name)");

    fs::remove_dir_all(home.path("policies")).expect("removed");
    let said = shell(&home, &blocks(&home, "Changing a policy", "sh").concat());
    assert!(said.contains("host2 is scheduled for"), "{said}");
    let line = service.says("\"Longer evenings\" by Your Name");
    assert!(line.contains("it changes") && line.contains("evenings"), "{line}");

    home.write("spot-policies/policies/home.yaml", &format!("{POLICY}holidays: [12-24]\n"));
    shell(&home, "cd ~/spot-policies; git commit -am Holidays; git push origin HEAD:main");
    // The second reload finds no new commit.
    for _ in 0..2 {
        let said = shell(&home, "spot reload || echo exit code $?");
        assert!(said.contains("was refused") && said.contains("\"Holidays\" by"), "{said}");
        assert!(said.contains("exit code 1"), "{said}");
    }

    shell(&home, "cd ~/spot-policies; git revert --no-edit HEAD; git push origin HEAD:main");
    let said = shell(&home, "spot reload");
    assert!(!said.contains("refused"), "{said}");
}

#[test]
fn the_advice_names_the_policy_file_that_the_repository_has() {
    let home = Home::at_speed(WORLD, POLICY, 1);
    shell(&home, &blocks(&home, "Policies in git", "sh").concat());
    let section = "A repository on the host";
    shell(&home, &blocks(&home, section, "sh")[0]);
    shell(&home, "git -C ~/spot-policies mv policies/home.yaml policies/lab.yaml");
    shell(&home, "cd ~/spot-policies; git commit -m Rename; git push origin HEAD:main");

    let source = blocks(&home, section, "yaml").concat();
    home.configure(|config| config.replace("policies: policies\n", &source));
    let mut service = Running::start(&mut home.command(&["run"]));
    service.says("\"Rename\" by Your Name");

    let (code, said) = home.run(&["advise", "--yes", "--write"]);
    assert!(code != 0 && said.contains("--write policies/lab.yaml`"), "{said}");
}
