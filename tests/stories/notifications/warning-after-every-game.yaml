# The player shuts the guest down, and its host sleeps after `idle`. That is no warning and no block.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 160, kind: vm, name: games, host: host3, state: stopped, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [160] }, prefer: [host3], otherwise: shutdown, idle: 5m }]
begins: Mon 19:00
events:
  - { at: "Mon 20:00", up: 160, by: tom }
  - { at: "Mon 22:00", stop_guest: 160 }
ends: Mon 23:00
expect:
  - { from: "Mon 19:00", at_most: { notices: 0 } }
  - { from: "Mon 22:20", off: [host3] }
