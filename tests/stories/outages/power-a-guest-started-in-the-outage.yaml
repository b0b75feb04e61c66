# The media guests stop on battery. The owner starts one of them all the same: it goes on.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 151, kind: vm, name: vm151, host: host1, memory_mib: 2048, tags: [media], disks: [{ storage: nas }] }
  - { vmid: 152, kind: vm, name: vm152, host: host1, memory_mib: 2048, tags: [media], disks: [{ storage: nas }] }
settings: { signals: { mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: battery, rest_when: { is: "mains = battery", guests: { tag: media } } }
begins: Mon 09:00
events:
  - { at: "Mon 10:00", signal: { mains: battery } }
  - { at: "Mon 10:20", start_guest: 151 }
  - { at: "Mon 10:30", service_down: 2m }
  - { at: "Mon 11:00", signal: { mains: online } }
ends: Mon 12:00
expect:
  - { from: "Mon 10:10", until: "Mon 11:10", stopped: [152] }
  - { from: "Mon 10:22", running: [151] }
  - { at: "Mon 11:30", running: [152] }
  - { at_most: { shutdowns: 2 } }
