# A film begins a minute before the window closes, and its player fetches it in bursts four minutes apart. The other guest
# of host2 keeps running meanwhile. Restarts of spot in the pauses change nothing.
home: pair
guests:
  - { vmid: 103, kind: ct, name: jellyfin, host: host2, memory_mib: 512, disks: [{ storage: nas }] }
  - { vmid: 104, kind: ct, name: wiki, host: host2, memory_mib: 512, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
  guests:
    - { match: { name: jellyfin }, prefer: [host2], otherwise: shutdown, in_use: wait }
    - { match: { name: wiki }, otherwise: shutdown }
  policies:
    - { name: evening, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Fri 22:10
events:
  - { at: "Fri 22:59", load: { guest: 103, network: 20 MB/s, bursts: { every: 4m, for: 20s } } }
  - { at: "Fri 23:01", service_down: 5s }
  - { at: "Fri 23:21", service_down: 5s }
  - { at: "Fri 23:40", load: { guest: 103, network: 0 MB/s } }
ends: Sat 00:20
expect:
  - { until: "Fri 23:58", running: [103, 104] }
  - { from: "Sat 00:13", off: [host2] }
