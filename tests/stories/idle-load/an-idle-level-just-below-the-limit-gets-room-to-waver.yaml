# The level is 20 % of four cores, and the limit 22.5 %. A threshold at that limit would be reached all the time.
home: stock
hosts: [{ name: host1, votes: 3, version: "9.1.1" }, { name: host2, state: off, version: "9.1.1" }, { name: host3, state: off, version: "9.1.1" }]
guests:
  - { vmid: 201, kind: vm, name: docker, host: host2, cores: 4, onboot: true, disks: [{ storage: local-lvm }], idle_load: { cpu: 20% } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
ends: Fri 08:00
expect:
  - { from: "Mon 23:45", until: "Tue 16:00", off: [host2] }
