# host3 has no window. It serves an NFS share to a guest on host2, so it is on for the evenings of host2.
# That share is mounted for as long as the guest uses it, which is no obstacle of its own.
home: reference
hosts: [{ name: host2, state: off }]
storages: [{ name: tank, kind: nfs, shared: true, served_by: host3, hosts: [host2, host3] }]
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, state: stopped, onboot: true, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, serves: [{ storage: tank, busy_when: guests }] }
  guests: [{ match: { any: true }, otherwise: shutdown, in_use: wait }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "15:00", to: "23:00" }] }]
begins: Mon 12:00
ends: Fri 12:00
expect:
  - { at: "Thu 20:00", on: [host2, host3], running: [130] }
  - { from: "Thu 23:10", off: [host2, host3] }
  - { from: "Mon 12:00", at_most: { notices: 0 } }
