# A pool is suspended hours before the window ends. The owner is warned when host2 is due to sleep, and it stays
# on. A test wake does not power it off either.
home: reference
hosts: [{ name: host2, pools: [{ name: tank, scan_takes: 6h }] }]
guests: [{ vmid: 201, kind: ct, name: films, host: host2 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, otherwise: shutdown }]
  policies:
    - { name: days, hosts: [host2], run: [{ from: "08:00", to: "22:00" }] }
begins: Mon 17:00
events:
  - { at: "Mon 19:00", zpool: { host: host2, does: suspend } }
  - { at: "Mon 22:30", test-wake: host2, yes: true }
ends: Mon 22:50
expect:
  - { until: "Mon 22:05", warned: [zfs_suspended], of: [host2] }
  - { on: [host2], running: [201] }
