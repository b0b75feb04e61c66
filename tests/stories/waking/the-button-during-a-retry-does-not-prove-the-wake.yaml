# An update has disarmed the card of host2. The owner is warned at 17:05, and presses the button nine minutes later.
# The card has ignored every packet, so host2 must stay on until a test wake. Then its backup runs.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off, wol: disarmed }]
guests: [{ vmid: 103, state: stopped, onboot: true }]
backups: [{ id: nightly, schedule: "03:00", storage: local, vmid: "103", lasts: 10m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown, in_use: wait }]
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
    - { name: backups, hosts: [host2], for_backups: { storage: local } }
begins: Mon 16:00
events: [{ at: "Mon 17:14", switch_on: host2 }]
ends: Tue 04:00
expect:
  - { until: "Mon 17:14", warned: [wake_failing], of: [host2] }
  - { from: "Mon 17:14", warned: [unproven], of: [host2] }
  - { from: "Mon 17:20", on: [host2] }
  - { from: "Tue 03:00", backed_up: [103] }
