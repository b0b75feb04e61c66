# host2 helps host1 with the photos; batch work fills what is left of host1. After a power cut of host1 everything
# starts there at once. No other guest has to leave for the batch work.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 110, kind: vm, name: cloud, host: host1, memory_mib: 4096, disks: [{ storage: nas }] }
  - { vmid: 120, kind: vm, name: photos, host: host1, memory_mib: 5120, disks: [{ storage: nas }] }
  - { vmid: 150, kind: vm, name: films, host: host1, memory_mib: 6144, tags: [batch], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { tag: batch }, prefer: [host1], preemptible: true }
  policies:
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], memory: 50% } }
begins: Mon 08:00
events:
  - { at: "Mon 08:01", load: { guest: 101, memory: 100% } }
  - { at: "Mon 08:01", load: { guest: 110, memory: 100% } }
  - { at: "Mon 08:01", load: { guest: 120, memory: 100% } }
  - { at: "Mon 08:01", load: { guest: 150, memory: 100% } }
  - { at: "Mon 10:00", cut: host1 }
  - { at: "Mon 10:15", mains_back: host1 }
ends: Mon 11:00
expect:
  - { from: "Mon 08:30", until: "Mon 09:59", running: { 100: host1, 110: host1, 120: host2, 150: host1 } }
  - { from: "Mon 10:30", running: { 100: host1, 110: host1, 120: host2, 150: host1 } }
