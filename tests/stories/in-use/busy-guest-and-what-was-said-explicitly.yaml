# The games are busy all day. They end when `--for` says so, and at `spot down`. After a magic packet they run for
# 24 hours at most.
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
  - { at: "Mon 09:05", load: { guest: 160, cpu: 70% } }
  - { at: "Mon 11:00", up: 160 }
  - { at: "Mon 12:00", down: host3 }
  - { at: "Mon 13:00", knock: 160 }
ends: Tue 13:30
expect:
  - { from: "Mon 10:05", until: "Mon 10:59", off: [host3] }
  - { from: "Mon 11:05", until: "Mon 11:59", running: [160] }
  - { from: "Mon 12:05", until: "Mon 12:59", off: [host3] }
  - { from: "Mon 13:05", until: "Tue 12:59", running: [160] }
  - { from: "Tue 13:10", off: [host3] }
  - { warned: [goes_off], of: [host3] }
