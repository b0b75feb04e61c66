# The owner shuts the database down. The window of the wiki opens, and it waits. A request at its door changes
# nothing; `spot up --guest` starts both.
home: reference
hosts: [{ name: host2, state: off }, { name: host3, state: off }]
guests:
  - { vmid: 140, kind: ct, name: database, host: host1 }
  - { vmid: 141, kind: ct, name: wiki, host: host1, state: stopped, needs: [140] }
settings: { doors: { wiki: { guest: 141, idle: 5m } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 20m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 20m }
  guests:
    - { match: { name: wiki }, needs: database, run: [{ from: "09:00", to: "12:00" }] }
begins: Mon 08:30
events:
  - { at: "Mon 08:45", stop_guest: 140 }
  - { at: "Mon 09:05", door: wiki }
  - { at: "Mon 09:20", up: 141, for: 1h, by: anna }
ends: Mon 09:30
expect:
  - { from: "Mon 08:46", until: "Mon 09:19", stopped: [140, 141] }
  - { at: "Mon 09:03", told: [141] }
  - { from: "Mon 09:23", running: [140, 141] }
