# The gaming VM suspends itself. It sleeps on although its lease stands, until a magic packet wakes it.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 160, kind: vm, name: games, host: host3, state: stopped, hostpci: ["0000:01:00.0"] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { vmid: [160] }, prefer: [host3], otherwise: shutdown, knock: true }]
begins: Fri 18:00
events:
  - { at: "Fri 19:00", knock: 160 }
  - { at: "Fri 20:00", suspend_guest: 160 }
  - { at: "Fri 21:00", knock: 160 }
ends: Fri 21:30
expect:
  - { at: "Fri 21:05", running: { 160: host3 } }
  - { from: "Fri 20:01", until: "Fri 20:59", stopped: [160], on: [host3] }
