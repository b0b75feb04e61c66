# host2 loses its power and cannot be woken. Its lease ends before the next try would be due, so none is announced.
# All that time, /ok/201 neither says that its guest runs nor that it is off on purpose.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 201, kind: vm, host: host2, state: stopped, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, prefer: [host2], otherwise: shutdown }]
begins: Mon 07:55
events:
  - { at: "Mon 08:00", up: 201, for: 50m }
  - { at: "Mon 08:20", cut: host2 }
ends: Mon 09:30
expect:
  - { at: "Mon 08:19", running: [201] }
  - { warned: [host_lost], of: [host2] }
  - { at: "Mon 08:33", shown: [wake_failing], of: [host2] }
  - { at_most: { notices: 1 } }
