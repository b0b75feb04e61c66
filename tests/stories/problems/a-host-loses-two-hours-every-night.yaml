# A host should sleep for two hours each night, and a container keeps it on. The owner is warned in the third night.
home: reference
guests: [{ vmid: 140, kind: ct, name: new, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "05:00", to: "02:30" }] }]
begins: Sun 20:00
ends: Wed 06:00
expect:
  - { from: "Wed 03:25", until: "Wed 04:00", warned: [stays_on_daily], of: [host2] }
