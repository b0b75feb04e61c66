# The peaks of its first five minutes must not make a use of the next one, which would prolong the short window.
home: stock
hosts: [{ name: host1, votes: 3, version: "9.1.1" }, { name: host2, state: off, version: "9.1.1" }, { name: host3, state: off, version: "9.1.1" }]
guests:
  - { vmid: 201, kind: vm, name: nextcloud, host: host2, cores: 2, onboot: true, disks: [{ storage: local-lvm }], spikes: { every: 2m, for: 45s, cpu: 20%, offset: 1m } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", min_on: 10m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: twice, hosts: [host2], run: [{ from: "17:00", to: "18:00" }, { from: "21:00", to: "21:15" }] }]
begins: Mon 16:00
ends: Mon 22:00
expect:
  - { at: "Mon 21:10", running: [201] }
  - { from: "Mon 21:22", off: [host2] }
