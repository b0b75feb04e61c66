# The NAS that the only host has mounted may go off after that host, although PVE can no longer be asked,
# and is up before it in the morning.
home: single
machines:
  - { name: filer, mac: "a8:a1:59:00:00:08" }
storages:
  - { name: tank, kind: nfs, shared: true, served_by: filer }
guests:
  - { vmid: 100, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true }, enforce: true }
    filer:
      tier: medium
      mac: "a8:a1:59:00:00:08"
      wake: { proven: true }
      enforce: true
      serves: [{ storage: tank, busy_when: guests }]
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: by-day, hosts: [host1], run: [{ from: "0 7 * * *", to: "0 22 * * *" }] }
begins: Mon 21:30
events:
  - { at: "Mon 22:10", down: filer }
ends: Tue 07:20
expect:
  - { from: "Mon 21:30", until: "Mon 22:00", on: [host1, filer] }
  - { from: "Mon 22:30", until: "Tue 06:30", off: [host1, filer] }
  - { at: "Tue 07:10", on: [filer], running: [100, 101] }
