# host2 is unplugged all morning and cannot be woken. The owner is notified once, not with every packet.
# He plugs it in again at one, and leaves it off.
# Its next window opens at two. The failures of the morning do not count any more: host2 is woken.
home: reference
hosts:
  - { name: host2, state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: morning, hosts: [host2], run: [{ from: "0 8 * * *", for: 4h }] }
    - { name: afternoon, hosts: [host2], run: [{ from: "0 14 * * *", for: 4h }] }
begins: Mon 07:30
events:
  - { at: "Mon 07:31", cut: host2 }
  - { at: "Mon 13:00", mains_back: host2 }
ends: Mon 19:30
expect:
  - { at: "Mon 09:00", told: [host2] }
  - { from: "Mon 07:30", until: "Mon 12:55", at_most: { notices: 3 }, of: [host2] }
  - { from: "Mon 14:20", until: "Mon 17:55", on: [host2] }
  - { at: "Mon 18:45", off: [host2] }
