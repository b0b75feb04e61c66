# A guest is busy all night. The network is down for 40 minutes, and spot restarts meanwhile. The wait still ends six
# hours after the window.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }]
guests:
  - { vmid: 130, kind: vm, name: jellyfin, host: host2, disks: [{ storage: local-lvm, gib: 8 }], onboot: true }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, otherwise: shutdown, in_use: { at_most: 6h } }
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 16:30
events:
  - { at: "Mon 22:00", load: { guest: 130, cpu: 25%, network: 2 MB/s } }
  - { at: "Tue 01:00", partition: [[host1], [host2], [host3]] }
  - { at: "Tue 01:10", service_down: 1m }
  - { at: "Tue 01:40", heal: true }
ends: Tue 06:00
expect:
  - { from: "Mon 22:00", until: "Tue 04:58", running: { 130: host2 } }
  - { at: "Tue 05:15", off: [host2] }
