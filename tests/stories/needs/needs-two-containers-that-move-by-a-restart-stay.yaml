# The wiki needs the database, and both move only by a restart. Neither may be shut down, so the database would be
# interrupted under the wiki. Both stay, and keep host2 on until the wiki has stopped.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
guests:
  - { vmid: 140, kind: ct, name: database, host: host2, disks: [{ storage: nas }] }
  - { vmid: 141, kind: ct, name: wiki, host: host2, disks: [{ storage: nas }], needs: [140] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 20m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 20m }
  guests:
    - { match: { name: database }, prefer: [host2, host1], restart: true }
    - { match: { name: wiki }, prefer: [host2, host1], restart: true, needs: database }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "07:00", to: "09:00" }] }
begins: Mon 08:30
events:
  - { at: "Mon 09:20", stop_guest: 141 }
ends: Mon 10:10
expect:
  - { until: "Mon 09:19", running: { 140: host2, 141: host2 } }
  - { at: "Mon 09:10", told: [140] }
  - { at: "Mon 10:05", off: [host2], running: { 140: host1 } }
