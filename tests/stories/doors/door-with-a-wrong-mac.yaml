# The `mac` of the door is not that of its guest. The door wakes nothing, and the owner is warned.
# Only for this kind of door: no other has a `mac`.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 200, kind: vm, name: jellyfin, host: host3, state: stopped, disks: [{ storage: nas }] }]
settings:
  doors:
    films: { guest: 200, idle: 10m, address: 192.168.1.60, mac: "02:00:00:00:00:99", ports: 8096 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [200] }, prefer: [host3], otherwise: shutdown }]
begins: Mon 19:40
events:
  - { at: "Mon 19:45", door: films }
ends: Mon 20:10
expect:
  - { from: "Mon 19:41", off: [host3] }
  - { warned: [door_unusable] }
