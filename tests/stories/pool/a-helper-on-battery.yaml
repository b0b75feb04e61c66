# host2 helps host1 with a build when the mains fail: it hands the build back and goes off. anna works on host3, and her
# lease stands. The mains return, and host2 helps again when the build has rested for an hour after its move.
home: reference
hosts: [{ name: host1, cores: 4 }, { name: host2, cores: 8, state: off }]
guests:
  - { vmid: 140, kind: vm, name: builder, host: host1, cores: 4, memory_mib: 4096, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [140] }, prefer: [host1, host2] }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], cpu: 80% } }
    - { name: battery, hosts: [host2, host3], rest_when: "mains = battery" }
settings: { signals: { mains: online } }
begins: Mon 08:00
events:
  - { at: "Mon 09:00", load: { guest: 140, cpu: 95% } }
  - { at: "Mon 10:00", up: host3, for: 4h, by: anna }
  - { at: "Mon 11:00", signal: { mains: battery } }
  - { at: "Mon 11:08", signal: { mains: online } }
  - { at: "Mon 16:00", load: { guest: 140, cpu: 5% } }
ends: Tue 03:00
expect:
  - { from: "Mon 10:10", until: "Mon 13:59", on: [host3] }
  - { from: "Mon 09:15", until: "Mon 11:01", running: { 140: host2 } }
  - { from: "Mon 11:07", until: "Mon 11:22", off: [host2] }
  - { at: "Mon 11:07", running: { 140: host1 } }
  - { from: "Mon 12:15", until: "Mon 16:30", running: { 140: host2 } }
