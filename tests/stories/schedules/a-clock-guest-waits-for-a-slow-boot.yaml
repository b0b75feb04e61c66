# A container waits for the host that it prefers while that is being woken, but not for one that fails.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 130, kind: ct, name: work, host: host1, state: stopped, disks: [{ storage: nas }] }
  - { vmid: 131, kind: ct, name: build, host: host1, state: stopped, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2, host1], run: [{ from: "0 8 * * *", for: 10h }] }
    - { match: { vmid: [131] }, prefer: [host3, host1], run: [{ from: "0 8 * * *", for: 10h }] }
  policies: [{ name: day, hosts: [host2, host3], run: [{ from: "0 8 * * *", for: 10h }] }]
begins: Mon 07:30
events:
  - { at: "Mon 07:40", boot_slow: { host: host2, by: 5m } }
  - { at: "Mon 07:40", no_boot: host3 }
ends: Mon 08:30
expect:
  - { at: "Mon 08:20", running: { 130: host2, 131: host1 } }
