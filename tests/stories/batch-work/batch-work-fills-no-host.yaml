# BOINC keeps the processors of host1 at full load, day and night. That is no reason for host2 to come on. In the
# afternoon a VM of host1 needs them as well, and now host2 helps.
home: reference
hosts: [{ name: host1, cores: 4 }, { name: host2, state: off }]
guests:
  - { vmid: 140, kind: vm, name: builder, host: host1, cores: 4, memory_mib: 4096, disks: [{ storage: nas }] }
  - { vmid: 150, kind: vm, name: boinc, host: host1, cores: 4, tags: [batch], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { tag: batch }, prefer: [host1], preemptible: true }
    - { match: { vmid: [140] }, prefer: [host1, host2] }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], cpu: 60%, for: 5m } }
begins: Mon 08:00
events:
  - { at: "Mon 08:10", load: { guest: 150, cpu: 90% } }
  - { at: "Mon 14:00", load: { guest: 150, cpu: 25% } }
  - { at: "Mon 14:00", load: { guest: 140, cpu: 75% } }
ends: Mon 16:00
expect:
  - { from: "Mon 08:00", until: "Mon 14:04", off: [host2], running: { 150: host1, 140: host1 } }
  - { from: "Mon 14:20", running: { 140: host2, 150: host1 } }
