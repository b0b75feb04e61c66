# A hibernated VM returns with its host, although a NAS guest that it does not use is stopped.
home: reference
hosts: [{ name: host3, state: on }]
storages: [{ name: tank, kind: nfs, shared: true, hosts: [host2, host3], served_by_guest: 140 }]
guests:
  - { vmid: 140, kind: vm, name: truenas, host: host3, disks: [{ storage: nas }] }
  - { vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2], otherwise: { hibernate: { else: shutdown } } }
    - { match: { vmid: [140] }, pinned: true, otherwise: shutdown, serves: [tank] }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 12:00
ends: Wed 12:00
expect:
  - { at: "Tue 08:30", running: { 130: host2 } }
  - { at: "Wed 10:30", running: { 130: host2 } }
  - { warned: [goes_off], of: [host3] }
