# The new container is down for 25 minutes every night. That is no break in its whole day.
home: stock
hosts: [{ name: host1, votes: 3, version: "9.1.1" }, { name: host2, state: off, version: "9.1.1" }, { name: host3, state: off, version: "9.1.1" }]
backups: [{ id: nightly, schedule: "03:00", storage: local, node: host2, all: 1, exclude: "103", mode: stop, lasts: 25m }]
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
  - { at: "Mon 18:00", create_guest: { vmid: 201, kind: ct, name: docker, host: host2, cores: 4, onboot: true, disks: [{ storage: local-lvm }], state: stopped, idle_load: { cpu: 14%, network: 50 kB/s } } }
  - { at: "Mon 18:01", start_guest: 201 }
ends: Thu 16:00 +1w
expect:
  - { from: "Thu 04:30 +1w", off: [host2] }
  - { warned: [stays_on_daily], of: [host2] }
  - { from: "Sun 18:00", warned: [goes_off], of: [host2] }
