# host2 loses power during a late film, and boots again. The guest starts anew and is idle, so nothing waits for it.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }]
guests:
  - { vmid: 130, kind: vm, name: jellyfin, host: host2, disks: [{ storage: local-lvm, gib: 8 }], onboot: true }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, otherwise: shutdown, in_use: wait }
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 16:30
events:
  - { at: "Mon 22:00", load: { guest: 130, cpu: 25%, network: 2 MB/s } }
  - { at: "Mon 23:30", cut: host2 }
  - { at: "Mon 23:31", load: { guest: 130, cpu: 1%, network: 0 kB/s } }
  - { at: "Mon 23:33", mains_back: host2 }
  - { at: "Mon 23:34", switch_on: host2 }
ends: Tue 00:30
expect:
  - { at: "Mon 23:52", off: [host2] }
