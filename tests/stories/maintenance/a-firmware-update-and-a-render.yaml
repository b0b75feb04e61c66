# anna starts host3 by its button at seven in the evening and starts her render there manually. At eight she updates the
# firmware:
# the host is off for twelve minutes, and she switches it on again. The render goes on all night, with or without "start
# at boot".
home: reference
guests:
  - { vmid: 160, kind: vm, name: render, host: host3, state: stopped, tags: [gpu], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: office }, prefer: [host2], otherwise: shutdown }
    - { match: { tag: gpu }, prefer: [host3], otherwise: shutdown }
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1], restart: true }
  policies: []
begins: Mon 18:50
events:
  - { at: "Mon 19:00", press: host3 }
  - { at: "Mon 19:10", start_guest: 160 }
  - { at: "Mon 20:00", press: host3 }
  - { at: "Mon 20:12", press: host3 }
ends: Tue 22:00
expect:
  - { from: "Mon 20:30", until: "Tue 19:00", running: { 160: host3 } }
  - { warned: [goes_off], of: [host3] }
