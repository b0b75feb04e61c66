# A container keeps its host on from 18:00 until the next window opens at 00:25. The last half hour, in which no sleep is
# tried any more, counts too, so the owner is warned.
home: reference
guests: [{ vmid: 140, kind: ct, name: new, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies: [{ name: day, hosts: [host2], run: [{ from: "00:25", to: "18:00" }] }]
begins: Mon 13:30
ends: Tue 00:40
expect:
  - { from: "Mon 23:45", until: "Tue 00:30", warned: [stays_on], of: [host2] }
