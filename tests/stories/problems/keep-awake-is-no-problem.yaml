# A container keeps its host on all night. No warning is sent, because its rule asks for that.
home: reference
guests: [{ vmid: 140, kind: ct, name: new, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
  guests: [{ match: { vmid: [140] }, otherwise: keep-awake }]
begins: Mon 13:30
ends: Tue 01:00
expect:
  - { from: "Mon 17:30", on: [host2], at_most: { notices: 0 } }
