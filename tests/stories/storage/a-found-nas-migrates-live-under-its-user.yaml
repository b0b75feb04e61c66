# A live migration does not interrupt the NAS, so it leaves, and its host sleeps. It never stops, so nobody is warned.
home: reference
storages:
  - { name: tank, kind: nfs, shared: true, served_by_guest: 210 }
guests:
  - { vmid: 210, kind: vm, name: truenas, host: host2, disks: [{ storage: nas }] }
  - { vmid: 110, kind: vm, name: photos, host: host1, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: truenas }, prefer: [host2, host1] }
    - { match: { any: true }, otherwise: shutdown }
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
ends: Mon 23:30
expect:
  - { running: [110, 210] }
  - { at: "Mon 23:20", off: [host2], running: { 210: host1 } }
