# Windows needs seven minutes to shut down, which is more than PVE's timeout. It has not ignored that request, so it is
# asked again when host2 is next due to go off.
home: stock
hosts: [{ name: host1, votes: 3 }]
guests: [{ vmid: 420, kind: vm, name: windows, host: host2, disks: [{ storage: local-lvm }], shutdown_seconds: 420 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown, in_use: wait }]
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 18:00
events:
  - { at: "Tue 00:00", up: host2, for: 1h }
ends: Tue 02:00
expect:
  - { at: "Mon 23:30", off: [host2] }
  - { at: "Tue 00:30", running: [420] }
  - { at: "Tue 01:30", off: [host2] }
