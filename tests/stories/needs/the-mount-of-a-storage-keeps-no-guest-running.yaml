# The NAS VM on host2 serves tank by NFS to host2 and host3. No guest uses it, so it stops with its host while host3 is on.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: on }]
storages: [{ name: tank, shared: true, kind: nfs, served_by_guest: 140, hosts: [host2, host3] }]
guests:
  - { vmid: 140, kind: vm, name: truenas, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 20m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 20m }
  guests:
    - { match: { name: truenas }, prefer: [host2], otherwise: shutdown, serves: tank }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "07:00", to: "09:00" }] }
    - { name: longer, hosts: [host3], run: [{ from: "07:00", to: "09:30" }] }
begins: Mon 08:30
ends: Mon 09:50
expect:
  - { at: "Mon 09:10", off: [host2], on: [host3] }
  - { at: "Mon 09:45", off: [host2, host3] }
