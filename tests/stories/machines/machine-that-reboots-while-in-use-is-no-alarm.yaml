# The owner reboots the NAS while host2 uses it, and later host2 itself. Neither is reported as lost.
home: reference
machines: [{ name: filer, mac: "a8:a1:59:00:00:08", boot_seconds: 90 }]
storages: [{ name: tank, kind: nfs, shared: true, served_by: filer, hosts: [host2] }]
guests:
  - { vmid: 131, kind: vm, name: office, host: host2, onboot: true, memory_mib: 4096, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
    filer: { tier: medium, mac: "a8:a1:59:00:00:08", wake: { proven: true }, serves: [{ storage: tank, busy_when: guests }] }
  guests:
    - { match: { vmid: [131] }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 04:00
events:
  - { at: "Mon 10:00", reboot: filer }
  - { at: "Mon 11:00", reboot: host2 }
ends: Mon 11:30
expect:
  - { at: "Mon 11:20", on: [host2, filer] }
  - { from: "Mon 09:55", at_most: { notices: 0 } }
