# The owner wants one vote above the majority: `spare: 1`. host1 and host2 have four votes together, so both are always
# on.
# At ten the power of host2 fails. host3 is woken for its vote, and sleeps again when host2 is back.
# At three a person shuts host2 down to work on it.
# host3 is woken again, and host2 stays off.
home: reference
hosts:
  - { name: host2, starts_with_power: true }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies: []
  quorum: { spare: 1 }
begins: Mon 07:30
events:
  - { at: "Mon 10:00", cut: host2 }
  - { at: "Mon 12:00", mains_back: host2 }
  - { at: "Mon 15:00", press: host2 }
ends: Mon 18:00
expect:
  - { from: "Mon 07:30", until: "Mon 09:59", on: [host2], off: [host3] }
  - { from: "Mon 10:20", until: "Mon 12:00", on: [host3] }
  - { at: "Mon 13:20", on: [host2], off: [host3] }
  - { from: "Mon 15:20", on: [host3], off: [host2] }
