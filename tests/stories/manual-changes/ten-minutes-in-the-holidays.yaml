# host2 is switched off for three days, and stays on for at least an hour whenever it is woken (`min_on`).
# Anna needs it for ten minutes: the older `spot down` does not cut its hour short.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", min_on: 1h }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { any: true }, pinned: true }
begins: Mon 08:00
events:
  - { at: "Mon 09:00", down: host2, for: 72h, by: owner, yes: true }
  - { at: "Tue 10:00", up: host2, for: 10m, by: anna }
ends: Tue 14:00
expect:
  - { from: "Tue 10:05", until: "Tue 10:58", on: [host2] }
  - { from: "Tue 11:45", off: [host2] }
