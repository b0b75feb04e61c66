# spot has run for only seconds when the owner shuts the database down. It stays off, although the wiki needs it.
home: reference
hosts: [{ name: host2, state: off }, { name: host3, state: off }]
guests:
  - { vmid: 140, kind: ct, name: database, host: host1 }
  - { vmid: 141, kind: ct, name: wiki, host: host1 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: wiki }, needs: database }
begins: Mon 08:30
events:
  - { at: "Mon 08:30:10", stop_guest: 140 }
ends: Mon 09:00
expect:
  - { from: "Mon 08:31", stopped: [140], running: [141] }
  - { warned: [runs_without], of: [141] }
