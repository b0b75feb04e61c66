# Both end minutes before the window closes.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
guests:
  - { vmid: 201, kind: vm, name: docker, host: host2, cores: 4, onboot: true, disks: [{ storage: local-lvm }], replicated_to: [host1] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: hours, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
events:
  - { at: "Mon 22:48", backup: { host: host2, guests: [201], for: 4m } }
  - { at: "Mon 22:55", replicate: { guest: 201, to: host1, for: 2m } }
ends: Tue 01:00
expect:
  - { from: "Mon 23:06", stopped: [201] }
  - { from: "Mon 23:10", off: [host2] }
