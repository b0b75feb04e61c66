# A booking begins in the middle of a window. The lease runs out, and the film is watched to its end. After that the
# door is closed until the booking is over.
home: reference
guests:
  - { vmid: 130, kind: vm, name: films, host: host2, disks: [{ storage: nas }] }
settings: { doors: { films: { guest: 130, idle: 20m } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2], otherwise: shutdown, in_use: wait }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "07:00", for: 7h }] }
begins: Mon 07:30
events:
  - { at: "Mon 11:00", up: host2, until: "Mon 12:20", by: anna }
  - { at: "Mon 11:45", down: host2, from: "Mon 12:00", until: "Mon 14:30" }
  - { at: "Mon 12:10", load: { guest: 130, cpu: 60% } }
  - { at: "Mon 12:50", load: { guest: 130, cpu: 1% } }
  - { at: "Mon 13:50", door: films }
  - { at: "Mon 14:40", door: films }
ends: Mon 14:50
expect:
  - { from: "Mon 11:45", until: "Mon 12:55", running: { 130: host2 } }
  - { from: "Mon 13:25", until: "Mon 14:35", off: [host2] }
  - { at: "Mon 14:48", running: { 130: host2 } }
