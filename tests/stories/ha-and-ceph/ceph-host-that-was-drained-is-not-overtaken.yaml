# The window of host3 closes while the guest of host2 migrates. host2 goes off, and host3 keeps its guest.
# This is a race.
home: reference
hosts:
  - { name: host1, ceph: [mon, mgr, "0", "1"] }
  - { name: host2, ceph: [mon, "2", "3"], noout: true }
  - { name: host3, ceph: [mon, mgr, "4", "5"], noout: true, state: on }
guests:
  - { vmid: 120, kind: vm, host: host2, memory_mib: 1024, disks: [{ storage: nas }] }
  - { vmid: 130, kind: vm, host: host3, memory_mib: 1024, disks: [{ storage: nas }] }
link_megabytes_per_second: 8
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [120] }, prefer: [host2, host1] }
    - { match: { vmid: [130] }, prefer: [host3], otherwise: shutdown }
  policies:
    - { name: evening, hosts: [host3], run: [{ from: "Mon 17:00", for: 5h }] }
    - { name: shorter, hosts: [host2], run: [{ from: "17:00", to: "21:59" }] }
begins: Mon 17:00
ends: Mon 22:30
expect:
  - { at: "Mon 22:15", off: [host2], on: [host3] }
  - { from: "Mon 21:00", until: "Mon 22:30", running: { 130: host3 } }
