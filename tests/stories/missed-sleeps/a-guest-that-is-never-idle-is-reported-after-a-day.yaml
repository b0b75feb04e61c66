# A guest is never idle. Its host stays on, and the owner is warned once, a day after the sleep was first due.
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
  - { at: "Mon 17:20", load: { guest: 201, cpu: 13% } }
ends: Fri 12:00
expect:
  - { from: "Mon 17:10", running: [201] }
  - { until: "Tue 22:30", at_most: { notices: 0 } }
  - { at: "Wed 00:15", warned: [stays_on_daily], of: [host2] }
  - { at_most: { notices: 1 } }
