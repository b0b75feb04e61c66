# The guest is started three minutes before its host's window closes, and is busy with that for four. This is no use, so
# the host sleeps as soon as the load has not returned for five minutes.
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
  - { at: "Fri 22:57:30", load: { guest: 103, cpu: 80% } }
  - { at: "Fri 23:01", load: { guest: 103, cpu: 1% } }
ends: Fri 23:15
expect:
  - { from: "Fri 22:58", until: "Fri 23:05", running: [103] }
  - { from: "Fri 23:10", off: [host2] }
