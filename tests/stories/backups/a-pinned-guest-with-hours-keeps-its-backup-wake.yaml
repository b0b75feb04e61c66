# The VM runs only in its own hours. While it runs, its host still needs the wake for the nightly backup.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
guests:
  - { vmid: 230, kind: vm, name: lab, host: host3, state: stopped, disks: [{ storage: local-lvm }] }
backups:
  - { id: nightly, schedule: "23:30", storage: local, vmid: "230", lasts: 20m }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { vmid: [230] }, pinned: true, run: [{ from: "13:00", to: "15:00" }] }]
  policies: [{ name: day, hosts: [host3], run: [{ from: "10:00", to: "16:00" }] }]
begins: Mon 09:00
ends: Tue 01:00
expect:
  - { from: "Mon 23:30", backed_up: [230] }
  - { at: "Tue 00:50", off: [host3] }
