# Anna books the evening. Neither her short lease at noon, nor a restart of `spot`, nor a shutdown by its button changes
# that. Ben books Tuesday, and releases it.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
begins: Mon 08:00
events:
  - { at: "Mon 09:00", up: host3, from: "Mon 18:00", for: 3h, by: anna }
  - { at: "Mon 09:05", up: host3, from: "Tue 09:00", until: "Tue 11:00", by: ben }
  - { at: "Mon 12:00", up: host3, for: 1h, by: anna }
  - { at: "Mon 12:30", press: host3 }
  - { at: "Mon 15:00", service_down: 5m }
  - { at: "Mon 22:00", release: host3, by: ben }
ends: Tue 12:00
expect:
  - { from: "Mon 12:40", until: "Mon 17:50", off: [host3] }
  - { from: "Mon 18:00", until: "Mon 20:59", on: [host3] }
  - { from: "Mon 21:15", off: [host3] }
