# A guest was started by a magic packet, and is idle. Its user may only have paused, so its end is announced.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 120, kind: vm, name: games, host: host3, state: stopped }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [120] }, otherwise: shutdown, knock: true, in_use: wait }]
begins: Mon 09:00
events:
  - { at: "Mon 09:30", knock: 120 }
ends: Mon 14:30
expect:
  - { at: "Mon 09:45", running: { 120: host3 } }
  - { at: "Mon 14:25", off: [host3] }
  - { at_most: { notices: 1 } }
  - { warned: [goes_off], of: [host3] }
