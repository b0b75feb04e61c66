# While the power-off waits for a VM whose shutdown has timed out, somebody asks for the host. Its guests return at once.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
guests:
  - { vmid: 430, kind: vm, name: windows, host: host2, disks: [{ storage: local-lvm }], state: stopped, onboot: true, deaf: true }
  - { vmid: 431, kind: ct, name: gitea, host: host2, disks: [{ storage: local-lvm }], state: stopped, onboot: true }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies:
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", to: "18:00" }] }
begins: Tue 07:00
events:
  - { at: "Tue 18:10", up: host2, for: 2h }
ends: Tue 19:00
expect:
  - { from: "Tue 18:02", until: "Tue 18:09", stopped: [431] }
  - { from: "Tue 18:13", running: [430, 431] }
