//! The files that are generated from the program are up to date, and the examples of the
//! reference are true.
//!
//! `SPOT_BLESS=1 cargo test --test it reference` writes those files again.

mod policy_examples;
mod problem_codes;

use std::path::Path;

fn is_up_to_date(name: &str, generated: &str) {
    let place = Path::new(env!("CARGO_MANIFEST_DIR")).join(name);
    if std::env::var_os("SPOT_BLESS").is_some() {
        std::fs::write(&place, generated).expect("the file can be written");
    }

    let known = std::fs::read_to_string(&place).unwrap_or_default();
    let changed = known.lines().zip(generated.lines()).find(|(known, now)| known != now);
    assert!(
        known == generated,
        "{name} is out of date ({changed:?}): SPOT_BLESS=1 cargo test --test it reference"
    );
}

#[test]
fn the_reference_of_the_commands_follows_from_the_grammar() {
    let page = spot::cli::reference();
    assert!(!page.contains("Other commands"), "a command is in no group of cli/manual.rs");
    is_up_to_date("docs/reference/cli.md", &page);
}

#[test]
fn the_reference_of_spot_yaml_follows_from_its_keys() {
    is_up_to_date("docs/reference/config.md", &spot::config::reference::reference());
}

#[test]
fn the_reference_of_the_problem_codes_follows_from_their_definitions() {
    is_up_to_date("docs/reference/problem-codes.md", &problem_codes::page());
}

#[test]
fn the_schema_of_spot_yaml_follows_from_its_keys() {
    is_up_to_date("deploy/spot.schema.json", &format!("{:#}\n", spot::config::schema::schema()));
}

#[test]
fn the_reference_of_the_routes_follows_from_their_description() {
    let text = include_str!("../../src/remote/web/api/openapi.yaml");
    let api: serde_yaml::Value = serde_yaml::from_str(text).expect("it is YAML");
    let words = |value: &serde_yaml::Value| value.as_str().unwrap_or_default().trim().to_owned();
    let mut page = format!(
        "# HTTP reference\n\nThis page is generated from the description that `/api/v1/openapi.json` \
         serves, which also describes the responses and the pages of the web UI.\n\
         [Remote control](../remote.md) has examples.\n\n{}\n",
        words(&api["info"]["description"])
    );

    let tags = api["tags"].as_sequence().expect("there are tags");
    // Only browsers use the routes of the web UI itself.
    for tag in tags.iter().filter(|tag| tag["name"] != "page") {
        let name = words(&tag["name"]);
        let about = words(&tag["description"]);
        page +=
            &format!("\n## {name}\n\n{about}\n\n| route | meaning | options |\n|---|---|---|\n");
        for (path, methods) in api["paths"].as_mapping().expect("there are paths") {
            for method in
                ["get", "post"].into_iter().filter(|method| methods[*method]["tags"][0] == *name)
            {
                let options: Vec<_> = methods[method]["parameters"]
                    .as_sequence()
                    .into_iter()
                    .flatten()
                    .map(|parameter| match words(&parameter["$ref"]).rsplit_once('/') {
                        Some((_, shared)) => &api["components"]["parameters"][shared],
                        None => parameter,
                    })
                    .filter(|parameter| parameter["in"] == "query")
                    .map(|parameter| format!("`{}`", words(&parameter["name"])))
                    .collect();

                let route = words(path);
                let meaning = words(&methods[method]["summary"]);
                let method = method.to_uppercase();
                page += &format!("| `{method} {route}` | {meaning} | {} |\n", options.join(", "));
            }
        }
    }

    is_up_to_date("docs/reference/http.md", &page);
}
