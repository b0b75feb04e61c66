# Two containers stop much later than PVE waits, and their configuration does not say so.
# At eight the web container is to move from host1 to host2. PVE gives up, and the container stops all the same.
# At six the cache container is to leave host2, and the same happens to it.
# Both were stopped only to be moved, so both run again. Each attempt interrupts the container, so there are few.
home: reference
guests:
  - { vmid: 102, shutdown_seconds: 800 }
  - { vmid: 103, kind: ct, name: cache, host: host2, memory_mib: 512, shutdown_seconds: 420, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100, 101] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1], restart: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events: []
ends: Tue 07:30
expect:
  # Two requests in a row are one attempt. One attempt an hour is too many.
  - { from: "Mon 07:30", until: "Mon 17:55", at_most: { moves: 8 }, of: [102] }
  - { at: "Mon 09:00", running: [102] }
  - { from: "Mon 18:30", running: [103] }
  - { at: "Tue 07:00", running: { 103: host2 }, shown: [guest_waits], of: [103] }
  - { warned: [guest_waits], of: [102] }
  - { warned: [guest_waits], of: [103] }
