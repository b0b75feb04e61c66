# With `inhibit: { logins: false }`, a login delays no sleep.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
guests: [{ vmid: 201, kind: ct, name: jellyfin, host: host2, onboot: true, disks: [{ storage: local-lvm }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", inhibit: { logins: false } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
events:
  - { at: "Mon 22:00", login: host2 }
ends: Tue 01:00
expect:
  - { from: "Mon 23:10", off: [host2] }
