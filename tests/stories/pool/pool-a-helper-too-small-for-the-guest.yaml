# The only guest that may leave the full host1 is larger than host2, as `spot` knows from the morning. host2 stays off.
home: reference
hosts: [{ name: host2, memory_gib: 8 }]
guests:
  - { vmid: 130, kind: vm, name: vm130, host: host1, memory_mib: 14336, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { vmid: [130] }, prefer: [host1, host2] }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], memory: 85% } }
begins: Mon 08:00
events:
  - { at: "Mon 08:01", load: { guest: 130, memory: 20% } }
  - { at: "Mon 14:00", load: { guest: 130, memory: 100% } }
ends: Mon 16:00
expect:
  - { from: "Mon 13:00", off: [host2] }
