//! Malformed and hostile policies, answers, packets, requests and journals: thousands of random
//! ones, with the same checks as in the fuzzer.
//!
//! The random inputs start from a corpus (`tests/fuzz/corpus`, and answers recorded from real
//! servers), first unchanged and then with parts replaced. `PROPTEST_CASES=2000000 cargo test
//! --test it odd_inputs::` sets their number.

#[path = "../fuzz/claims.rs"]
mod claims;
#[path = "../fuzz/contact.rs"]
mod contact;
mod evidence;

use std::path::Path;
use std::sync::Arc;

use proptest::prelude::*;

/// How many inputs each test draws; `PROPTEST_CASES` overrides it.
fn drawn() -> ProptestConfig {
    let cases = spot_testkit::sample::size("PROPTEST_CASES", 200, 20_000);
    let cases = u32::try_from(cases).expect("a number of cases");
    ProptestConfig { cases, failure_persistence: None, ..ProptestConfig::default() }
}

/// Parts of policies, and some that do not belong into one.
fn pieces() -> impl Strategy<Value = String> {
    let piece = prop_oneof![
        4 => prop::sample::select(vec![
            "hosts:", "guests:", "policies:", "quorum:", "timezone: UTC", "host1", "tier: low",
            "tier: high", "mac: \"a8:a1:59:00:00:03\"", "- name: a", "run:", "from: ", "to: ", "for: 1h",
            "\"0 8 * * 1-5\"", "\"30 2 * * *\"", "* * * * *", "except: [05-01]", "match: { any: true }",
            "prefer: [host1]", "otherwise: { hibernate: { else: migrate } }", "hosts: [host1]",
            "{", "}", "[", "]", ", ", ": ", "\n", "\n  ", "\n    ", "- ", "&a ", "*a", "!!str ", "<<: ",
            "---\n", "...\n", "\t", "\r\n", "\r", "\u{feff}", "\u{85}", "\u{2028}", "|\n", ">-\n", "? ",
            "#", "'", "\"", "\\", "\0", "ä", "🦀", "~", "null", "true", "-1", "99999999999999999999",
        ]).prop_map(str::to_owned),
        1 => "\\PC{0,6}",
    ];
    prop::collection::vec(piece, 0..24).prop_map(|pieces| pieces.concat())
}

fn cron_like() -> impl Strategy<Value = String> {
    prop_oneof![
        3 => "[0-9*?/,-]{1,5}( [0-9*?/,-]{1,4}){4,5}",
        2 => "[0-9]{1,2} ([0-9]|1[0-9]|2[0-3]) \\* \\* (\\*|[0-7]|[0-3]-[4-7]|Mon-Fri|sat)",
        1 => "[ -~]{0,24}",
        1 => "\\PC{0,24}",
    ]
}

fn value_like() -> impl Strategy<Value = String> {
    prop_oneof![
        3 => "-?[0-9]{1,21} ?(w|d|h|m|s|min|GiB|MB|%|MiB/s|Gbit/s|B)?([0-9]{1,3}[hms])?",
        2 => "[0-9]{0,4}-?[0-9]{2}-[0-9]{2}(\\.\\.)?([0-9]{4}-)?[0-9]{0,2}-?[0-9]{0,2}",
        2 => "\\PC{0,24}",
    ]
}

/// A real server's report with a part replaced.
fn report_like() -> impl Strategy<Value = String> {
    let whole = include_str!("../recorded/client/report-8.4-qdevice-alive.txt");
    let insert = prop_oneof!["\\PC{0,12}", "[0-9]{1,3}", Just(String::new())];
    (0..whole.len(), 0usize..90, insert).prop_map(move |(start, length, insert)| {
        let end = (start + length).min(whole.len());
        let (before, after) = (whole.get(..start), whole.get(end..));
        format!("{}{insert}{}", before.unwrap_or(whole), after.unwrap_or(""))
    })
}

/// Every file of these folders below `tests/`, by path.
fn corpus(folders: &[&str]) -> Vec<Vec<u8>> {
    let tests = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests");
    let mut paths: Vec<_> = folders
        .iter()
        .flat_map(|folder| std::fs::read_dir(tests.join(folder)).expect("a folder of the corpus"))
        .map(|entry| entry.expect("an entry").path())
        .filter(|path| path.is_file())
        .collect();
    paths.sort();
    assert!(!paths.is_empty());
    paths.iter().map(|path| std::fs::read(path).expect("a file")).collect()
}

/// One of these with up to three parts replaced.
fn mutated(corpus: Vec<Vec<u8>>) -> impl Strategy<Value = Vec<u8>> {
    let insert = prop_oneof![
        3 => Just(Vec::new()),
        3 => prop::sample::select(vec![
            "null", "-1", "0", "1e309", "18446744073709551616", "true", "\"\"", "{}", "[]", "[[[[", "\\u0000",
            "\u{1b}[2J", "<b>", "\u{202e}", "\"data\":", ",", ":", "}", "]", "\n", "9999-12-31T23:59:59Z",
        ])
        .prop_map(|text| text.as_bytes().to_vec()),
        2 => prop::collection::vec(any::<u8>(), 0..8),
    ];
    let edit = (any::<prop::sample::Index>(), 0usize..60, insert);
    let whole = (0..corpus.len(), prop::collection::vec(edit, 0..4));
    let corpus = Arc::new(corpus);

    whole.prop_map(move |(which, edits)| {
        let mut bytes = corpus[which].clone();
        for (at, length, insert) in edits {
            let start = at.index(bytes.len() + 1);
            let end = (start + length).min(bytes.len());
            bytes.splice(start..end, insert);
        }
        bytes
    })
}

/// The unchanged corpus.
#[test]
fn earlier_findings_are_parsed_or_refused_with_a_message() {
    for bytes in corpus(&["recorded/client", "fuzz/corpus/body"]) {
        contact::body(&bytes);
        contact::reply(200, "OK", &bytes);
    }
    for bytes in corpus(&["fuzz/corpus/control"]) {
        contact::control(&bytes);
    }
    for bytes in corpus(&["fuzz/corpus/web"]) {
        contact::web(&bytes);
    }
    for bytes in corpus(&["fuzz/corpus/rows"]) {
        contact::rows(std::str::from_utf8(&bytes).expect("rows are text"));
    }
}

proptest! {
    #![proptest_config(drawn())]
    #[test]
    fn any_bytes_from_any_endpoint_are_parsed_or_refused_with_a_message(
        bytes in mutated(corpus(&["recorded/client", "fuzz/corpus/body"])
            .into_iter()
            .filter(|body| body.len() < 4_096)
            .collect())
    ) {
        contact::body(&bytes);
    }

    #[test]
    fn any_status_line_is_success_failure_or_unclear(
        status in prop_oneof![1 => 100u16..1000, 1 => 595u16..600, 1 => Just(500), 1 => Just(200)],
        reason in "\\PC{0,20}|[\\x00-\\x1f\\x7f-\\x9f]{0,9}|(<b>|got timeout|no such VM|\u{202e}){1,3}",
        body in mutated(corpus(&["fuzz/corpus/body"])),
    ) {
        contact::reply(status, &reason, &body);
    }

    #[test]
    fn a_frame_wakes_only_the_host_it_names(
        before in prop::collection::vec(any::<u8>(), 0..20),
        sync in 0usize..9,
        mac in prop_oneof![Just([0xa8u8, 0xa1, 0x59, 0, 0, 3]), any::<[u8; 6]>()],
        times in 0usize..20,
        after in prop::collection::vec(any::<u8>(), 0..9),
    ) {
        let ff = vec![0xff; sync];
        let frame = [before, ff, mac.repeat(times), after].concat();
        contact::packet(&frame);
    }

    #[test]
    fn any_line_on_the_socket_is_handled_or_refused_with_a_message(
        line in mutated(corpus(&["fuzz/corpus/control"]))
    ) {
        contact::control(&line);
    }

    #[test]
    fn any_request_to_the_page_is_answered_and_triggers_no_command(
        request in mutated(corpus(&["fuzz/corpus/web"]))
    ) {
        contact::web(&request);
    }

    #[test]
    fn any_journal_rows_are_accepted_or_refused(
        rows in mutated(corpus(&["fuzz/corpus/rows"]))
    ) {
        contact::rows(&String::from_utf8_lossy(&rows));
    }
}

/// Changed bytes in the journal's file: it still opens, or reports the fault.
#[test]
fn a_corrupted_journal_opens_or_names_the_damage() {
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path().join("journal.db");
    let mut store =
        spot_service::journal::Journal::open(&path, "home", "test").expect("a new journal");

    let text = corpus(&["fuzz/corpus/rows"]).remove(0);
    let text = String::from_utf8(text).expect("rows are text");
    let entries: Vec<spot_planner::ledger::Entry> =
        text.lines().filter_map(|line| serde_json::from_str(line).ok()).collect();
    for entry in &entries {
        let now = spot_model::Moment {
            civil: jiff::Timestamp::from_second(1_790_000_000).expect("an instant"),
            monotonic: std::time::Duration::ZERO,
        };
        // The rows of a corpus may contradict each other; the accepted ones form a journal.
        let _unfit = store.record(now, std::slice::from_ref(entry));
    }
    drop(store);

    let whole = std::fs::read(&path).expect("the journal");
    let mut random = fastrand::Rng::with_seed(1);
    let mut opened = 0;
    for _ in 0..300 {
        let mut bytes = whole.clone();
        for _ in 0..random.usize(1..8) {
            let place = random.usize(..bytes.len());
            bytes[place] = random.u8(..);
        }
        std::fs::write(&path, &bytes).expect("written");
        match spot_service::journal::Journal::open(&path, "home", "test") {
            Ok(_) => opened += 1,
            Err(fault) => assert!(!fault.sentence().is_empty() && !fault.remedy().is_empty()),
        }
    }

    assert!(opened < 300, "some damage is found");
}

proptest! {
    #![proptest_config(drawn())]
    #[test]
    fn any_text_is_a_consistent_report_or_refused_with_a_message(text in report_like()) {
        claims::report(&text);
    }

    #[test]
    fn any_text_is_a_policy_or_refused_with_a_message(text in pieces()) {
        claims::policy(&text);
    }
}

proptest! {
    #![proptest_config(drawn())]
    #[test]
    fn any_text_is_a_cron_expression_or_refused_with_a_message(text in cron_like()) {
        claims::cron(&text);
    }
}

proptest! {
    #![proptest_config(drawn())]
    #[test]
    fn any_text_is_a_value_or_refused_with_a_message(text in value_like()) {
        claims::scalars(&text);
    }
}

/// Inputs that random changes do not find: large, deeply nested, or malicious.
#[test]
fn hostile_texts_are_refused_quickly() {
    let billion =
        "a: &a [x,x,x,x,x,x,x,x,x]\nb: &b [*a,*a,*a,*a,*a,*a,*a,*a,*a]\nc: &c [*b,*b,*b,*b]\n";
    for text in [
        "x".repeat(10 << 20),
        "\n".repeat((1 << 20) - 1),
        "[".repeat(1 << 20),
        "{a: ".repeat(200_000),
        "- ".repeat(500_000),
        "? ".repeat(400_000),
        "\t".repeat(100_000),
        format!("hosts: {}", "'".repeat(100_001)),
        format!("timezone: {}", "é".repeat(500_000)),
        billion.repeat(1_000),
        format!("policies: [{}]", "*a, ".repeat(100_000)),
        format!(
            "policies:\n{}",
            " - {name: a, hosts: [b], run: [{from: 0 8 * * *, for: 1h}]}\n".repeat(15_000)
        ),
    ] {
        claims::policy(&text);
    }
}

/// Heap and stacks together in KiB, as limited by `ulimit -d`.
const MEMORY_KIB: u32 = 64 * 1024;
const MIB: usize = 1 << 20;

/// The exit code of `spot check` for this text with limited memory.
fn checked_within(memory_kib: u32, name: &str, text: &str) -> Option<i32> {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("a.yaml");
    std::fs::write(&file, text).expect("written");

    let output = std::process::Command::new("sh")
        .args(["-c", &format!("ulimit -d {memory_kib} && exec \"$0\" check \"$1\"")])
        .args([env!("CARGO_BIN_EXE_spot").as_ref(), file.as_os_str()])
        .output()
        .expect("a shell");
    if memory_kib == MEMORY_KIB {
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(said.is_empty(), "{name}: {said}");
    }
    output.status.code()
}

#[test]
#[ignore = "slow; tests/run odd_inputs runs it"]
fn no_file_needs_more_than_64_mib() {
    let many = |start: &str, piece: &str| {
        let room = (MIB - start.len()) / piece.len();
        format!("{start}{}", piece.repeat(room))
    };
    let window = "- {name: a, hosts: [b], run: [{from: \"0 8 * * *\", for: 1h}]}\n";
    let bomb: String = ('b'..'t')
        .map(|c| {
            let before = char::from(u8::try_from(c).expect("ASCII") - 1);
            format!("{c}: &{c} [{}]\n", vec![format!("*{before}"); 9].join(", "))
        })
        .collect();

    for (name, text) in [
        ("ten megabytes", "a: b\n".repeat(2 * MIB)),
        ("an alias bomb", format!("a: &a [x, x, x, x, x, x, x, x, x]\n{bomb}")),
        ("nested lists", many("", "[")),
        ("nested mappings", many("", "{a: ")),
        ("nested blocks", many("", "- ")),
        ("empty values", many("[", ",")),
        ("empty values on lines", many("[", ",\n")),
        ("pairs", many("{", "a: b,")),
        ("colons", many("[", ":,")),
        ("keys", many("", "k: 1\n")),
        ("hosts", (0..40_000).map(|n| format!("h{n}: {{}}\n")).collect()),
        ("windows", many("policies:\n", window)),
        ("one long value", many("a: ", "é")),
        ("escapes", many("a: \"", "\\n")),
        ("aliases", many("", "*a ")),
        ("lines", many("", "\n")),
    ] {
        assert_eq!(checked_within(MEMORY_KIB, name, &text), Some(1), "{name}");
    }

    // The limit works: with a hundredth of it, the program cannot start.
    assert_ne!(checked_within(MEMORY_KIB / 100, "little", "a: b"), Some(1));
}
