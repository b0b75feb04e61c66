# No packet can be sent to host3 at the end of its window. After ten minutes it takes the vote, so that host2 can sleep.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true, interface: vmbr1 }, enforce: true }
  guests: [{ match: { any: true }, pinned: true, otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host2, host3], run: [{ from: "08:00", for: 1h }] }
begins: Mon 08:00
events:
  - { at: "Mon 08:59", interface_down: vmbr1 }
ends: Mon 10:30
expect:
  - { from: "Mon 08:15", on: [host3] }
  - { from: "Mon 08:15", until: "Mon 09:08", on: [host2] }
  - { at: "Mon 10:15", off: [host2] }
  - { warned: [no_sender], of: [host3] }
