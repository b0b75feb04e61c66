//! The rights that `deploy/rights.sh` grants are sufficient for a whole day, and all of them are
//! needed.
//!
//! The simulated cluster grants the token exactly the table in `cluster::rights`. With all of these
//! rights, a day with many wakes, migrations, hibernations and power-offs passes without a message
//! about rights. Then each right is removed in turn. Every time `spot` must name the right, the
//! path and the line that grants it, and no further harm may follow.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::Duration;

use libtest_mimic::{Arguments, Failed, Trial};
use serde_json::{Value, json};
use spot_model::rights::RightsScope;
use spot_model::{Here, Mode};
use spot_sim::World;
use spot_testkit::home::Played;
use spot_testkit::sample;
use spot_testkit::{home, story};

const DAY: Duration = Duration::from_secs(24 * 3600);
/// Includes wakes, migrations, hibernation and a power-off: long enough to notice any missing
/// right.
const MORNING: Duration = Duration::from_secs(4 * 3600 + 1800);
const TOKEN: &str = "spot@pve!spot";

/// Path → privileges, as in PVE.
type Granted = BTreeMap<String, BTreeSet<String>>;

fn main() {
    let arguments = Arguments::from_args();
    let mut trials = vec![
        Trial::test("what is granted is enough for a day", enough_for_a_day),
        Trial::test("the command grants what the table says", the_command_grants_the_table),
        Trial::test("the script does what the command prints", the_script_does_what_is_printed),
        Trial::test("a read-only token sees all and changes nothing", a_read_only_token),
        Trial::test("a low host is never powered off, by PVE itself", a_low_host_is_refused),
        Trial::test("an entry that hides a guest keeps its host on", an_entry_that_hides_a_guest),
    ];
    for (path, privileges) in granted() {
        for privilege in privileges {
            let path = path.clone();
            let name = format!("without {privilege} on {path}");
            trials.push(Trial::test(name, move || without(&path, &privilege)));
        }
    }

    let trials = sample::of(&arguments, trials, |_, name| !name.starts_with("without "));
    libtest_mimic::run(&arguments, trials).exit();
}

fn home() -> RightsScope {
    RightsScope {
        sleepers: vec!["host2".into(), "host3".into()],
        always_on: vec!["host1".into()],
        states: Some(vec!["nas".into()]),
    }
}

fn granted() -> Granted {
    let mut granted = Granted::new();
    for (path, role) in home().grants() {
        let names = role.privileges.iter().map(|(name, _)| (*name).to_owned());
        granted.entry(path).or_default().extend(names);
    }
    granted
}

fn file(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/rights").join(name)
}

/// A day with a token that has exactly these rights.
fn day(granted: &Granted) -> Result<Played, Failed> {
    played(granted, DAY)
}

fn played(granted: &Granted, lasts: Duration) -> Result<Played, Failed> {
    let text = std::fs::read_to_string(file("world.yaml"))?;
    let mut world: Value = story::shaped(serde_yaml::from_str(&text)?);
    world["tokens"] = json!([{ "id": TOKEN, "secret": "s3cret", "rights": { "by": granted } }]);
    let world = World::read(&serde_yaml::to_string(&world)?)?;
    let policy = story::policy(&file("policy.yaml"));

    Ok(home::play(
        home::Home {
            name: "rights".into(),
            world,
            policies: [("policy.yaml".to_owned(), policy)].into(),
            mode: Mode::Act,
            here: Here::Host("host1".into()),
            on_disk: false,
            lasts,
            events: Vec::new(),
            faults: None,
        },
        None,
    ))
}

fn ensure(fact: bool, otherwise: impl FnOnce() -> String) -> Result<(), Failed> {
    if fact { Ok(()) } else { Err(otherwise().into()) }
}

fn enough_for_a_day() -> Result<(), Failed> {
    let played = day(&granted())?;

    played.kept_its_promises()?;
    let log = played.log();
    ensure(!log.contains("lacks"), || log.clone())?;

    let tally = &played.tally;
    let done = [
        tally.wakes,
        tally.power_offs,
        tally.migrations,
        tally.restarts,
        tally.hibernations,
        tally.shutdowns,
    ];
    ensure(done.iter().all(|many| *many > 0), || format!("{done:?}\n{log}"))?;
    ensure(log.contains("host1 as relay"), || log.clone())
}

/// Checks that `spot` names the missing right, the path and the line, and breaks no safety rule.
fn without(path: &str, privilege: &str) -> Result<(), Failed> {
    let mut less = granted();
    if let Some(privileges) = less.get_mut(path) {
        privileges.remove(privilege);
    }

    let played = played(&less, MORNING)?;
    played.kept_its_promises()?;

    let told = played.holds().into_iter().find(|(sentence, _)| {
        sentence.contains(&format!("lacks {privilege} on ")) || sentence.contains(privilege)
    });
    let Some((sentence, remedy)) = told else {
        return Err(format!("{:?}\n{}", played.holds(), played.log()).into());
    };

    // A right granted at the top is reported at the path that needs it.
    let named = match (path, privilege) {
        ("/", "Datastore.Audit") => "/storage",
        ("/", "Pool.Audit") => "/pool",
        _ => path,
    };
    ensure(sentence.contains(&format!("{privilege} on {named}")), || sentence.clone())?;

    let whole = format!("{sentence}: {remedy}");
    for part in [format!("pveum acl modify {named} --roles Spot"), format!("--tokens '{TOKEN}'")] {
        ensure(whole.contains(&part), || whole.clone())?;
    }
    let line = format!("--append --privs {privilege}");
    ensure(whole.contains(&line), || whole.clone())
}

fn a_low_host_is_refused() -> Result<(), Failed> {
    let text = std::fs::read_to_string(file("world.yaml"))?;
    let mut world: Value = story::shaped(serde_yaml::from_str(&text)?);
    let granted = granted();
    world["tokens"] = json!([{ "id": TOKEN, "secret": "s3cret", "rights": { "by": granted } }]);
    let mut world = World::read(&serde_yaml::to_string(&world)?)?;

    let mut ask = |node: &str| {
        let request = spot_sim::ApiRequest {
            method: "POST".into(),
            path: format!("/nodes/{node}/status"),
            query: Vec::new(),
            form: vec![("command".into(), "shutdown".into())],
            authorization: Some(format!("PVEAPIToken={TOKEN}=s3cret")),
        };
        spot_sim::answer(&mut world, &node.into(), &request).status
    };
    ensure(ask("host1") == 403, || "host1 may be powered off".into())
}

/// Even in `mode: act`, with exactly the rights that `spot rights --read-only` prints.
fn a_read_only_token() -> Result<(), Failed> {
    let printed = rights(&["--read-only"])?;
    let lines: Vec<Vec<&str>> = printed.lines().map(|line| line.split(' ').collect()).collect();
    let mut looks = Granted::new();
    for line in &lines {
        if let ["pveum", "acl", "modify", path, "--roles", role, "--tokens", _] = line[..] {
            let added = lines.iter().find(|line| line[1..4] == ["role", "add", role]);
            let privileges = added.ok_or("a role that is not added")?[5].split(',');
            looks.entry(path.into()).or_default().extend(privileges.map(str::to_owned));
        }
    }

    let played = played(&looks, MORNING)?;

    played.kept_its_promises()?;
    let tally = &played.tally;
    let done =
        [tally.power_offs, tally.migrations, tally.restarts, tally.hibernations, tally.shutdowns];
    ensure(done == [0; 5], || format!("{done:?}\n{}", played.log()))?;
    let blind = played.holds().into_iter().find(|(sentence, _)| sentence.contains(".Audit on "));
    ensure(blind.is_none(), || format!("{blind:?}"))
}

/// `/vms/301` has its own entry without `VM.Audit`, and guest 301 runs on host3.
fn an_entry_that_hides_a_guest() -> Result<(), Failed> {
    let mut hidden = granted();
    hidden.insert("/vms/301".into(), ["VM.PowerMgmt".to_owned()].into());

    let played = played(&hidden, MORNING)?;

    played.kept_its_promises()?;
    let power_off = spot_model::request::Request::PowerOff { host: "host3".into() }.to_string();
    ensure(played.asked.iter().all(|asked| asked.words != power_off), || played.log())?;
    let told = played.holds().into_iter().any(|(sentence, remedy)| {
        sentence.contains("lacks VM.Audit on /vms/301")
            && remedy.contains("pveum acl modify /vms/301 ")
    });
    ensure(told, || format!("{:?}", played.holds()))
}

/// `spot rights` prints one `role add` for each role and two `acl modify` for each grant.
fn the_command_grants_the_table() -> Result<(), Failed> {
    let printed = rights(&["--hibernate", "nas", "host2", "host3"])?;
    let printed: BTreeSet<&str> = printed.lines().collect();

    let mut expected: BTreeSet<String> = BTreeSet::from([
        "pveum user add spot@pve".to_owned(),
        "pveum user token add spot@pve spot --privsep 1".to_owned(),
    ]);
    for (path, role) in home().grants() {
        expected.insert(format!("pveum role add {} --privs {}", role.name, role.list()));
        for who in ["--users 'spot@pve'", "--tokens 'spot@pve!spot'"] {
            expected.insert(format!("pveum acl modify {path} --roles {} {who}", role.name));
        }
    }

    let expected: BTreeSet<&str> = expected.iter().map(String::as_str).collect();
    ensure(printed == expected, || format!("{printed:#?}\n{expected:#?}"))
}

fn rights(words: &[&str]) -> Result<String, Failed> {
    let output = std::process::Command::new(env!("CARGO_BIN_EXE_spot"))
        .arg("rights")
        .args(words)
        .output()?;
    ensure(output.status.success(), || String::from_utf8_lossy(&output.stderr).into_owned())?;
    Ok(String::from_utf8(output.stdout)?)
}

/// With a `pveum` that records its calls and has no existing accounts, the script makes exactly the
/// calls that `spot rights` prints. For an account of another person it makes none.
fn the_script_does_what_is_printed() -> Result<(), Failed> {
    use std::os::unix::fs::PermissionsExt;

    let folder = tempfile::tempdir()?;
    let pveum = folder.path().join("pveum");
    let text = "#!/bin/sh\ncase \"$*\" in\n\
                'user permissions ada@pve '*) echo '{\"/\":{\"VM.Allocate\":1}}' ;;\n\
                'user permissions '*) echo '{}' ;;\n\
                'role modify '*) exit 255 ;;\n\
                *) echo \"pveum $*\" >>asked ;;\nesac\n";
    std::fs::write(&pveum, text)?;
    std::fs::set_permissions(&pveum, std::fs::Permissions::from_mode(0o755))?;

    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("deploy/rights.sh");
    let run = |more: &[&str]| {
        std::process::Command::new("sh")
            .arg(&script)
            .args(more)
            .args(["--hibernate", "nas", "host2", "host3"])
            .current_dir(folder.path())
            .env("PATH", format!("{}:/usr/bin:/bin", folder.path().display()))
            .output()
    };

    let refused = run(&["--user", "ada@pve"])?;
    let said = String::from_utf8_lossy(&refused.stderr).into_owned();
    ensure(refused.status.code() == Some(2) && said.contains("a person's account"), || said)?;
    ensure(!folder.path().join("asked").exists(), || "a command was sent in her name".into())?;

    ensure(run(&[])?.status.success(), || "the script failed".into())?;
    let asked = std::fs::read_to_string(folder.path().join("asked"))?;
    let printed = rights(&["--hibernate", "nas", "host2", "host3"])?.replace('\'', "");
    ensure(asked == printed, || format!("{asked}\n{printed}"))
}
