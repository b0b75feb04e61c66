# Dear power pauses the schedules of both, but a lease for host2 still wakes the NAS first. On Tuesday host2 is drained and
# off, so its window wakes neither.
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
    - { name: dear, hosts: [host2, filer], rest_when: "price > 0.5" }
settings: { signals: { price: 0.9 } }
begins: Mon 06:00
events:
  - { at: "Mon 09:00", up: host2, for: 2h, by: anna }
  - { at: "Mon 19:00", signal: { price: 0.2 } }
  - { at: "Mon 20:00", up: host2, for: 1h, by: anna }
  - { at: "Mon 20:30", stop_guest: 131 }
  - { at: "Mon 20:35", drain: host2, by: anna, yes: true }
  - { at: "Mon 21:30", press: host2 }
ends: Tue 12:00
expect:
  - { at: "Mon 08:30", off: [filer, host2] }
  - { from: "Mon 09:10", until: "Mon 10:59", on: [filer, host2], running: [131] }
  - { from: "Mon 23:00", off: [filer, host2] }
