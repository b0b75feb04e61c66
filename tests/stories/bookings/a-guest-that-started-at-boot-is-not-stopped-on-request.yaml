# The guest was once started on request, but after a reboot PVE started it. `spot down --guest` refuses it.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "07:00", to: "20:00" }] }]
guests:
  - { vmid: 130, kind: vm, name: dns, host: host2, onboot: true, disks: [{ storage: nas }] }
begins: Mon 07:30
events:
  - { at: "Mon 07:32", stop_guest: 130 }
  - { at: "Mon 07:50", up: 130, for: 1h }
  - { at: "Mon 10:00", reboot: host2 }
  - { at: "Mon 11:00", down: 130, by: kid }
ends: Mon 11:10
expect: [{ at: "Mon 11:09", running: [130] }]
