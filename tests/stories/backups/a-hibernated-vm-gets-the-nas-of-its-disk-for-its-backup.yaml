# Both hosts are woken for the job, so nobody is warned that the VM cannot be resumed.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: on }, { name: host3, state: on }]
storages: [{ name: tank, kind: nfs, shared: true, content: "images,rootdir", served_by_guest: 210 }]
guests:
  - { vmid: 210, kind: vm, name: truenas, host: host2, onboot: true, disks: [{ storage: local-lvm }], idle_load: { cpu: 11% } }
  - { vmid: 301, kind: vm, name: office, host: host3, disks: [{ storage: tank }], idle_load: { cpu: 12%, network: 35 kB/s }, habits: [{ from: "09:00", for: 9h, days: Mon-Fri, cpu: 25%, network: 200 kB/s }] }
backups: [{ id: nightly, schedule: "01:00", storage: local, vmid: "301", lasts: 20m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { name: office }, otherwise: { hibernate: { else: shutdown } } }, { match: { any: true }, otherwise: shutdown }]
  policies: [{ name: work, hosts: [host3], run: [{ from: "Mon-Fri 08:00", for: 9h }] }]
begins: Thu 10:00
ends: Fri 04:00
expect:
  - { from: "Fri 01:00", until: "Fri 02:00", backed_up: [301] }
  - { from: "Fri 03:00", off: [host2, host3] }
