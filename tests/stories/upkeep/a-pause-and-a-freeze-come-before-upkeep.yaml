# host2 is paused at the time of its scrub, and frozen at the time of its renewal. It stays off.
home: reference
hosts: [{ name: host2, pools: [{ name: tank, scrubbed_days_ago: 27 }], certificate: { ends_in_days: 13 } }]
guests: [{ vmid: 201, kind: vm, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true, upkeep: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, prefer: [host2], otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host2], run: [{ from: "0 8 * * Sat", for: 14h }] }
begins: Sat 21:30
events:
  - { at: "Sat 22:30", down: host2, for: 2h, yes: true }
  - { at: "Sun 00:45", freeze: host2 }
ends: Sun 01:30
expect:
  - { from: "Sat 22:10", until: "Sun 01:30", off: [host2] }
