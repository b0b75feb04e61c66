//! A host whose certificate comes from a CA that the system trusts. The CA of the simulated cluster
//! stands in for it.

use std::fs;

use spot::config::Config;
use spot_pve::{Secret, Survey, TlsTransport};

use super::{Home, exit_and_output};

#[test]
fn doctor_advises_the_name_in_place_of_the_pin_and_only_that_name_is_accepted() {
    let home = Home::new();
    let mut access = Config::read_without_secrets(home.path("spot.yaml")).expect("valid").access;
    access.secret = Secret::new("11111111-2222-3333-4444-555555555555");
    let survey = Survey::new(TlsTransport::new(&access).expect("TLS"), access.token.clone());
    let runtime =
        tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
    let authority = runtime.block_on(survey.authority(&"host1".into(), "host1"));
    fs::write(home.path("system.pem"), authority.expect("read").expect("a CA")).expect("written");

    let doctor = || {
        let mut command = home.command(&["doctor", "-v"]);
        command.env("SSL_CERT_FILE", "system.pem").env_remove("SSL_CERT_DIR");
        exit_and_output(&command.output().expect("it runs")).1
    };
    let verify_as = |name: &str| {
        let url = &access.addresses[&spot_model::HostName::from("host1")].url;
        let host1 = format!("  host1: {{ url: '{url}', certificate_name: {name} }}");
        home.configure(|config| {
            let before = config.lines().find(|line| line.starts_with("  host1:")).expect("host1");
            config.replace(before, &host1)
        });
    };

    let said = doctor();
    assert!(said.contains("is pinned") && said.contains("certificate_name: host1"), "{said}");
    verify_as("host1");
    let said = doctor();
    assert!(said.contains("vouched for by a public CA") && said.contains("No errors"), "{said}");
    verify_as("host2");
    assert!(doctor().contains("which spot.yaml does not accept"));
}
