# A job of 90 seconds in every five minutes raises the guest's average, so its peaks count until the owner's word.
home: stock
hosts: [{ name: host1, votes: 3, version: "9.1.1" }, { name: host2, state: off, version: "9.1.1" }, { name: host3, state: off, version: "9.1.1" }]
guests:
  - { vmid: 201, host: host2, onboot: true, disks: [{ storage: local-lvm }], kind: ct, name: nextcloud, cores: 2 }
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
  - { at: "Mon 19:00", load: { guest: 201, cpu: 40%, bursts: { every: 5m, for: 90s } } }
  - { at: "Tue 08:00", learn: 201 }
ends: Wed 02:00
expect:
  - { from: "Mon 19:00", until: "Tue 08:15", running: [201] }
  - { from: "Tue 08:35", until: "Tue 16:00", off: [host2] }
  - { from: "Tue 23:15", off: [host2] }
