# Three tasks outlast three windows. The restore is followed by half an hour of notice. PVE's daily update is not, and
# neither is a restore after `spot down`.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: hours, hosts: [host2], run: [{ from: "08:00", for: 1h }, { from: "11:00", for: 1h }, { from: "14:00", for: 1h }] }
begins: Mon 07:00
events:
  - { at: "Mon 07:01", down: host2, yes: true }
  - { at: "Mon 08:55", task: { host: host2, kind: qmrestore, for: 15m } }
  - { at: "Mon 11:55", task: { host: host2, kind: aptupdate, for: 15m } }
  - { at: "Mon 14:55", task: { host: host2, kind: qmrestore, for: 15m } }
  - { at: "Mon 15:05", down: host2, yes: true }
ends: Mon 15:20
expect:
  - { from: "Mon 08:00", until: "Mon 09:39", on: [host2] }
  - { at: "Mon 09:45", off: [host2] }
  - { at: "Mon 12:15", off: [host2] }
  - { at: "Mon 15:15", off: [host2] }
