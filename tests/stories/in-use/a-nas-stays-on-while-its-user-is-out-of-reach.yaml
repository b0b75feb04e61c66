# host3 is on only because a late film on host2 needs its NAS. host2 is cut off for three minutes, and the NAS goes on running.
home: stock
hosts:
  - { name: host1, votes: 3 }
  - { name: host2, state: off }
  - { name: host3, state: off }
guests:
  - { vmid: 130, kind: vm, name: jellyfin, host: host2, disks: [{ storage: local-lvm, gib: 8 }], onboot: true }
  - { vmid: 131, kind: vm, name: truenas, host: host3, disks: [{ storage: local-lvm, gib: 8 }], onboot: true }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: 130 }, otherwise: shutdown, in_use: wait, needs: 131 }
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: evenings, hosts: [host2, host3], run: [{ from: "21:00", to: "23:00" }] }
begins: Mon 20:30
events:
  - { at: "Mon 22:00", load: { guest: 130, cpu: 25%, network: 2 MB/s } }
  - { at: "Mon 23:45", partition: [[host1, host3], [host2]] }
  - { at: "Mon 23:48", heal: true }
  - { at: "Tue 00:15", load: { guest: 130, cpu: 1%, network: 0 kB/s } }
ends: Tue 02:00
expect:
  - { from: "Mon 22:00", until: "Tue 00:15", running: { 130: host2, 131: host3 } }
  - { at: "Tue 01:55", off: [host2, host3] }
