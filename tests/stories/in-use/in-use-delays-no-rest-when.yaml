# A high price pauses the schedule, and the sleep that has waited for the film waits no longer.
home: pair
guests:
  - { vmid: 103, kind: ct, name: jellyfin, host: host2, memory_mib: 512, disks: [{ storage: nas }] }
settings: { signals: { price: 0.2 } }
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
    - { name: dear, hosts: [host2], rest_when: "price > 0.5" }
begins: Fri 22:10
events:
  - { at: "Fri 22:20", load: { guest: 103, cpu: 45% } }
  - { at: "Fri 23:20", signal: { price: 0.9 } }
ends: Fri 23:30
expect:
  - { until: "Fri 23:19", running: [103] }
  - { from: "Fri 23:24", off: [host2] }
