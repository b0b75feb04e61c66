# Unlike `spot down`, a booking does not interrupt a scrub.
home: reference
hosts: [{ name: host2, pools: [{ name: tank, scan_takes: 1h }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "07:00", for: 14h }] }
begins: Mon 07:30
events:
  - { at: "Mon 07:35", down: host2, from: "Mon 08:00", for: 4h }
  - { at: "Mon 07:45", zpool: { host: host2, does: scrub } }
ends: Mon 09:20
expect:
  - { from: "Mon 07:35", until: "Mon 08:44", on: [host2] }
  - { at: "Mon 09:15", off: [host2] }
