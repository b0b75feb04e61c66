//! The JSON Schema of `spot.yaml` for editors: completion, descriptions and unknown keys.
//!
//! It follows from the table of [`keys`](super::keys). The reader remains authoritative: the schema
//! does not know which keys go together, or what a text must look like.

use serde_json::{Map, Value, json};

use super::keys::{FILE, Form, Key, REQUIRED, Section};

/// As JSON Schema draft 2020-12.
pub fn schema() -> Value {
    let mut schema = mapping(&FILE);
    schema["$schema"] = json!("https://json-schema.org/draft/2020-12/schema");
    schema["title"] = json!("spot.yaml");
    schema["description"] = json!(FILE.about);
    schema["$defs"] =
        FILE.all().into_iter().skip(1).map(|section| (id(section), mapping(section))).collect();
    schema
}

fn id(section: &Section) -> String {
    section.anchor().replace('-', "_")
}

fn mapping(section: &Section) -> Value {
    let described = |key: &Key| {
        let mut schema = schema_of(&key.form);
        let help = key.description();
        schema["description"] = match key.default {
            "" | REQUIRED => json!(help),
            default => json!(format!("{help} Default: {default}.")),
        };
        (key.name.to_owned(), schema)
    };
    let required = section.keys.iter().filter(|key| key.default == REQUIRED).map(|key| key.name);

    json!({
        "type": "object",
        "additionalProperties": false,
        "required": required.collect::<Vec<_>>(),
        "properties": section.keys.iter().map(described).collect::<Map<_, _>>(),
    })
}

fn schema_of(form: &Form) -> Value {
    match form {
        // Where the reader expects a text it also accepts a number, such as a port.
        Form::Text(_) => json!({"type": ["string", "number"], "minLength": 1}),
        Form::Duration => json!({"type": "string", "pattern": r"^\s*[0-9P]"}),
        Form::Flag => json!({"type": "boolean"}),
        Form::Words(words) => json!({"enum": words}),
        Form::Keys(section) => json!({"$ref": format!("#/$defs/{}", id(section))}),
        Form::List(item) => json!({"type": "array", "items": schema_of(item)}),
        Form::OneOrMore(item) => {
            let list = json!({"type": "array", "minItems": 1, "items": schema_of(item)});
            json!({"anyOf": [schema_of(item), list]})
        }
        Form::Named(each) => json!({"type": "object", "additionalProperties": schema_of(each)}),
        Form::Either(forms) => json!({"anyOf": forms.iter().map(schema_of).collect::<Vec<_>>()}),
    }
}
