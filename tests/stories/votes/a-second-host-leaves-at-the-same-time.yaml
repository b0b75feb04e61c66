# Three hosts of one vote each: host1 and host2 are always on, and host3 has a window until noon and one until four.
# At noon spot is about to power host3 off when a person shuts host2 down by its button.
# At four the same happens, and this time the power of host2 fails.
# Without both hosts the quorum is lost. So host3 stays on until host2 is back.
home: equals
hosts:
  - { name: host2, starts_with_power: true }
  - { name: host3, state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: render, hosts: [host3], run: [{ from: "0 10,14 * * *", for: 2h }] }
begins: Mon 09:00
events:
  - { at: "Mon 12:00:04", press: host2 }
  - { at: "Mon 12:20", press: host2 }
  - { at: "Mon 16:00:07", cut: host2 }
  - { at: "Mon 16:20", mains_back: host2 }
ends: Mon 18:00
expect:
  - { at_most: { seconds_without_quorum: 0 } }
  - { from: "Mon 12:02", until: "Mon 12:20", on: [host3] }
  - { at: "Mon 13:20", off: [host3] }
  - { from: "Mon 16:02", until: "Mon 16:20", on: [host3] }
  - { at: "Mon 17:20", off: [host3] }
