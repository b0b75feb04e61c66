# A guest that was quiet for a month works at 95 % of four cores for 90 seconds in every three minutes.
# Each of these is only a short peak, but together they raise its average.
home: stock
hosts: [{ name: host1, votes: 3, version: "9.1.1" }, { name: host2, state: off, version: "9.1.1" }, { name: host3, state: off, version: "9.1.1" }]
guests:
  - { vmid: 201, kind: ct, name: paperless, host: host2, cores: 4, onboot: true, disks: [{ storage: local-lvm }] }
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
  - { at: "Mon 18:00", load: { guest: 201, cpu: 95%, disk: 300 kB/s, bursts: { every: 3m, for: 90s } } }
  - { at: "Thu 12:00", load: { guest: 201, cpu: 1%, network: 0 kB/s, received: 0 kB/s, disk: 0 kB/s } }
ends: Fri 06:00
expect:
  - { from: "Mon 18:00", until: "Thu 12:00", running: [201] }
  - { warned: [stays_on_daily], of: [host2] }
