# The film began long after the guest became noisier, and is waited for.
home: stock
hosts: [{ name: host1, votes: 3, version: "9.1.1" }, { name: host2, state: off, version: "9.1.1" }, { name: host3, state: off, version: "9.1.1" }]
guests:
  - { vmid: 201, host: host2, onboot: true, disks: [{ storage: local-lvm }], kind: vm, name: docker, cores: 4 }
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
  - { at: "Mon 18:00", idle_load: { guest: 201, cpu: 14%, network: 50 kB/s } }
  - { at: "Mon 22:00", load: { guest: 201, network: 600 kB/s } }
  - { at: "Mon 23:30", learn: 201 }
  - { at: "Tue 00:30", load: { guest: 201, network: 50 kB/s } }
ends: Tue 02:00
expect:
  - { from: "Mon 18:00", until: "Tue 00:30", running: [201] }
  - { from: "Tue 01:00", off: [host2] }
