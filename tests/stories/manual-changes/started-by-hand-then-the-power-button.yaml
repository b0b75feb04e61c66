# anna keeps host3 on for six hours, and starts a game there by hand. At eight she switches host3 off at its power
# button. It stays off: neither her lease nor the game wakes it the next morning.
home: reference
guests:
  - { vmid: 160, kind: vm, name: games, host: host3, state: stopped, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [160] }, prefer: [host3], otherwise: shutdown }]
begins: Fri 12:00
events:
  - { at: "Fri 18:00", up: host3, for: 6h, by: anna }
  - { at: "Fri 18:10", start_guest: 160 }
  - { at: "Fri 20:00", press: host3 }
ends: Sun 12:00
expect:
  - { from: "Fri 20:10", until: "Sun 12:00", off: [host3] }
