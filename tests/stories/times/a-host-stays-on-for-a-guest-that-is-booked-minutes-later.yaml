# A guest is booked for twelve minutes after its host's window. The booking belongs to the preferred host
# until the guest's own host is off. So that host goes off, and is woken again minutes later.
home: reference
storages: [{ name: local-lvm, kind: lvmthin }]
guests:
  - { vmid: 111, kind: ct, name: films, host: host2, disks: [{ storage: local-lvm }] }
  - { vmid: 165, kind: vm, name: render, host: host2, state: stopped, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { name: render }, prefer: [host3, host2], local_disks: move, otherwise: shutdown }
    - { match: { name: films }, otherwise: shutdown }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "07:00", to: "22:00" }] }
begins: Mon 07:30
events:
  - { at: "Mon 09:00", up: 165, from: "Mon 22:12", for: 1h }
ends: Mon 23:00
expect:
  - { from: "Mon 21:00", until: "Mon 22:12", on: [host2] }
  - { warned: [goes_off], of: [host2] }
