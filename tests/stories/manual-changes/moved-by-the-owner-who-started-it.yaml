# The owner starts a VM on host2 in the evening, and moves it to host3, which Anna has until eleven.
# What somebody started is not interrupted for 24 hours, wherever it runs.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 201, kind: vm, name: calc, host: host2, tags: [calc], disks: [{ storage: nas }], state: stopped }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { tag: calc }, prefer: [host2, host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
begins: Mon 18:00
events:
  - { at: "Mon 19:30", press: host2 }
  - { at: "Mon 20:00", start_guest: 201 }
  - { at: "Mon 20:30", up: host3, for: 2h30m, by: anna }
  - { at: "Mon 21:00", migrate: { guest: 201, to: host3 } }
ends: Tue 22:30
expect:
  - { from: "Mon 20:01", until: "Tue 15:00", running: [201] }
  - { at: "Tue 22:00", off: [host2, host3], stopped: [201] }
  - { warned: [goes_off], of: [host2] }
  - { warned: [goes_off], of: [host3] }
