# PVE starts a guest at boot that spot had shut down. Its report shows that seconds later, and spot sends no start of its own.
# This is a race.
home: reference
hosts:
  - { name: host2, state: off }
guests:
  - { vmid: 150, kind: ct, name: runner, host: host3, state: stopped, onboot: true, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [150] }, prefer: [host3], otherwise: shutdown }
begins: Mon 08:30
events:
  - { at: "Mon 09:00", up: host3, for: 1h }
  - { at: "Mon 11:00", up: host3, for: 1h }
ends: Mon 11:15
expect:
  - { at: "Mon 11:10", running: { 150: host3 } }
  - { from: "Mon 10:30", until: "Mon 11:15", at_most: { starts: 0 } }
