# The owner comes early and presses host2's button at half past seven; its window opens at eight.
# The office VM was stopped there on Friday; he expects it to run when host2 is on.
# He works until six, when the window closes, and goes home.
# host2 sleeps.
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
begins: Fri 07:30
events:
  - { at: "Mon 07:30", press: host2 }
ends: Mon 19:30
expect:
  # It may or may not run from half past seven, when host2 was switched on manually.
  - { from: "Mon 08:15", until: "Mon 17:55", running: [130] }
  - { at: "Mon 18:45", off: [host2] }
