# The server of a storage stops in its firmware. The host of its user waits for one attempt, and is then woken.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: on }, { name: host3, state: on }]
storages: [{ name: tank, kind: nfs, shared: true, served_by: host3 }]
guests:
  - { vmid: 201, kind: vm, name: photos, host: host2, onboot: true, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
events: [{ at: "Tue 09:00", no_boot: host3 }]
ends: Tue 17:20
expect:
  - { from: "Tue 00:00", until: "Tue 16:55", off: [host2] }
  - { from: "Tue 17:15", on: [host2] }
