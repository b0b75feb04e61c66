# The NAS VM needs the DNS server by its rule, and that has its disk on the storage of the NAS VM. Neither is stopped,
# and the owner is told. So is a name under `needs` that no guest has.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
storages: [{ name: tank, shared: true, kind: iscsi, served_by_guest: 140 }]
guests:
  - { vmid: 140, kind: vm, name: truenas, host: host2, disks: [{ storage: nas }], needs: [141] }
  - { vmid: 141, kind: vm, name: resolver, host: host2, disks: [{ storage: tank }] }
  - { vmid: 142, kind: ct, name: wiki, host: host1, state: stopped }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 20m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 20m }
  guests:
    - { match: { name: truenas }, prefer: [host2], otherwise: shutdown, serves: tank, needs: resolver }
    - { match: { name: resolver }, prefer: [host2], otherwise: shutdown }
    - { match: { name: wiki }, needs: truenass, run: [{ from: "08:40", to: "12:00" }] }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "07:00", to: "09:00" }] }
begins: Mon 08:30
ends: Mon 09:15
expect:
  - { running: [140, 141], stopped: [142] }
  - { warned: [needs_circle], of: [140, 141] }
  - { warned: [needs_unknown], of: [142] }
