# A guest moves to host3 for a request, and is shut down there at night. host3 has no window, so in the morning it is
# woken for a moment, and the guest runs in its usual hours on host2.
home: reference
guests:
  - { vmid: 130, kind: vm, name: studio, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: 130 }, prefer: [host3, host2], otherwise: shutdown }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 17:00", up: 130, for: 4h, by: anna }
ends: Tue 12:00
expect:
  - { at: "Mon 20:00", running: { 130: host3 } }
  - { from: "Mon 21:15", until: "Tue 07:45", off: [host2, host3] }
  - { from: "Tue 08:30", running: { 130: host2 }, off: [host3] }
