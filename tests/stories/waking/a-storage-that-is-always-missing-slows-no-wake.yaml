# The storage old-nas is enabled, is never active, and holds no disk of any guest. It was already missing when host2
# was last on, so a wake does not wait for it.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
storages: [{ name: old-nas, shared: true, kind: nfs }]
guests:
  - { vmid: 201, kind: vm, name: wiki, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [201] }, prefer: [host2], otherwise: shutdown }
begins: Mon 08:00
events:
  - { at: "Mon 08:00", storage: { storage: old-nas, active: false } }
  - { at: "Mon 13:00", up: 201, for: 1h, by: anna }
  - { at: "Mon 15:00", up: 201, for: 1h, by: anna }
ends: Mon 15:15
expect:
  - { at: "Mon 14:55", off: [host2] }
  - { at: "Mon 15:03", running: [201] }
