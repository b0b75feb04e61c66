# The office VM is stopped with host2. In the evening its owner needs it: he moves its configuration to host1 and
# starts it there.
# He leaves it running overnight.
# On Tuesday host2's window opens and the VM goes back there, live.
# At six it is shut down with host2 as usual, and on Wednesday started again.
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
  - { at: "Mon 19:30", move_guest: { guest: 130, to: host1 } }
  - { at: "Mon 19:31", start_guest: 130 }
ends: Wed 09:30
expect:
  # On Tuesday evening it may be shut down or, because he started it himself, keep running.
  - { from: "Mon 19:35", until: "Tue 17:55", running: [130] }
  - { at: "Tue 08:20", running: { 130: host2 } }
  - { at: "Wed 08:15", running: { 130: host2 } }
