# The render VM is shut down with host2 on Monday evening, to be started again in the morning.
# At night its owner deletes it and gives its number to an invoices VM on host1, which stays stopped.
# That is another guest. It is neither started nor moved on Tuesday.
home: reference
guests:
  - { vmid: 202, kind: vm, name: render, host: host2, tags: [gpu], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: gpu }, prefer: [host2], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 21:00", delete_guest: 202 }
  - { at: "Mon 21:00", create_guest: { vmid: 202, kind: vm, name: invoices, host: host1, state: stopped, tags: [gpu], disks: [{ storage: nas }] } }
ends: Tue 11:30
expect:
  - { from: "Mon 08:15", until: "Mon 17:55", running: [202] }
  - { at: "Tue 08:15", on: [host2] }
  - { from: "Mon 21:01", stopped: [202], at_most: { moves: 0 }, of: [202] }
