# host1 does not say which machine versions it has. spot tries the migration, which works.
home: reference
guests: [{ vmid: 201, kind: vm, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, prefer: [host2, host1], otherwise: keep-awake }]
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }]
begins: Mon 17:30
events:
  - { at: "Mon 17:30", answers: { path: /nodes/host1/capabilities/qemu/machines, times: 100, how: { status: 500 } } }
ends: Mon 18:15
expect: [{ at: "Mon 18:10", running: { 201: host1 }, off: [host2] }]
