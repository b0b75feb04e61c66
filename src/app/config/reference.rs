//! `docs/reference/config.md`: the table of [`keys`](super::keys) as a page of the manual.

use spot_yaml::reader::either;

use super::keys::{FILE, Form, Key, REQUIRED, Section};

const HEAD: &str = "# spot.yaml

<!-- Generated from src/app/config/keys.rs: SPOT_BLESS=1 cargo test --test it reference -->

`spot check spot.yaml` checks the file without reading its secrets, and `spot schema config`
prints a JSON Schema for editors. `systemctl reload spot` (SIGHUP) applies a change without
ending requests or connections at doors; an invalid file changes nothing. A restart is needed for a new
or changed systemd credential or environment variable, and for a change of RESTART_KEYS.
`/usr/share/doc/spot/examples/spot.yaml` is a commented example.

Relative paths start at the directory of the file. An unknown key is an error. A duration is a number
with its unit, such as `90s`, `10m` or `4h30m`.
";

/// The whole page, in Markdown.
pub fn reference() -> String {
    let mut out = HEAD.replace("RESTART_KEYS", &either(&FILE.needing_restart()));
    for section in FILE.all() {
        out += &format!("\n## {}\n\n{}\n\n", section.title, section.about);

        let mut rows = rows_of(section);
        if let Some(base) = FILE.all().into_iter().find(|base| extends(section, base)) {
            out += &format!("It has the keys of {}, and:\n\n", link(base));
            let explained = rows_of(base);
            rows.retain(|row| !explained.contains(row));
        }

        // A fourth column for the few defaults would leave no room for the meaning on a phone.
        out += "| key | value | meaning |\n|---|---|---|\n";
        out.extend(rows);
    }
    out
}

/// Whether `section` has all keys of `base` with the same meaning, and further ones.
fn extends(section: &Section, base: &Section) -> bool {
    let rows = rows_of(section);
    section.keys.len() > base.keys.len() && rows_of(base).iter().all(|row| rows.contains(row))
}

fn rows_of(section: &Section) -> Vec<String> {
    section.keys.iter().map(row).collect()
}

fn link(section: &Section) -> String {
    format!("[{}](#{})", section.title, section.anchor())
}

fn row(key: &Key) -> String {
    let default = match key.default {
        "" => String::new(),
        REQUIRED => " Required.".to_owned(),
        value => format!(" Default: {value}."),
    };
    format!("| `{}` | {} | {}{default} |\n", key.name, described(&key.form), key.description())
}

fn described(form: &Form) -> String {
    match form {
        Form::Text(what) => (*what).to_owned(),
        Form::Duration => "duration".to_owned(),
        Form::Flag => "`true` or `false`".to_owned(),
        Form::Words(words) => either(words),
        Form::Keys(section) => link(section),
        Form::List(item) => format!("list: {}", described(item)),
        Form::OneOrMore(item) => format!("one or more: {}", described(item)),
        Form::Named(each) => format!("by name: {}", described(each)),
        Form::Either(forms) => forms.iter().map(described).collect::<Vec<_>>().join(", or "),
    }
}
