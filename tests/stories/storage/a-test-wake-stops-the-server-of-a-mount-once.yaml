# host1 mounts a share of a NAS VM by fstab. The test wake of the NAS's host stops that VM once, and passes.
home: stock
hosts: [{ name: host1, votes: 3, mounts: [{ path: /mnt/films, served_by_guest: 210 }] }, { name: host2, state: on }, { name: host3, state: off }]
guests:
  - { vmid: 210, kind: vm, name: debian, host: host2, onboot: true, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
events: [{ at: "Mon 19:00", test-wake: host2, yes: true }]
ends: Mon 20:00
expect:
  - { at_most: { shutdowns: 1 }, of: [210] }
  - { on_for: { host2: { at_most: 119m50s } } }
  - { from: "Mon 19:20", on: [host2], running: [210] }
