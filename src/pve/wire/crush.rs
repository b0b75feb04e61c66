//! The rules of Ceph's CRUSH map, in the text that `crushtool --decompile` prints.

use std::collections::BTreeMap;

use super::data;

/// What a rule keeps the copies of a pool apart by.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FailureDomain {
    /// Several copies may lie on one host.
    Osd,
    HostOrLarger,
}

/// The rules of a CRUSH map, by their IDs.
pub type CrushRules = BTreeMap<u64, FailureDomain>;

/// `GET /nodes/{n}/ceph/crush`
pub fn crush_rules(body: &[u8]) -> Result<CrushRules, String> {
    Ok(rules(&data::<String>(body)?))
}

fn rules(map: &str) -> CrushRules {
    let mut rules = CrushRules::new();
    let mut id = None;
    let mut domain = FailureDomain::HostOrLarger;
    let mut has_emitted = false;

    for line in map.lines() {
        match line.split_whitespace().collect::<Vec<_>>()[..] {
            ["rule", ..] => (id, domain, has_emitted) = (None, FailureDomain::HostOrLarger, false),
            // Buckets have IDs too, but negative ones.
            ["id", number, ..] => id = number.parse().ok(),
            // One OSD for each bucket of the step before keeps the copies as far apart as those.
            ["step", .., count, "type", "osd"] if count != "1" => domain = FailureDomain::Osd,
            // The steps after an `emit` may choose the same hosts again.
            ["step", "emit"] if has_emitted => domain = FailureDomain::Osd,
            ["step", "emit"] => has_emitted = true,
            ["}"] => rules.extend(id.take().map(|id| (id, domain))),
            _ => {}
        }
    }
    rules
}

#[cfg(test)]
mod tests {
    use super::FailureDomain::{HostOrLarger, Osd};
    use super::*;

    #[test]
    fn a_rule_is_by_osd_if_it_can_choose_several_of_one_host() {
        for (steps, expected) in [
            ("step chooseleaf firstn 0 type host", HostOrLarger),
            ("step choose firstn 2 type rack\nstep chooseleaf firstn 2 type host", HostOrLarger),
            ("step choose firstn 0 type host\nstep choose firstn 1 type osd", HostOrLarger),
            ("step choose firstn 0 type osd", Osd),
            ("step chooseleaf firstn -1 type osd", Osd),
            ("step choose indep 3 type host\nstep choose indep 2 type osd", Osd),
            ("step choosemsr 3 type host\nstep choosemsr 2 type osd", Osd),
            (
                "step chooseleaf firstn 1 type host\nstep emit\n\
                 step take default class hdd\nstep chooseleaf firstn 0 type host",
                Osd,
            ),
        ] {
            let map = format!(
                "type 0 osd\nhost host1 {{\n\tid -3\t\t# do not change unnecessarily\n}}\n\
                 rule first {{\n\tid 4\n\tstep take default\n{steps}\n\tstep emit\n}}\n\
                 rule second {{\n\tid 7\n\tstep chooseleaf firstn 0 type host\nstep emit\n}}\n"
            );
            assert_eq!(rules(&map), [(4, expected), (7, HostOrLarger)].into(), "{steps}");
        }
    }
}
