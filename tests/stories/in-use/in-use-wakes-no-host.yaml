# The host crashes while its sleep waits for a film. It is not woken for that.
home: pair
guests:
  - { vmid: 103, kind: ct, name: jellyfin, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
  guests:
    - { match: { name: jellyfin }, prefer: [host2], otherwise: shutdown, in_use: wait }
  policies:
    - { name: evening, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Fri 22:40
events:
  - { at: "Fri 22:46", load: { guest: 103, cpu: 45% } }
  - { at: "Fri 23:05", cut: host2 }
  - { at: "Fri 23:06", mains_back: host2 }
ends: Fri 23:30
expect:
  - { at: "Fri 23:04", running: [103] }
  - { from: "Fri 23:06", off: [host2] }
