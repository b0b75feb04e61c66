# The VM with its disk on the NAS runs on another host, whose window closes at the same time. Both hosts sleep.
home: reference
hosts: [{ name: host3, state: on }]
storages:
  - { name: tank, kind: nfs, shared: true, served_by_guest: 210 }
  - { name: local-lvm, kind: lvmthin }
guests:
  - { vmid: 210, kind: vm, name: truenas, host: host2, disks: [{ storage: local-lvm }] }
  - { vmid: 310, kind: vm, host: host3, shutdown_seconds: 120, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2, host3], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
ends: Mon 23:30
expect:
  - { at: "Mon 23:25", off: [host2, host3] }
