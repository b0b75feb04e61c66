# host1 is full of guests in use. The batch guest there uses a tenth of its 8 GiB, so stopping it would not help.
# host2 comes and takes VM 110.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 110, kind: vm, name: cloud, host: host1, memory_mib: 8192, disks: [{ storage: nas }] }
  - { vmid: 120, kind: vm, name: photos, host: host1, memory_mib: 5120, disks: [{ storage: nas }] }
  - { vmid: 300, kind: vm, name: folding, host: host1, memory_mib: 8192, tags: [batch], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { tag: batch }, prefer: [host1], preemptible: true }
  policies:
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], memory: 65% } }
begins: Mon 13:00
events:
  - { at: "Mon 13:01", load: { guest: 101, memory: 100% } }
  - { at: "Mon 13:01", load: { guest: 110, memory: 100% } }
  - { at: "Mon 13:01", load: { guest: 120, memory: 100% } }
  - { at: "Mon 13:01", load: { guest: 300, memory: 10% } }
ends: Mon 17:00
expect:
  - { from: "Mon 13:30", until: "Mon 17:00", running: { 110: host2 } }
