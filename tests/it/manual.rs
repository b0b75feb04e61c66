//! The manual is checked like code: its links lead somewhere, and its example policies are valid.

mod git;
pub mod readme;

use std::fs;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};
use spot_testkit::root;
use spot_testkit::story::policy_of;

use crate::fixture::{run, spot};

/// All pages, with their texts.
fn pages() -> Vec<(PathBuf, String)> {
    let folders = ["", "docs", "docs/contributing", "docs/reference", "policies"]
        .map(|folder| root().join(folder));
    folders
        .iter()
        .flat_map(|folder| fs::read_dir(folder).expect("a folder"))
        .map(|entry| entry.expect("an entry").path())
        .filter(|path| path.extension().is_some_and(|ending| ending == "md"))
        .map(|path| (path.clone(), fs::read_to_string(path).expect("a page")))
        .collect()
}

/// The fenced blocks in `language` between this heading of a page and the next.
fn blocks_of(page: &str, heading: &str, language: &str) -> Vec<String> {
    let text = fs::read_to_string(root().join(page)).expect("a page");
    let (_, below) = text.split_once(&format!("# {heading}\n")).expect(heading);
    let section = below.split("\n## ").next().unwrap_or(below);

    section
        .split("```")
        .filter_map(|block| block.strip_prefix(language)?.strip_prefix('\n'))
        .map(str::to_owned)
        .collect()
}

/// Whether the page has a heading with this anchor, as GitHub forms it.
fn has_anchor(page: &Path, anchor: &str) -> bool {
    let text = fs::read_to_string(page).unwrap_or_default();
    text.lines().filter(|line| line.starts_with('#')).any(|heading| {
        let words = heading.trim_start_matches(['#', ' ']).to_lowercase().replace(' ', "-");
        words.replace(|c: char| !(c.is_alphanumeric() || "-_".contains(c)), "") == anchor
    })
}

#[test]
fn every_link_leads_to_a_file_and_a_heading() {
    let mut broken = Vec::new();
    for (page, text) in pages() {
        let links = text.split("](").skip(1).filter_map(|rest| Some(rest.split_once(')')?.0));
        for link in links.filter(|link| !link.contains("://")) {
            let (file, anchor) = link.split_once('#').unwrap_or((link, ""));
            let target = if file.is_empty() { page.clone() } else { page.with_file_name(file) };

            // The site has only what is in `docs`.
            let docs = root().join("docs").canonicalize().expect("a folder");
            let is_on_site =
                |path: &Path| path.canonicalize().is_ok_and(|resolved| resolved.starts_with(&docs));
            let is_reachable =
                if is_on_site(&page) { is_on_site(&target) } else { target.exists() };
            if !is_reachable || !(anchor.is_empty() || has_anchor(&target, anchor)) {
                broken.push(format!("{}: {link}", page.display()));
            }
        }
    }

    assert!(broken.is_empty(), "{broken:#?}");
}

#[test]
fn the_readme_and_the_site_link_to_every_page() {
    let readme = fs::read_to_string(root().join("README.md")).expect("a README");
    let summary = fs::read_to_string(root().join("docs/SUMMARY.md")).expect("a table of contents");

    for (page, _) in pages().iter().filter(|(page, _)| !page.ends_with("SUMMARY.md")) {
        let Ok(name) = page.strip_prefix(root().join("docs")) else { continue };
        let name = name.display();
        assert!(readme.contains(&format!("](docs/{name})")), "the README lacks {name}");
        assert!(summary.contains(&format!("]({name})")), "docs/SUMMARY.md lacks {name}");
    }
}

#[test]
fn the_example_policies_are_valid() {
    for page in ["README.md", "docs/everyday.md", "docs/in-use.md", "docs/recipes.md"] {
        let text = fs::read_to_string(root().join(page)).expect("a page");
        let blocks: Vec<&str> =
            text.split("```").filter_map(|block| block.strip_prefix("yaml\n")).collect();
        assert!(!blocks.is_empty(), "{page} has examples");

        for block in blocks {
            let mut policy: Value = serde_yaml::from_str(block).expect(block);
            policy["timezone"] = json!("Europe/Berlin");
            for (number, tier) in [(1, "low"), (2, "medium"), (3, "high")] {
                let host = &mut policy["hosts"][format!("host{number}")];
                if host.is_null() {
                    *host = json!({ "tier": tier, "mac": format!("a8:a1:59:00:00:0{number}") });
                }
            }

            let text = serde_yaml::to_string(&policy).expect("it is YAML");
            assert_eq!(policy_of(page, &text).err(), None, "{block}");
        }
    }
}

#[test]
fn the_minimal_configuration_is_valid() {
    let directory = tempfile::tempdir().expect("a directory");
    let authority = rcgen::generate_simple_self_signed(["pve".to_owned()]).expect("a certificate");
    fs::write(directory.path().join("pve-root-ca.pem"), authority.cert.pem()).expect("written");
    let file = directory.path().join("spot.yaml");
    let blocks = blocks_of("docs/getting-started.md", "A minimal spot.yaml", "yaml");
    fs::write(&file, &blocks[0]).expect("written");

    assert_eq!(spot::config::Config::check(&file), Ok(Vec::new()));
}

#[test]
fn the_recipe_for_cron_keeps_the_hours_of_its_crontab() {
    let recipe = blocks_of("docs/recipes.md", "Coming from cron and etherwake", "yaml").concat();
    let mut policy: Value = serde_yaml::from_str(&recipe).expect("it is YAML");
    policy["timezone"] = json!("Europe/Berlin");
    policy["hosts"]["host1"] = json!({ "tier": "low" });

    let story = json!({
        "home": "reference",
        "hosts": [{ "name": "host2", "state": "off" }],
        "guests": [{ "vmid": 200, "kind": "ct", "host": "host2", "state": "stopped", "onboot": true }],
        "policy": policy,
        "begins": "Fri 16:30",
        "ends": "Sat 17:30",
        "expect": [
            { "at": "Fri 16:45", "off": ["host2"] },
            { "from": "Fri 17:00", "until": "Fri 23:00", "on": ["host2"] },
            { "at": "Fri 17:05", "running": { "200": "host2" } },
            { "from": "Fri 23:10", "until": "Sat 17:30", "off": ["host2"], "stopped": [200] },
        ],
    });

    assert_story_passes(&serde_yaml::to_string(&story).expect("it is YAML"));
}

#[test]
fn the_example_story_passes() {
    assert_story_passes(&blocks_of("docs/contributing/stories.md", "Stories", "yaml").concat());
}

pub fn assert_story_passes(story: &str) {
    let folder = tempfile::tempdir().expect("a directory");
    let file = folder.path().join("story.yaml");
    fs::write(&file, story).expect("written");

    let (code, said) = run(spot().args(["demo", "--story"]).arg(file));
    assert_eq!(code, 0, "{said}");
}
