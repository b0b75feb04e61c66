# A job runs into the next window, and a film keeps the host on again a day after its sleep was first due.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
guests: [{ vmid: 201, kind: ct, name: jellyfin, host: host2, onboot: true, disks: [{ storage: local-lvm }] }]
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
  - { at: "Mon 22:00", load: { guest: 201, cpu: 85% } }
  - { at: "Tue 18:00", load: { guest: 201, cpu: 1% } }
  - { at: "Tue 22:00", load: { guest: 201, cpu: 45% } }
  - { at: "Wed 00:30", load: { guest: 201, cpu: 1% } }
ends: Wed 02:00
expect:
  - { from: "Mon 17:10", until: "Wed 00:30", running: [201] }
  - { from: "Wed 01:15", off: [host2] }
