# host2 has already woken when its window is skipped. It goes off once its `min_on` is over, so spot must not announce
# the usual half hour of notice.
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
begins: Mon 16:30
events:
  - { at: "Mon 16:58", down: host2, from: "Mon 17:00", until: "Mon 23:00", yes: true }
ends: Mon 18:00
expect:
  - { at: "Mon 16:59", on: [host2] }
  - { from: "Mon 17:15", until: "Mon 18:00", off: [host2] }
