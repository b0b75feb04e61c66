# After its window, host3 stays on for a large VM. The cheaper host2 is woken to replace it only when the film is over.
home: reference
hosts: [{ name: host3, state: on }]
guests:
  - { vmid: 401, kind: vm, host: host3, memory_mib: 20480, disks: [{ storage: nas }] }
  - { vmid: 130, kind: ct, name: jellyfin, host: host3, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, enforce: true }
  guests:
    - { match: { name: jellyfin }, prefer: [host3], otherwise: shutdown }
  policies:
    - { name: early, hosts: [host2], run: [{ from: "12:00", to: "20:10" }] }
    - { name: day, hosts: [host3], run: [{ from: "12:00", to: "22:30" }] }
begins: Fri 20:00
events:
  - { at: "Fri 22:00", load: { guest: 130, cpu: 45% } }
  - { at: "Fri 23:00", load: { guest: 130, cpu: 1% } }
ends: Fri 23:50
expect:
  - { from: "Fri 21:00", until: "Fri 23:19", running: [130], off: [host2] }
  - { from: "Fri 23:45", off: [host3], running: { 401: host2 } }
