# The always-on host reaches the NAS by iSCSI, for one guest. The NAS is on before that guest starts and until it has stopped, even against `spot down`.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: filer, state: off, mac: "a8:a1:59:00:00:08", boot_seconds: 240 }]
storages: [{ name: tank, kind: iscsi, shared: true, served_by: filer }]
guests:
  - { vmid: 131, kind: vm, name: office, state: stopped, host: host1, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
    filer: { tier: medium, mac: "a8:a1:59:00:00:08", serves: [{ storage: tank, busy_when: guests }] }
begins: Mon 09:00
events:
  - { at: "Mon 12:00", up: 131, for: 4h, by: anna, yes: true }
  - { at: "Mon 13:00", down: filer, by: ben }
  - { at: "Mon 14:00", stop_guest: 131 }
ends: Mon 16:00
expect:
  - { until: "Mon 11:59", off: [filer] }
  - { at: "Mon 12:03", stopped: [131] }
  - { from: "Mon 12:10", until: "Mon 13:59", on: [filer], running: [131] }
  - { at: "Mon 14:45", off: [filer] }
