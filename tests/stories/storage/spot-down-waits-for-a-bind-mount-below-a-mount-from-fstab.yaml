# A container on host1 has a bind mount below a share of host2 from fstab. `spot down` waits for it.
home: stock
hosts: [{ name: host1, votes: 3, mounts: [{ path: /mnt/films, served_by: host2 }] }, { name: host2, state: on }, { name: host3, state: off }]
guests:
  - { vmid: 111, kind: ct, name: films, host: host1, disks: [{ storage: local-lvm }], config: { mp0: "/mnt/films/library,mp=/media" } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
events: [{ at: "Mon 20:00", down: host2, yes: true }, { at: "Mon 20:30", stop_guest: 111 }]
ends: Mon 21:00
expect:
  - { until: "Mon 20:30", on: [host2] }
  - { at: "Mon 20:20", shown: [serves_guests], of: [host2] }
  - { from: "Mon 20:45", off: [host2] }
