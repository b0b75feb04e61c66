# host2 has `upkeep: false`, so it is not woken. While it is off, its last scrub becomes 70 days old and its
# certificate has only 10 days left. The owner is warned of both, although spot was restarted meanwhile.
home: reference
hosts: [{ name: host2, pools: [{ scrubbed_days_ago: 69 }], certificate: { ends_in_days: 11 } }]
guests: [{ vmid: 201, kind: vm, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, upkeep: false, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, prefer: [host2], otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host2], run: [{ from: "0 8 * * Sat", for: 14h }] }
begins: Sat 21:30
events:
  - { at: "Sun 12:00", service_down: 5m }
ends: Sun 22:30
expect:
  - { from: "Sat 22:10", until: "Sun 22:30", off: [host2] }
  - { from: "Sun 21:30", until: "Sun 22:30", warned: [scrub_overdue, certificate_ends], of: [host2] }
