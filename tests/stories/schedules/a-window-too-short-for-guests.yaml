# host2 is on for 20 minutes. That is not worth a migration, so VM 130 stays on host1, and spot says why.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 130, kind: vm, name: office, host: host1, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2, host1] }
  policies:
    - { name: short, hosts: [host2], run: [{ from: "0 8 * * *", for: 20m }] }
begins: Mon 07:00
ends: Mon 10:00
expect:
  - { at: "Mon 08:10", on: [host2], running: { 130: host1 }, told: [130] }
  - { at: "Mon 09:30", off: [host2], running: { 130: host1 } }
