//! What `spot edit` shows of the result before it asks.

use super::{Desk, SAVE, answered, at_terminal};
use crate::cli::Home;

#[test]
fn the_week_of_a_host_is_drawn_if_its_hours_change() {
    let quiet = r#"s/tier: medium,/& quiet: [{ from: "19:00", to: "22:00" }],/"#;
    for (script, hours) in [
        ("s/0 20 /0 8 /".to_owned(), Some("········█···············")),
        (format!("s/for: 1h/for: 3h/; {quiet}"), Some("······················█·")),
        ("s/office-hours/evenings/".to_owned(), None),
    ] {
        let desk = Desk::new();

        let (_, said) = answered(desk.edit(&format!("sed -i '{script}'"), "policies"), SAVE, "n");

        match hours {
            Some(hours) => assert_eq!(said.matches(hours).count(), 7, "{said}"),
            None => assert!(!said.contains("The new hours of host2"), "{said}"),
        }
        assert!(!said.contains("The new hours of host3"), "{said}");
    }
}

#[test]
fn a_skip_that_no_longer_covers_its_window_is_named() {
    let home = Home::new();
    let _service = home.service();
    assert_eq!(home.run(&["skip", "host2", "tomorrow"]).0, 0);

    let talk = at_terminal(&home.folder, "sed -i s/1h/2h/", "exec \"$SPOT\" edit");
    let (_, said) = answered(talk, SAVE, "n");

    let uncovered =
        "no longer covers the schedule office-hours, which still applies from Tue 21:00";
    assert!(said.contains(uncovered), "{said}");
}
