# A container without a rule keeps its host on after the window. Somebody watches a film there meanwhile. That is no
# reason for a warning about the media server.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 111, kind: ct, name: jellyfin, host: host2, onboot: true, disks: [{ storage: nas }] }
  - { vmid: 150, kind: ct, name: trial, host: host2, onboot: true, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: jellyfin }, otherwise: shutdown, in_use: wait }
  policies:
    - { name: daily, hosts: [host2], run: [{ from: "15:00", to: "20:00" }] }
begins: Mon 14:30
events:
  - { at: "Mon 20:45", load: { guest: 111, network: 5 MB/s } }
ends: Mon 22:30
expect:
  - { from: "Mon 20:00", running: [111], at_most: { notices: 0 } }
