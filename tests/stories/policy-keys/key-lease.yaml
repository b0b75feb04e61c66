# The owner writes `lease: 1h` for host3. There `spot up host3` without `--for` means one hour.
# host2 has no such line, so the same command means four hours.
home: reference
hosts:
  - { name: host2, state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 1h }
  guests:
    - { match: { any: true }, pinned: true }
  policies: []
begins: Mon 07:30
events:
  - { at: "Mon 10:00", up: host2, by: anna }
  - { at: "Mon 10:00", up: host3, by: anna }
ends: Mon 15:00
expect:
  - { from: "Mon 10:15", until: "Mon 10:58", on: [host2, host3] }
  - { from: "Mon 11:45", off: [host3] }
  - { from: "Mon 10:15", until: "Mon 13:58", on: [host2] }
  - { at: "Mon 14:45", off: [host2] }
