//! Rules for the source code: the layers stay separate, every file says what it is for, and nothing
//! unused remains. Each rule is a test that reports the place of a violation.
//!
//! It reads the sources as text, with a small scanner that distinguishes code from comments and
//! strings. The compiler has no such rules, for example that the safety check must not use
//! policies.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

/// The modules that each module may use in its code. (Its tests may use more, because they build
/// simulated clusters.) A file's module is the first part of its path below `src`.
const FLOORS: &[(&str, &[&str])] = &[
    ("undertaking", &["cluster", "request"]),
    ("ledger", &["cluster", "request", "undertaking", "words"]),
    ("reasons", &["cluster", "request", "policy", "undertaking", "ledger", "words"]),
    ("plan", &["cluster", "request", "policy", "ledger", "undertaking", "reasons", "words"]),
    ("gate", &["cluster", "request", "undertaking", "words"]),
    ("wake", &["cluster", "request", "site"]),
    ("process_group", &[]),
    ("checks", &["cluster", "request", "site", "process_group"]),
    ("signals", &["cluster", "connection_error", "pve", "site"]),
    (
        "machines",
        &["checks", "cluster", "connection_error", "process_group", "pve", "request", "site"],
    ),
    ("journal", &["cluster", "undertaking", "ledger", "reasons", "words"]),
    ("sources", &["policy", "process_group", "reading"]),
    ("execute", &["cluster", "request", "undertaking", "ledger", "gate", "journal", "site"]),
    (
        "status",
        &[
            "cluster",
            "request",
            "policy",
            "undertaking",
            "ledger",
            "reasons",
            "plan",
            "gate",
            "words",
        ],
    ),
    (
        "service",
        &[
            "cluster",
            "request",
            "policy",
            "undertaking",
            "ledger",
            "reasons",
            "words",
            "plan",
            "gate",
            "journal",
            "execute",
            "status",
            "site",
            "sources",
        ],
    ),
    ("control", &["cluster", "status", "ledger", "service", "words"]),
    ("web", &["cluster", "status", "ledger", "service", "words"]),
    ("assistant", &["cluster", "status", "ledger", "service"]),
    ("notify", &["connection_error", "status", "ledger", "service", "words"]),
    // It uses everything except the interfaces: the real service and client over the simulated
    // cluster.
    (
        "story",
        &[
            "cluster",
            "request",
            "policy",
            "ledger",
            "gate",
            "journal",
            "status",
            "site",
            "pve",
            "machines",
            "simulated",
            "service",
            "notify",
            "reading",
        ],
    ),
];

/// These may use every module, but not the submodules of `pve` and `simulated`.
const FACES: &[&str] = &["cli", "config", "main", "lib"];
const CLOSED_TO_FACES: &[&str] = &["pve", "simulated"];

/// Here a new enum variant must force a decision, so wildcard arms are forbidden.
const JUDGEMENT: &[&str] = &["plan", "gate", "ledger", "reasons", "undertaking"];

/// Files that import each other in a circle, by folder. There are none in the modules that decide;
/// the others may only become fewer.
const CIRCLES: &[(&str, &[&str])] = &[
    ("cli", &["alone", "ask", "look", "watch"]),
    ("policy", &["calendar", "stretches"]),
    (
        "simulated",
        &["file", "guests", "jobs", "machines", "power", "rights", "script", "task", "world"],
    ),
];

const LINE_WIDTH: usize = 100;

const TOP_LEVEL: &[&str] = &[
    "Cargo.toml",
    "Cargo.lock",
    "README.md",
    "CHANGELOG.md",
    "LICENSE-MIT",
    "LICENSE-APACHE",
    "src",
    "tests",
    "deploy",
    "policies",
    "target",
];

/// One source file, and its code with comments and string contents blanked, line by line.
struct Source {
    path: PathBuf,
    text: String,
    code: String,
}

impl Source {
    fn read(path: &Path) -> Source {
        let text = fs::read_to_string(path).expect("a source file can be read");
        let code = code_of(&text);
        let path = path.strip_prefix(root()).expect("below the root").to_owned();
        Source { path, text, code }
    }

    /// The first part of its path below `src`, without `.rs`.
    fn module(&self) -> String {
        let below = self.path.strip_prefix("src").expect("below src");
        let first = below.components().next().expect("it has a name").as_os_str();
        first.to_string_lossy().trim_end_matches(".rs").to_owned()
    }

    /// How many `super` lead from the file's own items to the root of the library.
    fn depth(&self) -> usize {
        self.path.components().count() - 1
    }

    /// Whether the file contains only the tests of another one.
    fn is_tests(&self) -> bool {
        self.path.ends_with("tests.rs")
    }

    /// Its code without the tests at its end.
    fn own_code(&self) -> &str {
        if self.is_tests() {
            return "";
        }
        let end = self.code.find("#[cfg(test)]").unwrap_or(self.code.len());
        &self.code[..end]
    }

    fn places<'a>(&'a self, code: &'a str, needle: &'a str) -> impl Iterator<Item = String> + 'a {
        code.lines()
            .enumerate()
            .filter(move |(_, line)| line.contains(needle))
            .map(move |(number, _)| format!("{}:{}", self.path.display(), number + 1))
    }
}

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

fn files_below(folder: &str, ending: &str) -> Vec<PathBuf> {
    let mut found = Vec::new();
    let mut folders = vec![root().join(folder)];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(&folder).expect("a folder can be listed") {
            let path = entry.expect("an entry can be read").path();
            // Build output of the fuzz targets is not source code.
            if path.ends_with("target") {
                continue;
            }
            if path.is_dir() {
                folders.push(path);
            } else if path.to_string_lossy().ends_with(ending) {
                found.push(path);
            }
        }
    }
    found.sort();
    found
}

fn sources(folder: &str) -> Vec<Source> {
    files_below(folder, ".rs").iter().map(|path| Source::read(path)).collect()
}

/// What the scanner is inside of.
enum Inside {
    Code,
    LineComment,
    /// The nesting depth.
    BlockComment(usize),
    Text,
    /// The number of `#` that end it.
    RawText(usize),
}

/// `text` with comments and the insides of strings and characters replaced by spaces.
fn code_of(text: &str) -> String {
    let chars: Vec<char> = text.chars().collect();
    let mut code = String::with_capacity(text.len());
    let mut inside = Inside::Code;
    let mut at = 0;
    let blank = |c: char| if c == '\n' { '\n' } else { ' ' };
    while at < chars.len() {
        let c = chars[at];
        let next = chars.get(at + 1).copied().unwrap_or('\0');
        let mut taken = 1;
        match inside {
            Inside::Code => match (c, next) {
                ('/', '/') => inside = Inside::LineComment,
                ('/', '*') => inside = Inside::BlockComment(1),
                ('"', _) => inside = Inside::Text,
                ('r', '"' | '#') if !chars[..at].last().is_some_and(|c| c.is_alphanumeric()) => {
                    let hashes = chars[at + 1..].iter().take_while(|c| **c == '#').count();
                    if chars.get(at + 1 + hashes) == Some(&'"') {
                        inside = Inside::RawText(hashes);
                        taken = 2 + hashes;
                    }
                }
                // A character, not a lifetime: 'x' or '\…'.
                ('\'', '\\') => {
                    let end = chars[at + 3..].iter().position(|c| *c == '\'');
                    taken = end.map_or(1, |end| end + 4);
                }
                ('\'', _) if chars.get(at + 2) == Some(&'\'') => taken = 3,
                (_, _) => {}
            },
            Inside::LineComment if c == '\n' => inside = Inside::Code,
            Inside::LineComment => {}
            Inside::BlockComment(depth) => match (c, next) {
                ('*', '/') => {
                    taken = 2;
                    inside =
                        if depth == 1 { Inside::Code } else { Inside::BlockComment(depth - 1) };
                }
                ('/', '*') => {
                    taken = 2;
                    inside = Inside::BlockComment(depth + 1);
                }
                (_, _) => {}
            },
            Inside::Text => match c {
                '\\' => taken = 2,
                '"' => inside = Inside::Code,
                _ => {}
            },
            Inside::RawText(hashes) => {
                let tail = chars[at + 1..].iter().take(hashes);
                if c == '"' && tail.filter(|c| **c == '#').count() == hashes {
                    inside = Inside::Code;
                    taken = 1 + hashes;
                }
            }
        }
        let plain = matches!(inside, Inside::Code) && taken == 1 && c != '"';
        for c in &chars[at..(at + taken).min(chars.len())] {
            code.push(if plain { *c } else { blank(*c) });
        }
        at += taken;
    }
    code
}

/// The first name of every path that begins with `prefix`, with the name after it: `crate::{a::b,
/// c}` gives a and c.
fn paths_from(code: &str, prefix: &str) -> Vec<(String, Option<String>)> {
    let mut found = Vec::new();
    let mut from = 0;
    while let Some(position) = code[from..].find(prefix) {
        let start = from + position;
        from = start + prefix.len();
        let joined = code[..start].ends_with(|c: char| c.is_alphanumeric() || "_:".contains(c));
        if !joined {
            first_names(&code[from..], &mut found);
        }
    }
    found
}

/// Reads one path or one group of paths at the start of `code`.
fn first_names(code: &str, found: &mut Vec<(String, Option<String>)>) {
    let code = code.trim_start();
    let Some(group) = code.strip_prefix('{') else {
        let (name, rest) = name_at(code);
        let second = rest.strip_prefix("::").map(|rest| name_at(rest).0);
        found.push((name, second.filter(|second| !second.is_empty())));
        return;
    };
    let mut depth = 0;
    let mut begins = true;
    for (at, c) in group.char_indices() {
        match c {
            '}' if depth == 0 => return,
            '{' => depth += 1,
            '}' => depth -= 1,
            ',' if depth == 0 => begins = true,
            c if begins && !c.is_whitespace() => {
                begins = false;
                first_names(&group[at..], found);
            }
            _ => {}
        }
    }
}

fn name_at(code: &str) -> (String, &str) {
    let code = code.trim_start();
    let end = code.find(|c: char| !(c.is_alphanumeric() || c == '_')).unwrap_or(code.len());
    (code[..end].to_owned(), &code[end..])
}

/// Every module of the library that the file's own code uses, with the name after it.
fn modules_named(source: &Source, modules: &BTreeSet<String>) -> Vec<(String, Option<String>)> {
    let mut named = paths_from(source.own_code(), "crate::");
    named.extend(paths_from(source.own_code(), &"super::".repeat(source.depth())));
    named.extend(paths_from(source.own_code(), "spot::"));
    named.retain(|(module, _)| modules.contains(module));
    named
}

/// The imports between the files of a folder; submodules count as part of their file.
fn imports(folder: &str, sources: &[Source]) -> BTreeMap<String, BTreeSet<String>> {
    let below = Path::new("src").join(folder);
    let mut imports: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for source in sources {
        let Ok(path) = source.path.strip_prefix(&below) else { continue };
        let first = path.components().next().expect("it has a name").as_os_str();
        let name = first.to_string_lossy().trim_end_matches(".rs").to_owned();
        if name == "lib" {
            continue;
        }
        let up = "super::".repeat(path.components().count());
        let mut named = paths_from(source.own_code(), &up);
        let own = if is_crate(folder) { "crate::".into() } else { format!("crate::{folder}::") };
        named.extend(paths_from(source.own_code(), &own));
        imports.entry(name).or_default().extend(named.into_iter().map(|(file, _)| file));
    }
    let files: BTreeSet<String> = imports.keys().cloned().collect();
    imports.values_mut().for_each(|named| named.retain(|file| files.contains(file)));
    imports.iter_mut().for_each(|(file, named)| _ = named.remove(file));
    imports
}

fn is_crate(module: &str) -> bool {
    root().join("src").join(module).join("Cargo.toml").exists()
}

fn assert_none(broken: Vec<String>, rule: &str) {
    assert!(broken.is_empty(), "{rule}:\n  {}", broken.join("\n  "));
}

#[test]
fn files_of_a_folder_have_no_circular_imports() {
    let sources = sources("src");
    let folders: BTreeSet<String> = sources.iter().map(Source::module).collect();
    for folder in folders {
        let imports = imports(&folder, &sources);
        // A file that reaches itself is in a circle.
        let reached = |from: &String| {
            let mut reached = imports[from].clone();
            loop {
                let further = reached.iter().flat_map(|file| imports[file].clone());
                let all: BTreeSet<String> = further.chain(reached.clone()).collect();
                if all == reached {
                    return reached;
                }
                reached = all;
            }
        };
        let found: Vec<&String> =
            imports.keys().filter(|file| reached(file).contains(*file)).collect();
        let known =
            CIRCLES.iter().find(|(name, _)| *name == folder).map_or(&[][..], |(_, all)| all);
        assert_eq!(found, known, "circles in src/{folder}");
    }
}

#[test]
fn every_layer_uses_only_allowed_modules() {
    let sources = sources("src");
    let modules: BTreeSet<String> = sources.iter().map(Source::module).collect();
    let mut broken = Vec::new();
    // Cargo keeps the walls of a crate.
    for source in sources.iter().filter(|source| !is_crate(&source.module())) {
        let module = source.module();
        for (named, then) in modules_named(source, &modules) {
            let place = source.path.display();
            if FACES.contains(&module.as_str()) {
                let inside = then.as_ref().is_some_and(|then| {
                    CLOSED_TO_FACES.contains(&named.as_str())
                        && root().join(format!("src/{named}/{then}.rs")).exists()
                });
                if inside {
                    let then = then.expect("it was just looked at");
                    broken.push(format!("{place} reaches into {named}::{then}"));
                }
                continue;
            }
            let Some((_, may)) = FLOORS.iter().find(|(floor, _)| *floor == module) else {
                broken.push(format!("{place} is on no floor: give {module} its line in FLOORS"));
                continue;
            };
            if named != module && !may.contains(&named.as_str()) {
                broken.push(format!("{place} names {named}, which {module} may not know"));
            }
        }
    }
    broken.dedup();
    assert_none(broken, "the floors of the house");
}

/// The simulated cluster must not share its vote count with the safety check that it tests.
#[test]
fn the_simulated_cluster_counts_votes_independently() {
    let mut broken = Vec::new();
    for source in sources("src").iter().filter(|source| source.module() == "simulated") {
        for word in ["cluster::quorum", "Evidence", "CorosyncConf"] {
            broken.extend(source.places(source.own_code(), word));
        }
    }
    assert_none(broken, "simulated may not use cluster::quorum");
}

#[test]
fn every_file_states_its_purpose_and_limits() {
    let mut broken = Vec::new();
    for source in sources("src") {
        let head: Vec<&str> =
            source.text.lines().take_while(|line| line.starts_with("//!")).collect();
        let place = source.path.display();
        // The library's first page describes all modules, so it needs no such line.
        let whole_story =
            ["src/lib.rs", "src/main.rs"].iter().any(|path| source.path.ends_with(path));
        if head.is_empty() {
            broken.push(format!("{place} does not begin with //!"));
        } else if !whole_story
            && !source.is_tests()
            && !head.join(" ").contains("**Does not know:**")
        {
            broken.push(format!("{place} does not say what it does not know"));
        }
    }
    for source in sources("tests") {
        if !source.text.starts_with("//!") {
            broken.push(format!("{} does not begin with //!", source.path.display()));
        }
    }
    assert_none(broken, "the first lines of a file");
}

#[test]
fn no_file_has_a_meaningless_name() {
    let mut broken = Vec::new();
    for folder in ["src", "tests"] {
        for path in files_below(folder, ".rs") {
            let name = path.file_name().expect("a file").to_string_lossy().into_owned();
            let empty = ["mod", "util", "utils", "common", "types", "error", "errors", "helpers"];
            if empty.iter().any(|empty| name == format!("{empty}.rs")) {
                broken.push(path.display().to_string());
            }
        }
    }
    assert_none(broken, "names that say nothing");
}

#[test]
fn no_type_has_a_meaningless_name() {
    let mut broken = Vec::new();
    for source in sources("src") {
        for kind in ["struct ", "enum ", "trait "] {
            for empty in ["Manager", "Handler", "Helper", "Util", "Processor"] {
                for (number, line) in source.code.lines().enumerate() {
                    let named = line.split_once(kind).map(|(_, rest)| name_at(rest).0);
                    if named.is_some_and(|name| name.ends_with(empty)) {
                        broken.push(format!("{}:{}", source.path.display(), number + 1));
                    }
                }
            }
        }
    }
    assert_none(broken, "nouns that could head a chapter");
}

#[test]
fn no_leftovers_remain() {
    let mut broken = Vec::new();
    let mut find = |source: &Source, needle: &str, why: &str| {
        broken.extend(source.places(&source.code, needle).map(|at| format!("{at} {why}")));
    };
    for folder in ["src", "tests"] {
        for source in sources(folder) {
            find(&source, "todo!", "is not finished");
            find(&source, "unimplemented!", "is not finished");
            find(&source, "dbg!", "prints for its writer");
            find(&source, "#[ignore", "is a test that never runs");
            find(&source, "#[allow", "should be #[expect(…, reason = \"…\")]");
            find(&source, "#![allow", "should be #[expect(…, reason = \"…\")]");
        }
    }
    // Markers of unfinished work, split in two so that this file passes its own test.
    for mark in [["TO", "DO"].concat(), ["FIX", "ME"].concat(), ["XX", "X"].concat()] {
        for path in ["src", "tests"].iter().flat_map(|folder| files_below(folder, ".rs")) {
            let source = Source::read(&path);
            let marks: Vec<String> = source
                .places(&source.text, &mark)
                .map(|at| format!("{at} has unfinished work marked in it"))
                .collect();
            broken.extend(marks);
        }
    }
    assert_none(broken, "left lying about");
}

/// Real daemons use real time, so their state must be polled.
const LOOKS_AT_DAEMONS: &str = "tests/corosync/lab.rs";

#[test]
fn tests_do_not_sleep() {
    let mut broken = Vec::new();
    for folder in ["src", "tests"] {
        for source in sources(folder) {
            if source.path.ends_with(LOOKS_AT_DAEMONS) {
                continue;
            }
            let tests = if folder == "src" {
                &source.code[source.own_code().len()..]
            } else {
                &source.code[..]
            };
            for sleep in ["thread::sleep", "time::sleep"] {
                broken.extend(tests.contains(sleep).then(|| source.path.display().to_string()));
            }
        }
    }
    assert_none(broken, "a test that sleeps is slow or flaky, and mostly both");
}

#[test]
fn decisions_match_every_variant_explicitly() {
    let mut broken = Vec::new();
    for source in sources("src") {
        if JUDGEMENT.contains(&source.module().as_str()) {
            for (number, line) in source.own_code().lines().enumerate() {
                let arm = line.trim_start();
                if arm.starts_with("_ =>") || line.contains("{ _ =>") || line.contains(", _ =>") {
                    broken.push(format!("{}:{}", source.path.display(), number + 1));
                }
            }
        }
    }
    assert_none(broken, "no `_ =>` where a new variant must force a decision");
}

#[test]
fn no_code_or_sentence_is_compared_with_text() {
    const FIELDS: [&str; 6] = [".state", ".stage", ".mode", ".outcome", ".code", ".sentence"];
    const COMPARISONS: [&str; 6] =
        [" == \"", " != \"", " == Some(\"", ".starts_with(\"", ".ends_with(\"", ".contains(\""];
    let mut broken = Vec::new();
    for source in sources("src") {
        // The scanner blanks quotes, so the lines are taken from the text.
        let own = source.text.lines().zip(source.own_code().lines());
        for (number, (line, code)) in own.enumerate() {
            let compared = |field: &&str| {
                let text = line.replace(".as_str()", "").replace(".as_deref()", "");
                let matched = code.contains("match") && code.contains(&format!("{field}.as_str()"));
                matched || COMPARISONS.iter().any(|how| text.contains(&format!("{field}{how}")))
            };
            if FIELDS.iter().filter(|field| code.contains(**field)).any(compared) {
                broken.push(format!("{}:{}", source.path.display(), number + 1));
            }
        }
    }
    assert_none(broken, "a decision by text; give the code a variant with `codes!`");
}

#[test]
fn lines_are_at_most_100_columns_wide() {
    let mut broken = Vec::new();
    for source in sources("src") {
        for (number, (line, code)) in source.text.lines().zip(source.code.lines()).enumerate() {
            // Lines with long strings or URLs may be longer, because these cannot be wrapped.
            let without: usize = code.split_whitespace().map(|word| word.chars().count() + 1).sum();
            let sentence = line.contains('"') && without <= LINE_WIDTH;
            if line.chars().count() > LINE_WIDTH && !sentence && !line.contains("://") {
                broken.push(format!("{}:{}", source.path.display(), number + 1));
            }
        }
    }
    assert_none(broken, "lines over 100 characters");
}

#[test]
fn the_top_level_contains_only_known_files() {
    let mut broken = Vec::new();
    for entry in fs::read_dir(root()).expect("the root can be listed") {
        let name = entry.expect("an entry").file_name().to_string_lossy().into_owned();
        if !name.starts_with('.') && !TOP_LEVEL.contains(&name.as_str()) {
            broken.push(name);
        }
    }
    assert_none(broken, "the top level");
}

#[test]
fn every_dependency_states_its_benefit() {
    let text = fs::read_to_string(root().join("Cargo.toml")).expect("Cargo.toml can be read");
    let mut broken = Vec::new();
    let own = |line: &str| line.starts_with("spot-") || line.ends_with(".workspace = true");
    let mut among_dependencies = false;
    for line in text.lines() {
        if line.starts_with('[') {
            among_dependencies = line.contains("dependencies");
        } else if among_dependencies && line.contains('=') && !line.contains('#') && !own(line) {
            broken.push(line.to_owned());
        }
    }
    assert_none(broken, "a dependency without a reason");
}

#[test]
fn the_scanner_distinguishes_code_comments_and_strings() {
    let text = r##"let a = "crate::plan // no"; // crate::gate
/* crate::web /* deep */ */ let c = '"'; let s = r#"x " crate::cli"#; use crate::{
    ledger::{self, Entry}, site::Site,
}; fn f<'a>(x: &'a str) { crate::policy::text::read(x) }"##;
    let named = paths_from(&code_of(text), "crate::");
    let named: Vec<(&str, Option<&str>)> =
        named.iter().map(|(name, then)| (name.as_str(), then.as_deref())).collect();
    assert_eq!(named, [("ledger", None), ("site", Some("Site")), ("policy", Some("text"))]);
}
