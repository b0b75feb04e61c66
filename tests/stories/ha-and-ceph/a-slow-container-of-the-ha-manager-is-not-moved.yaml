# Container 201 is given five minutes to shut down, but the HA manager ends it after one.
# It is not moved, and the owner is told why.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
guests:
  - vmid: 201
    kind: ct
    name: database
    host: host2
    disks: [{ storage: nas }]
    ha: started
    config: { startup: "down=300" }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [201] }, prefer: [host2, host1], restart: true }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }
begins: Mon 17:00
ends: Mon 19:00
expect:
  - { running: { 201: host2 }, at_most: { moves: 0 } }
  - { at: "Mon 18:45", told: [201] }
