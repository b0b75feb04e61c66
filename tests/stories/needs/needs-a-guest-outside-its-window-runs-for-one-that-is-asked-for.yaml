# The database has hours of its own, which are over. A request at the door of the wiki starts it all the same, and the
# wiki after the startup delay of the database. Both stop when the door is quiet, the wiki first.
home: reference
hosts: [{ name: host2, state: off }, { name: host3, state: off }]
guests:
  - { vmid: 140, kind: ct, name: database, host: host1, state: stopped, startup: { up: 120 } }
  - { vmid: 141, kind: ct, name: wiki, host: host1, state: stopped, needs: [140] }
settings: { doors: { wiki: { guest: 141, idle: 10m } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 20m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 20m }
  guests:
    - { match: { vmid: [140, 141] }, needs: database, run: [{ from: "14:00", to: "18:00" }] }
begins: Mon 08:50
events:
  - { at: "Mon 09:00", door: wiki }
ends: Mon 09:25
expect:
  - { from: "Mon 09:01", until: "Mon 09:02", running: [140], stopped: [141] }
  - { from: "Mon 09:03", until: "Mon 09:09", running: [140, 141] }
  - { from: "Mon 09:15", stopped: [140, 141] }
  - { at_most: { starts: 2 } }
