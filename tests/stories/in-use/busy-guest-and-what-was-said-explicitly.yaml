# The games are busy all day. They outlast the `--for` of their request, and end at `spot down`. After a magic packet
# they run for more than a day.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 160, kind: vm, name: games, host: host3, state: stopped, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [160] }, prefer: [host3], otherwise: shutdown, knock: true }]
begins: Mon 08:50
events:
  - { at: "Mon 09:00", up: 160, for: 1h }
  - { at: "Mon 09:05", load: { guest: 160, cpu: 95% } }
  - { at: "Mon 12:00", down: host3 }
  - { at: "Mon 13:00", knock: 160 }
ends: Tue 13:30
expect:
  - { from: "Mon 09:05", until: "Mon 11:59", running: [160] }
  - { from: "Mon 12:05", until: "Mon 12:59", off: [host3] }
  - { from: "Mon 13:05", running: [160] }
