# At ten the power fails in the whole house for an hour. spot runs elsewhere, and no host answers.
# It draws no conclusions about hosts that it cannot see.
# host1 starts by itself when the power is back, and host2 does not. Its window is still open, so it is woken.
# The desktop and the web container wait for it, and run there again.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1], restart: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 10:00", cut: host1 }
  - { at: "Mon 10:00", cut: host2 }
  - { at: "Mon 11:00", mains_back: host1 }
  - { at: "Mon 11:00", mains_back: host2 }
ends: Mon 19:30
expect:
  - { from: "Mon 12:00", until: "Mon 17:55", running: { 100: host1, 101: host2, 102: host2 } }
  - { from: "Mon 09:00", until: "Mon 17:55", at_most: { moves: 0 } }
  - { at: "Mon 18:45", off: [host2], running: { 101: host1, 102: host1 } }
