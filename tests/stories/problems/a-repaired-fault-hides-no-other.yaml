# The API of a host fails in the evening, and is repaired. That warning stays open until the host is off. Now a
# container keeps the host on, and the owner is warned of that too.
home: reference
guests: [{ vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 13:30
events:
  - { at: "Mon 17:00", api_down: { host: host2, for: 3h } }
  - { at: "Mon 19:30", create_guest: { vmid: 140, kind: ct, name: new, host: host2, disks: [{ storage: nas }] } }
ends: Tue 03:00
expect:
  - { from: "Mon 17:00", until: "Mon 19:30", warned_of: [host2] }
  - { from: "Mon 23:45", until: "Tue 03:00", warned: [stays_on], of: [host2] }
