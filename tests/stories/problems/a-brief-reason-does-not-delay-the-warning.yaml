# A container keeps its host on from 18:00. In between, the host has a reason to be on for six minutes. The owner is
# still warned after six hours.
home: reference
guests: [{ vmid: 140, kind: ct, name: new, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 13:30
events:
  - { at: "Mon 21:00", up: host2, for: 6m }
ends: Tue 00:45
expect:
  - { from: "Mon 23:45", until: "Tue 00:45", warned: [stays_on], of: [host2] }
