# host1 is full, and host2 helps with the photos when it loses power for two hours. Meanwhile host1 has room again, but
# the photos are on host2: spot sends packets until it is back, and they run again.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 110, kind: vm, name: cloud, host: host1, memory_mib: 8192, disks: [{ storage: nas }] }
  - { vmid: 120, kind: vm, name: photos, host: host1, memory_mib: 5120, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { name: photos }, prefer: [host2, host1] }
  policies:
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], memory: 65% } }
begins: Mon 13:00
events:
  - { at: "Mon 13:01", load: { guest: 101, memory: 100% } }
  - { at: "Mon 13:01", load: { guest: 110, memory: 100% } }
  - { at: "Mon 13:01", load: { guest: 120, memory: 100% } }
  - { at: "Mon 15:00", cut: host2 }
  - { at: "Mon 17:00", mains_back: host2 }
ends: Mon 18:30
expect:
  - { from: "Mon 13:30", until: "Mon 14:59", running: { 120: host2 } }
  - { from: "Mon 17:45", running: [110, 120] }
