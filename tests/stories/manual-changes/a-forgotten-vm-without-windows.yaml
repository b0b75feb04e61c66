# A home without windows. anna has host3 for two hours, starts a VM herself and forgets it.
# A forgotten idle VM may keep host3 on for a night, not for a week.
home: reference
guests:
- vmid: 203
  kind: vm
  name: vm203
  host: host3
  disks:
  - storage: nas
  state: stopped
policy:
  timezone: Europe/Berlin
  hosts:
    host1:
      tier: low
    host2:
      tier: medium
      mac: a8:a1:59:00:00:02
    host3:
      tier: high
      mac: a8:a1:59:00:00:03
  guests:
  - match:
      vmid:
      - 203
    prefer:
    - host3
    otherwise: shutdown
  - match:
      any: true
    pinned: true
  policies: []
begins: Mon 07:30
events:
- at: Mon 19:00
  up: host3
  for: 2h
  by: anna
- at: Mon 19:10
  start_guest: 203
ends: Thu 12:00
expect:
- at: Wed 12:00
  off:
  - host3
  - host2
- { warned: [goes_off], of: [host3] }
