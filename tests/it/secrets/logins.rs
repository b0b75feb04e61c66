//! Addresses with a login, typed into keys of `spot.yaml` that do not take one.

use std::time::Duration;

use spot_io::policy_source::Branch;
use spot_testkit::ports::free_address;

use crate::fixture::{run, spot};

const VALID: &str = "hosts: { host1: { url: '127.0.0.1:1', certificate_name: pve1.example.org } }
token: { id: 'spot@pve!spot', env: SPOT_TOKEN }
wake_only: ['127.0.0.1:9']
";

/// Checks that `spot check` refuses the fourth `line`, and repeats no part of its password.
fn assert_refused_unquoted(line: &str) {
    let directory = tempfile::tempdir().expect("a directory");
    let file = directory.path().join("spot.yaml");
    std::fs::write(&file, format!("{VALID}{line}\n")).expect("written");

    let (code, said) = run(spot().arg("check").arg(&file));

    assert!(code != 0 && said.contains("spot.yaml:4"), "{line}: {said}");
    assert!(!said.contains("hunter"), "{line}: {said}");
}

#[test]
fn a_repository_with_a_password_is_refused() {
    for address in [
        "https://ada:hunter@git.invalid/home.git",
        "https://ada:hunter/hunter@git.invalid/home.git",
        "https://ada:hunter/@git.invalid/home.git",
        "https://ada:hunter hunter@git.invalid/home.git",
        "HTTPS://ada:hunter@git.invalid/home.git",
        "https://git.invalid/home.git?token=hunter",
        "ssh://ada:hunter/hunter@git.invalid/home.git",
        "hunter@git.invalid/ada/home.git",
        "hunter@git.invalid/ada/home",
    ] {
        for value in ["'X'", "{ folder: 'X' }", "{ git: 'X' }", "{ git: /srv/git, path: 'X' }"] {
            assert_refused_unquoted(&format!("policies: {}", value.replace('X', address)));
        }
    }
}

fn branch_at(address: &str) -> Branch {
    Branch::new(address, "main", "policies", Duration::from_mins(2)).expect(address)
}

#[test]
fn a_valid_address_that_may_contain_a_password_is_masked() {
    for address in [
        "https://ada.lovelace:1815/hunter@git.invalid/home.git",
        "https://hunter/hunter@git.invalid/home.git",
        "ada:hunter/hunter@git.invalid:home.git",
        "ada@example.org:hunter/hunter@git.invalid/home.git",
        "ada@example.org:hunter@git.invalid/home.git",
        "ada@example.org:hunter/@git.invalid/home.git",
        "https://hunter.hunter/hunter@git.invalid/home.git",
        "https://ada.hunter:1815/@git.invalid/home.git",
    ] {
        let branch = branch_at(address);
        let shown = format!("{branch} {branch:?}");
        assert!(shown.contains("of …@git.invalid") && !shown.contains("hunter"), "{shown}");

        for value in ["'X'", "{ folder: 'X' }", "{ git: /srv/git, path: 'X' }"] {
            assert_refused_unquoted(&format!("policies: {}", value.replace('X', address)));
        }
    }
}

#[tokio::test]
async fn an_error_of_git_repeats_no_part_of_a_possible_login() {
    let server = free_address();
    for scheme in ["http", "https", "ssh", "git"] {
        let branch = branch_at(&format!("{scheme}://{server}/hunter@git.invalid/home.git"));

        let said = branch.check_remote().await.expect_err("nothing listens").describe();

        assert!(scheme != "http" || said.contains("…@git.invalid/home.git"), "{said}");
        for part in ["hunter", &server.ip().to_string(), &server.port().to_string()] {
            assert!(!said.contains(part), "{said}");
        }
    }
}

#[test]
fn an_at_sign_that_ends_no_login_is_accepted() {
    for address in [
        "git@git.invalid:ada/home.git",
        "ada@example.org@git.invalid:home.git",
        "git@git.invalid:ada/home@2.git",
        "git@git.invalid:volume/@git/home.git",
        "git@git.invalid:/home/ada@example.org/home.git",
        "ssh://git@git.invalid/volume/@git/home.git",
        "git@git.invalid:ada@example.org/h.git",
        "https://git.invalid/~ada@example.org/home.git",
        "http://nas:3000/@ada/home.git",
        "https://git.invalid/%40ada/home.git",
        "/srv/ada@example.org/home.git",
    ] {
        for path in ["@home/policies", "ada@example.org/policies", "policies@2"] {
            let branch = Branch::new(address, "release@1.2", path, Duration::from_mins(2));
            assert!(branch.is_ok(), "{address} {path}: {branch:?}");
        }
    }
}

#[test]
fn no_other_key_repeats_a_login() {
    for line in [
        "state: 'X'",
        "here: 'X'",
        "mode: 'X'",
        "dead_man: 'X'",
        "policies: { git: /srv/git, known_hosts: 'X' }",
        "policies: { git: /srv/git, branch: 'X' }",
        "home_assistant: { broker: 'X' }",
        "page: { listen: '127.0.0.1:8010', url: 'X' }",
        "signals: { ups: { nut: 'X' } }",
        "machines: { backup: { pbs: 'X' } }",
        "notices: [{ mail: { server: 'X', from: a@example.org, to: b@example.org } }]",
    ] {
        assert_refused_unquoted(&line.replace('X', "https://ada:hunter/hunter@server.invalid"));
    }
    assert_refused_unquoted(&format!("mode: 'https://{}@server.invalid'", "hunter".repeat(20)));
}
