# The end of its own window does not wait for a guest in use. The end of a lease for it does.
home: pair
guests:
  - { vmid: 103, kind: ct, name: games, host: host1, memory_mib: 512, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
  guests:
    - { match: { name: games }, pinned: true, in_use: wait, run: [{ from: "20:00", to: "22:30" }] }
  policies:
    - { name: evening, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Fri 22:10
events:
  - { at: "Fri 22:16", load: { guest: 103, cpu: 60% } }
  - { at: "Fri 22:40", up: 103, for: 20m }
  - { at: "Fri 23:20", load: { guest: 103, cpu: 1% } }
ends: Fri 23:50
expect:
  - { from: "Fri 22:32", until: "Fri 22:39", stopped: [103] }
  - { from: "Fri 22:42", until: "Fri 23:39", running: [103] }
  - { from: "Fri 23:43", stopped: [103] }
