# ZFS suspends a pool shortly before the window ends. The owner is warned, and host2 stays on.
# The problem is over only when the pool is seen to work again.
# This is a race.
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
  - { at: "Mon 08:55", zpool: { host: host2, does: suspend } }
  - { at: "Mon 09:30", up: host2, for: 2h }
  - { at: "Mon 09:45", zpool: { host: host2, does: clear } }
ends: Mon 10:20
expect:
  - { from: "Mon 08:55", until: "Mon 09:01", on: [host2], warned: [zfs_suspended], of: [host2] }
  - { at: "Mon 09:25", on: [host2] }
  - { from: "Mon 08:55", until: "Mon 09:45", not_over: [host2] }
  - { from: "Mon 09:45", over: [host2] }
