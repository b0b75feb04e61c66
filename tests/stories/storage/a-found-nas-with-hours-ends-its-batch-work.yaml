# A container on the always-on host serves a storage at its fixed address, and its hours end. Batch work with a disk
# there is stopped first, and is not started again.
home: reference
storages:
  - { name: tank, kind: nfs, shared: true, served_by_guest: 210, server: 10.9.0.3, mac_unseen: true, hosts: [host1] }
  - { name: local-lvm, kind: lvmthin }
guests:
  - { vmid: 210, kind: ct, name: files, host: host1, disks: [{ storage: local-lvm }], config: { net0: "name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:09:03,ip=10.9.0.3/24" } }
  - { vmid: 110, kind: vm, name: photos, host: host1, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: files }, run: [{ from: "17:00", to: "23:00" }] }
    - { match: { name: photos }, preemptible: true, prefer: [host1] }
    - { match: { any: true }, otherwise: shutdown }
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
ends: Mon 23:30
expect:
  - { until: "Mon 23:00", running: [110, 210] }
  - { from: "Mon 23:05", stopped: [110, 210] }
