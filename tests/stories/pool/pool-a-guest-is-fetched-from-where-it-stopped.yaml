# The photos move to host2 at eight, which a recorder keeps on. That is stopped at night, so they are shut down there.
# In the morning host2 is woken for a moment, and they run on host3 again.
home: reference
hosts: [{ name: host3, state: on }]
guests:
  - { vmid: 421, kind: vm, name: recorder, host: host2, memory_mib: 2048, disks: [{ storage: nas }] }
  - { vmid: 405, kind: vm, name: photos, host: host3, memory_mib: 4096, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { vmid: [421] }, pinned: true }
    - { match: { vmid: [405] }, prefer: [host3, host2], otherwise: shutdown }
  policies:
    - { name: day, hosts: [host3], run: [{ from: "0 8 * * *", for: 12h }] }
begins: Mon 07:30
events:
  - { at: "Mon 23:00", stop_guest: 421 }
ends: Tue 12:00
expect:
  - { at: "Mon 22:00", running: { 405: host2 } }
  - { from: "Mon 23:45", until: "Tue 07:45", off: [host2, host3], stopped: [405] }
  - { from: "Tue 08:15", running: { 405: host3 }, stopped: [421] }
  - { from: "Tue 09:00", off: [host2] }
