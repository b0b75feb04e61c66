//! `spot.yaml` without a cluster: its table of keys, its schema, its notations and `spot check`.

use std::collections::BTreeSet;
use std::fs;

use serde_json::{Value, json};
use spot::config::Config;
use spot::config::keys::{FILE, Form, Key, REQUIRED, Section};
use spot::config::schema::schema;
use tempfile::TempDir;

use crate::fixture::spot;

const EVERY_MAPPING: &str = include_str!("config/every-mapping.yaml");
/// A word that is similar to no other, so that a reader answers with all words that it knows.
const STRANGE: &str = "qqqqqqqq";

fn parsed(yaml: &str) -> Value {
    serde_yaml::from_str(yaml).expect("it is YAML")
}

/// Gives each key of the table a value that no reader can take.
struct Trial {
    folder: TempDir,
    reached: BTreeSet<&'static str>,
    failures: Vec<String>,
}

impl Trial {
    /// The faults and warnings if `key` of the mapping at `pointer` is set to `value`.
    fn said(&self, pointer: &str, key: &str, value: Value) -> String {
        let mut file = parsed(EVERY_MAPPING);
        file.pointer_mut(pointer).expect("a mapping")[key] = value;
        let path = self.folder.path().join("spot.yaml");
        fs::write(&path, file.to_string()).expect("written");
        let faults = Config::check(&path).expect("it can be read");
        faults.iter().map(|fault| format!("{}; {}\n", fault.message, fault.help)).collect()
    }

    fn section(&mut self, section: &'static Section, value: &Value, pointer: &str) {
        self.reached.insert(section.title);
        for Key { name, form, .. } in section.keys {
            let said = self.said(pointer, name, json!([[[]]]));
            if said.is_empty() || said.contains("unknown key") {
                self.failures.push(format!("{pointer}/{name} is not read: {said}"));
            }
            if let Form::Words(words) | Form::OneOrMore(Form::Words(words)) = form {
                let said = self.said(pointer, name, json!(STRANGE));
                if !words.iter().all(|word| said.contains(word)) {
                    self.failures.push(format!("{pointer}/{name} takes other words: {said}"));
                }
            }
            if let Some(value) = value.get(name) {
                self.form(form, value, &format!("{pointer}/{name}"));
            }
        }
    }

    fn form(&mut self, form: &Form, value: &Value, pointer: &str) {
        match (form, value) {
            (Form::Keys(section), Value::Object(given)) => {
                let known =
                    given.keys().all(|name| section.keys.iter().any(|key| key.name == name));
                let mut required = section.keys.iter().filter(|key| key.default == REQUIRED);
                if known && required.all(|key| given.contains_key(key.name)) {
                    self.section(section, value, pointer);
                }
            }
            (Form::Named(each), Value::Object(all)) => {
                all.iter()
                    .for_each(|(name, entry)| self.form(each, entry, &format!("{pointer}/{name}")));
            }
            (Form::List(each) | Form::OneOrMore(each), Value::Array(all)) => {
                for (index, item) in all.iter().enumerate() {
                    self.form(each, item, &format!("{pointer}/{index}"));
                }
            }
            (Form::Either(forms), _) => {
                forms.iter().for_each(|choice| self.form(choice, value, pointer))
            }
            (_, _) => {}
        }
    }
}

/// A key is allowed as soon as it is in the table, so its reader must not forget it.
#[test]
fn no_key_of_the_table_is_ignored() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut trial = Trial { folder, reached: BTreeSet::new(), failures: Vec::new() };
    assert_eq!(trial.said("", "mode", json!("act")), "");

    trial.section(&FILE, &parsed(EVERY_MAPPING), "");
    assert_eq!(trial.failures, [""; 0], "see src/app/config/keys.rs");
    let all: BTreeSet<&str> = FILE.all().iter().map(|section| section.title).collect();
    assert_eq!(trial.reached, all, "see tests/it/config/every-mapping.yaml");
}

#[test]
fn the_schema_accepts_valid_files_and_finds_mistakes() {
    let validator = jsonschema::draft202012::new(&schema()).expect("it is a schema");
    for text in [EVERY_MAPPING, include_str!("../../deploy/spot.yaml")] {
        let file = parsed(text);
        let faults: Vec<String> =
            validator.iter_errors(&file).map(|fault| fault.to_string()).collect();
        assert_eq!(faults, [""; 0]);
    }

    for (right, wrong) in [
        ("here:", "mode: armed\nhere:"),
        ("pins:", "pinz:"),
        ("listen: \"127.0.0.1:8010\",", ""),
        ("{ file: page }", "hunter2"),
        ("guest: 200", "guest: 200, idle: 20"),
    ] {
        assert!(!validator.is_valid(&parsed(&EVERY_MAPPING.replace(right, wrong))), "{right}");
    }
}

fn read(old: &str, new: &str) -> Result<Config, String> {
    assert!(EVERY_MAPPING.contains(old), "{old}");
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path().join("spot.yaml");
    fs::write(&path, EVERY_MAPPING.replace(old, new)).expect("written");
    Config::read_without_secrets(path).map_err(|faults| faults.join("\n"))
}

#[test]
fn addresses_are_taken_in_capitals_and_without_brackets() {
    for (old, new, plain) in [
        ("https://127.0.0.1:8007", "HTTPS://127.0.0.1:8007", "https://127.0.0.1:8007"),
        ("http://127.0.0.1:82", "HTTP://127.0.0.1:82", "http://127.0.0.1:82"),
        ("ipmi: 127.0.0.1", "ipmi: '::1'", "ipmi: '[::1]'"),
    ] {
        assert_eq!(read(old, new).expect(new).machines, read(old, plain).expect(plain).machines);
    }

    let why = read("tcp: \"127.0.0.1:2049\"", "ping: 127.0.0.1").expect_err("there is no ping");
    assert!(why.contains("does not ping") && why.contains("`tcp: ADDRESS:PORT`"), "{why}");
}

#[test]
fn pins_without_a_value_are_one_fault() {
    let faults = read(&format!("\"{}\"", ["11"; 32].join(":")), "").expect_err("there is no pin");
    assert!(faults.contains("`pins` has no value") && faults.lines().count() == 1, "{faults}");
}

#[test]
fn a_price_may_be_a_number_or_a_signal_alone() {
    let price = |text: &str| {
        let config = read("{ per_kwh: 0.32, currency: EUR }", text)?;
        let price = config.price.expect("a price");
        Ok::<_, String>((price.per_kwh_millionths, price.currency, config.price_signal))
    };

    assert_eq!(price("0.32"), Ok((320_000, String::new(), None)));
    assert_eq!(price("0,32 €"), Ok((320_000, "€".into(), None)));
    assert_eq!(price("tariff EUR"), Ok((0, "EUR".into(), Some("tariff".into()))));
    assert!(price("dear").is_err_and(|why| why.contains("a number such as 0.32")));
}

#[test]
fn spot_check_judges_the_file_without_its_secrets() {
    const SECRET: &str = "5ec2e7a1-0b5e-4c1d-9a55-0123456789ab";
    let folder = tempfile::tempdir().expect("a folder");
    let write =
        |name: &str, text: &str| fs::write(folder.path().join(name), text).expect("written");
    let check = |args: &[&str]| {
        let output =
            spot().current_dir(folder.path()).arg("check").args(args).output().expect("it runs");
        let said = String::from_utf8([output.stdout, output.stderr].concat()).expect("UTF-8");
        (output.status.code().expect("a code"), said)
    };

    fs::create_dir(folder.path().join("policies")).expect("made");
    write("policies/spot.yaml", "hosts: { host1: { tier: low } }\n");
    write("spot.yaml", EVERY_MAPPING);
    write("other.yaml", EVERY_MAPPING);

    for (name, says) in [
        ("spot.yaml", "its secrets were not read"),
        ("other.yaml", "its secrets were not read"),
        ("policies/spot.yaml", "1 file, valid"),
    ] {
        let (code, said) = check(&[name]);
        assert!(code == 0 && said.contains(says), "{name}: {said}");
    }

    let pasted = EVERY_MAPPING.replace("file: token", &format!("{SECRET}: 1"));
    write("spot.yaml", &pasted.replace("here:", "moed: act\nhere:"));
    for (args, exit, severity) in [(&["spot.yaml"][..], 1, "error"), (&[], 0, "warning")] {
        let (code, said) = check(args);
        assert!(
            code == exit && said.contains(&format!("{severity}: unknown key `moed`")),
            "{said}"
        );
        assert!(said.contains("spot.yaml:7:1") && !said.contains(&SECRET[..8]), "{said}");
    }

    let report: Value =
        serde_json::from_str(&check(&["spot.yaml", "--format=json"]).1).expect("JSON");
    let faults = report["faults"].as_array().expect("faults");
    assert!(faults.iter().any(|fault| fault["path"] == "moed" && fault["line"] == 7), "{report}");
}

#[test]
fn a_unit_that_got_no_credentials_is_told_why() {
    let folder = tempfile::tempdir().expect("a folder");
    let text = "hosts: { host1: { url: 127.0.0.1, certificate_name: pve1.example.org } }\n\
                token: { id: 'spot@pve!spot', credential: pve-token }\nwake_only: 127.0.0.1:9\n";
    fs::write(folder.path().join("spot.yaml"), text).expect("written");
    // Not even root can look into this.
    fs::write(folder.path().join("credentials"), "").expect("written");

    let output = spot()
        .current_dir(folder.path())
        .args(["--config", "spot.yaml", "run"])
        .env("INVOCATION_ID", "1")
        .env_remove("CREDENTIALS_DIRECTORY")
        .output()
        .expect("it runs");
    let said = String::from_utf8(output.stderr).expect("UTF-8");
    assert!(said.contains("linuxcontainers.org") && said.contains("zzzz-credentials"), "{said}");
}
