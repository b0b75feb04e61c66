# The UPS has been on battery for four minutes, and the `for` of the policy still counts. That delay only spares hosts
# that run: a request at a door does not wake host3.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 220, kind: ct, name: photos, host: host3, state: stopped, disks: [{ storage: nas }] }]
settings: { signals: { mains: online }, doors: { photos: { guest: 220, idle: 20m } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [220] }, prefer: [host3], otherwise: shutdown }]
  policies: [{ name: ups, hosts: [host3], rest_when: { is: "mains = battery", for: 10m } }]
begins: Wed 13:00
events:
  - { at: "Wed 14:00", signal: { mains: battery } }
  - { at: "Wed 14:04", door: photos }
ends: Wed 14:45
expect:
  - { off: [host3] }
