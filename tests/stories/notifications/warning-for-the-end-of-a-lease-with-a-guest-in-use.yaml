# The owner runs `spot up host1 --for 2h` for a standalone host. A guest is in use when that end comes near, and its
# `at_most` is short, so he is warned.
home: single
guests:
  - { vmid: 100, kind: ct, name: paperless, host: host1, onboot: true, disks: [{ storage: local-lvm }] }
  - { vmid: 101, kind: vm, name: windows, host: host1, state: stopped, onboot: false, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
  guests:
    - { match: { any: true }, prefer: [host1], otherwise: shutdown, in_use: { at_most: 10m } }
begins: Mon 10:00
events:
  - { at: "Mon 19:00", up: host1, for: 2h }
  - { at: "Mon 20:00", load: { guest: 100, cpu: 60% } }
ends: Mon 21:25
expect:
  - { at: "Mon 21:24", off: [host1] }
  - { from: "Mon 20:35", until: "Mon 20:45", warned: [goes_off], of: [100] }
