# host2 is kept off from the morning after its backup, so nothing changes there: no run needs it, and nobody is warned.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host3, state: off }]
guests: [{ vmid: 201, kind: ct, host: host2, onboot: true, disks: [{ storage: local-lvm }] }]
backups: [{ id: nightly, schedule: "03:00", storage: nas, vmid: "201", lasts: 5m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", upkeep: false }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
events: [{ at: "Tue 09:00", down: host2, for: 47h, yes: true }]
ends: Thu 04:00
expect:
  - { from: "Tue 02:55", until: "Tue 03:30", backed_up: [201] }
  - { from: "Tue 04:00", off: [host2] }
