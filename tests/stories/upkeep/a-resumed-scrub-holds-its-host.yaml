# `spot down` interrupts a scrub. More than a day later host2 is back, and stays on until the scrub has finished.
home: reference
hosts: [{ name: host2, pools: [{ name: tank, scan_takes: 3h }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "Mon 08:00", for: 1h }, { from: "Tue 10:00", for: 1h }] }]
begins: Mon 08:05
events:
  - { at: "Mon 08:20", zpool: { host: host2, does: scrub } }
  - { at: "Mon 08:30", down: host2, yes: true }
ends: Tue 13:20
expect:
  - { from: "Mon 08:45", until: "Tue 09:45", off: [host2] }
  - { from: "Tue 10:00", until: "Tue 12:30", on: [host2] }
  - { at: "Tue 13:15", off: [host2] }
