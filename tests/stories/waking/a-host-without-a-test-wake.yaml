# spot has never seen host2 wake, and its owner has not confirmed that it does (`proven: false`).
# A host that may not wake again is not powered off. host2 stays on after its window, and the owner is notified.
# host3 was off. It is woken for its window, so it may sleep after it.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: false } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: false } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2, host3], run: [{ from: "0 8 * * *", for: 10h }] }
begins: Mon 07:30
events: []
ends: Tue 07:00
expect:
  - { from: "Mon 08:15", on: [host2] }
  - { at: "Mon 19:00", shown: [unproven], of: [host2] }
  - { from: "Mon 08:15", until: "Mon 17:55", on: [host3] }
  - { at: "Mon 18:45", off: [host3] }
  - { warned: [unproven], of: [host2] }
