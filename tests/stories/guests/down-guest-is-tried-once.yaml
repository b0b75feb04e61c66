# The guest ignores the shutdown. As in PVE, it is neither stopped hard nor asked again later.
home: reference
guests:
  - { vmid: 130, kind: vm, name: games, host: host1, state: stopped, deaf: true, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 07:30
events:
  - { at: "Mon 07:32", up: 130 }
  - { at: "Mon 07:40", down: 130 }
ends: Mon 09:00
expect:
  - { from: "Mon 07:45", until: "Mon 09:00", running: { 130: host1 }, at_most: { shutdowns: 0 } }
