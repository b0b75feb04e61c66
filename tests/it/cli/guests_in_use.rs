//! What the commands and the web UI say of a guest that is in use, and of the one that it needs.

use spot_testkit::ports::free_address;

use super::Home;
use super::another_hour::request;

const WORLD: &str = "
cluster: homelab
start: 2026-11-23T05:00:00Z
hosts:
  - { name: host1, votes: 3, always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02' }
guests:
  - { vmid: 200, kind: vm, name: nas, host: host2 }
  - vmid: 201
    kind: ct
    name: jellyfin
    host: host2
    habits: [{ days: Mon-Fri, from: '03:00', for: 18h }]
tokens: [{ id: 'root@pam!full', secret: '11111111-2222-3333-4444-555555555555' }]
";

const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02', enforce: true, wake: { proven: true } }
guests:
  - { match: { name: nas }, otherwise: shutdown }
  - { match: { name: jellyfin }, otherwise: shutdown, in_use: wait, needs: [nas] }
";

#[test]
fn status_why_and_the_page_say_who_is_in_use_and_who_is_needed() {
    let home = Home::of(WORLD, POLICY);
    let page = free_address();
    home.configure(|config| {
        format!("{config}page: {{ listen: '{page}', private: false, names: spot.example.org }}\n")
    });
    let mut service = home.service();
    service.says("guest 201 is in use");

    for (command, words) in [
        (&["status"][..], "jellyfin (201, in use)"),
        (&["status"], "nas (200, needed by jellyfin)"),
        (&["why", "jellyfin"], "It is in use: 40 % CPU (busy from 10 %)."),
        (&["why", "host2"], "jellyfin is in use: 40 % CPU (busy from 10 %)"),
        (&["why", "nas"], "It is needed by"),
    ] {
        let (_, out, err) = home.spot(command);
        assert!(out.contains(words), "{words}: {out}{err}");
    }

    assert!(request(page, "GET", "/").contains("(in use)"));
    let shown = request(page, "GET", "/host/host2");
    for words in [
        "jellyfin is in use: 40 % CPU (busy from 10 %)",
        "Needs</dt><dd>nas",
        "Needed by</dt><dd>jellyfin",
    ] {
        assert!(shown.contains(words), "{words}: {shown}");
    }
}

/// The same home with a camera recorder, which is beyond the limits of an idle level.
fn with_recorder(script: &str) -> Home {
    let habits = "habits: [{ days: Mon-Fri, from: '03:00', for: 18h }]";
    let world = WORLD.replace(habits, "cores: 4\n    idle_load: { cpu: 30%, received: 2 MB/s }");
    Home::of(&format!("{world}script: [{script}]\n"), POLICY)
}

fn output_on_one_line(home: &Home, command: &[&str]) -> String {
    let (_, out, err) = home.spot(command);
    (out + &err).split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn a_guest_is_no_longer_called_never_idle_after_spot_learn() {
    let home = with_recorder("");
    let mut service = home.service();
    service.says("guest 201 is in use");
    let is_named = || {
        [&["doctor"][..], &["check", "--live"]]
            .map(|command| output_on_one_line(&home, command).contains("is never idle"))
    };
    assert_eq!(is_named(), [true; 2]);

    // The service has only just started, but PVE's history shows this load for a whole day.
    let said = output_on_one_line(&home, &["learn", "jellyfin"]);
    assert!(said.contains("from 45 % CPU") && said.contains("or 3 MB/s received"), "{said}");
    assert_eq!(is_named(), [false; 2]);

    output_on_one_line(&home, &["learn", "201", "--forget"]);
    assert_eq!(is_named(), [true; 2]);
}

#[test]
fn doctor_names_the_histories_that_cannot_be_read() {
    let home = with_recorder(
        "{ after: 0s, answers: { path: rrddata, times: 1000, how: { status: 500 } } }",
    );

    let said = output_on_one_line(&home, &["doctor"]);
    for words in
        ["cannot read the network traffic of host2", "cannot read the past load of guest 201"]
    {
        assert!(said.contains(words), "{words}: {said}");
    }
}

/// What the journal says about a game that is played from 18:05 on.
fn journal_of_a_game(rule: &str, event: &str) -> String {
    let story = format!(
        "home: reference
guests: [{{ vmid: 120, kind: ct, name: game, host: host2, state: stopped }}]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: {{ tier: low }}
    host2: {{ tier: medium, mac: 'a8:a1:59:00:00:02', enforce: true, wake: {{ proven: true }} }}
  guests: [{{ match: {{ name: game }}, otherwise: shutdown, {rule} }}]
  policies: [{{ name: day, hosts: [host2], run: [{{ from: '08:00', to: '18:30' }}] }}]
begins: Mon 17:55
events:
  - {{ at: 'Mon 18:01', {event} }}
  - {{ at: 'Mon 18:05', load: {{ guest: 120, cpu: 60% }} }}
  - {{ at: 'Mon 18:45', up: host2, for: 1h }}
ends: Mon 18:50
expect: [{{ at: 'Mon 18:49', running: [120] }}]"
    );

    let file = tempfile::Builder::new().suffix(".yaml").tempfile().expect("a file");
    std::fs::write(&file, story).expect("written");
    let played =
        super::spot().args(["demo", "-v", "--story"]).arg(file.path()).output().expect("it runs");
    assert!(played.status.success(), "{played:?}");
    String::from_utf8_lossy(&played.stdout).split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn a_use_that_goes_on_is_not_said_to_be_no_longer_waited_for() {
    let journal = journal_of_a_game("in_use: wait", "up: 120, for: 10m");
    assert!(journal.contains("host2 now has another reason to be on"), "{journal}");
    assert!(!journal.contains("no longer waits"), "{journal}");
}
