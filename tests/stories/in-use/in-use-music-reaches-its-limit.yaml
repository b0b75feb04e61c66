# Music never reaches 1 MB/s, so its rule names a threshold. The limit counts from the close of the window, also after a
# restart of spot, and the owner is warned half an hour before.
home: pair
guests:
  - { vmid: 103, kind: ct, name: music, host: host2, memory_mib: 512, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
  guests:
    - { match: { name: music }, otherwise: shutdown, in_use: { traffic: 20 kB/s, at_most: 1h } }
  policies:
    - { name: evening, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Fri 22:10
events:
  - { at: "Fri 22:20", load: { guest: 103, network: 40 kB/s } }
  - { at: "Fri 23:15", service_down: 1m }
ends: Sat 00:10
expect:
  - { until: "Fri 23:59", running: [103] }
  - { from: "Fri 23:29", until: "Fri 23:32", warned: [goes_off], of: [103] }
  - { at_most: { notices: 1 } }
  - { from: "Sat 00:04", off: [host2] }
