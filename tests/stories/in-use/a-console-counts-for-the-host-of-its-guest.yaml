# The console of a guest on host2 is open in host1's web interface, so host2 stays on until it is closed.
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
  - { at: "Mon 22:30", task: { host: host1, kind: vncproxy, guest: 201, for: 2h } }
ends: Tue 02:00
expect:
  - { from: "Mon 17:10", until: "Tue 00:30", running: [201] }
  - { from: "Tue 01:30", off: [host2] }
