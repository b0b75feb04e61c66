# host2 and its NAS lose power together. The NAS was in use, so it is lost, and host2 waits for it.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: filer, state: off, mac: "a8:a1:59:00:00:08", boot_seconds: 120 }]
storages: [{ name: tank, kind: nfs, shared: true, served_by: filer, hosts: [host2] }]
guests:
  - { vmid: 131, kind: vm, name: office, host: host2, state: stopped, onboot: true, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    filer: { tier: medium, mac: "a8:a1:59:00:00:08", serves: [{ storage: tank, busy_when: guests }] }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:00
events:
  - { at: "Mon 11:00:27", cut: host2 }
  - { at: "Mon 11:00:27", cut: filer }
  - { at: "Mon 11:05", mains_back: host2 }
  - { at: "Mon 11:05", mains_back: filer }
ends: Mon 12:00
expect:
  - { at: "Mon 11:06:30", off: [host2] }   # it waits for filer, which needs two minutes
  - { at: "Mon 11:30", running: [131] }
