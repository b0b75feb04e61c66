# In PVE's page the owner shuts down all guests of host1 at once, and host1 stays on.
# That looks like the beginning of host1's own shutdown, but it was a person: they stay off.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
begins: Mon 10:00
events:
  - { at: "Mon 13:00", task: { host: host1, kind: stopall, for: 40s } }
  - { at: "Mon 13:00:10", stop_guest: 101 }
  - { at: "Mon 13:00:20", stop_guest: 102 }
ends: Mon 17:30
expect:
  - { from: "Mon 13:01", stopped: [101, 102] }
