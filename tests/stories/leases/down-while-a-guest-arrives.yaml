# `spot down` while a guest that was started manually is on its way back to that host: the command
# ends the reason of that guest too.
home: reference
guests:
  - { vmid: 130, kind: vm, name: app, host: host2, state: stopped, memory_mib: 8192, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "0 8 * * *", for: 14h }] }
begins: Mon 09:00
events:
  - { at: "Mon 09:15", start_guest: 130 }
  - { at: "Mon 09:20", drain: host2, yes: true }
  - { at: "Mon 09:30", undrain: host2 }
  - { at: "Mon 09:30:20", down: host2, yes: true }
ends: Mon 10:30
expect:
  - { at: "Mon 10:00", off: [host2], running: { 130: host1 } }
