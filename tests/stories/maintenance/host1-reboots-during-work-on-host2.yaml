# At ten a person shuts host2 down inside its window, and works on it. Five minutes later host1 reboots, and at noon
# again, this time with spot on it.
# host1 is back within two minutes. That is not a power cut and does not concern host2.
# host2 is not woken before its window on Tuesday.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 10:00", press: host2 }
  - { at: "Mon 10:05", press: host1 }
  - { at: "Mon 10:07", press: host1 }
  - { at: "Mon 12:00", press: host1 }
  - { at: "Mon 12:00:20", service_down: 4m }
  - { at: "Mon 12:02", press: host1 }
ends: Tue 09:30
expect:
  - { from: "Mon 10:02", until: "Tue 07:45", off: [host2] }
  - { at: "Tue 08:15", on: [host2] }
