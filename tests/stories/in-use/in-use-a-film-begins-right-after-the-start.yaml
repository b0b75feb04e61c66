# The guest's own window opens three minutes before its host's closes, and a film begins at once. Load so soon after a
# start may be that of the start, so the sleep waits until the bursts go on.
home: pair
guests:
  - { vmid: 103, kind: ct, name: jellyfin, host: host2, state: stopped, memory_mib: 512, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
  guests:
    - { match: { name: jellyfin }, prefer: [host2], otherwise: shutdown, in_use: wait, run: [{ from: "22:57", for: 3h }] }
  policies:
    - { name: evening, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Fri 22:10
events:
  - { at: "Fri 22:58", load: { guest: 103, network: 20 MB/s, bursts: { every: 4m, for: 20s } } }
  - { at: "Fri 23:20", load: { guest: 103, network: 0 MB/s } }
ends: Fri 23:55
expect:
  - { from: "Fri 22:58", until: "Fri 23:37", running: [103] }
  - { from: "Fri 23:50", off: [host2] }
