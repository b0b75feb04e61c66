# A stopped guest keeps no storage server on, but its backup must read its disk.
home: reference
storages: [{ name: san, kind: iscsi, shared: true, served_by: host2 }]
guests:
  - { vmid: 130, kind: vm, name: archive, host: host1, state: stopped, disks: [{ storage: san }] }
backups:
  - { id: nightly, schedule: "02:00", storage: nas, vmid: "130", lasts: 20m }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, serves: [{ storage: san, busy_when: guests }] }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 12:00
ends: Mon 20:00
expect:
  - { warned: [backup_missed], of: [host2] }
