# A very slow device removal keeps host2 on for 72 hours, as a resilver would.
home: reference
hosts: [{ name: host2, pools: [{ name: tank, scan_takes: 100h }] }]
guests: [{ vmid: 201, kind: vm, host: host2, disks: [{ storage: nas }], shutdown_seconds: 100 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, prefer: [host2], otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host2], run: [{ from: "Mon 08:00", for: 1h }] }
begins: Mon 08:30
events:
  - { at: "Mon 08:55", zpool: { host: host2, does: remove } }
ends: Thu 10:30
expect:
  - { from: "Mon 08:30", until: "Thu 08:50", on: [host2] }
  - { at: "Thu 09:20", off: [host2] }
