# An app has woken host3, and ben switches it off. The address of that app reads no notifications.
home: reference
hosts:
  - { name: host2, state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, knock: true }
  guests:
    - { match: { any: true }, pinned: true }
begins: Mon 17:00
events:
  - { at: "Mon 18:00", knock: host3 }
  - { at: "Mon 19:00", down: host3, by: ben, yes: true }
ends: Mon 20:00
expect:
  - { at: "Mon 18:10", on: [host3] }
  - { from: "Mon 19:10", off: [host3] }
  - { from: "Mon 18:00", at_most: { notices: 0 } }
