# A magic packet starts the games. They are still in use when its lease ends four hours later, and go on.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 160, kind: vm, name: games, host: host3, state: stopped, cores: 8, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [160] }, prefer: [host3], otherwise: shutdown, knock: true, idle: 5m }]
begins: Mon 12:00
events:
  - { at: "Mon 12:10", up: host3, for: 20m }
  - { at: "Mon 19:00", knock: 160 }
  - { at: "Mon 19:10", load: { guest: 160, cpu: 70%, network: 5 MB/s } }
ends: Mon 23:30
expect:
  - { from: "Mon 19:10", running: { 160: host3 } }
