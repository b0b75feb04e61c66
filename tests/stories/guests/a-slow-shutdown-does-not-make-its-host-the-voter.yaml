# Default votes. While host3 waits for a slow VM, it does not count as a host that has to stay on anyway.
home: stock
hosts: [{ name: host3, state: off }]
guests:
  - { vmid: 430, kind: vm, name: windows, host: host3, disks: [{ storage: local-lvm }], state: stopped, onboot: true, shutdown_seconds: 900 }
  - { vmid: 431, kind: ct, name: gitea, host: host3, disks: [{ storage: local-lvm }], state: stopped, onboot: true }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies:
    - { name: office, hosts: [host3], run: [{ from: "Mon-Fri 08:00", to: "18:00" }] }
begins: Tue 01:00
ends: Tue 21:00
expect:
  - { from: "Tue 18:00", at_most: { starts: 0 }, of: [431] }
  - { from: "Tue 18:45", off: [host3], on: [host2] }
