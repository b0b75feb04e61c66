//! Finds the examples in the pages of the repository.

use std::fs;

use spot_testkit::root;

pub fn read(file: &str) -> String {
    fs::read_to_string(root().join(file)).expect(file)
}

/// The first fenced block of YAML on `page` that contains `words`.
pub fn yaml_block(page: &str, words: &str) -> String {
    read(page)
        .split("```")
        .filter_map(|block| block.strip_prefix("yaml\n"))
        .find(|block| block.contains(words))
        .unwrap_or_else(|| panic!("{page} has no example with `{words}`"))
        .to_owned()
}

/// The first indented block on `page` that contains `words`, without its indentation.
pub fn indented_block(page: &str, words: &str) -> String {
    read(page)
        .split("\n\n")
        .find(|block| block.starts_with("    ") && block.contains(words))
        .unwrap_or_else(|| panic!("{page} has no example with `{words}`"))
        .lines()
        .map(|line| format!("{}\n", line.strip_prefix("    ").unwrap_or(line)))
        .collect()
}

/// The entry for `signals` that the recipes give for `source`, at 127.0.0.1, as YAML keys.
pub fn signal_of(source: &str) -> String {
    let recipes = read("docs/recipes.md");
    let row = recipes.lines().find(|line| line.starts_with(&format!("| {source} |")));
    let cells: Vec<&str> = row.expect(source).split('`').skip(1).step_by(2).collect();

    let [url, pointer] = cells[..] else { panic!("a URL and a pointer: {cells:?}") };
    format!("url: '{}', json: {pointer}", url.replace('…', "127.0.0.1"))
}
