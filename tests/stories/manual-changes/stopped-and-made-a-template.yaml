# A VM is stopped with host2. The owner has finished it as a golden image.
# At night he converts it to a template, and host2 is woken next morning.
# A template cannot start.
# spot neither tries to start it nor reports it as waiting.
# The cluster shows it as a template only with host2's first report, but host2's own list does at once.
home: reference
guests:
  - { vmid: 130, kind: vm, name: golden, host: host2, tags: [office], disks: [{ storage: nas }] }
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
  - { at: "Mon 21:30", delete_guest: 130 }
  - { at: "Mon 21:30", create_guest: { vmid: 130, kind: vm, name: golden, host: host2, state: stopped, template: true, tags: [office], disks: [{ storage: nas }] } }
ends: Tue 11:30
expect:
  - { from: "Mon 18:45", until: "Tue 07:45", off: [host2] }
  - { from: "Mon 21:35", stopped: [130], at_most: { notices: 0 }, of: [130] }
  - { at: "Tue 08:15", on: [host2] }
