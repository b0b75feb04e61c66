# On Saturday at ten the owner switches host3 on by its button and works there over SSH: editing, reading, now and then
# a package. `idle:` is set for renders.
# A host that was switched on manually stays on for 4 h.
home: reference
hosts:
  - { name: host2, state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, idle: { below: 5%, for: 20m } }
  guests:
    - { match: { any: true }, pinned: true }
  policies: []
begins: Sat 09:00
events:
  - { at: "Sat 10:00", press: host3 }
ends: Sat 18:00
expect:
  - { from: "Sat 10:10", until: "Sat 13:45", on: [host3] }
  - { at: "Sat 15:00", off: [host3] }
  - { warned: [goes_off], of: [host3] }
