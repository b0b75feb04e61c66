# Container 202 blocks the `spot down`, so VM 201 still runs on host2 when its power fails. host2 is woken for it.
home: reference
guests:
  - { vmid: 201, kind: vm, host: host2, disks: [{ storage: nas }] }
  - { vmid: 202, kind: ct, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }]
begins: Mon 09:00
events:
  - { at: "Mon 09:30", down: host2, yes: true }
  - { at: "Mon 10:00", cut: host2 }
  - { at: "Mon 10:03", mains_back: host2 }
ends: Mon 11:00
expect:
  - { at: "Mon 09:55", running: { 201: host2 } }
  - { at: "Mon 10:55", running: [201] }
