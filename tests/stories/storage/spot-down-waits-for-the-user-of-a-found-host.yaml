# host2 serves the disk of a VM on host1, at its address in a separate storage network. `spot down` waits for that VM.
home: reference
storages:
  - { name: tank, kind: nfs, shared: true, served_by: host2, server: 10.9.0.2 }
guests:
  - { vmid: 110, kind: vm, name: photos, host: host1, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 20:00
events:
  - { at: "Mon 20:30", down: host2, yes: true }
  - { at: "Mon 20:45", stop_guest: 110 }
ends: Mon 21:00
expect:
  - { until: "Mon 20:45", on: [host2] }
  - { at: "Mon 20:40", shown: [serves_guests], of: [host2] }
  - { at: "Mon 21:00", off: [host2] }
