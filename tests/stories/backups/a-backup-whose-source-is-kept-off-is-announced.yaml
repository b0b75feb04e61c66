# The only guest in the job has its disk on the NAS of host2, which is kept off. The owner is warned, and host3 is not
# woken in vain.
home: stock
hosts: [{ name: host1, votes: 3, version: "9.1.1" }, { name: host2, state: off, version: "9.1.1" }, { name: host3, state: off, version: "9.1.1" }]
storages: [{ name: tank, kind: nfs, shared: true, served_by_guest: 210 }]
backups: [{ id: nightly, schedule: "03:00", storage: local, vmid: "310", lasts: 20m }]
guests:
  - { vmid: 210, kind: vm, name: nas, host: host2, cores: 4, onboot: true, disks: [{ storage: local-lvm }] }
  - { vmid: 310, kind: vm, name: wiki, host: host3, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2, host3], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
events:
  - { at: "Tue 01:00", down: host2, for: 4h, yes: true }
ends: Tue 06:00
expect:
  - { from: "Tue 01:00", until: "Tue 02:45", warned: [backup_held_off], of: [host2] }
  - { from: "Tue 01:00", off: [host3] }
  - { from: "Tue 03:00", warned: [backup_failed], of: [host2] }
