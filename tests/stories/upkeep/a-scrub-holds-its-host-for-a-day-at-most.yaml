# A scrub would take two days. host2 sleeps 24 hours after it began.
home: reference
hosts: [{ name: host2, pools: [{ name: tank, scan_takes: 48h }] }]
guests: [{ vmid: 201, kind: vm, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, prefer: [host2], otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host2], run: [{ from: "0 8 * * Sat", for: 14h }] }
begins: Sat 21:30
events:
  - { at: "Sat 21:45", zpool: { host: host2, does: scrub } }
ends: Sun 22:00
expect:
  - { from: "Sat 21:30", until: "Sun 21:44", on: [host2] }
  - { at: "Sun 21:55", off: [host2] }
