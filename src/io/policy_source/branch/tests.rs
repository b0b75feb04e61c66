//! A branch is followed through changes of its repository, and links in it have no effect.
//!
//! All repositories are real ones in temporary folders, used with the real git and without a
//! network.

use std::os::unix::fs::symlink;
use std::process::Command;

use spot_policy::text::LARGEST_POLICY_BYTES;
use tempfile::TempDir;

use super::super::program::GitError;
use super::super::{PolicyOrigin, PolicySource};
use super::mirror::NEWEST;
use super::*;

const GOOD: &str = "hosts: { host1: { tier: low } }\n";
const OTHER: &str = "hosts: { host1: { tier: low } }\nquorum: { spare: 1 }\n";
const BAD: &str = "hosts: { host1: { tier: lwo } }\n";

/// A repository with a working tree beside a state folder.
struct Home {
    folder: TempDir,
    /// The date of the next commit.
    clock: i64,
}

impl Home {
    fn new() -> Home {
        let home = Home { folder: tempfile::tempdir().unwrap(), clock: 1_800_000_000 };
        fs::create_dir(home.work()).unwrap();
        home.git(&["init", "--quiet", "--initial-branch=main"]);
        home
    }

    fn work(&self) -> PathBuf {
        self.folder.path().join("work")
    }

    fn state(&self) -> PathBuf {
        self.folder.path().join("state")
    }

    fn command(&self, program: &str) -> Command {
        let mut command = Command::new(program);
        command.current_dir(self.work());
        for (name, value) in [
            ("GIT_CONFIG_GLOBAL", "/dev/null"),
            ("GIT_AUTHOR_NAME", "Ada"),
            ("GIT_AUTHOR_EMAIL", "ada@example.org"),
            ("GIT_COMMITTER_NAME", "Ada"),
            ("GIT_COMMITTER_EMAIL", "ada@example.org"),
            ("GIT_AUTHOR_DATE", &format!("{} +0000", self.clock)),
            ("GIT_COMMITTER_DATE", &format!("{} +0000", self.clock)),
        ] {
            command.env(name, value);
        }
        command
    }

    fn git(&self, arguments: &[&str]) -> String {
        let output = self.command("git").args(arguments).output().unwrap();
        assert!(
            output.status.success(),
            "{arguments:?}: {}",
            String::from_utf8_lossy(&output.stderr)
        );
        String::from_utf8(output.stdout).unwrap().trim().to_owned()
    }

    fn write(&self, name: &str, text: &str) {
        let place = self.work().join(name);
        fs::create_dir_all(place.parent().unwrap()).unwrap();
        fs::write(place, text).unwrap();
    }

    fn commit_with(&mut self, subject: &str, options: &[&str]) -> String {
        self.clock += 60;
        self.git(&["add", "--all"]);
        let mut arguments = vec!["commit", "--quiet", "--allow-empty", "-m", subject];
        arguments.extend(options);
        self.git(&arguments);
        self.git(&["rev-parse", "HEAD"])
    }

    fn commit(&mut self, subject: &str, text: &str) -> String {
        self.write("policies/home.yaml", text);
        self.commit_with(subject, &[])
    }

    fn branch(&self) -> Branch {
        let url = self.work().display().to_string();
        Branch::new(&url, "main", "policies/", Duration::from_secs(120)).unwrap()
    }

    fn source_of(&self, branch: Branch) -> PolicySource {
        PolicySource::new(&PolicyOrigin::Branch(Box::new(branch)), &self.state())
    }

    fn source(&self) -> PolicySource {
        self.source_of(self.branch())
    }
}

fn block_on<T>(work: impl Future<Output = T>) -> T {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    runtime.block_on(work)
}

fn poll(source: &mut PolicySource) -> Option<SourceUpdate> {
    let news = block_on(source.poll());
    let reach = source.reach().unwrap();
    assert_eq!(reach.trouble, None, "it was reached");
    news
}

fn taken(source: &mut PolicySource) -> (Commit, u32) {
    match poll(source) {
        Some(SourceUpdate::Valid { policy, commit, .. }) => {
            (commit, policy.quorum().spare.unwrap_or(0))
        }
        other => panic!("{other:?}"),
    }
}

fn refused(source: &mut PolicySource) -> String {
    match poll(source) {
        Some(SourceUpdate::Refused { sentence, .. }) => sentence,
        other => panic!("{other:?}"),
    }
}

fn remembered(source: &PolicySource) -> Option<(String, u32)> {
    match source.remembered() {
        Some(SourceUpdate::Remembered { policy, commit }) => {
            Some((commit.id, policy.quorum().spare.unwrap_or(0)))
        }
        None => None,
        other => panic!("{other:?}"),
    }
}

#[test]
fn each_commit_is_reported_once_with_its_author() {
    let mut home = Home::new();
    let id = home.commit("first of all", GOOD);
    let mut source = home.source();
    assert_eq!(remembered(&source), None);

    let (commit, spare) = taken(&mut source);
    assert_eq!((commit.id.as_str(), spare, commit.rewritten), (id.as_str(), 0, false));
    assert_eq!(commit.author.as_deref(), Some("Ada"));
    assert_eq!(commit.subject.as_deref(), Some("first of all"));
    assert_eq!(commit.committed.unwrap().as_second(), home.clock);
    assert_eq!(poll(&mut source), None);

    home.commit("one to spare", OTHER);
    assert_eq!(taken(&mut source).1, 1);
    assert_eq!(source.reach().unwrap().successes, 3);
}

#[test]
fn after_a_bad_commit_the_last_good_one_stays_in_force() {
    let mut home = Home::new();
    let good = home.commit("good", OTHER);
    let mut source = home.source();
    taken(&mut source);

    let bad = home.commit("typo", BAD);
    let told = refused(&mut source);
    let short = &bad[..12];
    assert!(
        told.starts_with(&format!(
            "commit {short} \"typo\" by Ada: policies/home.yaml:1:25: `lwo` is not known here; "
        )),
        "{told}"
    );
    assert_eq!(poll(&mut source), None, "told once");

    let mut source = home.source();
    assert_eq!(remembered(&source), Some((good.clone(), 1)), "with the bad one still the newest");
    refused(&mut source);

    fs::rename(home.work(), home.folder.path().join("away")).unwrap();
    let mut source = home.source();
    assert_eq!(remembered(&source), Some((good.clone(), 1)), "and with the remote gone");
    assert_eq!(block_on(source.poll()), None);
    let trouble = source.reach().unwrap().trouble.clone().unwrap();
    assert!(trouble.contains("cannot be followed"), "{trouble}");
    assert!(trouble.contains("the service cannot see /root"), "{trouble}");

    fs::rename(home.folder.path().join("away"), home.work()).unwrap();
    home.commit("mended", GOOD);
    let (commit, _) = taken(&mut source);
    assert!(!commit.rewritten, "the good one is still part of its history");
    assert_ne!(commit.id, good);
}

#[test]
fn the_last_good_policy_survives_a_lost_mirror() {
    let mut home = Home::new();
    let good = home.commit("good", OTHER);
    taken(&mut home.source());

    let mirror = home.state().join(MIRROR);
    fs::write(mirror.join("HEAD"), "torn").unwrap();
    fs::remove_dir_all(mirror.join("objects")).unwrap();

    let mut source = home.source();
    assert_eq!(remembered(&source), Some((good.clone(), 1)));
    assert_eq!(taken(&mut source).0.id, good, "it is made anew");
}

#[test]
fn a_stale_lock_of_git_is_removed() {
    let mut home = Home::new();
    home.commit("good", GOOD);
    taken(&mut home.source());

    fs::write(home.state().join(MIRROR).join(format!("{NEWEST}.lock")), "").unwrap();
    home.commit("better", OTHER);
    assert_eq!(taken(&mut home.source()).1, 1);
}

#[test]
fn after_failures_the_remote_is_polled_less_often() {
    let home = Home::new();
    let mut source = home.source();
    assert_eq!(source.pause().as_secs(), 120);

    let mut pauses = Vec::new();
    for _ in 0..7 {
        assert_eq!(block_on(source.poll()), None);
        pauses.push(source.pause().as_secs());
    }
    assert_eq!(pauses, [240, 480, 960, 1800, 1800, 1800, 1800]);
    let trouble = source.reach().unwrap().trouble.clone().unwrap();
    assert!(trouble.contains("the repository has no branch `main`"), "{trouble}");
}

#[test]
fn a_rewritten_branch_is_followed() {
    let mut home = Home::new();
    home.commit("first", GOOD);
    let before = home.git(&["rev-parse", "HEAD"]);
    home.commit("second", OTHER);
    let mut source = home.source();
    taken(&mut source);

    home.git(&["reset", "--quiet", "--hard", &before]);
    let (commit, spare) = taken(&mut source);
    assert!(commit.rewritten, "an older one");
    assert_eq!((commit.id, spare), (before, 0));

    home.commit_with("amended", &["--amend"]);
    assert!(taken(&mut source).0.rewritten, "another history");

    home.commit("on top", OTHER);
    assert!(!taken(&mut source).0.rewritten);
}

#[test]
fn special_files_are_refused_with_a_message() {
    let mut home = Home::new();
    home.write("policies/home.yaml", GOOD);
    home.write("secret.yaml", OTHER);
    symlink("../secret.yaml", home.work().join("policies/link.yaml")).unwrap();
    home.commit_with("a link", &[]);
    let mut source = home.source();
    let told = refused(&mut source);
    assert!(told.contains("policies/link.yaml:1:1: this is a symbolic link"), "{told}");

    fs::remove_file(home.work().join("policies/link.yaml")).unwrap();
    let other = home.git(&["rev-parse", "HEAD"]);
    home.git(&["add", "--all"]);
    let entry = format!("160000,{other},policies/sub.yaml");
    home.git(&["update-index", "--add", "--cacheinfo", &entry]);
    home.git(&["commit", "--quiet", "-m", "a submodule"]);
    let told = refused(&mut source);
    assert!(told.contains("policies/sub.yaml:1:1: this is a submodule"), "{told}");

    home.git(&["rm", "--quiet", "--cached", "policies/sub.yaml"]);
    home.write("policies/large.yaml", &"#".repeat(LARGEST_POLICY_BYTES));
    home.commit_with("large", &[]);
    let told = refused(&mut source);
    assert!(told.contains("policies/large.yaml:1:1: the policy was not read"), "{told}");

    fs::remove_file(home.work().join("policies/large.yaml")).unwrap();
    home.write("policies/folder.yaml/deeper", "x");
    home.write("policies/binary.yaml", "a: b\n");
    fs::write(home.work().join("policies/binary.yaml"), b"a: \xff\n").unwrap();
    home.commit_with("deep and binary", &[]);
    let Some(SourceUpdate::Refused { faults, .. }) = poll(&mut source) else { panic!("refused") };
    let told: Vec<String> = faults.iter().map(|f| format!("{}: {}", f.file, f.message)).collect();
    let told = told.join("\n");
    for part in
        ["policies/folder.yaml: this is a directory", "policies/binary.yaml: line 1 is not UTF-8"]
    {
        assert!(told.contains(part), "{part} in {told}");
    }
}

#[test]
fn other_files_of_the_repository_are_ignored() {
    let mut home = Home::new();
    home.write("README.md", "# Mine");
    home.write("other/broken.yaml", "[");
    home.write("policies/.hidden.yaml", "[");
    home.write("policies/notes.txt", "[");
    symlink("/etc/passwd", home.work().join("policies/passwd")).unwrap();
    home.commit("mixed", GOOD);
    taken(&mut home.source());
}

#[test]
fn a_missing_or_empty_folder_is_refused() {
    let mut home = Home::new();
    home.write("README.md", "# Mine");
    home.commit_with("nothing yet", &[]);
    let told = refused(&mut home.source());
    assert!(
        told.contains("policies:1:1: the commit has no such directory; look at `path`"),
        "{told}"
    );

    home.write("policies/README.md", "# Mine");
    home.commit_with("no policy yet", &[]);
    let told = refused(&mut home.source());
    assert!(told.contains("there is no policy file in this directory"), "{told}");
}

#[test]
fn the_path_may_be_the_root_or_a_single_file() {
    let mut home = Home::new();
    home.write("home.yaml", OTHER);
    home.commit("both", GOOD);

    let url = home.work().display().to_string();
    for (path, spare) in [(".", 1), ("policies/home.yaml", 0), ("/policies/", 0)] {
        let branch = Branch::new(&url, "main", path, Duration::from_secs(60)).unwrap();
        assert_eq!(taken(&mut home.source_of(branch)).1, spare, "{path}");
    }
}

#[test]
fn a_sha256_repository_is_supported() {
    let mut home = Home::new();
    fs::remove_dir_all(home.work().join(".git")).unwrap();
    home.git(&["init", "--quiet", "--initial-branch=main", "--object-format=sha256"]);
    let id = home.commit("long names", GOOD);
    assert_eq!(id.len(), 64);
    assert_eq!(taken(&mut home.source()).0.id, id);
}

#[test]
fn a_shallow_clone_is_followed() {
    let mut home = Home::new();
    home.commit("first", GOOD);
    let id = home.commit("second", GOOD);
    let origin = format!("file://{}", home.work().display());
    let clone = home.folder.path().join("shallow").display().to_string();
    home.git(&["clone", "--quiet", "--depth=1", &origin, &clone]);

    let branch = Branch::new(&clone, "main", "policies", Duration::from_secs(60)).unwrap();
    let mut source = home.source_of(branch);
    assert_eq!(taken(&mut source).0.id, id);

    home.commit("third", OTHER);
    home.git(&["-C", &clone, "pull", "--quiet", "--ff-only"]);
    let (commit, spare) = taken(&mut source);
    assert_eq!((commit.rewritten, spare), (false, 1));
}

#[test]
fn hooks_of_the_mirror_do_not_run() {
    let mut home = Home::new();
    home.commit("good", GOOD);
    taken(&mut home.source());

    let hooks = home.state().join(MIRROR).join("hooks");
    assert!(!hooks.exists(), "not even the sleeping ones of a template");
    fs::create_dir(&hooks).unwrap();
    let trace = home.folder.path().join("trace");
    for name in ["reference-transaction", "post-merge", "pre-auto-gc"] {
        let script = format!("#!/bin/sh\ntouch {}\n", trace.display());
        fs::write(hooks.join(name), script).unwrap();
        let mode = std::os::unix::fs::PermissionsExt::from_mode(0o755);
        fs::set_permissions(hooks.join(name), mode).unwrap();
    }

    home.commit("more", OTHER);
    taken(&mut home.source());
    assert!(!trace.exists());
}

#[test]
fn addresses_that_git_would_misinterpret_are_refused() {
    let every = Duration::from_secs(60);
    let fits = |url: &str| Branch::new(url, "main", "policies", every);
    for (url, transport) in [
        ("https://git.example.org/ada/home.git", GitTransport::Https),
        ("http://git.lan:3000/ada/home.git", GitTransport::Http),
        ("ssh://git@git.lan:2222/ada/home.git", GitTransport::Ssh),
        ("git@git.lan:ada/home.git", GitTransport::Ssh),
        ("https://git.lan/~ada@example.org/home.git", GitTransport::Https),
        ("http://git.lan:3000/@ada/home.git", GitTransport::Http),
        ("ssh://git@nas/volume/@git/home.git", GitTransport::Ssh),
        ("/srv/@git/home.git", GitTransport::File),
        ("git.lan:ada/home.git", GitTransport::Ssh),
        ("/srv/git/home.git", GitTransport::File),
        ("file:///srv/git/home.git", GitTransport::File),
        ("git://git.lan/home.git", GitTransport::Git),
    ] {
        assert_eq!(fits(url).unwrap().transport(), transport, "{url}");
    }

    for url in [
        "",
        "ext::sh -c touch% /tmp/x",
        "ext::touch",
        "fd::7",
        "transport::https://git.lan/x",
        "--upload-pack=touch /tmp/x",
        "-c",
        "ssh://-oProxyCommand=touch/x",
        "-oProxyCommand=touch:x",
        "ftp://git.lan/x",
        "home.git",
        "../home.git",
        "https://git.lan/a b",
        "https://git.lan/\n",
    ] {
        assert!(fits(url).is_err(), "{url}");
    }

    let told = fits("https://ada:secret@git.lan/x").unwrap_err();
    assert!(told.contains("contains a password") && !told.contains("secret"), "{told}");

    for name in ["", "-d", "a..b", "a b", "refs/heads/*", "a:b", "a^", "x.lock", "/a", "a@{1}"] {
        assert!(Branch::new("/srv/x", name, "p", every).is_err(), "{name}");
    }
    for path in ["../x", "a/../../b", "a\nb"] {
        assert!(Branch::new("/srv/x", "main", path, every).is_err(), "{path}");
    }
}

#[test]
fn only_the_transport_of_the_address_is_allowed() {
    let mut home = Home::new();
    home.commit("good", GOOD);

    // As if the owner's git configuration replaced an ssh URL by a local path.
    let branch = Branch { transport: GitTransport::Ssh, ..home.branch() };
    let mut source = home.source_of(branch);
    assert_eq!(block_on(source.poll()), None);
    let trouble = source.reach().unwrap().trouble.clone().unwrap();
    assert!(trouble.contains("'file' not allowed"), "{trouble}");
}

#[test]
fn a_repository_that_is_too_large_is_refused() {
    let mut home = Home::new();
    let noise: Vec<u8> = {
        let mut random = fastrand::Rng::with_seed(7);
        std::iter::repeat_with(|| random.u8(..)).take(66 << 20).collect()
    };
    fs::write(home.work().join("film"), noise).unwrap();
    home.git(&["config", "core.compression", "0"]);
    home.commit("a film beside it", GOOD);

    let mut source = home.source();
    assert_eq!(block_on(source.poll()), None);
    let trouble = source.reach().unwrap().trouble.clone().unwrap();
    assert!(trouble.contains("it is larger than 64 MiB; keep the policies in a"), "{trouble}");
    assert!(!home.state().join(MIRROR).exists(), "and nothing of it stays");
}

/// An ssh key, and the list of signers that contains it.
fn ssh_key(home: &Home, name: &str) -> (PathBuf, PathBuf) {
    let key = home.folder.path().join(name);
    let made = home
        .command("ssh-keygen")
        .args(["-q", "-t", "ed25519", "-N", "", "-C", name, "-f"])
        .arg(&key)
        .status();
    assert!(made.unwrap().success());

    let public = fs::read_to_string(key.with_extension("pub")).unwrap();
    let list = home.folder.path().join(format!("{name}.signers"));
    fs::write(&list, format!("ada@example.org {public}")).unwrap();
    (key, list)
}

fn sign(home: &Home, key: &Path) {
    home.git(&["config", "gpg.format", "ssh"]);
    home.git(&["config", "user.signingKey", &key.display().to_string()]);
}

#[test]
fn with_verify_signed_only_signed_commits_are_accepted() {
    let mut home = Home::new();
    let (key, signers) = ssh_key(&home, "ada");
    let (stranger, _) = ssh_key(&home, "stranger");
    let branch = Branch { signers: Some(Signers::Ssh(signers)), ..home.branch() };
    let mut source = home.source_of(branch);

    home.commit("unsigned", GOOD);
    let told = refused(&mut source);
    assert!(told.contains("it is not signed by any of the signers"), "{told}");

    sign(&home, &key);
    home.commit_with("signed", &["-S"]);
    taken(&mut source);

    sign(&home, &stranger);
    home.commit_with("signed by another", &["-S"]);
    let told = refused(&mut source);
    assert!(told.contains("\"signed by another\" by Ada: it is not signed by any"), "{told}");
}

#[test]
fn a_refused_signature_is_checked_again_when_the_signers_change() {
    let mut home = Home::new();
    let (key, ada) = ssh_key(&home, "ada");
    let (_, signers) = ssh_key(&home, "bob");
    let branch = Branch { signers: Some(Signers::Ssh(signers.clone())), ..home.branch() };
    let mut source = home.source_of(branch);

    sign(&home, &key);
    home.write("policies/home.yaml", GOOD);
    let id = home.commit_with("signed with a new key", &["-S"]);
    assert!(refused(&mut source).contains("or add its signer's key"));
    assert_eq!(poll(&mut source), None, "told once");

    fs::copy(ada, &signers).unwrap();
    assert_eq!(taken(&mut source).0.id, id, "without another commit, and without a restart");
    assert_eq!(poll(&mut source), None);
}

#[test]
fn an_unsigned_policy_is_dropped_once_signers_are_configured() {
    let mut home = Home::new();
    let (key, signers) = ssh_key(&home, "ada");
    home.commit("unsigned", OTHER);
    taken(&mut home.source());
    assert!(remembered(&home.source()).is_some());

    let branch = Branch { signers: Some(Signers::Ssh(signers)), ..home.branch() };
    assert_eq!(remembered(&home.source_of(branch.clone())), None);
    let in_force = PolicyOrigin::Branch(Box::new(branch.clone())).in_force(&home.state());
    let told = &in_force.faults[0].message;
    assert!(told.contains("were taken before signatures were asked for"), "{told}");

    sign(&home, &key);
    let id = home.commit_with("signed", &["-S"]);
    taken(&mut home.source_of(branch.clone()));
    assert_eq!(remembered(&home.source_of(branch)), Some((id.clone(), 1)));
    assert_eq!(remembered(&home.source()), Some((id, 1)), "and without verification");
}

#[test]
fn an_older_signed_commit_is_refused() {
    let mut home = Home::new();
    let (key, signers) = ssh_key(&home, "ada");
    sign(&home, &key);
    home.write("policies/home.yaml", GOOD);
    let old = home.commit_with("old", &["-S"]);
    home.write("policies/home.yaml", OTHER);
    home.commit_with("new", &["-S"]);

    let branch = Branch { signers: Some(Signers::Ssh(signers)), ..home.branch() };
    let mut source = home.source_of(branch);
    assert_eq!(taken(&mut source).1, 1);

    home.git(&["reset", "--quiet", "--hard", &old]);
    let told = refused(&mut source);
    assert!(told.contains("the branch was rewritten, and this commit is not younger"), "{told}");

    home.write("policies/home.yaml", "hosts: { host1: { tier: low } }\nquorum: { spare: 2 }\n");
    home.clock += 3600;
    home.commit_with("younger, on the old one", &["-S"]);
    let (commit, spare) = taken(&mut source);
    assert_eq!((commit.rewritten, spare), (true, 2));
}

#[test]
fn a_gpg_keyring_accepts_no_ssh_signatures() {
    let mut home = Home::new();
    let gnupg = home.folder.path().join("gnupg");
    fs::create_dir(&gnupg).unwrap();
    let mode = std::os::unix::fs::PermissionsExt::from_mode(0o700);
    fs::set_permissions(&gnupg, mode).unwrap();
    let gpg = |arguments: &[&str]| {
        let output = home.command("gpg").env("GNUPGHOME", &gnupg).args(arguments).output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        output.stdout
    };

    gpg(&["--batch", "--quiet", "--passphrase", "", "--quick-gen-key", "ada@example.org"]);
    let keys = home.folder.path().join("keys.asc");
    fs::write(&keys, gpg(&["--armor", "--export"])).unwrap();

    home.write("policies/home.yaml", GOOD);
    home.git(&["add", "--all"]);
    let commit = |home: &Home, subject: &str| {
        let status = home
            .command("git")
            .env("GNUPGHOME", &gnupg)
            .args(["commit", "--quiet", "--allow-empty", "-S", "-m", subject])
            .status();
        assert!(status.unwrap().success());
    };
    home.git(&["config", "user.signingKey", "ada@example.org"]);
    commit(&home, "by gpg");

    let branch = Branch { signers: Some(Signers::Gpg(keys)), ..home.branch() };
    let mut source = home.source_of(branch);
    taken(&mut source);

    let (key, signers) = ssh_key(&home, "ada");
    sign(&home, &key);
    home.clock += 60;
    commit(&home, "by ssh");
    assert!(refused(&mut source).contains("it is not signed by any of the signers"));

    // The same with the roles reversed.
    home.git(&["config", "gpg.format", "openpgp"]);
    home.git(&["config", "user.signingKey", "ada@example.org"]);
    commit(&home, "by gpg again");
    let branch = Branch { signers: Some(Signers::Ssh(signers)), ..home.branch() };
    let mut source = home.source_of(branch);
    assert!(refused(&mut source).contains("it is not signed by any of the signers"));
    let _ = home.command("gpgconf").env("GNUPGHOME", &gnupg).args(["--kill", "all"]).status();
}

#[test]
fn the_last_fetched_commit_can_be_inspected_even_if_invalid() {
    let mut home = Home::new();
    let branch = home.branch();
    let nothing = block_on(branch.newest(&home.state()));
    assert!(nothing.faults[0].message.starts_with("nothing was fetched of branch main of /"));

    home.commit("good", GOOD);
    taken(&mut home.source());
    home.commit("typo", BAD);
    refused(&mut home.source());

    let newest = block_on(branch.newest(&home.state()));
    assert_eq!(newest.commit.subject.as_deref(), Some("typo"));
    assert!(newest.read().refused());

    let origin = PolicyOrigin::Branch(Box::new(branch.clone()));
    assert_eq!(origin.in_force(&home.state()).commit.subject.as_deref(), Some("good"));

    block_on(branch.check_remote()).unwrap();
    let gone =
        Branch::new(&home.work().display().to_string(), "gone", ".", Duration::from_secs(60));
    let told = block_on(gone.unwrap().check_remote()).unwrap_err();
    assert!(told.cause().contains("the repository has no branch `gone`"), "{told:?}");
}

#[test]
fn a_complaint_of_git_with_a_semicolon_is_not_taken_for_a_remedy() {
    let complaint = "RPC failed; curl 28 Operation timed out";
    let failed = GitError::Exited { code: Some(128), complaint: complaint.to_owned() };
    let error = MirrorError::from(failed);
    assert_eq!((error.cause(), error.remedy()), (complaint, None));
}
