# By PVE's start order the NAS would stop first. A container has one of its directories as a mount point, so that goes
# first, and the host still sleeps.
home: reference
storages:
  - { name: tank, kind: nfs, shared: true, served_by_guest: 210, hosts: [host2] }
  - { name: local-lvm, kind: lvmthin }
guests:
  - { vmid: 210, kind: vm, name: truenas, host: host2, disks: [{ storage: local-lvm }] }
  - { vmid: 211, kind: ct, name: films, host: host2, startup: { order: 1 }, shutdown_seconds: 150, disks: [{ storage: local-lvm }], config: { mp0: "/mnt/pve/tank/films,mp=/films" } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
ends: Mon 23:30
expect:
  - { until: "Mon 23:02", running: [210] }
  - { at: "Mon 23:20", off: [host2] }
