# host1 is full, and host2 takes VM 110. Batch work starts on host2, because that is on.
# From 11:00 on host1 has room for VM 110. The batch guest need not fit there too, so host2 sleeps.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 110, kind: vm, name: photos, host: host1, memory_mib: 14336, disks: [{ storage: nas }] }
  - { vmid: 172, kind: vm, name: folding, host: host2, state: stopped, memory_mib: 12288, tags: [batch], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { tag: batch }, prefer: [host2], preemptible: true }
  policies:
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], memory: 80% } }
begins: Mon 09:00
ends: Tue 09:00
events:
  - { at: "Mon 11:00", load: { guest: 110, memory: 20% } }
expect:
  - { at: "Mon 10:30", running: { 172: host2 } }
  - { at: "Mon 13:00", off: [host2] }
