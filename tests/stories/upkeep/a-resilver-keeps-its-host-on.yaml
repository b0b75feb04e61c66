# A disk is replaced shortly before the window ends. host2 and its guest stay on until the resilver is done.
home: reference
hosts: [{ name: host2, pools: [{ name: tank, scan_takes: 7h }] }]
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
  - { at: "Sat 21:58", zpool: { host: host2, does: resilver } }
ends: Sun 05:30
expect:
  - { from: "Sat 21:30", until: "Sun 04:55", on: [host2], running: [201] }
  - { at: "Sun 05:20", off: [host2] }
