# No confirmation stops the router, even after a request for it, nor a guest that a person started, that the HA manager
# controls, or that another one needs. The needed one can be stopped after its user.
home: reference
guests:
  - { vmid: 130, kind: vm, name: db, host: host1, state: stopped, disks: [{ storage: nas }] }
  - { vmid: 131, kind: vm, name: app, host: host1, state: stopped, disks: [{ storage: nas }] }
  - { vmid: 132, kind: vm, name: lab, host: host1, state: stopped, disks: [{ storage: nas }] }
  - { vmid: 133, kind: vm, name: mail, host: host1, state: stopped, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [131] }, needs: [db] }
begins: Mon 07:30
events:
  - { at: "Mon 07:32", up: 100 }
  - { at: "Mon 07:32", up: 130 }
  - { at: "Mon 07:32", up: 133 }
  - { at: "Mon 07:33", up: 131 }
  - { at: "Mon 07:33", start_guest: 132 }
  - { at: "Mon 07:38", ha_state: { guest: 133, state: started } }
  - { at: "Mon 07:45", down: 100, yes: true }
  - { at: "Mon 07:45", down: 130, yes: true }
  - { at: "Mon 07:45", down: 132, yes: true }
  - { at: "Mon 07:45", down: 133, yes: true }
  - { at: "Mon 07:46", down: 131 }
  - { at: "Mon 07:55", down: 130 }
ends: Mon 08:00
expect:
  - { at: "Mon 07:54", running: { 130: host1 }, stopped: [131] }
  - { at: "Mon 07:59", running: { 100: host1, 132: host1, 133: host1 }, stopped: [130, 131] }
