# The owner starts a VM at ten, while spot is stopped, and forgets it. It keeps host2 on for 24 hours from its start, not
# from the moment at which spot saw it.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 201, kind: vm, name: game, host: host2, tags: [work], disks: [{ storage: nas }], state: stopped }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { tag: work }, prefer: [host2], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
begins: Mon 07:30
events:
  - { at: "Mon 08:00", press: host2 }
  - { at: "Mon 09:00", service_down: 8h }
  - { at: "Mon 10:00", start_guest: 201 }
ends: Tue 19:00
expect:
  - { from: "Mon 10:01", until: "Tue 09:55", running: [201] }
  - { from: "Tue 10:50", off: [host2], stopped: [201] }
  - { warned: [goes_off], of: [host2] }
