# Every migration of the HA guest 201 is aborted after half a minute, while the request to the HA manager ends well.
# The failure is seen when the migration ends, and the owner gets one warning for all tries.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
guests:
  - vmid: 201
    kind: vm
    name: mail
    host: host2
    disks: [{ storage: nas }]
    ha: started
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [201] }, prefer: [host2, host1] }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }
begins: Mon 17:00
events:
  - { at: "Mon 17:55", migration_aborted: 201 }
  - { at: "Mon 17:55", migration_aborted: 201 }
  - { at: "Mon 17:55", migration_aborted: 201 }
  - { at: "Mon 17:55", migration_aborted: 201 }
  - { at: "Mon 17:55", migration_aborted: 201 }
  - { at: "Mon 17:55", migration_aborted: 201 }
  - { at: "Mon 17:55", migration_aborted: 201 }
  - { at: "Mon 17:55", migration_aborted: 201 }
  - { at: "Mon 17:55", migration_aborted: 201 }
ends: Mon 23:00
expect:
  - { running: [201] }
  - { at: "Mon 18:45", told: [201] }
  - { from: "Mon 18:00", at_most: { notices: 1 } }
