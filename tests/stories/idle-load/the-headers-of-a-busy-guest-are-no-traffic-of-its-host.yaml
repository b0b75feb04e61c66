# The card of the host counts the headers, 4 % more than the guest that sends 6 MB/s.
# That must not keep the host on, because the guest has `in_use: ignore`.
home: stock
hosts: [{ name: host1, votes: 3, version: "9.1.1" }, { name: host2, state: off, version: "9.1.1" }, { name: host3, state: off, version: "9.1.1" }]
guests:
  - { vmid: 201, kind: ct, name: torrent, host: host2, cores: 2, onboot: true, disks: [{ storage: local-lvm }], idle_load: { network: 6 MB/s } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { vmid: [201] }, otherwise: shutdown, in_use: ignore }, { match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
events:
  - { at: "Mon 17:05", load: { host: host2, network: 250 kB/s } }
ends: Tue 16:30
expect:
  - { from: "Mon 23:45", until: "Tue 16:00", off: [host2] }
