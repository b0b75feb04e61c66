# The power fails in the office hours. Only host1 starts by itself; spot wakes the NAS, and the office host when the NAS serves.
home: reference
machines: [{ name: filer, state: on, mac: "a8:a1:59:00:00:08", boot_seconds: 240 }]
storages: [{ name: tank, kind: nfs, shared: true, served_by: filer, hosts: [host2] }]
guests:
  - { vmid: 131, kind: vm, name: office, host: host2, disks: [{ storage: tank }] }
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
settings: { here: outside }
begins: Mon 09:00
events:
  - { at: "Mon 10:00", cut: filer }
  - { at: "Mon 10:00", cut: host1 }
  - { at: "Mon 10:00", cut: host2 }
  - { at: "Mon 10:00", service_down: 32m }
  - { at: "Mon 10:30", mains_back: filer }
  - { at: "Mon 10:30", mains_back: host1 }
  - { at: "Mon 10:30", mains_back: host2 }
ends: Mon 19:30
expect:
  - { at: "Mon 10:35", off: [host2] }
  - { from: "Mon 10:45", until: "Mon 17:55", on: [filer, host2], running: [131] }
  - { at: "Mon 19:00", off: [filer, host2] }
