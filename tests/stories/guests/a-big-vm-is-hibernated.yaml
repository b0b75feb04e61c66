# The desktop has 176 GiB of memory and is hibernated to a slow storage when host2 sleeps.
# That takes a quarter of an hour, and for a while PVE still shows it as running.
# spot waits for it, and host2 sleeps.
# On Tuesday the desktop resumes.
home: reference
hosts:
  - { name: host2, memory_gib: 256 }
guests:
  - { vmid: 101, host: host2, memory_mib: 180000 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: desktop }, prefer: [host2], otherwise: { hibernate: { else: keep-awake } } }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events: []
ends: Tue 17:30
expect:
  - { at: "Mon 18:45", off: [host2], saved: [101] }
  - { from: "Tue 08:20", running: { 101: host2 } }
