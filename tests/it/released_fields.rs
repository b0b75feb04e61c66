//! Scripts read the JSON output, so a field or value that was released must keep its name.

use std::collections::BTreeSet;
use std::fs;

use serde_json::Value;

#[test]
fn every_released_field_is_still_in_the_output() {
    let list = spot_testkit::root().join("tests/it/released_fields.txt");
    let list = fs::read_to_string(list).expect("the list can be read");
    let mut missing = Vec::new();
    for line in list.lines().filter(|line| !line.starts_with('#')) {
        let (place, names) = line.split_once(": ").expect(line);
        let document = place.split_once('.').map_or(place, |(document, _)| document);
        let offered = paths(&spot::cli::output_schema(document).expect(line), document);
        let released = names.split(' ').map(|name| format!("{place}.{name}"));
        missing.extend(released.filter(|path| !offered.contains(path)));
    }

    assert!(missing.is_empty(), "these were renamed or removed: {missing:#?}");
}

/// The paths of all fields and named values in a schema, such as `status.hosts.tier.=low`.
fn paths(schema: &Value, place: &str) -> BTreeSet<String> {
    let list = |key: &str| schema[key].as_array().into_iter().flatten();
    let map = |key: &str| schema[key].as_object().into_iter().flatten();

    let mut found: BTreeSet<_> = list("enum")
        .chain(list("examples"))
        .chain(schema.get("const"))
        .filter_map(Value::as_str)
        .map(|value| format!("{place}.={value}"))
        .collect();
    for (name, field) in map("properties") {
        let path = format!("{place}.{name}");
        found.extend(paths(field, &path));
        found.insert(path);
    }
    let variants = list("oneOf").chain(list("anyOf"));
    let elements = schema.get("items").into_iter().chain(schema.get("additionalProperties"));
    found.extend(variants.chain(elements).flat_map(|part| paths(part, place)));
    found
}
