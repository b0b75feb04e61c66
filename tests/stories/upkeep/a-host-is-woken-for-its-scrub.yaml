# It is the night before the second Sunday of the month. host2 is woken for its scrub of two hours, and
# sleeps again afterwards. Its guest is not started for that.
home: reference
hosts: [{ name: host2, pools: [{ name: tank, scrubbed_days_ago: 27 }] }]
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
  - { at: "Sat 23:00", service_down: 5m }
ends: Sun 03:00
expect:
  - { from: "Sat 22:10", until: "Sun 00:13", off: [host2] }
  - { from: "Sun 00:20", until: "Sun 02:24", on: [host2], stopped: [201] }
  - { at: "Sun 02:45", off: [host2] }
