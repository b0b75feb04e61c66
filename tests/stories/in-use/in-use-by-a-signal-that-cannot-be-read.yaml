# A guest counts as in use while its signal cannot be read. The owner is told once that this keeps the host on.
home: pair
guests:
  - { vmid: 103, kind: ct, name: jellyfin, host: host2, memory_mib: 512, disks: [{ storage: nas }] }
settings: { signals: { streams: 0 } }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
  guests:
    - { match: { name: jellyfin }, prefer: [host2], otherwise: shutdown, in_use: { when: "streams > 0" } }
  policies:
    - { name: evening, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Fri 22:10
events:
  - { at: "Fri 22:20", signal: { streams: null } }
  - { at: "Fri 23:30", signal: { streams: 0 } }
ends: Fri 23:45
expect:
  - { until: "Fri 23:29", running: [103] }
  - { from: "Fri 23:00", warned: [signal_unread], of: [103] }
  - { at_most: { notices: 1 } }
  - { from: "Fri 23:34", off: [host2] }
