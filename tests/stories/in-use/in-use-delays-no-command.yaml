# The end of a lease waits for the film, even one that was named. `spot down` does not.
home: pair
guests:
  - { vmid: 103, kind: ct, name: jellyfin, host: host2, memory_mib: 512, disks: [{ storage: nas }] }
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
begins: Fri 22:10
events:
  - { at: "Fri 22:20", load: { guest: 103, cpu: 45% } }
  - { at: "Fri 22:30", up: host2, for: 1h }
  - { at: "Fri 23:50", down: host2 }
ends: Sat 00:00
expect:
  - { until: "Fri 23:49", running: [103] }
  - { from: "Fri 23:54", off: [host2] }
