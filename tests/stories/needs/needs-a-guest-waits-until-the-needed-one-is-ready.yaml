# Jellyfin mounts a share of TrueNAS from inside. It is stopped first, although its start order is the lower one. In
# the morning it waits for the port of TrueNAS, which opens late: the owner is told after ten minutes, and Jellyfin
# starts when it opens.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
guests:
  - { vmid: 140, kind: vm, name: truenas, host: host2, disks: [{ storage: nas }], startup: { order: 5 } }
  - { vmid: 141, kind: ct, name: jellyfin, host: host2, needs: [140], shutdown_seconds: 60, startup: { order: 2 } }
  - { vmid: 142, kind: ct, name: dns, host: host2, startup: { order: 1 } }
settings: { signals: { smb: open } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 20m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 20m }
  guests:
    - { match: { name: truenas }, prefer: [host2], otherwise: shutdown, ready_when: "smb = open" }
    - { match: { name: jellyfin }, prefer: [host2], otherwise: shutdown, needs: [truenas] }
    - { match: { name: dns }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "07:00", to: "09:00" }, { from: "10:00", to: "12:00" }] }
begins: Mon 08:30
events:
  - { at: "Mon 09:10", signal: { smb: closed } }
  - { at: "Mon 10:20", signal: { smb: open } }
ends: Mon 10:30
expect:
  - { until: "Mon 09:01", running: [140, 142] }
  - { at: "Mon 09:10", off: [host2] }
  - { from: "Mon 10:02", until: "Mon 10:19", running: [140, 142], stopped: [141] }
  - { from: "Mon 10:05", until: "Mon 10:15", warned: [needed_not_ready], of: [141] }
  - { from: "Mon 10:22", running: [140, 141] }
