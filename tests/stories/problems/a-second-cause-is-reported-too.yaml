# Two containers keep their host on. The owner stops the one that the warning names, and is then told of the other.
home: reference
guests:
  - { vmid: 140, kind: ct, name: first, host: host2, disks: [{ storage: nas }] }
  - { vmid: 141, kind: ct, name: second, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 13:30
events:
  - { at: "Tue 01:30", stop_guest: 140 }
ends: Tue 04:00
expect:
  - { from: "Mon 23:45", until: "Tue 00:45", warned: [stays_on], of: [host2] }
  - { from: "Tue 02:00", until: "Tue 03:15", warned: [stays_on], of: [host2] }
  - { not_over: [host2] }
