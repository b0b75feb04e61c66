# host2 and its guest stay on until a raidz expansion has ended.
home: reference
hosts: [{ name: host2, pools: [{ name: tank, scan_takes: 1h }] }]
guests: [{ vmid: 201, kind: vm, host: host2, disks: [{ storage: nas }], shutdown_seconds: 100 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, prefer: [host2], otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", for: 1h }] }
begins: Mon 08:30
events:
  - { at: "Mon 08:55", zpool: { host: host2, does: expand } }
ends: Mon 10:30
expect:
  - { from: "Mon 08:30", until: "Mon 09:54", on: [host2], running: [201] }
  - { at: "Mon 09:30", shown: [zfs_scan], of: [host2] }
  - { at: "Mon 10:20", off: [host2] }
