# The guest of one door is deleted, and later that of another is renamed. Each time the owner is warned, before anybody
# tries the door.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 110, kind: vm, name: films, host: host1, state: stopped, disks: [{ storage: nas }] }
  - { vmid: 111, kind: vm, name: wiki, host: host1, state: stopped, disks: [{ storage: nas }] }
settings: { doors: { films: { guest: 110, idle: 20m }, wiki: { guest: wiki, idle: 20m } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 09:00
events:
  - { at: "Mon 09:20", delete_guest: 110 }
  - { at: "Mon 10:00", configure: { guest: 111, config: { name: notes } } }
ends: Mon 10:40
expect:
  - { from: "Mon 09:29", until: "Mon 10:00", warned: [door_without_target] }
  - { from: "Mon 10:09", warned: [door_without_target] }
