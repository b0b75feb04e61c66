//! Corrupted reports: truncated, with lines lost, duplicated or garbled, or with changed digits.
//!
//! If such a report can still be parsed, it must not claim more votes, a smaller majority or a
//! quorum that does not exist, unless the other members' reports or corosync.conf contradict it.

use spot_model::quorum::disorder::{OpenQuestion, recognise};

use super::*;

const CASES: u64 = 20_000;
const SEED: u64 = 0x0051_0704;

const REPORTS: &[(&str, &str)] = &[
    ("9.2-votes-3-1-1", "pve1"),
    ("9.2-votes-3-1-1-3", "pve2"),
    ("9.2-votes-1-1-1-host-down", "pve1"),
    ("9.2-lone-node-expected-1", "pve1"),
    ("9.2-wait-for-all", "pve1"),
    ("8.4-votes-3-1-1-2", "pve1"),
    ("8.4-qdevice-alive", "pve1"),
    ("8.4-qdevice-daemon-stopped", "pve1"),
    ("8.4-qdevice-server-dead", "pve1"),
];

/// What the corrupted report claims beyond the true one, if nothing contradicts it.
fn false_claim(spoiled: Evidence, truth: &Evidence, node: &str) -> Option<String> {
    let own = host(node);
    let mut views: BTreeMap<HostName, Evidence> = truth
        .members
        .keys()
        .filter(|other| **other != own)
        .map(|other| (other.clone(), truth.clone()))
        .collect();
    views.insert(own, spoiled.clone());
    let views: BTreeMap<HostName, &Evidence> =
        views.iter().map(|(host, view)| (host.clone(), view)).collect();

    let known = recognise(&views, &|host| host.as_str().replace("host", "pve"));
    if known.iter().any(|problem| {
        matches!(problem.about(), OpenQuestion::Views | OpenQuestion::Quorate | OpenQuestion::File)
    }) {
        return None;
    }

    let claims_more_votes = |(member, shown): (&HostName, &MemberVotes)| {
        let true_votes = truth.members.get(member).map(|member| member.votes);
        true_votes.is_none_or(|votes| shown.votes > votes)
    };
    if let Some(member) = spoiled.members.iter().find(|member| claims_more_votes(*member)) {
        return Some(format!("{member:?}"));
    }

    let device = |view: &Evidence| view.device_votes.unwrap_or(0);
    (spoiled.quorate && !truth.quorate
        || spoiled.total > truth.total
        || spoiled.quorum < truth.quorum
        || device(&spoiled) > device(truth))
    .then(|| format!("{spoiled:?}"))
}

fn must_not_lie(spoiled: &str, name: &str, node: &str, truth: &Evidence, how: &str) -> bool {
    let Ok(read) = read(spoiled, node, host) else { return false };
    if let Some(false_claim) = false_claim(read, truth, node) {
        panic!("{name}, {how}: nothing contradicts {false_claim}\n{spoiled}");
    }
    true
}

#[test]
fn a_truncated_report_never_yields_more_votes() {
    for (name, node) in REPORTS {
        let whole = recorded(name);
        let truth = evidence(name, node);
        let lines: Vec<&str> = whole.split_inclusive('\n').collect();

        for kept in 0..lines.len() {
            let cut: String = lines[..kept].concat();
            must_not_lie(&cut, name, node, &truth, &format!("the first {kept} lines"));

            let half = lines[kept].len() / 2;
            if let Some(half) = lines[kept].get(..half) {
                must_not_lie(
                    &(cut + half),
                    name,
                    node,
                    &truth,
                    &format!("{kept} lines and a half"),
                );
            }
        }
    }
}

/// Makes one change to one line.
fn spoil(lines: &mut Vec<String>, random: &mut fastrand::Rng) {
    // Most of a report concerns other things, so only the part with the votes is changed.
    let start = lines.iter().position(|line| line.starts_with("# pvecm nodes")).unwrap_or(0);
    if lines.len() <= start + 1 {
        return;
    }

    let at = random.usize(start..lines.len());
    match random.u8(0..8) {
        0 => {
            lines.remove(at);
        }
        1 => lines.insert(at, lines[at].clone()),
        2 => lines.truncate(at),
        3 => {
            let other = random.usize(start..lines.len());
            lines.swap(at, other);
        }
        4 => {
            let kept: String = lines[at].chars().filter(|_| random.u8(0..8) > 0).collect();
            lines[at] = kept;
        }
        5 => {
            let garbled = |c: char| if random.u8(0..6) == 0 { random.char(' '..'~') } else { c };
            lines[at] = lines[at].chars().map(garbled).collect();
        }
        _ => {
            // Changes a digit in a line that has one.
            let with_digit = |line: &&String| line.bytes().any(|b| b.is_ascii_digit());
            let count = lines[start..].iter().filter(with_digit).count();
            if count == 0 {
                return;
            }

            let chosen = random.usize(0..count);
            let line = lines[start..]
                .iter_mut()
                .filter(|line| line.bytes().any(|b| b.is_ascii_digit()))
                .nth(chosen);
            let Some(line) = line else { return };

            let digits = line.matches(|c: char| c.is_ascii_digit()).count();
            let mut left = random.usize(0..digits);
            let other = |c: char| {
                if !c.is_ascii_digit() {
                    return c;
                }
                left = left.wrapping_sub(1);
                if left == usize::MAX { random.digit(10) } else { c }
            };
            *line = line.chars().map(other).collect();
        }
    }
}

#[test]
fn a_damaged_report_never_panics_or_claims_too_much() {
    let mut random = fastrand::Rng::with_seed(SEED);
    let truths: Vec<(String, Evidence)> =
        REPORTS.iter().map(|(name, node)| (recorded(name), evidence(name, node))).collect();

    let mut still_read = 0;
    for case in 0..CASES {
        let which = random.usize(0..REPORTS.len());
        let (name, node) = REPORTS[which];
        let (whole, truth) = &truths[which];
        let mut lines: Vec<String> = whole.lines().map(str::to_owned).collect();
        for _ in 0..random.usize(1..=3) {
            spoil(&mut lines, &mut random);
        }

        let how = format!("case {case} of seed {SEED:#x}");
        still_read += u64::from(must_not_lie(&lines.join("\n"), name, node, truth, &how));
    }

    // Some reports must still parse; otherwise a parser that rejects everything would pass.
    assert!(still_read > CASES / 20 && still_read < CASES, "{still_read} of {CASES} still read");
}
