# host2 drops out of the cluster, and its VM runs on with its disks on the NAS. So the NAS stays on after the window.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: filer, state: off, mac: "a8:a1:59:00:00:08", boot_seconds: 90 }]
storages: [{ name: tank, kind: nfs, shared: true, served_by: filer, hosts: [host2] }]
guests:
  - { vmid: 131, kind: vm, name: office, host: host2, state: stopped, onboot: true, memory_mib: 4096, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
    filer: { tier: medium, mac: "a8:a1:59:00:00:08", serves: [{ storage: tank, busy_when: guests }] }
  guests:
    - { match: { vmid: [131] }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 17:00", partition: [[host1, host3], [host2]] }
  - { at: "Mon 21:00", heal: true }
ends: Tue 06:00
expect:
  - { from: "Mon 08:10", until: "Mon 21:00", on: [filer] }
  - { at: "Mon 23:30", off: [filer, host2] }
