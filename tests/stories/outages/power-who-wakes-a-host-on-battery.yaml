# On battery a magic packet for the game wakes nothing, nor does `spot up` without a yes. With a yes it does.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 160, kind: vm, name: games, host: host3, memory_mib: 8192, state: stopped, disks: [{ storage: nas }] }
settings: { signals: { mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { vmid: [160] }, prefer: [host3], otherwise: shutdown, knock: true }
  policies:
    - { name: battery, hosts: [host2, host3], rest_when: "mains = battery" }
begins: Mon 09:00
events:
  - { at: "Mon 10:00", signal: { mains: battery } }
  - { at: "Mon 10:10", knock: 160 }
  - { at: "Mon 10:20", up: host2, for: 1h, by: anna }
  - { at: "Mon 10:40", up: host2, for: 1h, by: anna, yes: true }
  - { at: "Mon 11:00", signal: { mains: online } }
  - { at: "Mon 12:00", knock: 160 }
ends: Mon 13:00
expect:
  - { from: "Mon 09:00", until: "Mon 10:39", off: [host2] }
  - { from: "Mon 10:45", until: "Mon 11:39", on: [host2] }
  - { from: "Mon 09:00", until: "Mon 11:59", off: [host3] }
  - { at: "Mon 12:10", running: [160] }
