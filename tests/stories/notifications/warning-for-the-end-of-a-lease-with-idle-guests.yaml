# The owner runs `spot up host1` without an end for a standalone host, whose guests are idle all evening. They will be shut
# down, so he is warned once.
home: single
guests:
  - { vmid: 100, kind: ct, name: paperless, host: host1, onboot: true, disks: [{ storage: local-lvm }] }
  - { vmid: 101, kind: vm, name: windows, host: host1, state: stopped, onboot: false, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
  guests:
    - { match: { any: true }, prefer: [host1], otherwise: shutdown }
begins: Mon 10:00
events:
  - { at: "Mon 17:00", up: host1 }
ends: Mon 22:00
expect:
  - { at: "Mon 21:14", off: [host1] }
  - { from: "Mon 15:00", until: "Mon 22:00", at_most: { notices: 1 } }
  - { warned: [goes_off], of: [host1] }
