# The owner shuts host2 down, perhaps to open it. When anna asks for photos, which needs the NAS VM on host2, it waits
# and says why.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
storages: [{ name: tank, shared: true, kind: iscsi, served_by_guest: 140 }]
guests:
  - { vmid: 140, kind: vm, name: truenas, host: host2, disks: [{ storage: nas }] }
  - { vmid: 141, kind: ct, name: photos, host: host1, state: stopped, needs: [140] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 20m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 20m }
  guests:
    - { match: { name: truenas }, prefer: [host2], otherwise: shutdown, serves: tank }
    - { match: { name: photos }, needs: truenas }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "07:00", to: "09:00" }] }
begins: Mon 08:30
events:
  - { at: "Mon 08:40", press: host2 }
  - { at: "Mon 09:10", up: 141, for: 20m, by: anna }
ends: Mon 09:35
expect:
  - { from: "Mon 08:50", off: [host2], stopped: [141] }
  - { at: "Mon 09:15", told: [141] }
