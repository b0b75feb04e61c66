# A container with the same hours as the host that it prefers runs there every day.
# This is a race.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 130, kind: ct, name: work, host: host1, state: stopped, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [130] }, prefer: [host2, host1], run: [{ from: "0 8 * * *", for: 10h }] }]
  policies: [{ name: day, hosts: [host2], run: [{ from: "0 8 * * *", for: 10h }] }]
begins: Mon 07:00
events: []
ends: Wed 10:00
expect:
  - { at: "Mon 09:00", running: { 130: host2 } }
  - { at: "Tue 09:00", running: { 130: host2 } }
  - { at: "Wed 09:00", running: { 130: host2 } }
