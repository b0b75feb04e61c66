//! Policies for tests: a valid one, one with every key, and lists of errors and warnings.
//!
//! They are shared, because the reader and the schema are tested against the same mistakes.

/// A valid policy; each test adds or changes one thing.
pub(crate) const SOUND: &str = r#"timezone: Europe/Berlin
hosts:
  host1: { tier: low }
  host3: { tier: high, mac: "a8:a1:59:00:00:03" }
policies:
  - name: work
    hosts: [host3]
    run: [{ from: "0 8 * * Mon-Fri", for: 10h }]
"#;

/// Every key of a policy file, once.
pub(crate) const EVERY_KEY: &str = r#"
timezone: Europe/Berlin
hosts:
  host1: { tier: low }
  host2:
    tier: medium
    mac: ["a8:a1:59:00:00:02", A8-A1-59-00-00-12]
    serves: [{ storage: pbs, busy_when: backups }, { qnetd: true }]
  host3:
    node: pve3
    tier: high
    mac: a8:a1:59:00:00:03
    wake:
      broadcast: 192.168.1.255
      interface: vmbr0
      password: { credential: wol-host3 }
      relay: host1
      proven: true
    boot_within: 6m
    min_on: 30m
    min_off: 0
    starts_a_day: 2
    lease: 4h30m
    quiet: [{ from: "0 22 * * *", to: "0 7 * * *" }]
    busy_while: [ssh-sessions]
    before_off: [drain-node, set-noout]
    after_on: unset-noout
    enforce: true
    knock: true
    idle: { below: 5%, for: 20m }
    ahead: 10m
    reserve: 2 GiB
    inhibit: { backups: false, tasks: true, zfs: true, logins: true }
    watts: { off: 2, idle: 48.5, busy: 210 }
guests:
  - match: { vmid: 101, name: "web-*", tag: a, pool: p, type: vm }
    prefer: host2
    otherwise: migrate
    local_disks: move
    apart: web
    knock: true
    idle: 5m
  - { match: { tag: batch }, prefer: [host3], preemptible: true }
  - { match: { tag: backup-server }, prefer: [host2], serves: pbs }
  - { match: { name: nas }, serves: [tank, iso], ready_when: "smb = open" }
  - { match: { vmid: [105, 106] }, needs: [nas, 105] }
  - { match: { tag: music }, in_use: { cpu: 5%, traffic: 20 kB/s, quiet_for: 10m, at_most: 3h } }
  - { match: { tag: films }, in_use: { cpu: 20%, sent: 30 kB/s } }
  - { match: { tag: kids }, run: [{ from: "0 14 * * *", to: "0 20 * * *" }] }
policies:
  - name: nightly-backup
    hosts: host2
    for_backups: { storage: pbs, before: 10m }
  - name: elsewhere
    hosts: [host3]
    timezone: America/New_York
    run: [{ from: "0 0 8 * * 1-5", for: 8h }]
    except: ["2026-12-24..2027-01-02", "05-01"]
  - name: builds
    hosts: [host3]
    when: "builds > 0"
    rest_when: "mains = battery"
  - name: overflow
    hosts: [host3]
    when_full: { hosts: [host1], memory: 85%, cpu: 80%, for: 5m }
  - name: cheap
    hosts: [host2]
    run: [{ from: "0 22 * * *", to: "0 7 * * *", for: 4h }]
    cheapest: price
  - name: outage
    rest_when: { is: "mains = battery", for: 5m, over_leases: true, guests: { tag: kids } }
quorum: { spare: 1, voters: [host1], evidence: configured, rescue: tell, qnetd: 105 }
migrations: { per_host: 2, bandwidth: 110 MiB/s }
accept: [{ problem: stays_on, of: host3 }]
"#;

pub(crate) const NEEDS_ITSELF: &str = "guests: [{ match: { name: a }, needs: [a] }]\npolicies:";
pub(crate) const NEED_EACH_OTHER: &str =
    "guests: [{ match: { vmid: 101 }, needs: [b] }, { match: { name: b }, needs: 101 }]\npolicies:";

/// Text to replace, replacement, the expected part of the single error, and the text it must point
/// at.
pub(crate) const WRONG: &[(&str, &str, &str, &str)] = &[
    ("policies:", "guests: [{ match: { tag: a }, needs: [] }]\npolicies:", "list is empty", "[]"),
    ("policies:", "guests: [{ match: { tag: a }, needs: 5 }]\npolicies:", "100", "5"),
    ("policies:", "guests: [{ match: { tag: a }, needs: db* }]\npolicies:", "no patterns", "db*"),
    ("policies:", NEEDS_ITSELF, "a circle: a needs a", "[a]"),
    ("policies:", NEED_EACH_OTHER, "a circle: 101 needs b needs 101", "[b]"),
    ("tier: high", "teir: high", "did you mean `tier`?", "teir"),
    ("tier: high", "tier: hihg", "did you mean `high`?", "hihg"),
    ("tier: high, mac", "mac", "the key `tier` is missing", "host3"),
    ("[host3]", "[hots3]", "did you mean `host3`?", "hots3"),
    ("[host3]", "[host1]", "always on and can have no window", "host1"),
    (
        "[host3]",
        "[host1]\n    rest_when: mains = battery",
        "`upsmon` shuts that host down",
        "host1",
    ),
    ("[host3]", "[]", "no host is named", "[]"),
    ("a8:a1:59:00:00:03", "a8:a1:59:00:00", "six pairs", "\"a8:a1:59:00:00\""),
    ("a8:a1:59:00:00:03", "01:00:5e:00:00:01", "multicast", "\"01:00:5e:00:00:01\""),
    ("a8:a1:59:00:00:03", "00:00:00:00:00:00", "all zeroes", "\"00:00:00:00:00:00\""),
    ("\"0 8 * * Mon-Fri\"", "\"0 8 30 2 *\"", "never happens", "\"0 8 30 2 *\""),
    ("\"0 8 * * Mon-Fri\"", "\"0 8 13 * Fri\"", "both the day", "\"0 8 13 * Fri\""),
    ("\"0 8 * * Mon-Fri\"", "\"0 25 * * *\"", "does not fit", "\"0 25 * * *\""),
    ("\"0 8 * * Mon-Fri\"", "* * * * *", "in quotes", "* * * * *"),
    ("for: 10h", "to: \"0 8 * * 1-5\"", "close when it opens", "\"0 8 * * 1-5\""),
    ("for: 10h", "for: -10h", "negative", "-10h"),
    ("for: 10h", "for: 0s", "duration is zero", "0s"),
    ("for: 10h", "for: 0", "duration is zero", "0"),
    ("for: 10h", "for: 10", "no unit", "10"),
    ("for: 10h", "for: 99999999999w", "too long", "99999999999w"),
    ("for: 10h", "for: 400d", "at most 366 days", "400d"),
    (", for: 10h", "", "window has no end", "{ from: \"0 8 * * Mon-Fri\" }"),
    ("for: 10h", "for: 10h, to: \"0 9 * * *\"", "longer than the window", "10h"),
    (
        "tier: high",
        "tier: high, quiet: [{ from: \"0 1 * * *\", for: 1h, to: \"0 9 * * *\" }]",
        "not both",
        "to",
    ),
    ("for: 10h", "for: 10h, until: 2h", "unknown key `until`", "until"),
    ("for: 10h", "for: 1,5h", "a comma ends a value in braces", "1,5h"),
    ("for: 10h", "for: 10 h\u{a0}30 min.", "this is a no-break space", "\u{a0}"),
    ("tier: high", "tier:\u{a0}high", "type a normal one", "\u{a0}"),
    ("\"0 8 * * Mon-Fri\"", "“0 8 * * Mon-Fri”", "type `\"`", "“"),
    ("Mon-Fri", "Mon–Fri", "type `-`", "–"),
    ("\"0 8 * * Mon-Fri\"", "weekdays 08:00", "write `Mon-Fri 08:00`", "weekdays 08:00"),
    ("Europe/Berlin", "PST", "did you mean `America/Los_Angeles`?", "PST"),
    ("Europe/Berlin", "Ireland", "did you mean `Europe/Dublin`?", "Ireland"),
    ("Europe/Berlin", "Europe/Hamburg", "write an IANA name", "Europe/Hamburg"),
    ("Europe/Berlin", "Z", "did you mean `UTC`?", "Z"),
    ("[host3]", "host1, host3", "write a list: `[host1, host3]`", "host1, host3"),
    ("Europe/Berlin", "Europe/Berln", "did you mean `Europe/Berlin`?", "Europe/Berln"),
    ("Europe/Berlin", "Sao Paulo", "did you mean `America/Sao_Paulo`?", "Sao Paulo"),
    (
        "    run:",
        "    cheapest: price\n    run:",
        "needs `to`, and `for`",
        "{ from: \"0 8 * * Mon-Fri\", for: 10h }",
    ),
    (
        "    run: [{ from: \"0 8 * * Mon-Fri\", for: 10h }]",
        "    rest_when: { is: a = 1, guests: { tag: a } }",
        "one policy for the hosts and one for the guests",
        "hosts",
    ),
    (
        "    run:",
        "    rest_when: { is: a = 1, for: 2d }\n    run:",
        "longer than 12 h",
        "{ is: a = 1, for: 2d }",
    ),
    ("    run:", "    when: builds\n    run:", "not a condition on a signal", "builds"),
    ("    run:", "    when: price < 0,18\n    run:", "`0,18` is not a number", "price < 0,18"),
    ("    run:", "    rest_when: a > 0 && b > 0\n    run:", "more than once", "a > 0 && b > 0"),
    (
        "    run:",
        "    when: a > 0\n    for_backups: { storage: pbs }\n    run:",
        "backups do not wait for a signal",
        "when",
    ),
    ("  - name: work\n    hosts", "  - hosts", "`name` is missing", "hosts: [host3]"),
    ("    run: [{ from: \"0 8 * * Mon-Fri\", for: 10h }]\n", "", "does not say when", "name: work"),
    ("policies:", "policys:", "did you mean `policies`?", "policys"),
    ("low }", "low, mac: [] }", "empty list", "[]"),
    ("low }", "low, wake: { password: secret } }", "must not be written in a policy", "secret"),
    ("low }", "low, wake: { relay: host1 } }", "cannot wake itself", "host1"),
    ("low }", "low, wake: { broadcast: 192.168.1.256 } }", "not an IPv4", "192.168.1.256"),
    ("low }", "low, watts: { off: 2, idle: 1, busy: 9 } }", "less when idle", "1"),
    ("low }", "low, enforce: maybe }", "neither true nor false", "maybe"),
    ("low }", "low, lease: }", "has no value", "lease"),
    ("low }", "low, idle: { below: 5, for: 20m } }", "not a share of the processors", "5"),
    ("low }", "low, idle: { below: 5% } }", "`for` is missing", "idle"),
    ("low }", "low, idle: 20m }", "needs `below` and `for`", "20m"),
    ("low }", "low, lease: 500d }", "366 days at most", "500d"),
    ("low }", "low, node: host3 }", "node `host3` already", "host3"),
    ("low }", "low, mac: a8:a1:59:00:00:03 }", "host1's already", "\"a8:a1:59:00:00:03\""),
    ("host1: { tier: low }", "host1: { tier:low }", "write `tier: low`", "tier:low"),
    ("host1: { tier: low }", "host1: tier low", "write `tier: low`", "tier low"),
    ("for: 10h", "for 10h", "write `for: 10h`", "for 10h"),
    ("    run:", "    rnu:", "did you mean `run`?", "rnu"),
    ("host1:", "host 1:", "cannot be the name", "host 1"),
    ("host1: { tier: low }", "host1:", "has no settings", "host1"),
    ("host1: { tier: low }", "host1: low", "expected `key: value` pairs", "low"),
    ("host1: { tier: low }", "host1: { tier: low, tier: low }", "twice", "tier"),
    ("hosts: [host3]", "hosts: [host3]\n    except: [2026-02-30]", "not a date", "2026-02-30"),
    (
        "hosts: [host3]",
        "hosts: [host3]\n    except: [01-01..12-31]",
        "no date",
        "{ from: \"0 8 * * Mon-Fri\", for: 10h }",
    ),
    ("    run:", "    when_full: 85%\n    run:", "`key: value` pairs", "85%"),
    ("    run:", "    when_full: { memory: 85% }\n    run:", "`hosts` is missing", "when_full"),
    ("    run:", "    when_full: { hosts: [host1] }\n    run:", "no limit says when", "when_full"),
    (
        "    run:",
        "    when_full: { hosts: [host1], memory: 85 }\n    run:",
        "not a share at which a host is full",
        "85",
    ),
    (
        "    run:",
        "    when_full: { hosts: [host1], cpu: 100% }\n    run:",
        "not a share at which a host is full",
        "100%",
    ),
    (
        "    run:",
        "    when_full: { hosts: [host3], cpu: 80% }\n    run:",
        "host3 cannot help itself",
        "host3",
    ),
    (
        "    run:",
        "    when_full: { hosts: [hots1], cpu: 80% }\n    run:",
        "did you mean `host1`?",
        "hots1",
    ),
    ("policies:", "quorum: { voters: [hots2] }\npolicies:", "no host is named", "hots2"),
    ("policies:", "quorum: { spare: -1 }\npolicies:", "whole number", "-1"),
    ("policies:", "quorum: { evidence: runtme }\npolicies:", "did you mean `runtime`?", "runtme"),
    ("policies:", "quorum: { qnetd: inside }\npolicies:", "whole number", "inside"),
    ("policies:", "migrations: { bandwidth: fast }\npolicies:", "not a bandwidth", "fast"),
    (
        "policies:",
        "guests: [{ prefer: [host3] }]\npolicies:",
        "`match` is missing",
        "{ prefer: [host3] }",
    ),
    ("policies:", "guests: [{ match: {} }]\npolicies:", "has no condition", "{}"),
    (
        "policies:",
        "guests: [{ match: { vmid: \"101,102\" } }]\npolicies:",
        "such as `[100, 101]`",
        "\"101,102\"",
    ),
    ("policies:", "guests: [{ match: { vmid: 99 } }]\npolicies:", "from 100", "99"),
    (
        "policies:",
        "guests: [{ match: { any: true }, prefer: [host4] }]\npolicies:",
        "name one of these: host1, host3",
        "host4",
    ),
    (
        "policies:",
        "guests: [{ match: { any: true }, otherwise: hibernate }]\npolicies:",
        "needs an `else`",
        "hibernate",
    ),
    (
        "policies:",
        "guests: [{ match: { any: true }, otherwise: { hibernate: {} } }]\npolicies:",
        "`else` is missing",
        "hibernate",
    ),
    (
        "policies:",
        "guests: [{ match: { any: true }, pinned: true, otherwise: migrate }]\npolicies:",
        "never moved",
        "migrate",
    ),
    (
        "policies:",
        "guests: [{match: {tag: a}, prefer: host3, preemptible: true, otherwise: migrate}]\npolicies:",
        "keeps no host on",
        "preemptible",
    ),
    (
        "policies:",
        "guests: [{ match: { tag: a }, preemptible: true }]\npolicies:",
        "does not say where a preemptible guest may run",
        "preemptible",
    ),
    (
        "policies:",
        "guests: { match: { any: true } }\npolicies:",
        "expected a list",
        "{ match: { any: true } }",
    ),
    (
        "policies:",
        "guests: [{match: {type: ct}, otherwise: {hibernate: {else: migrate}}}]\npolicies:",
        "cannot hibernate containers",
        "{hibernate: {else: migrate}}",
    ),
    (
        "for: 10h",
        "for: 30h",
        "opens again before it has closed",
        "{ from: \"0 8 * * Mon-Fri\", for: 30h }",
    ),
    (
        "Mon-Fri\", for: 10h",
        "*\", for: 30h",
        "longer than its period",
        "{ from: \"0 8 * * *\", for: 30h }",
    ),
];

/// As above, but the policy is accepted with a warning.
pub(crate) const DOUBTFUL: &[(&str, &str, &str)] = &[
    (", mac: \"a8:a1:59:00:00:03\"", "", "neither wake it"),
    ("timezone: Europe/Berlin\n", "", "read as UTC"),
    ("[host3]", "[host3, host3]", "is given twice"),
    ("policies:", "accept: [{ problem: stays_on, of: hots3 }]\npolicies:", "no host is named"),
    ("policies:", "accept: [{ problem: stays_on }]\npolicies:", "needs `of`"),
    ("policies:", "accept: [{ problem: unseen, of: host3 }]\npolicies:", "no particular host"),
    ("Europe/Berlin", "EST", "EST has no summer time, America/New_York has"),
    ("Europe/Berlin", "Etc/GMT-1", "1 h east of Greenwich all year"),
    (
        "0 8 * * Mon-Fri",
        "0 0 8 ? * 2-6",
        "read as Tue-Sat; Quartz, which writes `?`, means Mon-Fri",
    ),
    (
        "policies:",
        "guests: [{ match: { tag: gpu;lab } }]\npolicies:",
        "no tag of PVE holds `;`, so this never matches",
    ),
    (
        "policies:",
        "guests: [{ match: { name: web-? } }]\npolicies:",
        "no name of PVE holds `?`, so this never matches",
    ),
    (
        "tier: high",
        "tier: high, quiet: [{ from: \"0 6 * * *\", for: 14h }]",
        "has quiet hours whenever",
    ),
    (
        "tier: high",
        "tier: high, quiet: [{ from: 0 6 * * *, to: 0 9 * * * }, { from: 0 9 * * *, for: 9h }]",
        "has quiet hours whenever this window of `work` is open",
    ),
    (
        "tier: high",
        "tier: high, quiet: [{ from: \"0 22 * * *\", to: \"0 9 * * *\" }]",
        "has quiet hours whenever this window of `work` opens. It is woken on Mon 2026-11-30 at \
         09:00 instead of 08:00",
    ),
    (
        "tier: high",
        "tier: high, quiet: [{ from: \"0 7 * * Tue\", for: 12h }]",
        "has quiet hours in 57 of 285 openings of this window of `work`, first on Tue 2026-12-01",
    ),
    (
        "tier: high",
        "tier: high, quiet: [{ from: \"0 7 * * Tue\", for: 2h }]",
        "has quiet hours at 57 of 285 times that this window of `work` opens. It is woken on",
    ),
    ("\"0 8 * * Mon-Fri\"", "\"0 8 29 2 *\"", "does not open in the 400 days from 2026-11-28 on"),
    (
        "\"0 8 * * Mon-Fri\", for: 10h",
        "\"0 22 * * *\", for: 23h30m",
        "clocks change on 2027-03-28: this window opens at 22:00, before it has closed at 22:30",
    ),
    (
        "\"0 8 * * Mon-Fri\", for: 10h",
        "\"15 2 * * *\", to: \"55 2 * * *\"",
        "clocks change on 2027-03-28 and skip 02:15, so this window does not open then",
    ),
    (
        "policies:",
        "guests: [{ match: { any: true } }, { match: { tag: a } }]\npolicies:",
        "already matches every guest",
    ),
    (
        "policies:",
        "guests: [{ match: { any: true }, pinned: true, prefer: [host3] }]\npolicies:",
        "no effect",
    ),
    ("tier: low", "tier: low, knock: true", "`knock` has no effect"),
    (
        "    run:",
        "    when: charge < 40\n    rest_when: charge < 50\n    run:",
        "whenever `charge < 40` holds, `charge < 50` pauses it",
    ),
    (
        "policies:",
        "guests: [{ match: { any: true }, pinned: true }]\npolicies:\n  \
         - { name: more, hosts: [host3], \
         when_full: { hosts: [host1], memory: 85% } }",
        "no guest may run on host3, so it cannot help",
    ),
    ("    hosts: [host3]\n", "    hosts: [host4]\n", "no policy ever wakes host3"),
    ("0 8 * * Mon-Fri", "2025-12-24 18:00", "this window of 2025-12-24 is over"),
    ("0 8 * * Mon-Fri", "2030-12-24 18:00", "nor before 2030-12-24"),
    (
        "\"0 8 * * Mon-Fri\", for: 10h }]",
        "\"2025-12-24 18:00\", for: 10h }]\n    except: [12-24]",
        "is over",
    ),
    (
        "\"0 8 * * Mon-Fri\", for: 10h",
        "\"2027-03-28 02:15\", to: \"2027-03-28 02:55\"",
        "and skip 02:15",
    ),
    (
        "\"0 8 * * Mon-Fri\", for: 10h",
        "\"0 9 * Aug Sat#1\", to: \"0 23 * * Sun#1\"",
        "leave out the `#` in `to`",
    ),
    ("for: 10h", "for: 20m", "moves no guests to host3"),
    (
        "policies:\n",
        "policies:\n  - { name: dear, hosts: [host3], rest_when: price < 0.3 }\n  \
         - { name: cheap, hosts: [host3], when: price < 0.2 }\n",
        "whenever `price < 0.2` holds, `price < 0.3` pauses it, so it never wakes host3",
    ),
];
