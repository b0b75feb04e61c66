# The media server is stopped on battery, and the window of its host ends meanwhile. With the mains host2 is woken for
# it: it runs again, moves to host1, and host2 sleeps.
home: reference
guests:
  - { vmid: 151, kind: vm, name: vm151, host: host2, memory_mib: 2048, tags: [media], disks: [{ storage: nas }] }
settings: { signals: { mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "0 8 * * *", for: 10h }] }
    - { name: battery, rest_when: { is: "mains = battery", guests: { tag: media } } }
begins: Mon 09:00
events:
  - { at: "Mon 17:30", signal: { mains: battery } }
  - { at: "Mon 19:00", signal: { mains: online } }
ends: Mon 22:00
expect:
  - { from: "Mon 18:15", until: "Mon 19:10", stopped: [151], off: [host2] }
  - { from: "Mon 19:25", running: [151] }
  - { from: "Mon 20:00", running: { 151: host1 }, off: [host2] }
