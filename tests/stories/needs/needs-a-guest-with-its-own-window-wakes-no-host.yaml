# The window of photos opens while host2 sleeps with the NAS VM that it needs. It waits, and starts when anna has
# woken host2.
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
    - { match: { name: photos }, needs: truenas, run: [{ from: "09:30", to: "12:00" }] }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "07:00", to: "09:00" }] }
begins: Mon 08:30
events:
  - { at: "Mon 09:50", up: host2, for: 2h, by: anna }
ends: Mon 10:05
expect:
  - { from: "Mon 09:10", until: "Mon 09:49", off: [host2], stopped: [141] }
  - { at: "Mon 09:35", told: [141] }
  - { from: "Mon 09:56", running: [140, 141] }
