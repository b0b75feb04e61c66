//! `spot edit` at a terminal, with shell commands in place of an editor.

mod changes;
mod leftovers;
mod permissions;

use std::fs;
use std::net::TcpListener;
use std::os::unix::fs::{MetadataExt, PermissionsExt, chown, symlink};
use std::path::{Path, PathBuf};

use nix::unistd::geteuid;
use serde_json::Value;
use spot_testkit::running::Running;
use tempfile::TempDir;

use super::{Home, POLICY, WORLD};
use crate::fixture::{PROGRAM, run, spot};
use crate::init::Talking;

const FILE: &str = "policies/home.yaml";
const LATER: &str = "sed -i 's/0 20 /0 21 /'";
const TYPO: &str = "sed -i 's/tier: high/tier: hihg/'";
const SAVE: &str = "(e edits again) [y/n]";
const AGAIN: &str = "Edit it again? [Y/n]";
const CTRL_C: &str = "\x03";

/// A directory with a policy, but without `spot.yaml` or a service.
struct Desk(TempDir);

impl Desk {
    fn new() -> Desk {
        let desk = Desk(TempDir::new().expect("a directory"));
        fs::create_dir(desk.path("policies")).expect("created");
        desk.write(FILE, POLICY);
        desk
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.path(name), text).expect(name);
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).expect(name)
    }

    fn names_in(&self, directory: &str) -> Vec<String> {
        let mut names: Vec<_> = fs::read_dir(self.path(directory))
            .expect(directory)
            .map(|entry| entry.expect("an entry").file_name().display().to_string())
            .collect();
        names.sort();
        names
    }

    fn edit(&self, editor: &str, arguments: &str) -> Talking {
        at_terminal(&self.0, editor, &format!("exec \"$SPOT\" edit {arguments}"))
    }
}

/// Runs a line of shell in `directory`, whose `tmp` gets the drafts.
fn at_terminal(directory: &TempDir, editor: &str, line: &str) -> Talking {
    let drafts = directory.path().join("tmp");
    fs::create_dir_all(&drafts).expect("created");

    let mut script = std::process::Command::new("script");
    script.current_dir(directory.path()).env_remove("SPOT_URL").env("TMPDIR", drafts);
    script.envs([("SPOT", PROGRAM), ("VISUAL", editor), ("EDITOR", "false"), ("SHELL", "/bin/sh")]);
    script.envs([("TERM", "xterm"), ("NO_COLOR", "1"), ("TZ", "UTC"), ("COLUMNS", "1000")]);
    Talking::start(script.args(["-qefc", &format!("stty cols 1000; {line}"), "/dev/null"]))
}

/// Answers one question, and waits for the end.
fn answered(mut talk: Talking, question: &str, answer: &str) -> (i32, String) {
    talk.says(question);
    talk.answer(answer);
    talk.ends()
}

/// The text in the file that the output names.
fn kept_text(said: &str) -> String {
    let (_, rest) = said.split_once("Your text is kept in ").expect(said);
    fs::read_to_string(rest.lines().next().expect(said).trim()).expect(said)
}

#[test]
fn the_new_hours_are_in_force_when_the_command_returns() {
    // host2 is on from 04:00 to 12:00, and the service starts at 05:00.
    let home = Home::of(WORLD, &POLICY.replace("'0 20 * * *', for: 1h", "'04:00', for: 8h"));
    let mut service = home.service();
    service.says("host2 is ready");
    home.configure(|config| config.replace("mode: act", "mode: dry-run"));

    // While the question stands, the file is as it was.
    let mut talk = at_terminal(&home.folder, "sed -i s/04:00/15:00/", "exec \"$SPOT\" edit");
    talk.says("host2 is on now for \"office-hours\", and loses that window");
    talk.says(SAVE);
    assert!(home.read(FILE).contains("04:00"));
    talk.answer("y");
    let (code, said) = talk.ends();

    assert!(code == 0 && said.contains("The new policy is in force."), "{said}");
    assert!(!said.contains("no open window"), "the loss is listed once: {said}");
    let agenda = home.json(&["agenda", "--json"]);
    assert_eq!(agenda["windows"][0]["opens"], "2026-11-23T15:00:00Z", "{agenda:#}");
    assert_eq!(home.json(&["status", "--json"])["mode"], "act", "spot.yaml was not loaded");
}

#[test]
fn a_host_that_is_on_for_a_condition_is_named_if_that_changes() {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let address = listener.local_addr().expect("its address");
    let policy = POLICY.replace("run: [{ from: '0 20 * * *', for: 1h }]", "when: 'tv = open'");
    let mut home = Home::of(WORLD, &policy);
    home.add_config(&format!("signals: {{ tv: {{ port: '{address}' }} }}\n"));
    let mut service = home.service();
    service.says("host2 is ready");

    let talk = at_terminal(&home.folder, "sed -i s/open/closed/", "exec \"$SPOT\" edit");
    let (_, said) = answered(talk, SAVE, "n");

    assert!(said.contains("host2 is on now, and may lose its window: tv is open"), "{said}");
    assert!(!said.contains("host3 is on now"), "{said}");
}

#[test]
fn a_directory_that_the_service_does_not_read_is_only_saved() {
    let home = Home::new();
    let _service = home.service();
    home.write("clone/home.yaml", POLICY);
    // The service has not loaded this.
    home.configure(|config| config.replace("policies: policies", "policies: clone"));

    let talk = at_terminal(&home.folder, LATER, "exec \"$SPOT\" edit clone");
    let (code, said) = answered(talk, SAVE, "y");

    assert!(code == 0 && said.contains("Saved ") && !said.contains("in force"), "{said}");
    let in_use = format!("does not read this file, but {}", home.path("policies").display());
    assert!(said.contains(&in_use), "{said}");
}

#[test]
fn beside_a_spot_yaml_that_names_git_only_a_clone_is_edited() {
    let home = Home::new();
    let git = "policies: { git: /srv/home.git, branch: live }";
    home.configure(|config| config.replace("policies: policies", git));
    let edit = || at_terminal(&home.folder, LATER, "exec \"$SPOT\" edit");

    let (code, said) = edit().ends();
    assert!(code == 1 && said.contains("branch live of /srv/home.git"), "{said}");

    fs::create_dir(home.path(".git")).expect("created");
    let (code, said) = answered(edit(), SAVE, "y");
    assert!(code == 0 && home.read(FILE).contains("0 21 "), "{said}");
}

#[test]
fn the_file_behind_a_link_is_replaced_with_its_owner_and_mode() {
    let desk = Desk::new();
    fs::create_dir(desk.path("real")).expect("created");
    let real = desk.path("real/policy.yaml");
    fs::rename(desk.path(FILE), &real).expect("moved");
    symlink(&real, desk.path(FILE)).expect("linked");
    fs::set_permissions(&real, fs::Permissions::from_mode(0o640)).expect("set");
    if geteuid().is_root() {
        chown(&real, Some(1234), Some(5678)).expect("root may");
    }
    let access =
        || real.metadata().map(|file| (file.uid(), file.gid(), file.mode())).expect("read");
    let before = access();

    let line = "SPOT_URL=http://127.0.0.1:1 exec \"$SPOT\" edit policies";
    let editor = format!("stat -c 'draft %a' \"$(dirname \"$1\")\"; {LATER}");
    let (code, said) = answered(at_terminal(&desk.0, &editor, line), SAVE, "y");

    assert!(code == 0 && said.contains("host2") && said.contains("draft 700"), "{said}");
    assert_eq!(desk.read("real/policy.yaml"), POLICY.replace("0 20 ", "0 21 "));
    assert!(desk.path(FILE).is_symlink());
    assert_eq!(access(), before);
    assert_eq!(desk.names_in("real"), ["policy.yaml"]);
    assert_eq!(desk.names_in("tmp"), [""; 0]);
}

#[test]
fn an_error_is_fixed_in_a_second_round() {
    let editor = "sed -i -e 's/hihg/medium/' -e 's/tier: high/tier: hihg/'";

    for answer in ["", "e"] {
        let desk = Desk::new();
        let mut talk = desk.edit(editor, "");
        talk.says("policies/home.yaml:6:");
        talk.says(AGAIN);
        talk.answer(answer);
        let (code, said) = answered(talk, SAVE, "y");

        assert_eq!(code, 0, "{said}");
        assert_eq!(desk.read(FILE), POLICY.replace("tier: high", "tier: medium"));
    }
}

#[test]
fn a_text_that_is_not_saved_is_kept() {
    for (editor, question, answer, kept) in [
        (TYPO, AGAIN, "n", "hihg"),
        (LATER, SAVE, "n", "0 21 "),
        (LATER, SAVE, CTRL_C, "0 21 "),
        // Ctrl-C while the editor runs. It shows the text itself, because the shell before it would
        // swallow the signal.
        (&format!("{LATER} \"$1\"; exec cat \"$1\" - "), "0 21 ", CTRL_C, "0 21 "),
    ] {
        let desk = Desk::new();

        let (code, said) = answered(desk.edit(editor, "policies"), question, answer);

        assert!(code == 1 && said.contains("Nothing was saved"), "{said}");
        assert!(kept_text(&said).contains(kept), "{said}");
        assert_eq!(desk.read(FILE), POLICY);
    }
}

#[test]
fn the_rescue_copy_of_an_editor_that_fails_is_kept() {
    let desk = Desk::new();
    desk.write("editor", "echo rescued >\"$1.save\"; echo editing; read -r _; exit 1");

    let (code, said) = answered(desk.edit("sh editor", "policies"), "editing", "");

    assert_eq!(code, 1, "{said}");
    let (_, rest) = said.split_once("its own files in ").expect(&said);
    let directory = Path::new(rest.lines().next().expect("a path").trim());
    let name = Path::new(FILE).file_name().expect("a name").display();
    let rescued = fs::read_to_string(directory.join(format!("{name}.save")));
    assert_eq!(rescued.expect("it is still there"), "rescued\n");
}

#[test]
fn a_text_that_was_saved_under_another_name_is_kept() {
    let desk = Desk::new();
    desk.write("editor", "echo mine >\"$(dirname \"$1\")/other.yaml\"");

    let (code, said) = desk.edit("sh editor", "policies").ends();

    assert!(code == 0 && said.contains("is unchanged"), "{said}");
    let (_, rest) = said.split_once("its own files in ").expect(&said);
    let directory = Path::new(rest.lines().next().expect("a path").trim());
    assert_eq!(fs::read_to_string(directory.join("other.yaml")).expect("it is kept"), "mine\n");
}

#[test]
fn an_editor_that_handles_ctrl_c_goes_on() {
    let desk = Desk::new();
    let wait_for_key = "trap 'pressed=1' INT; echo editing; until [ $pressed ]; do read -r _; done";
    desk.write("editor", &format!("{wait_for_key}; {LATER} \"$1\""));

    let mut talk = desk.edit("sh editor", "policies");
    talk.says("editing");
    talk.answer(CTRL_C);
    let (code, said) = answered(talk, SAVE, "y");

    assert!(code == 0 && desk.read(FILE).contains("0 21 "), "{said}");
}

#[test]
fn an_unchanged_text_saves_nothing() {
    let desk = Desk::new();
    let inode = || desk.path(FILE).metadata().expect("it exists").ino();
    let before = inode();

    let (code, said) = desk.edit("touch", "policies").ends();

    assert!(code == 0 && said.contains("is unchanged"), "{said}");
    assert_eq!(inode(), before);
    assert_eq!(desk.names_in("tmp"), [""; 0]);
}

#[test]
fn a_file_that_changes_during_the_question_is_not_overwritten() {
    let desk = Desk::new();
    let other = format!("{POLICY}# By somebody else.\n");

    let mut talk = desk.edit(LATER, "policies");
    talk.says(SAVE);
    desk.write(FILE, &other);
    talk.answer("y");
    let (code, said) = talk.ends();

    assert!(code == 1 && said.contains("has changed while you were editing"), "{said}");
    assert_eq!(desk.read(FILE), other);
    assert!(kept_text(&said).contains("0 21 "));
    assert_eq!(desk.names_in("policies"), ["home.yaml"]);
}

#[test]
fn another_file_that_changes_during_the_question_is_checked_too() {
    let schedule = "policies: [{ name: late, hosts: [HOST], run: [{ from: '22:00', for: 1h }] }]\n";
    for (host, is_saved) in [("host2", true), ("host3", false)] {
        let desk = Desk::new();

        let mut talk = desk.edit("sed -i s/host3/host4/g", FILE);
        talk.says(SAVE);
        desk.write("policies/late.yaml", &schedule.replace("HOST", host));
        talk.answer("y");
        let (code, said) = talk.ends();

        assert_eq!((code == 0, desk.read(FILE) != POLICY), (is_saved, is_saved), "{said}");
        assert!(is_saved || said.contains("late.yaml:1:") && kept_text(&said).contains("host4"));
    }
}

#[test]
fn a_full_disk_loses_neither_the_policy_nor_the_new_text() {
    let desk = Desk::new();
    let long = format!("{POLICY}{}", "# A comment.\n".repeat(500));
    desk.write("long", &long);

    // Only the old text fits the limit, and moving a file writes nothing.
    let line = "ulimit -f 2; exec \"$SPOT\" edit policies";
    let (code, said) = answered(at_terminal(&desk.0, "mv long", line), SAVE, "y");

    assert!(code == 1 && said.contains("cannot replace policies/home.yaml"), "{said}");
    assert_eq!(desk.read(FILE), POLICY);
    assert_eq!(kept_text(&said), long);
    assert_eq!(desk.names_in("policies"), ["home.yaml"]);
}

#[test]
fn one_of_several_files_is_picked_and_checked_with_the_others() {
    let desk = Desk::new();
    let schedule =
        "policies: [{ name: late, hosts: [host3], run: [{ from: '22:00', for: 1h }] }]\n";
    desk.write("policies/late.yaml", schedule);

    let mut talk = desk.edit("sed -i s/1h/2h/", "policies");
    talk.says("2. late.yaml");
    talk.answer("2");
    let (code, said) = answered(talk, SAVE, "y");
    assert!(code == 0 && desk.read("policies/late.yaml").contains("2h"), "{said}");

    // The file is valid by itself without host3, but the other one needs that host.
    let (code, said) = answered(desk.edit("sed -i s/host3/host4/g", FILE), AGAIN, "n");
    assert!(code == 1 && said.contains("late.yaml:1:"), "{said}");
}

#[test]
fn a_policy_with_errors_in_two_files_is_fixed_one_file_at_a_time() {
    let desk = Desk::new();
    desk.write(FILE, &POLICY.replace("lease:", "laese:"));
    desk.write("policies/more.yaml", "quorum: { sprae: 0 }\n");

    let fix = "sed -i -e s/laese/lease/ -e s/sprae/spare/";
    let (code, said) = answered(desk.edit(fix, "policies/more.yaml"), SAVE, "y");
    assert!(code == 0 && desk.read("policies/more.yaml").contains("spare"), "{said}");

    let (code, said) = answered(desk.edit(fix, FILE), SAVE, "y");
    assert!(code == 0 && said.contains("no changes can be listed"), "{said}");
    assert_eq!(desk.read(FILE), POLICY);
}

#[test]
fn no_editor_opens_if_nothing_could_be_saved() {
    let desk = Desk::new();
    let editor = "touch opened; :";
    let spot_yaml = "hosts: { host1: { url: 'https://127.0.0.1:1', pins: PIN } }
token: { id: 'spot@pve!spot', env: SPOT_TOKEN }
socket: spot.sock
policies: { git: /srv/home.git, branch: live }\n";
    desk.write("git.yaml", &spot_yaml.replace("PIN", &format!("'{}'", ["00"; 32].join(":"))));
    fs::set_permissions(desk.path("policies"), fs::Permissions::from_mode(0o555)).expect("set");
    let unprivileged =
        if geteuid().is_root() { "setpriv --bounding-set -dac_override" } else { "" };

    for (line, expected_code, words) in [
        ("\"$SPOT\" edit policies </dev/null", 1, "needs a terminal"),
        (&format!("{unprivileged} \"$SPOT\" edit policies"), 1, "no permission to replace"),
        ("\"$SPOT\" --config git.yaml edit", 1, "branch live of /srv/home.git"),
        ("\"$SPOT\" edit git.yaml", 1, "not a policy"),
        ("\"$SPOT\" edit host2", 2, "run `spot edit` without its name"),
        ("SPOT_URL=http://127.0.0.1:1 \"$SPOT\" edit", 2, "SPOT_URL is set"),
    ] {
        let (code, said) = at_terminal(&desk.0, editor, line).ends();
        assert!(code == expected_code && said.contains(words), "{line}: {code}, {said}");
    }

    assert!(!desk.path("opened").exists());
    fs::set_permissions(desk.path("policies"), fs::Permissions::from_mode(0o755)).expect("set");
}

#[test]
#[ignore = "slow; tests/run cli runs it"]
fn the_demo_follows_the_directory_that_it_prints() {
    let desk = Desk::new();
    let mut demo = spot();
    demo.env("TMPDIR", desk.0.path()).args(["demo", "--page", "127.0.0.1:0"]);
    let mut demo = Running::start(&mut demo);
    let line = demo.says("The page is at ");
    let url = line.split(' ').find(|word| word.starts_with("http://")).expect("an address");
    let command = demo.says(" edit /");

    let talk = at_terminal(&desk.0, "sed -i s/17:00/18:30/", &command);
    let (code, said) = answered(talk, SAVE, "y");
    assert_eq!(code, 0, "{said}");

    demo.says("host2 is scheduled for");
    // The journal has the new policy a moment before the status does; a command waits for both.
    let remote = |args: &[&str]| {
        run(spot().envs([("SPOT_URL", url), ("SPOT_API_TOKEN", "demo")]).args(args)).1
    };
    remote(&["freeze", "host3"]);
    let agenda: Value = serde_json::from_str(&remote(&["agenda", "--json"])).expect("JSON");
    assert!(agenda["windows"].to_string().contains("2026-11-24T17:30:00Z"), "{agenda:#}");
}
