# A stopped guest keeps no storage server on, but its backup must read its disk. So the server is woken for it.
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
ends: Tue 04:00
expect:
  - { from: "Mon 19:00", until: "Tue 01:30", off: [host2] }
  - { from: "Tue 02:00", backed_up: [130] }
  - { at: "Tue 03:55", off: [host2] }
