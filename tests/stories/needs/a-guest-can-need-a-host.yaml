# A container on host2 mounts a share of host3 itself. host3 is on before it starts, and stays on while it runs, even
# after `spot down`.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: on }, { name: host3, state: on, boot_seconds: 240 }]
guests: [{ vmid: 210, kind: ct, name: player, host: host2, disks: [{ storage: local-lvm }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { name: player }, otherwise: shutdown, needs: [host3] }, { match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 17:30
events:
  - { at: "Tue 22:45", down: host3, yes: true }
ends: Wed 01:00
expect:
  - { from: "Mon 17:35", until: "Mon 23:00", on: [host3], running: [210] }
  - { from: "Tue 00:30", until: "Tue 16:00", off: [host2, host3] }
  - { from: "Tue 17:10", until: "Tue 23:00", on: [host3], running: [210] }
  - { at: "Wed 00:30", off: [host2, host3] }
