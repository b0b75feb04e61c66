# host3 serves an iSCSI storage to a guest on host2. Asking for that guest wakes both hosts, and both sleep again afterwards. For a lease without that guest, host3 stays off.
home: reference
hosts: [{ name: host2, state: off }]
storages: [{ name: tank, shared: true, kind: iscsi, hosts: [host2, host3], served_by: host3 }]
guests:
  - { vmid: 140, kind: vm, name: media, host: host2, state: stopped, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, serves: [{ storage: tank, busy_when: guests }] }
  guests:
    - { match: { vmid: [140] }, prefer: [host2], otherwise: shutdown }
begins: Sat 09:00
ends: Sat 19:00
events:
  - { at: "Sat 10:00", up: host2, for: 1h, by: anna }
  - { at: "Sat 15:00", up: 140, for: 2h, by: anna }
expect:
  - { from: "Sat 09:00", until: "Sat 14:59", off: [host3] }
  - { from: "Sat 15:12", until: "Sat 16:59", running: [140], on: [host2, host3] }
  - { from: "Sat 17:20", until: "Sat 19:00", off: [host2, host3] }
