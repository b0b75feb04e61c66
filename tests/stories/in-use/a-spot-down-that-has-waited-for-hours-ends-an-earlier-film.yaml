# `spot down` at 18:00 waits for the backup of another guest. The film was running already, so the owner has meant to end it.
home: stock
hosts: [{ name: host1, votes: 3, version: "9.1.1" }, { name: host2, state: off, version: "9.1.1" }, { name: host3, state: off, version: "9.1.1" }]
guests:
  - { vmid: 201, kind: ct, name: jellyfin, host: host2, cores: 2, onboot: true, disks: [{ storage: local-lvm }] }
  - { vmid: 202, kind: ct, name: photos, host: host2, cores: 2, onboot: true, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
events:
  - { at: "Mon 17:30", load: { guest: 201, cpu: 40%, network: 2 MB/s, bursts: { every: 4m, for: 1m } } }
  - { at: "Mon 17:55", backup: { host: host2, guests: [202], for: 3h } }
  - { at: "Mon 18:00", down: host2, yes: true }
  - { at: "Mon 22:30", load: { guest: 201, cpu: 1%, network: 0 kB/s, received: 0 kB/s, disk: 0 kB/s } }
ends: Tue 02:00
expect:
  - { at: "Mon 21:15", off: [host2] }
