# The office VM was stopped with host2 on Monday. In the evening the owner changes its rule to `pinned: true`, because
# it has a USB stick now.
# On Tuesday the window opens.
# spot stopped it, so spot starts it.
# It runs.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, tags: [office], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: office }, prefer: [host2], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - at: "Mon 20:30"
    policy:
      guests:
        - { match: { any: true }, pinned: true }
ends: Tue 21:30
expect:
  - { from: "Mon 18:45", until: "Tue 07:45", off: [host2] }
  - { from: "Tue 08:15", running: [130] }
  - { at: "Tue 19:00", on: [host2], shown: [guest_stays], of: [host2] }
