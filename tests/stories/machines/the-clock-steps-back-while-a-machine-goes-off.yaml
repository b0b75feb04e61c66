# The backup server has just fallen silent after its power-off, when the clock of spot's machine is set back.
# spot goes on at its usual pace, and wakes the server for its next window.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: backup, kind: pbs, state: off, mac: "a8:a1:59:00:00:07", boot_seconds: 40 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
    backup: { tier: medium, mac: "a8:a1:59:00:00:07" }
  policies:
    - { name: sync, hosts: [backup], run: [{ from: "08:00", for: 1h }, { from: "10:00", for: 1h }] }
begins: Mon 07:30
events:
  - { at: "Mon 09:00:08", clock_step: -14s }
ends: Mon 10:15
expect:
  - { at: "Mon 09:30", off: [backup] }
  - { at: "Mon 10:10", on: [backup] }
