# Twice on one day a build keeps the four cores of host1 busy for half an hour. For each host2 comes on and takes it.
home: reference
hosts: [{ name: host1, cores: 4 }, { name: host2, cores: 8, state: off }]
guests:
  - { vmid: 140, kind: vm, name: builder, host: host1, cores: 4, memory_mib: 4096, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { vmid: [140] }, prefer: [host1, host2] }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], cpu: 80% } }
begins: Mon 08:00
events:
  - { at: "Mon 09:00", load: { guest: 140, cpu: 95% } }
  - { at: "Mon 09:30", load: { guest: 140, cpu: 5% } }
  - { at: "Mon 12:00", load: { guest: 140, cpu: 95% } }
  - { at: "Mon 12:30", load: { guest: 140, cpu: 5% } }
ends: Mon 13:00
expect:
  - { from: "Mon 09:25", until: "Mon 10:00", running: { 140: host2 } }
  - { from: "Mon 11:05", until: "Mon 12:03", off: [host2], running: { 140: host1 } }
  - { from: "Mon 12:25", running: { 140: host2 } }
