# host2 has no window, and is on for its vote. The owner runs `spot down host2` to fit a disk, and then presses its
# button. That ends the pause: host2 keeps the vote and Jellyfin, and host3 sleeps.
home: stock
guests:
  - { vmid: 103, kind: ct, name: jellyfin, host: host2, onboot: true, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, watts: 12 }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: 35 }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, watts: 90 }
  guests:
    - { match: { name: jellyfin }, prefer: [host2], otherwise: shutdown }
begins: Sat 09:00
events:
  - { at: "Sat 14:00", up: host3, for: 30m }
  - { at: "Sat 14:10", down: host2, yes: true }
  - { at: "Sat 15:15", press: host2 }
ends: Mon 12:00
expect:
  - { at: "Sat 15:00", off: [host2] }
  - { from: "Sat 15:25", until: "Mon 12:00", running: [103] }
  - { from: "Sat 20:30", until: "Mon 12:00", off: [host3] }
