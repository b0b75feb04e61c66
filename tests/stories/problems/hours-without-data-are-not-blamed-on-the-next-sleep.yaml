# The owner is warned that PVE does not respond, which keeps host2 on all night. Its next sleep is on
# time, and causes no warning.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, memory_mib: 2048, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { vmid: [130] }, prefer: [host2, host1] }
  policies:
    - { name: days, hosts: [host2], run: [{ from: "08:00", for: 10h }] }
begins: Mon 09:00
events:
  - { at: "Mon 17:00", login: host2 }
  - { at: "Mon 18:20", api_down: { host: host1, for: 14h } }
  - { at: "Mon 18:20", api_down: { host: host2, for: 14h } }
  - { at: "Mon 19:00", logout: host2 }
ends: Tue 19:00
expect:
  - { at: "Tue 07:00", on: [host2] }
  - { from: "Tue 12:00", at_most: { notices: 0 } }
  - { at: "Tue 18:30", off: [host2] }
