# A VM with its disk on the NAS is started while pvestatd hangs, so the cluster still shows it as stopped.
# The NAS is not powered off under it.
# This is a race.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: filer, mac: "a8:a1:59:00:00:08" }]
storages: [{ name: tank, kind: iscsi, shared: true, served_by: filer }]
guests:
  - { vmid: 131, kind: vm, name: office, state: stopped, host: host1, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
    filer: { tier: medium, mac: "a8:a1:59:00:00:08", wake: { proven: true }, serves: [{ storage: tank, busy_when: guests }] }
begins: Mon 09:00
events:
  - { at: "Mon 10:00", figures_freeze: { host: host1, for: 4m } }
  - { at: "Mon 10:01", start_guest: 131 }
  - { at: "Mon 10:03", down: filer, yes: true }
ends: Mon 10:20
expect:
  - { from: "Mon 10:02", on: [filer], running: [131] }
