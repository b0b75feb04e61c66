# host2 has booted without the server of its mount. `spot up --guest` starts the guest anyway.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: on, mounts: [{ path: /mnt/films, served_by: host3 }] }, { name: host3, state: on }]
guests:
  - { vmid: 310, kind: ct, name: player, host: host2, disks: [{ storage: local-lvm }], config: { mp0: "/mnt/films,mp=/films" } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 19:30
events:
  - { at: "Mon 23:30", down: host3, for: 19h, yes: true }
  - { at: "Tue 22:01", up: 310, for: 3h }
ends: Wed 00:00
expect:
  - { from: "Tue 17:00", until: "Tue 22:00", stopped: [310] }
  - { at: "Tue 19:00", on: [host2, host3] }
  - { warned: [guest_waits], of: [310] }
  - { at: "Tue 22:10", running: [310] }
