# A lease that is taken while the sleep waits moves the moment at which it is due, and with that the limit.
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
    - { match: { name: jellyfin }, prefer: [host2], otherwise: shutdown, in_use: { at_most: 40m } }
  policies:
    - { name: evening, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Fri 22:40
events:
  - { at: "Fri 22:46", load: { guest: 103, cpu: 45% } }
  - { at: "Fri 23:05", up: host2, for: 45m }
ends: Sat 00:40
expect:
  - { until: "Sat 00:29", running: [103] }
  - { from: "Fri 23:59", warned: [goes_off], of: [103] }
  - { at_most: { notices: 1 } }
  - { from: "Sat 00:34", off: [host2] }
