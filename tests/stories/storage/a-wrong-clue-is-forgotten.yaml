# The server is only named like host2. The storage works on while host2 sleeps, so on the next night a VM with its disk
# there does not keep host2 on.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: on }, { name: host3, state: off }]
storages: [{ name: tank, kind: nfs, shared: true, server: host2.example.org }]
guests:
  - { vmid: 110, kind: vm, name: photos, host: host1, state: stopped, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
events: [{ at: "Tue 09:00", service_down: 1m }, { at: "Tue 18:00", start_guest: 110 }]
ends: Tue 23:30
expect: [{ from: "Tue 23:10", off: [host2], running: [110] }]
