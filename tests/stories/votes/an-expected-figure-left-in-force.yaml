# The owner once ran `pvecm expected 4`, and it is still in force when host2's window closes.
# corosync counts other votes than its file says, so host2 must not be powered off.
# spot knows this beforehand, so the office VM is not shut down for a power-off that cannot happen.
# At eight he corrects the figure. The VM is shut down, and host2 sleeps.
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
  - { at: "Mon 17:00", expected_votes: 4 }
  - { at: "Mon 20:00", expected_votes: 5 }
ends: Tue 09:30
expect:
  - { from: "Mon 08:15", until: "Mon 19:59", running: [130] }
  - { at: "Mon 19:00", shown: [expected_lowered], of: [host2] }
  - { at: "Mon 21:15", off: [host2] }
  - { at: "Tue 08:20", running: [130] }
