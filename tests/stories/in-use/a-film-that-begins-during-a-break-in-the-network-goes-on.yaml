# host2 is outside the cluster when a film begins and its window ends. It returns between two bursts of the film, so spot
# must watch the guest for some minutes.
home: stock
hosts:
  - { name: host1, votes: 3 }
  - { name: host2, state: off }
guests:
  - { vmid: 130, kind: vm, name: jellyfin, host: host2, disks: [{ storage: local-lvm, gib: 8 }], onboot: true }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown, in_use: wait }
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 22:00
events:
  - { at: "Mon 22:55", partition: [[host1, host3], [host2]] }
  - { at: "Mon 22:58", load: { guest: 130, network: 5 MB/s, bursts: { every: 4m, for: 20s } } }
  - { at: "Mon 23:15", heal: true }
  - { at: "Mon 23:45", load: { guest: 130, cpu: 1%, network: 0 kB/s } }
ends: Tue 00:40
expect:
  - { from: "Mon 22:50", until: "Mon 23:45", running: { 130: host2 } }
  - { at: "Tue 00:35", off: [host2] }
