# The NAS that a container needs is booked to be off when the container's host wakes. The container waits for it.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: on }, { name: host3, state: off }]
machines: [{ name: filer, mac: "a8:a1:59:00:00:08" }]
guests: [{ vmid: 210, kind: ct, name: player, host: host2, disks: [{ storage: local-lvm }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
    filer: { tier: medium, mac: "a8:a1:59:00:00:08" }
  guests: [{ match: { name: player }, otherwise: shutdown, needs: [filer] }, { match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 17:30
events:
  - { at: "Tue 09:00", down: filer, for: 10h, yes: true }
ends: Tue 20:00
expect:
  - { from: "Tue 17:00", until: "Tue 18:50", on: [host2], off: [filer], stopped: [210] }
  - { warned: [guest_waits], of: [210] }
  - { at: "Tue 19:20", on: [filer], running: [210] }
